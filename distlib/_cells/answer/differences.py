"""Find the steps of a run at which a reader's edit made a difference, and extend a run that has none.

Handlers are pure, so we can give each step's node and input to the reader's code and to the book's, and compare.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, redirect_stdout, suppress
from io import StringIO
from itertools import islice
from random import Random
from typing import Any, NamedTuple, TypeAlias

from distlib.node import Save, SetTimer
from distlib.runtimes._effects import RESULT_HANDLERS
from distlib.runtimes.choices import choices_of
from distlib.runtimes.manual_run import Play
from distlib.runtimes.trace import Event, Kind, Trace

BooksCode: TypeAlias = Callable[[], AbstractContextManager[Any]]
"""Suspends the reader's edits within a `with` block."""
MOST_INPUTS = 5_000
FURTHER_STEPS = 20


class Difference(NamedTuple):
    """An input, the node that got it, and the steps that the reader's code and the book's return."""

    event: Event
    before: Any
    yours: Any
    books: Any

    @property
    def kind(self) -> tuple[Any, ...]:
        """What differences that would be told in much the same words have in common."""
        effects = (tuple(map(type, step[1])) for step in (self.yours, self.books))
        return type(self.before), self.event.kind, type(self.event.value), *effects


def attempt(function: Callable[..., Any], *arguments: Any) -> Any:
    """Call the reader's or the chapter's code, and return None if it raises an error. An edit can cause any error."""
    with suppress(Exception):
        return function(*arguments)
    return None


def differences(trace: Trace, asked: Mapping[str, Any], books_code: BooksCode) -> list[Difference]:
    """Return the inputs that the two versions handle differently. `asked` holds the arguments that led to the run."""
    inputs = [*islice(_inputs(trace, asked), MOST_INPUTS)]
    with redirect_stdout(StringIO()):
        # One version needn't work in a state that only the other can reach.
        yours = [attempt(_handle, *each) for each in inputs]
        with books_code():
            books = [attempt(_handle, *each) for each in inputs]
    every = [Difference(*given, *steps) for given, *steps in zip(inputs, yours, books, strict=True)]
    found = [one for one in every if one.yours and one.books and one.yours != one.books]
    if trace._counts_steps:  # Such a run ignores how long a timer takes.
        found = [one for one in found if _untimed(one.yours) != _untimed(one.books)]
    return [one for one in found if not is_about_saving(one) or losing_crash(trace, one)] or found


def is_cut_short(trace: Trace) -> bool:
    """Return whether a run has more inputs than `differences` compares."""
    return sum(event.state is not None for event in trace) > MOST_INPUTS


def prints(trace: Trace, asked: Mapping[str, Any]) -> Iterator[tuple[Event, str]]:
    """Yield each input of a run whose handler prints something, with that text."""
    for event, node in _inputs(trace, asked):
        with redirect_stdout(StringIO()) as printed:
            attempt(_handle, event, node)
        if text := printed.getvalue().rstrip():
            yield event, text


def is_about_saving(one: Difference) -> bool:
    """Return whether the two versions differ only in what they save, or in when they save it."""
    yours, books = ([each for each in step[1] if not isinstance(each, Save)] for step in (one.yours, one.books))
    return bool(one.yours[0] == one.books[0] and yours == books)


def losing_crash(trace: Trace, one: Difference) -> Event | None:
    """Return the next crash of a node, unless its disk then holds what the book's code saves here, or a later save."""
    yours, books = ([each for each in step[1] if isinstance(each, Save)] for step in (one.yours, one.books))
    first_cause = one.event.number if yours == books else one.event.number + 1
    for event in trace.of(Kind.SAVE, Kind.CRASH, node=one.event.node):
        if event.kind is Kind.CRASH and event.number > one.event.number:
            return event
        if event.cause is not None and event.cause >= first_cause and event.note != "unforced":
            break
    return None


def continued(trace: Trace, asked: Mapping[str, Any], seed: int = 0) -> Trace:
    """Take as many of a run's steps as the reader's code allows, and then some more without faults."""
    boots, chosen = choices_of(trace)
    play, random = Play(asked["nodes"], start=asked.get("start", {}), boots=boots), Random(seed)
    for choice in chosen:
        play.take(choice)
    for _ in range(FURTHER_STEPS):
        choices = play.choices()
        arrivals = [each for each in choices if each.event is Kind.DELIVER]
        others = (Kind.TIMER, Kind.START) if asked.get("repair") else (Kind.TIMER,)
        if possible := arrivals or [each for each in choices if each.event in others]:
            play.take(random.choice(possible))
    return play.trace


def _inputs(trace: Trace, asked: Mapping[str, Any]) -> Iterator[tuple[Event, Any]]:
    """Yield each input with the node that got it, but not the boot of a node that the search started in mid-run."""
    latest: dict[str, Any] = {}
    for event in (each for each in trace if each.state is not None):
        if event.kind is not Kind.START:
            yield event, latest[event.node]
        elif event.node in latest or event.node not in asked.get("start", ()):
            yield event, asked["nodes"].get(event.node)
        latest[event.node] = event.state


def _handle(event: Event, node: Any) -> Any:
    if event.kind is Kind.DELIVER:
        after, effects = node.on_message(event.peer, event.value)
    elif event.kind in RESULT_HANDLERS:
        after, effects = getattr(node, RESULT_HANDLERS[event.kind])(*event.value)
    else:
        after, effects = (node.on_start if event.kind is Kind.START else node.on_timer)(event.value)
    return after, tuple(effects)


def _untimed(step: Any) -> Any:
    return step[0], [SetTimer(each.name, 0) if isinstance(each, SetTimer) else each for each in step[1]]
