"""Parse and format quantities with units, such as ``30 ms``, ``99.9 %`` and ``2 h``."""

from __future__ import annotations

import math
import re
import unicodedata
from itertools import pairwise

from distlib._time_units import SECONDS
from distlib.planning._wording import shortened

_QUANTITY = re.compile(r"([+-]?[.,]?\d(?:[\d.,]|[ '’](?=\d{3}))*(?:[eE][+-]?\d+)?) ?(\D*)", re.ASCII)
_PART_END = re.compile(r"(?<=[^\W\d_]) ?(?=\d)(?<![\d.][eE])")  # between "1m" and "30s", but not in "1e3"
_AMBIGUOUS = re.compile(r"[+-]?[1-9]\d{0,2}[.,]\d{3}")


def split(text: str) -> tuple[str, str] | None:
    """Return the number and the unit in a text, or None if it isn't a number followed by an optional unit."""
    if any(unicodedata.category(letter) == "No" for letter in text):  # normalizing would turn 10³ into 103
        return None
    found = _QUANTITY.fullmatch(" ".join(unicodedata.normalize("NFKC", text).replace("−", "-").split()))
    return (re.sub("[ '’]", "", found[1]).lower(), found[2]) if found else None


def decimal_mark(digits: str) -> str | None:
    """Return the decimal mark of a number, or None if it has none or its separator could also group thousands.

    >>> decimal_mark("1,5"), decimal_mark("1,500.0"), decimal_mark("1,500")
    (',', '.', None)
    """
    marks = re.findall("[.,]", digits)
    return marks[-1] if marks and marks.count(marks[-1]) == 1 and not _AMBIGUOUS.fullmatch(digits) else None


def number(digits: str, usual_mark: str = ".", *, is_certain: bool = False) -> float:
    """Return the value of a number that has a decimal point or a decimal comma.

    A number such as 1,500 is read with `usual_mark` as its decimal mark. If it contains the other separator, it is
    refused unless the caller `is_certain` that this one groups thousands.
    """
    if _AMBIGUOUS.fullmatch(digits) and usual_mark not in digits and not is_certain:
        whole, fraction = re.split("[.,]", digits)
        raise ValueError(
            f"The number {digits} is ambiguous, because its separator could mark decimals or thousands. "
            f"Write either {whole}{fraction} or {whole}{usual_mark}{fraction}."
        )
    mark = decimal_mark(digits) or usual_mark
    grouping = "," if mark == "." else "."
    whole, _, fraction = digits.partition(mark)
    is_grouped = re.fullmatch(rf"[+-]?\d{{1,3}}(\{grouping}\d{{3}})+", whole)
    try:
        value = float((whole.replace(grouping, "") if is_grouped else whole) + (f".{fraction}" if fraction else ""))
    except ValueError:
        value = math.nan
    if not math.isfinite(value):
        raise ValueError(f"{shortened(digits)!r} isn't a valid number. Write it like 1234.5.")
    return value


def unit_seconds(unit: str) -> float:
    """Return the length of a unit of time in seconds."""
    name = unicodedata.normalize("NFKC", unit).strip().lower()
    if unit.strip() == "M":
        raise ValueError("The unit 'M' could mean minutes or months. Write min or months.")
    if name not in SECONDS:
        raise ValueError(
            f"{shortened(unit)!r} isn't a known unit of time. Use us, ms, s, min, h, days, weeks, months or years."
        )
    return SECONDS[name]


def seconds(value: object, usual_unit: str) -> float:
    """Return a duration in seconds. Only zero may be written without a unit; `usual_unit` is just for the message.

    >>> seconds("30 ms", "ms"), seconds("1,5h", "h")
    (0.03, 5400.0)
    >>> seconds("1m30s", "s")
    90.0
    """
    parts = _PART_END.split(value) if isinstance(value, str) else []
    quantities = [found for part in parts if (found := split(part))]
    if len(parts) == len(quantities) > 1:
        units = [unit_seconds(unit) for _, unit in quantities if unit]
        if len(units) < len(parts) or any(first <= second for first, second in pairwise(units)):
            raise ValueError(
                f"Each part of {shortened(repr(value))} needs a unit that is smaller than the one before, "
                'as in "1m30s".'
            )
        return sum(seconds(part, usual_unit) for part in parts)
    digits, unit = quantity(value, f'a duration with a unit, such as "2 {usual_unit}"')
    amount = number(digits)
    if amount < 0:
        raise ValueError(f"A duration can't be negative, but this one is {digits}. Remove the minus sign.")
    if not unit and amount:
        raise ValueError(f'The number {digits} has no unit. Add one in quotes, for example "{digits} {usual_unit}".')
    return amount * unit_seconds(unit or "s")


def availability(value: object) -> float:
    """Return an availability as a fraction, given either a percentage or a fraction.

    >>> availability("99,5 %"), availability(0.999)
    (0.995, 0.999)
    """
    digits, unit = quantity(value, 'a percentage such as "99.9 %"')
    amount = number(digits.replace(",", "."))  # A percentage has no thousands, so 99,999 isn't ambiguous.
    if unit.lower() not in ("%", "percent", "per cent") and (unit or amount > 1):
        raise ValueError(f'An availability needs a percent sign. Write it in quotes, for example "{digits} %".')
    fraction = amount / 100 if unit else amount
    if not 0.5 <= fraction < 1:
        raise ValueError(
            f"An availability must be at least 50 % and below 100 %, but this one is {100 * fraction:g} %. "
            "Give the fraction of the time for which the component is up, or omit a component that never fails."
        )
    return fraction


def quantity(value: object, expected: str) -> tuple[str, str]:
    parts = split(str(value)) if type(value) in (str, int, float) else None
    if parts is None:
        raise ValueError(f"The value must be {expected}, but is {shortened(repr(value))}.")
    return parts


def rounded(value: float) -> str:
    """Format a number with three significant digits, without an exponent unless it is tiny.

    >>> rounded(52.62), rounded(1234.5), rounded(0.5)
    ('52.6', '1,234', '0.5')
    """
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def duration(length_seconds: float) -> str:
    """Format a duration in a suitable unit.

    >>> duration(0.03), duration(114), duration(3155), duration(40_000)
    ('30 ms', '1.9 min', '52.6 min', '11.1 h')
    """
    for unit, smallest in (("days", 3), ("h", 2), ("min", 1.5), ("s", 1)):
        if length_seconds >= smallest * SECONDS[unit]:
            return f"{rounded(length_seconds / SECONDS[unit])} {unit}"
    return f"{rounded(length_seconds * 1000)} ms" if length_seconds else "0 s"
