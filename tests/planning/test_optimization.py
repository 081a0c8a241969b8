"""The linear program finds the known optimal loads, and the placement search finds the same optima as brute force."""

from dataclasses import replace
from itertools import combinations

import numpy as np
import pytest
from pytest import approx  # noqa: PT013

from distlib.mathematics.latency import LogNormal
from distlib.planning import Deployment, Failures, at_least, majority, mixture, optimal_strategy


def any_of(quorums):
    return at_least(1, [at_least(len(quorum), [*quorum]) for quorum in quorums])


@pytest.mark.parametrize(
    ("rule", "load"),
    [
        (majority([*"abcdefg"]), 4 / 7),
        (any_of(["ha", "hb", "hc", "hd", "abcd"]), 4 / 7),  # a wheel has load (n - 1) / (2n - 3)
        (any_of(["abc", "ade", "afg", "bdf", "beg", "cdg", "cef"]), 3 / 7),  # the Fano plane
        (at_least(5, dict(zip("abcde", [3, 2, 2, 1, 1], strict=True))), 5 / 9),
    ],
)
@pytest.mark.parametrize("capacity", [1, 1e9])
def test_the_load_of_a_classic_quorum_system(rule, load, capacity):
    strategy = optimal_strategy(rule, read_capacity=capacity, write_capacity=capacity)
    assert strategy.capacity == approx(capacity / load)
    assert [sum(strategy.reads.values()), sum(strategy.writes.values())] == approx([1, 1])
    assert all(map(rule.is_met_by, [*strategy.reads, *strategy.writes]))
    chosen = [*strategy.reads.items(), *strategy.writes.items()]
    assert max(sum(p / 2 for quorum, p in chosen if name in quorum) for name in rule.names) == approx(load)


def test_an_outage_reduces_the_capacity():
    system = Deployment(["a/1", "b/1", "c/1"])
    assert system.optimal_strategy(0, write_capacity={"": 100}).capacity == approx(150)
    assert replace(system, down=["c"]).optimal_strategy(0, write_capacity=100).capacity == approx(100)


def test_a_latency_limit_can_be_met_exactly_but_not_undercut():
    system = Deployment([*"abc"], delays={("", "a"): 0.001, ("", "b"): 0.0035, ("", "c"): 0.05})
    assert system.optimal_strategy(latency_limit_seconds=0.007).writes == approx({("a", "b"): 1})
    with pytest.raises(ValueError, match=r"even the fastest quorums take 0\.007 s"):
        system.optimal_strategy(latency_limit_seconds=0.006)


def random_sites(seed, regions, extra, jitter):
    rng = np.random.default_rng(seed)
    where = {f"r{number}": rng.uniform(0, 0.05, 2) for number in range(regions)}
    delays = {("", ""): 0.0005}
    for a, b in combinations(where, 2):
        seconds = float(np.hypot(*(where[a] - where[b])))
        delays[a, b] = LogNormal(seconds, 0.2) if jitter else seconds
    sites = [f"{region}/1" for region in where] + [f"r0/{number + 2}" for number in range(extra)]
    outages = {"*/*": Failures(700, 1)} | {region: Failures(rng.uniform(500, 9000), 2) for region in where}
    return Deployment(sites, outages, delays=delays, disks={"": 0.002})


def pareto_front(system, count, clients, level):
    found = []
    for chosen in combinations(system.replicas, count):
        option = replace(system, write=majority(chosen))
        minutes = float(f"{option.downtime().minutes_per_year:.10g}")
        for leader in chosen:
            latency = mixture([(weight, option.raft_latency(client, leader)) for client, weight in clients.items()])
            found.append((float(f"{latency.quantile(level):.3g}"), minutes, leader, chosen))
    front = []
    for each in sorted(found):
        if not front or each[1] < 0.999 * front[-1][1]:
            front.append(each)
    return front


@pytest.mark.parametrize(
    ("seed", "regions", "count", "jitter", "level"),
    [
        (0, 4, 3, True, 0.99),
        (1, 4, 3, False, 0.5),
        *(pytest.param(seed, 7, 5, seed % 2, 0.9, marks=pytest.mark.slow) for seed in range(2, 8)),
    ],
)
def test_the_placement_search_matches_brute_force(seed, regions, count, jitter, level):
    system, clients = random_sites(seed, regions, 2, jitter), {"r0": 3, "r1": 1}
    found, expected = system.best_placements(count, clients, level), pareto_front(system, count, clients, level)
    assert len(expected) > 1
    assert [(each[0], *each[2:]) for each in found] == [(each[0], *each[2:]) for each in expected]
    assert [each.downtime_minutes for each in found] == approx([each[1] for each in expected])


@pytest.mark.slow
def test_choosing_five_of_fifteen_sites_trades_latency_for_downtime():
    system = random_sites(0, 13, 2, jitter=True)
    found = system.best_placements(5, {"r0": 1})
    assert {"r0/1", "r0/2", "r0/3"} <= set(found[0].replicas)
    most_reliable = sorted(system.outages.keys() - {"*/*"}, key=lambda region: system.outages[region].unavailability)
    assert {site.split("/")[0] for site in found[-1].replicas} == set(most_reliable[:5])


def test_a_site_that_is_down_is_never_chosen():
    found = replace(random_sites(0, 4, 0, jitter=False), down=["r0"]).best_placements(3, {"r0": 1})
    assert [each.replicas for each in found] == [("r1/1", "r2/1", "r3/1")]
