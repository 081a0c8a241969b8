"""Cache a claim's results by the objects that the claim was given.

Why it is sound
---------------
A claim can learn about a state only by asking its view for one of five things: all the nodes, the nodes of one class,
the disks, the messages in flight or the history. The cache keeps the set of requests that the claim has made so far,
and two states share a key only if the view answers each of those requests with *the very same objects*. Whenever an
evaluation makes a new request, the set grows and the cache is emptied, so every entry comes from an evaluation that
asked for nothing outside its key.

In another state with the same key, a pure claim would therefore make the same first request, get the same answer, make
the same second request, and so on until it returned the same result. The argument doesn't depend on what the claim does
with the objects. A key made of only the fields that a claim reads would be coarser, but Python offers no reliable way
to watch for that: it compares identical objects, for example, without reading any field.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from functools import partial
from typing import Any

from distlib.runtimes.explorer.state_space import FIELD, Space
from distlib.runtimes.explorer.transitions import Local


class Memo(dict[Any, Any]):
    """A dictionary that computes missing values, and starts afresh when it has `most` entries."""

    def __init__(self, compute: Callable[[Any], Any], most: int = 200_000) -> None:
        self._compute, self._most = compute, most

    def __missing__(self, key: Any) -> Any:
        if len(self) >= self._most:
            self.clear()
        value = self[key] = self._compute(key)
        return value


class ClaimCache:
    """The known results of one claim about a single state."""

    def __init__(self, space: Space) -> None:
        self._space = space
        self._requests: set[Any] = set()
        """The fields of the world that the claim has read, by name, and the classes that it has passed to `of`."""
        self._reset()

    def get(self, state: int) -> bool | None:
        """Return the claim's result in a state, or None if it has to be evaluated."""
        return self._results.get(self._low[state & self._lows] | self._high[state & self._highs] | state & self._rest)

    def evaluate(self, states: Sequence[int], ask: Callable[[int], bool]) -> list[bool]:
        """Evaluate the claim in `states`, and remember the result for the first, which must determine the others."""
        requests = self._space.looks._requests = set()
        results = [*map(ask, states)]
        if not requests <= self._requests:
            self._requests |= requests
            self._reset()
        state = states[0]
        key = self._low[state & self._lows] | self._high[state & self._highs] | state & self._rest
        self._results[key] = results[0]
        return results

    def _reset(self) -> None:
        """Empty the cache, and project states onto everything that the claim has requested so far."""
        space = self._space
        self._results: dict[int, bool] = {}
        self._rest = ~space._own if "in_flight" in self._requests else 0
        if "history" in self._requests and space.records_history:
            self._rest |= FIELD << space._history_shift
        # Each half of the nodes has few enough combinations of local states to be projected with a single lookup.
        nodes = [(shift, Memo(partial(self._first_alike, values, {}))) for _, shift, values in space.places]
        low, high = nodes[: len(nodes) // 2], nodes[len(nodes) // 2 :]
        self._low, self._high = (Memo(partial(_project, half)) for half in (low, high))
        self._lows, self._highs = (sum(FIELD << shift for shift, _ in half) for half in (low, high))

    def _first_alike(self, values: Sequence[Local], firsts: dict[Hashable, int], number: int) -> int:
        """Return the number of the first local state that gives the claim the same objects as local state `number`."""
        local, requests = values[number], self._requests
        kinds = tuple(request for request in requests if not isinstance(request, str))
        node = local.node if "nodes" in requests or isinstance(local.node, kinds) else ...
        saved = local.saved if "saved" in requests else ...
        return firsts.setdefault((id(node), id(saved)), number)  # The state space keeps these objects alive.


def _project(nodes: Sequence[tuple[int, Memo]], state: int) -> int:
    return sum([alike[(state >> shift) & FIELD] << shift for shift, alike in nodes])
