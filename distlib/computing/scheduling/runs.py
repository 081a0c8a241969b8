"""Schedulers on the bench: one line before all machines, a line before each, and workers that steal."""

from __future__ import annotations

import math
from collections import deque
from heapq import heappop, heappush
from typing import Any, NamedTuple

import numpy as np

from distlib import explore
from distlib.computing.scheduling.protocol import Worker, all_done, none_twice, shared
from distlib.mathematics._bounds import any_count, feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Exponential
from distlib.runtimes.explorer.exploration import Exploration
from distlib.runtimes.faults import Link, Network
from distlib.runtimes.simulator.simulation import Run, simulate


class Job(NamedTuple):
    """When it came, and how long it takes, in minutes."""

    came: float
    minutes: float


@domain(busy=(0, math.inf), count=feasible_count(0), machines=any_count(1))
def jobs(busy: float, seed: int = 1, count: int = 30_000, machines: int = 10) -> list[Job]:
    """Return jobs of one minute on average that come at random moments, and keep machines busy for that share."""
    if not busy:
        raise ValueError(f"`busy` must be a share above 0, got {busy}")
    random = np.random.default_rng(seed)
    came = np.cumsum(random.exponential(1 / (busy * machines), count))
    return [Job(*pair) for pair in zip(came.tolist(), random.exponential(1, count).tolist(), strict=True)]


def schedule(jobs, policy, machines=10):
    """Return each job and when it begins, in the order in which they begin."""
    coming, line, plan = deque(jobs), [], []
    free = [0.0] * machines  # when each machine is free, the earliest first
    while coming or line:
        now = heappop(free)
        if not line:  # nobody waits for this machine, so it waits for a job
            now = max(now, coming[0].came)
        while coming and coming[0].came <= now:
            job = coming.popleft()
            heappush(line, (policy(job), job))
        _, job = heappop(line)
        plan.append((job, now))
        heappush(free, now + job.minutes)
    return plan


schedule = domain(machines=feasible_count(1))(schedule)  # not above it, where the chapter would show it


@domain(servers=any_count(1))
def requests(count: int, seed: int = 1, servers: int = 100, busy: float = 0.9) -> list[tuple[float, float]]:
    """Return requests of 10 ms on average: when each comes, and how long it takes, in ms."""
    return [(10 * came, 10 * length) for came, length in jobs(busy, seed, count, servers)]


@domain(age=(0, math.inf), servers=feasible_count(1))
def balance(requests, choose, age=0, servers=100):
    """Return how long each request waits, in ms, if a policy chooses a server by loads that are up to `age` ms old."""
    free, load, leaving = [0.0] * servers, [0] * servers, []
    known, next_look, waits = load, 0, []
    for now, length in requests:
        while leaving and leaving[0][0] <= now:
            _, server = heappop(leaving)
            load[server] -= 1
        if now >= next_look:
            known, next_look = [*load], now + age
        server = choose(known)
        begins = max(now, free[server])
        waits.append(begins - now)
        free[server] = begins + length
        load[server] += 1
        heappush(leaving, (free[server], server))
    return waits


def workers(worker=Worker, **tasks: str) -> dict[str, Worker]:
    """Return workers with tasks of one letter each. One that is idle asks the next, and the last asks the first."""
    names = [*tasks]
    return {name: worker(after, tuple(tasks[name])) for name, after in zip(names, names[1:] + names[:1], strict=True)}


def thieves(worker=Worker, tasks="abc") -> dict[str, Worker]:
    """Return a worker with all the tasks, and two that ask it for some."""
    return {"w1": worker("w2", tuple(tasks)), "w2": worker("w1"), "w3": worker("w1")}


def claims(nodes: dict[str, Worker]) -> dict[str, Any]:
    """Return what must hold of workers: each task can be completed, and none is twice. And idle ones do their share."""
    tasks = "".join(task for worker in nodes.values() for task in worker.tasks)
    return {"repair": True, "always": {"none twice": none_twice}, "sometimes": {"shared": shared},
            "eventually_possible": {"all done": all_done(tasks)}}


def every_way(nodes: dict[str, Worker], crashes: int | dict[str, int] = 1) -> Exploration:
    """Try every order of events: is each task completed, and none twice? Who crashes may come back."""
    return explore(nodes, crashes=crashes, **claims(nodes), stop_at_violation=True, max_states=20_000)


def run(nodes, seed=1, until=2.2) -> Run:
    """Simulate workers whose tasks take a second."""
    return simulate(nodes, seed=seed, network=Network(Link(Exponential(0.02))), until_seconds=until)
