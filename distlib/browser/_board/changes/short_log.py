"""Two hotfixes for the coordinator that keeps its aborts only in memory."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import AMOUNTS, ticks
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, HastyBanks, state_of, tpc
from distlib.browser._board.displays.payments import OLD_YES, PaymentWithApp, contradiction
from distlib.node import Map, Message, Save, Send, SetTimer, Step, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _NumberedPrepare(tpc.Prepare):  # type: ignore[misc]
    """A request to prepare that says which attempt it belongs to."""

    attempt: int


@dataclass(frozen=True)
class _NumberedVote(tpc.Vote):  # type: ignore[misc]
    """A vote that echoes the request's attempt number."""

    attempt: int


@dataclass(frozen=True)
class _OldAbort(tpc.Decision):  # type: ignore[misc]
    """An abort that was sent before the game began. Only the display can tell it from a new one."""


@dataclass(frozen=True)
class _NumberingCoordinator(mistakes.ThriftyCoordinator):  # type: ignore[misc]
    """A coordinator that starts a new attempt at every restart, and ignores votes from earlier attempts."""

    log: Map = Map()  # on disk: the commits
    attempt: int = 0  # on disk, beside the log

    def on_start(self, saved: Map | None) -> Step[Self]:
        saved = saved or Map(attempt=0)
        node = replace(self, log=saved - {"attempt"}, attempt=saved["attempt"] + 1)
        return node, (node.save(), *(Send(bank, tpc.Recover()) for bank in self.banks))

    def save(self) -> Save:
        return Save(self.log | {"attempt": self.attempt})

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Step[Self]:
        node, effects = super().on_begin(customer, transfer, amounts)
        requests = [Send(bank, _NumberedPrepare(transfer, amounts[bank], self.attempt)) for bank in self.banks]
        return node, (*requests, SetTimer(transfer, self.timeout)) if effects else ()

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _NumberedVote):
            return super().on_message(source, message)
        return self.on_vote(source, message.transfer, message.answer) if message.attempt == self.attempt else (self, ())

    def decide(self, transfer: str, state: str) -> Step[Self]:
        node, effects = super().decide(transfer, state)
        return node, tuple(node.save() if isinstance(effect, Save) else effect for effect in effects)


class _NumberingBank(tpc.Bank):  # type: ignore[misc]
    """A bank that copies the request's attempt number into its vote."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _OldAbort):
            return self.on_decision(source, message.transfer, message.state)
        if not isinstance(message, _NumberedPrepare):
            return super().on_message(source, message)
        node, effects = self.on_prepare(source, message.transfer, message.amount)
        return node, tuple(
            Send(source, _NumberedVote(message.transfer, each.message.answer, message.attempt))
            if isinstance(each, Send)
            else each
            for each in effects
        )


def _after_abort(coordinator: Any, bank: Any, saved: Map, *, replies: Sequence[Any] = ()) -> dict[str, Any]:
    """Return a game that starts after both banks have voted yes and the coordinator has aborted.

    `coordinator` is the class of a coordinator that starts from `saved`, and `bank` is the class of the banks. By
    default, the aborts are in flight. With `replies`, each bank has cancelled, and has those messages in flight.
    """
    nodes = chapter.banks(2, coordinator=coordinator, bank=bank)
    restarted, effects = nodes["coordinator"].on_start(saved)
    saves = [effect for effect in effects if isinstance(effect, Save)] or [Save(saved)]
    aborts = [] if replies else [Send(name, _OldAbort(TRANSFER, tpc.ABORTED)) for name in OWNERS]
    start = {"coordinator": (restarted, (*saves, *aborts))}
    for name in OWNERS:
        log = Map({TRANSFER: tpc.Entry(tpc.ABORTED if replies else tpc.IN_DOUBT, AMOUNTS[name])})
        start[name] = replace(nodes[name], log=log), (Save(log), *(Send("coordinator", each) for each in replies))
    return {"nodes": nodes, "start": start, "timers": 0}


class _AfterAbort(PaymentWithApp):
    """The display of a game that starts after an abort, with a duplicate of Alice's request in flight."""

    def message(self, message: Any) -> Label:
        label = super().message(message)
        return label._replace(detail="duplicate") if isinstance(message, tpc.Begin) else label


def _is_fresh_yes(message: Any) -> bool:
    return isinstance(message, _NumberedVote) and message.answer == "yes"


class _Numbered(_AfterAbort):
    goal = HastyBanks.goal
    verdict = "{idle} obeyed the old “Abort”, and {moved} obeyed the new “Commit”."

    def message(self, message: Any) -> Label:
        if isinstance(message, _OldAbort):
            return Label("Old abort", "bad")
        return Label("Fresh yes") if _is_fresh_yes(message) else super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case tpc.Begin() if not step.is_ignored:
                return "It has forgotten this payment, so it asks both banks to vote again."
            case _NumberedVote() if (before, after) == ("", tpc.COMMITTED):
                return "That makes two fresh yes votes, so it commits a payment that it has already aborted!"
            case _NumberedPrepare() if after == tpc.IN_DOUBT:
                return "It hasn’t heard “Abort”, so it sends a fresh yes."
            case _NumberedPrepare() if after == tpc.ABORTED:
                return "It has cancelled, so this time it votes no."
            case tpc.Decision() if (before, after) == (tpc.IN_DOUBT, tpc.ABORTED):
                return "It can’t tell that this “Abort” is old, so it cancels its half."
        return ""

    def warning(self, world: World) -> str:
        if not state_of("coordinator", world):
            return "The coordinator has no record of its abort."
        return contradiction(world) or super().warning(world)


