"""Two-phase commit as a holiday booking, whose travel agent keeps its aborts only in memory."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake
from distlib.browser._board.displays.banks import TRANSFER, is_decision, is_settled, state_of, tpc
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.runtimes.trace import Kind

APP, AGENT, AIRLINE, HOTEL = "customer", "coordinator", "p1", "p2"
COMPANIES = {AIRLINE: "airline", HOTEL: "hotel"}

_NO_BED, _NO_FLIGHT, _NOTHING = "A flight, but no bed", "A bed, but no flight", "A holiday on paper"
_BOOKINGS = {
    AIRLINE: {
        "": Entry("Seat for sale", shade=1, is_firm=False, symbol="plane"),
        tpc.IN_DOUBT: Entry("Seat on hold", shade=1, is_firm=False, symbol="plane"),
        tpc.COMMITTED: Entry("Seat booked", shade=1, symbol="plane"),
        tpc.ABORTED: Entry("Seat resold", shade=1, is_firm=False, symbol="ban"),
    },
    HOTEL: {
        "": Entry("Room free", shade=2, is_firm=False, symbol="bed"),
        tpc.IN_DOUBT: Entry("Room on hold", shade=2, is_firm=False, symbol="bed"),
        tpc.COMMITTED: Entry("Room booked", shade=2, symbol="bed"),
        tpc.ABORTED: Entry("Room resold", shade=2, is_firm=False, symbol="ban"),
    },
}
"""The picture on each company's card, for each state of the booking."""
_FATES = {
    _NO_BED: Entry("On a bench", symbol="bench"),
    _NO_FLIGHT: Entry("Left behind", symbol="suitcase"),
    _NOTHING: Entry("At home", symbol="suitcase"),
}
"""Where Alice spends her holiday after each kind of harm."""
_FIGURES = {"": "not yet", tpc.IN_DOUBT: "on hold", tpc.COMMITTED: "booked", tpc.ABORTED: "cancelled"}


def _companies_that_have(state: str, world: World) -> list[str]:
    return [company for name, company in COMPANIES.items() if state_of(name, world) == state]


def _is_booked(world: World) -> bool:
    return all(state_of(name, world) == tpc.COMMITTED for name in COMPANIES)


def _missing_votes(agent: Any) -> Sequence[str]:
    """Return the companies whose yes the agent is waiting for."""
    return [COMPANIES[name] for name in sorted(getattr(agent, "missing", {}).get(TRANSFER, ()))]


