"""How long a commit takes: two writes, and the slowest of n round trips.

From the first request until the decision is on disk there pass ``promise + max(A_i + B_i) + decision``, where A_i and
B_i are the legs of the request to bank i and of its vote. If F is the distribution function of one round trip, that of
the slowest of n is F**n, and a mean is the area above a distribution function.
"""

from __future__ import annotations

from typing import Any

import numpy as np
from scipy.signal import fftconvolve

from distlib.mathematics._bounds import any_count, as_number
from distlib.mathematics.domain import require
from distlib.mathematics.latency import Constant, Exponential, Law, LogNormal, require_law

MILLISECOND = 1e-3
LEGS = {
    "always the same": Constant(1 * MILLISECOND),
    "sometimes late": Exponential(1 * MILLISECOND),
    "sometimes very late": LogNormal(np.exp(-0.72) * MILLISECOND, 1.2),
}
"""One way, with the same mean."""
LEG = LEGS["sometimes late"]
PROMISE_SECONDS = 1 * MILLISECOND  # a bank's forced write
DECISION_SECONDS = 2 * MILLISECOND  # the coordinator's
MOST_BANKS = 1_000_000  # beyond that the slowest is so rare that floating-point numbers lose it


def round_trip(leg: Law, cells: int = 2**16, rarest: float = 1e-6) -> tuple[np.ndarray, np.ndarray]:
    """Return a grid of times in seconds, and the probability that there and back takes no longer than each.

    Each leg is cut into cells of equal width, up to what only a share `rarest` exceeds; the law of the sum is their
    convolution.
    """
    edges = np.linspace(0, float(leg.ppf(1 - rarest)), cells + 1)
    masses = np.diff(leg.cdf(edges), prepend=0.0)
    # Two cells of width w that begin at a and b give a sum between a + b and a + b + 2w: on average, a + b + w.
    sums = np.clip(fftconvolve(masses, masses), 0, None)
    times = np.arange(sums.size) * edges[1] - edges[1]
    return np.clip(times, 0, None), np.cumsum(sums) / sums.sum()


def _is_rarely_negative(leg: Any) -> bool:
    """Return whether `leg` is a distribution with next to no probability below 0, such as a narrow normal one."""
    has_parameters = not isinstance(leg, type) and not hasattr(leg, "freeze")
    return has_parameters and hasattr(leg, "cdf") and hasattr(leg, "ppf") and leg.cdf(0.0) < 1e-6


def commit_latency(banks: int, leg: Law = LEG) -> float:
    """Return the mean seconds from the first request to the commit point.

    There may be up to a million banks, or any number if the latency of a leg has an upper limit.
    """
    if not _is_rarely_negative(leg):
        require_law("leg", leg)
    is_limited = np.isfinite(leg.ppf(1.0))
    require("banks", banks, any_count(1) if is_limited else range(1, MOST_BANKS + 1))
    banks = as_number(banks)
    fixed = PROMISE_SECONDS + DECISION_SECONDS
    if isinstance(leg, Constant):
        return fixed + 2 * leg.seconds
    times, share = round_trip(leg, rarest=1e-6 / banks)  # among many banks even the rare delays count
    return fixed + float(np.trapezoid(1 - share**banks, times))
