"""The lease's blueprint: what happens to a slow holder, and which scores the cache stores."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from distlib.browser._board.changes.scores_lease import NEW, OLD, Cache, Live, Reader, after_a_goal
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening
from distlib.browser._board.displays.scores_nodes import runs, site
from distlib.browser._board.displays.scores_story import FANS, Scores
from distlib.node import World


class _Ann(Reader):
    """A reader that may leave while it waits."""

    def on_timer(self, name: str) -> Any:
        if name == "patience":
            return replace(self, state="gone") if self.state == "waiting" else self, ()
        node, effects = super().on_timer(name)
        return node, (*effects, site.timer("patience", 1.0))


class _Bob(Reader, runs.StubbornReader):  # type: ignore[misc]
    """A reader that also retries on a timer, and never leaves."""


class _Designed(Live):
    """Shows any of the designs."""

    triumph = "Bob gets to cheer"

    def explain(self, step: Happening) -> str:
        return "Ann leaves for pizza." if step.subject == "patience" else super().explain(step)

    def outlook(self, world: World) -> str:
        return Scores.outlook(self, world)


class _Abandoned(_Designed):
    """Shows a lease that never expires."""

    when_stuck = "Ann has left with a lease that never expires."

    def harm(self, world: World) -> str:
        return "An endless pizza break" if ("cache", "r2", site.Wait()) in world.in_flight else ""


class _SentOff(_Designed):
    """Shows bans. The old score can't save Bob, because the cache refuses it."""

    def harm(self, world: World) -> str:
        database: Any = world.nodes["database"]
        return "Everybody is sent off" if database.banned == FANS.keys() else ""


_SO_FAR = f"Ann fetched {OLD} under lease 1, and the engineer is holding it back. Then somebody scored!"
_CANCELLATION = Move("deliver database>cache", "The scoreboard hears of the goal, and cancels lease 1.")
_RELOAD = (Move("timer r1 come", "Ann checks the score again."), Move("deliver r1>cache Get", "Ann gets lease 2."))
_ANN_LEAVES = Move("timer r1 patience", "The engineer keeps Ann waiting until she leaves for pizza.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "nothing": {
        "script": (
            _CANCELLATION,
            Move("deliver r1>cache _Fill", f"The engineer releases Ann’s {OLD}, and the scoreboard posts it."),
        ),
        "why": "Ann’s score arrived last, but it was fetched before the goal. The latest to arrive isn’t the newest.",
        "last_word": "Hot off the network! I only kept it in a drawer for a bit.",
    },
    "name": {
        "script": (_CANCELLATION, *_RELOAD, Move("deliver r1>cache _Fill")),
        "why": "Ann held both leases, so her name couldn’t tell the scoreboard which lease the score came from.",
        "last_word": "That was my design. I could have told you.",
    },
    "wait": {
        "display": _Abandoned(),
        "script": (_CANCELLATION, *_RELOAD, _ANN_LEAVES),
        "why": "Ann left, and the scoreboard kept waiting for her. A lease that never expires is just a lock.",
        "last_word": "You’ve reinvented the lock. I have the patent.",
    },
    "ban": {
        "display": _SentOff(),
        "script": (
            Move("timer cache", "The engineer waits until lease 1 expires, and Ann gets the blame."),
            Move("deliver cache>database"),
            Move("timer r2 come"),
            Move("deliver r2>cache Get", "Bob gets lease 2, and the engineer holds back the news."),
            Move("timer cache", "Time’s up, so Bob gets the blame too."),
        ),
        "why": "The network was slow, but the fans took the blame. Now no fan is allowed to fetch the score.",
        "last_word": "I learned that one from you.",
    },
    "expire": {
        "so_far": f"A goal cancelled lease 1, but Ann’s stale {OLD} is still in flight. She now has lease 2.",
        "script": (
            Move(_CANCELLATION.key),
            Move("timer r2 come"),
            *(Move(move.key) for move in _RELOAD),
            Move(
                "deliver r1>cache _Fill", "Your old trick! But this score says lease 1, so the scoreboard refuses it."
            ),
            _ANN_LEAVES,
            Move("timer cache", "Lease 2 expires, so Bob needn’t wait for her."),
            Move("deliver r2>cache Get", "Bob gets lease 3."),
            Move("deliver cache>r2"),
            Move("deliver r2>database"),
            Move("deliver database>r2", f"{NEW}! Bob has the right score."),
            Move("deliver r2>cache _Fill", f"This score comes from the current lease, so the scoreboard posts {NEW}."),
        ),
        "why": (
            "Expiry stops a missing fan from blocking the rest, and the lease’s number shuts out old scores. Such a "
            "number is called a fencing token. The catch: a slow fan can still cost the reporter an extra call."
        ),
        "last_word": "Checking tickets at the door. At a football ground! Who’d have thought?",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""


def _draft(if_slow: str, checks: str) -> Draft:
    ending = {"display": _Designed(), "so_far": _SO_FAR, **_ENDINGS[if_slow if checks == "number" else checks]}
    return Draft(arguments=after_a_goal(_Ann(), _Bob(), Cache(if_slow, checks)), **ending)


BLUEPRINTS = {
    "a page for two, for a while": Blueprint(
        goal="Get Bob the score, and never let an old score stick.",
        premise="Fans may leave, and messages may be late. A goal still cancels the lease.",
        decisions=(
            Decision(
                "if_slow",
                "What if the fan with the lease is slow?",
                (
                    Option("wait", "Keep waiting", "The fan gets as much time as it takes.", "pause"),
                    Option(
                        "expire", "Expire the lease", "Any fan may ask for the next lease, even the slow one.", "timer"
                    ),
                    Option("ban", "Expire it and ban the fan", "The next lease goes to a quicker fan.", "ban"),
                ),
            ),
            Decision(
                "checks",
                "Which score does the scoreboard post?",
                (
                    Option("nothing", "Post the latest to arrive", "Each score replaces the one before it.", "bolt"),
                    Option("name", "Check the fan’s name", "The sender must hold the current lease.", "person"),
                    Option("number", "Check the lease number", "The score must come from the current lease.", "ticket"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
