"""The changes that the chapter suggests have the effects that it promises."""

import numpy as np
import pytest

from distlib import explore
from distlib.computing import partitioning as part
from tests.experiments.editing import edit, experiment, variable

CHAPTER = "computing/partitioning"


def test_a_crash_delays_only_the_jobs_in_which_it_hits_the_hot_key():
    usual = experiment(CHAPTER)
    healthy = usual["speed_ups"]
    crashed = experiment(CHAPTER, faults='[Crash("m3", 2400, 60)]')["speed_ups"]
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


def test_a_random_salt_can_also_lose_an_order():
    nodes = variable(CHAPTER, "one_order")

    def nothing_lost(world):
        parts = [counts for saved in world.saved.values() if saved for counts in saved.values()]
        return not part.all_done(world) or any(parts)

    found = explore(nodes, crashes=1, clock_readings=(0, 1), always={"nothing lost": nothing_lost})
    assert "nothing lost" in found.violations


def test_only_the_designs_that_divide_the_hot_key_meet_the_deadline_on_a_restocking_night():
    designs = variable(CHAPTER, "designs")
    in_time = [[600 / speed_up < 120 for speed_up in nights] for nights in designs.values()]
    assert in_time == [[True, False]] * 3 + [[True, True]] * 2


def test_the_worked_example_is_fastest_on_77_machines():
    scalability = variable(CHAPTER, "scalability")
    minutes = 600 / scalability(np.arange(1, 201), 6 / 600, 0.1 / 600)
    assert minutes.argmin() + 1 == 77
    assert minutes[[0, 9, 76, 199]].round(1).tolist() == [600, 66.3, 21.3, 28.9]


def test_the_ray_tracer_fit_matches_the_r_package_usl():
    fit = variable(CHAPTER, "fit")
    assert fit(*np.transpose([*part.RAY_TRACER.items()])) == pytest.approx((21.8488, 0.0578, 0), abs=1e-4)
