"""The result of a run: its final state and its events."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Literal, NamedTuple, TypeAlias

from distlib.node import Complete, Invoke, Map, Node, Outcome, World
from distlib.runtimes.trace import Event, Kind, Trace
from distlib.runtimes.validation import join

Record: TypeAlias = tuple[float, Kind, str, Any, str | None, int | None, str, Node[Any, Any] | None]
"""The fields of an Event in order, without its number, which is given by its position. Tuples are several times cheaper
to create than events, and most are never read."""


class TimedOperation(NamedTuple):
    """A client's operation in a run, with the times at which it began and ended.

    Attributes
    ----------
    client : str
        The name of the node that invoked it.
    operation : hashable
        What the client asked for.
    result : hashable
        What it returned, or None if it is still pending.
    outcome : Outcome
        Whether it took effect. The outcome of a pending operation is unknown.
    start_seconds : float
        When the client invoked it.
    end_seconds : float or None
        When it ended, or None if it is still pending or the client crashed first.

    Examples
    --------
    >>> from distlib.node import Outcome
    >>> from distlib.runtimes.run import TimedOperation
    >>> TimedOperation("alice", ("read",), 7, Outcome.OK, 1.0, 1.25).latency_seconds
    0.25
    """

    client: str
    operation: Any
    result: Any
    outcome: Outcome
    start_seconds: float
    end_seconds: float | None

    @property
    def latency_seconds(self) -> float | None:
        """How long the operation took, or None if it didn't end."""
        return None if self.end_seconds is None else self.end_seconds - self.start_seconds


@dataclass(frozen=True)
class Run:
    """The result of :func:`~distlib.simulate` or :func:`~distlib.deploy`: the final state and the events before it.

    Attributes
    ----------
    seed : int or None
        The simulation's seed, or None for a run on real processes.
    ended : str
        ``"quiet"`` if no events were pending, ``"time"`` if the run reached ``until_seconds``, or ``"events"`` if
        ``max_events`` cut it short.
    time_seconds : float
        When the run ended.
    sent : mapping
        The number of messages sent, by the name of their class.
    world : World
        The final global state.
    names : tuple of str
        The nodes' names.
    records : tuple
        The events in a compact form. Read :attr:`trace` instead.
    initial : mapping
        A simulation's nodes before they booted, by name.

    Examples
    --------
    >>> from distlib import simulate
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> run = simulate(tpc.banks(2), seed=1)
    >>> run.ended, run.time_seconds, run.sent["Vote"]
    ('quiet', 0.004, 2)
    """

    seed: int | None
    ended: Literal["quiet", "time", "events"]
    time_seconds: float
    sent: Mapping[str, int]
    world: World = field(repr=False)
    names: tuple[str, ...]
    records: tuple[Record, ...] = field(repr=False)
    initial: Mapping[str, Node[Any, Any]] = field(default=Map(), repr=False)

    @cached_property
    def trace(self) -> Trace:
        """All events in order, as a :class:`~distlib.runtimes.trace.Trace`. It is empty with ``record=False``."""
        return Trace(tuple(Event(number, *record) for number, record in enumerate(self.records)), self.names)

    @property
    def nodes(self) -> Mapping[str, Node[Any, Any] | None]:
        """The final state of each node by name, or None if the node is down."""
        return self.world.nodes

    @property
    def saved(self) -> Mapping[str, Any]:
        """The final durable value of each node by name, or None if it never completed a forced save."""
        return self.world.saved

    @property
    def history(self) -> tuple[tuple[str, Invoke | Complete], ...]:
        """The operations that the clients recorded, ready for :func:`~distlib.judge.check_linearizable`."""
        return self.world.history

    @cached_property
    def operations(self) -> tuple[TimedOperation, ...]:
        """The clients' operations in the order in which they began, each with its result and its times."""
        if self.history and not self.records:
            raise ValueError("`operations` needs the run's events, so simulate it with record=True")
        begun: dict[int | None, TimedOperation] = {}
        for number, (seconds, kind, node, value, _, cause, note, _) in enumerate(self.records):
            if kind is Kind.INVOKE:
                begun[number] = TimedOperation(node, value, None, Outcome.UNKNOWN, seconds, None)
            elif kind is Kind.COMPLETE and note != "crash":
                begun[cause] = begun[cause]._replace(result=value[0], outcome=value[1], end_seconds=seconds)
        return tuple(begun.values())


class InvariantViolated(AssertionError):
    """The AssertionError that :func:`~distlib.simulate` raises when an invariant in ``always`` doesn't hold.

    Attributes
    ----------
    name : str
        The invariant's name. If several fail in the same state, this is the first, and the message names them all.
    run : Run
        The run up to the violation. You can draw it, or pass it to :func:`~distlib.shorten`.

    Examples
    --------
    >>> from distlib import simulate
    >>> from distlib.runtimes.run import InvariantViolated
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> always = {"p1 saves nothing": lambda w: not w.saved["p1"]}
    >>> try:
    ...     simulate(tpc.banks(2), seed=1, always=always)
    ... except InvariantViolated as error:
    ...     print(error.name, error.run.time_seconds)
    p1 saves nothing 0.002
    """

    def __init__(self, name: str, run: Run) -> None:
        super().__init__(name, run)
        self._others: list[str] = []  # the invariants that fail in the same state
        self.name = name
        self.run = run

    @property
    def _finding(self) -> str:
        names = join(f"`{name}`" for name in (self.name, *self._others))
        return f"{names} {'do' if self._others else 'does'} not hold at {self.run.time_seconds:.6f} s"

    def __str__(self) -> str:
        message, trace = self._finding, self.run.trace
        if not trace:
            return f"{message} (run with record=True to see the events that led to it)"
        return f"{message}. The causal chain of the last event:\n{Trace(tuple(trace.why(trace[-1])), trace.names)}"
