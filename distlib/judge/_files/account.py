"""Show what the judge understood, so that a misreading is visible even if no check foresaw it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from distlib.judge._files.reading.columns import Events
from distlib.judge._files.reading.operations import Record
from distlib.judge._files.reading.words import READS
from distlib.judge._files.returns import is_checked
from distlib.judge.history import Operation
from distlib.node import Outcome

LONGEST_VALUE = 40


def of_operations(records: Sequence[Record], operations: Sequence[Operation]) -> dict[str, str]:
    """Describe the first write, the first read, and what became of the results."""
    lines: dict[str, str] = {}
    checked = dropped = 0
    for record, operation in zip(records, operations, strict=True):
        is_read = record.f in READS
        if is_checked(operation):
            checked += 1
        elif record.got not in (None, record.asked):
            dropped += 1
        if (label := "first read" if is_read else "first write") not in lines:
            words = operation.shortened_label(LONGEST_VALUE)
            lines[label] = f"{operation.span}  {operation.process}: {words} (line {record.line})"
    return lines | of_outcomes(records) | {"results": f"{checked:,} checked, {dropped:,} dropped"}


def of_outcomes(records: Sequence[Record]) -> dict[str, str]:
    """Count the operations by their outcomes."""
    counts = Counter(record.outcome for record in records)
    ok, failed, unknown = (counts[outcome] for outcome in (Outcome.OK, Outcome.FAIL, Outcome.UNKNOWN))
    return {"outcomes": f"{ok:,} ok, {failed:,} failed, {unknown:,} unknown"}


def of_columns(events: Events, records: Sequence[Record], has_keys: bool) -> dict[str, str]:
    """Name the optional fields that the file lacks, each with what was assumed instead, and its other columns."""
    fields = events.sources.keys()
    is_stated = fields & {"type", "status", "success", "error"} or any(one.outcome is not Outcome.OK for one in records)
    assumed = {"type (ok)": "start" in fields and not is_stated}
    assumed["time (the order of the lines)"] = not fields & {"start", "time"}
    assumed["key (a single object)"] = not has_keys
    missing = (field for field, is_missing in assumed.items() if is_missing)
    return {"missing fields": ", ".join(missing), "other columns": ", ".join(events.unused)}
