"""The changes that the chapters on file systems suggest have the effects that they promise."""

import numpy as np
import pytest

from tests.experiments.editing import edit, experiment

pytestmark = pytest.mark.slow
SHARDING, REPLICATION, FILES = (f"file_systems/{name}" for name in ("sharding", "replication", "file_consistency"))


def test_a_longer_copy_loses_more_writes():
    outcome = experiment(SHARDING, copy_seconds=1.0)
    assert outcome.agrees
    assert np.mean(outcome["lost"]) == pytest.approx(45, abs=1)


def test_the_lost_writes_are_predicted_on_a_wide_area_network():
    assert experiment(SHARDING, copy_seconds=10.0, delay="stats.uniform(0.14, 0.02)").agrees


def test_a_migration_to_a_dead_server_counts_as_unfinished():
    assert "0 of 2 migrations finished" in experiment(SHARDING, faults='[Crash("s2", 0)]', runs=2).text


def test_regular_rebuilds_change_little():
    assert experiment(REPLICATION, rebuild="stats.uniform(9, 2)").agrees


def test_no_array_outlives_a_correlated_failure():
    outcome = experiment(REPLICATION, faults='[Crash("disk 0", 500), Crash("disk 1", 500)]')
    assert max(outcome["hours"]) == 500
    assert outcome.marks == "✗"


def test_an_array_of_million_hour_disks_runs_until_it_loses_data():
    outcome = experiment(REPLICATION, lifetime="stats.expon(scale=1e6)", rebuild="stats.expon(scale=24)", runs=5)
    assert "5 of 5 arrays lost data" in outcome.text
    assert "✗" not in outcome.marks


def test_a_rush_at_lunchtime_loses_more_updates_than_the_model_predicts():
    assert np.mean(experiment(FILES, writers=3)["lost"]) == pytest.approx(1 / 8, abs=0.04)
    lunchtime = experiment(FILES, writers=3, opening_minute="stats.norm(240, 30)")
    assert np.mean(lunchtime["lost"]) == pytest.approx(0.47, abs=0.06)
    assert lunchtime.marks == "✗"


@pytest.mark.parametrize("workload", ["term=45, reads_per_second=10", "term=600, reads_per_second=3"])
def test_the_miss_ratio_holds_for_leases_that_cover_many_reads(workload):
    assert edit(FILES, "term=10, reads_per_second=1", workload).agrees


def test_the_lost_chunks_follow_the_numbers_in_the_bet():
    assert edit(REPLICATION, "5000, 50, 10_000_000", "40, 8, 100_000").agrees


def test_a_power_failure_too_small_to_lose_data_leaves_the_claim_undecided():
    assert edit(REPLICATION, "5000, 50, 10_000_000", "5000, 5, 1_000_000").marks == "?"
