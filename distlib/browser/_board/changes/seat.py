"""Three patches for the box office that forgets its promises in a crash."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.seat import Seat
from distlib.consistency.paxos.mistakes import UnsavedPromiseAcceptor
from distlib.consistency.paxos.protocol import Prepare, Promise, Proposer
from distlib.consistency.paxos.runs import synod
from distlib.node import Message, Save, Send, Step, World
from distlib.runtimes.trace import Kind

_PEOPLE = {"p": "Ann", "q": "Bob"}
_FREE = (0, "")
_BOBS_BALLOT = 2


@dataclass(frozen=True)
class _ResumingOffice(UnsavedPromiseAcceptor):
    """An acceptor that saves the latest prepare request until it accepts a value, and handles it again on restart."""

    latest: tuple[str, int] | None = None

    def on_start(self, saved: Any) -> Step[Any]:
        if saved is None or saved.accepted[0]:
            return saved or self, ()
        return UnsavedPromiseAcceptor.on_prepare(saved, *saved.latest)

    def on_prepare(self, proposer: str, ballot: int) -> Step[Self]:
        node, reply = super().on_prepare(proposer, ballot)
        if node.accepted[0]:
            return node, reply
        node = replace(node, latest=(proposer, ballot))
        return node, (Save(replace(node, promised=0)), *reply)


class _NotingOffice(UnsavedPromiseAcceptor):
    """An acceptor that saves a promise before sending it, but only for the higher ballot."""

    def on_prepare(self, proposer: str, ballot: int) -> Step[Self]:
        node, reply = super().on_prepare(proposer, ballot)
        return node, (Save(node), *reply) if reply and ballot == _BOBS_BALLOT else reply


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
    """Return a game that starts just after the restart, with Ann's booking and the promise to Bob in flight."""
    nodes: dict[str, Any] = synod(acceptors=1, acceptor=_AskingOffice, proposer=_RemindingApp)
    office, questions = nodes["a1"].on_start(None)
    start = {
        "p": nodes["p"].on_promise("a1", 1, _FREE),
        "q": (nodes["q"], ()),
        "a1": (office, (Send("q", Promise(2, _FREE)), *questions)),
    }
    return {"nodes": nodes, "start": start, "crashes": 0}


class _ResumingSeat(Seat):
    """Shows the request on the box office's disk, and how it is replayed on restart."""

    def disk(self, name: str, saved: Any) -> str:
        if name == "a1" and saved and not saved.accepted[0]:
            return f"{_PEOPLE[saved.latest[0]]}’s question"
        return super().disk(name, saved)

    def warning(self, world: World) -> str:
        saved: Any = world.saved["a1"]
        if world.nodes["a1"] is None and saved:  # judge it by what it will know after the restart
            world = replace(world, nodes={**world.nodes, "a1": saved.on_start(saved)[0]})
        return super().warning(world)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes["a1"]
        saved: Any = step.after.saved["a1"]
        if saved and saved.accepted[0]:
            return super().explain(step)
        if step.kind is Kind.CRASH and saved:
            return f"{_PEOPLE[saved.latest[0]]}’s question is safe on disk."
        if step.kind is Kind.START and saved:
            if saved.latest[0] == "p":
                return "The last question on its disk is Ann’s, so it tells her that the seat is free."
            return "The last question on its disk is Bob’s, so it promises him again that it will ignore Ann."
        if not isinstance(step.subject, Prepare):
            return super().explain(step)
        if step.subject.ballot < old.promised:
            return "It keeps its promise and doesn’t answer Ann, but it decides to save her question."
        if step.subject.ballot == old.promised:
            return f"It has already answered {_PEOPLE[str(step.source)]}, but it decides to save the question again."
        if step.source == "p":
            return "It decides to save Ann’s question, and then to tell her that the seat is free."
        return "It decides to save Bob’s question, and then to send him a slip and ignore Ann."


class _NotingSeat(Seat):
    """Shows the promise on the box office's disk."""

    triumph = "One seat, one ticket"

    def disk(self, name: str, saved: Any) -> str:
        return "promise to Bob" if name == "a1" and saved and not saved.accepted[0] else super().disk(name, saved)


