"""Read dates and times. Each is understood to its last character, or is refused."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta, timezone, tzinfo
from functools import lru_cache
from itertools import pairwise
from typing import Any, Final, NamedTuple, TypeAlias
from zoneinfo import ZoneInfo

from distlib._reading.doubts import Choices, Doubt
from distlib._reading.quantities import AMBIGUOUS, NUMBER, exact_number

Time: TypeAlias = float
"""An exact timestamp, since a float's 16 digits may not be enough. It is really an int or a Decimal."""
Cells: TypeAlias = Sequence[tuple[int, Any]]
"""The cells of a column, each after the number of its line."""

SPREADSHEET_DAYS: Final = 36_526, 55_000  # the years 2000 to 2050
_SPREADSHEET_DAY_OF_1970: Final = 25_569
_LARGEST_PLAIN_NUMBER: Final = 1e7
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)

_ZONE_HOURS: Final = {
    "Z": 0, "UTC": 0, "GMT": 0, "PST": -8, "PDT": -7, "MST": -7, "MDT": -6, "CDT": -5, "EST": -5, "EDT": -4, "WET": 0,
    "WEST": 1, "CET": 1, "CEST": 2, "MEZ": 1, "MESZ": 2, "EET": 2, "EEST": 3, "MSK": 3, "SGT": 8, "HKT": 8, "JST": 9,
    "KST": 9, "AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13, "北京时间": 8,
}  # fmt: skip
"""The names of time zones that have one usual meaning."""
AMBIGUOUS_ZONES: Final = {
    "BST": ("Europe/London", "Asia/Dhaka"),
    "CST": ("America/Chicago", "Asia/Shanghai"),
    "IST": ("Asia/Kolkata", "Europe/Dublin", "Asia/Jerusalem"),
}
_OFFSET: Final = r"(?:[A-Z]{3,4} ?)?([+-])(1[0-4]|0?\d):?([0-5]\d)?"  # +01:00 or GMT-8
_PLACE: Final = r"(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|US)/[\w/]+"
ZONE: Final = rf"(?:{_OFFSET}|{_PLACE}|(?i:{'|'.join([*_ZONE_HOURS, *AMBIGUOUS_ZONES])}))(?![A-Za-z])"

_HOUR: Final = r"(?P<early>上午|下午|午前|午後)? ?(?P<hour>[012]?\d)"  # Chinese and Japanese put AM or PM first
_SECOND: Final = r"[:.分](?P<second>[0-5]\d)(?:[.,](?P<fraction>\d{1,9}))?"
_MINUTE: Final = rf"[:.h时時点](?P<minute>[0-5]\d)(?:{_SECOND})?[分秒]?"
_ON_THE_HOUR: Final = r"[时時点]|(?= ?[AaPp]\.?[Mm])"  # 3点 or 3 PM
_HALF_OF_DAY: Final = r" ?(?P<late>[AaPp])\.?[Mm]\.?| Uhr"
# After an offset, Go, Java and JavaScript add the zone's name, and Go its monotonic clock.
_REMARKS: Final = r"(?:(?<=[+-]\d{4}) (?:[A-Z]{3,4}|\([\w ]+\))|(?<=[+-]\d\d:\d\d)\[[\w/]+\])?(?: m=\+[\d.]+)?"
_CLOCK: Final = rf"{_HOUR}(?:{_MINUTE}|{_ON_THE_HOUR})(?:{_HALF_OF_DAY})?(?: ?\(?(?P<zone>{ZONE})\)?)?{_REMARKS}"
TIME_OF_DAY: Final = re.compile(rf"(?!\d+\.[\d.]+$){_CLOCK}")  # but 12.30 alone is a number

