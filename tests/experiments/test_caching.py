"""The changes that the chapters on coherence, distribution and Chord suggest have the effects that they promise."""

import numpy as np
import pytest

from tests.experiments.editing import edit, experiment

pytestmark = pytest.mark.slow
COHERENCE, DISTRIBUTION, CHORD = (f"caching/{name}" for name in ("coherence", "distribution", "chord"))


def test_regular_writes_make_nearly_half_of_the_hits_stale():
    outcome = experiment(COHERENCE, write_gap="stats.uniform(5, 10)")
    assert 0.44 < np.mean(outcome["stale"]) < 0.5
    assert "✗" in outcome.marks


def test_a_popular_key_with_a_ttl_of_minutes_is_stale_as_predicted():
    outcome = experiment(COHERENCE, ttl=300, read_gap="stats.expon(scale=0.01)", write_gap="stats.expon(scale=600)")
    assert outcome.agrees
    assert np.mean(outcome["stale"]) == pytest.approx(0.21, abs=0.02)


def test_comparing_values_is_no_substitute_for_tokens():
    comparison = "return self.keep(value) if value >= self.token[1] else (self, ())  #"
    assert "Not safe" in edit(COHERENCE, "return self, ()  # rejects", comparison).text


def test_a_failure_doubles_the_misses_under_modulo_hashing():
    outcome = experiment(DISTRIBUTION, place="dist.modulo")
    assert 1 - outcome["just_failed"].mean() > 2 * (1 - outcome["warm"].mean())


def test_thirty_caches_are_warm_before_one_fails():
    outcome = experiment(DISTRIBUTION, servers=30)
    assert outcome.agrees
    assert outcome["just_failed"].mean() < outcome["warm"].mean()


def test_the_hit_ratio_claim_follows_the_number_of_caches_in_the_bet():
    assert edit(DISTRIBUTION, "fewer_caches = 10, 5", "fewer_caches = 40, 5").agrees


def test_a_larger_ring_answers_fewer_lookups():
    outcome = experiment(CHORD, bits=12)
    assert outcome.agrees
    assert outcome["answers"].mean() / outcome["lookups"] < 0.57


def test_the_bet_warms_up_thirty_caches_before_it_measures_them():
    assert edit(DISTRIBUTION, "fewer_caches = 10, 5", "fewer_caches = 30, 5").agrees
