"""Turn a chapter's exercises into test cases, so that expensive wrong answers can run with the release tests."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from types import ModuleType
from typing import Any

import pytest

from distlib.exercise import exercises_of


def exercise_cases(module: ModuleType, *, infinite: Collection[type]) -> list[Any]:
    """Return one case per exercise, plus a release case for each exercise with wrong answers listed in `infinite`.

    Those answers have an infinite state space, so the check explores them up to the state limit.
    """
    cases = []
    for exercise in exercises_of(module).values():
        cheap = tuple((answer, hint) for answer, hint in exercise.wrong if answer not in infinite)
        expensive = tuple((answer, hint) for answer, hint in exercise.wrong if answer in infinite)
        cases.append(pytest.param(replace(exercise, wrong=cheap), id=exercise.identifier))
        if expensive:
            name = f"{exercise.identifier}-infinite"
            cases.append(pytest.param(replace(exercise, wrong=expensive), id=name, marks=pytest.mark.slow))
    return cases
