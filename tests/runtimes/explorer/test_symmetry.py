"""Symmetry reduction gives the verdicts of the unreduced search with real counterexamples, or it refuses."""

from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, replace
from importlib import import_module
from itertools import combinations
from math import comb
from random import Random

import pytest

from distlib import explore
from distlib.client import Answer, Client
from distlib.consistency import consensus, paxos
from distlib.node import Node, Save, Send, SetTimer
from distlib.runtimes.choices import choices_of
from distlib.runtimes.explorer._renaming import AsymmetryError
from distlib.runtimes.manual_run import Play
from distlib.transactions import three_phase_commit as three
from distlib.transactions import two_phase_commit as tpc
from tests.runtimes.explorer.specifications import consistent, managers, two_phase


def verdicts(found):
    runs = (found.violations, found.witnesses, found.stuck)
    lengths = [{name: trace[-1].time_seconds for name, trace in named.items()} for named in runs]
    return found.verdict, lengths[:2], {*found.stuck}, found.unwitnessed


def test_two_phase_commit_has_as_many_representatives_as_it_has_orbits():
    # A manager is in one of 4 situations before the decision, 6 after an abort and 2 after a commit.
    orbits = sum(comb(4 + situations - 1, 4) for situations in (4, 6, 2))
    found = explore(two_phase(4), always={"consistent": consistent}, symmetry=managers(4))
    assert found
    assert found.states == orbits


@dataclass(frozen=True)
class Peer(Node):
    """A random automaton that ignores names, unless it has a `favourite`."""

    seed: int
    peers: tuple
    favourite: int | None = None
    heard: frozenset = frozenset()
    phase: int = 0

    def react(self, stimulus, source):
        if self.phase == 2:
            return self, ()
        is_favourite = self.favourite is not None and source == self.peers[self.favourite]
        rng = Random(repr((self.seed, self.phase, stimulus, source in self.heard, is_favourite)))
        broadcast = [Send(peer, 0) for peer in self.peers]
        reply = [Send(source, (1, source))] if source else []
        effects = rng.choice([broadcast, reply, reply, [Save(source or 1)], [SetTimer(("t", source), (0, 1))], []])
        return replace(self, heard=self.heard | {source} - {None}, phase=self.phase + 1), tuple(effects)

    def on_start(self, saved):
        return self, () if saved else (SetTimer(("t", None), (0, 1)),)

    def on_message(self, source, message):
        return self.react(message == 0, source)

    def on_timer(self, name):
        return self.react("timer", name[1])


def trio(seed, favourite=None):
    return {name: Peer(seed, tuple(sorted({*"abc"} - {name})), favourite) for name in "abc"}


def shape(world):
    return sorted((node.phase, len(node.heard)) for node in world.of(Peer)), sum(map(bool, world.saved.values()))


@pytest.mark.parametrize("seeds", [range(12), pytest.param(range(12, 40), marks=pytest.mark.slow)], ids=["few", "many"])
def test_random_protocols_get_the_same_verdicts_or_are_refused(seeds):
    outcomes = Counter()
    for seed in seeds:
        rng = Random(seed)
        nodes, messages = trio(seed, rng.choice([None, None, 0])), rng.choice(["set", "multiset", "fifo"])
        count, total = rng.randrange(3), rng.randrange(1, 5)
        crashes = rng.choice([0, 1])
        if crashes:  # each peer then takes only one step, which keeps the search small
            nodes = {name: replace(node, phase=1) for name, node in nodes.items()}
        options = {
            "messages": messages,
            "crashes": crashes,
            "crash_between_effects": rng.random() < 0.6,
            "always": {
                "heard": lambda world, total=total: sum(heard for _, heard in shape(world)[0]) != total,
                "saved": lambda before, after, count=count: shape(after)[1] - shape(before)[1] + count < 3,
            },
            "sometimes": {"busy": lambda world, total=total: len(world.in_flight) > total},
            "eventually_possible": {"ends": lambda world, count=count: all(p >= count for p, _ in shape(world)[0])},
        }
        try:
            reduced = explore(nodes, symmetry=["a", "c"] if rng.random() < 0.3 else [*nodes], **options)
        except AsymmetryError:
            assert nodes["a"].favourite is not None, seed
            outcomes["refused"] += 1
            continue
        whole = explore(nodes, **options)
        assert verdicts(reduced) == verdicts(whole), seed
        assert reduced.states < whole.states or "was not used" in str(reduced)
        if trace := reduced.violations.get("heard"):
            boots, choices = choices_of(trace)
            play = Play(nodes, messages=messages, boots=boots)
            assert all(play.take(choice) for choice in choices)
            assert not options["always"]["heard"](play.world)
        outcomes[bool(trace)] += 1
    assert len(outcomes) == 3


