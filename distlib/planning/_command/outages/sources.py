"""Turn a CSV file, a JSON file, a data frame or an iterable into a header and numbered rows of text."""

from __future__ import annotations

import json
import os
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cache
from itertools import chain, islice, pairwise
from numbers import Integral
from pathlib import Path
from typing import Any, NamedTuple

from distlib._reading.durations import read_duration
from distlib._reading.records import csv_rows, find_delimiter, json_records, records_in
from distlib._reading.times import TIME_OF_DAY, has_no_value, is_date
from distlib._reading.wording import shortened
from distlib.planning._command.files import read_text

MAX_ROWS = 1_000_000
MAX_BYTES = 200_000_000

_MAX_CELLS = 100_000_000
_TITLE = re.compile(r"(?i)#( |$)|.*:$|(exported|generated|period|report|source|page|note)[ :]|\(?\d+ rows?\b")
_SUMMARY = re.compile(r"(?i)(grand )?(totals?|sum|average)( |:|$)|# |[-=+: ]+$")


class Row(NamedTuple):
    """A row's cells, and its number in the source, counted from 1."""

    number: int
    cells: list[str]

    def __str__(self) -> str:
        return f"Row {self.number}, {shortened(str([shortened(cell, 40) for cell in self.cells]), 200)}"


class Table:
    """The rows below a header, whose headings are empty if the source has none. Short rows are padded."""

    def __init__(self, header: list[str], rows: list[Row], left_out: Iterable[int] = ()) -> None:
        self.left_out = sorted(left_out)  # the numbers of the rows that are titles, notes or totals
        self.header = header or [""] * max([3, *(len(row.cells) for row in rows)])
        self.rows = rows
        self.sample = rows[:: len(rows) // 200 + 1]
        self.counts = cache(self._counts)
        self.shortest = min(((len(row.cells), row.number) for row in rows), default=(len(self.header), 0))
        for row in rows:
            if len(row.cells) < 3:
                raise ValueError(f"{row}: It needs a server, a start and an end, as in db1,2025-03-01,2025-03-02.")
            if any(row.cells[len(self.header) :]):
                raise ValueError(f"{row}, is longer than the header. Quote any cell that contains the delimiter.")
            row.cells.extend([""] * (len(self.header) - len(row.cells)))

    def _counts(self, column: int) -> Counter[str]:
        return Counter(row.cells[column] for row in self.rows)

    def name(self, column: int) -> str | int:
        """Return the name that selects a column: its heading or, if that isn't unique, its number."""
        heading = self.header[column]
        return heading if heading and self.header.count(heading) == 1 else column + 1

    def first_row(self, column: int, cells: Iterable[str]) -> int:
        """Return the number of the first row that has one of some cells in a column."""
        wanted = {*cells}
        return next(row.number for row in self.rows if row.cells[column] in wanted)


def read_table(source: Any) -> Table:
    """Return the table in a file, a data frame, or an iterable of rows or of dictionaries."""
    if isinstance(source, str | os.PathLike):
        text = read_text(Path(source).expanduser(), MAX_BYTES)
        if not text.strip():
            raise ValueError("The file is empty. Export the outages again.")
        return _from_items(_json_items(text)) if re.match(r'\s*(\{\s*["}]|\[\s*[][{])', text) else _from_csv(text)
    if isinstance(source, Mapping) or not (isinstance(source, Iterable) or hasattr(source, "columns")):
        raise TypeError(f"`outages` must be a file's name, a data frame or a list of rows, got {type(source).__name__}")
    items = _limited(_frame_rows(source) if hasattr(source, "columns") else source)
    if not items and isinstance(source, Iterator):
        raise ValueError("The iterator has no rows left. Create it again.")
    return _from_items(items)


def _frame_rows(frame: Any) -> Iterator[list[Any]]:
    """Yield a data frame's header and rows. Its index comes last, so that the columns keep their numbers."""
    header, columns = [*frame.columns], [*frame.to_numpy().T]
    names = frame.index.names if hasattr(frame, "index") else ()  # Polars has no index.
    for level, name in enumerate(names):
        labels = [label[level] for label in frame.index] if len(names) > 1 else frame.index
        are_row_numbers = name is None and all(isinstance(label, Integral) for label in labels)
        if not are_row_numbers and name not in [*frame.columns]:
            header.append(name)
            columns.append(labels)
    yield [None if isinstance(name, Integral) else name for name in header]
    yield from map(list, zip(*columns, strict=True))


def _limited(items: Iterable[Any]) -> list[Any]:
    kept = [*islice(items, MAX_ROWS + 2)]
    if len(kept) > MAX_ROWS + 1:  # The header doesn't count.
        raise ValueError(f"The list exceeds the limit of {MAX_ROWS:,} rows. Keep a shorter period or fewer servers.")
    return kept


def _json_items(text: str) -> list[Any]:
    """Return the rows of a JSON array, of an object that contains one, or of a file with one value on each line."""
    values = _limited(value for _, value in json_records(text) if value != [])
    is_document = len(values) == 1 and text.lstrip().startswith("{")
    return _limited(records_in(values[0], _may_hold_outages)) or values if is_document else values


def _may_hold_outages(part: Any) -> bool:
    """Return whether a part of a JSON document is anything but a list of short names, which has no times."""
    if not isinstance(part, list) or not all(isinstance(item, str) and item.count(" ") < 3 for item in part):
        return True
    words = chain(part, *(re.split("[ ,;|@=]", item) for item in part))
    return any(is_date(word) or TIME_OF_DAY.fullmatch(word) for word in words)


def _from_items(items: list[Any]) -> Table:
    if not items or not isinstance(items[0], Mapping):
        return _below_header(_numbered(items))
    header: dict[str, Any] = {}
    for number, item in enumerate(items, start=1):
        if not isinstance(item, Mapping):
            raise ValueError(f"Row {number} is {shortened(repr(item))}, but the first row has named fields.")
        header.update(_fields(item))
    if len(header) * len(items) > _MAX_CELLS:  # Every record may have names of its own.
        raise ValueError(f"The records have {len(header):,} different fields. Keep only the server and the times.")
    records = (dict(_fields(item)) for item in items)  # Keeping them all would double the memory.
    return Table([*header], _numbered(map(record.get, header) for record in records))


def _numbered(items: Iterable[Any]) -> list[Row]:
    rows = ([*map(_text, item)] if _is_list(item) else [_text(item)] for item in items)
    return [Row(number, cells) for number, cells in enumerate(rows, start=1) if any(cells)]


def _is_list(value: object) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, str | bytes | Mapping)


