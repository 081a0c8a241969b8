"""Keep one state for each feature that the search has seen, and choose the states from which it continues."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from random import Random
from typing import Generic, TypeVar

from distlib.project.grader._search.coverage import Family, Feature

State = TypeVar("State")
LONGEST_RUN = 200
"""The number of steps after which a state is no longer kept. Short runs are quicker to extend and to shrink."""
WEIGHTS = dict.fromkeys(Family, 3) | {Family.EVENT: 1, Family.SUSPICION: 150}
EMPHASIS = 25
"""The weight of the family of features that a setup is meant to explore."""


@dataclass
class _Example(Generic[State]):
    state: State
    steps: int
    weight: int
    chosen: int = 0
    is_used: bool = False


class Corpus(Generic[State]):
    """The kept states, beginning with `start`."""

    def __init__(self, start: State, emphasis: Family, random: Random) -> None:
        self._random, self._weights = random, WEIGHTS | {emphasis: EMPHASIS}
        self._examples: dict[Feature | None, _Example[State]] = {None: _Example(start, 0, EMPHASIS)}

    def offer(self, feature: Feature, steps: int, copy_state: Callable[[], State]) -> None:
        """Keep a state if its feature is new or it took fewer steps, and sometimes just for variety."""
        example = self._examples.get(feature)
        if example is None:
            if steps <= LONGEST_RUN or feature[0] is Family.SUSPICION:
                self._examples[feature] = _Example(copy_state(), steps, self._weights[feature[0]])
        elif steps < example.steps or (example.is_used and steps <= LONGEST_RUN and self._random.random() < 0.3):
            example.state, example.steps, example.is_used = copy_state(), steps, False

    def choose(self) -> State:
        """Return a state to continue from, preferring heavy features that haven't been chosen often."""
        examples = [*self._examples.values()]
        (example,) = self._random.choices(examples, [each.weight / (1 + each.chosen) for each in examples])
        example.chosen, example.is_used = example.chosen + 1, True
        return example.state
