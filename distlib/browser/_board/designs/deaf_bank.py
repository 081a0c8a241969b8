"""The deaf bank's blueprint: what it does with an early abort, and when it may forget a cancelled payment."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.banks import OWNERS, state_of, tpc
from distlib.browser._board.displays.deaf_bank import BikeMoney, is_frozen
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import Message, Save, Send, SetTimer, World
from distlib.puzzles import tpc as chapter

_EXPIRY = "expiry"
"""The name of the timer with which a bank forgets a cancelled payment."""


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


def _alice_can_shop(world: World) -> bool:
    """Check that Alice's money is never frozen once her bank has received an abort."""
    return not (is_frozen(world) and ("p1", "coordinator", _Receipt()) in world.in_flight)


class _ListeningBanks(BikeMoney):
    """Shows what Alice's bank remembers about an abort, and whether her money is frozen."""

    triumph = "Alice gets her bike"
    shows_bank_memory = True

    def status(self, name: str, world: World) -> Label:
        return Label("no record") if name in OWNERS and not state_of(name, world) else super().status(name, world)

    def timer(self, name: str, timer: Hashable) -> str:
        if timer == _EXPIRY:
            return "Time out: forget" if name == "p1" else ""
        return super().timer(name, timer)

    def is_redundant(self, target: str, message: Any) -> bool:
        is_refusal = isinstance(message, tpc.Vote) and message.answer == "no"
        return (target == "coordinator" and not is_refusal) or super().is_redundant(target, message)

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        return super().harm(world) if _alice_can_shop(world) else "Alice’s card is declined"

    def stake(self, world: World) -> Stake:
        if not _alice_can_shop(world):
            return self.wallet(world, "The payment is off, but $40 is frozen. No bike!", "bad")
        if state_of("p1", world) == tpc.ABORTED:
            return self.wallet(world, "Her bank knows that the payment is off.", "good")
        return self.wallet(world, "Her bank has no record, so it would vote yes.", "wait")


_SO_FAR = (Move(REQUEST), Move("deliver coordinator>p2 Prepare"), Move("timer coordinator"))
_BOB_CANCELS = Move("deliver coordinator>p2 Decision")
_ABORT, _PREPARE = "deliver coordinator>p1 Decision", "deliver coordinator>p1 Prepare"
_SAVED = Move(_ABORT, "“Abort” arrives first, and the bank saves “cancelled” on its disk.")
_CRASH = Move("crash p1", "The engineer whistles innocently.")
_FROZEN = Move(_PREPARE, "The old “Prepare” looks brand new. The bank votes yes and freezes Alice’s $40.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "reply": {
        "script": (
            Move(_ABORT, "“Abort” arrives first. The bank votes no and thinks no more about it."),
            Move("deliver p1>coordinator Vote", "It has already aborted, and it can’t recall its “Prepare”."),
            _FROZEN,
        ),
        "why": (
            "The no vote told the coordinator nothing new, and the bank itself kept no record. When “Prepare” arrived, "
            "nothing stopped it from voting yes."
        ),
        "last_word": "Your bank talks, but it still doesn’t listen.",
    },
    "memory": {
        "script": (
            Move(_ABORT, "“Abort” arrives first. The bank makes a mental note that the payment is off."),
            _CRASH,
            Move("start p1", "It restarts with an empty disk, and the note is gone."),
            _FROZEN,
        ),
        "why": (
            "The bank’s only record of the abort was in memory, so the crash erased it. “Prepare” was in flight all "
            "along, and arrived at a bank that had never heard of the payment."
        ),
        "last_word": "My bank was deaf. Yours listens beautifully, and has amnesia.",
    },
    "refusal": {
        "script": (
            _SAVED,
            Move(_PREPARE, "It finds the record and votes no. Job done, so it forgets the payment."),
            Move(_PREPARE, "The engineer delivers a duplicate. With no record, the bank votes yes and freezes $40."),
        ),
        "why": (
            "The record stopped the first “Prepare”, but the network can deliver a message twice. The duplicate "
            "arrived after the record had gone, so it looked like a new payment."
        ),
        "last_word": "First no, then yes. Your position has evolved.",
    },
    "timeout": {
        "script": (
            _SAVED,
            Move(f"timer p1 {_EXPIRY}", "The engineer sits on “Prepare” for a day, and the bank forgets the payment."),
            _FROZEN,
        ),
        "why": (
            "The record expired while “Prepare” was still in flight. A longer timeout makes that less likely, but "
            "this network can delay a message for any length of time."
        ),
        "last_word": "You waited a day. I waited a day and a minute.",
    },
    "never": {
        "script": (
            _SAVED,
            _CRASH,
            Move("start p1", "It restarts and finds the record on its disk."),
            Move(_PREPARE, "Your old trick: “Prepare” arrives late. The bank votes no, and Alice buys her bike."),
        ),
        "why": (
            "A saved record that says “this is cancelled” is called a tombstone. It survives a crash, and stops every "
            "late or duplicate “Prepare”. The price is a permanent record of every aborted payment."
        ),
        "last_word": "A record of a payment that never happened? More paperwork! I love it.",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _draft(early: str, forget: str) -> Draft:
    nodes = chapter.banks(2, coordinator=_Coordinator, bank=_Bank)
    for bank in OWNERS:
        nodes[bank] = replace(nodes[bank], early=early, forget=forget, others=())
    ending = _ENDINGS[forget if early == "disk" else early]
    return Draft(
        display=_ListeningBanks(),
        arguments={
            "nodes": nodes,
            "always": {"all or nothing": tpc.all_or_nothing, "Alice can shop": _alice_can_shop},
        },
        so_far="The coordinator has timed out. “Prepare” and “Abort” are both in flight to Alice’s bank.",
        script=(*_SO_FAR, _BOB_CANCELS, *ending["script"]),
        why=ending["why"],
        last_word=ending["last_word"],
    )


BLUEPRINTS = {
    "a deaf bank": Blueprint(
        goal="Once her bank gets “Abort”, Alice can buy her bike.",
        premise="A bank that remembers an “Abort” won’t freeze the money. The engineer will try all your tricks.",
        decisions=(
            Decision(
                "early",
                "What if “Abort” arrives before “Prepare”?",
                (
                    Option("memory", "Keep “Abort” in memory", "No money is involved yet, so skip the disk.", "memory"),
                    Option("disk", "Save “Abort” on disk", "Record a payment just to cancel it.", "disk"),
                    Option("reply", "Vote no immediately", "Tell the coordinator, and store nothing.", "send"),
                ),
            ),
            Decision(
                "forget",
                "When may a bank forget a cancelled payment?",
                (
                    Option("refusal", "Forget after “Prepare”", "Once that is refused, the job is done.", "ban"),
                    Option("never", "Never forget", "Old records pile up forever.", "lock"),
                    Option("timeout", "Forget after a day", "Messages usually take under a second.", "timer"),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
