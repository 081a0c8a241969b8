"""Parse a request rate, such as ``2000/s``, ``50k req/s`` or ``4000 rps``, without skipping any word in it."""

from __future__ import annotations

import math
import re

from distlib._reading import quantities
from distlib._reading.wording import shortened
from distlib.planning import _units

_MULTIPLIERS = {
    name: factor
    for names, factor in (
        ("dozen", 12),
        ("hundred", 100),
        ("k kilo thousand", 1e3),
        ("lakh", 1e5),
        ("mega million mio mn", 1e6),
        ("crore", 1e7),
        ("g giga billion bn", 1e9),
        ("trillion", 1e12),
    )
    for name in names.split()
}
_REQUESTS = re.compile(
    r"(r|req|request|q|query|queries|op|operation|w|write|read|put|get|tx|txn|transaction|msg|message|mutation|key|"
    r"commit|update|insert|call|event|rpc|client|user|api|http|grpc|new|small|of)s?"
)
_DATA = re.compile(r"([kmgt]i?|kilo|mega|giga|tera)?(b|bs|bps|bits?|bytes?|octets?)")
_ABBREVIATIONS = {
    **dict.fromkeys(("rps", "qps", "tps", "wps", "ops", "iops", "hz"), "s"),
    **dict.fromkeys(("rpm", "qpm", "tpm"), "min"),
}
"""The words that name both what is counted and the period."""


def per_second(value: object) -> float:
    """Return a rate per second.

    >>> per_second("2000/s"), per_second("120 requests per minute"), per_second("50k rps")
    (2000.0, 2.0, 50000.0)
    """
    digits, unit = _units.quantity(value, 'a rate such as "2000/s"')
    amount = quantities.number(digits)
    counted, *periods = re.split(r"/|\b(?:per|an?) ", unit, flags=re.IGNORECASE)
    words = [part for word in counted.split() for part in _without_prefix(word)]
    if words and (period := _ABBREVIATIONS.get(words[-1].lower())):
        # "ops" is a rate by itself, but merely a plural in "ops/min".
        if not (periods and words[-1].lower() == "ops"):
            periods.append(period)
        words.pop()
    factor = math.prod(map(_factor, words))
    if len(periods) != 1 or amount < 0:
        raise ValueError('A rate must be positive and name one unit of time, as in "2000/s" or "2000 rps".')
    return amount * factor / quantities.unit_seconds(periods[0])


def _without_prefix(word: str) -> list[str]:
    """Split a word such as ``kreq`` into its prefix and the rest."""
    for prefix in () if _REQUESTS.fullmatch(word.lower()) else ("m", *_MULTIPLIERS):
        rest = word.lower().removeprefix(prefix)
        if rest != word.lower() and (_REQUESTS.fullmatch(rest) or rest in _ABBREVIATIONS):
            return [word[: len(prefix)], rest]
    return [word]


def _factor(word: str) -> float:
    """Return the factor that a word stands for, which is 1 if it only says what is counted."""
    name = word.lower()
    if word == "M":
        return 1e6
    if name == "m":
        raise ValueError("The prefix 'm' could mean million or milli. Write M for a million, or write the number out.")
    if len(name) > 3 and name.removesuffix("s") in _MULTIPLIERS:
        name = name.removesuffix("s")
    if name in _MULTIPLIERS:
        return _MULTIPLIERS[name]
    if _DATA.fullmatch(name):
        raise ValueError(
            f"{shortened(word)!r} is an amount of data, but the throughput counts requests. Divide it by the size of a "
            'request, and write the result like "2000/s".'
        )
    # Any plural can name the requests, as in "orders/s", unless it might begin with a prefix or be a large number.
    if _REQUESTS.fullmatch(name) or (re.fullmatch("[^kmg][a-z]{2,}s", name) and "illi" not in name):
        return 1
    raise ValueError(
        f"{shortened(word)!r} is neither a known multiplier nor a known word for requests. "
        'Write the rate like "50000/s", "50k/s" or "3M/min".'
    )
