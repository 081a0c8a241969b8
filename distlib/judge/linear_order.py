"""Search for a legal order of what was done to one object.

An order is built from its beginning. Any operation may come next that was invoked before the first completion among
those that are left (Wing and Gong 1993). Two beginnings with the same operations and the same state have the same
future, so one is enough (Lowe 2017). Most of the order is known before, from what the results give away: see
:mod:`distlib.judge.objects`.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from functools import reduce
from itertools import accumulate
from math import inf
from operator import or_
from typing import Any

from distlib.judge.history import UNSEEN
from distlib.judge.objects import ANYTHING, Call, Model, first_values, union


class OutOfBudget(Exception):
    """The search was given up."""


def find_order(calls: Sequence[Call], model: Model, limit: int) -> list[Call] | None:
    """Return a legal order, or None if there is none."""
    firsts = first_values(calls) if model.initial is ANYTHING else [model.initial]
    orders = (Search(calls, model, first).run(limit) for first in firsts)
    return next((order for order in orders if order is not None), None)


def values_of(call: Call) -> set[Any]:
    """Return the values that a call is about."""
    return {*call.arguments, call.seen} - {None, UNSEEN}


class Search:
    """The search for a legal order: of all calls that are needed, and any of the others.

    Sets of calls are numbers. Those that are needed have the lowest bits, in the order of their completion.

    `furthest` is when something had to take effect at the latest, and could not, or could for the last time.
    """

    def __init__(self, calls: Iterable[Call], model: Model, first: Any) -> None:
        self.first, self.furthest = first, -inf
        known = None
        while known != 0:
            self.calls = sorted(calls, key=lambda call: (not call.needed, call.completed, call.invoked))
            for place, call in enumerate(self.calls):
                call.bit, call.waits, call.block = 1 << place, 0, 0
            self.needed = union(call for call in self.calls if call.needed)
            by_invocation = sorted(self.calls, key=lambda call: call.invoked)
            self._keep_clients_in_order(by_invocation)
            model.order(self.calls, first)
            # Who is waited for by those that are needed takes effect, too.
            known = reduce(or_, (call.waits for call in self.calls if call.needed), 0) & ~self.needed
            calls = [call.but(needed=True) if call.bit & known else call for call in self.calls]
        self.everything = (1 << len(self.calls)) - 1
        self.looks = union(call for call in self.calls if call.looks)
        times = [call.invoked for call in by_invocation]
        begun = [0, *accumulate((call.bit for call in by_invocation), or_)]
        self.begun = [begun[bisect_right(times, call.completed)] for call in self.calls if call.needed]
        """For each call that is needed: those that were invoked before it completed."""

    def _keep_clients_in_order(self, by_invocation: Sequence[Call]) -> None:
        """Let a call wait for the one before it, if a coarse clock has the end and the next beginning at one time.

        And for others that are known to come earlier.
        """
        bits = {id(call.operation): call.bit for call in by_invocation}
        latest: dict[Hashable, list[Call]] = defaultdict(list)
        for call in by_invocation:
            client = call.operation.process
            call.previous = [one for one in latest[client] if one.needed and one.completed == call.invoked]
            call.waits |= reduce(or_, (bits.get(id(one), 0) for one in call.earlier), union(call.previous))
            latest[client] = [*call.previous, call]

    def _next(self, left: int, now: float = -inf, among: int = -1) -> Iterator[Call]:
        """Yield the calls that may come next as far as time and hints go, those that complete first before others."""
        needed = left & self.needed
        candidates = left & among & self.begun[(needed & -needed).bit_length() - 1]
        while candidates:
            lowest = candidates & -candidates
            candidates ^= lowest
            call = self.calls[lowest.bit_length() - 1]
            if not call.waits & left and call.completed >= now:
                yield call

    def _stuck(self) -> int:
        """Return which calls are left if the object does whatever it is asked: none, if there is an order at all."""
        left = self.everything
        while left & self.needed:
            taken = union(self._next(left))
            if not taken:
                self.furthest = self._first_of(left).completed
                return left
            left ^= taken
        return 0

    def _first_of(self, left: int) -> Call:
        """Return what has to take effect first, of what is left."""
        needed = left & self.needed
        return self.calls[(needed & -needed).bit_length() - 1]

    def suspects(self) -> int:
        """Return calls that wait for each other in a circle, with those that have to do with them; perhaps none."""
        left = self._stuck()
        if not left:
            return 0
        first = self._first_of(left)
        circle: list[Call] = []
        call = first
        while call not in circle:
            circle.append(call)
            # Who waits for nobody has not even begun when the first is over.
            ahead = call.waits & left
            call = self.calls[ahead.bit_length() - 1] if ahead else first
        values = set().union(*map(values_of, circle))
        related = (call for call in self.calls if not values.isdisjoint(values_of(call)))
        return reduce(or_, (call.block for call in circle), union(circle) | union(related))

    def run(self, limit: int) -> list[Call] | None:
        """Return a legal order, or None if there is none."""
        if self._stuck():
            return None
        visited: dict[Hashable, list[int]] = defaultdict(list)
        # What is left, the state, the block of the last change, the last invocation, and the order: (last, (…)).
        beginnings: list[Iterator[Any]] = [iter([(self.everything, self.first, 0, -inf, ())])]
        while beginnings:
            beginning = next(beginnings[-1], None)
            if beginning is None:
                beginnings.pop()
                continue
            left, state, *_, order = beginning
            needed = left & self.needed
            if not needed:
                return _unrolled(order)
            # Of two that differ in what is not needed, the one that has more of it left can do all that the other can.
            known = visited[needed, state]
            if any(left & other == left for other in known):
                continue
            known.append(left)
            self.furthest = max(self.furthest, self._first_of(left).completed)
            limit -= 1
            if limit < 0:
                raise OutOfBudget
            beginnings.append(self._longer(*beginning))
        return None

    def _longer(self, left: int, state: Any, block: int, now: float, order: Any) -> Iterator[Any]:
        """Yield the beginnings that are longer by one call."""
        for call in self._next(left, now, self.looks):
            if call.after(state) == state:
                # Who only looks, and can do so now, had better do so.
                yield left ^ call.bit, state, block, max(now, call.invoked), (call, order)
                return
        alike = set()
        for call in self._next(left, now, ~self.looks):
            after = call.after(state)
            kind = call.does, call.arguments, call.seen, call.needed
            if after is UNSEEN or kind in alike or (after == state and not call.needed):
                continue
            alike.add(kind)  # Of those that are alike, the first to complete goes first.
            if after == state or not block & left & self.needed & ~call.bit & ~call.block:
                belongs = block if after == state else call.block
                yield left ^ call.bit, after, belongs, max(now, call.invoked), (call, order)


def _unrolled(order: Any) -> list[Call]:
    calls = []
    while order:
        call, order = order
        calls.append(call)
    return calls[::-1]
