"""The changes that the chapter suggests have the effects that it promises."""

from book.lectures.models import model_of
from tests.experiments.editing import experiment

CHAPTER = "file_systems/durability"


def test_regular_rebuilds_change_little():
    assert experiment(CHAPTER, rebuild="stats.uniform(9, 2)").agrees


def test_no_array_outlives_a_correlated_failure():
    outcome = experiment(CHAPTER, faults='[Crash("disk 0", 500), Crash("disk 1", 500)]')
    assert max(outcome["hours"]) == 500
    assert outcome.marks == "✗"


def test_an_array_of_million_hour_disks_runs_until_it_loses_data():
    outcome = experiment(CHAPTER, lifetime="stats.expon(scale=1e6)", rebuild="stats.expon(scale=24)", runs=5)
    assert "5 of 5 arrays lost data" in outcome.text
    assert "✗" not in outcome.marks


def test_a_rebuild_that_is_ten_times_slower_costs_raid_6_a_factor_of_a_hundred():
    hours = model_of(CHAPTER).mttdl_hours
    ratios = [hours(8, tolerated, 1e6, 24) / hours(8, tolerated, 1e6, 240) for tolerated in (1, 2)]
    assert [round(ratio) for ratio in ratios] == [10, 100]
