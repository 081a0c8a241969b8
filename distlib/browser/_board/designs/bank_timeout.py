"""The blueprint for a hungry teller: when to leave without asking, and what head office does with a request."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.cancellation import GoAhead, MayICancel, PoliteBank, Request, RequestedCoordinator
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Label, Stake
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import DAN, OFFICE, REQUEST, TELLERS
from distlib.node import Send, SetTimer, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _Coordinator(RequestedCoordinator):
    """A coordinator that follows the `early` policy if a bank asks to cancel before its yes has arrived."""

    early: str = "abort"

    def on_request(self, bank: str, transfer: str) -> Any:
        if self.early == "release" and bank in self.missing[transfer]:
            return self, (Send(bank, GoAhead(transfer)),)
        return super().on_request(bank, transfer)


@dataclass(frozen=True)
class _Bank(PoliteBank):
    """A bank that either leaves or asks when it times out, with one policy `before` its yes and one `after` it."""

    before: str = "leave"
    after: str = "ask"

    def on_start(self, saved: Any) -> Any:
        node, effects = super().on_start(saved)
        return node, effects if node.log else (*effects, SetTimer(TRANSFER, self.timeout))

    def ask(self, transfer: str) -> Any:
        return Send(OFFICE, MayICancel(transfer)), SetTimer(transfer, self.timeout)

    def on_timer(self, transfer: str) -> Any:
        has_voted = transfer in self.log
        if (self.after if has_voted else self.before) == "ask":
            return self, self.ask(transfer)
        node, effects = self.settle(transfer, tpc.ABORTED)
        return node, (*effects, Send(OFFICE, tpc.Vote(transfer, "no"))) if has_voted else effects


def _is_starving(world: World) -> bool:
    """Return whether Dan is waiting for permission to leave, although he has promised nothing."""
    return not state_of(DAN, world) and (DAN, OFFICE, MayICancel(TRANSFER)) in world.in_flight


class _Lunches(Request):
    """Shows any of the designs."""

    triumph = "Lunch, and not a dollar lost"

    def timer(self, name: str, timer: Hashable) -> str:
        return "It’s noon" if name in TELLERS else ""

    def status(self, name: str, world: World) -> Label:
        return Label("starving", "bad") if name == DAN and _is_starving(world) else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == DAN and _is_starving(world):
            return [Entry("Eyeing the horse", shade=4, symbol="pony")]
        return super().entries(name, world)

    def stake(self, world: World) -> Stake:
        if _is_starving(world):
            return Stake("Dan has promised nothing, but he can’t leave.", "wait")
        return super().stake(world)


def _leaves_unaided(world: World) -> bool:
    """Return whether a teller has gone to lunch without waiting for head office to decide."""
    return not state_of(OFFICE, world) and any(state_of(name, world) == tpc.ABORTED for name in TELLERS)


_CAT_VOTES = (Move(REQUEST), Move("deliver coordinator>p1 Prepare"))
_DAN_IS_COUNTED = (*_CAT_VOTES, Move("deliver coordinator>p2 Prepare"), Move("deliver p2>coordinator Vote"))
_CAT_ASKS = Move("timer p1", "Cat has said yes, so she asks before she leaves.")
_CATS_YES, _CATS_REQUEST = "deliver p1>coordinator Vote(transfer t1, answer yes", "deliver p1>coordinator MayICancel"
_DANS_REQUEST_IS_LOST = "lose p2>coordinator MayICancel"
_YES_IN_FLIGHT = "Head office has Dan’s yes. The engineer is holding back Cat’s."
_DAN_NOT_ASKED = "Cat has said yes. Dan hasn’t even been asked yet."

_RETRACTED: dict[str, Any] = {
    "so_far": _YES_IN_FLIGHT,
    "script": (
        *_DAN_IS_COUNTED,
        Move("timer p1", "Cat sends “No”, and leaves with a clear conscience."),
        Move(_CATS_YES, "Her yes gets there first. That makes two, so head office says “Go”."),
    ),
    "why": (
        "Cat sent “No”, but her yes arrived first, and head office said “Go”. Sending a message doesn’t mean that "
        "anybody has heard it."
    ),
    "last_word": "It was a very polite “No”. I’ll deliver it on Tuesday.",
}
_OVERTAKEN: dict[str, Any] = {
    "so_far": _YES_IN_FLIGHT,
    "script": (
        *_DAN_IS_COUNTED,
        _CAT_ASKS,
        Move(_CATS_REQUEST, "It has no yes from Cat, so it lets her leave and keeps the job open."),
        Move("deliver coordinator>p1 GoAhead", "Cat goes to lunch."),
        Move(_CATS_YES, "Here comes her delayed yes. That makes two, so head office says “Go”."),
    ),
    "why": (
        "Cat’s yes was still in flight when her request arrived. Head office let her leave but kept the job open, so "
        "the delayed yes made it say “Go”."
    ),
    "last_word": "There was nothing to cross out, until I delivered it.",
}
_STARVED: dict[str, Any] = {
    "so_far": _DAN_NOT_ASKED,
    "script": (
        *_CAT_VOTES,
        Move("timer p2", "Dan has promised nothing, but he asks for permission anyway."),
        Move(_DANS_REQUEST_IS_LOST, "The engineer loses his request."),
        Move("timer p2", "A day later, Dan asks again."),
        Move(_DANS_REQUEST_IS_LOST, "The engineer loses that one too. The horse is getting nervous."),
    ),
    "why": (
        "The gold is safe, but Dan didn’t need to wait. He hadn’t said yes, so head office couldn’t possibly have "
        "said “Go”."
    ),
    "last_word": "I can lose lunch requests all week.",
}
_BLOCKING: dict[str, Any] = {
    "so_far": _DAN_NOT_ASKED,
    "script": (
        *_CAT_VOTES,
        Move("timer p2", "Dan just leaves. Without his yes, there can be no “Go”."),
        _CAT_ASKS,
        Move(_CATS_REQUEST, "It calls the whole job off."),
        Move(_CATS_YES, "The engineer tries your trick with the late yes, but the job is already off."),
        Move("lose coordinator>p1 Decision", "The engineer loses the reply to Cat instead."),
        Move("timer p1", "She doesn’t guess. She asks again."),
        Move(_CATS_REQUEST, "It repeats “It’s off”."),
        Move("deliver coordinator>p1 Decision", "Cat joins Dan in time for pudding."),
    ),
    "why": (
        "Dan had promised nothing, so he could just leave. Cat had said yes, so she had to wait for the decision, "
        "which is called blocking. You may give up on your own before you say yes, but never afterwards."
    ),
    "last_word": "So they can go to lunch, as I said all along. You just filled in the details.",
}


def _draft(before: str, after: str, early: str) -> Draft:
    nodes = chapter.banks(2, coordinator=_Coordinator, bank=_Bank)
    nodes[OFFICE] = replace(nodes[OFFICE], early=early)
    nodes |= {name: replace(nodes[name], before=before, after=after) for name in TELLERS}
    if after == "leave":
        ending = _RETRACTED
    elif early == "release":
        ending = _OVERTAKEN
    else:
        ending = _STARVED if before == "ask" else _BLOCKING
    return Draft(display=_Lunches(), arguments={"nodes": nodes}, **ending)


BLUEPRINTS = {
    "a bank times out": Blueprint(
        goal="Let nobody work alone or wait needlessly for lunch.",
        premise="Two yeses still mean “Go”. Any message may be late or lost.",
        decisions=(
            Decision(
                "before",
                "At noon, what if a teller hasn’t said yes?",
                (
                    Option("ask", "Before a yes, ask for lunch", "Stay until head office answers.", "timer"),
                    Option("leave", "Before a yes, just leave", "Tell nobody. If asked later, say no.", "sushi"),
                ),
            ),
            Decision(
                "after",
                "At noon, what if a teller has said yes?",
                (
                    Option("leave", "After a yes, send “No” and leave", "Take the yes back, and don’t wait.", "send"),
                    Option("ask", "After a yes, ask for lunch", "Stay until head office answers.", "timer"),
                ),
            ),
            Decision(
                "early",
                "What if a lunch request overtakes the yes?",
                (
                    Option("abort", "Call the whole job off", "Even if the other teller has said yes.", "ban"),
                    Option("release", "Let just that teller leave", "There’s no yes to cross out yet.", "thumb"),
                ),
            ),
        ),
        draft=_draft,
        is_done=_leaves_unaided,
        standstill="Safe, but Dan is starving",
    )
}
