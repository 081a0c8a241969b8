"""After a puzzle's first round, a reader breaks two changes to its protocol."""

from __future__ import annotations

from copy import copy

import pytest
from playwright.sync_api import expect

from distlib import explore
from game import games
from tests.book.playing import (
    board_of,
    open_puzzle,
    open_solved_puzzles,
    press,
    win_by_keyboard,
    win_in,
)

pytestmark = pytest.mark.browser

LIAR = "a majority with a liar"


def shortest_attack(name, change):
    found = explore(**{**games.arguments(name), **change.arguments}, stop_at_violation=True)
    return min(trace[-1].time_seconds for trace in (*found.violations.values(), *found.stuck.values()))


def test_a_change_can_be_played_by_keyboard_in_as_few_steps_as_the_model_checker_needs(page):
    open_solved_puzzles(page)
    for name in filter(games.changes, games.NAMES):
        board = board_of(page, name)
        board.locator("[data-do='round 2']").press("Enter")
        for change in games.changes(name):
            expect(board.locator(".db-story")).to_have_text(change.rule)
            win_in(board, shortest_attack(name, change))
            expect(board.locator(".db-note")).to_contain_text(change.why)
            expect(board.locator(".db-speech")).to_contain_text(change.last_word)
            board.locator("[data-do=onward]:focus").press("Enter")
        expect(board.locator(".db-designer")).to_contain_text(games.blueprint(name).goal)


def replay_two_votes(board):
    press(board, "deliver a>b", "deliver c>b", "send liar>b", "deliver liar>b")
    for voter in "ac":
        press(board, "resend")
        board.locator(f"[data-do^='option {voter}>b']").click()
        press(board, f"deliver {voter}>b")


def test_a_win_in_a_later_round_neither_solves_the_first_nor_disturbs_it(page):
    board = open_puzzle(page, LIAR)
    verdict = win_by_keyboard(board)  # with hints, which doesn't count as solving it
    press(board, "round 2")
    board.get_by_role("button", name="Skip round").click()
    replay_two_votes(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    assert not page.locator(".solved").count()
    press(board, "onward")
    board.get_by_role("button", name="Round 1").click()
    expect(board.locator(".db-facts")).to_contain_text(verdict)


def test_a_hotfix_earns_a_star_only_if_it_is_broken_unaided_and_that_star_is_kept_for_a_later_visit(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    press(board, "round 2")
    board.locator(".db-later").wait_for()
    win_by_keyboard(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    press(board, "onward")
    replay_two_votes(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 2 of 3")
    page.goto("about:blank")
    page.goto("/book/puzzles.html")
    expect(page.locator("#a-majority-with-a-liar > h2")).to_have_attribute("data-stars", "★★☆")
    press(board_of(page, LIAR), "round 2")
    board.get_by_role("button", name="Skip round").click()  # the next round is left out too, as it has its star
    expect(board.locator(".db-designer")).to_be_visible()


def test_the_engineer_boasts_and_complains(page):
    name = "a bank times out"
    board = open_puzzle(page, name)
    speech, face = board.locator(".db-speech"), board.locator(".db-opponent .db-face")
    press(board, "deliver coordinator>p1 Prepare")
    expect(speech).to_contain_text(games.board(name).display.boast)
    expect(face).to_have_attribute("data-mood", "smug")
    press(board, "lose p1>coordinator")
    expect(speech).to_contain_text("a perfectly good message")
    expect(face).to_have_attribute("data-mood", "suspicious")


def test_the_engineer_does_not_blame_the_player_for_a_prelude(page):
    name = "a bank times out"
    game = games.board(name)
    game.display = copy(game.display)
    game.display.prelude = (*game.display.prelude, "crash p1")
    with_a_crash = f"\nbook.levels['a-bank-times-out'].prelude = '{game.level()['prelude']}';"
    page.route("**/boards/a-bank-times-out.js", lambda route: route.fulfill(body=route.fetch().text() + with_a_crash))
    board = open_puzzle(page, name)
    expect(board.locator("[aria-busy=false] .db-speech")).to_contain_text(game.display.boast)
    expect(board.locator("[data-do='start p1']")).to_be_visible()


def test_a_round_that_fails_to_load_says_so_and_can_be_tried_again(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    page.route("**/boards/*-1.js", lambda route: route.abort())
    press(board, "round 2")
    expect(board.locator(".db-said")).to_contain_text("couldn’t be loaded")
    page.unroute("**/boards/*-1.js")
    board.get_by_role("button", name="Try again").click()
    expect(board.locator(".db-title")).to_contain_text("Round 2")


def test_a_run_that_a_duplicate_can_still_win_is_not_called_over(page):
    open_solved_puzzles(page)
    board = board_of(page, "a deaf bank")
    press(board, "round 2")
    expect(board.locator(".db-title")).to_contain_text("Round 2")
    press(board, "deliver coordinator>p1 Prepare", "deliver p1>coordinator")
    press(board, "deliver coordinator>p1 Decision")
    expect(board.locator(".db-note")).to_contain_text("you can still duplicate an earlier message")


def test_a_character_keeps_its_colour_in_a_round_that_another_has_left(page):
    open_solved_puzzles(page)
    board = board_of(page, "a short log")
    name_of = games.display("a short log").name
    leaves, stays = (board.get_by_role("group", name=name_of(node), exact=True) for node in ("p1", "p2"))
    hue = stays.get_attribute("data-hue")
    press(board, "round 2")
    board.locator(".db-later").wait_for()
    assert not leaves.count()
    expect(stays).to_have_attribute("data-hue", hue)


def test_the_resend_button_stands_out_only_after_a_hint_in_a_round_that_needs_a_duplicate(page):
    open_solved_puzzles(page)
    board = board_of(page, "a bank times out")
    press(board, "round 2")
    for title, highlighted in (("Round 2", 0), ("Round 3", 1)):
        expect(board.locator(".db-title")).to_contain_text(title)
        press(board, "deliver p2>coordinator")
        board.locator("[data-do=resend]:not([aria-disabled])").wait_for()
        assert not board.locator("[data-do=resend].db-move").count()
        press(board, "hint")
        board.locator(".db-message").wait_for()
        assert board.locator("[data-do=resend].db-move").count() == highlighted
        board.get_by_role("button", name="Skip round").click()
