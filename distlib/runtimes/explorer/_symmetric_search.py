"""A breadth-first search that visits one representative of each set of symmetric states.

`_renaming` guesses how a permutation acts on a value, and `_symmetric_space` verifies the guess. If a counterexample
needs a broadcast in an order that its sender doesn't use, `explore` starts again without the reduction.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from itertools import chain

from distlib.runtimes.explorer._symmetric_space import SymmetricSpace
from distlib.runtimes.explorer.breadth_first import Search


class SpuriousRunError(Exception):
    """A path through the representatives needs a broadcast to go out in an order that its sender doesn't use."""


class SymmetricSearch(Search):
    """A search of the representatives of the reachable states. Its traces are runs of the unreduced system."""

    space: SymmetricSpace

    def successors(self, state: int) -> tuple[Sequence[int], Sequence[int]]:
        """Return the representatives of a state's successors: first by fault-free steps, then by faults."""
        ordinary, faults = self.space.symmetric_successors(state)
        return [*map(self._representative, ordinary)], [*map(self._representative, faults)]

    def _representative(self, state: int) -> int:
        return state if state in self._numbers else self.space.representative(state)

    def _has_plain_successors(self) -> bool:
        return not self.space.rules.crashes  # `_meet` finds the representatives

    def _meet(self, state: int, parent: int) -> None:
        if state & self.space.guards:
            self.space.require_countable(state)
        if (state := self.space.representative(state)) not in self._numbers:
            Search._meet(self, state, parent)

    def _judge_steps(self, state: int, following: Sequence[int]) -> None:
        """Check the two-state claims on the transitions out of a state, and on all their images."""
        space = self.space
        real = [*chain(*space.symmetric_successors(state))]
        befores = [*map(space.world, space.images(state))]
        for name, claim in self._steps_always.items():
            for reached in dict.fromkeys(real):
                results = [
                    self._ask("always", name, partial(claim, before), space.world(after), self._expanded)
                    for before, after in zip(befores, space.images(reached), strict=True)
                ]
                if (not results[0]) in results:
                    raise space.asymmetry(results.index(not results[0]), f'the result of "{name}" changes')
        super()._judge_steps(state, real)

    def way_to(self, number: int) -> list[int]:
        """Return the states of a shortest real run that ends in an image of the representative with this number."""
        return self._real_way(number, lambda state: True) if number >= 0 else []

    def _way_through(self, number: int, reached: int) -> list[int]:
        space = self.space
        steps = {*zip(space.images(self.states[number]), space.images(reached), strict=True)}

        def last_steps(state: int) -> list[int]:
            return [each for each in chain(*space.successors(state)) if (state, each) in steps]

        way = self._real_way(number, lambda state: bool(last_steps(state)))
        return [*way, last_steps(way[-1])[0]]

    def _way_and_sequel(self, number: int, sequel: Sequence[int]) -> tuple[list[int], list[int]]:
        way = self.way_to(number)
        index = self.space.images(self.states[number]).index(way[-1])
        return way, [self.space.images(state)[index] for state in sequel]

    def _real_way(self, number: int, may_end: Callable[[int], bool]) -> list[int]:
        """Follow every real run through the images of the representatives on the way to a state, and return one."""
        space = self.space
        first, *later = ({*space.images(state)} for state in super().way_to(number))
        ways = {state: [state] for state in space.initial() if state in first}
        for images in later:
            steps = ((way, each) for state, way in ways.items() for each in chain(*space.successors(state)))
            ways = {each: [*way, each] for way, each in steps if each in images}
        for state, way in ways.items():
            if may_end(state):
                return way
        raise SpuriousRunError
