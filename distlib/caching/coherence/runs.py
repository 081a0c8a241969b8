"""A cache on the bench: a concert that sells out, and what the chapter and the tests read off a run."""

from __future__ import annotations

import math
from dataclasses import dataclass

from numpy.random import default_rng

from distlib.caching.coherence.mistakes import PlainCache, SilentDatabase
from distlib.caching.coherence.protocol import Cache, Database, Get, Hit, Reader, Write, WriteBackCache, stale
from distlib.figures.interactive import dial
from distlib.figures.spacetime import spacetime
from distlib.mathematics._bounds import FINITE
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Exponential
from distlib.node import Node, Send, SetTimer
from distlib.runtimes.faults import Crash, Link, Network, Pause
from distlib.runtimes.simulator.simulation import Run, simulate
from distlib.runtimes.trace import Kind


@dataclass(frozen=True)
class Buyer(Node):
    """Buys seat 1, 2, 3 …, each at its time in seconds."""

    times: tuple[float, ...] = (0.0,)
    shop: str = "database"

    def on_start(self, saved):
        return self, tuple(SetTimer(number, (time, time)) for number, time in enumerate(self.times, start=1))

    def on_timer(self, number):
        return self, (Send(self.shop, Write(number)),)


class Visitor(Reader):
    """Looks again every second, whatever became of the last look."""

    def on_start(self, saved):
        _, ask = super().on_start(saved)
        return self, (*ask, SetTimer("look", (1.0, 1.0)))

    def on_timer(self, look):
        return self.on_start(None)


@dataclass(frozen=True)
class Crowd(Reader):
    """Many readers, each at its time in seconds."""

    times: tuple[float, ...] = ()

    on_start = Buyer.on_start

    def on_timer(self, number):
        return self, (Send("cache", Get()),)


def shop(*, reader=None, cache=Cache, database=Database, buyer=None, time_to_live=None, patience=0.05):
    """Return a reader, a cache, a database and a buyer; by default somebody reads once, and one seat is sold."""
    nodes = {"reader": reader or Reader(), "cache": cache(time_to_live)}
    return nodes | {"database": database((patience, patience)), "buyer": buyer or Buyer()}


def times(seed, count, every):
    """Return so many random times, with this mean in seconds from one to the next."""
    return tuple(default_rng(seed).exponential(every, count).cumsum().tolist())


def concert(seed: int, faults=(), loss=0.0, **parts) -> Run:
    """Sell ten seats, one every 50 ms or so, while somebody looks every 10 ms, for a second."""
    nodes = shop(reader=Crowd(times([seed, 1], 100, 0.01)), buyer=Buyer(times([seed, 2], 10, 0.05)), **parts)
    network = Network(Link(Exponential(0.001), loss_probability=loss, duplicate_probability=loss))
    return simulate(nodes, seed=seed, network=network, faults=faults, until_seconds=3)


def chaos(seed: int, **mistake) -> Run:
    """Run a concert in which cache and database crash three times, and one message in ten is lost, one repeated."""
    moments = default_rng([seed, 3]).uniform(0, 0.5, 6).tolist()
    faults = [Crash(node, moment, 0.005) for node, moment in zip(["cache", "database"] * 3, moments, strict=True)]
    return concert(seed, faults, 0.1, **mistake)


def hits(run: Run) -> list[tuple[float, bool]]:
    """Return when the cache gave out a number, and whether the database had a newer one."""
    truth, found = 0, []
    for event in run.trace.of(Kind.SAVE, Kind.SEND):
        if event.kind is Kind.SAVE and event.node == "database":
            truth = event.value
        elif isinstance(event.value, Hit):
            found.append((event.time_seconds, event.value.value != truth))
    return found


def wrong_for(run: Run) -> float:
    """Return for how many milliseconds after the last sale an older number was given out; infinity if it still is."""
    if stale(run.world):
        return math.inf
    sold = run.trace.of(Kind.SAVE, node="database")[-1].time_seconds
    return max([1000 * (time - sold) for time, old in hits(run) if old and time > sold], default=0.0)


@domain(lives=(0, FINITE), changes_every=(0, FINITE))
def stale_share(seed: int, *, lives: float, changes_every: float) -> float:
    """Return the share of old numbers among 1,000 or so that a cache gives out if nothing is deleted, only forgotten.

    Ten readers come in the life of a copy. Both times are in seconds, and a value changes at most 100 times in a
    life: more would take long, and say the same.
    """
    if not lives:
        raise ValueError(f"`lives` must be above 0, got {lives}")
    if changes_every < lives / 100:
        raise ValueError(f"`changes_every` must be at least `lives` / 100 = {lives / 100:g}, got {changes_every}")
    end = 100 * lives
    expected = end / changes_every
    # So many that there are changes until the end: ten standard deviations more than expected.
    changes = times([seed, 2], 200 + math.ceil(expected + 10 * math.sqrt(expected)), changes_every)
    crowd, buyer = Crowd(times([seed, 1], 1000, lives / 10)), Buyer(tuple(time for time in changes if time < end))
    nodes = shop(reader=crowd, buyer=buyer, cache=PlainCache, database=SilentDatabase, time_to_live=lives)
    found = hits(simulate(nodes, seed=seed, until_seconds=end))
    return sum(old for _, old in found) / len(found)


def lost(seed: int) -> int:
    """Return how many seats a cache has sold and not written back when it crashes for good, within ten rounds."""
    crash = default_rng([seed, 3]).uniform(0, 20.5)
    buyer = Buyer(tuple(time for time in times([seed, 2], 600, 0.05) if time < crash), "cache")
    nodes = {"cache": WriteBackCache(), "database": SilentDatabase(), "buyer": buyer}
    run = simulate(nodes, seed=seed, faults=[Crash("cache", crash)], record=False)
    return len(buyer.times) - run.saved["database"]


@domain(pause=(0, FINITE))
def slow(pause: float, **parts) -> Run:
    """Run one sale while a reader that has asked for the old value pauses for so many ms; later it looks again."""
    nodes = shop(reader=Crowd((0.0, 0.0175)), buyer=Buyer((0.0025,)), patience=0.005, **parts)
    return simulate(nodes, seed=1, faults=[Pause("reader", 0.0035, pause / 1000)] if pause else [])


def slow_dial(caption: str, **parts):
    """Return a picture in which the reader of the book chooses how long the other one pauses."""

    def draw(pause):
        return spacetime(slow(pause, **parts), caption)

    return dial(draw, "the reader pauses for", range(13), 9, unit="ms")
