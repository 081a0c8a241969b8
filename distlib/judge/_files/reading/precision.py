"""Find out how precise a history's times are. A rounded time stands for any instant within one tick of its clock."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any, Final

from distlib._reading.doubts import Choices
from distlib._reading.durations import unit_in
from distlib._reading.times import Moment, Time, read_moment, unix_unit

MILLISECOND: Final = Decimal("0.001")
_SECONDS: Final = re.compile(r"\d[:.分]\d\d[:.分]\d\d(?:[.,](\d+))?")


def unit_of(time: Time, heading: str) -> Decimal | None:
    """Return the seconds in the unit of a timestamp, if it or its column's heading shows that."""
    unit = 1e-9 if isinstance(time, Moment) else unit_in(heading) or unix_unit(time)
    return Decimal(str(unit)).normalize() if unit else None


def tick_of(times: Sequence[Any]) -> Decimal:
    """Return the place value of the last digit of the most precise time, since others may omit their final zeros.

    >>> tick_of([2, Decimal("0.25")])
    Decimal('0.01')
    """
    if not times:
        return Decimal(1)
    if isinstance(times[0], Moment):
        clocks = (_SECONDS.search(time.text.replace(time.day, "", 1)) for time in times)
        tick = Decimal(min(10 ** (9 - len(clock[1] or "")) if clock else 60 * 10**9 for clock in clocks))
    else:
        tick = Decimal(1).scaleb(min(0, *(int(Decimal(time).as_tuple().exponent) for time in times)))
    # Many formats pad milliseconds with zeros.
    millisecond = MILLISECOND / unit if (unit := unit_of(times[0], "")) else tick
    return millisecond if tick < millisecond and not any(time % millisecond for time in times) else tick


def is_rounded(line: int, time: Time, tick: Decimal, is_evident: bool, choices: Choices) -> bool:
    """Return whether to take the times for rounded. That `is_evident` if they would contradict each other otherwise.

    A date or a Unix time with milliseconds comes from a real clock. Any other time may be exact, as in a simulation.
    """
    unit = unit_of(time, "")
    if "clock" not in choices.given and (is_evident or (unit and tick * unit <= MILLISECOND)):
        return True
    question = f"line {line}: the times may be exact (--clock exact), or rounded to their last digit (--clock rounded)"
    return choices.allows("clock", "rounded", question)


def rounded_down(time: Any, tick: Decimal) -> Any:
    """Return a time as a coarser clock would show it. A date still prints as it was written."""
    return time.later(-int(time % tick)) if isinstance(time, Moment) else time - time % tick


class _Computed(Moment):
    """A time that isn't in the file. Within the same hour, it prints in the format of the `stamp` that it came from."""

    stamp: Moment

    def __str__(self) -> str:
        seconds, nanoseconds = divmod(self, 10**9)
        time = datetime(1970, 1, 1) + timedelta(seconds=seconds)
        time += timedelta(seconds=seconds - read_moment(str(time), zone=self.stamp.zone) // 10**9)
        digits = max(9 - tick_of([self.stamp]).adjusted(), len(f"{nanoseconds:09}".rstrip("0")))
        fraction = f".{nanoseconds:09}"[: digits + 1] if digits > 0 else ""
        clock = re.search(r"(?<=\d:)\d\d:\d\d([.,]\d+)?(?![:\d])", self.stamp.text)
        if clock and 0 <= 60 * time.minute + time.second - (seconds - self.stamp // 10**9) < 3600:
            return f"{clock.string[: clock.start()]}{time:%M:%S}{fraction}{clock.string[clock.end() :]}"
        if self.stamp.day and self.stamp.text.startswith(f"{self.stamp.day}T"):
            return f"{time.isoformat()}{fraction}{self.stamp.zone}"
        return f"{time if self.stamp.day else time.time()}{fraction} {self.stamp.zone}".strip()


def shifted(time: Any, length: Any) -> Any:
    """Return the time that is `length` after a timestamp, in a form that prints like that timestamp."""
    if not length:
        return time
    if not isinstance(time, Moment):
        return time + length
    moment = _Computed(time + int(length))
    vars(moment).update(vars(time), stamp=time)
    return moment
