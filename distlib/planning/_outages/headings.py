"""Recognize the columns of a list of outages by their headings and their contents, but never guess between two."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from distlib.planning._files import shortened
from distlib.planning._outages.names import words
from distlib.planning._outages.states import marks_events, mixes_up_and_down, says_down

Positions = dict[str, list[int]]
"""For each role, such as "server" or "start", the positions of its columns."""

_SERVER = "(server|host|node|instance|machine)"
_CATEGORY = (  # A heading such as "server type" doesn't name a server.
    r"(.* )?(type|kind|class|role|group|pool|model|os|version|size|count|total|"
    r"number of|status|state|owner|team|site|location|region|zone|rack)s?\b"
)
_DURATION = r"duration|^(down ?time|seconds|minutes|hours)\b"
_TIME = r"^(date|time|date ?time|timestamp|created( at| on)?)$"
_STATE = "state|status|event( type)?"
_PATTERNS = {  # from the most certain to the least
    "server": [
        "^server$",
        f"^(?!{_CATEGORY}).*{_SERVER}s? ?(name|id)?s?$",
        f"^(?!{_CATEGORY}).*{_SERVER}(?!type|group|count)",
    ],
    "start": ["^start$", r"start|begin|^from|^down\b", _TIME],
    "end": ["^end$", r"\b(end|resolved|fixed)|^(to|up)\b", "^recover(ed|y time)"],
    "duration": ["^duration$", _DURATION],
    "time": [_TIME, r"\b(date|time|timestamp|when|at|ts|clock)\b"],
}
_TIME_OF_DAY = re.compile(r"(?i)\d\d?:\d\d[\d:.+ -]*([ap]m|z|utc)?")


def find_columns(header: Sequence[str], values: Sequence[Collection[str]], state: list[int] | None) -> Positions:
    """Return the columns for each role, given each column's different values and any column of states."""
    headings = [words(re.sub(r"\(.*\)", "", heading)) for heading in header]
    headings = ["" if [position] == state else heading for position, heading in enumerate(headings)]
    fits = {role: _candidates(role, headings, values) for role in _PATTERNS}
    events = state or [position for position, cells in enumerate(values) if marks_events(cells)]
    events = events or [position for position, heading in enumerate(headings) if re.fullmatch(_STATE, heading)]
    if events and (state or fits["time"]) and not fits["end"] and not fits["duration"]:
        found = {"server": fits["server"], "time": fits["time"], "state": events}
    else:
        last = "duration" if fits["duration"] and not fits["end"] else "end"
        found = {role: fits[role] for role in ("server", "start", last)}

    filled = [position for position, heading in enumerate(header) if heading]
    if len(filled) == 3 and not re.match(_CATEGORY, headings[filled[0]]):
        in_order = {role: [position] for role, position in zip(found, filled, strict=True)}
        if all(found[role] in ([], in_order[role]) for role in found):
            return in_order
    for role, positions in found.items():
        if len(positions) != 1:
            names = " and ".join(repr(header[position]) for position in positions) or "none"
            raise unclear(header, f"Expected exactly one column for the {role}, and found {names}")
    return _with_times_of_day(found, header, values)


def names_a_start(heading: str) -> bool:
    """Return whether a heading fits the start from the beginning of a word, which "restarted" doesn't."""
    return any(re.search(rf"\b({pattern})", words(heading)) for pattern in _PATTERNS["start"])


def holds_states(heading: str, cells: Collection[str], may_be_log: bool) -> bool:
    """Return whether a column may say which rows are outages. In a log, any two words may do so."""
    if not 2 <= len(cells) <= 30:
        return mixes_up_and_down(cells)
    is_flag = {cell.lower() for cell in cells} <= {"0", "1", "0.0", "1.0", "true", "false", "yes", "no"}
    has_state = any(says_down(cell) is not None for cell in cells if " " not in cell) or marks_events(cells)
    is_pair = may_be_log and len(cells) == 2 and not re.search(r"\d\d", " ".join(cells))
    return is_flag or has_state or is_pair or bool(re.search(f"({_STATE})$", words(heading)))


def unclear(header: Sequence[str], problem: str) -> ValueError:
    """Return an error that lists the columns, and explains how to choose among them."""
    listed = ", ".join(f"{number} {shortened(heading, 40)!r}" for number, heading in enumerate(header[:60], start=1))
    return ValueError(
        f"{problem}. The columns are {listed}. In `columns`, give a heading or a number for 'server', 'start', and "
        "either 'end' or 'duration'. A log of failures and recoveries needs 'server', 'time' and 'state' instead."
    )


def _candidates(role: str, headings: Sequence[str], values: Sequence[Collection[str]]) -> list[int]:
    """Return the positions of the columns that best fit a role."""
    for pattern in _PATTERNS[role]:
        found = [position for position, heading in enumerate(headings) if re.search(pattern, heading)]
        if role not in ("server", "duration"):
            found = [each for each in found if headings[each] == role or _holds_times(headings[each], values[each])]
        if found:
            return found
    return []


def _holds_times(heading: str, cells: Collection[str]) -> bool:
    if not cells:  # Perhaps every outage is ongoing.
        return not re.search(r"\b(by|user|name|note|reason)\b", heading)
    is_flag = all(cell in ("0", "1") for cell in cells) and not re.fullmatch(r"\w+( (time|hours?))?", heading)
    has_time = any(re.match(r"([A-Za-z]+[.,]? ){0,2}-?\d", cell) for cell in cells)
    return has_time and not is_flag and not _holds_times_of_day(heading, cells)


def _holds_times_of_day(heading: str, cells: Collection[str]) -> bool:
    return bool(cells) and not re.search(_DURATION, heading) and all(map(_TIME_OF_DAY.fullmatch, cells))


def _holds_bare_dates(cells: Collection[str]) -> bool:
    return bool(cells) and not any(re.search(r":|\d{9}|\dT\d", cell) for cell in cells)


def _with_times_of_day(found: Positions, header: Sequence[str], values: Sequence[Collection[str]]) -> Positions:
    """Join each column of bare dates to the times of day in the next column."""
    clocks = {each for each, heading in enumerate(header) if _holds_times_of_day(words(heading), values[each])}
    joined = {
        role: [position, position + 1]
        for role, (position,) in found.items()
        if role in ("start", "end", "time") and _holds_bare_dates(values[position])
    }
    if not clocks or not joined:
        return found
    if {clock for _, clock in joined.values()} != clocks:
        raise unclear(
            header, "It isn't clear which time of day belongs to which date, so give both in a list, like [2, 3]"
        )
    return found | joined
