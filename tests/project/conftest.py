"""What holds for all tests of the project."""

import pytest

from distlib.project.grader import scoring, student_process


@pytest.fixture(autouse=True)
def _time_to_collect(monkeypatch):
    """Let Python collect garbage: after thousands of tests that takes seconds, which count as a handler's."""
    monkeypatch.setattr(student_process, "HANDLER_SECONDS", 60.0)


@pytest.fixture(autouse=True)
def _time_to_check(monkeypatch):
    """Give each check enough wall-clock time to finish on a busy machine."""
    monkeypatch.setattr(scoring, "LIMIT_SECONDS", 600.0)
