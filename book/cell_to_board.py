"""Answer a page's questions about the board for one of its cells, whose code the reader may have edited.

The cell is run until it calls `explore`, and the board gets the same arguments. A cell that draws a counterexample also
supplies the run that it draws.
"""

from __future__ import annotations

import json
import re
from html import unescape
from typing import Any

from book import cells, figure_to_game
from book.translation import _board_words_of
from distlib._cells import listings
from distlib.browser._board.board import Board
from distlib.browser._board.display import Display
from distlib.browser._board.displays.banks import Banks
from distlib.browser._board.displays.protocols import for_nodes
from distlib.browser._board.scene import Json, translated
from distlib.runtimes.trace import Trace
from distlib.runtimes.validation import quoted
from game import puzzles

MOST_BOARDS = 4
PUZZLE = re.compile(r'\bpuzzle\("([^"]+)"\)')
"""Matches the code of a puzzle's cell, capturing the puzzle's name."""

_boards: dict[tuple[str, str, int], tuple[Board, str, listings.Edits]] = {}
"""The latest boards, by cell, each with the run that its figure shows and the edits of listings in its code."""


class _NoGameError(Exception):
    """The cell explores nothing, or it stops before it can."""


def ask(code: str, page: str, number: int, question: str, run: str = "", is_figure: bool = False) -> str:
    """Return, as JSON, the "level" of a cell's board, or the "scene" or the "advice" after a run.

    If the code fails or explores nothing, the result is an object with the key "error".
    """
    cell = code, page, number
    try:
        if cell not in _boards:
            if len(_boards) == MOST_BOARDS:
                del _boards[next(iter(_boards))]
            _boards[cell] = *_open(cell, is_figure=is_figure), listings._in_force
        board, drawn, edits = _boards[cell]
        if edits != listings._in_force:
            listings.enforce(edits)
        try:
            found = _answer(board, question, run, drawn)
        except Exception:  # a display may not suit edited code, whereas the default suits any
            board.display = board.painter.display = Display()
            found = _answer(board, question, run, drawn)
    except _NoGameError as error:
        found = {"error": str(error)}
    except Exception as error:
        said, line, _ = quoted(error)
        found = {"error": "\n".join(filter(None, (line, said)))}
    words = _board_words_of(page)
    found = translated(found, words.say) if words.table else found
    if cell in _boards and type(_boards[cell][0].display) is Banks and not page.startswith("book/"):
        found = translated(found, lambda text: text.replace("Alice", "Ann"))  # the payer's name in the chapters
    return json.dumps(found)


def _answer(board: Board, question: str, run: str, drawn: str) -> Json:
    if question == "level":
        return {**board.level(), "drawn": drawn}
    return board.scene(run) if question == "scene" else board.advice(run)


def _open(cell: tuple[str, str, int], *, is_figure: bool) -> tuple[Board, str]:
    explored, trace = figure_to_game._capture(cell) if is_figure else (None, None)
    nodes, options = _arguments(cell) if explored is None else (explored.nodes, explored.options)
    named = PUZZLE.search(cell[0])
    display = puzzles.display(named[1]) if named and named[1] in puzzles.NAMES else for_nodes(nodes)
    board = Board(nodes, display, **options)
    return board, board._run_of(trace) if isinstance(trace, Trace) else ""


def _arguments(cell: tuple[str, str, int]) -> tuple[Any, dict[str, Any]]:
    """Run a cell until it calls `explore`, and return the arguments of that call."""
    token = cells.is_to_be_played.set(True)
    try:
        said = cells.answer(*cell)
    except cells.Played as played:
        return played.nodes, played.options
    finally:
        cells.is_to_be_played.reset(token)
    refusal = re.search(f"<pre>([^<]*)</pre>{cells._ERROR}", said)
    raise _NoGameError(unescape(refusal[1]) if refusal else "This code never calls explore, so there is no game.")
