"""A puzzle whose protocol is correct is solved by breaking one guarantee, and ends with a bet on two more."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.book.playing import bet, break_the_false_guarantees, break_the_guarantee, open_the_stress_test, press
from tests.book.reader import barriers

pytestmark = pytest.mark.browser

SHOP = "a-shop-and-its-warehouse"


def deliver_after_failing(board):
    press(board, "timer customer", "deliver customer", "all", "deliver shop>warehouse")


def lose_the_order(board):
    press(board, "deliver customer", "next", "plug", "start", "timer customer", "deliver customer")


def open_puzzle(page, name):
    page.goto("/book/puzzles.html")
    board = page.locator(f"[data-boards={name}]")
    board.scroll_into_view_if_needed()
    return board


def test_breaking_the_first_guarantee_earns_the_star_and_the_model_checker_then_confirms_a_right_bet(page):
    board = open_puzzle(page, SHOP)
    lose_the_order(board)
    expect(board.locator(".db-verdict")).to_have_text("Paid for, never sent")
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    expect(board.locator(".db-remark")).to_have_text("Your first star! This puzzle has two more to win.")
    expect(board.get_by_role("button", name="Next: a quick bet")).to_be_focused()
    bet(board, rightly=True)
    expect(board.locator(".db-guarantee[data-tone=good]")).to_contain_text("Mia never gets a bike without paying.")
    expect(board.locator(".db-headline")).to_have_text("Good bet: it holds!")
    assert not page.locator(".why:visible").count()  # it would repeat the board's explanation
    page.reload()
    assert "You have solved 1 of " in str(page.locator(".solved-count").text_content())
    assert board.locator("xpath=ancestor::section[1]").locator(".why").is_visible()
    assert page.locator(".why").count() > page.locator(".why:visible").count() == 1


def test_after_a_right_bet_the_player_can_break_the_other_guarantee_and_go_straight_to_round_2(page):
    board = open_puzzle(page, SHOP)
    lose_the_order(board)
    bet(board, rightly=True)
    false = board.evaluate("place => book.levels[place.dataset.shown].guarantees[1]")
    expect(board.locator(".db-leftover")).to_have_text(f"The other one is false: {false['text']} {false['finding']}")
    board.get_by_role("button", name="Try that attack").click()
    deliver_after_failing(board)
    expect(board.locator(".db-verdict")).to_have_text("“Failed”, but delivered")
    expect(board.locator(".db-invitation")).to_have_text("Round 2: break the next version")


def test_after_a_wrong_bet_the_player_is_asked_to_break_that_guarantee_and_may_skip_it(page):
    board = open_puzzle(page, SHOP)
    lose_the_order(board)
    bet(board, rightly=False)
    expect(board.locator(".db-message")).to_contain_text("you bet on the false one")
    expect(board.locator(".db-wording")).to_have_text("A timeout means that Mia’s order has failed.")
    board.get_by_role("button", name="Skip").click()
    expect(board.locator(".db-headline")).to_have_text("This guarantee holds")


def test_the_true_guarantee_is_not_always_in_the_same_place_in_the_bet(page):
    page.goto("/book/puzzles.html")
    places = set()
    for name in ("a-deaf-bank", "a-file-moves-slowly", "money-in-flight", SHOP):
        board = page.locator(f"[data-boards={name}]")
        board.scroll_into_view_if_needed()
        break_the_guarantee(board)
        press(board, "bet")
        truth = board.evaluate("place => book.levels[place.dataset.shown].guarantees[2].text")
        expect(board.locator(".db-candidate")).to_have_count(2)
        places.add(board.locator(".db-assertion").all_text_contents().index(truth))
    assert places == {0, 1}


def test_the_true_guarantee_can_be_attacked_from_a_fresh_start_before_the_model_checker_takes_over(page):
    board = open_puzzle(page, SHOP)
    break_the_false_guarantees(board)
    press(board, "reset")
    expect(board.get_by_role("group", name="Shop", exact=True)).to_contain_text("No order yet")
    expect(board.locator(".db-wording")).to_have_text("Mia never gets a bike without paying.")
    assert not board.locator("[data-do='round 2']").count()
    press(board, "declare")
    expect(board.locator(".db-verdict")).to_have_text("No free bikes")


def reach_the_last_guarantee(board):
    lose_the_order(board)
    bet(board, rightly=False)
    deliver_after_failing(board)
    press(board, "reset")


def test_the_true_guarantee_points_to_the_model_checker_and_its_hint_names_the_right_button(page):
    board = open_puzzle(page, SHOP)
    reach_the_last_guarantee(board)
    expect(board.locator(".db-remark")).to_contain_text("The model checker can then try")
    press(board, "hint")
    expect(board.locator(".db-message")).to_contain_text("Press Hint again")
    expect(board.locator("[data-do=hint]")).to_have_text("Hint")


def test_the_bonus_challenges_wait_until_the_last_guarantee_is_settled(page):
    board = open_puzzle(page, SHOP)
    reach_the_last_guarantee(board)
    expect(board.locator("[aria-busy=false] .db-wording")).to_have_text("Mia never gets a bike without paying.")
    assert not board.locator("[data-do=hunt]").count()
    press(board, "declare")
    expect(board.locator("[data-do=hunt]")).to_be_visible()


def test_an_undo_before_the_bet_brings_back_the_first_guarantee_instead_of_giving_the_bet_away(page):
    board = open_puzzle(page, SHOP)
    lose_the_order(board)
    press(board, "undo")
    expect(board.locator(".db-verdict")).to_have_count(0)
    expect(board.locator(".db-wording")).to_have_text("The shop never forgets to ask for Mia’s bike.")
    press(board, "deliver customer")
    expect(board.locator("[data-do=bet]")).to_be_visible()


def test_once_the_bet_is_placed_the_first_guarantee_cannot_be_broken_again(page):
    board = open_puzzle(page, SHOP)
    lose_the_order(board)
    bet(board, rightly=False)
    lose_the_order(board)
    board.locator("[aria-busy=false]").wait_for()
    expect(board.locator(".db-wording")).to_have_text("A timeout means that Mia’s order has failed.")
    assert not board.locator(".db-verdict").count()


def test_a_guarantee_cannot_be_broken_before_the_engineer_has_made_it(page):
    board = open_puzzle(page, SHOP)
    deliver_after_failing(board)
    board.locator("[aria-busy=false]").wait_for()
    expect(board.locator(".db-wording")).to_have_text("The shop never forgets to ask for Mia’s bike.")
    assert not board.locator(".db-verdict").count()


def test_the_board_says_when_a_run_can_no_longer_break_the_guarantee(page):
    board = open_puzzle(page, SHOP)
    press(board, "deliver customer", "all")
    expect(board.locator(".db-remark")).to_contain_text("Dead end. Even a lost “Ship #1” counts as asking")
    press(board, "rewind")
    expect(board.get_by_role("group", name="Shop", exact=True)).to_contain_text("No order yet")


def test_the_gold_ring_forfeits_the_star_until_a_guarantee_is_broken_without_it(page):
    board = open_puzzle(page, SHOP)
    break_the_false_guarantees(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 0 of 3")
    press(board, "reset", "declare")
    board.locator(".db-held").wait_for()
    assert not page.locator(".solved").count()
    press(board, "reset")
    lose_the_order(board)
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")


def test_a_recovery_restarts_the_coordinator_and_has_the_banks_ask(page):
    board = open_the_stress_test(page)
    block_both = ("deliver coordinator>p1 Prepare", "deliver coordinator>p2 Prepare", "crash coordinator")
    press(board, *block_both)
    bet(board, rightly=False)
    press(board, *block_both, "declare")
    expect(board.locator(".db-stamp .db-held")).to_have_text("Every dollar is safe")
    expect(board.locator(".db-card .db-pill")).to_have_text(["aborted"] * 3)
    press(board, "replay")
    board.get_by_role("slider").press("End")
    expect(board.locator(".db-diagram")).to_contain_text("Any news?")


def test_a_link_replays_a_crash_and_a_timer_that_have_no_buttons(page):
    errors = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    board = open_puzzle(page, "a-deaf-bank")
    run = "Pj0VyAPeUed6vPaDyDBHgP8o"  # the coordinator crashes, the second bank asks the first, and it restarts
    page.goto(page.evaluate("run => book.link.write('d', {board: 'a-deaf-bank', run})", run))
    board.get_by_role("slider").press("End")
    expect(board.locator(".db-position")).to_have_text("Step 8 of 8")
    assert not errors


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_the_guarantees_and_their_endings_fit_a_phone_and_are_accessible(page, theme):
    page.set_viewport_size({"width": 390, "height": 844})
    page.emulate_media(color_scheme=theme)
    board = open_puzzle(page, SHOP)
    board.get_by_role("button", name="Play").click()

    def check():
        board.locator("[aria-busy=false]").wait_for()
        assert board.locator("dialog").evaluate("screen => screen.scrollHeight <= screen.clientHeight")
        assert not barriers(page)

    lose_the_order(board)
    check()
    press(board, "bet")
    check()
    board.get_by_role("button", name="Mia never gets a bike without paying.").click()
    board.locator(".db-held").wait_for()
    check()
    press(board, "next guarantee")
    check()
    deliver_after_failing(board)
    check()


def test_the_model_checker_can_be_called_before_any_attack_on_the_last_guarantee(page):
    board = open_the_stress_test(page)
    break_the_false_guarantees(board)
    press(board, "reset")
    page.emulate_media(reduced_motion="no-preference")  # so that the recovery is drawn step by step
    press(board, "declare")
    expect(board.locator(".db-stamp .db-held")).to_be_visible(timeout=60_000)
    expect(board.locator(".db-note")).not_to_contain_text("null")


def test_the_covers_tabs_give_way_to_a_to_do_list(page):
    page.set_viewport_size({"width": 1440, "height": 900})
    open_the_stress_test(page)
    votes = ("deliver coordinator>p1", "deliver coordinator>p2", "deliver p1", "deliver p2")
    press(page.locator(".board-place"), *votes)
    expect(page.locator(".db-todo")).to_be_visible()
    expect(page.locator(".board-levels")).to_be_hidden()


def test_each_guarantee_highlights_the_rule_that_it_rests_on(page):
    board = open_puzzle(page, SHOP)
    lose_the_order(board)
    expect(board.locator(".db-rule")).to_contain_text("asks the warehouse")
    bet(board, rightly=False)
    expect(board.locator(".db-rule")).to_contain_text("if it times out")


def test_no_empty_box_is_left_where_the_stake_was_once_the_last_guarantee_holds(page):
    board = open_puzzle(page, "a-deaf-bank")
    expect(board.locator(".db-stake")).to_be_visible()
    break_the_false_guarantees(board)
    press(board, "declare")
    board.locator(".db-stamp .db-held").wait_for()
    expect(board.locator(".db-stake")).to_be_hidden()


def test_a_dead_end_after_a_loss_explains_why_the_loss_was_not_a_win(page):
    board = open_puzzle(page, SHOP)
    press(board, "deliver customer", "all", "lose shop>warehouse")
    expect(board.locator(".db-remark")).to_contain_text("make the shop forget to ask for the bike")


def test_the_guarantee_stays_in_sight_throughout_a_normal_run(page):
    board = open_puzzle(page, "a-page-for-two-for-a-while")
    guarantee = board.locator(".db-guarantee").text_content()
    press(board, "normal")
    board.locator("[data-do=forward]").click()
    board.locator("[data-do=forward]").click()
    expect(board.locator(".db-guarantee")).to_have_text(guarantee)


def test_a_link_that_is_opened_while_its_board_is_loading_shares_that_download_and_is_shown(page):
    held = []
    page.route("**/boards/a-deaf-bank.js", lambda route: held.append(route))
    with page.expect_request("**/boards/a-deaf-bank.js"):
        board = open_puzzle(page, "a-deaf-bank")
    board.evaluate("place => delete place.dataset.shown")  # the link sets this again when it asks for the board
    page.goto(page.evaluate("run => book.link.write('d', {board: 'a-deaf-bank', run})", "Pj0VyAPeUed6vPaDyDBHgP8o"))
    expect(board).to_have_attribute("data-shown", "a-deaf-bank")
    assert page.locator("script[src$='a-deaf-bank.js']").count() == 1
    held[0].fallback()
    expect(board.get_by_role("slider")).to_be_visible()


def test_the_bet_shows_the_rule_that_each_guarantee_rests_on(page):
    board = open_puzzle(page, "a-deaf-bank")
    break_the_guarantee(board)
    press(board, "bet")
    for guarantee in board.evaluate("place => book.levels[place.dataset.shown].guarantees.slice(1)"):
        expect(board.get_by_role("button", name=guarantee["text"]).locator(".db-grounds")).to_have_text(
            guarantee["rule"]
        )
