"""The changes that the chapter suggests have the effects that it promises."""

import pytest

from tests.controls.mistakes import Mistake
from tests.controls.notebook_claims import fails
from tests.experiments.editing import experiment

CHAPTER = "caching/chord"


def test_a_larger_ring_answers_fewer_lookups():
    usual, larger = experiment(CHAPTER), experiment(CHAPTER, bits=12)
    assert larger.agrees
    assert larger["answers"].mean() < usual["answers"].mean()


@pytest.mark.parametrize("name", ["lookup", "all-lookups"], ids=["explore", "stress"])
def test_a_control_that_names_no_property_is_told_to(name):
    with pytest.raises(AssertionError, match=r"Add breaks=.*tables/caching/chord\.py"):
        fails(CHAPTER, name, Mistake())
