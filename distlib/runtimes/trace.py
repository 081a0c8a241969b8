"""The events of a run and the causal links between them, in a format that all runtimes share.

Simulations, counterexamples and runs over sockets all produce a :class:`Trace`, which is used to draw figures, extract
histories and write tests. Each event records its *cause*, the event whose handler produced it. This gives the exact
arrows of a space-time diagram, and lets you trace any event back to its origin.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Any, Literal, NamedTuple, overload

from distlib.node import Complete, Invoke, Message, Node, World, spaced, values_of, words
from distlib.runtimes.equality import same


class Kind(Enum):
    """The kinds of events in a trace. Each determines what the event's `value`, `peer` and `cause` mean."""

    START = "start"
    """A node booted or recovered. The value is what it found on its disk, or None."""
    SEND = "send"
    """A node sent a message. The value is the message, and the peer is its target."""
    DELIVER = "deliver"
    """A node received a message. The value is the message, the peer is its sender, and the cause is the SEND."""
    LOSE = "lose"
    """A message was lost. The fields are as for DELIVER, and the note is "loss", "partition" or "down"."""
    DUPLICATE = "duplicate"
    """The network duplicated a message. The fields are as for SEND, and the cause is the original SEND."""
    SET_TIMER = "set timer"
    """A node set a timer. The value is the timer's name."""
    CANCEL_TIMER = "cancel timer"
    """A pending timer was cancelled or replaced. The value is its name."""
    TIMER = "timer"
    """A timer fired. The value is its name, and the cause is the SET_TIMER."""
    SAVE = "save"
    """A write finished. The value is now durable, unless the note is "unforced"."""
    CLOCK = "clock"
    """A node received a clock reading. The value is the pair (name, seconds)."""
    CHOICE = "choice"
    """A node received the result of a random choice. The value is the pair (name, option)."""
    CRASH = "crash"
    """A node lost its volatile state. It does nothing until its next START."""
    PAUSE = "pause"
    """A node stalled without losing any state."""
    RESUME = "resume"
    """A paused node resumed."""
    PARTITION = "partition"
    """A network partition began. The value is the frozenset of (source, target) links that it cuts."""
    HEAL = "heal"
    """A network partition ended. The value is the frozenset of links that work again."""
    INVOKE = "invoke"
    """A client began an operation. The value is the operation."""
    COMPLETE = "complete"
    """A client's operation ended. The value is the pair (result, outcome), and the cause is the INVOKE."""


@dataclass(frozen=True, slots=True)
class Event:
    """One entry in a trace.

    Attributes
    ----------
    number
        The event's index in the trace.
    time_seconds
        The true time, which may differ from any node's clock. In a counterexample it is the number of the step.
    kind
        What happened.
    node
        The name of the node at which it happened. It is empty for the start and the end of a partition.
    value
        The message, timer name or saved value. :class:`Kind` says which.
    peer
        The node at the other end of a message.
    cause
        The number of the event that led to this one, or None for boots and faults.
    note
        A detail, such as the reason why a message was lost.
    state
        For START, DELIVER, TIMER, CLOCK and CHOICE events, the node's state after the handler ran.

    Examples
    --------
    >>> from distlib import simulate
    >>> from distlib.runtimes.trace import Kind
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> first = simulate(tpc.banks(2), seed=1).trace.of(Kind.SEND)[0]
    >>> first.node, first.peer
    ('customer', 'coordinator')
    """

    number: int
    time_seconds: float
    kind: Kind
    node: str
    value: Any = None
    peer: str | None = None
    cause: int | None = None
    note: str = ""
    state: Node[Any, Any] | None = field(default=None, repr=False)


class _Mark(NamedTuple):
    """An event that diagrams point out: the one at which a property fails, or one at which an edit mattered.

    An edit's text labels its badge. A failure has a text only if no step is to blame, and it says how the run ends.
    """

    event: int
    kind: Literal["failure", "edit"]
    text: str
    time_seconds: float | None = None  # If given, it identifies the step even after the events have been renumbered.


