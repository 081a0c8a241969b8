"""Two hotfixes for the travel agent that keeps its aborts only in memory."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.banks import state_of, tpc
from distlib.browser._board.displays.trip import (
    AGENT,
    AIRLINE,
    APP,
    HOTEL,
    Trip,
    bookings,
    has_announced_an_abort,
    paid_for,
)
from distlib.node import CancelTimer, Map, Message, Save, Send, SetTimer, Step, World
from distlib.puzzles import tpc as chapter

FIRST, SECOND = "t1", "t2"
_AMOUNTS = {AIRLINE: -1, HOTEL: 1}
_USED = "used"
_SHORT_STATES = {tpc.IN_DOUBT: "on hold", tpc.COMMITTED: "booked", tpc.ABORTED: "resold"}


@dataclass(frozen=True)
class NoRecord(Message):
    """The agent's reply to a question about a booking that it doesn't know."""

    transfer: str


@dataclass(frozen=True)
class _Agent(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that saves no aborts, and uses at most two booking numbers for Alice's trip.

    After a timeout it retries under the "same" number, under a "new" one, or under a new one while the old booking
    stays "open". It answers a question with an abort if its "disk" has no commit, if the vote is also "closed", or
    only if the abort is in its "memory".
    """

    retry: str = "new"
    answer: str = "closed"
    log: Map = Map()  # only the commits are on disk
    missing: Map = Map()  # in memory: the votes that each open booking lacks
    used: int = 0  # on disk, as a stand-in for a source of unique IDs

    def on_start(self, saved: Map | None) -> Step[Self]:
        saved = saved or Map()
        return replace(self, log=saved - {_USED}, used=saved.get(_USED, 0)), ()

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Step[Self]:
        return (self, ()) if self.log or self.missing else self._call_a_vote()

    def on_timer(self, booking: str) -> Step[Self]:
        node, aborts = (self, ()) if self.retry == "open" else self.decide(booking, tpc.ABORTED)
        node, requests = node._call_a_vote()
        return node, (*aborts, *requests)

    def on_ask(self, company: str, booking: str) -> Step[Self]:
        if self.answer == "disk" and self.log.get(booking) != tpc.COMMITTED:
            return self, self._announcements(booking, tpc.ABORTED)
        if booking in self.missing:
            return self, ()
        if self.answer == "memory" and booking not in self.log:
            return self, (Send(company, NoRecord(booking)),)
        return self, (Send(company, tpc.Decision(booking, self.log.get(booking, tpc.ABORTED))),)

    def decide(self, booking: str, state: str) -> Step[Self]:
        node = replace(self, log=self.log | {booking: state}, missing=self.missing - {booking})
        saves = [node._save()] if state == tpc.COMMITTED else []
        return node, (CancelTimer(booking), *saves, *self._announcements(booking, state))

    def _call_a_vote(self) -> Step[Self]:
        number = 1 if self.retry == "same" else self.used + 1
        if (booking := f"t{number}") not in (FIRST, SECOND):
            return self, ()
        missing = self.missing | {booking: frozenset(self.banks)}
        node = replace(self, used=number, log=self.log - {booking}, missing=missing)
        requests = [Send(name, tpc.Prepare(booking, _AMOUNTS[name])) for name in self.banks]
        timers = [] if (self.retry, booking) == ("open", SECOND) else [SetTimer(booking, self.timeout)]
        return node, (node._save(), *requests, *timers)

    def _save(self) -> Save:
        commits = Map({booking: state for booking, state in self.log.items() if state == tpc.COMMITTED})
        return Save(commits | {_USED: self.used})

    def _announcements(self, booking: str, state: str) -> tuple[Send, ...]:
        return tuple(Send(name, tpc.Decision(booking, state)) for name in self.banks)


