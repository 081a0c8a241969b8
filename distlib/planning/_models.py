"""Quorum probability, availability and commit latency in one call each. `Deployment` answers harder questions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import partial
from numbers import Real
from typing import Any, cast

import numpy as np
from numpy.typing import ArrayLike
from scipy import stats

from distlib.planning._files import shortened
from distlib.planning._units import duration, rounded
from distlib.planning.availability import HOURS_PER_YEAR, Failures
from distlib.planning.deployment import _MAX_REPLICAS, Deployment
from distlib.planning.latency import Distribution
from distlib.planning.quorums import at_least

_LONGEST_MS = 60_000
_MINUTES_PER_YEAR = 60 * HOURS_PER_YEAR
_PROTOCOLS = ("etcd", "raft", "consul", "postgresql")


class Probability(float):
    """A float that prints as a sentence."""

    _sentence: str

    def __repr__(self) -> str:
        return self._sentence


class Availability(Probability):
    """A float that prints as a sentence, and has the downtime in `minutes_per_year`."""

    minutes_per_year: float


class CommitLatency(stats.rv_histogram):  # type: ignore[misc, name-defined]
    """A ``scipy.stats`` distribution in milliseconds, which prints its median and p99."""

    def __repr__(self) -> str:
        return f"median {rounded(round(self.median(), 3))} ms, p99 {rounded(round(self.ppf(0.99), 3))} ms"


class FixedLatency(CommitLatency):
    """A commit latency that always equals the upper end of its only bin."""

    def _ppf(self, level: Any) -> Any:
        return np.full_like(level, self.b)

    def _stats(self) -> tuple[float, ...]:
        return self.b, 0, np.nan, np.nan


def quorum_probability(replicas: ArrayLike, quorum: ArrayLike | None = None, up: ArrayLike | None = None) -> Any:
    """Return the probability that at least `quorum` of the `replicas` are up, by default a majority.

    Each replica is up with probability `up`, independently of the others. The result is a float that prints as a
    sentence. If an argument is a numpy array, the result is an array with one probability for each of its elements.

    >>> quorum_probability(replicas=5, up=0.99)
    99.999015% probability that at least 3 of 5 replicas are up
    """
    if up is None:
        raise ValueError("`up` must be given by name, as in quorum_probability(5, up=0.99).")
    if isinstance(replicas, list | tuple):
        raise ValueError(
            f"`replicas` must be a number, such as 5, got {replicas}. For zones, use `availability`. "
            f"To compare several sizes, pass np.array({replicas})."
        )
    counts = _numbers("replicas", replicas, "a whole number from 1 to 1,000,000, such as 5", 1, 1e6, whole=True)
    replicas_up = stats.binom(counts, _fraction("up", up))  # type: ignore[attr-defined]
    needed = _quorum(quorum, counts)
    if np.ndim(probability := replicas_up.sf(needed - 1)):
        return probability
    result = Probability(probability)
    percentage = _percentage(probability, replicas_up.cdf(needed - 1))
    result._sentence = f"{percentage} probability that at least {needed} of {counts} replicas are up"
    return result


def availability(
    replicas: int | Sequence[int],
    up: ArrayLike | None = None,
    *,
    quorum: int | None = None,
    zone_up: ArrayLike | None = None,
    repair_hours: ArrayLike | None = None,
    failover_seconds: ArrayLike = 0,
) -> Any:
    """Return the fraction of the time for which a consensus cluster, such as etcd, has a quorum and a leader.

    The result is a float that prints as a sentence, and has the downtime in ``minutes_per_year``. If a probability or
    a time is an array, the result is an array of fractions. This model doesn't apply to PostgreSQL or Kafka.

    Parameters
    ----------
    replicas : int or list of int
        The number of replicas, or the number in each zone, such as ``[2, 2, 1]``.
    up : float or array
        The fraction of the time that each replica is up, apart from the outages of its zone.
    quorum : int, optional
        The number of replicas that a write needs, if that is more than a majority.
    zone_up : float or array, optional
        The fraction of the time that each zone is up. Zones and replicas fail independently.
    repair_hours : float or array, optional
        The mean length of an outage of a replica or a zone, which determines how often the leader fails.
    failover_seconds : float or array
        The time that it takes to replace a leader.

    Examples
    --------
    >>> availability(replicas=3, up=0.99)
    99.9702% available: down for 2.61 h a year, not counting failovers
    """
    has_zones = isinstance(replicas, list | tuple)
    expected = (
        f"a number from 1 to {_MAX_REPLICAS}, such as 5, or a list with the number in each zone, such as [2, 2, 1]"
    )
    zones = _numbers("replicas", replicas, expected, 1, _MAX_REPLICAS, whole=True, dimensions=int(has_zones))
    if has_zones != (zone_up is not None) or not zones.size:
        raise ValueError(
            "Zones need both a list of their sizes and `zone_up`, as in replicas=[2, 2, 1], zone_up=0.9999."
        )
    names = [f"{zone}/{node}" for zone, size in enumerate(zones.flat) for node in range(size)]
    write = at_least(int(_quorum(quorum, len(names), least=len(names) // 2 + 1, dimensions=0)), names)
    failover = _numbers("failover_seconds", failover_seconds, "a time from 0 to 86,400, such as 10", 0, 86_400)
    if repair_hours is None and not failover.any():
        repair_hours = 1  # Without failovers, the result is the same for any value.
    repair = _numbers("repair_hours", repair_hours, "a positive time if there are failovers, such as 1", 1e-9, 1e9)

    @partial(np.vectorize, otypes=[float])
    def unavailability(node: float, zone: float, hours: float, seconds: float) -> float:
        levels = {"*/*": max(node, 1e-100), "*": max(zone, 1e-100)}  # `Failures` can't be down or up all the time.
        outages = {level: Failures.from_availability(each, hours) for level, each in levels.items() if each < 1}
        return Deployment(names, outages, write=write).downtime(failover_seconds=seconds).fraction

    rates = _fraction("up", up), _fraction("zone_up", 1 if zone_up is None else zone_up), repair
    if (down := unavailability(*rates, failover)).ndim:
        return 1 - down
    result = Availability(1 - down)
    result.minutes_per_year = float(down) * _MINUTES_PER_YEAR
    in_failovers = (down - unavailability(*rates, 0)) * _MINUTES_PER_YEAR
    failovers = f"including {duration(60 * in_failovers)} in failovers" if failover else "not counting failovers"
    yearly = duration(60 * result.minutes_per_year)
    result._sentence = f"{_percentage(1 - down, down)} available: down for {yearly} a year, {failovers}"
    return result


def commit_latency(
    round_trips_ms: Sequence[float | Distribution],
    save_ms: float | Distribution | None = None,
    *,
    round_trips_p99_ms: Sequence[float] | None = None,
    save_p99_ms: float | None = None,
    quorum: int | None = None,
    protocol: str = "etcd",
) -> CommitLatency:
    """Return the distribution of the time that an idle leader takes to commit a write, in milliseconds.

    The result has scipy's methods, such as ``median()``, ``ppf(0.99)``, ``sf(20)`` and ``rvs(size=100)``, and is
    accurate to about 0.1 %. It leaves out the client's round trip to the leader.

    Parameters
    ----------
    round_trips_ms : list
        The round trip from the leader to each follower, so four numbers describe five replicas.
    save_ms : float
        The time that a replica takes to save a write. Any time can also be a scipy distribution in milliseconds.
    round_trips_p99_ms, save_p99_ms : optional
        The p99 of each time, which is then lognormal with the given median. Without a p99, a time never varies.
    quorum : int, optional
        The number of replicas, including the leader, that must save a write. The default is a majority.
    protocol : str
        An ``"etcd"`` leader saves while it sends, and waits for its own disk. In textbook ``"raft"``, the followers
        can commit without it. The leaders of ``"consul"`` and ``"postgresql"`` save before they send.

    Examples
    --------
    >>> commit_latency(round_trips_ms=[30, 60], save_ms=2, save_p99_ms=8)
    median 32 ms, p99 38 ms
    """
    if protocol not in _PROTOCOLS:
        raise ValueError(f"`protocol` must be one of {', '.join(map(repr, _PROTOCOLS))}, got {protocol!r}.")
    if save_ms is None:
        raise ValueError("`save_ms` must give the time of a save to disk, as in commit_latency([15, 70], save_ms=2).")
    trips = np.array(round_trips_ms, dtype=object)
    if trips.ndim != 1:
        raise ValueError(
            f"`round_trips_ms` must list a time for each follower, such as [15, 70], got {round_trips_ms!r}."
        )
    tails = np.array([None] * len(trips) if round_trips_p99_ms is None else round_trips_p99_ms, dtype=object)
    if tails.shape != trips.shape:
        raise ValueError(
            f"`round_trips_p99_ms` must list {len(trips)} times, one for each follower, got {round_trips_p99_ms!r}."
        )
    names = ["leader", *(f"follower {number}" for number in range(len(trips)))]
    delays: dict[tuple[str, str], float | Distribution] = {("", ""): 0}
    for name, trip, tail in zip(names[1:], trips, tails, strict=True):  # Only the sum of the two directions matters.
        delays |= {("leader", name): _seconds("round_trips", trip, tail), (name, "leader"): 0}
    write = at_least(int(_quorum(quorum, len(names), dimensions=0)), names)
    system = Deployment(names, delays=delays, disks={"": _seconds("save", save_ms, save_p99_ms)}, write=write)
    if all(isinstance(each, Real) for each in (*delays.values(), *system.disks.values())):  # A grid would blur this.
        saves = 2 if protocol in ("consul", "postgresql") and write.threshold > 1 else 1
        fixed = round(float(sorted([0, *trips])[write.threshold - 1] + saves * cast(float, save_ms)), 9)
        return FixedLatency(([1], [fixed - 1e-9, fixed]), density=False)
    if protocol == "etcd":
        latency = system.etcd_latency("leader", "leader")
    else:
        latency = system.raft_latency("leader", "leader", leader_saves_first=protocol != "raft")
    seconds, probabilities = latency._table
    first, last = np.searchsorted(probabilities, [1e-12, 1 - 1e-9])
    support = slice(first - 1, last + 1)
    return CommitLatency((np.diff(probabilities[support]), 1000 * seconds[support]), density=False)


@dataclass(frozen=True)
class _InSeconds:
    milliseconds: Distribution

    def cdf(self, seconds: Any) -> Any:
        return self.milliseconds.cdf(1000 * seconds)


def _seconds(name: str, time_ms: Any, p99_ms: Any) -> float | Distribution:
    """Return a fixed time, a median with a p99, or a distribution, in the models' unit."""
    if hasattr(time_ms, "cdf") and p99_ms is None and time_ms.cdf(-1e-9) < 1e-9:
        return _InSeconds(time_ms)
    expected = "from 0 to 60,000, such as 15, or a distribution without a p99 that is never negative"
    median = float(_numbers(f"{name}_ms", time_ms, expected, 0, _LONGEST_MS, dimensions=0))
    if p99_ms is None or np.array_equal(p99_ms, median):
        return median / 1000
    expected = f"1 to 1,000 times the median, such as {2 * median:g}"
    p99 = _numbers(f"{name}_p99_ms", p99_ms, expected, median, 1000 * median, dimensions=0)
    return _InSeconds(stats.lognorm(np.log(p99 / median) / stats.norm.ppf(0.99), scale=median))  # type: ignore[attr-defined]


