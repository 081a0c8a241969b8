"""Turn a chapter's exercises into test cases, so that expensive wrong answers can run with the slow tests."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from types import ModuleType
from typing import Any

import pytest

from distlib.exercise import exercises_of


def exercise_cases(module: ModuleType, *, slow: Collection[type]) -> list[Any]:
    """Return one case per exercise, plus a slow case for each exercise that has wrong answers listed in `slow`.

    A wrong answer is expensive when its state space is infinite, because the check explores it up to the state limit.
    """
    cases = []
    for exercise in exercises_of(module).values():
        cheap = tuple((answer, hint) for answer, hint in exercise.wrong if answer not in slow)
        expensive = tuple((answer, hint) for answer, hint in exercise.wrong if answer in slow)
        cases.append(pytest.param(replace(exercise, wrong=cheap), id=exercise.identifier))
        if expensive:
            name = f"{exercise.identifier}-infinite"
            cases.append(pytest.param(replace(exercise, wrong=expensive), id=name, marks=pytest.mark.slow))
    return cases
