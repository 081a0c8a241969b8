"""Consensus: nothing is lost whatever happens, somebody is served when nothing does, and each rule is needed."""

from dataclasses import replace

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutants import useless
from distlib.client import Answer, Client, Request
from distlib.consistency import consensus
from distlib.consistency.consensus.runs import Gone, going_on
from distlib.exercise import exercises_of
from distlib.mathematics.latency import Constant, Exponential
from distlib.node import Complete, Send
from distlib.runtimes.faults import Crash, Link, Network, Partition
from distlib.runtimes.simulator.simulation import simulate
from tests.mutation_testing import lacking, unnoticed

SAFE = {
    "one leader a term": consensus.one_leader_a_term,
    "nothing is lost": consensus.nothing_is_lost,
    "one number each": consensus.one_number_each,
}
SERVED = {"somebody is served": consensus.somebody_is_served}
GOES_ON = SERVED | {"somebody else takes over": consensus.somebody_takes_over}
READ = ("add", 0)


def test_what_was_answered_is_never_lost_whatever_happens():
    found = explore(**consensus.morning(), crashes=1, always=SAFE, sometimes=GOES_ON).require_holds()
    assert found.states == 38_699
    silent = explore(**consensus.morning(consensus.exercises.SilentServer), crashes=1, sometimes=GOES_ON)
    assert silent.unwitnessed == ("somebody else takes over",)


def test_no_term_has_two_leaders_whatever_happens():
    leads = {"somebody leads": consensus.somebody_leads}
    found = explore(**consensus.first_election(), crashes=1, always=SAFE, sometimes=leads).require_holds()
    assert found.states == 8_146


@pytest.mark.parametrize("rule", consensus.RULES)
def test_each_rule_is_needed(rule):
    server, where = consensus.RULES[rule]
    assert explore(**where(server), crashes=1, always=SAFE, stop_at_violation=True).violations


def test_a_majority_on_disk_is_not_enough_and_random_nights_do_not_show_it():
    assert not any(consensus.twice(consensus.night(seed, consensus.MajorityServer)) for seed in range(20))
    found = explore(**consensus.morning(consensus.MajorityServer), always=SAFE)
    assert found.violations["one number each"][-1].time_seconds == 11


@pytest.mark.parametrize(
    ("server", "options"),
    [
        (consensus.Server, {}),
        (consensus.SnapshotServer, {"snapshot_every": 3}),
        (consensus.ReadingServer, {"operations": (consensus.ADD, READ, READ) * 7}),
        (consensus.MemberServer, {}),
    ],
)
def test_clients_see_one_counter_through_every_fault_at_once(server, options):
    runs = [consensus.chaos(seed, server, **options) for seed in range(8)]
    assert all(consensus.is_linearizable(run.history) for run in runs)
    assert sum(len(consensus.numbers(run)) for run in runs) > 0.9 * 8 * 60


@pytest.mark.parametrize("server", [consensus.Server, consensus.SnapshotServer, consensus.ReadingServer])
def test_one_server_alone_leads_and_serves_also_after_a_crash(server):
    nodes = consensus.cluster(1, range(30), server=server)
    nodes["reader"] = consensus.Customer(("s1",), (READ,), comes=(0.9, 0.9))
    alone = consensus.run(nodes, faults=[Crash("s1", 0.25, 0.1)], until=2.0)
    assert sorted(consensus.numbers(alone)) == [*range(1, 31), 30]


@pytest.mark.parametrize("server", [consensus.Server, consensus.SnapshotServer, consensus.MemberServer])
def test_once_the_faults_are_over_somebody_is_served(server):
    """Go on from where everything went wrong, on a quiet network."""
    for seed in range(8):
        world = consensus.chaos(seed, server).world
        new = consensus.servers(len(world.nodes) - 3, server)
        nodes = {name: world.nodes[name] or new[name].on_start(world.saved[name])[0] for name in new}
        nodes |= {f"c{number}": consensus.Gone() for number in range(1, 4)}
        nodes["late"] = consensus.Customer(tuple(new), (consensus.ADD,), comes=(0.5, 0.5))
        assert consensus.numbers(consensus.run(nodes, seed, until=5.0))


