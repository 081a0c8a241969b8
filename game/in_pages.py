"""Find the part of the game that a page's Python needs in order to show the board for an edited cell."""

from __future__ import annotations

import ast
from pathlib import Path

from game import puzzles

ROOT = Path(__file__).parents[1]


def modules() -> list[Path]:
    """Return the files of the puzzles' displays, with those of the game that they import."""
    names = [f"{puzzles.package(name)}.display" for name in puzzles.NAMES]
    found: set[Path] = set()
    for name in names:
        path = _file_of(name)
        if path and path not in found:
            found.add(path)
            names += [name.rpartition(".")[0], *_imports(path)]
    return sorted(found)


def _file_of(name: str) -> Path | None:
    """Return the file of one of the game's modules or packages, or None if the name stands for anything else."""
    if name.partition(".")[0] != "game":
        return None
    place = ROOT.joinpath(*name.split("."))
    return next((path for path in (place / "__init__.py", place.with_suffix(".py")) if path.is_file()), None)


def _imports(path: Path) -> list[str]:
    """Return each module that a file imports from, and the qualified name of everything that it imports."""
    nodes = ast.walk(ast.parse(path.read_text(encoding="utf-8")))
    imports = [node for node in nodes if isinstance(node, ast.ImportFrom)]
    members = [f"{node.module}.{alias.name}" for node in imports for alias in node.names]
    return [*(node.module or "" for node in imports), *members]
