"""The deaf bank's blueprint: what it does with an early abort, and when it may forget a cancelled payment."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.deaf_bank import Wishes
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import Message, Save, Send, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _Receipt(Message):
    """A bank's acknowledgement of an abort, which may ask the coordinator to repeat it."""

    wants_repeat: bool = False


@dataclass(frozen=True)
class _AllClear(Message):
    """The coordinator's promise to send no further `Prepare`."""


@dataclass(frozen=True)
class _Coordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that answers receipts."""

    gives_all_clear: bool = False

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Receipt):
            return super().on_message(source, message)
        if message.wants_repeat:
            return self.on_ask(source, TRANSFER)
        return self, (Send(source, _AllClear()),) if self.gives_all_clear else ()


@dataclass(frozen=True)
class _Bank(tpc.Bank):  # type: ignore[misc]
    """A bank whose `early` and `forget` are the keys of the chosen options."""

    early: str = "disk"
    forget: str = "never"

    def on_decision(self, source: str, transfer: str, state: str) -> Any:
        node, effects = super().on_decision(source, transfer, state)
        if state != tpc.ABORTED:
            return node, effects
        if transfer not in self.log and self.early == "return":
            return self, (Send(source, _Receipt(wants_repeat=True)),)
        if transfer not in self.log and self.early == "memory":
            effects = ()
        return node, (*effects, Send(source, _Receipt()))

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        if self.forget == "refusal" and transfer in self.log and transfer not in self.in_doubt():
            node, erasure = self._forget_abort()
            return node, (*effects, *erasure)
        return node, effects

    def on_message(self, source: str, message: Any) -> Any:
        return self._forget_abort() if isinstance(message, _AllClear) else super().on_message(source, message)

    def _forget_abort(self) -> Any:
        if TRANSFER not in self.log or self.log[TRANSFER].state != tpc.ABORTED:
            return self, ()
        log = self.log - {TRANSFER}
        return replace(self, log=log), (Save(log),)  # type: ignore[call-arg]


def _has_had_abort(world: World) -> bool:
    """Return whether Alice's bank has ever acknowledged an abort. In this game, a sent message stays in flight."""
    return any(source == "p1" and isinstance(message, _Receipt) for source, _, message in world.in_flight)


def _alice_can_shop(world: World) -> bool:
    """Check that Alice's money is never frozen once her bank has received an abort."""
    return not (_has_had_abort(world) and state_of("p1", world) == tpc.IN_DOUBT)


class _ListeningBanks(Wishes):
    """Shows what Alice's bank remembers about an abort, and whether her money is frozen."""

    triumph = "Alice gets her bike"
    shows_bank_memory = True

    def __init__(self, *, shows_receipts: bool) -> None:
        super().__init__()
        self.shows_receipts = shows_receipts

    def status(self, name: str, world: World) -> Label:
        return Label("no file") if name in OWNERS and not state_of(name, world) else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Receipt):
            return Label("Send it again" if message.wants_repeat else "Got it")
        return Label("All clear") if isinstance(message, _AllClear) else super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        if isinstance(message, _Receipt):
            return not self.shows_receipts
        return isinstance(message, tpc.Vote) or super().is_redundant(target, message)  # voting is over

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def harm(self, world: World) -> str:
        return super().harm(world) if _alice_can_shop(world) else "Alice’s card is declined"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if not _alice_can_shop(world):
            figures = [*stake.figures[:2], ("Frozen", "$40")]
            return stake._replace(note="The payment is off, but Alice’s $40 is frozen. No bike!", figures=figures)
        if state_of("p1", world) == tpc.ABORTED:
            return stake._replace(note="Nothing is frozen, so Alice can buy her bike.", tone="good")
        return stake._replace(note="Alice’s bank has no file, so it would vote yes.", tone="wait")


