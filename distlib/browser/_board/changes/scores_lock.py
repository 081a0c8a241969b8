"""Two hotfixes for the cache whose lock never expires, and the nodes that they share with its blueprint."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.scores import PAGE
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.scores_nodes import runs, site
from distlib.browser._board.displays.scores_story import BEARD, Scores
from distlib.node import CancelTimer, Message, Send, World
from distlib.runtimes.trace import Kind

_QUERY = Send("database", site.Fetch(PAGE))


@dataclass(frozen=True)
class _WakeUp(Message):
    """The cache's notice to a reader that it has the score at last."""


@dataclass(frozen=True)
class Receipt(Message):
    """An acknowledgement."""


class _AcknowledgingDatabase(site.Database):  # type: ignore[misc]
    """A database that acknowledges every query."""

    def on_fetch(self, reader: str, page: str) -> Any:
        node, effects = super().on_fetch(reader, page)
        return node, (Send(reader, Receipt()), *effects)


@dataclass(frozen=True)
class Cache(site.Cache):  # type: ignore[misc]
    """A cache that fetches the score itself. It may retry an unacknowledged query, and may wake Bob."""

    pages: frozenset[str] = frozenset()
    resends: bool = True
    wakes: bool = False
    holder: str = ""  # "cache" while it is fetching
    is_acknowledged: bool = False
    owes_bob_a_call: bool = False

    def on_get(self, reader: str, page: str) -> Any:
        if self.pages:
            return self, (Send(reader, site.Hit()),)
        query = () if self.holder else self.query()
        return replace(self, holder="cache", owes_bob_a_call=self.wakes), (Send(reader, site.Wait()), *query)

    def on_timer(self, resend: str) -> Any:
        return self, self.query()

    def on_receipt(self, database: str) -> Any:
        return replace(self, is_acknowledged=True), (CancelTimer("resend"),)

    def on_row(self, database: str, page: str) -> Any:
        call = (Send("r2", _WakeUp()),) if self.owes_bob_a_call else ()
        return replace(self, pages=frozenset({page}), holder="", owes_bob_a_call=False), (CancelTimer("resend"), *call)

    def query(self) -> tuple[Any, ...]:
        """Return the effects that query the database."""
        return (_QUERY, site.timer("resend", 1.0)) if self.resends else (_QUERY,)


@dataclass(frozen=True)
class _NappingReader(runs.PatientReader):  # type: ignore[misc]
    """A reader that sleeps when it is told to wait, and asks again when it is woken."""

    is_asleep: bool = False

    def on_wait(self, cache: str) -> Any:
        return replace(self, is_asleep=True), ()

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _WakeUp):
            return super().on_message(source, message)
        return replace(self, is_asleep=False).on_timer("again") if self.is_asleep else (self, ())


def _can_be_filled(world: World) -> bool:
    """An empty cache is still resending its query, or that query is in flight, running or answered."""
    nodes: Any = world.nodes
    has_stopped = nodes["cache"].holder and nodes["cache"].is_acknowledged
    is_in_flight = any(isinstance(message, site.Fetch | site.Row) for *_, message in world.in_flight)
    return not has_stopped or is_in_flight or bool(nodes["database"].running)


_ONE_LOSS: dict[str, Any] = {
    "messages": "multiset",
    "losses": 1,
    "timers": {"cache": 2, "r2": 0},
    "eventually_possible": {},
    "always": {"the cache can be filled": _can_be_filled},
}
"""Rules that let one message be lost for good. Retries are limited, so the dead end is stated as an invariant."""


