"""Calculate how long a group of replicas lacks a quorum, as a mean over its placements on a fleet of servers.

Without replacement, only the number of servers that are down matters, and the number of failed replicas among them is
hypergeometric. Replacement depends on each group's own history, so we replay the groups one by one. If there are too
many, we sample moments of downtime instead of groups, because few groups ever lose their quorum.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from functools import partial
from itertools import combinations, pairwise
from typing import Any, NamedTuple

import numpy as np
import scipy.stats
from numpy.typing import NDArray
from tqdm import tqdm

from distlib.planning.availability import HOURS_PER_YEAR

_MINUTES_PER_YEAR = 60 * HOURS_PER_YEAR
stats: Any = scipy.stats  # Its distributions have no type annotations.
_with_progress = partial(tqdm, delay=5, leave=False)
Spans = NDArray[np.float64]
"""One row for each outage, with its start and its end in hours."""


class Estimate(NamedTuple):
    """Minutes a year and their 95% confidence interval. The three numbers are equal if nothing was sampled."""

    mean: float
    low: float
    high: float


class Group(NamedTuple):
    """The size of a group of replicas, and how many of them it needs."""

    replicas: int
    quorum: int

    @property
    def tolerated(self) -> int:
        """The number of replicas that can fail."""
        return self.replicas - self.quorum

    @property
    def needs_majority(self) -> bool:
        """Whether the quorum is a majority."""
        return self.quorum == self.replicas // 2 + 1

    def with_two_more(self) -> Group:
        """Return a larger group that still needs a majority, all the replicas, or the same number of them."""
        return Group(self.replicas + 2, self.quorum + (1 if self.needs_majority else 0 if self.tolerated else 2))


class Fleet:
    """A fleet's outages during a period. The outages of one server must not overlap."""

    def __init__(self, outages: Sequence[tuple[str, float, float]], period: tuple[float, float], servers: int) -> None:
        self.period, self.servers = period, servers
        numbers = {name: number for number, name in enumerate(sorted({name for name, _, _ in outages}))}
        self._owners = np.array([numbers[name] for name, _, _ in outages], dtype=int)
        self._starts = np.array([start for _, start, _ in outages], dtype=float)
        self._ends = np.array([end for _, _, end in outages], dtype=float)
        by_server = defaultdict(list)
        for name, start, end in outages:
            by_server[numbers[name]].append((start, end))
        self._spans = {server: np.array(spans, dtype=float) for server, spans in by_server.items()}

        # Split the period wherever a server fails or recovers.
        changes = np.unique(np.clip(np.concatenate([period, self._starts, self._ends]), *period))
        self._times, self._lengths = changes[:-1], np.diff(changes)
        self._down = _count_down(self._starts, self._ends, self._times)
        self._hours_with = np.bincount(self._down, weights=self._lengths)  # 0, 1, 2, ... servers down

    def fingerprint(self, replace_after_hours: float) -> Hashable:
        """Return a value that is equal for two fleets only if the figures for any group are."""
        shares = np.trim_zeros(np.round(self._hours_with / self._hours_with.sum(), 9), "b")
        is_replaced = np.any(self._ends - self._starts > replace_after_hours)
        spans = np.round([self._starts, np.minimum(self._ends, self.period[1])], 6)
        return shares.tobytes(), hash(spans[:, np.lexsort(spans)].tobytes()) if is_replaced else None

    def independent_minutes(self, group: Group) -> float:
        """Return the yearly downtime if servers were down just as often, but independently."""
        mean_down = np.average(np.arange(len(self._hours_with)), weights=self._hours_with)
        return _MINUTES_PER_YEAR * float(stats.binom.sf(group.tolerated, group.replicas, mean_down / self.servers))

    def replayed_minutes(self, group: Group) -> float:
        """Return the yearly downtime of a group whose members are never replaced."""
        servers_up = self.servers - np.arange(len(self._hours_with))
        no_quorum = stats.hypergeom.cdf(group.quorum - 1, self.servers, servers_up, group.replicas)
        return _MINUTES_PER_YEAR * float(np.average(no_quorum, weights=self._hours_with))

    def replaced_minutes(self, group: Group, replace_after_hours: float, samples: int) -> Estimate:
        """Return the yearly downtime of a group that replaces a member once it has been down for a given time."""
        before = self.replayed_minutes(group)
        if before == 0 or np.all(self._ends - self._starts <= replace_after_hours):
            return Estimate(before, before, before)
        placements = math.comb(self.servers, group.replicas)
        if placements <= samples:
            choices = _with_progress(combinations(range(self.servers), group.replicas), total=placements)
            hours = sum(self._group_hours_lost(members, group, replace_after_hours) for members in choices) / placements
            minutes = _MINUTES_PER_YEAR * hours / (self.period[1] - self.period[0])
            return Estimate(minutes, minutes, minutes)

        remaining = 0.0
        for time, members in _with_progress(self._sample_losses(group, samples), total=samples):
            spans, incidents = _incidents(self._spans_of(members))
            incident = spans[incidents == incidents[spans[:, 0] <= time][-1]]
            with_replacement = _hours_lost(incident, group, self.period, replace_after_hours)
            remaining += with_replacement / _hours_lost(incident, group, self.period, math.inf)
        low, high = stats.binomtest(round(remaining), samples).proportion_ci()
        return Estimate(before * remaining / samples, before * float(low), before * float(high))

    def _spans_of(self, members: Sequence[int]) -> Spans:
        return np.vstack([self._spans.get(server, np.empty((0, 2))) for server in members])

    def _group_hours_lost(self, members: Sequence[int], group: Group, replace_after_hours: float) -> float:
        """Replay only those incidents in which the group would lose its quorum without replacement."""
        spans, incidents = _incidents(self._spans_of(members))
        starts, ends = spans.T
        is_fatal = _count_down(starts, ends, starts) > group.tolerated
        fatal_spans = spans[np.isin(incidents, incidents[is_fatal])]
        return _hours_lost(fatal_spans, group, self.period, replace_after_hours)

    def _sample_losses(self, group: Group, samples: int) -> Iterator[tuple[float, tuple[int, ...]]]:
        """Yield random pairs of a time and a group that had no quorum at that time."""
        generator = np.random.default_rng(1)
        fatal_counts = np.arange(group.tolerated + 1, group.replicas + 1)
        down_counts = np.arange(len(self._hours_with))[:, None]
        probabilities = stats.hypergeom.pmf(fatal_counts, self.servers, down_counts, group.replicas)
        weights = probabilities[self._down] * self._lengths[:, None]
        drawn = generator.choice(weights.size, samples, p=weights.ravel() / weights.sum())
        moments, columns = np.unravel_index(drawn, weights.shape)
        for time, count in zip(self._times[moments], fatal_counts[columns], strict=True):
            failed = self._owners[(self._starts <= time) & (time < self._ends)]
            healthy = np.delete(np.arange(self.servers), failed)
            failed_members = generator.choice(failed, count, replace=False)
            healthy_members = generator.choice(healthy, group.replicas - count, replace=False)
            yield time, (*failed_members, *healthy_members)


