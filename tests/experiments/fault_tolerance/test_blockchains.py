"""The chapter's formula follows the reader's numbers."""

import pytest

from book.lectures.models import model_of
from tests.experiments.editing import experiment

CHAPTER = "fault_tolerance/blockchains"


@pytest.mark.parametrize("change", [{"give_up": 2}, {"percent": 50}], ids=str)
def test_the_claim_follows_an_attacker_who_gives_up(change):
    outcome = experiment(CHAPTER, confirmations=6, **change)
    assert outcome.agrees
    expected = model_of(CHAPTER).double_spend_probability(0.3, 6)
    assert outcome["with_giving_up"](0.3, 6, 100) == pytest.approx(expected)
