"""The blueprint for two fans who share two locks: how they avoid a deadlock, and how they recover from a lost call."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.scores import PAGE
from distlib.browser._board.changes.scores_ladder import THINGS, Acquire, Borrowing, Grant, Lender, Release
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.scores_nodes import site
from distlib.browser._board.displays.scores_story import FANS, SCORE, Scores, node_of
from distlib.node import CancelTimer, Node, Send, World

_MOST_CALLS = 3
_LENDERS = {thing: lender for lender, thing in THINGS.items()}
_RELEASES = tuple(Send(lender, Release(thing)) for lender, thing in THINGS.items())


@dataclass(frozen=True)
class _Reader(Node[Any, Any]):
    """A reader that acquires both locks, queries the database, and releases the locks once it has the answer."""

    first: str  # the lock that it acquires first, or "" if it asks for both simultaneously
    redials: int | None  # how many retries it has left, or None if it retries every message without limit
    is_late: bool = False
    state: str = "waiting"  # then "calling" and "served"
    holds: str = ""

    def on_start(self, saved: Any) -> Any:
        return (self, (site.timer("come", 1.0),)) if self.is_late else self.on_timer("come")

    def on_timer(self, name: Hashable) -> Any:
        if self.state == "calling":
            return replace(self, redials=self.redials and self.redials - 1).call()
        timeout = (site.timer("resend", 1.0),) if self.redials is None else ()
        if self.state == "served":
            return self, (*_RELEASES, *timeout)  # a release isn't acknowledged, so it is repeated indefinitely
        wanted = (thing for thing in _LENDERS if (thing != self.holds if self.holds else self.first in (thing, "")))
        return self, (*(Send(_LENDERS[thing], Acquire(thing)) for thing in wanted), *timeout)

    def on_message(self, source: str, message: Any) -> Any:
        match message:
            case Grant(thing=thing) if self.state == "waiting" and not self.holds:
                rest = (Send(_LENDERS[other], Acquire(other)) for other in _LENDERS if other != thing)
                return replace(self, holds=thing), tuple(rest) if self.first else ()
            case Grant(thing=thing) if self.state == "waiting" and thing != self.holds:
                return replace(self, state="calling", holds="ladder").call()
            case site.Row() if self.state == "calling":
                stop = () if self.redials is None else (CancelTimer("resend"),)
                return replace(self, state="served", holds=""), (*stop, *_RELEASES)
        return self, ()

    def call(self) -> Any:
        """Query the database, and set a timeout if any retries are left."""
        timeout = () if self.redials == 0 else (site.timer("resend", 1.0),)
        return self, (Send("database", site.Fetch(PAGE)), *timeout)


@dataclass(frozen=True)
class _Server(Lender):
    """A lender that repeats a grant if asked again, and answers queries. It may resend its answer until a release."""

    repeats: bool = False
    caller: str = ""  # the reader to which it is resending
    finished: frozenset[str] = frozenset()

    def on_timer(self, name: Hashable) -> Any:
        return self, (Send(self.caller, site.Row(PAGE)), site.timer(name, 1.0)) if self.caller else ()

    def on_message(self, source: str, message: Any) -> Any:
        if source in self.finished:
            return self, ()
        if isinstance(message, Acquire) and source in self.queue:
            return self, (Send(source, Grant(message.thing)),) if source == self.queue[0] else ()
        if isinstance(message, site.Fetch) and self.repeats:
            return replace(self, caller=source).on_timer("slice")
        if isinstance(message, site.Fetch):
            return self, (Send(source, site.Row(PAGE)),)
        node, effects = super().on_message(source, message)
        is_release = isinstance(message, Release)
        return replace(node, caller="", finished=self.finished | {source}) if is_release else node, effects


def _has_no_deadlock(world: World) -> bool:
    """The readers don't each hold one lock while queuing for the other."""
    is_each_holding = all(node_of(name, world).holds for name in FANS)
    return not (is_each_holding and all(len(node_of(name, world).queue) == len(FANS) for name in THINGS))


def _calls_can_be_answered(world: World) -> bool:
    """A reader that is calling will retry, or its query is still in flight or being answered."""
    has_stopped = any(node_of(name, world).state == "calling" and node_of(name, world).redials == 0 for name in FANS)
    is_in_flight = any(isinstance(message, site.Fetch | site.Row) for *_, message in world.in_flight)
    return not has_stopped or is_in_flight or bool(node_of("database", world).caller)


