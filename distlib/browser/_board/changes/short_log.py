"""Two hotfixes for the travel agent that keeps its aborts only in memory."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import AMOUNTS
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.trip import AGENT, COMPANIES, Trip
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
    restarted, effects = nodes[AGENT].on_start(saved)
    saves = [effect for effect in effects if isinstance(effect, Save)] or [Save(saved)]
    aborts = [] if replies else [Send(name, _OldAbort(TRANSFER, tpc.ABORTED)) for name in COMPANIES]
    start = {AGENT: (restarted, (*saves, *aborts))}
    for name in COMPANIES:
        log = Map({TRANSFER: tpc.Entry(tpc.ABORTED if replies else tpc.IN_DOUBT, AMOUNTS[name])})
        start[name] = replace(nodes[name], log=log), (Save(log), *(Send(AGENT, each) for each in replies))
    return {"nodes": nodes, "start": start, "timers": 0}


def _is_fresh_yes(message: Any) -> bool:
    return isinstance(message, _NumberedVote) and message.answer == "yes"


class _Numbered(Trip):
    verdict = "The {cancelled} obeyed the old “Abort”, and the {booked} obeyed the new “Commit”."

    def message(self, message: Any) -> Label:
        if isinstance(message, _OldAbort):
            return Label("Old abort", "bad", symbol="ban")
        return Label("Fresh yes", symbol="thumb") if _is_fresh_yes(message) else super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _NumberedVote() if (before, after) == ("", tpc.COMMITTED):
                return "That makes two fresh yes votes, so it commits a trip that it has already aborted!"
            case _NumberedPrepare() if after == tpc.IN_DOUBT:
                return "It hasn’t heard “Abort”, so it sends a fresh yes."
        return ""

    def warning(self, world: World) -> str:
        return super().warning(world) if state_of(AGENT, world) else "The agent has forgotten its abort."


@dataclass(frozen=True)
class _Acknowledgement(Message):
    """A bank's report that it has logged an abort."""

    transfer: str


class _AcknowledgingBank(tpc.Bank):  # type: ignore[misc]
    """A bank that acknowledges every abort."""

    def on_decision(self, source: str, transfer: str, state: str) -> Step[Self]:
        node, effects = super().on_decision(source, transfer, state)
        is_due = source == AGENT and state == tpc.ABORTED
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
    """Return a game in which both companies have cancelled. Their votes and the hotel's ack are in flight."""
    acknowledgement = _Acknowledgement(TRANSFER)
    replies = tpc.Vote(TRANSFER, "yes"), acknowledgement
    game = _after_abort(_TidyCoordinator, _AcknowledgingBank, Map({TRANSFER: tpc.ABORTED}), replies=replies)
    coordinator, saves = game["start"][AGENT]
    bank, (*effects, _) = game["start"]["p1"]
    coordinator, _ = coordinator.on_message("p1", acknowledgement)
    game["start"] |= {AGENT: (coordinator, saves), "p1": (bank, tuple(effects))}
    return game


class _Tidy(Trip):
    goal = "Get the agent to commit the cancelled trip."

    def message(self, message: Any) -> Label:
        if isinstance(message, _Acknowledgement):
            return Label("I’ve cancelled", symbol="check")
        return Label("Old yes", symbol="thumb") if message == tpc.Vote(TRANSFER, "yes") else super().message(message)

    def status(self, name: str, world: World) -> Label:
        acknowledged = getattr(world.nodes[name], "acknowledged", ())
        awaited = [company for each, company in COMPANIES.items() if each not in acknowledged]
        return Label(f"awaiting {awaited[0]}", "wait") if acknowledged else super().status(name, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _Acknowledgement() if before and not after:
                return "Both have now acknowledged the abort, so it erases its only record of the trip."
            case _Acknowledgement() if not before:
                return "It has already erased the abort."
            case tpc.Vote() if (before, after) == ("", tpc.COMMITTED):
                return "That makes two old yes votes, so it commits a trip with no seat and no room!"
        return ""

    def warning(self, world: World) -> str:
        if state_of(AGENT, world) == tpc.ABORTED:
            return "The abort is on disk, for now."
        return super().warning(world) if state_of(AGENT, world) else "The agent has erased the abort."


_SHORT_LOG = (
    Change(
        title="Save aborts, then tidy up",
        rule="The agent saves each abort, and erases it only once the airline and the hotel have acknowledged it.",
        so_far="The votes were slow, so the agent aborted. Both companies have cancelled, and the airline has said so.",
        hint="Once the abort has been erased, how would the agent recognize Alice’s request, or an old yes?",
        why=(
            "With the abort erased, Alice’s retry looked new, and two stale yes votes committed it. Old messages can "
            "arrive at any time, so the agent needs a lasting way to recognize them."
        ),
        boast="Fine, I save aborts now. But I don’t keep them as souvenirs.",
        last_word="No flight and no bed. At least they match this time.",
        star=1,
        display=_Tidy(),
        arguments={**_awaiting_one_acknowledgement(), "crashes": 0},
    ),
    Change(
        title="Count only fresh votes",
        rule="Aborts go unsaved again, but after a restart the agent counts only fresh yes votes.",
        so_far="The agent has aborted, crashed and forgotten. The airline and the hotel haven’t heard yet.",
        hint="The old yes votes are harmless now. What else is left over from before the crash?",
        why=(
            "The votes were fresh, but the old “Abort” was still in flight, and it cancelled a booking after the new "
            "yes. The agent can’t take back a decision by forgetting it."
        ),
        boast="Votes now get stamped, like passports. No old yes gets past my border.",
        last_word="I checked every vote’s passport. The “Abort” came in as lost luggage.",
        star=0,
        display=_Numbered(),
        arguments={
            **_after_abort(_NumberingCoordinator, _NumberingBank, Map(attempt=1)),
            "crashes": 0,
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a short log": _SHORT_LOG}
