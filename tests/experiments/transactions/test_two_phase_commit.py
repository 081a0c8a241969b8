"""The changes that the chapter suggests have the effects that it promises."""

from statistics import mean

import pytest

from tests.experiments.editing import edit, experiment

CHAPTER = "transactions/two_phase_commit"


def test_32_participants_commit_in_about_9_ms():
    outcome = experiment(CHAPTER, participants=32, runs=100)
    assert outcome.agrees
    assert round(mean(outcome["latencies"])) == 9


def test_one_stalled_participant_holds_up_the_transfer():
    outcome = experiment(CHAPTER, faults='[Pause("p3", 0, 0.05)]', runs=50)
    assert "✗" in outcome.marks
    assert mean(outcome["latencies"]) == pytest.approx(50, abs=5)


def test_transfers_commit_between_continents():
    outcome = experiment(CHAPTER, delay="stats.expon(scale=0.15)", runs=400)
    assert outcome.agrees
    assert len(outcome["latencies"]) == 400


def test_aborted_and_undecided_transfers_are_counted():
    text = experiment(CHAPTER, loss_probability=0.1, runs=100).text
    assert all(f"transfers {decision}" in text for decision in ("committed", "aborted", "undecided"))


def test_later_claims_follow_the_numbers_in_a_bet():
    marks = edit(CHAPTER, "bank_count = 5", "bank_count = 2").marks
    assert marks
    assert "✗" not in marks


def test_a_timer_that_is_not_cancelled_overwrites_a_commit():
    outcome = edit(CHAPTER, "(CancelTimer(transfer), Save(log), *tell)", "(Save(log), *tell)", following=4)
    assert '✗ "all or nothing" fails' in outcome.text
