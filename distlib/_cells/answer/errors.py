"""Answer a check that an error or the time limit has stopped."""

from __future__ import annotations

import linecache
from collections.abc import Iterable, Mapping
from traceback import extract_tb, walk_tb
from types import FrameType
from typing import Any

from distlib._cells.answer.answer import Answer
from distlib._cells.answer.differences import attempt
from distlib._cells.answer.interrupted import run_so_far
from distlib._cells.answer.sentences import repetition
from distlib._cells.answer.teller import SO_FAR, Teller
from distlib._cells.answer.time_limit import OutOfTime
from distlib._library import in_library
from distlib.runtimes._mistakes import _explained
from distlib.runtimes._slips import Slip
from distlib.runtimes.explorer.verdict import _failure
from distlib.runtimes.trace import _failing

PROTOCOLS = "caching", "client", "computing", "consistency", "fault_tolerance", "file_systems", "transactions"


def of_loop(teller: Teller, error: OutOfTime) -> Answer | None:
    """Return the answer if one function has used up the time."""
    function, line = _last_line(teller, (each for each in walk_tb(error.__traceback__) if each[0] in error.frames))
    verdict = [f"The check was stopped, because `{function}` kept running.", "Does it have a loop that never ends?"]
    return Answer("?", verdict, error=line) if function else None


def of_endless_run(teller: Teller, error: BaseException) -> Answer:
    """Return the answer for a search or a simulation that has run out of time, or of room for messages."""
    run, asked, violations = run_so_far(error)
    for name, failing in violations.items():
        return teller.show(teller.opening(name, failing, _failure(name, failing)), _failing(failing), asked)
    if isinstance(error, OutOfTime):
        cause = "Your version may run forever, or have endlessly many states."
        answer = Answer("?", ["The check was stopped, because it took far longer than the book's.", cause])
        answer.verdict += repetition(run)
    else:
        answer = Answer("?", ["The search can't finish.", "A node sends the same message again and again."], str(error))
    return teller.show(answer, run, asked, SO_FAR)


def of_slip(teller: Teller, error: BaseException, slip: Slip) -> Answer:
    """Return the answer for an error that we have traced to one of the reader's lines."""
    said, line, steps = _explained(error, slip)
    name = slip.function
    verdict = f"Your edit of `{name}` causes an error." if teller.edited else f"`{name}` causes an error."
    return Answer("✗", [verdict], steps, error=f"{line}\n{said}", file=slip.file)


def of_error(teller: Teller, error: BaseException, asked: Mapping[str, Any]) -> Answer:
    """Return the answer for any other error. `asked` holds the arguments of the call that it has ended."""
    files = [frame.filename for frame in extract_tb(error.__traceback__) if frame.filename in teller.edited.values()]
    said, line, steps = _explained(error, None, (files or [*teller.edited.values()])[-1])
    answer = Answer("✗", [f"Your edit of `{', '.join(teller.edited)}` causes an error."], steps)
    if not files:
        frames = [*walk_tb(error.__traceback__)]
        function, line = _last_line(teller, frames)
        cells = [linecache.getline(at.f_code.co_filename, row) for at, row in frames if at.f_globals is teller.names]
        line = line or "".join(cells[-1:]).strip()
        place = f"`{function}`, which" if function else "code that"
        answer.verdict.append(f"The error arose later, in {place} you haven't edited.")
        run = vars(error).get("_trace") or run_so_far(error)[0]
        if teller.differences(run, asked):
            attempt(teller.show, answer, run, asked, SO_FAR)
    answer.error = "\n".join(filter(None, (line, said)))
    return answer


def _last_line(teller: Teller, frames: Iterable[tuple[FrameType, int]]) -> tuple[str, str]:
    """Return the innermost function of a protocol or a cell, and its line, unless it is waiting for a runtime."""
    for frame, number in reversed([*frames]):
        module, code = frame.f_globals.get("__name__", ""), frame.f_code
        if in_library(module, "runtimes.explorer", "runtimes.simulator", "analysis"):
            break
        if (frame.f_globals is teller.names or in_library(module, *PROTOCOLS)) and code.co_name != "<module>":
            prefix = f"Line {number}: " if code.co_filename in teller.edited.values() else ""
            line = linecache.getline(code.co_filename, number or code.co_firstlineno).strip()
            return code.co_qualname.partition("<")[0].rstrip("."), prefix + line
    return "", ""
