"""The board's scripts and styles, and a page that holds a single game or replay and needs neither a server nor Python.

>>> from distlib.browser._board import cover
>>> page(cover.hasty()).startswith("<!doctype html>")
True
"""

from __future__ import annotations

from importlib.resources import files

from distlib._hooks import BOARD_FILE
from distlib.browser._board.board import Board
from distlib.browser._board.precomputed import required_scenes
from distlib.browser._board.scene import Json, pack

SCRIPTS = (
    *("words", "dom", "faces", "puppets", "scenery", "tableau", "cast", "cards", "trays", "mail", "diagram"),
    *("steady", "todo", "ending", "view", "watch"),
    *("run", "adviser", "experiments", "guarantees", "opponent", "panels", "recovery", "play"),
    *("search", "attack", "designer", "closing", "rounds"),
)
"""The scripts in `static/board`, in the order in which they must run."""
STYLES = ("board", "faces", "scenery", "tableau", "ending", "opponent", "guarantees", "rounds", "designer")

PAGE = """<!doctype html><html lang="en"><meta charset="utf-8"><title>The board</title>
<meta name="viewport" content="width=device-width, initial-scale=1"><link rel="icon" href="data:,">
<style>:root {{ color-scheme: light dark; background: light-dark(#fbf8f2, #0f1320) }}
body {{ max-width: {width}px; margin: auto; padding: 16px }} {styles}</style>
<main></main><script>{script}</script>
<script>window.board = dsBoard.{start}(document.querySelector("main"), dsBoard.unpack({data}));</script></html>
"""


def script() -> str:
    """Return the board's scripts as one program, which defines the global `dsBoard`."""
    return "\n".join(_read(f"{name}.js") for name in SCRIPTS)


def styles() -> str:
    """Return the board's style sheets as one."""
    return "\n".join(_read(f"{name}.css") for name in STYLES)


def page(shown: Board | Json, width: int = 1180) -> str:
    """Return an HTML page that plays a board, all of whose scenes are precomputed, or that shows a film."""
    start, data = "watch", shown
    if isinstance(shown, Board):
        scenes = required_scenes(shown)
        start, data = "play", {**shown.level(), "scenes": scenes}
    return PAGE.format(width=width, styles=styles(), script=script(), start=start, data=pack(data))


@BOARD_FILE.attach
def _read(name: str) -> str:
    return (files("distlib.browser") / "static" / "board" / name).read_text(encoding="utf-8")
