"""The changes that the chapter suggests have the effects that it promises."""

import numpy as np

from tests.experiments.editing import edit, experiment

CHAPTER = "computing/partitioning"


def test_a_crash_delays_only_the_jobs_in_which_it_hits_the_hot_key():
    usual = experiment(CHAPTER)
    healthy = usual["speed_ups"]
    crashed = experiment(CHAPTER, faults='[Crash("m3", 80, 5)]')["speed_ups"]
    has_hot_key = [np.random.default_rng(seed).integers(usual["machines"]) == 3 for seed in range(len(healthy))]
    assert any(has_hot_key)
    assert [after < before for before, after in zip(healthy, crashed, strict=True)] == has_hot_key


def test_a_job_that_loses_a_machine_is_reported_as_unfinished():
    assert "5 of 5 jobs never finished" in experiment(CHAPTER, faults='[Crash("m3", 1)]', runs=5).text


def test_amdahls_law_is_too_optimistic_when_the_hot_key_is_small():
    outcome = experiment(CHAPTER, machines=200, hot_fraction=0.001)
    assert "✗" in outcome.marks
    assert max(outcome["speed_ups"]) < outcome["predicted"]


def test_a_fit_that_is_still_rising_has_no_peak():
    assert "predicted peak: none up to 64" in edit(CHAPTER, "fitted(24)", "fitted(64)").text
