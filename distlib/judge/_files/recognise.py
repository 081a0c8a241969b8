"""Infer from a history which type of object the clients used, and whether there is one object for each key.

The invocations reveal most of this. For example, a read invoked with [x nil] must be reading the key x.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from decimal import Decimal
from math import inf
from shlex import quote
from typing import Any, Final

from distlib._reading.doubts import Choices
from distlib.judge._files.reading.operations import Record
from distlib.judge._files.reading.values import Numeral, as_number, atoms, is_nested
from distlib.judge._files.reading.words import ASKED_ONLY, NAMES, READS, is_transaction, requested_steps, word
from distlib.judge.history import UNSEEN, Operation, show
from distlib.judge.objects import Model, counter, is_pair, list_append, lock, queue, register, unordered_set
from distlib.judge.transaction import Transaction
from distlib.node import Outcome

OBJECTS: Final[dict[str, Callable[[], Model]]] = {
    "register": register,
    "set": unordered_set,
    "counter": counter,
    "list": list_append,
    "text": lambda: list_append(""),
    "queue": queue,
    "lock": lock,
}


def separate_keys(records: Sequence[Record], choices: Choices) -> str:
    """Split any [key value] pairs, and return the evidence that there is one object for each key, or else ""."""
    if keyed := next((record for record in records if record.key), None):
        if keyless := next((record for record in records if not record.key), None):
            raise ValueError(f"line {keyless.line}: the key is missing, although line {keyed.line} has one")
        if not choices.given.get("keyed"):
            return "the events have a key field"
    known = {_names_key(record): record for record in reversed(records)}  # the first of each
    if "keyed" in choices.given or {*known} == {None}:
        first = records[0]
        question = f"line {first.line}: {show(first.asked)} may be a key and a value (--keyed yes) or not (--keyed no)"
        why = "its values are pairs" * choices.pick("keyed", (False, True), question)
    elif True in known and False in known:
        pair, single = known[True], known[False]
        raise ValueError(f"line {pair.line} names a key, {pair.asked}, and line {single.line} does not, {single.asked}")
    else:
        why = f"line {known[True].line} has the form [key value]" if True in known else ""
    for record in records if why else ():
        _unwrap(record)
    return str(why)


def _names_key(record: Record) -> bool | None:
    """Return whether a record's value is a [key value] pair, or None if that is ambiguous."""
    if not is_pair(record.asked):
        return False
    if record.f == "compare_and_set":
        return isinstance(record.asked[1], tuple)
    return True if record.asked[1] is None else None


def _unwrap(record: Record) -> None:
    if not is_pair(record.asked):
        raise ValueError(f"line {record.line}: a value must be [key value], got {record.asked}")
    where, got = f"line {record.answer_line}", record.got
    if is_pair(got):
        if got[0] != record.asked[0] and record.outcome is Outcome.OK:
            raise ValueError(f"{where}: the response must have the same key as {record.asked}, got {got}")
        record.got = got[1]
    elif got is not None and record.f == "read" and record.outcome is Outcome.OK:
        raise ValueError(f"{where}: a response must be [key value], got {got}")
    record.key, record.asked = record.asked[:1], record.asked[1]


def find_kind(records: Sequence[Record], choices: Choices) -> str:
    """Infer the type of object from the names and results of the operations."""
    names = {record.f for record in records}
    shown = next((record.got for record in records if record.f == "read" and record.got is not None), None)
    is_collection = isinstance(shown, tuple | frozenset)
    if names & {"enqueue", "dequeue"}:
        return "queue"
    if names & {"acquire", "release"}:
        return "lock"
    if "append" in names:
        has_words = any(isinstance(record.asked, str) for record in records if record.f == "append")
        return "text" if has_words and not is_collection else "list"
    adds = [record for record in records if record.f == "add"]
    if adds and shown is None and all(isinstance(add.asked, int | float) for add in adds):
        if any(type(add.got) in (int, float) and add.got not in (0, 1, add.asked) for add in adds):
            return "counter"
        question = f"line {adds[0].line}: this may be a set (--kind set) or a counter (--kind counter)"
        return str(choices.pick("kind", ("set", "counter"), question))
    if names & {"add", "increment"}:
        return "counter" if "increment" in names or isinstance(shown, int | float | Numeral) else "set"
    return "register"


