"""Two hotfixes for the box office that forgets its promises in a crash."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.seat import Seat
from distlib.consistency.paxos.mistakes import UnsavedPromiseAcceptor
from distlib.consistency.paxos.protocol import Promise, Proposer
from distlib.consistency.paxos.reasons import agreement
from distlib.consistency.paxos.runs import synod
from distlib.node import Message, Send, Step, World
from distlib.runtimes.trace import Kind

FREE = (0, "")
BOBS_BALLOT = 2


@dataclass(frozen=True)
class _CautiousOffice(UnsavedPromiseAcceptor):
    """An acceptor that, if it restarts with no saved value, assumes that it has promised the highest ballot."""

    refused: frozenset[str] = frozenset()  # the proposers that it has turned away since the restart
    is_guessing: bool = False

    def on_start(self, saved: Any) -> Step[Any]:
        return saved or replace(self, promised=BOBS_BALLOT, is_guessing=True), ()

    def on_message(self, source: str, message: Message) -> Step[Self]:
        node, effects = super().on_message(source, message)
        if self.is_guessing and not effects:
            return replace(node, refused=self.refused | {source}), ()
        return node, effects


def is_slip_sent(world: World) -> bool:
    """Return whether the box office has ever sent Bob a hold slip."""
    return any(message == Promise(BOBS_BALLOT, FREE) for _, _, message in world.in_flight)


def _is_slip_imaginary(world: World) -> bool:
    """Return whether the box office is holding the seat for a slip that it never sent."""
    return not is_slip_sent(world) and any(office.is_guessing for office in world.of(_CautiousOffice))


def _seat_can_be_sold(world: World) -> bool:
    """The box office never turns both fans away for good."""
    office: Any = world.nodes["a1"]
    return not _is_slip_imaginary(world) or office.refused != {"p", "q"}


def _both_asking() -> dict[str, Any]:
    """Return a game that starts with Ann's booking and Bob's request for a slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_CautiousOffice)
    office, _ = nodes["a1"].on_prepare("p", 1)
    start = {"p": nodes["p"].on_promise("a1", 1, FREE), "a1": (office, ())}
    return {"nodes": nodes, "start": start, "always": {"agreement": agreement, "seat can be sold": _seat_can_be_sold}}


@dataclass(frozen=True)
class CheckingOffice(UnsavedPromiseAcceptor):
    """An acceptor that never replaces the value that it has saved."""

    has_refused_slip: bool = False

    def on_accept(self, proposer: str, ballot: int, value: str) -> Step[Self]:
        if ballot == BOBS_BALLOT and self.accepted[1] not in ("", value):
            return replace(self, has_refused_slip=True), ()
        return super().on_accept(proposer, ballot, value)


def slip_is_honoured(world: World) -> bool:
    """The box office never refuses a booking that comes with a slip."""
    return not any(office.has_refused_slip for office in world.of(CheckingOffice))


@dataclass(frozen=True)
class _Question(Message):
    """A restarted acceptor's request to be reminded of its promise."""


@dataclass(frozen=True)
class _Reminder(Message):
    """A proposer's reply, with the ballot for which it holds a promise, or 0 if it holds none."""

    ballot: int


@dataclass(frozen=True)
class _AskingOffice(CheckingOffice):
    """An acceptor that recovers its promise from Bob, and serves no request until he replies."""

    is_closed: bool = False

    def on_start(self, saved: Any) -> Step[Any]:
        return replace(saved or self, is_closed=True), (Send("q", _Question()),)

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if not isinstance(message, _Reminder):
            return (self, ()) if self.is_closed else super().on_message(source, message)
        return replace(self, promised=message.ballot, is_closed=False) if self.is_closed else self, ()


class _RemindingApp(Proposer):
    """A proposer that tells a restarted acceptor which promise it holds."""

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Question):
            return self, (Send(source, _Reminder(self.ballot if source in self.promises else 0)),)
        return super().on_message(source, message)


