"""Check the operations on an object for linearizability, allowing for an unknown initial value."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Hashable, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import chain
from math import inf
from shlex import quote
from typing import Any, Final

from distlib._reading.doubts import Choices
from distlib.judge._files.reading.operations import Record
from distlib.judge._files.reading.words import READS
from distlib.judge._files.recognise import OBJECTS, as_amount, as_operations
from distlib.judge._files.returns import with_conditions, with_returns
from distlib.judge.history import UNSEEN, Operation, show
from distlib.judge.linearizability import Verdict, check_linearizable
from distlib.judge.objects import ANYTHING, Model, by_key, exact, register
from distlib.node import Outcome

UNSTATED: Final = ...
"""The initial value if the user hasn't given one."""
MOST_STARTS: Final = 50
"""How many starts of a counter are tried. If there could be more, the user is asked."""


def check_object(
    records: Sequence[Record], kind: str, initial: Any, budget: int, choices: Choices
) -> tuple[Verdict, list[Operation], str]:
    """Return the verdict, the operations as they were checked, and a description of the initial state."""
    operations = as_operations(records, choices)
    if not any(one.outcome is Outcome.OK and one.result is not UNSEEN for one in operations):
        raise ValueError("no operation completed with a known result and an end, so there is nothing to check")
    if kind == "register":
        operations = with_conditions(records, operations, choices)
    readings = with_returns(records, operations, kind, choices)
    places: defaultdict[tuple[Hashable, ...], list[int]] = defaultdict(list)
    for at, record in enumerate(records):
        places[record.key].append(at)

    def check(initial: Any, key: tuple[Hashable, ...] = ()) -> tuple[Verdict, list[Operation], str]:
        model, start = _model(kind, initial)
        for reading in ([each[at] for at in places[key]] if key else each for each in readings):
            verdict = check_linearizable(reading, by_key(model) if records[0].key else model, budget)
            if verdict.answer == "linearizable":
                break
        return verdict, reading, start

    def passes(initial: Any) -> bool:
        return check(initial)[0].answer == "linearizable"

    def fails(initial: Any, key: tuple[Hashable, ...]) -> bool:
        return bool(check(initial, key)[0].conflict)

    if kind != "register" and initial is ANYTHING:
        initial = UNSTATED
    checked = check(initial)
    if initial is UNSTATED and kind == "register":
        question = _doubt_initial_values(checked[0].witness, records)
        if question and not (passes(None) or passes(0) or choices.allows("initial", "any", question)):
            return check(None)
    elif initial is UNSTATED and (starts := _earlier_contents(records, kind, checked[0], fails)):
        value, line = starts[0]
        is_settled = value is not UNSTATED and passes(value)
        remedy = initial_option([value]) if is_settled else "begin the history with operations that fill each key"
        held = "with some contents" if value is UNSTATED else f"as {show(value)}"
        question = f"line {line}: the {kind} may have started {held} ({remedy}), or not (--initial null)"
        if choices.allows("initial", "any", question):
            return check(value) if is_settled else (Verdict("unknown", checked[0].history), *checked[1:])
    return checked


def _model(kind: str, initial: Any) -> tuple[Model, str]:
    """Return the model of an object that starts with `initial`, and a description of its initial state."""
    if kind == "register":
        is_known = initial not in (UNSTATED, ANYTHING)
        return register(initial if is_known else ANYTHING), show(initial) if is_known else "any value"
    model = OBJECTS[kind]()
    update = {"set": "add", "list": "append", "queue": "enqueue"}.get(kind)
    if update and isinstance(initial, tuple | frozenset):
        step: Any = model.does[update]
        for element in initial:
            model = replace(model, initial=step(model.initial, exact(element))[0])
        return model, show(initial)
    if (kind, type(initial)) in (("counter", int), ("counter", float), ("counter", Decimal), ("text", str)):
        return replace(model, initial=as_amount(initial)), show(initial)
    if initial not in (None, UNSTATED):
        raise ValueError(f"a {kind} can't start as {show(initial)}. Correct --initial, or leave it out")
    return model, {"counter": "0", "lock": "free"}.get(kind, "empty")


