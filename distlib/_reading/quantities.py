"""Read numbers with a decimal point or a decimal comma, and the units of time that follow them."""

from __future__ import annotations

import math
import re
import unicodedata
from decimal import Decimal
from itertools import pairwise
from typing import Final

from distlib._reading.wording import shortened

_YEAR_SECONDS: Final = 365.25 * 86400
SECONDS: Final = {
    name: seconds
    for names, seconds in (
        ("ns nsec nanos nanosecond nanoseconds", 1e-9),
        ("us μs usec usecs μsec micros microsecond microseconds", 1e-6),
        ("ms msec msecs millis millisecond milliseconds 毫秒", 1e-3),
        ("s sec secs second seconds sekunden secondes segundos 秒", 1.0),
        ("m min mins minute minutes minuten minutos 分钟 分", 60.0),
        ("h hr hrs hour hours std stunden heures horas 小时", 3600.0),
        ("d day days tage jours días dias 天", 86400.0),
        ("w wk week weeks", 7 * 86400.0),
        ("mo month months", _YEAR_SECONDS / 12),
        ("y yr year years", _YEAR_SECONDS),
    )
    for name in names.split()
}
"""The length of each unit of time."""

NUMBER: Final = re.compile(r"[+-]?(?:\d{1,3}(?:,\d{3})+\.\d+|\d{1,40}(?:[.,]\d*)?|\.\d+)(?:[Ee][+-]?\d{1,2})?")
"""A number as a program writes it in a cell, such as 1,234.5 or 1,5 or .5e3."""
AMBIGUOUS: Final = re.compile(r"[+-]?[1-9]\d{0,2}[.,]\d{3}")
"""A number such as 1,500 or 1.500, whose separator could mark decimals or thousands."""
_QUANTITY: Final = re.compile(r"([+-]?[.,]?\d(?:[\d.,]|[ '’](?=\d{3}))*(?:[eE][+-]?\d+)?) ?(\D*)", re.ASCII)
_PART_END: Final = re.compile(r"(?<=[^\W\d_]) ?(?=\d)(?<![\d.][eE])")  # between "1m" and "30s", but not in "1e3"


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
    return marks[-1] if marks and marks.count(marks[-1]) == 1 and not AMBIGUOUS.fullmatch(digits) else None


def _require_unambiguous(digits: str, usual_mark: str) -> None:
    if AMBIGUOUS.fullmatch(digits) and usual_mark not in digits:
        whole, fraction = re.split("[.,]", digits)
        raise ValueError(
            f"The number {digits} is ambiguous, because its separator could mark decimals or thousands. "
            f"Write either {whole}{fraction} or {whole}{usual_mark}{fraction}."
        )


def number(digits: str, usual_mark: str = ".", *, is_certain: bool = False) -> float:
    """Return the value of a number that has a decimal point or a decimal comma.

    A number such as 1,500 is read with `usual_mark` as its decimal mark. If it contains the other separator, it is
    refused unless the caller `is_certain` that this one groups thousands.
    """
    if not is_certain:
        _require_unambiguous(digits, usual_mark)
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


def amounts(text: str) -> list[tuple[str, str]]:
    """Return the number and the unit of each part of a duration, or nothing if it doesn't consist of such parts.

    >>> amounts("1m30s"), amounts("soon")
    ([('1', 'm'), ('30', 's')], [])
    """
    parts = _PART_END.split(text)
    found = [quantity for part in parts if (quantity := split(part))]
    if len(found) < len(parts):
        return []
    units = [unit_seconds(unit) for _, unit in found if unit and len(found) > 1]
    if len(found) > 1 and (len(units) < len(found) or any(first <= second for first, second in pairwise(units))):
        raise ValueError(
            f'Each part of {shortened(repr(text))} needs a unit that is smaller than the one before, as in "1m30s".'
        )
    return found


def exact_number(text: str, usual_mark: str = ".") -> Decimal:
    """Return the value of a `NUMBER` that is a time or a duration, with all its digits."""
    if re.fullmatch(r"\d[.,]\d{1,5}E\+(09|12|15|18)", text):
        raise ValueError(f"a spreadsheet has rounded the time {text}. Export it with all its digits")
    _require_unambiguous(text, usual_mark)
    return Decimal(text.replace(",", "" if "." in text else "."))
