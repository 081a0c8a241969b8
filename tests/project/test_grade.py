"""The autograders: run as each course platform documents, they report the points, the hints and the diagram."""

import json
import os
import subprocess
import sys
import xml.etree.ElementTree as ElementTree
from pathlib import Path
from tempfile import TemporaryDirectory
from zipfile import ZipFile

import pytest

import make
from distlib.project.grader._isolation import IMPORTABLE
from distlib.project.grader.scoring import Result, first_failed
from distlib.project.store import PROJECT
from tests.project.grading import STORES
from tests.project.mistakes import GenerousServer
from tools import grade
from tools._teach import autograder

ESSENTIAL = "PATH", "SYSTEMROOT", "USERPROFILE", "PYTHONIOENCODING"
MOST = sum(check.points for checks in PROJECT.steps.values() for check in checks)
NOTHING = "# Nothing yet."


@pytest.fixture(scope="module")
def grader(tmp_path_factory):
    folder = tmp_path_factory.mktemp("course") / "store"
    autograder.pack("store", folder)
    return folder


def run(command, cwd=None, **environment):
    """Run a command with a minimal environment, as a course platform would, and return its output."""
    environment = {name: os.environ[name] for name in ESSENTIAL if name in os.environ} | environment
    done = subprocess.run(
        command, cwd=cwd, env=environment, capture_output=True, encoding="utf-8", check=False, timeout=300
    )
    return done.stdout + done.stderr


def test_the_scripts_for_the_course_platforms_have_unix_line_endings(grader):
    for name in ("setup.sh", "run_autograder", "autograder.py"):
        assert b"\r" not in (grader / name).read_bytes()


def test_gradescope_gets_the_newest_python_and_every_package_that_a_student_may_import(grader):
    setup = (grader / "setup.sh").read_text("utf-8")
    assert f'"python {make.PYTHONS.split()[0]}.*"' in setup
    assert "--requirement /autograder/source/requirements.txt" in setup
    pinned = {pin.partition("==")[0] for pin in (grader / "requirements.txt").read_text("utf-8").splitlines()}
    assert IMPORTABLE - sys.stdlib_module_names == {"distlib", *pinned}


@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="Gradescope's entry point is a shell script")
def test_the_gradescope_archive_runs_and_writes_results(grader, tmp_path):
    with ZipFile(f"{grader}.zip") as archive:
        assert {"setup.sh", "run_autograder"} <= {*archive.namelist()}
        archive.extractall(tmp_path / "source")
    for folder in ("submission", "results"):
        (tmp_path / folder).mkdir()
    (tmp_path / "submission" / "my_store.py").write_text(NOTHING, "utf-8")
    # Run the script unchanged, except for its root directory.
    script = (tmp_path / "source" / "run_autograder").read_text("utf-8").replace("/autograder/", f"{tmp_path}/")
    run(["bash", "-c", script.replace(" --user student", "")])  # only `setup.sh` creates that user
    tests = json.loads((tmp_path / "results" / "results.json").read_text("utf-8"))["tests"]
    assert sum(test["max_score"] for test in tests) == MOST
    assert {test["score"] for test in tests} == {0}


@pytest.mark.parametrize(("steps", "most"), [([1], 10), ([1, 2, 3, 4], 75)])
def test_an_assignment_is_worth_only_the_points_of_its_steps(steps, most, tmp_path):
    assert [result.most for _, result in grade.judge("store", tmp_path, steps=steps)] == [most]


def test_a_submission_that_was_zipped_with_its_folder_is_graded(tmp_path):
    (tmp_path / "week 2").mkdir()
    (tmp_path / "week 2" / "my_store.py").write_bytes((STORES / "one_class.py").read_bytes())
    grade.main("store", str(tmp_path), str(tmp_path / "results.json"), steps=[1])
    assert [test["score"] for test in json.loads((tmp_path / "results.json").read_text("utf-8"))["tests"]] == [10]


def test_of_two_files_in_folders_neither_is_guessed_and_both_are_named(tmp_path):
    for folder in ("new", "old"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "my_store.py").write_text(NOTHING, "utf-8")
    ((_, result),) = grade.judge("store", tmp_path)
    assert "Python files found: new/my_store.py, old/my_store.py." in result.says


@pytest.mark.parametrize("limit_messages", [False, True])
def test_an_assignment_limits_messages_only_if_the_teacher_asks(limit_messages):
    project = grade.load_project("store", [4], limit_messages)
    assert [one.limits_cost for checks in project.steps.values() for one in checks if one.cost] == [limit_messages]


def test_a_step_that_does_not_exist_is_refused_when_packing(tmp_path):
    with pytest.raises(ValueError, match=r"must be in \[1, 2\], got \[3\]"):
        autograder.pack("job", tmp_path / "job", [3])


