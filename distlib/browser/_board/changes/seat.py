"""Two hotfixes for the box office that forgets its promises in a crash."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.seat import FANS, MISSED_OUT, Seat
from distlib.consistency.paxos.mistakes import UnsavedPromiseAcceptor
from distlib.consistency.paxos.protocol import Accept, Acceptor, Prepare, Promise, Proposal, Proposer
from distlib.consistency.paxos.reasons import agreement
from distlib.consistency.paxos.runs import synod
from distlib.node import Map, Message, Send, Step, World
from distlib.runtimes.trace import Kind

FREE = (0, "")
BOBS_BALLOT = 2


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


def _slip_is_sent() -> dict[str, Any]:
    """Return a game that starts with Ann's booking and Bob's slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_AskingOffice, proposer=_RemindingApp)
    start = {
        "p": nodes["p"].on_promise("a1", 1, FREE),
        "q": (nodes["q"], ()),
        "a1": nodes["a1"].on_prepare("q", BOBS_BALLOT),
    }
    return {"nodes": nodes, "start": start, "always": {"slip is honoured": slip_is_honoured}}


@dataclass(frozen=True)
class Refusal(Message):
    """An acceptor's notice that it has promised a ballot higher than this one."""

    ballot: int


class _CarefulOffice(Acceptor):
    """A correct acceptor. Until it has accepted a value, it sends a `Refusal` if a proposal's ballot is too low."""

    def on_accept(self, proposer: str, ballot: int, value: str) -> Step[Self]:
        if self.accepted != FREE:
            return self, ()
        if ballot < self.promised:
            return self, (Send(proposer, Refusal(ballot)),)
        return super().on_accept(proposer, ballot, value)


class PersistentApp(Proposer):
    """A proposer that retries with a higher ballot when it is refused, and stops once the seat has been sold."""

    def on_refusal(self, acceptor: str, ballot: int) -> Step[Self]:
        return replace(self, promises=Map()).on_start(ballot) if ballot == self.ballot else (self, ())

    def on_promise(self, acceptor: str, ballot: int, accepted: Proposal) -> Step[Self]:
        if accepted != FREE:  # there is only one acceptor, so its value has been chosen
            return replace(self, chosen=accepted[1]), ()
        return super().on_promise(acceptor, ballot, accepted)


def _refused(world: World) -> set[str]:
    """Return the fans whose bookings have been refused while the seat was empty."""
    return {target for _, target, message in world.in_flight if isinstance(message, Refusal)}


def no_duel(world: World) -> bool:
    """The two fans never both have a refusal in flight."""
    return _refused(world) != {"p", "q"}


