"""A reader plays a figure of falling runs in a browser."""

import pytest

from tests.book.reader import PATIENCE_MILLISECONDS
from tests.figures.test_watch import watch

pytestmark = pytest.mark.browser


@pytest.fixture
def page(browser, tmp_path):
    page = browser.new_page()
    page.clock.install()
    page.goto(watch().save(tmp_path / "watch.html").as_uri())
    yield page
    page.context.close()


def state(page):
    return page.locator(".ds-landed > circle").count(), page.locator(".ds-tally text").text_content()


def test_the_keyboard_steps_through_the_runs_and_plays_them_to_the_verdict(page):
    assert state(page) == (0, "?")
    for _ in range(3):
        page.get_by_role("button", name="Add one").press("Enter")
    assert state(page) == (3, "1/3 = 33.3%")
    assert page.locator(".is-failed p > :visible").all_inner_texts() == ["Day 3", "2 <down>"]
    page.locator(".ds-stage > .ds-scroll").press("ArrowLeft")
    assert page.locator(".ds-scene").text_content() == "xx"
    assert not page.locator(".ds-verdict").is_visible()
    page.get_by_role("button", name="Continue").press("Space")
    page.clock.fast_forward(11_000)
    assert state(page) == (40, "8/40 = 20.0%")
    assert page.locator(".ds-verdict").inner_text().startswith("✓")


def test_a_slider_starts_the_runs_again_and_printing_finishes_them(page):
    page.clock.pause_at("2100-01-01")
    page.get_by_role("button", name="Run the simulation").press("Enter")
    page.get_by_role("button", name="Skip to the end").press("Enter")
    page.keyboard.press("Enter")  # The second half of a double click leaves the picture alone.
    assert state(page) == (40, "8/40 = 20.0%")
    page.get_by_role("slider").press("ArrowLeft")
    assert page.locator("figure").get_attribute("data-state") == "playing"
    page.emulate_media(media="print")
    page.locator("[data-state=finished]").wait_for()
    assert state(page) == (40, "0/40 = 0.0%")
    assert not page.locator(".ds-buttons").is_visible()


def test_reduced_motion_shows_the_finished_picture_whose_dots_can_be_pointed_at(page):
    page.emulate_media(reduced_motion="reduce")
    page.reload()
    assert state(page) == (40, "8/40 = 20.0%")
    page.locator(".ds-landed > circle").nth(7).hover(force=True)
    assert page.locator(".ds-card p > :visible").all_inner_texts() == ["Day 8", "3 <down>"]
    for name in ("Replay", "Add one"):
        page.get_by_role("button", name=name).click()
    assert state(page) == (1, "0/1 = 0.0%")


def test_on_a_phone_the_books_figures_fit_the_screen_and_offer_no_keys(browser, origins):
    with browser.new_context(viewport={"width": 390, "height": 844}, has_touch=True, is_mobile=True) as phone:
        page = phone.new_page()
        page.goto(f"{origins['http']}/chapters/planning.html", timeout=PATIENCE_MILLISECONDS)
        figures = page.locator(".ds-watch")
        figures.evaluate_all("figures => figures.forEach(book.reveal)")
        room = 844 - page.locator(".bd-header-article").bounding_box()["height"]
        assert max(figures.evaluate_all("figures => figures.map(({ offsetHeight }) => offsetHeight)")) <= room
        figures.first.get_by_role("button", name="Add one").tap()
        assert figures.first.locator(".ds-hint").inner_text() == "Tap any dot to see its run."