def _count_down(starts: NDArray[np.float64], ends: NDArray[np.float64], times: NDArray[np.float64]) -> NDArray[np.intp]:
    """Return the number of outages in progress at each of the times."""
    begun = np.searchsorted(np.sort(starts), times, side="right")
    ended = np.searchsorted(np.sort(ends), times, side="right")
    return begun - ended


def _incidents(spans: Spans) -> tuple[Spans, NDArray[np.intp]]:
    """Sort outages by their start, and give each the number of its incident, a chain of overlapping outages."""
    spans = spans[np.argsort(spans[:, 0])]
    starts, ends = spans.T
    begins_incident = np.zeros(len(spans), dtype=bool)
    begins_incident[1:] = starts[1:] > np.maximum.accumulate(ends)[:-1]
    return spans, np.cumsum(begins_incident)


def _hours_lost(spans: Spans, group: Group, period: tuple[float, float], replace_after_hours: float) -> float:
    """Replay the outages of one group, and return its hours without a quorum."""
    starting = defaultdict(list)
    times = {*period}
    for start, end in spans.tolist():
        starting[start].append((start, end))
        times |= {start, end, min(end, start + replace_after_hours)}
    down: list[tuple[float, float]] = []
    lost = 0.0
    for now, later in pairwise(sorted(times)):
        down = [(start, end) for start, end in down + starting[now] if now < end]
        if 2 * len(down) < group.replicas:  # Only a majority can replace a member.
            down = [(start, end) for start, end in down if now < start + replace_after_hours]
        if len(down) > group.tolerated and period[0] <= now < period[1]:
            lost += later - now
    return lost
