"""Patches for the banks that cancel when the decision is late."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.payments import BOTH_VOTE, VOTES_IN_FLIGHT, voting
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import Payment
from distlib.node import Send, SetTimer, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind


class _StrikingCoordinator(RequestedCoordinator):
    """A coordinator that lets a bank withdraw a yes that has been counted."""

    def on_request(self, bank: str, transfer: str) -> Any:
        if bank in self.missing[transfer]:
            return self, ()
        missing = self.missing | {transfer: self.missing[transfer] | {bank}}
        return replace(self, missing=missing), (Send(bank, GoAhead(transfer)),)


class _WithdrawingBank(PoliteBank):
    """A bank that asks to withdraw its yes vote when it times out."""

    def on_timer(self, transfer: str) -> Any:
        return self, (Send("coordinator", MayICancel(transfer)), SetTimer(transfer, self.timeout))


def _coordinator_times_out_first(world: World) -> bool:
    """Check that no bank has timed out while the coordinator's shorter timer is still running."""
    return is_settled("coordinator", world) or not any(is_settled(bank, world) for bank in OWNERS)


class _LongTimeout(Payment):
    bank_timer = "An hour passes"
    verdict = "{idle} gave up before its “Commit” arrived."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "After a whole hour without news, it assumes that the payment is off and cancels its half."
        return ""

    def warning(self, world: World) -> str:
        if not state_of("coordinator", world):
            return "No bank can time out until the coordinator decides."
        if all(state_of(bank, world) == tpc.IN_DOUBT for bank in OWNERS):
            return "The coordinator has decided, but neither bank knows."
        return super().warning(world)


class _Withdrawal(Request):
    request, reply = Label("Withdraw my yes"), Label("You may cancel")
    bank_timer = "Time out: withdraw"
    verdict = "{idle} withdrew its yes, but a duplicate was counted."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "It asks to withdraw its yes, but keeps its promise until the coordinator agrees."
        if step.kind is Kind.DELIVER and step.name == "coordinator" and not before:
            if isinstance(step.subject, MayICancel) and step.is_ignored:
                return "It has no yes from that bank, so there is nothing to cross out."
            if isinstance(step.subject, MayICancel):
                return "It crosses out the yes, and is one vote short again."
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


class _AskAround(Payment):
    asked = OWNERS
    triumph = "Not a dollar lost"

    def warning(self, world: World) -> str:
        is_refused = any(state_of(bank, world) == tpc.ABORTED for bank in OWNERS) and not state_of("coordinator", world)
        return "The payment is off, but the coordinator is still counting." if is_refused else super().warning(world)


_A_BANK_TIMES_OUT = (
    Change(
        title="Wait much longer",
        symbol="timer",
        rule="The coordinator always decides within a second, so a bank now waits a whole hour before it cancels.",
        so_far=VOTES_IN_FLIGHT,
        why=(
            "The coordinator committed in time, but a bank cancelled before “Commit” reached it. A message can be "
            "lost or delayed for any length of time, so no timeout is long enough."
        ),
        hint="Suppose the coordinator commits in time. Must both banks hear about it within the hour?",
        display=_LongTimeout(),
        arguments={
            **voting(tpc.Coordinator, mistakes.ImpatientBank),
            "crashes": 0,
            "within": _coordinator_times_out_first,
        },
    ),
    Change(
        title="Ask the other bank",
        symbol="bank",
        rule="A bank that times out asks for news. If the other bank hasn’t voted yet, they both cancel.",
        so_far="Alice’s bank has voted yes. Its vote is still in flight, and so is the “Prepare” for Bob’s bank.",
        why=(
            "A bank that hasn’t voted cancels when asked, so a commit becomes impossible. If both have voted, "
            "they wait for the decision. This is called cooperative termination."
        ),
        display=_AskAround(),
        arguments={"nodes": chapter.banks(2)},
        rematch=(
            *BOTH_VOTE[:2],
            Move("timer p1", "Your old trick! It used to cancel here, but now it only asks for news."),
            Move("deliver p1>p2 Ask", "It hasn’t voted, so it cancels and will never vote yes."),
            Move("deliver p2>p1 Decision", "Now it can cancel too, although its yes is still in flight."),
            Move("deliver p1>coordinator Vote", "It counts the stale yes. One more and it commits…"),
            Move("deliver coordinator>p2 Prepare", "Too late! It has cancelled, so it votes no."),
            Move("deliver p2>coordinator Vote", "Both banks have cancelled, and the coordinator is the last to know."),
        ),
    ),
    Change(
        title="Take the yes back first",
        symbol="undo",
        rule="A bank that times out asks to withdraw its yes, and cancels once the coordinator has agreed to that.",
        so_far=VOTES_IN_FLIGHT,
        why=(
            "The coordinator crossed out the yes but kept the vote open, so a duplicate of that yes counted again. "
            "It must abort the whole payment before releasing a bank."
        ),
        hint="Suppose the coordinator crosses out a yes. What happens if you resend that yes?",
        display=_Withdrawal(),
        arguments={**voting(_StrikingCoordinator, _WithdrawingBank), "crashes": 0},
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a bank times out": _A_BANK_TIMES_OUT}
