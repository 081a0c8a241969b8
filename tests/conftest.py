"""Settings for the whole test run: repeatable Hypothesis examples without a deadline, and fewer garbage collections."""

from __future__ import annotations

import gc

from hypothesis import settings

settings.register_profile("book", derandomize=True, deadline=None, database=None)
settings.load_profile("book")

# Simulations and explorations allocate millions of objects that stay alive. At Python's default threshold, the
# collector spends about a tenth of the run scanning them, along with everything that pytest has imported.
gc.set_threshold(50_000)
