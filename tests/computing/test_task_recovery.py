"""Task recovery: what is lost is done again, and nobody can see that it ran twice."""

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutants import altered, leaving_out, useless
from distlib.analysis.mutation_testing import leave_out
from distlib.computing import task_recovery as tr
from distlib.exercise import exercises_of
from distlib.node import CancelTimer
from distlib.runtimes.simulator.simulation import simulate

BILLED = {"all billed": tr.all_billed}
DONE = {"done": tr.is_done}
SAFE = {"one bill each": tr.one_each, "done means billed": tr.done_means_billed}


def test_the_bills_are_whole_and_there_once_whichever_machine_dies():
    found = explore(tr.job(0), crashes=1, always=SAFE, eventually_possible=BILLED)
    assert found.require_holds().states == 42_268


def test_a_finished_count_that_is_lost_is_made_again():
    counts = tr.job(1, worker=tr.PaperlessWorker)
    dies_for_good = {"crashes": {"w1": 1}, "restarts": 0, "eventually_possible": DONE}  # the chapter tries all others
    assert explore(counts, **dies_for_good).require_holds().states == 6_983
    forgetful = tr.job(1, worker=tr.PaperlessWorker, coordinator=tr.TrustingCoordinator)
    assert explore(forgetful, **dies_for_good).stuck


def test_a_job_that_was_over_stays_so_though_the_coordinator_forgets_it():
    counts = tr.job(1, 1, worker=tr.PaperlessWorker)
    explore(counts, crashes={"coordinator": 1}, repair=True, eventually_possible=DONE).require_holds()


ONE_WORKER = {"repair": True, "sometimes": {"all rest": tr.all_rest}}
CLAIMS = {
    "bills, and the store crashes": (
        tr.job(0, 1),
        {"crashes": {"store": 1}, "always": SAFE, "eventually_possible": BILLED | DONE, **ONE_WORKER},
    ),
    "a count, and its worker crashes": (
        tr.job(1, 1, worker=tr.PaperlessWorker),
        {"crashes": {"w1": 1}, "eventually_possible": DONE, **ONE_WORKER},
    ),
}
NOT_NEEDED = {
    "Worker.on_done: cancel timer": "it would go on asking",
    "Worker.on_fetch: send count": "whoever writes the bills would count again",
    "Worker.on_ok: set timer": "the one from before still runs",
    "Worker.on_run: cancel timer": "an exploration does not measure time; the next test does",
    "Worker.on_run: send fetch": "whoever writes the bills would count again",
    "Worker.on_start: send ready": "it would ask when its timer fires, a moment later",
}
"""What the claims hold without, and what it is good for."""


@pytest.mark.slow
def test_the_claims_miss_all_that_is_left_out_but_what_only_saves_time():
    answers = [omission for nodes, claims in CLAIMS.values() for omission in leave_out(nodes, **claims).tried]
    tried = {what.replace("Paperless", "") for what, _ in answers}
    missed = {what.replace("Paperless", "") for what, is_noticed in answers if is_noticed}
    assert tried - missed == {*NOT_NEEDED}


def test_a_worker_that_is_at_work_and_still_waits_never_ends():
    def is_billed(worker):
        nodes = tr.job(0, 1, worker=worker, seconds=(2.0, 2.0), patience=(0.5, 0.5))
        return tr.all_billed(simulate(nodes, seed=1, until_seconds=30).world)

    restless = altered(tr.Worker, leaving_out(lambda handler, effect: isinstance(effect, CancelTimer)))
    assert is_billed(tr.Worker)
    assert not is_billed(restless)


def test_the_whole_job_ends_whichever_machine_crashes():
    found = explore(tr.job(1, 1), crashes=1, always=SAFE, eventually_possible=BILLED | DONE, **ONE_WORKER)
    assert found.require_holds().states == 1_149


def test_numbered_bills_are_there_once_but_not_all_at_once():
    numbered = tr.job(0, worker=tr.NumberingWorker)
    explore(numbered, always={"nobody twice": tr.nobody_twice}, eventually_possible=BILLED).require_holds()
    assert explore(numbered, always={"one bill each": tr.one_each}, stop_at_violation=True).violations


def test_a_late_copy_begins_a_file_anew_and_leaves_the_bills_alone():
    ann, bob = ([tr.Write(f"{worker}/bills", f"{name} {worker}") for worker in ("w1", "w2")] for name in ("ann", "bob"))
    renames = [tr.Rename(f"{worker}/bills", "bills") for worker in ("w1", "w2")]
    store = tr.Store()
    for step in (*ann, bob[0], renames[0], bob[1], renames[1], ann[0], renames[0]):
        store, _ = store.on_message("w1", step)
    whole = {"bills": ("ann w1", "bob w1"), "w2/bills": ("ann w2", "bob w2")}
    assert dict(store.files) == whole | {"w1/bills": ("ann w1",)}


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        ((0,), "`hours` and `fails_every` must be above 0"),
        ((10, 0), "`pieces` must be a whole number in"),
        ((10, 1, 0, 0.1), "`fails_every` must be larger, got 0.1"),
        ((10, 1, 0, 2), "`fails_every` must be larger, got 2: .* within 200 hours"),
    ],
)
def test_work_that_never_ends_is_refused(arguments, told):
    with pytest.raises(ValueError, match=told):
        tr.counting_hours(1, *arguments)


@pytest.mark.parametrize("wrong", ["does nothing", "says everything once", "does its work once"])
def test_a_worker_of_no_use_is_not_told_that_it_is_right(wrong):
    assert tr.exercises.plan.hint(useless(tr.Worker)[wrong])


@pytest.mark.parametrize("rule", tr.RULES)
def test_without_a_rule_somebody_sees_a_wrong_file(rule):
    found = explore(tr.job(0, **tr.RULES[rule]), always={"one bill each": tr.one_each}, stop_at_violation=True)
    assert found.violations


def test_to_look_before_writing_helps_at_random_but_not_in_every_order():
    looking = {"worker": tr.LookingWorker, "store": tr.AnsweringStore}
    assert all(tr.all_billed(tr.night(seed, **looking).world) for seed in range(50))
    found = explore(
        tr.job(0, **looking), messages="multiset", always={"nobody twice": tr.nobody_twice}, stop_at_violation=True
    )
    assert found.violations


@pytest.mark.parametrize(
    ("hours", "pieces", "saving"),
    [
        (12.97442541, 1, 0.0),  # row 6c.1 of the reference values: 10 hours of work, a failure every 20
        (5 * 20 * np.expm1(2.1 / 20), 5, 0.1),
    ],
)
def test_a_task_that_starts_over_takes_as_long_as_the_formula_says(hours, pieces, saving):
    found = [tr.counting_hours(seed, 10, pieces, saving) for seed in range(200)]
    assert abs(np.mean(found) - hours) < 3 * np.std(found) / 200**0.5


def test_a_copy_helps_only_against_what_it_does_not_share():
    assert tr.copies_table("Minutes.").alt == (
        "a slow worker: 10 without copies, 2 with; a large count: 10 without copies, 10 with; "
        "a slow store: 4 without copies, 22 with"
    )


@pytest.mark.parametrize("exercise", exercises_of(tr.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
