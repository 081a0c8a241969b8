"""A move restyles only its own board and leaves the rest of the page alone.

When a descendant of a `:has()` anchor changes, Chromium may restyle the anchor's whole subtree. A single rule such as
`body:has(.cover) p` therefore makes every move several times slower, on every page that loads it.
"""

from __future__ import annotations

import json

import pytest

from tests.book.playing import board_of, press

pytestmark = pytest.mark.browser


def test_a_move_restyles_no_more_elements_than_its_puzzle_has(browser, reader):
    page = reader.open("book/puzzles.html", whole=False)
    board = board_of(page, "a bank times out")
    press(board, "deliver coordinator>p1 Prepare")
    browser.start_tracing(page=page, categories=["devtools.timeline"])
    press(board, "lose p1>coordinator", "undo")
    events = json.loads(browser.stop_tracing())["traceEvents"]
    restyled = max(event["args"].get("elementCount", 0) for event in events if event["name"] == "UpdateLayoutTree")
    assert 0 < restyled <= page.locator("#a-bank-times-out *").count()
