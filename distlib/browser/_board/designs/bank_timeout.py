"""The blueprint for a bank that times out: which news from its peer lets it cancel, and what that peer must do."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.cancellation import MayICancel, Request, RequestedCoordinator
from distlib.browser._board.changes.payments import BOTH_VOTE
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import bank_states, has_sent_yes
from distlib.node import Message, Send, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _NotVoted(Message):
    """A bank's answer to its peer's query, if it has never voted yes."""

    transfer: str


@dataclass(frozen=True)
class _Bank(tpc.Bank):  # type: ignore[misc]
    """A bank that asks its peer for news when it times out. `cue` and `duty` are the keys of the chosen options."""

    cue: str = ""
    duty: str = ""
    is_unanswered: bool = False

    def on_timer(self, transfer: str) -> Any:
        if self.is_unanswered:
            return self.settle(transfer, tpc.ABORTED)
        return replace(self, is_unanswered=self.cue == "silence"), self.ask(transfer)

    def on_ask(self, bank: str, transfer: str) -> Any:
        answer = Send(bank, _NotVoted(transfer))
        if transfer in self.log:
            has_voted = self.log[transfer].amount != 0  # only a yes vote records the amount
            return super().on_ask(bank, transfer) if has_voted else (self, (answer,))
        if self.duty == "warn":
            return self, (Send("coordinator", MayICancel(transfer)), answer)
        node, effects = self.settle(transfer, tpc.ABORTED)
        return node, (*effects, answer)

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _NotVoted) and self.cue == "unvoted":
            return self.settle(message.transfer, tpc.ABORTED)
        if isinstance(message, _NotVoted):
            return replace(self, is_unanswered=False), ()
        return super().on_message(source, message)


class _AskAround(Request):
    """Shows any of the designs."""

    asked = OWNERS
    triumph = "Lunch, and not a dollar lost"
    verdict = "{idle} cancelled, but its yes made {moved} commit."

    def message(self, message: Any) -> Label:
        return Label("I haven’t voted") if isinstance(message, _NotVoted) else super().message(message)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        is_unanswered = getattr(world.nodes[name], "is_unanswered", False)
        return "Time out: abort" if is_unanswered else super().action(name, timer, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        is_too_late = step.subject == tpc.Decision(TRANSFER, tpc.COMMITTED) and before == tpc.ABORTED
        return "Too late! It has cancelled its half for good." if is_too_late else ""

    def warning(self, world: World) -> str:
        if not state_of("coordinator", world):
            if bank_states(world) == {tpc.ABORTED}:
                return "Both banks have cancelled without the coordinator."
            if state_of("p1", world) == tpc.IN_DOUBT:
                return "Alice’s $40 is on hold."
        return super().warning(world)


def _is_released(world: World) -> bool:
    """A bank that voted yes has cancelled, although the coordinator hasn't decided."""
    has_left = any(has_sent_yes(bank, world) and state_of(bank, world) == tpc.ABORTED for bank in OWNERS)
    return has_left and not state_of("coordinator", world)


_ALICE_IS_COUNTED = (*BOTH_VOTE[:2], Move("deliver p1>coordinator Vote"))
_SO_FAR = "The coordinator has a yes from Alice’s bank. The “Prepare” for Bob’s bank is still in flight."
_TIMEOUT = Move("timer p1", "It used to cancel here, but now it asks Bob’s bank for news.")
_ANSWERS = {
    "warn": "It says that it hasn’t voted, and asks the coordinator to abort.",
    "cancel": "It cancels its own half on disk, and then says that it hasn’t voted.",
}
_PREPARE, _YES = "deliver coordinator>p2 Prepare", "deliver p2>coordinator Vote(transfer t1, answer yes)"


