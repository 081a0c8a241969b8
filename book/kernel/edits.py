"""Name what a reader has changed in a cell, and put the book's version back for a moment."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from types import CodeType
from typing import Any

from book.kernel.needs import statements
from distlib._cells import listings
from distlib._cells.listings import checksums, functions_in


def changed_in(original: str, code: str) -> list[str]:
    """Return the names of the methods, functions, classes and variables whose code differs from the book's."""
    return sorted({name for name, _ in {*_parts(original)} ^ {*_parts(code)}})


def functions_of(code: str) -> set[str]:
    """Return the qualified names of a cell's functions and methods."""
    return {_qualified(tree, name) for tree in ast.parse(code).body for name in functions_in(tree)}


@contextmanager
def books_code(names: Mapping[str, Any], versions: Sequence[tuple[str, str]]) -> Iterator[None]:
    """Suspend the edits of listings, and of the functions that these (original, edited) cells define."""
    with listings.books_code(), ExitStack() as undo:
        for original, code in (cell for cell in versions if "@listing(" not in cell[0]):
            codes = [compile(original, "the book", "exec", dont_inherit=True)]
            for each in codes:
                codes += [inner for inner in each.co_consts if isinstance(inner, CodeType)]
            for name in functions_of(original) & {*changed_in(original, code)}:
                with suppress(AttributeError, KeyError, StopIteration, ValueError):  # It isn't a function in both.
                    owner, _, method = name.partition(".")
                    mine = listings._function_of(vars(names[owner])[method] if method else names[owner])
                    undo.callback(setattr, mine, "__code__", mine.__code__)
                    mine.__code__ = next(each for each in codes if each.co_qualname == name)
        yield


def _parts(code: str) -> Iterator[tuple[str, str]]:
    """Yield a name and a fingerprint for each method in a cell, and for each of its other parts."""
    for statement in statements([code]):
        if isinstance(tree := statement.tree, ast.ClassDef | ast.FunctionDef):
            yield from ((_qualified(tree, part), checksum) for part, checksum in checksums(tree).items())
        elif statement.changes:  # A bare call, such as that of `claim`, defines nothing.
            yield ", ".join(sorted(statement.changes)), ast.dump(tree)


def _qualified(tree: Any, part: str) -> str:
    return f"{tree.name}.{part}" if part and isinstance(tree, ast.ClassDef) else str(tree.name)
