"""The blueprint for a bank that asks to withdraw its yes: what happens if it asks early, late or in vain."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.payments import BOTH_VOTE
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import bank_states, has_sent_yes
from distlib.node import Message, Save, Send, SetTimer, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _Recall(Message):
    """The coordinator's request that a bank abort, although `Commit` has already been sent to it."""

    transfer: str


@dataclass(frozen=True)
class _Recalled(Message):
    """A bank's acknowledgement that `_Recall` arrived before `Commit`, and that it has aborted."""

    transfer: str


@dataclass(frozen=True)
class _Coordinator(RequestedCoordinator):
    """A coordinator with two withdrawal policies: `early` (before the yes arrives) and `late` (after it commits)."""

    early: str = "abort"
    late: str = "refuse"

    def on_request(self, bank: str, transfer: str) -> Any:
        if self.early == "release" and bank in self.missing[transfer]:
            return self, (Send(bank, GoAhead(transfer)),)
        return super().on_request(bank, transfer)

    def on_message(self, source: str, message: Any) -> Any:
        others = [bank for bank in self.banks if bank != source]
        if isinstance(message, MayICancel) and self.late == "recall" and self.log.get(TRANSFER) == tpc.COMMITTED:
            return self, tuple(Send(bank, _Recall(TRANSFER)) for bank in others)
        if isinstance(message, _Recalled):
            changes: dict[str, Any] = {"log": self.log | {TRANSFER: tpc.ABORTED}}
            return replace(self, **changes), (Save(changes["log"]), *(Send(bank, GoAhead(TRANSFER)) for bank in others))
        return super().on_message(source, message)


@dataclass(frozen=True)
class _Bank(PoliteBank):
    """A bank that asks to withdraw its yes when it times out, and follows the `silence` policy if it gets no answer."""

    silence: str = "retry"
    will_commit: bool = False

    def ask(self, transfer: str) -> Any:
        return Send("coordinator", MayICancel(transfer)), SetTimer(transfer, self.timeout)

    def on_timer(self, transfer: str) -> Any:
        if self.will_commit:
            return self.settle(transfer, tpc.COMMITTED)
        return replace(self, will_commit=self.silence == "commit"), self.ask(transfer)

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Recall):
            return super().on_message(source, message)
        node, effects = self.settle(message.transfer, tpc.ABORTED)
        has_aborted = node.log[message.transfer].state == tpc.ABORTED
        return node, (*effects, Send(source, _Recalled(message.transfer))) if has_aborted else ()


