"""Decide whether keys and values that look alike, such as 1.1 and 1.10, are the same."""

from __future__ import annotations

from collections.abc import Sequence
from math import isfinite
from typing import Any

from distlib._reading.doubts import Choices
from distlib.judge._files.reading.operations import Record
from distlib.judge._files.reading.values import Numeral, as_number, atoms, group_spellings, respelled
from distlib.judge._files.reading.words import NAMES, READS, is_transaction, word


def unify_spellings(records: Sequence[Record], initial: Any, is_typed: bool, choices: Choices) -> Any:
    """Turn the records' numerals into floats, merge spellings that mean the same, and return `initial` likewise.

    Unless the format `is_typed`, a number that is written as 7 may be read back as 7.0 or "7".
    """
    values = (value for record in records for value in record.values)
    spellings = dict.fromkeys((*atoms(values), *atoms([initial])))
    if all(type(atom) is int for atom in spellings):
        return initial
    written = {*atoms(_written(record) for record in records if record.f not in READS)}
    changes: dict[Any, Any] = {}
    for meaning, (first, *others) in group_spellings(spellings).items():
        numbers = {*map(as_number, (first, *others))} if others else set()
        is_plain = not is_typed and len(numbers) == 1 and None not in numbers and len(written & {first, *others}) < 2
        if others and not is_plain:
            if not _are_same(first, others[0], records, choices):
                continue
            changes |= dict.fromkeys(others, first)
        if not isinstance(meaning, str) and (others or isinstance(first, Numeral)) and isfinite(meaning):
            number = next((atom for atom in (first, *others) if type(atom) is int), meaning)
            changes |= dict.fromkeys((first, *others), number)
    for record in records if changes else ():
        record.key, record.asked, record.got = respelled((record.key, record.asked, record.got), changes)
        record.expected = respelled(record.expected, changes)
    return respelled(initial, changes)


def _written(record: Record) -> Any:
    """Return the keys and the values that an update writes."""
    if is_transaction(record.asked):
        return tuple(step[1:] for step in record.asked if NAMES[word(step[0])] != "read")
    return record.key, record.asked


def _are_same(one: Any, other: Any, records: Sequence[Record], choices: Choices) -> bool:
    def place(atom: Any) -> str:
        lines = (record.line for record in records if atom in atoms(record.values))
        return f"{atom!a} on line {line}" if (line := next(lines, 0)) else f"the initial {atom!a}"

    question = ""
    if "compare" not in choices.doubts:  # Finding the lines takes a while, and the first pair stands for all.
        question = f"{place(one)} and {place(other)} may be equal (--compare meaning) or differ (--compare spelling)"
    return bool(choices.pick("compare", ("meaning", "spelling"), question) == "meaning")
