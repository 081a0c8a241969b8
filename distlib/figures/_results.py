"""Tables of results, which are HTML in a notebook or a page, and aligned text in a terminal."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any
from unicodedata import category, east_asian_width

from distlib.figures._columns import formatted, is_number, native, text_of
from distlib.figures.figure import inline, stylesheet
from distlib.figures.svg import escape
from distlib.figures.table import Table


def table(rows: Iterable[Iterable[object]], columns: Iterable[object] | Mapping[Any, str], caption: str) -> Table:
    """Show rows of values as a table, with formatted and aligned numbers.

    Integers get thousands separators. The floats of a column share their number of decimals, which is enough for three
    significant digits of the largest and two of the smallest, and never rounds a value up to 1 or 100. Floats below
    0.0001 or from 10¹² upwards get an exponent. Digits beyond the twelfth are always rounded away, because they differ
    between processors.

    Parameters
    ----------
    rows : iterable of iterables
        One value for each column in each row. The first value names the row. `True` and `False` become "yes" and "no",
        infinity becomes ∞, and `None` or an empty collection becomes a dash. A list, tuple, set or dictionary is
        shown as its items, and anything else as its `str`. Text is never read as HTML, Markdown or TeX.
    columns : list or dict
        The headings, or a dictionary from each heading to the format of its column's numbers, such as `"{:.1%}"` or
        `"{:,.0f} ms"`. The format `""` keeps the default digits, and `"{} ms"` adds a unit to them.
    caption : str
        The text under the table. Words between backticks are set as code.

    Returns
    -------
    Table
        A notebook displays it when it is the value of a cell, and `print` shows it as plain text. Like a
        :class:`~distlib.figures.figure.Figure`, it has the attribute `html`, and `save` writes it to an `.html` file.
        Iterating over it yields the unformatted rows, so ``pandas.DataFrame(table(...))`` has typed columns.

    Raises
    ------
    TypeError
        If `rows`, a row or `columns` isn't an ordered collection.
    ValueError
        If a row has too few or too many values, or a format doesn't suit its column.

    Examples
    --------
    >>> from distlib import table
    >>> rows = [("none", 0.312, 4.46, False), ("deadline", 0.99, 12.0, True)]
    >>> columns = {"defence": "", "served": "{:.0%}", "slowest": "{} s", "recovers": ""}
    >>> print(table(rows, columns, "The same surge, with and without a deadline."))
    defence   served  slowest  recovers
    none         31%    4.5 s  no
    deadline     99%   12.0 s  yes
    The same surge, with and without a deadline.
    """
    if not isinstance(caption, str) or not caption.strip():
        raise ValueError(f"`caption` must say in words what the table shows, got {caption!r}")
    headings, templates = _read_columns(columns)
    values = _read_rows(rows, headings)
    by_column = [[row[column] for row in values] for column in range(len(headings))]
    texts = map(formatted, by_column, templates, headings)
    are_numeric = [any(map(is_number, column)) for column in by_column]
    return _Results(headings, values, [*zip(*texts, strict=True)], are_numeric, " ".join(caption.split()))


def _read_columns(columns: Iterable[object]) -> tuple[list[str], list[str]]:
    """Return the headings and their formats."""
    if isinstance(columns, Mapping):
        names, templates = [*columns], [*columns.values()]
    else:
        names = _listed(columns, "`columns` must be a list of headings, or a dictionary of formats")
        templates = [""] * len(names)
    if not names:
        raise ValueError("`columns` must have at least one heading, got none")
    if pairs := [name for name in names if isinstance(name, tuple) and "{" in str(name)]:
        raise TypeError(f"to give a column a format, make `columns` a dictionary, got the heading {pairs[0]!r}")
    return [*map(text_of, names)], templates


def _read_rows(rows: object, headings: list[str]) -> list[list[object]]:
    values = []
    for number, given in enumerate(_listed(rows, "`rows` must be a list of rows, such as a dictionary's `items()`")):
        row = _listed(given, f"`rows[{number}]` must be a list or a tuple of values")
        if len(row) != len(headings):
            raise ValueError(f"`rows[{number}]` must have one value for each of {headings}, got {len(row)}: {row}")
        values.append([*map(native, row)])
    return values


def _listed(items: object, rule: str) -> list[object]:
    """Return the items of a collection. Refuse one that would yield letters, only keys, or a changing order."""
    if isinstance(items, str | bytes | Mapping | set | frozenset) or not isinstance(items, Iterable):
        raise TypeError(f"{rule}, got {type(items).__name__} {items!r:.60}")
    return [*items]


class _Results(Table):
    """A table whose cells are plain text, and whose columns of numbers are aligned on the right."""

    def __init__(
        self,
        headings: Sequence[str],
        values: Sequence[Sequence[object]],
        rows: Sequence[Sequence[str]],
        are_numeric: Sequence[bool],
        caption: str,
    ) -> None:
        names, cells = [row[0] for row in rows], [[(words, "") for words in row[1:]] for row in rows]
        super().__init__(names, headings[1:], cells, corner=headings[0], alt=caption, caption=caption)
        self._lines, self._values, self._are_numeric = [headings, *rows], values, are_numeric

    def __iter__(self) -> Iterator[tuple[object, ...]]:
        class Row(tuple[object, ...]):
            _fields = tuple(self._lines[0])  # pandas names its columns after these, as it does for a named tuple.

        return map(Row, self._values)

    def _render(self) -> str:
        grid = self._grid(f'aria-label="{escape(self.caption)}"')
        return (
            f'<figure class="ds-figure ds-results" id="{self.identifier}"><style>{stylesheet()}</style>'
            f"{grid}<figcaption>{inline(self.caption)}</figcaption></figure>"
        )

    def _heading(self, column: int, words: str, scope: str) -> str:
        if not words:  # A screen reader would announce a heading without a name.
            return self._cell(column, words, "")
        return f'<th scope="{scope}"{self._alignment(column)}>{escape(words)}</th>'

    def _cell(self, column: int, words: str, tone: str) -> str:
        return f"<td{self._alignment(column)}>{escape(words)}</td>"

    def _alignment(self, column: int) -> str:
        return ' class="ds-number"' if self._are_numeric[column] else ""

    def __repr__(self) -> str:
        widths = [max(map(_width, column)) for column in zip(*self._lines, strict=True)]
        lines = ["  ".join(map(_padded, line, widths, self._are_numeric)).rstrip() for line in self._lines]
        return "\n".join([*lines, self.caption])


def _padded(text: str, width: int, is_on_the_right: bool) -> str:
    spaces = " " * (width - _width(text))
    return spaces + text if is_on_the_right else text + spaces


def _width(text: str) -> int:
    """Return how many columns of a terminal a text takes: two for a Chinese character, and none for an accent."""
    visible = (character for character in text if category(character) not in ("Mn", "Me", "Cf"))
    return sum(2 if east_asian_width(character) in "WF" else 1 for character in visible)
