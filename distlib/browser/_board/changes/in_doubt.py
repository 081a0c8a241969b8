"""Two hotfixes for the banks that cancel when both of them are in doubt."""

from __future__ import annotations

from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import voting
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import tpc
from distlib.browser._board.displays.payments import ComparingNotes
from distlib.node import Send, SetTimer
from distlib.runtimes.trace import Kind


class _ReportingCoordinator(RequestedCoordinator):
    """A coordinator that reports that it hasn't decided yet, and carries on counting."""

    def on_request(self, bank: str, transfer: str) -> Any:
        return self, (Send(bank, GoAhead(transfer)),)


class _CheckingBank(PoliteBank):
    """A bank that has learnt that its only peer is in doubt too, and so checks with the coordinator."""

    def ask(self, transfer: str) -> Any:
        return Send("coordinator", MayICancel(transfer)), SetTimer(transfer, self.timeout)


class _OptimisticBank(tpc.Bank):  # type: ignore[misc]
    """A bank that commits when it learns that its only peer is in doubt too.

    Its questions to the coordinator are always lost. Without crashes, the coordinator would ignore them or repeat its
    decision, which the player can resend anyway.
    """

    def ask(self, transfer: str) -> Any:
        lost = Send("coordinator", tpc.Ask(transfer))
        return tuple(effect for effect in super().ask(transfer) if effect != lost)

    def on_ask(self, bank: str, transfer: str) -> Any:
        return self.settle(transfer, tpc.COMMITTED) if transfer in self.in_doubt() else super().on_ask(bank, transfer)


class _StatusCheck(Request):
    bank_timer = "Ask the coordinator"
    request, reply = Label("Decided?"), Label("Not yet")
    verdict = "{idle} trusted a stale “Not yet”, but {moved} heard “Commit”."
    coordinator_timer = ""

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.kind is Kind.TIMER:
            return "Both banks were in doubt, so it checks whether the coordinator has decided."
        if step.kind is Kind.DELIVER:
            match step.subject:
                case MayICancel() if not before:
                    return "It truthfully answers “Not yet”, and carries on counting votes."
                case GoAhead() if before == tpc.IN_DOUBT:
                    return "The coordinator itself says that nothing is decided, so the bank cancels its half."
        return super().twist(step, before, after)


class _Optimism(ComparingNotes):
    verdict = "{moved} guessed “Commit”, but {idle} heard “Abort”."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Ask) and (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
            return "Both banks have voted yes, so it does the coordinator’s arithmetic and commits."
        return ""


_EVERYBODY_IN_DOUBT = (
    Change(
        title="Commit instead",
        symbol="bolt",
        rule="If both banks are in doubt, both must have voted yes. A bank that learns this now commits.",
        so_far="Both banks have voted yes, but Bob’s vote is slow, and the coordinator is getting impatient.",
        why=(
            "A bank committed, but the coordinator timed out and aborted. Two yes votes allow a commit without "
            "guaranteeing one, so banks that are in doubt can’t safely guess either way."
        ),
        hint="What if Bob’s yes is late? Can the coordinator still abort?",
        boast="I hear your feedback. No more cancelling: two banks in doubt means two yeses!",
        last_word="Both banks were on board. Nobody checked whether the coordinator had given up.",
        star=1,
        display=_Optimism(),
        arguments={**voting(tpc.Coordinator, _OptimisticBank, voted=["p2"], counted=["p1"]), "crashes": 0},
    ),
    Change(
        title="Check before cancelling",
        symbol="lens",
        rule="When both banks are in doubt, they check with the coordinator, and cancel only if it hasn’t decided yet.",
        so_far="The banks have already compared notes, and both are in doubt. Alice’s yes is still in flight.",
        why=(
            "“Not yet” was true when it was sent, but the coordinator went on to commit. An answer describes the past, "
            "so it is safe to act on only if it can’t change."
        ),
        hint="Suppose the coordinator says “Not yet”. How long does that stay true?",
        boast="We’ve had a rethink. Now we loop in the coordinator before we cancel.",
        last_word="It said “Not yet”. As a team, we chose to hear “Never”.",
        star=2,
        display=_StatusCheck(),
        arguments={**voting(_ReportingCoordinator, _CheckingBank, voted=["p1"], counted=["p2"]), "crashes": 0},
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"everybody in doubt": _EVERYBODY_IN_DOUBT}