def _just_restarted() -> dict[str, Any]:
    """Return a game that starts after the restart, with Ann's booking and Bob's slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_AskingOffice, proposer=_RemindingApp)
    office, question = nodes["a1"].on_start(None)
    start = {
        "p": nodes["p"].on_promise("a1", 1, FREE),
        "q": (nodes["q"], ()),
        "a1": (office, (Send("q", Promise(BOBS_BALLOT, FREE)), *question)),
    }
    return {"nodes": nodes, "start": start, "crashes": 0, "always": {"slip is honoured": slip_is_honoured}}


class _CautiousSeat(Seat):
    """Shows what the box office assumes after a crash, and which fans it has turned away."""

    goal = "Get both fans turned away for good."

    def status(self, name: str, world: World) -> Label:
        if _is_slip_imaginary(world) and name in world.of(_CautiousOffice)[0].refused:
            return Label("turned away", "bad" if self.harm(world) else "wait")
        return super().status(name, world)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "a1" and node.is_guessing and not node.accepted[0]:
            return [("", "Bob has a slip")]
        return super().memory(name, node, changing)

    def explain(self, step: Happening) -> str:
        office: Any = step.after.nodes["a1"]
        if step.name != "a1" or not office or not office.is_guessing or office.accepted[0]:
            return super().explain(step)
        if step.kind is Kind.START:
            return "It can’t remember what it promised, so it assumes that Bob has a slip."
        if step.source == "p":
            return "“Sorry, madam, we’re holding that seat for Bob.”"
        return "“You already have a slip, sir. It’s one per customer.”"

    def warning(self, world: World) -> str:
        if _is_slip_imaginary(world):
            return "Bob’s slip was never issued."
        if is_slip_sent(world) and not world.saved["a1"]:
            return "Bob’s slip is real, so he can still buy the seat."
        return ""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if not _seat_can_be_sold(world):
            return stake._replace(note="Two fans outside, one empty seat inside.")
        if self.warning(world) or world.saved["a1"]:
            return stake
        return stake._replace(note="Only the box office can turn a fan away.")

    def harm(self, world: World) -> str:
        return super().harm(world) if _seat_can_be_sold(world) else "The seat stays empty"


class CheckingSeat(Seat):
    """Shows Bob being turned away with his slip."""

    def status(self, name: str, world: World) -> Label:
        if not self.harm(world) or name == "a1":
            return super().status(name, world)
        return Label("turned away", "bad") if name == "q" else Label("seat confirmed", "good")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "q" and self.harm(world):
            return [Entry("Useless slip", is_firm=False, symbol="heartbreak")]
        return super().entries(name, world)

    def stake(self, world: World) -> Stake:
        return Stake("Bob has the promise. Ann has the seat.", "bad") if self.harm(world) else super().stake(world)

    def harm(self, world: World) -> str:
        return "" if slip_is_honoured(world) else "Bob is left outside"


class _AskingSeat(CheckingSeat):
    """Shows the box office's question and Bob's answer."""

    goal = "Get Bob turned away with a slip in his hand."

    def status(self, name: str, world: World) -> Label:
        office: Any = world.nodes["a1"]
        return Label("closed for now", "wait") if name == "a1" and office.is_closed else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("Got a slip?")
        if isinstance(message, _Reminder):
            return Label("I have a slip" if message.ballot else "I have no slip")
        return super().message(message)

    def warning(self, world: World) -> str:
        office: Any = world.nodes["a1"]
        return "The box office is closed until Bob replies." if office.is_closed else super().warning(world)

    def explain(self, step: Happening) -> str:
        office: Any = step.after.nodes["a1"]
        if self.harm(step.after):
            return "This time it checks the disk. “Lovely slip, sir, but we’ve sold that seat.”"
        if isinstance(step.subject, _Question):
            app: Any = step.before.nodes[step.name]
            if app.promises:
                return "Bob has his hold slip, and says so."
            return "Bob hasn’t heard anything yet, and truthfully says so."
        if isinstance(step.subject, _Reminder):
            if step.is_ignored:
                return "It already has Bob’s answer."
            if office.promised > 1:
                return "It reopens, and keeps its promise to Bob."
            return "It reopens, sure that it has promised Bob nothing."
        if step.name == "a1" and office.is_closed:
            return "It takes no bookings until Bob has replied."
        return super().explain(step)


CHANGES: dict[str, tuple[Change, ...]] = {
    "a promise in memory": (
        Change(
            title="Check the disk, and ask Bob",
            boast="It can’t sell the seat twice now, and Bob will remind it of any promise.",
            last_word="Everybody told the truth. My promise was merely in the post.",
            star=2,
            rule="The box office now checks its disk before every sale. After a crash, it asks Bob if he has a slip.",
            hint="Bob always tells the truth. What does he know, and when does he learn it?",
            why=(
                "Bob truthfully said “I have no slip”, because his was in flight. Checking the disk prevented a "
                "second sale, but only by breaking the promise to Bob."
            ),
            so_far="The box office sent Bob a hold slip, crashed and restarted. Ann’s booking is still in flight.",
            display=_AskingSeat(),
            arguments=_just_restarted(),
        ),
        Change(
            title="Assume the worst",
            boast="No more asking. If it might have promised, it acts as if it did.",
            last_word="You must admit that I didn’t sell it twice.",
            star=0,
            rule="If a crash leaves the seat unsold, the box office assumes Bob has a slip, and won’t issue another.",
            so_far="Ann is booking, and Bob wants a slip. Messages can be resent, so losing them won’t help.",
            hint="Assuming that Bob has a slip keeps Ann out. When would that be wrong?",
            why=(
                "The box office crashed before Bob’s request arrived, so it held the seat for a slip it never issued. "
                "Safety means never selling the seat twice. Liveness means eventually selling it, and that failed."
            ),
            display=_CautiousSeat(),
            arguments=_both_asking(),
        ),
    ),
}
