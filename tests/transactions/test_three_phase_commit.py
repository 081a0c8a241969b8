"""Tests that three-phase commit is non-blocking but unsafe under partitions, and that consensus is safe."""

import pytest

from distlib import Link, Network, Partition, explore, simulate
from distlib.analysis.mutants import useless
from distlib.consistency.paxos import Acceptor, Proposer, one_value
from distlib.exercise import exercises_of
from distlib.mathematics.latency import Constant
from distlib.node import Map
from distlib.runtimes.trace import Kind
from distlib.transactions import three_phase_commit as tp
from distlib.transactions.three_phase_commit.exercises import ended
from distlib.transactions.three_phase_commit.mistakes import HastyBank
from tests.mutation_testing import unnoticed

AGREE = {"always": {"agree": tp.agree}, "messages": "multiset", "stop_at_violation": True}
IN_TIME = {**AGREE, "within": tp.synchronous, "timers": 3}


def booked(world):
    """Check that every participant has committed."""
    return all(state == "committed" for name, state in world.saved.items() if name != "coordinator")


def learned(world):
    """Check that `p1` has restarted and learned that the transfer committed."""
    return world.nodes["p1"] is not None and world.nodes["p1"].was_down and booked(world)


def begun(way, **claim):
    """Return the nodes and the `explore` options for checking properties from a given start state."""
    return way["nodes"], {"start": way["start"], **claim}


TWO = tp.banks(2)
ONE_DEAD = tp.survivors(tp.Bank, "ready", "said yes", None)
BACK = tp.survivors(tp.Bank, "ready", "committed")
CLAIMS = {
    "all participants can commit": (TWO, AGREE | {"timers": 0, "sometimes": {"booked": booked}}),
    "a restarted participant learns the outcome": begun(
        BACK, **AGREE, timers={"p1": 1}, crashes={"p1": 1}, sometimes={"learned": learned}
    ),
    "the survivors terminate": begun(ONE_DEAD, **IN_TIME, sometimes={"ended": ended}),
    "the survivors agree despite further crashes": begun(ONE_DEAD, **IN_TIME, crashes=2, restarts=0),
    "a coordinator crash doesn't block": (
        TWO,
        IN_TIME | {"crashes": {"coordinator": 1}, "restarts": 0, "eventually_possible": {"ended": ended}},
    ),
    "agreement holds whichever nodes crash": (TWO, IN_TIME | {"crashes": 3, "restarts": 0}),
}
NOT_NEEDED = {
    # A restarted participant never decides. The record would only help an operator after a total failure.
    "Bank.on_all_said_yes: save",
    # Only a late prepare request could arrive after the abort, and this system is synchronous.
    "Bank.on_ask: save",
    # Participants that have already voted would ignore a second prepare request.
    "Coordinator.on_start: save",
    "a Coordinator that never saves",
    # No messages are lost, so retransmission isn't needed.
    "a Bank that says everything once",
}


@pytest.mark.slow
def test_removing_any_necessary_effect_violates_a_property():
    assert unnoticed(CLAIMS) == NOT_NEEDED


@pytest.mark.parametrize(
    ("crashes", "restarts"), [(3, 0), pytest.param({"coordinator": 1, "p1": 1}, 1, marks=pytest.mark.slow)]
)
def test_agreement_holds_in_a_synchronous_system_whichever_nodes_crash(crashes, restarts):
    found = explore(tp.banks(2), crashes=crashes, restarts=restarts, **IN_TIME)
    assert found.bound == "within"
    assert not found.violations


@pytest.mark.parametrize("state", ["said yes", "ready"])
def test_a_restarted_coordinator_ignores_late_replies(state):
    coordinator, effects = tp.banks(3)["coordinator"].on_start("began")
    for bank in "p1", "p2", "p3":
        coordinator, more = coordinator.on_tell(bank, state)
        effects += more
    assert effects == ()


