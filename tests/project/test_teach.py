"""The question sheets: they depend on the seed alone, and the working in each answer gives the book's result."""

import math
import re
from statistics import NormalDist

import pytest

from tests.repository import ROOT
from tools._exam_calculations import CALCULATIONS
from tools._exam_questions import SITUATIONS, questions

FUNCTIONS = {"exp": math.exp, "sqrt": math.sqrt, "Φ": NormalDist().cdf}


@pytest.mark.parametrize("chapter", [*CALCULATIONS, *SITUATIONS])
def test_a_chapters_questions_change_with_the_seed_and_with_nothing_else(chapter):
    assert (ROOT / "chapters" / f"{chapter}.ipynb").exists()
    sheets = [[*questions(chapter, seed)] for seed in (1, 1, 2, 3)]
    assert sheets[0] == sheets[1]
    assert sheets[1:] != sheets[:-1]


@pytest.mark.parametrize("chapter", CALCULATIONS)
def test_the_working_in_an_answer_gives_the_number_that_the_chapters_model_computes(chapter):
    for seed in range(3):
        for _, answer in questions(chapter, seed):
            number, working = re.search(r"\*\* \*\*([\d.,e-]+).*`(.*)`", answer).groups()
            by_hand = eval(working.replace("\N{MULTIPLICATION SIGN}", "*").replace("^", "**"), FUNCTIONS)
            assert float(number.replace(",", "")) == pytest.approx(by_hand, rel=0.0051)  # three significant digits
