"""The box office's blueprint: when it saves a promise, and when it erases it."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.seat import (
    BOBS_BALLOT,
    FREE,
    Reminder,
    RemindingApp,
    SavingOffice,
    SavingSeat,
    SigningApp,
    slip_is_honoured,
)
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Happening
from distlib.consistency.paxos.protocol import Promise
from distlib.consistency.paxos.reasons import agreement, chosen_values
from distlib.consistency.paxos.runs import synod
from distlib.node import Message, Send, Step


@dataclass(frozen=True)
class _Office(SavingOffice):
    """An acceptor whose `save` and `erase` are the keys of the chosen options."""

    save: str = "before"
    erase: str = "sold"

    def on_prepare(self, proposer: str, ballot: int) -> Step[Self]:
        node, effects = super().on_prepare(proposer, ballot)
        return node, effects if self.save == "before" else (*reversed(effects),)

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if message == Reminder(0) and self.is_closed and self.is_on_disk and self.accepted == FREE:
            if self.erase == "denied":
                return replace(self, is_closed=False).erase_promise()
            if self.erase == "sold":
                node, _ = super().on_message(source, message)
                return node, (Send(source, Promise(BOBS_BALLOT, FREE)),)
        return super().on_message(source, message)


class _ScriptedSeat(SavingSeat):
    """Explains no steps, because every step that is shown has a scripted note."""

    triumph = "One seat, one ticket"

    def explain(self, step: Happening) -> str:
        return ""


_REQUEST, _SLIP, _ANSWER = "deliver q>a1 Prepare", "deliver a1>q Promise", "deliver q>a1 Reminder"
_ANNS_BOOKING, _BOBS_BOOKING = "deliver p>a1 Accept", "deliver q>a1 Accept"
_NO_SLIP = Move("deliver a1>q _Question", "Bob’s slip is still in flight, so he says that he has none.")
_CRASH = (
    Move(_REQUEST),
    Move("crash a1", "The engineer pulls the plug, but the promise is on disk."),
    Move("start a1", "The box office restarts, and asks Bob if he has a slip."),
    _NO_SLIP,
)
_BOB_BOOKS = Move(_SLIP, "Now Bob gets his slip, and sends his booking.")
_ANN_WINS = (
    Move(_ANNS_BOOKING, "Nothing keeps Ann out, so she gets the seat."),
    Move(_BOBS_BOOKING, "The seat is sold, so Bob is turned away, slip and all."),
)

_ENDINGS: dict[str, dict[str, Any]] = {
    "after": {
        "script": (
            Move(_REQUEST, "The slip leaves, and the engineer pulls the plug before the promise is saved.", 1),
            Move("start a1", "The disk is empty, so everything depends on Bob’s answer."),
            _NO_SLIP,
            Move(_ANSWER, "The box office believes him, and reopens to both fans."),
            _BOB_BOOKS,
            *_ANN_WINS,
        ),
        "why": (
            "A crash can come after the slip has left, but before the promise is saved. While the slip is in flight, "
            "neither the disk nor Bob knows about it."
        ),
        "last_word": "You left me one millisecond. I didn’t need all of it.",
    },
    "signed": {
        "script": (
            *_CRASH,
            Move(_SLIP, "Now Bob gets his slip, signs for it and sends his booking."),
            Move("deliver q>a1 _Signature", "His signature overtakes “I have no slip”, and the promise is erased."),
            Move(_ANSWER, "The disk is empty, so the box office believes the stale answer."),
            *_ANN_WINS,
        ),
        "why": (
            "Once the promise is erased, the box office has only Bob’s word. His signature can overtake an older "
            "“I have no slip”, which then lets Ann in."
        ),
        "last_word": "That’s my design! I’d know that hole anywhere.",
    },
    "denied": {
        "script": (
            *_CRASH,
            Move(_ANSWER, "The box office believes him, and erases the promise."),
            _BOB_BOOKS,
            *_ANN_WINS,
        ),
        "why": (
            "Bob can’t tell a slip that was never sent from one that’s still in flight. His “I have no slip” can "
            "erase a promise that he’s about to receive."
        ),
        "last_word": "You had it in writing, and you went with the gossip.",
    },
    "sold": {
        "script": (
            *_CRASH,
            _BOB_BOOKS,
            Move(_ANSWER, "The stale answer arrives, but the promise is on disk, so the box office resends the slip."),
            Move(_ANNS_BOOKING, "The box office keeps its promise and turns Ann away."),
            Move(_BOBS_BOOKING, "Bob gets the seat. Only now does the sale replace the promise on disk."),
        ),
        "why": (
            "The promise is saved before the slip leaves and kept until the seat is sold, so no crash or stale "
            "answer can erase it. Save a promise before you send it, and keep it as long as anyone may rely on it."
        ),
        "last_word": "So a promise only counts if it’s in writing. My lawyer did mention that.",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _game(office: _Office) -> dict[str, Any]:
    """Return the arguments for a game that starts with Ann's booking and Bob's request for a slip in flight."""
    app = SigningApp if office.erase == "signed" else RemindingApp
    nodes: dict[str, Any] = {**synod(acceptors=1, proposer=app), "a1": office}
    start = {"p": nodes["p"].on_promise("a1", 1, FREE), "a1": (office, ())}
    return {"nodes": nodes, "start": start, "always": {"agreement": agreement, "slip is honoured": slip_is_honoured}}


def _draft(save: str, erase: str) -> Draft:
    saves_first = save == "before"
    return Draft(
        display=_ScriptedSeat(),
        arguments=_game(_Office(save=save, erase=erase)),
        so_far="The promise is on disk, and Bob’s slip is on its way." if saves_first else "Bob is asking for a slip.",
        **_ENDINGS[erase if saves_first else save],
    )


_SAVES = (
    Option("after", "Send the slip, then save", "Bob gets his slip without waiting for the disk.", "send"),
    Option("before", "Save, then send the slip", "Bob waits until the promise is on disk.", "disk"),
)
_ERASURES = (
    Option("denied", "Erase if Bob has no slip", "Take his word for it, and let Ann book.", "person"),
    Option("sold", "Erase once Bob has booked", "If he says he has no slip, he gets another.", "ticket"),
    Option("signed", "Erase when Bob signs", "From then on, he can remind the box office.", "page"),
)
_PROMISE = (
    Panel("bob/happy chair", "Bob asks: “Hold the last seat for me?”"),
    Panel("@a1 memo", "The box office promises, and writes out his slip."),
    Panel("usher/silly electric-plug", "Any moment now, the usher may trip over the plug."),
)
_DOUBT = (
    Panel("@a1 floppy-disk", "After a crash, the disk says “promise to Bob”."),
    Panel("bob/worried -memo", "Did the slip ever leave? Bob says he has none."),
    Panel("ann/suspicious money-bag", "Ann is at the window, waving her money."),
)

BLUEPRINTS = {
    "a promise in memory": Blueprint(
        goal="Never refuse Bob’s slip.",
        premise="The box office can crash at any moment. It then asks Bob if he has a slip, and checks its disk.",
        decisions=(
            Decision("save", "When is the promise saved?", _SAVES, _PROMISE),
            Decision("erase", "When is the promise erased?", _ERASURES, _DOUBT),
        ),
        draft=_draft,
        is_done=lambda world: bool(chosen_values(world)),
    )
}
