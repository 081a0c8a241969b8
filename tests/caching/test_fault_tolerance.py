"""An empty cache: who asks, who finishes, and what keeps the database up."""

from dataclasses import dataclass

import numpy as np
import pytest

from distlib import explore, simulate
from distlib.caching import fault_tolerance as ft
from distlib.caching.fault_tolerance.protocol import alarm
from distlib.caching.fault_tolerance.runs import StubbornReader
from distlib.exercise import exercises_of
from distlib.mathematics.latency import Constant
from distlib.node import Map, Send
from distlib.runtimes.faults import Crash, Link, Network
from tests.mutation_testing import unnoticed

WAITING = {"eventually_possible": {"nobody waits": ft.nobody_waits}, "sometimes": {"all pages": ft.all_there}}

ONE_EACH = {"one query each": ft.one_query_each}


@pytest.mark.parametrize(
    ("cache", "pages", "crashes", "states"),
    [
        (ft.LeasingCache(), 1, 0, 8_568),
        (ft.SparingCache(at_once=1), 2, 1, 72_910),
    ],
)
def test_nobody_must_wait_for_ever_whatever_happens(cache, pages, crashes, states):
    assert explore(ft.site(cache, pages), crashes=crashes, **WAITING).require_holds().states == states


TWO = {"r1": StubbornReader(), "r2": StubbornReader(), "cache": ft.LeasingCache(), "database": ft.Database(slices=1)}
ALONE = {"r1": StubbornReader(), "cache": ft.LeasingCache(), "database": ft.Database(slices=2)}
CLAIMS = {
    "one query for a page": (TWO, {"timers": {"cache": 0}, "always": ONE_EACH, "sometimes": {"page": ft.all_there}}),
    "nobody must wait for ever": (ALONE, {"crashes": 1, "repair": True, **WAITING}),
}
NOT_NEEDED = {
    # She asks again anyway, only later.
    "LeasingCache.on_get: send wait",
    "StubbornReader.on_wait: set timer",
    # Whoever is served does nothing when her patience ends.
    "StubbornReader.on_hit: cancel timer",
    "StubbornReader.on_row: cancel timer",
}


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_a_claim():
    assert unnoticed(CLAIMS) == NOT_NEEDED


def test_a_cache_without_leases_breaks_the_rule_that_the_chapter_is_about():
    assert explore(TWO | {"cache": ft.Cache()}, always=ONE_EACH).violations


@pytest.mark.parametrize(("cache", "pages"), [(ft.LockingCache(), 1), (ft.CountingCache(at_once=1), 2)])
def test_a_lease_must_end_by_itself_and_so_must_its_place_among_the_few(cache, pages):
    assert explore(ft.site(cache, pages), **WAITING).stuck


@dataclass(frozen=True)
class EndlessDatabase(ft.Database):
    """Never gets slower: what the usual estimates assume."""

    def on_fetch(self, reader, page):
        return self, (alarm((reader, page), self.slices * self.slice_seconds),)

    def on_timer(self, query):
        reader, page = query
        return self, (Send(reader, ft.Row(page)),)


ENDS = ft.EndingCache(ends=Map({"page 1": 5.0}))


def queries(seed, per_second, seconds, cache, early=0.0):
    """Return how many queries come until the page is there, from a database that takes half a second for each."""
    draw = np.random.default_rng(seed)
    comes = [0.0] * (not early) + np.cumsum(draw.exponential(1 / per_second, 3 * per_second * seconds)).tolist()
    readers = {
        f"r{number}": ft.EarlyReader(comes=time, patience=9.0, early=draw.exponential(early) if early else 0.0)
        for number, time in enumerate(comes)
        if time < seconds
    }
    nodes = {**readers, "cache": cache, "database": EndlessDatabase(slices=50)}
    return ft.queries(simulate(nodes, seed=seed, network=Network(Link(Constant(0))), record=False))


@pytest.mark.parametrize(
    ("value", "runs", "options"),
    [
        (51.0, 10, {"per_second": 100, "seconds": 1, "cache": ft.Cache()}),  # 1 + λ Δ
        (2.152296747, 150, {"per_second": 4, "seconds": 6, "early": 0.5, "cache": ENDS}),
    ],
)
def test_where_the_database_never_gets_slower_the_usual_estimates_are_right(value, runs, options):
    """Rows 5c.1 and 5c.5 of the reference values: a stampede, and early renewal by chance with β = 1."""
    found = [queries(seed, **options) for seed in range(runs)]
    assert abs(np.mean(found) - value) < 3 * np.std(found) / runs**0.5


def test_a_restart_of_the_database_does_not_end_the_outage_but_fewer_readers_do():
    restart = [Crash("database", 3, 0.5)]
    still_down = ft.run(1, crowd=[(6, 20)], faults=restart)
    assert not ft.all_there(still_down.world)
    assert ft.all_there(ft.run(1, crowd=[(6, 20), (2, 3), (1, 20)], faults=restart).world)


def test_who_tries_again_keeps_a_database_down_that_could_serve_all():
    assert ft.share_back(4, down=True, runs=5) == 1
    assert ft.share_back(4, down=True, runs=5, tries=3) == 0


@pytest.mark.parametrize("exercise", exercises_of(ft.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
