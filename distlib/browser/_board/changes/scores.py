"""Three patches for the cache's lock, and three ways to weaken its lease."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.scores import FANS, Scores, site
from distlib.node import CancelTimer, Message, Send, World

runs: Any = import_module("distlib.caching.fault_tolerance.runs")

# The protocols --------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Unlock(Message):
    """A departing reader's request that the cache release its lock."""

    page: str


@dataclass(frozen=True)
class _Lease(site.LeasingCache):  # type: ignore[misc]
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


class _Lock(_Lease):
    """A cache whose lock never expires."""

    def on_timer(self, page: str) -> Any:
        return self, ()


class _ReturnableLock(_Lock):
    """A cache that lets the holder give the lock back."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Unlock):
            return super().on_message(source, message)
        node = replace(self, leases=frozenset(), holder="") if source == self.holder else self
        return node, ()


@dataclass(frozen=True)
class _TrustingLease(_Lease):
    """A cache that takes a second request from the holder as a sign of life, and lifts the time limit."""

    is_permanent: bool = False

    def on_get(self, reader: str, page: str) -> Any:
        if reader == self.holder:
            return replace(self, is_permanent=True), (CancelTimer(page), Send(reader, site.Miss()))
        return super().on_get(reader, page)


class _CallingLease(_Lease):
    """A cache that sends the page to the readers that it has refused, as soon as it is filled."""

    def on_fill(self, reader: str, page: str) -> Any:
        node, effects = super().on_fill(reader, page)
        return node, (*effects, *(Send(other, site.Hit()) for other in sorted(self.refused)))


class _PoliteReader(site.Reader):  # type: ignore[misc]
    """A reader that gives the lock back when it leaves."""

    def leave(self) -> Any:
        node, effects = super().leave()
        return node, (*effects, Send("cache", _Unlock(self.page)))


class _DutifulReader(site.Reader):  # type: ignore[misc]
    """A reader that queries the database even if the lock arrives after it has left."""

    def on_message(self, source: str, message: Any) -> Any:
        return self.on_miss(source) if isinstance(message, site.Miss) else super().on_message(source, message)


class _PushyReader(runs.StubbornReader):  # type: ignore[misc]
    """A reader that queries the database without the lock once it has waited too long."""

    def on_wait(self, cache: str) -> Any:
        node, effects = super().on_wait(cache)
        return node, (*effects, site.timer("barge", 2.0))

    def on_timer(self, name: str) -> Any:
        if name != "barge":
            return super().on_timer(name)
        return self.on_miss("cache") if self.state == "waiting" else (self, ())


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
    """Makes a reader keep the database's answer to itself."""

    def on_row(self: Any, database: str, page: str) -> Any:
        return self.on_hit(database) if self.state == "waiting" else (self, ())


class _SelfishReader(_Selfish, site.Reader):  # type: ignore[misc]
    """A reader that may time out, and never fills the cache."""


class _SelfishStubbornReader(_Selfish, runs.StubbornReader):  # type: ignore[misc]
    """A reader that keeps retrying, and never fills the cache."""


def _site(cache: Any, ann: Any = site.Reader, bob: Any = runs.StubbornReader) -> dict[str, Any]:
    """Return the puzzle's nodes, with this cache and these classes of reader."""
    return {"nodes": {**runs.site(cache), "r1": ann(), "r2": bob()}}


def _both_asking(cache: Any, ann: Any = site.Reader, bob: Any = site.Reader) -> dict[str, Any]:
    """Return a smaller game, in which both fans have just asked and every message arrives exactly once.

    Bob never gives up. Since nothing is lost, he retries only when he has been told to wait.
    """
    ask = Send("cache", site.Get("page 1"))
    start = {"r1": ann().on_timer("come"), "r2": (bob(state="waiting"), (ask,))}
    return {**_site(cache, ann, bob), "start": start, "messages": "multiset"}


def _with_duplicates(cache: Any) -> dict[str, Any]:
    """Return a game on the puzzle's own network, which simpler fans and a simpler database keep small."""
    nodes = {**_site(cache, _CasualReader, _TidyReader)["nodes"], "database": _InstantDatabase()}
    return {"nodes": nodes, "start": {fan: nodes[fan].on_timer("come") for fan in FANS}}


# The displays ---------------------------------------------------------------------------------------------------------


