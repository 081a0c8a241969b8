"""Cache coherence: no old value stays, whatever happens; the new one gets in; and each rule is needed."""

import math
from dataclasses import dataclass, replace

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutants import altered, leaving_out, useless
from distlib.caching import coherence as cc
from distlib.caching.coherence.exercises import ThroughCache
from distlib.caching.coherence.protocol import Deleted
from distlib.exercise import exercises_of
from distlib.mathematics.estimates import Estimate
from distlib.node import CancelTimer, Save, Send, SetTimer
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import Kind
from tests.mutation_testing import unnoticed

SAFE = {"always": {"corrected": cc.corrected}, "sometimes": {"fresh": cc.fresh}}
WAY_OUT = {"eventually_possible": {"newest": cc.newest, "nothing owed": cc.nothing_owed}, "repair": True}
RIGHT_AGAIN = {"eventually_possible": {"right again": lambda world: not cc.stale(world)}}
TOLD_ONCE = {"messages": "multiset", "timers": {"database": 0}}
"""No second copy of a deletion, and no second try, mends by chance what is missing."""


@dataclass(frozen=True)
class Visitor(cc.Visitor):
    """Notes that the cache has answered."""

    answered: bool = False

    def on_hit(self, cache, value):
        return replace(self, answered=True), ()


def served(world):
    return any(reader.answered for reader in world.of(Visitor))


CLAIMS = {
    "the chapter's, without a crash": (cc.shop(reader=cc.Visitor()), SAFE | WAY_OUT),
    "the cache answers": (
        cc.shop(reader=Visitor()),
        {"messages": "multiset", "timers": {"database": 0, "reader": 1}, "sometimes": {"served": served}},
    ),
    "a sale deletes at once": (cc.shop(), TOLD_ONCE | RIGHT_AGAIN),
    "so does a database that comes back": (
        cc.shop(),
        TOLD_ONCE | RIGHT_AGAIN | {"crashes": {"database": 1}, "repair": True},
    ),
    "an old token is of no use to a cache that comes back": (cc.shop(), TOLD_ONCE | SAFE | {"crashes": {"cache": 1}}),
    "who comes back goes on": (
        {name: node for name, node in cc.shop().items() if name != "reader"},
        WAY_OUT | {"crashes": 1, "eventually_possible": {"nothing owed": cc.nothing_owed}},
    ),
}
NOT_NEEDED = {
    # It would delete again and again: no number is wrong, but the cache is empty too often. The next test counts.
    "Database.on_deleted: cancel timer",
}


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_a_claim():
    assert unnoticed(CLAIMS) == NOT_NEEDED


def test_a_confirmed_deletion_is_not_sent_again():
    def deletions(database):
        run = simulate(cc.shop(database=database), seed=1, until_seconds=10)
        return sum(isinstance(event.value, cc.Delete) for event in run.trace.of(Kind.SEND))

    restless = altered(cc.Database, leaving_out(lambda handler, effect: isinstance(effect, CancelTimer)))
    assert deletions(cc.Database) == 1
    assert deletions(restless) > 100


@pytest.mark.parametrize(("shop", "states"), [({}, 13_375), ({"time_to_live": 1.0}, 18_636)])
def test_no_old_value_stays_whatever_happens(shop, states):
    found = explore(cc.shop(reader=cc.Visitor(), **shop), crashes=1, **SAFE, **WAY_OUT)
    assert found.require_holds().states == states


@dataclass(frozen=True)
class TiredCache(cc.Cache):
    """Obeys one deletion in its life."""

    def on_delete(self, database, value):
        _, latest = self.token
        if latest in (0, value):
            return super().on_delete(database, value)
        return self, (Send(database, Deleted(value)),)


@pytest.mark.parametrize(
    ("cache", "sales", "holds"), [(cc.Cache, 2, True), (TiredCache, 1, True), (TiredCache, 2, False)]
)
def test_nor_does_one_of_two_writes(cache, sales, holds):
    nodes = cc.shop(reader=cc.Visitor(), cache=cache, buyer=cc.Buyer((0.0,) * sales))
    found = explore(nodes, **SAFE, **WAY_OUT, stop_at_violation=True)
    assert (found.verdict.value == "holds") is holds


@pytest.mark.parametrize("rule", cc.RULES)
def test_each_rule_is_needed(rule):
    assert explore(cc.shop(**cc.RULES[rule]), crashes=1, **SAFE, stop_at_violation=True).violations