def test_the_coordinator_announces_no_commit_when_every_vote_is_no():
    coordinator, _ = tp.Coordinator(("p1", "p2")).on_start(None)
    for bank in "p1", "p2":
        coordinator, effects = coordinator.on_tell(bank, "aborted")
        assert effects == ()


def test_a_commit_takes_five_messages_per_participant():
    trace = simulate(tp.banks(4), seed=1, until_seconds=0.09).trace
    assert len(trace.of(Kind.SEND)) == 5 * 4


def test_committing_before_all_survivors_are_ready_violates_agreement():
    assert explore(tp.banks(2, HastyBank), crashes=3, restarts=0, **IN_TIME).violations


def test_a_delayed_message_can_violate_agreement():
    assert explore(tp.banks(2), **AGREE).violations


@pytest.mark.parametrize(("enough", "agree"), [(2, False), (3, True)])
def test_a_majority_quorum_without_promises_violates_agreement(enough, agree):
    class MajorityBank(tp.Bank):
        def decide(self):
            return super().decide() if 1 + len(self.replies) >= enough else self.ask()

    left = tp.survivors(MajorityBank, "ready", "said yes", "said yes")
    found = explore(**left, timers={"p3": 0}, always={"agree": tp.agree}, stop_at_violation=True)
    assert (found.verdict.value == "holds") is agree


def test_acceptors_choose_one_decision_despite_a_coordinator_crash():
    found = explore(tp.consensus_nodes(), crashes={"coordinator": 1}, restarts=0, timers=0, always={"one": one_value})
    assert found.require_holds().states == 46_228


def test_the_successor_exercise_rejects_a_participant_that_never_saves():
    assert "wait forever" in tp.exercises.successor.hint(useless(tp.Bank)["never saves"])


@pytest.mark.slow
@pytest.mark.parametrize("exercise", exercises_of(tp.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_accept_right_answers_and_give_hints_for_wrong_ones(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)


def test_on_paper_the_sides_of_a_partition_reach_opposite_decisions():
    smaller, _ = tp.Bank(("p2",), state="ready", replies=Map({"p2": "said yes"})).decide()
    smaller, _ = smaller.on_tell("p2", "ready")
    larger = tp.Bank(("p4", "p5"), state="said yes", replies=Map({"p4": "said yes", "p5": "said yes"}))
    assert [side.decide()[0].state for side in (smaller, larger)] == ["committed", "aborted"]


def test_on_paper_only_the_side_with_two_acceptors_decides():
    def chosen(acceptors):
        proposer = Proposer("abort", ("a1", "a2", "a3"), 2, (1, 1))
        for name, acceptor in acceptors.items():
            proposer, requests = proposer.on_promise(name, 2, acceptor.accepted)
        for request in requests:
            if request.target in acceptors:
                proposer, _ = proposer.on_accepted(request.target, 2)
        return proposer.chosen

    assert chosen({"a1": Acceptor(1, (1, "commit"))}) is None
    assert chosen({"a2": Acceptor(), "a3": Acceptor()}) == "abort"


def test_the_majority_rule_also_fails_with_the_real_timeouts():
    class MajorityBank(tp.Bank):
        def on_start(self, saved):
            return next(step for step in start.values() if step[0].others == self.others)

        def decide(self):
            return super().decide() if self.replies else self.ask()

    survivors = tp.survivors(MajorityBank, "ready", "said yes", "said yes")
    start = survivors["start"]
    cut, slow = Link(loss_probability=1), Link(Constant(0.06))
    network = Network(Link(), {("p1", "p2"): cut, ("p2", "p1"): cut, ("p1", "p3"): slow})
    isolated = Partition(at_seconds=0.21, until_seconds=1, groups=({"p1", "p3"}, {"p2"}))
    run = simulate(survivors["nodes"], seed=1, network=network, faults=[isolated], until_seconds=1)
    assert (run.saved["p1"], run.saved["p2"]) == ("committed", "aborted")
