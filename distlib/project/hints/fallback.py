"""What a run shows where no rule says why: who was told what, what is missing, and where to look for it."""

from __future__ import annotations

from typing import Any

from distlib.project.messages import Answer, AppendEntries, Entry, promise
from distlib.runtimes.trace import Event, Kind, Trace


def in_short(trace: Trace) -> str:
    """Return what is wrong with a run, and where to look."""
    if not (told := trace.of(Kind.COMPLETE)):
        return two_promises(trace)
    last = told[-1]
    asked = trace[last.cause or 0]
    text = str(last.value[0])
    value = " ".join(asked.value)
    asks = f"{last.node} asks for “{value}” and is told “{text}”."
    before = [event for event in told if event.number < asked.number and {*str(event.value[0])} - {*text}]
    if not before:
        return (
            f"{asks} That does not fit to what others are told. All servers must do the same requests in the same "
            "order, that of the log. Compare the answers in the run: where do they part?"
        )
    letter = min({*str(before[-1].value[0])} - {*text})
    what = f"{asks} But {before[-1].node} had been told “{before[-1].value[0]}” before: “{letter}” is lost."
    return where_to_look(trace, last, letter, what)


def two_promises(trace: Trace) -> str:
    """Return who has voted twice in a term, or which two lead it."""
    seen: dict[Any, str] = {}
    for event in trace.of(Kind.SEND):
        key, chosen = promise(event.node, str(event.peer), event.value) or ((), "")
        if key and seen.setdefault(key, chosen) != chosen:
            _, term, who = key
            if who == "leader":
                return f"{seen[key]} and {chosen} both lead term {term}. Whose votes does each of them count?"
            return f"{who} votes for {seen[key]} and for {chosen}, both in term {term}. What does it know of the first?"
    return "Two servers lead the same term. Whose votes does each of them count?"


def where_to_look(trace: Trace, last: Event, letter: str, what: str) -> str:
    """Return what is wrong, and what became of the request to append a letter."""
    answers = [event for event in trace.of(Kind.DELIVER, node=last.node) if isinstance(event.value, Answer)]
    who = str(answers[-1].peer)
    told = [event for event in trace.of(Kind.SEND) if isinstance(event.value, AppendEntries)]
    has = [(event, entry) for event in told for entry in event.value.entries if letter in entry.request.operation[2:]]
    if not has:
        return f"{what} No server has told another of it. Did a majority have it in the log when {who} answered?"
    entry: Entry = has[0][1]
    got = {event.number for event, one in has if one == entry}
    heard = [event for event in trace.of(Kind.DELIVER) if event.cause in got]
    holders = {event.node for event, one in has if one == entry} | {event.node for event in heard}
    names = ", ".join(sorted(holders))
    if who not in holders:
        return (
            f"{what} It was {entry!r} in the log of {names}. {who} never got it, and leads. Who has voted for {who}, "
            f"and who has confirmed {entry!r} before it was answered?"
        )
    since = min(event.number for event in (*heard, *(each for each, _ in has)) if event.node == who)
    if any(event.number > since for event in trace.of(Kind.CRASH, node=who)):
        return (
            f"{what} It was {entry!r} in the log of {who}, which has crashed since. Do all things that `on_start` "
            "takes up belong to the same moment: the log, how far it is done, and what came of it?"
        )
    return f"{what} It was {entry!r} in the log of {who}. Follow it from there: is it replaced, left out, or forgotten?"
