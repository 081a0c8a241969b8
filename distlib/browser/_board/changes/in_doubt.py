"""Patches for the banks that cancel when both of them are in doubt."""

from __future__ import annotations

from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import BOTH_VOTE, LAST_VOTE_IN_FLIGHT, VOTES_IN_FLIGHT, voting
from distlib.browser._board.changes.script import Move
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, tpc
from distlib.browser._board.displays.payments import ALSO_IN_DOUBT, Payment
from distlib.node import Send
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind


class _ReportingCoordinator(RequestedCoordinator):
    """A coordinator that reports that it hasn't decided yet, and carries on counting."""

    def on_request(self, bank: str, transfer: str) -> Any:
        return self, (Send(bank, GoAhead(transfer)),)


class _RequestingBank(PoliteBank):
    """A bank that asks the coordinator for permission to abort when it learns that its only peer is in doubt too."""

    def on_ask(self, bank: str, transfer: str) -> Any:
        if transfer in self.in_doubt():
            return self, (Send("coordinator", MayICancel(transfer)),)
        return super().on_ask(bank, transfer)


class _PeerAskingBank(tpc.Bank):  # type: ignore[misc]
    """A bank whose questions to the coordinator are always lost, which keeps them off the board.

    Use it only in games without crashes. In those, the coordinator would ignore the query or repeat its decision, which
    the player can resend anyway.
    """

    def ask(self, transfer: str) -> Any:
        lost = Send("coordinator", tpc.Ask(transfer))
        return tuple(effect for effect in super().ask(transfer) if effect != lost)


class _CheckingBank(_RequestingBank, _PeerAskingBank):
    """A bank that asks its peer for news, and turns to the coordinator only when both are in doubt."""


class _OptimisticBank(_PeerAskingBank):
    """A bank that commits when it learns that its only peer is in doubt too."""

    def on_ask(self, bank: str, transfer: str) -> Any:
        return self.settle(transfer, tpc.COMMITTED) if transfer in self.in_doubt() else super().on_ask(bank, transfer)


class _Doubting(Payment):
    """Shows banks that tell each other that they are in doubt."""

    asked = OWNERS
    question = ALSO_IN_DOUBT


class _AbortRequest(_Doubting, Request):
    """Shows banks that turn to the coordinator when both of them are in doubt."""


class _StatusCheck(_AbortRequest):
    request, reply = Label("Decided?"), Label("Not yet")
    verdict = "{idle} trusted a stale “Not yet”, but {moved} heard “Commit”."
    coordinator_timer = ""

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.kind is Kind.DELIVER:
            match step.subject:
                case tpc.Ask() if before == tpc.IN_DOUBT:
                    return "Both banks are in doubt, so it checks whether the coordinator has decided."
                case MayICancel() if not before:
                    return "It truthfully answers “Not yet”, and carries on counting votes."
                case GoAhead() if before == tpc.IN_DOUBT:
                    return "The coordinator itself says that nothing is decided, so the bank cancels its half."
        return super().twist(step, before, after)


class _Optimism(_Doubting):
    verdict = "{moved} guessed “Commit”, but {idle} heard “Abort”."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Ask) and (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
            return "Both banks have voted yes, so it does the coordinator’s arithmetic and commits."
        return ""


_EVERYBODY_IN_DOUBT = (
    Change(
        title="Request an abort",
        symbol="send",
        rule="When both banks are in doubt, they ask the coordinator to abort, and then do whatever it says.",
        so_far="Both banks have voted yes, but Bob’s vote is late, and Alice’s bank has sent “I’m in doubt”.",
        why=(
            "Only the coordinator decides, so a request to abort works only if it beats the last yes. Simply "
            "waiting is safe too. Either way, both banks are stuck while the coordinator is down."
        ),
        boast="Final reorganization: the banks raise concerns, and the coordinator decides.",
        last_word="Everybody gets a say, and only one of them gets to decide. I call it teamwork.",
        display=_AbortRequest(),
        arguments={"nodes": chapter.banks(2, coordinator=RequestedCoordinator, bank=_RequestingBank)},
        rematch=(
            *BOTH_VOTE,
            Move("deliver p1>coordinator Vote"),
            Move("timer p1"),
            Move("deliver p1>p2 Ask", "Your old trick! It used to cancel here, but now it only asks for an abort."),
            Move("deliver p2>coordinator Vote", "The second yes wins the race, so it commits."),
            Move("deliver p2>coordinator May", "Abort? Too late. It repeats its decision."),
            Move("deliver coordinator>p1 Decision", "Alice pays her $40."),
            Move(
                "deliver coordinator>p2 Decision",
                "Bob’s bank asked for an abort, and gets $40 instead. Bob won’t complain.",
            ),
        ),
    ),
    Change(
        title="Commit instead",
        symbol="bolt",
        rule="If both banks are in doubt, both must have voted yes. A bank that learns this now commits.",
        so_far=VOTES_IN_FLIGHT,
        why=(
            "A bank committed, but the coordinator timed out and aborted. Two yes votes allow a commit without "
            "guaranteeing one, so banks that are in doubt can’t safely guess either way."
        ),
        hint="What if the two yes votes are late? Can the coordinator still abort?",
        boast="I hear your feedback. No more cancelling: two banks in doubt means two yeses!",
        last_word="Both banks were on board. Nobody checked whether the coordinator had given up.",
        is_hotfix=True,
        display=_Optimism(),
        arguments={**voting(tpc.Coordinator, _OptimisticBank), "crashes": 0},
    ),
    Change(
        title="Check before cancelling",
        symbol="lens",
        rule="When both banks are in doubt, they check with the coordinator, and cancel only if it hasn’t decided yet.",
        so_far=LAST_VOTE_IN_FLIGHT,
        why=(
            "“Not yet” was true when it was sent, but the coordinator went on to commit. An answer describes the past, "
            "so it is safe to act on only if it can’t change."
        ),
        hint="Suppose the coordinator says “Not yet”. How long does that stay true?",
        boast="We’ve had a rethink. Now we loop in the coordinator before we cancel.",
        last_word="It said “Not yet”. As a team, we chose to hear “Never”.",
        display=_StatusCheck(),
        arguments={**voting(_ReportingCoordinator, _CheckingBank, voted=["p1"], counted=["p2"]), "crashes": 0},
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"everybody in doubt": _EVERYBODY_IN_DOUBT}
