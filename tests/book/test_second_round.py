"""After a puzzle's first round, a reader can break its hotfix, and patch or sabotage its protocol and play the result."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.puzzles import PUZZLES
from tests.book.playing import make_an_attempt, press, win_by_keyboard
from tests.book.reader import barriers

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}
LIAR = "a majority with a liar"


def board_of(page, name):
    board = page.locator(f".board-place[data-boards={re.sub(r'[^a-z]+', '-', name)}]")
    board.scroll_into_view_if_needed()
    return board


def open_solved_puzzles(page):
    page.goto("/book/puzzles.html")
    page.locator("section:has(> .puzzle)").evaluate_all(
        "all => all.map(({id}) => book.store.set(`solved ${id}`, true))"
    )
    page.reload()


def shortest_attack(name, change):
    found = explore(**{**games.arguments(name), **change.arguments}, stop_at_violation=True)
    return min((trace[-1].time_seconds for trace in (*found.violations.values(), *found.stuck.values())), default=None)


def play_by_keyboard(board, name, change):
    """Play the board of a change to its end. Apart from turning on the hints, this only ever presses Enter."""
    keyboard = board.page.keyboard
    if steps := shortest_attack(name, change):
        expect(board.locator(".db-race")).to_contain_text(f"Target: {steps:g} steps")
        assert f"Flaw exposed at step {steps:g}." in win_by_keyboard(board), change.title
    else:
        ready = board.locator("[aria-busy=false] :is(.db-pointed:focus, .db-held)")
        while ready.evaluate("at => at.matches('button')"):
            keyboard.press("Enter")
    expect(board.locator(".db-note")).to_contain_text(change.why)
    expect(board.locator(".db-speech")).to_contain_text(change.last_word)
    board.locator("[data-do=onward]:focus").wait_for()
    keyboard.press("Enter")


def play_every_change_by_keyboard(board, name):
    """Break the hotfix if there is one, and then choose each of the other changes and play it."""
    hotfixes = [change for change in CHANGES[name] if change.is_hotfix]
    for change in hotfixes:
        play_by_keyboard(board, name, change)
    for place, change in enumerate(CHANGES[name]):
        if not change.is_hotfix:
            board.locator(f"[data-do='change {place}']").press("Enter")
            steps = shortest_attack(name, change)
            expect(board.locator(".db-said")).to_contain_text(f"in {steps:g} steps" if steps else "holds in all")
            board.locator("[data-do=begin]").press("Enter")
            play_by_keyboard(board, name, change)
    expect(board.locator(".db-verdict")).to_have_text(f"Round {2 + len(hotfixes)} complete")


def skip_to_the_patches(board):
    press(board, "round 2")
    board.get_by_role("button", name="Skip round").click()


def test_every_change_can_be_played_by_keyboard_in_as_few_steps_as_the_model_checker_needs(page):
    open_solved_puzzles(page)
    for name in [*PUZZLES][1:]:
        board = board_of(page, name)
        board.locator("[data-do='round 2']").press("Enter")
        play_every_change_by_keyboard(board, name)


def test_the_covers_second_round_works_from_a_file(page, book):
    page.goto((book / "book/index.html").as_uri())
    board = page.locator(".board-place")
    board.get_by_role("button", name="Your turn").click()
    win_by_keyboard(board)
    expect(board.locator(":focus")).to_have_text("Round 2: fix it")
    page.keyboard.press("Enter")
    play_every_change_by_keyboard(board, "cover-hasty")


def test_the_second_round_stays_hidden_until_the_player_knows_whether_the_protocol_can_be_broken(page):
    page.goto("/book/puzzles.html")
    board = board_of(page, "a shop and its warehouse")
    make_an_attempt(board)
    assert "Round 2" not in board.text_content()
    press(board, "declare")
    expect(board.locator("[data-do='round 2']")).to_have_text("Round 2: sabotage it")


def break_the_five_voters(board):
    press(board, "send liar>a", "send liar>b")
    press(board, *(f"deliver {link}" for link in ("liar>a", "liar>b", "a>c", "b>d", "c>a", "d>b")))


def test_a_win_in_a_later_round_neither_solves_the_first_nor_disturbs_it(page):
    page.goto("/book/puzzles.html")
    board = board_of(page, LIAR)
    verdict = win_by_keyboard(board)  # with hints, which doesn't count as solving it
    skip_to_the_patches(board)
    board.get_by_role("button", name="Grow to five voters").click()
    board.get_by_role("button", name="Break it for a star").click()
    break_the_five_voters(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    assert not page.locator(".solved").count()
    press(board, "back")
    board.get_by_role("button", name="Round 1").click()
    expect(board.locator(".db-facts")).to_contain_text(verdict)


def test_the_right_patch_earns_a_star_that_survives_a_reload_and_leads_to_a_bonus_challenge(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    press(board, "round 2")
    win_by_keyboard(board)  # the hotfix, which earns no star because of the hints
    press(board, "onward")
    board.get_by_role("button", name="Grow to four voters").click()
    expect(board.locator(":focus")).to_have_text("Bonus: break “Grow to five voters”")
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 2 of 3")
    page.keyboard.press("Enter")
    break_the_five_voters(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 2 of 3")
    page.reload()
    expect(page.locator("#a-majority-with-a-liar > h2")).to_have_attribute("data-stars", "★★☆")
    skip_to_the_patches(board_of(page, LIAR))
    expect(board.locator(".db-change:has(.db-pill) .db-name")).to_have_text("Grow to four voters")


@pytest.mark.parametrize("name", ["a deaf bank", "a bank times out"])  # only the second can be broken
def test_the_engineer_boasts_and_complains_whether_or_not_the_protocol_can_be_broken(page, name):
    page.goto("/book/puzzles.html")
    board = board_of(page, name)
    speech, face = board.locator(".db-speech"), board.locator(".db-opponent .db-face")
    press(board, "deliver coordinator>p1 Prepare")
    expect(speech).to_contain_text(games.board(name).display.boast)
    expect(face).to_have_attribute("data-mood", "smug")
    press(board, "lose p1>coordinator")
    expect(speech).to_contain_text("a perfectly good message")
    expect(face).to_have_attribute("data-mood", "suspicious")


def test_the_attack_on_a_change_is_shown_and_explained_on_request_but_not_credited_to_the_player(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    skip_to_the_patches(board)
    board.locator("[data-do='change 0']").click()
    board.get_by_role("button", name="Show me the attack").click()
    board.get_by_role("slider").press("End")
    board.get_by_role("button", name="What went wrong?").click()
    expect(board.locator(".db-said")).to_have_text(CHANGES[LIAR][0].why)
    expect(board.locator(".db-headline")).to_contain_text("That’s how it breaks.")
    press(board, "back")
    expect(board.locator("[data-do='change 0'] .db-pill")).to_have_text("Can be broken")


def test_a_hotfix_that_fails_to_load_says_so_and_can_be_picked_again(page):
    open_solved_puzzles(page)
    board = board_of(page, LIAR)
    page.route("**/boards/*-1.js", lambda route: route.abort())
    press(board, "round 2")
    expect(board.locator(".db-said")).to_contain_text("couldn’t be loaded")
    page.unroute("**/boards/*-1.js")
    board.locator("[data-do='change 0']").click()
    expect(board.locator("[data-do=begin]")).to_be_visible()


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_the_choice_of_a_change_fits_on_a_phone_and_is_accessible(page, theme):
    page.set_viewport_size(PHONE)
    page.emulate_media(color_scheme=theme)
    open_solved_puzzles(page)
    board = board_of(page, "a promise in memory")  # which has the longest rules
    board.get_by_role("button", name="Play").click()
    skip_to_the_patches(board)
    for place in (0, 1):
        board.locator(f"[data-do='change {place}']").click()
        board.locator("[data-do=begin]").wait_for()
    expect(board.locator(".db-workshop")).to_be_in_viewport(ratio=0.99)
    assert not barriers(page)


def test_in_a_rematch_the_player_steps_through_the_to_do_list_and_pulls_the_plug(page):
    page.goto("/book/index.html")
    board = page.locator(".board-place")
    board.get_by_role("button", name="Your turn").click()
    win_by_keyboard(board)
    for name in ("Round 2", "Write to disk first", "Try the attack again"):
        board.get_by_role("button", name=name).click()
    coordinator = board.get_by_role("group", name="Coordinator", exact=True)
    press(board, "finale")
    expect(coordinator.locator(".db-disk")).to_contain_text("Empty")
    press(board, "finale")
    expect(coordinator.locator(".db-disk")).to_contain_text("commit")
    press(board, "finale")
    expect(board.locator(".db-pointed")).to_have_text("Pull the plug")
    press(board, "finale")
    expect(coordinator).to_contain_text("Crashed")
    expect(board.locator(".db-envelope")).to_have_count(1)  # the second bank was never told
