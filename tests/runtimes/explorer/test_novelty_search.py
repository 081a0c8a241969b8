"""Novelty search finds deep counterexamples in state spaces that are too large to search exhaustively."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

import pytest

from distlib.node import Node, Send, SetTimer
from distlib.runtimes.choices import choices_of
from distlib.runtimes.explorer.exploration import explore
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.novelty_search import dive, shortest
from distlib.runtimes.manual_run import Play
from tests.runtimes.explorer.example_nodes import keeping, kept_if_answered

SOON = (0.0, 1.0)


@dataclass(frozen=True)
class Climber(Node[Any, Any]):
    """A node that climbs a staircase and notifies its peer when it reaches the top."""

    peer: str
    top: int = 12
    height: int = 0
    told: bool = False

    def on_start(self, saved):
        return self, (SetTimer("climb", SOON),)

    def on_timer(self, name):
        node = replace(self, height=self.height + 1)
        return node, (Send(self.peer, "I am there"),) if node.height == self.top else (SetTimer("climb", SOON),)

    def on_message(self, source, message):
        return replace(self, told=True), ()


def climbers(count: int = 5) -> dict[str, Node[Any, Any]]:
    names = [f"n{number}" for number in range(count)]
    return {name: Climber(names[number - 1]) for number, name in enumerate(names)}


def no_two_at_the_top(world):
    """No node at the top learns that another node is also there."""
    return not any(node.told and node.height == node.top for node in world.of(Climber))


def broken(nodes, rules, trace, claim):
    """Replay a trace step by step, and return whether the claim is violated at its end."""
    boots, choices = choices_of(trace)
    play = Play(nodes, messages=rules.messages, start=rules.start, boots=boots)
    for choice in choices:
        assert claim(play.world)
        assert play.take(choice)
    return not claim(play.world)


@pytest.mark.parametrize(
    "messages", ["set", *(pytest.param(kind, marks=pytest.mark.slow) for kind in ("multiset", "fifo"))]
)
def test_novelty_search_finds_a_violation_that_breadth_first_search_misses_on_the_same_budget(messages):
    nodes, claims = climbers(), {"no two": no_two_at_the_top}
    explored = explore(nodes, always=claims, messages=messages, max_states=20_000)
    assert explored.depth < 25
    assert "beyond the first 20,000 states" in str(explored)
    rules = Rules(names=tuple(nodes), messages=messages)
    found = dive(nodes, rules, claims, max_steps=explored.generated)
    assert found.claim == "no two"
    assert found.trace[-1].time_seconds == 25  # Two nodes climb, and one message is delivered.
    assert broken(nodes, rules, found.trace, no_two_at_the_top)
    assert str(found).startswith('"no two" fails after 25 steps, found by a heuristic search of runs of up to')


def test_a_deep_counterexample_is_shrunk_as_far_as_within_allows():
    def others_climb(world):
        """No message is received until the nodes together have climbed two staircases and two further steps."""
        climbers = world.of(Climber)
        return sum(node.height for node in climbers) >= 26 or not any(node.told for node in climbers)

    nodes = climbers()
    rules = Rules(names=tuple(nodes))
    late = {"no two": lambda world: no_two_at_the_top(world) or not others_climb(world)}
    found = dive(nodes, rules, late, max_steps=200_000)
    runs = [shortest(nodes, rules, found.trace, no_two_at_the_top, within) for within in (None, others_climb)]
    assert [run[-1].time_seconds for run in runs] == [25, 27]


def test_novelty_search_is_deterministic_and_reports_its_depth():
    rules = Rules(names=tuple(climbers()))
    first, second = (dive(climbers(), rules, {"true": lambda world: True}, max_steps=5000) for _ in range(2))
    assert first == second
    assert first.trace is None
    assert str(first) == f"Nothing fails in a heuristic search of runs of up to {first.depth} steps, either."
    assert 5000 <= first.steps < 5100


def test_novelty_search_respects_the_fault_model_and_the_bounds():
    """Nothing is lost without a crash, and there is no violation within the first three steps."""
    nodes, claims = keeping(saves_first=False), {"kept": kept_if_answered}
    assert dive(nodes, Rules(names=tuple(nodes), crashes=1), claims, max_steps=1000).claim == "kept"
    assert dive(nodes, Rules(names=tuple(nodes)), claims, max_steps=1000).claim is None
    whole = Rules(names=tuple(nodes), crashes=1, crash_between_effects=False)
    assert dive(nodes, whole, claims, max_steps=1000).claim is None
    low = dive(
        climbers(),
        Rules(names=tuple(climbers())),
        {"no two": no_two_at_the_top},
        max_steps=9000,
        within=lambda world: all(node.height < 12 for node in world.of(Climber)),
    )
    assert low.claim is None
