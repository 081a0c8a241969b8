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
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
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
_BLANK_DISK = Move("start a1", "Its disk says nothing about Bob, so it reopens to both fans.")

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
            "The crash came after the slip had left, but before the promise reached the disk. The box office restarted "
            "with no promise to act on, and Bob still had a valid slip."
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
            "Checking the disk does prevent a second sale. But the promise was never on the disk, so after the crash "
            "the box office sold Ann the seat that it was holding for Bob."
        ),
        "last_word": "Only one sale, I grant you. Will you tell Bob, or shall I?",
    },
    "wait": {
        "script": (
            Move(_REQUEST, "Bob’s slip 2 cancels Ann’s slip 1."),
            _BOB_BOOKS,
            Move(_ANNS_BOOKING, "Ann’s slip is void, so her booking gets a “no”."),
            Move("deliver a1>p Refusal", "Ann waits politely. The engineer holds Bob’s booking, and waits too."),
            Move("timer p pause", "One second later, she asks for a new slip."),
            Move("deliver p>a1 Prepare", "Ann’s slip 3 cancels Bob’s slip 2."),
            Move(_BOBS_BOOKING, "Only now does Bob’s booking arrive. It’s his turn to wait politely."),
        ),
        "why": (
            "Bob’s booking took longer than Ann’s wait, and nothing limits how often the fans can cancel each other’s "
            "slips. Real systems wait a random time (backoff), which only makes livelock less likely."
        ),
        "last_word": "You can wait a second. I can wait two.",
    },
    "leader": {
        "script": (
            Move(_REQUEST, "It saves the promise, and the engineer pulls the plug before the slip leaves.", 1),
            Move("start a1", "It finds the promise on its disk, and sends Bob his slip."),
            Move(_ANNS_BOOKING, "Ann’s old slip is refused. She isn’t the leader, so she doesn’t ask for another."),
            Move("lose a1>q Promise", "Bob never gets his slip, so he goes quiet. Will he hog the seat?"),
            Move("timer p timeout", "Ann tires of waiting, and replaces Bob. The leader can never change again."),
            Move("deliver p>a1 Prepare(ballot 3", "Ann gets slip 3. Bob no longer leads, so he can’t cancel it."),
            Move("deliver a1>p Promise(ballot 3", "Ann sends a booking with her new slip."),
            Move("deliver p>a1 Accept(ballot 3", "Ann gets the only ticket, and has the seat all to herself."),
        ),
        "why": (
            "Save, then send, and no crash can erase a promise. The leader changes only once, so there’s no livelock, "
            "but if Ann also goes quiet, nobody books. Real systems keep electing leaders, so livelock is unlikely "
            "rather than impossible."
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
    Option("after", "Send the slip, then save", "It saves the promise as soon as the slip has left.", "send"),
    Option("before", "Save, then send the slip", "It keeps Bob waiting until the promise is on disk.", "disk"),
    Option("never", "Just check the disk", "It saves no promise, but never sells a sold seat.", "check"),
)
_DUELS = (
    Option("wait", "Wait before asking again", "A refused fan gives the other a whole second to book.", "timer"),
    Option("leader", "Elect one fan to ask for slips", "The leader changes only once, if Bob goes quiet.", "crown"),
)

BLUEPRINTS = {
    "a promise in memory": Blueprint(
        goal="Sell the seat once: no forgotten promise, no livelock.",
        premise="A new slip still cancels the old one. Crashes can come at any time, and messages can be late.",
        decisions=(
            Decision("save", "When does the box office save its promise?", _SAVES),
            Decision("duel", "How do you stop the livelock?", _DUELS),
        ),
        draft=_draft,
        is_done=lambda world: bool(chosen_values(world)),
    )
}
