"""The pages work from the keyboard, and axe-core finds no barriers in the editor or the game, in either theme."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.book.reader import PATIENCE_MILLISECONDS, PHONE, Reader, barriers, barriers_in_either_theme
from tests.book.reading import SHORT_CHAPTER

pytestmark = pytest.mark.browser


@pytest.mark.parametrize("reader", [("http", "light", PHONE)], indirect=True, ids=["phone"])
def test_the_editor_and_the_game_have_no_serious_accessibility_violations(reader: Reader, book: Path) -> None:
    cell = reader.open("book/your_own.html").locator(".cell.tag_live").first
    cell.locator("textarea").focus()
    if (book / "_static/live/codemirror").exists():
        cell.locator(".cm-line").first.wait_for()
    cell.get_by_text("Share or save").click()
    cell.get_by_role("button", name="Run", exact=True).click()
    cell.locator("figure svg").wait_for(timeout=PATIENCE_MILLISECONDS)
    assert barriers_in_either_theme(reader.page) == []
    cell.get_by_role("button", name="Play the network").click()
    cell.locator(".db-board").wait_for(timeout=PATIENCE_MILLISECONDS)
    assert barriers_in_either_theme(reader.page) == []


@pytest.mark.parametrize("fault", ["span { color: #ccc }", "p { background: #222 }", "p { opacity: .2 }"])
def test_the_contrast_check_finds_one_faint_word_among_many_that_are_otherwise_alike(page, fault):
    words = "<p><span>word</span></p>" * 20
    page.set_content(f"<article><div>{words}</div><section><p><span>faint</span></p></section></article>")
    assert barriers(page, "color-contrast") == []
    page.add_style_tag(content=f"section {fault}")
    assert barriers(page, "color-contrast") == ['color-contrast: <span data-sample="">faint</span>']


def test_the_contrast_check_remembers_only_styles_that_passed_and_finds_a_faint_word_of_code(page):
    words = '<span class="n">word</span> ' * 20
    code = f'<div class="highlight"><pre><span class="line">{words}<span class="k">faint</span></span></pre></div>'
    page.set_content(f"<article>{code}</article>")
    cleared = set()
    assert barriers(page, "color-contrast", cleared=cleared) == []
    assert cleared
    page.add_style_tag(content=".k { color: #ccc }")
    for _ in range(2):
        (fault,) = barriers(page, "color-contrast", cleared=cleared)
        assert "faint" in fault
    assert page.locator(".line > .n").count() == 20


@pytest.mark.parametrize("lines", [2, 20], ids=["short code", "long code"])
def test_tab_passes_through_an_editor_in_both_directions_until_the_reader_types(page, book, lines):
    page.route("**/worker.js*", lambda route: route.abort())  # The test doesn't need Python.
    page.goto(SHORT_CHAPTER)
    cell = page.locator(".cell.tag_live").first
    field, code = cell.locator("textarea"), "    pass\n" * lines
    field.fill(code)
    if lines == 20 and (book / "_static/live/codemirror").exists():
        cell.locator(".cm-focused").wait_for()

    def press_until(key, selector):
        for _ in range(6):
            page.keyboard.press(key)
            if page.evaluate("selector => document.activeElement.matches(selector)", selector):
                return
        pytest.fail(f"{key} never reaches {selector}")

    page.keyboard.press("Escape")
    press_until("Shift+Tab", ":not(.tag_live *)")
    press_until("Tab", ".live button")
    press_until("Shift+Tab", "textarea, .cm-content")
    assert field.input_value() == code
    for key in ("Control+End", "x", "Home", "Tab"):
        page.keyboard.press(key)
    assert field.input_value() == f"{code}    x"


def test_printed_output_and_formulas_that_fit_are_not_tab_stops(reader):
    page = reader.open("chapters/transactions/three_phase_commit.html")
    assert page.locator(".cell_input .copybtn").count() > page.locator(".stream .copybtn").count() == 0
    assert page.locator("mjx-container[tabindex='0']").count() == 0
    page.set_viewport_size({"width": 240, "height": 900})  # The chapter's formulas are meant to fit a phone.
    page.locator(".is-wide > mjx-container[tabindex='0']").first.wait_for()


def test_every_button_in_the_top_bar_shows_the_focus(reader):
    page = reader.open("book/how_to_read.html")
    page.keyboard.press("Tab")
    outlines = "all => all.map(one => { one.focus(); return getComputedStyle(one).outlineStyle; })"
    assert set(page.locator(".bd-header-article .btn:visible").evaluate_all(outlines)) == {"solid"}
