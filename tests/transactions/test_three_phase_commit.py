"""Three-phase commit: nobody waits, two sides of a split may disagree, and a decision on several machines cannot."""

import pytest

from distlib import explore, simulate
from distlib.analysis.mutants import useless
from distlib.consistency.consensus import one_value
from distlib.exercise import exercises_of
from distlib.runtimes.trace import Kind
from distlib.transactions import three_phase_commit as tp
from distlib.transactions.three_phase_commit.exercises import ended
from tests.mutation_testing import unnoticed

AGREE = {"always": {"agree": tp.agree}, "messages": "multiset", "stop_at_violation": True}
IN_TIME = {**AGREE, "within": tp.in_time, "timers": 3}


def booked(world):
    """Every bank has booked it."""
    return all(state == "committed" for name, state in world.saved.items() if name != "coordinator")


def learned(world):
    """The first bank was down, and has learned that it is to be booked."""
    return world.nodes["p1"] is not None and world.nodes["p1"].was_down and booked(world)


def begun(way, **claim):
    """Return the nodes of what is explored from a moment on, and what is claimed of them."""
    return way["nodes"], {"start": way["start"], **claim}


TWO = tp.banks(2)
ONE_DEAD = tp.left(tp.Bank, "ready", "said yes", None)
BACK = tp.left(tp.Bank, "ready", "committed")
CLAIMS = {
    "all can book": (TWO, AGREE | {"timers": 0, "sometimes": {"booked": booked}}),
    "who was down learns of it": begun(
        BACK, **AGREE, timers={"p1": 1}, crashes={"p1": 1}, sometimes={"learned": learned}
    ),
    "who is left ends it": begun(ONE_DEAD, **IN_TIME, sometimes={"ended": ended}),
    "and agrees, whoever dies then": begun(ONE_DEAD, **IN_TIME, crashes=2, restarts=0),
    "nobody waits for the coordinator": (
        TWO,
        IN_TIME | {"crashes": {"coordinator": 1}, "restarts": 0, "eventually_possible": {"ended": ended}},
    ),
    "all agree, whoever dies": (TWO, IN_TIME | {"crashes": 3, "restarts": 0}),
}
NOT_NEEDED = {
    # Who comes back only listens. It would help a person who has to decide after all have died.
    "Bank.on_all_said_yes: save",
    # A request that comes after it has refused is late, and here every message is in time.
    "Bank.on_ask: save",
    # A second request would be ignored by every bank that has said yes.
    "Coordinator.on_start: save",
    "a Coordinator that never saves",
    # Every message arrives.
    "a Bank that says everything once",
}


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_a_claim():
    assert unnoticed(CLAIMS) == NOT_NEEDED


def test_in_a_split_nobody_waits_and_some_disagree():
    ends = [tp.ends(tp.accident(seed)) for seed in range(100)]
    assert all(end <= {"committed", "aborted"} for end in ends)
    assert any(len(end) == 2 for end in ends)


def test_without_a_split_nobody_waits_and_all_decide_the_same():
    for seed in range(50):
        (end,) = tp.ends(tp.accident(seed, split=False))
        assert end in ("committed", "aborted")


@pytest.mark.parametrize(("crashes", "restarts"), [(3, 0), ({"coordinator": 1, "p1": 1}, 1)])
def test_if_messages_arrive_in_time_all_decide_the_same_whoever_dies(crashes, restarts):
    found = explore(tp.banks(2), crashes=crashes, restarts=restarts, **IN_TIME)
    assert found.bound == "within"
    assert not found.violations


def test_a_commit_takes_five_messages_a_bank():
    trace = simulate(tp.banks(4), seed=1, until_seconds=0.09).trace
    assert len(trace.of(Kind.SEND)) == 5 * 4


def test_a_bank_that_commits_before_the_others_are_ready_may_die_alone_with_that():
    assert explore(tp.banks(2, tp.HastyBank), crashes=3, restarts=0, **IN_TIME).violations


def test_a_slow_message_is_enough():
    assert explore(tp.banks(2), **AGREE).violations


@pytest.mark.parametrize(("enough", "agree"), [(2, False), (3, True)])
def test_a_majority_that_promises_nothing_is_not_enough(enough, agree):
    class MajorityBank(tp.Bank):
        def decide(self):
            return super().decide() if 1 + len(self.told) >= enough else self.ask()

    left = tp.left(MajorityBank, "ready", "said yes", "said yes")
    found = explore(**left, timers={"p3": 0}, always={"agree": tp.agree}, stop_at_violation=True)
    assert (found.verdict.value == "holds") is agree


def test_acceptors_keep_one_decision_though_the_coordinator_dies():
    found = explore(tp.deciding(), crashes={"coordinator": 1}, restarts=0, timers=0, always={"one": one_value})
    assert found.require_holds().states == 46_228


def test_a_bank_that_never_saves_is_no_successor():
    assert "wait for ever" in tp.exercises.successor.hint(useless(tp.Bank)["never saves"])


@pytest.mark.parametrize("exercise", exercises_of(tp.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
