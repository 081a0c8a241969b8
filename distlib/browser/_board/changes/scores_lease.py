"""Three ways to weaken the cache whose lock is a lease."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.scores import (
    ANN_LOCKS,
    BOTH_HAVE_ASKED,
    ChangedScores,
    Lease,
    both_asking,
    runs,
    with_fans,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.scores import FANS, Leased, site
from distlib.node import CancelTimer, Send, World


@dataclass(frozen=True)
class _TrustingLease(Lease):
    """A cache that takes a second request from the holder as a heartbeat, and makes the lease permanent."""

    is_permanent: bool = False

    def on_get(self, reader: str, page: str) -> Any:
        if reader == self.holder:
            return replace(self, is_permanent=True), (CancelTimer(page), Send(reader, site.Miss()))
        return super().on_get(reader, page)


class _CallingLease(Lease):
    """A cache that sends the page to every waiting reader as soon as the page is filled."""

    def on_fill(self, reader: str, page: str) -> Any:
        node, effects = super().on_fill(reader, page)
        return node, (*effects, *(Send(other, site.Hit()) for other in sorted(self.refused)))


class _QuietReader(site.Reader):  # type: ignore[misc]
    """A reader that doesn't retry when it is told to wait."""

    def on_wait(self, cache: str) -> Any:
        return self, ()


class _CasualReader(_QuietReader):
    """A reader that asks only once, and leaves without cancelling its query."""

    def leave(self) -> Any:
        return replace(self, state="gone"), ()


class _TidyReader(runs.StubbornReader):  # type: ignore[misc]
    """A reader that keeps retrying, and cancels its timer once it is served."""

    def on_hit(self, cache: str) -> Any:
        return replace(self, state="served"), (CancelTimer("again"),)


class _InstantDatabase(site.Database):  # type: ignore[misc]
    """A database that answers immediately."""

    def on_fetch(self, reader: str, page: str) -> Any:
        return self, (Send(reader, site.Row(page)),)


class _Selfish:
    """A mixin that stops a reader from writing the database's answer to the cache."""

    def on_row(self: Any, database: str, page: str) -> Any:
        return self.on_hit(database) if self.state == "waiting" else (self, ())


class _SelfishReader(_Selfish, site.Reader):  # type: ignore[misc]
    """A reader that may time out and never fills the cache."""


class _SelfishStubbornReader(_Selfish, runs.StubbornReader):  # type: ignore[misc]
    """A reader that keeps retrying and never fills the cache."""


def _with_duplicates(cache: Any) -> dict[str, Any]:
    """Return a game that allows duplicates, with simpler fans and a simpler database to keep it small."""
    nodes = {**with_fans(cache, _CasualReader, _TidyReader)["nodes"], "database": _InstantDatabase()}
    return {"nodes": nodes, "start": {fan: nodes[fan].on_timer("come") for fan in FANS}}


class _Expiring(ChangedScores):
    lock_button = Leased.lock_button
    when_time_passes = Leased.when_time_passes


class _Unfilled(_Expiring):
    triumph = "Saved by the lease again"

    def harm(self, world: World) -> str:
        return ""


class _Trusting(_Expiring):
    goal = "Keep Bob waiting forever, however often he asks."
    when_stuck = "Ann has left with a lease that no longer expires, so Bob will wait forever."

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and node.is_permanent:
            return Label(f"{self.holder(world)}’s, no time limit", "wait")
        return super().status(name, world)

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if self.is_blocking(nodes["cache"]):
            return "Ann’s lease will never expire, so Bob depends on her."
        if self.holder(world) == "Ann" and nodes["r1"].state == "gone":
            return "Ann has left, but her lease can still expire."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        if isinstance(step.subject, site.Fetch):
            return f"It sends the score to {FANS[step.source or '']}, not to the cache."
        if isinstance(step.subject, site.Wait) and step.name == "r1" and node.state == "waiting":
            return "Ann stares at the spinner."
        if isinstance(step.subject, site.Get) and step.source == node.holder:
            return (
                f"Another request from {FANS[node.holder]}! The cache takes it as a sign of life and stops the clock."
            )
        return super().explain(step)

    def is_blocking(self, cache: Any) -> bool:
        return super().is_blocking(cache) and cache.is_permanent


