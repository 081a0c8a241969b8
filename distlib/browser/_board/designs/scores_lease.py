"""The lease's blueprint: how the database treats an expired lease, and when the cache grants the next one."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from distlib.browser._board.changes.scores import CasualReader, ChangedScores, runs
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.scores import FANS, Leased, site
from distlib.node import CancelTimer, Message, Send, World

_PAGE = "page 1"
_LAST_LEASE = 2
"""Bounds the search. This lease never expires, so it goes only to Bob, who never leaves and can ask for it again."""


@dataclass(frozen=True)
class _Grant(site.Miss):  # type: ignore[misc]
    """The cache's grant of a numbered lease."""

    lease: int


@dataclass(frozen=True)
class _Fetch(site.Fetch):  # type: ignore[misc]
    """A query, with the number of the lease that authorizes it."""

    lease: int


@dataclass(frozen=True)
class _Expired(Message):
    """The cache's notice that a lease has expired."""

    lease: int


@dataclass(frozen=True)
class _AllClear(Message):
    """A reply saying that the sender is no longer working under this lease."""

    lease: int


class _Query(NamedTuple):
    reader: str
    page: str
    lease: int


class _Numbered:
    """A mixin that makes a reader quote its lease's number, and acknowledge the lease's expiry unless it has left."""

    def on_message(self: Any, source: str, message: Any) -> Any:
        if isinstance(message, _Grant) and self.state == "waiting":
            return self, (Send("database", _Fetch(_PAGE, message.lease)),)
        if isinstance(message, _Expired) and self.state != "gone":
            return self, (Send("cache", _AllClear(message.lease)),)
        return super().on_message(source, message)  # type: ignore[misc]


class _Ann(_Numbered, CasualReader):
    """A reader that may give up."""


class _Bob(_Numbered, runs.StubbornReader):  # type: ignore[misc]
    """A reader that retries on a timer, and never gives up."""

    def on_wait(self, cache: str) -> Any:
        return self, ()


@dataclass(frozen=True)
class _Cache(site.LeasingCache):  # type: ignore[misc]
    """A cache that numbers its leases, and may stay locked after an expiry until it gets the all-clear."""

    leases: frozenset[str] = frozenset()
    waits_for: str = "database"
    lease: int = 0
    holder: str = ""
    has_expired: bool = False

    def on_get(self, reader: str, page: str) -> Any:
        lease = self.lease + 1
        if self.pages:
            return self, (Send(reader, site.Hit()),)
        if self.lease == _LAST_LEASE and reader == self.holder:
            return self, (Send(reader, _Grant(self.lease)),)
        if self.leases or (lease == _LAST_LEASE and reader != "r2"):
            return self, (Send(reader, site.Wait()),)
        clock = (site.timer(page, self.lease_seconds),) if lease < _LAST_LEASE else ()
        return replace(self, leases=frozenset({page}), lease=lease, holder=reader), (
            Send(reader, _Grant(lease)),
            *clock,
        )

    def on_timer(self, name: str) -> Any:
        if name == "resend" and not self.has_expired:
            return self, ()
        told = ("database", self.holder) if self.waits_for == "fan" else ("database",)
        notices = tuple(Send(each, _Expired(self.lease)) for each in told)
        if self.waits_for == "nobody":
            return self.unlocked(), notices
        return replace(self, has_expired=True), (*notices, site.timer("resend", 1.0))

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _AllClear):
            is_awaited = self.has_expired and message.lease == self.lease
            return (self.unlocked(), (CancelTimer("resend"),)) if is_awaited else (self, ())
        return super().on_message(source, message)

    def on_fill(self, reader: str, page: str) -> Any:
        return replace(self.unlocked(), pages=frozenset({page})), (CancelTimer(page), CancelTimer("resend"))

    def unlocked(self) -> Any:
        return replace(self, leases=frozenset(), holder="", has_expired=False)


