"""The state of one run of the search, and the steps that advance it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from copy import copy
from string import ascii_letters
from typing import Any, NamedTuple, TypeAlias

from distlib.node import Complete, Invoke, World
from distlib.project._names import group_of
from distlib.project.grader._quick_calls import NOTHING, QuickCalls, QuickEffect, QuickMessage
from distlib.project.grader._search.raft_safety import RaftSafety
from distlib.project.grader.student_process import StoppedError
from distlib.project.messages import Answer, Request
from distlib.runtimes.trace import Kind

History: TypeAlias = tuple[tuple[str, Any], ...]
WRITES = "write", "append"
NOT_LINEARIZABLE = "the history isn't linearizable"


class Envelope(NamedTuple):
    """A message that has been sent. `origin` is the label of the step that sent it, and `place` its index in `sent`."""

    source: str
    target: str
    message: QuickMessage
    origin: int
    place: int


class Step(NamedTuple):
    """One scheduling decision. Its label identifies it even after earlier steps have been removed.

    The subject of a DELIVER step is an envelope, and that of a TIMER step is the timer's name. In a SEND step, a client
    sends a request, and the subject is the server and the operation, to which the cluster adds any text to write. A
    client that is still waiting retries its open request instead. If `cut` is given, the server crashes after that many
    effects.
    """

    kind: Kind
    node: str
    subject: Any = None
    cut: int | None = None
    label: int = 0


class Cluster:
    """The servers, the clients and every message sent so far. `violation` names the first property that has failed."""

    def __init__(
        self, calls: QuickCalls, servers: Mapping[str, Any], clients: str, judge: Callable[[World], bool]
    ) -> None:
        self.calls, self.judge = calls, judge
        self.initial = {name: calls.number(server) for name, server in servers.items()}
        self.groups: dict[str, list[str]] = {}
        for name in servers:
            self.groups.setdefault(group_of(name), []).append(name)
        self.states: dict[str, int | None] = dict.fromkeys(servers)
        """The state of each server, or None while it is down."""
        self.saved = dict.fromkeys(servers, NOTHING)
        self.timers: dict[str, dict[Any, tuple[float, float]]] = {name: {} for name in servers}
        self.serials = dict.fromkeys(clients, 0)
        self.waiting: dict[str, QuickMessage] = {}
        """The open request of each client that has one."""
        self.sent: list[Envelope] = []
        """Any of these may arrive at any time, and more than once."""
        self.in_flight: list[Envelope] = []
        """The recent messages that will arrive next, unless the adversary delays them."""
        self.crossing: dict[int, str] = {}
        """The messages between the two groups, by number: the class of each, or "" once it has arrived."""
        self.history: History = ()
        self.safety = RaftSafety(len(servers) // len(self.groups))
        self.violation = ""
        self.steps: list[Step] = []
        for name in servers:
            self.take(Step(Kind.START, name))
        self.steps = []

    def copy(self) -> Cluster:
        """Return a copy that can be advanced independently."""
        other = copy(self)
        for name in (
            "states",
            "saved",
            "timers",
            "serials",
            "waiting",
            "sent",
            "in_flight",
            "crossing",
            "safety",
            "steps",
        ):
            setattr(other, name, getattr(self, name).copy())
        return other

    def is_up(self, name: str) -> bool:
        """Return whether a node is running. Clients never crash."""
        return self.states.get(name, NOTHING) is not None

    def call(self, step: Step) -> tuple[int, list[QuickEffect]]:
        """Return what a server's handler would do in this step, without taking it."""
        if step.kind is Kind.DELIVER:
            return self.calls.call(
                self.states[step.node], "on_message", step.subject.message.number, step.subject.source
            )
        if step.kind is Kind.TIMER:
            return self.calls.call(self.states[step.node], "on_timer", step.subject)
        return self.calls.call(self.initial[step.node], "on_start", self.saved[step.node])

    def take(self, step: Step) -> list[QuickEffect]:
        """Take a step, which must be possible, and return the effects that a server carried out in it."""
        self.steps.append(step)
        if step.kind is Kind.CRASH:
            self.states[step.node], self.timers[step.node] = None, {}
        elif step.kind is Kind.SEND:
            self._request(step)
        elif step.node in self.serials:
            self._receive(step.node, step.subject.message.content)
        else:
            return self._handle(step)
        return []

    def _handle(self, step: Step) -> list[QuickEffect]:
        name, cut = step.node, step.cut
        state, effects = self.call(step)
        timers = self.timers[name].copy()
        if step.kind is Kind.TIMER:
            del timers[step.subject]
        elif step.kind is Kind.DELIVER and step.subject.message.number in self.crossing:
            self.crossing[step.subject.message.number] = ""
        for done, effect in enumerate(effects):
            if effect[0] == "CancelTimer":
                timers.pop(effect[1], None)
                continue
            if cut is not None:
                if not cut:
                    self.states[name], self.timers[name] = None, {}
                    return effects[:done]
                cut -= 1
            if effect[0] == "Send":
                self._send(name, effect[1], effect[2], step.label)
            elif effect[0] == "Save":
                self.saved[name] = effect[1]
            else:
                timers[effect[1]] = effect[2]
        self.states[name], self.timers[name] = state, timers
        return effects

    def _send(self, source: str, target: str, message: QuickMessage, origin: int) -> None:
        if target not in self.states and target not in self.serials:
            raise StoppedError(f"{source} sends a message to {target!r}, but there is no node with that name.")
        envelope = Envelope(source, target, message, origin, len(self.sent))
        self.sent.append(envelope)
        self.in_flight.append(envelope)
        if source in self.states and target in self.states and group_of(source) != group_of(target):
            self.crossing.setdefault(message.number, message.kind)
        self.violation = self.violation or self.safety.observe(source, target, message.content)

    def _request(self, step: Step) -> None:
        client, (server, operation) = step.node, step.subject
        if client not in self.waiting:
            if operation[0] in WRITES:
                operation = *operation[:2], _text(sum(self.serials.values()))
            self.serials[client] += 1
            self.waiting[client] = self.calls.message(Request(self.serials[client], operation))
            self.history += ((client, Invoke(operation)),)
        self._send(client, server, self.waiting[client], step.label)

    def _receive(self, client: str, answer: Any) -> None:
        if isinstance(answer, Answer) and client in self.waiting and answer.serial == self.serials[client]:
            del self.waiting[client]
            self.history += ((client, Complete(answer.result)),)
            if not self.judge(World({}, {}, history=settled(self.history))):
                self.violation = self.violation or NOT_LINEARIZABLE


def _text(count: int) -> str:
    """Return a different character for every count."""
    return ascii_letters[count] if count < len(ascii_letters) else chr(ord("Ā") + count)


def settled(history: History) -> History:
    """Return an equivalent history with fewer open operations, whose possible orders multiply the checker's work.

    An open read or move can be removed. Because each text is a unique character, an open write or append either shows
    up in some result, which then reveals its own result, or can be removed too.
    """
    results = [str(event.result) for _, event in history if isinstance(event, Complete)]
    latest = {client: place for place, (client, _) in enumerate(history)}
    kept, completions = [], []
    for place, (client, event) in enumerate(history):
        if place != latest[client] or isinstance(event, Complete) or event.operation[0] == "swap":
            kept.append((client, event))
        elif event.operation[0] in WRITES:
            text = event.operation[2]
            if seen := next((result for result in results if text in result), ""):
                kept.append((client, event))
                completions.append((client, Complete(seen[: seen.index(text) + 1])))
    return *kept, *completions
