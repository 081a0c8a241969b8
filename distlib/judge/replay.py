"""Replay a history to find out whether an unused column could be a key, or a condition on writes.

Most reads agree with the writes under their own key, but not with the writes that happened to reach their own server.
So a column can play a role only if few results contradict it. Those few may be the violation that we're looking for.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import replace
from shlex import quote
from typing import Any, NamedTuple

from distlib._reading.doubts import Choices
from distlib.judge.history import UNSEEN, Operation
from distlib.judge.linearizability import Verdict
from distlib.judge.objects import Call, Model, by_key
from distlib.judge.reading.columns import FEW_ROWS, UNUSED, Events, column_question
from distlib.judge.reading.operations import Record
from distlib.judge.reading.statuses import DENIALS
from distlib.judge.reading.words import READS, meaning_of, word
from distlib.judge.recognise import OBJECTS
from distlib.judge.returns import is_checked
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
        if ("key", name) in choices.given or _could_be_key(column, records, together, model, verdict):
            source = f"{name}+{events.sources['key']}" if "key" in events.sources else name
            question = column_question(name, (line, records[0].call[column]), {"key": source})
            if choices.pick(("key", name), (False, True), question):
                changed = [replace(one, key=((one.call[column], *one.key),)) for one in changed or records]
    return changed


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
    updated = {record.call[column] for record in records if record.f not in READS}
    if len(updated) < 2 and len(records) > FEW_ROWS:
        return False
    ((commonest, _),) = entries.most_common(1)
    written = {call.arguments[-1] for _, call, _, _ in together if call.arguments}
    latest: dict[Hashable, Hashable] = {}
    strays: Counter[Hashable] = Counter()  # the results that came from another group
    explained = agreeing = changes = 0
    for whole, (record, call, state, fits) in zip(
        together, _replay([step[:2] for step in together], model, column), strict=True
    ):
        entry = record.call[column]
        changes += latest.get(record.key, entry) != entry
        latest[record.key] = entry
        if is_checked(call.operation) and fits:
            explained += not whole.fits
            agreeing += entry != commonest
        elif is_checked(call.operation) and (whole.fits or (state is None and call.seen in written)):
            strays[record.key, entry, call.seen] += 1
    # Agreement says little in a column that is almost constant, like an attempt, or that seldom changes, like a term.
    allowed = 2 * explained + min(agreeing / 2, changes / 4)
    if not verdict.witness:
        return strays.total() <= allowed
    outcomes = {(record.call[column], record.outcome) for record in records}
    follows_outcome = len(outcomes) == len(entries) == len({outcome for _, outcome in outcomes})
    return not follows_outcome and (len(strays) == 1 or 0 < strays.total() <= 1 + allowed)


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
    if len(cells) != 1 or any(step.record.f != "write" for step in marked):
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
