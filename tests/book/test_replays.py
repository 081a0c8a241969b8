"""Test the chapters' replays in a real browser."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from game.replays import REPLAYS
from tests.book.reader import DESK, PAGES, SKIP_BETS, Reader

pytestmark = pytest.mark.browser

RAFT = "chapters/consistency/consensus"
SPILLS = """async place => {
  const slider = place.querySelector(".db-slider");
  const spills = [];
  for (let step = Number(slider.max); step >= 0; step--) {
    slider.value = step;
    slider.dispatchEvent(new Event("input"));
    await new Promise(requestAnimationFrame);
    const bottom = place.querySelector(".db-tools").getBoundingClientRect().bottom;
    if (bottom > place.getBoundingClientRect().bottom + 1) spills.push(step);
  }
  return spills;
}"""


def reader_of(browser, book):
    reader = Reader(browser, book.as_uri(), "light", DESK)
    reader.context.add_init_script(SKIP_BETS)
    return reader


def test_a_replay_loads_only_when_it_is_near_and_then_plays_without_python(browser, book):
    reader = reader_of(browser, book)
    page = reader.page
    page.emulate_media(reduced_motion="no-preference")
    page.goto(f"{book.as_uri()}/{RAFT}.html")
    place = page.locator("#the-raft-algorithm > ol + .replay .replay-place")
    expect(place).to_be_empty()
    height = place.bounding_box()["height"]
    place.scroll_into_view_if_needed()
    expect(place.locator(".db-pill", has_text="candidate")).to_be_visible(timeout=60_000)
    assert place.bounding_box()["height"] == height
    assert page.workers == []
    page.emulate_media(media="print")
    expect(place).to_be_hidden()
    assert reader.complaints == reader.foreign == []
    reader.context.close()


def test_with_reduced_motion_a_replay_waits_and_every_step_fits_its_place(browser, book):
    names = [name for name in REPLAYS if f"chapters/{name}" in PAGES]
    reader = reader_of(browser, book)
    page = reader.page
    spills = {}
    for chapter in names:
        page.goto(f"{book.as_uri()}/chapters/{chapter}.html")
        place = page.locator(".replay-place")
        place.scroll_into_view_if_needed()
        expect(place.locator(".db-toggle")).to_have_text("Play", timeout=60_000)
        for width in (390, 1280):
            page.set_viewport_size({"width": width, "height": 700})
            spills[chapter, width] = place.evaluate(SPILLS)
    assert spills
    assert {where: steps for where, steps in spills.items() if steps} == {}
    reader.context.close()
