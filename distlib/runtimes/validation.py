"""Argument checks that all runtimes share, and helpers that point an error at the caller's own code."""

from __future__ import annotations

import traceback
from collections.abc import Iterable, Mapping
from functools import partial
from numbers import Integral
from pathlib import Path
from types import TracebackType
from typing import Any, Literal, NoReturn, TypeAlias, get_args

from distlib._library import MACHINERY, in_library
from distlib.node import Effect, Effects, Node, World, _is_value, require_value

Network: TypeAlias = Literal["set", "multiset", "fifo"]
"""The network models that the `messages` argument can name."""


def require_by_name(argument: str, given: Any, example: str) -> None:
    """Raise a TypeError unless `given` is a mapping. Passing a single value or a list is a common mistake.

    >>> require_by_name("always", max, "{'agree': agree}")
    Traceback (most recent call last):
    TypeError: `always` must be a dictionary keyed by name, such as {'agree': agree}, got <built-in function max>
    """
    if not isinstance(given, Mapping):
        raise TypeError(f"`{argument}` must be a dictionary keyed by name, such as {example}, got {given!r}")


def _require_network(messages: object) -> None:
    """Raise a ValueError unless `messages` names a network model."""
    if messages not in get_args(Network):
        raise ValueError(f"`messages` must be one of {', '.join(get_args(Network))}, got {messages!r}")


def require_several(argument: str, given: Any, example: str) -> None:
    """Raise a TypeError if `given` is a single value or a string instead of a collection."""
    if isinstance(given, str) or not isinstance(given, Iterable):
        raise TypeError(f"`{argument}` must be a list, such as {example}, got {given!r}")


def require_step(where: str, step: Any) -> tuple[Node[Any, Any], Effects]:
    """Check that a handler's result is an immutable (node, effects) pair, and return it."""
    node, effects = step if isinstance(step, tuple) and len(step) == 2 else (None, None)
    if not isinstance(node, Node) or not isinstance(effects, tuple | list):
        comma = ". One effect needs a comma to be a tuple: `(Send(…),)`" if isinstance(effects, Effect) else ""
        raise TypeError(f"{where} must return (node, tuple of effects), got {_outline(step)}{comma}")
    for part in () if _is_value((node, *effects)) else (node, *effects):  # Only an error needs the parts' names.
        require_value(f"{where}: {type(part).__name__}", part)
    return node, tuple(effects)


def _outline(value: Any) -> str:
    """Return a value's `repr` without the fields of nodes and effects, which would hide its form."""
    if type(value) is tuple:
        return f"({', '.join(map(_outline, value))}{',' * (len(value) == 1)})"
    return f"{type(value).__name__}(…)" if isinstance(value, Node | Effect) else repr(value)


def _refuse_target(source: str, message: object, target: object, names: Iterable[str]) -> NoReturn:
    """Raise the error for a message to a node that doesn't exist."""
    known = ", ".join(map(repr, names))
    raise ValueError(f"{source!r} sent {message!r} to {target!r}, which is not in `nodes`: the nodes are {known}")


def require_count(argument: str, count: object, *, at_least: int) -> None:
    """Raise a ValueError unless `count` is an integer of at least `at_least`."""
    if not isinstance(count, Integral) or isinstance(count, bool) or count < at_least:
        raise ValueError(f"`{argument}` must be a whole number of at least {at_least}, got {count!r}")


def join(names: Iterable[object]) -> str:
    """Join names into an English list, such as "a, b and c"."""
    *others, last = map(str, names)
    return f"{', '.join(others)} and {last}" if others else last


def from_the_reader_on(error: Exception) -> Exception:
    """Remove the library's leading frames from an error's traceback, so that it begins in the user's code."""
    _explain_missing_part(error)
    frames: TracebackType | None = error.__traceback__
    while frames and in_library(frames.tb_frame.f_globals.get("__name__"), *MACHINERY):
        frames = frames.tb_next
    return error.with_traceback(frames or error.__traceback__)


def _without_traceback(error: BaseException, mark: str = "") -> BaseException:
    """Make IPython show only an error's message, after `mark`, and its notes. A script still shows its traceback."""
    vars(error)["_render_traceback_"] = partial(_message_and_notes, error, mark)
    return error


def _message_and_notes(error: BaseException, mark: str) -> list[str]:
    return [f"{type(error).__name__}: {mark}{error}".removesuffix(": "), *getattr(error, "__notes__", ())]


def _explain_missing_part(error: Exception) -> None:
    """Reword the error of a claim that has asked a world for something that it doesn't have."""
    if isinstance(error, AttributeError) and isinstance(error.obj, World):
        parts = "`nodes`, `saved`, `in_flight`, `history`, `of` and `in_flight_of`"
        message = f"a World has no attribute {error.name!r}, only {parts}"
        if any(word in str(error.name) for word in ("now", "time", "clock", "second")):
            message += ". A claim can't read the time, so have a node use `ReadClock` and keep the reading in a field"
        error.args = (message,)


def _is_in_a_cell(frame: traceback.FrameSummary) -> bool:
    """Return whether a frame's code has no file. In the browser, the standard library's files are in a zip archive."""
    return bool(frame.line) and ".zip/" not in frame.filename and not Path(frame.filename).exists()


def quoted(error: BaseException) -> tuple[str, str, str]:
    """Return an error's message, the last line of notebook code in its traceback, and its notes (such as a trace)."""
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if _is_in_a_cell(frame)]
    line = "".join(f"Line {frame.lineno}: {frame.line}" for frame in own[-1:])
    return f"{type(error).__name__}: {error}", line, "\n".join(getattr(error, "__notes__", ()))
