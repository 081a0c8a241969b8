"""Ways for the tests to grade a submission."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from types import ModuleType

from distlib.project.grader.scoring import Check
from distlib.project.grader.student_process import Student
from distlib.project.store import PROJECT
from tests.compiling import with_source
from tests.repository import ROOT

STORES = Path(__file__).parent / "stores"


def checks_of(part):
    """Return the store's checks for a step, given by its number, or one check that runs a given function."""
    if isinstance(part, int):
        return list(PROJECT.steps.values())[part - 1]
    return [Check(part.__name__, 1, part)]


def scenarios_of(part):
    """Like `checks_of`, but leave out the random search, which is slow and has tests of its own."""
    return [replace(check, search=None) for check in checks_of(part)]


def first_failure(given, checks):
    """Run the checks in order, and return the first result without points, or None if they all pass."""
    with Student(given) as student:
        results = (check.judge(student) for check in checks)
        return next((result for result in results if not result.points), None)


def load_store(source, monkeypatch):
    """Return a module with this source code, which stays importable until the test ends."""
    store = ModuleType("my_store")
    monkeypatch.setitem(sys.modules, "my_store", store)
    exec(with_source(source), vars(store))
    return store


def changed_store(file, right, wrong, monkeypatch):
    """Return a correct store in which a piece of code, or each in a tuple of pieces, has been replaced."""
    text = (STORES / file).read_text("utf-8")
    for old, new in [(right, wrong)] if isinstance(right, str) else zip(right, wrong, strict=True):
        assert old in text
        text = text.replace(old, new)
    return load_store(text, monkeypatch)


def run_grader(path: Path, *options: str) -> subprocess.CompletedProcess[str]:
    """Grade a file from the command line, as a student does."""
    command = [sys.executable, "-m", "distlib.project", str(path), *options]
    return subprocess.run(command, cwd=ROOT, capture_output=True, encoding="utf-8", check=False, timeout=300)
