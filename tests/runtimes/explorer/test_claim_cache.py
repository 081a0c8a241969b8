"""A claim's cached result is reused only in states that would give the claim the same objects."""

import shutil
import subprocess
from dataclasses import dataclass, replace

import pytest

import make
from distlib import explore
from distlib.node import Node, Send, SetTimer
from distlib.runtimes.explorer._claim_cache import CachedClaim
from distlib.runtimes.explorer.breadth_first import Bounds, Search
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.state_space import Space
from tests.printing import printed, printing
from tests.repository import ROOT
from tests.runtimes.explorer.random_claims import NODES, Replica, Writer, disagreements

NEWEST, *_, OLDEST = make.PYTHONS.split()


@dataclass(frozen=True)
class Worker(Node):
    done: int = 0

    def on_start(self, saved):
        return self, (SetTimer("work", (1, 2)),)

    def on_timer(self, name):
        following = SetTimer("work", (1, 2)) if self.done < 6 else Send("client", "done")
        return replace(self, done=self.done + 1), (following,)


@dataclass(frozen=True)
class Client(Node):
    heard: frozenset = frozenset()

    def on_start(self, saved):
        return self, ()

    def on_message(self, source, message):
        node = replace(self, heard=self.heard | {source})
        return node, ((Send("a", 1), Send("b", 1)) if len(node.heard) == 3 else ())


ALL_EQUAL = {
    "slices": lambda world: world.of(Replica)[1:] == world.of(Replica)[:-1],
    "count": lambda world: world.of(Replica).count(world.nodes["a"]) == 2,
    "==": lambda world: world.nodes["a"] == world.nodes["b"],
}


@pytest.mark.parametrize("idiom", ALL_EQUAL)
def test_replicas_that_start_as_one_object_are_seen_to_differ_late_in_a_run(idiom):
    nodes = {**dict.fromkeys("ab", Replica()), **dict.fromkeys(("w1", "w2", "w3"), Worker()), "client": Client()}
    found = explore(nodes, always={"all equal": ALL_EQUAL[idiom]})
    assert found.violations["all equal"][-1].time_seconds == 25


@pytest.mark.parametrize("seed", range(6))
def test_the_cache_agrees_with_a_direct_evaluation_of_random_claims_in_every_state(seed):
    assert disagreements(seed, 20) == []


@pytest.mark.slow
@pytest.mark.parametrize("version", [OLDEST, NEWEST])
def test_the_cache_agrees_under_the_oldest_and_the_newest_python(version):
    python = shutil.which(f"python{version}")
    if python is None:
        pytest.skip(f"there is no python{version} on the PATH")
    command = [python, "-m", "tests.runtimes.explorer.random_claims"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_a_claim_is_evaluated_once_for_each_state_of_the_nodes_that_it_asks_for():
    with printed() as calls:
        found = explore(NODES, always={"writes": printing(lambda world: world.of(Writer)[0].writes)})
    assert calls == [0, 1, 2]
    assert found.states > len(calls)


def test_a_claim_is_evaluated_once_for_each_state_of_the_node_that_it_looks_up():
    with printed() as calls:
        explore(NODES, always={"writes": printing(lambda world: world.nodes["writer"].writes)})
    assert calls == [0, 1, 2]


def test_a_claim_is_evaluated_once_for_each_set_of_the_messages_that_it_asks_for():
    claim = CachedClaim(space := Space(NODES, Rules(names=tuple(NODES), messages="multiset")), "always", "", count)
    search = Search(space, {"always": {}, "sometimes": {}, "eventually_possible": {}}, Bounds(None, 1000, None, False))
    search.run()
    assert all(map(claim.holds, search.states))
    assert space.read_log.message_reads == 4  # the second write may be in flight to a, to b, to both or to neither


def count(world):
    return len(world.in_flight_of(float)) <= 2


@pytest.mark.parametrize("messages", ["set", "multiset", "fifo"])
def test_the_messages_in_flight_are_unpacked_in_order_however_many_pieces_they_fill(messages):
    nodes = {name: Flooder() for name in "ab"}
    space = Space(nodes, Rules(names=tuple(nodes), messages=messages))
    (state,) = space.initial()
    assert space.in_flight(state) == tuple((name, "a", number) for name in "ab" for number in range(40))


@dataclass(frozen=True)
class Flooder(Node):
    def on_start(self, saved):
        return self, tuple(Send("a", number) for number in range(40))
