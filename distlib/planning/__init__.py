"""Models for planning a deployment: how many replicas to run, where, and at what cost in downtime and latency.

Describe the system once as a `Deployment`, and then ask it about availability, durability, commit latency, staleness,
capacity and placement. Each model has a module of its own, whose docstring gives the formula and its source.
"""

from typing import TYPE_CHECKING, Any

from distlib._lazy import _import_lazily
from distlib.planning.availability import HOURS_PER_YEAR, Downtime, Failures
from distlib.planning.capacity import Strategy, optimal_strategy
from distlib.planning.deployment import Deployment, Operation
from distlib.planning.latency import CELLS, Distribution, Latency, mixture, one_way, wait_for, with_retransmission
from distlib.planning.placement import Placement
from distlib.planning.queueing import queueing_delay
from distlib.planning.quorums import LOST, MET, Members, Quorum, at_least, majority
from distlib.planning.repair import RepairChain
from distlib.planning.staleness import LEVELS, miss_probability

if TYPE_CHECKING:
    from distlib.planning._command.loading import Report, load_deployment
    from distlib.planning._command.outages.result import replay_outages

__all__ = [
    "Deployment",
    "Failures",
    "Downtime",
    "Placement",
    "Operation",
    "HOURS_PER_YEAR",
    "Quorum",
    "at_least",
    "majority",
    "Members",
    "MET",
    "LOST",
    "Latency",
    "Distribution",
    "one_way",
    "wait_for",
    "mixture",
    "with_retransmission",
    "queueing_delay",
    "CELLS",
    "RepairChain",
    "optimal_strategy",
    "Strategy",
    "miss_probability",
    "LEVELS",
    "replay_outages",
    "load_deployment",
    "Report",
]

_LATER = {
    "Report": "_command.loading",
    "load_deployment": "_command.loading",
    "replay_outages": "_command.outages.result",
}


def __getattr__(name: str) -> Any:
    """Import the readers of files on first use, because most chapters need none."""
    return _import_lazily(__name__, _LATER, name)


def __dir__() -> list[str]:
    return sorted({*globals(), *_LATER})
