"""The changes that the chapter suggests have the effects that it promises."""

import pytest

from distlib import simulate
from distlib.caching import distribution as chord
from tests.controls.mistakes import Mistake
from tests.controls.notebook_claims import fails
from tests.experiments.editing import edit, experiment

CHAPTER = "caching/chord"


def test_a_larger_ring_answers_fewer_lookups():
    usual, larger = experiment(CHAPTER), experiment(CHAPTER, bits=12)
    assert larger.agrees
    assert larger["answers"].mean() < usual["answers"].mean()


def test_a_node_that_restarts_unnoticed_moves_its_successor_backwards_round_the_ring():
    members = [4, 13, 22, 30, 41, 47, 58]
    (answer,) = simulate(chord.chord_ring(members, 6, [(4, 41)]), seed=1).nodes["n4"].answers
    ring = chord.joining_ring(members, []) | {"n41": chord.RingMember(41, successor=answer.owner)}
    states = simulate(ring, seed=1, until_seconds=21).trace.states("n41")
    assert [*dict.fromkeys(node.successor for _, node in states)] == [41, 30, 22, 13, 4, 58, 47]


@pytest.mark.parametrize("name", ["lookup", "all-lookups"], ids=["explore", "stress"])
def test_a_control_that_names_no_property_is_told_to(name):
    with pytest.raises(AssertionError, match=rf"The claim {name!r} checks properties.* as `breaks`"):
        fails(CHAPTER, name, Mistake())


def test_the_figures_and_checks_follow_a_ring_without_node_4():
    outcome = edit(CHAPTER, "members = [4, 13, 22, 30, 41, 47, 58]", "members = [7, 20, 35, 52]", following=5)
    assert outcome.agrees
    assert outcome["answer"].path == (7, 35)
    assert "The route is 7 → 35, and key 50 belongs to node 52." in repr(outcome["draw_lookup"](50))