class _Withdrawals(Request):
    """Shows any of the designs."""

    triumph = "Lunch, and not a dollar lost"

    def __init__(self, verdict: str = "") -> None:
        super().__init__()
        self.verdict = verdict

    def message(self, message: Any) -> Label:
        labels = {_Recall: Label("Please cancel"), _Recalled: Label("I’ve cancelled")}
        return labels.get(type(message)) or super().message(message)

    def is_over(self, world: World) -> bool:
        return super().is_over(world) or bank_states(world) == {tpc.ABORTED}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        will_commit = getattr(world.nodes[name], "will_commit", False)
        return "Lunchtime: pay" if will_commit else super().action(name, timer, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        is_too_late = step.subject == tpc.Decision(TRANSFER, tpc.COMMITTED) and before == tpc.ABORTED
        return "Too late! It has cancelled its half for good." if is_too_late else ""


def _is_released(world: World) -> bool:
    """A bank that voted yes has cancelled."""
    return any(has_sent_yes(bank, world) and state_of(bank, world) == tpc.ABORTED for bank in OWNERS)


def _banks_agree(world: World) -> bool:
    """Neither bank has aborted if the other has committed. The coordinator is free to change its mind."""
    return not {tpc.COMMITTED, tpc.ABORTED} <= bank_states(world)


_ALICES_YES, _BOBS_YES = Move("deliver p1>coordinator Vote"), Move("deliver p2>coordinator Vote")
_TIMEOUT = Move("timer p1", "It wants its lunch, so it asks to withdraw its yes.")
_REQUEST = "deliver p1>coordinator MayICancel"
_YES_IN_FLIGHT = "The coordinator has a yes from Bob’s bank. The engineer is holding back the yes from Alice’s bank."

_OVERTAKEN: dict[str, Any] = {
    "display": _Withdrawals("{idle} was released, but its yes arrived later."),
    "so_far": _YES_IN_FLIGHT,
    "script": (
        *BOTH_VOTE,
        _BOBS_YES,
        _TIMEOUT,
        Move(_REQUEST, "The yes hasn’t arrived, so it lets Alice’s bank cancel and keeps counting votes."),
        Move("deliver coordinator>p1 GoAhead", "It cancels its half and goes to lunch."),
        _ALICES_YES._replace(note="Here comes the delayed yes. That makes two, so it commits."),
    ),
    "why": (
        "The yes hadn’t been counted, but it was still in flight. The coordinator let Alice’s bank cancel but kept "
        "counting votes, so the delayed yes made it commit."
    ),
    "last_word": "There was nothing to take back, until I delivered it.",
}
_RECALLED: dict[str, Any] = {
    "display": _Withdrawals("{idle} cancelled, but the old “Commit” reached {moved}."),
    "so_far": "The coordinator has committed. The engineer is holding back both “Commit” messages.",
    "script": (
        *BOTH_VOTE,
        _ALICES_YES,
        _BOBS_YES,
        _TIMEOUT,
        Move(_REQUEST, "It has already committed, so it checks with Bob’s bank first."),
        Move("deliver coordinator>p2 _Recall", "It hasn’t seen “Commit”, so it cancels its half and says so."),
        Move("deliver p2>coordinator _Recalled", "No money has moved, so it tells Alice’s bank that it may cancel."),
        Move("deliver coordinator>p1 Decision", "The old “Commit” gets there first, and the bank pays."),
    ),
    "why": (
        "Bob’s bank cancelled in time, but “Commit” was also in flight to Alice’s bank, which was still bound by its "
        "yes. The coordinator can’t take back a message that it has already sent."
    ),
    "last_word": "The only bank that paid is the one that wanted out. I may frame this.",
}
_UNANSWERED: dict[str, Any] = {
    "display": _Withdrawals("{moved} guessed “Commit”, but the coordinator aborted."),
    "so_far": _YES_IN_FLIGHT,
    "script": (
        *BOTH_VOTE,
        _BOBS_YES,
        _TIMEOUT,
        Move(_REQUEST, "It aborts the payment, and tells both banks."),
        Move("deliver coordinator>p2 Decision", "Bob’s bank cancels its half."),
        Move("lose coordinator>p1 Decision", "The engineer loses the other “Abort”."),
        Move("timer p1", "No answer has come, so it pays the $40 and goes to lunch."),
    ),
    "why": (
        "The coordinator had aborted, but its answer was lost. A yes is a promise to obey the decision, whichever it "
        "is, and silence doesn’t tell a bank what was decided."
    ),
    "last_word": "I guessed “Abort” and you guessed “Commit”. We should start a bank.",
}
_BLOCKING: dict[str, Any] = {
    "display": _Withdrawals(),
    "so_far": _YES_IN_FLIGHT,
    "script": (
        *BOTH_VOTE,
        _BOBS_YES,
        _TIMEOUT,
        Move(_REQUEST, "It aborts the payment, and tells both banks."),
        _ALICES_YES._replace(note="The engineer tries your trick with the late yes, but the vote is closed."),
        Move("lose coordinator>p1 Decision", "The engineer loses the answer instead."),
        Move("timer p1", "It doesn’t guess. It asks again."),
        Move(_REQUEST, "It has decided, so it repeats “Abort”."),
        Move("deliver coordinator>p1 Decision", "It cancels its half and goes to lunch."),
        Move("deliver coordinator>p2 Decision", "Bob’s bank cancels too, and joins it for pudding."),
    ),
    "why": (
        "The coordinator decides once, and a bank that has voted yes leaves only when it hears that decision. No "
        "money can go missing, but lunch has to wait for as long as the coordinator is unreachable. That’s called "
        "blocking."
    ),
    "last_word": "So they can go to lunch, as I said all along. You just filled in the details.",
}


def _draft(early: str, late: str, silence: str) -> Draft:
    nodes = chapter.banks(2, coordinator=_Coordinator, bank=_Bank)
    nodes["coordinator"] = replace(nodes["coordinator"], early=early, late=late)
    nodes |= {bank: replace(nodes[bank], silence=silence) for bank in OWNERS}
    if early == "release":
        return Draft(arguments={"nodes": nodes}, **_OVERTAKEN)
    if late == "recall":
        return Draft(arguments={"nodes": nodes, "always": {"all or nothing": _banks_agree}}, **_RECALLED)
    return Draft(arguments={"nodes": nodes}, **(_UNANSWERED if silence == "commit" else _BLOCKING))


BLUEPRINTS = {
    "a bank times out": Blueprint(
        goal="Let Alice’s bank back out, and lose no money.",
        premise="At lunchtime, Alice’s bank sends “Withdraw my yes”. You decide three awkward cases.",
        decisions=(
            Decision(
                "early",
                "What if “Withdraw my yes” overtakes the yes?",
                (
                    Option("release", "Let only Alice’s bank cancel", "The coordinator keeps counting votes.", "thumb"),
                    Option("abort", "Abort the whole payment", "The coordinator tells both banks to cancel.", "ban"),
                ),
            ),
            Decision(
                "late",
                "What if “Commit” has already been sent?",
                (
                    Option(
                        "refuse", "Refuse a late withdrawal", "Even if “Commit” hasn’t reached either bank.", "lock"
                    ),
                    Option(
                        "recall", "Try to undo the “Commit”", "If Bob’s bank cancels in time, so can Alice’s.", "undo"
                    ),
                ),
            ),
            Decision(
                "silence",
                "What if Alice’s bank gets no answer?",
                (
                    Option("commit", "Pay if no answer comes", "The bank said yes, so it keeps its promise.", "check"),
                    Option("retry", "Ask until an answer comes", "Alice’s $40 may stay on hold for days.", "timer"),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_released,
    )
}
