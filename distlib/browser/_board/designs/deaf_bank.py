"""The deaf bank's blueprint: what it does with an early abort, and when it may forget a cancelled order."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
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
            "Replying “I refuse” told Alice nothing new, and the manager kept no record. When order #1 arrived, "
            "nothing stopped him from counting."
        ),
        "last_word": "Your bank talks, but it still doesn’t listen.",
    },
    "memory": {
        "script": (
            Move(_ABORT, "“Cancel” arrives first, and he makes a mental note."),
            _CRASH,
            Move("start p1", "The manager wakes up refreshed, and his mind is a blank."),
            _COUNTS,
        ),
        "why": (
            "A crash wiped the manager’s mental note while order #1 was still in flight. When the order arrived, it "
            "looked brand new."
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
            "The manager refused order #1 and threw his note away. Then a duplicate of the order arrived, and it "
            "looked brand new."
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
            "The engineer delayed order #1 until the manager had thrown his note away. A longer wait wouldn’t help, "
            "because a delay can outlast any timeout."
        ),
        "last_word": "You waited a day. I waited a day and a minute.",
    },
    "never": {
        "script": (
            _SAVED,
            _CRASH,
            Move("start p1", "The manager wakes up and finds his note."),
            Move(_PREPARE, "Your old trick: order #1 arrives late. Its number is on his note, so he refuses."),
        ),
        "why": (
            "A written note survives a crash, so it’s still there to stop order #1. The manager can’t know when the "
            "last duplicate will arrive, so he must keep the note forever. Such a note is called a tombstone."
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
        premise="The engineer can delay or duplicate any letter, and crash the manager, which wipes his memory.",
        decisions=(
            Decision(
                "early",
                "What does he do with it?",
                (
                    Option("memory", "Remember “#1 is off”", "No money has moved, so skip the paperwork.", "memory"),
                    Option("disk", "Write down “#1 is off”", "File a note on an order he has never seen.", "page"),
                    Option("reply", "Tell Alice “I refuse #1”", "Answer immediately, and keep no record.", "send"),
                ),
                (
                    Panel("alice/happy pizza", "Alice posts order #1: $1,000 for 100 pizzas."),
                    Panel("alice/sheepish bread", "She’d rather have toast, and posts “Cancel #1”."),
                    Panel("envelope @p1", "“Cancel #1” reaches the manager first."),
                ),
            ),
            Decision(
                "forget",
                "When can he forget about #1?",
                (
                    Option("refusal", "Forget #1 after refusing it", "By then the order has come and gone.", "ban"),
                    Option("never", "Never forget #1", "Old cancellations pile up forever.", "lock"),
                    Option("timeout", "Forget #1 after a day", "Letters usually take a few minutes.", "timer"),
                ),
                (
                    Panel("@p1 -pizza", "Monday, 9:00. He knows to refuse order #1."),
                    Panel("snail envelope", "Order #1 is still somewhere in the post."),
                    Panel("@p1 wastebasket", "He does love a good clear-out."),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
