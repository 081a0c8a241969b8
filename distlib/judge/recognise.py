"""Infer from a history which type of object the clients used, and whether there is one object for each key.

The invocations reveal most of this. For example, a read invoked with [x nil] must be reading the key x.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from math import inf
from typing import Any, Final

from distlib.judge._spellings import twin_keys
from distlib.judge.history import UNSEEN, Operation, show
from distlib.judge.objects import Model, counter, list_append, lock, queue, register, unordered_set
from distlib.judge.reading import Reading, Record, is_transaction
from distlib.judge.transaction import Transaction
from distlib.node import Outcome

NAMES: Final = {
    "r": "read", "get": "read", "w": "write", "put": "write", "set": "write", "cas": "compare_and_set",
    "broadcast": "add", "enq": "enqueue", "deq": "dequeue",
}  # fmt: skip
"""Maps the operation names that test tools use to the names that the models use."""

OBJECTS: Final[dict[str, Callable[[], Model]]] = {
    "register": register,
    "set": unordered_set,
    "counter": counter,
    "list": list_append,
    "text": lambda: list_append(""),
    "queue": queue,
    "lock": lock,
}
ASKED_ONLY: Final = {"read", "dequeue", "acquire", "release"}
"""Operations without arguments."""


def name_of(record: Record) -> str:
    """Return the models' name for a record's operation."""
    return NAMES.get(record.f, record.f)


def _require_values(reading: Reading) -> None:
    """Raise a ValueError if the values weren't found, since all operations would then appear to agree."""
    records = [record for record in reading.records if record.outcome is not Outcome.FAIL]
    needed = [record for record in records if name_of(record) not in ASKED_ONLY]
    is_status = False
    if reading._ignored and "value" not in reading._fields:  # The values may be in a column that was ignored.
        is_constant = len(needed) > 1 and len({record.got for record in records}) == 1
        is_status = is_constant or any(str(record.got).lower() in ("ok", ":ok") for record in needed)
        needed = needed or [record for record in records if name_of(record) in ("read", "dequeue")]
    if needed and (is_status or not any(record._has_value for record in needed)):
        raise ValueError(f"no {needed[0].f} has a value. If that field has another name, pass --column value=NAME")


def is_about_transactions(records: Sequence[Record]) -> bool:
    """Return whether the history consists of transactions."""
    return any(record.f == "txn" or is_transaction(record.asked) for record in records)


@dataclass(frozen=True)
class Subject:
    """The object that the clients used, and their operations on it."""

    kind: str  # one of `OBJECTS`
    records: Sequence[Record]  # the operations, with keys separated from values
    why_keyed: str = ""  # the evidence that there is one object for each key, or "" for a single object


def recognise(records: Sequence[Record], kind: str | None = None, keyed: bool | None = None) -> Subject:
    """Identify the object that the clients used, inferring `kind` and `keyed` unless they are given."""
    keyed, why = _find_keys(records) if keyed is None else (keyed, "as specified")
    records = [_completed(_unwrapped(record) if keyed else record) for record in records]
    kind = kind or _find_kind(records)
    if kind not in OBJECTS:
        raise ValueError(f"`kind` must be one of {', '.join(OBJECTS)} or transactions, got {kind}")
    if kind == "counter":  # EDN distinguishes 1 from 1.0, but as amounts they are the same.
        records = [replace(record, asked=_amount(record.asked), got=_amount(record.got)) for record in records]
    _refuse_strangers(records, kind)
    _refuse_missing_key(records)
    _refuse_two_spellings(records)
    return Subject(kind, records, why if any(record.key for record in records) else "")


def _amount(value: Any) -> Any:
    return float(value) if isinstance(value, float) else value


def _find_keys(records: Sequence[Record]) -> tuple[bool, str]:
    """Infer from the invocations whether values are [key value] pairs, and return that with the evidence."""
    if any(record.key for record in records):
        return False, "the events have a key field"
    known = {_names_key(record): record for record in reversed(records)}  # the first of each
    keyed, single = known.get(True), known.get(False)
    if keyed and single:
        named = f"line {keyed.line} names a key, {keyed.asked}"
        raise ValueError(f"{named}, and line {single.line} does not, {single.asked}")
    if {*known} == {None}:
        asked = f"line {known[None].line}: is {known[None].asked} a key and a value?"
        raise ValueError(f"{asked} Pass --keyed yes or --keyed no")
    return bool(keyed), f"line {keyed.line} has the form [key value]" if keyed else ""


