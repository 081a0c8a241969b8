"""The command line: it creates a missing file from the skeleton, grades it, and writes the results."""

import json

from tests.project.grading import run_grader


def test_a_file_is_begun_and_an_empty_one_has_no_points(tmp_path):
    path, results = tmp_path / "my_store.py", tmp_path / "results.json"
    judged = run_grader(path, "--results", str(results))
    assert "is new" in judged.stdout
    assert judged.returncode == 1
    tests = json.loads(results.read_text())["tests"]
    assert [test["score"] for test in tests] == [0] * len(tests)
    assert f"0 of {sum(test['max_score'] for test in tests)} points" in judged.stdout
