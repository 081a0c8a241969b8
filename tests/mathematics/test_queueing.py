"""Erlang's C: an exact value, a limit, and errors. The chapter on scheduling holds it to a simulation."""

from fractions import Fraction
from math import factorial

import pytest

from distlib.mathematics.queueing import queueing_probability


def test_of_twenty_workers_all_are_busy_as_often_as_the_sum_says() -> None:
    terms = [Fraction(17**count, factorial(count)) for count in range(20)]
    all_busy = Fraction(17**20, factorial(20)) * Fraction(20, 3)
    assert queueing_probability(20, 17) == pytest.approx(float(all_busy / (sum(terms) + all_busy)), rel=1e-12)


@pytest.mark.parametrize("share", [0.0, 0.1, 0.5, 0.9])
def test_one_worker_is_busy_for_its_share_of_the_time(share: float) -> None:
    assert queueing_probability(1, share) == pytest.approx(share, rel=1e-12)


@pytest.mark.parametrize(
    ("workers", "load", "message"),
    [
        (2, 2, r"`offered_load` must be in \[0, 2\), got 2"),
        (0, 0, r"`worker_count` must be a whole number in \[1, 1,000,000,000,000\], got 0"),
        (1.5, 1, r"`worker_count` must be a whole number in \[1, 1,000,000,000,000\], got 1.5"),
    ],
)
def test_what_is_out_of_range_is_named(workers: int, load: float, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        queueing_probability(workers, load)
