"""Where the states are too many for all of them to be tried: try those with most on its way, which cover the others.

Theory of operation
-------------------
Where messages are a set, one that was sent can arrive at any time, again and again, or never. So if the nodes stand
alike in two states, and all that is on its way in one is on its way in the other, too, then whatever can happen in the
one can happen in the other. It *covers* the one, which need not be tried. A state that is covered only later was tried
for nothing. So the search goes on where most is on its way.

That leaves one state, or a few, for each way in which the nodes can stand. Two-phase commit with four banks and a crash
has 7,721,577 states, and 7,687 such ways.

A claim about nodes, disks and what clients recorded holds in a state if it holds in one that covers it. A claim that
looks at messages on their way need not. A goal that can be reached when all that is on its way got lost can be reached
without that loss, too. So it is asked only then.

Source: systems in which more is possible from a larger state are *well-structured*: Abdulla, Čerāns, Jonsson and Tsay,
"General decidability theorems for infinite-state systems", LICS 1996.
"""

from __future__ import annotations

from dataclasses import replace
from heapq import heappop, heappush

from distlib.runtimes.explorer._limits import Limit
from distlib.runtimes.explorer.breadth_first import Search
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.progress_bar import Progress


class Cover(Search):
    """Goes on after a search that gave up: by states that no other covers, until the first breaks a claim."""

    def __init__(self, before: Search) -> None:
        super().__init__(before.space, before.claims, replace(before.bounds, stop_at_violation=True))
        self._max_steps = before.generated
        self._most: dict[int, list[int]] = {}
        """For each way in which the nodes can stand: the states that cover all others with it."""
        self._waiting: list[tuple[int, int]] = []
        """States to go on from: how many messages are on their way, as a negative number, and the state's number."""

    def run(self) -> None:
        """Search until all is covered, a claim breaks or a bound is met."""
        self.begin()
        with Progress() as progress:
            while self._waiting and self.stopped_by is None:
                _, self._expanded = heappop(self._waiting)
                state = self.states[self._expanded]
                if state in self._most[self.space.without_messages(state)]:
                    self._expand([state])
                if self.generated > self._max_steps:
                    self._stop(Limit.MAX_STEPS, f"{self._max_steps:,}")
                progress.tell(f"covered what is left: {len(self._most):,} ways in which the nodes can stand")
        if self._outside and self.stopped_by is None:
            self._stop(Limit.WITHIN)

    def _meet(self, state: int, parent: int) -> None:
        """Take in a state that none covers."""
        stand = self.space.without_messages(state)
        most = self._most.get(stand, [])
        if any(not state & ~other for other in most):
            return
        super()._meet(state, parent)
        if state in self._numbers:
            self._most[stand] = [*(other for other in most if other & ~state), state]
            heappush(self._waiting, (-(state ^ stand).bit_count(), self._numbers[state]))

    def find_stuck(self) -> dict[str, list[int]]:
        """Return nothing: what is out of reach from here is so after a loss, too."""
        return {}


def can_cover(search: Search, rules: Rules) -> bool:
    """Return whether what a search left can be covered.

    After a loss, timers may fire as often as at first. So where their number is limited, a goal may be in reach then,
    and out of reach before.
    """
    goals_outlast = not search.claims["eventually_possible"] or rules.timers is None
    looks_at_messages = search.space.looks.at_messages
    is_for_all = search.bounds.max_depth is None and bool(search.space.messages)
    return rules.messages == "set" and goals_outlast and is_for_all and not looks_at_messages
