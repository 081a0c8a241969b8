"""Steps with two groups: a small right store passes, and each mistake is caught and named."""

from pathlib import Path

import pytest

from distlib.project.grader.scoring import Check
from distlib.project.shards import comes_late, crosses, moves, moves_once, swaps
from tests.project import moving, swapping
from tests.project.grading import first_failure, load_store
from tests.project.stores import further


def first_wrong(given, *checks):
    """Return what fails first."""
    return first_failure(given, [Check(check.__name__, 1, check) for check in checks])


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


@pytest.mark.slow
def test_whoever_does_what_an_entry_says_must_look_once_more_whether_it_is_new(monkeypatch):
    text = Path(further.__file__).read_text()
    for right in ("take.count <= now.moved.get(take.key, 0)", "any(entry.request == request for entry in self.log)"):
        assert right in text
        text = text.replace(right, "False")
    store = load_store(text, monkeypatch)
    assert "when you do what the entry says" in first_wrong(store, moves_once).says
