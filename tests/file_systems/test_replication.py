"""Replication: what one crash can lose, with which settings, and that each rule is needed."""

from dataclasses import dataclass, replace
from math import comb

import pytest

from distlib import explore
from distlib.analysis.mutants import altered, leaving_out, useless
from distlib.exercise import exercises_of
from distlib.file_systems import replication as rep
from distlib.file_systems.replication.mistakes import EagerPrimary
from distlib.file_systems.replication.protocol import Copied, Write, Written
from distlib.node import Save, Send
from tests.mutation_testing import unnoticed

EVERY_WAY = {
    "crashes": 1,
    "timers": {"controller": 1},
    "always": {"nothing lost": rep.nothing_lost},
    "sometimes": {"written": rep.written},
    "stop_at_violation": True,
}
SAFE = {"min_in_sync": 2, "remembers": True}
WAY_OUT = {"eventually_possible": {"written": rep.written}, "repair": True}

NOBODY_MISSES = {
    "Broker.on_copied: send written": "the producer asks again, and hears it then",
    "Broker.on_copy: save": "no broker crashes here; what it is good for is tried below",
    "Broker.on_lead: save": "as above: it is the rule to force a new epoch to disk",
    "Broker.on_lead: send copy": "the log is handed on when the producer asks again",
    "Broker.on_start: save": "as above",
    "Broker.on_write: save": "as above",
    "Controller.on_caught_up: save": "after a crash the broker would catch up once more",
    "Controller.on_start: save": "it would begin with the same list again",
    "Producer.on_written: cancel timer": "it would go on asking",
    "a Broker that never saves": "as above",
}
"""What these claims hold without, and what it is good for."""


@pytest.mark.parametrize(
    ("settings", "steps"),
    [
        ({"broker": EagerPrimary}, 4),
        ({}, 8),
        ({"min_in_sync": 2}, 9),
        ({"flush": True, "unclean": True}, 6),
        ({"flush": True, "broker": EagerPrimary}, 4),
    ],
)
def test_one_crash_can_lose_a_written_record(settings, steps):
    found = explore(rep.cluster(2, **settings), **EVERY_WAY)
    assert found.violations["nothing lost"][-1].time_seconds == steps


@pytest.mark.parametrize(
    ("settings", "silent", "states"),
    [
        (SAFE, "b1", 6_217),
        (SAFE, "b2", 4_877),
        ({"flush": True}, "b1", 7_139),
        ({"flush": True}, "b2", 5_360),
    ],
)
def test_nothing_is_lost_if_the_controller_remembers_or_disks_are_forced(settings, silent, states):
    found = explore(rep.cluster(2, **settings), **EVERY_WAY | {"timers": rep.silent(silent)}).require_holds()
    assert found.states == states


@pytest.mark.parametrize(("remembers", "is_lost"), [(False, True), (True, False)])
def test_the_last_of_three_on_the_list_loses_what_the_others_have(remembers, is_lost):
    story = {"crashes": {"b1": 1}, "timers": rep.silent("b2", "b3"), "within": rep.written_first}
    found = explore(rep.cluster(3, min_in_sync=2, remembers=remembers), **EVERY_WAY | story, max_depth=14)
    assert bool(found.violations) is is_lost  # it takes 12 steps


@pytest.mark.parametrize(
    ("crashes", "timers"),
    [
        ({"controller": 1}, rep.silent("b1")),
        ({"b1": 1}, rep.silent("b1")),
        ({"b2": 1}, rep.silent("b1")),
        ({"b1": 1, "b2": 1}, 0),
    ],
)
def test_a_record_can_be_written_once_everything_is_repaired_whatever_got_lost(crashes, timers):
    explore(rep.cluster(2, **SAFE), crashes=crashes, timers=timers, **WAY_OUT).require_holds()


def test_another_broker_goes_on_if_the_primary_is_dead_for_good_unless_the_controller_never_acts():
    nodes = rep.cluster(2) | {"b1": rep.DeadBroker("b1", ("b2",))}
    goal = {"timers": rep.silent("b1"), "eventually_possible": {"written": rep.written}}
    explore(nodes, **goal).require_holds()
    idle = useless(rep.Controller)["does nothing"](("b1", "b2"))
    assert explore(nodes | {"controller": idle}, **goal).stuck


@pytest.mark.slow
def test_the_claims_miss_all_that_is_left_out_but_what_others_make_good():
    """The controller crashes once, and may take the first primary for dead; or that is dead indeed."""
    claims = {"timers": rep.silent("b1"), "always": EVERY_WAY["always"], "max_states": 30_000, **WAY_OUT}
    dead = rep.cluster(2) | {"b1": rep.DeadBroker("b1", ("b2",))}
    both = {
        "the controller crashes": (rep.cluster(2, **SAFE), claims | {"crashes": {"controller": 1}}),
        "the primary is dead": (dead, claims),
    }
    assert unnoticed(both) == {*NOBODY_MISSES}


