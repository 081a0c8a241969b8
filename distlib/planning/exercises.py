"""Exercises for the chapter on planning a deployment."""

from __future__ import annotations

from distlib.exercise import Exercise, number
from distlib.planning.availability import HOURS_PER_YEAR

_MINUTES_PER_YEAR = 60 * HOURS_PER_YEAR
_FIVE_NINES_SECONDS = 1e-5 * 60 * _MINUTES_PER_YEAR


def _minutes_without_two_of_three(down: float) -> float:
    return (3 * down**2 * (1 - down) + down**3) * _MINUTES_PER_YEAR


cheap_machines = Exercise(
    "cheap_machines",
    "For how many minutes a year do three replicas in three zones have no majority?",
    number(
        _minutes_without_two_of_three(1 - 0.99 * 0.999),
        relative_tolerance=0.02,
        mistakes={
            _minutes_without_two_of_three(
                0.01
            ): "That counts only node failures. A replica is also down when its zone is.",
            (1 - 0.99 * 0.999) ** 2 * _MINUTES_PER_YEAR: "That is the downtime of one pair. How many pairs are there?",
        },
        hint="First find the probability that one replica is down, and then that at least two of the three are.",
    ),
    right=(189, 190.6),
    wrong=((157, "only node failures"), (63.5, "How many pairs"), (2, "at least two")),
    explanation="Each replica is down 1.1% of the time, so at least two are down for 189 minutes a year.",
)

failover_budget = Exercise(
    "failover_budget",
    "How many seconds may a failover take if the service is to achieve five nines?",
    number(
        (_FIVE_NINES_SECONDS - 75) / 12,
        relative_tolerance=0.02,
        mistakes={
            _FIVE_NINES_SECONDS / 12: "The time without a quorum has already used up part of the budget.",
            _FIVE_NINES_SECONDS - 75: "That is the budget for a whole year. How many failovers have to share it?",
        },
        hint="Five nines allows the service to be down for 0.001% of a year. How many seconds is that?",
    ),
    right=(20, 20.05),
    wrong=((26.3, "part of the budget"), (240, "whole year"), (5, "0.001%")),
    explanation="Five nines allows 316 seconds a year, which leaves 241 for the 12 failovers, or 20 seconds each.",
)
