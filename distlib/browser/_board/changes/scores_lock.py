"""The hotfixes for the cache whose lock never expires."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.scores import PAGE
from distlib.browser._board.changes.scores_ladder import LADDER
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.scores_nodes import runs, site
from distlib.browser._board.displays.scores_story import CHAIR, Scores, node_of
from distlib.node import CancelTimer, Message, Node, Send, World
from distlib.runtimes.trace import Kind

_QUERY = Send("database", site.Fetch(PAGE))


@dataclass(frozen=True)
class Receipt(Message):
    """An acknowledgement."""


@dataclass(frozen=True)
class Database(Node[Any, Any]):
    """A database that answers every query immediately, after acknowledging it."""

    running: ClassVar = ()

    def on_start(self, saved: Any) -> Any:
        return self, ()

    def on_fetch(self, cache: str, page: str) -> Any:
        return self, (Send(cache, Receipt()), Send(cache, site.Row(page)))


@dataclass(frozen=True)
class Cache(site.Cache):  # type: ignore[misc]
    """A cache that fetches the score itself, and retries an unacknowledged query."""

    pages: frozenset[str] = frozenset()
    holder: str = ""  # "cache" while it is fetching
    is_acknowledged: bool = False

    def on_get(self, reader: str, page: str) -> Any:
        if self.pages:
            return self, (Send(reader, site.Hit()),)
        query = () if self.holder else self.query()
        return replace(self, holder="cache"), (Send(reader, site.Wait()), *query)

    def on_timer(self, resend: str) -> Any:
        return self, self.query()

    def on_receipt(self, database: str) -> Any:
        return replace(self, is_acknowledged=True), (CancelTimer("resend"),)

    def on_row(self, database: str, page: str) -> Any:
        return replace(self, pages=frozenset({page}), holder=""), (CancelTimer("resend"),)

    def query(self) -> tuple[Any, ...]:
        """Return the effects that query the database."""
        return _QUERY, site.timer("resend", 1.0)


def _can_be_filled(world: World) -> bool:
    """An empty cache is still resending its query, or that query or its answer is in flight."""
    nodes: Any = world.nodes
    has_stopped = nodes["cache"].holder and nodes["cache"].is_acknowledged
    is_in_flight = any(isinstance(message, site.Fetch | site.Row) for *_, message in world.in_flight)
    return not has_stopped or is_in_flight


_TWO_LOSSES: dict[str, Any] = {
    "messages": "multiset",
    "losses": 2,
    "timers": {"cache": 2, "r2": 0},
    "eventually_possible": {},
    "always": {"the cache can be filled": _can_be_filled},
}
"""Rules that let two messages be lost permanently. Retries are limited, so the dead end is stated as an invariant."""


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
            case site.Fetch():
                return "The reporter picks up, and sends the answer."
            case site.Row() if not node.pages:
                return "It posts the score."
            case site.Row():
                return "It already has the score."
        return super().explain(step)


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
            "r2": [CHAIR],
            "cache": [Entry("“Any minute now!”", shade=2, symbol="pause")],
            "database": [Entry("Gone for pizza", shade=3, symbol="pizza")],
        }[name]

    def outlook(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return "The scoreboard has the score. Undo, or start over." if cache.pages else super().outlook(world)

    def explain(self, step: Happening) -> str:
        match step.subject:
            case _ if step.kind is Kind.LOSE and node_of("cache", step.before).pages:
                return "The score is already up."
            case site.Row() if step.kind is Kind.LOSE:
                return "The reporter has no idea that the answer is gone."
            case site.Fetch() | Receipt() if step.kind is Kind.LOSE:
                has_stopped = node_of("cache", step.after).is_acknowledged
                return "" if has_stopped else "No harm done: the scoreboard will call again."
            case site.Fetch():
                return "The reporter says “Got it”, and then sends the answer."
            case Receipt():
                return "The call got through, so the scoreboard needn’t make another."
            case "resend":
                return "The scoreboard hasn’t heard “Got it”, so it calls again."
        return super().explain(step)

    def harm(self, world: World) -> str:
        return "" if _can_be_filled(world) else "Got it. Lost it."


def _with_retries() -> dict[str, Any]:
    """Return a game in which Bob has been told to wait, and the cache has just sent its query."""
    nodes = {"r2": runs.StubbornReader(), "cache": Cache(), "database": Database()}
    start = {
        "r2": runs.StubbornReader(state="waiting").on_wait("cache"),
        "cache": Cache(holder="cache").on_timer("resend"),
    }
    return {"nodes": nodes, "start": start, **_TWO_LOSSES}


_PATCHES = (
    Change(
        title="Retry lost calls",
        boast="Who needs Ann? The scoreboard calls the reporter itself. Go on, lose the call.",
        last_word="I insured the outward journey. Nobody mentioned a return.",
        star=0,
        rule="The reporter confirms every call. If a call seems to be lost, the scoreboard redials.",
        so_far="The scoreboard has called the reporter. You may lose up to two messages.",
        hint="When does the scoreboard stop calling? What is it still missing at that point?",
        why=(
            "You let “Got it” through and lost the answer, so the scoreboard stopped calling too soon. “Got it” is "
            "an acknowledgement: it proves that the question arrived, but not that the answer will."
        ),
        display=_Retrying(),
        arguments=_with_retries(),
    ),
    LADDER,
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two": _PATCHES}
