"""Split a text into the rows of a table or the records of a JSON file, each with the line on which it begins."""

from __future__ import annotations

import csv
import io
import json
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final

DELIMITERS: Final = "\t;|,"
"""In order of preference. A comma comes last, because it can be a decimal mark beside any of the others."""
_SAMPLE_LETTERS: Final = 200_000
_DECLARATION: Final = re.compile(r'\s*"?sep=(.)"?[,;\t ]*\n', re.IGNORECASE)
_BETWEEN_VALUES: Final = re.compile(r"[\s,]*")
_ABOUT: Final = re.compile(
    r"(?i)[_@]?(meta(data)?|page|pagination|paging|links|header|info|query|filters?|params|parameters|config|settings"
    r"|summary|stats|totals?|period|range|test|run|system|cluster|tags|servers|hosts|nodes|clients|keys)"
)
"""The names of the parts of a JSON document that only describe its records."""


def find_delimiter(text: str) -> str:
    r"""Return the delimiter that a first line ``sep=;`` declares, or else the one that splits the most lines alike.

    >>> find_delimiter("Times, in seconds\nstart;end\n0,5;1,5")
    ';'
    """
    if declared := _DECLARATION.match(text):
        return declared[1]
    lines = re.sub(r'"[^"]*"|(?<=[,;|])\t', "", text[:_SAMPLE_LETTERS]).split("\n")

    def regular_lines(delimiter: str) -> int:
        return max(Counter(line.count(delimiter) for line in lines if delimiter in line).values(), default=0)

    best = max(DELIMITERS, key=regular_lines)
    return best if regular_lines(best) else ","


def csv_rows(
    text: str | Iterable[str], delimiter: str, *, first_line: int = 1, strict: bool = True
) -> Iterator[tuple[int, list[str]]]:
    """Yield the stripped cells of each row of a text, or of a stream of lines, except for ``sep=;``.

    Unless `strict` is false, a quote that is never closed, or that closes in the middle of a cell, is a ValueError.
    """
    if isinstance(text, str):
        declared = _DECLARATION.match(text)
        first_line += declared[0].count("\n") if declared else 0
        text = io.StringIO(text[declared.end() :] if declared else text)
    rows, line = csv.reader(text, delimiter=delimiter, skipinitialspace=True, strict=strict), first_line
    try:
        for row in rows:
            yield line, [cell.strip() for cell in row]
            line = first_line + rows.line_num
    except csv.Error as error:
        raise ValueError(f"line {line} is not CSV: {error}. Check its quotes") from None


def json_records(text: str, decoder: json.JSONDecoder | None = None) -> Iterator[tuple[int, Any]]:
    r"""Yield each top-level value of a JSON text. An array of objects or of arrays yields its elements instead.

    >>> list(json_records('[{"a": 1},\n {"a": 2}]\n{"a": 3}\n[4, 5]'))
    [(1, {'a': 1}), (2, {'a': 2}), (3, {'a': 3}), (4, [4, 5])]
    """
    decoder, opening = decoder or json.JSONDecoder(strict=False), re.compile(r"\[\s*[][{]")
    place, counted, line, is_in_array = 0, 0, 1, False
    while (place := _BETWEEN_VALUES.match(text, place).end()) < len(text):  # type: ignore[union-attr]
        if text[place] == "]" if is_in_array else opening.match(text, place):
            place, is_in_array = place + 1, not is_in_array
            continue
        line, counted = line + text.count("\n", counted, place), place
        try:
            value, place = decoder.raw_decode(text, place)
        except RecursionError:
            raise ValueError(f"line {line}: values are nested too deeply") from None
        except json.JSONDecodeError as error:
            raise ValueError(f"line {error.lineno}: not JSON: {error.msg}") from None
        yield line, value
    if is_in_array:
        raise ValueError(f"line {line}: not JSON: the list is never closed")


def records_in(document: dict[str, Any], is_data: Callable[[Any], bool] = bool) -> list[Any]:
    """Return the array of records that a JSON object holds, if any, or raise a ValueError if it holds other data too.

    >>> records_in({"page": {"size": 9}, "data": {"events": [{"a": 1}], "errors": []}})
    [{'a': 1}]
    """
    parts = {path: part for path, part in _parts(document) if part and is_data(part)}
    arrays = [path for path, part in parts.items() if all(isinstance(one, dict | list | tuple) for one in part)]
    if arrays and len(parts) > 1:
        raise ValueError(
            f"the JSON has data in {', '.join([*parts][:6])}. Move the records into one array, and remove the rest"
        )
    return [*parts[arrays[0]]] if arrays else []


def _parts(document: dict[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield the arrays in a JSON object, and the objects that contain no array, with their paths."""
    for name, value in document.items():
        if isinstance(value, dict | list | tuple) and not _ABOUT.fullmatch(name):
            inner = [(f"{name}.{path}", part) for path, part in _parts(value)] if isinstance(value, dict) else []
            yield from inner or [(name, value)]
