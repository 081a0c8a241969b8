"""Time in a simulation: what is to come, and what has happened."""

from __future__ import annotations

from collections.abc import Callable
from heapq import heappop, heappush
from itertools import count
from typing import Any, TypeAlias

from distlib.node import Complete, Invoke
from distlib.runtimes.run import Record
from distlib.runtimes.trace import Kind

__all__ = ["Action", "Entry", "Span", "Timeline"]

Action: TypeAlias = Callable[..., None]


class Span:
    """A stretch of time that can be cut short, such as the life of a node. What belongs to it then never happens."""

    __slots__ = ("is_over",)

    def __init__(self) -> None:
        self.is_over = False


ALWAYS = Span()

Entry: TypeAlias = tuple[float, int, Span, Action, tuple[Any, ...]]
"""What is to come: time in seconds, sequence number, what it belongs to, a function, and its arguments. Sequence
numbers differ, so a comparison goes no further."""


class Timeline:
    """A heap of what is to come, and a list of what has happened.

    The order is total: what was planned first comes first at the same instant.
    """

    __slots__ = ("heap", "history", "next_number", "now", "records", "sent")

    def __init__(self, record: bool) -> None:
        self.now = 0.0
        """True time, in seconds."""
        self.heap: list[Entry] = []
        self.next_number = count().__next__
        self.records: list[Record] | None = [] if record else None
        """Every event, if the run is recorded."""
        self.history: list[tuple[str, Invoke | Complete]] = []
        """What the clients did."""
        self.sent: dict[type, int] = {}
        """How many messages were sent, by class."""

    def at(self, seconds: float, action: Action, *arguments: Any, span: Span = ALWAYS) -> None:
        """Plan that something happens at this time, unless `span` is over by then."""
        heappush(self.heap, (seconds, self.next_number(), span, action, arguments))

    def next(self) -> Entry | None:
        """Take what comes next off the heap, if anything does."""
        while self.heap:
            entry = heappop(self.heap)
            if not entry[2].is_over:
                return entry
        return None

    def record(
        self,
        kind: Kind,
        node: str,
        value: Any = None,
        peer: str | None = None,
        cause: int | None = None,
        note: str = "",
        state: Any = None,
    ) -> int | None:
        """Note an event and return its number; None if the run is not recorded."""
        records = self.records
        if records is None:
            return None
        records.append((self.now, kind, node, value, peer, cause, note, state))
        return len(records) - 1
