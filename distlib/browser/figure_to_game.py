"""A figure of a failing run, opened in a page as a game: a step before its end, to go through it or do something else.

The cell that drew the figure runs once more. So the game is about what was explored there, and begins with the run that
was drawn.
"""

from __future__ import annotations

from typing import Any, NamedTuple

from distlib import _hooks
from distlib.browser import cells
from distlib.browser.game import Game
from distlib.figures.spacetime import spacetime
from distlib.runtimes.explorer.exploration import Exploration, explore
from distlib.runtimes.trace import Trace


class Explored(NamedTuple):
    """What was explored, and what came of it."""

    nodes: Any
    options: dict[str, Any]
    found: Exploration

    @property
    def runs(self) -> list[Trace]:
        """The runs that were found, first those that fail."""
        found = self.found
        return [*found.violations.values(), *found.stuck.values(), *found.witnesses.values()]


class Drawn(BaseException):
    """A cell was about to draw this. It is no error, and nothing that a cell does may catch it."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace


def play(code: str, page: str, number: int, run: str = "", width: float = 385) -> str:
    """Return a run of the game about what a cell draws, as HTML; without one, the run that it draws.

    For the cell see :func:`distlib.browser.cells.answer`, for the rest :meth:`distlib.browser.game.Game.show`.
    """
    cell = code, page, number
    if cell not in cells.games:
        # To stop at the first that fails is quicker. But a cell may want to draw another.
        explored, trace = _run(cell, stop_at_violation=True)
        if trace is None:
            explored, trace = _run(cell)
        if not explored:
            return cells.play(code, page, number, run, width)
        about = next((one for one in explored if any(trace is other for other in one.runs)), explored[-1])
        trace = trace or next(iter(about.runs), None)  # a chapter may draw in its own way
        cells.games.clear()
        cells.games[cell] = Game(about.nodes, **about.options)
        if trace is not None and not run:
            return cells.games[cell].show_trace(trace, width)
    return cells.play(code, page, number, run, width)


def _run(cell: tuple[str, str, int], **more: Any) -> tuple[list[Explored], Trace | None]:
    """Run a cell until it draws a run that it has explored. Return what it has explored, and that run."""
    explored: list[Explored] = []

    def explore_and_record(nodes: Any, **options: Any) -> Exploration:
        explored.append(Explored(nodes, options, explore(nodes, **options | more)))
        return explored[-1].found

    def draw(run: Any, *arguments: Any, **options: Any) -> Any:
        if any(run is trace for one in explored for trace in one.runs):
            raise Drawn(run)
        return spacetime(run, *arguments, **options)

    with _hooks.EXPLORE.replaced_by(explore_and_record), _hooks.SPACETIME.replaced_by(draw):
        try:
            cells.answer(*cell)
        except Drawn as drawn:
            return explored, drawn.trace
    return explored, None
