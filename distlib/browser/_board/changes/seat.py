"""Two hotfixes for the box office that forgets its promises in a crash."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.seat import Seat
from distlib.browser._board.tableaux.seat import KEEP_ANN_OUT, BobIs, Office
from distlib.consistency.paxos.mistakes import UnsavedPromiseAcceptor
from distlib.consistency.paxos.protocol import Promise, Proposal, Proposer
from distlib.consistency.paxos.runs import synod
from distlib.node import Message, Save, Send, Step, World
from distlib.runtimes.trace import Kind

FREE = (0, "")
BOBS_BALLOT = 2


@dataclass(frozen=True)
class _CheckingOffice(UnsavedPromiseAcceptor):
    """An acceptor that never replaces the value that it has saved."""

    has_refused_slip: bool = False

    def on_accept(self, proposer: str, ballot: int, value: str) -> Step[Self]:
        if ballot == BOBS_BALLOT and self.accepted[1] not in ("", value):
            return replace(self, has_refused_slip=True), ()
        return super().on_accept(proposer, ballot, value)


def slip_is_honoured(world: World) -> bool:
    """The box office never refuses a booking that comes with a slip."""
    return not any(office.has_refused_slip for office in world.of(_CheckingOffice))


@dataclass(frozen=True)
class _Question(Message):
    """A restarted acceptor's request to be reminded of its promise."""


@dataclass(frozen=True)
class Reminder(Message):
    """A proposer's reply, with the ballot for which it holds a promise, or 0 if it holds none."""

    ballot: int


@dataclass(frozen=True)
class _AskingOffice(_CheckingOffice):
    """An acceptor that recovers its promise from Bob, and serves no request until he replies."""

    is_closed: bool = False

    def on_start(self, saved: Any) -> Step[Any]:
        return replace(saved or self, is_closed=True), (Send("q", _Question()),)

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if not isinstance(message, Reminder):
            return (self, ()) if self.is_closed else super().on_message(source, message)
        return replace(self, promised=message.ballot, is_closed=False) if self.is_closed else self, ()


class RemindingApp(Proposer):
    """A proposer that tells a restarted acceptor which promise it holds."""

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Question):
            return self, (Send(source, Reminder(self.ballot if source in self.promises else 0)),)
        return super().on_message(source, message)


@dataclass(frozen=True)
class _Signature(Message):
    """A proposer's acknowledgement of a promise."""


@dataclass(frozen=True)
class SavingOffice(_AskingOffice):
    """An acceptor that keeps its promise on disk until Bob acknowledges it.

    After a crash, it has no promise in memory until Bob replies. A promise on disk then overrides his answer.
    """

    is_on_disk: bool = False

    def on_start(self, saved: Any) -> Step[Any]:
        node, question = super().on_start(saved)
        return replace(node, promised=node.accepted[0]), question

    def on_prepare(self, proposer: str, ballot: int) -> Step[Self]:
        node, reply = super().on_prepare(proposer, ballot)
        if not reply or self.accepted != FREE:
            return node, reply
        node = replace(node, is_on_disk=True)
        return node, (Save(node), *reply)

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Signature):
            return self.erase_promise()
        if isinstance(message, Reminder) and self.is_on_disk:
            return replace(self, promised=BOBS_BALLOT, is_closed=False), ()
        return super().on_message(source, message)

    def erase_promise(self) -> Step[Self]:
        """Remove the promise from the disk, but not from memory."""
        if not self.is_on_disk or self.accepted != FREE:
            return self, ()
        node = replace(self, is_on_disk=False)
        return node, (Save(replace(node, promised=0, is_closed=False)),)


class SigningApp(RemindingApp):
    """A proposer that acknowledges the promise of a free seat."""

    def on_promise(self, acceptor: str, ballot: int, accepted: Proposal) -> Step[Self]:
        node, booking = super().on_promise(acceptor, ballot, accepted)
        signs = booking and ballot == BOBS_BALLOT and accepted == FREE
        return node, (Send(acceptor, _Signature()), *booking) if signs else booking


def _slip_is_sent(office: type[_AskingOffice], app: type[RemindingApp]) -> dict[str, Any]:
    """Return a game that starts with Ann's booking and Bob's slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=office, proposer=app)
    start = {
        "p": nodes["p"].on_promise("a1", 1, FREE),
        "q": (nodes["q"], ()),
        "a1": nodes["a1"].on_prepare("q", BOBS_BALLOT),
    }
    return {"nodes": nodes, "start": start, "always": {"slip is honoured": slip_is_honoured}}


def _bob_has_answered() -> dict[str, Any]:
    """Return a game that starts after the crash, with Bob's slip and his "I have no slip" both in flight."""
    game = _slip_is_sent(SavingOffice, SigningApp)
    office, save_and_slip = game["start"]["a1"]
    restarted, _ = office.on_start(office)
    start = {**game["start"], "q": game["nodes"]["q"].on_message("a1", _Question()), "a1": (restarted, save_and_slip)}
    return {**game, "start": start, "crashes": 0}


def _has_denied(world: World) -> bool:
    """Return whether Bob has ever said that he has no slip."""
    return any(message == Reminder(0) for _, _, message in world.in_flight)


