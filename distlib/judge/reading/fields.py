"""What the fields of an event are called, and what its times say."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from decimal import Decimal
from functools import lru_cache
from typing import Any, Final, TypeAlias

SYNONYMS: Final = {
    "process": "client clientid worker workerid thread threadid session",
    "type": "event status outcome phase",
    "f": "op operation function action command",
    "key": "k",
    "value": "argument arguments args arg input",
    "result": "output answer answered response reply returned",
    "start": "call called invoke invoked begin began started starttime",
    "end": "return complete completed ended finish finished endtime",
    "time": "timestamp datetime ts",
}
"""By field: what else it is called. Letters count in either case; spaces, lines and units in brackets do not count."""

FIELDS: Final = (*SYNONYMS,)


def plain(name: str) -> str:
    """Return a name as it is compared.

    >>> plain(" Start time (ms)")
    'starttime'
    """
    return re.sub(r"\(.*?\)|[\s_:-]", "", name.lower())


@lru_cache
def name_fields(names: tuple[str, ...], chosen: tuple[tuple[str, str], ...] = ()) -> Mapping[str, str]:
    """Return by name in a file the field that it is. `chosen` has pairs of a field and its name there.

    >>> name_fields(("Client", "op", "value", "note"))
    {'Client': 'process', 'op': 'f', 'value': 'value'}
    """
    found: dict[str, str] = {}
    for field, others in SYNONYMS.items():
        said = [name for one, name in chosen if one == field]
        alike = [name for name in names if plain(name) == field] or [
            name for name in names if plain(name) in others.split()
        ]
        if said and said[0] not in names:
            raise ValueError(f"no column is called {said[0]}, but {', '.join(names)}")
        if not said and len(alike) > 1:
            raise ValueError(f"is the {field} {' or '.join(alike)}? Say --column {field}={alike[0]}")
        found.update(dict.fromkeys(said or alike, field))
    return found


class Moment(int):
    """A time of day, in nanoseconds, that is shown as the file has it."""

    text: str
    form: str
    """What it tells: a day, a zone, both, or neither."""

    def __str__(self) -> str:
        return self.text


Time: TypeAlias = float
"""A whole number, or a Decimal, where a float would round. Types have no word for all that can be compared."""

CLOCK: Final = re.compile(r"(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d:\d\d)(:\d\d)?(?:[.,](\d{1,9}))?\s*(Z|UTC|[+-]\d\d:?\d\d)?")


def read_times(values: Sequence[tuple[int, Any]]) -> list[Time]:
    """Return numbers for the times in a file, each given with its line. They are exact, for a float has 16 digits.

    >>> read_times([(1, "1700000000.123456789"), (2, 1700000000123456789)])
    [Decimal('1700000000.123456789'), 1700000000123456789]
    >>> early, late = read_times([(1, "2024-01-31T10:00:00.5Z"), (2, "2024-01-31 11:00:00,75+01:00")])
    >>> print(late, late - early)
    2024-01-31 11:00:00,75+01:00 250000000
    """
    commas = [value for _, value in values if isinstance(value, str) and "," in value]
    # Three digits after a comma are as many as thousands have. If all times have them, both ways tell the same order.
    has_decimals = len(commas) == len(values) or any(re.match(r"0,|\d+,(\d{1,2}|\d{4,})$", value) for value in commas)
    times = [_read_time(line, value, has_decimals) for line, value in values]
    for (line, value), time in zip(values, times, strict=True):
        if getattr(time, "form", None) != getattr(times[0], "form", None):
            raise ValueError(f"line {line}: times must be written alike, got {value} after {values[0][1]}")
    return times


def _read_time(line: int, value: Any, has_decimals: bool) -> Time:
    if isinstance(value, int | float | Decimal) and not isinstance(value, bool):
        return value  # type: ignore[return-value]
    text = "" if value is None else str(value).strip()
    if re.fullmatch(r"-?\d+,\d+", text):
        if not has_decimals:
            raise ValueError(f"line {line}: is {text} more than a thousand, or is that a decimal comma? Write a point")
        text = text.replace(",", ".")
    if re.fullmatch(r"-?\d+", text):
        return int(text)
    if re.fullmatch(r"-?\d*\.?\d+([eE][-+]?\d+)?", text):
        return Decimal(text)  # type: ignore[return-value]
    if match := CLOCK.fullmatch(text):
        return _moment(line, text, *match.groups())
    raise ValueError(f"line {line}: a time must be a number, or as in 2024-12-31T23:59:59.5, got {text or 'nothing'}")


def _moment(
    line: int, text: str, day: str | None, minute: str, second: str | None, part: str | None, zone: str | None
) -> Moment:
    """Return a time of day. Without a day it is one of the first, without a zone that of Greenwich."""
    zone_now = zone if zone and zone[0] in "+-" else "+00:00"
    try:
        whole = datetime.fromisoformat(f"{day or '1970-01-01'}T{minute}{second or ':00'}{zone_now}")
    except ValueError as error:
        raise ValueError(f"line {line}: {text}: {error}") from None
    since = whole - datetime(1970, 1, 1, tzinfo=UTC)
    moment = Moment((since.days * 86_400 + since.seconds) * 10**9 + int((part or "0").ljust(9, "0")))
    moment.text = text
    moment.form = ("day" if day else "") + ("zone" if zone else "")
    return moment
