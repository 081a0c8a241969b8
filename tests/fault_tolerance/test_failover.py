"""Failover: nothing confirmed is lost, whoever is taken for dead; each rule is needed; and what it loses otherwise."""

import pytest

from distlib import explore
from distlib.analysis.mutants import altered, leaving_out
from distlib.fault_tolerance import failover as fo
from distlib.fault_tolerance.failover.protocol import Monitor
from distlib.node import Send, SetTimer
from distlib.runtimes.simulator.simulation import simulate
from tests.exercises import exercise_cases
from tests.mutation_testing import unnoticed

SAFE = {"always": {"nothing lost": fo.nothing_lost}}
SERVED = {"eventually_possible": {"served": fo.served}}
PROGRESS = {"sometimes": {"copied": fo.copied}, "repair": True, **SERVED}


@pytest.mark.parametrize(
    ("customers", "crashes", "states"),
    [({}, 0, 2_136), ({}, 1, 15_876), ({"ann": ("x",), "bob": ("y",)}, 0, None), ({"ann": ("x",)}, 2, None)],
)
def test_nothing_confirmed_is_lost_and_writing_can_go_on(customers, crashes, states):
    found = explore(fo.pair(**customers), crashes=crashes, **SAFE, **PROGRESS).require_holds()
    assert states in (None, found.states)


PAIR = fo.pair(ann=("x",))
CLAIMS = {
    "the chapter's": (PAIR, {"crashes": 1, **SAFE, **PROGRESS}),
    "the primary stays dead": (PAIR, {"crashes": {"a": 1}, "restarts": 0, **SERVED}),
    "nobody takes over": (PAIR, {"crashes": 1, "repair": True, "timers": {"monitor": 0}, **SERVED}),
    "one entry after the other": (fo.pair(), {"timers": {"monitor": 0}, **SERVED}),
}
NOT_NEEDED = {
    # What is heard too late comes again by a timer: these save time.
    "Customer.on_start: send write",
    "Customer.on_written: send write",
    "Customer.on_written: set timer",
    # The first entry that it confirms saves that it leads, too.
    "Database.on_lead: save",
    # Heartbeats are for those who measure time, and an exploration does not. The next test does.
    "Database.on_lead: set timer",
    "Database.on_start: set timer",
    "Database.on_timer: send alive",
    "Database.on_timer: set timer",
    "Monitor.on_alive: set timer",
}


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_a_claim():
    assert unnoticed(CLAIMS) == NOT_NEEDED


def test_a_healthy_primary_stays_as_long_as_it_is_heard():
    def leads_in_the_end(database):
        run = simulate(fo.pair(database, ann=()), seed=1, until_seconds=60)
        return [name for name in "ab" if run.world.nodes[name].role != "standby"]

    silent = altered(fo.Database, leaving_out(lambda handler, effect: isinstance(effect, Send)))
    assert leads_in_the_end(fo.Database) == ["a"]
    assert leads_in_the_end(silent) == ["a", "b"]


def test_two_customers_may_write_the_same():
    node = fo.Database("leads alone", "b")
    for customer in ("ann", "bob", "ann"):
        node, _ = node.on_write(customer, "10 to eve")
    assert node.log == ("ann: 10 to eve", "bob: 10 to eve")


def test_whoever_never_takes_over_is_no_help():
    class Never(Monitor):
        def on_timer(self, silence):
            return self, (SetTimer("silence", self.patience),)

    class Refuses(fo.Database):
        def on_lead(self, monitor):
            return self, ()

    nodes, claim = CLAIMS["the primary stays dead"]
    assert explore(nodes | {"monitor": Never()}, **claim).stuck
    assert explore(fo.pair(Refuses, ann=("x",)), **claim).stuck


@pytest.mark.parametrize("rule", fo.RULES)
def test_each_rule_is_needed(rule):
    assert explore(fo.pair(**fo.RULES[rule]), crashes=1, **SAFE, stop_at_violation=True).violations


def test_to_ask_the_old_primary_to_stop_is_not_enough():
    polite = fo.pair(fo.StoppingDatabase, fo.PoliteMonitor)
    assert explore(polite, always={"one leads": fo.one_leads}, stop_at_violation=True).violations


def test_a_primary_that_is_cut_off_loses_all_that_it_confirms_if_it_waits_for_nobody():
    for seed in range(5):
        assert fo.lost(fo.cut_off(seed, fo.AsynchronousDatabase)) > 100
        waited = fo.cut_off(seed)
        assert fo.lost(waited) == 0
        assert all(customer.confirmed for customer in waited.world.of(fo.Customer))


INFINITE = [fo.exercises.DoublingDatabase]


@pytest.mark.parametrize("exercise", exercise_cases(fo.exercises, slow=INFINITE))
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
