"""The cover's first screen introduces the book, and shows a still picture until its game has loaded."""

import pytest
from playwright.sync_api import expect

pytestmark = pytest.mark.browser

BOXES = """() => [".cover-audience", ".board-place", ".cover-note"].map((selector) => {
  const { top, bottom } = document.querySelector(selector).getBoundingClientRect();
  return [top, bottom].map(Math.round);
})"""


@pytest.mark.parametrize(("width", "height"), [(1280, 800), (390, 844)])
@pytest.mark.parametrize("edition", ["", "/zh"])
def test_the_first_screen_has_the_way_in_and_a_picture_whose_place_the_game_takes(page, edition, width, height):
    held = []
    page.route("**/boards/cover-hasty.js", lambda route: held.append(route))
    page.set_viewport_size({"width": width, "height": height})
    with page.expect_request("**/boards/cover-hasty.js"):
        page.goto(f"{edition}/book/index.html", wait_until="domcontentloaded")
    contents = page.locator(".cover-actions [href='#what-is-in-it']")
    for part in (
        contents,
        page.locator(".cover-audience [href$='#cut-your-own-course']"),
        page.locator(".still-stage"),
    ):
        expect(part).to_be_visible()
        expect(part).to_be_in_viewport(ratio=1)
    boxes, title = page.evaluate(BOXES), page.locator(".still-title").inner_text()

    held[0].continue_()
    expect(page.locator(".db-title")).to_have_text(title)
    assert page.evaluate(BOXES) == boxes
    contents.click()
    expect(page.locator(".plan li").first).to_be_in_viewport()


def test_the_picture_needs_no_scripts(browser, origins):
    with browser.new_context(java_script_enabled=False) as context:
        page = context.new_page()
        page.goto(f"{origins['file']}/book/index.html")
        assert page.locator(".still-card b:visible").all_inner_texts() == ["Coordinator", "Alice’s bank", "Bob’s bank"]
        assert not page.locator(".cover pre").is_visible()
