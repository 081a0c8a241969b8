"""Check the operations on an object for linearizability, allowing for an unknown initial value."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Hashable, Sequence
from dataclasses import replace
from decimal import Decimal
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

    def check(initial: Any) -> tuple[Verdict, list[Operation], str]:
        model, start = _model(kind, initial)
        for reading in readings:
            verdict = check_linearizable(reading, by_key(model) if records[0].key else model, budget)
            if verdict.answer == "linearizable":
                break
        return verdict, reading, start

    def passes(initial: Any) -> bool:
        return check(initial)[0].answer == "linearizable"

    if kind != "register" and initial is ANYTHING:
        initial = UNSTATED
    checked = check(initial)
    if initial is UNSTATED and kind == "register":
        question = _doubt_initial_values(checked[0].witness, records)
        if question and not (passes(None) or passes(0) or choices.allows("initial", "any", question)):
            return check(None)
    elif initial is UNSTATED and checked[0].conflict and (starts := _earlier_contents(records, kind)):
        (value, line), *others = starts.items()
        remedy = "begin the history with operations that fill each key" if others else initial_option([value])
        question = f"line {line}: the {kind} may have started as {show(value)} ({remedy}), or not (--initial null)"
        if choices.allows("initial", "any", question):
            return (Verdict("unknown", checked[0].history), *checked[1:]) if others else check(value)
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


def _earlier_contents(records: Sequence[Record], kind: str) -> dict[Any, int]:
    """Return what first reads show a counter or a collection to have held before the history, with their lines."""
    updates: defaultdict[Hashable, list[Record]] = defaultdict(list)
    first_reads: dict[Hashable, Record] = {}
    for record in records:
        if record.f not in READS:
            updates[record.key].append(record)
        elif record.outcome is Outcome.OK:
            first_reads.setdefault(record.key, record)
    starts = {}
    for key, adds in updates.items() if kind == "counter" else ():  # Without a read, the totals show the start.
        totals = [add.got - add.asked for add in adds if isinstance(add.got, int | Decimal)]
        if key not in first_reads and totals and min(map(abs, totals)) > sum(abs(add.asked) for add in adds):
            starts[min(totals)] = adds[0].line
    for key, read in first_reads.items():
        before: Any = [one for one in updates[key] if one.invoked <= (read.completed or 0)]
        # A total may also be far beyond anything that lost or repeated adds could explain.
        if kind == "counter" and read.got and abs(read.got) > 2 * sum(abs(add.asked) for add in updates[key]):
            starts[read.got - sum(add.asked for add in before if add.outcome is Outcome.OK)] = read.line
        elif read.got and not before:
            starts[(read.got,) if kind == "queue" else read.got] = read.line
    return starts
