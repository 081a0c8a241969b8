"""Banks to run three-phase commit on, and accidents."""

from __future__ import annotations

from dataclasses import replace

from numpy.random import default_rng

from distlib.consistency.consensus.paxos import Acceptor, Proposer
from distlib.mathematics.latency import Exponential
from distlib.node import Save, SetTimer, World
from distlib.runtimes.faults import Crash, Link, Network, Partition
from distlib.runtimes.simulator.simulation import simulate
from distlib.transactions.three_phase_commit.protocol import FINAL, READY, YES, AllSaidYes, Ask, Bank, Coordinator, Tell

WINDOW_SECONDS = 0.005
PATIENCE_SECONDS = 0.1  # enough for one bank to take over and decide


def banks(count=3, bank=Bank):
    """Return a coordinator and banks `p1`, `p2` and so on."""
    names = tuple(f"p{number}" for number in range(1, count + 1))
    followers = {}
    for place, name in enumerate(names, 1):
        others = tuple(other for other in names if other != name)
        followers[name] = bank(others, (place * PATIENCE_SECONDS, place * PATIENCE_SECONDS))
    return {"coordinator": Coordinator(names), **followers}


def left(bank, *states):
    """Return the banks that a dead coordinator has left, and where each is: what `explore` takes.

    None stands for a bank that is dead, too: it is back from a crash, and so it only listens.
    """
    nodes = banks(len(states), bank)
    del nodes["coordinator"]
    start = {}
    for (name, node), state in zip(nodes.items(), states, strict=True):
        waits = (SetTimer("silence", node.patience),) if state in (YES, READY) else ()
        begun = replace(node, state=state or YES, was_down=state is None)
        start[name] = begun, (Save(begun.state), *waits)
    return {"nodes": nodes, "start": start}


def in_time(world: World) -> bool:
    """Silence has meant death so far: who leads is the first bank that is left, and decides with every answer."""
    up = {name for name, node in world.nodes.items() if node is not None and not getattr(node, "was_down", False)}
    way = world.in_flight
    waiting = {target for _, target, message in way if isinstance(message, Tell)}
    waiting |= {source for source, target, message in way if target in up and isinstance(message, (Ask, AllSaidYes))}
    if any(world.saved[name] in FINAL for name in waiting):
        return False  # it did not wait for an answer
    undecided = [name for name in world.nodes if name in up and world.saved[name] not in FINAL]
    leaders = [name for name in undecided if isinstance(world.nodes[name], Bank) and world.nodes[name].told is not None]
    links = [{source, target} for source, target, _ in way]
    return not leaders or (
        leaders == undecided[:1]
        and not any(source not in up and target in up for source, target, _ in way)  # the dead were heard out
        and not any(link in links[:place] for place, link in enumerate(links))  # one question at a time
    )


def accident(seed: int, split=True, bank=Bank):
    """Simulate five banks whose coordinator dies in the 5 ms after it has begun to tell that all said yes.

    With a split, each bank ends up on one of two sides at the same moment, and no message passes between them.
    """
    nodes, network = banks(5, bank), Network(Link(Exponential(0.001)))
    healthy = simulate(nodes, seed=seed, network=network, until_seconds=0.1)
    told = next(event for event in healthy.trace if event.value == AllSaidYes()).time_seconds
    luck = default_rng([seed, 1])  # the network's own luck is drawn from `seed`
    moment, left = told + luck.uniform(0, WINDOW_SECONDS), luck.random(5) < 0.5
    sides = [{name for name, here in zip([*nodes][1:], left == side, strict=True) if here} for side in (False, True)]
    groups = sides if split else [{*nodes} - {"coordinator"}]
    cut = Partition(moment, None, ({"coordinator"}, *(group for group in groups if group)))
    faults = [Crash("coordinator", moment), cut]
    return simulate(nodes, seed=seed, network=network, faults=faults, until_seconds=1, record=False)


def ends(run) -> set[str]:
    """Return how the banks ended."""
    return {bank.state for bank in run.world.of(Bank)}


def deciding(acceptors=3):
    """Return who decides by consensus: the coordinator for "commit", a bank that waits too long for "abort"."""
    names = tuple(f"a{number}" for number in range(1, acceptors + 1))
    proposers = {"coordinator": Proposer("commit", names, 1, (1.0, 1.0)), "p1": Proposer("abort", names, 2, (1.0, 1.0))}
    return {**{name: Acceptor() for name in names}, **proposers}