@dataclass(frozen=True)
class Announcer(Node):
    """Broadcasts 0 when it boots and 1 when it restarts, always in the same order."""

    def on_start(self, saved):
        return self, (Save(1), Send("a", saved or 0), Send("b", saved or 0))


@dataclass(frozen=True)
class Listener(Node):
    heard: frozenset = frozenset()

    def on_start(self, saved):
        return self, ()

    def on_message(self, source, message):
        return replace(self, heard=self.heard | {message}), ()


def received(world):
    """Return the messages that each listener has received or is about to."""
    return {world.nodes[name].heard | {each for _, to, each in world.in_flight if to == name} for name in "ab"}


@pytest.mark.parametrize(("split", "is_real"), [([(), (0,)], True), ([(0,), (0, 1)], True), ([(0,), (1,)], False)])
def test_a_crash_during_a_broadcast_gives_only_counterexamples_that_respect_its_order(split, is_real):
    nodes = {"announcer": Announcer(), "a": Listener(), "b": Listener()}
    always = {"no split": lambda world: received(world) != {*map(frozenset, split)}}
    options = {"always": always, "messages": "multiset", "crashes": {"announcer": 2}}
    found = explore(nodes, symmetry=["a", "b"], **options)
    assert verdicts(found) == verdicts(explore(nodes, **options))
    assert bool(found.violations) == is_real
    assert ("`symmetry` was not used" in str(found)) != is_real


@dataclass(frozen=True)
class Greeter(Node):
    """Greets its peers after a timeout of its own, and keeps the names of those that greet it in a sorted tuple."""

    peers: tuple
    timeout: float
    heard: tuple = ()

    def on_start(self, saved):
        return self, (SetTimer("greet", (self.timeout, self.timeout)),)

    def on_timer(self, name):
        return self, tuple(Send(peer, "hello") for peer in self.peers)

    def on_message(self, source, message):
        return replace(self, heard=tuple(sorted({*self.heard, source}))), ()


def test_staggered_timeouts_rotated_peers_and_sorted_names_are_symmetric():
    claim = {"the quickest hears nothing": lambda world: all(n.timeout > 1 or not n.heard for n in world.of(Greeter))}
    nodes = {"a": Greeter(("b", "c"), 1), "b": Greeter(("c", "a"), 2), "c": Greeter(("a", "b"), 3)}
    # Each node is silent or heard by some subset of its peers. Burnside's lemma gives (125 + 3·15 + 2·5) / 6 orbits.
    assert explore(nodes).states == 125
    assert explore(nodes, symmetry=[*nodes]).states == 30
    with pytest.raises(AsymmetryError):
        explore(nodes, symmetry=[*nodes], always=claim)


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"always": {"first": lambda world: world.nodes["rm1"].state != "committed"}}, 'result of "first" changes'),
        ({"always": {"step": lambda one, two: one.nodes["rm2"] == two.nodes["rm2"]}}, 'result of "step" changes'),
        ({"within": lambda world: world.nodes["rm1"].state == "working"}, "result of `within` changes"),
        ({"crashes": {"rm1": 1}}, "`crashes` changes when rm1 and rm2 are swapped"),
        ({"timers": {"rm1": 0}}, "handling of the timer"),
        ({"symmetry": ["tm", "rm1"]}, "when tm and rm1 are swapped"),
        ({"symmetry": ["rm1", "rm3"]}, "must name nodes among"),
        ({"symmetry": ["rm1", "rm1"]}, "more than once"),
    ],
)
def test_an_asymmetry_is_refused_and_named(options, reason):
    with pytest.raises(ValueError, match=reason):
        explore(two_phase(2), **{"symmetry": managers(2)} | options)


