"""How often enough replicas are up."""

from __future__ import annotations

import math

import numpy as np
from scipy.stats import binom

from distlib.mathematics._bounds import Elementwise, any_count, feasible_count
from distlib.mathematics.domain import domain

MINUTES = 365.25 * 24 * 60
"""In a year."""


@domain(replicas=Elementwise(any_count(1)))
def majority(replicas: int) -> int:
    """Return the least number that is more than half."""
    return replicas // 2 + 1


@domain(replicas=any_count(1), answers=any_count(0), up=(0, 1), together=Elementwise((0, MINUTES)))
def minutes_down(replicas: int, answers: int, up: float, together: float = 0) -> float:
    """Return the minutes a year without enough replicas, if for `together` of them all are down at once."""
    return together + (MINUTES - together) * float(binom.cdf(float(answers - 1), float(replicas), up))


@domain(wait_ms=(0, math.inf), tries=feasible_count(1))
def missed(wait_ms: float, tries: int = 100_000) -> float:
    """Return the share of reads that do not see the write before them, if one answer of three is enough for each.

    The read begins `wait_ms` after the write was confirmed. Each message takes 1 ms on average, and is exponential.
    """
    write, confirm, ask, answer = np.random.default_rng(1).exponential(1, (4, tries, 3))
    confirmed = (write + confirm).min(axis=1)
    first = np.arange(tries), (ask + answer).argmin(axis=1)  # the replica that the reader hears
    return float(np.mean(confirmed + wait_ms + ask[first] < write[first]))
