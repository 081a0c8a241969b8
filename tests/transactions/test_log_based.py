"""Logs: a recovery believes what is whole, and an outbox brings about one parcel for each order."""

import pytest

from distlib import explore
from distlib.analysis.mutation_testing import leave_out
from distlib.exercise import exercises_of
from distlib.transactions import log_based as lb
from distlib.transactions.log_based.log import OPENING

ONE_EACH = {"always": {"one parcel each": lb.one_parcel_each}, "eventually_possible": {"done": lb.all_done}}
TWO = ("ann", "bob")  # who both count from 1


def test_each_order_brings_about_one_parcel_whoever_crashes():
    assert explore(lb.business(), crashes=1, repair=True, **ONE_EACH).require_holds().states == 68
    assert explore(lb.business(customers=TWO), crashes=2, repair=True, **ONE_EACH).require_holds().states == 4_009


def test_so_it_is_if_messages_are_lost_for_good():
    few = explore(
        lb.business(), messages="multiset", losses=None, within=lambda world: len(world.in_flight) <= 3, **ONE_EACH
    )
    assert not few.violations
    assert not few.stuck


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_the_claim():
    assert leave_out(lb.business(customers=TWO), crashes=1, repair=True, **ONE_EACH).unnoticed == [
        # Both boot by calling `on_timer`, which sets the timer that sends it again.
        "Customer.on_start: send order",
        "Shop.on_start: send deliver",
    ]


@pytest.mark.parametrize("rule", lb.RULES)
def test_each_rule_is_needed(rule):
    nodes = lb.business(**lb.RULES[rule], customers=TWO)
    found = explore(nodes, crashes=1, repair=True, stop_at_violation=True, **ONE_EACH)
    assert found.violations or found.stuck


def test_a_recovery_may_book_in_place():
    def recover(log):
        accounts = OPENING
        for line in log.splitlines(keepends=True):
            payer, payee, amount = (*line.decode().split(), "", "", "0")[:3]
            if not amount.isdecimal() or lb.record(payer, payee, int(amount)) != line:
                break
            accounts[payer] -= int(amount)
            accounts[payee] += int(amount)
        return accounts

    lb.exercises.recovering.require(recover)
    recover(lb.record("ann", "bob", 1))  # as a reader may try it
    lb.exercises.recovering.require(recover)
    lb.exercises.recovering.require(lb.exercises.recover)


@pytest.mark.parametrize("exercise", exercises_of(lb.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
