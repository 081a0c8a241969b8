"""Pairs of databases to run the protocol on, and what the chapter and the tests read off a run."""

from __future__ import annotations

from distlib.fault_tolerance.failover.protocol import PRIMARY, STANDBY, Customer, Database, Monitor, told
from distlib.mathematics._bounds import FEASIBLE, feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Exponential
from distlib.runtimes.faults import Link, Network, Partition
from distlib.runtimes.simulator.simulation import simulate


def pair(database=Database, monitor=Monitor, **customers):
    """Return a primary `a`, a standby `b`, a monitor, and customers with what they write; by default one, x and y."""
    customers = customers or {"ann": ("x", "y")}
    nodes = {"a": database(PRIMARY, "b"), "b": database(STANDBY, "a"), "monitor": monitor()}
    return nodes | {name: Customer(entries) for name, entries in customers.items()}


@domain(entries=feasible_count(0), until=(0, FEASIBLE))
def cut_off(seed, database=Database, entries=200, record=False, until=10.0):
    """Simulate a primary that only one customer can reach, from second 2 to 7; everybody else is on the other side."""
    customers = {name: tuple(f"{name} {number}" for number in range(entries)) for name in ("ann", "bob")}
    cut = Partition(2.0, 7.0, ({"a", "ann"}, {"b", "monitor", "bob"}))
    network = Network(Link(Exponential(0.02)))
    return simulate(pair(database, **customers), seed=seed, network=network, faults=[cut], until_seconds=until,
                    record=record)


def lost(run) -> int:
    """Return how many entries a customer was told are written, and the database that leads in the end does not have."""
    role, log = run.saved["b"] or (STANDBY, ())
    if role == STANDBY:
        _, log = run.saved["a"] or (PRIMARY, ())
    return len({*told(run.world)} - {*log})