_ALL_FAULTS: dict[str, Any] = {
    "always": {"no deadlock": _has_no_deadlock},
    "eventually_possible": {"nobody waits": lambda world: all(node_of(name, world).state == "served" for name in FANS)},
}
"""The claims that a design must meet on the first round's network."""
_LOSSES: dict[str, Any] = {
    "messages": "multiset",
    "losses": _MOST_CALLS,
    "timers": {"r1": 0, "r2": _MOST_CALLS - 1, "database": 0},
    "eventually_possible": {},
    "always": {"calls can be answered": _calls_can_be_answered},
}
"""Settings that make message loss permanent. Retries are bounded, so an invariant is used to detect dead ends."""
_NO_LOSSES: dict[str, Any] = {**_LOSSES, "losses": 0, "always": _ALL_FAULTS["always"]}


class _Designed(Borrowing):
    """Shows any of the designs."""

    triumph = "Pestering pays"
    timers: ClassVar = {**Scores.timers, "come": "Wait 10 seconds", "resend": "Call again"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        if name in FANS and node_of(name, world).state == "calling":
            return Label("waits forever", "bad") if self.harm(world) else Label("has both", "wait")
        if name == "r1" and node_of("r2", world).state == "served":
            return Label("her turn now", "good")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name in FANS and node_of(name, world).state == "calling":
            return [Entry("Calling the reporter", shade=[*FANS].index(name), symbol="phone")]
        if name == "r1" and not node_of(name, world).holds and node_of("cache", world).queue[1:] == (name,):
            return [Entry("Next in line", symbol="bench")]
        if name == "r1" and node_of(name, world).holds and node_of("r2", world).state == "served":
            return [Entry("Got the phone!", symbol="phone")]
        return super().entries(name, world)

    def message(self, message: Any) -> Label:
        is_call = isinstance(message, site.Fetch | site.Row)
        return Scores.message(self, message) if is_call else super().message(message)

    def explain(self, step: Happening) -> str:
        is_loan = isinstance(step.subject, Acquire | Grant | Release)
        return super().explain(step) if is_loan and not step.is_ignored else ""

    def stake(self, world: World) -> Stake:
        if not _calls_can_be_answered(world):
            return Stake("Bob is waiting for an answer that will never come.", "bad")
        if node_of("r2", world).state == "served":
            return Stake("The score is up, and it’s Ann’s turn.")
        return (
            Stake("Bob needs an answer.", "wait") if node_of("r2", world).state == "calling" else super().stake(world)
        )

    def harm(self, world: World) -> str:
        return super().harm(world) if _calls_can_be_answered(world) else "The phone never rings"


_BOB_BORROWS = tuple(map(Move, ("deliver r2>cache", "deliver cache>r2", "deliver r2>database")))
_BOB_CALLS = (*_BOB_BORROWS, Move("deliver r1>cache"), Move("deliver database>r2"))
_LOSE, _REDIAL = "lose r2>database Fetch", "timer r2 resend"
_CALLING = "No deadlock: Bob got both things while Ann queued for the phone. He is calling the reporter."

_ENDINGS: dict[str, dict[str, Any]] = {
    "head start": {
        "so_far": "Ann has asked for both things. Bob is counting to ten.",
        "script": (
            Move("deliver r1>cache", "Ann gets the phone, but the engineer delays her request for the ladder."),
            Move("deliver cache>r1"),
            Move("timer r2 come", "Ten! Bob asks for both things."),
            *map(Move, ("deliver r2>database", "deliver database>r2", "deliver r2>cache", "deliver r1>database")),
        ),
        "why": (
            "A request can take longer than any head start. Ann’s ladder request was slow, so she got the phone, "
            "Bob got the ladder, and they deadlocked."
        ),
        "last_word": "Ten seconds? I can sit on an envelope for eleven.",
    },
    "opposite": {
        "so_far": "Ann has asked for the phone, and Bob for the ladder.",
        "script": (
            Move("deliver r1>cache", "No queue! The phone goes to Ann."),
            *map(Move, ("deliver r2>database", "deliver cache>r1", "deliver database>r2")),
            *map(Move, ("deliver r1>database", "deliver r2>cache")),
        ),
        "why": "Ann got the phone and Bob got the ladder. Each then waited for the other, which is a deadlock.",
        "last_word": "I didn’t even have to delay anything.",
    },
    "repeat": {
        "so_far": _CALLING,
        "script": (*_BOB_CALLS[:-1], Move("deliver database>r2", "Bob dials."), Move(_LOSE, "Nothing rings.")),
        "why": "Bob’s only call was lost, so the reporter had no answer to repeat. Bob keeps the phone forever.",
        "last_word": "Your reporter can’t answer a phone that never rings.",
    },
    "thrice": {
        "so_far": _CALLING,
        "script": (
            *_BOB_CALLS,
            Move(_LOSE, "That’s one."),
            Move(_REDIAL, "Bob calls again."),
            Move(_LOSE, "That’s two."),
            Move(_REDIAL, "Third time lucky?"),
            Move(_LOSE, "No."),
        ),
        "why": "The network can lose three calls in a row. Bob then stops dialling, and keeps the phone forever.",
        "last_word": "Thank you for telling me the number. I can count to three.",
    },
    "retry": {
        "so_far": "Both fans have asked for the phone. Bob got it, and has asked for the ladder.",
        "script": (
            *_BOB_BORROWS[:-1],
            Move("deliver r2>database"),
            Move("deliver r1>cache", "Your old trick fails: Ann won’t ask for the ladder until she has the phone."),
            Move("deliver database>r2", "That’s both! Bob calls the reporter."),
            Move(_LOSE, "The engineer loses the call instead."),
            Move(_REDIAL, "Ten seconds pass without an answer, so Bob calls again."),
            Move("deliver r2>database Fetch", "The reporter picks up, and sends the answer."),
            Move("deliver database>r2 Row", f"Bob chalks up {SCORE}, and sends everything back."),
            Move("deliver r2>database Release", "The ladder is back."),
            Move("deliver r2>cache Release", "The phone is back, so it goes to Ann."),
            Move("deliver cache>r1", "Ann gets her turn. Nobody is locked out."),
        ),
        "why": (
            "Only the phone’s holder asks for the ladder, so the two fans can’t deadlock. The holder redials "
            "until an answer arrives, so the phone always comes back. Take locks in one order, and retry until "
            "you’re done."
        ),
        "last_word": "Form a queue, and keep asking. My five-year-old does half of that.",
    },
}
"""Each attack and its explanation, keyed by the option that it targets."""

_FIRSTS = {"head start": ("", ""), "opposite": ("phone", "ladder"), "same": ("phone", "phone")}
_REDIALS = {"repeat": 0, "retry": None, "thrice": _MOST_CALLS - 1}


def _draft(order: str, calling: str) -> Draft:
    ann, bob = (_Reader(first, _REDIALS[calling]) for first in _FIRSTS[order])
    nodes = {
        "r1": ann,
        "r2": replace(bob, is_late=order == "head start"),
        "cache": _Server(),
        "database": _Server(repeats=calling == "repeat"),
    }
    target = calling if order == "same" else order
    rules = _NO_LOSSES if order != "same" else _ALL_FAULTS if calling == "retry" else _LOSSES
    arguments = {"nodes": nodes, **rules}
    return Draft(display=_Designed(), arguments=arguments, **_ENDINGS[target])


BLUEPRINTS = {
    "a page for two": Blueprint(
        goal="Make sure the phone always comes back.",
        premise="Ann and Bob still need the ladder, and won’t go home. But messages can be slow or lost again.",
        decisions=(
            Decision(
                "order",
                "Who asks for what first?",
                (
                    Option("opposite", "Ann starts with the phone, Bob the ladder", "Nobody has to queue.", "ladder"),
                    Option("same", "Both start with the phone", "One queues while the ladder stands idle.", "phone"),
                    Option("head start", "Ann gets a head start", "She asks for both, ten seconds early.", "timer"),
                ),
                (
                    Panel("ann/shocked bob/shocked", "A roar from the stadium! Who scored?"),
                    Panel("mobile-phone ladder", "Each fan needs the only phone and the only ladder."),
                    Panel("envelope snail", "Their requests may take a second, or a minute."),
                ),
            ),
            Decision(
                "calling",
                "What breaks the silence?",
                (
                    Option("repeat", "The reporter repeats every answer", "Bob needs to dial only once.", "person"),
                    Option("retry", "Bob redials every ten seconds", "He stops when he hears the score.", "phone"),
                    Option("thrice", "Bob dials three times", "Any more would pester the reporter.", "ban"),
                ),
                (
                    Panel("bob/happy mobile-phone", "Bob climbs the ladder and dials the reporter."),
                    Panel("bob/worried stopwatch", "Ten seconds pass. Not a sound."),
                    Panel("ann/suspicious ladder", "Ann, who is next, starts shaking the ladder."),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
