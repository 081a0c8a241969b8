"""Wrong calls are answered in the caller's words: what all ways to run nodes refuse, and whose line went wrong."""

from __future__ import annotations

import traceback
from collections.abc import Iterable, Mapping
from pathlib import Path
from types import TracebackType
from typing import Any


def require_by_name(argument: str, given: Any, example: str) -> None:
    """Refuse what does not map names to something: a single thing, or a list.

    >>> require_by_name("always", max, "{'agree': agree}")
    Traceback (most recent call last):
    TypeError: `always` must map names to what they stand for, such as {'agree': agree}, got <built-in function max>
    """
    if not isinstance(given, Mapping):
        raise TypeError(f"`{argument}` must map names to what they stand for, such as {example}, got {given!r}")


def require_several(argument: str, given: Any, example: str) -> None:
    """Refuse a single thing where there may be several."""
    if isinstance(given, str) or not isinstance(given, Iterable):
        raise TypeError(f"`{argument}` must be a list, such as {example}, got {given!r}")


def from_the_reader_on(error: Exception) -> Exception:
    """Return an error whose traceback begins with the reader's own code, and not with what called it."""
    frames: TracebackType | None = error.__traceback__
    while frames and frames.tb_frame.f_globals.get("__name__", "").startswith(("distlib.runtimes", "distlib.node")):
        frames = frames.tb_next
    return error.with_traceback(frames or error.__traceback__)


def quoted(error: Exception) -> tuple[str, str, str]:
    """Return what an error says, the last line of a cell that led to it, and what it notes besides: the steps."""
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if frame.line and not Path(frame.filename).exists()]  # a cell is no file
    line = "".join(f"Line {frame.lineno}: {frame.line}" for frame in own[-1:])
    return f"{type(error).__name__}: {error}", line, "\n".join(getattr(error, "__notes__", ()))
