"""A shared file on the bench: who opens it when, and what the chapter and the tests read off a run."""

from __future__ import annotations

import math

from numpy.random import default_rng

from distlib.figures.interactive import dial
from distlib.figures.spacetime import spacetime
from distlib.file_systems.file_consistency.leases import Borrow, LendingServer, Reader
from distlib.file_systems.file_consistency.merging import File, Laptop
from distlib.file_systems.file_consistency.mistakes import LateReader
from distlib.file_systems.file_consistency.protocol import Editor, Server
from distlib.mathematics._bounds import ABOVE_ZERO, FINITE
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Constant, Exponential
from distlib.runtimes.faults import Clock, Link, Network, Pause
from distlib.runtimes.simulator.simulation import Run, simulate
from distlib.runtimes.trace import Kind

DISHES = ("cake", "salad", "bread", "soup", "cheese", "fruit", "juice", "crisps", "pizza", "ice")
DAY_SECONDS = 8 * 3600.0


def party(*opens_after: float, server=Server, editor=Editor):
    """Return people who each add a dish to the list, and its server; by default two, who come together."""
    times = opens_after or (0.0, 0.0)
    people = {dish: editor(dish, (time, time)) for dish, time in zip(DISHES, times, strict=False)}
    return people | {"server": server()}


def day(seed: int, people=10, **parts) -> Run:
    """Let so many people open the list in eight hours, each at a random moment and for ten minutes."""
    times = default_rng([seed, 1]).uniform(0, DAY_SECONDS, people).tolist()
    return simulate(party(*times, **parts), seed=seed, record=False)


def lines(run: Run) -> tuple[str, ...]:
    """Return what is in the file in the end."""
    _, found = run.saved["server"]
    return found


def two(minutes: float, faults=(), **parts) -> Run:
    """Let the second open the list so many minutes after the first. A message takes half a second."""
    nodes = party(0.0, 60.0 * minutes, **parts)
    return simulate(nodes, seed=1, network=Network(Link(Constant(0.5))), faults=faults)


def sleep_dial(caption: str, **parts):
    """Return a picture in which a laptop sleeps for so many minutes, five minutes after it has opened the list."""
    def draw(minutes):
        return spacetime(two(1, [Pause("cake", 300.0, 60.0 * minutes)] if minutes else [], **parts), caption)

    return dial(draw, "the laptop sleeps for", range(0, 25, 2), 16, unit="min")


@domain(term=(0, math.inf), drift=(-1, 1))
def overlap(seed: int, *, reader=LateReader, term=10.0, drift=0.001) -> float:
    """Return for how many ms a reader holds its copy for good when the server has changed the file already.

    Below 0, it stopped before.

    The reader's clock is slow by `drift`, the server's fast by as much. A message takes 5 ms on average.
    """
    writer = Editor("cake", (12.5, 12.5), (0.0, 0.0))
    nodes = {"reader": reader((12.0,), term), "cake": writer, "server": LendingServer()}
    clocks = {"reader": Clock(drift=-drift), "server": Clock(drift=drift)}
    run = simulate(nodes, seed=seed, network=Network(Link(Exponential(0.005))), clocks=clocks)
    changed = run.trace.of(Kind.SAVE, node="server")[-1].time_seconds
    return 1000 * (run.world.nodes["reader"].until / (1 - drift) - changed)


@domain(term=(0, FINITE), reads_per_second=(ABOVE_ZERO, math.inf))
def asked_share(seed: int, *, term: float, reads_per_second: float) -> float:
    """Return which share of some 1,000 reads, at random moments, had to ask the server."""
    times = 20 + default_rng([seed, 1]).exponential(1 / reads_per_second, 1000).cumsum()
    run = simulate({"reader": Reader(tuple(times.tolist()), term), "server": LendingServer(term=term)}, seed=seed)
    return sum(isinstance(event.value, Borrow) for event in run.trace.of(Kind.SEND)) / len(times)


def laptops(*places: int, file=File):
    """Return laptops with the same file of two lines; each will change the line at its place."""
    names = ("cake", "salad", "bread")[: len(places)]
    old = file().write("old", 1, "line 1").write("old", 2, "line 2")
    return {name: Laptop(name, place, tuple(other for other in names if other != name), old)
            for name, place in zip(names, places, strict=True)}