@dataclass(frozen=True)
class Trace(Sequence[Event]):
    """The sequence of events in a run. Every runtime produces one, and `spacetime` draws it.

    Attributes
    ----------
    events
        The events, in the order in which they happened.
    names
        The names of the nodes.
    durations
        In a counterexample, the range of durations of each timer, by the number of its SET_TIMER event.

    Examples
    --------
    >>> from distlib.runtimes.trace import Event, Kind, Trace
    >>> start = Event(0, 0.0, Kind.START, "a")
    >>> trace = Trace((start, Event(1, 0.0, Kind.SEND, "a", "hello", "b", cause=0)), ("a", "b"))
    >>> print(trace)
      0.000000  a  start
      0.000000  a  send hello to b
    >>> [event.number for event in trace.why(trace[1])]
    [0, 1]
    """

    events: tuple[Event, ...]
    names: tuple[str, ...]
    durations: Mapping[int, tuple[float, float]] = field(default_factory=dict, repr=False, compare=False)
    _marks: tuple[_Mark, ...] = field(default=(), repr=False, compare=False, kw_only=True)

    @overload
    def __getitem__(self, index: int) -> Event: ...
    @overload
    def __getitem__(self, index: slice) -> Sequence[Event]: ...
    def __getitem__(self, index: int | slice) -> Event | Sequence[Event]:
        return self.events[index]

    def __len__(self) -> int:
        return len(self.events)

    def __iter__(self) -> Iterator[Event]:
        return iter(self.events)

    @property
    def _counts_steps(self) -> bool:
        """Whether the times are the numbers of a counterexample's steps rather than seconds."""
        is_in_real_time = hasattr(self, "clock_rates")
        return not is_in_real_time and all(float(event.time_seconds).is_integer() for event in self.events)

    @property
    def steps(self) -> int:
        """The number of steps in a counterexample or a witness, not counting the nodes' first boots."""
        if not self._counts_steps:
            raise AttributeError("only a run from `explore` or `shorten` has `steps`: use `len(trace)` to count events")
        return round(self.events[-1].time_seconds) if self.events else 0

    def of(self, *kinds: Kind, node: str | None = None, where: Callable[[Event], bool] | None = None) -> list[Event]:
        """Return the events that match all the given filters: `kinds`, `node` and the predicate `where`."""
        return [
            event
            for event in self.events
            if (not kinds or event.kind in kinds)
            and (node is None or event.node == node)
            and (where is None or where(event))
        ]

    def why(self, event: Event) -> list[Event]:
        """Return the causal chain leading to `event`, earliest first."""
        chain = [event]
        while (cause := chain[-1].cause) is not None:
            chain.append(self.events[cause])
        return chain[::-1]

    def states(self, node: str) -> list[tuple[float, Node[Any, Any] | None]]:
        """Return (time, node) for each change of `node`'s state; the node is None from a crash until its restart."""
        changes: list[tuple[float, Node[Any, Any] | None]] = []
        for event in self.events:
            if event.node != node:
                continue
            if event.kind is Kind.CRASH:
                changes.append((event.time_seconds, None))
            elif event.state is not None and (not changes or not same(changes[-1][1], event.state)):
                changes.append((event.time_seconds, event.state))
        return changes

    @property
    def world(self) -> World:
        """The final state: the nodes, their saved values, the messages in flight and the clients' history."""
        nodes: dict[str, Node[Any, Any] | None] = dict.fromkeys(self.names)
        saved: dict[str, Any] = dict.fromkeys(self.names)
        in_flight: dict[int | None, tuple[str, str, Any]] = {}
        duplicates: dict[int | None, int] = {}  # In a simulation, both arrivals have the SEND as their cause.
        history: list[tuple[str, Invoke | Complete]] = []
        for event in self.events:
            if event.kind is Kind.CRASH or event.state is not None:
                nodes[event.node] = event.state
            if event.kind is Kind.START or (event.kind is Kind.SAVE and event.note != "unforced"):
                saved[event.node] = event.value
            elif event.kind in (Kind.SEND, Kind.DUPLICATE):
                in_flight[event.number] = (event.node, event.peer or "", event.value)
                if event.kind is Kind.DUPLICATE:
                    duplicates[event.cause] = event.number
            elif event.kind in (Kind.DELIVER, Kind.LOSE):
                in_flight.pop(event.cause if event.cause in in_flight else duplicates.get(event.cause), None)
            elif event.kind is Kind.INVOKE:
                history.append((event.node, Invoke(event.value)))
            elif event.kind is Kind.COMPLETE:
                history.append((event.node, Complete(*event.value)))
        return World(nodes, saved, tuple(in_flight.values()), tuple(history))

    def __str__(self) -> str:
        width = max((len(name) for name in self.names), default=0)
        return "\n".join(f"{event.time_seconds:10.6f}  {event.node:<{width}}  {told(event)}" for event in self.events)


