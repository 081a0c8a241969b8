"""The question sheets: they depend on the seed alone, and the working in each answer gives the book's result."""

import math
import re
from statistics import NormalDist
from zlib import crc32

import pytest

from book.course import course_of
from book.edition import Edition, find_page
from book.question_bank.calculations import CALCULATIONS
from book.question_bank.questions import SITUATIONS, kinds, questions
from book.question_bank.reasoning import REASONING
from book.question_bank.topics import TOPICS, sheets
from book.question_bank.traces import TRACES
from distlib import __version__
from tests.repository import ROOT
from tools import teach
from tools._teach import autograder

FUNCTIONS = {"exp": math.exp, "sqrt": math.sqrt, "Φ": NormalDist().cdf}
CHAPTERS = sorted({*CALCULATIONS, *SITUATIONS, *REASONING, *TRACES})
GUIDE = (ROOT / "book/teaching.md").read_text("utf-8")


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_a_chapters_questions_change_with_the_seed_and_with_nothing_else(chapter):
    assert (ROOT / "chapters" / f"{chapter}.ipynb").exists()
    sheets = [[*questions(chapter, seed)] for seed in (1, 1, 2, 3)]
    assert sheets[0] == sheets[1]
    assert sheets[1:] != sheets[:-1]


@pytest.mark.parametrize("chapter", CALCULATIONS)
def test_the_working_in_an_answer_gives_the_number_that_the_chapters_model_computes(chapter):
    for seed in range(3):
        for _, answer, _ in [*questions(chapter, seed)][: len(CALCULATIONS[chapter])]:
            number, working = re.search(r"\*\*([\d.,e-]+).*`(.*)`", answer).groups()
            by_hand = eval(working.replace("\N{MULTIPLICATION SIGN}", "*").replace("^", "**"), FUNCTIONS)
            assert float(number.replace(",", "")) == pytest.approx(by_hand, rel=0.0051)  # three significant digits


def test_a_seed_gives_the_numbers_and_the_answers_that_it_gave_in_the_last_release():
    added = {"consistency/limits_of_consensus", "consistency/mutual_exclusion", "transactions/snapshot_isolation"}
    asked = [question for chapter in CHAPTERS if chapter not in added for question in questions(chapter, 2027)]
    facts = [(re.findall(r"\d+", text), re.findall(r"\*\*(.*?)\*\*", answer)) for text, answer, _ in asked]
    assert crc32(str(facts).encode()) == 2716435950


def test_a_vector_has_an_entry_for_a_node_that_takes_no_part():
    text, answer, _ = next(questions("consistency/broadcast", 55))
    assert len({*re.findall("[ABC]", text.partition("sent:")[2].partition(".")[0])}) == 2
    assert [vector.count(",") for vector in re.findall(r"vector \((.*)\)", answer)] == [2] * 5


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_a_rule_or_a_method_earns_a_mark_only_if_the_question_asks_for_it(chapter):
    for text, _, scheme in questions(chapter, 7):
        for word in ("rule", "method"):
            assert (word in text) == any(word in part for part in scheme.parts)


@pytest.mark.parametrize("chapter", CALCULATIONS)
def test_a_scheme_allows_the_error_that_its_question_allows(chapter):
    for calculation in CALCULATIONS[chapter]:
        *_, result = calculation.scheme.parts
        assert ("within 5%" in calculation.question) == ("within 5%" in result)
        assert ("takes exactly" in calculation.question) == ("exactly" in result)


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_every_question_shows_marks_that_its_scheme_and_the_sheets_total_agree_with(chapter, tmp_path, monkeypatch):
    monkeypatch.setattr(teach, "question_sheet", lambda *_: "Ten servers")
    monkeypatch.setattr(teach, "answer_key", lambda *_: "Ten servers")
    topics = [topic for topic in TOPICS if topic.sheet == chapter]
    teach._write_sheets(find_page(f"chapters/{chapter}"), topics, 7, tmp_path)
    sheet, key = ((tmp_path / kind / f"{chapter}.md").read_text("utf-8") for kind in ("questions", "answers"))
    (total, *asked), (_, *answered) = (re.split(r"(?m)^\*\*\d\.\*\*", page) for page in (sheet, key))
    assert all(f"Version {__version__}." in page for page in (sheet, key))
    marks, minutes = zip(*(re.search(r"\[(\d+) marks, about (\d+) min", text).groups() for text in asked), strict=True)
    assert re.findall(r"\d+", total.partition("worth")[2]) == [str(sum(map(int, each))) for each in (marks, minutes)]
    for worth, answer in zip(marks, answered, strict=True):
        parts = re.findall(r"(?m)\| (\d+) \|$", answer.partition("| Marking scheme")[2])
        assert sum(map(int, parts)) == int(worth)


def test_the_whole_books_sheets_have_every_kind_of_question_in_its_place():
    homework = sheets(course_of(Edition()))
    assert {page: [(topic.sheet, topic.place) for topic in topics] for page, topics in homework.items()} == {
        f"chapters/{chapter}": [(chapter, place) for place in range(len(kinds(chapter)))] for chapter in CHAPTERS
    }


def test_the_weights_in_the_grading_table_add_up():
    assert sum(map(int, re.findall(r"\| (\d+)% \|", GUIDE))) == 100


def test_the_guide_names_the_python_that_gradescope_runs():
    assert f"the newest, which is {autograder.PYTHON}." in GUIDE


def test_the_guides_notebook_test_passes_only_the_right_answer():
    section = GUIDE.partition("nbgrader or Otter\n")[2]
    solution, test, *_ = re.findall(r"(?s)```python\n(.*?)```", section)
    exec(solution + test, {})
    for answer, hint in [(2, "missed"), (..., "haven't given")]:
        with pytest.raises(AssertionError, match=hint):
            exec(test, {"read_quorum": answer})
