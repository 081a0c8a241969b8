"""Timestamps: whoever has seen a write writes with a later stamp, whatever the clocks show."""

import numpy as np
import pytest
from scipy.stats import norm

from distlib import explore
from distlib.analysis.mutation_testing import leave_out
from distlib.consistency import timestamps as ts
from distlib.exercise import exercises_of

IN_ORDER = {"always": {"in order": ts.in_order}, "clock_readings": (0.0, 0.005)}
PROGRESS = {"eventually_possible": {"both say paid": ts.both_paid}, "repair": True}


def test_later_writes_have_later_stamps_whatever_clocks_show():
    explore(ts.pair(), **IN_ORDER, **PROGRESS, crashes={"a": 1, "b": 1}).require_holds()


UNNOTICED = {
    "Client.on_start: send write": "the timer asks again",
    "Client.on_written: set timer": "that of the last write still runs",
    "Server.on_clock: send written": "the client asks again, and then the server knows the write",
    "Server.on_clock: send copy": "the timer tells the other server",
    "Server.on_start: send copy": "the timer tells the other server",
    "Server.on_copy: send copied": "to tell again does no harm",
    "Server.on_copied: cancel timer": "to tell again does no harm",
}


@pytest.mark.slow
def test_what_nobody_would_miss():
    found = leave_out(ts.pair(), **IN_ORDER | {"clock_readings": (0.0,)}, **PROGRESS, crashes={"a": 1, "b": 1})
    assert {*found.unnoticed} == {*UNNOTICED}


def test_to_count_is_enough_for_whoever_has_seen_a_write_and_for_nobody_else():
    explore(ts.pair(ts.CountServer), **IN_ORDER, **PROGRESS).require_holds()
    many = ts.CountServer("a", "b", ts.Stamp(9, "a")).next_stamp(0, ts.NEVER)
    assert many > ts.CountServer("b", "a").next_stamp(3600, ts.NEVER)


@pytest.mark.parametrize("rule", ts.RULES)
def test_each_rule_is_needed(rule):
    assert explore(ts.pair(**ts.RULES[rule]), **IN_ORDER, stop_at_violation=True).violations


def test_a_stamp_from_the_future_leads_until_the_clocks_have_passed_it():
    server = ts.Server("a", "b", ts.Stamp(3600.0, "b"))
    for now, expected in [(60, 3600), (3599, 3600), (3601, 3601)]:
        assert server.next_stamp(now, ts.Stamp(0.0, "a")).time == pytest.approx(expected, abs=0.001)


def test_clocks_alone_lose_as_many_writes_as_predicted():
    lost = np.mean([ts.second_is_lost(seed, ts.ClockServer) for seed in range(10_000, 12_000)])
    predicted = norm.cdf(-2 / 2**0.5)
    assert abs(lost - predicted) < 3.5 * (predicted * (1 - predicted) / 2000) ** 0.5
    assert not any(ts.second_is_lost(seed) for seed in range(300))


@pytest.mark.parametrize("exercise", exercises_of(ts.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