@dataclass(frozen=True)
class Store(Node):
    def on_start(self, saved):
        return self, ()

    def on_request(self, client, serial, operation):
        return self, (Send(client, Answer(serial, 0)),)


def test_identical_clients_are_symmetric_although_the_history_records_which_booted_first():
    nodes = {"store": Store(), **dict.fromkeys(("ann", "ben"), Client(("store",), (("read",),)))}
    always = {
        "grows": lambda before, after: len(before.history) <= len(after.history),
        "unfinished": lambda world: len(world.history) < 4,
    }
    reduced = explore(nodes, symmetry=["ann", "ben"], always=always)
    assert verdicts(reduced) == verdicts(explore(nodes, always=always))
    assert [*reduced.violations] == ["unfinished"]
    with pytest.raises(AsymmetryError, match='"ann first" changes'):
        explore(nodes, symmetry=["ann", "ben"], always={"ann first": lambda world: world.history[0][0] == "ann"})


def test_a_claim_that_treats_the_nodes_differently_only_late_in_a_run_is_refused():
    def is_biased(world):
        return world.nodes["tm"].state != "abort" or world.nodes["rm1"].state != "aborted"

    def hears_one(world):
        return ("rm1", "tm", "prepared") not in world.in_flight_of(str)

    for claim in (is_biased, hears_one):
        with pytest.raises(AsymmetryError, match='"claim" changes'):
            explore(two_phase(3), symmetry=managers(3), always={"claim": claim})


CHAPTERS = [
    "transactions.test_two_phase_commit",
    "transactions.test_three_phase_commit",
    "fault_tolerance.test_failover",
    "transactions.test_isolation",
    "consistency.test_broadcast",
    "consistency.test_paxos",
    "consistency.test_consensus",
    "computing.test_task_recovery",
    "caching.test_fault_tolerance",
    "caching.test_coherence",
]


def book_claims():
    """Yield the chapters' claims, followed by instances of their protocols that single out no node."""
    for chapter in CHAPTERS:
        for name, (nodes, options) in import_module(f"tests.{chapter}").CLAIMS.items():
            liveness = ("eventually", "view", "premature_timeouts")  # these can't be combined with `symmetry`
            yield name, nodes, {option: value for option, value in options.items() if option not in liveness}
    acceptors = ("a1", "a2", "a3")
    nodes = {f"p{ballot}": paxos.Proposer(f"v{ballot}", acceptors, ballot, (1, 2)) for ballot in (1, 2)}
    options = {"timers": 0, "always": {"one value": paxos.one_value}}
    yield "Paxos", nodes | dict.fromkeys(acceptors, paxos.Acceptor()), options
    options = {"timers": {"s1": 1, "s2": 0, "s3": 0}, "always": {"one leader": consensus.one_leader_per_term}}
    yield "a Raft election", consensus.servers(3), options
    options = {"crashes": {"coordinator": 1}, "restarts": 0, "timers": 0, "messages": "multiset"}
    options |= {"always": {"atomic": tpc.all_or_nothing}, "eventually_possible": {"unlocked": tpc.all_unlocked}}
    yield "two-phase commit blocks", tpc.banks(3), options
    options = {"crashes": {"coordinator": 1}, "restarts": 0, "timers": 2, "messages": "fifo"}
    yield "three-phase commit needs synchrony", three.banks(2), options | {"always": {"agree": three.agree}}


@pytest.mark.slow
def test_the_claims_of_the_book_get_the_same_verdicts_or_are_refused():
    compared = set()
    for name, nodes, options in book_claims():
        pairs = [pair for pair in combinations(nodes, 2) if type(nodes[pair[0]]) is type(nodes[pair[1]])]
        for pair in pairs:
            with suppress(AsymmetryError):
                reduced = explore(nodes, symmetry=pair, **options)
                assert verdicts(reduced) == verdicts(explore(nodes, **options)), name
                compared.add(name)
                break
    # The other claims have no two nodes of one class, or give such nodes different roles, states or crash budgets.
    assert compared >= {
        "all participants can commit",
        "a voter may crash",
        "a candidate may crash",
        "reliable",
        "uniform",
        "one query per page",
        "Paxos",
        "a Raft election",
        "two-phase commit blocks",
        "three-phase commit needs synchrony",
    }
