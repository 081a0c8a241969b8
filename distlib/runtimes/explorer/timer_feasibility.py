"""Whether a clock allows a run that an exploration found: it lets timers fire in any order, whatever their durations.

Each event has a time, and none comes before the one above it. A timer fires between its shortest and its longest
duration after it was set, and nothing comes later than that while it is set. These are bounds on differences of times.
They can all be kept unless some of them add up, round in a circle, to less than nothing, which the algorithm of Bellman
and Ford finds.

Sources: Cormen, Leiserson, Rivest and Stein, *Introduction to Algorithms*, section 24.4 (difference constraints).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any

from distlib.node import SetTimer
from distlib.runtimes.equality import same
from distlib.runtimes.trace import Event, Kind

Bound = tuple[int, int, float]
"""The second of two events comes at most so many seconds after the first."""


def fits_clocks(events: Sequence[Event], durations: Mapping[int, tuple[float, float]]) -> bool:
    """Return whether events can have times in which every timer keeps to its durations.

    These are, for the number of each event that set a timer, its shortest and its longest, in seconds.
    """
    bounds: list[Bound] = [(later.number, event.number, 0.0) for event, later in pairwise(events)]
    pending: dict[int, Event] = {}
    nodes: dict[str, Any] = {}
    for event in events:
        bounds += [
            (number, event.number, durations[number][1])
            for number, timer in pending.items()
            if event.cause == number or not _only_repeats(nodes[timer.node], timer.value)
        ]
        nodes[event.node] = event.state or nodes.get(event.node)
        if event.kind is Kind.SET_TIMER:
            pending[event.number] = event
        elif event.kind is Kind.TIMER and event.cause is not None:
            bounds.append((event.number, event.cause, -durations[event.cause][0]))
            del pending[event.cause]
        elif event.kind in (Kind.CANCEL_TIMER, Kind.CRASH):
            over = [
                number
                for number, timer in pending.items()
                if timer.node == event.node and (event.kind is Kind.CRASH or same(timer.value, event.value))
            ]
            for number in over:
                del pending[number]
    return _can_be_kept(bounds, len(events))


def _only_repeats(node: Any, timer: Any) -> bool:
    """Return whether a timer may as well fire once more: a shortest run leaves out what is ignored or said again."""
    try:
        after, effects = node.on_timer(timer)
    except Exception:  # where `timers` forbids it to fire, nobody has tried
        return False
    is_ignored = after is node and not effects
    return is_ignored or any(isinstance(effect, SetTimer) and same(effect.name, timer) for effect in effects)


def _can_be_kept(bounds: list[Bound], count: int) -> bool:
    """Return whether times exist that keep all bounds."""
    times = [0.0] * count
    for _ in range(count + 1):
        changed = False
        for first, second, most in bounds:
            if times[first] + most < times[second] - 1e-9:
                times[second], changed = times[first] + most, True
        if not changed:
            return True
    return False
