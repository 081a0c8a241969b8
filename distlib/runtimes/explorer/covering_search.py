"""A search that skips subsumed states, used on request or when the state space is too large to enumerate.

Theory of operation
-------------------
With ``messages="set"``, a message that has been sent can arrive at any time, any number of times, or never. Suppose two
states have the same local states, and the messages in flight in the first are a subset of those in the second. Then the
second can simulate every run of the first. We say that it *covers* (or subsumes) the first, which doesn't need to be
expanded. Expanding a state that is covered later is wasted work, so the search prefers states with the most messages.

This leaves one state, or a few, for each combination of local states. Two-phase commit with four banks and one crash
has 7,721,577 states, but only 7,687 such combinations.

A claim about nodes, disks or the clients' history holds in a state if it holds in one that covers it. That isn't true
of a claim that reads the messages in flight, unless the two states also agree on every message of the classes that it
reads. A step adds the same messages to both states, so their successors then agree as well. A goal that is reachable
after all messages in flight have been lost is also reachable without the loss, so goals are checked only after the
loss.

With ``covering=True`` this search runs first, and restarts whenever a claim asks for a new class of messages. Otherwise
it takes over at `max_states`, and only if the claims ignore the messages in flight.

Source: systems in which a larger state can simulate a smaller one are *well-structured*: Abdulla, Čerāns, Jonsson and
Tsay, "General decidability theorems for infinite-state systems", LICS 1996.
"""

from __future__ import annotations

from dataclasses import replace
from heapq import heappop, heappush
from math import inf

from distlib.runtimes.explorer._limits import Limit
from distlib.runtimes.explorer.breadth_first import Search
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.progress_bar import Progress


class Cover(Search):
    """Follows an incomplete search, expanding only maximal states. It stops at the first violation."""

    def __init__(self, before: Search) -> None:
        super().__init__(before.space, before.claims, replace(before.bounds, stop_at_violation=True))
        self._max_steps: float = before.generated
        self._most: dict[int, list[int]] = {}
        """For each combination of local states, the maximal states found so far."""
        self._waiting: list[tuple[int, int]] = []
        """A heap of states to expand, each as (minus the number of messages in flight, the state's number)."""

    def run(self) -> None:
        """Search until every state is covered, an invariant is violated or a limit is reached."""
        self.begin()
        with Progress() as progress:
            while self._waiting and self.stopped_by is None:
                _, self._expanded = heappop(self._waiting)
                state = self.states[self._expanded]
                if state in self._most[self._stand(state)]:
                    self._expand([state])
                if self.generated > self._max_steps:
                    self._stop(Limit.MAX_STEPS, f"{self._max_steps:,}")
                progress.tell(f"covering search: {len(self._most):,} combinations of local states so far")
        if self._outside and self.stopped_by is None:
            self._stop(Limit.WITHIN)

    def _stand(self, state: int) -> int:
        """Return the part of a state that any state that covers it must share."""
        return self.space.without_messages(state)

    def _meet(self, state: int, parent: int) -> None:
        """Add a state to the search unless a known state covers it."""
        stand = self._stand(state)
        most = self._most.get(stand, [])
        if any(not state & ~other for other in most):
            return
        super()._meet(state, parent)
        if state in self._numbers:
            self._most[stand] = [*(other for other in most if other & ~state), state]
            heappush(self._waiting, (-(state ^ stand).bit_count(), self._numbers[state]))

    def find_stuck(self) -> dict[str, list[int]]:
        """Return no states, because any goal that is unreachable here will be found by the search after a loss."""
        return {}


class _FirstCover(Cover):
    """A covering search that replaces one that hasn't begun. Its claims may read messages by class."""

    def __init__(self, instead: Search) -> None:
        super().__init__(instead)
        self.bounds, self._max_steps = instead.bounds, inf
        self._kinds = tuple(self.space.read_log._message_kinds)
        self._shared, self._classified = self.space._own, 0
        """A mask of all but the unread messages, and the number of messages that it accounts for."""

    @property
    def is_outdated(self) -> bool:
        """Whether a claim has read a class of messages that this search ignores."""
        return len(self.space.read_log._message_kinds) > len(self._kinds)

    def run(self) -> None:
        super().run()
        if self.stopped_by in (None, Limit.WITHIN):
            self._expanded = len(self.states)  # as after a breadth-first search, for the diagnoses that sample steps

    def _expand(self, states: list[int]) -> None:
        super()._expand(states)
        if self.is_outdated:
            self._waiting.clear()

    def _stand(self, state: int) -> int:
        while self._classified < len(self.space.messages):
            if isinstance(self.space.messages[self._classified][2], self._kinds):
                self._shared |= self.space._message_field(self._classified)
            self._classified += 1
        return state & self._shared


def _obstacle(search: Search) -> str:
    """Return why a `_FirstCover` can't check these claims, given what they have read so far, or "" if it can."""
    rules, kinds = search.space.rules, search.space.read_log._message_kinds
    if rules.messages != "set":
        return 'it needs messages="set"'
    if search.bounds.max_depth is not None:
        return "it doesn't search level by level, as `max_depth` requires"
    if search.claims["eventually_possible"]:
        return "it checks only `always` and `sometimes` claims"
    if object in kinds:
        return "a claim reads all of `world.in_flight`. Ask for messages by class, with `world.in_flight_of`"
    return ""


def can_cover(search: Search, rules: Rules) -> bool:
    """Return whether a covering search is sound for these claims and this fault model.

    The search after a loss resets the timers' limits. If there are such limits, a goal could therefore be reachable
    after the loss but not before it, and checking only after the loss would miss that.
    """
    goals_outlast = not search.claims["eventually_possible"] or rules.timers is None
    reads_messages = search.space.read_log.message_reads
    is_for_all = search.bounds.max_depth is None and bool(search.space.messages)
    return rules.messages == "set" and goals_outlast and is_for_all and not reads_messages