class _Calling(_Expiring):
    when_stuck = "The lock is free, but Bob will never ask for it."

    def outlook(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        ann: Any = world.nodes["r1"]
        if "r2" in cache.refused and ann.state == "gone" and not self.has_hope(world):
            return "Ann has left. Can the time limit save Bob?"
        if "r2" in cache.refused:
            return "Bob won’t ask again, but Ann could still fill the cache."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Get() if node.leases:
                return f"It tells {FANS[step.source or '']} to wait, and promises to send the score when it arrives."
            case site.Wait() if node.state == "waiting":
                return f"{FANS[step.name]} trusts the cache’s promise, and won’t ask again."
            case site.Fill() if node.refused:
                return "It stores the score, and keeps its promise to the waiting fan."
            case "page 1" if "r2" in node.refused:
                return "Time’s up, and the lock is free. Bob only has to ask, but he was told to wait."
        return super().explain(step)

    def is_blocking(self, cache: Any) -> bool:
        return not cache.leases  # Bob is stuck either way, but a free lock shows why

    def harm(self, world: World) -> str:
        has_heard = ("cache", "r2", site.Wait()) not in world.in_flight
        return super().harm(world) if has_heard else ""


_SABOTAGE = (
    Change(
        title="Never fill the cache",
        symbol="cross",
        rule="Fans keep the score to themselves, so they never fill the cache or give the lock back.",
        so_far="Ann has the lease and the database has answered her query, while Bob has been told to wait.",
        why=(
            "Every lease still expires, so Bob can always get a turn and fetch the score himself. Filling the cache "
            "only protects the database, which now gets a query from every fan."
        ),
        display=_Unfilled(),
        arguments=with_fans(Lease(), _SelfishReader, _SelfishStubbornReader),
        rematch=(
            *ANN_LOCKS,
            Move("deliver cache>r1 Miss"),
            Move("deliver r1>database Fetch"),
            Move("timer database slice"),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Wait"),
            Move("deliver database>r1 Row", "Ann tells nobody, so the cache stays empty and locked."),
            Move("timer cache", "The clock needs no help from Ann."),
            Move("deliver r2>cache Get", "Bob has kept asking, and this time the lock is his."),
            Move("deliver cache>r2 Miss"),
            Move("deliver r2>database Fetch"),
            Move("timer database slice", "The database has now looked up the same score twice."),
            Move(
                "deliver database>r2 Row",
                "Bob fetched the score himself. The cache is useless, but it can’t keep him out.",
            ),
        ),
    ),
    Change(
        title="Trust a sign of life",
        symbol="timer",
        rule="A second request shows that the lease holder is still there, so the cache lifts the time limit.",
        so_far=BOTH_HAVE_ASKED,
        hint="Ann asks only once. Could “Resend” make the cache hear her twice?",
        why=(
            "The cache mistook a duplicate of Ann’s request for a sign of life, or heartbeat, so her lease never "
            "expires. A heartbeat may extend a lease, but must never make it permanent."
        ),
        display=_Trusting(),
        arguments=_with_duplicates(_TrustingLease()),
    ),
    Change(
        title="Stop retrying",
        symbol="phone",
        rule="A fan who is told to wait never asks again, because the cache promises to pass the score on.",
        so_far=BOTH_HAVE_ASKED,
        hint="When the lease expires, the lock goes to the next fan who asks. What if no fan does?",
        why=(
            "Bob was waiting for Ann’s score, which never came. Her lease expired, but that only freed the lock for "
            "the next fan who asks. A lease is no use without a retry."
        ),
        display=_Calling(),
        arguments=both_asking(_CallingLease(), _QuietReader, _QuietReader),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two, for a while": _SABOTAGE}
