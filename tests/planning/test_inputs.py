"""Mistakes in a description are refused with a message that helps, and importing the package costs little."""

import subprocess
import sys
from dataclasses import replace

import pytest

from distlib.planning import (
    Deployment,
    Failures,
    Latency,
    RepairChain,
    at_least,
    majority,
    miss_probability,
    mixture,
    one_way,
    optimal_strategy,
)
from tests.repository import ROOT

REPLICAS = ["east/1", "central/1", "west/1"]
DELAYS = {("", ""): 0.001, ("east", "central"): 0.01, ("east", "west"): 0.03, ("central", "west"): 0.02}
SYSTEM = Deployment(REPLICAS, delays=DELAYS)
RARELY = Failures(1000, 1)


def many(count, **options):
    return Deployment([f"n{number}" for number in range(count)], delays={("", ""): 0.001}, **options)


@pytest.mark.parametrize(
    "mistake",
    [
        lambda: replace(SYSTEM, outages={"centrl": RARELY}),
        lambda: replace(SYSTEM, losses={"Central": RARELY}),
        lambda: replace(SYSTEM, partitions={"centrl": RARELY}),
        lambda: replace(SYSTEM, disks={"centrl": 0.001}),
        lambda: replace(SYSTEM, service_times={"centrl": 0.001}),
        lambda: replace(SYSTEM, packet_loss={("east", "centrl"): 0.01}),
        lambda: replace(SYSTEM, down=["centrl"]),
        lambda: replace(SYSTEM, groups={"v2": ["centrl"]}),
        lambda: replace(SYSTEM, write=at_least(1, ["centrl/1"])),
        lambda: replace(SYSTEM, delays={("", ""): 0.001, ("east", "cetnral"): 0.01}),
        lambda: SYSTEM.raft_latency("centre", "east/1"),
        lambda: SYSTEM.raft_latency("east", "centrl/1"),
        lambda: SYSTEM.raft_latency("east", "east/1", via="centrl/1"),
        lambda: SYSTEM.quorum_latency("centrl/app"),
        lambda: SYSTEM.two_phase_commit_latency("east", "centrl/1"),
        lambda: SYSTEM.paxos_commit_latency("east", "east/1", acceptors=["centrl/1"]),
        lambda: SYSTEM.stale_read_probability("east", "centrl"),
        lambda: SYSTEM.downtime(leader="centrl/1"),
        lambda: SYSTEM.best_placements(3, {"centrl": 1}),
        lambda: SYSTEM.optimal_strategy(read_capacity={"": 1, "centrl": 2}),
        lambda: replace(SYSTEM, delays={("", ""): 0.001}).quorum_latency("centrl"),
    ],
)
def test_a_misspelt_place_is_refused_with_a_suggestion(mistake):
    with pytest.raises(ValueError, match=r"Did you mean 'central(/1)?'\?"):
        mistake()


@pytest.mark.parametrize(("client", "seconds"), [("east/app", 0.02), ("client", 0.002), ("office", 0.002)])
def test_a_client_need_not_be_at_a_replica(client, seconds):
    latency = replace(SYSTEM, clients=["office"]).quorum_latency(client)
    assert latency.mean() == pytest.approx(seconds, rel=1e-3)


@pytest.mark.parametrize("link", [("lon", "fr"), ("fr", ""), ("lon", "paris"), ("lon/1", "fr/1"), ("lon", "fra/1/x")])
def test_a_link_that_matches_nothing_is_refused_however_it_is_spelt(link):
    delays = {("", ""): 0.001, link: 0.008}
    with pytest.raises(ValueError, match=r"not the place of a replica.*list it in `clients`"):
        Deployment(["lon/1", "fra/1"], delays=delays)
    Deployment(["lon/1", "fra/1"], delays=delays, clients=[place for place in link if place])


