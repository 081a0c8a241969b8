"""The editor and the game are accessible with a screen reader and with the keyboard, in both themes."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.book.reader import DESK, PATIENCE_MILLISECONDS, PHONE, Reader, barriers

pytestmark = pytest.mark.browser


@pytest.mark.parametrize(
    "reader", [("http", "dark", PHONE), ("http", "light", DESK)], indirect=True, ids=["phone", "desk"]
)
def test_the_editor_and_the_game_have_no_serious_accessibility_violations(reader: Reader, book: Path) -> None:
    cell = reader.open("book/your_own.html").locator(".cell.tag_live").first
    cell.locator("textarea").focus()
    if (book / "_static/live/codemirror").exists():
        cell.locator(".cm-line").first.wait_for()
    cell.get_by_text("Share or save").click()
    cell.get_by_role("button", name="Try it").click()
    cell.locator("figure svg").wait_for(timeout=PATIENCE_MILLISECONDS)
    assert barriers(reader.page) == []
    cell.get_by_role("button", name="Play the network").click()
    cell.locator(".db-board").wait_for(timeout=PATIENCE_MILLISECONDS)
    assert barriers(reader.page) == []
