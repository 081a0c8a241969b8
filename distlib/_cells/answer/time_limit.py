"""Stop a check that an edit has made endless, wherever it is."""

from __future__ import annotations

import signal
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from itertools import count
from time import process_time
from timeit import timeit
from traceback import walk_stack
from types import FrameType

from distlib._cells import hooks

SECONDS, MOST_SECONDS = 10, 40


class OutOfTime(BaseException):
    """The time is up. It derives from BaseException so that no handler of errors catches it."""

    def __init__(self, frames: list[FrameType]) -> None:
        super().__init__("the check took too long")
        self.frames = frames
        """The calls that have been running for at least a second."""

    def _render_traceback_(self) -> list[str]:  # Jupyter shows this in place of a traceback, above the answer.
        return []


@contextmanager
def time_limit(only_in: str = "") -> Iterator[None]:
    """Raise `OutOfTime` in a block that computes for too long, except on Windows, which has no such timer.

    We look at the stack once a second, and a frame that we see twice has been running for all that time. No handler
    needs that long. Anything else gets the full time, or all that it wants unless it loops in the file `only_in`.
    """
    seconds, earlier = count(1), list[FrameType]()

    def look(_: int, frame: FrameType | None) -> None:
        _alarm(1)  # Python ignores an exception in some places, such as a callback of the garbage collector.
        stack = [each for each, _ in walk_stack(frame)]
        lasting = [each for each in stack if each in earlier]
        earlier[:] = stack
        is_late = (elapsed := next(seconds)) >= SECONDS and elapsed >= _seconds_on_this_machine()
        is_limited = not only_in or (frame in lasting and lasting[0].f_code.co_filename == only_in)
        if (is_late and is_limited) or any(map(_is_handler, lasting)):
            raise OutOfTime(lasting)

    with ExitStack() as undo:
        with suppress(AttributeError, ValueError):  # The signal doesn't exist, or this isn't the main thread.
            undo.callback(signal.signal, signal.SIGPROF, signal.signal(signal.SIGPROF, look))
            undo.callback(_alarm, 0)
            _alarm(1)
        yield


def _seconds_on_this_machine() -> float:
    """Return how long about four seconds of a laptop's work take here, which on a slow phone is far longer."""
    return min(MOST_SECONDS, 5_000 * timeit("sorted(range(9_000), key=str)", timer=process_time, number=1))


def _is_handler(frame: FrameType) -> bool:
    return frame.f_code.co_name.startswith("on_") and frame.f_code.co_varnames[:1] == ("self",)


@hooks.ALARM.attach
def _alarm(seconds: float) -> None:
    """Send SIGPROF after this much processor time, or cancel the signal if that is 0."""
    if sys.platform != "emscripten":  # Its timers can't fire while Python is running.
        signal.setitimer(signal.ITIMER_PROF, seconds)
