"""A game ends with a picture of what has happened, and shows a guarantee's harm only when that guarantee breaks."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.book.playing import bet, board_of, press, win_by_keyboard
from tools.bundle_pictures import _needed

PHONE = {"width": 390, "height": 844}
COUNT_TWICE = ("deliver a>b Marker", "deliver a>c Marker", "timer b", "deliver b>c Marker", "deliver b>c Money")
MISS_THE_PAYMENT = ("timer b", "deliver a>b Marker", "deliver a>c Marker")


def win_the_cover(page):
    page.set_viewport_size(PHONE)
    page.goto("/book/index.html")
    board = page.locator(".board-place")
    board.get_by_role("button", name="Next step").click()
    expect(page.locator("dialog:modal")).to_have_count(0)  # The game takes over the screen only at the player's turn.
    board.get_by_role("button", name="Your turn").press("Enter")
    expect(page.locator("dialog:modal .db-letter:focus")).to_have_count(1)
    assert "Broken in 9 steps" in win_by_keyboard(board)
    return board


@pytest.mark.browser
def test_a_win_on_a_phone_shows_the_characters_and_the_next_rounds_button_without_scrolling(page):
    board = win_the_cover(page)
    expect(board.locator(".db-layout")).to_be_in_viewport(ratio=0.99)
    expect(board.locator(".db-puppet").first).to_be_in_viewport()
    expect(board.locator(".db-card").first).not_to_be_in_viewport(ratio=0.1)
    assert "committed" in board.locator(".db-stage").aria_snapshot()
    assert board.locator("dialog").evaluate("dialog => dialog.scrollHeight - dialog.clientHeight") == 0
    invitation = board.get_by_role("button", name="Round 2")
    expect(invitation).to_be_focused()
    expect(invitation).to_be_in_viewport(ratio=1)


@pytest.mark.browser
def test_a_book_that_was_built_without_the_pictures_ends_with_the_headline_and_the_cards(page):
    page.route("**/pictures.css*", lambda route: route.fulfill(body="", content_type="text/css"))
    board = win_the_cover(page)
    expect(board.locator(".db-verdict")).to_be_visible()
    expect(board.locator(".db-card").first).to_be_in_viewport(ratio=1)


def test_every_picture_in_a_comic_strip_or_a_tableau_is_in_the_built_book(book):
    assert _needed() - {path.stem for path in (book / "_static/live/pictures").iterdir()} == set()


@pytest.mark.browser
def test_the_pony_appears_only_when_its_own_guarantee_breaks(page):
    page.goto("/book/puzzles.html")
    board = board_of(page, "money in flight")
    ann = board.get_by_role("group", name="Ann", exact=True)
    press(board, *COUNT_TWICE)
    expect(board.locator(".db-stake")).to_contain_text("Every dollar is counted")
    expect(ann).to_contain_text("Puppy")
    press(board, "reset", *MISS_THE_PAYMENT)
    expect(ann).to_contain_text("guppy")
    bet(board, rightly=False)
    press(board, *COUNT_TWICE)
    expect(ann).to_contain_text("Pony: $320")
    press(board, "declare")
    expect(ann).to_contain_text("Puppy")
