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
ASKERS = {1: "Ann", 2: "Bob"}
"""The person who uses each ballot number."""
_VALUES = {1: "x", 2: "y"}


def _keeps_ann_out(step: Happening) -> bool:
    """Return whether Ann's booking is rejected because the box office still remembers its promise to Bob."""
    office: Any = step.before.nodes["a1"]
    return bool(step.subject == paxos.Accept(1, "x") and office.promised > 1 and not office.accepted[0])


def _backs_off(step: Happening) -> bool:
    return isinstance(step.subject, paxos.Promise) and bool(step.subject.accepted[0]) and not step.is_ignored


class Seat(Story):
    """The story of a box office that saves its bookings, but not its promises."""

    title = "A promise in memory"
    story = (
        "Ann and Bob both want the last seat, and his request (#2) outranks hers (#1). Each app asks if the seat is "
        "free, and then books it. The box office accepts any booking, unless it has promised the seat to a "
        "higher-ranked request. Bookings go on disk, but promises stay in memory."
    )
    goal = "Sell the seat to both Ann and Bob."
    normal = "When nothing fails, the promise to Bob keeps Ann’s booking out, and Bob gets the seat."
    experiments = (
        Experiment(
            "Deliver Ann’s request, then Bob’s. Now try to book the seat for Ann.",
            "The promise keeps Ann out, so Bob can trust “Seat is free”.",
            _keeps_ann_out,
            is_blocked=True,
        ),
        Experiment(
            "Book the seat for Ann. Only then deliver Bob’s request and its answer.",
            "Bob hears that the seat is taken, so he backs off.",
            _backs_off,
            is_blocked=True,
        ),
        Experiment(
            "Get the seat booked, then crash the box office and restart it.",
            "The saved booking restores its promise. What if there is no booking yet?",
            lambda step: step.kind is Kind.START and step.name == "a1" and step.before.saved["a1"],
        ),
    )
    hint = "Suppose that both apps have heard “Seat is free”. What keeps Ann’s booking out, and how long will it last?"
    why = (
        "Bob’s “Seat is free” was only as good as the promise behind it. The crash erased that promise, so Ann booked, "
        "and Bob’s booking then replaced hers. The box office is an acceptor in Paxos, the classic consensus "
        "protocol."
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
        if node.value != _VALUES[node.ballot]:
            return Label("backed off")
        return Label("booking", "wait") if node.promises else Label("asking")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if name == "a1":
            return ""
        if node.chosen:
            return "Has a ticket" if node.chosen == _VALUES[node.ballot] else "No ticket"
        return f"Request #{node.ballot}"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != "a1":
            return None
        return [("", f"promise to {ASKERS[node.promised]} (#{node.promised})" if node.promised else "no promise")]

    def disk(self, name: str, saved: Any) -> str:
        if name != "a1" or not saved:
            return ""
        number, value = saved.accepted
        origin = f" (#{number})" if value == _VALUES[number] else f", confirmed by #{number}"
        return f"{_OWNERS[value]}’s seat{origin}"

    def message(self, message: Any) -> Label:
        number = f"#{message.ballot}"
        match message:
            case paxos.Promise(accepted=(_, owner)):
                return Label("Seat is taken" if owner else "Seat is free", detail=f"promise for {number}")
            case paxos.Accept() if message.value != _VALUES[message.ballot]:
                return Label(f"{_OWNERS[message.value]} keeps it", detail=number)
            case paxos.Accept():
                return Label(f"Book for {_OWNERS[message.value]}", "wait", number)
            case paxos.Accepted():
                return Label("Confirmed", "good", number)
        return Label(f"Request {number}", detail="is the seat free?")

    def explain(self, step: Happening) -> str:
        if step.kind in (Kind.CRASH, Kind.START):
            return _explain_crash(step)
        if step.name == "a1":
            return _explain_office(step)
        app: Any = step.after.nodes[step.name]
        asker, owner = ASKERS[app.ballot], _OWNERS[app.value]
        if step.is_ignored:
            return "The app has already acted on an answer, so it ignores this one."
        if isinstance(step.subject, paxos.Accepted):
            return f"The app announces that the seat is {owner}’s, and there are no refunds."
        if step.subject.accepted[0]:
            return f"The seat is already {owner}’s, so {asker} backs off and simply confirms her booking."
        return f"{asker} trusts the promise that lower numbers are shut out, and books the seat."

    def stake(self, world: World) -> Stake:
        owners = {app.chosen for app in world.of(paxos.Proposer) if app.chosen}
        figures = [("Seats", "1"), ("Tickets issued", str(len(owners)))]
        tickets = [Token("ticket")] * len(owners) or [Token("ticket", is_missing=True)]
        if self.harm(world):
            return Stake("Ann and Bob will have to share.", "bad", figures, tickets)
        if warning := self.warning(world):
            return Stake(warning, "wait", figures, tickets)
        note = f"The seat is {_OWNERS[min(owners)]}’s alone." if owners else "Nobody has a ticket yet."
        return Stake(note, "good", figures, tickets)

    def harm(self, world: World) -> str:
        return "" if paxos.one_value(world) else "One seat, sold twice"

    def warning(self, world: World) -> str:
        """Describe how close the seat is to being sold twice, or return an empty string."""
        return _warning(world)


def _sent(world: World) -> list[Any]:
    """Return every message sent so far. They all stay in flight, because they can be resent."""
    return [message for _, _, message in world.in_flight]


def _forgotten(world: World) -> int:
    """Return the highest promised ballot if the box office has forgotten it, and otherwise 0."""
    highest = max((message.ballot for message in _sent(world) if isinstance(message, paxos.Promise)), default=0)
    return highest if highest > getattr(world.nodes["a1"] or world.saved["a1"], "promised", 0) else 0


def _warning(world: World) -> str:
    sent = _sent(world)
    told_free = [number for number in ASKERS if paxos.Promise(number, (0, "")) in sent]
    booked = [number for number in ASKERS if paxos.Accepted(number) in sent]
    if booked == [1, 2] and paxos.Accept(2, "y") in sent:
        return "The seat has been booked twice."
    if booked == [1] and 2 in told_free and paxos.Accept(2, "x") not in sent:
        return "Ann has the seat, but Bob was told that it’s free."
    if forgotten := _forgotten(world):
        return f"The promise to {ASKERS[forgotten]} is forgotten."
    return "Only the promise to Bob keeps Ann out." if told_free == [1, 2] and not booked else ""


def _explain_office(step: Happening) -> str:
    office: Any = step.before.nodes["a1"]
    number = step.subject.ballot
    if step.is_ignored and number == office.promised:
        return f"It has already answered #{number}."
    if step.is_ignored and office.accepted[0] == office.promised:
        return f"The booking on its disk came from request #{office.promised}, so #{number} gets no answer."
    if step.is_ignored:
        return f"It remembers its promise to {ASKERS[office.promised]}, so #{number} gets no answer."
    if isinstance(step.subject, paxos.Prepare) and office.accepted[0]:
        return f"Ann booked first, so it tells {ASKERS[number]} that the seat is taken."
    if isinstance(step.subject, paxos.Prepare):
        return f"The seat is free. It promises {ASKERS[number]} to ignore anything below #{number}, but saves nothing."
    return _explain_booking(step)


def _explain_booking(step: Happening) -> str:
    office: Any = step.before.nodes["a1"]
    number, value = step.subject.ballot, step.subject.value
    if office.accepted[1] == value:
        return f"The seat is already {_OWNERS[value]}’s, and it stays that way."
    if number < _forgotten(step.before):
        return "Its promise to Bob should have stopped this booking, but it has forgotten. Ann gets the seat."
    if office.accepted[0]:
        return "It doesn’t check again, because its promise should have kept Ann out. Bob’s booking replaces hers."
    return f"No promise stands in the way, so it saves {_OWNERS[value]}’s booking on disk, along with its number."


def _explain_crash(step: Happening) -> str:
    saved: Any = step.after.saved["a1"]
    forgotten = _forgotten(step.after)
    if step.kind is Kind.START and saved:
        rebuilt = f"The booking on disk came from request #{saved.promised}, so it rebuilds that promise"
        return f"{rebuilt}, but not the later one to Bob." if forgotten else f"{rebuilt}."
    if not forgotten:
        return "The booking is safe on disk." if saved else "It hadn’t made any promises."
    if step.kind is Kind.CRASH:
        return f"Its promise to {ASKERS[forgotten]} was only in memory, and is gone."
    return f"With no booking on its disk to remind it, it has forgotten its promise to {ASKERS[forgotten]}."


DISPLAYS: dict[str, Display] = {"a promise in memory": Seat()}
