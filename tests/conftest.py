"""Make Hypothesis try the same examples in every run, without a deadline."""

from __future__ import annotations

from hypothesis import settings

settings.register_profile("book", derandomize=True, deadline=None, database=None)
settings.load_profile("book")
