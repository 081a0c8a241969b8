"""The changes that the chapter suggests have the effects that it promises."""

from math import exp, sqrt
from random import Random
from statistics import mean, stdev

from tests.experiments.editing import edit, experiment, variable

CHAPTER = "fault_tolerance/checkpointing"


def test_too_many_checkpoints_make_the_job_take_45_hours():
    outcome = experiment(CHAPTER, interval=0.1, runs=30)
    assert outcome.agrees
    assert round(mean(outcome["durations"])) == 45


def test_a_job_with_one_checkpoint_is_followed_until_it_finishes():
    outcome = experiment(CHAPTER, interval=24, runs=20)
    assert outcome["unfinished"] == 0
    assert max(outcome["durations"]) > 500


def test_a_hopeless_job_is_reported_as_unfinished():
    outcome = experiment(CHAPTER, interval=24, time_to_failure="Constant(6)", runs=2)
    assert "2 of 2 runs didn't finish" in outcome.text
    assert outcome.marks == "?"


def test_the_run_time_includes_repairs():
    assert experiment(CHAPTER, repair=2).agrees


def test_the_claims_follow_the_numbers_of_the_bet():
    assert edit(CHAPTER, "job_hours = 24\nmttf_hours = 6", "job_hours = 10\nmttf_hours = 4").agrees


def test_overwriting_the_checkpoint_costs_about_five_hours():
    survives_write = exp(-5 / 60 / 6)
    hours_per_write = 6 * (exp(1 / 6) - 1) + 6 * (1 - survives_write)
    writes_until_24_in_a_row = (survives_write**-24 - 1) / (1 - survives_write)
    exact = hours_per_write * writes_until_24_in_a_row
    hours = variable(CHAPTER, "overwriting")
    assert abs(mean(hours) - exact) < 3 * stdev(hours) / sqrt(len(hours))
    assert round(exact - 28.5) == 5


def hours_with_late_commits(seed, snapshots=24, period=6.5, delay=1.5, mttf=36):
    """Simulate a job whose snapshots can be used only `delay` minutes after the machines have resumed work."""
    rng, minutes = Random(seed), 0
    while (failure := rng.expovariate(1 / mttf)) < snapshots * period:
        minutes += failure
        snapshots -= max(0, (failure - delay) // period)
    return (minutes + snapshots * period) / 60


def test_the_estimate_for_a_slow_machine_agrees_with_a_simulation():
    estimate = variable(CHAPTER, "marker_hours")
    assert abs(mean(map(hours_with_late_commits, range(4000))) - estimate) < 0.02


def test_a_branch_that_does_not_record_its_channels_fails_the_check():
    recording = (
        "if sender in self.awaiting_marker:\n            node = replace(node, in_flight=self.in_flight + amount)"
    )
    assert '"adds up" fails' in edit(CHAPTER, recording, "").text