class Fetching(Scores):
    """Shows a cache that can fetch the score itself."""

    timers: ClassVar = {**Scores.timers, "resend": "Call again"}

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and not node.pages:
            return Label("has the phone")
        if name == "r2" and node.state == "waiting" and not self.harm(world):
            return Label("waiting", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, site.Fetch):
            return Label("Who’s winning?", symbol="question")
        if isinstance(message, _WakeUp):
            return Label("Wake up!", "good", "the score is in")
        return Label("Got it", symbol="check") if isinstance(message, Receipt) else super().message(message)

    def outlook(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return "Bob is waiting for the score." if not cache.pages else super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Get() if not node.pages:
                return (
                    "It has no score yet, so it says “Wait”."
                    if node.holder
                    else "It says “Wait”, and calls the reporter."
                )
            case site.Fetch() if node.running:
                return "The reporter is already on that call."
            case site.Fetch():
                return "The reporter picks up, and checks the score."
            case "slice":
                return "The reporter sends the answer to the scoreboard."
            case site.Row():
                return "It posts the score, and sends Bob his wake-up call." if node.wakes else "It posts the score."
        return super().explain(step)


class _Napping(Fetching):
    """Shows Bob asleep."""

    goal = "Make Bob sleep through the match."
    when_stuck = "The score is in, but nothing will ever wake Bob."

    def message(self, message: Any) -> Label:
        return (
            Label("Take a nap", detail="no score yet") if isinstance(message, site.Wait) else super().message(message)
        )

    def status(self, name: str, world: World) -> Label:
        bob: Any = world.nodes["r2"]
        if name == "r2" and bob.is_asleep:
            return Label("sleeps forever", "bad") if self.harm(world) else Label("napping, for now")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        bob: Any = world.nodes["r2"]
        return [Entry("Zzz", shade=1, symbol="bed")] if name == "r2" and bob.is_asleep else super().entries(name, world)

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if ("cache", "r2", _WakeUp()) in world.in_flight:
            return "Bob’s wake-up call is in flight."
        if nodes["cache"].owes_bob_a_call:
            return "The scoreboard owes Bob a wake-up call."
        if ("cache", "r2", site.Wait()) in world.in_flight:
            return "Bob is wide awake."
        return "The wake-up call worked. Undo, or start over." if nodes["cache"].pages else super().outlook(world)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Wait():
                return "Bob settles down for a nap until his wake-up call."
            case _WakeUp() if old.is_asleep:
                return "Bob wakes up, and asks for the score again."
            case _WakeUp():
                return "Wake up? Bob isn’t asleep, so he ignores it."
        return super().explain(step)

    def harm(self, world: World) -> str:
        nodes: Any = world.nodes
        is_called = nodes["cache"].owes_bob_a_call or ("cache", "r2", _WakeUp()) in world.in_flight
        return "Bob sleeps through the match" if nodes["r2"].is_asleep and not is_called else ""


class _Retrying(Fetching):
    """Shows a cache that retries its query until the database acknowledges it."""

    goal = "Keep the scoreboard blank forever."
    when_stuck = "The scoreboard is waiting for an answer that will never come."

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and node.holder:
            text = "heard “Got it”" if node.is_acknowledged else "keeps calling"
            return Label("waits forever", "bad") if self.harm(world) else Label(text)
        return Label("job done", "good") if name == "database" and self.harm(world) else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if not self.harm(world):
            return super().entries(name, world)
        return {
            "r2": [BEARD],
            "cache": [Entry("“Any minute now!”", shade=2, symbol="pause")],
            "database": [Entry("Gone for pizza", shade=3, symbol="pizza")],
        }[name]

    def outlook(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return "The scoreboard has the score. Undo, or start over." if cache.pages else super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Row() if step.kind is Kind.LOSE:
                return "The reporter has no idea that the answer is gone."
            case site.Fetch() | Receipt() if step.kind is Kind.LOSE:
                return "" if self.harm(step.after) else "The scoreboard can simply call again, so that did no harm."
            case site.Fetch() if not node.running:
                return "The reporter says “Got it”, and checks the score."
            case Receipt():
                return "The call got through, so the scoreboard needn’t make another."
            case "resend":
                return "The scoreboard hasn’t heard “Got it”, so it calls again."
        return super().explain(step)

    def harm(self, world: World) -> str:
        return "" if _can_be_filled(world) else "Got it. Lost it."


def _with_naps() -> dict[str, Any]:
    """Return a game in which the cache has just handled Bob's request, and every message arrives exactly once."""
    cache = Cache(resends=False, wakes=True)
    nodes = {"r2": _NappingReader(), "cache": cache, "database": site.Database(slices=1)}
    start = {"r2": (_NappingReader(state="waiting"), ()), "cache": cache.on_get("r2", PAGE)}
    return {"nodes": nodes, "start": start, "messages": "multiset"}


def _with_retries() -> dict[str, Any]:
    """Return a game in which Bob has been told to wait, and the cache has just sent its query."""
    nodes = {"r2": runs.StubbornReader(), "cache": Cache(), "database": _AcknowledgingDatabase(slices=1)}
    start = {
        "r2": runs.StubbornReader(state="waiting").on_wait("cache"),
        "cache": Cache(holder="cache").on_timer("resend"),
    }
    return {"nodes": nodes, "start": start, **_ONE_LOSS}


_PATCHES = (
    Change(
        title="Give Bob a wake-up call",
        boast="No more lending: the scoreboard phones the reporter itself. Bob can relax.",
        last_word="I did wake him. It’s hardly my fault that he wasn’t asleep yet.",
        star=1,
        rule="The scoreboard tells Bob to nap, and wakes him when the score is in.",
        so_far="Bob has asked for the score, so the scoreboard is calling the reporter. You can’t lose messages.",
        hint="Bob gets exactly one wake-up call. When would it be of no use to him?",
        why=(
            "“Wake up!” overtook “Take a nap”, so Bob was woken first and fell asleep afterwards. This is called a "
            "lost wake-up, although no message was lost."
        ),
        display=_Napping(),
        arguments=_with_naps(),
    ),
    Change(
        title="Retry lost calls",
        boast="No more naps. And go on, lose my call. I’ll just make another.",
        last_word="I insured the outward journey. Nobody mentioned a return.",
        star=0,
        rule="The scoreboard redials until it hears “Got it”.",
        so_far="The scoreboard has called the reporter. You may lose only one message.",
        hint="When does the scoreboard stop calling? What is it still missing at that point?",
        why=(
            "You let “Got it” through and lost the answer, so the scoreboard stopped calling too soon. “Got it” is "
            "an acknowledgement: it proves that the question arrived, but not that the answer will."
        ),
        display=_Retrying(),
        arguments=_with_retries(),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two": _PATCHES}
