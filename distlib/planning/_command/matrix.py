"""Read a matrix of round-trip times from a CSV file, in any of the forms in which spreadsheets save one.

One row names the places, and each row below it starts with a place and continues with its round-trip times. The
delimiter and the decimal mark are detected, and titles, notes and empty rows or columns around the matrix are skipped.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from distlib._reading import quantities
from distlib._reading.quantities import SECONDS
from distlib._reading.records import DELIMITERS, csv_rows, find_delimiter
from distlib._reading.wording import shortened
from distlib.planning import _places, _units
from distlib.planning._command.files import InputError, read_text

MAX_PLACES = 100
"""The limit on the number of rows or columns of a matrix."""
MAX_ROUND_TRIP_SECONDS = 60

_SHAPE = "The file must be a matrix with one row and one column for each place, so pivot any list of pairs."
_BLANKS = ("", "-", "--", "–", "—", "x", "n/a", "na", "#n/a", "nan", "null", "none")
_UNIT = r"(?:[mnµμ]s|[mnuµμ]?secs?|(?:milli|micro|nano)?seconds?|millis|micros|nanos)"
_SHORT_UNIT = r"(?-i:us|s)"  # which could also be a country or the end of a word
_UNIT_IN_TITLE = re.compile(
    rf"(?:\bin |\bunits? ?[:=]? ?|[(\[])({_UNIT}|{_SHORT_UNIT})(?![\w-])|[,:/] ?({_UNIT})$", re.IGNORECASE
)
_UNIT_IN_CORNER = re.compile(
    rf"(?<![^\W_])({_UNIT})(?![^\W_])|(?:^|[ _/(\[])({_SHORT_UNIT})(?=$|[)\],])", re.IGNORECASE
)
_SCALE = re.compile(
    rf"""[(\[] (in\ )? [x×*/÷]? \ ? [\d.,^]+ \ ? ({_UNIT}|us|s) [)\]]  # (0.1 ms)
    | ({_UNIT}|\brtt|\blatency|[(\[]) \ ? [x×*/÷] \ ? 10  # RTT x1000
    | (\bin\ |[(\[]) (units\ of\ \d|(ten|hundred|thousand|million)(th)?s\b|'000)  # in tenths of a second
    | (\bin\ |[(\[]) ([cdkp]s|(centi|deci|kilo|pico)sec\w*) \b  # a prefix that no unit here has
    | ^(scale|(scale\ )?factor|multiplier|divisor|units?) [:=]? \ [x×]? (?!1(\ |$)) [\d.,]+ (\ ?({_UNIT}|us|s))? $
    """,
    re.IGNORECASE | re.VERBOSE,
)
"""Matches a heading that changes the meaning of every number in a way that isn't supported."""


class _Row(NamedTuple):
    line: int
    cells: list[str]


@dataclass(frozen=True)
class Matrix:
    """The round-trip times in seconds between pairs of places, and the line on which each place is named."""

    path: Path
    text: str
    seconds: dict[tuple[str, str], float]
    columns: dict[str, int]
    rows: dict[str, int]

    def error(self, message: str, line: int) -> InputError:
        """Return an error that points to a line of the file."""
        return InputError(self.path, message, line, self.text)


def read_matrix(path: Path, unit: str, places: Sequence[str]) -> Matrix:
    """Read a matrix. `unit` applies to bare numbers, and headings are matched to `places` regardless of case."""
    matrix = Matrix(path, read_text(path), {}, {}, {})
    delimiter, (header, *body), notes = _rows(matrix, places)
    spellings = _spellings(places)
    named = [{_name_and_unit(cell)[0].casefold() for cell in row.cells} & spellings.keys() for row in (header, *body)]
    if not named[0] and any(len(each) > 1 for each in named):
        raise matrix.error(f"The rows name two places each. {_SHAPE}", header.line)
    if max(len({row.cells[0] for row in body}), len(header.cells) - 1) > MAX_PLACES:
        raise matrix.error(f"The matrix exceeds the limit of {MAX_PLACES} places. Remove unused ones.", header.line)

    def label(cell: str, line: int, seen: dict[str, int]) -> tuple[str, str]:
        name, own_unit = _name_and_unit(cell)
        name = name if name in places else spellings.get(name.casefold(), name)
        if name in seen:
            raise matrix.error(f"The place {shortened(name)!r} appears twice. {_SHAPE}", line)
        seen[name] = line
        return name, own_unit

    columns = {
        index: label(cell, header.line, matrix.columns) for index, cell in enumerate(header.cells) if index and cell
    }
    table_unit = _table_unit(matrix, header, notes)
    comments = {
        index
        for index, (name, _) in columns.items()
        if name not in places and not any(_is_time(cell) for row in body for cell in row.cells[index : index + 1])
    }
    amounts = [parts for row in body for cell in row.cells[1:] if (parts := quantities.split(cell))]
    marks = {quantities.decimal_mark(digits) for digits, _ in amounts} - {None}
    is_certain = len(marks) == 1
    mark = str(marks.pop()) if is_certain else "," if delimiter == ";" else "."

    for line, cells in body:
        if not cells[0] and all(cell.lower() in _BLANKS for cell in cells):
            continue
        if not cells[0]:
            raise matrix.error("This row has no name. Put the name of its place in the first column.", line)
        source, row_unit = label(cells[0], line, matrix.rows)
        row_units = [cell for index, cell in enumerate(cells) if index in comments and _UNIT_IN_CORNER.fullmatch(cell)]
        for index, cell in enumerate(cells):
            if index == 0 or index in comments or cell.lower() in _BLANKS:
                continue
            if index not in columns:
                raise matrix.error(
                    f"The value {shortened(cell)!r} is in a column that has no name. Name the column in line "
                    f"{header.line}, or check whether a decimal comma has split a number in two.",
                    line,
                )
            target, column_unit = columns[index]
            try:
                stated = _only_unit([column_unit, row_unit, *row_units]) or table_unit
                matrix.seconds[source, target] = _seconds(cell, stated, unit, mark, is_certain)
            except ValueError as error:
                raise matrix.error(f"The round trip from {source!r} to {target!r} is invalid. {error}", line) from None
    # Spreadsheets fill unmeasured pairs with zeros, and no message crosses from one region to another in no time.
    for (source, target), seconds in list(matrix.seconds.items()):
        if not seconds and source.partition("/")[0] != target.partition("/")[0]:
            del matrix.seconds[source, target]
    _check_labels(matrix, places)
    _check_symmetry(matrix)
    return matrix


def _spellings(places: Sequence[str]) -> dict[str, str]:
    """Map each lowercase heading to its place. A zone can go without its region, if no other place has its name."""
    zones = [place for place in places if place.count("/") == 1 and any(f"{place}/" in other for other in places)]
    names = [zone.partition("/")[2].casefold() for zone in zones]
    short = {name: zone for name, zone in zip(names, zones, strict=True) if names.count(name) == 1}
    return short | {place.casefold(): place for place in places}


def _rows(matrix: Matrix, places: Sequence[str]) -> tuple[str, list[_Row], list[_Row]]:
    """Return the delimiter, the header followed by the rows of the matrix, and the titles and notes around them."""
    # The rows of a triangular matrix differ in length, so the delimiter is the first one that yields a matrix.
    for delimiter in DELIMITERS + find_delimiter(matrix.text):
        with suppress(ValueError):
            rows = _split(matrix.text, delimiter)
            if table := _trimmed(_without_notes([row for row in rows if not row.cells[0].startswith("#")], places)):
                lines = {row.line for row in table}
                return delimiter, table, [row for row in rows if row.line not in lines]
    raise matrix.error(
        "No matrix was found. The first row must name the places, as in ',east,west', and each further row must give "
        "a place and its round-trip times, as in 'east,1 ms,60 ms'.",
        1,
    )


def _split(text: str, delimiter: str) -> list[_Row]:
    """Return the rows that aren't empty, with their cells stripped of spaces."""
    rows = []
    for line, cells in csv_rows(text, delimiter, strict=False):
        cleaned = [" ".join(re.sub("[\u200b\ufeff]", "", unicodedata.normalize("NFC", cell)).split()) for cell in cells]
        while cleaned and not cleaned[-1]:
            cleaned.pop()
        if cleaned:
            rows.append(_Row(line, cleaned))
    return rows


def _without_notes(rows: list[_Row], places: Sequence[str]) -> list[_Row]:
    """Drop notes such as ``Samples,1000``, which only their names distinguish from the rows of the matrix."""
    known = {*_spellings(places)}
    names = [[_name_and_unit(cell)[0].casefold() for cell in row.cells] for row in rows]
    labels = [next(filter(None, each), "") for each in names]
    has_times = [any(map(_is_time, row.cells[1:])) for row in rows]
    first = next((index for index, label in enumerate(labels) if label in known and has_times[index]), 0)
    headers = [index for index in range(first) if known.intersection(names[index][1:])]
    if not headers:
        return rows
    start = max(headers, key=lambda index: (len(known.intersection(names[index][1:])), index))

    def is_footnote(index: int) -> bool:
        return index > first and not has_times[index] and labels[index] not in {*known, *names[start]}

    return [row for index, row in enumerate(rows) if index >= start and not is_footnote(index)]


def _trimmed(rows: list[_Row]) -> list[_Row]:
    """Return the header and the rows below it, without titles, notes and margins, or nothing if there is no matrix."""
    has_times = [any(map(_is_time, row.cells[1:])) for row in rows]
    first = next((index for index in range(1, len(rows)) if has_times[index]), None)
    if first is None:
        return []
    # A triangular matrix with a blank diagonal starts with a row that has a name but no times.
    names = [index for index in range(first) if any(cell.lower() not in _BLANKS for cell in rows[index].cells[1:])]
    if not names:
        return []
    start = max(names, key=lambda index: (sum(map(bool, rows[index].cells[1:])), index))
    table = [
        rows[start],
        *(row for row in rows[start + 1 :] if sum(map(bool, row.cells)) > 1 or _is_time(row.cells[-1])),
    ]
    margin = min(next(index for index, cell in enumerate(row.cells) if cell) for row in table)
    return [_Row(row.line, row.cells[margin:]) for row in table]


def _is_time(cell: str) -> bool:
    parts = quantities.split(cell)
    return parts is not None and (not parts[1] or parts[1].lower() in SECONDS)


def _name_and_unit(cell: str) -> tuple[str, str]:
    """Split a heading such as ``east (ms)`` or ``RTT in ms`` into a name and a unit, which may be empty."""
    found = re.fullmatch(r"(.*?) ?[(\[](?:in )?(\w+)[)\]]|(.*?)(?:^|[ _/])(ms|[µμ]s)", cell)
    if found and unicodedata.normalize("NFKC", unit := found[2] or found[4]).lower() in SECONDS:
        return found[1] or found[3] or "", unit
    return cell, ""


def _table_unit(matrix: Matrix, header: _Row, notes: list[_Row]) -> str:
    """Return the unit that the corner of the matrix, a title or a note gives for all the cells, which may be empty."""
    corner = header.cells[0]
    units = [_name_and_unit(corner)[1]]
    headings = [(header.line, corner, _UNIT_IN_CORNER)]
    headings += [(line, " ".join(filter(None, cells)), _UNIT_IN_TITLE) for line, cells in notes]
    for line, text, pattern in headings:
        if _SCALE.search(text):
            raise matrix.error(
                f"{shortened(text)!r} seems to scale the times. Give them in a plain unit such as ms.",
                line,
            )
        try:
            units = [_only_unit([*units, *(found[1] or found[2] for found in pattern.finditer(text))])]
        except ValueError as error:
            raise matrix.error(str(error), line) from None
    return units[0]


def _only_unit(stated: list[str]) -> str:
    """Return the unit on which some headings agree, or nothing if none of them gives one."""
    units = list({quantities.unit_seconds(unit): unit for unit in stated if unit}.values())
    if len(units) > 1:
        raise ValueError(f"The headings give two different units, {units[0]} and {units[1]}. Correct one of them.")
    return units[0] if units else ""


def _seconds(cell: str, heading_unit: str, configured_unit: str, mark: str, is_certain: bool) -> float:
    parts = quantities.split(cell)
    if parts is None:
        raise ValueError(f"{shortened(cell)!r} isn't a time. Write a value such as 30 ms, or leave the cell empty.")
    digits, own_unit = parts
    amount = quantities.number(digits, mark, is_certain=is_certain)
    units = [own_unit] if own_unit else [unit for unit in (heading_unit, configured_unit) if unit]
    if amount and not units:
        raise ValueError(
            f'The number {digits} has no unit. Write "{digits} ms", or add unit = "ms" to the [round_trips] table.'
        )
    if len(set(map(quantities.unit_seconds, units))) > 1:
        raise ValueError(
            f"Its heading gives the unit {units[0]}, but the TOML file says {units[1]}. Correct one of them."
        )
    seconds = amount * quantities.unit_seconds(units[0]) if units else 0.0
    if not 0 <= seconds <= MAX_ROUND_TRIP_SECONDS:
        raise ValueError(
            f"It must be between 0 and {MAX_ROUND_TRIP_SECONDS} s. Check the sign and the unit of {cell!r}."
        )
    return seconds


def _check_labels(matrix: Matrix, places: Sequence[str]) -> None:
    """Refuse a misspelt heading, which would otherwise pass for a place that the deployment doesn't use."""
    for labels, others in ((matrix.rows, matrix.columns), (matrix.columns, matrix.rows)):
        # In a square matrix, a row and a column at the same position normally name the same place.
        counterparts = dict(zip(labels, others, strict=True)) if len(labels) == len(others) else {}
        for name, line in labels.items():
            for place in () if name in places or name in others else places:
                if place not in labels and (_places.is_typo(name, place) or counterparts.get(name) == place):
                    advice = "" if (name + place).isascii() else " If it is misprinted, save the file as UTF-8."
                    cause = f"{name!r} isn't a place in this deployment. Did you mean {place!r}?"
                    raise matrix.error(cause + advice, line)


def _check_symmetry(matrix: Matrix) -> None:
    """Refuse two very different times for the same pair, which suggest a shifted row."""
    for (source, target), there in matrix.seconds.items():
        back = matrix.seconds.get((target, source), there)
        if back > 2 * there + 0.001:
            raise matrix.error(
                f"The round trip from {source!r} to {target!r} is {_units.duration(there)}, but line "
                f"{matrix.rows[target]} gives {_units.duration(back)} for the opposite direction. Correct one of the "
                "two cells, or leave it empty.",
                matrix.rows[source],
            )
