"""An `Exercise` that a notebook defines judges its own sample answers correctly, as the package's exercises do."""

import re

import pytest

from tests.chapters import CHAPTERS
from tests.experiments.editing import cells_of, run_edited
from tests.repository import require_none

DEFINITION = re.compile(r"\bExercise\(")
# This runs at the end of the cell, while the notebook's classes can still find their module.
TRIAL = """
from distlib.exercise import Exercise
from tests.test_exercise import sample_faults

faults = {each.identifier: sample_faults(each) for each in [*globals().values()] if isinstance(each, Exercise)}
"""


def faults_in(sources):
    """Run each cell that defines an exercise, and return the misjudged samples by the exercise's identifier."""
    found = {}
    for number, source in enumerate(sources):
        if definitions := DEFINITION.findall(source):
            faults = run_edited([*sources[:number], f"{source}\n{TRIAL}"], number)["faults"]
            assert len(faults.keys() - found) >= len(definitions), (
                f"Give each exercise in code cell {number + 1} an identifier and a top-level variable of its own."
            )
            found |= faults
    return {identifier: faults for identifier, faults in found.items() if faults}


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_a_notebooks_exercises_judge_their_samples_correctly(chapter):
    sources, _ = cells_of(chapter)
    require_none(faults_in(sources).items(), "Correct the exercise's answer or hints, or its `right` and `wrong`")


def test_a_misjudged_sample_is_found_and_no_exercise_goes_untested():
    above = "from distlib.exercise import Exercise, number\nservers = 5"
    exercise = "Exercise('quorum', 'How many?', number(servers // 2 + 1, hint='Half.'), (3,), ((2, 'Half'),))"
    assert faults_in([above, f"quorum = {exercise}"]) == {}
    assert [*faults_in([above.replace("5", "7"), f"quorum = {exercise}"])] == ["quorum"]
    with pytest.raises(AssertionError, match="top-level variable"):
        faults_in([above, f"{exercise}.check(3)"])
