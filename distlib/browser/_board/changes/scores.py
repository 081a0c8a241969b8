"""Shared code for the second rounds of the two football score puzzles."""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.displays.scores import Fan, Scores, site
from distlib.node import CancelTimer, Send, World

runs: Any = import_module("distlib.caching.fault_tolerance.runs")


BOTH_HAVE_ASKED = "Ann and Bob have both opened the page, and their requests are in flight to the empty cache."
"""What has happened when each breakable game starts."""


@dataclass(frozen=True)
class Lease(site.LeasingCache):  # type: ignore[misc]
    """A leasing cache for one page, which remembers the lease's holder and the readers that it has refused."""

    leases: frozenset[str] = frozenset()
    holder: str = ""
    refused: frozenset[str] = frozenset()

    def on_get(self, reader: str, page: str) -> Any:
        node, effects = super().on_get(reader, page)
        if page in self.leases:
            return replace(node, refused=self.refused | {reader} - {self.holder}), effects
        return replace(node, holder=reader if node.leases else "", refused=self.refused - {reader}), effects

    def on_timer(self, page: str) -> Any:
        return replace(self, leases=frozenset(), holder=""), ()

    def on_fill(self, reader: str, page: str) -> Any:
        return type(self)(pages=frozenset({page})), (CancelTimer(page),)


class CasualReader(site.Reader):  # type: ignore[misc]
    """A reader that asks only once, and leaves without cancelling its query."""

    def on_wait(self, cache: str) -> Any:
        return self, ()

    def leave(self) -> Any:
        return replace(self, state="gone"), ()


def with_fans(cache: Any, ann: Any = Fan, bob: Any = runs.StubbornReader) -> dict[str, Any]:
    """Return the puzzle's nodes, with this cache and these classes of reader."""
    return {"nodes": {**runs.site(cache), "r1": ann(), "r2": bob()}}


def both_asking(cache: Any, ann: Any = Fan, bob: Any = site.Reader) -> dict[str, Any]:
    """Return a smaller game, in which both fans have just asked and every message arrives exactly once.

    Bob never gives up. Since nothing is lost, he retries only when he has been told to wait.
    """
    ask = Send("cache", site.Get("page 1"))
    start = {"r1": ann().on_timer("come"), "r2": (bob(state="waiting"), (ask,))}
    return {**with_fans(cache, ann, bob), "start": start, "messages": "multiset"}


class ChangedScores(Scores):
    """Shows the fans and a cache that tracks the readers that it has refused."""

    goal = "Lock Bob out for good, without losing a message."
    hopes: ClassVar[tuple[type, ...]] = (site.Fetch, site.Row, site.Fill, site.Hit)
    """The messages that could still rescue Bob, whichever node they are addressed to."""

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if nodes["cache"].pages:
            return "The cache has the score, so Bob can get it."
        if self.holder(world) == "Bob":
            return "Bob is in charge, so he doesn’t need Ann."
        if not self.holder(world):
            return "The next fan who asks will fetch the score."
        if nodes["r1"].state == "gone":
            return "Ann is in charge, but she has left!"
        return "Ann is in charge, and Bob is still waiting."

    def is_blocking(self, cache: Any) -> bool:
        """Return whether the cache will never put Bob in charge, unless a message that is in flight rescues him."""
        return bool(cache.holder == "r1")

    def has_hope(self, world: World) -> bool:
        """Return whether a running query or a message in flight could still rescue Bob."""
        database: Any = world.nodes["database"]
        return bool(database.running) or any(
            isinstance(message, self.hopes) or (target, message) == ("r2", site.Miss())
            for _, target, message in world.in_flight
        )

    def harm(self, world: World) -> str:
        nodes: Any = world.nodes
        is_waiting = "r2" in nodes["cache"].refused and nodes["r2"].state == "waiting"
        is_stuck = is_waiting and nodes["r1"].state == "gone" and self.is_blocking(nodes["cache"])
        return "Bob waits forever" if is_stuck and not self.has_hope(world) else ""
