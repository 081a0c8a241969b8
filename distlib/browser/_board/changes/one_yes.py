"""The two hotfixes for the coordinator that commits after a single yes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import (
    AMOUNTS,
    PURCHASE,
    Shopping,
    ShoppingBank,
    adds_up,
    has_shopped,
    is_yes,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import Payment
from distlib.node import Map, Message, Save, Send, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter

_ALICE_IS_BROKE = 10
"""Alice's balance, in dollars, in the game in which her bank refuses."""


def _after_refusal(coordinator: Any, bank: Any, refuser: str) -> dict[str, Any]:
    """Return a game in which one bank's no is in flight, and so is the other bank's `Prepare`."""
    nodes = chapter.banks(2, coordinator=coordinator, bank=bank)
    del nodes["customer"]
    counting, (*requests, _) = nodes["coordinator"].on_begin("customer", TRANSFER, AMOUNTS)
    unread = [request for request in requests if request.target != refuser]
    log = Map({TRANSFER: tpc.Entry(tpc.ABORTED, 0)})
    refusal = replace(nodes[refuser], log=log), (Save(log), Send("coordinator", tpc.Vote(TRANSFER, "no")))
    return {"nodes": nodes, "start": {"coordinator": (counting, (Save(Map()), *unread)), refuser: refusal}}


@dataclass(frozen=True)
class _NumberedYes(tpc.Vote):  # type: ignore[misc]
    """A yes vote with a serial number, which lets the coordinator detect duplicates."""

    number: int


@dataclass(frozen=True)
class _NumberingBank(tpc.Bank):  # type: ignore[misc]
    """A bank that numbers its yes votes. The numbers stop at two, which keeps the game finite."""

    sent: int = 0  # in memory; supports only one transfer

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        if transfer not in node.in_doubt():
            return node, effects
        number = min(self.sent + 1, 2)
        saves = [effect for effect in effects if isinstance(effect, Save)]
        return replace(node, sent=number), (*saves, Send(coordinator, _NumberedYes(transfer, "yes", number)))


@dataclass(frozen=True)
class _CountingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that commits once it has received as many distinct yes votes as there are banks."""

    counted: frozenset[tuple[str, int]] = frozenset()  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _NumberedYes):
            return super().on_message(source, message)
        if message.transfer not in self.missing:
            return self, ()
        node = replace(self, counted=self.counted | {(source, message.number)})
        return node.decide(message.transfer, tpc.COMMITTED) if len(node.counted) == len(self.banks) else (node, ())


class _Counting(Payment):
    goal = "Make Alice’s $40 vanish."
    verdict = "{idle} said no, but {moved} said yes twice."
    coordinator_timer = ""

    def status(self, name: str, world: World) -> Label:
        return Label("account frozen", "bad") if name == "p2" else super().status(name, world)

    def message(self, message: Any) -> Label:
        return Label(f"Yes #{message.number}") if isinstance(message, _NumberedYes) else super().message(message)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.missing:
            return [("", f"yes votes: {len(node.counted)} of 2")]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case tpc.Prepare() if before == tpc.IN_DOUBT:
                return "Asked again, it politely answers again."
            case tpc.Decision() if step.name == "p2":
                return "Bob’s account is frozen, so nothing can go in, whatever the coordinator says."
            case tpc.Vote(answer="no") if not step.is_ignored:
                return "Even an optimist takes no for an answer. It aborts, and Alice’s money is safe."
            case _ if not is_yes(step) or before:
                return ""
            case _ if step.is_ignored:
                return "It has seen this number before, so the duplicate doesn’t count. Nice try!"
            case _ if after:
                return "Two votes, two numbers, so it commits. It never checks who voted!"
        return "That’s one yes, and it needs another. You can resend any message that has arrived."

    def warning(self, world: World) -> str:
        return {
            "": "Bob’s bank has said no, but the coordinator hasn’t heard.",
            tpc.COMMITTED: "Committed, although Bob’s bank said no!",
        }.get(state_of("coordinator", world), "")


@dataclass(frozen=True)
class _Undo(Message):
    """The coordinator's order to reverse a transfer that it has committed."""

    transfer: str


class _UndoingCoordinator(mistakes.EagerCoordinator):  # type: ignore[misc]
    """A coordinator that commits after one yes, and reverses the commit if a no arrives later."""

    def on_vote(self, bank: str, transfer: str, answer: str) -> Any:
        if answer == "yes" or self.log.get(transfer) != tpc.COMMITTED:
            return super().on_vote(bank, transfer, answer)
        log = self.log | {transfer: tpc.ABORTED}
        orders = [Send(other, _Undo(transfer)) for other in self.banks if other != bank]
        return replace(self, log=log), (Save(log), *orders)


@dataclass(frozen=True)
class _UndoingBank(ShoppingBank):
    """A bank that reverses a transfer on request, if the money is still in the account."""

    price = 3
    log: Map = Map()  # on disk: the transfer and the purchase
    has_failed_to_undo: bool = False

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Undo):
            return super().on_message(source, message)
        entry = self.log[message.transfer]
        if entry.state != tpc.COMMITTED:
            return self.settle(message.transfer, tpc.ABORTED)
        if not self.can_pay(entry.amount):
            return replace(self, has_failed_to_undo=True), ()
        log = self.log | {message.transfer: entry._replace(state=tpc.ABORTED)}
        return replace(self, log=log), (Save(log),)


