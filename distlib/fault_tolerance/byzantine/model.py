"""The probability that an attacker reverses a confirmed payment under the longest-chain rule.

Source: Nakamoto, "Bitcoin" (2008), section 11.
"""

from __future__ import annotations

from distlib.mathematics.domain import domain

_CONFIRMATIONS = range(100_001)


@domain(share=(0, 1), confirmations=_CONFIRMATIONS)
def nakamoto_probability(share: float, confirmations: int) -> float:
    """Return Nakamoto's estimate of the probability of a double spend, taking the attacker's progress as Poisson.

    Examples
    --------
    >>> print(f"{nakamoto_probability(0.3, 5):.7f}")
    0.1773523
    """
    import numpy as np
    from scipy import stats

    if share >= 0.5:
        return 1.0
    ratio = share / (1 - share)
    progress = stats.poisson(confirmations * ratio)  # type: ignore[attr-defined]
    blocks = np.arange(confirmations + 1)
    catches_up = progress.pmf(blocks) * ratio ** (confirmations - blocks)
    return float(catches_up.sum() + progress.sf(confirmations))
