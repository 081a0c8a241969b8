"""The checks that every built page must pass in a browser.

Loading a page takes longer than most checks, so the tests of one page share a window: over HTTP, where its cells are
live, on a light desktop. They change its theme and its width in place.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest
from playwright.sync_api import Browser, Page

from tests.book.page_rules import TOKEN
from tests.book.reader import (
    DESK,
    ON_A_PHONE,
    OPEN,
    PAGES,
    PHONE,
    Reader,
    barriers_in_either_theme,
    collisions,
    turn,
)
from tests.repository import require_none

pytestmark = pytest.mark.browser

EVERY_PAGE = [*PAGES, "search", "genindex"]
LARGEST_SHIFT = 0.05  # half the usual threshold for a good cumulative layout shift
WATCH_SHIFTS = """
  window.shifted = 0;
  new PerformanceObserver(list => {
    for (const entry of list.getEntries()) if (!entry.hadRecentInput) window.shifted += entry.value;
  }).observe({type: "layout-shift", buffered: true});
"""
SETTLE = """async () => {
  await document.fonts.ready;
  for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
}"""
DIALS = "article .ds-dial input[type=range]:not(.calculator-in-notebook *)"
CHAPTER = "chapters/transactions/two_phase_commit"
LAID_OUT_ON_LOADING = ("book/index", "book/puzzles")
"""The pages whose boards choose between a desktop's layout and a phone's when they load."""
SCRIPT = re.compile(r'(?s)<script(?:[^>]* src="(?:\.\./)*([^"?]*)|([^>]*>.{20}))')
"""Identifies a script by its file, or by its first characters, because a figure's script goes on with its data."""
NOT_FOR_FIGURES = re.compile(
    r'<script [^>]*src="[^"]*_static/(mathjax|board|live|purify|kernel|replay)\b[^>]*></script>'
)


class Visit(NamedTuple):
    name: str
    reader: Reader
    shift: float


@pytest.fixture(scope="module", params=EVERY_PAGE)
def visit(request: pytest.FixtureRequest, browser: Browser, origins: dict[str, str]) -> Iterator[Visit]:
    """Open a page, and note how far its layout shifted before any bet was revealed."""
    reader = Reader(browser, origins["http"], "light", DESK)
    reader.page.add_init_script(WATCH_SHIFTS)
    reader.open(f"{request.param}.html", whole=False).evaluate(SETTLE)
    shift = reader.page.evaluate("window.shifted")
    reader.page.evaluate(OPEN)
    yield Visit(request.param, reader, shift)
    reader.context.close()


@pytest.fixture(scope="module")
def cleared() -> set[str]:
    """Return the styles of text whose contrast is sufficient on a page that has been checked."""
    return set()


def assert_every_formula_is_drawn(page: Page) -> None:
    assert page.locator("mjx-container").count() == page.locator("article .math").count(), page.url
    # MathJax renders even invalid formulas, and reports the error only in these elements.
    assert page.locator("mjx-merror, [data-mjx-error]").all_inner_texts() == [], f"Correct the LaTeX in {page.url}"


@pytest.mark.style
def test_the_layout_does_not_shift_while_a_page_loads(visit):
    assert visit.shift <= LARGEST_SHIFT, "Give each picture a width and a height, so that the page stays still."


def test_every_formula_is_drawn(visit):
    assert_every_formula_is_drawn(visit.reader.page)


def test_every_dial_responds_to_the_keyboard(visit):
    dials = visit.reader.page.locator(DIALS).all()
    assert dials or visit.name != CHAPTER, "the selector no longer finds the dials"
    for dial in dials:
        assert turn(dial) == (True, True), "a dial moves, and the words or the drawing beside it do not"


@pytest.mark.style
def test_a_page_has_no_accessibility_violations_in_either_theme(visit, cleared):
    require_none(barriers_in_either_theme(visit.reader.page, cleared), "Remove these barriers to accessibility")


@pytest.mark.style
def test_a_page_does_not_scroll_sideways_on_a_narrow_phone(visit):
    page = visit.reader.page
    page.set_viewport_size(PHONE)
    if visit.name in LAID_OUT_ON_LOADING:
        page.reload()
    page.locator("article details").evaluate_all("folds => folds.forEach(fold => { fold.open = true; })")
    page.evaluate(SETTLE)
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"], (
        "Narrow the widest table or formula to fit a phone."
    )


def test_a_page_makes_no_external_requests_and_logs_no_errors(visit, request):
    assert visit.reader.complaints == [], "Correct the output or the HTML that causes these errors."
    request.applymarker("style")
    assert visit.reader.foreign == [], f"Copy {visit.reader.foreign} into the book, to work offline."


@cache
def smallest_page_for_each_script(book: Path) -> set[str]:
    pages = {name: path.read_text(encoding="utf-8") for name in EVERY_PAGE if (path := book / f"{name}.html").exists()}
    largest_first = sorted(pages, key=lambda name: len(pages[name]), reverse=True)
    return {*{script: name for name in largest_first for script in SCRIPT.findall(pages[name])}.values()}


@pytest.mark.parametrize("name", EVERY_PAGE)
def test_a_page_works_from_a_file(book, name, cleared, request):
    if name not in smallest_page_for_each_script(book):
        pytest.skip("only scripts work differently from a file, and smaller pages have the same ones")
    reader = request.getfixturevalue("reader")
    page = reader.open(f"{name}.html")
    assert_every_formula_is_drawn(page)
    assert reader.complaints == [], "Correct the output or the HTML that causes these errors."
    request.applymarker("style")
    require_none(barriers_in_either_theme(page, cleared), "Remove these barriers to accessibility")
    assert reader.complaints == [], f"Correct the cause of {reader.complaints}."
    assert reader.foreign == [], f"Copy {reader.foreign} into the book, to work offline."


@ON_A_PHONE
def test_a_dial_responds_on_a_phone(reader):
    assert turn(reader.open(f"{CHAPTER}.html").locator(DIALS).first) == (True, True)


@pytest.mark.parametrize("name", PAGES)
@pytest.mark.chinese
def test_no_labels_collide_in_the_chinese_figures_on_a_phone(book, name, request):
    html = (book / f"zh/{name}.html").read_text(encoding="utf-8")
    if name != CHAPTER and "<text" not in html:
        pytest.skip("this page has no labelled figures")
    # Formulas, editors and highlighted code take most of the time that a page needs to load, and move no label.
    lighter = TOKEN.sub(r"\1", NOT_FOR_FIGURES.sub("", html))
    reader = request.getfixturevalue("reader")
    reader.page.set_viewport_size({"width": 390, "height": 844})
    reader.page.route("**/*.html", lambda route: route.fulfill(body=lighter, content_type="text/html; charset=utf-8"))
    assert not collisions(reader.open(f"zh/{name}.html"))
