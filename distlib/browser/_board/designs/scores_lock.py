"""The lock's blueprint: how the holder recovers from a lost call, and how two calls that cross avoid a deadlock."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.scores import PAGE, Reporter
from distlib.browser._board.changes.scores_redial import Checker, Holder, Ringing, Waiter, has_no_deadlock, is_in_flight
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.scores_nodes import site
from distlib.browser._board.displays.scores_story import SCORE, node_of
from distlib.node import CancelTimer, Message, Send, World

_MOST_CALLS = 3


@dataclass(frozen=True)
class _Warning(Message):
    """The holder's request that the cache start no more checks."""


class _WarningHolder(Holder):
    """A holder that sends a warning before it calls the cache."""

    def dial(self) -> Any:
        node, effects = super().dial()
        return node, (Send("cache", _Warning()), *effects) if self.state == "posting" else effects


class _WarnedChecker(Checker):
    """A cache that cancels its next check when it is warned."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Warning):
            return self, (CancelTimer("check"),)
        return super().on_message(source, message)


class _YieldingChecker(Checker):
    """A cache that abandons its check when a post arrives."""

    def on_message(self, source: str, message: Any) -> Any:
        return self.post() if isinstance(message, site.Fill) else super().on_message(source, message)


@dataclass(frozen=True)
class _RepeatingReporter(Reporter):
    """A database that resends its answer periodically."""

    caller: str = ""

    def on_fetch(self, reader: str, page: str) -> Any:
        return replace(self, caller=reader).on_timer("repeat")

    def on_timer(self, name: Hashable) -> Any:
        return self, (Send(self.caller, site.Row(PAGE)), site.timer(name, 1.0))


def _calls_can_be_answered(world: World) -> bool:
    """A holder that is calling the database will retry, or its query is still in flight or being answered."""
    ann = node_of("r1", world)
    is_repeating = bool(getattr(node_of("database", world), "caller", ""))
    return ann.state != "calling" or ann.redials != 0 or is_repeating or is_in_flight(world, site.Fetch, site.Row)


def _is_posted(world: World) -> bool:
    """The cache has stored the score."""
    return bool(node_of("cache", world).pages)


_ALL_FAULTS: dict[str, Any] = {
    "always": {"no deadlock": has_no_deadlock},
    "eventually_possible": {"nobody waits": _is_posted},
}
"""The claims that a design must meet on the first round's network."""
_LOSSES: dict[str, Any] = {
    "messages": "multiset",
    "losses": _MOST_CALLS,
    "timers": {"r1": _MOST_CALLS - 1, "cache": 1, "database": 0},
    "eventually_possible": {},
    "always": {"calls can be answered": _calls_can_be_answered},
}
"""Settings that make message loss permanent. Retries are bounded, so an invariant is used to detect dead ends."""
_NO_LOSSES: dict[str, Any] = {
    **_LOSSES,
    "losses": 0,
    "timers": {"r1": 0, "cache": 1, "database": 0},
    "always": _ALL_FAULTS["always"],
}


