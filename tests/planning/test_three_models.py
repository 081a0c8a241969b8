"""The three top-level models agree with independent calculations, and explain a wrong argument."""

import pickle
import re
import subprocess
import sys
from itertools import product

import numpy as np
import pytest
from scipy import stats

from distlib import availability, commit_latency, quorum_probability
from tests.repository import ROOT


def by_enumeration(zones, quorum, up, zone_up):
    homes = [zone for zone, size in enumerate(zones) for _ in range(size)]
    total = 0
    for zones_up, nodes_up in product(product([0, 1], repeat=len(zones)), product([0, 1], repeat=len(homes))):
        if sum(node and zones_up[home] for node, home in zip(nodes_up, homes, strict=True)) >= quorum:
            total += np.prod(np.where(zones_up, zone_up, 1 - zone_up)) * np.prod(np.where(nodes_up, up, 1 - up))
    return total


@pytest.mark.parametrize(("zones", "quorum"), [([2, 2, 1], None), ([3, 1], None), ([1, 1, 1], 3)])
def test_the_probabilities_are_those_of_counting_every_state(zones, quorum):
    needed, ups = quorum or sum(zones) // 2 + 1, np.array([0, 0.3, 0.9, 1])
    flat, zoned = ([by_enumeration(zones, needed, up, zone_up) for up in ups] for zone_up in (1, 0.95))
    assert quorum_probability(sum(zones), quorum, ups) == pytest.approx(flat)
    assert availability(sum(zones), ups, quorum=quorum) == pytest.approx(flat)
    assert availability(zones, up=ups, zone_up=0.95, quorum=quorum) == pytest.approx(zoned)


def test_each_failure_of_the_leader_or_its_zone_costs_one_failover():
    result = availability([1] * 5, up=0.9999, zone_up=0.9998, repair_hours=2, failover_seconds=30)
    failovers_per_year = 8766 * (0.0001 + 0.0002) / 2
    assert result.minutes_per_year == pytest.approx(failovers_per_year / 2, rel=0.002)


@pytest.mark.parametrize("protocol", ["etcd", "raft", "consul", "postgresql"])
def test_the_commit_latency_is_that_of_sampled_commits(protocol):
    generator, count = np.random.default_rng(0), 200_000
    trips, save = [stats.expon(1, 2), stats.uniform(5, 10), stats.uniform(20, 1)], stats.expon(scale=10)
    own = save.rvs(count, generator)
    replies = np.sort([trip.rvs(count, generator) + save.rvs(count, generator) for trip in trips], axis=0)
    commits = {"etcd": np.maximum(own, replies[1]), "raft": np.sort([own, *replies], axis=0)[2]}
    sampled, latency = commits.get(protocol, own + replies[1]), commit_latency(trips, save, protocol=protocol)
    predicted = [latency.median(), latency.ppf(0.99), latency.mean(), latency.std(), latency.sf(25)]
    measured = [*np.quantile(sampled, [0.5, 0.99]), sampled.mean(), sampled.std(), np.mean(sampled > 25)]
    assert predicted == pytest.approx(measured, rel=0.01)


@pytest.mark.parametrize("protocol", ["etcd", "raft", "consul"])
@pytest.mark.parametrize("quorum", [1, 2, 3])
def test_fixed_times_give_an_exact_latency_that_nearly_fixed_times_approach(protocol, quorum):
    fixed, nearly = (
        commit_latency([70, 15], 2, save_p99_ms=p99, quorum=quorum, protocol=protocol) for p99 in (2, 2.01)
    )
    time = round(nearly.median())
    assert (fixed.median(), fixed.mean(), fixed.std(), fixed.rvs()) == pytest.approx((time, time, 0, time), abs=1e-8)
    assert (fixed.cdf(time), fixed.sf(time), fixed.cdf(time - 0.001)) == (1, 0, 0)


@pytest.mark.parametrize(
    ("result", "text"),
    [
        (lambda: quorum_probability(25, up=0.999), "over 99.9999999999999% probability that at least 13 of 25"),
        (lambda: quorum_probability(2, up=0.1), "1% probability that at least 2 of 2"),
        (lambda: availability(3, up=1), "100% available: down for 0 s a year"),
        (lambda: commit_latency([1, 15, 15, 70], 2), "median 17 ms, p99 17 ms"),
        (lambda: commit_latency(np.array([1, 70]), 0, quorum=3), "median 70 ms, p99 70 ms"),
        (lambda: commit_latency([], 0), "median 0 ms, p99 0 ms"),
    ],
)
def test_a_result_prints_as_a_sentence_even_after_pickling(result, text):
    assert str(pickle.loads(pickle.dumps(result()))).startswith(text)


@pytest.mark.parametrize(
    ("mistake", "advice"),
    [
        (lambda: quorum_probability(5, 0.99), "quorum_probability(5, up=0.99)"),
        (lambda: quorum_probability([2, 2, 1], up=0.99), "For zones, use `availability`"),
        (lambda: availability(5), "such as up=0.999"),
        (lambda: commit_latency([15, 70]), "commit_latency([15, 70], save_ms=2)"),
        (lambda: quorum_probability(5, up=99.9), "up=0.999 for 99.9%"),
        (lambda: quorum_probability(5, up="0.99"), "such as up=0.999"),
        (lambda: quorum_probability(5, up=np.nan), "such as up=0.999"),
        (lambda: quorum_probability(2.5, up=0.99), "such as 5"),
        (lambda: quorum_probability(5, 6, 0.99), "from 1 to 5"),
        (lambda: availability([3, 5, 7], up=0.99), "zone_up=0.9999"),
        (lambda: availability(5, up=0.99, zone_up=0.999), "replicas=[2, 2, 1]"),
        (lambda: availability(np.arange(1, 4), up=0.99, zone_up=0.999), "such as [2, 2, 1]"),
        (lambda: availability(5, up=0.99, quorum=2), "from 3 to 5"),
        (lambda: availability(5, up=0.99, failover_seconds=10), "`repair_hours` must be"),
        (lambda: commit_latency(15, 2), "such as [15, 70]"),
        (lambda: commit_latency([15, -1], 2), "such as 15"),
        (lambda: commit_latency([15], [2, 8]), "`save_ms` must be"),
        (lambda: commit_latency([15], stats.norm(2, 1)), "never negative"),
        (lambda: commit_latency([15], 2, save_p99_ms=1), "such as 4"),
        (lambda: commit_latency([15, 70], 2, round_trips_p99_ms=[20]), "one for each follower"),
        (lambda: commit_latency([15], 2, protocol="kafka"), "'postgresql'"),
    ],
)
def test_a_wrong_argument_is_answered_with_a_right_one(mistake, advice):
    with pytest.raises(ValueError, match=re.escape(advice)):
        mistake()


def test_the_three_names_collide_with_neither_a_star_import_nor_the_module_of_the_same_name():
    code = """
availability = commit_latency = quorum_probability = "mine"
from distlib import *
from distlib.planning import *
assert availability == commit_latency == quorum_probability == "mine"
import distlib.planning.availability
assert distlib.availability(1, up=0.5) == 0.5
assert distlib.planning.availability.HOURS_PER_YEAR == 8766
"""
    subprocess.run([sys.executable, "-c", code], cwd=ROOT, check=True)
