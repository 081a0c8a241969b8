"""The lease's blueprint: when a lease's timer starts, and which scores the cache stores."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from distlib.browser._board.changes.scores_lease import NEW, OLD, Cache, Database, Live, Reader, after_a_goal
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening
from distlib.browser._board.displays.scores_nodes import runs, site
from distlib.browser._board.displays.scores_story import Scores, has_ann_walked_off
from distlib.node import CancelTimer, World


class _TidyReader(Reader):
    """A reader that cancels its timers once it has been served, which keeps the search small."""

    def on_message(self, source: str, message: Any) -> Any:
        node, effects = super().on_message(source, message)
        return node, (*effects, CancelTimer("patience"), CancelTimer("again")) if node.state != self.state else effects


class _Ann(_TidyReader):
    """A reader that may leave while it waits."""

    def on_timer(self, name: str) -> Any:
        if name == "patience":
            return replace(self, state="gone") if self.state == "waiting" else self, ()
        node, effects = super().on_timer(name)
        return node, (*effects, site.timer("patience", 1.0))


class _Bob(_TidyReader, runs.StubbornReader):  # type: ignore[misc]
    """A reader that also retries on a timer, and never leaves."""


class _Designed(Live):
    """Shows any of the designs."""

    triumph = "Bob gets to cheer"

    def explain(self, step: Happening) -> str:
        return "Ann leaves for pizza." if step.subject == "patience" else super().explain(step)

    def outlook(self, world: World) -> str:
        return Scores.outlook(self, world)


class _Abandoned(_Designed):
    """Shows a lease whose timer never starts."""

    when_stuck = "Ann has left, and her ten seconds will never start."

    def harm(self, world: World) -> str:
        return "An endless pizza break" if ("cache", "r2", site.Wait()) in world.in_flight else ""


class _Unanswered(_Abandoned):
    """Shows a lease whose timer never starts because its holder's query is lost."""

    def is_conceded(self, world: World) -> bool:
        return has_ann_walked_off(world)


_SO_FAR = f"Ann fetched {OLD} under lease 1, and the engineer is holding it back. Then somebody scored!"
_GOAL = Move("deliver database>cache", "The scoreboard hears of the goal, and cancels lease 1.")
_RELOAD = tuple(map(Move, (_GOAL.key, "timer r1 come")))
_AFTER_RELOAD = "A goal has cancelled lease 1. Ann has asked for the new score."
_SECOND_LEASE = Move("deliver r1>cache Get", "The scoreboard sends Ann lease 2.")
_ANN_LEAVES = Move("timer r1 patience", "The engineer keeps Ann waiting until she leaves for pizza.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "score": {
        "script": (_GOAL, Move("deliver r1>cache _Fill", f"Nobody has posted a higher score, so up goes Ann’s {OLD}.")),
        "why": (
            f"Nobody had posted {NEW} yet, so Ann’s {OLD} looked fine to the scoreboard. You can’t tell that a score "
            "is stale just by looking at it."
        ),
        "last_word": "The best score so far! It was also the only one.",
    },
    "arrival": {
        "display": _Abandoned(),
        "so_far": _AFTER_RELOAD,
        "script": (*_RELOAD, _SECOND_LEASE, Move(_ANN_LEAVES.key, "The engineer delays it until Ann leaves.")),
        "why": (
            "Ann left before her lease arrived, so she never started the timer. Her lease will never expire, and Bob "
            "will never get a turn."
        ),
        "last_word": "You’ve reinvented the lock. I have the patent.",
    },
    "pickup": {
        "display": _Unanswered(),
        "so_far": _AFTER_RELOAD,
        "script": (
            *_RELOAD,
            _SECOND_LEASE,
            Move("deliver cache>r1 _Grant", "Ann dials. The reporter will start the timer when the phone rings."),
            Move("lose r1>database", "The reporter’s phone never rings."),
            _ANN_LEAVES,
        ),
        "why": (
            "Ann’s call was lost, so the reporter never started the timer. Her lease will never expire, and Bob will "
            "never get a turn."
        ),
        "last_word": "She still has all ten seconds. You can’t say fairer than that.",
    },
    "sending": {
        "so_far": f"A goal has cancelled lease 1, but Ann’s {OLD} is still in flight. She has been sent lease 2.",
        "script": (
            *_RELOAD,
            Move("timer r2 come"),
            Move(_SECOND_LEASE.key),
            Move(
                "deliver r1>cache _Fill", "Your old trick! But the post says “lease 1”, which was cancelled. Refused!"
            ),
            _ANN_LEAVES,
            Move("timer cache", "Ann never got lease 2, but the scoreboard’s timer ends it anyway."),
            Move("deliver r2>cache Get", "Bob gets lease 3."),
            Move("deliver cache>r2"),
            Move("deliver r2>database"),
            Move("deliver database>r2", f"{NEW}! Bob has the right score."),
            Move("deliver r2>cache _Fill", f"No goal has cancelled lease 3, so the scoreboard posts {NEW}."),
        ),
        "why": (
            "The scoreboard’s own timer stops a missing fan from blocking Bob. Checking the lease’s number, called a "
            "fencing token, stops round 3’s stale score."
        ),
        "last_word": "Checking tickets at the door. At a football ground! Who’d have thought?",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""


def _draft(starts: str, checks: str) -> Draft:
    ending = {"display": _Designed(), "so_far": _SO_FAR, **_ENDINGS[starts if checks == "goal" else checks]}
    ann, bob = (kind(starts_clock=starts == "arrival") for kind in (_Ann, _Bob))
    cache, database = Cache(checks, starts_clock=starts == "sending"), Database(starts_clock=starts == "pickup")
    return Draft(arguments=after_a_goal(ann, bob, cache, database), **ending)


BLUEPRINTS = {
    "a page for two, for a while": Blueprint(
        goal="Get Bob the score, and never let an old score stick.",
        premise=(
            "Calls may still overlap: that’s the price of never locking Bob out. Fans may leave, messages get lost, "
            "and a goal cancels the lease."
        ),
        decisions=(
            Decision(
                "starts",
                "Who starts a lease’s ten-second timer?",
                (
                    Option("arrival", "The fan starts the timer", "It starts when the fan gets the lease.", "timer"),
                    Option("sending", "The scoreboard starts the timer", "It starts when the lease is sent.", "send"),
                    Option("pickup", "The reporter starts the timer", "It starts when the phone rings.", "phone"),
                ),
            ),
            Decision(
                "checks",
                "How does the scoreboard spot an old score?",
                (
                    Option("score", "Check the number of goals", f"Once it has shown {NEW}, it refuses {OLD}.", "star"),
                    Option(
                        "goal",
                        "Check the lease’s number",
                        "It refuses posts from a cancelled lease, whoever sends them.",
                        "ticket",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
