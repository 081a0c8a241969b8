"""The blueprint for banks that compare notes: what they do if one hasn't voted, and if both are in doubt."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass
from functools import partial
from typing import Any

from distlib.browser._board.changes.payments import ALICE_HAS_VOTED, before_voting
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import ComparingNotes, bank_states
from distlib.node import Message, Send, SetTimer, World

_SILENCE = "silence"
"""The timer with which a bank gives up on the coordinator."""


@dataclass(frozen=True)
class _NotVoted(Message):
    """A bank's report that it hasn't voted."""


@dataclass(frozen=True)
class _Bank(tpc.Bank):  # type: ignore[misc]
    """A bank that answers an in-doubt peer by the `unvoted` policy before it votes, and by `both` while in doubt."""

    unvoted: str = "refuse"
    both: str = "wait"

    def on_ask(self, bank: str, transfer: str) -> Any:
        if transfer in self.in_doubt():
            return self._on_shared_doubt(transfer)
        if transfer in self.log or self.unvoted == "refuse":
            return super().on_ask(bank, transfer)
        return self, (Send(bank, _NotVoted()),)

    def _on_shared_doubt(self, transfer: str) -> Any:
        if self.both == "withdraw":
            node, effects = self.settle(transfer, tpc.ABORTED)
            return node, (*effects, Send("coordinator", tpc.Vote(transfer, "no")))
        return self, (SetTimer(_SILENCE, self.timeout),) if self.both == "silence" else ()

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _NotVoted):
            return self.settle(TRANSFER, tpc.ABORTED) if self.unvoted == "report" else (self, ())
        return super().on_message(source, message)

    def on_timer(self, name: str) -> Any:
        return self.settle(TRANSFER, tpc.ABORTED) if name == _SILENCE else super().on_timer(name)


class _Notes(ComparingNotes):
    """Shows any of the designs."""

    triumph = "Safely cancelled"
    verdict = "{idle} cancelled, but its yes made {moved} commit."

    def message(self, message: Any) -> Label:
        return Label("I haven’t voted") if isinstance(message, _NotVoted) else super().message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        return "Time out: cancel" if timer == _SILENCE else super().timer(name, timer)

    def warning(self, world: World) -> str:
        if bank_states(world) == {tpc.ABORTED} and state_of("coordinator", world) != tpc.COMMITTED:
            return ""
        if world.nodes["coordinator"] is None and bank_states(world) == {tpc.IN_DOUBT, ""}:
            return "Alice’s $40 is on hold, and the coordinator is down."
        return super().warning(world)


_ALICE_VOTES, _BOB_VOTES = Move("deliver coordinator>p1 Prepare"), Move("deliver coordinator>p2 Prepare")
_ALICES_YES = Move("deliver p1>coordinator Vote")
_BOBS_YES = Move("deliver p2>coordinator Vote(transfer t1, answer yes)")
_TELL = Move("timer p1", "It is tired of waiting, so it tells Bob’s bank that it is in doubt.")
_HEAR = "deliver p1>p2 Ask"
_CRASH = Move("crash coordinator", "The engineer pulls the plug, and Alice’s $40 is stuck on hold.")

_STALE_REPORT: dict[str, Any] = {
    "so_far": "Alice’s bank has voted yes, and its vote has been counted. Bob’s bank has yet to get “Prepare”.",
    "script": (
        _ALICE_VOTES,
        _ALICES_YES,
        _TELL,
        Move(_HEAR, "It truthfully answers that it hasn’t voted."),
        Move("deliver p2>p1", "A commit needs both votes, so it feels free to cancel."),
        _BOB_VOTES._replace(note="Now “Prepare” arrives, and nothing stops Bob’s bank from voting yes."),
        _BOBS_YES._replace(note="That makes two yes votes, so it commits."),
    ),
    "why": (
        "“I haven’t voted” was true when it was sent, but it wasn’t a promise. Alice’s bank cancelled on the strength "
        "of it, and then Bob’s bank voted yes after all."
    ),
    "last_word": "It said that it hadn’t voted. It never said that it wouldn’t.",
}
_LATE_WITHDRAWAL: dict[str, Any] = {
    "so_far": "Both banks have voted yes. The coordinator has Alice’s vote, and Bob’s is still in flight.",
    "script": (
        _ALICE_VOTES,
        _ALICES_YES,
        _BOB_VOTES,
        _TELL,
        Move(_HEAR, "Both banks are in doubt, so it cancels, and sends a “No” to withdraw its yes."),
        _BOBS_YES._replace(note="The yes gets there first, so it commits."),
    ),
    "why": (
        "Both banks were in doubt, so Bob’s bank withdrew its vote. But its yes was already in flight, and the "
        "coordinator committed before the withdrawal arrived."
    ),
    "last_word": "Ever tried to recall an email? I delivered the original first.",
}
_SILENT_COMMIT: dict[str, Any] = {
    "so_far": "Both banks have voted yes. The coordinator has just committed, but neither bank has heard.",
    "script": (
        _ALICE_VOTES,
        _ALICES_YES,
        _BOB_VOTES,
        _BOBS_YES,
        Move("crash coordinator", "The engineer pulls the plug, so the coordinator really is down."),
        _TELL,
        Move(_HEAR, "Both banks are in doubt, so it gives the coordinator one last hour."),
        Move(f"timer p2 {_SILENCE}", "The hour passes in silence, so it cancels. But “Commit” is still in flight."),
    ),
    "why": (
        "Both banks were in doubt and the coordinator was down, but it had already committed. However long a silence "
        "lasts, it doesn’t tell a bank what was decided."
    ),
    "last_word": "You waited an hour. I had cleared my whole afternoon.",
}
_NEEDLESS_WAIT: dict[str, Any] = {
    "so_far": ALICE_HAS_VOTED,
    "script": (
        _ALICE_VOTES,
        _CRASH,
        Move("lose coordinator>p2 Prepare", "“Prepare” is lost, so Bob’s bank has nothing to vote on."),
        _TELL,
        Move(_HEAR, "It answers that it hasn’t voted, and waits for “Prepare”."),
        Move("deliver p2>p1", "It waits for a vote that will never come."),
    ),
    "why": (
        "No money is lost, but Alice’s $40 stays on hold until the coordinator returns. Bob’s bank hadn’t voted, so "
        "nothing could have been committed yet, but the banks didn’t take advantage of that."
    ),
    "last_word": "Nobody did anything wrong. Nobody did anything. I feel quite at home.",
}
_TERMINATION: dict[str, Any] = {
    "so_far": ALICE_HAS_VOTED,
    "script": (
        _ALICE_VOTES,
        _TELL,
        Move(_HEAR, "It hasn’t promised anything, so it cancels for good and says so."),
        _BOB_VOTES._replace(note="The engineer goes for the second yes, as you did. Too late: it votes no."),
        Move("crash coordinator", "Out of ideas, the engineer pulls the plug."),
        Move("deliver p2>p1", "A commit is now impossible, so it releases Alice’s $40 without the coordinator."),
    ),
    "why": (
        "This is cooperative termination: a bank that hasn’t voted can still rule out a commit. If both have voted "
        "yes, they must wait for the coordinator, however long it is down. Two-phase commit can’t avoid that blocking."
    ),
    "last_word": "Sometimes the best teamwork is doing nothing together. That’s my next keynote.",
}


def _draft(unvoted: str, both: str) -> Draft:
    if unvoted == "report":
        attack = _STALE_REPORT
    elif both == "wait":
        attack = _TERMINATION if unvoted == "refuse" else _NEEDLESS_WAIT
    else:
        attack = _LATE_WITHDRAWAL if both == "withdraw" else _SILENT_COMMIT
    return Draft(display=_Notes(), arguments=before_voting(partial(_Bank, unvoted=unvoted, both=both)), **attack)


def _have_cancelled_alone(world: World) -> bool:
    """Return whether both banks have cancelled although the coordinator has decided nothing."""
    return bank_states(world) == {tpc.ABORTED} and not state_of("coordinator", world)


BLUEPRINTS = {
    "everybody in doubt": Blueprint(
        goal="Keep the $40 safe, but don’t freeze it needlessly.",
        premise="The coordinator may be down for days, so the banks should manage without it when they can.",
        decisions=(
            Decision(
                "unvoted",
                "One bank is in doubt. What if the other hasn’t voted?",
                (
                    Option(
                        "report",
                        "Report the missing vote",
                        "It says that it hasn’t voted, which lets the bank in doubt cancel.",
                        "undo",
                    ),
                    Option(
                        "refuse",
                        "Cancel instead of voting",
                        "It cancels its own half, and tells the bank in doubt to do the same.",
                        "ban",
                    ),
                    Option(
                        "wait",
                        "Wait for the missing vote",
                        "It tells the bank in doubt to wait, since the payment may yet succeed.",
                        "pause",
                    ),
                ),
            ),
            Decision(
                "both",
                "What if both banks are in doubt?",
                (
                    Option(
                        "wait",
                        "If both are in doubt, wait",
                        "They keep asking the coordinator, however long that takes.",
                        "question",
                    ),
                    Option(
                        "withdraw",
                        "If both are in doubt, back out",
                        "They cancel, and tell the coordinator to disregard their votes.",
                        "send",
                    ),
                    Option(
                        "silence",
                        "If both are in doubt, time out",
                        "They cancel after a whole hour without a word from the coordinator.",
                        "timer",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=_have_cancelled_alone,
        standstill="Safe, but $40 is stuck",
    )
}
