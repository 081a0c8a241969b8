"""After a puzzle's first round, a reader can break its hotfixes, or sabotage it and play the result."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from distlib.browser._board.displays.takeaways import TAKEAWAYS
from distlib.puzzles import PUZZLES
from tests.book.playing import (
    board_of,
    break_the_false_guarantees,
    open_solved_puzzles,
    press,
    win_by_keyboard,
    win_in,
)
from tests.book.reader import barriers

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}
SHOP = "a shop and its warehouse"
LIAR = "a majority with a liar"


def shortest_attack(name, change):
    found = explore(**{**games.arguments(name), **change.arguments}, stop_at_violation=True)
    return min((trace[-1].time_seconds for trace in (*found.violations.values(), *found.stuck.values())), default=None)


def play_by_keyboard(board, name, change):
    """Play the board of a change to its end. Apart from turning on the hints, this only ever presses Enter."""
    keyboard = board.page.keyboard
    if steps := shortest_attack(name, change):
        expect(board.locator(".db-story")).to_have_text(change.rule)
        win_in(board, steps)
    else:
        ready = board.locator("[aria-busy=false] :is(.db-pointed:focus, .db-held)")
        while ready.evaluate("at => at.matches('button')"):
            keyboard.press("Enter")
    expect(board.locator(".db-note")).to_contain_text(change.why)
    expect(board.locator(".db-speech")).to_contain_text(change.last_word)
    board.locator("[data-do=onward]:focus").wait_for()
    keyboard.press("Enter")


def play_every_change_by_keyboard(board, name):
    """Play a puzzle's hotfixes, or all of its sabotages."""
    if name in BLUEPRINTS:
        for hotfix in CHANGES[name]:
            play_by_keyboard(board, name, hotfix)
        expect(board.locator(".db-designer")).to_contain_text(BLUEPRINTS[name].goal)
        return
    for place, change in sorted(enumerate(CHANGES[name]), key=lambda pair: not pair[1].rematch):
        board.locator(f"[data-do='change {place}']").press("Enter")
        steps = shortest_attack(name, change)
        expect(board.locator(".db-said")).to_contain_text(f"in {steps:g} steps" if steps else "holds in all")
        board.locator("[data-do=begin]").press("Enter")
        play_by_keyboard(board, name, change)
    expect(board.locator(".db-takeaway")).to_contain_text(TAKEAWAYS[name].text)


def test_every_change_can_be_played_by_keyboard_in_as_few_steps_as_the_model_checker_needs(page):
    open_solved_puzzles(page)
    for name in [*PUZZLES][1:]:
        board = board_of(page, name)
        board.locator("[data-do='round 2']").press("Enter")
        play_every_change_by_keyboard(board, name)


def test_a_puzzle_is_complete_once_both_sabotages_have_been_broken(page):
    open_solved_puzzles(page)
    board = board_of(page, SHOP)
    press(board, "round 2")
    for place, change in enumerate(CHANGES[SHOP]):
        if not change.rematch:
            board.locator(f"[data-do='change {place}']").click()
            board.locator("[data-do=begin]").click()
            play_by_keyboard(board, SHOP, change)
    expect(board.locator(".db-verdict")).to_have_text("Puzzle complete")


def test_the_second_round_stays_hidden_until_the_player_knows_whether_the_protocol_can_be_broken(page):
    page.goto("/book/puzzles.html")
    board = board_of(page, SHOP)
    break_the_false_guarantees(board)
    assert "Round 2" not in board.text_content()
    press(board, "next guarantee")
    expect(board.locator("[data-do='round 2']")).to_have_text("Round 2: sabotage it")


def forge_two_votes(board):
    press(board, "send liar>a _Forgery(voter b", "deliver liar>a _Forgery(voter b", "deliver c>a")
    press(board, "send liar>b _Forgery(voter c", "deliver liar>b _Forgery(voter c")


