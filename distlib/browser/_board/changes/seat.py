"""Three patches for the box office that forgets its promises in a crash."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.seat import ASKERS, Seat
from distlib.consistency.paxos.mistakes import UnsavedPromiseAcceptor
from distlib.consistency.paxos.protocol import Prepare, Promise, Proposer
from distlib.consistency.paxos.runs import synod
from distlib.node import Message, Save, Send, Step, World
from distlib.runtimes.trace import Kind

_PEOPLE = {"p": "Ann", "q": "Bob"}
_FREE = (0, "")


@dataclass(frozen=True)
class _ResumingOffice(UnsavedPromiseAcceptor):
    """An acceptor that saves the latest prepare request in place of its promise, and handles it again on restart."""

    latest: tuple[str, int] | None = None

    def on_start(self, saved: Any) -> Step[Any]:
        if saved is None:
            return self, ()
        return UnsavedPromiseAcceptor.on_prepare(saved, *saved.latest)

    def on_prepare(self, proposer: str, ballot: int) -> Step[Self]:
        node, reply = super().on_prepare(proposer, ballot)
        node = replace(node, latest=(proposer, ballot))
        return node, (Save(replace(node, promised=node.accepted[0])), *reply)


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
        if name != "a1" or not saved:
            return ""
        last = f"last request: #{saved.latest[1]}"
        return f"{super().disk(name, saved)}; {last}" if saved.accepted[0] else last

    def warning(self, world: World) -> str:
        saved: Any = world.saved["a1"]
        if world.nodes["a1"] is None and saved:  # judge it by what it will know after the restart
            world = replace(world, nodes={**world.nodes, "a1": saved.on_start(saved)[0]})
        return super().warning(world)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes["a1"]
        saved: Any = step.after.saved["a1"]
        if step.kind is Kind.CRASH and saved:
            return f"{_PEOPLE[saved.latest[0]]}’s request is safe on disk."
        if step.kind is Kind.START and saved:
            app, number = saved.latest
            if number <= saved.promised:
                return "The booking on its disk already covers the last saved request."
            return (
                f"The last request on its disk is {_PEOPLE[app]}’s, so it promises to ignore anything below #{number}."
            )
        if not isinstance(step.subject, Prepare):
            return super().explain(step)
        number, asker = step.subject.ballot, _PEOPLE[str(step.source)]
        if number < old.promised:
            return "Ann’s number is too low to get an answer, but her request is still saved."
        if number == old.promised:
            return f"It saves {asker}’s request again, but has already answered it."
        if old.accepted[0]:
            return "It saves Bob’s request, and tells him that the seat is taken."
        return f"It saves {asker}’s request, and then promises to ignore anything below #{number}."


class _SavingSeat(Seat):
    """Shows the promise on the box office's disk."""

    triumph = "One seat, one ticket"

    def disk(self, name: str, saved: Any) -> str:
        if name == "a1" and saved and not saved.accepted[0]:
            return f"promise to {ASKERS[saved.promised]} (#{saved.promised})"
        return super().disk(name, saved)

    def explain(self, step: Happening) -> str:
        if isinstance(step.subject, Prepare) and not step.is_ignored:
            return f"It saves its promise to ignore anything below #{step.subject.ballot}, and only then answers."
        return super().explain(step)


class _AskingSeat(Seat):
    """Shows the box office's questions and the apps' answers."""

    def status(self, name: str, world: World) -> Label:
        office: Any = world.nodes["a1"]
        return Label("closed: asking", "wait") if name == "a1" and office.awaited else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("Any promise from me?")
        if isinstance(message, _Reminder):
            return Label(f"Yes, for #{message.ballot}" if message.ballot else "No promise here")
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
            if app.promises:
                return f"{_PEOPLE[step.name]} has heard “Seat is free”, and reminds the box office of its promise."
            return "Bob hasn’t received any promise, and truthfully says so."
        if isinstance(step.subject, _Reminder):
            if step.is_ignored:
                return f"It already has {_PEOPLE[str(step.source)]}’s answer."
            if office.awaited:
                return f"It notes the answer, and stays closed until {_PEOPLE[min(office.awaited)]} answers too."
            return f"Both apps have answered, so it reopens, and will ignore anything below #{office.promised}."
        if step.name == "a1" and office.awaited:
            return "It takes no bookings until both apps have answered."
        return super().explain(step)


CHANGES: dict[str, tuple[Change, ...]] = {
    "a promise in memory": (
        Change(
            title="Save every request",
            symbol="page",
            rule=(
                "The box office saves each request as it arrives. After a crash, it picks up where it left off by "
                "answering the last request again."
            ),
            hint="Does the last request always have the highest number?",
            why=(
                "Ann’s request arrived after Bob’s, so the restart brought back the wrong promise. The network decides "
                "which request is last, and it needn’t be the highest."
            ),
            display=_ResumingSeat(),
            arguments={"nodes": synod(acceptors=1, acceptor=_ResumingOffice)},
        ),
        Change(
            title="Save the promise",
            symbol="disk",
            rule="The box office saves each promise before sending it. Requests that get no promise aren’t saved.",
            why=(
                "Any promise an app has received is already on disk, so no crash can take it back. That’s the rule "
                "in Paxos: save, then send."
            ),
            display=_SavingSeat(),
            arguments={"nodes": synod(acceptors=1)},
            so_far="Ann has heard “Seat is free”, and her booking is in flight. So is Bob’s request.",
            rematch=(
                Move("deliver p>a1 Prepare"),
                Move("deliver a1>p Promise"),
                Move("deliver q>a1 Prepare", "Bob outranks Ann, and this time the promise to him goes on disk."),
                Move("deliver a1>q Promise", "Both have now heard “Seat is free”, just as before."),
                Move("crash a1", "Last time, this crash erased the promise."),
                Move("start a1", "The box office reads its promise back from the disk."),
                Move("deliver p>a1 Accept", "Ann’s booking bounces off the promise that you tried to erase."),
                Move("deliver q>a1 Accept", "Bob was told that the seat is free, and it still is."),
                Move("deliver a1>q Accepted", "Bob gets the only ticket, and has the seat all to himself."),
            ),
        ),
        Change(
            title="Ask both apps",
            symbol="phone",
            rule=(
                "After a crash, the box office asks both apps what it promised them, and stays closed until both have "
                "answered."
            ),
            hint="Bob always tells the truth. What does he know, and when does he learn it?",
            why=(
                "Bob truthfully said “No promise here”, because his promise was still in flight. A message can outlive "
                "its sender’s crash, and asking around won’t find it."
            ),
            so_far="The box office sent “Seat is free” to Ann, then Bob, and crashed. Now it is asking both apps.",
            display=_AskingSeat(),
            arguments=_just_restarted(),
        ),
    ),
}
