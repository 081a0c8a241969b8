"""The box office's blueprint: when it saves a promise, and how it prevents a livelock."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.seat import (
    BOBS_BALLOT,
    FREE,
    CheckingOffice,
    CheckingSeat,
    DuellingSeat,
    PersistentApp,
    Refusal,
    no_duel,
    slip_is_honoured,
)
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.seat import FANS, Seat
from distlib.consistency.paxos.protocol import Acceptor, Promise, Proposer
from distlib.consistency.paxos.reasons import agreement, chosen_values
from distlib.consistency.paxos.runs import synod
from distlib.node import Save, Send, SetTimer, Step, World


@dataclass(frozen=True)
class _Office(CheckingOffice):
    """An acceptor whose `save` and `duel` are the keys of the chosen options. It resends its promise on restarting."""

    save: str = "before"
    duel: str = "leader"

    def on_start(self, saved: Any) -> Step[Any]:
        if not saved or saved.promised == saved.accepted[0]:
            return saved or self, ()
        return saved, (Send("p" if saved.promised % 2 else "q", Promise(saved.promised, saved.accepted)),)

    def on_prepare(self, proposer: str, ballot: int) -> Step[Self]:
        node, reply = super().on_prepare(proposer, ballot)
        if not reply or self.save == "never":
            return node, reply
        return node, (Save(node), *reply) if self.save == "before" else (*reply, Save(node))

    def on_accept(self, proposer: str, ballot: int, value: str) -> Step[Self]:
        if self.duel == "wait" and self.accepted == FREE and ballot < self.promised:
            return self, (Send(proposer, Refusal(ballot)),)
        if self.save == "never":
            return super().on_accept(proposer, ballot, value)
        return Acceptor.on_accept(self, proposer, ballot, value)


class _PatientApp(PersistentApp):
    """A proposer that waits for a second after a refusal before it retries with a higher ballot."""

    def on_refusal(self, acceptor: str, ballot: int) -> Step[Self]:
        return self, (SetTimer("pause", (1.0, 1.0)),) if ballot == self.ballot else ()

    def on_timer(self, name: str) -> Step[Self]:
        return super().on_timer(name) if name == "pause" else (self, ())


class _ElectedApp(Proposer):
    """A proposer that asks for a slip only on becoming the leader. Bob leads first, and a timeout promotes Ann."""

    def on_timer(self, name: str) -> Step[Self]:
        return super().on_timer(name) if self.ballot < BOBS_BALLOT else (self, ())


class _ScriptedSeat(Seat):
    """Explains no steps, because every step that is shown has a scripted note."""

    def explain(self, step: Happening) -> str:
        return ""


class _LeadingSeat(_ScriptedSeat, DuellingSeat):
    """Shows which fan is the leader."""

    triumph = "One seat, one ticket"

    def status(self, name: str, world: World) -> Label:
        if name == "p" and chosen_values(world) == {"y"}:
            return Label("had the older slip")
        if name == "a1" or chosen_values(world):
            return super().status(name, world)
        if name == _leader(world):
            return Label("the leader", "good")
        return Label("waits her turn" if name == "p" else "replaced")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        entries = super().entries(name, world)
        if name == _leader(world) and entries == [FANS[name]]:
            return [Entry("Asks for a slip", shade=1, symbol="crown")]
        return entries

    def timer(self, name: str, timer: Any) -> str:
        return "Take over" if name == "p" else ""

    def stake(self, world: World) -> Stake:
        if chosen_values(world) == {"y"}:
            return Stake("The promise to Bob was kept, and the seat is his.")
        return super().stake(world)


def _leader(world: World) -> str:
    """Return the name of the fan that may ask for a slip."""
    ann: Any = world.nodes["p"]
    return "p" if ann.ballot > BOBS_BALLOT else "q"


class _RefusingSeat(_ScriptedSeat, CheckingSeat):
    """Shows Bob being turned away with his slip."""


class _PausingSeat(_ScriptedSeat, DuellingSeat):
    """Shows a duel in which the fans wait before they retry."""

    def timer(self, name: str, timer: Any) -> str:
        return "Ask again" if timer == "pause" else ""

    def stake(self, world: World) -> Stake:
        return Stake("The same duel, only slower.", "bad") if self.harm(world) else super().stake(world)


_REQUEST, _SLIP = "deliver q>a1 Prepare", "deliver a1>q Promise"
_ANNS_BOOKING, _BOBS_BOOKING = "deliver p>a1 Accept", "deliver q>a1 Accept"
_BOB_BOOKS = Move(_SLIP, "Bob gets his slip, and sends his booking.")
_BLANK_DISK = Move("start a1", "The disk says nothing about Bob, so the box office reopens to both fans.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "after": {
        "script": (
            Move(_REQUEST, "The slip leaves, and the engineer pulls the plug before the promise is saved.", 1),
            _BOB_BOOKS,
            _BLANK_DISK,
            Move(_ANNS_BOOKING, "Nothing keeps Ann out now, so it sells her the seat."),
            Move(_BOBS_BOOKING, "Bob’s booking comes with a slip, so it sells him the seat too."),
        ),
        "why": (
            "A crash can come after Bob’s slip has left, but before the promise is saved. The box office then forgets "
            "to refuse Ann, and sells the seat to both fans."
        ),
        "last_word": "You left me one millisecond. I didn’t need all of it.",
    },
    "never": {
        "script": (
            Move(_REQUEST, "It sends the slip, and keeps the promise in memory."),
            _BOB_BOOKS,
            Move("crash a1", "The engineer pulls the plug, and the promise is gone."),
            _BLANK_DISK,
            Move(_ANNS_BOOKING, "It checks the disk, finds no sale, and sells Ann the seat."),
            Move(_BOBS_BOOKING, "It checks the disk, finds Ann’s sale, and turns Bob away, slip and all."),
        ),
        "why": (
            "Checking prevents a second sale, but a crash still erases the promise. The box office can then sell Ann "
            "the seat that it was holding for Bob."
        ),
        "last_word": "Only one sale, I grant you. Will you tell Bob, or shall I?",
    },
    "wait": {
        "script": (
            Move(_REQUEST, "Bob’s slip 2 cancels Ann’s slip 1."),
            _BOB_BOOKS,
            Move(_ANNS_BOOKING, "Ann’s slip is void, so her booking gets a “no”."),
            Move("deliver a1>p Refusal", "Ann waits politely. The engineer holds Bob’s booking, and waits too."),
            Move("timer p pause", "One second later, Ann asks for a new slip."),
            Move("deliver p>a1 Prepare", "Ann’s slip 3 cancels Bob’s slip 2."),
            Move(_BOBS_BOOKING, "Only now does Bob’s booking arrive. It’s his turn to wait politely."),
        ),
        "why": (
            "A booking can take longer than any wait, so each fan’s new slip can still cancel the other’s, forever. "
            "Waiting to retry, called backoff, only makes livelock less likely."
        ),
        "last_word": "You can wait a second. I can wait two.",
    },
    "leader": {
        "script": (
            Move(_REQUEST, "It saves the promise, and the engineer pulls the plug before the slip leaves.", 1),
            Move("start a1", "The box office finds the promise on its disk, and sends Bob his slip."),
            Move(_ANNS_BOOKING, "Ann’s old slip is refused. She isn’t the leader, so she doesn’t ask for another."),
            Move(_SLIP, "Bob sends his booking. However long it takes, his slip stays valid while he’s leader."),
            Move(_BOBS_BOOKING, "Slip 2 is still the newest, so Bob gets the seat that he was promised."),
        ),
        "why": (
            "The promise is on disk before the slip leaves, so no crash can erase it. Only the leader asks for slips, "
            "and the leader changes at most once, so the fans can’t keep cancelling each other’s slips."
        ),
        "last_word": "So a promise only counts if it’s in writing. My lawyer did mention that.",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _game(office: _Office) -> dict[str, Any]:
    """Return the arguments for a game in which Ann is booking with the first slip, and each fan can time out."""
    is_elected = office.duel == "leader"
    nodes: dict[str, Any] = {**synod(acceptors=1, proposer=_ElectedApp if is_elected else _PatientApp), "a1": office}
    promised, effects = office.on_prepare("p", 1)
    saves = tuple(effect for effect in effects if isinstance(effect, Save))
    ann, booking = nodes["p"].on_promise("a1", 1, FREE)
    timeout = (SetTimer("timeout", ann.timeout),) if is_elected else ()
    start = {"p": (ann, (*booking, *timeout)), "a1": (promised, saves)}
    return {"nodes": nodes, "start": start, "timers": {"p": 1, "q": 1}}


def _draft(save: str, duel: str) -> Draft:
    claims = {"agreement": agreement, "slip is honoured": slip_is_honoured, "no duel": no_duel}
    decisive = duel if save == "before" else save
    ending = _ENDINGS[decisive]
    displays = {"after": _ScriptedSeat, "never": _RefusingSeat, "wait": _PausingSeat, "leader": _LeadingSeat}
    bob = "Bob, the leader," if duel == "leader" else "Bob"
    return Draft(
        display=displays[decisive](),
        arguments={**_game(_Office(save=save, duel=duel)), "always": claims},
        so_far=f"Ann’s booking is in flight, and {bob} is asking for a slip.",
        script=ending["script"],
        why=ending["why"],
        last_word=ending["last_word"],
    )


_SAVES = (
    Option("after", "Send the slip, then save", "Bob gets his slip without waiting for the disk.", "send"),
    Option("before", "Save, then send the slip", "Bob waits until the promise is on disk.", "disk"),
    Option("never", "Never save it, but check sales", "The box office won’t sell a seat that’s already sold.", "lens"),
)
_DUELS = (
    Option("wait", "Wait before asking again", "A refused fan gives the other one second to book.", "timer"),
    Option(
        "leader", "Only a leader asks for slips", "Bob gets one try. If Ann’s timer runs out, she takes over.", "crown"
    ),
)
_PROMISE = (
    Panel("bob/happy chair", "Bob asks: “Hold the last seat for me?”"),
    Panel("@a1 memo", "The box office promises, and writes out his slip."),
    Panel("usher/silly electric-plug", "Any moment now, the usher may trip over the plug."),
)
_REFUSAL = (
    Panel("bob/smug memo", "Bob gets slip 2, which cancels Ann’s."),
    Panel("envelope snail", "His booking sets off, in no particular hurry."),
    Panel("ann/suspicious -admission-tickets", "Ann’s booking is refused. She’d love a slip 3."),
)

BLUEPRINTS = {
    "a promise in memory": Blueprint(
        goal="Sell the seat once: no forgotten promise, no livelock.",
        premise="The box office can crash, and messages can be late. Bob may go quiet, but Ann never gives up.",
        decisions=(
            Decision("save", "When is the promise saved?", _SAVES, _PROMISE),
            Decision("duel", "Who may ask for a slip, and when?", _DUELS, _REFUSAL),
        ),
        draft=_draft,
        is_done=lambda world: bool(chosen_values(world)),
    )
}