class Trip(Story):
    """Shows Alice's booking. The travel agent is the coordinator, and the airline and the hotel are participants."""

    names: ClassVar[Mapping[str, str]] = {APP: "Alice’s app", AGENT: "Travel agent", AIRLINE: "Airline", HOTEL: "Hotel"}
    symbols: ClassVar[Mapping[str, str]] = {APP: "person", AGENT: "globe", AIRLINE: "plane", HOTEL: "bed"}
    top = (APP, AGENT)
    scenery = "resort"
    goal = "Book Alice only half a holiday."
    triumph = "A flight and a bed"
    verdict = ""
    """Why a run broke, in which `{booked}` is the company that committed and `{cancelled}` is the other."""

    def status(self, name: str, world: World) -> Label:
        """Return Alice's remark, or how far a node has got with the booking."""
        if name == APP:
            if self.harm(world):
                return Label("“Wait, what?”", "bad")
            return Label("“Bliss!”", "good") if _is_booked(world) else Label("“Is it booked?”", "wait")
        if _missing_votes(world.nodes[name]):
            return Label("counting votes", "wait")
        own = super().status(name, world)
        return own if own.text else Label("no record")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of the seat, the room or Alice's holiday."""
        if name != APP:
            return [_BOOKINGS[name][state_of(name, world)]] if name in COMPANIES else None
        if harm := self.harm(world):
            return [_FATES[harm]]
        if _is_booked(world):
            return [Entry("On the beach", symbol="parasol")]
        return [Entry("All packed", is_firm=False, symbol="suitcase")]

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        """Return the agent's count of the votes, or its decision."""
        if name != AGENT:
            return None
        if missing := _missing_votes(node):
            return [("", f"{len(COMPANIES) - len(missing)} of {len(COMPANIES)} votes")]
        return [("", self.disk(name, node.log))] if node.log else []

    def disk(self, name: str, saved: Any) -> str:
        """Return the agent's decision. A company's picture already shows what it has saved."""
        decision = (saved or {}).get(TRANSFER) if name == AGENT else None
        return {tpc.COMMITTED: "commit", tpc.ABORTED: "abort"}.get(decision, "")

    def message(self, message: Any) -> Label:
        """Return a message's name, and what it means for the booking."""
        match message:
            case tpc.Begin():
                return Label("Book my trip", symbol="parasol")
            case tpc.Prepare() if message.amount < 0:  # the airline has the protocol's negative amount
                return Label("Prepare", detail="hold a seat?", symbol="plane")
            case tpc.Prepare():
                return Label("Prepare", detail="hold a room?", symbol="bed")
            case tpc.Vote(answer="yes"):
                return Label("Yes", symbol="thumb")
            case tpc.Vote():
                return Label("No", "bad", "it’s resold", "ban")
            case tpc.Decision(state=tpc.COMMITTED):
                return Label("Commit", "good", "book it", "check")
            case tpc.Decision():
                return Label("Abort", "bad", "cancel it", "ban")
            case tpc.Ask():
                return Label("Any news?", symbol="question")
            case tpc.Recover():
                return Label("I’m back")
        return super().message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the label of the agent's timeout. A company's timeout only sends a hidden question."""
        return "Time out: abort" if name == AGENT else ""

    def offer(self, source: str, target: str, message: Any) -> str:
        """Put Alice's request on a button."""
        return "Retry “Book my trip”" if isinstance(message, tpc.Begin) else ""

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the requests for news, and the restart notice that prompts them."""
        return isinstance(message, tpc.Ask | tpc.Recover)

    def pauses(self, step: Happening) -> bool:
        """Never pause, because the flaw doesn't depend on the order of a handler's effects."""
        return False

    def explain(self, step: Happening) -> str:
        """Explain a step by this round's own rule if that applies, and otherwise by the rules of two-phase commit."""
        before, after = state_of(step.name, step.before), state_of(step.name, step.after)
        if twist := self.twist(step, before, after):
            return twist
        if step.name == APP:
            return "Its request has already left, so a crash won’t stop it." if step.kind is Kind.CRASH else ""
        return (_explain_agent if step.name == AGENT else _explain_company)(step, before, after)

    def twist(self, step: Happening, before: str, after: str) -> str:
        """Explain a step that applies this round's own rule, given the node's state before and after it."""
        return ""

    def stake(self, world: World) -> Stake:
        """Return the state of Alice's flight and of her bed."""
        figures = [("Flight", _FIGURES[state_of(AIRLINE, world)]), ("Bed", _FIGURES[state_of(HOTEL, world)])]
        if self.harm(world):
            return Stake(self._verdict(world), "bad", figures)
        if _is_booked(world):
            return Stake("Alice has a whole holiday.", "good", figures)
        return Stake(self.warning(world), "wait", figures)

    def warning(self, world: World) -> str:
        """Return how things stand in a state in which the trip is neither booked nor spoilt."""
        decision, cancelled = state_of(AGENT, world), _companies_that_have(tpc.ABORTED, world)
        if decision == tpc.ABORTED:
            return "The agent has called the trip off."
        if decision == tpc.COMMITTED:
            return "The agent has committed a cancelled trip!" if cancelled else "The agent has committed."
        if len(cancelled) == 1:
            return f"The {cancelled[0]} has cancelled, and the agent has no idea!"
        return "Both have cancelled, and the agent has no idea!" if cancelled else "Alice needs both, or neither."

    def _verdict(self, world: World) -> str:
        booked, cancelled = (_companies_that_have(state, world) for state in (tpc.COMMITTED, tpc.ABORTED))
        if not booked:
            return "The agent has sold Alice a seat and a room that other people now have."
        return self.verdict.format(booked=booked[0], cancelled=cancelled[0])

    def harm(self, world: World) -> str:
        """Return what Alice's holiday lacks, once both companies have settled a trip that the agent has committed."""
        if not all(is_settled(name, world) for name in COMPANIES):
            return ""
        has_flight, has_bed = (state_of(name, world) == tpc.COMMITTED for name in COMPANIES)
        if has_flight != has_bed:
            return _NO_BED if has_flight else _NO_FLIGHT
        return _NOTHING if not has_flight and state_of(AGENT, world) == tpc.COMMITTED else ""

    def damage(self, world: World) -> float:
        """Rate half a holiday as worse than none."""
        return self.harm(world) in (_NO_BED, _NO_FLIGHT)


def _explain_agent(step: Happening, before: str, after: str) -> str:
    missing = _missing_votes(step.after.nodes[AGENT])
    match step.subject:
        case tpc.Begin() if step.is_ignored:
            return "It knows about this trip, so it ignores the duplicate."
        case tpc.Begin() if _has_announced_an_abort(step.before) or _companies_that_have(tpc.ABORTED, step.before):
            return "It has no record of this trip, so it takes the retry for a new booking and calls a second vote."
        case tpc.Begin():
            return "It asks the airline and the hotel to vote."
        case tpc.Vote() if step.is_ignored:
            return "It isn’t waiting for this vote, but you can resend the vote later."
        case tpc.Vote(answer="yes") if missing and state_of(str(step.source), step.before) == tpc.ABORTED:
            return f"The {COMPANIES[str(step.source)]} has cancelled since it sent this yes, but the agent counts it!"
        case tpc.Vote(answer="yes") if missing:
            return f"It counts this yes, and still needs one from the {missing[0]}."
    if step.kind is Kind.START:
        return "It finds its decision there." if after else "It finds no record of Alice’s trip."
    if step.kind is Kind.CRASH:
        return "The abort was only in memory, so it’s gone." if before and not after else ""
    if not is_decision(step):
        return ""
    return "That makes two yes votes, so it commits the trip." if after == tpc.COMMITTED else "It aborts the trip."


