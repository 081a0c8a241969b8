"""Parse Jepsen's logs, in which events such as `0 :invoke :write 3` follow an arbitrary prefix."""

from __future__ import annotations

import re
from contextlib import suppress
from itertools import pairwise
from typing import Any, Final

from distlib.judge.reading.edn import read_edn
from distlib.judge.reading.fields import _CLIENT_OPERATIONS, read_times

EVENT: Final = re.compile(r"(?<!\S)(\S+)\s+(:invoke|:ok|:fail|:info)\s+(:\S+)[^\S\n]*(.*)")
CLOCK: Final = re.compile(r"\W*(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?)")
JITTER_NANOSECONDS: Final = 10**9
AFTER_THE_VALUE: Final = "after the value"


def read_log(text: str) -> list[tuple[int, dict[str, Any]]]:
    """Return the events in a log, ignoring all other lines.

    The timestamps that prefix the lines are used only if they jump backwards, which indicates concatenated logs.
    """
    events, clocks = [], []
    for line, words in enumerate(text.split("\n"), start=1):
        if event := _read_line(line, words):
            events.append((line, event))
            if clock := CLOCK.match(words):
                clocks.append((line, clock[1]))
    if len(clocks) == len(events):
        times = read_times(clocks)
        if any(time - later > JITTER_NANOSECONDS for time, later in pairwise(times)):
            for (_, event), time in zip(events, times, strict=True):
                event["time"] = time
    return events


def _skipped_lines(text: str) -> str:
    """Count the lines that aren't events, and point to the one that is most likely to be a damaged event."""
    lines = {line: words for line, words in enumerate(text.split("\n"), 1) if words.strip() and not EVENT.search(words)}
    suspects = [line for line, words in lines.items() if re.search(r"\b(invoke|ok|fail|read|write|cas)\b", words)]
    return f"{len(lines):,} (see line {min(suspects or lines)})" if lines else ""


def _read_line(line: int, words: str) -> dict[str, Any] | None:
    match = EVENT.search(words)
    if not match or match[1] in (":nemesis", ":type"):
        return None
    process, kind, f, rest = match.groups()
    if process.startswith(":") and f[1:] not in _CLIENT_OPERATIONS:
        return None
    # The value may be followed by an error message, which isn't necessarily valid EDN.
    values = read_edn(rest, line)
    _, value = next(values, (line, None))
    who = None if process == "nil" else int(process) if process.isdigit() else process
    event = {"process": who, "type": kind, "f": f, "value": value}
    if kind in (":invoke", ":ok"):  # These have no error to report, so anything more may belong to the value.
        with suppress(ValueError, StopIteration):
            event[AFTER_THE_VALUE] = next(values)[1]
    return event
