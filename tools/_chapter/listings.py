"""Copy the library's code into the cells that are tagged `listing`. A new one starts as a ``source(...)`` call."""

from __future__ import annotations

import ast
import inspect
import sys
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Any

from book.kernel.needs import code_of, needs
from distlib._cells.listings import checksums, definition_of, functions_in, mark_of

TAG = "listing"
MOST_COLUMNS = 92
"""How many columns of code a page shows without scrolling."""
IMPORT = "from distlib import listing"

Wanted = tuple[str, str | None]
"""The expression for a class or function, and the name of one method, or None for all of it."""


class UnlistableError(Exception):
    """A cell asks for something that can't be an editable listing."""


def refresh(cells: Sequence[Any]) -> None:
    """Rewrite each listing from the library, and import the decorator if the notebook doesn't yet."""
    code = [cell for cell in cells if cell["cell_type"] == "code"]
    for number, cell in enumerate(code):
        if is_listing(cell):
            _import_decorator(code[: number + 1])
            try:
                cell["source"] = _rewritten([_text(each) for each in code[:number]], _text(cell))
            except UnlistableError as error:
                raise UnlistableError(f"the cell {cell['id']!r} can't be a listing: {error}") from None


def is_listing(cell: Any) -> bool:
    """Return whether a notebook's cell is tagged as a listing."""
    return TAG in cell["metadata"].get("tags", ())


def wide_lines(cells: Sequence[Any]) -> list[str]:
    """Return the lines of the listings that a page would clip."""
    lines = (line for cell in cells if is_listing(cell) for line in _text(cell).splitlines())
    return [line.strip() for line in lines if len(line) > MOST_COLUMNS and not line.startswith("@listing(")]


def _text(cell: Any) -> str:
    return "".join(cell["source"])


def _import_decorator(cells: Sequence[Any]) -> None:
    """Add the import after the first one from `distlib`, unless one of the cells has it."""
    if needs([_text(cell) for cell in cells], "listing"):
        return
    for cell in cells:
        for statement in ast.parse(_text(cell)).body:
            if isinstance(statement, ast.ImportFrom) and statement.module == "distlib":
                lines = _text(cell).split("\n")
                lines.insert(statement.end_lineno or 0, IMPORT)
                cell["source"] = "\n".join(lines)
                return
    cells[-1]["source"] = f"{IMPORT}\n{_text(cells[-1])}"


def _rewritten(above: list[str], source: str) -> str:
    """Replace a cell's listings and calls of `source`, and keep its other statements."""
    lines = source.split("\n")
    statements = [each for each in ast.parse(source).body if mark_of(each) or _is_source_call(each)]
    if not statements:
        raise UnlistableError("it must call `source` with the classes, methods or functions to list")
    for statement in reversed(statements):
        first, last = _first_line(statement) - 1, statement.end_lineno
        earlier = [*above, "\n".join(lines[:first])]
        groups = groupby(_wanted(statement, earlier), key=lambda each: each[0])
        parts = [_listing(name, _value(name, earlier), [each for _, each in group]) for name, group in groups]
        lines[first:last] = ["\n\n".join(parts)]
    return "\n".join(lines)


def _is_source_call(statement: ast.stmt) -> bool:
    return isinstance(statement, ast.Expr) and ast.unparse(statement).startswith("source(")


def _wanted(statement: Any, above: list[str]) -> Iterator[Wanted]:
    """Yield what a statement lists. A class that has nothing but methods stands for just those."""
    if mark := mark_of(statement):
        methods = functions_in(statement)
        is_excerpt = isinstance(statement, ast.ClassDef) and not statement.bases and len(methods) == len(statement.body)
        yield from ((ast.unparse(mark.args[0]), name) for name in (methods if is_excerpt else [None]))
        return
    if statement.value.keywords or any(isinstance(each, ast.Starred) for each in statement.value.args):
        raise UnlistableError("name each thing to list, without options, or remove the tag")
    for thing in statement.value.args:
        if isinstance(thing, ast.Attribute) and isinstance(_value(ast.unparse(thing.value), above), type):
            yield ast.unparse(thing.value), thing.attr
        else:
            yield ast.unparse(thing), None


def _value(expression: str, above: list[str]) -> Any:
    names = {"__name__": __name__}
    try:
        exec(code_of(needs(above, expression)), names)
        return eval(expression, names)
    except (NameError, AttributeError) as error:
        raise UnlistableError(error) from None


def _listing(expression: str, original: Any, methods: list[str | None]) -> str:
    """Return the decorated text of a class or function, or of some of a class's methods."""
    if not original.__module__.startswith("distlib."):
        raise UnlistableError(f"`{expression}` isn't the library's, so readers edit it where it is defined")
    node, lines = definition_of(original), inspect.getsource(sys.modules[original.__module__]).splitlines()

    def text_of(definition: Any) -> str:
        return "\n".join(lines[_first_line(definition) - 1 : definition.end_lineno])

    if None in methods:
        text = text_of(node)
    else:
        own = functions_in(node)
        if missing := [name for name in methods if name not in own]:
            raise UnlistableError(
                f"`{expression}` doesn't define `{missing[0]}` itself. If it is inherited, list it from the base "
                f"class, which may be `{expression}.__base__`"
            )
        text = f"class {node.name}:\n" + "\n\n".join(text_of(own[str(name)]) for name in methods)
    stamp = "".join(checksums(ast.parse(text).body[0]).values())
    return f'@listing({expression}, "{stamp}")\n{text}'


def _first_line(statement: Any) -> int:
    return int(min(each.lineno for each in (statement, *getattr(statement, "decorator_list", ()))))
