"""The glossary sends a reader to a chapter that really uses the term."""

import re
from functools import cache

import pytest

from tests.repository import ROOT, read, source_of

GLOSSARY = (ROOT / "book" / "glossary.md").read_text(encoding="utf-8")
ENTRIES = re.findall(r"^(\S.*)\n\S.*\n  .*<(?:/chapters/)?([\w/]+)>`\)$", GLOSSARY, re.MULTILINE)


def words(text):
    """Return the text in lower case, with link targets, emphasis and hyphens removed."""
    return " ".join(re.sub(r"\]\([^)]*\)|[*\[-]", " ", text.lower()).split())


@cache
def prose_of(chapter):
    cells = read(ROOT / "chapters" / f"{chapter}.ipynb")["cells"]
    return words(" ".join(source_of(cell) for cell in cells if cell["cell_type"] == "markdown"))


def test_every_entry_points_to_a_chapter():
    assert len(ENTRIES) == len(re.findall(r"^  \S", GLOSSARY, re.MULTILINE))


@pytest.mark.parametrize(("term", "chapter"), ENTRIES)
@pytest.mark.style
def test_a_term_occurs_in_the_prose_of_the_chapter_that_it_points_to(term, chapter):
    is_used = re.search(rf"\b{re.escape(words(term))}", prose_of(chapter)) is not None
    assert is_used, f"{chapter} never says {term!r}. Use the term there, or update book/glossary.md."