def _names_key(record: Record) -> bool | None:
    """Return whether a record's value is a [key value] pair, or None if that is ambiguous."""
    if not isinstance(record.asked, tuple) or len(record.asked) != 2:
        return False
    if record.asked[1] is None:
        return True
    return isinstance(record.asked[1], tuple) if name_of(record) == "compare_and_set" else None


def _unwrapped(record: Record) -> Record:
    """Return the record with its key separated from its value."""
    if not isinstance(record.asked, tuple) or len(record.asked) != 2:
        raise ValueError(f"line {record.line}: a value must be [key value], got {record.asked}")
    key, asked = record.asked
    got = record.got
    if isinstance(got, tuple) and len(got) == 2:
        if got[0] != key and record.outcome is Outcome.OK:
            raise ValueError(f"{_where(record)}: the response must have the same key as {record.asked}, got {got}")
        got = got[1]
    elif got is not None and name_of(record) == "read" and record.outcome is Outcome.OK:
        raise ValueError(f"{_where(record)}: a response must be [key value], got {got}")
    return replace(record, key=(key,), asked=asked, got=got)


def _completed(record: Record) -> Record:
    """Fill in an argument that appears only in the response."""
    if record.asked is None and record.outcome is Outcome.OK and name_of(record) not in ASKED_ONLY:
        return replace(record, asked=record.got)
    return record


def _where(record: Record) -> str:
    return f"line {record.answer_line or record.line}"


def _find_kind(records: Sequence[Record]) -> str:
    """Infer the type of object from the names and results of the operations."""
    names = {name_of(record) for record in records}
    shown = [record.got for record in records if name_of(record) == "read" and record.got is not None]
    if names & {"enqueue", "dequeue"}:
        return "queue"
    if names & {"acquire", "release"}:
        return "lock"
    if "append" in names:
        return (
            "text"
            if any(isinstance(record.asked, str) for record in records if name_of(record) == "append")
            else "list"
        )
    if names & {"add", "remove"}:
        if not shown:
            raise ValueError("without any reads, this could be a set or a counter: pass --kind set or --kind counter")
        return "set" if isinstance(shown[0], tuple | frozenset) else "counter"
    return "register"


def _refuse_strangers(records: Sequence[Record], kind: str) -> None:
    """Raise a ValueError at the first line with an unsupported operation, a bad argument or an ambiguous response."""
    does: Collection[str] = OBJECTS[kind]().does
    takes, called = {"counter": (int | float, "number"), "text": (str, "text")}.get(kind, (object, "value"))
    for record in records:
        name, asked, got = name_of(record), record.asked, record.got
        if name not in does:
            raise ValueError(f"line {record.line}: a {kind} supports {', '.join(does)}, but not {record.f}")
        if name not in ASKED_ONLY and not isinstance(asked, takes):
            raise ValueError(f"line {record.line}: {record.f} must have a {called}, got {asked}")
        if name == "compare_and_set":
            if not (isinstance(asked, tuple) and len(asked) == 2):
                raise ValueError(f"line {record.line}: a cas must have [old new], got {asked}")
            if record.outcome is Outcome.OK and got not in (None, True, False, asked, "ok", "OK"):
                raise ValueError(f"{_where(record)}: the response to a cas must be true or false, got {got}")
        elif name != "read" and got is False and asked is not False and record.outcome is Outcome.OK:
            told = f"{_where(record)}: the response to {record.f} is false"
            raise ValueError(f"{told}. If that means that it had no effect, its type must be fail")


def _refuse_missing_key(records: Sequence[Record]) -> None:
    """Raise a ValueError at the first operation without a key, if another operation has one."""
    keyed = next((record for record in records if record.key), None)
    keyless = next((record for record in records if not record.key), None)
    if keyed and keyless:
        raise ValueError(f"line {keyless.line}: the key is missing, although line {keyed.line} has one")


