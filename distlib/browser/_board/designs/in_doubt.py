"""The blueprint for the wedding: what a partner does with a note before saying “I do”, and while in doubt."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass
from functools import partial
from typing import Any

from distlib.browser._board.changes.payments import before_voting
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Label
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.wedding import COUPLE, REGISTRAR, Wedding, those_who_are
from distlib.node import Message, Send, SetTimer, World

_SILENCE = "silence"
"""The timer with which a participant gives up on the coordinator."""


@dataclass(frozen=True)
class _HoldOn(Message):
    """A participant's reply that it hasn't voted, but may still vote yes."""


@dataclass(frozen=True)
class _Partner(tpc.Bank):  # type: ignore[misc]
    """A participant that answers an in-doubt peer by the `unvoted` policy before voting, and by `both` afterwards."""

    unvoted: str = "refuse"
    both: str = "wait"

    def on_ask(self, partner: str, transfer: str) -> Any:
        if transfer in self.in_doubt():
            return self._on_shared_doubt(transfer)
        if transfer in self.log or self.unvoted == "refuse":
            return super().on_ask(partner, transfer)
        return self, (Send(partner, _HoldOn()),)

    def _on_shared_doubt(self, transfer: str) -> Any:
        if self.both == "withdraw":
            node, effects = self.settle(transfer, tpc.ABORTED)
            return node, (*effects, Send(REGISTRAR, tpc.Vote(transfer, "no")))
        return self, (SetTimer(_SILENCE, self.timeout),) if self.both == "silence" else ()

    def on_message(self, source: str, message: Any) -> Any:
        return (self, ()) if isinstance(message, _HoldOn) else super().on_message(source, message)

    def on_timer(self, name: str) -> Any:
        return self.settle(TRANSFER, tpc.ABORTED) if name == _SILENCE else super().on_timer(name)


class _Notes(Wedding):
    """Shows any of the designs."""

    triumph = "Worth the wait"

    def message(self, message: Any) -> Label:
        return Label("Hold on", symbol="pause") if isinstance(message, _HoldOn) else super().message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        return "Give up" if timer == _SILENCE else super().timer(name, timer)

    def warning(self, world: World) -> str:
        if world.nodes[REGISTRAR] is None and those_who_are(tpc.IN_DOUBT, world) == ["Ann"]:
            return "Ann is waiting for a registrar who has crashed."
        return super().warning(world)


_ANN_ANSWERS, _BOB_ANSWERS = Move("deliver coordinator>p1 Prepare"), Move("deliver coordinator>p2 Prepare")
_ANNS_YES = Move("deliver p1>coordinator Vote")
_BOBS_YES = Move("deliver p2>coordinator Vote(transfer t1, answer yes)")
_WRITE = Move("timer p1", "Ann is tired of waiting, so she tells Bob that she has had no reply.")
_READ = "deliver p1>p2 Ask"

_LATE_WITHDRAWAL: dict[str, Any] = {
    "so_far": "Both have said “I do”. The registrar has Ann’s, and Bob’s is still in the post.",
    "script": (
        _ANN_ANSWERS,
        _ANNS_YES,
        _BOB_ANSWERS,
        _WRITE,
        Move(_READ, "Bob has had no reply either, so he calls it off and posts “I don’t”."),
        _BOBS_YES._replace(note="His “I do” gets there first, so the registrar signs the register."),
    ),
    "why": (
        "Bob can’t take back an “I do” that is already in the post. The registrar may marry the couple before his "
        "“I don’t” arrives."
    ),
    "last_word": "I sent “I do” first class. “I don’t” went by barge.",
}
_SILENT_COMMIT: dict[str, Any] = {
    "so_far": "The registrar has just married them, but neither Ann nor Bob has heard.",
    "script": (
        _ANN_ANSWERS,
        _ANNS_YES,
        _BOB_ANSWERS,
        _BOBS_YES,
        Move("crash coordinator", "The engineer crashes the registrar, who may stay down for years."),
        _WRITE,
        Move(_READ, "Bob has had no reply either, so he gives the registrar one more year."),
        Move(f"timer p2 {_SILENCE}", "A year passes, so Bob calls it off. But “Married” is still in the post."),
    ),
    "why": (
        "The registrar may have married them just before she crashed. Even a year of silence doesn’t tell Bob what "
        "she decided."
    ),
    "last_word": "He called it off on their first anniversary.",
}
_NEEDLESS_WAIT: dict[str, Any] = {
    "so_far": "The registrar has Ann’s “I do”. Bob has yet to be asked.",
    "script": (
        _ANN_ANSWERS,
        _ANNS_YES,
        Move("crash coordinator", "The engineer crashes the registrar, who may stay down for years."),
        Move("lose coordinator>p2 Prepare", "The question is lost, so Bob has nothing to answer."),
        _WRITE,
        Move(_READ, "Bob tells Ann to hold on for a question that will never reach him."),
        Move("deliver p2>p1", "Ann keeps the dress on. The cake grows cobwebs."),
    ),
    "why": (
        "“Hold on” can keep Ann waiting for years, quite needlessly. The registrar can’t marry them without Bob’s "
        "“I do”, so he already knows that they aren’t married."
    ),
    "last_word": "I do love a long engagement.",
}
_TERMINATION: dict[str, Any] = {
    "so_far": "Until his “I do”, Bob can set Ann free. So the engineer waits until both have said it.",
    "script": (
        _ANN_ANSWERS,
        _ANNS_YES,
        _BOB_ANSWERS,
        _BOBS_YES,
        Move("crash coordinator", "The engineer crashes the registrar, and holds back her letters."),
        _WRITE,
        Move(_READ, "That was your trick, but this time Bob waits, because they may be married already."),
        Move("start coordinator", "The registrar is back on Monday, and the register still says “Ann + Bob”."),
        Move("deliver coordinator>p1 Decision", "The engineer gives in, and Ann cuts the cake."),
        Move("deliver coordinator>p2 Decision", "Bob is married too, and glad that he kept the ring."),
    ),
    "why": (
        "Before his “I do”, Bob knows that they aren’t married, so he can free Ann immediately. After it, they may be "
        "married already, so both must wait for the registrar. That unavoidable wait is called blocking."
    ),
    "last_word": "I came to object, and stayed for the cake.",
}


def _draft(unvoted: str, both: str) -> Draft:
    if both == "wait":
        attack = _TERMINATION if unvoted == "refuse" else _NEEDLESS_WAIT
    else:
        attack = _LATE_WITHDRAWAL if both == "withdraw" else _SILENT_COMMIT
    return Draft(display=_Notes(), arguments=before_voting(partial(_Partner, unvoted=unvoted, both=both)), **attack)


def _have_cancelled_alone(world: World) -> bool:
    """Return whether both participants have aborted although the coordinator has decided nothing."""
    return len(those_who_are(tpc.ABORTED, world)) == len(COUPLE) and not state_of(REGISTRAR, world)


BLUEPRINTS = {
    "everybody in doubt": Blueprint(
        goal="Marry both or neither, and never keep Ann waiting longer than you must.",
        premise="Notes are allowed again. Letters can be lost or late, and the registrar can be down for years.",
        decisions=(
            Decision(
                "unvoted",
                "What does Bob tell Ann?",
                (
                    Option("wait", "Before “I do”, Bob says “Hold on”", "He may be asked any day now.", "pause"),
                    Option("refuse", "Before “I do”, Bob calls it off", "If asked, he’ll say “I don’t”.", "heartbreak"),
                ),
                (
                    Panel("ann/happy love-letter", "Ann puts on the dress, and posts her “I do”."),
                    Panel("bob/calm open-mailbox-with-lowered-flag", "Bob hasn’t even been asked yet."),
                    Panel("ann/worried spider-web", "A month later, Ann writes to Bob: “No reply yet”."),
                ),
            ),
            Decision(
                "both",
                "What does Bob do now?",
                (
                    Option("wait", "After “I do”, Bob just waits", "However long the registrar takes.", "question"),
                    Option("withdraw", "After “I do”, Bob takes it back", "He posts “I don’t” and walks away.", "send"),
                    Option("silence", "After “I do”, Bob sets a deadline", "He calls it off after a year.", "timer"),
                ),
                (
                    Panel("ann/happy bob/happy", "This time, both have posted “I do”."),
                    Panel("registrar/calm zzz", "A month passes without a word from the registrar."),
                    Panel("bob/worried envelope", "Ann writes “No reply yet”. Bob hasn’t had one either."),
                ),
            ),
        ),
        draft=_draft,
        is_done=_have_cancelled_alone,
        standstill="Ann is left at the altar",
    )
}
