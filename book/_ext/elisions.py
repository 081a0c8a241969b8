"""Find the parts of an open cell that only present its result: a figure's caption, and a table's formatting."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Set
from html import unescape
from typing import NamedTuple

from book._ext.fold_labels import statements

CAPTION = re.compile("<figcaption[^>]*>(.*?)</figcaption>", re.DOTALL)
NOT_WORDS = re.compile(r"[\s`]|〔.*?〕")
"""Matches what may differ between a string and its caption: spacing, markup, and the label of a missing translation."""
BEFORE_CAPTION = re.compile(r"(?m)^[^#\n]*?(?P<gap>(?<=[,(])\s+)(?P<keyword>\w+=)?\Z")
"""Matches the end of the code that precedes an argument, unless that ends in a comment."""
SPACE = "\N{NO-BREAK SPACE}"


class Elision(NamedTuple):
    """A range of a cell's characters, and what a page shows in its place. If that is nothing, it is whole lines."""

    start: int
    end: int
    shown: str
    is_formatting: bool


def text_of(html: str) -> str:
    """Return HTML without its tags."""
    return unescape(re.sub("<[^>]*>", "", html))


def elisions(code: str, output: str, needed: Set[str] = frozenset()) -> list[Elision]:
    """Return what to leave out of a cell with this output, in order. Other cells read the names in `needed`."""
    if "<figcaption" not in output:
        return []
    found = [*_formatting(code, needed)]
    for caption in _captions(code, output):
        if not any(other.start < caption.end and caption.start < other.end for other in found):
            found.append(caption)
    return sorted(found)


def as_shown(code: str, found: list[Elision]) -> str:
    r"""Return the code that a reader sees.

    >>> code = 'draw("all",\n     f"`b` has {x} left.")'
    >>> as_shown(code, elisions(code, "<figcaption><code>b</code> has 2 left.</figcaption>")).replace(SPACE, " ")
    'draw("all", "…")'
    """
    for start, end, shown, _ in reversed(found):
        code = code[:start] + shown + code[end:]
    return code


def names_from_above(code: str) -> set[str]:
    """Return the names that a cell reads, but doesn't assign."""
    names = [node for node in _nodes(code) if isinstance(node, ast.Name)]
    return {name.id for name in names} - {name.id for name in names if isinstance(name.ctx, ast.Store)}


def _nodes(code: str) -> Iterator[ast.AST]:
    return (node for statement in statements(code) for node in ast.walk(statement))


def _range(code: str, node: ast.expr | ast.stmt) -> tuple[int, int]:
    """Return where a node starts and ends, in characters. Python counts its columns in bytes."""
    lines = code.encode().splitlines(keepends=True)

    def position(line: int, column: int) -> int:
        return len((b"".join(lines[: line - 1]) + lines[line - 1][:column]).decode())

    return position(node.lineno, node.col_offset), position(node.end_lineno or 0, node.end_col_offset or 0)


# ---- Captions --------------------------------------------------------------------------------------------------------


def _captions(code: str, output: str) -> Iterator[Elision]:
    """Yield the strings that are captions in the output. Each joins the argument before it on its line."""
    captions = [NOT_WORDS.sub("", text_of(caption)) for caption in CAPTION.findall(output)]
    for node in (node for node in _nodes(code) if isinstance(node, ast.expr)):
        if (pattern := _pattern(node)) and any(re.fullmatch(pattern, caption) for caption in captions):
            start, end = _range(code, node)
            if before := BEFORE_CAPTION.search(code[:start]):
                start = before.start("gap")
                space = SPACE if code[start - 1] == "," else ""
                yield Elision(start, end, f'{space}{before["keyword"] or ""}"…"', is_formatting=False)
            else:
                yield Elision(start, end, '"…"', is_formatting=False)


def _pattern(node: ast.AST) -> str | None:
    """Return a pattern for the words of a string. An f-string must be a sentence, or a label could match as well."""
    match node:
        case ast.Constant(str(text)):
            return re.escape(NOT_WORDS.sub("", text))
        case ast.JoinedStr([*_, ast.Constant(str(end))] as parts) if end.endswith((".", "。")):
            return "".join(_pattern(part) or ".*" for part in parts)
    return None


# ---- Tables ----------------------------------------------------------------------------------------------------------


def _formatting(code: str, needed: Set[str]) -> Iterator[Elision]:
    """Yield a closing call of `table`, or only its columns and its caption if it also computes the rows."""
    match statements(code):
        case [*earlier, ast.Expr(ast.Call(ast.Name("table"), [rows, *others], keywords)) as call]:
            arguments = [*others, *(keyword.value for keyword in keywords)]
        case _:
            return
    if not arguments:
        return
    names = [node.id for node in _nodes(code) if isinstance(node, ast.Name)]
    own = {name.id for name in arguments if isinstance(name, ast.Name) and names.count(name.id) == 2} - needed
    for statement in earlier:
        match statement:
            case ast.Assign([ast.Name(name)]) if name in own:
                yield from _whole_lines(code, statement)
    if isinstance(rows, ast.Name) and (lines := [*_whole_lines(code, call)]):
        yield from lines
    else:
        comma = code.index(",", _range(code, rows)[1])
        yield Elision(comma + 1, _range(code, call)[1] - 1, f"{SPACE}…", is_formatting=True)


def _whole_lines(code: str, statement: ast.stmt) -> Iterator[Elision]:
    """Yield a statement's lines and any blank ones above them, unless it shares a line with another statement."""
    start, end = _range(code, statement)
    rest = re.match(r" *(#.*)?(\n|\Z)", code[end:])
    if statement.col_offset == 0 and rest:
        above = code[:start].rstrip("\n")
        yield Elision(len(above) + 1 if above else 0, end + rest.end(), "", is_formatting=True)
