"""The interactive calculator at the end of the chapter on planning a deployment."""

from __future__ import annotations

from copy import copy
from dataclasses import replace
from functools import lru_cache
from typing import Any

from distlib.figures.interactive import Dial, Frame, Interactive
from distlib.planning._command import pictures, report
from distlib.planning._network import Duration, Pair
from distlib.planning._units import duration
from distlib.planning.availability import Failures
from distlib.planning.deployment import Deployment
from distlib.planning.latency import one_way
from distlib.planning.quorums import at_least

_REGIONS = ("east", "central", "west")
_ZONES = ("a", "b", "c")
_PLACEMENTS = {
    "1 zone": ["east/a"],
    "2 zones": ["east/a", "east/b"],
    "3 zones": ["east/a", "east/b", "east/c"],
    "2 regions": [f"{region}/{zone}" for zone in _ZONES for region in _REGIONS[:2]],
    "3 regions": [f"{region}/{zone}" for zone in _ZONES for region in _REGIONS],
}
"""The zones to which the replicas are assigned in turn."""
_MAJORITY, _SMALLEST = "majority", "auto"
_SIZES = range(1, 10)
_PERCENTAGES = (99, 99.5, 99.9, 99.95, 99.99, 99.999)


def _availability_dial(kind: str, default: float) -> Dial:
    return Dial(kind, _PERCENTAGES, default, f"{kind} availability", "%", "{:.9g}", limits=(50, 99.99999))


_DIALS = (
    Dial("replicas", _SIZES, 5, "replicas", limits=(1, 9), whole=True),
    Dial("placement", list(_PLACEMENTS), "3 regions", "placement"),
    Dial("write", (_MAJORITY, *_SIZES), _MAJORITY, "write quorum"),
    Dial("election", (_SMALLEST, *_SIZES), _SMALLEST, "election quorum"),
    _availability_dial("node", 99.9),
    _availability_dial("zone", 99.99),
    _availability_dial("region", 99.999),
    Dial("repair", (0.1, 0.5, 1, 4, 24), 1, "repair time", "h", limits=(0.01, 1000)),
    Dial("failover", (0, 1, 3, 10, 30, 60, 300), 10, "failover time", "s", limits=(0, 3600)),
)
_PRECOMPUTED: dict[str, tuple[Any, ...]] = {
    "replicas": (3, 4, 5, 6, 7),
    "placement": ("2 zones", "3 zones", "2 regions", "3 regions"),
    "write": (_MAJORITY, 2),
    "election": (_SMALLEST, 3),
    "node": (99, 99.9),
    "zone": (99.9, 99.99),
    "failover": (1, 10, 60),
}
"""The positions that the static page offers. The other dials keep their defaults there."""


class _Calculator(Interactive):
    """An interactive figure whose widget has more dials and positions than a static page could hold."""

    def __repr__(self) -> str:
        return f"[Interactive: {self.alt}]"

    def widget(self) -> Any:
        """Return the ipywidgets view, with the full range of every dial."""
        live = copy(self)
        live.dials = _DIALS
        return Interactive.widget(live)


def calculator() -> Interactive:
    """Return a calculator for the downtime, latency and fault tolerance of a Raft cluster.

    The cluster runs in up to three regions of three zones each, with its preferred leader in the east. The median
    round trips are 1 ms within a region, 30 ms between east and central, 40 ms between central and west, and 60 ms
    between east and west. A durable write takes 2 ms. Jupyter computes any setting on demand, and a static page
    contains a grid of precomputed ones.

    >>> calculator().summary(replicas=5, placement="2 zones").partition(" a year")[0]
    'The service is down for 59.6 min'
    """
    dials = [replace(dial, values=_PRECOMPUTED[dial.name]) for dial in _DIALS if dial.name in _PRECOMPUTED]
    defaults = {dial.name: dial.default for dial in _DIALS}
    return _Calculator(
        lambda **settings: _frame(**(defaults | settings)),
        dials,
        alt="A calculator for the downtime, latency and fault tolerance of a Raft cluster.",
        caption="The boxes are regions, their rows are zones, and the filled dot is the preferred leader. "
        "Each curve shows the percentage of a region's writes that complete within a given time.",
    )


def _frame(replicas: int, placement: str, write: int | str, election: int | str, **rates: float) -> Frame:
    majority = replicas // 2 + 1
    write_size = majority if isinstance(write, str) else write
    election_size = max(majority, replicas - write_size + 1) if isinstance(election, str) else election
    names = _names(replicas, placement)
    if problem := report.quorum_problem(replicas, write_size, election_size):
        layout = pictures.placement_map(names, _REGIONS, _ZONES, names[0])
        drawing = pictures.stacked(layout, pictures.message("These quorums don't work", problem))
        return Frame(drawing, problem)
    return _forecast_frame(names, write_size, election_size, **rates)


def _names(replicas: int, placement: str) -> tuple[str, ...]:
    zones = _PLACEMENTS[placement]
    return tuple(f"{zones[index % len(zones)]}/{index // len(zones) + 1}" for index in range(replicas))


def _delays() -> dict[Pair, Duration]:
    return {
        ("", ""): one_way(0.0005, 0.001, 0.003),
        ("east", "central"): one_way(0.028, 0.030, 0.045),
        ("central", "west"): one_way(0.038, 0.040, 0.055),
        ("east", "west"): one_way(0.057, 0.060, 0.080),
    }


@lru_cache(maxsize=64)
def _forecast_frame(
    names: tuple[str, ...],
    write: int,
    election: int,
    *,
    node: float,
    zone: float,
    region: float,
    repair: float,
    failover: float,
) -> Frame:
    percentages = {"*": region, "*/*": zone, "*/*/*": node}
    system = Deployment(
        names,
        outages={level: Failures.from_availability(percent / 100, repair) for level, percent in percentages.items()},
        delays=_delays(),
        disks={"": 0.002},
        write=at_least(write, names),
        read=at_least(election, names),
        clients=_REGIONS,
    )
    forecast = report.forecasts(report.Plan("", system, leader=names[0], failover_seconds=failover))["write"]
    drawing = pictures.stacked(
        pictures.placement_map(names, _REGIONS, _ZONES, names[0]),
        pictures.downtime_bar(forecast),
        pictures.outage_list(forecast.spare),
        pictures.latency_plot("Writes completed", forecast.latencies),
    )
    return Frame(drawing, _summary(forecast, write, election))


def _summary(forecast: report.Forecast, write: int, election: int) -> str:
    """Return the picture's main results in words, for screen readers and for print."""
    fatal = {place.count("/") for place, spare in forecast.spare.items() if spare < 0}
    survived = next((kind for depth, kind in enumerate(("region", "zone", "replica")) if depth not in fatal), None)
    tails = [latency.quantile(0.99) for latency in forecast.latencies.values()]
    return (
        f"The service is down for {duration(60 * forecast.downtime.minutes_per_year)} "
        f"a year, and {f'survives the loss of any one {survived}' if survived else 'needs every replica'}. "
        f"With W = {write} and R = {election}, the p99 of a write is {duration(min(tails))} to {duration(max(tails))}."
    )
