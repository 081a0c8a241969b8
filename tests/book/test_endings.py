"""A game ends with a picture of what has happened, and shows a guarantee's harm only when that guarantee breaks."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.book.playing import bet, board_of, press, win_by_keyboard
from tools.bundle_pictures import _needed

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}
COUNT_TWICE = ("deliver a>b Marker", "deliver a>c Marker", "timer b", "deliver b>c Marker", "deliver b>c Money")
MISS_THE_PAYMENT = ("timer b", "deliver a>b Marker", "deliver a>c Marker")


def win_the_cover(page):
    page.set_viewport_size(PHONE)
    page.goto("/book/index.html")
    board = page.locator(".board-place")
    board.locator("[data-do=leave]").click()
    win_by_keyboard(board)
    return board


def test_a_win_gives_the_characters_the_whole_stage_without_making_a_phone_scroll(page):
    board = win_the_cover(page)
    parts = (".db-verdict", ".db-puppet", ".db-reaction")
    headline, character, remark = (board.locator(part).first.bounding_box() for part in parts)
    assert headline["y"] + headline["height"] < character["y"] < remark["y"] - character["height"]
    expect(board.locator(".db-card").first).not_to_be_in_viewport(ratio=0.1)
    assert "committed" in board.locator(".db-stage").aria_snapshot()
    assert board.locator("dialog").evaluate("dialog => dialog.scrollHeight - dialog.clientHeight") == 0


def test_a_book_that_was_built_without_the_pictures_ends_with_the_headline_and_the_cards(page):
    page.route("**/pictures.css*", lambda route: route.fulfill(body="", content_type="text/css"))
    board = win_the_cover(page)
    expect(board.locator(".db-verdict")).to_be_visible()
    expect(board.locator(".db-card").first).to_be_in_viewport(ratio=1)


def test_every_picture_in_a_comic_strip_or_a_tableau_is_in_the_built_book(book):
    assert _needed() - {path.stem for path in (book / "_static/live/pictures").iterdir()} == set()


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


def test_on_a_phone_the_button_for_the_next_round_follows_the_explanation(page):
    board = win_the_cover(page)
    invitation, why = board.get_by_role("button", name="Round 2"), board.locator(".db-note .db-said").bounding_box()
    expect(invitation).to_be_focused()
    expect(invitation).to_be_in_viewport(ratio=1)
    assert invitation.bounding_box()["y"] >= why["y"] + why["height"]
