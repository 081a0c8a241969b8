"""The board's scripts and style sheets. The book adds those of its puzzles, which are in `game/static/board`."""

from __future__ import annotations

from importlib.resources import files

from distlib._cells.hooks import BOARD_FILE

SCRIPTS = (
    *("words", "dom", "faces", "cast", "cards", "trays", "mail", "diagram", "steady", "todo", "ending", "view"),
    *("watch", "run", "adviser", "experiments", "guarantees", "opponent", "panels", "recovery", "play", "search"),
)
"""The scripts in `static/board`, in the order in which they must run."""
STYLES = ("board", "faces", "ending", "opponent", "guarantees")


def script() -> str:
    """Return the board's scripts as one program, which defines the global `dsBoard`."""
    return "\n".join(_read(f"{name}.js") for name in SCRIPTS)


def styles() -> str:
    """Return the board's style sheets as one."""
    return "\n".join(_read(f"{name}.css") for name in STYLES)


@BOARD_FILE.attach
def _read(name: str) -> str:
    return (files("distlib.browser") / "static" / "board" / name).read_text(encoding="utf-8")
