"""Measure what the check of set order costs, on a protocol whose handlers and claims loop over sets.

Run it with ``python benchmarks/set_order.py``. It searches a learner that tallies votes in sets, and then the same
learner with sorted tuples, which needs no other orders. To measure another checkout, pass its directory.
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


def main() -> None:
    for learner in WithSets(), WithTuples():
        start = time.process_time()
        found = explore({"learner": learner}, always=chosen_by_two).require_holds()
        print(f"{type(learner).__name__:10} {found.states:,} states {time.process_time() - start:.1f} s")


if __name__ == "__main__":
    main()
