"""State what went wrong in a run, as the clients saw it, without saying anything about the cause."""

from __future__ import annotations

from typing import Any, NamedTuple

from distlib.judge.linearizability import linearizable
from distlib.project._names import group_of, is_server
from distlib.project._specification import TOGETHER
from distlib.project.hints.shard_events import told
from distlib.project.messages import promise
from distlib.runtimes.trace import Event, Kind, Trace


class Reply(NamedTuple):
    """A completed operation: the events in which the client invokes it, a server replies, and the reply arrives."""

    invoked: Event
    sent: Event
    completed: Event

    @property
    def operation(self) -> Any:
        """The client's operation."""
        return self.invoked.value

    @property
    def result(self) -> Any:
        """The result that the client receives."""
        return self.completed.value[0]

    def __str__(self) -> str:
        return f"{self.invoked.node} {asks(self.operation)} and receives {quote(self.result)} from {self.sent.node}"


def quote(value: Any) -> str:
    """Return a string in quotation marks, and any other value as Python writes it."""
    return f"“{value}”" if isinstance(value, str) else repr(value)


def asks(operation: Any) -> str:
    """Describe an operation as what a client does, such as "reads x". Each verb is spelled out for translators."""
    match operation:
        case ("append", key, ""):
            return f"reads {key} by appending the empty string"
        case ("append", key, text):
            return f"appends “{text}” to {key}"
        case ("write", key, text):
            return f"writes “{text}” to {key}"
        case ("read", key):
            return f"reads {key}"
        case ("move", key):
            return f"moves {key}"
        case ("swap", key, other):
            return f"swaps {key} and {other}"
        case (name, *keys):
            return f"{name}s {' and '.join(keys)}"
    raise ValueError(f"{operation!r} is not an operation of the store")


def replies(trace: Trace) -> list[Reply]:
    """Return the completed operations, in order of completion."""
    found, arrived = [], {}
    for event in trace:
        if event.kind is Kind.DELIVER:
            arrived[event.node] = trace[event.cause or 0]
        elif event.kind is Kind.COMPLETE:
            found.append(Reply(trace[event.cause or 0], arrived[event.node], event))
    return found


def repeated(trace: Trace, reply: Reply) -> str:
    """Return a letter that occurs in a result more often than in all requests together, or ""."""
    texts = "".join(event.value[2] for event in trace.of(Kind.INVOKE) if event.value[0] in ("append", "write"))
    result = reply.result if isinstance(reply.result, str) else ""
    return next((letter for letter in result if 0 < texts.count(letter) < result.count(letter)), "")


def contradicted(trace: Trace, reply: Reply) -> Reply | None:
    """Return an earlier reply whose value `reply` fails to extend, although clients only append to the key."""
    name, key, *_ = reply.operation
    operations = [event.value for event in trace.of(Kind.INVOKE)]
    if name == "move" or any(each[0] == "swap" or each[:2] == ("write", key) for each in operations):
        return None
    value = str(reply.result)
    value = value.removesuffix(reply.operation[2]) if name == "append" else value
    for earlier in replies(trace):
        is_before = earlier.completed.number < reply.invoked.number
        if is_before and earlier.operation[1] == key and not value.startswith(str(earlier.result)):
            return earlier
    return None


def observe_promises(trace: Trace) -> str:
    """Name two leaders of the same term, or a server that votes twice in one term. Return "" if there are none."""
    seen: dict[Any, str] = {}
    for event in trace.of(Kind.SEND):
        key, chosen = promise(event.node, str(event.peer), event.value) or ((), "")
        if key and seen.setdefault(key, chosen) != chosen:
            _, term, who = key
            if who == "leader":
                return f"{seen[key]} and {chosen} both lead term {term}, which violates Election Safety."
            first, second = ("itself" if name == who else name for name in (seen[key], chosen))
            return f"{who} votes for both {first} and {second} in term {term}, which endangers Election Safety."
    return ""


def observe_replies(trace: Trace) -> str:
    """Say why the last reply of a shrunk run is impossible, or return "" if the history is linearizable."""
    if linearizable(TOGETHER)(trace.world):
        return ""
    *earlier, last = replies(trace)
    if letter := repeated(trace, last):
        return f"Client {last}. The value contains “{letter}” too often, so a request was executed twice."
    if other := contradicted(trace, last):
        return (
            f"Client {other}. Afterwards, client {last}. Appends only extend a value, so an acknowledged write is "
            "missing and the history isn't linearizable."
        )
    answered = {reply.invoked.number: f"Client {reply}." for reply in (*earlier, last)}
    listed = " ".join(
        answered.get(event.number, f"Client {event.node} {asks(event.value)}, and has no reply yet.")
        for event in trace.of(Kind.INVOKE)
    )
    return f"{listed} A store that executes one request at a time can't do that, so the history isn't linearizable."


def observe_owner(trace: Trace) -> str:
    """Say which reply comes from a group that doesn't own the key, given that group s owns every key at first."""
    completed = replies(trace)
    for one in reversed([*told(trace)]):
        moves = [each for each in completed if each.operation == ("move", one.key)]
        count = sum(each.completed.number < one.event.number for each in moves)
        owner = "t" if count % 2 else "s"
        if group_of(one.server) != owner and one.operation[0] != "move":
            why = f"client {moves[0].invoked.node} was told that {one.key} has moved" if count else "it hasn't moved"
            return (
                f"{one.server} replies to {one.client}'s request for {one.key}, but {one.key} belongs to group "
                f"{owner}, because {why}."
            )
    return ""


def observe_waiting(trace: Trace, client: str) -> str:
    """Say which request is never answered or, if `client` is "", that the servers are left without a leader."""
    last = {event.node: event.kind for event in trace.of(Kind.START, Kind.CRASH) if is_server(event.node)}
    down = " and ".join(name for name, kind in last.items() if kind is Kind.CRASH)
    although = f"although only {down} is down" if down else "although every server is running"
    if not client:
        return f"No new leader is elected, {although}."
    invoked = trace.of(Kind.INVOKE, node=client)
    what = asks(invoked[-1].value) if len(invoked) > len(trace.of(Kind.COMPLETE, node=client)) else "sends a request"
    return f"Client {client} {what} and keeps retrying, but never gets a reply, {although}."
