"""What a run of two groups shows: what clients are told, who crashed, and what came from one group to the other.

The messages between the groups are the student's own. So this looks at who sends them, and not at what they say.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from distlib.project._names import group_of, is_server
from distlib.project.messages import Answer, Request
from distlib.runtimes.trace import Event, Kind, Trace

STILL_TALKS = 10
"""Messages between the groups: whoever sends so many sends again what may be lost."""


class Told(NamedTuple):
    """An answer that a server gives: to whom, about which request, and the event in which it does."""

    event: Event
    client: str
    operation: Any
    text: str

    @property
    def server(self) -> str:
        """Who answers."""
        return self.event.node

    @property
    def key(self) -> str:
        """About which key."""
        key: str = self.operation[1]
        return key


def told(trace: Trace) -> Iterator[Told]:
    """Yield the first answer to each request, and each that says something else."""
    asked = {(str(each.node), each.value.serial): each.value.operation for each in requests(trace)}
    seen = set()
    for event in trace.of(Kind.SEND):
        if isinstance(event.value, Answer):
            one = str(event.peer), event.value.serial, str(event.value.result)
            if one not in seen and one[:2] in asked:
                seen.add(one)
                yield Told(event, one[0], asked[one[:2]], one[2])


def requests(trace: Trace) -> list[Event]:
    """Return every request that a client sends."""
    return [event for event in trace.of(Kind.SEND) if isinstance(event.value, Request)]


def crashed(trace: Trace, first: Event, last: Event, group: str) -> bool:
    """Return whether somebody in a group crashed between two events."""
    crashes = [event.number for event in trace.of(Kind.CRASH) if group_of(event.node) == group]
    return any(first.number < number < last.number for number in crashes)


def is_between(event: Event) -> bool:
    """Return whether a server of one group gets something from the other, or sends it there."""
    peer = str(event.peer)
    return is_server(peer) and is_server(event.node) and group_of(peer) != group_of(event.node)


def came_again(trace: Trace, first: Event, last: Event, group: str) -> bool:
    """Return whether a group got a message of the other, between two events, that it had got before."""
    got = [event for event in trace.of(Kind.DELIVER) if group_of(event.node) == group and is_between(event)]
    return any(
        first.number < event.number < last.number and event.value in [each.value for each in got[:place]]
        for place, event in enumerate(got)
    )
