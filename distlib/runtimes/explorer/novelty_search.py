"""Where the states are too many for all of them to be tried: follow what is new, and go deep.

Theory of operation
-------------------
An exploration that gives up has seen the first steps of everything, and the end of nothing. Most of its states are
known parts put together in another way. So a dive goes on only from a state that shows *something* new: a node in a
state in which no node saw a certain message on its way before; or, in a second dive, two nodes that were never seen in
these two states together while that message was on its way. So the states that it keeps grow with the square of what a
single node can be, and not with its power, and it reaches depths at which an exploration never arrives.

That is a search by novelty, of width 1 and then 2 [1]_. Nothing in it is left to chance: the same nodes give the same
answer. It finds failures, and proves nothing: a failure may need three nodes to meet in a certain way.

References
----------
.. [1] N. Lipovetzky and H. Geffner, "Width and serialization of classical planning problems", ECAI 2012.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial
from itertools import combinations
from typing import Any

from distlib.node import Node
from distlib.runtimes.choices import choices_of
from distlib.runtimes.explorer.breadth_first import Bounds, Predicate, Search
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.state_space import FIELD, FIELD_BITS, Space
from distlib.runtimes.manual_run import Play
from distlib.runtimes.progress_bar import Progress
from distlib.runtimes.shrinking import first_to_fail, shorten_choices
from distlib.runtimes.trace import Trace

__all__ = ["Dive", "dive"]


@dataclass(frozen=True, repr=False)
class Dive:
    """What a dive found: a claim that breaks and a short run to there, or None. Printed, it says so.

    It tried so many `steps`, and the longest run had `depth`.
    """

    steps: int
    depth: int
    claim: str | None = None
    trace: Trace | None = None

    def __str__(self) -> str:
        how = f"runs of up to {self.depth} steps that went on where something was new"
        if self.trace is None:
            return f"Nothing fails in {how}, either."
        return f'"{self.claim}" fails after {self.trace[-1].time_seconds:.0f} steps, found by {how}.'

    __repr__ = __str__


def dive(
    nodes: Mapping[str, Node[Any, Any]],
    rules: Rules,
    always: Mapping[str, Predicate],
    *,
    max_steps: int,
    within: Predicate | None = None,
) -> Dive:
    """Look for a run that breaks a claim, far beyond what can be tried in full.

    An exploration counts the steps of `max_steps` as `generated`.
    """
    space = Space(nodes, rules)
    steps = depth = 0
    for width in (1, 2):
        search = NoveltySearch(space, always, within, width)
        search.go((max_steps - steps) // (3 - width))  # half of it, then the rest
        steps, depth = steps + search.generated, max(depth, search.depth)
        if search.violated:
            claim, number = next(iter(search.violated.items()))
            return Dive(steps, depth, claim, shortest(nodes, rules, search.trace(number), always[claim], within))
    return Dive(steps, depth)


def shortest(
    nodes: Mapping[str, Node[Any, Any]], rules: Rules, trace: Trace, claim: Predicate, within: Predicate | None = None
) -> Trace:
    """Return a run that breaks a claim as `trace` does, without what it does not need.

    Whatever is left out, no rule is broken: there are fewer faults then, and timers fire less often.
    """
    boots, choices = choices_of(trace)
    begin = partial(Play, nodes, messages=rules.messages, start=rules.start, boots=boots)
    if first_to_fail(begin(), choices, {"": claim}, within) is None:
        return trace
    return shorten_choices(begin, choices, claim, within).trace


class NoveltySearch(Search):
    """A breadth-first search that goes on from a state only if it shows something new.

    It looks at `width` nodes together, and ends with the first claim that breaks.
    """

    def __init__(self, space: Space, always: Mapping[str, Predicate], within: Predicate | None, width: int) -> None:
        claims = {"always": always, "sometimes": {}, "eventually_possible": {}}
        super().__init__(space, claims, Bounds(None, sys.maxsize, None, stop_at_violation=True))
        self._within = within
        self._groups = [*combinations(range(len(space.names)), width)]
        self._seen: list[dict[tuple[int, ...], int]] = [{} for _ in self._groups]
        """For each group of nodes: by the numbers of their states, the messages that were on their way, as bits."""
        self._met: set[int] = set()
        self._network_shift = space.shifts[-1] + FIELD_BITS

    def is_new(self, state: int) -> bool:
        """Return whether a group of nodes was never seen like this, with one of these messages; and remember it."""
        local = [(state >> shift) & FIELD for shift in self.space.shifts]
        messages = state >> self._network_shift
        is_new = False
        for group, seen in zip(self._groups, self._seen, strict=True):
            key = tuple([local[node] for node in group])
            before = seen.get(key)
            if before is None or messages & ~before:
                seen[key] = messages | (before or 0)
                is_new = True
        return is_new

    def go(self, max_steps: int) -> None:
        """Search level by level until a claim breaks, nothing is new, or so many steps were tried."""
        for state in self.space.initial():
            self._meet(state, -1)
        with Progress() as progress:
            while self._expanded < len(self.states):
                self.depth += 1
                for state in self.states[self._expanded :]:
                    if self.violated or self.generated >= max_steps:
                        return
                    self._expand([state])
                    progress.tell(f"went on where something was new: {self.generated:,} steps, up to {self.depth} deep")

    def _meet(self, state: int, parent: int) -> None:
        """Take in a state if it shows something new."""
        if state not in self._met:
            self._met.add(state)
            is_inside = self._within is None or self._within(self.space.world(state))
            if is_inside and not state & self.space.guards and self.is_new(state):
                super()._meet(state, parent)
