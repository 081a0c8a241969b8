"""Two hotfixes for the box office that forgets its promises in a crash."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.seat import Seat
from distlib.consistency.paxos.mistakes import UnsavedPromiseAcceptor
from distlib.consistency.paxos.protocol import Promise, Proposer
from distlib.consistency.paxos.reasons import agreement
from distlib.consistency.paxos.runs import synod
from distlib.node import Message, Send, Step, World
from distlib.runtimes.trace import Kind

_PEOPLE = {"p": "Ann", "q": "Bob"}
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
    return not _is_slip_imaginary(world) or office.refused != _PEOPLE.keys()


def _both_asking() -> dict[str, Any]:
    """Return a game that starts with Ann's booking and Bob's request for a slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_CautiousOffice)
    office, _ = nodes["a1"].on_prepare("p", 1)
    start = {"p": nodes["p"].on_promise("a1", 1, FREE), "a1": (office, ())}
    return {"nodes": nodes, "start": start, "always": {"agreement": agreement, "seat can be sold": _seat_can_be_sold}}


@dataclass(frozen=True)
class _Question(Message):
    """A restarted acceptor's request to be reminded of its promise."""


@dataclass(frozen=True)
class _Reminder(Message):
    """A proposer's reply, with the ballot for which it holds a promise, or 0 if it holds none."""

    ballot: int


@dataclass(frozen=True)
class _AskingOffice(UnsavedPromiseAcceptor):
    """An acceptor that recovers its promise from the proposers, and serves no request until all of them reply."""

    awaited: frozenset[str] = frozenset()

    def on_start(self, saved: Any) -> Step[Any]:
        return replace(saved or self, awaited=frozenset(_PEOPLE)), tuple(Send(app, _Question()) for app in _PEOPLE)

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if not isinstance(message, _Reminder):
            return (self, ()) if self.awaited else super().on_message(source, message)
        if source not in self.awaited:
            return self, ()
        return replace(self, promised=max(self.promised, message.ballot), awaited=self.awaited - {source}), ()


class _RemindingApp(Proposer):
    """A proposer that tells a restarted acceptor which promise it holds."""

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Question):
            return self, (Send(source, _Reminder(self.ballot if source in self.promises else 0)),)
        return super().on_message(source, message)


def _just_restarted() -> dict[str, Any]:
    """Return a game that starts after the restart and Ann's reply, with her booking and Bob's slip in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_AskingOffice, proposer=_RemindingApp)
    office, _ = nodes["a1"].on_start(None)
    office, _ = office.on_message("p", _Reminder(1))
    start = {
        "p": nodes["p"].on_promise("a1", 1, FREE),
        "q": (nodes["q"], ()),
        "a1": (office, (Send("q", Promise(BOBS_BALLOT, FREE)), Send("q", _Question()))),
    }
    return {"nodes": nodes, "start": start, "crashes": 0}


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


class _AskingSeat(Seat):
    """Shows the box office's questions and the fans' answers."""

    def status(self, name: str, world: World) -> Label:
        office: Any = world.nodes["a1"]
        return Label("closed for now", "wait") if name == "a1" and office.awaited else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("What did I tell you?")
        if isinstance(message, _Reminder):
            return Label("I have a slip" if message.ballot else "Nothing yet")
        return super().message(message)

    def warning(self, world: World) -> str:
        office: Any = world.nodes["a1"]
        return "The box office is closed until Bob replies." if office.awaited else super().warning(world)

    def explain(self, step: Happening) -> str:
        office: Any = step.after.nodes["a1"]
        if isinstance(step.subject, _Question):
            app: Any = step.before.nodes[step.name]
            if app.promises:
                return "Bob has his hold slip, and says so."
            return "Bob hasn’t heard anything yet, and truthfully says so."
        if isinstance(step.subject, _Reminder):
            if step.is_ignored:
                return f"It already has {_PEOPLE[str(step.source)]}’s answer."
            if office.promised > 1:
                return "Both have answered, so it reopens, and keeps its promise to Bob."
            return "Both have answered, so it reopens, sure that it has promised Bob nothing."
        if step.name == "a1" and office.awaited:
            return "It takes no bookings until Bob has replied."
        return super().explain(step)


CHANGES: dict[str, tuple[Change, ...]] = {
    "a promise in memory": (
        Change(
            title="Assume the worst",
            boast="It might have promised? Then it acts as if it did. Better safe than sorry.",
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
        Change(
            title="Ask Ann and Bob",
            boast="No more guessing. The customers will tell us what we said.",
            last_word="Everybody told the truth. My promise was just still in the post.",
            star=2,
            rule=(
                "After a crash, the box office stays closed until Ann and Bob report what it told them. A hold slip "
                "still gets Bob the seat, no questions asked."
            ),
            hint="Bob always tells the truth. What does he know, and when does he learn it?",
            why=(
                "Bob truthfully said “Nothing yet”, because his hold slip was still in flight. A message can "
                "arrive after its sender has crashed, and asking around won’t find it."
            ),
            so_far="The box office sent Bob a hold slip, crashed and restarted. Ann has already replied.",
            display=_AskingSeat(),
            arguments=_just_restarted(),
        ),
    ),
}