def initial_option(values: Sequence[Any]) -> str:
    """Return the option that says that the objects started with these values."""
    if len({*values}) > 1:
        return "--initial any"
    return f"--initial {quote(json.dumps(values[0], default=lambda v: float(v) if isinstance(v, Decimal) else [*v]))}"


def _doubt_initial_values(witness: Sequence[Operation], records: Sequence[Record]) -> str:
    """Return a question if a linearization needs a register to start with a value other than nil or 0."""
    firsts: dict[Hashable, tuple[Operation, Any]] = {}
    for one in witness:
        key = one.asked[1] if records[0].key else None
        if key not in firsts and one.result is not UNSEEN and (one.asked[0] != "compare_and_set" or one.result):
            firsts[key] = one, {"read": one.result, "compare_and_set": one.asked[-2:][0]}.get(one.asked[0])
    guesses = [(one, value) for one, value in firsts.values() if value not in (None, 0, "")]
    if not guesses:
        return ""
    one, value = guesses[0]
    line = next(other.line for other in records if (other.process, other.invoked) == (one.process, one.invoked))
    option = initial_option([first for seer, first in firsts.values() if seer.asked[0] != "write"])
    return (
        f"line {line}: no write can explain how this operation saw {show(value)}. "
        f"That value may have been there from the start ({option}), or not (--initial null)"
    )


def _earlier_contents(
    records: Sequence[Record], kind: str, verdict: Verdict, fails: Callable[[Any, tuple[Hashable, ...]], bool]
) -> list[tuple[Any, int]]:
    """Return a start that may excuse each key that fails without one, and its line. Return none if a key has no excuse.

    `fails` tells whether a key's history has a conflict after a given start. A start is UNSTATED if too many fit.
    """
    if not verdict.conflict:
        return []
    of_key: defaultdict[tuple[Hashable, ...], list[Record]] = defaultdict(list)
    for record in records:
        of_key[record.key].append(record)
    excuses = []
    blamed = (verdict.key,) if records[0].key else ()
    for key in chain([blamed], (key for key in of_key if key != blamed and fails(UNSTATED, key))):
        own = of_key[key]
        starts, line = _counter_starts(own) if kind == "counter" else _collection_starts(own, kind)
        fitting = [UNSTATED] if len(starts) > MOST_STARTS else [start for start in starts if not fails(start, key)]
        if not fitting:
            return []
        excuses.append((fitting[0], line))
    return excuses


def _collection_starts(records: Sequence[Record], kind: str) -> tuple[list[Any], int]:
    """Return what a collection's first read shows if no update precedes it, and that read's line."""
    read = next((one for one in records if one.f in READS and one.outcome is Outcome.OK), None)
    if not read or not read.got or any(one.f not in READS and one.invoked <= (read.completed or 0) for one in records):
        return [], 0
    return [(read.got,) if kind == "queue" else read.got], read.line


def _counter_starts(records: Sequence[Record]) -> tuple[list[Any], int]:
    """Return the starts that fit the first total that was read, or else that an add returned, and that total's line.

    A negative start would excuse any lost add, so it counts only if that total is negative too.
    """
    totals = [one for one in records if one.outcome is Outcome.OK and isinstance(one.got, int | Decimal)]
    reads = [one for one in totals if one.f in READS]
    first = min(reads or totals, key=lambda one: one.completed or inf, default=None)
    if first is None:
        return [], 0
    starts = [first.got] if reads else [first.got - first.asked, first.got]  # An add returns the new total or the old.
    for add in records:
        if add.f in READS or add is first or add.outcome is Outcome.FAIL or add.invoked > (first.completed or inf):
            continue
        is_counted = add.outcome is Outcome.OK and add.completed is not None and add.completed < first.invoked
        before = [start - add.asked for start in starts]
        starts = before if is_counted or len(starts) > MOST_STARTS else [*dict.fromkeys(before + starts)]
    if len(starts) > MOST_STARTS:
        return starts, first.line
    return [start for start in starts if start > 0 or (start and first.got < 0)], first.line
