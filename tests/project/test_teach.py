"""The question sheets: they depend on the seed alone, and the working in each answer gives the book's result."""

import math
import re
from statistics import NormalDist
from zlib import crc32

import pytest

from tests.repository import ROOT
from tools import teach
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
    ((question, _),) = questions("consistency/consistency_models", 2027, edition=1)
    assert crc32(question.partition(" ")[2].encode()) == 979198296  # from the gossip sheet of release 0.10.0


def test_a_replaced_sheet_keeps_its_key_and_the_new_key_says_where(tmp_path, capsys):
    chapter = "consistency/consistency_models"
    teach._write_sheets(ROOT / f"chapters/{chapter}.ipynb", 2027, tmp_path)
    earlier = f"edition_1/answers/{chapter}.md"
    assert "o1, o2, o3, o4, o5, o6, o7" in (tmp_path / earlier).read_text("utf-8")
    assert "edition 2" in (tmp_path / f"questions/{chapter}.md").read_text("utf-8")
    assert earlier in (tmp_path / f"answers/{chapter}.md").read_text("utf-8")
    assert earlier in capsys.readouterr().out
    teach._write_sheets(ROOT / f"chapters/{chapter}.ipynb", 2028, tmp_path)  # the same sheet in both editions
    assert not (tmp_path / earlier).exists()


@pytest.mark.parametrize(("options", "seed"), [([], 1), (["--seed", "0"], 0)])
def test_without_a_seed_the_command_warns_that_its_exams_are_public(options, seed, monkeypatch, capsys):
    seeds = set()
    monkeypatch.setattr(teach, "pack", lambda *_: None)
    monkeypatch.setattr(teach, "_write_sheets", lambda notebook, seed, folder: seeds.add(seed))
    monkeypatch.setattr("sys.argv", ["teach", *options])
    teach.main()
    assert seeds == {seed}
    assert ("anyone can reproduce" in capsys.readouterr().err) == (not options)


def test_the_guides_notebook_test_passes_only_the_right_answer():
    section = (ROOT / "book/teaching.md").read_text("utf-8").partition("nbgrader or Otter\n")[2]
    solution, test, *_ = re.findall(r"(?s)```python\n(.*?)```", section)
    exec(solution + test, {})
    for answer, hint in [(2, "missed"), (..., "haven't given")]:
        with pytest.raises(AssertionError, match=hint):
            exec(test, {"read_quorum": answer})
