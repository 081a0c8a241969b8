"""The expected run time of a job with periodic checkpoints, and the interval that minimizes it.

Failures arrive as a Poisson process, and can also interrupt a checkpoint or a restart. Each failure loses all work
since the last completed checkpoint. Times may be in any unit, provided that all arguments use the same one.

Sources: Young (1974) and Daly (2006).
"""

from __future__ import annotations

import math
from typing import Final

from scipy.special import exprel, lambertw

from distlib.mathematics._bounds import ABOVE_ZERO, FINITE
from distlib.mathematics.domain import domain

_POSITIVE: Final = (ABOVE_ZERO, FINITE)
_NON_NEGATIVE: Final = (0, FINITE)


@domain(work=_NON_NEGATIVE, interval=_POSITIVE, cost=_NON_NEGATIVE, mtbf=_POSITIVE, restart=_NON_NEGATIVE)
def expected_run_time(work: float, interval: float, cost: float, mtbf: float, restart: float = 0) -> float:
    """Return a checkpointed job's expected run time. Unlike in the chapter's `mean_run_time`, a restart can fail.

    With Poisson failures, a segment of work t and its checkpoint take ``M exp(R / M) (exp((t + C) / M) - 1)`` on
    average, where C is `cost`, M is `mtbf` and R is `restart`. The last segment may be shorter than the others, and it
    also ends with a checkpoint, which saves the result.

    The last argument of the chapter's function is a repair during which nothing fails, so the two agree only when that
    argument is 0.

    Parameters
    ----------
    work : float
        The time that the job would take without any failures or checkpoints.
    interval : float
        The amount of work between two checkpoints.
    cost : float
        The time needed to write one checkpoint, during which the job is paused.
    mtbf : float
        The mean time between failures of the job as a whole.
    restart : float
        The time needed to resume from a checkpoint after a failure.

    Returns
    -------
    float
        The expected run time in the unit of the arguments, or infinity if it is too large for a float.

    Examples
    --------
    >>> round(expected_run_time(work=24, interval=24, cost=0, mtbf=6), 1)
    321.6
    >>> round(expected_run_time(work=24, interval=1, cost=5 / 60, mtbf=6), 1)
    28.5
    """
    segments, remainder = divmod(work, interval)
    total = segments * _segment_time(interval + cost, mtbf, restart) if segments else 0.0
    if remainder > 1e-12 * work:  # a rounding error must not add a checkpoint
        total += _segment_time(remainder + cost, mtbf, restart)
    return total


@domain(interval=_POSITIVE, cost=_NON_NEGATIVE, mtbf=_POSITIVE, restart=_NON_NEGATIVE)
def overhead(interval: float, cost: float, mtbf: float, restart: float = 0) -> float:
    """Return the time that a long job spends on checkpoints and failures, as a fraction of its useful work.

    The result is exact under the assumptions of `expected_run_time`. When it is small and restarts are instantaneous,
    it is approximately ``cost / interval + interval / (2 * mtbf)``.

    Parameters
    ----------
    interval, cost, mtbf, restart : float
        As for `expected_run_time`, all in the same unit of time.

    Returns
    -------
    float
        The overhead. For example, 0.25 means that the job takes 25% longer than its useful work.

    Examples
    --------
    >>> round(overhead(interval=60, cost=5, mtbf=360), 3)
    0.187
    """
    return _segment_time(interval + cost, mtbf, restart) / interval - 1


@domain(cost=_NON_NEGATIVE, mtbf=_POSITIVE)
def young_interval(cost: float, mtbf: float) -> float:
    """Return Young's (1974) first-order approximation of the optimal checkpoint interval, ``sqrt(2 * cost * mtbf)``.

    Parameters
    ----------
    cost : float
        The time needed to write one checkpoint. The approximation assumes that it is much shorter than `mtbf`.
    mtbf : float
        The mean time between failures of the job, in the same unit.

    Returns
    -------
    float
        The amount of work between two checkpoints, in the same unit.

    Examples
    --------
    >>> young_interval(cost=5, mtbf=360)
    60.0
    """
    return math.sqrt(2 * cost * mtbf)


@domain(cost=_NON_NEGATIVE, mtbf=_POSITIVE)
def daly_interval(cost: float, mtbf: float) -> float:
    """Return Daly's (2006) higher-order approximation of the optimal checkpoint interval.

    With ``x = sqrt(C / 2M)``, where C is `cost` and M is `mtbf`, the interval is ``sqrt(2CM) (1 + x/3 + x**2/9) - C``
    if ``C < 2M``, and M otherwise.

    Parameters
    ----------
    cost : float
        The time needed to write one checkpoint.
    mtbf : float
        The mean time between failures of the job, in the same unit.

    Returns
    -------
    float
        The amount of work between two checkpoints, in the same unit.

    Examples
    --------
    >>> round(daly_interval(cost=5, mtbf=360), 1)
    56.7
    """
    if cost >= 2 * mtbf:
        return float(mtbf)
    x = math.sqrt(cost / (2 * mtbf))
    return young_interval(cost, mtbf) * (1 + x / 3 + x**2 / 9) - cost


@domain(cost=_NON_NEGATIVE, mtbf=_POSITIVE)
def optimal_interval(cost: float, mtbf: float) -> float:
    """Return the checkpoint interval that exactly minimizes the `overhead` of a long job.

    Setting the derivative of the overhead to zero gives ``M (1 + W(-exp(-1 - C / M)))``, where C is `cost`, M is `mtbf`
    and W is the principal branch of the Lambert W function. The optimum doesn't depend on the restart time.

    Parameters
    ----------
    cost : float
        The time needed to write one checkpoint.
    mtbf : float
        The mean time between failures of the job, in the same unit.

    Returns
    -------
    float
        The amount of work between two checkpoints, in the same unit. It never exceeds `mtbf`.

    Examples
    --------
    >>> round(optimal_interval(cost=3, mtbf=600))
    58
    """
    if cost / mtbf < 1e-6:  # W loses precision near its branch point, where Daly's series is accurate to ten digits
        return daly_interval(cost, mtbf)
    return float(mtbf * (1 + lambertw(-math.exp(-1 - cost / mtbf)).real))


def _segment_time(length: float, mtbf: float, restart: float) -> float:
    """Return the expected time until the job has run for `length` without being interrupted by a failure."""
    try:
        return math.exp(restart / mtbf) * length * float(exprel(length / mtbf))
    except OverflowError:
        return math.inf
