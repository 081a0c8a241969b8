"""Steps with two groups: a small right store passes, and each mistake is caught and named."""

import sys
from pathlib import Path
from types import ModuleType

import pytest

from distlib.project.grader import scoring
from distlib.project.grader.scoring import Check
from distlib.project.grader.student_process import Student
from distlib.project.shards import comes_late, crosses, moves, moves_once, swaps
from tests.project import moving, swapping
from tests.project.stores import further


@pytest.fixture(autouse=True)
def _patience(monkeypatch):
    monkeypatch.setattr(scoring, "LIMIT_SECONDS", 600.0)  # on a busy machine, too


def first_wrong(given, *checks):
    """Return what fails first."""
    with Student(given) as student:
        results = (Check(check.__name__, 1, check).judge(student) for check in checks)
        return next((result for result in results if not result.points), None)


def test_keys_move_and_are_exchanged_between_groups_of_one_server():
    assert first_wrong(swapping.Swapping, moves, comes_late, swaps, crosses) is None


@pytest.mark.parametrize("server", moving.MISTAKES, ids=lambda server: server.__name__)
def test_a_key_that_moves_wrongly_is_caught_and_the_fault_named(server):
    failed = first_wrong(server, moves, comes_late)
    assert moving.MISTAKES[server] in failed.says


@pytest.mark.parametrize("server", swapping.MISTAKES, ids=lambda server: server.__name__)
def test_an_exchange_that_is_no_single_event_is_caught_and_the_fault_named(server):
    failed = first_wrong(server, swaps, crosses)
    assert swapping.MISTAKES[server] in failed.says


def test_whoever_does_what_an_entry_says_must_look_once_more_whether_it_is_new(monkeypatch):
    text = Path(further.__file__).read_text()
    for right in ("take.count <= now.moved.get(take.key, 0)", "any(entry.request == request for entry in self.log)"):
        assert right in text
        text = text.replace(right, "False")
    store = ModuleType("my_store")
    monkeypatch.setitem(sys.modules, "my_store", store)
    exec(text, vars(store))
    assert "when you do what the entry says" in first_wrong(store, moves_once).says
