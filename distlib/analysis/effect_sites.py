"""Where in the source of a protocol something is done, and whether a claim needs it there.

A handler's effects are values, and so nothing tells where they come from. But whoever makes one is on the stack at that
moment. So the nodes run as they are, and are watched. Then each place is left out once, by every node that comes there,
and the claims are asked again.
"""

from __future__ import annotations

import linecache
import sys
from collections.abc import Callable, Mapping
from itertools import islice
from types import FrameType
from typing import Any, NamedTuple

from distlib.node import Effect, Step
from distlib.runtimes._effects import MEANINGS

OPTIONAL: tuple[Any, ...] = tuple(effect for effect, meaning in MEANINGS.items() if meaning.is_optional)
"""The classes of effects that mutation testing may remove."""
MAKERS: Mapping[Any, str] = {kind.__init__.__code__: kind.__name__ for kind in OPTIONAL}


class Place(NamedTuple):
    """A part of the source: from a line and a column to a line and a column."""

    file: str
    line: int
    end_line: int
    column: int
    end_column: int
    method: str

    def __str__(self) -> str:
        lines = [line.encode() for line in linecache.getlines(self.file)[self.line - 1 : self.end_line]]
        if not lines:
            return f"{self.method}, line {self.line}"
        lines[-1] = lines[-1][: self.end_column]
        lines[0] = lines[0][self.column :]
        return f"{self.method}: {' '.join(b' '.join(lines).decode().split())}"


class Places:
    """Knows where the effects of the latest step were made. While a handler runs, it is the profiler of its thread."""

    def __init__(self) -> None:
        self.all: set[Place] = set()
        self._latest: list[tuple[Any, Place]] = []

    def run(self, handler: Callable[..., Step[Any]], *arguments: Any) -> Step[Any]:
        """Return the step that a handler takes."""
        outer = sys.getprofile()
        if outer is self or (outer and not callable(outer)):  # a handler has called another; or somebody measures
            return handler(*arguments)
        self._latest = []
        sys.setprofile(self)
        try:
            return handler(*arguments)
        finally:
            sys.setprofile(outer)

    def __call__(self, frame: FrameType, event: str, argument: Any) -> None:
        """Take an event of the interpreter."""
        if event == "call" and frame.f_code in MAKERS and frame.f_back is not None:
            place = _place(frame.f_back)
            self.all.add(place)
            self._latest.append((frame.f_locals["self"], place))

    def is_at(self, place: Place, handler: str, effect: Effect) -> bool:
        """Return whether an effect of the latest step was made there."""
        return any(made is effect and place == its for made, its in self._latest)


def _place(frame: FrameType) -> Place:
    """Return what a frame is at."""
    code = frame.f_code
    positions = next(islice(code.co_positions(), frame.f_lasti // 2, None))
    line, end_line, column, end_column = (position or 0 for position in positions)
    return Place(code.co_filename, line, end_line, column, end_column, code.co_qualname.partition(".<locals>")[0])
