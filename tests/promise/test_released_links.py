"""A link to a heading, a claim, a glossary term or an API entry of a release still leads to its place."""

import re

import pytest

from tests.book.conftest import book  # noqa: F401
from tests.promise.records import PROMISES, read


@pytest.mark.parametrize("edition", ["", "zh"])
@pytest.mark.parametrize("record", sorted(PROMISES.glob("pages/anchors*.json.gz")), ids=lambda path: path.name)
def test_every_released_anchor_is_still_on_its_page(book, record, edition):  # noqa: F811
    missing = []
    for page, anchors in read(record).items():
        html = (book / edition / f"{page}.html").read_text(encoding="utf-8")
        if "location.replace" not in html[:400]:  # An untranslated page redirects to the English one, anchor included.
            missing += [f"{page}#{anchor}" for anchor in {*anchors} - {*re.findall(r' id="([^"]*)"', html)}]
    assert missing == []
