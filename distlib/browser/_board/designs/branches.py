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
    """Return whether York and Hull have each heard from Leeds, and will send no marker until the other has."""
    _, *payees = world.of(_TillBranch)
    return all(each.send == "counted" and each.count == "both" and each.heard == {"a"} for each in payees)


class _Tills(Branches):
    """Shows branches whose counts are final as soon as they are made."""

    triumph = "$300, all in the tills"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.recorded is not None or name == "a" or node.count == "first":
            return super().status(name, world)
        awaited = node.missing_markers() if node.count == "both" else {node.payer}
        return Label(
            "awaits both markers" if len(awaited) > 1 else f"awaits {self.name(min(awaited))}’s marker", "wait"
        )

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        return "" if _tills_add_up(world) else f"${TOTAL - snapshot.adds_up(world)} vanished"

    def mistake(self, world: World) -> str:
        if self.harm(world):
            return f"The audit is over, and ${TOTAL - snapshot.adds_up(world)} is in no report."
        return "York is waiting for Hull, and Hull is waiting for York." if _is_deadlocked(world) else ""

    def suspense(self, world: World) -> str:
        return ""


_PAY_AND_START = (Move("timer a b"), Move("timer a look"))
_PAID = "Leeds has paid York $10 and counted the $90 that is left. Its markers are in the mail."
_STARTED = "Leeds has counted its $100, and its markers are in the mail."
_HULL_PASSES_IT_ON = Move("deliver a>c Marker", "Hull doesn’t count yet, but it passes the marker on immediately.")
_YORK_PASSES_IT_ON = Move("deliver c>b Marker", "York still needs Leeds’s marker, but it passes Hull’s on.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "hasty": {
        "so_far": _PAID,
        "script": (
            *_PAY_AND_START,
            Move("deliver a>c Marker", "The engineer delays the $10. Hull counts $100 and passes the marker on."),
            Move("deliver c>b Marker", "Your old trick! York counts $100 while the $10 is still in the mail."),
        ),
        "why": (
            "Hull’s marker said nothing about the mail from Leeds, so York counted before the $10 arrived. The old "
            "audit would have added that money later, but this one counts only tills."
        ),
        "last_word": "Via Hull. I learned that from you.",
    },
    "early": {
        "so_far": _STARTED,
        "script": (
            Move("timer a look"),
            _HULL_PASSES_IT_ON,
            _YORK_PASSES_IT_ON,
            Move("deliver b>c Marker", "Hull has York’s marker, so it expects no more money and counts $100."),
            Move("timer b c", "York still hasn’t counted, and now $20 leaves its till."),
            Move("deliver a>b Marker", "York counts $80. Neither York nor Hull has counted the $20."),
        ),
        "why": (
            "A marker promises that its sender has counted any money behind it. York’s marker left before York "
            "had counted, so the $20 slipped out between the marker and the count."
        ),
        "last_word": "“Count now!” said York, and went to lunch.",
    },
    "deadlock": {
        "so_far": _STARTED,
        "script": (
            Move("timer a look"),
            Move("deliver a>b Marker", "York won’t count, or send a marker, until Hull’s marker arrives."),
            Move("deliver a>c Marker", "Hull won’t count, or send a marker, until York’s marker arrives."),
        ),
        "why": (
            "York and Hull each need the other’s marker before they can send their own, which is a deadlock. Does "
            "York really need to hear from a branch that never pays it?"
        ),
        "last_word": "“After you.” “No, after you.” I didn’t even have to cheat.",
    },
    "aligned": {
        "so_far": _PAID,
        "script": (
            *_PAY_AND_START,
            Move("deliver a>c Marker", "The engineer tries your old trick, but Hull waits for York’s marker."),
            Move("deliver a>b Money", "Leeds’s marker is behind the $10, so the money has to reach York first."),
            Move("timer b c", "The engineer slips $20 out of York’s till just before the count."),
            Move("deliver a>b Marker", "York counts $90, and its marker joins the queue behind the $20."),
            Move("deliver b>c Money", "Again, the money has to arrive first."),
            Move("deliver b>c Marker", "Hull counts $120. Every dollar was in a till when it was counted."),
        ),
        "why": (
            "Each marker pushes the money ahead of it into a till, so there is no mail to count. Apache Flink calls "
            "this an aligned checkpoint. It can take longer, and deadlocks if payment routes form a cycle."
        ),
        "last_word": "Every dollar in a till, just as I guaranteed. Eventually. With help.",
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
        goal="Finish the audit with all $300 counted in tills.",
        premise=(
            "A branch now reports only its till, and never adds late money. "
            "As before, Leeds pays York and York pays Hull."
        ),
        decisions=(
            Decision(
                "count",
                "When do York and Hull count?",
                (
                    Option("first", "Count at the first marker", "Any branch’s marker starts the count.", "bolt"),
                    Option("payer", "Count at the payer’s marker", "York waits for Leeds, and Hull for York.", "bank"),
                    Option(
                        "both", "Count after both markers", "Each waits to hear from both other branches.", "shield"
                    ),
                ),
            ),
            Decision(
                "send",
                "When do they pass the marker on?",
                (
                    Option(
                        "heard",
                        "Pass the marker on immediately",
                        "The news spreads even while a branch waits to count.",
                        "send",
                    ),
                    Option(
                        "counted",
                        "Count, then pass the marker on",
                        "A branch keeps the others waiting until it has counted.",
                        "check",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=is_finished,
        standstill="The audit never ends",
    )
}
