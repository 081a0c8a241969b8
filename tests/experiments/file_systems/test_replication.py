"""The changes that the chapter suggests have the effects that it promises."""

from tests.experiments.editing import edit, variable

CHAPTER = "file_systems/replication"


def test_the_lost_chunks_follow_the_numbers_in_the_bet():
    assert edit(CHAPTER, "5000, 50, 10_000_000", "40, 8, 100_000").agrees


def test_a_power_failure_too_small_to_lose_data_leaves_the_claim_undecided():
    assert edit(CHAPTER, "5000, 50, 10_000_000", "5000, 5, 1_000_000").marks == "?"


def test_the_size_of_the_outage_changes_the_risk_as_the_text_says():
    risk = variable(CHAPTER, "data_loss_probability")
    assert round(1 / risk(5000, 10, 10_000_000)) == 18
    assert round(1 / risk(5000, 200, 1666)) == 10
