"""The two hotfixes for the banks that send their yes before saving it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import (
    PURCHASE,
    AmountCoordinator,
    CommitWithAmount,
    Shopping,
    ShoppingBank,
    WithAmount,
    adds_up,
    dollars,
    has_shopped,
    voting,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, state_of, tpc
from distlib.browser._board.displays.payments import Payment, has_sent_yes
from distlib.node import Map, Message, Save, Send, World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind

_BOB_HAS_VOTED = "The coordinator has a yes from Bob’s bank. The “Prepare” for Alice’s bank is still in flight."


@dataclass(frozen=True)
class _Check(Message):
    """The coordinator's query about whether a bank has crashed."""

    transfer: str


@dataclass(frozen=True)
class _Health(Message):
    """A bank's answer to `_Check`."""

    transfer: str
    has_crashed: bool


@dataclass(frozen=True)
class _CheckingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that follows `Prepare` with a health check, and counts a yes only from a bank that passes it."""

    voted: frozenset[str] = frozenset()  # in memory; supports only one transfer
    healthy: frozenset[str] = frozenset()

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Any:
        node, effects = super().on_begin(customer, transfer, amounts)
        if not effects:
            return node, ()
        *requests, timer = effects
        return node, (*requests, *(Send(bank, _Check(transfer)) for bank in self.banks), timer)

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Health | tpc.Vote) or source not in self.missing.get(message.transfer, ()):
            return (self, ()) if isinstance(message, _Health) else super().on_message(source, message)
        match message:
            case _Health(has_crashed=False):
                node = replace(self, healthy=self.healthy | {source})
            case tpc.Vote(answer="yes"):
                node = replace(self, voted=self.voted | {source})
            case _:
                return self.decide(message.transfer, tpc.ABORTED)
        return node.on_vote(source, message.transfer, "yes") if source in node.voted & node.healthy else (node, ())


@dataclass(frozen=True)
class _CheckedBank(mistakes.HastyBank):  # type: ignore[misc]
    """A bank that votes before saving, and tells the coordinator whether it has ever restarted."""

    has_crashed: bool = False

    def on_start(self, saved: Map | None) -> Any:
        if saved is None:
            return self, (Save(Map()),)  # an empty log marks every later start as a restart
        node, effects = super().on_start(saved)
        return replace(node, has_crashed=True), effects

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Check):
            return self, (Send(source, _Health(message.transfer, self.has_crashed)),)
        return super().on_message(source, message)


class _HoldingBank(ShoppingBank):
    """A bank that keeps its promise only in memory, and takes the amount from the commit if it has forgotten it."""

    price = 2

    def on_start(self, saved: Map | None) -> Any:
        node, effects = super().on_start(saved)
        return node, (*effects, *node.open_shop())

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        if transfer not in self.log and not self.can_pay(-amount):
            return self, (Send(coordinator, tpc.Vote(transfer, "no")),)
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, tuple(effect for effect in effects if isinstance(effect, Send))


def no_overdraft(world: World) -> bool:
    """Check that neither balance is below zero."""
    return all(dollars(world.saved[bank]) >= 0 for bank in OWNERS)


class Forgetful(Payment):
    """Shows banks that send their yes before saving it, with each bank's memory beside its disk."""

    shows_bank_memory = True
    coordinator_timer = ""

    def pauses(self, step: Happening) -> bool:
        return isinstance(step.subject, tpc.Prepare)

    def twist(self, step: Happening, before: str, after: str) -> str:
        is_blank = step.name in OWNERS and step.kind is Kind.START and not after
        return "Vote? What vote? Its disk is empty." if is_blank else ""

    def warning(self, world: World) -> str:
        for bank, owner in OWNERS.items():
            if has_sent_yes(bank, world) and state_of("coordinator", world) != tpc.ABORTED:
                if not state_of(bank, world):
                    return f"{owner}’s bank said yes, and has forgotten it!"
                if state_of(bank, world) == tpc.ABORTED:
                    return f"{owner}’s bank said yes, and has cancelled!"
        return super().warning(world)


class _HealthCheck(Forgetful):
    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.missing:
            if "p1" in node.voted:
                return [("", "needs “All fine”")]
            return [("", "needs a yes" if "p1" in node.healthy else "needs both answers")]
        return super().memory(name, node, changing)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Health):
            return Label("I crashed", "bad") if message.has_crashed else Label("All fine", detail="no crashes")
        return Label("Any crashes?") if isinstance(message, _Check) else super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.is_ignored:
            return "It isn’t waiting for this answer." if isinstance(step.subject, _Health) else ""
        match step.subject:
            case _Check() if getattr(step.after.nodes[step.name], "has_crashed", False):
                return "It owns up to its crash."
            case _Check():
                return "It hasn’t crashed, and says so. That’s the truth, for now."
            case _Health(has_crashed=True):
                return "A bank that has crashed may have forgotten its yes, so the coordinator aborts."
            case _Health() | tpc.Vote() if after == tpc.COMMITTED:
                return "It has a yes and an “All fine” from each bank, so it commits."
            case _Health():
                return "Alice’s bank has passed the health check. Now the coordinator needs its yes."
            case tpc.Vote(answer="yes"):
                return "A yes is no longer enough. It also needs an “All fine” from Alice’s bank."
        return super().twist(step, before, after)


