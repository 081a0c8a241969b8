"""Say how far a long search had got, and what it had found, when the user interrupts it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress

from distlib.runtimes._steps import wrapped
from distlib.runtimes.explorer.verdict import _failure
from distlib.runtimes.trace import Trace
from distlib.runtimes.validation import _without_traceback, quoted


@contextmanager
def reporting_on_interrupt(
    extent: Callable[[], str], violations: Callable[[], Mapping[str, Trace]] = dict, advice: Callable[[], str] = str
) -> Iterator[None]:
    """Attach a search's extent and counterexamples to a KeyboardInterrupt, which still stops the program."""
    try:
        yield
    except KeyboardInterrupt as interrupt:
        with suppress(Exception):  # the interrupt may have left the state space half updated
            _without_traceback(interrupt).add_note(f"The search was interrupted after {extent()}.")
            interrupt.add_note("It is inconclusive for any claim that hasn't failed.")
            if line := quoted(interrupt)[1]:  # which may be in an endless loop
                interrupt.add_note(f"It was running your code. {line}")
            for name, trace in (found := violations()).items():
                interrupt.add_note(f"Found before the interruption: {_failure(name, trace)}\n{trace}")
            if not found and (cause := advice()):
                interrupt.add_note(wrapped(f"Nothing has failed so far. The state space is large because {cause}."))
        raise
