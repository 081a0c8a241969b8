"""How much faster a job gets with more machines, and where that ends."""

from __future__ import annotations

import math

from distlib.mathematics._bounds import ABOVE_ZERO, FINITE, Elementwise
from distlib.mathematics.domain import domain, require


@domain(machines=Elementwise((ABOVE_ZERO, math.inf)), serial=(0, 1), talk=(0, 1))
def speed_up(machines: float, serial: float, talk: float = 0.0) -> float:
    """Return how many times faster than one machine several are.

    Of the time that one machine needs, the share `serial` stays as it is, and the rest is divided by their number. Each
    machine costs every other one the share `talk`. Without it this is Amdahl's law (*Validity of the single processor
    approach to achieving large scale computing capabilities*, 1967), with it the universal scalability law of Gunther
    (*Guerrilla Capacity Planning*, 2007). Both shares are in [0, 1], and `machines`
    is a positive number, or an array of such.

    >>> round(speed_up(64, serial=0.05), 2)
    15.42
    """
    if talk == 0:  # the formula would multiply infinity by 0
        require("machines", machines, Elementwise((ABOVE_ZERO, FINITE)))
    return 1 / (serial + (1 - serial) / machines + talk * (machines - 1))
