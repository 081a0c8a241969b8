"""Everything that can become of some servers, told in reigns: who stands, whom it reaches, what it is asked, its end.

Theory of operation
-------------------
A :class:`Moment` is everybody at one instant. Handlers are pure, so it can be copied and go on in several ways. Orders
of single messages are too many to be tried. But what goes wrong in a cluster goes wrong from one leader to the next. So
:func:`reign` lets one server wait in vain, talk with some of the others until nobody has anything to say, take requests
that they hear of, or do not, and perhaps crash. Within that, `faults` times in a history, anything may happen to any
message: it is lost, or comes once more, long after; or who takes it crashes after any of its effects.

Histories of so many reigns are a number that does not depend on how a server is written, nor on the machine.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from operator import itemgetter
from typing import Any

from distlib.node import CancelTimer, Complete, Invoke, Node, Save, Send, SetTimer, World
from distlib.project.grader.student_process import StoppedError, TooMuchError, one
from distlib.project.messages import Request
from distlib.project.messages import promise as promise
from distlib.runtimes.choices import Choice
from distlib.runtimes.manual_run import Play
from distlib.runtimes.trace import Kind


@dataclass(frozen=True)
class Customer(Node[Any, Any]):
    """A client that asks for one thing after another. Each server has a timer: when it ends, that one is asked."""

    servers: tuple[str, ...]
    operations: tuple[tuple[str, ...], ...]
    patience: tuple[float, float] = (0.1, 0.2)
    serial: int = 1
    is_waiting: bool = False

    def on_start(self, saved: Any) -> Any:
        return self, tuple(SetTimer(server, self.patience) for server in self.servers)

    def on_timer(self, name: Any) -> Any:
        begin = () if self.is_waiting else (Invoke(self.operations[0]),)
        request = one(Request(self.serial, self.operations[0]))
        return replace(self, is_waiting=True), (*begin, Send(name, request), SetTimer(name, self.patience))

    def on_answer(self, server: str, serial: int, result: Any) -> Any:
        if serial != self.serial or not self.is_waiting:
            return self, ()
        node = replace(self, serial=serial + 1, operations=self.operations[1:], is_waiting=False)
        over = () if node.operations else tuple(map(CancelTimer, self.servers))
        return node, (Complete(result), *over)


class Moment:
    """Everybody at one instant, what is on its way, and how it came to that.

    Parameters
    ----------
    initial
        The nodes by name, servers first: they are the student's.
    faults
        What may still go wrong with messages.
    crashes
        Whether a server may crash.
    """

    def __init__(self, initial: Mapping[str, Any], faults: int = 0, crashes: bool = True) -> None:
        self.initial, self.faults, self.crashes = initial, faults, crashes
        self.student = next(iter(initial.values())).student
        self.nodes: dict[str, Any] = dict.fromkeys(initial)
        self.saved: dict[str, Any] = dict.fromkeys(initial)
        self.timers: dict[str, dict[Any, float]] = {name: {} for name in initial}
        self.clients = [name for name, node in initial.items() if isinstance(node, Customer)]
        self.fresh: list[Any] = []
        """What is on its way, as (source, target, message)."""
        self.sent: dict[Any, None] = {}
        self.history: Any = ()
        self.promises: frozenset[Any] = frozenset()
        """See :func:`promise`."""
        self.past: Any = None
        self.now = 0.0
        for name in initial:
            self.take(Kind.START, name)
        self.past = None

    def copy(self) -> Moment:
        """Return the same moment once more."""
        other = Moment.__new__(Moment)
        other.__dict__.update(self.__dict__)
        other.nodes, other.saved, other.timers = self.nodes.copy(), self.saved.copy(), self.timers.copy()
        other.fresh, other.sent = self.fresh.copy(), self.sent.copy()
        return other

    def key(self) -> Any:
        """Return what the future depends on."""
        timers = tuple([tuple(timers) for timers in self.timers.values()])
        nodes, saved = tuple(self.nodes.values()), tuple(self.saved.values())
        return nodes, saved, timers, self.history, self.promises, self.faults

    @property
    def world(self) -> World:
        """What a claim sees."""
        return World(self.nodes, self.saved, tuple(self.sent), self.history)

    def leaders(self) -> list[tuple[int, str]]:
        """Return (term, name) of all who have led."""
        return [(term, name) for (_, term, role), name in self.promises if role == "leader"]

    def served(self) -> list[str]:
        """Return who has had an answer."""
        return [name for name, event in self.history if event.__class__ is Complete]

    def is_free(self, client: str) -> bool:
        """Return whether a client may begin to ask for something."""
        return bool(self.nodes[client].operations) and not self.nodes[client].is_waiting

    def is_served(self) -> bool:
        """Return whether every client has all its answers."""
        return not any(self.nodes[client].operations for client in self.clients)

    def choices(self) -> list[Choice]:
        """Return what has happened since the boots."""
        found, past = [], self.past
        while past:
            past, choice = past
            found.append(Choice(*choice))
        return found[::-1]

    def play(self, choices: Sequence[Choice] | None = None) -> Play:
        """Return the run that led here, or another one of the same nodes, to be told and drawn."""
        play = Play(self.initial, messages="set")
        for choice in self.choices() if choices is None else choices:
            play.take(choice)
        return play

    def take(
        self, kind: Kind, name: str, subject: Any = None, source: str | None = None, cut: int | None = None
    ) -> bool:
        """Let something happen to a node, and return whether it is up then. It crashes after `cut` effects."""
        self.student.count()
        if len(self.fresh) > MOST_ON_THE_WAY:
            raise TooMuchError
        self.past = self.past, (kind, name, subject, source, cut)
        if kind is Kind.CRASH:
            self.nodes[name], self.timers[name] = None, {}
            return False
        node, timers = self.nodes[name], self.timers[name].copy()
        try:
            if kind is Kind.START:
                node, effects = self.initial[name].on_start(self.saved[name])
            elif kind is Kind.TIMER:
                del timers[subject]
                node, effects = node.on_timer(subject)
            else:
                node, effects = node.on_message(source, subject)
        except StoppedError as stopped:
            stopped.trace = self.play(self.choices()[:-1]).trace
            raise
        # This loop repeats `runtimes._effects` for the effects that a student or a `Customer` may use. A check takes
        # tens of thousands of steps on copied states, so it can't afford an interpreter object for each one.
        for effect in effects:
            what = effect.__class__
            if what is CancelTimer:
                timers.pop(effect.name, None)
                continue
            if cut is not None:
                if not cut:
                    node, timers = None, {}
                    break
                cut -= 1
            if what is Send:
                if effect.target not in self.nodes:
                    raise StoppedError(f"{name} sends to {effect.target!r}. There are {', '.join(self.nodes)}.")
                message = name, effect.target, effect.message
                self.fresh.append(message)
                self.sent[message] = None
                if promised := promise(*message):
                    self.promises |= {promised}
            elif what is Save:
                self.saved[name] = effect.value
            elif what is SetTimer:
                shortest, longest = effect.range_seconds
                # Nobody's luck: the first server is always the fastest.
                timers[effect.name] = self.now + shortest + PACE.get(name[1:], 0.5) * (longest - shortest)
            else:
                self.history = *self.history, (name, effect)
        self.nodes[name], self.timers[name] = node, timers
        return node is not None

    def deliver(self, message: Any, cut: int | None = None) -> bool:
        source, target, content = message
        return self.take(Kind.DELIVER, target, content, source, cut)

    def next(self, group: Collection[str]) -> Any:
        """Take what arrives next within a group off the network, and return it."""
        for place, (source, target, _) in enumerate(self.fresh):
            if source in group and target in group and self.nodes[target] is not None:
                return self.fresh.pop(place)
        return None


MOST_ON_THE_WAY = 1_000
"""Messages at one time. A right solution has some dozens."""
MOST_TO_SETTLE = 3_000
"""Steps. A right solution needs a fifth of them."""
PACE = {"1": 0.1, "2": 0.5, "3": 0.9}


def talk(moment: Moment, group: Collection[str]) -> Iterator[Moment]:
    """Yield what becomes of a moment once a group has said everything: as it should be, and with each fault."""
    while message := moment.next(group):
        if moment.faults:
            for other in disturb(moment, message):
                yield from talk(other, group)
        moment.deliver(message)
    if moment.faults:
        for late in [*moment.sent]:
            _, target, _ = late
            if target in group and target not in moment.clients and moment.nodes[target] is not None:
                other = moment.copy()
                other.deliver(late)
                if other.nodes[target] is not moment.nodes[target] or len(other.fresh) > len(moment.fresh):
                    other.faults -= 1
                    yield from talk(other, group)
    yield moment


def disturb(moment: Moment, message: Any) -> Iterator[Moment]:
    """Yield what goes wrong with a message: it is lost, or who takes it crashes before or after one of its effects."""
    other = moment.copy()
    other.faults -= 1
    yield other
    cut = 0
    while moment.crashes and message[1] not in moment.clients:
        other = moment.copy()
        other.faults -= 1
        if other.deliver(message, cut):
            return
        yield other.copy()  # it stays down for now
        other.take(Kind.START, message[1])
        yield other
        cut += 1


def reign(
    moment: Moment,
    chief: str,
    peers: Collection[str],
    is_late: bool,
    asks: Sequence[tuple[str, Sequence[str]]],
    falls: bool,
) -> Iterator[Moment]:
    """Yield what becomes of a moment in which `chief` waits in vain, and is asked by clients.

    `is_late`: it has led before, and does not wait. Each request comes with the peers that hear of it at once.
    """
    moment = moment.copy()
    group = {chief, *peers, *moment.clients}
    for name in (chief, *peers):
        if moment.nodes[name] is None:
            moment.take(Kind.START, name)
    for end in wait(moment, chief, group, 0 if is_late else 2):
        for after in ask(end, chief, asks):
            after.fresh.clear()
            if falls:
                after.take(Kind.CRASH, chief)
            yield after


def wait(moment: Moment, name: str, group: Collection[str], times: int) -> Iterator[Moment]:
    """Yield what becomes of a moment if all timers of a server end, so many times."""
    if not times or moment.nodes[name] is None:
        yield moment
        return
    for timer in [*moment.timers[name]]:
        if timer in moment.timers[name]:
            moment.take(Kind.TIMER, name, timer)
    for after in talk(moment, group):
        yield from wait(after, name, group, times - 1)


def ask(moment: Moment, chief: str, asks: Sequence[tuple[str, Sequence[str]]]) -> Iterator[Moment]:
    """Yield what becomes of a moment if clients ask a server, one after another."""
    if not asks or moment.nodes[chief] is None or chief not in moment.timers[asks[0][0]]:
        yield moment
        return
    client, hear = asks[0]
    moment.take(Kind.TIMER, client, chief)
    for after in talk(moment, {chief, *hear, *moment.clients}):
        yield from ask(after, chief, asks[1:])


def settle(moment: Moment, dead: str | None = None, seconds: float = 3.0) -> Moment:
    """Return what becomes of a moment if nothing goes wrong any more: until all clients are served, or for so long.

    One server may stay dead: the others are enough.
    """
    moment = moment.copy()
    moment.fresh.clear()
    for name, node in [*moment.nodes.items()]:
        if name == dead and node is not None:
            moment.take(Kind.CRASH, name)
        elif name != dead and node is None:
            moment.take(Kind.START, name)
    enough = moment.student.steps + MOST_TO_SETTLE
    while True:
        if moment.student.steps > enough:
            raise TooMuchError
        if message := moment.next(moment.nodes):
            moment.deliver(message)
            continue
        if moment.clients and moment.is_served():
            return moment
        due = [(when, name, timer) for name, timers in moment.timers.items() for timer, when in timers.items()]
        when, name, timer = min(due, key=itemgetter(0), default=(seconds + 1, "", None))
        if when > seconds:
            return moment
        if not moment.clients and moment.now < seconds / 2 <= when:
            moment.promises = frozenset()  # who leads from now on?
        moment.now = when
        moment.take(Kind.TIMER, name, timer)