class IdleDatabase(cc.Database):
    """Says that it owes a deletion, and never sends it."""

    def delete(self):
        return replace(self, owes=True), (SetTimer("again", self.patience),)


def test_what_is_owed_is_deleted():
    assert explore(cc.shop(reader=cc.Visitor(), database=IdleDatabase), **WAY_OUT).stuck


class SavedThroughCache(ThroughCache):
    """Saves the whole token: how often it has started, and the last deletion."""

    def on_start(self, saved):
        starts, latest = saved or (0, 0)
        token = (starts + 1, latest)
        return replace(self, token=token), (Save(token),)

    def on_delete(self, database, value):
        cache, answer = super().on_delete(database, value)
        return cache, (Save(cache.token), *answer)


@pytest.mark.parametrize(("cache", "holds"), [(SavedThroughCache, True), (ThroughCache, False)])
def test_a_write_through_cache_that_may_crash_saves_the_whole_token(cache, holds):
    nodes = cc.shop(cache=cache, buyer=cc.Buyer((0, 0)))
    found = explore(nodes, crashes={"cache": 1}, always={"corrected": cc.corrected}, stop_at_violation=True)
    assert (found.verdict.value == "holds") is holds


def test_an_old_value_lasts_for_its_time_to_live_if_readers_are_quick():
    lasting = [seed for seed in range(100) if math.isinf(cc.wrong_for(cc.concert(seed, cache=cc.PlainCache)))]
    assert lasting
    for seed in lasting:
        assert cc.wrong_for(cc.concert(seed, cache=cc.PlainCache, time_to_live=0.1)) < 110


def test_a_late_fill_starts_the_time_to_live_anew():
    late = cc.slow(800, cache=cc.PlainCache, time_to_live=0.1)
    assert 800 < cc.wrong_for(late) < 910


def test_of_copies_that_live_as_long_as_a_value_does_the_share_that_is_old_is_one_in_e():
    old = [cc.stale_share(seed, lives=10, changes_every=10) for seed in range(100, 110)]
    assert abs(Estimate.of_mean(np.array(old)).z(np.exp(-1))) < 3


@pytest.mark.parametrize("changes_every", [1, 1000])
def test_a_value_that_changes_often_or_hardly_ever_is_as_old_as_the_formula_says(changes_every):
    old = [cc.stale_share(seed, lives=10, changes_every=changes_every) for seed in range(5)]
    predicted = 1 - changes_every / 10 * (1 - np.exp(-10 / changes_every))
    assert abs(Estimate.of_mean(np.array(old)).z(predicted)) < 3


@pytest.mark.parametrize(
    ("lives", "changes_every", "told"),
    [
        (0, 1, "`lives` must be above 0, got 0"),
        (math.nan, 1, "`lives` must be in"),
        (10, 0, "`changes_every` must be at least `lives` / 100 = 0.1, got 0"),
        (10, math.inf, "`changes_every` must be in"),
    ],
)
def test_times_that_are_none_are_refused(lives, changes_every, told):
    with pytest.raises(ValueError, match=told):
        cc.stale_share(0, lives=lives, changes_every=changes_every)


def test_a_crash_loses_what_was_sold_since_the_last_write():
    # 20 sales a second, and a write 2 s after the first of them: a round takes 2 s and the wait for a sale.
    unwritten = (2 + 20 * 2**2 / 2) / (2 + 1 / 20)
    assert abs(Estimate.of_mean(np.array([cc.lost(seed) for seed in range(1000, 1100)])).z(unwritten)) < 3


@pytest.mark.slow
def test_a_useless_cache_passes_no_exercise():
    for what, cache in useless(cc.Cache).items():
        assert cc.exercises.fill.hint(cache), what
    harmless = {"never saves", "is dead after its first crash"}  # where nothing crashes
    for what, cache in useless(ThroughCache).items():
        assert bool(cc.exercises.through.hint(cache)) is (what not in harmless), what


@pytest.mark.slow
def test_a_cache_with_endless_states_is_not_called_right():
    @dataclass(frozen=True)
    class Counts(ThroughCache):
        asked: int = 0

        def on_get(self, reader):
            cache, answer = super().on_get(reader)
            return replace(cache, asked=self.asked + 1), answer

    assert "proves nothing" in cc.exercises.through.hint(Counts)


@pytest.mark.parametrize("exercise", exercises_of(cc.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
