"""Load a deployment file from Python."""

from __future__ import annotations

from os import PathLike
from pathlib import Path

from distlib.planning import _places
from distlib.planning._command import config, report
from distlib.planning._command.withheld import Figures
from distlib.planning.availability import Downtime
from distlib.planning.deployment import Deployment
from distlib.planning.latency import Latency


class Report:
    """The predictions for a deployment file, which print as the report of the planning command.

    Asking for a figure that the report withholds raises a `ValueError` with the reason.
    """

    def __init__(self, plan: report.Plan) -> None:
        self._plan, self._forecasts = plan, report.forecasts(plan)

    def __repr__(self) -> str:
        return report.as_text(self._plan, self._forecasts)

    @property
    def deployment(self) -> Deployment:
        """The file's replicas, failures and delays, for further questions. It needs a report with nothing withheld."""
        self._require("downtime", "latency")
        return self._plan.deployment

    def downtime(self, operation: str = "write") -> Downtime:
        """Return the downtime of writes or, in a leaderless store, of a ``"read"``, including any failovers."""
        self._require("downtime")
        return self._forecast(operation).downtime

    def latency(self, client: str, operation: str = "write") -> Latency:
        """Return the latency, in seconds, that one of the file's `clients` sees."""
        self._require("latency")
        latencies = self._forecast(operation).latencies
        if not latencies:
            raise ValueError("Latency isn't predicted, because the file has no [round_trips] table.")
        _places.require_known([client], latencies, "client", "one of the clients")
        return latencies[client]

    def _forecast(self, operation: str) -> report.Forecast:
        _places.require_known([operation], self._forecasts, "operation", "an operation with a prediction")
        return self._forecasts[operation]

    def _require(self, *parts: Figures) -> None:
        if reasons := dict.fromkeys(reason for figures in parts for reason in self._plan.reasons(figures)):
            raise ValueError("\n\n".join(reasons))


def load_deployment(path: str | PathLike[str]) -> Report:
    """Read a deployment file of the planning command, and return its `Report`. A mistake raises a `ValueError`."""
    return Report(config.read_plan(Path(path)))
