r"""A run played by hand: choose what happens next, and see what the nodes do.

Theory of operation
-------------------
Nodes are values and their handlers are pure. So a run is made of two things: the nodes that booted, and what was
chosen since. Whose timer fires, which message arrives, who crashes where, what a clock shows: each is a
:class:`Choice`. A list of them can be played again, the whole or a part of it, or with something else in the middle.
There are no durations: a timer that is set may fire, and a message that was sent may arrive, whenever it is chosen.

Nothing here needs more than the standard library, so a page can play, too. To take a choice back, play all but the last
of :attr:`Play.taken` again.

>>> from dataclasses import dataclass, replace
>>> from distlib.node import Node, Save, Send
>>> @dataclass(frozen=True)
... class Asks(Node):
...     answer: str = ""
...     def on_start(self, saved):
...         return self, (Send("server", "mine?"),)
...     def on_message(self, source, message):
...         return replace(self, answer=message), ()
>>> @dataclass(frozen=True)
... class Gives(Node):
...     def on_start(self, saved):
...         return self, ()
...     def on_message(self, source, message):
...         return self, (Save(source), Send(source, "yours"))
>>> play = Play({"a": Asks(), "server": Gives()})
>>> print(*play.choices(), sep="\n")
a crashes
server gets mine? from a
server crashes
>>> play.take(Choice(Kind.DELIVER, "server", "mine?", "a"))
True
>>> play.take(Choice(Kind.DELIVER, "a", "yours", "server"))
True
>>> play.world.nodes["a"]
Asks(answer='yours')

The server may also crash after its first effect, and then nobody hears of it:

>>> play = Play({"a": Asks(), "server": Gives()})
>>> play.take(Choice(Kind.DELIVER, "server", "mine?", "a", effects=1))
True
>>> play.world.saved["server"], play.world.in_flight
('a', ())
"""

from __future__ import annotations

from collections import deque
from collections.abc import Hashable, Iterable, Mapping
from typing import Any

from distlib.node import (
    CancelTimer,
    Complete,
    Effects,
    Invoke,
    Map,
    Node,
    Outcome,
    ReadClock,
    Save,
    Send,
    SetTimer,
    Step,
    World,
)
from distlib.runtimes.choices import Choice
from distlib.runtimes.equality import Exactly, exactly, same
from distlib.runtimes.explorer.options import Network
from distlib.runtimes.explorer.transitions import READINGS_LIMIT
from distlib.runtimes.run import Record
from distlib.runtimes.trace import Event, Kind, Trace

__all__ = ["Choice", "Play"]