_SO_FAR = (Move(REQUEST), Move("deliver coordinator>p2 Prepare"), Move("timer coordinator"))
_BOB_CANCELS = Move("deliver coordinator>p2 Decision")
_ABORT, _PREPARE = "deliver coordinator>p1 Decision", "deliver coordinator>p1 Prepare"
_FILED = Move(_ABORT, "“Abort” arrives first. The bank opens a file on disk, and marks it “cancelled”.")
_CRASH = Move("crash p1", "The engineer whistles innocently.")
_FROZEN = Move(_PREPARE, "The old “Prepare” looks brand new. The bank votes yes, and freezes Alice’s $40.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "return": {
        "script": (
            Move(_ABORT, "“Abort” arrives first, so the bank asks for it to be sent again."),
            Move("deliver p1>coordinator _Receipt", "The coordinator resends “Abort”, and the engineer sits on it."),
            _FROZEN,
        ),
        "why": (
            "The bank returned “Abort” and kept no record, so it was as deaf as before when “Prepare” arrived. "
            "Alice’s money stays frozen for as long as the network delays the second “Abort”."
        ),
        "last_word": "Your “Abort” is in the post. I am the post.",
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
            _FILED,
            Move(_PREPARE, "It finds the file and votes no. Job done, so it shreds the file."),
            Move(_PREPARE, "The engineer delivers a duplicate. With no file, the bank votes yes and freezes $40."),
        ),
        "why": (
            "The file stopped the first “Prepare”, but the network can deliver a message twice. The duplicate arrived "
            "after the file had been shredded, so it looked like a new payment."
        ),
        "last_word": "First no, then yes. Your position has evolved.",
    },
    "clear": {
        "script": (
            _FILED,
            Move("deliver p1>coordinator _Receipt", "The coordinator promises never to send another “Prepare”."),
            Move("deliver coordinator>p1 _AllClear", "The bank shreds the file. But look what’s still in flight…"),
            _FROZEN,
        ),
        "why": (
            "The coordinator kept its word and sent nothing more, but it couldn’t recall the “Prepare” that was "
            "already in flight. “All clear” overtook that message, just as “Abort” had."
        ),
        "last_word": "The coordinator had no more to send. I had a spare.",
    },
    "never": {
        "script": (
            _FILED,
            _CRASH,
            Move("start p1", "It restarts, and finds the file on its disk."),
            Move(_PREPARE, "Your old trick: “Prepare” arrives late. The bank votes no, and Alice buys her bike."),
        ),
        "why": (
            "A saved record that says “this is cancelled” is called a tombstone. It survives a crash, and stops every "
            "late or duplicate “Prepare”. The price is a permanent record of every aborted payment."
        ),
        "last_word": "A file for a payment that never happened? More paperwork! I love it.",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _draft(early: str, forget: str) -> Draft:
    nodes = chapter.banks(2, coordinator=_Coordinator, bank=_Bank)
    nodes["coordinator"] = replace(nodes["coordinator"], gives_all_clear=forget == "clear")
    for bank in OWNERS:
        nodes[bank] = replace(nodes[bank], early=early, forget=forget, others=())
    flaw = forget if early == "disk" else early
    ending = _ENDINGS[flaw]
    return Draft(
        display=_ListeningBanks(shows_receipts=flaw in ("return", "clear")),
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
        premise="A bank votes no if it knows that a payment is off. Banks can crash, and messages can arrive twice.",
        decisions=(
            Decision(
                "early",
                "What if “Abort” arrives and there’s no file?",
                (
                    Option(
                        "memory", "Memorize an early “Abort”", "No money is involved yet, so memory will do.", "memory"
                    ),
                    Option(
                        "disk", "File an early “Abort”", "The bank opens a file on disk, just to cancel it.", "disk"
                    ),
                    Option(
                        "return", "Return an early “Abort”", "The coordinator resends it until there’s a file.", "undo"
                    ),
                ),
            ),
            Decision(
                "forget",
                "When may a bank forget a cancelled payment?",
                (
                    Option(
                        "never", "Never forget a payment", "Old records pile up, even if no “Prepare” comes.", "lock"
                    ),
                    Option(
                        "refusal",
                        "Forget after voting no",
                        "Once “Prepare” is refused, the record has done its job.",
                        "ban",
                    ),
                    Option(
                        "clear", "Forget on “All clear”", "The coordinator promises never to resend “Prepare”.", "check"
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