class _AskingSeat(Seat):
    """Shows the box office's questions and the fans' answers."""

    def status(self, name: str, world: World) -> Label:
        office: Any = world.nodes["a1"]
        return Label("closed for now", "wait") if name == "a1" and office.awaited else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("What did I tell you?")
        if isinstance(message, _Reminder):
            return Label(("Nothing yet", "You said it’s free", "I have a slip")[message.ballot])
        return super().message(message)

    def warning(self, world: World) -> str:
        office: Any = world.nodes["a1"]
        if len(office.awaited) == len(_PEOPLE):
            return "The box office needs both answers."
        return "The box office needs one more answer." if office.awaited else super().warning(world)

    def explain(self, step: Happening) -> str:
        office: Any = step.after.nodes["a1"]
        if isinstance(step.subject, _Question):
            app: Any = step.before.nodes[step.name]
            if step.name == "p":
                return "Ann has heard “Seat is free”, and says so."
            if app.promises:
                return "Bob has his hold slip, and says so."
            return "Bob hasn’t heard anything yet, and truthfully says so."
        if isinstance(step.subject, _Reminder):
            if step.is_ignored:
                return f"It already has {_PEOPLE[str(step.source)]}’s answer."
            if office.awaited:
                return f"It notes the answer, and stays closed until {_PEOPLE[min(office.awaited)]} answers too."
            if office.promised > 1:
                return "Both have answered, so it reopens, and keeps its promise to Bob."
            return "Both have answered, so it reopens, sure that it has promised Bob nothing."
        if step.name == "a1" and office.awaited:
            return "It takes no bookings until Ann and Bob have both answered."
        return super().explain(step)


CHANGES: dict[str, tuple[Change, ...]] = {
    "a promise in memory": (
        Change(
            title="Save the question",
            boast="It forgot Bob? Now his question goes on disk. Crash it all you like.",
            last_word="The disk had room for one question, and Ann’s came last. How rude.",
            is_hotfix=True,
            symbol="page",
            rule=(
                "The box office saves the latest question (Ann’s or Bob’s) on disk, even one that it ignores. After a "
                "crash, it answers that question."
            ),
            hint="Answering Bob again would renew the promise. But is his question always the last to arrive?",
            why=(
                "Ann’s question arrived after Bob’s and replaced it on disk, so the restart didn’t bring back the "
                "promise. The network decides which message is the latest."
            ),
            display=_ResumingSeat(),
            arguments={"nodes": synod(acceptors=1, acceptor=_ResumingOffice)},
        ),
        Change(
            title="Save the promise",
            boast="All right, I’ll wear out the disk. Every promise goes in writing first.",
            last_word="So a promise only counts if it’s in writing. My lawyer did mention that.",
            symbol="disk",
            rule="The box office saves its promise on disk before it sends Bob his hold slip.",
            why=(
                "The promise reaches the disk before the slip leaves, so no crash can let Ann book a seat that is on "
                "hold for Bob. Save, then send."
            ),
            display=_NotingSeat(),
            arguments={"nodes": synod(acceptors=1, acceptor=_NotingOffice)},
            so_far="Ann has heard “Seat is free”, Bob has his hold slip, and both bookings are in flight.",
            rematch=(
                Move("deliver p>a1 Prepare"),
                Move("deliver a1>p Promise"),
                Move("deliver q>a1 Prepare"),
                Move("deliver a1>q Promise"),
                Move("crash a1", "The crash wipes its memory, just as it did last time."),
                Move("start a1", "It finds the promise to Bob on its disk."),
                Move("deliver p>a1 Accept", "It keeps its word, and turns Ann’s booking away."),
                Move("deliver q>a1 Accept", "Bob’s slip guarantees that the seat is free, and it really is."),
                Move("deliver a1>q Accepted", "Bob gets the only ticket, and has the seat all to himself."),
            ),
        ),
        Change(
            title="Ask Ann and Bob",
            boast="Forget the disk, then. The customers will tell us what we said.",
            last_word="Everybody told the truth. My promise was just still in the post.",
            symbol="phone",
            rule="After a crash, the box office asks Ann and Bob what it told them, and stays closed until both reply.",
            hint="Bob always tells the truth. What does he know, and when does he learn it?",
            why=(
                "Bob truthfully said “Nothing yet”, because his hold slip was still in flight. A message can "
                "arrive after its sender has crashed, and asking around won’t find it."
            ),
            so_far="The box office told Ann “Seat is free”, sent Bob a hold slip and crashed. Now it is asking both.",
            display=_AskingSeat(),
            arguments=_just_restarted(),
        ),
    ),
}