@dataclass(frozen=True)
class _Company(tpc.Bank):  # type: ignore[misc]
    """A participant that can hold several bookings at the same time.

    Two rules keep the search small. It ignores a request to prepare a booking that it has settled, and it ignores a
    decision about a booking that it has never held. Either has the same effect as a lost message.
    """

    asks: bool = True
    log: Map = Map()  # on disk

    def ask(self, booking: str) -> Any:
        return super().ask(booking) if self.asks else ()

    def on_prepare(self, agent: str, booking: str, amount: int) -> Any:
        if booking in self.log:
            return self, (Send(agent, tpc.Vote(booking, "yes")),) if booking in self.in_doubt() else ()
        log = self.log | {booking: tpc.Entry(tpc.IN_DOUBT, 0)}
        timers = [SetTimer(booking, self.timeout)] if self.asks else []
        return replace(self, log=log), (Save(log), Send(agent, tpc.Vote(booking, "yes")), *timers)

    def on_decision(self, agent: str, booking: str, state: str) -> Any:
        return self.settle(booking, state) if booking in self.log else (self, ())

    def on_no_record(self, agent: str, booking: str) -> Step[Self]:
        return self, ()


def agency(**rules: Any) -> dict[str, Any]:
    """Return the nodes, with these rules for the agent. To keep the search small, only the hotel asks for news."""
    nodes = chapter.banks(2, coordinator=partial(_Agent, **rules))
    return {**nodes, AIRLINE: _Company(asks=False), HOTEL: _Company()}


def _hotel_only(timers: dict[str, int], **rules: str) -> dict[str, Any]:
    """Return a game without the airline, in which the hotel's yes is in flight."""
    nodes = {name: node for name, node in agency(**rules).items() if name != AIRLINE}
    agent, (save, _, timer) = replace(nodes[AGENT], banks=(HOTEL,))._call_a_vote()
    start = {APP: (nodes[APP], ()), HOTEL: nodes[HOTEL].on_prepare(AGENT, FIRST, 0), AGENT: (agent, (save, timer))}
    return {"nodes": nodes, "start": start, "crashes": 0, "timers": timers}


def _booked(company: str, world: World) -> int:
    """Return the number of seats or rooms that a company has booked for Alice."""
    return [*bookings(company, world).values()].count(tpc.COMMITTED)


def _at_most_one_room(world: World) -> bool:
    """Check that the hotel books at most one room for Alice."""
    return _booked(HOTEL, world) <= 1


def _number(booking: str) -> str:
    return booking.replace("t", "#")


