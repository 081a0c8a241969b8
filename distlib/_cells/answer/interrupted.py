"""Find the run that a search or a simulation was working on when an error stopped it."""

from __future__ import annotations

from contextlib import suppress
from traceback import walk_tb
from typing import Any

from distlib.runtimes.explorer._reachability import furthest
from distlib.runtimes.explorer.breadth_first import Search
from distlib.runtimes.manual_run import Play
from distlib.runtimes.simulator.simulation import Simulation
from distlib.runtimes.trace import Event, Trace

MOST_EVENTS = 2_000


def run_so_far(error: BaseException) -> tuple[Trace, dict[str, Any], dict[str, Trace]]:
    """Return the run that an error has interrupted, the arguments behind it, and any counterexamples found before."""
    for frame, _ in walk_tb(error.__traceback__):
        with suppress(Exception):  # The object may be half updated.
            match frame.f_locals.get("self"):
                case Search(space=space) as search if trace := furthest(search):
                    return trace, {"nodes": space.initial_nodes, "start": space.rules.start}, search.violations()
                case Simulation() as simulation:
                    run = simulation.ended("events")
                    return _beginning(run.records, run.names), {"nodes": run.initial}, {}
                case Play() as play:
                    return _beginning(play._records, tuple(play._initial)), {"nodes": play._initial}, {}
    return Trace((), ()), {}, {}


def _beginning(records: Any, names: tuple[str, ...]) -> Trace:
    return Trace(tuple(Event(number, *record) for number, record in enumerate(records[:MOST_EVENTS])), names)
