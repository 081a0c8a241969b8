"""Put the starts, the ends and the durations of operations on one timeline."""

from __future__ import annotations

import re
from decimal import Decimal
from itertools import pairwise
from shlex import quote
from statistics import median_low
from typing import Any, Final

from distlib._reading import times
from distlib._reading.doubts import Choices, Doubt
from distlib._reading.times import Cells, Moment, Time, unit_in, unix_unit
from distlib._time_units import SECONDS
from distlib.judge.reading import Rows
from distlib.judge.reading.values import as_number
from distlib.judge.reading.words import meaning_of

DAY_NANOSECONDS: Final = 86_400 * 10**9


def read_clock(cells: Cells, choices: Choices, starts: int = 0) -> list[Time]:
    """Parse a column of timestamps, or some `starts` followed by their ends. Times of day may pass midnight."""
    stamps: list[Any] = times.read_times(cells, choices)
    if not isinstance(stamps[0], Moment):
        for column in slice(starts), slice(starts, None):
            times.require_one_scale(cells[column], stamps[column])
    if not isinstance(stamps[0], Moment) or stamps[0].day:
        return stamps
    ordered = sorted(stamps)
    last, first = max(pairwise([ordered[0], *ordered]), key=lambda pair: pair[1] - pair[0])
    overnight = DAY_NANOSECONDS - (first - last)  # how long the history takes if it starts after its longest pause
    if overnight >= ordered[-1] - ordered[0]:
        return stamps
    question = (
        f"line {cells[stamps.index(ordered[0])][0]}: {ordered[0]} has no date, and may be on the day after "
        f"{ordered[-1]}. Pass --midnight yes or --midnight no"
    )
    # Nobody records a few minutes on each side of a pause of 23 hours.
    answers = ("yes",) if overnight < DAY_NANOSECONDS / 24 else ("yes", "no")
    if choices.pick("midnight", answers, question) == "no":
        return stamps
    return [time.later(DAY_NANOSECONDS * (time < first)) for time in stamps]


def read_spans(rows: Rows, sources: dict[str, str], choices: Choices) -> list[tuple[Time, Time | None]]:
    """Return the start of each row, and its end if it has one or has a duration, in the unit of the starts."""
    for line, event in rows:
        if event.get("start") in (None, ""):
            raise ValueError(f"line {line}: the start time is missing, although other lines have one")
    field = "duration" if "duration" in sources and sources.get("end") in (None, sources["start"]) else "end"
    ended = [place for place, (_, event) in enumerate(rows) if _is_time(event.get(field))]
    cells, ends = [(line, event["start"]) for line, event in rows], [(rows[at][0], rows[at][1][field]) for at in ended]
    if field == "end":
        stamps = read_clock([*cells, *ends], choices, len(cells))
        starts, late = stamps[: len(cells)], stamps[len(cells) :]
        completed = dict(zip(ended, _like_the_starts(late, starts[0], sources), strict=True))
    else:
        starts = read_clock(cells, choices)
        lengths = dict(zip(ended, _read_durations(ends, starts, sources, choices), strict=True)) if ends else {}
        if _are_stamped_at_end(rows, starts, lengths, sources, choices):
            if gap := next((line for at, (line, _) in enumerate(rows) if at not in lengths), None):
                raise ValueError(f"line {gap}: the duration is missing, so the start is unknown. Fill it in")
            starts = [time - lengths[at] for at, time in enumerate(starts)]
        completed = {at: starts[at] + length for at, length in lengths.items()}
    if wrong := next((rows[at][0] for at, end in completed.items() if end < starts[at]), None):
        raise ValueError(
            f"line {wrong}: the operation ends before it starts. Leave an unknown end empty, and name a "
            "column of durations with --column duration=NAME"
        )
    return [(start, completed.get(at)) for at, start in enumerate(starts)]


