"""Recognise in a file what the clients used: which object, how many of them, and what each operation did to it.

What was asked before there was an answer says most of it: who asks for [x nil] reads one of many objects.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from math import inf
from typing import Any, Final

from distlib.judge.history import UNSEEN, Operation, show
from distlib.judge.objects import Model, counter, list_append, lock, queue, register, unordered_set
from distlib.judge.reading import Record, is_transaction
from distlib.judge.transaction import Transaction
from distlib.node import Outcome

NAMES: Final = {
    "r": "read", "get": "read", "w": "write", "put": "write", "set": "write", "cas": "compare_and_set",
    "broadcast": "add", "enq": "enqueue", "deq": "dequeue",
}  # fmt: skip
"""What tests call otherwise than the models do."""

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
    """Return what the models call an operation."""
    return NAMES.get(record.f, record.f)


def is_about_transactions(records: Sequence[Record]) -> bool:
    """Say whether clients did several things at once."""
    return any(record.f == "txn" or is_transaction(record.asked) for record in records)


@dataclass(frozen=True)
class Subject:
    """What the clients used."""

    kind: str  # one of `OBJECTS`
    records: Sequence[Record]  # what was done to it, with keys apart from values
    why_keyed: str = ""  # if there are many such objects, how that is known


def recognise(records: Sequence[Record], kind: str | None = None, keyed: bool | None = None) -> Subject:
    """Return what the clients used, as far as it is not said: its `kind`, and whether values are [key value]."""
    keyed, why = _find_keys(records) if keyed is None else (keyed, "as you say")
    records = [_completed(_unwrapped(record) if keyed else record) for record in records]
    kind = kind or _find_kind(records)
    if kind not in OBJECTS:
        raise ValueError(f"`kind` must be one of {', '.join(OBJECTS)} or transactions, got {kind}")
    _refuse_strangers(records, kind)
    _refuse_two_spellings(records)
    return Subject(kind, records, why if any(record.key for record in records) else "")


def _find_keys(records: Sequence[Record]) -> tuple[bool, str]:
    """Say whether values are [key value], and how that is known: by what was asked before there was an answer."""
    if any(record.key for record in records):
        return False, "a field names it"
    known = {_names_key(record): record for record in reversed(records)}  # the first of each
    keyed, single = known.get(True), known.get(False)
    if keyed and single:
        named = f"line {keyed.line} names a key, {keyed.asked}"
        raise ValueError(f"{named}, and line {single.line} does not, {single.asked}")
    if {*known} == {None}:
        asked = f"line {known[None].line}: is {known[None].asked} a key and a value?"
        raise ValueError(f"{asked} Say --keyed yes, or --keyed no")
    return bool(keyed), f"line {keyed.line} asks for [key value]" if keyed else ""


def _names_key(record: Record) -> bool | None:
    """Say whether a value is [key value], or None if that may be."""
    if not isinstance(record.asked, tuple) or len(record.asked) != 2:
        return False
    if record.asked[1] is None:
        return True
    return isinstance(record.asked[1], tuple) if name_of(record) == "compare_and_set" else None


def _unwrapped(record: Record) -> Record:
    """Return the operation with its key apart."""
    if not isinstance(record.asked, tuple) or len(record.asked) != 2:
        raise ValueError(f"line {record.line}: a value must be [key value], got {record.asked}")
    key, asked = record.asked
    got = record.got
    if isinstance(got, tuple) and len(got) == 2:
        if got[0] != key and record.outcome is Outcome.OK:
            raise ValueError(f"{_where(record)}: the answer must be to what was asked, {record.asked}, got {got}")
        got = got[1]
    elif got is not None and name_of(record) == "read" and record.outcome is Outcome.OK:
        raise ValueError(f"{_where(record)}: an answer must be [key value], got {got}")
    return replace(record, key=(key,), asked=asked, got=got)


def _completed(record: Record) -> Record:
    """Return the operation with its argument, where only the answer tells it."""
    if record.asked is None and record.outcome is Outcome.OK and name_of(record) not in ASKED_ONLY:
        return replace(record, asked=record.got)
    return record


def _where(record: Record) -> str:
    return f"line {record.answer_line or record.line}"


def _find_kind(records: Sequence[Record]) -> str:
    """Return the kind of object that does all this."""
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
            raise ValueError("nobody read anything: say --kind set, or --kind counter")
        return "set" if isinstance(shown[0], tuple | frozenset) else "counter"
    return "register"


def _refuse_strangers(records: Sequence[Record], kind: str) -> None:
    """Name the first line that asks for what the object does not do, or has an answer that can be read in two ways."""
    does: Collection[str] = OBJECTS[kind]().does
    takes, called = {"counter": (int | float, "number"), "text": (str, "text")}.get(kind, (object, "value"))
    for record in records:
        name, asked, got = name_of(record), record.asked, record.got
        if name not in does:
            raise ValueError(f"line {record.line}: a {kind} does {', '.join(does)}, but not {record.f}")
        if name not in ASKED_ONLY and not isinstance(asked, takes):
            raise ValueError(f"line {record.line}: {record.f} must have a {called}, got {asked}")
        if name == "compare_and_set":
            if not (isinstance(asked, tuple) and len(asked) == 2):
                raise ValueError(f"line {record.line}: a cas must have [old new], got {asked}")
            if record.outcome is Outcome.OK and got not in (None, True, False, asked, "ok", "OK"):
                raise ValueError(f"{_where(record)}: the answer to a cas must be true or false, got {got}")
        elif name != "read" and got is False and asked is not False and record.outcome is Outcome.OK:
            told = f"{_where(record)}: the answer to {record.f} is false"
            raise ValueError(f"{told}. If that says that it was not done, its type must be fail")


def _refuse_two_spellings(records: Sequence[Record]) -> None:
    """Name the first answer that is a text, such as "1", where only the number was ever written."""
    written = {repr(record.asked): record.line for record in records if name_of(record) not in ASKED_ONLY}
    for record in records:
        if isinstance(record.got, str) and repr(record.got) not in written and record.got in written:
            number = f"line {written[record.got]} wrote the number {record.got}"
            raise ValueError(f'{_where(record)} has the text "{record.got}", but {number}: write both alike')


def as_operation(record: Record, nil: str, failed_cas: str) -> Operation:
    """Return an operation as the models have it, given what a read of nil says, and what a failed cas says."""
    name, outcome, result = name_of(record), record.outcome, None
    arguments: tuple[Any, ...] = () if name in ASKED_ONLY else (record.asked,)
    if name in ("read", "dequeue"):
        result = UNSEEN if record.got is None and nil == "unseen" else record.got
    if name == "compare_and_set":
        # An answer is true or false, or 1 or 0; whoever repeats what was asked says that it was done.
        arguments, result = record.asked, outcome is Outcome.OK and record.got != 0
        if outcome is Outcome.FAIL and failed_cas == "compared":
            outcome = Outcome.OK
    result = result if outcome is Outcome.OK else UNSEEN
    return Operation(record.process, (name, *record.key, *arguments), result, record.invoked, record.completed, outcome)


def find_questions(records: Sequence[Record], nil: str | None, failed_cas: str | None) -> list[str]:
    """Return what a file leaves open, with what to say."""
    questions = []
    reads = [record for record in records if name_of(record) in ("read", "dequeue")]
    if nil is None and any(record.outcome is Outcome.OK and record.got is None for record in reads):
        questions.append("what a read of nil says: that nothing was there (--nil value), or nothing (--nil unseen)")
    failed = [record for record in records if record.outcome is Outcome.FAIL]
    if failed_cas is None and any(name_of(record) == "compare_and_set" for record in failed):
        says = "that it met another value (--failed-cas compared), or nothing (--failed-cas unseen)"
        questions.append(f"what a failed cas says: {says}")
    return questions


def as_transaction(record: Record) -> Transaction:
    """Return a transaction. What it read is known if it ended OK; what it wrote was asked for."""
    done = record.got if record.outcome is Outcome.OK else record.asked
    if done != () and not is_transaction(done):
        raise ValueError(f"{_where(record)}: a transaction must be [[:r key value] …], got {show(done)}")
    operations = [(NAMES.get(did, did), key, value) for did, key, value in map(_step, done)]
    if record.asked and [_request(step) for step in record.asked] != [_request(step) for step in done]:
        raise ValueError(
            f"{_where(record)} does not answer what line {record.line} asked: {show(record.asked)}, got {show(done)}"
        )
    end = inf if record.completed is None else record.completed
    return Transaction(f"line {record.line}", operations, record.process, record.invoked, end, record.outcome)


def _step(step: Any) -> tuple[str, Any, Any]:
    did, key, value = step
    return str(did).removeprefix(":"), key, value


def _request(step: Any) -> tuple[str, Any, Any]:
    """Return what a client asks for: of a read, only the key."""
    did, key, value = _step(step)
    return did, key, None if did in ("r", "read") else value
