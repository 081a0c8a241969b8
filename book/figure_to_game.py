"""Find the exploration behind the figure of a counterexample, so that the figure can be opened as a game.

The cell that drew the figure is run again to capture its exploration. The game uses the same nodes and options and
starts from the run that was drawn, so the reader can step through that run or try a different schedule.
"""

from __future__ import annotations

from typing import Any, NamedTuple

from book import cells
from distlib._cells import hooks
from distlib.figures.spacetime import spacetime
from distlib.runtimes.explorer.exploration import Exploration, explore
from distlib.runtimes.trace import Trace


class Explored(NamedTuple):
    """The arguments and the result of one call to `explore`."""

    nodes: Any
    options: dict[str, Any]
    found: Exploration

    @property
    def runs(self) -> list[Trace]:
        """The traces that the exploration found, with counterexamples first."""
        found = self.found
        return [*found.violations.values(), *found.stuck.values(), *found.witnesses.values()]


class Drawn(BaseException):
    """Carries the trace a cell was about to draw. It derives from BaseException so that the cell doesn't catch it."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace


def _capture(cell: tuple[str, str, int]) -> tuple[Explored | None, Trace | None]:
    """Run a cell, and return the exploration that its figure comes from and the trace that it draws, if any."""
    # Stopping at the first violation is faster, but the cell may draw a different trace.
    explored, trace = _run(cell, stop_at_violation=True)
    if trace is None:
        explored, trace = _run(cell)
    if not explored:
        return None, None
    about = next((one for one in explored if any(trace is other for other in one.runs)), explored[-1])
    return about, trace or next(iter(about.runs), None)  # a chapter may use its own drawing function


def _run(cell: tuple[str, str, int], **more: Any) -> tuple[list[Explored], Trace | None]:
    """Run a cell until it draws a trace from one of its explorations. Return the explorations and that trace."""
    explored: list[Explored] = []

    def explore_and_record(nodes: Any, **options: Any) -> Exploration:
        explored.append(Explored(nodes, options, explore(nodes, **options | more)))
        return explored[-1].found

    def draw(run: Any, *arguments: Any, **options: Any) -> Any:
        if any(run is trace for one in explored for trace in one.runs):
            raise Drawn(run)
        return spacetime(run, *arguments, **options)

    with hooks.EXPLORE.replaced_by(explore_and_record), hooks.SPACETIME.replaced_by(draw):
        try:
            cells.answer(*cell)
        except Drawn as drawn:
            return explored, drawn.trace
    return explored, None