def _yes_and_no() -> dict[str, Any]:
    """Return a game in which Alice's no and Bob's yes are both in flight, and Bob can go shopping."""
    game = _after_refusal(_UndoingCoordinator, _UndoingBank, "p1")
    counting, (save, request) = game["start"]["coordinator"]
    bank, (*effects, _) = game["nodes"]["p2"].on_message("coordinator", request.message)
    game["start"] |= {"coordinator": (counting, (save,)), "p2": (bank, (*effects, *bank.open_shop()))}
    return game


def _every_undo_works(world: World) -> bool:
    return not any(bank.has_failed_to_undo for bank in world.of(_UndoingBank))


class _Undoing(Shopping):
    goal = "Leave Bob’s bank unable to return the $40."
    shopper, purchase = "p2", "Buy $120 guitar"
    verdict = "Bob’s bank can’t return the $40, because he spent it on a guitar."

    def balance(self, bank: str, world: World) -> int:
        return _ALICE_IS_BROKE if bank == "p1" else super().balance(bank, world)

    def status(self, name: str, world: World) -> Label:
        if name == "p2" and not _every_undo_works(world):
            return Label("can’t return $40", "bad")
        return Label("can’t pay $40", "bad") if name == "p1" else super().status(name, world)

    def message(self, message: Any) -> Label:
        return Label("Reversal", "bad", "−$40") if isinstance(message, _Undo) else super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _ if step.subject == PURCHASE and has_shopped(step.name, step.after):
                return "Bob has been paid, so he treats himself. He has three chords, and $20 left."
            case _ if step.subject == PURCHASE:
                return "Card declined. Bob has only $100."
            case tpc.Vote(answer="yes") if not before:
                return "One yes is enough, so it commits. It can always reverse that later."
            case tpc.Vote(answer="no") if before == tpc.COMMITTED:
                return "A late no? No problem. It sends a “Reversal” to take Bob’s $40 back."
            case tpc.Vote(answer="no") if not before:
                return "The no arrived first, so it aborts, and there is nothing to reverse."
            case tpc.Decision() if step.name == "p1":
                return "Alice has only $10, so her bank pays nothing, whatever the coordinator says."
            case tpc.Decision() if (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
                return "Bob now has $140, and no reason to doubt it."
            case _Undo() if after == tpc.COMMITTED:
                return "It refuses the “Reversal”: Bob has only $20 left, and a receipt for a guitar."
            case _Undo() if before == tpc.COMMITTED:
                return "It takes the $40 back, just as the engineer planned."
            case _Undo() if before == tpc.IN_DOUBT:
                return "It hasn’t paid Bob yet, so it simply cancels."
        return ""

    def warning(self, world: World) -> str:
        if has_shopped("p2", world):
            return "Bob has spent money that Alice never paid!"
        if state_of("p2", world) == tpc.COMMITTED:
            return "Alice never paid, but a “Reversal” can still take Bob’s $40 back."
        return "Committed, although Alice can’t pay!" if state_of("coordinator", world) == tpc.COMMITTED else ""

    def harm(self, world: World) -> str:
        return "" if _every_undo_works(world) else "Bob has spent it"


_ONE_YES = (
    Change(
        title="Reverse it if need be",
        rule="One yes still commits. After a late no, the coordinator retries a “Reversal” until it arrives.",
        so_far="Today Alice has only $10, so her bank has voted no. Bob’s bank has voted yes.",
        hint="A “Reversal” works as long as the money is still there. When can Bob afford that guitar?",
        why=(
            "Bob spent the $40 before the “Reversal” arrived, so his bank couldn’t return it. People act on a commit "
            "immediately, so the coordinator must hear every vote before it commits."
        ),
        boast="Warm-up over! If a bank ever does say no, I’ll just take the money back.",
        last_word="I asked for my $40 back. He offered to play me something.",
        star=2,
        display=_Undoing(),
        arguments={**_yes_and_no(), "always": {"every undo works": _every_undo_works}, "crashes": 0},
    ),
    Change(
        title="Count to two",
        rule="The coordinator commits once it has two yes votes. Votes are numbered, and each number counts once.",
        so_far="Today Bob’s account is frozen, so his bank has voted no. Alice’s bank has yet to vote.",
        hint="A duplicate yes doesn’t count. What else could you resend, to get a new one?",
        why=(
            "Alice’s bank was asked twice and answered twice, so the coordinator counted two yes votes before it "
            "heard the no. Count voters, not votes."
        ),
        boast="Fine, two yes votes it is. I have a good feeling about this: I can count to two.",
        last_word="Two yes votes! It seemed rude to ask who they were from.",
        star=0,
        display=_Counting(),
        arguments={
            **_after_refusal(_CountingCoordinator, _NumberingBank, "p2"),
            "always": {"all or nothing": adds_up},
            "crashes": 0,
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"one yes": _ONE_YES}