_STEPS = (Kind.START, Kind.DELIVER, Kind.TIMER, Kind.CLOCK, Kind.CHOICE, Kind.CRASH)
"""The kinds of event that happen to a node, as opposed to the effects of its handlers."""


def _step_at(trace: Trace, time_seconds: float) -> Event | None:
    """Return the event that stands for the last step at a time, if there is one."""
    events = [event for event in trace if event.time_seconds == time_seconds]
    return next((event for event in reversed(events) if event.kind in _STEPS), events[0] if events else None)


def _failing(trace: Trace, ending: str = "") -> Trace:
    """Mark a counterexample's last step as its failure, or else say in `ending` how the run ends."""
    step = _step_at(trace, trace[-1].time_seconds) if trace else None
    if step is None or any(mark.kind == "failure" for mark in trace._marks):
        return trace
    if step.kind is Kind.START and not trace.of(Kind.CRASH):
        ending = ending or "fails from the start"
    return replace(trace, _marks=(*trace._marks, _Mark(step.number, "failure", ending, step.time_seconds)))


def _with_names(value: Any) -> Any:
    """Return a value that prints each member of an `IntEnum` by its name, like other enums, and not as a number."""
    kind: Any = type(value)
    if isinstance(value, Enum) and isinstance(value, int) and kind.__str__ is int.__repr__:
        return Enum.__str__(value)
    if kind.__str__ is Message.__str__ and hasattr(kind, "__match_args__"):
        return " ".join([spaced(kind.__name__), *(str(_with_names(each)) for each in values_of(value))])
    return value


def told(event: Event) -> str:
    """Describe an event in a few words, for one line of a printed trace."""
    value: Any = _with_names(event.value)
    match event.kind:
        case Kind.SEND:
            return f"send {value} to {event.peer}"
        case Kind.DUPLICATE:
            return f"network duplicates {value} to {event.peer}"
        case Kind.DELIVER:
            return f"receive {value} from {event.peer}"
        case Kind.LOSE:
            return f"{value} from {event.peer} is lost ({event.note})"
        case Kind.SAVE:
            return f"save {value}" + (f" ({event.note})" if event.note else "")
        case Kind.TIMER:
            return f"timer {words(value)} fires"
        case Kind.SET_TIMER | Kind.CANCEL_TIMER:
            return f"{event.kind.value} {words(value)}"
        case Kind.INVOKE:
            return f"invoke {value}"
        case Kind.CLOCK:
            return f"read clock for {words(value[0])}: {value[1]:.6f} s"
        case Kind.CHOICE:
            return f"choose {words(value[1])} for {words(value[0])}"
        case Kind.COMPLETE:
            result, outcome = value
            return f"complete ({outcome.value})" + ("" if result is None else f" {result}")
        case Kind.PARTITION | Kind.HEAL:
            return f"{event.kind.value} " + ", ".join(f"{source}→{target}" for source, target in sorted(value))
        case Kind.START | Kind.CRASH | Kind.PAUSE | Kind.RESUME:
            return f"{event.kind.value}" + (f" from {value}" if value is not None else "")
