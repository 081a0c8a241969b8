"""A solved puzzle offers three medals."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from game import games
from tests.book.playing import board_of, open_puzzle, open_solved_puzzles, press

pytestmark = pytest.mark.browser


@pytest.fixture
def board(page):
    open_solved_puzzles(page)
    board = board_of(page, "a shop and its warehouse")
    press(board, "hunt")
    return board


def test_medals_are_hidden_until_the_puzzle_is_solved_but_can_be_earned_before(page):
    board = open_puzzle(page, "a-page-for-two")
    press(board, "deliver r1>cache", "lose cache>r1", "timer r1 patience", "timer r2 come", "deliver r2>cache")
    board.locator("[data-do=finale]").wait_for()
    assert not board.locator(".db-medal, .db-result, [data-do=hunt]").count()
    press(board, "finale", "hunt")
    expect(board.locator(".db-tried")).to_contain_text("Join the queue")


def test_a_medal_keeps_its_clue_hidden_until_the_player_asks_for_it(board):
    experiment = games.display("a shop and its warehouse").experiments[1]
    medal = board.get_by_role("button", name=experiment.title)
    expect(medal).not_to_contain_text(experiment.text)
    medal.press("Enter")
    expect(medal).to_contain_text(experiment.text)
    expect(medal).not_to_contain_text("Start over first")
    press(board, "deliver customer>shop", "next", "plug")  # the bike can't ship now
    expect(medal).to_contain_text("Start over first")


def test_a_medal_is_awarded_with_its_finding_and_kept_after_a_reload(board):
    press(board, "timer customer", "deliver customer>shop")
    expect(board.get_by_role("group", name="Shop", exact=True)).to_contain_text("No order yet")  # until it is saved
    press(board, "all", "deliver customer>shop")
    experiment = games.display("a shop and its warehouse").experiments[0]
    expect(board.locator(".db-result")).to_have_text(experiment.title)
    press(board, "reset")
    expect(board.locator(".db-result")).to_have_count(0)
    board.page.reload()
    board_of(board.page, "a shop and its warehouse")
    expect(board.get_by_role("button", name="Medal earned")).to_contain_text(experiment.finding)


def test_a_retry_adds_a_second_envelope_and_the_engineer_notices_the_third_medal(board):
    press(board, "timer customer")
    expect(board.locator(".db-count")).to_have_text("×2")
    press(board, "deliver customer", "next", "plug", "start shop", "deliver customer", "deliver shop>customer", "reset")
    press(board, "deliver customer", "all", "deliver shop>warehouse", "crash warehouse", "start warehouse")
    expect(board.locator(".db-tried")).to_have_count(3)
    expect(board.locator(".db-speech")).to_contain_text("All three medals!")
