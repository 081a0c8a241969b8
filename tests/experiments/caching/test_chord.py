"""The changes that the chapter suggests have the effects that it promises."""

import pytest

from tests.controls.mistakes import Mistake
from tests.controls.notebook_claims import fails
from tests.experiments.editing import experiment

CHAPTER = "caching/chord"


def test_a_larger_ring_answers_fewer_lookups():
    outcome = experiment(CHAPTER, bits=12)
    assert outcome.agrees
    assert outcome["answers"].mean() / outcome["lookups"] < 0.57


@pytest.mark.parametrize("name", ["lookup", "all-lookups"], ids=["explore", "stress"])
def test_a_control_that_names_no_property_is_told_to(name):
    with pytest.raises(AssertionError, match=r"Add breaks=.*tables/caching/chord\.py"):
        fails(CHAPTER, name, Mistake())
