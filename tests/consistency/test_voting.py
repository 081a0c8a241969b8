"""Voting: like one copy whatever happens, each rule is needed, and the model says how often a quorum is up."""

import re
from dataclasses import replace

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutation_testing import leave_out
from distlib.consistency import voting as vote
from distlib.consistency.voting.mistakes import RememberingClient
from distlib.exercise import exercises_of
from distlib.mathematics.estimates import Estimate
from distlib.node import Send

EVERY_ORDER = {
    "record_history": True,
    "always": {"like one copy": vote.like_one_copy},
    "sometimes": {"all done": vote.all_done},
}
PROGRESS = {"eventually_possible": {"all done": vote.all_done}, "repair": True}


ONE_AFTER_ANOTHER = vote.register(1, 1, 1, alice=(2, 3, "read", 1, "read"))


@pytest.mark.parametrize(("to_do", "crashes"), [({}, 0), ({"alice": (1,), "bob": ("read",)}, 1)])
def test_clients_see_one_copy_and_come_to_an_end_whatever_happens(to_do, crashes):
    explore(vote.register(**to_do), **EVERY_ORDER, **PROGRESS, crashes=crashes).require_holds()


class ForgetfulClient(vote.Client):
    """Does not write down which numbers it has given."""

    def on_start(self, saved):
        return super().on_start(saved and replace(saved, written=0))


@pytest.mark.parametrize(("client", "is_right"), [(vote.Client, True), (ForgetfulClient, False)])
def test_a_writer_that_comes_back_takes_a_new_number(client, is_right):
    nodes = vote.register(1, 1, 1, client=client, alice=(2, 3, 1, "read"))
    found = explore(nodes, **EVERY_ORDER, **PROGRESS, crashes={"alice": 1})
    assert not found.violations if is_right else found.violations


def test_a_replica_that_takes_one_value_in_its_life_does_not_pass():
    class Stubborn(vote.Replica):
        def on_store(self, client, turn, version):
            if self.newest.number:
                return self, (Send(client, vote.Answer(turn, version)),)
            return super().on_store(client, turn, version)

    assert explore(ONE_AFTER_ANOTHER | {"r1": Stubborn()}, **EVERY_ORDER, **PROGRESS).violations


def test_two_of_three_replicas_are_enough_for_ever():
    nodes = vote.register(3, 2, 2, alice=(1,), bob=("read",))
    served = {"eventually_possible": PROGRESS["eventually_possible"], "messages": "fifo", "timers": 0}
    explore(nodes, **EVERY_ORDER, **served, crashes={"r1": 1}, restarts=0).require_holds()


UNNOTICED = {
    "Client.on_start: send ask": "the timer asks again",
    "Client.on_start: send store": "the timer asks again",
    "Client.on_answer: send ask": "the timer asks again",
    "Client.on_answer: send store": "the timer asks again",
    "Client.on_start: save": "after the only crash it does the same again, with the same number",
}


@pytest.mark.slow
def test_what_nobody_would_miss():
    assert {*leave_out(ONE_AFTER_ANOTHER, **EVERY_ORDER, **PROGRESS, crashes=1).unnoticed} == {*UNNOTICED}


@pytest.mark.parametrize(
    ("call", "told"),
    [
        (lambda: vote.minutes_down(-1, 1, 0.99), "`replicas` must be a whole number in [1, inf), got -1"),
        (lambda: vote.minutes_down(3, -1, 0.99), "`answers` must be a whole number in [0, inf), got -1"),
        (lambda: vote.minutes_down(3, 2, 99), "`up` must be in [0, 1], got 99"),
        (lambda: vote.minutes_down(3, 2, 0.99, -60), "`together` must be in"),
        (lambda: vote.missed(-1), "`wait_ms` must be in [0, inf], got -1"),
        (lambda: vote.majority(0), "`replicas` must be a whole number in"),
    ],
)
def test_a_model_names_what_it_is_not_made_for(call, told):
    with pytest.raises(ValueError, match=re.escape(told)):
        call()


def test_at_its_bounds_the_model_is_right():
    assert vote.minutes_down(3, 2, 1) == 0
    assert vote.minutes_down(3, 2, 0) == pytest.approx(vote.MINUTES)
    assert vote.minutes_down(1, 1, 0.9) == pytest.approx(0.1 * vote.MINUTES)


@pytest.mark.parametrize("rule", vote.RULES)
def test_each_rule_is_needed(rule):
    found = explore(vote.register(**vote.RULES[rule]), **EVERY_ORDER, crashes={"r1": 1}, stop_at_violation=True)
    assert found.violations


@pytest.mark.parametrize("votes", [(2, 1, 2), (3, 2, 2), (4, 2, 3)])
def test_quorums_that_meet_are_not_enough(votes):
    assert explore(vote.register(*votes, client=vote.QuickClient), **EVERY_ORDER, stop_at_violation=True).violations


def test_a_reader_that_remembers_still_surprises_whom_he_calls():
    explore(vote.register(client=RememberingClient), **EVERY_ORDER).require_holds()
    assert "Carol" in vote.exercises.reader.hint(RememberingClient)


def test_a_client_that_writes_after_a_late_read_takes_a_new_number():
    client = vote.Client(("r1",), 1, 1, (5, "read", 6))
    client, _ = client.on_start(None)
    client, _ = client.on_answer("r1", client.turn, client.newest)
    client, _ = client.on_answer("r1", client.turn, vote.Version(0, 0))
    client, _ = client.on_answer("r1", client.turn, vote.Version(0, 0))
    assert client.newest == vote.Version(2, 6)


@pytest.mark.parametrize(("replicas", "answers", "together"), [(3, 2, 0), (4, 3, 0), (4, 2, 0), (5, 3, 60)])
def test_downtime_is_as_predicted(replicas, answers, together):
    found = Estimate.of_mean(vote.downtime(replicas, answers, together=together, seed=7))
    assert abs(found.z(vote.minutes_down(replicas, answers, 0.99, together))) < 3.5


def test_a_read_misses_the_write_as_often_as_predicted_and_less_often_later():
    reads = np.concatenate([vote.reload_page(seed, vote.QuickClient) for seed in range(100, 110)])
    assert abs(Estimate.of_proportion(int(reads.sum()), len(reads)).z(vote.missed(0))) < 3.5
    assert vote.missed(0) > vote.missed(1) > vote.missed(3) > 0


@pytest.mark.parametrize("exercise", exercises_of(vote.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
