"""Convert the times and durations in a list of outages to hours."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import NamedTuple

from distlib.planning._files import shortened

_UNIT_HOURS = {
    name: hours
    for names, hours in (
        ("ms millis millisecond milliseconds", 1 / 3_600_000),
        ("s sec secs second seconds", 1 / 3600),
        ("m min mins minute minutes", 1 / 60),
        ("h hr hrs hour hours", 1.0),
        ("d day days", 24.0),
    )
    for name in names.split()
}
_NO_VALUE = re.compile(r"(?i:|-|none|null|nan|nat|<na>|\\n|ongoing)|Unknown")  # Slurm writes "Unknown".
_NUMBER = re.compile(r"[+-]?(\d+([.,]\d*)?|\.\d+)([Ee][+-]?\d+)?")
_AMBIGUOUS_COMMA = re.compile(r"[+-]?[1-9]\d{0,2},\d{3}")
_ROUNDED_BY_SPREADSHEET = re.compile(r"\d[.,]\d{1,5}E\+\d+")  # 1.74E+09 has lost the digits that matter.
_CLOCK_DURATION = re.compile(r"(?:(\d+)(?:-| days?,? ))?(\d+):(\d\d):(\d\d(?:\.\d+)?)")
_DURATION_PART = r"(\d+(?:[.,]\d+)?) *([a-z]+),? *"
_TWELVE_HOUR_FORMATS = ("%Y-%m-%d %I:%M:%S %p", "%Y-%m-%d %I:%M %p")
_LARGEST_PLAIN_NUMBER = 1e7
_UNIX_SECONDS = 5e8, 4e9  # the years 1985 to 2096


class Time(NamedTuple):
    """A time in hours. A date counts them from 1970, and a plain number from an origin of the user's choice."""

    hours: float
    is_date: bool


@dataclass(frozen=True)
class TimeFormat:
    """How times are written: a `strptime` format for dates, if they need one, and the unit of plain numbers."""

    date_format: str | None = None
    unit_hours: float = 1.0

    def read(self, text: str) -> Time:
        """Convert a date, which is in UTC unless it has a zone, a Unix time or a plain number."""
        if self.date_format:
            with suppress(ValueError):
                return _from_date(datetime.strptime(text, self.date_format))
        if _NUMBER.fullmatch(text):
            value = _number(text)
            if abs(value) < _LARGEST_PLAIN_NUMBER:
                return Time(value * self.unit_hours, is_date=False)
            for per_second in (1, 1e3, 1e6, 1e9):
                seconds = value / per_second
                if _UNIX_SECONDS[0] < seconds < _UNIX_SECONDS[1] and not _ROUNDED_BY_SPREADSHEET.fullmatch(text):
                    return Time(seconds / 3600, is_date=True)
        if text.upper().endswith(("AM", "PM")):
            for layout in _TWELVE_HOUR_FORMATS:
                with suppress(ValueError):
                    return _from_date(datetime.strptime(text, layout))
        else:
            with suppress(ValueError):
                return _from_date(datetime.fromisoformat(text.removesuffix("UTC").strip()))
        if not text:
            raise ValueError("The time is missing. Fill it in, or delete the row if it isn't an outage.")
        problem = f"Can't read the time {shortened(text)!r}"
        if self.date_format:
            raise ValueError(f"{problem}, which doesn't fit the `date_format` {self.date_format!r}.")
        raise ValueError(
            f"{problem}. Write hours (1234.5), a full Unix time or a date (2025-03-01 14:30), "
            "or set `date_format`, for example to '%d/%m/%Y %H:%M'."
        )


def _from_date(date: datetime) -> Time:
    return Time(date.replace(tzinfo=date.tzinfo or UTC).timestamp() / 3600, is_date=True)


def _number(text: str) -> float:
    """Convert a number with a decimal point or a decimal comma."""
    if _AMBIGUOUS_COMMA.fullmatch(text):
        raise ValueError(
            f"The comma in {text!r} could mark decimals or thousands. "
            f"Write {text.replace(',', '.')} or {text.replace(',', '')}."
        )
    return float(text.replace(",", "."))


def has_no_value(cell: str) -> bool:
    """Return whether a cell is empty or holds a placeholder, as the end of an ongoing outage does."""
    return bool(_NO_VALUE.fullmatch(cell))


def unit_hours(words: str) -> float | None:
    """Return the length of the one unit that some lowercase words mention, or else None."""
    lengths = {_UNIT_HOURS[word] for word in words.split() if word in _UNIT_HOURS}
    return lengths.pop() if len(lengths) == 1 else None


def duration_hours(text: str, column_unit_hours: float | None) -> float:
    """Convert 1h 30m, 1:30:00, 2-01:30:00, or a number in the column's unit."""
    if clock := _CLOCK_DURATION.fullmatch(text):
        days, hours, minutes, seconds = map(float, clock.groups("0"))
        return 24 * days + hours + minutes / 60 + seconds / 3600
    if _NUMBER.fullmatch(text):
        if column_unit_hours is None:
            raise ValueError(f"The duration {text!r} has no unit. In `columns`, set 'unit' to 'min', for example.")
        return _number(text) * column_unit_hours
    if re.fullmatch(f"(?:{_DURATION_PART})+", text):
        parts = re.findall(_DURATION_PART, text)
        if all(unit in _UNIT_HOURS for _, unit in parts):
            return sum(_number(number) * _UNIT_HOURS[unit] for number, unit in parts)
    raise ValueError(f"Can't read the duration {shortened(text)!r}. Write it like 1h 30m, 1:30:00 or 1234.5.")
