"""Shard migration and transactions: a minimal correct store passes, and each mistake is caught and diagnosed."""

import pytest

from distlib.project.grader import student_process
from distlib.project.grader.scoring import Check
from distlib.project.shards import comes_late, crosses, moves, swaps
from distlib.runtimes import shrinking
from tests.project import moving, swapping
from tests.project.grading import first_failure


@pytest.fixture(autouse=True)
def _grade_quickly(monkeypatch):
    monkeypatch.setattr(shrinking, "MOST_TO_PAIR", 0)  # a slightly longer counterexample gets the same hint
    monkeypatch.setattr(student_process, "WATCHED", 1)  # these stores are pure, so one check of each handler will do


def first_wrong(given, *checks):
    """Run the check functions in order, and return the first failing result, or None."""
    return first_failure(given, [Check(check.__name__, 1, check) for check in checks])


def test_a_correct_store_migrates_and_swaps_keys_between_single_server_groups():
    assert first_wrong(swapping.Swapping, moves, comes_late, swaps, crosses) is None


@pytest.mark.parametrize("server", moving.MISTAKES, ids=lambda server: server.__name__)
def test_each_migration_bug_is_caught_and_diagnosed(server):
    failed = first_wrong(server, moves, comes_late)
    assert moving.MISTAKES[server] in failed.says


@pytest.mark.slow
@pytest.mark.parametrize("server", swapping.MISTAKES, ids=lambda server: server.__name__)
def test_each_transaction_bug_is_caught_and_diagnosed(server):
    failed = first_wrong(server, swaps, crosses)
    assert swapping.MISTAKES[server] in failed.says
