"""How much of a process pool's speed a sweep over seeds keeps on a Dask cluster, both with two workers on this machine.

Run it with ``python benchmarks/cluster.py``, after `make labs` has installed Dask. Both carry out the same judged runs
of Raft, and rounds alternate. A ratio is the pool's time over Dask's: the median of the rounds, with the smallest and
the largest. That of the clock needs a quiet machine; that of the processors, with Dask's scheduler in it, does not.
"""

from __future__ import annotations

import statistics
import time
from concurrent.futures import Executor, ProcessPoolExecutor

import psutil

from distlib.consistency import consensus
from distlib.runtimes.simulator.many_seeds import replicate
from distlib.systems.dask import cluster

SEEDS = 40
ROUNDS = 5


def is_harmed(seed: int) -> bool:
    """Return whether the clients of a run saw anything else than one counter."""
    return not consensus.is_linearizable(consensus.chaos(seed).history)


def processor_seconds() -> float:
    """Return what this process and its descendants have used of the processors."""
    this = psutil.Process()
    return sum(sum(each.cpu_times()[:2]) for each in (this, *this.children(recursive=True)))


def sweep(executor: Executor) -> tuple[float, float]:
    """Return the seconds of a sweep: by the clock, and of the processors."""
    began, used = time.perf_counter(), processor_seconds()
    if any(replicate(is_harmed, SEEDS, executor=executor)):
        raise AssertionError("a run was harmed")
    return time.perf_counter() - began, processor_seconds() - used


def main() -> None:
    with ProcessPoolExecutor(2) as pool:
        sweep(pool)  # its processes must be there before Dask's threads are: a fork would copy their locks
        with cluster(2) as client:
            dask = client.get_executor()
            sweep(dask)  # its workers import what they need
            rounds = [(sweep(pool), sweep(dask)) for _ in range(ROUNDS)]
    for place, what in enumerate(("the clock", "the processors")):
        ratios = [local[place] / remote[place] for local, remote in rounds]
        print(f"by {what}: {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


if __name__ == "__main__":
    main()