class Numbered(Trip):
    """Shows each booking with its number."""

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture for each of a company's bookings."""
        pictures, own = super().entries(name, world), bookings(name, world)
        if not (pictures and own):
            return pictures
        return [
            picture._replace(text=f"{_number(booking)} {_SHORT_STATES[own[booking]]}")
            for booking, picture in zip(own, pictures, strict=True)
        ]

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        """Return the agent's count of the votes for each booking, or its decision."""
        if name != AGENT:
            return None
        votes = {booking: f"has {2 - len(missing)} of 2 votes" for booking, missing in node.missing.items()}
        return [("", f"{_number(booking)} {state}") for booking, state in sorted({**node.log, **votes}.items())]

    def disk(self, name: str, saved: Any) -> str:
        """Return the bookings that the agent has committed."""
        if name != AGENT:
            return ""
        numbers = [_number(booking) for booking in (FIRST, SECOND) if booking in (saved or {})]
        return f"{', '.join(numbers)} committed" if numbers else "no commits"

    def message(self, message: Any) -> Label:
        """Return a message's name with its booking number."""
        label = Label("No record", symbol="question") if isinstance(message, NoRecord) else super().message(message)
        if isinstance(message, tpc.Begin):
            return label
        return label._replace(text=f"{_number(message.transfer)}: {label.text}")

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the label of a timeout."""
        return "Time out: try again" if name == AGENT else "Ask for news"

    def is_redundant(self, target: str, message: Any) -> bool:
        """Show every message."""
        return False

    def explain(self, step: Happening) -> str:
        """Explain a step in terms of the booking that it concerns."""
        booking = getattr(step.subject, "transfer", step.subject)
        if booking not in (FIRST, SECOND):
            return super().explain(step)
        number, thing = _number(booking), "seat" if step.name == AIRLINE else "room"
        match step.subject:
            case _ if step.is_ignored:
                return f"It has already dealt with this message about booking {number}."
            case tpc.Prepare() if booking not in bookings(step.name, step.before):
                return f"It takes {number} for a separate booking, so it holds another {thing} and votes yes."
            case tpc.Vote() if booking not in paid_for(step.after):
                return f"It counts this yes for booking {number}, and needs one more."
            case tpc.Vote() if paid_for(step.before):
                return f"Booking {number} was still open, so it commits that one too!"
            case tpc.Vote():
                return f"That’s the yes it was waiting for, so it commits booking {number}."
            case tpc.Decision(state=tpc.COMMITTED) if _booked(step.name, step.after) > 1:
                return f"It books a second {thing}. Alice’s suitcase can have that one."
            case str() if step.name == AGENT:
                return "It gets tired of waiting, and asks again, as booking #2."
        return super().explain(step)

    def warning(self, world: World) -> str:
        """Return how many times the agent has committed."""
        notes = "She wants one holiday.", "The agent has committed.", "The agent has committed twice!"
        return notes[len(paid_for(world))]


class _Retrying(Numbered):
    """Shows a trip without an airline, for which Alice pays as each room is booked."""

    goal = "Make Alice pay for two rooms."

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != AGENT:
            return None
        waiting = " and ".join(map(_number, sorted(node.missing)))
        return [("", f"awaits {waiting}")] if waiting else []

    def charges(self, world: World) -> int:
        return _booked(HOTEL, world)


class _Asking(Trip):
    goal = "Make Alice pay for a cancelled room."

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return [("", "awaits a vote")] if name == AGENT and node.missing else super().memory(name, node, changing)

    def timer(self, name: str, timer: Hashable) -> str:
        return "Ask for news"

    def is_redundant(self, target: str, message: Any) -> bool:
        return False

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case tpc.Ask() if before:
                return "The commit is on its disk by now, so it answers “Commit”."
            case tpc.Ask():
                return "Its disk has no commit yet, so it says “Abort”. But it’s still waiting for the vote!"
            case tpc.Vote() if after and not before and has_announced_an_abort(step.before):
                return "It commits and charges Alice, although it has already said “Abort”!"
            case tpc.Vote() if after and not before:
                return "That’s the yes it was waiting for, so it commits and charges Alice."
            case str():
                return "It has held the room for a while, so it asks what the agent has decided."
        return ""

    def warning(self, world: World) -> str:
        if state_of(AGENT, world):
            return super().warning(world)
        return (
            "The agent said “Abort”, but the vote is still open!"
            if has_announced_an_abort(world)
            else "She needs a room."
        )

    def verdict(self, world: World) -> str:
        return "She has paid, and strangers have her room."


_SHORT_LOG = (
    Change(
        title="Never abort",
        rule="The agent never aborts. If a vote is slow, it tries again under a new booking number.",
        so_far="Alice is driving this time, so only the hotel votes. Its yes to booking #1 is on its way.",
        hint="Once booking #2 has gone through, what has become of booking #1?",
        why=(
            "The agent started booking #2 but left #1 open, so each yes booked a room. A "
            "timeout doesn’t mean that an attempt has failed: the reply may only be slow."
        ),
        boast="No more aborts, so there’s nothing to forget. We just try again!",
        last_word="She did say that she needed to get away more.",
        star=1,
        display=_Retrying(),
        arguments={**_hotel_only({HOTEL: 0}, retry="open"), "always": {"one room": _at_most_one_room}},
    ),
    Change(
        title="No commit means abort",
        rule="The hotel can ask for news. If the agent’s disk has no commit, the agent answers “Abort”.",
        so_far="Alice is driving again, so only the hotel votes. Its yes is on its way.",
        hint="An aborted trip leaves the disk empty. When else is the disk empty?",
        why=(
            "The hotel’s question overtook its vote. The disk was empty because the agent hadn’t decided yet, so it "
            "said “Abort” and then committed. An empty disk means “Abort” only after voting has ended."
        ),
        boast="I save every commit. So an empty disk can mean only one thing.",
        last_word="The room is paid for, and somebody is enjoying it.",
        star=0,
        display=_Asking(),
        arguments=_hotel_only({AGENT: 0}, answer="disk"),
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a short log": _SHORT_LOG}
