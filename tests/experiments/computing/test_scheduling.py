"""The changes that the chapter suggests have the effects that it promises."""

import numpy as np
import pytest

from tests.experiments.editing import edit, experiment

CHAPTER = "computing/scheduling"


def test_one_failed_attempt_in_twenty_gives_the_wait_at_95_percent_utilization():
    outcome = experiment(CHAPTER, failure_probability=0.05)
    assert outcome.agrees
    assert np.mean(outcome["measured"]) == pytest.approx(99, rel=0.1)


def test_a_few_long_jobs_make_the_queueing_formula_far_too_optimistic():
    outcome = experiment(CHAPTER, service="stats.lognorm(1.5, scale=19.5)")
    assert "✗" in outcome.marks
    assert np.mean(outcome["measured"]) > 3 * outcome["predicted"]


def test_a_thief_that_ignores_its_completed_tasks_completes_one_twice():
    assert '"none twice" fails' in edit(CHAPTER, " or task in self.done", "").text
