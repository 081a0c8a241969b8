"""A front page on the bench: readers who come at random, and what the chapter and the tests read off a run."""

from __future__ import annotations

import math
from functools import lru_cache

import numpy as np

from distlib.caching.fault_tolerance.defences import EarlyReader, EndingCache, OldCache, ServersCache
from distlib.caching.fault_tolerance.protocol import (
    Cache,
    Database,
    Fill,
    LeasingCache,
    Reader,
    SparingCache,
    alarm,
    all_there,
)
from distlib.figures.table import matrix
from distlib.mathematics._bounds import FEASIBLE, FINITE, feasible_count
from distlib.mathematics.domain import domain
from distlib.node import Map
from distlib.runtimes.simulator.simulation import Run, simulate
from distlib.runtimes.trace import Kind

PLAIN = Cache()


class PatientReader(Reader):
    """Waits for ever."""

    def on_timer(self, name):
        node, (ask, *_) = super().on_timer(name)
        return node, (ask,)


class StubbornReader(PatientReader):
    """Waits for ever, and asks again each second until there is a page."""

    def on_timer(self, name):
        if name == "again" and self.state != "waiting":
            return self, ()
        node, effects = super().on_timer(name)
        return node, (*effects, alarm("again", 1.0))


def site(cache, pages=1):
    """Return the smallest site, to explore: one reader who may leave, and one who does not."""
    readers = {"r1": Reader("page 1"), "r2": StubbornReader(f"page {pages}")}
    return {**readers, "cache": cache, "database": Database(slices=1)}


@domain(pages=range(1, 2**63), early=(0, FINITE))
def run(seed, cache=PLAIN, *, pages=1, crowd=((3, 20),), reader=Reader, early=0.0, faults=(), record=True, **options):
    """Simulate readers who find an empty cache.

    `crowd` says for how many seconds how many come in each. `early` is how long before its end a reader renews a page,
    in seconds and on average. Further options are the reader's.
    """
    draw = np.random.default_rng([seed, 1])  # the network's own luck is drawn from `seed`
    nodes, begin = {}, 0.0
    for seconds, per_second in crowd:
        for comes in np.sort(draw.uniform(begin, begin + seconds, draw.poisson(seconds * per_second))).tolist():
            page = f"page {draw.integers(pages) + 1}"
            chance = {"early": draw.exponential(early)} if early else {}
            nodes[f"r{len(nodes) + 1}"] = reader(page, comes, **chance, **options)
        begin += seconds
    nodes |= {"cache": cache, "database": Database()}
    return simulate(nodes, seed=seed, faults=faults, until_seconds=begin, record=record)


def queries(run: Run) -> int:
    """Return how often the database was asked."""
    return run.sent.get("Fetch", 0)


def back_after(run: Run) -> float:
    """Return after how many seconds every page was in the cache; infinity if one was still missing at the end."""
    if not all_there(run.world):
        return math.inf
    came = {}
    for event in run.trace.of(Kind.DELIVER, node="cache"):
        if isinstance(event.value, Fill):
            came.setdefault(event.value.page, event.time_seconds)
    return max(came.values())


def course(run: Run, node: str, field: str) -> tuple[np.ndarray, list[int]]:
    """Return how many things a node held in a field, every 50 ms: times, and counts."""
    changes = run.trace.states(node)
    times = np.arange(0, run.time_seconds, 0.05)
    latest = np.searchsorted([time for time, _ in changes], times, side="right") - 1
    return times, [len(getattr(changes[number][1], field, ())) for number in latest]


@domain(per_second=(0, FEASIBLE), runs=feasible_count(1))
def share_back(per_second, *, down=False, runs=40, **options) -> float:
    """Return in which share of runs the page is there at the end; `down` begins with a second of overload."""
    crowd = [(1, 40), (5, per_second)] if down else [(2, per_second)]
    return sum(all_there(run(seed, crowd=crowd, record=False, **options).world) for seed in range(runs)) / runs


def side_by_side(caption: str):
    """Return a table: what each defence is good for, by what happens to the cache."""
    draw = np.random.default_rng(1)
    one, together, spread = (
        EndingCache(ends=Map({f"page {number}": 3 + draw.uniform(0, jitter) for number in range(1, pages + 1)}))
        for pages, jitter in ((1, 0), (20, 0), (20, 20))
    )
    old_page, old_pages = (OldCache(old=frozenset(cache.ends)) for cache in (one, together))
    defences = {
        "everybody asks": [fate(PLAIN), fate(PLAIN, 20), fate(PLAIN, 20)],
        "one in each of 10 servers": [fate(ServersCache()), fate(ServersCache(), 20), fate(ServersCache(), 20)],
        "one (a lease)": [fate(LeasingCache()), fate(LeasingCache(), 20), fate(LeasingCache(), 20)],
        "the old page meanwhile": [fate(old_page), fate(old_pages, 20), fate(OldCache(), 20)],
        "renewed early, by chance": [fate(one, early=0.6), fate(together, 20, early=0.6), fate(PLAIN, 20)],
        "ends are spread (jitter)": [fate(one), fate(spread, 20, seconds=27), fate(PLAIN, 20)],
        "leases, 4 at once": [fate(SparingCache()), fate(SparingCache(), 20), fate(SparingCache(), 20)],
    }
    words = "; ".join(f"{name}: {', '.join(cell for cell, _ in row)}" for name, row in defences.items())
    troubles = ["1 page ends", "20 end at once", "restart"]
    return matrix([*defences], troubles, [*defences.values()], alt=words, caption=caption)


@lru_cache
def fate(cache: Cache, pages: int = 1, early: float = 0.0, seconds: float = 10) -> tuple[str, str]:
    """Return the median of the queries in three runs; or "down" if in one of them readers still leave at the end."""
    options = {"pages": pages, "crowd": [(seconds, 20)], "early": early, "reader": EarlyReader}
    ended = [run(seed, cache, record=False, **options) for seed in range(3)]
    late = [reader for site in ended for reader in site.world.of(Reader) if reader.comes > seconds - 3]
    if any(reader.state == "gone" for reader in late):
        return "down", "bad"
    return f"{np.median([queries(site) for site in ended]):.0f}", "good"