def _draft(cue: str, duty: str) -> Draft:
    nodes = chapter.banks(2, coordinator=RequestedCoordinator, bank=_Bank)
    nodes |= {bank: replace(nodes[bank], cue=cue, duty=duty) for bank in OWNERS}
    protocol: dict[str, Any] = {"display": _AskAround(), "arguments": {"nodes": nodes}}
    if cue == "silence":
        return Draft(
            so_far="Both banks have voted yes, and the coordinator has sent “Commit” to each of them.",
            script=(
                *BOTH_VOTE,
                Move("deliver p1>coordinator Vote"),
                Move(_YES),
                Move("deliver coordinator>p2 Decision", "Bob gets his $40. The engineer delays the other “Commit”."),
                _TIMEOUT,
                Move("lose p1>p2 Ask", "Bob’s bank knows the answer, but never hears the question."),
                Move("timer p1", "No answer comes, so it cancels its half and goes to lunch."),
            ),
            why="Bob’s bank was silent only because the question was lost. Two timeouts prove no more than one.",
            last_word="It’s my design with a longer wait. I’m touched.",
            **protocol,
        )
    question = (_TIMEOUT, Move("deliver p1>p2 Ask", _ANSWERS[duty]))
    if cue == "abort":
        return Draft(
            so_far=_SO_FAR,
            script=(
                *_ALICE_IS_COUNTED,
                Move("crash coordinator", "The engineer unplugs it before it has decided, and walks away."),
                *question,
                Move("deliver p2>p1", "That isn’t an “Abort”, so it keeps waiting."),
                Move("timer p1", "It asks again, and will get the same answer all afternoon."),
            ),
            why=(
                "No money can go missing, but Alice’s bank will cancel only on the coordinator’s word. The "
                "coordinator crashed before deciding, so the bank is waiting for news that doesn’t exist."
            ),
            last_word="I unplugged one machine and went to lunch. Somebody had to.",
            **protocol,
        )
    leaving = Move("deliver p2>p1", "Bob’s bank hasn’t voted, so it cancels its half and goes to lunch.")
    start = (*_ALICE_IS_COUNTED, *question, leaving)
    if duty == "warn":
        return Draft(
            so_far=_SO_FAR,
            script=(
                *start,
                Move(_PREPARE, "It hasn’t heard “Abort”, so it votes yes as usual."),
                Move(_YES, "“Please abort” is still in flight. With two yes votes, the coordinator commits."),
            ),
            why=(
                "The engineer delayed “Please abort”, so Bob’s bank went on to vote yes and the coordinator committed. "
                "“I haven’t voted” was true when Bob’s bank said it, but it wasn’t a promise."
            ),
            last_word="Your warning is important to us, and will be delivered shortly.",
            **protocol,
        )
    return Draft(
        so_far=_SO_FAR,
        script=(
            *start,
            Move(_PREPARE, "One more yes would commit the payment. But it has cancelled, so it votes no."),
            Move("deliver p2>coordinator Vote", "It aborts, and is the last to know."),
        ),
        why=(
            "That’s cooperative termination. A bank that hasn’t voted cancels for good when asked, so no commit is "
            "possible and the other bank can leave. It’s no help once both banks have voted yes and neither has heard "
            "the decision."
        ),
        last_word="So they can go to lunch, as I said all along. You just filled in the details.",
        **protocol,
    )


BLUEPRINTS = {
    "a bank times out": Blueprint(
        goal="Keep the $40 safe, but give a waiting bank a way out.",
        premise="If the coordinator crashes, a waiting bank times out and asks the other bank for news.",
        decisions=(
            Decision(
                "cue",
                "When may the waiting bank cancel?",
                (
                    Option(
                        "abort",
                        "Cancel only on “Abort”",
                        "The other bank must have heard “Abort” from the coordinator.",
                        "hub",
                    ),
                    Option(
                        "unvoted",
                        "Cancel on “I haven’t voted”",
                        "Without the other bank’s yes, there can’t have been a commit.",
                        "question",
                    ),
                    Option(
                        "silence",
                        "Cancel on a second timeout",
                        "If the other bank doesn’t answer either, the payment must be dead.",
                        "timer",
                    ),
                ),
            ),
            Decision(
                "duty",
                "What if the other bank is asked before it has voted?",
                (
                    Option(
                        "warn",
                        "If asked early, tell the coordinator",
                        "It answers “I haven’t voted”, and asks the coordinator to abort.",
                        "send",
                    ),
                    Option(
                        "cancel",
                        "If asked early, cancel for good",
                        "It answers “I haven’t voted”, and cancels its half without permission.",
                        "ban",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_released,
        standstill="Safe, but nobody gets lunch",
    )
}
