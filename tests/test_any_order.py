"""A chapter names the chapters that it mentions, because another edition may omit them or change their order."""

import re

import pytest

from book.edition import all_pages
from tests.repository import ROOT
from tools.translate import path_of
from tools.translation.catalogue import read

PAGES = [page for page in all_pages(ROOT) if page.is_chapter]
BY_POSITION = re.compile(
    r"\b(next|previous|last|later|earlier|following|preceding) (two |three |few )?(chapters?|labs?)\b"
    r"|\b(next|previous) part\b|\bchapter (and|shares with) the (next|previous) one\b"
    r"|[上下前后]一章|[上下]一部分|[前后]面(有一|几|各)章",
    re.IGNORECASE,
)
UNNAMED_LAB = re.compile(r"\bthe lab\b", re.IGNORECASE)


@pytest.mark.style
@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name.removeprefix("chapters/"))
def test_a_chapter_refers_to_others_by_their_titles(page):
    translations = [entry.translation for entry in read(path_of(page.file))]
    text = "\n".join([page.prose, page.facts.get("bet", ""), *translations])
    found = BY_POSITION.search(text) or (not page.is_lab and UNNAMED_LAB.search(text))
    assert not found, f"“{found[0]}” may be false in another edition. Link to that chapter by its title."
