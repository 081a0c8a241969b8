"""The checks that every built page must pass in a browser.

Loading a page takes longer than checking it, so each page is opened only twice: from a file on a light desktop, and
over HTTP on a dark phone. The tests of one page share those windows.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

import pytest
from playwright.sync_api import Browser

from tests.book.reader import DESK, OPEN, PAGES, PHONE, Reader, barriers, collisions, turn

pytestmark = pytest.mark.browser

LARGEST_SHIFT = 0.05  # half the usual threshold for a good cumulative layout shift
WATCH_SHIFTS = """
  window.shifted = 0;
  new PerformanceObserver(list => {
    for (const entry of list.getEntries()) if (!entry.hadRecentInput) window.shifted += entry.value;
  }).observe({type: "layout-shift", buffered: true});
"""
DIALS = "article .ds-dial input[type=range]"


class Visit(NamedTuple):
    desk: Reader
    phone: Reader
    shift: float


@pytest.fixture(scope="module", params=[*PAGES, "search"])
def visit(request: pytest.FixtureRequest, browser: Browser, origins: dict[str, str]) -> Iterator[Visit]:
    """Open a page in both windows, and note how far its layout shifted before any bet was revealed."""
    desk, phone = Reader(browser, origins["file"], "light", DESK), Reader(browser, origins["http"], "dark", PHONE)
    desk.page.add_init_script(WATCH_SHIFTS)
    desk.open(f"{request.param}.html", whole=False).wait_for_timeout(100)
    shift = desk.page.evaluate("window.shifted")
    desk.page.evaluate(OPEN)
    phone.open(f"{request.param}.html")
    yield Visit(desk, phone, shift)
    desk.context.close()
    phone.context.close()


def test_the_layout_does_not_shift_while_a_page_loads(visit):
    assert visit.shift <= LARGEST_SHIFT


def test_every_formula_is_drawn(visit):
    for page in (visit.desk.page, visit.phone.page):
        assert page.locator("mjx-container").count() == page.locator("article .math").count()
        # MathJax renders even invalid formulas, and reports the error only in these elements.
        assert page.locator("mjx-merror, [data-mjx-error]").all_inner_texts() == []


def test_a_page_has_no_serious_accessibility_violations_in_either_theme(visit):
    page = visit.desk.page
    assert barriers(page) == []
    page.emulate_media(color_scheme="dark")
    page.locator("html[data-theme=dark]").wait_for()
    assert barriers(page, "color-contrast") == []


def test_a_page_does_not_scroll_sideways_on_a_narrow_phone(visit):
    page = visit.phone.page
    page.locator("article details").evaluate_all("folds => folds.forEach(fold => { fold.open = true; })")
    page.wait_for_timeout(50)
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]


def test_every_dial_responds_to_the_keyboard(visit):
    on_the_desk = visit.desk.page.locator(DIALS).all()
    assert on_the_desk or "two_phase_commit" not in visit.desk.page.url, "the selector no longer finds the dials"
    for dial in [*on_the_desk, *visit.phone.page.locator(DIALS).all()[:1]]:
        assert turn(dial) == (True, True), "a dial moves, and the words or the drawing beside it do not"
        # The calculator makes no prediction for unsafe quorums, so its other dials would change nothing.
        if "quorums don't intersect" in dial.locator("xpath=ancestor::figure[1]").locator("output").inner_text():
            dial.press("ArrowLeft")


def test_a_page_makes_no_external_requests_and_logs_no_errors(visit):
    for reader in (visit.desk, visit.phone):
        assert reader.foreign == []
        assert reader.complaints == []


@pytest.mark.parametrize("reader", [("file", "light", {"width": 390, "height": 844})], indirect=True, ids=["phone"])
def test_no_labels_collide_in_the_chinese_figures_on_a_phone(reader, book):
    chapters = [name for name in PAGES if "<text" in (book / f"zh/{name}.html").read_text(encoding="utf-8")]
    assert len(chapters) > 20
    assert {name: found for name in chapters if (found := collisions(reader.open(f"zh/{name}.html")))} == {}
