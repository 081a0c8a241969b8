"""Every teaching chapter has at least two exam-style questions, which are headed "On paper"."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from tests.repository import NOTEBOOKS, read, short, source_of

OTHER_PAGES = {"index", "project", "questions", "summary"}
TEACHING_CHAPTERS = [path for path in NOTEBOOKS if path.stem not in OTHER_PAGES and not path.stem.startswith("lab_")]


def paper_questions(notebook: dict[str, Any]) -> list[str]:
    """Return the numbers of the exercises that are headed "On paper"."""
    text = "\n".join(source_of(cell) for cell in notebook["cells"] if cell["cell_type"] == "markdown")
    return re.findall(r"^\*\*(\d+)\. On paper\b", text, re.MULTILINE)


@pytest.mark.parametrize("path", TEACHING_CHAPTERS, ids=short)
@pytest.mark.style
def test_a_teaching_chapter_has_at_least_two_paper_questions(path: Path) -> None:
    assert len(paper_questions(read(path))) >= 2, "Begin two exercises like this: **3. On paper.**"


def test_only_a_numbered_heading_in_the_text_counts_as_a_question() -> None:
    text = "On paper, it works.\n\n**1. A lease.** Why?\n\n**2. On paper.** How?\n\n**3. On paper: cuts.** Which?"
    cells = [{"cell_type": "markdown", "source": text}, {"cell_type": "code", "source": "**4. On paper.**"}]
    assert paper_questions({"cells": cells}) == ["2", "3"]
