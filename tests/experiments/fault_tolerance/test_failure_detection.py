"""The changes that the chapter suggests have the effects that it promises."""

from book.lectures.models import model_of
from tests.experiments.editing import experiment

CHAPTER = "fault_tolerance/failure_detection"


def test_each_long_pause_causes_a_false_alarm_that_the_model_does_not_expect():
    pauses = '[Pause("p", at, 10) for at in range(50, 1000, 100)]'
    outcome = experiment(CHAPTER, timeout=8, faults=pauses, runs=5)
    assert outcome["counts"] == [10] * 5
    assert outcome.marks == "✗"


def test_four_seconds_are_the_first_to_suffice_if_one_percent_is_lost():
    between_alarms = model_of(CHAPTER).seconds_between_alarms
    assert between_alarms(3, 0.01) < 10 * 1000 * 3600 < between_alarms(4, 0.01)
