"""The puzzle about Paxos, told as two apps that compete for the last seat at a concert."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.consistency.paxos import protocol as paxos
from distlib.node import World
from distlib.runtimes.trace import Kind

_OWNERS = {"x": "Ann", "y": "Bob"}
_BIDDERS = {1: "Ann", 2: "Bob"}


def _ignores_the_lower_bid(step: Happening) -> bool:
    office: Any = step.before.nodes["a1"]
    return bool(step.subject == paxos.Prepare(1) and office.promised > 1)


def _starts_a_race(step: Happening) -> bool:
    """Return whether the second app has just heard that the seat is free."""
    bookings = {paxos.Accept(1, "x"), paxos.Accept(2, "y")}
    return bookings <= {*_sent(step.after)} and not bookings <= {*_sent(step.before)}


class _Seat(Story):
    title = "A promise in memory"
    story = (
        "Ann bids 1 and Bob bids 2 for the last concert seat. The box office answers a bid with a promise to ignore "
        "lower ones. An app that hears “Seat is free” then books it. Bookings go on disk, but promises stay in memory."
    )
    goal = "Sell the seat to both Ann and Bob."
    normal = "When nothing fails, Bob’s higher bid wins, and Ann’s booking is ignored."
    experiments = (
        Experiment(
            "Deliver Bob’s bid, and then Ann’s.",
            "The box office keeps its promise to Bob, and ignores the lower bid.",
            _ignores_the_lower_bid,
            is_blocked=True,
        ),
        Experiment(
            "Get both apps to hear “Seat is free”.",
            "Both apps have now sent a booking, and there is only one seat.",
            _starts_a_race,
        ),
        Experiment(
            "Get the seat booked, and then pull the plug on the box office.",
            "The booking survives, because it is on disk. Does everything survive?",
            lambda step: step.name == "a1" and step.after.nodes["a1"] is None and step.after.saved["a1"],
            is_blocked=True,
        ),
    )
    hint = "Suppose that both apps have heard “Seat is free”. What keeps Ann’s booking out, and how long will it last?"
    why = (
        "The crash erased the promise to Bob, so Ann’s lower bid got in after Bob had been told that the seat was "
        "free. In Paxos, where a bid is called a ballot, a promise must be on disk before it is sent."
    )
    top = ("p", "q")
    names: ClassVar = {"p": "Ann’s app", "q": "Bob’s app", "a1": "Box office"}
    symbols: ClassVar = {"p": "phone", "q": "phone", "a1": "ticket"}
    timers: ClassVar = {"timeout": "Retry"}

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "a1":
            return Label(f"booked for {_OWNERS[node.accepted[1]]}" if node.accepted[0] else "seat is free")
        if node.chosen:
            return Label(f"{_OWNERS[node.chosen]}’s seat", "good")
        return Label("booking", "wait") if node.promises else Label("bidding")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return "" if name == "a1" else f"Bid {node.ballot}"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != "a1":
            return None
        if not node.promised:
            return [("", "no promise")]
        return [(f"promised {_BIDDERS[node.promised]}:", f"no bid below {node.promised}")]

    def disk(self, name: str, saved: Any) -> str:
        return f"{_OWNERS[saved.accepted[1]]}’s seat" if name == "a1" and saved else ""

    def message(self, message: Any) -> Label:
        bid = f"bid {message.ballot}"
        match message:
            case paxos.Promise(accepted=(_, owner)):
                return Label(f"{_OWNERS[owner]}’s seat" if owner else "Seat is free", detail=f"promise for {bid}")
            case paxos.Accept():
                return Label(f"Book for {_OWNERS[message.value]}", "wait", bid)
            case paxos.Accepted():
                return Label("Booked", "good", bid)
        return Label(f"{_BIDDERS[message.ballot]} bids {message.ballot}", detail="is the seat free?")

    def explain(self, step: Happening) -> str:
        if step.kind in (Kind.CRASH, Kind.START):
            return _explain_crash(step)
        if step.name == "a1":
            return _explain_office(step)
        app: Any = step.after.nodes[step.name]
        bidder, owner = _BIDDERS[app.ballot], _OWNERS[app.value]
        if step.is_ignored:
            return "The app has heard that already."
        if isinstance(step.subject, paxos.Accepted):
            return f"The app announces that the seat is {owner}’s, and there are no refunds."
        if step.subject.accepted[0]:
            return f"The seat is already {owner}’s, so the app can only confirm that booking."
        return f"{bidder} hears that the seat is free, and books without ever asking again."

    def stake(self, world: World) -> Stake:
        owners = {app.chosen for app in world.of(paxos.Proposer) if app.chosen}
        figures = [("Seats", "1"), ("Tickets issued", str(len(owners)))]
        tickets = [Token("ticket")] * len(owners) or [Token("ticket", is_missing=True)]
        if self.harm(world):
            return Stake("Ann and Bob will have to share.", "bad", figures, tickets)
        if warning := _warning(world):
            return Stake(warning, "wait", figures, tickets)
        note = f"The seat is {_OWNERS[min(owners)]}’s alone." if owners else "Nobody has a ticket yet."
        return Stake(note, "good", figures, tickets)

    def harm(self, world: World) -> str:
        return "" if paxos.one_value(world) else "One seat, sold twice"


def _sent(world: World) -> list[Any]:
    """Return every message sent so far. They all stay in flight, because they can be resent."""
    return [message for _, _, message in world.in_flight]


def _forgotten(world: World) -> int:
    """Return the highest bid that was promised if the box office no longer knows of it, and otherwise 0."""
    highest = max((message.ballot for message in _sent(world) if isinstance(message, paxos.Promise)), default=0)
    return highest if highest > getattr(world.nodes["a1"] or world.saved["a1"], "promised", 0) else 0


def _warning(world: World) -> str:
    """Describe the most advanced threat to the seat, or return an empty string."""
    sent = _sent(world)
    told_free = [bid for bid in _BIDDERS if paxos.Promise(bid, (0, "")) in sent]
    booked = [bid for bid in _BIDDERS if paxos.Accepted(bid) in sent]
    if booked == [1, 2] and paxos.Accept(2, "y") in sent:
        return "Both bookings got in…"
    if booked == [1] and 2 in told_free:
        return "Bob missed Ann’s booking…"
    if forgotten := _forgotten(world):
        return f"Promise to {_BIDDERS[forgotten]} forgotten…"
    return "Two offers, one seat…" if told_free == [1, 2] and not booked else ""


def _explain_office(step: Happening) -> str:
    office: Any = step.before.nodes["a1"]
    bid = step.subject.ballot
    if step.is_ignored and bid == office.promised:
        return f"It has already answered bid {bid}."
    if step.is_ignored:
        return f"It remembers its promise to {_BIDDERS[office.promised]}, so bid {bid} gets no answer."
    if isinstance(step.subject, paxos.Prepare):
        return f"It promises {_BIDDERS[bid]} to ignore any bid below {bid}. Why write down what you can remember?"
    if bid < _forgotten(step.before):
        return "Promise to Bob? What promise? It books the seat for Ann."
    if office.accepted[0] and office.accepted[1] != step.subject.value:
        return "Bid 2 beats bid 1, so it books the same seat again, this time for Bob."
    return f"It has promised no higher bid, so it books the seat for {_OWNERS[step.subject.value]}."


def _explain_crash(step: Happening) -> str:
    if not (forgotten := _forgotten(step.after)):
        return "The crash hasn’t made it forget any promise that it sent."
    if step.kind is Kind.CRASH:
        return f"Its promise to {_BIDDERS[forgotten]} was only in memory, and is gone."
    return f"It feels fine, and has no idea that it promised {_BIDDERS[forgotten]} anything."


DISPLAYS: dict[str, Display] = {"a promise in memory": _Seat()}
