"""Two workers, a lock and a disk; and servers that elect a leader."""

from __future__ import annotations

from dataclasses import replace

from distlib.consistency import consensus as con
from distlib.consistency.leader_election.protocol import Count, Disk, Granted, Lock, Read, Worker, Write
from distlib.mathematics._bounds import FINITE, feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Constant, Exponential
from distlib.runtimes.faults import Link, Network, PauseRandomly
from distlib.runtimes.simulator.simulation import simulate


def office(disk=Disk, lock=Lock, worker=Worker, jobs=1):
    """Return two workers who add to one count."""
    return {"ann": worker(jobs), "bob": worker(jobs), "lock": lock(), "disk": disk()}


def day(seed, message_seconds=0.01, **parts):
    """Simulate a day of work. Now and then a worker stands still, for 15 seconds on average, and goes on."""
    pauses = PauseRandomly(("ann", "bob"), Exponential(30.0), Exponential(15.0))
    network = Network(Link(Exponential(message_seconds)))
    nodes = office(jobs=30, **parts)
    return simulate(nodes, seed=seed, network=network, faults=[pauses], until_seconds=1000, record=False)


def brief(message) -> str:
    """Return what an arrow says."""
    match message:
        case Granted(token):
            return f"token {token}"
        case Read(token):
            return f"read, token {token}"
        case Count(_, count):
            return f"count {count}"
        case Write(token, count):
            return f"write {count}, token {token}"
    return type(message).__name__.lower()


def lost(run) -> int:
    """Return how many writes have been overwritten by somebody who did not know of them."""
    disk = run.saved["disk"]
    return disk.writes - disk.count


@domain(spread_ms=(0, FINITE), message_ms=(0, 500), count=feasible_count(3), least_ms=(0, FINITE))
def elections(seed, spread_ms, message_ms=5.0, count=3, least_ms=150.0):
    """Let the leader of a cluster die, and return how many rounds it takes to elect another, and how many ms."""
    patience = (least_ms / 1000, (least_ms + spread_ms) / 1000)
    nodes = con.servers(count, patience=patience, heartbeat=(0.05, 0.05))
    nodes["s1"] = replace(nodes["s1"], patience=(0.05, 0.05))  # it leads first
    for until in (2.0, 11.0):  # few elections take longer than a second
        run = con.run(nodes, seed, leg=Constant(message_ms / 1000), dies_at=1.0, until=until)
        leaders = [event for event in run.trace if getattr(event.state, "role", "") == con.LEADER]
        old = max((event.state.term for event in leaders if event.time_seconds <= 1.0), default=None)
        if old is None:
            raise ValueError(f"no leader was elected before the crash at 1 s: try a `message_ms` below {message_ms}")
        new = next((event for event in leaders if event.state.term > old), None)
        if new:
            return new.state.term - old, 1000 * (new.time_seconds - 1.0)
    raise ValueError(f"nobody was elected in 10 s with a `spread_ms` of {spread_ms}: take a larger one")
