"""What share of the requests a cache answers, and what share of the work falls to the busiest server.

Popularity is a vector: for each key, the chance that the next request is for it, whatever was asked before.
"""

from __future__ import annotations

import math

import numpy as np
from scipy.integrate import quad
from scipy.optimize import brentq
from scipy.special import gammaincc, xlog1py

from distlib.mathematics._bounds import feasible_count
from distlib.mathematics.domain import domain


@domain(keys=feasible_count(1), exponent=(-math.inf, math.inf))
def zipf(keys: int, exponent: float = 1.0) -> np.ndarray:
    """Return the popularity of keys of which the second is half as popular as the first, the third a third, and so on.

    The chance of key i is i**-exponent, divided by the sum over all keys. With exponent 0 all are as popular.

    >>> zipf(3).round(3).tolist()
    [0.545, 0.273, 0.182]
    """
    ranks = np.arange(1, keys + 1)
    if exponent < 0:  # the last key is then the most popular: give it weight 1, so that no weight overflows
        ranks = ranks / keys
    weights = ranks ** -float(exponent)
    return weights / weights.sum()


@domain(entries=(0, math.inf))
def hit_ratio(popularity: np.ndarray, entries: int) -> float:
    """Return the share of requests that an LRU cache answers, by Che's approximation.

    A key is in the cache if it was among the last T requests: with chance 1 - exp(-p T). T is such that, on average, as
    many keys are in the cache as it has room for. If all fit in, it answers every request, as soon as each key was
    asked for once. Source: Che, Tung and Wang, *Hierarchical Web caching systems: modeling, design and experimental
    results* (2002).

    The probabilities may be rounded. If they add up to less than 1, the remaining requests count as misses.

    >>> round(hit_ratio(zipf(10_000, 0.8), 100), 4)
    0.1566
    """
    popularity = np.asarray(popularity, float)
    total = float(popularity.sum())
    if not (popularity >= 0).all() or not 0 < total <= 1.05:  # rounded probabilities may add up to slightly more than 1
        raise ValueError(f"`popularity` must be chances that add up to 1, got a sum of {total:g}")
    popularity = popularity[popularity > 1e-300]  # nobody asks for the others
    if entries == 0:
        return 0.0
    if entries >= len(popularity):
        return 1.0 if total > 1 or np.isclose(total, 1) else total
    # The time may be of any size, so look for its logarithm. In fewer requests there are not so many keys.
    least, most = np.log(entries / max(total, 1)), np.log(50 / min(popularity))
    time = np.exp(brentq(lambda time: present(popularity, np.exp(time)).sum() - entries, least, most))
    return float(popularity @ present(popularity, time))


def present(popularity: np.ndarray, time: float) -> np.ndarray:
    """Return for each key the chance that it was among the last `time` requests."""
    return -np.expm1(-popularity * time)


@domain(servers=range(1, 10**18 + 1), points=range(1, 10**18 + 1))
def fullest_on_ring(servers: int, points: int) -> float:
    """Return how many keys the fullest server of a ring holds, on average, as a multiple of the mean.

    The arcs of a ring behave like independent exponential lengths, so those of one server add up to a gamma variable.
    The mean of the greatest is the area above its distribution function, F**servers.

    >>> round(fullest_on_ring(10, 1), 3)  # 1 + 1/2 + … + 1/10
    2.929
    """
    # What a server holds is `points` give or take the square root. Anything further off is as good as impossible.
    spread = 12 * points**0.5
    least, most = max(points - spread, 0), points + spread + 60

    def any_is_longer(length):
        """Return 1 - F**servers, without rounding F to 1 when there are very many servers."""
        return -np.expm1(xlog1py(float(servers), -gammaincc(float(points), length)))

    area, _ = quad(any_is_longer, least, most, points=[points], limit=200)
    return (least + area) / points
