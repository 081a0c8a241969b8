"""Edit a chapter's cells as a reader would, and run them with only the earlier statements that they need."""

import ast
import io
import re
import sys
from contextlib import ExitStack, redirect_stdout
from dataclasses import dataclass
from functools import cache
from types import ModuleType
from unittest.mock import patch

import pytest

from book.kernel.needs import code_of, needs
from distlib import claims
from distlib._cells import listings
from distlib.figures.figure import taken
from tests.chapters import experiments_path
from tests.compiling import with_source
from tests.repository import ROOT, code_cells, python_of, read, short


@dataclass
class Outcome:
    """What an edited cell and its claims printed. `outcome["name"]` is one of the notebook's variables."""

    text: str
    names: dict

    def __getitem__(self, name):
        assert name in self.names, f"The cells that ran define no `{name}`. Update the test that reads it."
        return self.names[name]

    def __repr__(self):
        return self.text

    @property
    def marks(self):
        """The claims' outcomes, such as "✓?"."""
        return "".join(re.findall(r"^[✓✗?](?= )", self.text, re.MULTILINE))

    @property
    def agrees(self):
        return set(self.marks) == {"✓"}


def cells_of(chapter):
    """Return the sources of a chapter's code cells, and the positions of those that are tagged `experiment`."""
    cells = code_cells(read(ROOT / "chapters" / f"{chapter}.ipynb"))
    tagged = [number for number, cell in enumerate(cells) if "experiment" in cell["metadata"].get("tags", ())]
    return [python_of(cell) for cell in cells], tagged


def metadata_of(chapter):
    """Return the metadata of each of a chapter's code cells."""
    return [cell["metadata"] for cell in code_cells(read(ROOT / "chapters" / f"{chapter}.ipynb"))]


def parameters(source):
    """Return the assignments in a cell's first paragraph, by name."""
    last_line = source.partition("\n\n")[0].count("\n") + 1
    statements = [each for each in ast.parse(source).body if each.end_lineno <= last_line]
    return {ast.unparse(each.targets[0]): each for each in statements if isinstance(each, ast.Assign)}


def experiment(chapter, which=0, /, **values):
    """Run one of a chapter's experiments with other parameters. A value is a number, or a string of code."""
    sources, tagged = cells_of(chapter)
    number = tagged[which]
    for name, value in values.items():
        assert name in parameters(sources[number]), (
            f"The experiment has no parameter `{name}`. Update {short(experiments_path(chapter))}."
        )
        assignment, lines = parameters(sources[number])[name], sources[number].splitlines()
        lines[assignment.lineno - 1 : assignment.end_lineno] = [f"{name} = {value}"]
        sources[number] = "\n".join(lines)
    return run_edited(sources, number)


def edit(chapter, old, new, following=0):
    """Replace some code that is in exactly one cell, and run that cell and a number of `following` ones."""
    sources, _ = cells_of(chapter)
    number = cell_with(old, sources)
    sources[number] = sources[number].replace(old, new)
    return run_edited(sources, number, following)


@cache
def unchanged(chapter, piece):
    """Run the one cell that contains a piece of code. The notebook's own run checks the claims after it."""
    sources, _ = cells_of(chapter)
    number = cell_with(piece, sources)
    return run_edited(sources[: number + 1], number)


@cache
def variable(chapter, name):
    """Return the value that a name has at the end of a chapter, running only the statements that it needs."""
    sources, _ = cells_of(chapter)
    return run_edited([*sources, f"_ = {name}"], len(sources))[name]


def cell_with(piece, sources):
    numbers = [number for number, source in enumerate(sources) if piece in source]
    assert len(numbers) == 1, f"{len(numbers)} cells contain {piece!r}, not one. Update the test that quotes it."
    return numbers[0]


def run_edited(sources, edited, following=0):
    """Run the edited cell, and every later cell with a claim that depends on it."""
    shown, needed = [], []
    for number in range(edited, len(sources)):
        is_asked_for = number <= edited + following
        if is_asked_for or "claim(" in sources[number]:
            statements = needs(sources[:number], sources[number])
            if is_asked_for or any(each.cell == edited and each.text[:5] != "from " for each in statements):
                shown.append(number)
                needed += statements
    notebook, output = ModuleType("__main__"), io.StringIO()
    as_for_a_reader = patch.multiple(
        claims, stops_at_failures=False, display=lambda data, raw: print(data["text/plain"])
    )
    with as_for_a_reader, pytest.MonkeyPatch.context() as patches, taken(), ExitStack() as cleanup:
        patches.setitem(sys.modules, "__main__", notebook)
        patches.setattr(notebook, "display", print, raising=False)  # which IPython provides
        cleanup.callback(listings.enforce, {})
        for number, source in enumerate(sources):
            stream = output if number in shown else io.StringIO()
            with redirect_stdout(stream):
                _execute(source if number in shown else _part_of(number, needed), vars(notebook))
    return Outcome(output.getvalue(), vars(notebook))


def _part_of(cell, statements):
    unique = {(each.tree.lineno, each.text): each for each in statements if each.cell == cell}
    return code_of(unique[key] for key in sorted(unique))


def _execute(source, names):
    """Run a cell, and print the value of its last line as a notebook would."""
    file = with_source(source).co_filename  # Listings and searches read the source, even that of an earlier cell.
    tree = ast.parse(source)
    last = tree.body.pop() if tree.body and isinstance(tree.body[-1], ast.Expr) else None
    exec(compile(tree, file, "exec"), names)
    if last and (value := eval(compile(ast.Expression(last.value), file, "eval"), names)) is not None:
        print(value)
