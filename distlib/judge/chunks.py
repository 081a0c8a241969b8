"""Judge a long history in stretches, so that time and memory grow with its length and not with the square of it.

Each stretch gets an order of its own. Its first part is kept, and the next stretch goes on from there. Its end is
looked at again, for what comes after may ask for another one. Later still that hardly ever happens: clients have one
operation each at a time, so what was long ago has no more choice. If it does, the history is judged as a whole.

So an order that is found explains everything. That there is none needs more care: a stretch shows it if it is the first
one, or if no state at all would be right to begin it with.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import takewhile
from logging import getLogger
from math import inf
from typing import Any, Final

from distlib.judge.linear_order import OutOfBudget, Search, find_order
from distlib.judge.objects import ANYTHING, Call, Model, first_values

LOGGER: Final = getLogger(__name__)

STRETCH: Final = 1_000
"""How many operations a stretch has."""
OVERLAP: Final = 150
"""How many of them are looked at again with the next one."""
MOST_BEGINNINGS: Final = 10 * STRETCH
"""How many beginnings of an order are tried for a stretch."""
LONG: Final = 20_000
"""How many can be judged as a whole. That takes some 300 MB."""


@dataclass(frozen=True)
class Refuted:
    """Operations that no order explains, and the object that they were done to."""

    calls: Sequence[Call]
    model: Model


def find_long_order(calls: Sequence[Call], model: Model, limit: int) -> Sequence[Call] | Refuted:
    """Return a legal order, or what shows that there is none."""
    if len(calls) > STRETCH:
        _look_ahead(calls, model)
        with suppress(OutOfBudget):
            if found := _find_in_stretches(calls, model):
                return found
    if len(calls) > LONG:
        raise OutOfBudget
    order = find_order(calls, model, limit)
    return Refuted(calls, model) if order is None else order


def _look_ahead(calls: Sequence[Call], model: Model) -> None:
    """Tell calls that were going on together in which order they were, if that is seen only later."""
    open_now: list[tuple[Call, tuple[float, float]]] = []
    for call, span in sorted(model.shows(calls).items(), key=lambda one: one[0].invoked):
        call.earlier = []
        open_now = [one for one in open_now if one[0].completed >= call.invoked]
        for other, other_span in open_now:
            if other_span[1] < span[0]:
                call.earlier.append(other.operation)
            if span[1] < other_span[0]:
                other.earlier.append(call.operation)
        open_now.append((call, span))


def _find_in_stretches(calls: Sequence[Call], model: Model) -> Sequence[Call] | Refuted | None:
    """Return an order, or what shows that there is none; or None if stretches do not tell."""
    walks = []
    for first in first_values(calls) if model.initial is ANYTHING else [model.initial]:
        walk = _Walk(calls, model, first)
        if walk.is_over():
            return walk.order
        walks.append(walk)
    if not any(walk.order for walk in walks):
        return Refuted(walks[0].stretch, model)
    if model.begins_anywhere:
        anywhere, walk = replace(model, initial=ANYTHING), max(walks, key=lambda walk: len(walk.order))
        for count in (50, STRETCH):
            # What could not take effect contradicts what was going on last, more often than not.
            near = _last_until(calls, walk.furthest, count)
            if find_order(near, anywhere, MOST_BEGINNINGS) is None:
                return Refuted(near, anywhere)
    return None


class _Walk:
    """A way through a history from a first state, stretch by stretch, as far as it goes."""

    def __init__(self, calls: Sequence[Call], model: Model, first: Any) -> None:
        self.model, self.state = model, first
        self.coming = sorted(calls, key=lambda call: call.invoked)
        self.stretch: Sequence[Call] = ()
        self.order: list[Call] = []
        self.furthest = -inf

    def is_over(self) -> bool:
        """Go on, and say whether the end was reached."""
        left: list[Call] = []
        for begin in range(0, len(self.coming), STRETCH):
            LOGGER.info("%s of %s operations are in order", f"{len(self.order):,}", f"{len(self.coming):,}")
            end = begin + STRETCH
            left += self.coming[begin:end]
            is_last = end >= len(self.coming)
            self.stretch = _between(left, -inf, inf if is_last else self.coming[end].invoked)
            search = Search(self.stretch, self.model, self.state)
            found = search.run(MOST_BEGINNINGS)
            if found is None:
                self.furthest = search.furthest
                return False
            until = inf if is_last else self.coming[end - OVERLAP].invoked
            kept = list(takewhile(lambda call, until=until: call.invoked < until, found))  # type: ignore[misc]
            for call in kept:
                self.state = call.after(self.state)
            self.order += kept
            over = {id(call.operation) for call in kept}
            left = [call for call in left if id(call.operation) not in over]
        return True


def _between(calls: Sequence[Call], begin: float, end: float) -> list[Call]:
    """Return what was done in a span of time. What also went on before or after it need not have taken effect in it."""
    inside = [call for call in calls if begin <= call.invoked and call.completed < end]
    known = {id(call) for call in inside}
    return inside + [
        call.but(needed=False)
        for call in calls
        if id(call) not in known and not call.looks and call.invoked < end and call.completed >= begin
    ]


def _last_until(calls: Sequence[Call], end: float, count: int) -> list[Call]:
    """Return what was done last until a time, and that many calls before it."""
    ordered = sorted((call for call in calls if call.needed), key=lambda call: call.completed)
    after = next((place for place, call in enumerate(ordered) if call.completed > end), len(ordered))
    begin = min(call.invoked for call in ordered[max(0, after - count) : after])
    return _between(calls, begin, ordered[after].completed if after < len(ordered) else inf)
