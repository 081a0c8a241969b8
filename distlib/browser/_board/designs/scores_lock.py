"""The blueprint for a cache that fetches the score itself: how the cache and Bob each recover from a lost message."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.scores import PAGE, game
from distlib.browser._board.changes.scores_lock import QUERY, Cache, Fetching, Receipt
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry
from distlib.browser._board.displays.scores_nodes import runs, site
from distlib.node import CancelTimer, Send, World


@dataclass(frozen=True)
class _Cache(Cache):
    """A cache that may send its query twice, acknowledge the result, or push the score to a waiting reader."""

    calling: str = "retry"
    pushes: bool = False

    def query(self) -> tuple[Any, ...]:
        return {"retry": super().query(), "twice": (QUERY, QUERY), "repeat": (QUERY,)}[self.calling]

    def on_row(self, database: str, page: str) -> Any:
        node, effects = super().on_row(database, page)
        receipt = (Send(database, Receipt()),) if self.calling == "repeat" else ()
        score = (Send("r2", site.Hit()),) if self.pushes and self.holder else ()
        return node, (*effects, *receipt, *score)


@dataclass(frozen=True)
class _RepeatingDatabase(site.Database):  # type: ignore[misc]
    """A database that resends its result until it is acknowledged."""

    running: tuple[Any, ...] = ()
    is_repeating: bool = False

    def on_timer(self, name: str) -> Any:
        return replace(self, running=(), is_repeating=True), (Send("cache", site.Row(PAGE)), site.timer(name, 1.0))

    def on_receipt(self, cache: str) -> Any:
        return replace(self, is_repeating=False), (CancelTimer("slice"),)


@dataclass(frozen=True)
class _PassiveReader(runs.PatientReader):  # type: ignore[misc]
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
    is_answering = bool(database.running) or getattr(database, "is_repeating", False)
    return not cache.holder or cache.calling == "retry" or is_answering or _is_in_flight(world, site.Fetch, site.Row)


def _bob_can_be_served(world: World) -> bool:
    """Bob has the score, will retry, or can still expect a message that lets him make progress."""
    nodes: Any = world.nodes
    bob, cache = nodes["r2"], nodes["cache"]
    is_due = _is_in_flight(world, site.Wait) if isinstance(bob, _PromptedReader) else bool(cache.holder)
    needs_nothing = bob.state == "served" or isinstance(bob, runs.StubbornReader)
    return needs_nothing or is_due or _is_in_flight(world, site.Get, site.Hit)


_LOSSES: dict[str, Any] = {
    "messages": "multiset",
    "losses": 2,
    "timers": {"cache": 0, "r2": 0, "database": 2},
    "eventually_possible": {},
    "always": {"the cache can be filled": _cache_can_be_filled, "Bob can be served": _bob_can_be_served},
}
"""Settings that make message loss permanent. Retries are bounded, so invariants are used to detect dead ends."""


class _Designed(Fetching):
    """Shows any of the designs."""

    triumph = "Pestering pays"
    when_stuck = "Nothing will ever bring Bob the score."

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "r2" and self.harm(world):
            return [Entry("Growing a long beard", shade=1, symbol="bench")]
        return super().entries(name, world)

    def harm(self, world: World) -> str:
        if not _cache_can_be_filled(world):
            return "The phone never rings"
        return "" if _bob_can_be_served(world) else "Bob is the last to know"


_ASKS = Move("deliver r2>cache Get", "It has no score, so it says “Wait” and calls the reporter.")
_ANSWERED = (Move("deliver cache>database Fetch"), Move("timer database slice"))

_ENDINGS: dict[str, dict[str, Any]] = {
    "twice": {
        "script": (
            Move(_ASKS.key, "It has no score, so it says “Wait” and calls the reporter twice."),
            Move("lose cache>database Fetch", "What luck that there’s a spare!"),
            Move("lose cache>database Fetch", "That was the spare."),
        ),
        "why": "A network that can lose one call can lose two. No fixed number of spares is enough.",
        "last_word": "Do try three. I have all afternoon.",
    },
    "repeat": {
        "script": (_ASKS, Move("lose cache>database Fetch", "The reporter has no idea that anybody wants the score.")),
        "why": "The reporter would have repeated any answer, but never heard the question. The only call was lost.",
        "last_word": "You guarded the way back, so I waited on the way there.",
    },
    "push": {
        "script": (
            _ASKS,
            Move("deliver cache>r2 Wait", "Bob sits back, because the score will be sent to him."),
            *_ANSWERED,
            Move("deliver database>cache Row", "It posts the score, and sends it to Bob."),
            Move("lose cache>r2 Hit", "The scoreboard thinks Bob knows. Bob thinks there’s no news."),
        ),
        "why": "The scoreboard sent the score once, and couldn’t tell that it was lost. Bob never asked again.",
        "last_word": "It’s 2–1, by the way. I read his post.",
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
            *_ANSWERED,
            Move("deliver database>cache Row"),
            Move("timer r2 again", "Bob has heard nothing, but his watch still works."),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Hit"),
        ),
        "why": (
            "Any message can be lost, but the network can’t stop a clock. Bob and the scoreboard each ask again if "
            "the score hasn’t come in ten seconds. That time limit is called a timeout, and asking again is a retry."
        ),
        "last_word": "Keep asking until you get an answer. My five-year-old does that.",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""

_READERS = {"push": _PassiveReader, "prompt": _PromptedReader, "poll": runs.StubbornReader}


def _draft(calling: str, waiting: str) -> Draft:
    nodes = {
        "r2": _READERS[waiting](),
        "cache": _Cache(calling=calling, pushes=waiting == "push"),
        "database": (_RepeatingDatabase if calling == "repeat" else site.Database)(slices=1),
    }
    target = next((option for option in (calling, waiting) if option in _ENDINGS), "none")
    arguments = game(nodes, "r2", **({} if target == "none" else _LOSSES))
    return Draft(
        display=_Designed(), arguments=arguments, **{"so_far": "Bob has asked for the score.", **_ENDINGS[target]}
    )


BLUEPRINTS = {
    "a page for two": Blueprint(
        goal="Get Bob the score.",
        premise="By default, the scoreboard calls the reporter just once. Any message may be lost.",
        decisions=(
            Decision(
                "calling",
                "How does the score reach the scoreboard?",
                (
                    Option(
                        "repeat",
                        "Repeat the answer",
                        "The reporter resends it until it is confirmed.",
                        "check",
                    ),
                    Option("retry", "Call every ten seconds", "The scoreboard stops once it has the score.", "phone"),
                    Option("twice", "Make a spare call", "If a call or an answer is lost, there’s another.", "send"),
                ),
            ),
            Decision(
                "waiting",
                "How does the score reach Bob?",
                (
                    Option("push", "Send Bob the score", "The scoreboard sends it the moment it arrives.", "bolt"),
                    Option(
                        "prompt", "Bob asks after each “Wait”", "He asks again as soon as he is turned away.", "person"
                    ),
                    Option("poll", "Bob checks every ten seconds", "He may get the score a little late.", "timer"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
