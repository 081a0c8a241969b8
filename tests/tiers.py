"""Divide the expensive tests between CI and a release.

A test's markers say which command runs it: `slow` is for `make test-all`, `browser` for `make browser-test`, `labs` for
`make labs`, and `release`, which overrides the others, for `make release-test`. An unmarked test is run by `make test`,
or by `make maintainer-test` if `FOR_MAINTAINERS` in make.py lists its folder.

This plugin adds markers according to the start of a test's ID, so a new case joins its family without being marked.
It samples only among the cases of one test, and always keeps at least one. Only a marker in a test's own file can take
the whole test out of CI.
"""

from collections import defaultdict
from zlib import crc32

import pytest

from tests.chapters import CHAPTERS, experiments_path
from tests.repository import short

SUGGESTED_CHANGES = [short(path) for path in map(experiments_path, CHAPTERS) if path.exists()]
CONTROLS = "tests/controls/test_controls.py::test_a_check_fails"

FAMILIES = {
    CONTROLS: 10,
    **dict.fromkeys(SUGGESTED_CHANGES, 10),
    "tests/experiments/test_sweep.py::test_a_suggested_fault": 20,
    "tests/experiments/test_sweep.py::test_an_experiment_agrees": 120,
    "tests/experiments/test_bets.py": 40,
    "tests/promise/test_released_notebooks.py::test_a_released_notebook_runs": 6,
    "tests/tools/translation/test_running.py::test_no_cell": 16,
}
"""The expensive tests. CI runs one in so many of each test's cases, and a release runs the others."""

COLLECTED = pytest.StashKey[list[pytest.Item]]()
"""The session's tests, including those that it deselects."""


def is_in_sample(name, one_in):
    """Choose by a checksum of the case's name, so that adding or removing other cases never changes the choice."""
    return crc32(name.encode()) % one_in == 0


def group_of(item):
    """Return a key for the cases of which CI must run at least one: those of a test, or a chapter's controls."""
    test = item.nodeid.partition("[")[0]
    return test, item.callspec.params["chapter"] if test.startswith(CONTROLS) else None


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    config.stash[COLLECTED] = [*items]
    groups = defaultdict(list)
    for item in items:
        one_in = next((size for start, size in FAMILIES.items() if item.nodeid.startswith(start)), None)
        if one_in and not item.get_closest_marker("release"):
            groups[group_of(item), one_in].append(item)
    for (_, one_in), cases in groups.items():
        sample = [case for case in cases if is_in_sample(case.name, one_in)] or cases[:1]
        for case in cases:
            case.add_marker("slow" if case in sample else "release")
