"""The changes that the chapter suggests have the effects that it promises."""

import numpy as np
import pytest

from tests.experiments.editing import edit, experiment, variable

CHAPTER = "file_systems/sharding"


def test_a_longer_copy_loses_more_writes():
    outcome = experiment(CHAPTER, copy_seconds=1.0)
    assert outcome.agrees
    assert np.mean(outcome["lost"]) == pytest.approx(45, abs=1)


def test_the_lost_writes_are_predicted_on_a_wide_area_network():
    assert experiment(CHAPTER, copy_seconds=10.0, delay="stats.uniform(0.14, 0.02)").agrees


def test_a_migration_to_a_dead_server_counts_as_unfinished():
    assert "0 of 2 migrations finished" in experiment(CHAPTER, faults='[Crash("s2", 0)]', runs=2).text


def test_an_experiment_that_could_not_finish_its_first_run_says_what_to_change():
    with pytest.raises(ValueError, match="Reduce `copy_seconds`"):
        experiment(CHAPTER, copy_seconds=320)


@pytest.mark.parametrize(
    ("old", "new"),
    [("wait_ms = 100", "wait_ms = 150"), ("busy_fraction = 0.1", "busy_fraction = 0.2"), ("ms = 320", "ms = 1280")],
)
def test_the_simulated_reads_follow_the_numbers_in_the_model(old, new):
    assert edit(CHAPTER, old, new).agrees


def test_a_second_replica_shortens_the_read_as_the_text_says():
    read_time = variable(CHAPTER, "read_time")
    assert (round(read_time(64)), round(read_time(64, busy=0.01, wait=50))) == (249, 33)
