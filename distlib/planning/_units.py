"""Parse and format quantities with units, such as ``30 ms``, ``99.9 %`` and ``2 h``."""

from __future__ import annotations

from distlib._reading.quantities import SECONDS, amounts, number, split, unit_seconds
from distlib._reading.wording import shortened


def seconds(value: object, usual_unit: str) -> float:
    """Return a duration in seconds. Only zero may be written without a unit; `usual_unit` is just for the message.

    >>> seconds("30 ms", "ms"), seconds("1,5h", "h")
    (0.03, 5400.0)
    >>> seconds("1m30s", "s")
    90.0
    """
    if isinstance(value, str) and len(parts := amounts(value)) > 1:
        return sum(seconds(f"{digits} {unit}", usual_unit) for digits, unit in parts)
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
