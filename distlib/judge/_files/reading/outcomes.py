"""Decide which operations took effect, from their types, statuses, errors and results."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Hashable, Sequence
from http import HTTPStatus
from typing import Any, Final

from distlib._reading.doubts import Choices
from distlib.judge._files.reading.operations import Record
from distlib.judge._files.reading.statuses import Statuses, as_option
from distlib.judge._files.reading.values import as_number, atoms, group_spellings, is_nested
from distlib.judge._files.reading.words import NAMES, READS, meaning_of, word
from distlib.judge.objects import YES, exact
from distlib.node import Outcome

OUTCOMES: Final = {"ok": Outcome.OK, "fail": Outcome.FAIL, "info": Outcome.UNKNOWN}
SUCCESS_CODES: Final = {200, 201, 204}


def decide_outcomes(records: Sequence[Record], initial: Any, choices: Choices) -> None:
    """Give each record its standard name and its outcome, and remove a result that is only a status."""
    for record in records:
        record.f = NAMES.get(record.f, record.f)
    updates = [record for record in records if record.f not in READS]
    written = {*atoms((initial, *(record.asked for record in updates if record.f != "txn")))}
    statuses = _statuses_among_results(updates, written, choices)
    shapes = {_shape(value) for value in written if type(value) is str}
    spelt = group_spellings(written)
    beginnings = {initial, *(one.asked for one in updates)} if any(one.f == "append" for one in updates) else set()
    pieces = tuple(text for text in beginnings if text and type(text) is str)
    are_stated = 2 * sum(map(_has_status, records)) > len(records)
    has_deletes = any(record.f == "remove" for record in updates)
    is_one_success = any(record.f == "write" and record.got == 1 != record.asked for record in updates)
    stated = Statuses(records, choices)
    latest: dict[Hashable, Record] = {}
    for record in records:
        meaning = stated.by(record)
        if are_stated and record.is_span and record.completed is not None and not _has_status(record):
            question = f"line {record.line}: the status is blank. Pass --meaning blank=ok or --meaning blank=info"
            meaning = "info" if choices.allows(("meaning", "blank"), "info", question) else meaning
        if record.f in READS:
            if type(record.got) is str and (record.got.startswith(pieces) or _is_value(record.got, spelt, shapes)):
                written.add(record.got)  # Appends can spell any word.
            if has_deletes and record.got not in written and _stands_for_nil(record, choices):
                record.got = None
            meaning = _meaning_of_read(record, meaning, written, statuses, shapes, choices)
        elif exact(record.got) in statuses and not (record.f == "compare_and_set" and record.got in (0, 1)):
            # Older tests record a timeout in place of the value, even if the type is fail.
            if meaning == "ok" or meaning_of(record.got) == "info":
                meaning = stated.status(record.got, record)
            record.got = None
        elif is_one_success and record.f == "remove" and record.got == 0:
            question = f"line {record.answer_line}: 0 may be a count (--meaning 0=ok) or a failure (--meaning 0=info)"
            meaning = "info" if choices.allows(("meaning", "0"), "info", question) else meaning
        if meaning == "nil":  # Nothing was found, which is all that a delete wants.
            meaning = "ok" if record.f == "remove" else "fail"
        is_unfinished = record.completed is None and (record.is_span or not record.answer)
        record.outcome = Outcome.UNKNOWN if is_unfinished and meaning != "fail" else OUTCOMES[meaning]
        _give_up(latest.get(record.process), record)
        latest[record.process] = record


def _is_value(text: str, written: Collection[Any], shapes: Collection[str]) -> bool:
    """Return whether a text is a number, another spelling of a written value, or one of the same series."""
    (meaning,) = group_spellings([text])
    is_in_series = "0" in _shape(text) and _shape(text) in shapes and not meaning_of(text)
    return not isinstance(meaning, str) or meaning in written or is_in_series


def _shape(text: str) -> str:
    """Return what a text has in common with others of its series, such as a0-0 for c1-17."""
    return re.sub(r"\d+", "0", re.sub(r"[^\W\d_]+", "a", text))


def _stands_for_nil(read: Record, choices: Choices) -> bool:
    """Return whether a result that nothing wrote is how the client reports a missing key."""
    if read.got not in (0, -1):
        return bool(read.got == "")
    missing, value = (f"--meaning={read.got}={meaning}" for meaning in ("nil", "value"))
    question = f"line {read.answer_line}: {read.got} may stand for a deleted key ({missing}), or not ({value})"
    return choices.allows(("meaning", word(read.got)), "nil", question)


def _has_status(record: Record) -> bool:
    answer = record.answer
    return answer.get("type", answer.get("status", answer.get("success"))) is not None


def _give_up(before: Record | None, record: Record) -> None:
    """End an operation without a known end when it fails, or when its client starts the next one."""
    if record.outcome is Outcome.FAIL and record.completed is None:
        record.completed = record.invoked
    if before and before.outcome is Outcome.UNKNOWN and record.process is not None:
        before.completed = record.invoked if before.completed is None else min(before.completed, record.invoked)


def _statuses_among_results(updates: Sequence[Record], written: Collection[Any], choices: Choices) -> set[Any]:
    """Return the results of updates that may say how they went, as opposed to totals, revisions and old values."""
    updates = [one for one in updates if one.f != "remove" or exact(one.got) not in (0, 1)]  # Those are counts.
    results = [one.got for one in updates if one.got is not None and not is_nested(one.got)]
    statuses: set[Any] = {got for got in results if type(got) is str and got not in written and meaning_of(got)}
    if not any(isinstance(update.asked, bool) for update in updates):
        statuses |= {exact(got) for got in results if isinstance(got, bool)}
    own = [
        one.got for one in updates if "result" in one.answer and type(one.got) in (int, str) and one.got != one.asked
    ]
    numbers = [got for got in own if type(got) is int]
    is_counter = any(update.f in ("add", "increment") for update in updates)
    if {*numbers} <= {*HTTPStatus} and sum(number in SUCCESS_CODES for number in numbers) > is_counter:
        return statuses | {*own}
    texts = [got for got in own if type(got) is str and got not in written and as_number(got) is None]
    tags = _tags(updates, {*texts} - statuses, choices)
    texts = [text for text in texts if text not in tags]
    if any(status is YES or meaning_of(status) == "ok" for status in statuses):
        return statuses | {*texts, *(number for number in numbers if number not in written and not is_counter)}
    # A new answer to each update is an ID, and one number for all is an acknowledgement.
    if len({*own}) < max(len(updates), 3):
        statuses |= {text for text in texts if not (is_counter and re.search(r"\d", text))}
        is_flag = {*numbers} in ({0, 1}, {0, -1}, {1, -1}) or ({*numbers} == {-1} and len(own) < len(updates))
        statuses |= {*numbers} if is_flag and not is_counter else set()
    return statuses


def _tags(updates: Sequence[Record], texts: set[str], choices: Choices) -> set[str]:
    """Return the texts that identify what was written, as ETags do. A status would answer many different values."""
    values = Counter(got for got, _ in {(one.got, one.asked) for one in updates if one.got in texts})
    tags = {text for text in values if values[text] == 1}
    if len(tags) > 2 and all(map(_has_status, updates)):  # The outcomes have a column of their own.
        return tags | {text for text in texts if re.search(r"\d", text)}
    answered = [one for one in updates if one.f != "remove"]
    are_usual = 2 * sum(one.got in tags for one in answered) > len(answered)
    return tags if are_usual and (len(tags) > 2 or choices.given.get("returns") == "other") else set()


def _meaning_of_read(
    record: Record, stated: str, written: Collection[Any], statuses: Collection[Any], shapes: set[str], choices: Choices
) -> str:
    """Return the outcome of a read, whose result may be a status instead of a value."""
    got, has_result = record.got, "result" in record.answer
    has_value = has_result and record.answer.get("value") is not None
    meaning: str | None = None
    if got is False and record.f == "dequeue":
        meaning = "nil"
    elif type(got) is bool:
        meaning = meaning_of(got) if has_result and YES in statuses else None
    elif type(got) is int:
        is_code = has_result and not SUCCESS_CODES.isdisjoint(statuses) and got in [*HTTPStatus]
        meaning = meaning_of(got) if is_code and got not in written else None
    elif type(got) is str and got and got not in written:
        meaning = meaning_of(got)
        # A register that holds words may start as "pending".
        could_be_value = "a" in shapes and meaning in ("ok", "fail", "info") and word(got) != "timeout"
        is_unclear = could_be_value and not has_value if meaning else not _has_status(record)
        if is_unclear and stated == "ok" and ("meaning", word(got)) not in choices.given:
            value, unknown, absent = (as_option(got, each) for each in ("value", "info", "nil"))
            question = (
                f"line {record.answer_line}: nothing writes {got!r}. The read may have returned that value ({value}), "
                f"failed ({unknown}), or found nothing ({absent}). The word text stands for all such results"
            )
            meaning = choices.pick(("meaning", "text"), ["value", "info", "nil"], question)
        meaning = choices.given.get(("meaning", word(got)), meaning)
    if meaning not in (None, "value"):
        record.got = record.answer["value"] if has_value else None
    if "nil" in (stated, meaning) or (meaning == "none" and stated == "ok" and not has_value):
        record.got, record.answer = None, record.answer | {"result": None}
        return "ok"
    return stated if meaning in (None, "value", "ok", "end", "none") else "fail" if meaning == "fail" else "info"