_DATE_BEFORE: Final = r"(?P<before>.+)(?:[ T_]|(?<=/\d{4}):|(?<=日))"  # Apache writes 01/Mar/2025:14:30:00
_DATE_AND_CLOCK: Final = re.compile(rf"(?:{_DATE_BEFORE}|(?!\d+\.)){_CLOCK}(?P<after>,? .*\d)?")
_ISO: Final = re.compile(r"\d{4}-?\d\d-?\d\d[T ]\d\d(:?\d\d(:?\d\d)?)?(Z|[+-]\d\d(:?\d\d)?)?")
_YEAR_LAST: Final = re.compile(r"(\d\d?)([-/.])(\d\d?)\2(\d\d(?:\d\d)?)(?!\d)")  # 01/02/2025 or 1.2.25
_DAY_FORMATS: Final = ("%Y %m %d", "%d %b %Y", "%d %B %Y", "%b %d %Y", "%B %d %Y", "%Y %b %d", "%d %b %y")
_DAY_FILLERS: Final = re.compile(  # what "Saturday, March 1st 2025 at" has besides its date
    r"(?i)^(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?\b|(?<=\d)(st|nd|rd|th)|at$"
)
_LOOKS_LIKE_A_DATE: Final = re.compile(
    r"([A-Za-z]+[.,]? ){0,2}("  # any weekday or month, and then:
    r"\d{4}([-/.])\w+\3\d"  # 2025-03-01
    r"|\d\d?([-/.])\w+\4(\d\d){1,2}(?![\d.])"  # 01/Mar/2025
    r"|\d\d?\w*[.,]? (\S+ ){0,3}\d{4})"  # 1st March 2025
    r"|\d{4}年|\d{8}T|\d{10,19}(\.\d+)?$"  # or a Chinese date, a compact one or a Unix time
)
_NO_VALUE: Final = re.compile(  # Slurm writes "Unknown", and Go writes the year 1.
    r"(?i:|[-–—]+|none|null|nan|nat|na|<na>|n/a|\\n|ongoing|open|active|still (down|open))"
    r"|Unknown|000[01]-0[01]-0[01].*"
)


def is_date(cell: str) -> bool:
    """Return whether a cell looks like a date or a Unix time, even if it can't be read."""
    return bool(_LOOKS_LIKE_A_DATE.match(cell[:100]))


def has_no_value(cell: str) -> bool:
    """Return whether a cell is empty or holds a placeholder, as the end of an ongoing outage does."""
    return bool(_NO_VALUE.fullmatch(cell))


def unix_unit(time: Time, earliest_seconds: float = 1.4e9, latest_seconds: float = 2.2e9) -> float | None:
    """Return the unit in which a number is a Unix time, by default between 2014 and 2039, if there is one."""
    units = 1.0, 1e-3, 1e-6, 1e-9
    return next((unit for unit in units if earliest_seconds < float(time) * unit < latest_seconds), None)


# ---- Dates ----


class Moment(int):
    """A timestamp in nanoseconds since 1970, which prints as it was written in the file."""

    text: str
    day: str  # the part of the text that gives the date, if any does
    has_clock: bool
    zone: str  # the zone that the text names, if any

    def __str__(self) -> str:
        return self.text

    def later(self, nanoseconds: int) -> Moment:
        """Return another time with the same text."""
        moment = Moment(self + nanoseconds)
        vars(moment).update(vars(self))
        return moment


