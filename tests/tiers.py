"""Divide the expensive tests between CI and a release.

A test's markers say which command runs it: `slow` is for `make test-all`, `browser` for `make browser-test`, `labs` for
`make labs`, and `release`, which overrides the others, for `make release-test`. An unmarked test is run by `make test`,
or by `make maintainer-test` if `FOR_MAINTAINERS` in make.py lists its folder.

This plugin adds markers according to the start of a test's ID, so a new case joins its family without being marked.
"""

from zlib import crc32

import pytest

from tests.chapters import CHAPTERS, experiments_path
from tests.repository import short

SUGGESTED_CHANGES = [short(path) for path in map(experiments_path, CHAPTERS) if path.exists()]
GAME = ("designer", "endings", "guarantees", "medals", "phone", "play", "second_round", "tableaux")

FAMILIES = {
    **{f"tests/book/test_{name}.py": 8 for name in GAME},
    "tests/book/test_every_page.py::test_the_layout_does_not_shift_while": 3,
    "tests/book/test_kernel.py": 3,
    "tests/controls/test_controls.py::test_a_check_fails": 10,
    **dict.fromkeys(SUGGESTED_CHANGES, 10),
    "tests/experiments/test_sweep.py::test_a_suggested_fault": 20,
    "tests/experiments/test_sweep.py::test_an_experiment_agrees": 120,
    "tests/experiments/test_bets.py": 40,
    "tests/promise/test_released_notebooks.py::test_a_released_notebook_runs": 6,
}
"""The expensive families. CI runs one case in so many, and those marked `always`. A release runs the others."""

COLLECTED = pytest.StashKey[list[pytest.Item]]()
"""The session's tests, including those that it deselects."""


def is_in_sample(name, one_in):
    """Choose by a checksum of the case's name, so that adding or removing other cases never changes the choice."""
    return crc32(name.encode()) % one_in == 0


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    config.stash[COLLECTED] = [*items]
    for item in items:
        one_in = next((size for start, size in FAMILIES.items() if item.nodeid.startswith(start)), None)
        if one_in and not is_in_sample(item.name, one_in) and not item.get_closest_marker("always"):
            item.add_marker("release")
        elif one_in and not item.get_closest_marker("browser"):
            item.add_marker("slow")