def fit_arguments(records: Sequence[Record], kind: str, sources: Mapping[str, str]) -> None:
    """Bring the operations into the model's form, or raise a ValueError for each kind of operation that doesn't fit."""
    does, problems = OBJECTS[kind]().does, dict[str, str]()
    is_shared = "result" not in sources and "+" not in sources.get("value", "")  # by arguments and results
    amounts = {record.asked for record in records if record.f == "increment" and is_shared}
    pieces = "".join(str(record.asked) for record in records if kind == "text" and record.f != "read")
    has_values = any("value" in one.call or one.got is not None for one in records if one.f not in ASKED_ONLY)
    for record in records:
        f, is_done = record.f, record.outcome is Outcome.OK
        if f == "remove" and kind == "register":
            record.f, record.asked = "write", None
        elif f == "increment":
            record.f, record.asked = "add", 1 if record.asked is None else record.asked
        elif record.asked is None and is_done and f not in ASKED_ONLY:  # The argument appears only in the response.
            record.asked = record.got
        if f == "compare_and_set" and not is_pair(record.asked) and record.expected is not UNSEEN:
            record.asked = record.expected, record.asked
        if kind == "counter":
            record.asked, record.got = as_amount(record.asked), as_amount(record.got)
        if record.f not in does:
            problem = f"a {kind} supports {', '.join(does)}, but not {f}. Pass --meaning {f}=NAME, or {f}=skip"
        elif f == "increment" and len(amounts) > 1 and record.is_span:
            name = word(record.call["f"])
            problem = f"the value of {name} may be an amount (--meaning {name}=add) or a total (--column result=NAME)"
        elif not has_values and f == record.f and f not in ASKED_ONLY and record.outcome is not Outcome.FAIL:
            problem = f"no {f} has a value. If that field has another name, pass --column value=NAME"
        else:
            problem = _misfit(record, kind, pieces)
        if problem:
            problems.setdefault(f, f"line {record.line}: {problem}")
    if problems:
        raise ValueError("\n".join(problems.values()))


def as_amount(value: Any) -> Any:
    """Convert a float to a Decimal, rounded so that 0.1 + 0.2 equals both 0.3 and 0.30000000000000004."""
    return Decimal(f"{float(value):.14g}") if type(value) is not int and as_number(value) is not None else value


def refuse_unread_values(records: Sequence[Record], columns: Mapping[str, str]) -> None:
    """Raise a ValueError if a violation may be due to a value that is missing, or is nested in the wrong way."""
    updates = [record for record in records if record.f not in ASKED_ONLY and record.outcome is not Outcome.FAIL]
    for update in updates:
        if update.asked is None and "value" not in update.call and NAMES.get(word(update.call["f"])) != "remove":
            raise ValueError(f"line {update.line}: the {update.f} has no value. Fill it in, or write null for nil")
    writes = [update.asked for update in updates if update.f in ("write", "enqueue") and update.asked is not None]
    reads = [record for record in records if record.f in READS and record.got is not None]
    results = [read.got for read in reads]
    if {*map(is_nested, writes)}.isdisjoint(map(is_nested, results)) and {*atoms(writes)} & {*atoms(results)}:
        field, nested = ("value", writes[0]) if is_nested(writes[0]) else ("result", results[0])
        parts = nested if isinstance(nested, dict) else range(len(nested))
        options = (f"--column {quote(f'{field}={columns.get(field, field)}.{part}')}" for part in parts)
        raise ValueError(
            f"line {reads[0].answer_line}: reads return values like {show(results[0])}, but writes have values like "
            f"{show(writes[0])}. Select a part with {' or '.join(options)}, and any key likewise"
        )