class _Changed(Scores):
    """The fans at a cache that remembers who has its lock."""

    lock_button = "Wait an hour"
    when_time_passes = "An hour later, it is still locked, because this lock has no time limit."
    hopes: ClassVar[tuple[type, ...]] = (site.Fetch, site.Row, site.Fill, site.Hit, _Unlock)
    """The messages that could still rescue Bob, whichever node they are addressed to."""

    def holder(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return FANS.get(cache.holder, "")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node: Any = world.nodes[name]
        refused = sorted(node.refused) if name == "cache" else ()
        return [Entry(FANS[fan], "refused", 3) for fan in refused] or None

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if nodes["cache"].pages:
            return "The cache has the score, so Bob will get it."
        if self.holder(world) == "Bob":
            return "Bob has been sent to fetch the score himself."
        if not self.holder(world):
            return "The lock is free for the next fan who asks."
        if nodes["r1"].state == "gone":
            return "Ann has left, and she still has the lock!"
        return "Ann has the lock, and Bob is still waiting."

    def is_blocking(self, cache: Any) -> bool:
        """Return whether the cache will never give Bob the lock, unless a message that is in flight rescues him."""
        return bool(cache.holder == "r1")

    def harm(self, world: World) -> str:
        nodes: Any = world.nodes
        has_hope = nodes["database"].running or any(
            isinstance(message, self.hopes) or (target, message) == ("r2", site.Miss())
            for _, target, message in world.in_flight
        )
        is_waiting = "r2" in nodes["cache"].refused and nodes["r2"].state == "waiting"
        is_stuck = is_waiting and nodes["r1"].state == "gone" and self.is_blocking(nodes["cache"]) and not has_hope
        return "Bob waits forever" if is_stuck else ""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class _Unlocking(_Changed):
    when_stuck = "Ann’s “Unlock” arrived before she got the lock, so Bob will wait forever."

    def message(self, message: Any) -> Label:
        return Label("Unlock", "good", "I’m leaving") if isinstance(message, _Unlock) else super().message(message)

    def explain(self, step: Happening) -> str:
        if step.subject == "patience":
            return "She goes off to make tea, but this time she tells the cache to unlock."
        if not isinstance(step.subject, _Unlock):
            return super().explain(step)
        if self.holder(step.before) == "Ann":
            return "Ann gives the lock back, so the next fan who asks can have it."
        return "Ann doesn’t have the lock, so there is nothing for her to give back."


class _Dutiful(_Changed):
    when_stuck = "Ann’s only query was cancelled and she still has the lock, so Bob will wait forever."
    hopes = (*_Changed.hopes, site.Miss)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        if isinstance(step.subject, site.Miss) and node.state == "gone":
            return "Ann has left, but her browser does its duty and asks the database."
        if isinstance(step.subject, site.Cancel):
            is_running = any(query.reader == step.source for query in node.running)
            return (
                "It drops Ann’s query. The cache isn’t told." if is_running else "Ann has no query running to cancel."
            )
        return super().explain(step)


class _Pushy(_Changed):
    triumph = "Bob gets his score"
    timers: ClassVar = {**Scores.timers, "barge": "Jump the queue"}

    def harm(self, world: World) -> str:
        return ""


class _Expiring(_Changed):
    lock_button = "Expire the lease"
    when_time_passes = "Time’s up. The cache takes its lock back, and will give it to the next fan who asks."


class _Unfilled(_Expiring):
    triumph = "Saved by the lease again"

    def harm(self, world: World) -> str:
        return ""


class _Trusting(_Expiring):
    when_stuck = "Ann has left with a lease that no longer expires, so Bob will wait forever."

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and node.is_permanent:
            return Label(f"{self.holder(world)}’s, no time limit", "wait")
        return super().status(name, world)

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
    goal = "Leave Bob staring at his spinner forever."
    when_stuck = "Bob will never ask again, and no fan is fetching the score for him."

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Get() if node.leases:
                return f"It tells {FANS[step.source or '']} to wait, and promises to send the score when it arrives."
            case site.Wait() if node.state == "waiting":
                return f"{FANS[step.name]} trusts the cache’s promise, and won’t ask again."
            case site.Fill() if node.refused:
                return "It stores the score, and keeps its promise to the fan whom it told to wait."
        return super().explain(step)

    def is_blocking(self, cache: Any) -> bool:
        return True


# The changes ----------------------------------------------------------------------------------------------------------

_ANN_LOCKS = (Move("timer r1 come"), Move("timer r2 come"), Move("deliver r1>cache Get"))

_PATCHES = (
    Change(
        title="Unlock on the way out",
        symbol="send",
        rule="A fan who leaves tells the cache to unlock, in a message that is guaranteed to arrive.",
        hint="The “Unlock” message will arrive, but must it arrive after Ann’s request?",
        why=(
            "Ann’s “Unlock” overtook her request, so the cache had nothing to unlock. Then it gave the lock to a fan "
            "who had already left. Guaranteed delivery doesn’t guarantee order."
        ),
        display=_Unlocking(),
        arguments=_both_asking(_ReturnableLock(), _PoliteReader),
    ),
    Change(
        title="Fetch in the background",
        symbol="laptop",
        rule="A browser that gets the lock always asks the database, even if its fan has already left.",
        hint="Ann’s query will start even if she leaves. What does she send the database as she goes?",
        why=(
            "Ann’s browser started the query, but her cancellation stopped it, and the cache wasn’t told. A lock that "
            "only success can release is stuck after any failure."
        ),
        display=_Dutiful(),
        arguments=_both_asking(_Lock(), _DutifulReader),
    ),
    Change(
        title="Let Bob jump the queue",
        symbol="bolt",
        rule="If Bob has waited too long, he ignores the lock and asks the database himself.",
        why=(
            "Bob’s own timeout needs no help from Ann, so he can always get the score. The price is extra load: a "
            "thousand impatient fans would send the database a thousand queries."
        ),
        display=_Pushy(),
        arguments=_site(_Lock(), bob=_PushyReader),
        rematch=(
            *_ANN_LOCKS,
            Move("timer r1 patience", "Your old trick: Ann goes off to make tea, and takes the lock with her."),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Wait", "Bob is told to wait, but this time he keeps an eye on his watch."),
            Move("timer r2 barge", "Enough! Bob walks straight past the lock to the database."),
            Move("deliver r2>database Fetch"),
            Move("timer database slice"),
            Move("deliver database>r2 Row", "2–1! Ann still has the lock, and Bob couldn’t care less."),
        ),
    ),
)

_SABOTAGE = (
    Change(
        title="Never fill the cache",
        symbol="cross",
        rule="Fans keep the score to themselves, so they never fill the cache or give the lock back.",
        why=(
            "Every lease still expires, so Bob can always get a turn and fetch the score himself. Filling the cache is "
            "there to spare the database, which now gets a query from every fan."
        ),
        display=_Unfilled(),
        arguments=_site(_Lease(), _SelfishReader, _SelfishStubbornReader),
        rematch=(
            *_ANN_LOCKS,
            Move("deliver cache>r1 Miss"),
            Move("deliver r1>database Fetch"),
            Move("timer database slice"),
            Move("deliver r2>cache Get"),
            Move("deliver database>r1 Row", "Ann gets the score and tells nobody. The cache stays empty and locked."),
            Move("timer cache", "The lease expires anyway, because the clock needs no help from Ann."),
            Move("deliver r2>cache Get", "Bob’s request comes again, and this time the lock is his."),
            Move("deliver cache>r2 Miss"),
            Move("deliver r2>database Fetch"),
            Move("timer database slice"),
            Move("deliver database>r2 Row", "2–1! The cache is perfectly useless, but it can’t keep Bob out."),
        ),
    ),
    Change(
        title="Trust a sign of life",
        symbol="timer",
        rule="A fan who asks again while holding the lease is clearly still there, so the cache lifts the time limit.",
        hint="Ann asks only once. Can you make the cache hear her twice?",
        why=(
            "The cache mistook a duplicate of Ann’s request for a sign of life, and her lease became a lock again. A "
            "sign of life may extend a lease, but must never make it permanent."
        ),
        display=_Trusting(),
        arguments=_with_duplicates(_TrustingLease()),
    ),
    Change(
        title="Stop asking again",
        symbol="phone",
        rule="A fan who is told to wait stops asking. Instead, the cache promises to send the score when it arrives.",
        hint="When the lease expires, the lock goes to the next fan who asks. What if no fan does?",
        why=(
            "Bob was waiting for Ann’s score, which never came. Her lease can expire, but that only frees the lock for "
            "the next fan who asks. A lease is no use without a retry."
        ),
        display=_Calling(),
        arguments=_both_asking(_CallingLease(), _QuietReader, _QuietReader),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two": _PATCHES, "a page for two, for a while": _SABOTAGE}
