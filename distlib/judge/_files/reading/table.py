"""Parse tabular histories: CSV and the variants of it that spreadsheets export."""

from __future__ import annotations

import json
import re
from collections.abc import Collection
from contextlib import suppress
from functools import lru_cache
from itertools import islice
from typing import Any, Final

from distlib._reading.records import csv_rows, find_delimiter
from distlib.judge._files.reading.edn import read_edn
from distlib.judge._files.reading.names import fields_named, plain
from distlib.judge._files.reading.values import DECODER, frozen
from distlib.judge._files.reading.words import NAMES, meaning_of

MOST_LINES_ABOVE: Final = 30
"""How many lines to search for the header row, which may be preceded by a title."""
BLANK: Final = {"", "-", "—", "n/a", "N/A"}
NULLS: Final = ("null", "none", "nil", "(null)", "(none)", "(nil)", "<null>", "<nil>", "\\n")
WORDS: Final = {"true": True, "false": False} | dict.fromkeys(NULLS)
CHANGE: Final = re.compile(r"(\w+) *(?:->|=>|→) *(\w+)")
PRINTED: Final = re.compile(r"\(integer\) (-?\d+)|b'([^'\\]+)'")  # by redis-cli, or as Python's bytes
DECORATION: Final = re.compile(r"[-+:=]*|\(\d+ rows?\)")
"""An empty row, a rule of a Markdown table, or the footer that psql prints."""


def read_table(text: str, chosen: Collection[str]) -> tuple[list[tuple[int, dict[str, Any]]], list[str]]:
    """Return the non-empty cells of each row below the header, and the columns, if there is a header."""
    mentioned = {plain(name.partition(".")[0]) for name in chosen}

    def known_names(row: tuple[int, list[str]]) -> int:
        cells = (cell for cell in row[1] if delimiter != " " or not cell.endswith(":"))  # as a JSON key does
        return len({cell for cell in cells if fields_named(cell) or plain(cell) in mentioned})

    for delimiter in (find_delimiter(text), " "):
        top = [*islice(csv_rows(text[: 2**16], delimiter, strict=False), MOST_LINES_ABOVE)]
        header_line, header = max(top, key=known_names, default=(0, []))
        if known_names((header_line, header)) >= (4 if delimiter == " " else 2):
            break
    else:
        return [], []
    names = [
        f"{name or 'column'} ({place + 1})" if not name or name in header[:place] else name
        for place, name in enumerate(header)
    ]
    rows = []
    for line, row in csv_rows(text, delimiter):
        if line < header_line and len(row) == len(names) and sum(map(bool, row)) > 3 and NAMES.keys() & row:
            raise ValueError(f"line {line} is an operation, so it must come after the header on line {header_line}")
        # Concatenated files repeat the header.
        if line <= header_line or row[: len(names)] == header or DECORATION.fullmatch("".join(row)):
            continue
        has_gap = delimiter == " " and sum(map(bool, row)) < sum(map(bool, header))
        if has_gap or (delimiter == "|" and 2 < len(row) < len(names) - (not header[-1])):
            raise ValueError(f"line {line} has fewer cells than line {header_line}. Write - in each empty one")
        if any(row[len(names) :]):
            raise ValueError(
                f"line {line} has {len(row)} cells, but line {header_line} names {len(names)} columns: "
                f'put quotes around any value that contains "{delimiter}"'
            )
        rows.append(
            (line, {name: read_cell(cell) for name, cell in zip(names, row, strict=False) if cell not in BLANK})
        )
    return rows, names


@lru_cache(maxsize=1024)
def read_cell(text: str) -> Any:
    """Parse a cell as a keyword such as TRUE, as JSON or as EDN, and otherwise return it as a string.

    >>> [read_cell(text) for text in ("3", "[2, 3]", "[2 3]", "2 -> 3", "TRUE", "a b")]
    [3, (2, 3), (2, 3), (2, 3), True, 'a b']
    """
    if text.isascii() and text.isdecimal() and text[0] != "0":  # Most cells are, and JSON's decoder is much slower.
        return int(text)
    if printed := PRINTED.fullmatch(text):
        return read_cell(printed[1] or printed[2])
    if text.lower() in WORDS:
        return WORDS[text.lower()]
    with suppress(json.JSONDecodeError):
        return frozen(DECODER.decode(text))
    if change := CHANGE.fullmatch(text):
        return tuple(map(read_cell, change.groups()))
    is_set = text[0] == "{" and ":" not in text  # as Python prints it
    is_remark = re.fullmatch(r"\(\D+\)", text) and meaning_of(text)  # such as (empty) or (timed out)
    if (text[0] in "[(#" and not is_remark) or is_set:
        with suppress(ValueError):
            ((_, value),) = read_edn("#" * is_set + text.replace("'", '"'))
            return value
    return text