@dataclass(frozen=True)
class _Acknowledgement(Message):
    """A bank's report that it has logged an abort."""

    transfer: str


class _AcknowledgingBank(tpc.Bank):  # type: ignore[misc]
    """A bank that acknowledges every abort."""

    def on_decision(self, source: str, transfer: str, state: str) -> Step[Self]:
        node, effects = super().on_decision(source, transfer, state)
        is_due = source == "coordinator" and state == tpc.ABORTED
        return node, (*effects, Send(source, _Acknowledgement(transfer))) if is_due else effects


@dataclass(frozen=True)
class _TidyCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that logs an abort, and erases it once every bank has acknowledged it."""

    log: Map = Map()  # on disk: the commits, and the aborts that a bank has yet to acknowledge
    acknowledged: frozenset[str] = frozenset()  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Acknowledgement):
            return super().on_message(source, message)
        if self.log.get(message.transfer) != tpc.ABORTED:
            return self, ()
        acknowledged = self.acknowledged | {source}
        if acknowledged != {*self.banks}:
            return replace(self, acknowledged=acknowledged), ()
        log = self.log - {message.transfer}
        return replace(self, log=log, acknowledged=frozenset()), (Save(log),)


def _awaiting_one_acknowledgement() -> dict[str, Any]:
    """Return a game in which both banks have cancelled, with their votes and Bob's acknowledgement in flight."""
    acknowledgement = _Acknowledgement(TRANSFER)
    replies = tpc.Vote(TRANSFER, "yes"), acknowledgement
    game = _after_abort(_TidyCoordinator, _AcknowledgingBank, Map({TRANSFER: tpc.ABORTED}), replies=replies)
    coordinator, saves = game["start"]["coordinator"]
    bank, (*effects, _) = game["start"]["p1"]
    coordinator, _ = coordinator.on_message("p1", acknowledgement)
    game["start"] |= {"coordinator": (coordinator, saves), "p1": (bank, tuple(effects))}
    return game


class _Tidy(_AfterAbort):
    goal = "Get the coordinator to commit the aborted payment."

    def message(self, message: Any) -> Label:
        if isinstance(message, _Acknowledgement):
            return Label("I’ve cancelled")
        return OLD_YES if message == tpc.Vote(TRANSFER, "yes") else super().message(message)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.acknowledged:
            return [("cancelled", ticks(node.acknowledged))]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _Acknowledgement() if before and not after:
                return "Both banks have acknowledged the abort, so it erases its only record of the payment."
            case _Acknowledgement():
                return "It has already erased the abort."
            case tpc.Begin() if step.is_ignored:
                return "It still has a record of this payment, so it ignores the duplicate. You can resend it later."
            case tpc.Begin():
                return "It has no record of this payment, so it takes the duplicate for a new one and calls a vote."
            case tpc.Prepare():
                return "It has cancelled, so this time it votes no."
            case tpc.Vote(answer="yes") if step.is_ignored:
                return "It isn’t waiting for this yes. You can resend it once voting reopens."
            case tpc.Vote(answer="yes") if after == tpc.COMMITTED:
                return "That makes two stale yes votes, so it commits a payment that both banks have cancelled!"
            case tpc.Vote(answer="yes"):
                return "This yes is stale, because that bank has since cancelled, but the coordinator counts it!"
        return ""

    def warning(self, world: World) -> str:
        if not state_of("coordinator", world):
            return "The coordinator has erased the abort."
        return super().warning(world) or "The abort is on disk, for now."


_SHORT_LOG = (
    Change(
        title="Save aborts, then tidy up",
        symbol="reset",
        rule="The coordinator writes each abort to disk, and erases it only when both banks have acknowledged it.",
        so_far="Both yes votes got stuck in the network, so the coordinator aborted, and both banks cancelled.",
        hint="Once the abort has been erased, how would the coordinator recognize Alice’s request, or an old yes?",
        why=(
            "With the abort erased, a duplicate request looked new, and two stale yes votes committed it. Old "
            "messages can arrive at any time, so the coordinator must keep some record that this payment is over."
        ),
        boast="Fine, I save aborts now. Once both banks know, I get my bytes back.",
        last_word="I erased the only proof that we’d aborted. It was taking up five bytes.",
        star=1,
        display=_Tidy(),
        arguments={**_awaiting_one_acknowledgement(), "crashes": 0},
    ),
    Change(
        title="Count only fresh votes",
        symbol="ticket",
        rule="Aborts still aren’t saved, but after a restart the coordinator counts only fresh yes votes.",
        so_far="The coordinator has aborted, crashed and forgotten. Neither bank has heard yet.",
        hint="The old yes votes are harmless now. What else is left over from before the crash?",
        why=(
            "The votes were fresh, but the old “Abort” was still in flight, and a bank obeyed it after voting yes "
            "again. The coordinator can’t take back a decision by forgetting it."
        ),
        boast="Here’s a cheaper idea: I stamp the votes, so an old yes is worthless.",
        last_word="I stamped the votes, but not the “Abort”. Stamps don’t grow on trees.",
        star=0,
        display=_Numbered(),
        arguments={
            **_after_abort(_NumberingCoordinator, _NumberingBank, Map(attempt=1)),
            "crashes": 0,
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a short log": _SHORT_LOG}
