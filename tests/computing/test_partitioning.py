"""Partitioning: each word is counted once whatever happens, and the models have their published values."""

from collections import Counter

import numpy as np
import pytest
from scipy.optimize import curve_fit

from distlib import explore
from distlib.analysis.mutants import useless
from distlib.analysis.mutation_testing import leave_out
from distlib.caching.distribution import fullest_on_ring
from distlib.computing import partitioning as part
from distlib.exercise import exercises_of
from distlib.node import Send


def every_way(nodes, **more):
    claims = {"always": {"each word once": part.each_word_once(nodes)}, "eventually_possible": {"done": part.all_done}}
    return explore(nodes, repair=True, max_states=50_000, **claims, **{"crashes": 1} | more)


@pytest.mark.parametrize(("crashes", "states"), [(1, 780), ({"m1": 1, "m2": 1, "r1": 1, "r2": 1}, 13_293)])
def test_each_word_is_counted_once_whoever_crashes(crashes, states):
    found = every_way(part.cluster("the licence", "the end"), crashes=crashes).require_holds()
    assert found.states == states


@pytest.mark.parametrize(
    "mistake", [{"reducer": part.HoardingReducer}, {"reducer": part.HastyReducer}, {"mapper": part.DiceMapper}]
)
def test_each_rule_is_needed(mistake):
    assert every_way(part.cluster("the end", **mistake), clock_readings=(0, 1), stop_at_violation=True).violations


NOBODY_MISSES = {"Mapper.on_start: send part": "it would send when its timer fires, a moment later"}
"""What the chapter's claims hold without, and what it is good for."""


def test_the_claims_miss_all_that_is_left_out_but_what_only_saves_time():
    nodes = part.cluster("the end")
    claims = {"always": {"each word once": part.each_word_once(nodes)}, "eventually_possible": {"done": part.all_done}}
    assert leave_out(nodes, crashes=1, repair=True, **claims).unnoticed == [*NOBODY_MISSES]


@pytest.mark.parametrize(
    "wrong", ["does nothing", "never saves", "is dead after its first crash", "says everything once"]
)
def test_a_reducer_of_no_use_is_not_told_that_it_is_right(wrong):
    assert part.exercises.once.hint(useless(part.Reducer)[wrong])


class OnceMapper(part.Mapper):
    """Sends each part once."""

    def send(self):
        return tuple(effect for effect in super().send() if isinstance(effect, Send))


@pytest.mark.parametrize(("mapper", "is_stuck"), [(part.Mapper, False), (OnceMapper, True)])
def test_mappers_get_done_though_messages_are_lost_because_they_send_again(mapper, is_stuck):
    found = explore(
        part.cluster("the end", mapper=mapper),
        messages="multiset",
        losses=None,
        within=lambda world: len(world.in_flight) <= 4,
        eventually_possible={"done": part.all_done},
    )
    assert bool(found.stuck) == is_stuck


def test_a_die_is_harmless_until_a_mapper_crashes():
    nodes = part.cluster("the end", mapper=part.DiceMapper)
    every_way(nodes, crashes=0, clock_readings=(0, 1)).require_holds()


def test_a_salt_that_is_in_the_record_survives_a_crash():
    class Salting(part.Mapper):
        def reducer_of(self, word, number):
            return self.reducers[number % 2]

    every_way(part.cluster("the the end", mapper=Salting)).require_holds()


def test_the_models_have_the_reference_values():
    assert part.speed_up(64, 0.05) == pytest.approx(15.42168675)
    best = max(np.linspace(60, 80, 20_001), key=lambda machines: part.speed_up(machines, 0.05, 0.0002))
    assert best == pytest.approx(68.92024376, abs=0.001)
    assert part.speed_up(best, 0.05, 0.0002) == pytest.approx(12.92522412)
    assert fullest_on_ring(100, 100) == pytest.approx(1.26897121)  # a range between samples is an arc between points


@pytest.mark.parametrize("machines", [0, -2, np.inf, np.nan, np.array([1, 0])])
def test_a_job_needs_a_machine(machines):
    with pytest.raises(ValueError, match=r"`machines` must be in \(0, inf[\])], got"):
        part.speed_up(machines, 0.1)


def test_the_fit_of_the_ray_tracer_is_that_of_the_package_usl():
    def speed(processors, alone, serial, talk):
        return alone * part.speed_up(processors, serial, talk)

    processors, measured = zip(*part.RAY_TRACER.items(), strict=True)
    found, _ = curve_fit(speed, processors, measured, p0=(20, 0.1, 0.001), bounds=(0, np.inf))
    assert found == pytest.approx((21.8488, 0.0578, 0), abs=1e-4)


def test_the_text_is_the_licence_of_the_book():
    assert "dedicated to the public domain" in " ".join(part.TEXT.split())
    assert Counter(part.TEXT.lower().split()).most_common(1)[0][0] == "the"


@pytest.mark.parametrize("exercise", exercises_of(part.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