class Holding(Shopping, WithAmount):
    """Shows the hold on Alice's money, and the boots that she would like to spend it on."""

    goal = "Push Alice’s balance below zero."
    shopper, purchase = "p1", "Buy $80 boots"
    shows_bank_memory = True
    verdict = "Alice’s bank promised Bob $40, and then let her spend it."

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "p1":
            return [("", "$40 on hold")] if node.in_doubt() else []
        return super().memory(name, node, changing)

    def disk(self, name: str, saved: Any) -> str:
        return super().disk(name, saved) or ("bought boots" if PURCHASE in (saved or {}) else "")

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _ if step.subject == PURCHASE and has_shopped(step.name, step.after):
                return "Nothing is on hold, so the card works. Alice has lovely boots, and $20."
            case _ if step.subject == PURCHASE and before == tpc.IN_DOUBT:
                return "Card declined. With $40 on hold for Bob, Alice can spend only $60."
            case _ if step.subject == PURCHASE:
                return "Card declined. Alice has paid Bob, and has only $60 left."
            case _ if step.kind is Kind.START and not after:
                return "As far as it knows, it owes Bob nothing."
            case tpc.Prepare() if after == tpc.IN_DOUBT:
                return "It puts $40 on hold for Bob, and votes yes."
            case tpc.Prepare() if not after:
                return "Alice has only $20 left, so it votes no."
            case CommitWithAmount() if not before and has_shopped(step.name, step.before):
                return "“Commit” is an order, so it pays $40 out of Alice’s last $20."
            case CommitWithAmount() if not before:
                return "It has forgotten the payment, but “Commit” names the amount. Your old trick isn’t enough."
        return ""

    def warning(self, world: World) -> str:
        if state_of("coordinator", world) == tpc.ABORTED:
            return ""
        if has_sent_yes("p1", world) and not state_of("p1", world):
            if has_shopped("p1", world):
                return "Alice’s bank has promised $40, and has only $20!"
            return "Alice’s bank said yes, but nothing is on hold!"
        return "$40 is on hold for Bob." if state_of("p1", world) == tpc.IN_DOUBT else ""

    def harm(self, world: World) -> str:
        return "" if no_overdraft(world) else "Alice is overdrawn"


_VOTE_THEN_SAVE = (
    Change(
        title="Add a health check",
        rule=(
            "Banks still vote before saving, but the coordinator follows “Prepare” with “Any crashes?” It needs a yes "
            "and an “All fine” from each bank."
        ),
        so_far="Bob’s bank has sent both answers. Alice’s bank has yet to hear either question.",
        why=(
            "The health check overtook “Prepare”, so Alice’s bank said “All fine”, and then voted, crashed and forgot. "
            "A check describes the past, and only a promise on disk covers the future."
        ),
        hint="The health check is sent after “Prepare”. Does it have to arrive after it?",
        boast="Crash all you like. Now I ask about crashes, and it costs me no time at all.",
        last_word="The bank was fine when it answered. I may have asked a little too fast.",
        star=1,
        display=_HealthCheck(),
        arguments={
            **voting(_CheckingCoordinator, _CheckedBank, counted=["p2"]),
            "crashes": {"p1": 1},
            "timers": {"p1": 0, "p2": 0},
            "always": {"all or nothing": adds_up},  # leaves the restart and both commits to the player
        },
    ),
    Change(
        title="Put the amount in “Commit”",
        rule="A bank that votes yes just puts the money on hold, and skips the disk. “Commit” now repeats the amount.",
        so_far=_BOB_HAS_VOTED,
        why=(
            "The crash erased the hold, so Alice spent money that her bank had promised to Bob. A yes promises that "
            "the money will still be there, so the hold must be on disk too."
        ),
        hint="Alice’s bank votes yes only if it can put $40 on hold. What could make that hold disappear?",
        boast="New plan: let them forget! “Commit” will remind them, and I keep my lap record.",
        last_word="I remembered the amount. It was the money that I forgot.",
        star=2,
        display=Holding(),
        arguments={
            **voting(AmountCoordinator, _HoldingBank, counted=["p2"]),
            "crashes": {"p1": 1},
            "always": {"no overdraft": no_overdraft},
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"vote, then save": _VOTE_THEN_SAVE}
