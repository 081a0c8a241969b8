"""A search ends once every claim has a counterexample or a witness, even if the states have no end."""

from dataclasses import dataclass, field, replace

import pytest

from distlib import Timing, explore, leave_out
from distlib.node import Invoke, Node, SetTimer

EARLY = "The search stopped early, because it had nothing left to decide."


@dataclass(frozen=True)
class Counter(Node):
    count: int = 0

    def on_start(self, saved):
        return self, (SetTimer("tick", 1),)

    def on_timer(self, tick):
        return replace(self, count=self.count + 1), (SetTimer("tick", 1),)


def below(limit):
    return lambda world: all(node.count < limit for node in world.of(Counter))


def reaches(count):
    return lambda world: any(node.count == count for node in world.of(Counter))


def search(**options):
    return explore({"a": Counter(), "b": Counter()}, max_states=500, **options)


SEARCHES = [{}, {"covering": True}, {"symmetry": ["a", "b"]}, {"timing": Timing()}, {"messages": "fifo", "crashes": 1}]


@pytest.mark.parametrize("options", SEARCHES)
def test_a_search_ends_when_its_last_claim_is_decided_and_says_so(options):
    found = search(always={"two": below(2), "three": below(3)}, sometimes={"four": reaches(4)}, **options)
    assert ([*found.violations], [*found.witnesses], found.bound) == (["two", "three"], ["four"], "decided")
    assert EARLY in str(found)
    assert not found


@pytest.mark.parametrize("options", SEARCHES)
def test_witnesses_prove_their_claims_without_the_other_states(options):
    found = search(sometimes={"three": reaches(3)}, **options)
    assert found
    assert "Explored the first" in str(found)
    assert EARLY in str(found)


def test_a_property_of_steps_ends_the_search_too():
    assert search(always={"still": lambda before, after: before.nodes["a"] == after.nodes["a"]}).bound == "decided"


@pytest.mark.parametrize(
    "claims",
    [
        {},
        {"always": {"two": below(2), "large": below(1_000)}},
        {"always": {"two": below(2)}, "sometimes": {"large": reaches(1_000)}},
        {"always": {"two": below(2)}, "eventually_possible": {"one": reaches(1)}},
    ],
)
def test_a_search_goes_on_while_a_claim_is_open_or_if_it_has_none(claims):
    assert search(**claims).bound == "max_states=500"


def test_goals_are_still_checked_after_the_other_claims_are_decided():
    def check(**claims):
        return explore({"a": Counter()}, max_states=500, eventually={"five": reaches(5)}, **claims)

    assert check(sometimes={"two": reaches(2)})
    assert [*check(always={"two": below(2)}).violations] == ["two"]


@dataclass(frozen=True)
class LateClient(Counter):
    def on_timer(self, tick):
        return super().on_timer(tick) if self.count < 3 else (self, (Invoke("read"),))


def test_a_witness_waits_for_the_states_that_remove_a_warning():
    assert explore({"a": LateClient()}, sometimes={"idle": lambda world: reaches(1)(world) and not world.history})


def test_mutants_are_bounded_by_all_the_states_and_not_by_those_before_the_witness():
    with pytest.raises(AssertionError, match="proves nothing"):
        leave_out({"a": Counter()}, sometimes={"two": reaches(2)}, max_states=100)


@dataclass(frozen=True)
class Toggle(Counter):
    is_on: bool = False
    count: int = field(default=0, compare=False)

    def on_timer(self, tick):
        node, effects = super().on_timer(tick)
        return replace(node, is_on=not self.is_on), effects


def test_a_growing_field_is_blamed_even_if_equality_ignores_it():
    assert explore({"a": Toggle()}, max_states=100).growing.startswith("`count` of a takes 10")
