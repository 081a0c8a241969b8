"""Checkpointing: a snapshot of a running bank adds up, each rule is needed, and a file survives a power failure."""

import json
from random import Random

import pytest

from distlib import explore
from distlib.analysis.mutation_testing import leave_out
from distlib.exercise import exercises_of
from distlib.fault_tolerance import checkpointing as cp
from tests.repository import ROOT

ADDS_UP = {"always": {"adds up": cp.in_full(300)}}


def test_every_snapshot_adds_up_and_comes_to_an_end():
    found = explore(cp.bank(), messages="fifo", **ADDS_UP, eventually_possible={"complete": cp.complete})
    assert found.require_holds().states == 773


def test_all_that_a_branch_does_is_missed():
    claims = ADDS_UP | {"eventually_possible": {"complete": cp.complete}}
    assert leave_out(cp.bank(), messages="fifo", **claims).unnoticed == []


@pytest.mark.parametrize("rule", cp.RULES)
def test_each_rule_is_needed(rule):
    assert explore(cp.bank(**cp.RULES[rule]), messages="fifo", **ADDS_UP).violations


def test_markers_must_not_be_overtaken():
    assert explore(cp.bank(), messages="multiset", **ADDS_UP).violations


def test_a_snapshot_of_ten_busy_branches_shows_all_the_money():
    assert {cp.seen(cp.run(seed)) for seed in range(10)} == {1000}
    assert any(cp.seen(cp.run(seed, cp.BalanceBranch)) < 1000 for seed in range(10))


def test_what_is_on_its_way_is_noted_once():
    noted = {name: (branch.noted, branch.on_the_way) for name, branch in cp.two_branches().world.nodes.items()}
    assert noted == {"a": (100, 20), "b": (80, 0)}


def test_only_the_whole_sequence_leaves_the_new_state_and_never_a_broken_one():
    steps = [("write", "new"), ("sync", "new"), ("rename", "new", "state"), ("sync folder",)]
    assert cp.after_a_crash(*steps) == ({"old", "new"}, {"new"})
    for missing in (1, 3):
        during, after = cp.after_a_crash(*steps[:missing], *steps[missing + 1 :])
        assert "broken" in during | after or after != {"new"}


def test_nothing_new_is_there_where_nothing_was_written():
    assert cp.after_a_crash(("sync", "state")) == ({"old"}, {"old"})


def test_whoever_keeps_the_last_two_has_a_whole_one_at_any_moment():
    beside = [("write", "new"), ("sync", "new")]
    keep = [("rename", "state", "before"), ("rename", "new", "state"), ("sync folder",)]
    assert cp.after_a_crash(*beside, *keep) == ({"old", "missing", "new"}, {"new"})  # if missing, it is `before`


def test_a_step_that_nobody_can_take_is_refused():
    with pytest.raises(ValueError, match="a file that is there"):
        cp.after_a_crash(("rename", "new", "state"))


def test_a_job_does_not_work_on_past_its_end():
    cells = json.loads((ROOT / "chapters/fault_tolerance/checkpointing.ipynb").read_text(encoding="utf-8"))["cells"]
    (source,) = ("".join(cell["source"]) for cell in cells if "def hours_until_done" in "".join(cell["source"]))
    names = {"Random": Random}
    exec(source.partition("\nalone")[0], names)
    assert names["hours_until_done"](1, save_every=10, work=24, fails=1e12) == 24


@pytest.mark.parametrize("exercise", exercises_of(cp.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
