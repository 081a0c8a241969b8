"""Find the statements of earlier cells that a cell needs, without running any of them.

The analysis follows global names. It sees assignments and the usual ways of changing a collection, but not a change
that is hidden inside a call, such as a draw from a shared random generator. An edited listing changes the library,
so everything below it needs it, whereas nothing needs an unedited one.

>>> print(code_of(needs(["size = 3", "unused = 4", "quorum = size // 2 + 1"], "print(quorum)")))
size = 3
quorum = size // 2 + 1
"""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import groupby
from symtable import symtable
from typing import NamedTuple

from distlib._cells.listings import checksums, globals_in, mark_of

DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef, ast.Lambda)
MUTATORS = {"add", "append", "clear", "discard", "extend", "insert", "pop", "remove", "setdefault", "sort", "update"}
ANY_NAME = "*"
"""What ``from module import *`` binds, and what an edited listing changes."""


class Statement(NamedTuple):
    """A top-level statement. An import of several names counts as one statement for each name."""

    cell: int
    tree: ast.stmt
    text: str
    reads: set[str]
    """The global names that it uses before assigning them."""
    reads_later: set[str]
    """The global names that its functions look up when they are called."""
    binds: set[str]
    """The names that it certainly assigns."""
    changes: set[str]
    """The names that it may assign, or whose values it may change."""


def needs(above: Sequence[str], code: str) -> list[Statement]:
    """Return the statements of the cells `above` that `code` depends on, directly or indirectly, in order."""
    every = statements([*above, code])
    wanted = {(name, place) for place, each in enumerate(every) if each.cell == len(above) for name in each.reads}
    kept, seen = set(), set()
    while wanted:
        name, used_at = wanted.pop()
        seen.add((name, used_at))
        for place in reversed(range(used_at)):
            statement = every[place]
            if name in statement.changes or ANY_NAME in statement.changes:
                kept.add(place)
                wanted |= {(other, place) for other in statement.reads} - seen
                wanted |= {(other, used_at) for other in statement.reads_later} - seen
            if name in statement.binds:
                break
    return [every[place] for place in sorted(kept) if every[place].cell < len(above)]


def statements(cells: Sequence[str]) -> list[Statement]:
    """Return all the statements of some cells. A cell with a syntax error has none."""
    return [statement for number, source in enumerate(cells) for statement in _statements(source, number)]


def code_of(chosen: Iterable[Statement]) -> str:
    """Return statements as they were written, except that an import lists only the chosen names."""
    lines = []
    for _, group in groupby(chosen, lambda each: (each.cell, each.tree.lineno, each.tree.col_offset)):
        first, *others = group
        lines.append(", ".join([first.text, *(other.text.partition(" import ")[2] for other in others)]))
    return "\n".join(lines)


def used(code: str) -> set[str]:
    """Return the global names that `code` uses before assigning them."""
    return _reads(ast.parse(code).body)


def is_valid(source: str) -> bool:
    """Return whether a cell is free of syntax errors."""
    try:
        symtable(source, "cell", "exec")
    except (SyntaxError, ValueError):
        return False
    return True


@lru_cache(maxsize=2000)  # enough for every cell of the book
def _statements(source: str, cell: int) -> list[Statement]:
    found = []
    for tree, text in _split(source) if is_valid(source) else ():
        inner = {name for node in ast.walk(tree) if isinstance(node, DEFINITIONS) for name in _globals(node)}
        binds, changes = _binds(tree), _changes(tree)
        if mark := mark_of(tree):
            is_edited = repr("".join(checksums(tree).values())) not in map(ast.unparse, mark.args)
            binds, changes = set(), {ANY_NAME} if is_edited else set()
        found.append(Statement(cell, tree, text, _reads([tree]), inner & _globals(tree), binds, changes))
    return found


def _split(source: str) -> Iterator[tuple[ast.stmt, str]]:
    for tree in ast.parse(source).body:
        if isinstance(tree, ast.ImportFrom):
            for name in tree.names:
                part = ast.copy_location(ast.ImportFrom(tree.module, [name], tree.level), tree)
                yield part, ast.unparse(part)
        else:
            decorators = [f"@{ast.get_source_segment(source, each)}" for each in getattr(tree, "decorator_list", ())]
            yield tree, "\n".join([*decorators, ast.get_source_segment(source, tree) or ""])


def _globals(node: ast.AST) -> set[str]:
    try:
        return globals_in(node)
    except SyntaxError:  # An inner function with `nonlocal` can't stand alone, and its outer function covers it.
        return set()


def _stored(*targets: ast.AST) -> set[str]:
    nodes = (node for target in targets for node in ast.walk(target))
    return {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}


def _reads(body: Sequence[ast.AST]) -> set[str]:
    names: set[str] = set()
    given: set[str] = set()
    for tree in body:
        match tree:
            case ast.For():
                read = _globals(tree.iter) | (_reads(tree.body + tree.orelse) - _stored(tree.target))
            case ast.With():
                read = _reads([item.context_expr for item in tree.items]) | (_reads(tree.body) - _stored(*tree.items))
            case ast.AugAssign():
                read = _globals(tree) | _stored(tree.target)
            case _:
                read = _globals(tree)
        names |= read - given
        given |= _binds(tree)
    return names


def _binds(tree: ast.AST) -> set[str]:
    match tree:
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
            return {tree.name}
        case ast.Import() | ast.ImportFrom():
            return {alias.asname or alias.name.partition(".")[0] for alias in tree.names}
        case ast.Assign():
            return _stored(*tree.targets)
    return set()


def _changes(node: ast.AST) -> set[str]:
    names = _binds(node)
    match node:
        case ast.Name() if not isinstance(node.ctx, ast.Load):
            names.add(node.id)
        case ast.Subscript() | ast.Attribute() if not isinstance(node.ctx, ast.Load):
            names |= _globals(node.value)
        case ast.Expr(ast.Call(ast.Attribute(owner, method))) if method in MUTATORS:
            names |= _globals(owner)
    if isinstance(node, (*DEFINITIONS, ast.comprehension)):
        return names
    return names.union(*map(_changes, ast.iter_child_nodes(node)))