def test_a_leader_that_can_send_but_not_hear_stops_everything():
    """That is the price of a leader who does not step down by itself. The chapter says so."""
    dead = Link(consensus.LEG, loss_probability=1.0)
    deaf = Network(Link(consensus.LEG), {("s2", "s1"): dead, ("s3", "s1"): dead})
    servers = consensus.run(consensus.cluster(customers=""), until=0.2).world.nodes
    customer = consensus.Customer(tuple(servers), (consensus.ADD,), comes=(0.5, 0.5))
    ended = simulate({**servers, "a": customer}, seed=1, network=deaf, until_seconds=5.0)
    assert consensus.numbers(ended) == []
    assert ended.world.nodes["s1"].role == consensus.LEADER


def test_a_request_that_is_asked_twice_counts_once():
    cut_short = consensus.run(consensus.cluster(), seed=3, dies_at=0.1128)
    assert consensus.numbers(cut_short) == [1]
    assert [str(server.log[-1]) for server in cut_short.world.of(consensus.Server)] == ["a₂", "a₂"]


@pytest.mark.parametrize(("followers", "slow"), [(2, False), (3, False), (2, True), (4, True)])
def test_a_commit_takes_as_long_as_predicted(followers, slow):
    late = Exponential(0.1)
    legs = np.random.default_rng(1).exponential(1, (2, 50_000, followers))  # in ms, there and back
    if slow:
        legs[:, :, 0] *= 100
    needed = np.sort(legs.sum(axis=0))[:, (followers + 1) // 2 - 1]
    links = {pair: late for pair in (("s1", "s2"), ("s2", "s1"))} if slow else {}
    run = consensus.run(consensus.cluster(followers + 1, range(400), every=0.02), until=9, links=links)
    took = consensus.stopwatch(run)
    assert sum(took) / len(took) == pytest.approx(2 + needed.mean(), rel=0.05)


def test_a_follower_that_was_away_gets_the_machine_in_place_of_the_entries():
    nodes = consensus.cluster(3, range(20), server=consensus.SnapshotServer, snapshot_every=5)
    away = consensus.run(nodes, faults=[Partition(0.1, 0.5, ({"s3"}, {"s1", "s2"}))])
    ends = [(server.log[0].place.index, server.machine.total) for server in away.world.of(consensus.Server)]
    assert ends == [(20, 20)] * 3


def test_a_snapshot_loses_nothing_whatever_happens():
    """As in the morning, but each server forgets an entry as soon as it has applied it."""
    way = consensus.morning(consensus.SnapshotServer)
    first = consensus.SnapshotServer.log
    servers = {name: replace(way["nodes"][name], snapshot_every=1) for name in ("s1", "s2", "s3")}
    start = {
        name: (replace(node, snapshot_every=1, log=first + node.log[1:]), effects)
        for name, (node, effects) in way["start"].items()
    }
    way |= {"nodes": way["nodes"] | servers, "start": start}
    one = {"one number each": consensus.one_number_each}
    explore(**way, crashes=1, always=one, sometimes=SERVED).require_holds()


class HastyReader(consensus.ReadingServer):
    """Answers a read without asking whether it still leads."""

    def on_request(self, client, serial, operation):
        if operation != READ or self.role != consensus.LEADER:
            return super().on_request(client, serial, operation)
        return self, (Send(client, Answer(serial, self.machine.total)),)


@pytest.mark.parametrize(("server", "is_right"), [(consensus.ReadingServer, True), (HastyReader, False)])
def test_a_leader_that_was_deposed_answers_no_reads(server, is_right):
    nodes = consensus.cluster(3, server=server)
    later = consensus.Customer(("s2", "s3"), (consensus.ADD,), comes=(0.6, 0.6))
    reader = consensus.Customer(("s1", "s2", "s3"), (READ,), comes=(0.9, 0.9))
    cut = Partition(0.2, 1.5, ({"s1"}, {"s2", "s3"}))
    run = consensus.run({**nodes, "later": later, "reader": reader}, faults=[cut], until=2.0)
    assert consensus.numbers(run) == [1, 2, 2 if is_right else 1]
    assert consensus.is_linearizable(run.history) is is_right


@pytest.mark.parametrize(("server", "terms"), [(consensus.MemberServer, 1), (consensus.RudeServer, 43)])
def test_a_server_that_was_removed_disturbs_nobody_if_it_asks_first(server, terms):
    removed = consensus.removal(server)
    assert max(node.term for node in removed.world.of(consensus.Server)) == terms
    assert all("s4" not in removed.world.nodes[name].peers for name in ("s1", "s2", "s3"))


def test_a_server_that_is_added_gets_the_whole_log():
    nodes = consensus.cluster(3, range(10), server=consensus.MemberServer)
    nodes["s4"] = consensus.MemberServer("s4", ())
    four = ("s1", "s2", "s3", "s4")
    nodes["admin"] = consensus.Customer(("s1",), (("members", four),), comes=(0.3, 0.3))
    grown = consensus.run(nodes, until=2.0)
    assert grown.world.nodes["s4"].peers == ("s1", "s2", "s3")
    assert grown.world.nodes["s4"].machine.total == 10


@pytest.mark.parametrize("dies_at", [None, 1.0])
def test_the_first_request_to_a_leader_may_be_a_change(dies_at):
    stay = ("s2", "s3", "s4") if dies_at else ("s1", "s2", "s3")
    nodes = consensus.cluster(4, "a" if dies_at else "", server=consensus.MemberServer)
    nodes["admin"] = consensus.Customer(stay, (("members", stay),), comes=(1.5, 1.5))
    changed = consensus.run(nodes, until=5.0, dies_at=dies_at)
    assert all({name, *changed.world.nodes[name].peers} == {*stay} for name in stay)
    name, last = changed.history[-1]
    assert name == "admin"
    assert isinstance(last, Complete)


def test_a_late_copy_of_an_old_change_changes_nothing():
    three, four = ("s1", "s2", "s3"), ("s1", "s2", "s3", "s4")
    nodes = consensus.cluster(4, server=consensus.MemberServer)
    nodes["admin"] = consensus.Customer(("s1",), (("members", three), ("members", four)), comes=(0.5, 0.5))
    leader = consensus.run(nodes, until=2.0).world.nodes["s1"]
    assert leader.peers == ("s2", "s3", "s4")
    leader, _ = leader.on_message("admin", Request(1, ("members", three)))
    assert leader.peers == ("s2", "s3", "s4")


def test_two_servers_stay_at_least():
    nodes = consensus.cluster(2, server=consensus.MemberServer)
    nodes["admin"] = consensus.Customer(("s1",), (("members", ("s1",)),), comes=(0.5, 0.5))
    nodes["b"] = consensus.Customer(("s1",), (consensus.ADD,), comes=(1.0, 1.0))
    assert consensus.numbers(consensus.run(nodes, until=2.0)) == [1, 2]


def test_clients_see_one_counter_while_servers_come_and_go():
    sets = [("s1", "s2", "s3"), ("s1", "s2", "s3", "s4"), ("s2", "s3", "s4"), ("s1", "s2", "s3", "s4")]
    for seed in range(8):
        admin = consensus.Client(("s1", "s2", "s3", "s4"), tuple(("members", names) for names in sets), (0.05, 0.3))
        run = consensus.chaos(seed, consensus.MemberServer, count=4, more={"admin": admin})
        seen = [(name, event) for name, event in run.history if name != "admin"]
        assert consensus.is_linearizable(seen)


def synod(acceptor=consensus.Acceptor):
    """Return two proposers of Paxos. Each asks two of three acceptors, so they have one in common."""
    p = consensus.Proposer("P", ("a1", "a2"), 1, (1, 1))
    q = consensus.Proposer("Q", ("a2", "a3"), 2, (1, 1))
    return {"a1": acceptor(), "a2": acceptor(), "a3": acceptor(), "p": p, "q": q}


class ForgetfulAcceptor(consensus.Acceptor):
    """Comes back from a crash without its promises."""

    def on_start(self, saved):
        return self, ()


@pytest.mark.parametrize(("acceptor", "holds"), [(consensus.Acceptor, True), (ForgetfulAcceptor, False)])
def test_paxos_chooses_one_value_whatever_happens(acceptor, holds):
    one = {"one value": consensus.one_value}
    found = explore(synod(acceptor), crashes={"a2": 1}, timers=0, always=one, stop_at_violation=True)
    assert (found.verdict.value == "holds") is holds


def test_a_proposer_that_waits_for_less_than_two_round_trips_never_decides():
    assert not any(consensus.duel(seed, 1, 10, (39, 39)) for seed in range(5))
    assert all(consensus.duel(seed, 1, 10, (41, 41)) for seed in range(5))


def test_three_equally_patient_proposers_outbid_each_other_for_ever_and_chance_ends_it():
    assert not any(consensus.duel(seed, 3, 10, (45, 45)) for seed in range(5))
    assert all(consensus.duel(seed, 3, 10, (45, 65)) for seed in range(5))


@pytest.mark.parametrize("exercise", exercises_of(consensus.exercises).values(), ids=lambda each: each.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)


def test_the_election_on_the_page_is_won_by_whoever_has_missed_nothing():
    steps = consensus.election()
    assert [step.name for step in steps] == ["s1", "s2", "s3", "s3", "s1", "s2", "s3", "s1"]
    assert [node.role for node in steps[-1].nodes.values()] == ["follower", "follower", "leader"]
    told = [consensus.election_dial("An election.").summary(value=number) for number in (2, 5, 7)]
    for summary, words in zip(told, ("It is silent", "yes", "two of three votes"), strict=True):
        assert words in summary


def serves(server=consensus.Server, client=Client) -> bool:
    """Return whether clients see one counter in three nights full of faults, and most are served in time."""
    late = {"late": client(("s1", "s2", "s3"), (consensus.ADD,) * 20, (0.05, 0.3))}
    runs = [consensus.chaos(seed, server, more=late) for seed in range(3)]
    served = sum(len(consensus.numbers(run)) for run in runs)
    return served > 0.85 * 240 and all(consensus.is_linearizable(run.history) for run in runs)


def begun(steps, count=3, timers=None, **claim):
    """Return servers that have taken these steps already, and what is claimed of them."""
    begins, sends = ({name: step[part] for name, step in steps.items()} for part in (0, 1))
    way = going_on(consensus.servers(count), begins, sends, timers or {"s1": 0, "s2": 0, "s3": 0})
    return way.pop("nodes"), way | claim


def only_to(target, step):
    """Return a step whose other messages are not sent."""
    node, effects = step
    return node, tuple(effect for effect in effects if getattr(effect, "target", "") == target)


def asked(server):
    """Return the step in which a server that leads the first term takes a request."""
    return replace(server, term=1, voted_for=server.name, role="leader").on_request("a", 1, consensus.ADD)


def served(world):
    return not world.nodes["a"].operations


S1, S2, S3 = consensus.servers(3).values()
REIGN = {name: (replace(node, term=1, voted_for="s1"), ()) for name, node in consensus.servers(3).items()}
TWICE = (consensus.ADD, consensus.ADD)
DONE = {"always": SAFE, "sometimes": {"served": served}}
SILENT = {"s1": Gone(), "s2": Gone(), "s3": consensus.Server("s3", ())}
CLAIMS = {
    "one server serves, and may crash": (
        consensus.servers(1) | {"a": Client(("s1",), TWICE)},
        DONE | {"messages": "multiset", "crashes": {"s1": 1}, "timers": {"s1": 2, "a": 1}},
    ),
    "two servers serve": (
        consensus.servers(2) | {"a": Client(("s1",), (consensus.ADD,))},
        DONE | {"messages": "multiset", "timers": {"s1": 2, "s2": 0, "a": 0}},
    ),
    "a client finds the one that leads": (
        SILENT | {"a": Client((*SILENT,), TWICE)},
        DONE | {"messages": "fifo", "timers": {"s3": 2, "a": 3}},
    ),
    "who votes may crash": begun({"s1": S1.stand(), "s2": S2.stand()}, crashes={"s3": 1}, always=SAFE),
    "who stands for election may crash": begun(
        {"s2": only_to("s1", S2.stand())}, timers={"s1": 1, "s2": 0, "s3": 0}, crashes={"s1": 1}, always=SAFE
    ),
    "who has a copy may crash": begun(
        REIGN | {"s1": only_to("s2", asked(S1))}, timers={"s1": 0, "s2": 0, "s3": 1}, crashes={"s2": 1}, always=SAFE
    ),
    "whatever gets lost, there is an answer": begun(
        {"s1": asked(consensus.servers(2)["s1"]), "s2": REIGN["s2"]},
        count=2,
        timers={"s2": 0},
        crashes={"s2": 1},
        repair=True,
        eventually_possible=SERVED,
    ),
}
NOT_NEEDED = {
    "Server.on_request: send append entries",  # the next heartbeat brings them
    "Server.on_request: set timer",  # the heartbeat before it still comes
    "Server.on_vote: send append entries",  # its first heartbeat says as much
    "Server.on_vote: set timer",  # the patience of the candidate ends, and then it sends its first heartbeat
    "Server.on_request_vote: set timer",  # it gives the candidate more time, and saves an election
    "Client.on_answer: set timer",  # that of the request before still runs
}


@pytest.mark.slow
def test_all_that_a_node_does_is_missed_by_a_claim_or_in_nights_full_of_faults():
    left = lacking(CLAIMS).items()
    assert {what for what, kind in left if serves(**{kind.__name__.lower(): kind})} == NOT_NEEDED


def paxos(**options):
    """Return one acceptor and two proposers, who may not lose patience."""
    nodes = {"a1": consensus.Acceptor()}
    nodes |= {name: consensus.Proposer(name, ("a1",), number, (1, 1)) for number, name in enumerate("pq", 1)}
    return nodes, {"timers": {"p": 0, "q": 0}, "always": {"one value": consensus.one_value}, **options}


def chosen(world, least_ballot=1):
    return any(node.chosen and node.ballot >= least_ballot for node in world.of(consensus.Proposer))


PAXOS = {
    "the acceptor may crash": paxos(crashes={"a1": 1}, sometimes={"chosen": chosen}),
    "a proposer may crash": paxos(crashes={"q": 1}, sometimes={"chosen": chosen}),
    "so it may in its second ballot": paxos(crashes={"p": 1}, timers={"p": 1, "q": 0}),
    "who fails twice tries again": paxos(
        messages="fifo", timers={"p": 2, "q": 0}, sometimes={"chosen in the end": lambda world: chosen(world, 5)}
    ),
}


@pytest.mark.slow
def test_all_that_paxos_does_is_missed_by_a_claim():
    assert unnoticed(PAXOS) == {
        "Proposer.on_accepted: cancel timer",  # it would only ask again, and hear what is chosen
        "an Acceptor that is dead after its first crash",  # the next test
    }


def test_acceptors_that_were_down_choose_a_value():
    def is_chosen(acceptor):
        names = ("a1", "a2", "a3")
        nodes = {name: acceptor() for name in names} | {"p": consensus.Proposer("P", names, 1, (0.05, 0.05))}
        crashes = [Crash(name, 0.0015, 0.01) for name in names]
        return chosen(consensus.run(nodes, leg=Constant(0.001), faults=crashes).world)

    assert is_chosen(consensus.Acceptor)
    assert not is_chosen(useless(consensus.Acceptor)["is dead after its first crash"])
