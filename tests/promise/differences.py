"""Find the cells of a released notebook that differ from today's, and the code that they depend on.

A cell counts as unchanged if its statements and all their dependencies are still present. Unrelated statements in
between don't matter, and neither do other names imported on the same line.
"""

from __future__ import annotations

import ast
from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from symtable import symtable

from tools.bundle_python import used


@dataclass(frozen=True)
class Statement:
    """A top-level statement in a notebook cell."""

    cell: int
    source: str
    needs: tuple[int, ...]
    """The indices of the statements that it depends on."""
    identity: int
    """A value that is equal for two statements if they and all their dependencies are identical."""


def unchanged_cells(released: Sequence[str], todays: Sequence[str]) -> dict[int, int]:
    """Map each released cell that is still a cell of today's notebook to its position there."""
    positions = {identities: cell for cell, identities in identities_by_cell(todays).items()}
    return {cell: positions[same] for cell, same in identities_by_cell(released).items() if same in positions}


def identities_by_cell(cells: Sequence[str]) -> dict[int, tuple[int, ...]]:
    """Return the identities of each cell's statements, apart from its imports, which print nothing."""
    identities: dict[int, tuple[int, ...]] = {}
    for statement in statements_of(cells):
        if not statement.source.startswith(("import ", "from ")):
            identities[statement.cell] = (*identities.get(statement.cell, ()), statement.identity)
    return identities


def changed_cells(released: Sequence[str], todays: Sequence[str]) -> set[int]:
    """Return the released cells that have a statement which today's notebook lacks."""
    still_there = {statement.identity for statement in statements_of(todays)}
    return {statement.cell for statement in statements_of(released) if statement.identity not in still_there}


def needed_by(cells: Container[int], statements: Sequence[Statement]) -> set[int]:
    """Return the indices of these cells' statements, and of all the statements that they depend on."""
    wanted = {place for place, statement in enumerate(statements) if statement.cell in cells}
    for place in range(len(statements) - 1, -1, -1):  # a statement needs only earlier ones
        if place in wanted:
            wanted |= {*statements[place].needs}
    return wanted


def code_to_run(released: Sequence[str], cells: Container[int]) -> dict[int, str]:
    """Return the code to run, by cell: the whole of each of these cells, and what they need from the others."""
    statements = statements_of(released)
    parts: dict[int, list[str]] = {}
    for place in sorted(needed_by(cells, statements)):
        parts.setdefault(statements[place].cell, []).append(statements[place].source)
    return {cell: released[cell] if cell in cells else "\n".join(sources) for cell, sources in parts.items()}


def statements_of(cells: Iterable[str]) -> list[Statement]:
    """Return the statements of a notebook, in order."""
    statements: list[Statement] = []
    latest: dict[str, int] = {}  # for each name, the last statement that assigned it or may have mutated it
    modules: set[str] = set()
    generators: set[str] = set()
    draws: dict[str, set[str]] = {}  # for each function, the random generators that a call of it advances
    for number, cell in enumerate(cells):
        for node, source in split(cell):
            bound, read, mutated = names_in(source)
            if isinstance(node, ast.Import | ast.ImportFrom):
                modules |= bound
            changed = bound | (mutated - modules)
            changed |= {generator for name in read for generator in draws.get(name, ())}
            if isinstance(node, ast.Assign) and "default_rng(" in source:
                generators |= bound
            if isinstance(node, ast.FunctionDef):
                draws[node.name] = changed & generators
            needs = sorted({latest[name] for name in read | changed if name in latest})
            identity = hash((source, *(statements[place].identity for place in needs)))
            latest |= dict.fromkeys(changed, len(statements))
            statements.append(Statement(number, source, tuple(needs), identity))
    return statements


@cache
def split(cell: str) -> list[tuple[ast.stmt, str]]:
    """Return each statement of a cell with its normalized source. Most cells are the same in several releases."""
    return [(node, ast.unparse(node)) for node in one_import_each(ast.parse(cell).body)]


@cache
def names_in(source: str) -> tuple[set[str], set[str], set[str]]:
    """Return the names that a statement binds, those that it reads, and those whose objects it may mutate."""
    symbols = symtable(source, "cell", "exec").get_symbols()
    bound = {symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported()}
    return bound, used(source), may_change(ast.parse(source).body[0])


def one_import_each(nodes: Iterable[ast.stmt]) -> Iterator[ast.stmt]:
    """Split each import of several names into one import per name."""
    for node in nodes:
        if isinstance(node, ast.ImportFrom):
            yield from (ast.ImportFrom(node.module, [alias], node.level) for alias in node.names)
        else:
            yield node


def may_change(node: ast.stmt) -> set[str]:
    """Return the names of the objects that a statement may mutate, such as a list or a random number generator."""
    parts = [part.func if isinstance(part, ast.Call) else part for part in ast.walk(node)]
    owners = [part.value for part in parts if isinstance(part, ast.Attribute | ast.Subscript)]
    return {owner.id for owner in owners if isinstance(owner, ast.Name)}
