"""Shared code for the payment puzzles' second rounds: starting states, invariants, amounts and purchases."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.display import Happening, Label, Stake, Token
from distlib.browser._board.displays.banks import COIN, OPENING, OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import Payment
from distlib.node import Map, Save, Send, SetTimer, Step, World
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind

AMOUNTS = Map(p1=-1, p2=1)
DOLLARS_PER_UNIT = 40
PURCHASE = "purchase"
"""The name of the timer with which a customer goes shopping, and of the log entry that records the purchase."""
BOTH_VOTE = (Move("deliver customer"), Move("deliver coordinator>p1 Prepare"), Move("deliver coordinator>p2 Prepare"))
LAST_VOTE_IN_FLIGHT = "Both banks have voted yes. The coordinator has Bob’s vote, and Alice’s is still in flight."


def voting(coordinator: Any, bank: Any, *, voted: Sequence[str] = (), counted: Sequence[str] = ()) -> dict[str, Any]:
    """Return nodes of the given classes in the middle of the vote.

    By default, both yes votes are in flight. If only some banks have `voted`, or have had their votes `counted`, the
    rest have yet to receive `Prepare`.
    """
    nodes = chapter.banks(2, coordinator=coordinator, bank=bank)
    del nodes["customer"]
    counting, (*requests, timer) = nodes["coordinator"].on_begin("customer", TRANSFER, AMOUNTS)
    start = {}
    for name in [*voted, *counted] or OWNERS:
        start[name] = nodes[name].on_prepare("coordinator", TRANSFER, AMOUNTS[name])
    for name in counted:
        counting, _ = counting.on_vote(name, TRANSFER, "yes")
        voter, effects = start[name]
        start[name] = voter, tuple(effect for effect in effects if not isinstance(effect, Send))
    unread = [request for request in requests if request.target not in start]
    return {"nodes": nodes, "start": {"coordinator": (counting, (Save(Map()), *unread, timer)), **start}}


def before_voting(bank: Any) -> dict[str, Any]:
    """Return banks of the given class, and a coordinator that has just sent `Prepare` to both of them."""
    nodes = chapter.banks(2, bank=bank)
    del nodes["customer"]
    counting, effects = nodes["coordinator"].on_begin("customer", TRANSFER, AMOUNTS)
    return {"nodes": nodes, "start": {"coordinator": (counting, (Save(Map()), *effects))}}


def is_yes(step: Happening) -> bool:
    """Return whether a step delivers a yes vote."""
    return step.kind is Kind.DELIVER and isinstance(step.subject, tpc.Vote) and step.subject.answer == "yes"


def same_outcome(world: World) -> bool:
    """Check that no node has aborted the transfer if another has committed it."""
    return not {tpc.COMMITTED, tpc.ABORTED} <= {state_of(name, world) for name in ("coordinator", *OWNERS)}


def adds_up(world: World) -> bool:
    """Check that once both banks have settled, the total is unchanged and every node agrees on the outcome."""
    if not all(is_settled(bank, world) for bank in OWNERS):
        return True
    logs: list[Any] = [world.saved[bank] for bank in OWNERS]
    moved = [log[TRANSFER].amount for log in logs if log[TRANSFER].state == tpc.COMMITTED]
    return same_outcome(world) and not sum(moved)


@dataclass(frozen=True)
class CommitWithAmount(tpc.Decision):  # type: ignore[misc]
    """A decision to commit that repeats the bank's amount."""

    amount: int


@dataclass(frozen=True)
class AmountCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that includes each bank's amount when it announces a commit."""

    amounts: Map = Map()  # in memory; supports only one transfer

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Step[Self]:
        node, effects = super().on_begin(customer, transfer, amounts)
        return replace(node, amounts=amounts), effects

    def decide(self, transfer: str, state: str) -> Step[Self]:
        node, (cancel, save, *tell) = super().decide(transfer, state)
        if state == tpc.COMMITTED:
            tell = [Send(bank, CommitWithAmount(transfer, state, self.amounts[bank])) for bank in self.banks]
        return node, (cancel, save, *tell)


class AmountBank(tpc.Bank):  # type: ignore[misc]
    """A bank that takes the amount from `Commit` if it has no record of the transfer."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, CommitWithAmount):
            return super().on_message(source, message)
        log = Map({message.transfer: tpc.Entry(tpc.IN_DOUBT, message.amount)}) | self.log
        return replace(self, log=log).settle(message.transfer, message.state)


class WithAmount(Payment):
    """Shows the amount on a `CommitWithAmount`."""

    def message(self, message: Any) -> Label:
        if isinstance(message, CommitWithAmount):
            return Label("Commit", "good", "pay $40" if message.amount < 0 else "receive $40")
        return super().message(message)


def dollars(log: Any) -> int:
    """Return the balance that results from the committed entries of a bank's log."""
    committed = (entry.amount for entry in (log or {}).values() if entry.state == tpc.COMMITTED)
    return OPENING + DOLLARS_PER_UNIT * int(sum(committed))


class ShoppingBank(AmountBank):
    """A bank whose customer can make one purchase, if enough of the balance isn't on hold."""

    price: ClassVar[int]  # in units

    def can_pay(self, units: int) -> bool:
        held = sum(max(0, -self.log[transfer].amount) for transfer in self.in_doubt())
        return bool(dollars(self.log) >= DOLLARS_PER_UNIT * (units + held))

    def open_shop(self) -> tuple[SetTimer, ...]:
        return () if PURCHASE in self.log else (SetTimer(PURCHASE, self.timeout),)

    def on_timer(self, name: str) -> Any:
        if name != PURCHASE:
            return super().on_timer(name)
        if not self.can_pay(self.price):
            return self, self.open_shop()
        log = self.log | {PURCHASE: tpc.Entry(tpc.COMMITTED, -self.price)}
        return replace(self, log=log), (Save(log),)

    def label(self) -> Any:
        return tpc.latest([entry.state for name, entry in self.log.items() if name != PURCHASE])


def has_shopped(bank: str, world: World) -> bool:
    """Return whether a purchase is on a bank's disk."""
    log: Any = world.saved[bank] or {}
    return PURCHASE in log


class Shopping(Payment):
    """Shows a payment during which a customer can go shopping, so that the total isn't what is at stake."""

    coordinator_timer = ""
    shopper = ""
    """The bank whose customer can go shopping."""
    purchase = ""
    """The label of the button that makes the purchase."""

    def timer(self, name: str, timer: Hashable) -> str:
        return self.purchase if timer == PURCHASE else super().timer(name, timer)

    def balance(self, bank: str, world: World) -> int:
        return dollars(world.saved[bank])

    def figure(self, name: str, world: World) -> str:
        return super().figure(name, world).replace("$-", "−$")

    def stake(self, world: World) -> Stake:
        figures = [(f"{OWNERS[self.shopper]} has", self.figure(self.shopper, world))]
        held, group = self.balance(self.shopper, world) // COIN, 0 if self.shopper == "p1" else 2
        coins = [Token("$", group, is_missing=held < 0)] * abs(held)
        if self.harm(world):
            return Stake(self.verdict, "bad", figures, coins)
        warning = self.warning(world)
        return Stake(warning or "Every dollar is accounted for.", "wait" if warning else "good", figures, coins)
