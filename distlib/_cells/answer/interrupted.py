"""Find the run that a search or a simulation was working on when an error stopped it, and the line behind it."""

from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import redirect_stdout, suppress
from io import StringIO
from traceback import walk_tb
from types import FrameType
from typing import Any

from distlib.node import Node, Send
from distlib.runtimes._library import in_library
from distlib.runtimes.explorer._reachability import furthest
from distlib.runtimes.explorer.breadth_first import Search
from distlib.runtimes.manual_run import Play
from distlib.runtimes.simulator.simulation import Simulation
from distlib.runtimes.trace import Event, Trace
from distlib.runtimes.validation import require_step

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


def rejected_return(error: BaseException, call: Callable[[], object]) -> list[tuple[FrameType, int]]:
    """Repeat a call, to find the `return` of the result or effect that its error rejects, which is in no traceback."""
    places: list[tuple[FrameType, int]] = []
    is_rejected, culprit = _test_for_rejected_effect(error), None
    steps = [at.f_locals["step"] for at, _ in walk_tb(error.__traceback__) if at.f_code is require_step.__code__]

    def record(frame: FrameType, event: str, value: Any) -> None:
        nonlocal culprit
        if event != "return" or in_library(frame.f_globals["__name__"], "runtimes"):
            return
        match value:
            case _ if steps:
                is_result = isinstance(value, tuple) or frame.f_code.co_name.startswith("on_")
                named = [value] if is_result and value in steps else []
            case Node(), [*effects]:
                named = [each for each in effects if is_rejected(each)]
            case _:
                return
        if named and not any(each is culprit for each in named):  # Its callers only pass it on.
            culprit, places[:] = named[0], [(frame, frame.f_lineno)]

    earlier = sys.getprofile()
    sys.setprofile(record)
    try:
        with suppress(Exception), redirect_stdout(StringIO()):
            call()
    finally:
        sys.setprofile(earlier)
    return places


def _test_for_rejected_effect(error: BaseException) -> Callable[[Any], bool]:
    """Return a test for the effect that a runtime was carrying out when it raised an error."""
    for frame, _ in reversed([*walk_tb(error.__traceback__)]):
        match frame.f_locals if in_library(frame.f_globals["__name__"], "runtimes") else {}:
            case {"effect": rejected}:
                return lambda effect: effect == rejected
            case {"target": target}:
                return lambda effect: isinstance(effect, Send) and effect.target == target
    return lambda _: False


def _beginning(records: Any, names: tuple[str, ...]) -> Trace:
    return Trace(tuple(Event(number, *record) for number, record in enumerate(records[:MOST_EVENTS])), names)