def _both_get_slips() -> dict[str, Any]:
    """Return a game that starts with Ann's booking and Bob's request for a slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_CarefulOffice, proposer=PersistentApp)
    office, (save, _) = nodes["a1"].on_prepare("p", 1)
    start = {"p": nodes["p"].on_promise("a1", 1, FREE), "a1": (office, (save,))}
    return {"nodes": nodes, "start": start, "always": {"agreement": agreement, "no duel": no_duel}}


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

    goal = "Get Ann seated, and Bob’s slip refused."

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
        return "The box office is closed until Bob replies." if office and office.is_closed else super().warning(world)

    def explain(self, step: Happening) -> str:
        office: Any = step.after.nodes["a1"]
        if self.harm(step.after):
            return "This time it checks the disk. “Lovely slip, sir, but we’ve sold that seat.”"
        if step.kind is Kind.CRASH:
            return super().explain(step)
        if step.kind is Kind.START:
            return "The box office can’t remember any promise, so it stays closed and asks Bob."
        if isinstance(step.subject, _Question):
            app: Any = step.before.nodes[step.name]
            if app.promises:
                return "Bob has his hold slip, and says so."
            return "Bob hasn’t heard anything yet, and truthfully says so."
        if isinstance(step.subject, _Reminder):
            if step.is_ignored:
                return "It already has Bob’s answer."
            if office.promised > 1:
                return "It reopens, and keeps its promise to Bob. Your old trick has failed."
            return "It reopens, sure that it has promised Bob nothing."
        if step.name == "a1" and office.is_closed:
            return "It takes no bookings until Bob has replied."
        return super().explain(step)


def _holder(ballot: int) -> str:
    """Return the fan to whom a slip with this number is issued."""
    return "Ann" if ballot % 2 else "Bob"


class DuellingSeat(Seat):
    """Shows the number on each slip, and which slip is the newest."""

    goal = "Get both fans’ bookings refused."

    def status(self, name: str, world: World) -> Label:
        office: Any = world.saved["a1"]
        buyer = _holder(office.accepted[0]) if office.accepted != FREE else ""
        if name == "a1":
            return Label("sold out") if buyer else Label(f"holding it for {_holder(office.promised)}", "wait")
        if self.harm(world):
            return Label("booking refused", "bad")
        if buyer:
            return Label("seat confirmed", "good") if buyer == self.name(name) else Label("has missed out")
        fan: Any = world.nodes[name]
        return Label("trying to book", "wait") if fan.promises else Label("wants a slip")

    def seat(self, world: World) -> Sequence[Entry]:
        office: Any = world.nodes["a1"]
        if office and office.accepted == FREE:
            return [Entry("Still empty", shade=4 if self.harm(world) else 3, symbol="bench")]
        return super().seat(world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        fan: Any = world.nodes[name]
        office: Any = world.saved["a1"]
        if name == "a1":
            return self.seat(world)
        if office.accepted[0] == fan.ballot:
            return [Entry("Has a ticket", shade=2, symbol="ticket")]
        if office.accepted != FREE:
            return [MISSED_OUT]
        if not fan.promises:
            return [FANS[name]]
        if fan.ballot < office.promised:
            return [Entry(f"Slip {fan.ballot} is void", is_firm=False, symbol="heartbreak")]
        return [Entry(f"Slip {fan.ballot}", symbol="page")]

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return None  # it always matches the disk

    def disk(self, name: str, saved: Any) -> str:
        return super().disk(name, saved) or (f"newest slip: {saved.promised}" if name == "a1" and saved else "")

    def message(self, message: Any) -> Label:
        match message:
            case Prepare():
                return Label("Hold it for me?")
            case Promise():
                return Label(f"Slip {message.ballot}" if message.accepted == FREE else "Seat is taken")
            case Accept():
                return Label(f"Book with slip\N{NO-BREAK SPACE}{message.ballot}", "wait")
            case Refusal():
                return Label("Sorry, no")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        office: Any = step.before.saved["a1"]
        if step.kind in (Kind.CRASH, Kind.START):
            if office.accepted != FREE:
                return super().explain(step)
            return f"Your old trick fails, because the promise to {_holder(office.promised)} is safe on disk."
        fan = _holder(step.subject.ballot)
        match step.subject:
            case _ if step.name == "a1" and office.accepted != FREE:
                return f"The seat is already {_holder(office.accepted[0])}’s, so this changes nothing."
            case Accept(ballot) if ballot < office.promised:
                return f"Slip {office.promised} has cancelled slip {ballot}, so {fan}’s booking gets a “no”."
            case Accept():
                return f"{fan}’s slip is still the newest, so {fan} gets the seat."
            case _ if step.is_ignored:
                return "This message has already been dealt with."
            case Prepare(ballot):
                return f"It saves a promise to {fan}, and sends slip {ballot}. That cancels slip {office.promised}."
            case Promise(_, accepted) if accepted == FREE:
                return f"{fan} sends a booking with the slip attached. What could go wrong?"
            case Refusal():
                return f"{fan} won’t take no for an answer, and asks for a new slip."
        return f"{fan} will have to hum along at home."

    def stake(self, world: World) -> Stake:
        office: Any = world.saved["a1"]
        if self.harm(world):
            return Stake("Now Bob will ask again. This can go on all night.", "bad")
        if office.accepted != FREE:
            return Stake(f"The seat is {_holder(office.accepted[0])}’s alone.")
        if _refused(world):
            return Stake("One booking refused, and one to go.", "wait")
        return Stake("One seat left, and two fans.")

    def harm(self, world: World) -> str:
        return "" if no_duel(world) else "The seat stays empty"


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
                "second sale, but accepting Ann’s booking broke the promise to Bob."
            ),
            so_far="The box office has promised Bob that it will refuse Ann’s booking when it arrives.",
            display=_AskingSeat(),
            arguments=_slip_is_sent(),
        ),
        Change(
            title="Do it by the book",
            boast="Go on, pull the plug. I have a proof that it never sells a seat twice.",
            last_word="The proof says “at most one ticket”. Zero is at most one.",
            star=0,
            rule="Promises go on disk. A slip now promises less: the seat is yours until a newer slip is issued.",
            so_far="Slips no longer last forever, in case a fan goes home. Ann gets them too, and is booking with one.",
            hint="Bob’s slip can cancel Ann’s. What does Ann do when she hears “no”?",
            why=(
                "Each fan’s new slip cancelled the other’s before the booking arrived. This can repeat forever, and is "
                "called livelock: everybody is busy, and nothing gets done."
            ),
            display=DuellingSeat(),
            arguments=_both_get_slips(),
        ),
    ),
}
