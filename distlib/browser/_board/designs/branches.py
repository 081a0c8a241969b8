"""The blueprint of an audit that counts only tills: when a branch counts, and when it sends its markers."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.branches import checkpointing
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.branches import PAYERS, TOTAL, Branches, is_finished, snapshot
from distlib.node import Send, Step, World


@dataclass(frozen=True)
class _TillBranch(snapshot.Branch):  # type: ignore[misc]
    """A branch that records only its balance. Its `count` and `send` are the keys of the chosen options."""

    recorded: int | None = None
    count: str = "payer"
    send: str = "counted"
    payer: str = ""
    heard: frozenset[str] = frozenset()  # the branches whose markers have arrived

    def record_state(self) -> Step[Self]:
        return replace(self, recorded=self.balance), self._markers()

    def on_marker(self, sender: str) -> Step[Self]:
        if self.recorded is not None:
            return self, ()
        node = replace(self, heard=self.heard | {sender})
        is_ready = not node.missing_markers()
        is_sending = is_ready if self.send == "counted" else not self.heard
        return replace(node, recorded=self.balance) if is_ready else node, self._markers() if is_sending else ()

    def missing_markers(self) -> set[str]:
        """Return the particular branches whose markers must still arrive before this branch may count."""
        needed = {"first": (), "payer": (self.payer,), "both": self.others}[self.count]
        return {*needed} - self.heard

    def _markers(self) -> tuple[Send, ...]:
        return tuple(Send(other, snapshot.Marker()) for other in self.others)


def _tills_add_up(world: World) -> bool:
    """Once every branch has counted, the tills alone account for every dollar."""
    return not is_finished(world) or snapshot.adds_up(world) == TOTAL


def _is_deadlocked(world: World) -> bool:
    """Return whether Bob and Cat have each heard from Ann, and will send no marker until the other has."""
    _, *payees = world.of(_TillBranch)
    return all(each.send == "counted" and each.count == "both" and each.heard == {"a"} for each in payees)


class _Tills(Branches):
    """Shows branches whose counts are final as soon as they are made."""

    triumph = "$300, all in the photos"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.recorded is not None or name == "a" or node.count == "first":
            return super().status(name, world)
        awaited = node.missing_markers() if node.count == "both" else {node.payer}
        return Label("needs both notes" if len(awaited) > 1 else f"needs {self.name(min(awaited))}’s note", "wait")

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        return "" if _tills_add_up(world) else f"${TOTAL - snapshot.adds_up(world)} vanished"

    def mistake(self, world: World) -> str:
        if self.harm(world):
            return f"The photos are taken, and ${TOTAL - snapshot.adds_up(world)} is missing."
        return "Bob is waiting for Cat, and Cat is waiting for Bob." if _is_deadlocked(world) else ""


_PAY_AND_START = (Move("timer a b"), Move("timer a look"))
_PAID = "Ann has mailed Bob $10, photographed the remaining $90 and sent out two notes."
_STARTED = "Ann has photographed her $100 and sent out two notes."

_ENDINGS: dict[str, dict[str, Any]] = {
    "hasty": {
        "so_far": _PAID,
        "script": (
            *_PAY_AND_START,
            Move("deliver a>c Marker", "The engineer delays the $10. Cat photographs $100 and passes the note on."),
            Move("deliver c>b Marker", "Bob photographs $100 while the $10 is still in the mail."),
        ),
        "why": (
            "Cat’s note said nothing about the mail from Ann, so Bob took his photo before the $10 arrived. "
            "This time, he can’t add it later."
        ),
        "last_word": "I simply sent the news via Cat.",
    },
    "early": {
        "so_far": _STARTED,
        "script": (
            Move("timer a look"),
            Move("deliver a>c Marker", "Cat takes no photo yet, but she passes the note on immediately."),
            Move("deliver c>b Marker", "Bob still needs Ann’s note, but he passes Cat’s on."),
            Move("deliver b>c Marker", "Cat has Bob’s note, so she expects no more money and photographs $100."),
            Move("timer b c", "Bob still has no photo, and now $20 leaves his till."),
            Move("deliver a>b Marker", "Bob photographs $80. The $20 is in neither his photo nor Cat’s."),
        ),
        "why": (
            "Cat took Bob’s note to mean that he had taken his photo, but he hadn’t. "
            "The $20 left his till before his photo, and will reach Cat’s too late."
        ),
        "last_word": "“Photo!” said Bob, and went to lunch.",
    },
    "deadlock": {
        "so_far": _STARTED,
        "script": (
            Move("timer a look"),
            Move("deliver a>b Marker", "Bob won’t take a photo, or send a note, until Cat’s note arrives."),
            Move("deliver a>c Marker", "Cat won’t take a photo, or send a note, until Bob’s note arrives."),
        ),
        "why": (
            "Bob and Cat are each waiting for the other’s note, which is a deadlock. "
            "Does Bob really need to hear from somebody who never pays him?"
        ),
        "last_word": "“After you.” “No, after you.” I didn’t even have to cheat.",
    },
    "aligned": {
        "so_far": _PAID,
        "script": (
            *_PAY_AND_START,
            Move("deliver a>c Marker", "The engineer tries to rush Cat, but she waits for Bob’s note."),
            Move("deliver a>b Money", "Ann’s note is behind the $10, so the money has to reach Bob first."),
            Move("timer b c", "The engineer slips $20 out of Bob’s till just before the photo."),
            Move("deliver a>b Marker", "Bob photographs $90, and his note joins the queue behind the $20."),
            Move("deliver b>c Money", "Again, the money has to arrive first."),
            Move("deliver b>c Marker", "Cat photographs $120. Every dollar is in a photo."),
        ),
        "why": (
            "The payer’s note can’t overtake the cash, so waiting for it gets the cash into the photo. "
            "Flink calls this barrier alignment."
        ),
        "last_word": "Every dollar in a photo, just as I guaranteed. Eventually. With help.",
    },
}
"""Each attack and its explanation."""


def _ending(count: str, send: str) -> str:
    if count == "first":
        return "hasty"
    if send == "heard":
        return "early"
    return "deadlock" if count == "both" else "aligned"


def _draft(count: str, send: str) -> Draft:
    nodes = {
        name: replace(node, count=count, send=send, payer=PAYERS.get(name, ""))
        for name, node in checkpointing.bank(_TillBranch).items()
    }
    arguments = {"nodes": nodes, "always": {"adds up": _tills_add_up}}
    return Draft(display=_Tills(), arguments=arguments, **_ENDINGS[_ending(count, send)])


BLUEPRINTS = {
    "money in flight": Blueprint(
        goal="Get three photos that show all $300.",
        premise=("Now only the photos count, and nobody adds late cash. As before, Ann pays Bob and Bob pays Cat."),
        decisions=(
            Decision(
                "count",
                "When do Bob and Cat take their photos?",
                (
                    Option("first", "Photo at the first note", "Anybody’s note will do.", "bolt"),
                    Option("payer", "Photo at the payer’s note", "Bob waits for Ann, and Cat for Bob.", "timer"),
                    Option("both", "Photo after both notes", "Each waits to hear from both of the others.", "shield"),
                ),
            ),
            Decision(
                "send",
                "When do they pass the note on?",
                (
                    Option(
                        "heard",
                        "Pass the note on immediately",
                        "The news spreads even before they take their photos.",
                        "send",
                    ),
                    Option(
                        "counted",
                        "Pass the note on after the photo",
                        "They keep the others waiting until the photo is taken.",
                        "check",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=is_finished,
        standstill="The count never ends",
    )
}