@dataclass(frozen=True)
class _Database(site.Database):  # type: ignore[misc]
    """A database that either kills an expired lease's query, or lets it finish and refuses any more."""

    running: tuple[_Query, ...] = ()
    policy: str = "refuse"
    replies: bool = True
    fenced: int = 0  # the highest lease whose queries it refuses

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Fetch):
            query = _Query(source, message.page, message.lease)
            if query.lease <= self.fenced or query in self.running:
                return self, ()
            return replace(self, running=(*self.running, query)), (site.timer("slice", self.slice_seconds),)
        if self.policy == "kill":
            node = replace(self, running=tuple(query for query in self.running if query.lease != message.lease))
        else:
            node = replace(self, fenced=max(self.fenced, message.lease))
        return node, () if node.running else self.all_clear(message.lease)

    def on_timer(self, name: str) -> Any:
        results = [Send(query.reader, site.Row(query.page)) for query in self.running]
        is_overdue = any(query.lease <= self.fenced for query in self.running)
        return replace(self, running=()), (*results, *(self.all_clear(self.fenced) if is_overdue else ()))

    def all_clear(self, lease: int) -> tuple[Send, ...]:
        return (Send("cache", _AllClear(lease)),) if self.replies else ()


class _Designed(ChangedScores):
    """Shows the leases' numbers, and what the cache is waiting for."""

    triumph = "One query, and Bob has the score"
    lock_button = Leased.lock_button
    when_stuck = "The cache will wait forever for Ann’s “All clear”."

    def holder(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return "database" if cache.has_expired and cache.waits_for == "database" else super().holder(world)

    def timer(self, name: str, timer: Hashable) -> str:
        return "Resend" if timer == "resend" else super().timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and node.has_expired:
            return Label("needs “All clear”", "wait")
        if name == "database" and node.fenced and not node.running:
            return Label(f"refuses lease {node.fenced}")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        match message:
            case _Expired():
                return Label("Expired", "bad", f"lease {message.lease}", "timer")
            case _AllClear():
                return Label("All clear", "good", f"lease {message.lease}", "check")
            case _Grant() | _Fetch():
                return super().message(message)._replace(detail=f"lease {message.lease}")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def outlook(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        if cache.has_expired:
            return f"Lease {cache.lease} has expired, but the cache is still locked."
        return f"{FANS[cache.holder]} has lease {cache.lease}." if cache.holder else super().outlook(world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return stake if site.one_query_each(world) else Stake("Two queries at once!", "bad", stake.figures)

    def harm(self, world: World) -> str:
        nodes: Any = world.nodes
        if not site.one_query_each(world):
            return "Stampede!"
        is_abandoned = nodes["cache"].waits_for == "fan" and nodes["cache"].has_expired and nodes["r1"].state == "gone"
        return "Bob waits forever" if is_abandoned and not self.has_hope(world) else ""


_ANN_QUERIES = (Move("deliver r1>cache Get"), Move("deliver cache>r1 _Grant"))
_QUERY_IS_HELD = "Ann has lease 1, and the engineer is holding back her query. Bob’s request is in flight."
_BOB_QUERIES = (
    Move("deliver r2>cache Get", "The cache is unlocked, so Bob gets lease 2."),
    Move("deliver cache>r2 _Grant", "Bob sends his query."),
)


def _late_query(on_notice: str, on_arrival: str) -> tuple[Move, ...]:
    """Return the attack in which Ann's query reaches the database after the all-clear."""
    return (
        *_ANN_QUERIES,
        Move("timer cache", "Lease 1 expires. The cache tells the database, and stays locked."),
        Move("deliver cache>database _Expired", on_notice),
        Move("deliver database>cache _AllClear", "The database is idle, so the cache unlocks."),
        *_BOB_QUERIES,
        Move("deliver r2>database", "The database starts on Bob’s query."),
        Move("deliver r1>database", on_arrival),
    )


_ENDINGS: dict[str, dict[str, Any]] = {
    "nobody": {
        "so_far": "Ann has lease 1, and the database is running her query. Bob’s request is in flight.",
        "script": (
            *_ANN_QUERIES,
            Move("deliver r1>database"),
            Move("timer cache", "Lease 1 expires. The cache unlocks, and the engineer holds back “Expired”."),
            *_BOB_QUERIES,
            Move("deliver r2>database", "Bob’s query overtakes “Expired”, and Ann’s query is still running."),
        ),
        "why": (
            "The cache granted lease 2 while “Expired” was still in flight. The database hadn’t heard that anything "
            "was wrong with lease 1, so it ran both queries."
        ),
        "last_word": "A very firm memo. I have it right here in my pocket.",
    },
    "fan": {
        "so_far": "The cache has granted Ann lease 1, and the engineer is holding back the news.",
        "script": (
            _ANN_QUERIES[0],
            Move("timer cache", "Lease 1 expires. The cache stays locked, and asks Ann to confirm."),
            Move("deliver cache>database _Expired", "The database takes note, but the cache is waiting for Ann."),
            Move("deliver r2>cache Get", "Ann hasn’t confirmed yet, so Bob is told to wait."),
            Move("deliver cache>r2 Wait", "Bob stares at the spinner."),
            Move("timer r1 patience", "The engineer keeps Ann waiting until she goes for tea. She will never reply."),
        ),
        "why": (
            "Ann left without confirming, so the cache never granted another lease. A lease that can’t end without "
            "its holder’s help is just a lock."
        ),
        "last_word": "You’ve reinvented the lock that never expires. I have the patent.",
    },
    "kill": {
        "so_far": _QUERY_IS_HELD,
        "script": _late_query(
            "No query is running, so there is nothing to kill. The database says “All clear”.",
            "Now the engineer releases Ann’s query, and the database runs that too.",
        ),
        "why": (
            "When “Expired” arrived, Ann’s query was still in flight, so there was nothing to kill. It turned up "
            "after the “All clear”, and the database ran it alongside Bob’s."
        ),
        "last_word": "You searched the whole building. I was waiting in the car park.",
    },
    "refuse": {
        "so_far": _QUERY_IS_HELD,
        "script": (
            *_late_query(
                "The database will refuse lease 1 from now on. No query is running, so it says “All clear”.",
                "The engineer releases Ann’s query. It carries lease 1, so the database refuses it.",
            ),
            Move("timer database slice", "The database finishes its one and only query."),
            Move("deliver database>r2 Row", "2–1! Bob has the score, and there was no stampede."),
        ),
        "why": (
            "A running query finishes before the “All clear”, and a late one is refused, so queries never overlap. "
            "Shutting out an old lease is called fencing. The price is a wait for the database whenever a lease "
            "expires."
        ),
        "last_word": "Checking tickets at the door. At a football ground! Who’d have thought?",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _draft(policy: str, waits_for: str) -> Draft:
    fans: dict[str, Any] = {"r1": _Ann(), "r2": _Bob()}
    database = _Database(policy=policy, replies=waits_for == "database")
    arguments = {
        "nodes": {**fans, "cache": _Cache(waits_for=waits_for), "database": database},
        "start": {name: fan.on_timer("come") for name, fan in fans.items()},
        "always": {"one query at a time": site.one_query_each},
    }
    return Draft(display=_Designed(), arguments=arguments, **_ENDINGS[policy if waits_for == "database" else waits_for])


BLUEPRINTS = {
    "a page for two, for a while": Blueprint(
        goal="Get Bob the score, and never run two queries at once.",
        premise=(
            "Leases are now numbered, and each query carries its lease’s number. When a lease expires, the cache "
            "tells the database."
        ),
        decisions=(
            Decision(
                "policy",
                "What does the database do about an expired lease?",
                (
                    Option(
                        "kill",
                        "Kill the running query",
                        "It immediately stops any query running under that lease.",
                        "cross",
                    ),
                    Option(
                        "refuse", "Refuse late queries", "It finishes a running query, but refuses any new ones.", "ban"
                    ),
                ),
            ),
            Decision(
                "waits_for",
                "When does the cache grant the next lease?",
                (
                    Option("nobody", "Move on immediately", "Time’s up, so the next fan needn’t wait.", "bolt"),
                    Option(
                        "database",
                        "Wait for the database",
                        "The database must reply “All clear” once it is idle.",
                        "disk",
                    ),
                    Option("fan", "Wait for the old holder", "That fan must first reply “All clear”.", "person"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
