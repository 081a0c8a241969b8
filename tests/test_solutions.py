"""The longer calculations in the printed solutions are right."""

import re

import numpy as np

from tests.repository import ROOT, read, source_of


def assert_printed(notebook, numbers):
    """Check that one paragraph or list item of a notebook has all these numbers, in this order."""
    text = "\n".join(source_of(cell) for cell in read(ROOT / notebook)["cells"] if cell["cell_type"] == "markdown")
    is_printed = re.search(".*".join(rf"\b{re.escape(number)}\b" for number in numbers), text) is not None
    assert is_printed, f"No solution in {notebook} gives {numbers}. Correct it, or this test if the question changed."


def test_the_loads_on_a_database_that_loses_one_of_ten_caches():
    requests, miss_ratio, capacity = 5000, 0.01, 2000
    from_the_others = 9 * requests * miss_ratio
    gutter_percentage = 100 * (1 - (capacity - from_the_others) / requests)
    numbers = [10 * requests * miss_ratio, requests + from_the_others, gutter_percentage]
    assert_printed("chapters/caching/fault_tolerance.ipynb", [f"{number:,.0f}" for number in numbers])


def test_the_throughput_of_a_round_that_waits_for_some_of_four_machines():
    seconds = 1 + np.cumsum([1 / still_working for still_working in (4, 3, 2, 1)])
    assert_printed("chapters/trends.ipynb", [f"{number:.2f}" for number in [*seconds, *np.arange(1, 5) / seconds]])
