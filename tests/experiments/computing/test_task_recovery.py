"""The changes that the chapter suggests have the effects that it promises."""

import numpy as np
import pytest

from tests.experiments.editing import edit, experiment

CHAPTER = "computing/task_recovery"


@pytest.mark.parametrize("segments", [1, 50])
def test_too_few_and_too_many_checkpoints_both_slow_a_task_down(segments):
    outcome = experiment(CHAPTER, segments=segments)
    assert outcome.agrees
    assert f"{segments} segment" in outcome.text
    assert np.mean(outcome["run_times"]) > 1.1 * experiment(CHAPTER, runs=2)["predicted"]


@pytest.mark.parametrize(("old", "new"), [("machines = 1000", "machines = 200"), ("job_days = 1", "job_days = 0.5")])
def test_the_probability_of_a_failure_free_job_follows_the_bet(old, new):
    assert edit(CHAPTER, old, new).agrees
