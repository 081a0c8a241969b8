"""The function `replay_outages`, and the tables in which its result is displayed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from numbers import Real
from os import PathLike
from typing import TYPE_CHECKING, Any

import distlib
from distlib.planning._units import rounded

if TYPE_CHECKING:
    from distlib.figures.table import Table
    from distlib.planning._command.outages.replay import Group

_MAX_SERVERS = 1_000_000
_MAX_SAMPLES = 10_000_000


@dataclass(frozen=True, repr=False)
class OutageReplay:
    """The result of `replay_outages`, whose docstring describes the attributes."""

    minutes_per_year: float
    independent_minutes_per_year: float
    two_more_replicas_minutes_per_year: float | None
    replacement_minutes_per_year: float
    replacement_interval_minutes_per_year: tuple[float, float]
    _summary: list[tuple[str, str]] = field(compare=False)
    _group: Group
    _replace_after_hours: float

    def __repr__(self) -> str:
        return "\n\n".join(map(str, _tables(self)))

    def _ipython_display_(self) -> None:
        from distlib.figures.figure import show  # The models import this package, and must not load the figures.

        for table in _tables(self):
            show(table)


def what_was_read(replay: OutageReplay) -> list[tuple[str, str]]:
    """Return the labelled lines that describe the list of outages."""
    return replay._summary


def designs(replay: OutageReplay) -> list[tuple[str, float | str]]:
    """Return a description of each design, and its minutes a year. If no sample found any downtime, give a bound."""
    group = _name(replay._group)
    rows: list[tuple[str, float | str]] = [
        (f"{group}, if failures were independent", replay.independent_minutes_per_year),
        (f"{group}, with these outages", replay.minutes_per_year),
    ]
    if (minutes := replay.two_more_replicas_minutes_per_year) is not None:
        rows.append((f"{_name(replay._group.with_two_more())}, with these outages", minutes))
    low, high = replay.replacement_interval_minutes_per_year
    replaced = f"< {rounded(high)}" if low == 0 < high else replay.replacement_minutes_per_year
    return [*rows, (f"{group}, replaced after {replay._replace_after_hours:,g} h", replaced)]


def _name(group: Group) -> str:
    name = "1 replica" if group.replicas == 1 else f"{group.replicas} replicas"
    return name if group.needs_majority else f"{group.quorum} of {name}"


def sampling_remarks(replay: OutageReplay) -> list[str]:
    """Return a sentence with the confidence interval, if there is one."""
    low, high = replay.replacement_interval_minutes_per_year
    if low == high:
        return []
    return [f"Replacement was sampled, and its 95% confidence interval is {rounded(low)} to {rounded(high)} minutes."]


def _tables(replay: OutageReplay) -> list[Table]:
    quorum = "a majority" if replay._group.needs_majority else "a quorum"
    caption = [f"Time without {quorum}, as a mean over every placement of the replicas.", *sampling_remarks(replay)]
    return [
        distlib.table(replay._summary, ["item", "as read"], "What was read."),
        distlib.table(designs(replay), ["design", "minutes a year"], " ".join(caption)),
    ]


def replay_outages(
    outages: str | PathLike[str] | Iterable[Any],
    period: Sequence[object],
    *,
    servers: int,
    replicas: int = 3,
    quorum: int | None = None,
    replace_after_hours: float = 24,
    columns: Mapping[str, Any] | None = None,
    date_format: str | None = None,
    samples: int = 5000,
) -> OutageReplay:
    """Replay a fleet's recorded outages, and return how long a group of replicas would have lacked a quorum.

    The results are means over every placement of the replicas on the servers, and leave out failovers. To evaluate one
    group, list only its outages, and set `servers` equal to `replicas`. A group can replace a member only while it has
    a majority. The spare is always ready, stays up until the recorded outage ends, and inherits the old server's later
    outages.

    Parameters
    ----------
    outages : path, data frame or iterable
        A CSV or JSON file, or rows as lists or dictionaries. A row gives one or more servers, a start, and either an
        end or a duration, which is empty if the outage is ongoing. A log may instead have one row for each failure and
        each recovery. Descriptions aren't interpreted, so every row is an outage unless a column of states says
        otherwise. A data frame's index counts as further columns. The limits are 1,000,000 rows and 200 MB.
    period : pair of times
        When the records begin and end. A time is a date, which is in UTC unless it has a zone, a Unix time, or a
        number of hours. The end is excluded, so the year 2025 ends with "2026-01-01".
    servers : int
        The size of the fleet, including servers that never failed.
    replicas : int
        The size of the group.
    quorum : int, optional
        How many replicas the group needs. The default is a majority.
    replace_after_hours : float
        How long a member is down before a spare has taken its place.
    columns : dict, optional
        Needed only for what is in doubt, in which case the error offers a value for each answer. It maps "server",
        "start", "end" and "duration", or a log's "time" and "state", to a heading, a column's number counted from 1, or
        a list of columns to join. The guide to the planning command lists the other keys.
    date_format : str, optional
        A format for `datetime.strptime`, such as "%d/%m/%Y %H:%M", if the dates are ambiguous or unusual.
    samples : int
        If there are more placements than this, replacement is estimated from this many samples, with a fixed seed.

    Returns
    -------
    result
        A notebook displays it as two tables, of what was read and of the downtime, and `print` shows them as text.
        Its attribute `minutes_per_year` is the time without a quorum. `independent_minutes_per_year` is that time
        if the servers had been down just as often but independently, `two_more_replicas_minutes_per_year` is for a
        larger group, or None if the fleet is too small, and `replacement_minutes_per_year` is with replacement.
        `replacement_interval_minutes_per_year` is the last figure's 95% confidence interval, whose two ends are equal
        if nothing was sampled.

    Raises
    ------
    ValueError
        If the list is too large or has a mistake, or if two plausible readings of it give different results.

    Examples
    --------
    >>> from distlib.planning import replay_outages
    >>> outages = [("db1", "2025-02-03 09:00", "2025-02-12 17:00"), ("db2", "2025-02-10 22:00", "2025-02-11 06:00")]
    >>> result = replay_outages(outages, ("2025-01-01", "2026-01-01"), servers=3)
    >>> round(result.minutes_per_year), round(result.replacement_minutes_per_year)
    (480, 0)
    """
    # Every report needs this module, but few need the reader or scipy.stats.
    from distlib.planning._command.outages.history import read_history
    from distlib.planning._command.outages.replay import Group

    replicas = _whole_number("replicas", replicas, _MAX_SERVERS)
    servers = _whole_number("servers", servers, _MAX_SERVERS, lowest=replicas)
    samples = _whole_number("samples", samples, _MAX_SAMPLES)
    if not (isinstance(replace_after_hours, Real) and float(replace_after_hours) >= 0):
        raise ValueError(f"`replace_after_hours` must be at least 0, got {replace_after_hours!r}")
    group = Group(replicas, replicas // 2 + 1 if quorum is None else _whole_number("quorum", quorum, replicas))
    _, fleet, summary = read_history(outages, period, columns, date_format, servers, replace_after_hours)
    replaced = fleet.replaced_minutes(group, replace_after_hours, samples)
    larger = group.with_two_more()
    return OutageReplay(
        minutes_per_year=fleet.replayed_minutes(group),
        independent_minutes_per_year=fleet.independent_minutes(group),
        two_more_replicas_minutes_per_year=fleet.replayed_minutes(larger) if larger.replicas <= servers else None,
        replacement_minutes_per_year=replaced.mean,
        replacement_interval_minutes_per_year=(replaced.low, replaced.high),
        _summary=summary,
        _group=group,
        _replace_after_hours=replace_after_hours,
    )


def _whole_number(name: str, value: Any, highest: int, lowest: int = 1) -> int:
    if not (isinstance(value, Real) and lowest <= float(value) <= highest and float(value).is_integer()):
        raise ValueError(f"`{name}` must be a whole number in [{lowest}, {highest:,}], got {value!r}")
    return int(float(value))