def _explain_company(step: Happening, before: str, after: str) -> str:
    is_airline = step.name == AIRLINE
    match step.subject:
        case tpc.Prepare() if after == tpc.ABORTED:
            return "It has already cancelled, so it votes no."
        case tpc.Prepare() if before:
            return "It hasn’t heard “Abort”, so it votes yes again."
        case tpc.Prepare():
            return "It holds a seat and votes yes." if is_airline else "It holds a room and votes yes."
        case tpc.Decision() if before == after:
            return "It has already settled this booking, and never changes its mind."
        case tpc.Decision(state=tpc.COMMITTED):
            return "Seat 12A is Alice’s, with no refunds." if is_airline else "The sea view is Alice’s. No refunds."
        case tpc.Decision() if is_airline:
            return "It cancels, and sells Alice’s seat to a man with a cello."
        case tpc.Decision():
            return "It cancels, and gives Alice’s room to a honeymoon couple."
    return "It finds the booking just as it left it." if step.kind is Kind.START and after else ""


def _has_announced_an_abort(world: World) -> bool:
    announced = (message for source, _, message in world.in_flight if source == AGENT)
    return any(isinstance(message, tpc.Decision) and message.state == tpc.ABORTED for message in announced)


def _has_forgotten_an_abort(world: World) -> bool:
    """Return whether the agent has announced an abort of which it has no record."""
    return not state_of(AGENT, world) and _has_announced_an_abort(world)


class _ShortLog(Trip):
    title = "A short log"
    story = (
        "Alice is booking a holiday. The airline and the hotel vote, and a travel agent tells both to commit (book) or "
        "abort (cancel). This agent saves commits to disk, but keeps aborts only in memory."
    )
    normal = "When nothing fails, the airline and the hotel vote yes and commit, and Alice is off to the beach."
    verdict = "The agent told the {cancelled} “Abort”, forgot, and told the {booked} “Commit”."
    boast = "Why keep records of holidays that nobody takes?"
    last_word = "Half a holiday, yes. But look how light my log travels."
    prelude = ("deliver customer", *(f"deliver coordinator>{name} Prepare" for name in COMPANIES))
    opening = "The airline and the hotel voted yes, but their votes are slow. The agent is about to time out."
    experiments = (
        Experiment(
            "Mental note",
            "Get the agent to announce a decision without writing it down.",
            "The abort never reaches the disk, which saves the agent a write.",
            lambda step: step.name == AGENT and _has_announced_an_abort(step.after),
        ),
        Experiment(
            "Clean slate",
            "Get the agent to forget an abort that it has announced.",
            "The agent has no record that this trip ever existed.",
            lambda step: step.kind is Kind.START and step.name == AGENT and _has_forgotten_an_abort(step.after),
        ),
        Experiment(
            "Groundhog Day",
            "Get the agent to call a second vote on the same trip.",
            "It is counting votes for a trip that it has already aborted.",
            lambda step: (
                isinstance(step.subject, tpc.Begin) and not step.is_ignored and _has_forgotten_an_abort(step.before)
            ),
        ),
    )
    hint = "You need an “Abort” and a “Commit” for the same trip. What would make the agent decide twice?"
    why = (
        "The agent aborted, crashed and forgot, so Alice’s retry looked like a new booking. Even stale yes votes could "
        "now make it commit, although it had already sent “Abort”."
    )

    def pauses(self, step: Happening) -> bool:
        return is_decision(step) and state_of(AGENT, step.after) == tpc.ABORTED

    def twist(self, step: Happening, before: str, after: str) -> str:
        is_counted = isinstance(step.subject, tpc.Vote) and not step.is_ignored and not after
        if is_counted and _has_forgotten_an_abort(step.before):
            return "It can’t tell a stale yes from a fresh one, so it counts this vote."
        if not is_decision(step):
            return ""
        if after == tpc.ABORTED:
            return "It aborts the trip, and doesn’t bother to write that down."
        is_reversal = _has_forgotten_an_abort(step.before)
        return "That makes two yes votes, so it commits a trip that it has already aborted!" if is_reversal else ""

    def warning(self, world: World) -> str:
        if not _has_forgotten_an_abort(world):
            return super().warning(world)
        if _missing_votes(world.nodes[AGENT]):
            return "Voting is open again, for a trip that was aborted!"
        return "The agent has forgotten its abort!"


DISPLAYS: dict[str, Display] = {"a short log": _ShortLog()}