def _misfit(record: Record, kind: str, pieces: str) -> str:
    """Say what is wrong with an operation's argument or result, if anything."""
    asked, got = record.asked, record.got if record.outcome is Outcome.OK else None
    if record.f == "read":
        if kind in ("set", "list") and not isinstance(got, tuple | frozenset | None):
            return f"a read of a {kind} must return a list such as [1, 2], got {got!r}"
        if kind == "counter" and not isinstance(got, int | Decimal | None):
            return f"a read of a counter must return a number, got {got!r}"
        if kind == "text" and any(mark in str(got or "") and mark not in pieces for mark in ",;|"):
            return f'the read returns {got!r}. If that is a list, write it like ["a", "b"]'
    elif record.f == "compare_and_set":
        if not is_pair(asked):
            return f"a cas must have [old new], got {asked}. If old has a column, pass --column expected=NAME"
        if got not in (None, True, False, asked) and (got != asked[1] or "result" in record.answer):
            return f"the response to a cas must be true or false, got {got}"
    elif (kind == "text" and not isinstance(asked, str)) or (kind == "counter" and type(asked) not in (int, Decimal)):
        return f"{record.f} must have a {'text' if kind == 'text' else 'number'}, got {asked}"
    return ""


def as_operations(records: Sequence[Record], choices: Choices) -> list[Operation]:
    """Convert the records to `Operation` objects."""
    has_deletes = any(NAMES.get(word(record.call.get("f"))) == "remove" for record in records)
    operations = []
    for record in records:
        outcome, result = record.outcome, None
        arguments: tuple[Any, ...] = () if record.f in ASKED_ONLY else (record.asked,)
        if record.f in READS:
            result = record.got
            # Jepsen writes nil for a result that it didn't get. In other logs, only a missing value can mean that.
            is_explicit = "result" in record.answer or ("value" in record.answer and record.is_span)
            if (
                result is None
                and outcome is Outcome.OK
                and (choices.given.get("nil") or not (is_explicit or has_deletes))
            ):
                read = "a read of nil" if "value" in record.answer else "a read without a value or a result"
                question = f"line {record.answer_line}: {read} may mean empty (--nil value) or unknown (--nil unseen)"
                result = UNSEEN if choices.allows("nil", "unseen", question) else None
        if record.f == "compare_and_set":
            # The response may be true, false, 1 or 0. A response that echoes the arguments means success.
            is_echo = "result" not in record.answer and record.got is not False
            arguments, result = record.asked, outcome is Outcome.OK and (is_echo or record.got != 0)
            question = (
                f"line {record.answer_line}: a failed cas may have found a different value (--failed-cas compared), "
                "or reveal nothing (--failed-cas unseen)"
            )
            if outcome is Outcome.FAIL and not choices.allows("failed_cas", "unseen", question):
                outcome = Outcome.OK
        asked, result = (record.f, *record.key, *arguments), result if outcome is Outcome.OK else UNSEEN
        operations.append(Operation(record.process, asked, result, record.invoked, record.completed, outcome))
    return operations


def as_transaction(record: Record) -> Transaction:
    """Convert a record to a `Transaction`. Its reads are known only if it committed, but its writes always are."""
    done = record.got if record.outcome is Outcome.OK else record.asked
    if done is None and is_transaction(record.answer.get("value")):  # The result was only a status.
        done = record.asked if record.is_span else record.answer["value"]
    if done != () and not is_transaction(done):
        raise ValueError(f"line {record.answer_line}: a transaction must be [[:r key value] …], got {show(done)}")
    if record.asked and requested_steps(record.asked) != requested_steps(done):
        raise ValueError(
            f"line {record.answer_line} does not match the invocation on line {record.line}: {show(record.asked)}, "
            f"got {show(done)}"
        )
    operations = [(NAMES[word(did)], key, value) for did, key, value in done]
    end = inf if record.completed is None else record.completed
    return Transaction(f"line {record.line}", operations, record.process, record.invoked, end, record.outcome)
