"""The Byzantine protocols tolerate one liar among four nodes, and the chapter's model and solutions are right."""

from __future__ import annotations

from dataclasses import replace
from string import ascii_lowercase

import numpy as np
import pytest

from book.lectures.models import model_of
from distlib import claim, explore, simulate
from distlib.exercise import exercises_of
from distlib.fault_tolerance import byzantine as bft
from distlib.fault_tolerance.byzantine import pbft, protocol
from distlib.mathematics.latency import Exponential
from distlib.node import Map
from distlib.runtimes.faults import Link, Network
from tests.mutation_testing import unnoticed
from tests.printing import printed, printing
from tests.test_exercise import sample_faults

REORDERING = Network(Link(Exponential(0.005), duplicate_probability=0.2))


@pytest.mark.parametrize(
    ("values", "quorum", "safe", "live"),
    [
        ("xy", 2, False, True),
        ("xy", 3, True, False),
        ("xxy", 2, False, True),
        ("xxy", 3, True, True),
        ("xxy", 4, True, False),
    ],
)
def test_only_three_votes_out_of_four_are_both_safe_and_live(values, quorum, safe, live):
    split, unanimous = (bft.voters(each, quorum, liar=True) for each in (values, "x" * len(values)))
    assert bool(explore(split, always={"agreement": bft.same_decision})) is safe
    assert bool(explore(unanimous, messages="fifo", eventually={"decided": bft.all_decided})) is live


@pytest.mark.slow
def test_postponing_lies_preserves_the_reachable_outcomes():
    def outcomes(reduce):
        record = printing(
            lambda world: tuple((each.echoed, each.ready, each.delivered) for each in world.of(bft.Relay))
        )
        nodes = bft.bracha("sender", reduce=reduce)
        lies = [bft.Initial("x"), bft.Echo("x"), bft.Ready("x"), bft.Ready("y")]
        nodes["liar"] = replace(nodes["liar"], messages=lies, targets=["a", "b"])
        with printed() as seen:
            assert explore(nodes, always={"record": record}).bound is None
        return {*seen}

    reduced = outcomes(True)
    assert (("x", "x", "x"), ("x", "x", "x"), ("", "x", "x")) in reduced
    assert reduced == outcomes(False)


def test_counting_a_sender_twice_violates_integrity():
    nodes = bft.bracha("relay", bft.DoubleCountingRelay, reduce=False)
    assert explore(nodes, always={"integrity": protocol.integrity}, stop_at_violation=True).violations


@pytest.mark.parametrize("role", ["sender", "relay"])
def test_random_lies_never_split_a_broadcast(role):
    for seed in range(30):
        run = simulate(bft.bracha(role, reduce=False), seed=seed, network=REORDERING, record=False)
        delivered = {relay.delivered for relay in run.world.of(bft.Relay)}
        assert delivered == {"x"} if role == "relay" else len(delivered) == 1


def test_a_client_that_trusts_one_reply_can_be_deceived():
    found = explore(bft.replicas("backup", replies=1), always=bft.PBFT_PROPERTIES, stop_at_violation=True)
    assert [*found.violations] == ["genuine result"]


def test_a_lying_primary_can_stop_the_service():
    goal = {"answered": bft.all_answered}
    assert explore(bft.replicas("primary"), messages="fifo", eventually=goal, stop_at_violation=True).violations


@pytest.mark.parametrize(("liar", "f"), [(None, 1), ("backup", 1), ("backup", 2)])
def test_concurrent_clients_get_distinct_tickets(liar, f):
    nodes = bft.replicas(liar, clients=("ann", "bob", "eve"), f=f)
    for seed in range(5):
        world = simulate(nodes, seed=seed, network=REORDERING, record=False).world
        assert sorted(client.ticket for client in world.of(bft.Client)) == [1, 2, 3]
        assert len({replica.log for replica in world.of(bft.Replica)}) == 1


def logs_after_equivocation(size, f, told_ann):
    """Let f liars, including the primary, back Ann at the first `told_ann` correct replicas and Bob at the others."""
    names, liars = ascii_lowercase[: size - f], [f"liar{number}" for number in range(f)]
    group = (*names, *liars)
    nodes = {name: bft.Replica(name, tuple(peer for peer in group if peer != name), "liar0", f=f) for name in names}
    in_flight = [
        (liar, name, phase(1, "ann" if name in names[:told_ann] else "bob"))
        for phase in (pbft.PrePrepare, pbft.Prepare, pbft.Commit)
        for liar in liars
        for name in names
    ]
    while in_flight:
        source, name, message = in_flight.pop(0)
        nodes[name], sends = nodes[name].on_message(source, message)
        in_flight += [(name, send.target, send.message) for send in sends if send.target in nodes]
    return {node.log for node in nodes.values()}


