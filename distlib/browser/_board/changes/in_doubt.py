"""Patches for the banks that cancel when both of them are in doubt."""

from __future__ import annotations

from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.payments import (
    BOTH_VOTE,
    MidVote,
    voting,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import tpc
from distlib.node import Send
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind


class _ReportingCoordinator(RequestedCoordinator):
    """A coordinator that reports that it hasn't decided yet, and carries on counting."""

    def on_request(self, bank: str, transfer: str) -> Any:
        return self, (Send(bank, GoAhead(transfer)),)


class _RequestingBank(PoliteBank):
    """A bank that turns to the coordinator for a way out when it learns that its only peer is in doubt too."""

    def on_ask(self, bank: str, transfer: str) -> Any:
        if transfer in self.in_doubt():
            return self, (Send("coordinator", MayICancel(transfer)),)
        return super().on_ask(bank, transfer)


class _OptimisticBank(tpc.Bank):  # type: ignore[misc]
    """A bank that commits when it learns that its only peer is in doubt too."""

    def on_ask(self, bank: str, transfer: str) -> Any:
        return self.settle(transfer, tpc.COMMITTED) if transfer in self.in_doubt() else super().on_ask(bank, transfer)


class _StatusCheck(Request):
    request, reply = Label("Decided?"), Label("Not yet")
    verdict = "{idle} trusted a stale “Not yet”, but {moved} heard “Commit”."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.kind is Kind.DELIVER:
            match step.subject:
                case tpc.Ask() if before == tpc.IN_DOUBT:
                    return "Both banks are waiting, so it checks whether the coordinator has decided."
                case MayICancel() if not before:
                    return "It truthfully answers “Not yet”, and carries on counting votes."
                case GoAhead() if before == tpc.IN_DOUBT:
                    return "The coordinator itself says that nothing is decided, so the bank cancels its half."
        return super().twist(step, before, after)


class _Optimism(MidVote):
    verdict = "{moved} guessed “Commit”, but {idle} heard “Abort”."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Ask) and (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
            return "Both banks have voted yes, so it does the coordinator’s arithmetic and commits."
        return ""


_EVERYBODY_IN_DOUBT = (
    Change(
        title="Request an abort",
        symbol="send",
        rule="When both banks are waiting, they ask the coordinator to abort, and then do whatever it says.",
        why=(
            "Only the coordinator decides, so the request either beats the last yes or changes nothing. The price is "
            "that while the coordinator is down, both banks are blocked."
        ),
        display=Request(),
        arguments={"nodes": chapter.banks(2, coordinator=RequestedCoordinator, bank=_RequestingBank)},
        rematch=(
            *BOTH_VOTE,
            Move("deliver p1>coordinator Vote"),
            Move("timer p1", "Your old trick: both banks are waiting, and this one asks for news."),
            Move("deliver p1>p2 Ask", "It used to cancel here. Now it only asks the coordinator to abort."),
            Move("deliver p2>coordinator Vote", "The second yes wins the race, so it commits."),
            Move("deliver p2>coordinator May", "Abort? Too late. It repeats its decision."),
            Move("deliver coordinator>p1 Decision", "Alice pays her $40."),
            Move(
                "deliver coordinator>p2 Decision",
                "This bank asked for an abort, and gets $40 instead. Bob won’t complain.",
            ),
        ),
    ),
    Change(
        title="Commit instead",
        symbol="check",
        rule="If both banks are waiting, both must have voted yes. A bank that learns this now commits.",
        why=(
            "Two yes votes allow a commit, but don’t guarantee one: the coordinator timed out before it had both. "
            "Banks that are in doubt can’t safely guess either way."
        ),
        hint="Both banks have voted yes. Can the coordinator still abort?",
        display=_Optimism(),
        arguments={**voting(tpc.Coordinator, _OptimisticBank), "crashes": 0},
    ),
    Change(
        title="Check before cancelling",
        symbol="lens",
        rule="When both banks are waiting, they check with the coordinator, and cancel only if it hasn’t decided yet.",
        why=(
            "“Not yet” was true when it was sent, but the coordinator went on to commit. An answer describes the past, "
            "so a bank can act on it only if it is also a promise."
        ),
        hint="The coordinator says “Not yet”. How long does that stay true?",
        display=_StatusCheck(),
        arguments={**voting(_ReportingCoordinator, _RequestingBank), "crashes": 0},
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"everybody in doubt": _EVERYBODY_IN_DOUBT}
