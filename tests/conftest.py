"""Make Hypothesis try the same examples in every run, and make subprocesses print UTF-8 on every system."""

from __future__ import annotations

import os

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

settings.register_profile("book", derandomize=True, deadline=None, database=None)
settings.load_profile("book")

os.environ["PYTHONIOENCODING"] = "utf-8"


@pytest.fixture(scope="session", autouse=True)
def without_the_users_options() -> None:
    """Keep `PYTEST_ADDOPTS` from the tests that run pytest themselves and read what it prints."""
    os.environ.pop("PYTEST_ADDOPTS", None)


def pytest_collection_modifyitems() -> None:
    """Have Hypothesis create its random generator now, before the other conftest.py calls `gc.freeze`.

    Hypothesis warns unless `gc.get_referrers` finds the dictionary that holds the generator. That function skips frozen
    objects, and from Python 3.14 even a dictionary that holds only None gets frozen.
    """
    given(st.none())(lambda _: None)()
