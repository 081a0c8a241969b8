"""Brokers on the bench: what the chapter and the tests share."""

from __future__ import annotations

from distlib.file_systems.replication.fixed import Backup, Primary
from distlib.file_systems.replication.mistakes import EagerPrimary
from distlib.file_systems.replication.protocol import Broker, Controller, Producer, written
from distlib.mathematics._bounds import feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Exponential
from distlib.node import Node, World
from distlib.runtimes.faults import Link, Network
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import Kind

LEG = Exponential(0.001)
"""One way, in seconds."""


def fixed(count=3) -> dict[str, Node]:
    """Return a producer, `b1` that stays the primary, and its backups, from `b2` on."""
    backups = tuple(f"b{number}" for number in range(2, count + 1))
    return {"producer": Producer(("b1",)), "b1": Primary(backups), **dict.fromkeys(backups, Backup())}


def cluster(
    count=2,
    *,
    acks="all",
    min_in_sync=1,
    unclean=False,
    remembers=False,
    flush=False,
    broker=Broker,
    controller=Controller,
) -> dict[str, Node]:
    """Return a producer, a controller and brokers `b1`, `b2` …, by default with the settings that Kafka has."""
    if acks == "1":
        broker = EagerPrimary
    names = tuple(f"b{number}" for number in range(1, count + 1))
    nodes: dict[str, Node] = {"producer": Producer(names)}
    for name in names:
        others = tuple(other for other in names if other != name)
        nodes[name] = broker(name, others, min_in_sync, flush)
    return nodes | {"controller": controller(names, min_in_sync, unclean, remembers)}


class DeadBroker(Broker):
    """Never says a word."""

    def on_start(self, saved):
        return self, ()

    def on_message(self, source, message):
        return self, ()


def silent(*brokers: str) -> dict:
    """Return the timers of an exploration in which the controller may take each of these for dead, once."""
    return {**{("controller", broker): 1 for broker in brokers}, "controller": 0}


def written_first(world: World) -> bool:
    """The list of brokers is the first one until the record is written."""
    view = world.saved["controller"]
    return view is None or view.epoch == 1 or written(world)


def run(nodes, seed=1):
    """Simulate one write on a healthy network."""
    return simulate(nodes, seed=seed, network=Network(Link(LEG)), until_seconds=0.5)


@domain(count=feasible_count(2))
def write_milliseconds(count: int, seed: int) -> float:
    """Return how long the producer waits until so many machines have its record."""
    told, *_ = run(fixed(count), seed).trace.of(Kind.DELIVER, node="producer")
    return 1000 * told.time_seconds

