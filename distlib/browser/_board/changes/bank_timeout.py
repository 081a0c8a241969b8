"""Two hotfixes for the banks that cancel when the decision is late."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import voting
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import DesertPayment
from distlib.node import Message, Send, SetTimer, World
from distlib.runtimes.trace import Kind


@dataclass(frozen=True)
class _StrikingCoordinator(RequestedCoordinator):
    """A coordinator that lets a bank withdraw a yes that has been counted."""

    crossed_out: frozenset[str] = frozenset()  # the banks whose yes is crossed out, for the display

    def on_vote(self, bank: str, transfer: str, answer: str) -> Any:
        node, effects = super().on_vote(bank, transfer, answer)
        return replace(node, crossed_out=self.crossed_out - {bank}), effects

    def on_request(self, bank: str, transfer: str) -> Any:
        if bank in self.missing[transfer]:
            return self, ()
        changes: dict[str, Any] = {"missing": self.missing | {transfer: self.missing[transfer] | {bank}}}
        return replace(self, crossed_out=self.crossed_out | {bank}, **changes), (Send(bank, GoAhead(transfer)),)


class _WithdrawingBank(PoliteBank):
    """A bank that asks to withdraw its yes vote when it times out."""

    def on_timer(self, transfer: str) -> Any:
        return self, (Send("coordinator", MayICancel(transfer)), SetTimer(transfer, self.timeout))


@dataclass(frozen=True)
class _PreCommit(Message):
    """The coordinator's notice that every bank has voted yes."""

    transfer: str


@dataclass(frozen=True)
class _Ready(Message):
    """A bank's acknowledgement of `_PreCommit`."""

    transfer: str