def _refuse_two_spellings(records: Sequence[Record]) -> None:
    """Raise a ValueError at a key or result that is read as one type, such as "1", but written only as another."""
    updated = {key for record in records if name_of(record) not in ("read", "dequeue") for key in record.key}
    for number, description in twin_keys((record.line, key) for record in records for key in record.key):
        if (number in updated) != (str(number) in updated):
            raise ValueError(f"{description}: use one type for both")
    written = {repr(record.asked): record.line for record in records if name_of(record) not in ASKED_ONLY}
    for record in records:
        if isinstance(record.got, str) and repr(record.got) not in written and record.got in written:
            number = f"line {written[record.got]} wrote the number {record.got}"
            raise ValueError(f'{_where(record)} has the string "{record.got}", but {number}: use one type for both')
    values = {record.asked for record in records if isinstance(record.asked, str)}
    for record in records:
        if isinstance(record.got, str) and repr(record.got) in written and record.got not in values:
            lines = f"{_where(record)} and line {written[repr(record.got)]}"
            raise ValueError(f"{lines} have {record.got} once as a string and once as a symbol: use one type for both")


def as_operation(record: Record, nil: str, failed_cas: str) -> Operation:
    """Convert a record to an `Operation`, using the given interpretations of nil reads and failed compare-and-swaps."""
    name, outcome, result = name_of(record), record.outcome, None
    arguments: tuple[Any, ...] = () if name in ASKED_ONLY else (record.asked,)
    if name in ("read", "dequeue"):
        result = UNSEEN if record.got is None and nil == "unseen" else record.got
    if name == "compare_and_set":
        # The response may be true, false, 1 or 0. A response that echoes the arguments means success.
        arguments, result = record.asked, outcome is Outcome.OK and record.got != 0
        if outcome is Outcome.FAIL and failed_cas == "compared":
            outcome = Outcome.OK
    result = result if outcome is Outcome.OK else UNSEEN
    return Operation(record.process, (name, *record.key, *arguments), result, record.invoked, record.completed, outcome)


def find_questions(records: Sequence[Record], nil: str | None, failed_cas: str | None) -> list[str]:
    """Describe the ambiguities in a history, each with the options that would resolve it."""
    questions = []
    reads = [record for record in records if name_of(record) in ("read", "dequeue")]
    if nil is None and any(record.outcome is Outcome.OK and record.got is None for record in reads):
        questions.append("whether a read of nil means empty (--nil value) or unknown (--nil unseen)")
    failed = [record for record in records if record.outcome is Outcome.FAIL]
    if failed_cas is None and any(name_of(record) == "compare_and_set" for record in failed):
        says = "found a different value (--failed-cas compared) or reveals nothing (--failed-cas unseen)"
        questions.append(f"whether a failed cas {says}")
    return questions


def as_transaction(record: Record) -> Transaction:
    """Convert a record to a `Transaction`. Its reads are known only if it committed, but its writes always are."""
    done = record.got if record.outcome is Outcome.OK else record.asked
    if done != () and not is_transaction(done):
        raise ValueError(f"{_where(record)}: a transaction must be [[:r key value] …], got {show(done)}")
    operations = [(NAMES.get(did, did), key, value) for did, key, value in map(_step, done)]
    if record.asked and [_request(step) for step in record.asked] != [_request(step) for step in done]:
        raise ValueError(
            f"{_where(record)} does not match the invocation on line {record.line}: {show(record.asked)}, "
            f"got {show(done)}"
        )
    end = inf if record.completed is None else record.completed
    return Transaction(f"line {record.line}", operations, record.process, record.invoked, end, record.outcome)


def _step(step: Any) -> tuple[str, Any, Any]:
    did, key, value = step
    return str(did).removeprefix(":"), key, value


def _request(step: Any) -> tuple[str, Any, Any]:
    """Return a step as it was requested, which for a read means without its result."""
    did, key, value = _step(step)
    return did, key, None if did in ("r", "read") else value
