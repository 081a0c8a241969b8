"""A variant of a chapter runs every cell that could behave differently, with what that cell needs, and no others."""

import pytest

from tests.reruns import cells_to_run

CHAPTER = ["a = 1", "b = 2\nc = a", "what_went_wrong = {}", "print(b)", "print(a)"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("place", "new", "places"),
    [
        (0, "a = 1  # one", []),
        (0, "a = 3", [0, 1, 2, 4]),
        (3, "print(-b)", [0, 1, 2, 3]),
        (1, "%time b = 2", [1, 2, 3]),
    ],
    ids=["a comment", "what depends on a change", "what a change needs", "a magic command"],
)
def test_only_the_cells_that_can_behave_differently_are_run(place, new, places):
    assert cells_to_run([*CHAPTER[:place], new, *CHAPTER[place + 1 :]], CHAPTER) == places