def _numbers(
    name: str, value: Any, expected: str, least: Any, most: Any, *, whole: bool = False, dimensions: int | None = None
) -> Any:
    """Return an argument as an array of numbers within some bounds, or raise a ValueError that shows a right one."""
    items = np.array(value, dtype=object)
    if all(isinstance(item, Real) and not isinstance(item, bool) for item in items.flat):
        numbers = items.astype(float)
        is_valid = (least <= numbers) & (numbers <= most) & ((numbers == numbers.round()) | (not whole))
        if is_valid.all() and dimensions in (None, numbers.ndim):
            return numbers.astype(int) if whole else numbers
    raise ValueError(f"`{name}` must be {expected}, got {shortened(repr(value))}.")


def _fraction(name: str, value: Any) -> Any:
    return _numbers(name, value, f"a fraction from 0 to 1, such as {name}=0.999 for 99.9%", 0, 1)


def _quorum(quorum: Any, replicas: Any, least: int = 1, dimensions: int | None = None) -> Any:
    expected = f"a whole number from {least} to {np.min(replicas, initial=10**6)}, or None for a majority"
    size = replicas // 2 + 1 if quorum is None else quorum
    return _numbers("quorum", size, expected, least, replicas, whole=True, dimensions=dimensions)


def _percentage(probability: float, complement: float) -> str:
    """Format a probability with enough digits to show three of its complement, so that it never rounds to 100%."""
    if probability < 0.5:
        return f"{100 * probability:.3g}%"
    if 0 < complement < 1e-15:
        return "over 99.9999999999999%"
    return f"{100 - Decimal(f'{100 * complement:.3g}')}%"