class _Designed(Ringing):
    """Shows any of the designs."""

    triumph = "Pestering pays"
    timers: ClassVar = {**Ringing.timers, "repeat": "Repeat the answer"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return self.timer(name, timer)

    def message(self, message: Any) -> Label:
        return Label("Don’t ring me", symbol="ban") if isinstance(message, _Warning) else super().message(message)

    def explain(self, step: Happening) -> str:
        return ""  # the scripts have their own notes

    def stake(self, world: World) -> Stake:
        if not _calls_can_be_answered(world):
            return Stake("Ann is waiting for an answer that will never come.", "bad")
        return Stake("The score is up.") if _is_posted(world) else super().stake(world)

    def harm(self, world: World) -> str:
        return super().harm(world) if _calls_can_be_answered(world) else "The phone never rings"


_LOSE, _REDIAL, _CHECK = "lose r1>database", "timer r1 redial", "timer cache check"
_CALL, _ANSWER = "deliver r1>database", "deliver database>r1"
_PING, _POST = "deliver cache>r1 Ping", "deliver r1>cache Fill"
_BOTH_WAIT = (Move(_PING, "Ann’s line is busy."), Move(_POST, "So is the scoreboard’s."))
_DIALLED, _ANSWERED = "Ann has dialled the reporter.", "The reporter has sent Ann the score."

_ENDINGS: dict[str, dict[str, Any]] = {
    "rare": {
        "so_far": _ANSWERED,
        "script": (
            Move(_CALL),
            Move(_ANSWER, "Ann rings the scoreboard, but the engineer delays her call."),
            Move(_CHECK, "An hour passes. Time for a check!"),
            *_BOTH_WAIT,
        ),
        "why": "Ann’s call was still in flight when the check began. A rarer deadlock is still a deadlock.",
        "last_word": "An hour? I brought sandwiches.",
    },
    "warn": {
        "so_far": _ANSWERED,
        "script": (
            Move(_CALL),
            Move(_ANSWER, "Ann sends her warning, and rings the scoreboard."),
            Move(_CHECK, "The warning is still in flight, so the scoreboard rings Ann."),
            Move("deliver r1>cache _Warning", "“Don’t ring me.” Too late!"),
            *_BOTH_WAIT,
        ),
        "why": "A warning can be delayed like any other message. The check began before it arrived.",
        "last_word": "I delivered your warning. Eventually.",
    },
    "repeat": {
        "so_far": _DIALLED,
        "script": (
            Move(_CHECK, "The scoreboard checks on Ann."),
            Move(_PING, "Her line is busy: she is ringing the reporter."),
            Move(_LOSE, "The engineer loses her call."),
        ),
        "why": "Ann’s only call was lost, so the reporter had no answer to repeat. Her turn never ends.",
        "last_word": "Your reporter can’t answer a phone that never rings.",
    },
    "thrice": {
        "so_far": _DIALLED,
        "script": (
            Move(_LOSE, "That’s one."),
            Move(_REDIAL, "Ann redials."),
            Move(_LOSE, "That’s two."),
            Move(_REDIAL, "Third time lucky?"),
            Move(_LOSE, "No."),
        ),
        "why": "The network can lose three calls in a row. Ann then stops dialling, and her turn never ends.",
        "last_word": "Thank you for telling me the number. I can count to three.",
    },
    "retry": {
        "so_far": _DIALLED,
        "script": (
            Move(_LOSE, "The engineer tries your old trick, and loses the call."),
            Move(_REDIAL, "Ann redials."),
            Move(_CALL, "The reporter picks up."),
            Move(_ANSWER, "Ann rings the scoreboard."),
            Move(_CHECK, "Now your other trick: the scoreboard rings Ann."),
            Move(_PING, "Ann’s line is busy."),
            Move(_POST, f"The scoreboard hangs up, and takes her call. Up goes {SCORE}!"),
        ),
        "why": (
            "Redialling makes up for lost calls, and the scoreboard gives way, so there’s no circular wait. Retry "
            "until you’re done, and when two sides can wait for each other, make one give way."
        ),
        "last_word": "Keep asking, and give way. My five-year-old does half of that.",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""

_REDIALS = {"repeat": 0, "retry": None, "thrice": _MOST_CALLS - 1}
_CHECKERS = {"rare": Checker, "warn": _WarnedChecker, "yield": _YieldingChecker}


def _draft(calling: str, crossing: str) -> Draft:
    nodes = {
        "r1": (_WarningHolder if crossing == "warn" else Holder)(_REDIALS[calling]),
        "r2": Waiter(),
        "cache": _CHECKERS[crossing](),
        "database": _RepeatingReporter() if calling == "repeat" else Reporter(),
    }
    target = calling if crossing == "yield" else crossing
    rules = _NO_LOSSES if crossing != "yield" else _ALL_FAULTS if calling == "retry" else _LOSSES
    return Draft(display=_Designed(), arguments={"nodes": nodes, **rules}, **_ENDINGS[target])


BLUEPRINTS = {
    "a page for two": Blueprint(
        goal="Get the score up.",
        premise="Round 2 dealt with Ann going home. Now she stays, but any message can be slow or lost.",
        decisions=(
            Decision(
                "calling",
                "What breaks the silence?",
                (
                    Option("repeat", "The reporter repeats every answer", "Ann needs to dial only once.", "person"),
                    Option("retry", "Ann redials until answered", "Her line stays busy all that time.", "phone"),
                    Option("thrice", "Ann dials three times", "Any more would pester the reporter.", "ban"),
                ),
                (
                    Panel("ann/happy mobile-phone", "Ann dials the reporter."),
                    Panel("ann/worried stopwatch", "Ten seconds pass. Not a sound."),
                    Panel("bob/suspicious soccer-ball", "The crowd roars. Bob would love to know why."),
                ),
            ),
            Decision(
                "crossing",
                "What prevents the deadlock?",
                (
                    Option("warn", "Ann first sends “Don’t ring me”", "After that, no check may start.", "send"),
                    Option("rare", "Check only once an hour", "Posting a score takes just a second.", "timer"),
                    Option("yield", "Let a caller interrupt a check", "The scoreboard gives way.", "cross"),
                ),
                (
                    Panel("ann/happy mobile-phone", "Ann has the score, and is about to phone it in."),
                    Panel("@cache stopwatch", "The scoreboard is about to check on her."),
                    Panel("telephone spider-web", "Last time, neither of them ever picked up."),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_posted,
    )
}
