"""The blueprint of a snapshot that records only balances: when a branch counts, and when it sends its markers."""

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
class _BalanceBranch(snapshot.Branch):  # type: ignore[misc]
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


def _balances_add_up(world: World) -> bool:
    """Once every branch has counted, the balances alone account for every dollar."""
    return not is_finished(world) or snapshot.adds_up(world) == TOTAL


def _is_deadlocked(world: World) -> bool:
    """Return whether Bob and Cat have each heard from Ann, and will send no marker until the other has."""
    _, *payees = world.of(_BalanceBranch)
    return all(each.send == "counted" and each.count == "both" and each.heard == {"a"} for each in payees)


class _Balances(Branches):
    """Shows branches whose counts are final as soon as they are made."""

    triumph = "$300 at the first count"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.recorded is not None or name == "a" or node.count == "first":
            return super().status(name, world)
        awaited = node.missing_markers() if node.count == "both" else {node.payer}
        return Label("waiting for both" if len(awaited) > 1 else f"waiting for {self.name(min(awaited))}", "wait")

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        return "" if _balances_add_up(world) else f"${TOTAL - snapshot.adds_up(world)} vanished"

    def mistake(self, world: World) -> str:
        if self.harm(world):
            return f"Everybody has counted, and ${TOTAL - snapshot.adds_up(world)} is missing."
        return "Bob is waiting for Cat, and Cat is waiting for Bob." if _is_deadlocked(world) else ""


_PAY_AND_START = (Move("timer a b"), Move("timer a look"))
_PAID = "Ann has mailed Bob $10, counted the remaining $90 and told the others to count."
_STARTED = "Ann has counted her $100 and told the others to count."

_ENDINGS: dict[str, dict[str, Any]] = {
    "hasty": {
        "so_far": _PAID,
        "script": (
            *_PAY_AND_START,
            Move("deliver a>c Marker", "The engineer delays the $10. Cat counts $100 and passes the word on."),
            Move("deliver c>b Marker", "Bob counts $100 while the $10 is still in the mail."),
        ),
        "why": (
            "Cat’s letter said nothing about the mail from Ann, so Bob counted before the $10 arrived. "
            "This time, he can’t add it later."
        ),
        "last_word": "I simply sent the news via Cat.",
    },
    "early": {
        "so_far": _STARTED,
        "script": (
            Move("timer a look"),
            Move("deliver a>c Marker", "Cat doesn’t count yet, but she passes the word on immediately."),
            Move("deliver c>b Marker", "Bob still needs Ann’s letter, but he passes the word on."),
            Move("deliver b>c Marker", "Cat has Bob’s letter, so she expects no more money and counts $100."),
            Move("timer b c", "Bob still hasn’t counted, and now he mails Cat $20."),
            Move("deliver a>b Marker", "Bob counts $80. The $20 is in neither his count nor Cat’s."),
        ),
        "why": (
            "Cat took Bob’s letter to mean that he had counted, but he hadn’t. "
            "The $20 left before his count, and will arrive after hers."
        ),
        "last_word": "“Count!” said Bob, and went to lunch.",
    },
    "deadlock": {
        "so_far": _STARTED,
        "script": (
            Move("timer a look"),
            Move("deliver a>b Marker", "Bob won’t count, or pass the word on, until Cat’s letter arrives."),
            Move("deliver a>c Marker", "Cat won’t count, or pass the word on, until Bob’s letter arrives."),
        ),
        "why": (
            "Bob and Cat are each waiting for the other’s letter, which is a deadlock. "
            "Does Bob really need to hear from somebody who never pays him?"
        ),
        "last_word": "“After you.” “No, after you.” I didn’t even have to cheat.",
    },
    "aligned": {
        "so_far": _PAID,
        "script": (
            *_PAY_AND_START,
            Move("deliver a>c Marker", "The engineer tries to rush Cat, but she waits for Bob’s letter."),
            Move("deliver a>b Money", "Ann’s letter is behind the $10, so the money has to reach Bob first."),
            Move("timer b c", "The engineer has Bob mail $20 just before he counts."),
            Move("deliver a>b Marker", "Bob counts $90, and his letter joins the queue behind the $20."),
            Move("deliver b>c Money", "Again, the money has to arrive first."),
            Move("deliver b>c Marker", "Cat counts $120. That makes $300."),
        ),
        "why": (
            "The payer’s “Count!” can’t overtake the money, so waiting for that letter means nothing is missed. "
            "This is called barrier alignment."
        ),
        "last_word": "Every dollar counted, just as I guaranteed. Eventually. With help.",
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
        for name, node in checkpointing.bank(_BalanceBranch).items()
    }
    arguments = {"nodes": nodes, "always": {"adds up": _balances_add_up}}
    return Draft(display=_Balances(), arguments=arguments, **_ENDINGS[_ending(count, send)])


BLUEPRINTS = {
    "money in flight": Blueprint(
        goal="Get three counts that add up to $300.",
        premise="Now every count is final, so nobody adds late money. As before, Ann pays Bob and Bob pays Cat.",
        decisions=(
            Decision(
                "count",
                "When do Bob and Cat count?",
                (
                    Option("first", "Count at the first letter", "Anybody’s letter will do.", "bolt"),
                    Option("payer", "Count at the payer’s letter", "Bob waits for Ann, and Cat for Bob.", "timer"),
                    Option("both", "Count after both letters", "Each waits to hear from both of the others.", "shield"),
                ),
            ),
            Decision(
                "send",
                "When do they pass the word on?",
                (
                    Option(
                        "heard",
                        "Pass the word on immediately",
                        "The news spreads even before they count.",
                        "send",
                    ),
                    Option(
                        "counted",
                        "Pass the word on after counting",
                        "They keep the others waiting until they have counted.",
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