@pytest.mark.slow
def test_every_entry_point_of_an_autograder_grades_only_the_chosen_steps(tmp_path):
    folder, checks = tmp_path / "store", [*PROJECT.steps.values()][1]
    autograder.pack("store", folder, [2])
    (tmp_path / "my_store.py").write_text(NOTHING, "utf-8")
    run([sys.executable, str(folder / "autograder.py")], cwd=tmp_path)
    tests = json.loads((tmp_path / "result.json").read_text("utf-8"))["tests"]
    assert [test["test-name"] for test in tests] == [f"2. {check.name}" for check in checks]
    collected = run([sys.executable, "-m", "pytest", "--collect-only", "-q", "test_store.py"], cwd=folder)
    assert collected.count("::test_store") == len(checks)
    assert (folder / "run_autograder").read_text("utf-8").endswith(" --steps 2\n")


SYSTEM_PYTHON = "/usr/bin/python3"  # unlike one in root's home directory, every user can read it
REPORTS_ITS_RIGHTS = """
import os, fractions, distlib.project.job_skeleton
raise ValueError(os.getuid(), os.getgroups(), [os.access(path, os.W_OK) for path in ("grade.py", "../results")])
"""


@pytest.fixture
def as_on_gradescope(grader):
    """Return a function that runs the archive's script as root with a given user, and returns the first result."""
    if sys.platform != "linux" or os.geteuid() or not Path(SYSTEM_PYTHON).exists():
        pytest.skip("only root can switch users")
    if run([SYSTEM_PYTHON, "-c", "import tomllib"]):
        pytest.skip("the system's Python is too old")
    with TemporaryDirectory() as name:
        root = Path(name)
        with ZipFile(f"{grader}.zip") as archive:
            archive.extractall(root / "source")
        (root / "results").mkdir()
        (root / "submission").mkdir(mode=0o700)
        (root / "submission" / "my_job.py").write_text(REPORTS_ITS_RIGHTS, "utf-8")
        script = (root / "source" / "run_autograder").read_text("utf-8").replace("/autograder/", f"{root}/")

        def first_output(user, leaving_out="\0"):
            changed = script.replace("--user student", f"--user {user}").replace("grade.py store", "grade.py job")
            run(["bash", "-c", changed.replace(leaving_out, "")], PATH="/usr/bin:/bin")
            return json.loads((root / "results" / "results.json").read_text("utf-8"))["tests"][0]["output"]

        yield root, first_output


def test_on_gradescope_the_students_code_can_write_to_neither_the_grader_nor_the_results(as_on_gradescope):
    root, first_output = as_on_gradescope
    (root / "results").chmod(0o777)
    (root / "source" / "grade.py").chmod(0o666)
    assert f"({run(['id', '-u', 'nobody']).strip()}, [], [False, False])" in first_output("nobody")


def test_with_an_unsuitable_user_none_of_the_students_code_runs(as_on_gradescope):
    root, first_output = as_on_gradescope
    assert "can't run your code as the user 'no-such-user'" in first_output("no-such-user")
    assert "has root's privileges" in first_output("root")
    (root / "results").chmod(0o777)
    assert "that user can write to" in first_output("nobody", leaving_out="chmod go= ../results")


def test_without_a_separate_user_the_grader_says_so(tmp_path, capsys):
    (tmp_path / "my_job.py").write_text(NOTHING, "utf-8")
    grade.main("job", str(tmp_path), str(tmp_path / "results.json"))
    assert "runs as the same user as the grader" in capsys.readouterr().out


def test_the_classroom_50_autograder_writes_a_result_record(grader, tmp_path):
    told = {"CLASSROOM": "c", "ASSIGNMENT": "a", "SUBMISSION_TAG": "submit/1", "COMMIT_URL": "https://example.org/1"}
    output = run([sys.executable, grader / "autograder.py"], cwd=tmp_path, **told)
    record = json.loads((tmp_path / "result.json").read_text("utf-8"))
    assert (record["schema"], record["classroom"], record["submission"]) == ("classroom50/result/v1", "c", "submit/1")
    assert (record["score"], record["max-score"]) == (0, MOST), output
    assert "must contain exactly one file named my_store.py" in record["tests"][0]["output"]


def test_the_pytest_suite_records_the_points_in_its_junit_report(grader, tmp_path):
    (tmp_path / "my_store.py").write_text(
        (Path(__file__).parent / "stores" / "one_class.py").read_text("utf-8"), "utf-8"
    )
    report = tmp_path / "points.xml"
    command = [sys.executable, "-m", "pytest", str(grader / "test_store.py"), "-k", "stable"]
    output = run(
        [*command, f"--junit-xml={report}", "--rootdir", str(grader)],
        SUBMISSION=str(tmp_path),
        PYTEST_DISABLE_PLUGIN_AUTOLOAD="1",  # a course has none of the book's plugins, and they are slow to load
    )
    points = [each.get("value") for each in ElementTree.parse(report).iter("property")]
    assert sum(map(int, points)) == 5, output


def test_the_gradescope_report_includes_the_diagram_if_it_can_be_rendered(monkeypatch):
    failed = first_failed(PROJECT.judge(GenerousServer, 3))
    assert isinstance(failed, Result)
    assert "var(" not in grade.plain(failed.picture().drawing.markup("<style>.a{color:var(--ds-a, #123)}</style>"))
    monkeypatch.setattr(grade, "as_image", lambda result: "<img>")
    (test,) = grade.for_gradescope([(3, failed)])["tests"]
    assert test["output_format"] == "html"
    assert test["output"].endswith("</pre><img>")
