"""The deaf bank's blueprint: what it does with an early abort, and when it may forget a cancelled order."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.banks import OWNERS, state_of, tpc
from distlib.browser._board.displays.deaf_bank import ALICE, MANAGER, WASTED_WORK, Card, PizzaOrder
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import Message, Save, Send, SetTimer, World
from distlib.puzzles import tpc as chapter

_EXPIRY = "expiry"
"""The name of the timer with which a bank forgets a cancelled order."""


@dataclass(frozen=True)
class _Receipt(Message):
    """A ghost message, which only tells the invariant that a bank has received an abort."""


class _Coordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that ignores receipts."""

    def on_message(self, source: str, message: Any) -> Any:
        return (self, ()) if isinstance(message, _Receipt) else super().on_message(source, message)


@dataclass(frozen=True)
class _Bank(tpc.Bank):  # type: ignore[misc]
    """A bank whose `early` and `forget` are the keys of the chosen options."""

    early: str = "disk"
    forget: str = "never"

    def on_decision(self, source: str, transfer: str, state: str) -> Any:
        node, effects = super().on_decision(source, transfer, state)
        if state != tpc.ABORTED:
            return node, effects
        if transfer not in self.log and self.early == "reply":
            node, effects = self, (Send(source, tpc.Vote(transfer, "no")),)
        if transfer not in self.log and self.early == "memory":
            effects = ()
        if transfer in node.log and self.forget == "timeout":
            effects = (*effects, SetTimer(_EXPIRY, self.timeout))
        return node, (*effects, Send(source, _Receipt()))

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        if self.forget == "refusal":
            node, erasure = node._forget_aborts()
            return node, (*effects, *erasure)
        return node, effects

    def on_timer(self, timer: str) -> Any:
        return self._forget_aborts() if timer == _EXPIRY else super().on_timer(timer)

    def _forget_aborts(self) -> Any:
        log = self.log - {transfer for transfer, entry in self.log.items() if entry.state == tpc.ABORTED}
        return (self, ()) if log == self.log else (replace(self, log=log), (Save(log),))  # type: ignore[call-arg]


def _wastes_no_work(world: World) -> bool:
    """Check that the manager is never prepared once he has received an abort."""
    return not (state_of(MANAGER, world) == tpc.IN_DOUBT and (MANAGER, ALICE, _Receipt()) in world.in_flight)


class _ListeningManager(PizzaOrder):
    """Shows what the manager remembers about an abort, and whether he has counted the pennies."""

    triumph = "The crossword gets finished"

    def card(self, name: str, world: World) -> Card:
        if name == MANAGER and self.harm(world):
            return WASTED_WORK
        if name != MANAGER or state_of(name, world) != tpc.ABORTED:
            return super().card(name, world)
        if world.saved[name]:
            return Label("knows it’s off", "good"), Entry("Note: “#1 is off”", shade=2, symbol="tombstone")
        return Label("knows it’s off", "good"), Entry("In his head: “#1 is off”", is_firm=False, symbol="memory")

    def message(self, message: Any) -> Label:
        label = super().message(message)
        if isinstance(message, tpc.Prepare):
            return label._replace(text="Order #1")
        return label._replace(text=f"{label.text} #1") if isinstance(message, tpc.Decision) else label

    def timer(self, name: str, timer: Hashable) -> str:
        return "Wait a day" if (name, timer) == (MANAGER, _EXPIRY) else ""

    def is_redundant(self, target: str, message: Any) -> bool:
        is_refusal = isinstance(message, tpc.Vote) and message.answer == "no"
        return (target == ALICE and not is_refusal) or super().is_redundant(target, message)

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        return "" if _wastes_no_work(world) else "100,000 pennies for nothing"

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return Stake("He got “Cancel” but still counted every penny.", "bad")
        if state_of(MANAGER, world) == tpc.ABORTED:
            return Stake("The manager knows that order #1 is off.")
        return Stake("The manager doesn’t know that order #1 is off.", "wait")