@pytest.mark.parametrize(("place", "advice"), [("tokyo", r"deployment\. If"), ("fr", "Did you mean 'fra'")])
def test_only_a_similar_place_is_suggested(place, advice):
    with pytest.raises(ValueError, match=advice):
        Deployment(["lon/1", "fra/1"], delays={("", ""): 0.001, (place, ""): 0.008})


def test_a_complete_table_of_delays_serves_any_of_its_places():
    assert replace(SYSTEM, replicas=REPLICAS[:2]).quorum_latency("west").mean() == pytest.approx(0.06, rel=1e-3)


def test_a_misspelt_link_within_one_place_is_refused():
    with pytest.raises(ValueError, match="names 'lno'"):
        Deployment(["lon/1", "lon/2", "fra/1"], delays={("", ""): 0.001, ("lon", "fra"): 0.008, ("lon", "lno"): 0.0002})


def test_an_unknown_client_is_refused_if_some_place_has_delays_of_its_own():
    with pytest.raises(ValueError, match="Did you mean 'fra'"):
        Deployment(["lon/1", "fra/1"], delays={("", ""): 0.001, ("fra", ""): 0.008}).quorum_latency("fr")


def test_a_deployment_prints_what_each_key_matched():
    system = replace(SYSTEM, outages={"*": RARELY, "west": RARELY, "*/*": RARELY}, disks={"": 0.002, "east": 0.001})
    assert {
        "  outages['*'] applies to east, central",
        "  outages['*/*'] applies to east/1, central/1, west/1",
        "  disks[''] applies to central/1, west/1",
        "  delays[('east', 'west')] applies to east/1 to west/1",
    } <= set(repr(system).splitlines())


def test_a_latency_prints_its_percentiles_and_has_scipys_methods():
    latency = mixture([(9, Latency.of(0.002)), (1, Latency.of(0.2))])
    assert repr(latency) == "median 2 ms, p99 200 ms"
    assert (latency.median(), latency.sf(0.1), latency.ppf(0.95)) == pytest.approx((0.002, 0.1, 0.2), rel=1e-3)