@dataclass(frozen=True)
class _ThreePhaseCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that announces a unanimous vote, and commits once every bank has acknowledged it."""

    has_warned: bool = False  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Ready):
            return self.on_vote(source, message.transfer, "yes")
        is_repeated = self.has_warned and isinstance(message, tpc.Vote)
        return (self, ()) if is_repeated else super().on_message(source, message)

    def decide(self, transfer: str, state: str) -> Any:
        if self.has_warned or state == tpc.ABORTED:
            return super().decide(transfer, state)
        changes: dict[str, Any] = {"has_warned": True, "missing": self.missing | {transfer: frozenset(self.banks)}}
        return replace(self, **changes), tuple(Send(bank, _PreCommit(transfer)) for bank in self.banks)


@dataclass(frozen=True)
class _ThreePhaseBank(tpc.Bank):  # type: ignore[misc]
    """A bank that commits when it times out after `_PreCommit`, and aborts when it times out before it."""

    is_ready: bool = False  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _PreCommit):
            return super().on_message(source, message)
        if message.transfer not in self.in_doubt():
            return self, ()
        return replace(self, is_ready=True), (Send(source, _Ready(message.transfer)),)

    def on_timer(self, transfer: str) -> Any:
        return self.settle(transfer, tpc.COMMITTED if self.is_ready else tpc.ABORTED)


def _is_ready(name: str, world: World) -> bool:
    """Return whether a node is a bank that would commit if it timed out."""
    return state_of(name, world) == tpc.IN_DOUBT and getattr(world.nodes[name], "is_ready", False)


def _is_counting_ready(node: Any) -> bool:
    """Return whether a node is a coordinator that has both yes votes, and is waiting for `_Ready`."""
    return bool(getattr(node, "has_warned", False) and node.missing)


class _ThreePhases(DesertPayment):
    goal = "Abort the payment, but charge Alice anyway."
    bank_timer = "Lunchtime: cancel"
    verdict = "{moved} paid, but the coordinator aborted."

    def harm(self, world: World) -> str:
        is_charged = state_of("p1", world) == tpc.COMMITTED
        return "Charged for a failed payment" if is_charged and state_of("coordinator", world) == tpc.ABORTED else ""

    def message(self, message: Any) -> Label:
        labels = {_PreCommit: Label("Get ready"), _Ready: Label("Ready")}
        return labels.get(type(message)) or super().message(message)

    def status(self, name: str, world: World) -> Label:
        if _is_counting_ready(world.nodes[name]):
            return Label("counting “Ready”", "wait")
        return Label("ready", "wait") if _is_ready(name, world) else super().status(name, world)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if _is_counting_ready(node):
            ready = [owner for bank, owner in OWNERS.items() if bank not in node.missing[TRANSFER]]
            return [("", f"{ready[0]} is ready" if ready else "no “Ready” yet")]
        return super().memory(name, node, changing)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return "Lunchtime: pay" if _is_ready(name, world) else super().action(name, timer, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _ if step.kind is Kind.TIMER and step.name not in OWNERS:
                return "It’s still missing an answer, so it aborts the payment."
            case _ if step.kind is Kind.TIMER and after == tpc.COMMITTED:
                return "It’s ready, so it pays without waiting for the decision, and goes to lunch."
            case _ if step.kind is Kind.TIMER:
                return "It isn’t ready, so it cancels its half and goes to lunch."
            case _PreCommit() if before == tpc.ABORTED:
                return "It has cancelled, so it won’t answer, and the coordinator can’t commit. Your old trick fails."
            case _PreCommit() if before == tpc.IN_DOUBT:
                return "It answers “Ready”. If lunchtime comes now, it will pay."
            case _Ready() if not step.is_ignored:
                return "Both banks are ready, so it commits." if after else "It still needs the other bank’s “Ready”."
            case tpc.Vote() if not step.is_ignored and getattr(step.after.nodes[step.name], "has_warned", False):
                return "It has two yes votes, but it tells both banks to get ready before it commits."
        return ""

    def warning(self, world: World) -> str:
        ready = [owner for bank, owner in OWNERS.items() if _is_ready(bank, world)]
        if all(state_of(bank, world) == tpc.IN_DOUBT for bank in OWNERS) and ready:
            return "Both banks are ready." if len(ready) > 1 else f"Only {ready[0]}’s bank is ready."
        return super().warning(world)


class _Withdrawal(Request):
    goal = "Get Bob his $40 without charging Alice."
    verdict = "{idle} withdrew its yes, but a duplicate was counted."

    def harm(self, world: World) -> str:
        return super().harm(world) and "Bob’s $40 is on the house"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != "coordinator" or not node.missing:
            return super().memory(name, node, changing)
        marks = dict.fromkeys(node.missing[TRANSFER], "?") | dict.fromkeys(node.crossed_out, "✗")
        return [("", ", ".join(f"{owner} {marks.get(bank, '✓')}" for bank, owner in OWNERS.items()))]

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "It asks to withdraw its yes, but keeps its promise until the coordinator agrees."
        if step.kind is Kind.DELIVER and step.name == "coordinator" and not before:
            if isinstance(step.subject, MayICancel) and step.is_ignored:
                if ("coordinator", step.source, GoAhead(TRANSFER)) in step.before.in_flight:
                    return "It has already crossed out that yes."
                return "It can’t cross out a yes that hasn’t arrived. Deliver Alice’s yes, then withdraw it again."
            if isinstance(step.subject, tpc.Vote) and step.is_ignored:
                return "It has that bank’s yes already, so the duplicate changes nothing for now."
            if isinstance(step.subject, MayICancel):
                return "It crosses out the yes and lets Alice’s bank cancel, but keeps counting votes."
            if not step.is_ignored and ("coordinator", step.source, GoAhead(TRANSFER)) in step.before.in_flight:
                return "This yes was withdrawn, but a duplicate looks just like a new vote!"
        return super().twist(step, before, after)

    def warning(self, world: World) -> str:
        for bank, owner in OWNERS.items():
            if state_of(bank, world) == tpc.ABORTED and not state_of("coordinator", world):
                return f"{owner}’s bank has cancelled, but the vote is still open!"
            is_released = ("coordinator", bank, GoAhead(TRANSFER)) in world.in_flight
            if is_released and state_of(bank, world) == tpc.IN_DOUBT and state_of("coordinator", world) != tpc.ABORTED:
                return f"The coordinator has said that {owner}’s bank may cancel."
        return super().warning(world)


_A_BANK_TIMES_OUT = (
    Change(
        title="Warn the banks first",
        rule=(
            "Each bank now says “Yes” (I can pay), then “Ready” (I will pay). At lunchtime it cancels, or pays if "
            "ready."
        ),
        so_far="Both banks said yes. The coordinator commits once both are ready. Alice’s bank wants its lunch.",
        why=(
            "Alice’s bank was ready, so it paid at lunchtime, but the coordinator timed out and aborted. Neither knew "
            "what the other would do. This protocol, three-phase commit, is safe only if messages arrive on time."
        ),
        hint="Suppose Alice’s bank is ready, but its “Ready” never arrives. What will it do? And the coordinator?",
        boast="Fixed it in the lift. A bank that has cancelled can’t say “Ready”, so no commit.",
        last_word="First they cancel too soon, and now they pay too soon. I blame lunch.",
        star=0,
        display=_ThreePhases(),
        arguments={
            **voting(_ThreePhaseCoordinator, _ThreePhaseBank, voted=["p1"], counted=["p2"]),
            "crashes": 0,
            "timers": {"p2": 0},
        },
    ),
    Change(
        title="Take the yes back first",
        rule="Alice’s bank may cancel only after the coordinator has counted its yes and then crossed it out.",
        so_far="Both yes votes are in flight. Alice’s bank is in a hurry for lunch, but Bob’s will wait.",
        why=(
            "The coordinator crossed out the yes and let Alice’s bank cancel, but kept counting votes. Your duplicate "
            "of that yes looked like a new vote, so the coordinator committed and Bob was paid."
        ),
        hint="You can resend any message that has arrived. Can the coordinator tell a duplicate from a new yes?",
        needs_resend=True,
        boast="Take two: a bank takes its yes back, I cross it out, and we all go to lunch.",
        last_word="I crossed that yes out! Who has time to check whether it came back?",
        star=2,
        display=_Withdrawal(),
        arguments={
            **voting(_StrikingCoordinator, _WithdrawingBank),
            "crashes": 0,
            "timers": {"p2": 0},
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a bank times out": _A_BANK_TIMES_OUT}
