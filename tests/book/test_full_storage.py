"""A reader is told when an edit can't be stored."""

import pytest
from playwright.sync_api import expect

pytestmark = pytest.mark.browser

FILL_STORAGE = """() => {
  for (let size = 2 ** 23; size >= 1; size /= 2) {
    try { localStorage.setItem(`filler ${size}`, "x".repeat(size)); } catch {}
  }
}"""


def test_a_warning_stays_until_an_edit_is_stored(page):
    page.goto("/book/your_own.html")
    cell = page.locator(".cell.tag_live", has_text="for repair in")
    page.evaluate(FILL_STORAGE)
    cell.locator("textarea").press_sequentially("# mine")
    expect(cell.get_by_role("alert")).to_contain_text("wasn't saved")
    page.evaluate("localStorage.clear()")
    cell.locator("textarea").press("!")
    expect(cell.get_by_role("alert")).to_have_count(0)
