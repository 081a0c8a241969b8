"""The blueprint of the Chandy-Lamport snapshot: when a branch sends its markers, and which payments it records."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.branches import SO_FAR, checkpointing, started_audit
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.branches import TOTAL, Branches, paid_to_cat, snapshot, uncounted
from distlib.node import SetTimer, Step, World


@dataclass(frozen=True)
class _EarlyPayer(snapshot.Branch):  # type: ignore[misc]
    """A branch that sends its markers first, and records its balance some time later."""

    has_written: bool = False

    def record_state(self) -> Step[Self]:
        if self.has_written:
            return self, ()
        _, markers = super().record_state()
        return replace(self, has_written=True), (*markers, SetTimer("count", (1, 1)))

    def on_timer(self, what: Any) -> Any:
        return (super().record_state()[0], ()) if what == "count" else super().on_timer(what)


@dataclass(frozen=True)
class _Payee(snapshot.Branch):  # type: ignore[misc]
    """A branch that records late payments from Bob according to `add`, the key of the chosen option."""

    balance: int
    in_flight: int = 0
    add: str = "until"

    def is_adding(self) -> bool:
        """Return whether a payment that arrived now would be recorded as in flight."""
        has_marker = "b" not in self.awaiting_marker
        return self.recorded is not None and {"all": True, "until": not has_marker, "after": has_marker}[self.add]

    def on_money(self, sender: str, amount: int) -> Step[Self]:
        late = amount if self.is_adding() else 0
        return replace(self, balance=self.balance + amount, in_flight=self.in_flight + late), ()


def _is_over(world: World) -> bool:
    """Return whether every branch has counted and the payment has arrived."""
    return not uncounted(world) and paid_to_cat(world) > 0


def _adds_up(world: World) -> bool:
    """Once every branch has counted and the payment has arrived, the total is $300."""
    return not _is_over(world) or snapshot.adds_up(world) == TOTAL


class _Designed(Branches):
    """Shows whether Cat is adding late money under the player's rule."""

    triumph = "The puppy comes home"
    timers: ClassVar = {**Branches.timers, "count": "Count the money"}

    def cats_status(self, world: World) -> Label:
        _, _, cat = world.of(snapshot.Branch)
        return Label("adds late money", "wait") if cat.is_adding() else Label("isn’t adding")

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        if _adds_up(world):
            return ""
        return "$20 counted twice" if snapshot.adds_up(world) > TOTAL else "$20 vanished"

    def mistake(self, world: World) -> str:
        return f"They have ${TOTAL}, but they counted ${snapshot.adds_up(world)}." if self.harm(world) else ""


_CAT_COUNTS = Move("deliver a>c Marker", "Cat counts $100. Any money that reaches her now is late.")


def _counted_twice(add: str, send: str) -> dict[str, Any]:
    """Return the attack on a payee that adds money after the payer's marker."""
    counting = {
        "together": (Move("deliver a>b Marker", "Bob counts $100 and passes the word on."),),
        "early": (Move("deliver a>b Marker", "Bob passes the word on."), Move("timer b count", "Then he counts $100.")),
    }
    reaction = {"all": "Cat carries on adding late money.", "after": "Cat starts adding late money."}
    return {
        "script": (
            _CAT_COUNTS,
            *counting[send],
            Move("timer b c, 20", "The engineer has Bob mail $20 that he has already counted."),
            Move("deliver b>c Marker", reaction[add]),
            Move("deliver b>c Money", "Cat adds the $20, so it’s in both counts."),
        ),
        "why": "Bob counted the $20, and then Cat added it again. What should his “Count!” have told her?",
        "last_word": "I hope you kept the saddle.",
    }


_MISSED: dict[str, Any] = {
    "script": (
        _CAT_COUNTS,
        Move("deliver a>b Marker", "Bob passes the word on, but he hasn’t counted yet."),
        Move("deliver b>c Marker", "Cat thinks that Bob has counted, so she stops adding."),
        Move("timer b c, 20", "The engineer has Bob mail $20."),
        Move("timer b count", "Bob finally counts, and finds $80."),
        Move("deliver b>c Money", "Cat has stopped adding, so nobody counts the $20."),
    ),
    "why": "Cat took Bob’s letter to mean that he had counted, but he hadn’t. They both missed the $20.",
    "last_word": "“Count!” said Bob, and went to lunch.",
}

_EXACT: dict[str, Any] = {
    "script": (
        _CAT_COUNTS,
        Move("timer b c, 20", "The engineer has Bob mail $20 just before he counts."),
        Move("deliver a>b Marker", "Bob counts $80. His “Count!” can’t overtake the $20."),
        Move("deliver b>c Money", "Cat is still adding late money, so she catches it."),
        Move("deliver b>c Marker", "Cat stops adding. That makes $300."),
    ),
    "why": (
        "Bob’s “Count!” marks the moment he counted, which is why it’s called a marker. Cat adds the money that "
        "he sent before that moment. Any money that he sends later is already in his count."
    ),
    "last_word": "Every dollar counted, just as I guaranteed. Eventually. With help.",
}


def _draft(add: str, send: str) -> Draft:
    bob = checkpointing.bank(_EarlyPayer if send == "early" else snapshot.Branch)["b"]
    cat = replace(checkpointing.bank(_Payee)["c"], add=add)
    arguments = {**started_audit(b=bob, c=cat), "always": {"adds up": _adds_up}}
    ending = {"early": _MISSED, "together": _EXACT}[send] if add == "until" else _counted_twice(add, send)
    return Draft(display=_Designed(), arguments=arguments, so_far=SO_FAR, **ending)


BLUEPRINTS = {
    "money in flight": Blueprint(
        goal="Get Bob’s $20 counted exactly once.",
        premise="Bob may pay Cat before or after he counts. The mail stays in order.",
        decisions=(
            Decision(
                "add",
                "When should Cat add late money?",
                (
                    Option("all", "Always add late money", "Cat never lets a dollar slip past.", "shield"),
                    Option(
                        "until", "Stop adding at Bob’s “Count!”", "Cat adds money until his letter arrives.", "timer"
                    ),
                    Option("after", "Start adding at Bob’s “Count!”", "Cat waits for his go-ahead.", "check"),
                ),
            ),
            Decision(
                "send",
                "When should Bob mail his “Count!”?",
                (
                    Option("early", "Bob mails “Count!” and counts later", "Cat gets the news sooner.", "bolt"),
                    Option("together", "Bob mails “Count!” as he counts", "He does nothing else in between.", "send"),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_over,
    )
}
