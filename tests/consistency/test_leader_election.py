"""Leader election: no write is lost, however long somebody stands still, and votes split as often as predicted."""

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutation_testing import leave_out
from distlib.consistency import leader_election as le
from tests.exercises import exercise_cases

RULES = {"timers": {"lock": 1}, "always": {"nothing lost": le.nothing_lost}}
ALONE = {"ann": le.Worker(jobs=2), "lock": le.Lock(), "disk": le.Disk()}
GOES_ON = {"sometimes": {"done": le.all_done}, "eventually_possible": {"it goes on": le.goes_on}}


def test_no_write_is_lost_whoever_crashes():
    explore(le.office(), **RULES, crashes=1, sometimes={"done": le.all_done}).require_holds()


@pytest.mark.parametrize(("worker", "is_right"), [(le.Worker, True), (le.EagerWorker, False)])
def test_a_worker_that_comes_back_takes_no_old_answer_for_its_new_job(worker, is_right):
    found = explore(ALONE | {"ann": worker(jobs=2)}, **RULES, **GOES_ON, crashes={"ann": 1}, repair=True)
    assert ("nothing lost" not in found.violations) is is_right
    if is_right:
        found.require_holds()


UNNOTICED = {
    "Worker.on_start: send acquire": "the timer asks a second later",
    "Worker.on_written: send acquire": "the timer asks a second later",
    "Worker.on_granted: send read": "the timer asks a second later",
    "Worker.on_granted: set timer": "that of the question before still runs",
    "Worker.on_written: send release": "the lock ends by itself",
    "Worker.on_written: save": "after a crash it does its job again: one more is not one lost",
    "a Worker that never saves": "after a crash it does its jobs again",
    "a Lock that says everything once": "when its time is over, there is a new token, and that is new",
    "Disk.on_read: save": "only a second worker needs it: see the rules",
    "Disk.on_read: send refused": "only a second worker needs it: see the exercise",
    "Disk.on_write: send refused": "only a second worker needs it: see the exercise",
}


@pytest.mark.slow
def test_what_nobody_would_miss():
    assert {*leave_out(ALONE, **RULES, **GOES_ON).unnoticed} == {*UNNOTICED}


@pytest.mark.parametrize("rule", le.RULES)
def test_each_rule_is_needed(rule):
    nodes = le.office(**le.RULES[rule])
    assert explore(nodes, **RULES, crashes={"lock": 1, "disk": 1}, stop_at_violation=True).violations


def test_a_clock_is_not_enough():
    nodes = le.office(le.PlainDisk, worker=le.CarefulWorker)
    assert explore(nodes, **RULES, clock_readings=(0,), stop_at_violation=True).violations


def test_all_jobs_are_done_though_workers_stand_still():
    for seed in range(10):
        day = le.day(seed)
        assert le.all_done(day.world)
        assert le.lost(day) == 0
    assert any(le.lost(le.day(seed, disk=le.PlainDisk)) for seed in range(10))


def test_without_a_lock_nothing_is_lost_but_work():
    closed, opened = ([le.day(seed, lock=lock) for seed in range(10)] for lock in (le.Lock, le.OpenLock))
    assert all(le.lost(day) == 0 and le.all_done(day.world) for day in closed + opened)
    tokens = [sum(day.world.nodes["lock"].token for day in days) for days in (closed, opened)]
    assert tokens[1] > 1.5 * tokens[0]


def test_votes_split_as_often_as_predicted():
    rounds = np.array([le.elections(seed, 50)[0] for seed in range(300)])
    predicted = 1 - (1 - 6 / 50) ** 2
    assert abs(np.mean(rounds > 1) - predicted) < 3.5 * (predicted * (1 - predicted) / 300) ** 0.5


INFINITE = [le.exercises.CountingDisk, le.exercises.NotingDisk]


@pytest.mark.parametrize("exercise", exercise_cases(le.exercises, slow=INFINITE))
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
