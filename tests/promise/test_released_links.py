"""A link to a heading, a claim or a glossary term of a release still leads to its place."""

import re

import pytest

from book.anchors import destination, read_table
from tests.book.conftest import book  # noqa: F401
from tests.promise.records import ANCHORS, read


@pytest.mark.parametrize("edition", ["", "zh"])
def test_every_released_anchor_is_still_on_its_page(book, edition):  # noqa: F811
    missing = []
    for page, anchors in read(ANCHORS).items():
        html = (book / edition / f"{page}.html").read_text(encoding="utf-8")
        if "location.replace" not in html[:400]:  # An untranslated page redirects to the English one, anchor included.
            missing += [f"{page}#{anchor}" for anchor in {*anchors} - {*re.findall(r' id="([^"]*)"', html)}]
    assert missing == [], "give each of these anchors a successor (see book/anchors.py)"


@pytest.mark.parametrize("edition", ["", "zh"])
def test_an_anchor_that_moved_to_another_page_leads_to_a_place_on_that_page(book, edition):  # noqa: F811
    table = read_table()
    moved = [(page, old) for page, anchors in table.items() for old, target in anchors.items() if "#" in target]
    assert moved
    for page, anchor in (destination(table, *place) for place in moved):
        html = (book / edition / f"{page}.html").read_text(encoding="utf-8")
        assert re.search(f'(?<!"has-moved") id="{anchor}"', html), f"{page}#{anchor}"
