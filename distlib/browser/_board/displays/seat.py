"""The puzzle about Paxos, told as two apps that compete for the last seat at a concert."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.consistency.paxos import protocol as paxos
from distlib.node import World
from distlib.runtimes.trace import Kind

_OWNERS = {"x": "Ann", "y": "Bob"}


class _Seat(Story):
    title = "A promise in memory"
    story = (
        "Ann and Bob both want the last concert seat. Ann’s app bids 1 and Bob’s bids 2. Each app gets a promise "
        "for its bid, and then books. The box office accepts any booking unless it has promised a higher bid. It "
        "writes bookings to disk, but keeps promises only in memory."
    )
    goal = "Get the same seat confirmed for both Ann and Bob."
    normal = "When nothing fails, Bob’s higher bid wins, and Ann’s booking is ignored."
    hint = "Get a promise for each app before either books. How could the box office forget the higher one?"
    why = (
        "The crash erased the promise to Bob’s bid of 2, so Ann’s bid of 1 got through after Bob had been told that "
        "the seat was free. This protocol is Paxos, where a bid is called a ballot. A promise must be on disk "
        "before it is sent."
    )
    top = ("p", "q")
    names: ClassVar = {"p": "Ann’s app", "q": "Bob’s app", "a1": "Box office"}
    symbols: ClassVar = {"p": "phone", "q": "phone", "a1": "ticket"}
    timers: ClassVar = {"timeout": "Retry"}

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "a1":
            return Label("seat booked" if node.accepted[0] else "seat is free")
        if node.chosen:
            return Label(f"{_OWNERS[node.chosen]}’s seat", "good")
        return Label("booking" if node.promises else "asking", "wait")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return "" if name == "a1" else f"Bid {node.ballot}"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != "a1":
            return None
        return [("promised", f"bid {node.promised}")] if node.promised else []

    def disk(self, name: str, saved: Any) -> str:
        if saved is None:
            return ""
        return f"{_OWNERS[saved.accepted[1]]}’s seat" if name == "a1" else f"bid {saved}"

    def message(self, message: Any) -> Label:
        bid = f"bid {message.ballot}"
        match message:
            case paxos.Promise(accepted=(_, owner)):
                return Label(f"Promised {bid}", detail=f"{_OWNERS[owner]}’s seat" if owner else "seat is free")
            case paxos.Accept():
                return Label(f"Book for {_OWNERS[message.value]}", detail=bid)
            case paxos.Accepted():
                return Label("Booked", "good", bid)
        return Label("Promise?", detail=bid)

    def explain(self, step: Happening) -> str:
        office: Any = step.before.nodes["a1"]
        match step.subject:
            case paxos.Prepare() | paxos.Accept() if step.is_ignored:
                return f"It has already promised bid {office.promised}, so it ignores this request."
            case _ if step.is_ignored:
                return "This message tells it nothing new."
            case paxos.Prepare():
                return f"It promises to refuse any bid below {step.subject.ballot}, but doesn’t write that to disk."
            case paxos.Promise(accepted=(0, _)):
                return "The seat was free, so the app books it for its owner."
            case paxos.Promise():
                return "The seat is already taken, so the app can only confirm that booking."
            case paxos.Accept():
                return "It remembers no promise to a higher bid, so it accepts the booking."
            case paxos.Accepted():
                return "The app announces who has the seat, and that is final."
        return _forgotten(step) if step.kind in (Kind.CRASH, Kind.START) else ""

    def stake(self, world: World) -> Stake:
        owners = {app.chosen for app in world.of(paxos.Proposer) if app.chosen}
        figures = [("Seats", "1"), ("Tickets issued", str(len(owners)))]
        tickets = [Token("ticket")] * len(owners) or [Token("ticket", is_missing=True)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, tickets)
        return Stake(
            "The seat has one owner." if owners else "No ticket has been issued yet.", "good", figures, tickets
        )

    def harm(self, world: World) -> str:
        return "" if paxos.one_value(world) else "One seat, sold twice"


def _forgotten(step: Happening) -> str:
    """Say which promise a crash has erased. A promise that was sent stays in flight, because it can be resent."""
    sent = [message.ballot for _, _, message in step.before.in_flight if isinstance(message, paxos.Promise)]
    highest = max(sent, default=0)
    if highest <= getattr(step.after.saved["a1"], "promised", 0):
        return "The crash hasn’t made it forget any promise that it sent."
    return f"Its promise to bid {highest} was only in memory, so it has forgotten that promise."


DISPLAYS: dict[str, Display] = {"a promise in memory": _Seat()}
