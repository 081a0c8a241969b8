"""How long a file takes from many servers at once, and how full the fullest server is.

A server that is busy makes a request wait. With chance `busy` it is, and the wait is then exponential. All times are in
milliseconds.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from collections import defaultdict

import numpy as np

from distlib.mathematics._bounds import FINITE, Elementwise, any_count, feasible_count
from distlib.mathematics.domain import domain, require

BUSY = 0.1  # the chance that a request must wait
WAIT = 100.0  # for how long, on average, if it must
ALONE = 320.0  # how long one server sends the whole file: 64 MB at 200 MB/s
NEGLIGIBLE = 1e-10  # a chance
_PROBABILITIES = Elementwise((0, 1))
_DURATIONS = Elementwise((0, math.inf))

# The models accept larger values than these. The names remain for programs that import them.
MOST_SERVERS = 1_000_000
LONGEST = 10**12


@domain(servers=feasible_count(0), busy=_PROBABILITIES, wait=_DURATIONS)
def longest_wait(servers: int, busy: float = BUSY, wait: float = WAIT) -> float:
    """Return the mean of the longest wait: the j-th server adds ``wait`` where it is the slowest of the first j.

    That has chance 1/j if one of them is busy at all. For ``busy = 1`` the sum is the harmonic number.

    >>> longest_wait(2, busy=1, wait=1)
    1.5
    """
    return wait * sum((1 - (1 - busy) ** j) / j for j in range(1, servers + 1))


@domain(servers=feasible_count(1), busy=_PROBABILITIES, wait=_DURATIONS, alone=_DURATIONS)
def read_time(servers: int, busy: float = BUSY, wait: float = WAIT, alone: float = ALONE) -> float:
    """Return the mean time until the last of the pieces has come."""
    return alone / servers + longest_wait(servers, busy, wait)


@domain(busy=(0, 1), wait=(0, math.inf), alone=(0, FINITE))
def best_width(busy: float = BUSY, wait: float = WAIT, alone: float = ALONE) -> int:
    """Return the smallest number of servers to which one more would add as much as it saves.

    >>> best_width(busy=1, wait=20, alone=320)
    16
    """
    if not (0 < busy <= 1 and wait > 0):
        raise ValueError(f"`busy` must be in (0, 1] and `wait` above 0, or more is always better, got {busy}, {wait}")

    def is_enough(servers: int) -> bool:
        return alone / servers <= wait * (1 - (1 - busy) ** (servers + 1))

    most = 1
    while not is_enough(most):
        most *= 2
        if most > 2**62:  # the longest range that `bisect_left` can search
            raise ValueError(f"`busy` and `wait` must be larger, or more is nearly always better, got {busy}, {wait}")
    return bisect_left(range(most + 1), True, lo=1, key=is_enough)


@domain(chunks=range(501), servers=feasible_count(1))
def fullest(chunks: int, servers: int) -> float:
    """Return the mean number of chunks on the fullest server, if each goes to a random one.

    The loads are Poisson variables, given their sum: so count the ways in which none is above a limit.
    """
    require("chunks", chunks, range(5 * servers + 1))
    share = chunks / servers
    weights = np.array([math.exp(-share) * share**load / math.factorial(load) for load in range(min(chunks, 30) + 1)])
    all_ways = math.exp(math.lgamma(chunks + 1) + chunks - chunks * math.log(chunks or 1))  # so that they add up to 1
    mean = 0.0
    for limit in range(len(weights)):
        ways = np.ones(1)
        for _ in range(servers):
            ways = np.convolve(ways, weights[: limit + 1])[: chunks + 1]
        if len(ways) > chunks:  # else the chunks do not fit
            mean -= ways[chunks] * all_ways
        mean += 1
    return mean


@domain(chunks=feasible_count(0), servers=any_count(1), highest=feasible_count(1))
def fullest_of_two(chunks: int, servers: int, highest: int = 4) -> float:
    """Return the same if each chunk goes to the emptier of two random servers.

    What matters is how many servers have at least 1, at least 2 … chunks. One more gets its m-th chunk if both draws
    have at least m - 1, and not both have m. More than `highest` on one server are neglected.
    """
    chances = {(0,) * highest: 1.0}
    for _ in range(chunks):
        later: defaultdict[tuple[int, ...], float] = defaultdict(float)
        for having, chance in chances.items():
            for level, (before, now) in enumerate(zip((servers, *having), having, strict=False)):
                grown = (*having[:level], now + 1, *having[level + 1 :])
                later[grown] += chance * (before**2 - now**2) / servers**2
        chances = {having: chance for having, chance in later.items() if chance > NEGLIGIBLE}
    if sum(chances.values()) < 0.999:
        raise ValueError(f"`highest` must be larger for {chunks} chunks on {servers} servers, got {highest}")
    return sum(chance * sum(count > 0 for count in having) for having, chance in chances.items())
