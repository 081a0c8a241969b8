"""What never came, in a run that is drawn: of all that was sent, what its target does not hear of later, either."""

from __future__ import annotations

from dataclasses import replace

from distlib.project.messages import Answer, Appended, Vote
from distlib.runtimes.trace import Event, Kind, Trace


def with_lost(trace: Trace) -> Trace:
    """Return a run in which such messages are lost: the last of each kind from one node to another."""
    heard = {(str(event.peer), event.node, type(event.value)): event.number for event in trace.of(Kind.DELIVER)}
    last = max(heard.values(), default=0)
    lost = {}
    for event in trace.of(Kind.SEND):
        way = event.node, str(event.peer), type(event.value)
        if event.peer in trace.names and tells(event.value) and heard.get(way, -1) < event.number < last:
            lost[way] = event.number
    events: list[Event] = []
    places: dict[int | None, int] = {}
    for event in trace:
        places[event.number] = len(events)
        events.append(replace(event, number=len(events), cause=places.get(event.cause)))
        if event.number in lost.values():
            sent = events[-1]
            told = sent.value, sent.node, sent.number, "loss"
            events.append(Event(len(events), sent.time_seconds, Kind.LOSE, str(sent.peer), *told))
    return Trace(tuple(events), trace.names, {places[number]: each for number, each in trace.durations.items()})


def tells(message: object) -> bool:
    """Return whether somebody may miss a message: a heartbeat or a request comes again."""
    return isinstance(message, Answer | Appended | Vote) or bool(getattr(message, "entries", ()))
