"""Between them, `.ci/run` and `make release-test` run every test, apart from the weekly sweeps."""

import os
import re
import shlex
import shutil
import subprocess
from itertools import pairwise
from pathlib import PurePosixPath

import pytest
import yaml

import make
from tests.repository import MODULES, NOTEBOOKS, ROOT, short

MARKERS = ("slow", "browser", "journey", "labs", "sweep")


@pytest.fixture
def calls_of(pytestconfig, monkeypatch):
    """Return a function that gives the arguments of each call of pytest that some tasks make."""
    commands = []
    monkeypatch.setattr(make, "IS_WINDOWS", False)
    monkeypatch.setattr(make, "run", lambda *command, **_: commands.append([*map(str, command)]))
    monkeypatch.setattr(make.Tasks, "need", lambda *_: None)

    def calls_of(*tasks):
        commands.clear()
        for task in tasks:
            getattr(make.Tasks({}), task.replace("-", "_"))()
        return [[*pytestconfig.getini("addopts"), *command[3:]] for command in commands if "pytest" in command]

    return calls_of


def selects(arguments, path, markers):
    """Return whether a call of pytest runs a test, given its file's path from the root, and its markers."""
    *_, expression = (value for option, value in pairwise(arguments) if option == "-m")
    places = {path, *map(str, PurePosixPath(path).parents)}
    named = [word for word in arguments if re.match(r"(tests|book|game|chapters|distlib)\b", word)] or ["."]
    is_collected = not places.isdisjoint(named) and not any(f"--ignore={place}" in arguments for place in places)
    return is_collected and eval(expression, {name: name in markers for name in MARKERS})


@pytest.mark.parametrize(
    ("markers", "is_in_ci"),
    [("", True), ("labs", True), ("browser journey", True), ("slow", False), ("browser", False)],
)
def test_exactly_one_gate_runs_each_kind_of_test_in_every_file_that_has_it(calls_of, markers, is_in_ci):
    script = (ROOT / ".ci/run").read_text("utf-8")
    steps = re.findall(r"^ *step (?:nice )?make ([a-z -]+)", script, re.MULTILINE)
    tasks = {task for step in steps for task in step.replace("test-pythons", "test library-test").split()}
    gates = [calls_of(*(task for task in tasks if not task.startswith("install"))), calls_of("release-test")]
    texts = {short(path): path.read_text("utf-8") for path in ROOT.glob("tests/**/test_*.py")}
    texts["tests/new_folder/test_new.py"] = ""
    paths = [path for path, text in texts.items() if all(f"mark.{name}" in text for name in markers.split())]
    assert paths
    for path in paths:
        counts = [sum(selects(call, path, markers.split()) for call in calls) for calls in gates]
        assert counts == ([1, 0] if is_in_ci else [0, 1]), path


def test_a_newcomer_runs_every_chapter_under_nbval_and_the_examples_of_the_library(calls_of):
    (call,) = calls_of("test")
    assert "--nbval" in call
    assert all(selects(call, short(path), []) for path in (*NOTEBOOKS, *MODULES))


def test_every_python_runs_the_chapters_and_all_the_tests_of_the_library(monkeypatch):
    needed = []
    monkeypatch.setattr(make.Tasks, "need", lambda _, *tasks: needed.extend(tasks))
    make.Tasks({"PYTHONS": "3.20"}).test_pythons()
    assert needed == ["pythons", "test", "library-test"]


def test_the_weekly_workflow_runs_the_sweeps_and_the_labs():
    jobs = jobs_of("release.yml")
    commands = [shlex.split(step["run"]) for job in jobs.values() for step in job["steps"] if "run" in step]
    (sweeps,) = (command for command in commands if "pytest" in command)
    paths = [path for path in ROOT.glob("tests/**/test_*.py") if "mark.sweep" in path.read_text("utf-8")]
    assert paths
    assert all(selects(sweeps, short(path), ["sweep", "slow"]) for path in paths)
    assert ["python", "make.py", "labs"] in commands


def jobs_of(workflow):
    return yaml.safe_load((ROOT / ".github/workflows" / workflow).read_bytes())["jobs"]