def _is_time(cell: Any) -> bool:
    """Return whether a cell holds a time, as opposed to nothing or a placeholder such as "timeout" or "-"."""
    is_word = isinstance(cell, str) and not cell[:1].isdigit()
    return cell is not None and not (is_word and meaning_of(cell) in ("end", "none", "info", "error"))


def _like_the_starts(ends: list[Time], start: Time, sources: dict[str, str]) -> list[Time]:
    """Convert the ends to the unit of the starts. Whatever else their headings say in brackets must be the same."""
    remarks = {"".join(re.findall(r"\((.*?)\)", sources[field])) for field in ("start", "end")}
    if len({remark for remark in remarks if remark.lower() not in SECONDS}) > 1 and not getattr(start, "zone", ""):
        raise ValueError(f"{sources['start']} and {sources['end']} may be different clocks. Give both the same zone")
    if not ends or isinstance(start, Moment):
        return ends
    unit, end_unit = unit_in(sources["start"]) or unix_unit(start), unit_in(sources["end"]) or unix_unit(ends[0])
    if unit is None or end_unit is None or unit == end_unit:
        return ends
    return [time * Decimal(str(end_unit)) / Decimal(str(unit)) for time in ends]  # type: ignore[operator]


def _read_durations(cells: Cells, stamps: list[Time], sources: dict[str, str], choices: Choices) -> list[Any]:
    """Parse durations such as 6 or "6ms", and return them in the unit of their timestamps."""
    own_unit, named_unit = (
        unit_in(sources["duration"]),
        1e-9 if isinstance(stamps[0], Moment) else unit_in(sources["start"]),
    )
    unit = named_unit or unix_unit(stamps[0])
    plain = [(line, cell) for line, cell in cells if as_number(str(cell).replace(",", ".")) is not None]
    numbers = times.read_times(plain, choices)
    if not named_unit and not own_unit and len(plain) == len(cells):
        # Beside Unix times, durations with a very different precision have another unit.
        is_whole = all(time % 1 == 0 for time in stamps)
        if not unit or (median_low(numbers) >= 1 if is_whole else any(number % 1 for number in numbers)):
            return numbers
    if not unit or (any(numbers) and not own_unit):
        name = sources["duration" if unit else "start"]
        raise ValueError(f"line {cells[0][0]}: {name} has no unit. Rename that column, as in {quote(name + ' (ms)')}")
    seconds = {
        cell: Decimal(number) * Decimal(str(own_unit or 0)) for (_, cell), number in zip(plain, numbers, strict=True)
    }
    for line, cell in (one for one in cells if one[1] not in seconds):
        try:
            seconds[cell] = times.read_duration(str(cell), None)
        except (ValueError, Doubt):
            raise ValueError(f"line {line}: a duration must be like 6, 6ms or 0:00:01.5, got {cell}") from None
    return [seconds[cell] / Decimal(str(unit)) for _, cell in cells]


def _are_stamped_at_end(
    rows: Rows, stamps: list[Time], lengths: dict[int, Time], sources: dict[str, str], choices: Choices
) -> bool:
    """Return whether the one timestamp of each operation is its end. A client's operations never overlap."""
    if sources["start"] != sources.get("time"):
        return sources["start"] == sources.get("end")
    order = sorted(range(len(rows)), key=lambda at: (str(rows[at][1].get("process")), stamps[at]))
    turns = [
        (one, later) for one, later in pairwise(order) if rows[one][1].get("process") == rows[later][1].get("process")
    ]
    fits = [
        field
        for side, field in enumerate(("start", "end"))
        if all(lengths.get(turn[side], 0) <= stamps[turn[1]] - stamps[turn[0]] for turn in turns)
    ]
    start, end = (quote(f"{field}={sources['time']}") for field in ("start", "end"))
    question = f"line {rows[0][0]}: the time may be the start (--column {start}) or the end (--column {end})"
    return bool(choices.pick("stamp", fits or ["start"], question) == "end")