def test_quorums_that_do_not_intersect_are_reported_with_a_counterexample():
    replace(SYSTEM, read=at_least(1, REPLICAS), write=at_least(3, REPLICAS)).check_quorums()
    with pytest.raises(ValueError, match=r"read quorum \['east/1'\] and the write quorum \['central/1', 'west/1'\]"):
        replace(SYSTEM, read=at_least(1, REPLICAS)).check_quorums()


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        (lambda: many(129), "1 to 128 replicas"),
        (lambda: many(3, groups={f"g{number}": ["n0"] for number in range(9)}), "at most 8 groups"),
        (lambda: many(13).stale_read_probability("client", "client"), "at most 12 replicas"),
        (lambda: many(17).optimal_strategy(), "at most 16 replicas"),
        (lambda: many(30).best_placements(5, {"client": 1}), "712,530 placements"),
        (lambda: many(13).paxos_commit_latency("client", "n0"), "at most 150"),
        (lambda: many(11, outages={"*": RARELY, "n0": Failures(9, 1)}).mean_time_to_failure_hours(), "limited to 10"),
        (lambda: Deployment([]), "1 to 128 replicas"),
        (lambda: Deployment("abc"), "must be a list of places"),
        (lambda: Deployment(5), "must be a list of places, such as"),
        (lambda: replace(SYSTEM, disks=0.002), "must be a dictionary, such as {'': 0.002}"),
        (lambda: replace(SYSTEM, disks={"*": 0.002}), "'' matches every place"),
        (lambda: replace(SYSTEM, delays={("*", "*"): 0.002}), "'' matches every place"),
        (lambda: Deployment(["a", "a"]), "lists 'a' twice"),
        (lambda: Deployment(["a/"]), "named by a path"),
        (lambda: replace(SYSTEM, write=2), "must be a rule"),
        (lambda: replace(SYSTEM, outages={"*": 0.999}), "must be a Failures object"),
        (lambda: replace(SYSTEM, outages={"*/*/*": RARELY}), r"Did you mean '\*/\*'"),
        (lambda: replace(SYSTEM, delays={"east": 0.01}), "must be a pair"),
        (lambda: replace(SYSTEM, groups={"east": ["west"]}), "same name as a place"),
        (lambda: replace(SYSTEM, delays={("east", "west"): 0.01}).quorum_latency("east"), "`delays` has no entry"),
        (lambda: replace(SYSTEM, packet_loss={("", ""): 1}).quorum_latency("east"), "Packet loss must be"),
        (lambda: replace(SYSTEM, down=["east"]).raft_latency("west", "east/1"), "which is down"),
        (lambda: replace(SYSTEM, down=["east"]).two_phase_commit_latency("west", "east/1"), "is down"),
        (lambda: replace(SYSTEM, down=["east", "west"]).optimal_strategy(), "no read or no write quorum"),
        (lambda: many(3, service_times={"": 0.001}).raft_latency("n0", "n0", throughput=1000), "capacity is 1000"),
        (lambda: SYSTEM.raft_latency("east", "east/1", throughput=10), "`service_times` has no entry"),
        (lambda: SYSTEM.quorum("writes"), "`operation` must be"),
        (lambda: SYSTEM.downtime(failover_seconds=-1), "non-negative"),
        (lambda: SYSTEM.best_placements(4, {"east": 1}), "`count` must be"),
        (lambda: SYSTEM.mean_time_to_failure_hours(repair_crews=0), "`repair_crews` must be"),
        (lambda: many(1).two_phase_commit_latency("client", "n0"), "other than the coordinator"),
        (lambda: RepairChain(3, 4, RARELY), "needed ≤ replicas"),
        (lambda: Failures.from_availability(99.9), "such as 0.999"),
        (lambda: Failures(0, 1), "must be positive"),
        (lambda: Latency.of(-1), "between 0 and 10,000"),
        (lambda: Latency.of("30 ms"), "number of seconds"),
        (lambda: Latency.of(1).quantile(99), "such as 0.99"),
        (lambda: mixture([]), "at least one must be positive"),
        (lambda: one_way(0.03, 0.03, 0.04), "minimum < median < p99"),
        (lambda: at_least(3, ["a", "b"]), "`threshold` must be"),
        (lambda: majority(["a", "a"]), "only once"),
        (lambda: optimal_strategy(majority(["a", "b"]), read_capacity={"a": 1}), "no entry for the replica 'b'"),
        (lambda: miss_probability(3, 4, 1), "between 1 and the number of replicas"),
    ],
)
def test_an_invalid_or_oversized_question_is_refused(mistake, message):
    with pytest.raises(ValueError, match=message):
        mistake()


@pytest.mark.slow
def test_a_rule_with_too_many_states_is_refused():
    votes = {f"n{number}": 2**30 + 2**number for number in range(30)}
    with pytest.raises(ValueError, match="too complex"):
        majority(votes).failure_probability(dict.fromkeys(votes, 0.1))


def run_python(*arguments):
    return subprocess.run(
        [sys.executable, *arguments], cwd=ROOT, capture_output=True, encoding="utf-8", check=True
    ).stdout


def test_importing_the_package_loads_neither_scipy_nor_a_runtime():
    loaded = run_python("-c", "import sys, distlib.planning; print(*sys.modules)").split()
    assert "distlib.planning.deployment" in loaded
    assert [name for name in loaded if name.startswith(("scipy", "matplotlib", "distlib.runtimes"))] == []


def test_downtime_can_be_computed_in_the_browser_without_numpy():
    program = (
        "from book import cells; cells.prepare()\n"
        "import numpy; from distlib.planning import Deployment, Failures\n"
        "print(type(numpy).__name__, Deployment(['a'], {'a': Failures(3, 1)}).downtime().fraction)"
    )
    assert run_python("-S", "-c", program).split() == ["StandIn", "0.25"]