class Play:
    """Nodes that have booted, in this order, and all that was chosen since.

    Messages are as in :func:`~distlib.runtimes.explorer.exploration.explore`. "multiset": each arrives once, in any
    order. "fifo": each once, and each link keeps its order. "set": each as often as it is chosen.

    In `start` are steps with which nodes begin instead of booting, by name; in `boots`, choices of the kind START, for
    nodes whose boot a crash cuts short, or that read their clock as they boot.
    """

    def __init__(
        self,
        nodes: Mapping[str, Node[Any, Any]],
        *,
        messages: Network = "multiset",
        start: Mapping[str, Step[Any]] = Map(),
        boots: Iterable[Choice] = (),
    ) -> None:
        self.taken: list[Choice] = []
        """What was chosen since the boots."""
        self._initial = dict(nodes)
        self._messages = messages
        self._nodes: dict[str, Node[Any, Any] | None] = dict.fromkeys(nodes)
        self._disks: dict[str, tuple[Any, ...]] = dict.fromkeys(nodes, (None,))
        """What may be found after a crash: the durable value, and all that was saved unforced since."""
        self._timers: dict[str, dict[Hashable, tuple[Hashable, int]]] = {name: {} for name in nodes}
        """Those that are set: the name, and the number of the event that set it."""
        self._clocks: dict[str, float] = dict.fromkeys(nodes, 0.0)
        self._flying: dict[int, tuple[str, str, Any]] = {}
        """By the number of the event that sent or copied it."""
        self._heard: set[int] = set()
        """Where messages are a set: those that have arrived, and may again."""
        self._invocations: dict[str, int] = {}
        self._history: list[tuple[str, Invoke | Complete]] = []
        self._records: list[Record] = []
        self._durations: dict[int, tuple[float, float]] = {}
        chosen = {boot.node: boot for boot in boots}
        for name, node in nodes.items():
            boot = chosen.get(name, Choice(Kind.START, name))
            self._handle(boot, start[name] if name in start else node.on_start(None), None, None)

    @property
    def world(self) -> World:
        """What a claim sees."""
        saved = {name: disk[0] for name, disk in self._disks.items()}
        in_flight = [*self._flying.values()]
        if self._messages == "set":
            in_flight = [*{Exactly(message): message for message in in_flight}.values()]
        return World(dict(self._nodes), saved, tuple(in_flight), tuple(self._history))

    @property
    def trace(self) -> Trace:
        """What happened, as in any other run. The time of an event is the number of its step."""
        events = (Event(number, *record) for number, record in enumerate(self._records))
        return Trace(tuple(events), tuple(self._initial), dict(self._durations))

    def choices(self) -> list[Choice]:
        """Return all that can happen next. With `effects`, a crash may cut short whatever a node does."""
        found: list[Choice] = []
        for name, node in self._nodes.items():
            if node is None:
                found += [Choice(Kind.START, name, value) for value in self._disks[name]]
                continue
            busy = set()
            for source, target, message in self._flying.values():
                if target == name and source not in busy:
                    found.append(Choice(Kind.DELIVER, name, message, source))
                    if self._messages == "fifo":
                        busy.add(source)
            found += [Choice(Kind.TIMER, name, timer) for timer, _ in self._timers[name].values()]
            found.append(Choice(Kind.CRASH, name))
        return [*{Exactly(choice): choice for choice in found}.values()]

    def take(self, choice: Choice) -> bool:
        """Let something happen, and return whether it could.

        A message that is not on its way is replaced by another of its class between the same two: if something before
        it went otherwise, it may carry another number.
        """
        name = choice.node
        node = self._nodes[name]
        if choice.event is Kind.START:
            if node is not None:
                return False
            disk = self._disks[name]
            value = next((value for value in disk if same(value, choice.subject)), disk[0])
            self._disks[name] = (value,)
            self.taken.append(choice)
            self._handle(choice, self._initial[name].on_start(value), value, None)
        elif choice.event is Kind.CRASH:
            if node is None:
                return False
            self.taken.append(choice)
            self.crash(name)
        elif choice.event is Kind.TIMER:
            if node is None or exactly(choice.subject) not in self._timers[name]:
                return False
            self.taken.append(choice)
            timer, cause = self._timers[name].pop(exactly(choice.subject))
            self._handle(choice, node.on_timer(timer), timer, cause)
        else:
            return self._carry(choice, node)
        return True

    # Messages.

    def _find(self, choice: Choice) -> int | None:
        """Return the number of the message that is meant: the same one, or else the latest of its class."""
        found = latest = None
        for number, (source, target, message) in self._flying.items():
            if source == choice.source and target == choice.node:
                if message.__class__ is choice.subject.__class__:
                    latest = number
                    if same(message, choice.subject):
                        if number not in self._heard:
                            return number
                        found = number if found is None else found
                if self._messages == "fifo":
                    break
        return latest if found is None else found

    def _carry(self, choice: Choice, node: Node[Any, Any] | None) -> bool:
        """Let the network deliver, lose or copy a message, if it can."""
        number = self._find(choice)
        is_set = self._messages == "set"
        if number is None or (node is None if choice.event is Kind.DELIVER else is_set):
            return False
        source, target, message = self._flying[number]
        self.taken.append(choice._replace(subject=message))
        _, kind, *_, original, _, _ = self._records[number]
        sent = number if kind is Kind.SEND else original
        if choice.event is Kind.DUPLICATE or number in self._heard:
            copy = self._record(Kind.DUPLICATE, source, message, target, sent)
            if choice.event is Kind.DUPLICATE:
                self._flying[copy] = self._flying[number]
                return True
        if is_set:
            self._heard.add(number)
        else:
            del self._flying[number]
        if choice.event is Kind.LOSE:
            self._record(Kind.LOSE, target, message, source, sent, "down" if node is None else "loss")
        elif node is not None:
            self._handle(choice, node.on_message(source, message), message, sent)
        return True

    def lose_all(self) -> None:
        """Lose what has not arrived yet. Where messages are a set, what has arrived does not come again either."""
        for number, (source, target, message) in self._flying.items():
            if number not in self._heard:
                self._record(Kind.LOSE, target, message, source, number, "loss")
        self._flying.clear()

    # Nodes.

    def _record(
        self, kind: Kind, node: str, value: Any = None, peer: str | None = None, cause: int | None = None,
        note: str = "", state: Any = None,
    ) -> int:  # fmt: skip
        self._records.append((float(len(self.taken)), kind, node, value, peer, cause, note, state))
        return len(self._records) - 1

    def _handle(self, choice: Choice, step: Step[Any], value: Any, cause: int | None) -> None:
        """Take over what a handler returned, then hand over the readings of the clock that it asked for."""
        name = choice.node
        readings, left = deque(choice.readings), choice.effects
        asked: deque[tuple[Hashable, int]] = deque()
        kind, (node, effects) = choice.event, step
        for _ in range(READINGS_LIMIT):
            self._nodes[name] = node
            number = self._record(kind, name, value, choice.source if kind is Kind.DELIVER else None, cause, "", node)
            asked += [(effect.name, number) for effect in effects if isinstance(effect, ReadClock)]
            left = self._apply(name, effects, number, left)
            if left == -1:
                self.crash(name)
                return
            if not asked:
                if left is not None and self.taken:  # It had no more effects than these.
                    self.taken[-1] = self.taken[-1]._replace(effects=None)
                return
            reading, cause = asked.popleft()
            seconds = self._clocks[name] = readings.popleft() if readings else self._clocks[name]
            kind, value = Kind.CLOCK, (reading, seconds)
            node, effects = node.on_clock(reading, seconds)
        raise RuntimeError(f"{name!r} read its clock {READINGS_LIMIT} times in one step")

    def _apply(self, name: str, effects: Effects, cause: int, left: int | None) -> int | None:
        """Carry out effects, and return how many more may follow; -1: the node crashed before one of these."""
        for effect in effects:
            if isinstance(effect, CancelTimer):
                self._cancel(name, effect.name, cause)
                continue
            if isinstance(effect, ReadClock):
                continue
            if left is not None:
                left -= 1
                if left < 0:
                    return -1
            match effect:
                case Send(target, message):
                    if target not in self._nodes:
                        raise ValueError(f"{name!r} sent {message!r} to {target!r}, but the nodes are {[*self._nodes]}")
                    number = self._record(Kind.SEND, name, message, target, cause)
                    self._flying[number] = (name, target, message)
                case Save(value, forced):
                    self._disks[name] = (value,) if forced else (*self._disks[name], value)
                    self._record(Kind.SAVE, name, value, None, cause, "" if forced else "unforced")
                case SetTimer(timer, range_seconds):
                    self._cancel(name, timer, cause)
                    number = self._record(Kind.SET_TIMER, name, timer, None, cause)
                    self._durations[number] = range_seconds
                    self._timers[name][exactly(timer)] = timer, number
                case Invoke(operation):
                    self._history.append((name, effect))
                    self._invocations[name] = self._record(Kind.INVOKE, name, operation, None, cause)
                case Complete():
                    self._complete(name, effect)
                case _:
                    raise TypeError(f"node {name!r}: a handler returned {effect!r}, which is not an effect")
        return left

    def _complete(self, name: str, effect: Complete, note: str = "") -> None:
        self._history.append((name, effect))
        result = (effect.result, effect.outcome)
        self._record(Kind.COMPLETE, name, result, None, self._invocations.pop(name, None), note)

    def _cancel(self, name: str, timer: Hashable, cause: int) -> None:
        if self._timers[name].pop(exactly(timer), None) is not None:
            self._record(Kind.CANCEL_TIMER, name, timer, None, cause)

    def crash(self, name: str) -> None:
        """Let a node crash as a part of the latest step, if it is still up."""
        if self._nodes[name] is None:
            return
        if name in self._invocations:
            self._complete(name, Complete(None, Outcome.UNKNOWN), "crash")
        self._record(Kind.CRASH, name)
        self._nodes[name] = None
        self._timers[name].clear()
