"""The blueprint for the cache whose lock never expires: who fetches, when retries stop, and how Bob waits."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from distlib.browser._board.changes.scores import game
from distlib.browser._board.changes.scores_lock import (
    ONE_LOSS,
    AcknowledgingDatabase,
    Cache,
    Fetching,
    Napping,
    NappingReader,
    Resending,
    Retrying,
)
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.displays.scores_nodes import Fan, runs, site
from distlib.node import World


@dataclass(frozen=True)
class _Ann(Resending, Fan):
    """A reader that may leave."""


@dataclass(frozen=True)
class _AskingBob(Resending, runs.StubbornReader):  # type: ignore[misc]
    """A reader that keeps asking."""


@dataclass(frozen=True)
class _NappingBob(Resending, NappingReader):
    """A reader that sleeps until it is woken."""


class _Abandoned(Fetching):
    """Shows Ann leaving with the lock."""

    def harm(self, world: World) -> str:
        return "Bob is locked out" if ("cache", "r2", site.Wait()) in world.in_flight else ""


class _Served(Fetching):
    """Shows the design that gets Bob the score."""

    triumph = "One call feeds the crowd"


_ANN_ASKS = (Move("deliver r1>cache Get"), Move("deliver cache>r1 Wait"))
_BOB_ASKS = (Move("deliver r2>cache Get"), Move("deliver cache>r2 Wait"))

_ENDINGS: dict[str, dict[str, Any]] = {
    "fan": {
        "display": _Abandoned(),
        "so_far": "Both fans have asked the blank scoreboard for the score.",
        "script": (
            Move("deliver r1>cache Get", "Ann is first, so the scoreboard sends her the lock."),
            Move("timer r1 patience", "The engineer holds back the lock until Ann leaves for pizza."),
        ),
        "why": "Ann left before calling, so there was nothing to retry. The scoreboard is still waiting for her.",
        "last_word": "I learned that one from you. I even ordered her the pizza.",
    },
    "nap": {
        "display": Napping(),
        "so_far": "The scoreboard has called the reporter for Ann. Bob’s request is in flight.",
        "script": (
            *_ANN_ASKS,
            Move("deliver cache>database Fetch"),
            Move("deliver r2>cache Get", "The scoreboard sends Bob “Wait”, but the engineer delays it."),
            Move("timer database slice"),
            Move("deliver database>cache Row"),
            Move("deliver cache>r2 _WakeUp"),
        ),
        "why": "“Wake up!” overtook “Wait”, so Bob fell asleep after his only wake-up call.",
        "last_word": "Shh. He looks so peaceful.",
    },
    "receipt": {
        "display": Retrying(),
        "so_far": "Both fans are waiting, and the scoreboard has called the reporter.",
        "script": (
            *_ANN_ASKS,
            *_BOB_ASKS,
            Move("deliver cache>database Fetch", "The call arrives safely, and the reporter says “Got it”."),
            Move("deliver database>cache"),
            Move("timer database slice"),
            Move("lose database>cache Row", "The engineer drops the answer instead of the call."),
        ),
        "why": "“Got it” proved that the call had arrived, so the retries stopped. Then the answer was lost.",
        "last_word": "You guarded the way there, so I waited on the way back.",
    },
    "none": {
        "display": _Served(),
        "so_far": "Both fans are waiting. The scoreboard has called the reporter, and the answer is in flight.",
        "script": (
            *_ANN_ASKS,
            *_BOB_ASKS,
            Move("deliver cache>database Fetch"),
            Move("timer database slice"),
            Move("timer r1 patience", "Your old trick: Ann leaves for pizza. This time, nothing depends on her."),
            Move("lose database>cache Row", "The engineer gets desperate and drops the answer."),
            Move("timer cache resend", "The scoreboard still has no score, so it retries."),
            Move("deliver cache>database Fetch", "The reporter picks up again."),
            Move("timer database slice", "The reporter answers again."),
            Move("deliver database>cache Row"),
            Move("timer r2 again", "Bob needs no wake-up call, because he keeps asking."),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Hit", "2–1! Bob has the score, and Ann has her pizza."),
        ),
        "why": (
            "The scoreboard never goes out for pizza. Both it and Bob retry until they have the score. Sharing one "
            "call among all the fans is called request coalescing."
        ),
        "last_word": "Keep asking until you get an answer. My five-year-old does that.",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""

_RULES: dict[str, dict[str, Any]] = {
    "nap": {"messages": "multiset", "timers": {"cache": 1}},
    "receipt": ONE_LOSS,
}
"""The default network can deliver a lost or used message after all. These attacks need one that doesn't."""


def _draft(fetcher: str, until: str, waiting: str) -> Draft:
    nodes = {
        "r1": _Ann(),
        "r2": _NappingBob() if waiting == "nap" else _AskingBob(),
        "cache": Cache(fetches=fetcher == "cache", wakes=waiting == "nap"),
        "database": (AcknowledgingDatabase if until == "receipt" else site.Database)(slices=1),
    }
    target = next((option for option in (fetcher, waiting, until) if option in _ENDINGS), "none")
    return Draft(arguments=game(nodes, "r1", "r2", **_RULES.get(target, {})), **_ENDINGS[target])


BLUEPRINTS = {
    "a page for two": Blueprint(
        goal="Make sure that Bob gets the score.",
        premise="Ann may leave, and messages may be late or lost.",
        decisions=(
            Decision(
                "fetcher",
                "Who fetches the score?",
                (
                    Option("fan", "The first fan fetches", "That fan gets the lock, and the others wait.", "person"),
                    Option("cache", "The scoreboard fetches", "It makes the call itself, and every fan waits.", "bolt"),
                ),
            ),
            Decision(
                "until",
                "How long is the call retried?",
                (
                    Option(
                        "result",
                        "Retry until the answer arrives",
                        "Even if the reporter has already picked up.",
                        "send",
                    ),
                    Option("receipt", "Retry until “Got it”", "There’s no need to nag a busy reporter.", "check"),
                ),
            ),
            Decision(
                "waiting",
                "What does Bob do when told to wait?",
                (
                    Option("nap", "Bob naps", "The scoreboard wakes him when the score is in.", "bed"),
                    Option("ask", "Bob keeps asking", "He pesters the scoreboard until it has the score.", "timer"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
