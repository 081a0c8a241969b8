"""Two shortcuts for the cache whose lock is a lease."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.scores import (
    BOTH_HAVE_ASKED,
    CasualReader,
    ChangedScores,
    Lease,
    both_asking,
    runs,
    with_fans,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.scores import FANS, Leased, site
from distlib.node import CancelTimer, Message, Send, World


@dataclass(frozen=True)
class _TrustingLease(Lease):
    """A cache that takes a second request from the holder as a heartbeat, and makes the lease permanent."""

    is_permanent: bool = False

    def on_get(self, reader: str, page: str) -> Any:
        if reader == self.holder:
            return replace(self, is_permanent=True), (CancelTimer(page), Send(reader, site.Miss()))
        return super().on_get(reader, page)


@dataclass(frozen=True)
class _Ban(Message):
    """The cache's request that the database refuse a reader's queries."""

    reader: str


@dataclass(frozen=True)
class _Refusal(Message):
    """The reply to a reader that has been banned."""


@dataclass(frozen=True)
class _StrictLease(Lease):
    """A cache that bans a reader from fetching the page once its lease has expired."""

    banned: frozenset[str] = frozenset()

    def on_get(self, reader: str, page: str) -> Any:
        if reader in self.banned:
            return self, (Send(reader, _Refusal()),)
        node, effects = super().on_get(reader, page)
        return replace(node, refused=frozenset()), effects  # unused here, and it would multiply the states

    def on_timer(self, page: str) -> Any:
        node, _ = super().on_timer(page)
        return replace(node, banned=self.banned | {self.holder}), (Send("database", _Ban(self.holder)),)


@dataclass(frozen=True)
class _StrictDatabase(site.Database):  # type: ignore[misc]
    """A database that answers immediately, unless the reader is banned."""

    banned: frozenset[str] = frozenset()

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Ban):
            return replace(self, banned=self.banned | {message.reader}), ()
        if source in self.banned:
            return self, (Send(source, _Refusal()),)
        return self, (Send(source, site.Row(message.page)),)


class _HopefulReader(runs.PatientReader):  # type: ignore[misc]
    """A reader that never gives up, and asks the cache again as soon as it is refused or told to wait."""

    def on_wait(self, cache: str) -> Any:
        return self.on_timer("again")

    def on_message(self, source: str, message: Any) -> Any:
        return super().on_message(source, site.Wait() if isinstance(message, _Refusal) else message)


class _TidyReader(runs.StubbornReader):  # type: ignore[misc]
    """A reader that keeps retrying, and cancels its timer once it is served."""

    def on_hit(self, cache: str) -> Any:
        return replace(self, state="served"), (CancelTimer("again"),)


class _InstantDatabase(site.Database):  # type: ignore[misc]
    """A database that answers immediately."""

    def on_fetch(self, reader: str, page: str) -> Any:
        return self, (Send(reader, site.Row(page)),)


def _with_duplicates(cache: Any) -> dict[str, Any]:
    """Return a game that allows duplicates, with simpler fans and a simpler database to keep it small."""
    nodes = {**with_fans(cache, CasualReader, _TidyReader)["nodes"], "database": _InstantDatabase()}
    return {"nodes": nodes, "start": {fan: nodes[fan].on_timer("come") for fan in FANS}}


def _with_bans() -> dict[str, Any]:
    """Return a game in which the cache and the database ban a fan whose lease has expired."""
    game = both_asking(_StrictLease(), _HopefulReader, _HopefulReader)
    return {**game, "nodes": {**game["nodes"], "database": _StrictDatabase()}}


class _Instant(ChangedScores):
    """Shows a game whose leases expire, and whose database answers immediately."""

    goal = Leased.goal
    lock_button = Leased.lock_button
    when_time_passes = Leased.when_time_passes

    def explain(self, step: Happening) -> str:
        if isinstance(step.subject, site.Fetch):
            return f"It sends the score to {FANS[step.source or '']}, not to the cache."
        return super().explain(step)


class _Trusting(_Instant):
    when_stuck = "Ann has left and her lease will never expire, so Bob will wait forever."

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and node.is_permanent:
            return Label("no time limit", "wait")
        return super().status(name, world)

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if self.is_blocking(nodes["cache"]) and ("r1", "database", site.Fetch("page 1")) in world.in_flight:
            return "Ann has sent a query, so “Resend” can always rescue Bob."
        if self.is_blocking(nodes["cache"]):
            return "Ann’s lease will never expire, so Bob depends on her."
        if self.holder(world) == "Ann" and nodes["r1"].state == "gone":
            return "Ann has left, but her lease can still expire."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        if step.subject == "patience":
            return self.when_ann_gives_up
        if isinstance(step.subject, site.Get) and step.source == node.holder:
            return (
                f"Another request from {FANS[node.holder]}! The cache takes it as a sign of life and stops the clock."
            )
        return super().explain(step)

    def is_blocking(self, cache: Any) -> bool:
        return super().is_blocking(cache) and cache.is_permanent

    def harm(self, world: World) -> str:
        return "An endless tea break" if super().harm(world) else ""


class _Banning(_Instant):
    when_stuck = "The cache is unlocked, but no fan is allowed to fetch the score."

    def status(self, name: str, world: World) -> Label:
        nodes: Any = world.nodes
        if name in nodes["cache"].banned and nodes[name].state == "waiting":
            return Label("banned", "bad")
        if name == "database" and (banned := [FANS[fan] for fan in nodes[name].banned]):
            return Label("has banned both" if banned[1:] else f"has banned {banned[0]}")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Ban):
            return Label(f"Ban {FANS[message.reader]}", "bad")
        return Label("You’re banned", "bad") if isinstance(message, _Refusal) else super().message(message)

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if nodes["cache"].pages:
            return super().outlook(world)
        if ("database", "r2", site.Row("page 1")) in world.in_flight:
            return "The database has sent Bob the score."
        if "r2" in nodes["cache"].banned and "r2" not in nodes["database"].banned:
            return "Bob is banned, but the database hasn’t heard yet."
        if nodes["database"].banned == FANS.keys():
            return "Both fans are banned. Did a query get through in time?"
        if "r2" in nodes["cache"].banned:
            return "Bob can’t fetch the score. Can Ann fill the cache?"
        if "r1" in nodes["cache"].banned and not nodes["cache"].leases:
            return "Ann is banned, which leaves the job to Bob."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case "page 1":
                return f"Time’s up. The cache blames {FANS[node.holder]} for the slow network, and issues a ban."
            case site.Wait():
                return f"{FANS[step.name]} stares at the spinner, and asks again."
            case _Ban():
                return f"From now on, it will refuse {FANS[step.subject.reader]}’s queries."
            case site.Get() | site.Fetch() if step.source in node.banned:
                return f"{FANS[step.source or '']} is on the list of banned fans, and there is no appeal."
            case _Refusal():
                return f"{FANS[step.name]} only wanted the football score, and is now a known troublemaker."
        return super().explain(step)

    def harm(self, world: World) -> str:
        nodes: Any = world.nodes
        is_sent = any(isinstance(message, site.Row | site.Fill) for *_, message in world.in_flight)
        is_stuck = nodes["database"].banned == FANS.keys() and not is_sent and not nodes["cache"].pages
        return "Everybody is banned" if is_stuck else ""


_SHORTCUTS = (
    Change(
        title="Trust a sign of life",
        boast="Why keep timing a fan who is obviously still there? I’ve saved a timer.",
        last_word="It seems I gave a job for life to an echo.",
        rule="A second request from the lease holder is a sign of life, so the cache stops the clock.",
        so_far=BOTH_HAVE_ASKED,
        hint="Ann asks only once. Could “Resend” make the cache hear her twice?",
        why=(
            "The cache mistook a duplicate of Ann’s request for a heartbeat, a sign that she was still there. "
            "A heartbeat may extend a lease, but must never make it permanent."
        ),
        star=1,
        display=_Trusting(),
        arguments=_with_duplicates(_TrustingLease()),
    ),
    Change(
        title="Allow one lease each",
        boast="No more leases wasted on slowcoaches. I’ve even bought a perfect network.",
        last_word="They weren’t slow, were they? You were.",
        rule="Only quick fans deserve a lease, so the cache and the database ban slow ones.",
        so_far="Both fans have asked for the score. Neither will give up, and you can’t lose or resend messages.",
        hint="Any fan who isn’t banned can fill the cache for both. What if every query is just a little too slow?",
        why=(
            "Neither fan did anything wrong: you merely delayed their messages. A timeout can’t tell a slow "
            "client from a dead one, so a client that misses a deadline must be allowed to retry."
        ),
        star=2,
        display=_Banning(),
        arguments=_with_bans(),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two, for a while": _SHORTCUTS}
