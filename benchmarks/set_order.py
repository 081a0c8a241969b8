"""Measure what the check of set order costs, on a protocol whose handlers and claims loop over sets.

Run it with ``python benchmarks/set_order.py``. It searches a learner that tallies votes in sets, first with
comprehensions and then with `for` statements. The last learner keeps sorted tuples, which need no other orders.
To measure another checkout, pass its directory.
"""

from __future__ import annotations

import sys
import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

sys.path.insert(0, sys.argv[1] if len(sys.argv) > 1 else str(Path(__file__).parents[1]))
from distlib import explore
from distlib.node import Node, SetTimer, Step, World

BALLOTS = range(3)
VOTES = tuple((voter, ballot) for voter in "abc" for ballot in BALLOTS)
QUORUMS = frozenset(map(frozenset, ("ab", "ac", "bc")))
SORTED_QUORUMS = ("a", "b"), ("a", "c"), ("b", "c")


@dataclass(frozen=True)
class WithSets(Node[Any, Any]):
    """A learner that receives the votes in any order, and notes the ballots that have a quorum."""

    votes: Any = frozenset()
    chosen: tuple[int, ...] = ()

    def on_start(self, saved: Any) -> Step[Any]:
        return self, tuple(SetTimer(vote, 1) for vote in VOTES)

    def on_timer(self, vote: Any) -> Step[Any]:
        node = replace(self, votes=self.add(vote))
        return replace(node, chosen=tuple(filter(node.has_quorum, BALLOTS))), ()

    def add(self, vote: Any) -> Any:
        return self.votes | {vote}

    def has_quorum(self, ballot: int) -> bool:
        voters = {voter for voter, each in self.votes if each == ballot}
        return any(all(voter in voters for voter in quorum) for quorum in QUORUMS)


@dataclass(frozen=True)
class WithLoops(WithSets):
    """The same learner with `for` statements."""

    def has_quorum(self, ballot: int) -> bool:
        voters = set()
        for voter, each in self.votes:
            if each == ballot:
                voters.add(voter)
        return self.includes_quorum(voters)

    def includes_quorum(self, voters: set[str]) -> bool:
        for quorum in QUORUMS:  # noqa: SIM110
            if all(voter in voters for voter in quorum):
                return True
        return False


@dataclass(frozen=True)
class WithHelper(WithLoops):
    """A learner whose loop passes a mutable set to a helper, which might change it, so all the orders are tried."""

    def includes_quorum(self, voters: set[str]) -> bool:
        for quorum in QUORUMS:  # noqa: SIM110
            if has_voted(quorum, voters):
                return True
        return False


def has_voted(quorum: frozenset[str], voters: set[str]) -> bool:
    """Return whether every member of a quorum is among the voters."""
    for voter in quorum:  # noqa: SIM110
        if voter not in voters:
            return False
    return True


@dataclass(frozen=True)
class WithTuples(WithSets):
    """The same learner without sets."""

    votes: Any = ()

    def add(self, vote: Any) -> Any:
        return tuple(sorted((*self.votes, vote)))

    def has_quorum(self, ballot: int) -> bool:
        voters = [voter for voter, each in self.votes if each == ballot]
        return any(all(voter in voters for voter in quorum) for quorum in SORTED_QUORUMS)


def chosen_by_two(world: World) -> bool:
    """Return whether every chosen ballot has two votes."""
    (learner,) = world.of(WithSets)
    return all(sum(each == ballot for _, each in learner.votes) >= 2 for ballot in learner.chosen)


def counted_in_a_loop(world: World) -> bool:
    """Return the same answer as `chosen_by_two`, with `for` statements."""
    (learner,) = world.of(WithSets)
    for ballot in learner.chosen:
        count = 0
        for _, each in learner.votes:
            if each == ballot:
                count += 1
        if count < 2:
            return False
    return True


def main() -> None:
    for learner in WithSets(), WithLoops(), WithHelper(), WithTuples():
        claim = counted_in_a_loop if isinstance(learner, WithLoops) else chosen_by_two
        start = time.process_time()
        found = explore({"learner": learner}, always=claim).require_holds()
        print(f"{type(learner).__name__:10} {found.states:,} states {time.process_time() - start:.1f} s")


if __name__ == "__main__":
    main()
