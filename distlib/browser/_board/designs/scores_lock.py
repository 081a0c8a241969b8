"""The blueprint for a cache that fetches the score itself: how the cache and Bob each recover from a lost message."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.scores import PAGE, game
from distlib.browser._board.changes.scores_lock import Cache, Database, Fetching, Receipt
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry
from distlib.browser._board.displays.scores_nodes import runs, site
from distlib.browser._board.displays.scores_story import CHAIR, node_of
from distlib.node import CancelTimer, Send, World

_MOST_CALLS = 3


@dataclass(frozen=True)
class _Cache(Cache):
    """A cache that retries its query, or sends it once and acknowledges the result. It may push the result to Bob."""

    pushes: bool = False
    is_limited: bool = False  # to `_MOST_CALLS` queries
    retries: int = 0

    def on_timer(self, resend: str) -> Any:
        node = replace(self, retries=self.retries + 1) if self.is_limited else self
        node = replace(node, resends=node.retries + 1 < _MOST_CALLS)
        return node, node.query()

    def on_row(self, database: str, page: str) -> Any:
        node, effects = super().on_row(database, page)
        receipt = () if self.resends or self.is_limited else (Send(database, Receipt()),)
        push = (Send("r2", site.Hit()),) if self.pushes and not self.pages else ()
        return node, (*effects, *receipt, *push)


@dataclass(frozen=True)
class _RepeatingDatabase(Database):
    """A database that resends its result until it is acknowledged."""

    is_repeating: bool = False

    def on_fetch(self, cache: str, page: str) -> Any:
        return self.on_timer("slice")

    def on_timer(self, name: Hashable) -> Any:
        return replace(self, is_repeating=True), (Send("cache", site.Row(PAGE)), site.timer(name, 1.0))

    def on_receipt(self, cache: str) -> Any:
        return replace(self, is_repeating=False), (CancelTimer("slice"),)


@dataclass(frozen=True)
class _TrustingReader(runs.PatientReader):  # type: ignore[misc]
    """A reader that asks only once."""

    def on_wait(self, cache: str) -> Any:
        return self, ()


@dataclass(frozen=True)
class _PromptedReader(runs.PatientReader):  # type: ignore[misc]
    """A reader that asks again whenever it is told to wait."""

    def on_wait(self, cache: str) -> Any:
        return self.on_timer("again")


def _is_in_flight(world: World, *kinds: type) -> bool:
    return any(isinstance(message, kinds) for *_, message in world.in_flight)


def _cache_can_be_filled(world: World) -> bool:
    """A cache that is fetching the score will retry, or its query is still in flight or being answered."""
    nodes: Any = world.nodes
    cache, database = nodes["cache"], nodes["database"]
    is_answering = getattr(database, "is_repeating", False)
    return not cache.holder or cache.resends or is_answering or _is_in_flight(world, site.Fetch, site.Row)


def _bob_can_be_served(world: World) -> bool:
    """Bob has the score, will retry, or can still expect a message that lets him make progress."""
    bob: Any = world.nodes["r2"]
    needs_nothing = bob.state == "served" or isinstance(bob, runs.StubbornReader)
    if isinstance(bob, _TrustingReader):
        is_owed = node_of("cache", world).holder
        return needs_nothing or bool(is_owed) or _is_in_flight(world, site.Get, site.Hit)
    return needs_nothing or _is_in_flight(world, site.Get, site.Wait, site.Hit)


_LOSSES: dict[str, Any] = {
    "messages": "multiset",
    "losses": _MOST_CALLS,
    "timers": {"cache": _MOST_CALLS - 1, "r2": 0, "database": 2},
    "eventually_possible": {},
    "always": {"the cache can be filled": _cache_can_be_filled, "Bob can be served": _bob_can_be_served},
}
"""Settings that make message loss permanent. Retries are bounded, so invariants are used to detect dead ends."""


class _Designed(Fetching):
    """Shows any of the designs."""

    triumph = "Pestering pays"
    when_stuck = "Nothing will ever bring Bob the score."

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        return [CHAIR] if name == "r2" and self.harm(world) else super().entries(name, world)

    def harm(self, world: World) -> str:
        if not _cache_can_be_filled(world):
            return "The phone never rings"
        return "" if _bob_can_be_served(world) else "Bob is the last to know"


_ASKS = Move("deliver r2>cache Get", "It has no score, so it says “Wait” and calls the reporter.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "repeat": {
        "script": (_ASKS, Move("lose cache>database Fetch", "The reporter has no idea that anybody wants the score.")),
        "why": "The reporter would have repeated any answer, but never heard the question. The only call was lost.",
        "last_word": "You guarded the way back, so I waited on the way there.",
    },
    "thrice": {
        "script": (
            _ASKS,
            Move("lose cache>database Fetch", "That’s one."),
            Move("timer cache resend", "The scoreboard calls again."),
            Move("lose cache>database Fetch", "That’s two."),
            Move("timer cache resend", "Third time lucky?"),
            Move("lose cache>database Fetch", "No."),
        ),
        "why": "All three calls were lost. The scoreboard then gave up, and nothing ever made it start again.",
        "last_word": "Thank you for telling me the number. I can count to three.",
    },
    "push": {
        "script": (
            _ASKS,
            Move("deliver cache>r2 Wait", "Bob relaxes. The scoreboard will let him know."),
            Move("deliver cache>database Fetch"),
            Move("deliver database>cache Row", "It posts the score, and sends Bob the news."),
            Move("lose cache>r2 Hit", "The scoreboard thinks that Bob knows."),
        ),
        "why": "The news was lost. To Bob, a lost message looks just like a slow one, so he kept waiting.",
        "last_word": "Don’t call us, we’ll call you. A classic.",
    },
    "prompt": {
        "script": (
            _ASKS,
            Move("deliver cache>r2 Wait", "That’s his cue, so he asks again."),
            Move("deliver r2>cache Get"),
            Move("lose cache>r2 Wait", "Without a “Wait”, Bob has no cue to ask again."),
        ),
        "why": "Bob retried only when he got a reply, so one lost reply silenced him for good.",
        "last_word": "He only speaks when he’s spoken to. Lovely manners.",
    },
    "none": {
        "so_far": "The scoreboard has told Bob to wait, and has called the reporter.",
        "script": (
            Move(_ASKS.key),
            Move("lose cache>r2 Wait", "The engineer starts with Bob’s reply."),
            Move("lose cache>database Fetch", "The call is lost too. Nothing is in flight."),
            Move("timer cache resend", "Ten seconds have passed, and the scoreboard is still blank."),
            Move("deliver cache>database Fetch"),
            Move("deliver database>cache Row"),
            Move("timer r2 again", "Bob has heard nothing, but his watch still works."),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Hit"),
        ),
        "why": (
            "Bob and the scoreboard each ask again after ten seconds, because the network can lose any message but "
            "can’t stop a clock. That time limit is called a timeout. It belongs on the side that’s waiting."
        ),
        "last_word": "Keep asking until you get an answer. My five-year-old does that.",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""

_READERS = {"prompt": _PromptedReader, "push": _TrustingReader, "poll": runs.StubbornReader}


def _draft(calling: str, waiting: str) -> Draft:
    nodes = {
        "r2": _READERS[waiting](),
        "cache": _Cache(resends=calling != "repeat", is_limited=calling == "thrice", pushes=waiting == "push"),
        "database": _RepeatingDatabase() if calling == "repeat" else Database(),
    }
    target = next((option for option in (calling, waiting) if option in _ENDINGS), "none")
    arguments = game(nodes, "r2", **({} if target == "none" else _LOSSES))
    return Draft(
        display=_Designed(), arguments=arguments, **{"so_far": "Bob has asked for the score.", **_ENDINGS[target]}
    )


BLUEPRINTS = {
    "a page for two": Blueprint(
        goal="Get Bob the score.",
        premise="Ann has gone home. The scoreboard tells Bob “Wait”, and calls the reporter. Any message may be lost.",
        decisions=(
            Decision(
                "calling",
                "How does the score reach the scoreboard?",
                (
                    Option("repeat", "The reporter repeats the answer", "The one who knows keeps talking.", "check"),
                    Option("retry", "The scoreboard keeps calling", "It redials every ten seconds.", "phone"),
                    Option("thrice", "The scoreboard tries three calls", "Any more would be rude.", "ban"),
                ),
            ),
            Decision(
                "waiting",
                "How does the score reach Bob?",
                (
                    Option("prompt", "Bob asks after every “Wait”", "He never wastes a second.", "bolt"),
                    Option("push", "The scoreboard sends Bob the news", "He needs to ask only once.", "send"),
                    Option("poll", "Bob asks every ten seconds", "He may get the score a little late.", "timer"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
