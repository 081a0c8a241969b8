"""Queues: how often all workers are busy when a job comes.

Then the job waits, and how long is exponential with the rate c μ - λ at which the line shrinks.

Source: L. Kleinrock, *Queueing Systems* I, 1975, section 3.5.
"""

from __future__ import annotations

from distlib.mathematics._bounds import FINITE, feasible_count
from distlib.mathematics.domain import domain


@domain(worker_count=feasible_count(1), offered_load=(0, FINITE))
def queueing_probability(worker_count: int, offered_load: float) -> float:
    """Return the probability that all of c workers are busy when a job comes, Erlang's C, for a load of a = λ E[S] < c.

    By the recursion of Erlang's B, which neither overflows nor subtracts: B(0) = 1, B(k) = a B(k-1) / (k + a B(k-1)),
    and C = B / (1 - ρ (1 - B)).

    >>> round(queueing_probability(20, 17), 10)
    0.3850562299
    """
    if offered_load >= worker_count:
        raise ValueError(f"`offered_load` must be in [0, {worker_count}), got {offered_load!r}")
    blocked = 1.0
    for busy in range(1, worker_count + 1):
        blocked = offered_load * blocked / (busy + offered_load * blocked)
    share = offered_load / worker_count
    return blocked / (1 - share * (1 - blocked))
