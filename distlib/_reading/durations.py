"""Read the durations in a table's cells, and the units that its headings name."""

from __future__ import annotations

import re
import unicodedata
from contextlib import suppress
from decimal import Decimal
from functools import lru_cache
from typing import Final

from distlib._reading.doubts import Doubt
from distlib._reading.quantities import NUMBER, SECONDS, amounts, exact_number, unit_seconds

_CLOCK_DURATION: Final = re.compile(
    r"(?:(\d+)(?:[-.:]| ?d(?:ays?)?,? ))??"  # any days, as in 2-01:30:00 or 2 days, 1:30:00
    r"(\d+):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?"
)


def words_of(heading: str) -> list[str]:
    """Split a column's name into lowercase words.

    >>> words_of("startTime (µs)"), words_of("client_ID")
    (['start', 'time', 'μs'], ['client', 'id'])
    """
    spaced = re.sub(r"(?<=[a-z])(?=[A-Z])", " ", unicodedata.normalize("NFKC", heading))
    return re.findall(r"[^\W_]+", spaced.lower())


def unit_in(heading: str) -> float | None:
    """Return the seconds in the one unit that a column's name mentions, or else None.

    >>> unit_in("start (ms)"), unit_in("durationMinutes"), unit_in("end")
    (0.001, 60.0, None)
    """
    lengths = {SECONDS[word] for word in words_of(heading) if word in SECONDS}
    return lengths.pop() if len(lengths) == 1 else None


@lru_cache(maxsize=256)
def _layout(heading: str) -> list[float]:
    """Return the seconds in each unit that a heading such as dd:hh:mm or days:hours names, from the largest down."""
    in_english = re.sub(r"(?i)\b\w+(?=:hh?:mm?\b)", "days", heading)  # as in TT:hh:mm
    words = (re.sub(r"^([dhms])\1+$", r"\1", word) for word in words_of(in_english))
    return sorted({SECONDS[word] for word in words if word in SECONDS}, reverse=True)


def _with_units(text: str) -> list[tuple[str, float | None]]:
    """Return each number in 1h 30m, 1h30, PT1H30M or "1 hour and 5 mins", with the seconds in its unit."""
    plain = re.sub("[PT]", "", text).lower() if re.fullmatch(r"P(\d+D)?(T[\d.HMS]+)?", text) else text  # ISO 8601
    plain = re.sub(r"(?<=\dh)\d\d$", r"\g<0>m", unicodedata.normalize("NFKC", plain[:200]))
    plain = re.sub(r"(?<=[^\W\d_])\.?(,? and |, )?(?= ?\d|$)", "", plain)  # what prose puts after a unit
    with suppress(ValueError):
        if (parts := amounts(plain)) and all(NUMBER.fullmatch(digits) for digits, _ in parts):
            return [(digits, unit_seconds(unit)) for digits, unit in parts]
    raise ValueError(f"Can't read the duration {text[:60]!r}. Write it like 1h 30min.")


def read_duration(text: str, given_unit: float | None, heading: str = "") -> Decimal:
    """Return the seconds in 1h 30m, 1h30, PT1H30M, 1:30:00 or 2-01:30:00, or else in 90 or 1:30 of the given unit.

    `given_unit` is in seconds. A `heading` such as dd:hh:mm gives the unit of each field between the colons.

    >>> read_duration("1 hour and 5 mins", None), read_duration("1,5", 60)
    (Decimal('3900.0'), Decimal('90.0'))
    """
    fields, layout = text.split(":"), _layout(heading)
    if len(fields) == len(layout) > 1 and all(map(str.isdecimal, fields)):
        parts: list[tuple[str, float | None]] = [*zip(fields, layout, strict=True)]
    elif clock := _CLOCK_DURATION.fullmatch(text):
        days, hours, minutes, seconds = map(Decimal, clock.groups("0"))
        if clock[1] or clock[4]:
            return 86400 * days + 3600 * hours + 60 * minutes + seconds
        if given_unit and given_unit > SECONDS["hour"]:
            raise ValueError(f"The duration {text!r} doesn't fit its unit. Put a form such as dd:hh in its heading.")
        parts = [(str(hours + minutes / 60), given_unit)]
    elif NUMBER.fullmatch(text):
        parts = [(text, given_unit)]
    else:
        parts = _with_units(text)
    if parts[0][1] is None and exact_number(parts[0][0]):
        names = ("h", "min") if clock else ("s", "min", "h")
        raise Doubt(f"The duration {text!r} has no unit.", [{"unit": [name]} for name in names], "guess")
    return sum((exact_number(digits) * Decimal(str(unit or 0)) for digits, unit in parts), Decimal())
