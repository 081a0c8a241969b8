"""What holds for all tests of the project."""

import pytest

from distlib.project.grader import student_process


@pytest.fixture(autouse=True)
def _time_to_collect(monkeypatch):
    """Let Python collect garbage: after thousands of tests that takes seconds, which count as a handler's."""
    monkeypatch.setattr(student_process, "HANDLER_SECONDS", 60.0)
