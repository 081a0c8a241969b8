"""Two servers and a client, with clocks that are off."""

from __future__ import annotations

from numpy.random import default_rng

from distlib.consistency.timestamps.protocol import Client, Server
from distlib.mathematics._bounds import FINITE
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Constant
from distlib.runtimes.faults import Clock, Link, Network
from distlib.runtimes.simulator.simulation import simulate


def pair(server=Server):
    """Return two servers and a client who writes at one after the other."""
    return {"a": server("a", "b"), "b": server("b", "a"), "client": Client()}


@domain(error=(0, FINITE))
def second_is_lost(seed: int, server=Server, error=0.001, run=False):
    """Simulate the two writes, and return whether the first one stays. Each clock is off by `error` s, on average.

    The client is quicker than the link between the servers, which takes 20 ms.
    """
    off = default_rng(seed).normal(0, error, 2) + 1  # no clock shows less than 0
    if off.min() < 0:  # only the difference between the clocks matters, so both can be set forward
        off += 1 - off.min()
    clocks = {name: Clock(skew_seconds=float(each)) for name, each in zip("ab", off, strict=True)}
    far = Link(Constant(0.02))
    network = Network(Link(Constant(1e-6)), {("a", "b"): far, ("b", "a"): far})
    found = simulate(pair(server), seed=seed, network=network, clocks=clocks, until_seconds=0.1, record=run)
    return found if run else found.nodes["a"].value != "paid"
