"""Two-phase commit: safe whatever happens, useful when nothing does, and each rule is needed."""

import math
from dataclasses import dataclass, replace

import pytest
from scipy.integrate import quad

from distlib import explore
from distlib.analysis.mutants import useless
from distlib.exercise import exercises_of
from distlib.mathematics.latency import Constant, Exponential
from distlib.node import Save, Send
from distlib.runtimes.trace import Kind
from distlib.transactions import two_phase_commit as tpc
from distlib.transactions.two_phase_commit.exercises import booked_twice, helped
from distlib.transactions.two_phase_commit.protocol import ABORTED, Entry
from tests.mutation_testing import unnoticed

SAFE = {"all or nothing": tpc.all_or_nothing}
EVERY_WAY = {"crashes": 1, "always": SAFE, "sometimes": {"all booked": tpc.all_booked}}
FREE = {"repair": True, "eventually_possible": {"all free": tpc.all_free}}
CLAIMS = {
    "the chapter's, with one bank": (tpc.banks(1), EVERY_WAY | FREE),
    # Where nothing gets lost, no bank has to ask because it waited too long: it is told.
    "told without asking": (tpc.banks(1), EVERY_WAY | FREE | {"messages": "fifo", "timers": {"p1": 0}}),
    "one transfer after the other": (tpc.banks(1, 2), {"sometimes": {"two booked": booked_twice}}),
    "a coordinator's answer is a decision": (tpc.banks(1), {"crashes": {"coordinator": 2}, "always": SAFE}),
    "so is a neighbour's": (tpc.banks(2), {"crashes": {"p2": 1}, "always": SAFE}),
    "neighbours help": (
        tpc.banks(2),
        {"crashes": {"coordinator": 1}, "restarts": 0, "eventually_possible": {"helped": helped}},
    ),
}
NOT_NEEDED = {
    # `decide` and `settle` cancel a timer for whoever calls them. These have none that runs.
    "Bank.on_ask: cancel timer",
    "Coordinator.on_ask: cancel timer",
    "Coordinator.on_timer: cancel timer",
    # It would only go on asking what it knows.
    "Bank.on_decision: cancel timer",
    # `ask` sets the timer for whoever calls it. This bank has one since its promise, or its restart.
    "Bank.on_recover: set timer",
}


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_a_claim():
    assert unnoticed(CLAIMS) == NOT_NEEDED


@pytest.mark.parametrize(
    ("banks", "crashes", "states"),
    [
        (2, 1, 1_796),
        (2, {"coordinator": 2, "p1": 1, "p2": 1}, 29_317),
        (3, 1, 62_193),
    ],
)
def test_no_transfer_is_half_booked_whatever_happens(banks, crashes, states):
    found = explore(tpc.banks(banks), **EVERY_WAY | {"crashes": crashes}).require_holds()
    assert found.states == states


@pytest.mark.parametrize("rule", tpc.RULES)
def test_each_rule_is_needed(rule):
    assert explore(tpc.banks(2, **tpc.RULES[rule]), **EVERY_WAY).violations


def test_a_coordinator_that_never_commits_does_not_pass():
    class Never(tpc.Coordinator):
        def decide(self, transfer, state):
            return super().decide(transfer, "aborted")

    assert explore(tpc.banks(2, coordinator=Never), **EVERY_WAY).verdict.value != "holds"


def test_banks_may_wait_until_the_coordinator_is_repaired_and_no_longer():
    way_out = {"eventually_possible": {"all free": tpc.all_free}}
    assert explore(tpc.banks(2), crashes=1, **way_out).stuck
    explore(tpc.banks(2), crashes=1, repair=True, **way_out).require_holds()


@pytest.mark.parametrize("last_act", range(1, 9))
def test_a_coordinator_that_is_back_ends_the_doubts_of_banks_that_never_ask(last_act):
    class LikePostgres(tpc.Bank):
        def on_timer(self, transfer):
            return self, ()

    assert not tpc.locked(tpc.run(tpc.banks(2, bank=LikePostgres), dies_after=last_act, back_after=0.05, until=1))