_SO_FAR = (Move(REQUEST), Move("deliver coordinator>p2 Prepare"), Move("timer coordinator"))
_BOB_CANCELS = Move("deliver coordinator>p2 Decision")
_ABORT, _PREPARE = "deliver coordinator>p1 Decision", "deliver coordinator>p1 Prepare"
_SAVED = Move(_ABORT, "“Cancel” arrives first, and he writes down its order number.")
_CRASH = Move("crash p1", "For a bank manager, that means a nap.")
_COUNTS = Move(_PREPARE, "“Ah, an order!” He rolls up his sleeves and counts every last penny.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "reply": {
        "script": (
            Move(_ABORT, "“Cancel” arrives first. He answers “I refuse”, and thinks no more about it."),
            Move("deliver p1>coordinator Vote", "She has already cancelled, and she can’t get her first letter back."),
            _COUNTS,
        ),
        "why": (
            "The reply told Alice nothing new, and the manager himself kept no record. When the order arrived, nothing "
            "stopped him from starting work."
        ),
        "last_word": "Your bank talks, but it still doesn’t listen.",
    },
    "memory": {
        "script": (
            Move(_ABORT, "“Cancel” arrives first, and he makes a mental note."),
            _CRASH,
            Move("start p1", "He wakes up refreshed, and his mind is a blank."),
            _COUNTS,
        ),
        "why": (
            "The only record of “Cancel” was in the manager’s head, so the crash erased it. The order was in flight "
            "all along, and looked brand new when it arrived."
        ),
        "last_word": "My bank was deaf. Yours listens beautifully, and has amnesia.",
    },
    "refusal": {
        "script": (
            _SAVED,
            Move(_PREPARE, "He finds his note and refuses. Job done, so he throws the note away."),
            Move(_PREPARE, "The engineer resends the order. With no note to stop him, the manager starts counting."),
        ),
        "why": (
            "The note stopped the order once, but a network can deliver a message twice. The duplicate arrived after "
            "the note had gone, so it looked like a new order."
        ),
        "last_word": "First no, then yes. Your position has evolved.",
    },
    "timeout": {
        "script": (
            _SAVED,
            Move(f"timer p1 {_EXPIRY}", "The engineer sits on the order, and the manager throws his note away."),
            _COUNTS,
        ),
        "why": (
            "The note expired while the order was still in flight. A longer timeout makes that less likely, but this "
            "network can delay a message for any length of time."
        ),
        "last_word": "You waited a day. I waited a day and a minute.",
    },
    "never": {
        "script": (
            _SAVED,
            _CRASH,
            Move("start p1", "He wakes up and finds his note."),
            Move(_PREPARE, "Your old trick: order #1 arrives late. Its number is on his note, so he refuses."),
        ),
        "why": (
            "A saved note that says “#1 is off” is called a tombstone. It survives a crash and stops every late copy "
            "of order #1, but not Alice’s next order, #2. Keep it for as long as order #1 could still arrive."
        ),
        "last_word": "A record of an order that never happened? More paperwork! I love it.",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _draft(early: str, forget: str) -> Draft:
    nodes = chapter.banks(2, coordinator=_Coordinator, bank=_Bank)
    for bank in OWNERS:
        nodes[bank] = replace(nodes[bank], early=early, forget=forget, others=())
    ending = _ENDINGS[forget if early == "disk" else early]
    return Draft(
        display=_ListeningManager(),
        arguments={
            "nodes": nodes,
            "always": {"all or nothing": tpc.all_or_nothing, "no wasted work": _wastes_no_work},
        },
        so_far="Alice has cancelled order #1. The order and her “Cancel” are both on their way to the bank.",
        script=(*_SO_FAR, _BOB_CANCELS, *ending["script"]),
        why=ending["why"],
        last_word=ending["last_word"],
    )


BLUEPRINTS = {
    "a deaf bank": Blueprint(
        goal="After “Cancel”, the manager never starts on that order.",
        premise="Orders are numbered. The manager refuses any that he knows are cancelled. A crash wipes his memory.",
        decisions=(
            Decision(
                "early",
                "What if “Cancel” arrives before the order?",
                (
                    Option("memory", "Make a mental note", "No money is involved yet, so skip the form.", "memory"),
                    Option("disk", "Write “Cancel” down", "File the number of an order he hasn’t seen.", "page"),
                    Option("reply", "Refuse immediately", "Tell Alice, and keep no record.", "send"),
                ),
            ),
            Decision(
                "forget",
                "When can he forget a cancelled order?",
                (
                    Option("refusal", "Forget after refusing", "The order has come and gone.", "ban"),
                    Option("never", "Keep the note forever", "Old cancellations pile up forever.", "lock"),
                    Option("timeout", "Forget after a day", "Letters usually take a few minutes.", "timer"),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
