"""Banks to take a snapshot of, and what the chapter reads off a run."""

from __future__ import annotations

import numpy as np

from distlib.fault_tolerance.checkpointing.protocol import Branch, adds_up
from distlib.mathematics._bounds import feasible_count
from distlib.mathematics.domain import domain, require
from distlib.mathematics.latency import Exponential
from distlib.runtimes.faults import Link, Network
from distlib.runtimes.simulator.simulation import simulate


def bank(branch=Branch):
    """Return three branches with 100 each, to explore: two pay, and one wants a snapshot."""
    return {
        "a": branch(("b", "c"), 100, pays=((0.0, "b", 10),), looks=0.0),
        "b": branch(("a", "c"), 100, pays=((0.0, "c", 20),)),
        "c": branch(("a", "b"), 100),
    }


@domain(count=feasible_count(1), payments=feasible_count(0))
def run(seed, branch=Branch, count=10, payments=200):
    """Simulate branches with 100 each that pay each other, for a second, while one of them wants a snapshot."""
    if payments:  # a payment needs a payer and a payee
        require("count", count, feasible_count(2))
    luck = np.random.default_rng([seed, 1])
    names = [f"b{number}" for number in range(count)]
    pays: dict[str, list[tuple[float, str, int]]] = {name: [] for name in names}
    for time in luck.uniform(0, 1, payments).tolist():
        payer, payee = luck.choice(names, 2, replace=False).tolist()
        pays[payer].append((time, payee, int(luck.integers(1, 10))))
    nodes = {}
    for name in names:
        others = tuple(other for other in names if other != name)
        nodes[name] = branch(others, 100, tuple(pays[name]), looks=0.5 if name == "b0" else None)
    return simulate(nodes, seed=seed, network=Network(Link(Exponential(0.02), ordered=True)), record=False)


def seen(run) -> int:
    """Return how much money the snapshot shows."""
    return adds_up(run.world)


def two_branches(seed=1):
    """Simulate two branches with 100 each: a wants a snapshot, while b pays it 20."""
    nodes = {"a": Branch(("b",), 100, looks=0.0), "b": Branch(("a",), 100, pays=((0.0005, "a", 20),))}
    return simulate(nodes, seed=seed)