def test_a_push_tests_the_oldest_and_the_newest_python_and_a_release_tests_them_all():
    every = make.PYTHONS.split()[::-1]
    for job, versions in [
        (jobs_of("book.yml")["test-linux"], [every[0], every[-1]]),
        (jobs_of("release.yml")["test"], every),
    ]:
        assert job["strategy"]["matrix"] == {"python": versions}
        assert job["steps"][-3]["with"] == {"python-version": "${{ matrix.python }}"}
        assert [step["run"] for step in job["steps"][-2:]] == ["python make.py test", "python make.py library-test"]


def test_the_weekly_release_test_has_the_history_from_which_it_reads_the_last_release():
    checkout, *_ = jobs_of("release.yml")["release-test"]["steps"]
    assert checkout["with"]["fetch-depth"] == 0


def test_the_labs_job_brings_its_own_conda_client():
    assert any("setup-micromamba" in step.get("uses", "") for step in jobs_of("release.yml")["labs"]["steps"])


@pytest.fixture
def run_ci(tmp_path):
    """Return a function that runs `.ci/run` with stubs, and returns its status, its last lines and its `make test`s."""
    if os.name == "nt":
        pytest.skip("needs bash")
    for folder in (".ci", ".venv", "bin"):
        (tmp_path / folder).mkdir()
    shutil.copy(ROOT / ".ci/run", tmp_path / ".ci")
    (tmp_path / "make.py").write_text('PYTHONS = "3.22 3.21 3.20"\n', "utf-8")
    for name in ("make", "apt-get", "chromium", "chromium-headless-shell", "firefox-esr"):
        (tmp_path / "bin" / name).write_text(
            '#!/bin/sh\necho "$*" >> calls\necho "$1:$PYTEST_ADDOPTS" >> options\n! echo "$*" | grep -qxE "$FAILING"',
            "utf-8",
        )
        (tmp_path / "bin" / name).chmod(0o755)

    def run(failing="nothing", ci=""):
        environment = {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}", "FAILING": failing, "CI": ci}
        done = subprocess.run([tmp_path / ".ci/run"], env=environment, capture_output=True, text=True, check=False)
        tests = [call for call in (tmp_path / "calls").read_text("utf-8").splitlines() if call.startswith("test")]
        return done.returncode, done.stdout.rpartition("\n\n")[2], tests

    return run


def test_ci_tests_the_oldest_and_the_newest_python(run_ci):
    status, ending, tests = run_ci()
    assert (status, tests) == (0, ["test-pythons PYTHONS=3.20", "test-pythons PYTHONS=3.22"])
    assert "All checks passed" in ending


@pytest.mark.parametrize(("failing", "runs_in_part"), [("nothing", 1), ("pythons PYTHONS=3.20", 0)])
def test_only_a_second_python_leaves_anything_out(run_ci, tmp_path, failing, runs_in_part):
    run_ci(failing=failing)
    calls = [call.split(":") for call in (tmp_path / "options").read_text("utf-8").splitlines()]
    assert [task for task, options in calls if "test" in task and options] == ["test-pythons"] * runs_in_part
    assert ["test-pythons", ""] in calls


def test_the_second_python_runs_the_engines_tests_and_either_the_chapters_or_the_tests_of_each_topic(run_ci, tmp_path):
    run_ci()
    ignored = {*re.findall(r"--ignore=(\S+)", (tmp_path / "options").read_text("utf-8"))}
    assert ignored
    assert all((ROOT / folder).is_dir() for folder in ignored)
    assert ignored.isdisjoint({"tests", "tests/analysis", "tests/runtimes"})
    assert len({PurePosixPath(folder).name for folder in ignored}) == len(ignored)


@pytest.mark.parametrize("version", ["3.20", "3.22"])
def test_ci_fails_if_the_tests_fail_on_either_python(run_ci, version):
    assert run_ci(failing=f"test-pythons PYTHONS={version}")[0]


@pytest.mark.parametrize(("ci", "expected"), [("", 0), ("true", 1)])
def test_a_missing_python_is_named_last_and_is_fatal_only_on_a_ci_service(run_ci, ci, expected):
    status, ending, tests = run_ci(failing="pythons PYTHONS=3.22", ci=ci)
    assert (status, tests) == (expected, ["test-pythons PYTHONS=3.20"])
    assert "DID NOT RUN on Python 3.22." in ending


def test_without_either_python_ci_still_tests_the_one_that_it_has(run_ci):
    _, ending, tests = run_ci(failing="pythons .*")
    assert tests == ["test library-test"]
    assert "DID NOT RUN on Python 3.20 or 3.22." in ending