@pytest.mark.parametrize("handler", ["on_write", "on_copy"])
def test_a_broker_must_save_a_record_if_the_power_may_fail_for_all(handler):
    forgetful = altered(rep.Broker, leaving_out(lambda own, effect: own == handler and isinstance(effect, Save)))
    both = EVERY_WAY | {"crashes": {"b1": 1, "b2": 1}, "timers": 0}
    assert explore(rep.cluster(2, **SAFE, flush=True, broker=forgetful), **both).violations


@dataclass(frozen=True)
class TerseController(rep.Controller):
    """Says once who is on the list."""

    def on_timer(self, broker):
        node, effects = super().on_timer(broker)
        return (self, ()) if node == self else (node, effects)


def test_writing_may_stop_for_ever_if_the_list_is_told_only_once():
    nodes = rep.cluster(2, **SAFE, controller=TerseController)
    assert explore(nodes, crashes={"b2": 1}, timers=rep.silent("b2"), **WAY_OUT).stuck


def test_both_of_two_records_can_be_written_though_the_producer_never_asks_again():
    nodes = rep.cluster(2)
    nodes["producer"] = replace(nodes["producer"], records=("a", "b"))
    way_out = {"eventually_possible": {"written": rep.written}}
    explore(nodes, messages="multiset", timers=0, **way_out).require_holds()


def test_a_message_between_producer_and_brokers_may_be_lost_for_good():
    way_out = {"eventually_possible": {"written": rep.written}}
    asked_twice = {"producer": 1, "controller": 0}
    explore(rep.cluster(2), messages="multiset", losses=1, timers=asked_twice, **way_out).require_holds()


def test_a_record_is_written_though_the_next_one_is_on_its_way():
    primary, _ = rep.cluster(2)["b1"].on_start(None)
    for source, message in (("producer", Write("a")), ("producer", Write("b")), ("b2", Copied(1, 1))):
        primary, effects = primary.on_message(source, message)
    assert effects == (Send("producer", Written("a")),)


def test_a_fixed_primary_speaks_of_what_all_have_and_waits_for_a_dead_backup():
    nodes = rep.fixed(3)
    nodes["producer"] = replace(nodes["producer"], records=("a", "b"))

    def written_everywhere(world):
        return all(world.nodes["producer"].written <= {*world.nodes[name].log} for name in ("b1", "b2", "b3"))

    once = {"messages": "multiset", "timers": 0, "eventually_possible": {"written": rep.written}}
    explore(nodes, **once, always={"written means everywhere": written_everywhere}).require_holds()
    assert explore(nodes, **once, crashes={"b3": 1}, restarts=0).stuck


def test_a_power_failure_of_all_loses_what_was_not_forced():
    both = EVERY_WAY | {"crashes": {"b1": 1, "b2": 1}, "timers": 0}
    assert explore(rep.cluster(2, **SAFE), **both).violations
    explore(rep.cluster(2, **SAFE, flush=True), **both).require_holds()


@pytest.mark.parametrize("rule", rep.RULES)
def test_each_rule_is_needed(rule):
    assert explore(rep.cluster(2, **rep.RULES[rule]), **EVERY_WAY).violations


def test_the_chance_of_loss_is_that_of_the_paper():
    """Cidon and others (2013): 5,000 nodes, 1 % down, from 99.99 % to 0.15 %."""
    deadly = comb(50, 3) / comb(5000, 3)
    assert 1 - (1 - deadly) ** 10_000_000 == pytest.approx(0.9999183976)
    # Exactly, by inclusion and exclusion over the groups: the chapter's formula takes them as independent.
    exact = sum((-1) ** (dead + 1) * comb(1666, dead) * comb(5000 - 3 * dead, 50 - 3 * dead) for dead in range(1, 17))
    assert exact / comb(5000, 50) == pytest.approx(0.00156729539)
    assert 1 - (1 - deadly) ** 1666 == pytest.approx(0.00156729539, rel=1e-3)


def test_ceph_loses_something_in_79_of_100_power_failures():
    groups_a_machine = 100 * 10  # a disk has 100, a machine ten disks
    assert 1 - (1 - comb(50, 3) / comb(5000, 3)) ** (1666 * groups_a_machine) == pytest.approx(0.79, abs=0.005)


@pytest.mark.parametrize("exercise", exercises_of(rep.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
