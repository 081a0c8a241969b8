"""Say what the reader's code and the book's do with one input. Each sentence is translated separately."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any

from distlib._cells.answer.differences import Difference, is_about_saving, losing_crash
from distlib.figures._spacetime_marks import time_unit
from distlib.figures.wording import words
from distlib.node import (
    CancelTimer,
    Choose,
    Complete,
    Invoke,
    Message,
    Outcome,
    ReadClock,
    Save,
    Send,
    SetTimer,
    spaced,
)
from distlib.node import words as timer_words
from distlib.runtimes.trace import Event, Kind, Trace
from distlib.runtimes.validation import join

LONGEST = 44  # characters in a value
MOST_FIELDS, MOST_DEEDS, FEWEST_REPEATS = 2, 4, 10
ABSENT = object()


def introduced(trace: Trace, event: Event) -> str:
    """Return a sentence that says when a node gets an input, and which."""
    return f"{when(trace, event)}, {_input(event)}."


def when(trace: Trace, event: Event) -> str:
    """Return the step or the time of an event, as a diagram's axis shows it."""
    if not event.time_seconds:
        return "At the start"
    unit, per_second = time_unit(trace)
    time = f"step {event.time_seconds:.0f}" if trace._counts_steps else f"{event.time_seconds * per_second:.5g} {unit}"
    return f"At {time}"


def told(trace: Trace, one: Difference) -> Iterator[str]:
    """Yield a sentence about the input, one about each version, and one about a crash that makes a save matter."""
    yield introduced(trace, one.event)
    if one.event.kind is Kind.DELIVER and any(
        (each.kind, each.cause) == (Kind.DELIVER, one.event.cause) for each in trace[: one.event.number]
    ):
        yield "This message is a duplicate."
    yours, books = _deeds(one.before, one.yours, one.books), _deeds(one.before, one.books, one.yours)
    if not yours and not books:
        yours, books = _in_order(one.yours[1]), _in_order(one.books[1])
    nothing = (one.before, ())
    if one.yours == nothing or not yours:
        yield f"The book's code {', then '.join(books)}."
        yield "Your code does nothing." if one.yours == nothing else "Your code doesn't."
    else:
        yield f"Your code {', then '.join(yours)}."
        if one.books == nothing:
            yield "The book's code does nothing."
        else:
            yield f"The book's code {', then '.join(books)}." if books else "The book's code doesn't."
    if is_about_saving(one) and (crash := losing_crash(trace, one)):
        if crash.time_seconds == one.event.time_seconds:
            yield f"Partway through this step, {crash.node} crashes."
        else:
            yield f"{when(trace, crash)}, {crash.node} crashes and loses what it hasn't saved."


def repetition(trace: Trace) -> Iterator[str]:
    """Yield a sentence if most of a run's deliveries are of one message, which its sender keeps sending."""
    arrivals = Counter((each.peer, each.node, each.value) for each in trace.of(Kind.DELIVER))
    for (source, target, message), count in arrivals.most_common(1):
        sends = sum((each.peer, each.value) == (target, message) for each in trace.of(Kind.SEND, node=source))
        if min(count, sends) > max(FEWEST_REPEATS, arrivals.total() / 2):
            yield f"{source} sends {_message(message)} to {'itself' if source == target else target} again and again."


def _input(event: Event) -> str:
    match event.kind:
        case Kind.DELIVER:
            return f"{event.node} receives {_message(event.value)} from {event.peer}"
        case Kind.TIMER:
            return f"{event.node}'s timer “{timer_words(event.value)}” fires"
        case Kind.START:
            return f"{event.node} restarts" if event.time_seconds else f"{event.node} boots"
    return f"{event.node} reads its clock" if event.kind is Kind.CLOCK else f"{event.node} makes a random choice"


def _deeds(before: Any, own: Any, other: Any) -> list[str]:
    """Return what one version does, and the other doesn't."""
    every = [*_changes("", before, own[0], other[0])]
    changes = [each for each in every if not each.startswith("leaves")]
    if any(isinstance(each, ReadClock | Choose) for each in own[1]):
        every = changes  # The step isn't over, and the next handler may set what this one leaves.
    effects = [each for each in own[1] if each not in other[1]]
    if own[0] != other[0] and any(isinstance(each, Save) for each in other[1]):
        effects = [each for each in effects if not isinstance(each, Save)]  # The fields say how the saves differ.
    deeds = [*dict.fromkeys(_effect(each, effects, other[1]) for each in effects)]
    if not changes and (deeds or all(each in own[1] for each in other[1] if isinstance(each, Send))):
        changes = every[:1]  # Otherwise "doesn't" says more, because it covers the other version's messages too.
    return [*changes[:MOST_FIELDS], *deeds][:MOST_DEEDS]


def _in_order(effects: Any) -> list[str]:
    return [*dict.fromkeys(_effect(each, effects, ()) for each in effects)][:MOST_DEEDS]


