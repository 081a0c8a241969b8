"""Replay a history to find out whether an unused column could be a key, or a condition on writes.

Most reads agree with the writes under their own key, but not with the writes that happened to reach their own server.
So a column can play a role only if few results contradict it. Those few may be the violation that we're looking for.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from shlex import quote
from typing import Any, NamedTuple

from distlib._reading.doubts import Choices
from distlib.judge._files.reading.columns import FEW_ROWS, UNUSED, Events, column_question
from distlib.judge._files.reading.operations import Record
from distlib.judge._files.reading.statuses import DENIALS
from distlib.judge._files.reading.words import READS, meaning_of, word
from distlib.judge._files.recognise import OBJECTS
from distlib.judge._files.returns import is_checked
from distlib.judge.history import UNSEEN, Operation
from distlib.judge.linearizability import Verdict
from distlib.judge.objects import Call, Model, by_key
from distlib.node import Outcome


class _Step(NamedTuple):
    """An operation in a replay, the state that it meets, and whether that state explains its result."""

    record: Record
    call: Call
    state: Any
    fits: bool


def with_other_columns(
    records: Sequence[Record],
    operations: Sequence[Operation],
    verdict: Verdict,
    kind: str,
    events: Events,
    choices: Choices,
) -> list[Record]:
    """Return the records as this reading takes their unused columns, or nothing if it gives those no role."""
    model = by_key(OBJECTS[kind]()) if records[0].key else OBJECTS[kind]()
    order = _in_likely_order(records, operations, verdict, model) if events.unused else []
    together = [*_replay(order, model, None)]
    keys = [name for name in events.unused if _could_be_key(UNUSED + name, records, together, model, verdict)]
    if blamed := in_conflict(records, operations, verdict):
        # Only a key that divides the conflict can dissolve it. While a key is missing, almost any column explains some
        # results by chance, so the others wait until the user has settled the best one.
        fits = {
            name: sum(step.fits for step in _replay(order, model, UNUSED + name))
            for name in keys
            if len({record.call[UNUSED + name] for record in blamed}) > 1
        }
        keys = [name for name in fits if fits[name] == max(fits.values())]
    changed: list[Record] = []
    for name in events.unused:
        column, line = UNUSED + name, records[0].line
        if kind == "register" and (write := _conditional_write(column, together)):
            question = (
                f"line {write.line}: the column {name}, which has {write.call[column]!r} here, could mean that a write "
                f"succeeds only if its key is absent. Write it as a cas from null, or else pass --ignore {quote(name)}"
            )
            if choices.pick(("condition", name), (False, True), question):
                changed = [_if_absent(one) if _is_marked(one, column) else one for one in changed or records]
        if ("key", name) in choices.given or name in keys:
            source = f"{name}+{events.sources['key']}" if "key" in events.sources else name
            question = column_question(name, (line, records[0].call[column]), {"key": source})
            if choices.pick(("key", name), (False, True), question):
                changed = [replace(one, key=((one.call[column], *one.key),)) for one in changed or records]
    return changed


def in_conflict(records: Sequence[Record], operations: Sequence[Operation], verdict: Verdict) -> list[Record]:
    """Return the records of the operations that a verdict blames."""
    conflict = {*map(id, verdict.conflict)}
    return [record for record, one in zip(records, operations, strict=True) if id(one) in conflict]


def _in_likely_order(
    records: Sequence[Record], operations: Sequence[Operation], verdict: Verdict, model: Model
) -> list[tuple[Record, Call]]:
    """Return the operations in the order of the linearization or, without one, of their midpoints."""
    record_of = dict(zip(map(id, operations), records, strict=True))
    done = (one for one in operations if one.outcome is Outcome.OK)
    order = verdict.witness or sorted(done, key=lambda one: one.invoked + one.latest)
    return [(record_of[id(one)], Call(one, model)) for one in order]


def _replay(order: Sequence[tuple[Record, Call]], model: Model, column: str | None) -> Iterator[_Step]:
    """Apply each operation to the object that its key and its entry in the column name."""
    states: dict[Hashable, Any] = {}
    for record, call in order:
        scope = record.key, record.call[column] if column else None
        state = states.get(scope, model.initial)
        yield _Step(record, call, state, call.after(state) is not UNSEEN)
        states[scope] = (call.does(state, *call.arguments) or (state,))[0]


def _could_be_key(
    column: str, records: Sequence[Record], together: Sequence[_Step], model: Model, verdict: Verdict
) -> bool:
    """Return whether a column divides the operations into groups, between which few values travel."""
    entries = Counter(record.call.get(column) for record in records)
    if None in entries or not 1 < len(entries) < max(3, len(records)) or _is_revision(column, records):
        return False
    if len({record.call[column] for record in records if record.f not in READS}) < 2 and len(records) > FEW_ROWS:
        return False
    apart = [*_replay([step[:2] for step in together], model, column)]
    results = [(whole, part) for whole, part in zip(together, apart, strict=True) if is_checked(part.call.operation)]
    agreeing = [part.record.call[column] for _, part in results if part.fits]
    explained = sum(part.fits and not whole.fits for whole, part in results)
    strays = _strays(column, results, records)
    # Agreement says little in a column that is almost constant, like an attempt, or that seldom changes, like a term.
    unusual = len(agreeing) - agreeing.count(entries.most_common(1)[0][0])
    allowed = 2 * explained + min(unusual / 2, _changes(column, together) / 4)
    if not verdict.witness:
        return strays.total() <= allowed
    outcomes = {(record.call[column], record.outcome) for record in records}
    if len(agreeing) == len(results) or len(outcomes) == len(entries) == len({outcome for _, outcome in outcomes}):
        return False  # The column wouldn't change the verdict, or only repeats the outcome.
    do_most_agree = len(records) <= 2 * FEW_ROWS and unusual > 0 and len(agreeing) > strays.total()
    return do_most_agree or len(strays) <= 1 or strays.total() <= 1 + allowed


def _strays(column: str, results: Sequence[tuple[_Step, _Step]], records: Sequence[Record]) -> Counter[Hashable]:
    """Count the results that came from another entry of the column, given the replays without it and with it."""
    writes = Counter((one.key, one.call[column], one.asked) for one in records if one.f == "write")
    written = {value for _, _, value in writes} - {None}
    strays: Counter[Hashable] = Counter()
    for whole, (record, call, state, fits) in results:
        result = record.key, record.call[column], call.seen
        is_stale = writes[result] == 1  # A value that is written again and again says nothing about its entry.
        if not fits and not is_stale and (whole.fits or (state is None and call.seen in written)):
            strays[result] += 1
    return strays


def _changes(column: str, steps: Sequence[_Step]) -> int:
    """Count the operations whose entry differs from that of the previous operation on their key."""
    records = sorted((step.record for step in steps), key=lambda record: str(record.key))
    return sum(one.key == later.key and one.call[column] != later.call[column] for one, later in pairwise(records))


def _is_revision(column: str, records: Sequence[Record]) -> bool:
    """Return whether a column beside the key numbers each object's writes, so that none would replace another."""
    writes = [one for one in records if one.key and one.f == "write" and one.outcome is Outcome.OK]
    are_new = len({(one.key, one.call[column]) for one in writes}) == len(writes)
    are_numbers = all(type(one.call[column]) is int for one in writes)
    return are_new and are_numbers and max(Counter(one.key for one in writes).values(), default=0) > 2


def _conditional_write(column: str, steps: Sequence[_Step]) -> Record | None:
    """Return a write that replaced a value, although the column may forbid that as Redis's NX does."""
    marked = [step for step in steps if _is_marked(step.record, column)]
    cells = {step.record.call[column] for step in marked}
    is_quantity = any(type(cell) is int and cell != 1 for cell in cells)  # such as a time to live
    if len(cells) != 1 or is_quantity or any(step.record.f != "write" for step in marked):
        return None
    strays = [step.record for step in marked if step.state is not None]
    agreeing = len(marked) - len(strays)
    is_flag = cells == {True} or meaning_of(*cells) == "ok" or word(*cells) == word(column)
    return strays[0] if (agreeing or is_flag) and 0 < len(strays) <= 1 + agreeing / 2 else None


def _is_marked(record: Record, column: str) -> bool:
    cell = record.call.get(column)
    return record.outcome is Outcome.OK and bool(cell) and word(cell) not in DENIALS


def _if_absent(write: Record) -> Record:
    return replace(write, f="compare_and_set", asked=(None, write.asked), got=None)
