"""The random search finds bugs in any design, explains them with a short run, and accepts correct stores."""

import os
import subprocess
import sys
from dataclasses import replace
from importlib import import_module
from itertools import islice

import pytest

from distlib.node import Complete, Invoke, World
from distlib.project.grader._search.cluster import settled
from distlib.project.grader._search.raft_safety import BAD_ELECTION, RaftSafety
from distlib.project.grader._search.search import search
from distlib.project.grader._search.setups import SETUPS
from distlib.project.grader.scenarios import is_linearizable
from distlib.project.grader.student_process import Student
from distlib.project.messages import AppendEntries, Entry, Request, RequestVote, Vote
from distlib.project.store import PROJECT
from tests.project.grading import checks_of, first_failure, load_store
from tests.project.subtle import DESIGN, SUBTLE, source_of
from tests.repository import ROOT

ADVICE = {
    "a late vote counts in a later election": "by counting a vote",
    "an entry from an old term is committed, with batches of four": "Figure 8",
    "the log is saved after it is acknowledged": "before the `Send`",
    "a new leader reads before it has committed": "no-op",
    "a restart forgets the pending handoffs": "pending handoffs",
}
"""The bugs that the default run includes, with an excerpt of the advice that each must get."""


def search_of(step):
    """Return a step's check with only its random search."""
    (check,) = [check for check in checks_of(step) if check.search]
    return [replace(check, tries=lambda student: iter(()))]


@pytest.mark.parametrize(
    "bug", [pytest.param(bug, marks=[] if bug in ADVICE else [pytest.mark.slow]) for bug in SUBTLE]
)
def test_the_search_finds_each_subtle_bug_and_shrinks_its_run(bug, monkeypatch):
    failed = first_failure(load_store(source_of(bug), monkeypatch), search_of(SUBTLE[bug][0]))
    assert ADVICE.get(bug, "") in failed.says
    assert 0 < failed.trace[-1].time_seconds < 100


@pytest.mark.slow
@pytest.mark.parametrize("design", ["from_handout", "batched", "prevote"])
@pytest.mark.parametrize("step", SETUPS)
def test_the_first_runs_in_every_setup_accept_a_correct_design(design, step, monkeypatch):
    monkeypatch.setitem(SETUPS, step, [replace(setup, effort=0.6) for setup in SETUPS[step]])
    assert first_failure(import_module(f"tests.project.designs.{design}"), search_of(step)) is None


def test_one_check_of_every_step_with_several_servers_has_a_search():
    searches = [sum(bool(check.search) for check in checks) for checks in PROJECT.steps.values()]
    assert searches == [0, 0, 1, 1, 1, 1, 1, 1]


@pytest.mark.slow
def test_the_search_makes_the_same_calls_in_every_process():
    program = (
        "import itertools, pathlib, sys\n"
        "from distlib.project.grader._search.search import Student, search\n"
        "with Student(pathlib.Path(sys.argv[1])) as student:\n"
        "    print([student.questions for _ in itertools.islice(search(8, student), 15)])"
    )
    command = [sys.executable, "-c", program, DESIGN]
    first, second = (
        subprocess.check_output(command, cwd=ROOT, env=os.environ | {"PYTHONHASHSEED": seed}) for seed in "12"
    )
    assert first.count(b",") == 14
    assert first == second


def test_an_exception_in_a_rare_state_is_reported_with_its_line_and_run(tmp_path):
    path = tmp_path / "my_store.py"
    right = "        if previous_index < self.snapshot.index:\n"
    path.write_text(DESIGN.read_text("utf-8").replace(right, f"        1 / (term - 3)\n{right}"), "utf-8")
    failed = first_failure(path, search_of(4))
    assert "ZeroDivisionError" in failed.says
    assert "1 / (term - 3)" in failed.says
    assert 0 < failed.trace[-1].time_seconds < 15


def test_a_store_that_votes_with_its_own_message_is_accepted(monkeypatch):
    own = "@dataclass(frozen=True)\nclass Vote(Message):\n    term: int\n\n\n@dataclass(frozen=True)\nclass State:"
    store = load_store(DESIGN.read_text("utf-8").replace("@dataclass(frozen=True)\nclass State:", own), monkeypatch)
    assert store.Vote is not Vote
    assert len([*islice(search(3, Student(store)), 80)]) == 80


def violations(*messages):
    safety = RaftSafety(group_size=5)
    return [violation for message in messages if (violation := safety.observe(*message))]


def sends(leader, term, entry_term, client, commit_index=0):
    return leader, "s5", AppendEntries(term, 0, 0, (Entry(1, entry_term, client, Request(1, ())),), commit_index)


def test_overwriting_an_entry_is_a_violation_only_if_it_was_committed():
    assert violations(sends("s1", 1, 1, "a"), sends("s2", 2, 2, "b", commit_index=1)) == []
    (violation,) = violations(sends("s1", 1, 1, "a", commit_index=1), sends("s2", 2, 2, "b"))
    assert violation.startswith("State Machine Safety")


def test_a_commit_by_a_deposed_leader_is_compared_with_later_terms():
    (violation,) = violations(sends("s1", 1, 1, "a"), sends("s2", 2, 2, "b"), sends("s1", 1, 1, "a", commit_index=1))
    assert violation.startswith("State Machine Safety")


def test_an_index_and_a_term_identify_one_entry():
    assert violations(sends("s1", 1, 1, "a"), sends("s1", 1, 1, "b"))[0].startswith("Leader Append-Only")
    assert violations(sends("s1", 1, 1, "a"), sends("s2", 2, 1, "b"))[0].startswith("Log Matching")


def test_a_leader_needs_the_votes_of_a_majority():
    election = ("s1", "s2", RequestVote(1)), ("s2", "s1", Vote(1))
    heartbeat = "s1", "s2", AppendEntries(1)
    assert violations(*election, heartbeat) == [BAD_ELECTION]
    assert violations(*election, ("s3", "s1", Vote(1)), heartbeat) == []


@pytest.mark.parametrize("result", ["c", "ac", "bac", "abc", "ca", "aac", "dc", ""])
def test_settling_open_operations_keeps_the_verdict(result):
    history = (
        *((client, Invoke(("append", "x", client))) for client in "abc"),
        ("r", Invoke(("read", "x"))),
        ("c", Complete(result)),
        ("d", Invoke(("append", "x", "d"))),
    )
    simpler = settled(history)
    assert sum(isinstance(event, Invoke) for _, event in simpler) * 2 == len(simpler)
    assert is_linearizable(World({}, {}, history=simpler)) == is_linearizable(World({}, {}, history=history))