@pytest.mark.parametrize(("size", "f"), [(size, f) for f in (1, 2) for size in range(2 * f + 1, 3 * f + 6)])
def test_a_lying_primary_cannot_split_a_group_of_any_size(size, f):
    for told_ann in range(size - f + 1):
        assert len(logs_after_equivocation(size, f, told_ann) - {()}) <= 1


@pytest.mark.parametrize(
    ("peers", "f", "quorum"),
    [
        *[("ac", 1, 3), ("acd", 1, 3), ("acde", 1, 4), ("cdef", 1, 4), ("acdefg", 2, 5), ("acdefghijkl", 3, 8)],
        *[("acdA", 1, 3), ("acdefgAC", 2, 5)],  # The twins of release 0.11.0 have two addresses for one replica.
    ],
)
def test_a_replica_commits_with_the_smallest_safe_quorum(peers, f, quorum):
    def is_committed(votes):
        commits = frozenset((name, (1, "ann")) for name in ascii_lowercase[:votes])
        return bft.Replica("b", tuple(peers), "a", f=f, prepared=Map({1: "ann"}), commits=commits).is_committed(1)

    assert is_committed(quorum)
    assert not is_committed(quorum - 1)


@pytest.mark.parametrize(("prepared", "survives"), [("abc", True), ("ab", False)])
def test_a_view_change_among_six_replicas_hears_from_three_correct_ones(prepared, survives):
    nodes = {name: bft.Replica(name, tuple(sorted({*"abcde"} - {name})), "liar") for name in "abcde"}
    nodes |= {name: replace(nodes[name], prepared=Map({1: "ann"}), log=("ann",)) for name in prepared}
    assert pbft.survives_view_change(simulate(nodes, seed=1).world) == survives


def test_a_request_that_is_ordered_twice_keeps_its_first_ticket():
    commits = frozenset((name, (2, "ann")) for name in "abc")
    node = bft.Replica("b", (), "a", ("ann",), prepared=Map({2: "ann"}), commits=commits, log=("ann",))
    assert [send.message for send in node.execute()[1]] == [pbft.Reply(1)]


@pytest.mark.slow
def test_removing_any_effect_fails_a_claim():
    live = {"messages": "fifo"}
    claims = {
        "voting": (bft.voters("xxx", 3, liar=True), live | {"eventually_possible": {"decided": bft.all_decided}}),
        "broadcast": (bft.bracha("relay"), live | {"eventually_possible": {"delivered": bft.all_delivered}}),
        "pbft": (bft.replicas("backup"), live | {"eventually_possible": {"answered": bft.all_answered}}),
    }
    assert unnoticed(claims) == set()


@pytest.mark.parametrize(("f", "broadcast", "request_messages"), [(1, 27, 29), (2, 90, 92)])
def test_message_and_round_counts(f, broadcast, request_messages):
    assert bft.cost(bft.bracha(f=f)) == (broadcast, 3)
    assert bft.cost(bft.replicas(f=f)) == (request_messages, 5)


@pytest.mark.parametrize(
    ("share", "confirmations", "published"),
    [(0.1, 0, 1), (0.1, 1, 0.2045873), (0.1, 5, 0.0009137), (0.3, 5, 0.1773523), (0.3, 50, 0.0000006)],
)
def test_nakamotos_table_is_reproduced(share, confirmations, published):
    assert round(bft.nakamoto_probability(share, confirmations), 7) == published


def test_a_majority_attacker_always_succeeds():
    assert bft.nakamoto_probability(0.6, 100) == 1


def test_the_solution_for_two_confirmations_matches_the_model_and_the_simulation():
    assert model_of("fault_tolerance/blockchains").double_spend_probability(0.25, 2) == pytest.approx(5 / 16)
    stolen = np.array([bft.double_spend(seed, 25, 2) for seed in range(400)])
    claim("two confirmations", predicted=5 / 16, simulated=stolen, within=0.2)


def test_the_solution_to_the_view_change():
    reports = [{1: (0, "x"), 2: (0, "y")}, {2: (1, "z"), 4: (1, "w")}, {}]
    assert bft.new_view(reports) == bft.new_view(reports[::-1]) == {1: "x", 2: "z", 3: "no-op", 4: "w"}


def test_an_unknown_role_is_rejected():
    with pytest.raises(ValueError, match="'sender' or 'relay' or None, got 'primary'"):
        bft.bracha("primary")


@pytest.mark.slow
@pytest.mark.parametrize("name", exercises_of(bft.exercises))
def test_an_exercise_judges_its_sample_answers_correctly(name):
    assert sample_faults(getattr(bft.exercises, name)) == []


def test_a_payment_without_confirmations_is_always_reversed():
    assert all(bft.double_spend(seed, 30, confirmations=0) for seed in range(20))
