"""Chunks on the bench: a chunk that moves, and what the chapter and the tests read off a run."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np

from distlib.file_systems.sharding.protocol import SERVES, Answer, Client, Copy, Directory, Server, Write, words
from distlib.mathematics._bounds import ABOVE_ZERO, feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Constant, Exponential
from distlib.node import CancelTimer, Node, Send, SetTimer
from distlib.runtimes.faults import Link, Network
from distlib.runtimes.simulator.simulation import Run, simulate
from distlib.runtimes.trace import Kind

COPY_SECONDS = 0.32  # 64 MB at 200 MB/s
EVERY_SECONDS = 0.02  # the next write comes so long after the last answer
WORDS = "".join(map(chr, range(ord("a"), ord("a") + 200)))  # of one letter each


@dataclass(frozen=True)
class Writer(Client):
    """Writes one word after the other."""

    count: int = 0  # how many the server has confirmed

    def ask(self):
        return Send(self.place, Write(WORDS[self.count])), SetTimer("again", self.patience)

    def on_timer(self, name):
        return (self, self.ask()) if name == "next" else super().on_timer(name)

    def on_answer(self, server, text):
        if WORDS[self.count] not in words(text):
            return self, ()  # an old one
        pause = SetTimer("next", (EVERY_SECONDS, EVERY_SECONDS))
        return replace(self, count=self.count + 1), (CancelTimer("again"), pause)


def chunk(places=("s1", "s2"), clients=1, *, server=Server, client=Client, patience=1.0):
    """Return a directory, two servers and clients. The chunk is at `s1`, and is to go to each of the places in turn."""
    names = ["client"] if clients == 1 else [f"client {number}" for number in range(1, clients + 1)]
    nodes: dict[str, Node] = {name: client(word) for name, word in zip(names, "xyz", strict=False)}
    directory = Directory(places, (patience, patience))
    return nodes | {"s1": server(Copy(SERVES)), "s2": server(), "directory": directory}


def run(nodes, seed=1, *, copy=0.004, faults=(), until=1.0, loss=0.0) -> Run:
    """Simulate the nodes. Between the servers a message takes as long as a copy, in seconds."""
    links = {pair: Link(Constant(copy), loss) for pair in [("s1", "s2"), ("s2", "s1")]}
    network = Network(Link(Exponential(0.001), loss), links)
    return simulate(nodes, seed=seed, network=network, faults=faults, until_seconds=until)


def story(**options) -> Run:
    """Run a move that is drawn: the client comes to the old server a moment too late."""
    slow = {("client", "s1"): Link(Constant(0.003)), ("s1", "s2"): Link(Constant(0.002))}
    nodes = chunk(patience=0.005, **options)
    return simulate(nodes, seed=1, network=Network(links=slow), until_seconds=0.02)


def move(seed: int, server=Server) -> Run:
    """Move a chunk of 64 MB while a client writes to it, 20 ms after each answer."""
    return run(chunk(server=server, client=Writer, patience=0.5), seed, copy=COPY_SECONDS, until=1.5)


def lost(run: Run) -> int:
    """Return how many words are not where the directory says that the chunk is, though they were confirmed."""
    directory, client = run.world.nodes["directory"], run.world.nodes["client"]
    there = words(run.world.nodes[directory.places[directory.moved]].copy.text)
    return sum(word not in there for word in WORDS[: client.count])


def longest_pause(run: Run) -> float:
    """Return for how many milliseconds, at most, no answer left a server."""
    times = [event.time_seconds for event in run.trace.of(Kind.SEND) if isinstance(event.value, Answer)]
    return 1000 * max(later - earlier for earlier, later in pairwise(times))


@domain(servers=feasible_count(1), copies=feasible_count(1), others=(ABOVE_ZERO, math.inf), reads=feasible_count(0))
def read_times(servers: int, copies: int = 1, others: int = 1, reads: int = 2_000, seed: int = 1) -> np.ndarray:
    """Return how long reads take, in ms, from servers that stand in line for others, too.

    Others read, too: 90 ms each, on average, and 900 ms from one to the next. So a server is busy for a tenth of the
    time, or for more if there are more `others`. Each server begins idle, and we come after 20 of them. Of the servers
    with copies of a piece, the quickest counts.
    """
    random = np.random.default_rng([seed, servers])
    line = np.zeros((reads, servers, copies))  # how long one who comes now must wait
    for _ in range(20):
        line += random.exponential(90, line.shape)
        line = np.maximum(0, line - random.exponential(900 / others, line.shape))
    return 320 / servers + line.min(axis=2).max(axis=1)