def test_a_commit_takes_three_messages_and_two_forced_writes_a_bank_and_one_more():
    banks = 4
    trace = tpc.run(tpc.banks(banks, patience=1.0)).trace
    messages = [event for event in trace.of(Kind.SEND) if event.node != "customer"]
    saves = [event for event in trace.of(Kind.SAVE) if event.value]  # the first log is empty
    assert (len(messages), len(saves)) == (3 * banks, 2 * banks + 1)


@pytest.mark.parametrize(("last_act", "end"), [(5, "aborted"), (6, "committed")])
def test_a_process_that_is_killed_around_the_commit_point_ends_as_simulated(last_act, end):
    death = {"dies_after": last_act, "back_after": 0.05, "until": 10}
    simulated, real = tpc.run(tpc.banks(2), **death), tpc.deploy(tpc.banks(2), **death)
    assert tpc.ends(simulated) == tpc.ends(real) == {"p1": end, "p2": end}


@pytest.mark.parametrize(("bank", "holds"), [(tpc.Bank, True), (tpc.DeafBank, False)])
def test_a_bank_that_was_told_is_never_in_doubt_again(bank, holds):
    @dataclass(frozen=True)
    class Told(bank):
        told: bool = False  # survives no crash, so there is none here

        def on_message(self, source, message):
            node, effects = super().on_message(source, message)
            return replace(node, told=True) if isinstance(message, tpc.Decision) else node, effects

    def certain(world):
        return not any(node.told and node.doubts() for node in world.nodes.values() if isinstance(node, Told))

    found = explore(tpc.banks(2, bank=Told), always={"certain": certain})
    assert (found.verdict.value == "holds") is holds


def test_a_commit_waits_for_the_slowest_of_many_banks():
    def late(milliseconds, banks):  # the sum of two exponential delays is Erlang's
        return 1 - (1 - math.exp(-milliseconds) * (1 + milliseconds)) ** banks

    for banks in 1, 2, 32, 1000, 1_000_000:
        slowest, _ = quad(late, 0, 60, args=(banks,), limit=200)
        assert 1000 * tpc.commit_latency(banks) == pytest.approx(1 + slowest + 2, rel=1e-3)
    assert tpc.commit_latency(7, Constant(0.04)) == pytest.approx(0.083)


@pytest.mark.parametrize("banks", [0, -1, 1.5, 1_000_001, math.nan])
def test_a_commit_of_no_banks_or_too_many_is_refused(banks):
    with pytest.raises(ValueError, match=r"`banks` must be a whole number in \[1, 1,000,000\]"):
        tpc.commit_latency(banks, Exponential(0.001))


def test_the_neighbour_may_be_written_in_another_way_and_must_not_be_useless():
    class Writes(tpc.Bank):
        def on_ask(self, bank, transfer):
            entry = self.log.get(transfer)
            if entry is None:
                node = replace(self, log=self.log | {transfer: Entry(ABORTED, 0)})
                return node, (Save(node.log), Send(bank, tpc.Decision(transfer, ABORTED)))
            return self, () if entry.state == "in doubt" else (Send(bank, tpc.Decision(transfer, entry.state)),)

    tpc.exercises.neighbour.require(Writes)
    for what, bank in useless(tpc.Bank).items():
        assert tpc.exercises.neighbour.hint(bank), what


@pytest.mark.slow
def test_a_bank_with_endless_states_is_not_called_right():
    @dataclass(frozen=True)
    class Counts(tpc.Bank):
        asked: int = 0

        def on_ask(self, bank, transfer):
            node, effects = super().on_ask(bank, transfer)
            return replace(node, asked=self.asked + 1), effects

    assert "proves nothing" in tpc.exercises.neighbour.hint(Counts)


@pytest.mark.parametrize("exercise", exercises_of(tpc.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