class _CheckingSeat(Seat):
    """Shows Bob being turned away with his slip."""

    def status(self, name: str, world: World) -> Label:
        if not self.harm(world) or name == "a1":
            return super().status(name, world)
        return Label("turned away", "bad") if name == "q" else Label("seat confirmed", "good")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "q" and self.harm(world):
            return [Entry("Useless slip", is_firm=False, symbol="heartbreak")]
        return super().entries(name, world)

    def bob(self, world: World) -> BobIs:
        return "refused" if self.harm(world) else super().bob(world)

    def stake(self, world: World) -> Stake:
        return Stake("Bob has the promise. Ann has the seat.", "bad") if self.harm(world) else super().stake(world)

    def harm(self, world: World) -> str:
        return "" if slip_is_honoured(world) else "Bob is left outside"


class _AskingSeat(_CheckingSeat):
    """Shows the box office's question and Bob's answer."""

    goal = "Get Ann seated, and Bob’s slip refused."

    def status(self, name: str, world: World) -> Label:
        office: Any = world.nodes["a1"]
        return Label("closed for now", "wait") if name == "a1" and office.is_closed else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("Got a slip?")
        if isinstance(message, Reminder):
            return Label("I have a slip" if message.ballot else "I have no slip")
        return super().message(message)

    def office(self, world: World) -> Office:
        return super().office(world)._replace(is_closed=getattr(world.nodes["a1"], "is_closed", False))

    def bob(self, world: World) -> BobIs:
        part = super().bob(world)
        return "denying" if part == "queuing" and _has_denied(world) else part

    def why_the_promise_holds(self, world: World) -> str:
        if _has_denied(world):
            return "The promise is back in memory, and the box office won’t crash again."
        return "Bob has his slip, so he’ll remind the box office after a crash."

    def warning(self, world: World) -> str:
        office: Any = world.nodes["a1"]
        return (
            "The box office is closed until Bob’s reply arrives."
            if office and office.is_closed
            else super().warning(world)
        )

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
        if isinstance(step.subject, Reminder):
            if step.is_ignored:
                return "It already has Bob’s answer."
            if office.promised > 1:
                return "It reopens, and keeps its promise to Bob. Your old trick has failed."
            return "It reopens, sure that it has promised Bob nothing."
        if step.name == "a1" and office.is_closed:
            return "It takes no bookings until Bob has replied."
        return super().explain(step)


class SavingSeat(_AskingSeat):
    """Shows the promise on the disk, and Bob's signature."""

    def disk(self, name: str, saved: Any) -> str:
        return super().disk(name, saved) or ("promise to Bob" if name == "a1" and saved and saved.is_on_disk else "")

    def office(self, world: World) -> Office:
        office = super().office(world)
        if office.on_disk or not getattr(world.saved["a1"], "is_on_disk", False):
            return office
        return office._replace(on_disk=KEEP_ANN_OUT, has_forgotten=False)

    def message(self, message: Any) -> Label:
        return Label("Signature") if isinstance(message, _Signature) else super().message(message)


class _SignedSeat(SavingSeat):
    """Shows Bob being turned away with a slip that he has signed for."""

    goal = "Let Bob sign, then get him turned away."

    def harm(self, world: World) -> str:
        return super().harm(world) and "Signed, sealed, refused"

    def stake(self, world: World) -> Stake:
        return Stake("Bob’s own signature let Ann in.", "bad") if self.harm(world) else super().stake(world)

    def bob(self, world: World) -> BobIs:
        return "stamped" if self.harm(world) else super().bob(world)

    def explain(self, step: Happening) -> str:
        saved: Any = step.before.saved["a1"]
        is_on_disk = saved.is_on_disk and saved.accepted == FREE
        if self.harm(step.after):
            return "“Lovely signature, sir, but you told us that you had no slip.”"
        match step.subject:
            case _Signature() if is_on_disk:
                return "Bob has his slip and can speak for himself, so the office erases the promise from its disk."
            case _Signature():
                return "There’s no promise on the disk to erase."
            case Reminder(0) if not step.is_ignored:
                if is_on_disk:
                    return "Your old trick fails: the office finds the promise on disk and keeps Ann out."
                return "There’s no promise on disk, so the office takes Bob’s word for it."
            case Promise() if not step.is_ignored:
                return "Bob signs for his slip with a flourish, and sends his booking."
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
                "second sale, but accepting Ann’s booking broke the promise to Bob."
            ),
            so_far="The box office has promised Bob that it will refuse Ann’s booking when it arrives.",
            display=_AskingSeat(),
            arguments=_slip_is_sent(_AskingOffice, RemindingApp),
        ),
        Change(
            title="Make Bob sign for it",
            boast="Slip in the post? The disk knows. Slip delivered? Bob knows. No gaps!",
            last_word="Nobody lied this time either. I’m starting to dislike honest people.",
            star=0,
            rule="The promise stays on disk until Bob signs for his slip. The disk overrides Bob’s reply.",
            so_far="A crash has wiped the office’s memory again. It has asked Bob, whose reply is on its way.",
            hint="Bob’s answer is true when he sends it. Must it still be true when it arrives?",
            why=(
                "Bob’s signature overtook his “I have no slip”. The box office erased the promise from its disk, and "
                "then believed an answer that was stale: true when sent, but false on arrival."
            ),
            display=_SignedSeat(),
            arguments=_bob_has_answered(),
        ),
    ),
}
