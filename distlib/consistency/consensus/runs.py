"""Raft on the bench: clusters to run it on, and what the chapter and the tests read off a run."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, replace

from distlib.client import Answer, Client, Request
from distlib.consistency.consensus.members import MemberServer
from distlib.consistency.consensus.paxos import Acceptor, Proposer
from distlib.consistency.consensus.protocol import LEADER, Entry, Place, Server, answers, leaders
from distlib.figures.table import matrix
from distlib.judge.linearizability import check_linearizable, counter
from distlib.mathematics._bounds import feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Constant, Exponential
from distlib.node import Complete, Map, Node, Save, SetTimer
from distlib.runtimes.faults import (
    Clock,
    Crash,
    CrashRandomly,
    Link,
    Network,
    Partition,
    PartitionRandomly,
    PauseRandomly,
)
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import Kind

ADD = ("add", 1)  # give me the next number
LEG = Exponential(0.001)  # one way between two servers, in seconds
WRITE = Constant(0.001)  # to be on disk


@dataclass(frozen=True)
class Customer(Client):
    """Comes at some time, and wants one number."""

    comes: tuple[float, float] = (0.0, 0.0)

    def on_start(self, saved):
        return self, (SetTimer("comes", self.comes),)

    def on_timer(self, name):
        return super().on_start(None) if name == "comes" else super().on_timer(name)


@domain(count=feasible_count(0))
def servers(count=3, server=Server, **options):
    """Return so many servers: `s1`, `s2` and so on."""
    names = [f"s{number}" for number in range(1, count + 1)]
    return {name: server(name, tuple(peer for peer in names if peer != name), **options) for name in names}


@domain(count=feasible_count(1))
def cluster(count=3, customers="a", *, every=0.01, server=Server, **options):
    """Return servers, of which the first has the least patience, and customers who come one after another."""
    nodes = servers(count, server, **options)
    names = tuple(nodes)
    nodes["s1"] = replace(nodes["s1"], patience=(0.1, 0.1))
    for number, customer in enumerate(customers, 1):
        time = 0.1 + number * every
        nodes[str(customer)] = Customer(names, (ADD,), comes=(time, time))
    return nodes


def run(nodes, seed=1, *, leg=LEG, links=(), dies_at=None, faults=(), until=1.0, **options):
    """Simulate the nodes. Messages take a `leg`, except over the `links` that are named. `s1` may die."""
    faults = [*faults, *([Crash("s1", dies_at)] if dies_at is not None else [])]
    disk = {name: WRITE for name, node in nodes.items() if isinstance(node, Server)}
    network = Network(Link(leg), {pair: Link(law) for pair, law in dict(links).items()})
    return simulate(nodes, seed=seed, network=network, save_latency=disk, faults=faults, until_seconds=until, **options)


def night(seed, server=Server, record=False):
    """Simulate a night in which each of three servers is cut off for a second, one after another."""
    nodes = servers(3, server)
    names = tuple(nodes)
    nodes |= {f"c{number}": Customer(names, (ADD,), comes=(0.5, 4.0)) for number in range(1, 11)}
    cuts = [Partition(second, second + 1, ({name}, {*names} - {name})) for second, name in enumerate(names, 1)]
    return run(nodes, seed, faults=cuts, until=5.0, record=record)


def numbers(run):
    """Return the numbers that customers were given, in order."""
    return [event.result for _, event in run.history if isinstance(event, Complete)]


def twice(run):
    """Return whether two customers were given the same number."""
    return max(Counter(numbers(run)).values(), default=0) > 1


# To explore: every order of events, from a moment on at which it gets interesting.


@dataclass(frozen=True)
class Gone(Node):
    """A customer who asked yesterday. He hears answers, and does nothing."""

    def on_start(self, saved):
        return self, ()

    def on_message(self, source, message):
        return self, ()


def morning(server=Server):
    """Return what to explore: two leaders have each written a request, and nobody else has it yet.

    `s1` led term 1, wrote a's request and was cut off. It stood for term 2 in vain. `s3` leads term 2, and has just
    written b's request. Now all are connected. `s1` and `s3` may lose patience once.
    """
    nodes = servers(3, server)
    asked = Request(1, ADD)
    old = replace(nodes["s1"], term=2, voted_for="s1", log=(*nodes["s1"].log, Entry(Place(1, 1), "a", asked)))
    new = replace(nodes["s3"], term=2, voted_for="s3", log=(*nodes["s3"].log, Entry(Place(2, 1), "b", asked)))
    leader = replace(new, role=LEADER, match=Map({"s3": 1}))
    begins = {"s1": old, "s2": replace(nodes["s2"], term=2, voted_for="s3"), "s3": leader}
    return going_on(nodes, begins, {"s3": leader.replicate()}, {"s1": 1, "s2": 0, "s3": 1})


def going_on(nodes, begins, sends, timers):
    """Return what to explore from a moment on: the servers as they are then, and what they have just sent."""
    start = {
        name: (node, (Save(node.disk()), SetTimer("timeout", node.patience), *sends.get(name, ())))
        for name, node in begins.items()
    }
    return {"nodes": {**nodes, "a": Gone(), "b": Gone()}, "start": start, "timers": timers}


def first_election(server=Server):
    """Return what to explore: three servers that have just been switched on, and two lose patience."""
    return {"nodes": servers(3, server), "timers": {"s1": 1, "s2": 1, "s3": 0}}


def next_election(server=Server):
    """Return what to explore: `s1` leads term 1, and has just sent a's request, then b's. `s3` may stand once."""
    nodes = servers(3, server)
    begins = {name: replace(node, term=1, voted_for="s1") for name, node in nodes.items()}
    leader, first = replace(begins["s1"], role=LEADER).on_request("a", 1, ADD)
    begins["s1"], second = leader.on_request("b", 1, ADD)
    return going_on(nodes, begins, {"s1": first + second}, {"s1": 0, "s2": 0, "s3": 1})


def noon(server=Server):
    """Return what to explore: `s1` leads term 3, and has just sent a₁, then a₃. Nobody else has them yet.

    `s2` has no entry at all, and `s3` has two of b, from term 2. It may lose patience once.
    """

    def log(client, term, count):
        places = [Place(term, index) for index in range(1, count + 1)]
        return (*Server.log, *(Entry(place, client, Request(place.index, ADD)) for place in places))

    nodes = servers(3, server)
    elected = replace(nodes["s1"], term=3, voted_for="s1", log=log("a", 1, 1), role=LEADER)
    leader, to_do = elected.on_request("a", 2, ADD)
    voter = replace(nodes["s2"], term=3, voted_for="s1")
    begins = {"s1": leader, "s2": voter, "s3": replace(nodes["s3"], term=3, log=log("b", 2, 2))}
    return going_on(nodes, begins, {"s1": elected.replicate() + to_do}, {"s1": 0, "s2": 0, "s3": 1})


def a_newer_log_wins(world):
    """A later leader than the first has the vote of a server whose log is shorter than his, and not empty."""
    nodes = world.of(Server)
    later = {(node.name, node.term): len(node.log) for node in nodes if node.role == LEADER and node.term > 1}
    return any(1 < len(node.log) < later.get((node.voted_for, node.term), 0) for node in nodes)


def somebody_is_served(world):
    """A customer was given a number."""
    return bool(answers(world))


def somebody_leads(world):
    """There is a leader."""
    return any(server.role == LEADER for server in world.of(Server))


def somebody_takes_over(world):
    """Somebody leads a later term than that in which the morning begins."""
    return any(term > 2 for term, _ in leaders(world))


def logs(trace, caption: str):
    """Return a table: who leads, what is in the logs, and who is told a number, whenever that changes.

    An entry is called by its client and its term: a₁ is what a asked for, written in term 1.
    """
    names = [name for name in trace.names if name.startswith("s")]
    nodes, rows = {}, {}
    for step in range(round(trace[-1].time_seconds) + 1):
        told = ""
        for event in [event for event in trace if event.time_seconds == step]:
            if event.state is not None:
                nodes[event.node] = event.state
            if event.kind is Kind.SEND and isinstance(event.value, Answer):
                told = f"{event.peer} gets {event.value.result}"
        leaders = [(nodes[name].term, name) for name in names if nodes[name].role == LEADER]
        cells = [(written(nodes[name].log), "good" if name == max(leaders)[1] else "") for name in names if leaders]
        if told or (cells and cells not in [row[:-1] for row in rows.values()][-1:]):
            rows[str(step)] = [*cells, told]
    return matrix([*rows], [*names, "told"], [*rows.values()], corner="step", alt=caption, caption=caption)


def written(log) -> str:
    """Return what a log holds, in a few letters."""
    return " ".join(str(entry) for entry in log[1:]) or "–"


def brief(message) -> str:
    """Return what an arrow says."""
    if isinstance(message, Request | Answer):
        return str(getattr(message, "result", "a number?"))
    entries = getattr(message, "entries", ())
    say = {"RequestVote": "vote for me?", "Vote": "yes", "AppendEntries": "I lead", "Appended": "have it"}
    return written(("", *entries)) if entries else say[type(message).__name__]


# To measure.


def stopwatch(run):
    """Return how long each request took, in milliseconds, from its arrival at the leader until its answer left."""
    arrived, took = {}, []
    for event in run.trace.of(Kind.DELIVER, Kind.SEND, node="s1"):
        if isinstance(event.value, Request):
            arrived.setdefault(event.peer, event.time_seconds)
        elif isinstance(event.value, Answer):
            took.append(1000 * (event.time_seconds - arrived[event.peer]))
    return took


@dataclass(frozen=True)
class LateProposer(Proposer):
    """Comes after so many seconds."""

    comes: float = 0.0

    def on_start(self, saved):
        return (self, (SetTimer("comes", (self.comes, self.comes)),)) if saved is None else super().on_start(saved)

    def on_timer(self, name):
        return Proposer.on_start(self, None) if name == "comes" else super().on_timer(name)


def duel(seed, count, message_ms, patience_ms):
    """Let so many proposers of Paxos, who come every 15 ms, compete for 5 s. Return whether a value is chosen."""
    acceptors = {name: Acceptor() for name in ("a1", "a2", "a3")}
    patience = tuple(milliseconds / 1000 for milliseconds in patience_ms)
    proposers = {
        f"p{number}": LateProposer(f"p{number}", tuple(acceptors), number, patience, count, comes=0.015 * (number - 1))
        for number in range(1, count + 1)
    }
    leg = Constant(message_ms / 1000)
    ended = run({**acceptors, **proposers}, seed, leg=leg, until=5.0, record=False)
    return any(proposer.chosen for proposer in ended.world.of(Proposer))


def removal(server=MemberServer, seed=1):
    """Simulate 10 s of a cluster of four, from which the fourth server is removed after half a second."""
    nodes = cluster(4, range(490), every=0.02, server=server)
    stay = ("s1", "s2", "s3")
    nodes["admin"] = Customer(stay, (("members", stay),), comes=(0.5, 0.5))
    return run(nodes, seed, until=10.0)


def waits(run):
    """Return how long the customers of the last 9 s waited for their numbers, in milliseconds."""
    asked, took = {}, []
    for event in run.trace.of(Kind.INVOKE, Kind.COMPLETE):
        if event.kind is Kind.INVOKE:
            asked[event.node] = event.time_seconds
        elif asked[event.node] > 1:
            took.append(1000 * (event.time_seconds - asked[event.node]))
    return took


def chaos(seed, server=Server, *, count=None, operations=(ADD,) * 20, more=(), **options):
    """Run three clients for 10 s in which everything goes wrong at once.

    Servers crash, stall and are cut off; messages are lost, repeated and overtaken; disks are slow, and clocks wrong.
    """
    nodes = servers(count or (3 if seed % 4 else 5), server, **options)
    names = tuple(nodes)
    faults = [
        CrashRandomly(names, Exponential(1.5), Exponential(0.1)),
        PauseRandomly(names, Exponential(2.0), Exponential(0.3)),
        PartitionRandomly(names, Exponential(1.0), Exponential(0.4)),
    ]
    nodes |= {f"c{number}": Client(names, operations, (0.05, 0.3)) for number in range(1, 4)} | dict(more)
    return simulate(
        nodes,
        seed=seed,
        network=Network(Link(Exponential(0.004), loss_probability=0.05, duplicate_probability=0.05)),
        save_latency=dict.fromkeys(names, Exponential(0.002 if seed % 3 else 0.02)),
        clocks={"s1": Clock(drift=0.3), "s2": Clock(drift=-0.2)},
        faults=faults,
        until_seconds=10.0,
        record=False,
    )


def is_linearizable(history):
    """Return whether one counter that serves one client at a time could have given all these answers."""
    return check_linearizable(history, counter()).answer == "linearizable"