def _changes(path: str, old: Any, new: Any, other: Any) -> Iterator[str]:
    """Say what becomes of each part of a value that the other version treats differently."""
    if new == other:
        return
    is_long = not (path and _value(new) and _value(other)) or _value(new) == _value(other)
    if is_long and type(new) is type(other) and (is_dataclass(new) or hasattr(new, "_fields")):
        for name in [each.name for each in fields(new)] if is_dataclass(new) else new._fields:
            yield from _changes(f"{path}.{name}".lstrip("."), *(getattr(each, name, ...) for each in (old, new, other)))
    elif all(isinstance(each, Mapping) for each in (old, new, other)):
        for key in {**new, **other}:
            yield from _changes(f"{path}[{words(key)}]", *(each.get(key, ABSENT) for each in (old, new, other)))
    elif is_long and type(old) is type(new) is type(other) is tuple and len(new) == len(other):
        yield from _changes(path, *(dict(enumerate(each)) for each in (old, new, other)))
    elif not path:  # One version has replaced the node by one of another class.
        yield from [] if type(new) is type(old) else [f"turns the node into `{type(new).__name__}`"]
    elif new is ABSENT:
        yield f"leaves `{path}` unset" if old is ABSENT else f"removes `{path}`"
    elif new == old:
        yield f"leaves `{path}` as `{_apart(old, other)}`" if _value(old) else f"leaves `{path}` unchanged"
    elif _value(new):
        yield f"sets `{path}` to `{_apart(new, other)}`"
    elif isinstance(new, tuple | frozenset) and type(old) is type(new) and len(new) != len(old):
        yield f"changes the length of `{path}` from {len(old)} to {len(new)}"
    else:
        yield f"changes `{path}`"


def _effect(effect: Any, own: Any, others: Any) -> str:
    """Describe an effect, with whatever distinguishes it from the other version's effect of the same kind."""
    rival = next((each for each in others if type(each) is type(effect) and each not in own), None)
    match effect:
        case Send(target, message):
            targets = [each.target for each in own if isinstance(each, Send) and each.message == message]
            alike = (each.message for each in others if isinstance(each, Send) and each.target == target)
            unlike = next((each for each in alike if type(each) is type(message)), None)
            return f"sends {_message(message, unlike)} to {join(dict.fromkeys(targets))}"
        case Save(value, forced):
            if not forced:
                return "saves without flushing"
            if rival and _value(value):
                return f"saves `{_apart(value, rival.value)}` to disk"
            part = (
                re.fullmatch("sets (`.+`) to (.+)", next(_changes("", ..., value, rival.value), "")) if rival else None
            )
            return f"saves {part[1]} as {part[2]}" if part else "saves to disk"
        case SetTimer(name):
            is_rival = isinstance(rival, SetTimer) and rival.name == name and rival != effect
            duration = f" for {effect.range_seconds[1]:.3g} s" if is_rival else ""
            return f"sets the timer “{timer_words(name)}”{duration}"
        case CancelTimer(name):
            return f"cancels the timer “{timer_words(name)}”"
        case Invoke(operation):
            return f"begins the operation “{timer_words(operation)}”"
        case Complete(result, Outcome.OK) if result is not None or getattr(rival, "result", None) is not None:
            return f"completes its operation with the result `{_apart(result, getattr(rival, 'result', result))}`"
        case Complete(_, outcome):
            return f"ends its operation as “{outcome.value}”"
    return "reads its clock" if isinstance(effect, ReadClock) else "makes a random choice"


def _message(message: Any, unlike: Any = None) -> str:
    """Return a message's name with its short fields, or with those in which it differs from the message `unlike`."""
    if not isinstance(message, Message):
        return f"“{_value(message) or spaced(type(message).__name__)}”"
    parts = {each.name: getattr(message, each.name) for each in fields(message)}  # type: ignore[arg-type]
    if unlike is not None and unlike != message:
        shown = [
            f"{name}={_apart(part, its)}" for name, part in parts.items() if part != (its := getattr(unlike, name))
        ]
    else:
        shown = [f"{name}={_value(part)}" for name, part in parts.items() if _value(part)]
    details = f" `({', '.join(shown[:MOST_DEEDS])})`" if shown else ""
    return f"“{spaced(type(message).__name__)}”{details}"


def _apart(value: Any, other: Any) -> str:
    """Return a value, in a form that doesn't look like the `other` one unless they are equal."""
    if value == other or _value(value) != _value(other):
        return _value(value) or "…"
    return repr(value) if len(repr(value)) <= LONGEST and repr(value) != repr(other) else "…"


def _value(value: Any) -> str:
    """Return a value as a reader would write it, or nothing if it has no short form."""
    kind: Any = type(value)
    match value:
        case bool() | None:
            text = str(value)
        case str():
            text = value or '""'
        case int() | float() | Enum():
            text = words(value)
        case _ if kind.__str__ is not object.__str__ and not isinstance(value, Mapping | Message):
            text = str(value)
        case tuple() | list():
            text = f"({', '.join(_value(each) or LONGEST * '…' for each in value)}{',' * (len(value) == 1)})"
        case frozenset():
            text = f"{{{', '.join(sorted(_value(each) or LONGEST * '…' for each in value))}}}"
        case _:
            text = words(value)
    if "\n" in text:
        text = ", ".join(f"“{line}”" for line in text.split("\n"))
    return text if len(text) <= LONGEST else ""
