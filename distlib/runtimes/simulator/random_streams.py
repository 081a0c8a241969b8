"""Chance in a simulation: each source of it has a generator of its own, so that no two things share their luck.

A source is named by a seed and a key made of names [1]_. The n-th message on a link takes the n-th latency, whatever
becomes of it. So two runs that differ in one thing share the draws of everything else [2]_.

References
----------
.. [1] P. L'Ecuyer, R. Simard, E. J. Chen, W. D. Kelton, "An object-oriented random-number package with many long
   streams and substreams", *Operations Research* 50(6), 2002.
.. [2] Common random numbers: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., McGraw-Hill 2015, section 11.2.
"""

from __future__ import annotations

import hashlib
import json
import math
from collections.abc import Callable, Iterator
from itertools import repeat
from typing import TypeAlias

import numpy as np

from distlib import _hooks
from distlib.mathematics.latency import Constant, Law, Uniform

__all__ = ["Draw", "draws", "fractions", "generator"]

Draw: TypeAlias = Callable[[], float]
"""A source of chance: each call answers its next draw."""

FRACTION = Uniform(0.0, 1.0)


def generator(seed: int, *key: str) -> np.random.Generator:
    """Return the generator of the source of chance that `key` names, the same in every process."""
    # JSON keeps ("ab", "c") and ("a", "bc") apart; hash() would differ from process to process.
    digest = hashlib.blake2b(json.dumps(key).encode(), digest_size=16).digest()
    words = tuple(int.from_bytes(digest[place : place + 4], "little") for place in range(0, 16, 4))
    return np.random.Generator(np.random.PCG64(np.random.SeedSequence(seed, spawn_key=words)))


@_hooks.RANDOM_FRACTIONS.attach
def fractions(seed: int, *key: str) -> Draw:
    """Return a function that answers the next number from 0 to 1, all alike."""
    return _in_blocks(FRACTION, seed, key).__next__


def draws(law: Law, seed: int, *key: str) -> Draw:
    """Return a function that answers the next draw from `law`, in seconds."""
    if isinstance(law, Constant):
        return repeat(float(law.seconds)).__next__
    return _in_blocks(law, seed, key).__next__


def _in_blocks(law: Law, seed: int, key: tuple[str, ...]) -> Iterator[float]:
    # Nothing here runs before the first draw: a link that is never used costs no generator. Blocks grow, because a
    # call of a law costs as much as hundreds of draws, yet most links of a short run carry a few messages.
    source = generator(seed, *key)
    size = 8
    while True:
        block = np.asarray(law.rvs(size=size, random_state=source), dtype=float)
        if block.shape != (size,) or not np.all((block >= 0) & (block < math.inf)):
            what = " ".join(key)
            raise ValueError(f"the law of {what} must draw finite seconds of at least 0, got {block!r} from {law!r}")
        yield from block.tolist()
        size = min(2 * size, 1024)