def test_a_win_in_a_later_round_neither_solves_the_first_nor_disturbs_it(page):
    page.goto("/book/puzzles.html")
    board = board_of(page, LIAR)
    verdict = win_by_keyboard(board)  # with hints, which doesn't count as solving it
    press(board, "round 2")
    board.get_by_role("button", name="Skip round").click()
    forge_two_votes(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    assert not page.locator(".solved").count()
    press(board, "onward")
    board.get_by_role("button", name="Round 1").click()
    expect(board.locator(".db-facts")).to_contain_text(verdict)


def test_a_hotfix_earns_a_star_only_if_it_is_broken_unaided_and_that_star_survives_a_reload(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    press(board, "round 2")
    board.locator(".db-later").wait_for()
    win_by_keyboard(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    press(board, "onward")
    forge_two_votes(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 2 of 3")
    page.reload()
    expect(page.locator("#a-majority-with-a-liar > h2")).to_have_attribute("data-stars", "★★☆")
    press(board_of(page, LIAR), "round 2")
    board.get_by_role("button", name="Skip round").click()  # the next round is left out too, as it has its star
    expect(board.locator(".db-designer")).to_be_visible()


def test_the_engineer_boasts_and_complains(page):
    name = "a bank times out"
    page.goto("/book/puzzles.html")
    board = board_of(page, name)
    speech, face = board.locator(".db-speech"), board.locator(".db-opponent .db-face")
    press(board, "deliver coordinator>p1 Prepare")
    expect(speech).to_contain_text(games.board(name).display.boast)
    expect(face).to_have_attribute("data-mood", "smug")
    press(board, "lose p1>coordinator")
    expect(speech).to_contain_text("a perfectly good message")
    expect(face).to_have_attribute("data-mood", "suspicious")


def test_the_attack_on_a_sabotage_is_shown_and_explained_on_request_but_not_credited_to_the_player(page):
    open_solved_puzzles(page)
    board = board_of(page, SHOP)
    press(board, "round 2")
    place, change = next((place, change) for place, change in enumerate(CHANGES[SHOP]) if not change.rematch)
    board.locator(f"[data-do='change {place}']").click()
    board.get_by_role("button", name="Show me the attack").click()
    board.get_by_role("slider").press("End")
    board.get_by_role("button", name="What went wrong?").click()
    expect(board.locator(".db-said")).to_have_text(change.why)
    expect(board.locator(".db-headline")).to_contain_text("That’s how it breaks.")
    press(board, "onward")
    expect(board.locator(f"[data-do='change {place}'] .db-pill")).to_have_text("Can be broken")


def test_a_round_that_fails_to_load_says_so_and_can_be_tried_again(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    page.route("**/boards/*-1.js", lambda route: route.abort())
    press(board, "round 2")
    expect(board.locator(".db-said")).to_contain_text("couldn’t be loaded")
    page.unroute("**/boards/*-1.js")
    board.get_by_role("button", name="Try again").click()
    expect(board.locator(".db-title")).to_contain_text("Hotfix")


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_the_choice_of_a_sabotage_fits_on_a_phone_and_is_accessible(page, theme):
    page.set_viewport_size(PHONE)
    page.emulate_media(color_scheme=theme)
    open_solved_puzzles(page)
    board = board_of(page, SHOP)
    board.get_by_role("button", name="Play").click()
    press(board, "round 2")
    for place in (0, 1):
        board.locator(f"[data-do='change {place}']").click()
        board.locator("[data-do=begin]").wait_for()
    expect(board.locator(".db-workshop")).to_be_in_viewport(ratio=0.99)
    assert not barriers(page)


def test_in_a_rematch_the_player_steps_through_the_to_do_list_and_pulls_the_plug(page):
    page.goto("/book/index.html")
    page.evaluate("['hasty', 'careful'].map((name) => book.store.set(`solved cover-${name}`, true))")
    page.reload()
    board = page.locator(".board-place")
    for name in ("Rounds 3–4", "Round 4", "Don’t save “Abort”", "See why it holds"):
        board.get_by_role("button", name=name).click()
    press(board, "finale", "finale")
    expect(board.locator(".db-pointed")).to_have_text("Pull the plug")
    press(board, "finale")
    expect(board.get_by_role("group", name="Coordinator", exact=True)).to_contain_text("Crashed")
    expect(board.locator(".db-envelope:has-text('Abort')")).to_have_count(1)  # the second bank was never told