def read_moment(text: str, day_first: bool | None = None, zone: str = "") -> Moment:
    """Parse a date, a time of day or both, which are in `zone` or UTC unless they name their own zone.

    >>> read_moment("Mar 1, 2025 2:30 PM UTC") - read_moment("01.03.2025 15.29 CET+01:00")
    60000000000
    """
    parts, day, written = {}, text, " ".join(text.replace("：", ":").split())
    if _ISO.fullmatch(written):  # This is the usual form, and much faster.
        time, day = datetime.fromisoformat(written), re.split("[T ]", written)[0]
        parts = {"zone": time.strftime("%z") if time.tzinfo else ""}
    elif len(written) < 100 and (clock := _DATE_AND_CLOCK.fullmatch(written)):
        parts = clock.groupdict("")
        day, hour = f"{parts['before']} {parts['after']}".strip(), int(parts["hour"])
        if (half := parts["early"] or parts["late"].upper()) and hour <= 12:
            hour = hour % 12 + 12 * (half in ("P", "下午", "午後"))
        elif half in ("A", "上午", "午前") or hour > 24:
            raise ValueError(f"there is no hour {hour}")
        time = _read_day(day or "1970-01-01", day_first)
        time += timedelta(hours=hour, minutes=int(parts["minute"] or 0), seconds=int(parts["second"] or 0))
    else:
        time = _read_day(written[:100], day_first)
    own = parts.get("zone", "")
    is_settled = zone and own.upper() in AMBIGUOUS_ZONES
    since = time.replace(tzinfo=_read_zone(zone if is_settled else own or zone or "UTC")) - _EPOCH
    moment = Moment(since // timedelta(seconds=1) * 10**9 + int(parts.get("fraction", "").ljust(9, "0")))
    moment.text, moment.day, moment.has_clock, moment.zone = text, day, bool(parts), own
    return moment


@lru_cache(maxsize=4096)
def _read_day(text: str, day_first: bool | None) -> datetime:
    formats: Sequence[str] = _DAY_FORMATS
    day = _DAY_FILLERS.sub("", text).strip(", ")
    if found := _YEAR_LAST.fullmatch(day):
        if day_first is None and found[2] != "." and found[1] != found[3] and max(map(int, found.group(1, 3))) <= 12:
            raise ValueError("either the day or the month could come first")
        day_first = (found[2] == "." or int(found[1]) > 12) if day_first is None else day_first
        formats = [f"{'%d %m' if day_first else '%m %d'} {'%Y' if len(found[4]) == 4 else '%y'}"]
    for format in ["%Y%m%d"] if re.fullmatch(r"\d{8}", day) else formats:
        with suppress(ValueError):
            return datetime.strptime(re.sub(r"[-/., 年月日]+|(?<=Sep)t\b", " ", day).strip(), format)
    raise ValueError("it isn't a whole date such as 2025-03-01 14:30")


@lru_cache(maxsize=256)
def _read_zone(name: str) -> tzinfo:
    """Return the zone for PST, +01:00 or Europe/Berlin. An offset counts from UTC, whatever name precedes it."""
    if offset := re.fullmatch(_OFFSET, name):
        return timezone(int(f"{offset[1]}1") * timedelta(hours=int(offset[2]), minutes=int(offset[3] or 0)))
    if name.upper() in _ZONE_HOURS:
        return timezone(timedelta(hours=_ZONE_HOURS[name.upper()]))
    if zones := AMBIGUOUS_ZONES.get(name.upper()):
        raise Doubt(f"{name} is the name of several time zones.", [{"zone": [each]} for each in zones])
    try:
        return ZoneInfo(name)
    except (KeyError, OSError):
        raise ValueError(f"there is no time zone {name!r}") from None


def require_order_of_dates(row: int, cell: str) -> None:
    """Raise a doubt if a date has the form 01/02/2025. The reader then keeps the orders that fit every row."""
    if (found := _YEAR_LAST.search(cell)) and found[2] != "." and not cell[: found.start()][-1:].isdigit():
        year = "%Y" if len(found[4]) == 4 else "%y"
        options = [{"date_format": [found[2].join([*order, year])]} for order in (("%d", "%m"), ("%m", "%d"))]
        cause = f"Row {row}: in {cell!r}, the day or the month could come first."
        raise Doubt(cause, options[:: -1 if int(found[3]) > 12 else 1], "equal")


# ---- Times on a calendar, for outages ----


class Calendar(NamedTuple):
    """How times are written: a `strptime` format if dates need one, and the unit of plain numbers if there are any."""

    date_format: str | None = None
    unit_hours: float | None = 1.0

    def read(self, text: str, zone: str = "") -> Moment | float:
        """Return a date or a Unix time as a moment, or a plain number in hours."""
        if self.date_format:
            with suppress(ValueError, re.error):
                time = datetime.strptime(text, self.date_format)
                has_clock = re.search("%[HIXc]", self.date_format)
                return read_moment(str(time if has_clock else time.date()), zone=zone)
        if NUMBER.fullmatch(text):
            return self._from_number(text, zone)
        if has_no_value(text):
            raise ValueError("The time is missing. Fill it in, or delete the row if it isn't an outage.")
        order = re.findall("%[dm]", self.date_format or "")
        try:
            if not (moment := read_moment(text, order[0] == "%d" if order else None, zone)).day:
                raise ValueError("it has no date")
        except ValueError as error:
            advice = f"It doesn't fit the `date_format` {self.date_format!r}" if self.date_format else None
            advice = advice or "Correct it, or set `date_format`"
            raise ValueError(f"Can't read the time {text[:60]!r} ({error}). {advice}.") from None
        return moment

    def _from_number(self, text: str, zone: str) -> Moment | float:
        value = float(exact_number(text))
        if self.unit_hours and abs(value) < _LARGEST_PLAIN_NUMBER:
            return value * self.unit_hours
        if SPREADSHEET_DAYS[0] < value < SPREADSHEET_DAYS[1]:
            time = _EPOCH + timedelta(days=value - _SPREADSHEET_DAY_OF_1970)
            return read_moment(f"{time:%Y-%m-%d %H:%M:%S.%f}", zone=zone)
        if re.fullmatch(r"(19|20)\d\d[01]\d[0-3]\d(\d{4}|\d{6})?", text):
            return read_moment(f"{text[:8]} {text[8:]}", zone=zone)
        if unit := unix_unit(value, 5e8, 4e9):  # the years 1985 to 2096
            return _UNIX_ORIGIN.later(round(value * unit * 10**9))
        raise ValueError(
            f"The number {text} is neither a full Unix time nor a spreadsheet's date. If the times are hours or days, "
            "give the `period` in such numbers too. If it is a 'duration' or a 'state', say so in `columns`."
        )


_UNIX_ORIGIN: Final = read_moment("1970-01-01T00Z")


def in_hours(time: Moment | float) -> float:
    """Return what `Calendar.read` has returned in hours."""
    return time / (3600 * 10**9) if isinstance(time, Moment) else time


# ---- Times in order, for histories ----


def _thousands_mark(texts: Collection[str], cells: Cells) -> str:
    """Return the separator that may group thousands in a column, or "". `texts` are its cells that aren't integers."""
    if commas := [text for text in texts if re.fullmatch(r"-?\d+,\d+", text)]:
        # Unless the commas look like 998, 999, 1,000, they mark decimals, and such a file groups with points.
        return "," if len(texts) < len(cells) and all(map(AMBIGUOUS.fullmatch, commas)) else "."
    has_hundreds = any(type(cell) is int and cell > 100 for _, cell in cells)
    return "." if texts and all(map(AMBIGUOUS.fullmatch, texts)) and has_hundreds else ""  # 998, 999, 1.000


def read_times(cells: Cells, choices: Choices) -> list[Time]:
    """Parse a column of timestamps, which must all have one form and one scale.

    >>> read_times([(1, "1700000000.123456789"), (2, 1700000001)], Choices({}))
    [Decimal('1700000000.123456789'), 1700000001]
    """
    texts = {str(cell): line for line, cell in cells if type(cell) is not int}
    grouping = _thousands_mark(texts, cells)
    is_other = False  # whether 1,234 is in the thousands, and 01/02/2025 is in February
    doubtful = (t for t in texts if _YEAR_LAST.match(t) or (grouping and grouping in t and AMBIGUOUS.fullmatch(t)))
    if text := next(doubtful, None):
        question = (
            f"line {texts[text]}: the time {text} has two readings. Write it like 1234.5 or 2024-12-31T23:59:59.5"
        )
        is_other = choices.pick(("time", texts[text]), (False, True), question, "equal")
    times = [_read_time(line, cell, grouping * is_other, is_other) for line, cell in cells]
    forms = [isinstance(time, Moment) and (not time.day, not time.zone, time.has_clock) for time in times]
    for (line, cell), form in zip(cells, forms, strict=True):
        if form != forms[0]:
            raise ValueError(f"line {line}: all times must have the same format, got {cell} after {cells[0][1]}")
    return times


def _read_time(line: int, cell: Any, grouping: str, day_first: bool) -> Any:
    if type(cell) is int:
        return cell
    text = str(cell).strip()
    try:
        if grouping and grouping in text and AMBIGUOUS.fullmatch(text):
            return int(text.replace(grouping, ""))
        mark = "," if "," in text else "."  # The column has settled that it marks decimals.
        return exact_number(text, mark) if NUMBER.fullmatch(text) else read_moment(text, day_first)
    except ValueError as error:
        raise ValueError(f"line {line}: a time must be a number or a date, but {text[:60]!r} isn't: {error}") from None
    except Doubt as doubt:
        raise ValueError(f"line {line}: {doubt.cause} Write it as an offset, such as +01:00") from None


def require_one_scale(cells: Cells, times: Sequence[Time]) -> None:
    """Raise a ValueError if a column has Unix times beside numbers in another unit, or with another origin."""
    numbers = sorted((time, line) for (line, _), time in zip(cells, times, strict=True) if time > 0)
    for (time, line), (later, other) in pairwise(numbers):
        if later > 500 * time and unix_unit(later) and (unix_unit(time) or later > 10**5 * time):
            raise ValueError(
                f"lines {line} and {other} have the times {time} and {later}. Give all one unit and origin"
            )