def _fields(record: Mapping[Any, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    """Yield a record's names and values. A field of a nested record gets a name such as ``labels.host``."""
    for name, value in record.items():
        if isinstance(value, Mapping):
            yield from _fields(value, f"{prefix}{name}.")
        else:
            yield prefix + _text(str(name)), value


def _text(value: Any) -> str:
    """Return a value as a cell. A list becomes JSON, which is how a CSV file would hold it."""
    if isinstance(value, str):
        return value.lstrip("\ufeff").strip()
    if value is None:
        return ""
    if isinstance(value, Mapping):  # A status page lists each affected component as a record.
        return _text(value.get("name") or value.get("title"))
    if _is_list(value):
        return json.dumps([*map(_text, value)], ensure_ascii=False)
    return str(value)


def _from_csv(text: str) -> Table:
    delimiter = find_delimiter(text)
    rows = _limited(Row(*row) for row in csv_rows(text, delimiter, strict=False) if any(row[1]))
    if '"' in text:
        lines = text.split("\n")
        for row, following in pairwise([*rows, Row(len(lines) + 1, [])]):
            if any(_is_alike(line.split(delimiter), row.cells) for line in lines[row.number : following.number - 1]):
                raise ValueError(f"Row {row.number} opens a quote that swallows the next row. Close it, or remove it.")
    return _below_header(rows)


def _is_alike(line: list[str], cells: list[str]) -> bool:
    """Return whether a line has other times of the same form as a row's, in the same columns."""
    times = [
        (cell, other.strip('" '))
        for cell, other in zip(cells, line, strict=False)
        if cell[:1].isdigit() or is_date(cell)
    ]
    alike = [cell != other for cell, other in times if re.sub(r"\d+", "0", cell) == re.sub(r"\d+", "0", other)]
    return len(line) >= max(3, len(cells) - 1) and any(alike) and len(alike) >= len(times) - 1


def _below_header(rows: list[Row]) -> Table:
    """Find the header, if there is one. Drop titles, totals, notes and any repetition of the header."""
    header: list[str] = []
    top = 0
    for position, (_, cells) in enumerate(rows[:100]):
        names = [cell for cell in cells if cell.strip("-=+: ")]
        has_time = any(re.search(r"^-?\d|\d{4}-\d\d-", cell) or is_date(cell) for cell in names)
        if has_time and len(cells) > 2 and len(names) > 1 and not _TITLE.match(names[0]):
            break
        if not has_time and len(names) > max(2, sum(map(bool, header))):
            header, top = cells, position + 1
    kept = [row for row in rows[top:] if row.cells != header and not _is_remark(row.cells)]
    kept = kept[:-1] if len(kept) > 1 and _is_total(kept[-1].cells, kept[:-1]) else kept
    return Table(header, kept, {row.number for row in rows if row.cells != header} - {row.number for row in kept})


def _is_total(cells: list[str], rows: list[Row]) -> bool:
    """Return whether a row without a date has a label, and an amount that is the sum or the count of those above."""
    if any(map(is_date, cells)) or not any(map(is_date, rows[0].cells)) or re.search(r"\d", next(filter(None, cells))):
        return False
    for column in (column for column, cell in enumerate(cells) if cell[:1].isdigit()):
        with suppress(ValueError, IndexError):
            parts = (row.cells[column] for row in rows if not has_no_value(row.cells[column]))
            total = read_duration(cells[column], 1)
            if total == len(rows) or abs(sum(read_duration(part, 1) for part in parts) - total) <= total / 100:
                return True
    return False


def _is_remark(cells: list[str]) -> bool:
    first = next(filter(None, cells))
    if cells.count("") == len(cells) - 1:  # Other text with a number may be an outage, which must not be lost.
        return bool(_TITLE.match(first) or _SUMMARY.match(first) or not re.search(r"\d", first))
    return bool(_SUMMARY.match(first)) and not any(map(is_date, cells[1:]))
