"""A game ends with a picture of what has happened, and shows a guarantee's harm only when that guarantee breaks."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from distlib.browser._board.displays.cartoons import CARTOONS, props
from distlib.browser._board.tableaux.pieces import PICTURES
from tests.book.playing import bet, board_of, press, win_by_keyboard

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


def test_a_win_shows_a_large_cartoon_without_making_a_phone_scroll(page):
    board = win_the_cover(page)
    money = board.locator(".db-prop").nth(1)
    expect(money).to_have_css("background-image", re.compile("pictures/money-with-wings.svg"))
    assert money.bounding_box()["height"] > board.locator(".db-speaker .db-face").bounding_box()["height"]
    assert board.locator("dialog").evaluate("dialog => dialog.scrollHeight - dialog.clientHeight") == 0


def test_a_cartoon_does_not_start_again_after_it_has_been_squeezed_for_a_moment(page):
    board = win_the_cover(page)
    page.emulate_media(reduced_motion="no-preference")
    finish_and_squeeze = """(cartoon) => {
      const animations = () => cartoon.getAnimations({ subtree: true });
      const count = animations().map((animation) => animation.finish()).length;
      for (const height of ["10px", ""]) {
        cartoon.style.maxHeight = height;
        cartoon.getBoundingClientRect();
      }
      return [count > 0, animations().length];
    }"""
    board.locator(".db-cartoon").evaluate("cartoon => cartoon.replaceWith(cartoon.cloneNode(true))")
    assert board.locator(".db-cartoon").evaluate(finish_and_squeeze) == [True, 0]


def test_a_book_that_was_built_without_the_pictures_shows_the_headline_but_no_cartoon(page):
    page.route("**/pictures.css*", lambda route: route.fulfill(body="", content_type="text/css"))
    board = win_the_cover(page)
    expect(board.locator(".db-verdict")).to_be_visible()
    assert board.locator(".db-prop").count() == 3
    assert board.locator(".db-prop:visible").count() == 0


def test_every_picture_in_a_cartoon_or_a_tableau_is_in_the_built_book(book):
    needed = {prop.get("picture") for headline in CARTOONS for prop in props(headline)} | PICTURES
    assert needed - {None, "snapshot"} - {path.stem for path in (book / "_static/live/pictures").iterdir()} == set()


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
