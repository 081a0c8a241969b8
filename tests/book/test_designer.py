"""A reader who has broken a protocol designs its fix, and watches the engineer attack it."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from distlib.puzzles import PUZZLES
from game import games
from tests.book.playing import board_of, open_solved_puzzles, press, return_to_the_cover, ship, skip_to_the_blueprint
from tests.book.reader import barriers_in_either_theme
from tests.game.levels import designs

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}
OVERFLOW = "dialog => dialog.scrollHeight - dialog.clientHeight"


def covers_blueprint(page, address="/book/index.html"):
    board = return_to_the_cover(page, address)
    press(board, "round 2")
    return board


def puzzles_blueprint_on_a_phone(page, name):
    board = board_of(page, name)
    board.locator("[data-do=enter]").click()
    skip_to_the_blueprint(board)
    return board


def assert_every_question_fits(board, name):
    for place in range(len(games.blueprint(name).decisions)):
        for folded in board.locator(f"[data-do='decision {place}']").all():
            folded.press("Enter")
        assert board.locator("dialog").evaluate(OVERFLOW) == 0, (name, place)


def test_a_blueprint_can_be_failed_and_then_solved_by_keyboard_on_a_phones_screen(page):
    page.set_viewport_size(PHONE)
    open_solved_puzzles(page)
    for name in filter(games.blueprint, PUZZLES):
        board = puzzles_blueprint_on_a_phone(page, name)
        screen = board.locator("dialog")
        failing = max((each for each in designs(name) if each["verdict"] != "holds"), key=lambda each: len(each["why"]))
        holding = next(each for each in designs(name) if each["verdict"] == "holds")
        for design in (failing, holding):
            assert_every_question_fits(board, name)
            ship(board, design["keys"])
            board.locator("[data-do=leave]:focus").press("Enter")
            expect(board.locator(".db-verdict")).to_have_text(design["harm"])
            expect(board.locator(".db-said")).to_have_text(design["why"])
            assert screen.evaluate(OVERFLOW) == 0, name
            board.locator("[data-do=onward]:focus" if design is failing else "[data-do=back]").press("Enter")
        assert_every_question_fits(board, name)  # each option now comes with its fate
        board.get_by_role("button", name="Finish", exact=True).press("Enter")
        expect(board.locator(".db-takeaway")).to_contain_text(games.takeaway(name).text)
        assert screen.evaluate(OVERFLOW) == 0, name
        board.locator("[data-do=close]").click()
        screen.wait_for(state="hidden")


def test_the_covers_blueprint_works_from_a_file_and_leads_to_the_third_round(page, book):
    board = covers_blueprint(page, (book / "book/index.html").as_uri())
    ship(board, ("before", "abort"))
    board.get_by_role("button", name="Skip to the verdict").click()
    expect(board.locator(".db-headline")).to_have_text("Your design holds!")
    board.get_by_role("button", name="Round 3: make $40 appear").click()
    expect(board.locator(".db-title")).to_have_text("Make $40 appear")


def test_the_attack_plays_to_its_verdict_unattended(page):
    page.clock.install()
    board = covers_blueprint(page)
    ship(board, ("after", "ask"))
    expect(board.locator(".db-rule")).to_contain_text("ask Alice’s bank")
    for step in range(1, 7):
        page.clock.fast_forward("00:10")
        expect(board.locator(".db-position")).to_have_text(f"Step {step} of 6")
    page.clock.fast_forward("00:10")
    expect(board.locator(".db-verdict")).to_have_text("$40 vanished")


@pytest.mark.parametrize(("keys", "wrong"), [(("after", "abort"), 0), (("before", "commit"), 1)])
def test_after_a_failure_the_blueprint_keeps_the_choices_and_reopens_a_wrong_one(page, keys, wrong):
    board = covers_blueprint(page)
    ship(board, keys)
    board.get_by_role("button", name="Skip to the verdict").click()
    board.get_by_role("button", name="Revise your design").click()
    expect(board.locator(".db-query")).to_contain_text(games.blueprint("cover-hasty").decisions[wrong].question)
    expect(board.locator(f"[data-do='option {wrong} {keys[wrong]}']")).to_have_attribute("aria-pressed", "true")
    expect(board.locator(".db-folded")).to_contain_text("Change")
    expect(board.locator(".db-version")).to_contain_text("$40 vanished")


def test_the_blueprint_the_verdict_and_the_closing_screen_are_accessible(page):
    name = "a majority with a liar"
    page.set_viewport_size(PHONE)
    open_solved_puzzles(page)
    board = puzzles_blueprint_on_a_phone(page, name)
    assert not barriers_in_either_theme(page)
    ship(board, next(each for each in designs(name) if each["verdict"] == "holds")["keys"])
    board.get_by_role("button", name="Skip to the verdict").click()
    assert not barriers_in_either_theme(page)
    board.get_by_role("button", name="Finish", exact=True).click()
    assert not barriers_in_either_theme(page)


def test_a_blueprint_asks_one_question_at_a_time_and_cannot_be_shipped_until_all_are_answered(page):
    board = covers_blueprint(page)
    first, second = games.blueprint("cover-hasty").decisions
    expect(board.locator(".db-panel")).to_have_text([panel.text for panel in first.situation])
    expect(board.locator(".db-option")).to_have_count(len(first.options))
    board.locator("[data-do='option 0 before']").press("Enter")
    expect(board.locator(".db-panel")).to_have_text([panel.text for panel in second.situation])
    expect(board.locator("[data-do^='option 1']").first).to_be_focused()
    board.get_by_role("button", name="Save, then announce Change").press("Enter")
    expect(board.locator("[data-do='option 0 before'][aria-pressed=true]")).to_be_focused()
    board.locator("[data-do=ship]").press("Enter")
    expect(board.locator(".db-note")).to_have_text("Pick an answer to each question first.")


def test_only_after_a_win_does_the_blueprint_say_why_the_other_answers_fail(page):
    board = covers_blueprint(page)
    why = next(each["why"] for each in designs("cover-hasty") if each["keys"] == ("before", "commit"))
    rejected = board.locator("[data-do='option 1 commit']")
    board.locator("[data-do='decision 1']").click()
    expect(rejected).not_to_contain_text(why)
    ship(board, ("before", "abort"))
    board.get_by_role("button", name="Skip to the verdict").click()
    board.get_by_role("button", name="Why not the other answers?").click()
    board.get_by_role("button", name="If unsure, abort Compare").click()
    expect(rejected).to_contain_text(f"$40 vanished {why}")
    board.get_by_role("button", name="Round 3: make $40 appear").click()
    expect(board.locator(".db-title")).to_have_text("Make $40 appear")
