"""The breadth-first walk that the board's small searches share.

>>> walk = Walk([1], lambda number: [number + 1, 2 * number], most=100)
>>> walk.way_to(next(number for number in walk if number == 10))
[1, 2, 4, 5, 10]
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from math import inf


class Walk:
    """Yields the states that are reachable from `starts`, nearest first, until `most` states have been found.

    A state's successors are computed only when the caller asks for the next state.
    """

    def __init__(self, starts: Iterable[int], successors: Callable[[int], Iterable[int]], most: float = inf) -> None:
        self._successors, self._most = successors, most
        self.distances = dict.fromkeys(starts, 0)
        """The number of steps to each state that has been found so far, in the order in which they were found."""
        self._parents: dict[int, int] = {}

    def __iter__(self) -> Iterator[int]:
        queue = [*self.distances]
        for state in queue:
            if len(queue) >= self._most:
                return
            yield state
            for following in self._successors(state):
                if following not in self.distances:
                    self.distances[following] = self.distances[state] + 1
                    self._parents[following] = state
                    queue.append(following)

    def way_to(self, state: int) -> list[int]:
        """Return the states on a shortest way to one that has been found, including both ends."""
        way = [state]
        while way[-1] in self._parents:
            way.append(self._parents[way[-1]])
        return way[::-1]
