"""The scenarios accept sticky followers and leaders that replicate on heartbeats, and still catch their bugs."""

from importlib import import_module
from pathlib import Path

import pytest

from distlib.project import shards, store
from distlib.project.grader import student_process
from distlib.project.grader.cluster_state import Moment
from distlib.project.grader.scenarios import cluster
from distlib.project.grader.student_process import Student
from distlib.runtimes import shrinking
from tests.project.grading import STORES, first_failure, load_store, scenarios_of

SOURCE = (Path(__file__).parents[1] / "designs" / "prevote.py").read_text("utf-8")

REMEMBERS_LEADER = {
    '    role: str = "follower"\n': '    role: str = "follower"\n    led: bool = False\n',
    'return self.become("follower"), (Send(': 'return replace(self.become("follower"), led=True), (Send(',
}
DISPATCH = "    def on_message(self, source, message):\n"
REFUSAL = """\
        if isinstance(message, PreVote | RequestVote) and (self.led or self.role == "leader"):
            return self, ()
"""
STICKY = REMEMBERS_LEADER | {DISPATCH: DISPATCH + REFUSAL}
DESIGNS = {
    "sticky pre-votes": STICKY | {"self.start_pre_vote()": "replace(self, led=False).start_pre_vote()"},
    "sticky votes": STICKY | {"self.start_pre_vote()": "replace(self, led=False).start_election()"},
    "replication on heartbeats": {
        "node.replicate(*self.peers) if self.peers": "(node, ()) if self.peers",
        "node.replicate(follower) if self.sent[follower] < self.last.index else (node, ())": "node, ()",
        "{follower: previous}).replicate(follower)": "{follower: previous}), ()",
    },
}
EACH_DESIGN = [pytest.param(name, marks=[] if name == "sticky votes" else [pytest.mark.slow]) for name in DESIGNS]
BUGS = {
    "no election restriction": (store.rivals, {"(self.last.term, self.last.index) > (last_term, last_index)": "False"}),
    "unconfirmed reads": (
        store.anybody,
        {"if not self.peers:\n            return self.serve(read)": "if True:\n            return self.serve(read)"},
    ),
}


@pytest.fixture(autouse=True)
def _grade_quickly(monkeypatch):
    monkeypatch.setattr(shrinking, "MOST_TO_PAIR", 0)
    monkeypatch.setattr(student_process, "WATCHED", 1)


def edited(edits, monkeypatch):
    source = SOURCE
    for old, new in edits.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    return load_store(source, monkeypatch)


@pytest.mark.parametrize("design", EACH_DESIGN)
def test_a_correct_design_passes_scenarios_that_change_the_leader(design, monkeypatch):
    parts = store.serves, store.five, shards.moves_once
    checks = [check for part in parts for check in scenarios_of(part)]
    assert first_failure(edited(DESIGNS[design], monkeypatch), checks) is None


@pytest.mark.slow
@pytest.mark.parametrize("design", DESIGNS)
def test_a_correct_design_passes_the_scenarios_that_are_scripted_message_by_message(design, monkeypatch):
    parts = store._commit_index_below_snapshot, shards._move_reaches_deposed_leader, shards._swap_reaches_deposed_leader
    checks = [check for part in parts for check in scenarios_of(part)]
    assert first_failure(edited(DESIGNS[design], monkeypatch), checks) is None


@pytest.mark.parametrize("bug", BUGS)
@pytest.mark.parametrize("design", EACH_DESIGN)
def test_a_bug_that_shows_only_after_a_change_of_leader_is_still_caught(design, bug, monkeypatch):
    part, edits = BUGS[bug]
    failed = first_failure(edited(DESIGNS[design] | edits, monkeypatch), scenarios_of(part))
    assert failed.says.startswith("Client"), failed.says  # a wrong reply, as opposed to a lack of progress


@pytest.mark.parametrize("style", sorted(path.stem for path in STORES.glob("*.py")))
def test_other_designs_get_no_extra_timers(style):
    with Student(import_module(f"tests.project.stores.{style}")) as student:
        probes = Moment(cluster(student, ["a"]))._extra_timers
        assert not probes.is_sticky
        assert not probes.waits_for_heartbeat
