"""The question sheets: they depend on the seed alone, and the working in each answer gives the book's result."""

import math
import re
from statistics import NormalDist
from zlib import crc32

import pytest

from tests.repository import ROOT
from tools._teach.calculations import CALCULATIONS
from tools._teach.questions import SITUATIONS, questions
from tools._teach.reasoning import REASONING

FUNCTIONS = {"exp": math.exp, "sqrt": math.sqrt, "Φ": NormalDist().cdf}


@pytest.mark.parametrize("chapter", sorted({*CALCULATIONS, *SITUATIONS, *REASONING}))
def test_a_chapters_questions_change_with_the_seed_and_with_nothing_else(chapter):
    assert (ROOT / "chapters" / f"{chapter}.ipynb").exists()
    sheets = [[*questions(chapter, seed)] for seed in (1, 1, 2, 3)]
    assert sheets[0] == sheets[1]
    assert sheets[1:] != sheets[:-1]


@pytest.mark.parametrize("chapter", CALCULATIONS)
def test_the_working_in_an_answer_gives_the_number_that_the_chapters_model_computes(chapter):
    for seed in range(3):
        for _, answer in [*questions(chapter, seed)][: len(CALCULATIONS[chapter])]:
            number, working = re.search(r"\*\* \*\*([\d.,e-]+).*`(.*)`", answer).groups()
            by_hand = eval(working.replace("\N{MULTIPLICATION SIGN}", "*").replace("^", "**"), FUNCTIONS)
            assert float(number.replace(",", "")) == pytest.approx(by_hand, rel=0.0051)  # three significant digits


def test_a_seed_gives_the_released_questions_followed_by_the_reasoning_questions():
    sheets = {chapter: [*questions(chapter, 2027)] for chapter in sorted({*CALCULATIONS, *SITUATIONS})}
    released = [sheet[: len(sheet) - len(REASONING.get(chapter, ()))] for chapter, sheet in sheets.items()]
    assert crc32(str(released).encode()) == 2142670949  # recorded with release 0.7.0


def test_the_question_on_consistency_models_is_on_its_own_sheet_and_keeps_its_history():
    ((question, _),) = questions("consistency/consistency_models", 2027)
    assert crc32(question.partition(" ")[2].encode()) == 979198296  # from the gossip sheet of release 0.10.0
