"""The search for the best places to put the replicas and their leader.

A placement is Pareto-optimal if no other has both a lower latency and less downtime. The search visits every placement
in order of increasing downtime, and keeps those that are faster than all the ones before.

To decide whether a placement is faster than t, there is no need to compute its whole distribution. If C is a client's
round trip to the leader and Q is the time to commit, the quantile at level p is below t exactly when

    P(C + Q ≤ t) = Σ_s P(C = s) P(Q ≤ t - s) > p,

which is a single dot product. Only the few placements that pass this test are evaluated in full.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from itertools import combinations
from typing import Any, NamedTuple

import numpy as np

from distlib.planning import commit
from distlib.planning._network import Network
from distlib.planning.availability import HOURS_PER_YEAR, _Component, _unavailability
from distlib.planning.latency import _STEPS, CELLS, Latency, mixture, wait_for
from distlib.planning.quorums import Quorum, at_least, majority

_MAX_CANDIDATES = 100_000


class Placement(NamedTuple):
    """A choice of replicas and leader, with the latency and downtime that it gives.

    Attributes
    ----------
    latency_seconds : float
        The requested quantile of the commit latency over all clients, to three significant digits.
    downtime_minutes : float
        The minutes a year without a majority.
    leader : str
        The site of the leader.
    replicas : tuple of str
        The sites of all the replicas, including the leader.
    """

    latency_seconds: float
    downtime_minutes: float
    leader: str
    replicas: tuple[str, ...]


def _best_placements(
    network: Network,
    components: Sequence[_Component],
    sites: Sequence[str],
    count: int,
    clients: Mapping[str, float],
    level: float,
) -> list[Placement]:
    """Return the Pareto-optimal placements of `count` replicas, fastest first."""
    _check_size(len(sites), count)
    leaders = {site: _Leader(network, site, sites, clients) for site in sites}
    downtime = _downtime_function(components, count)
    candidates: list[tuple[float, str, tuple[str, ...]]] = []
    for chosen in combinations(sites, count):
        minutes = downtime(chosen)
        candidates += [(minutes, leader, chosen) for leader in chosen]

    rule = majority([str(position) for position in range(count)])

    @cache
    def is_promising(leader: str, limit: float) -> bool:
        """Return whether a leader would be fast enough even if it could count the votes of every site."""
        any_sites = at_least(rule.threshold, sites)
        return leaders[leader].probability_within(limit, any_sites, sites) > level

    optimal: list[Placement] = []
    limit = math.inf
    for minutes, leader, chosen in sorted(candidates):
        if limit < math.inf and not (
            is_promising(leader, limit) and leaders[leader].probability_within(limit, rule, chosen) > level
        ):
            continue
        seconds = float(f"{leaders[leader].latency(chosen).quantile(level):.3g}")
        if not optimal or seconds < optimal[-1].latency_seconds:
            optimal.append(Placement(seconds, minutes, leader, chosen))
            limit = _rounds_below(seconds)

    # A slower placement is worth listing only if it saves a noticeable amount of downtime.
    best: list[Placement] = []
    for placement in reversed(optimal):
        if not best or placement.downtime_minutes < 0.999 * best[-1].downtime_minutes:
            best.append(placement)
    return best


def _check_size(sites: int, count: int) -> None:
    if not 1 <= count <= sites:
        raise ValueError(f"`count` must be between 1 and the number of sites that are up, {sites}, but is {count}.")
    candidates = math.comb(sites, count) * count
    if candidates > _MAX_CANDIDATES:
        raise ValueError(
            f"Choosing {count} of {sites} sites and a leader gives {candidates:,} placements, but the search is "
            f"limited to {_MAX_CANDIDATES:,}. Remove the sites that you would never use."
        )


def _rounds_below(seconds: float) -> float:
    """Return the bound under which a latency, rounded to three significant digits, is less than `seconds`."""
    if not 0 < seconds < math.inf:
        return seconds
    last_digit = 10.0 ** (math.floor(math.log10(seconds * (1 - 1e-6))) - 2)
    return seconds - last_digit / 2


def _downtime_function(components: Sequence[_Component], count: int) -> Callable[[Sequence[str]], float]:
    """Return a function that gives the minutes a year for which a choice of sites has no majority."""
    # Naming the replicas by position lets all choices with the same structure share one decision diagram.
    rule = majority([str(position) for position in range(count)])

    def downtime(chosen: Sequence[str]) -> float:
        relevant = []
        for replicas, failures in components:
            if not replicas.isdisjoint(chosen):
                positions = frozenset(str(position) for position, site in enumerate(chosen) if site in replicas)
                relevant.append(_Component(positions, failures))
        # Rounding errors must not decide between placements that are equally available.
        return float(f"{_unavailability(rule, relevant) * HOURS_PER_YEAR * 60:.12g}")

    return downtime


class _Leader:
    """The latencies that all the placements with the same leader have in common."""

    def __init__(self, network: Network, leader: str, sites: Sequence[str], clients: Mapping[str, float]) -> None:
        self.clients = mixture([(weight, network.round_trip(client, leader)) for client, weight in clients.items()])
        self.acknowledgements = commit.raft_acknowledgements(network, sites, leader)
        self._grids: dict[float, tuple[Any, dict[str, Any]]] = {}

    def latency(self, chosen: Sequence[str]) -> Latency:
        """Return the commit latency over all clients."""
        return self.clients + wait_for(majority(chosen), self.acknowledgements)

    def probability_within(self, seconds: float, rule: Quorum, chosen: Sequence[str]) -> float:
        """Return the probability of a commit within `seconds`, if the `chosen` sites are the members of `rule`."""
        step = next((step for step in _STEPS if seconds < (CELLS - 0.5) * step), _STEPS[-1])
        cell, remainder = divmod(min(seconds / step - 0.5, CELLS - 1.5), 1)
        if cell < 0:
            return 0.0
        if step not in self._grids:
            late = {site: 1 - reply.on_grid(step) for site, reply in self.acknowledgements.items()}
            self._grids[step] = np.diff(self.clients.on_grid(step), prepend=0)[::-1].copy(), late
        reversed_masses, late = self._grids[step]

        size = int(cell) + 2
        members = zip(rule.names, chosen, strict=True)
        committed = 1 - rule.failure_probability({name: late[site][:size] for name, site in members})
        before = committed[:-1] @ reversed_masses[1 - size :]
        after = committed @ reversed_masses[-size:]
        return float(before + remainder * (after - before))
