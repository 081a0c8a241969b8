"""On a phone, a game fills the screen, and each receiver's envelopes wait in a tray."""

from __future__ import annotations

import random
import re

import pytest
from playwright.sync_api import expect

from distlib.puzzles import PUZZLES
from game import games
from tests.book.playing import (
    COVERED_FACES,
    board_of,
    copied_link,
    open_puzzle,
    press,
    replay_to_the_end,
    return_to_the_cover,
    skip_to_the_blueprint,
    win_by_keyboard,
)
from tests.book.reader import ON_A_PHONE, barriers_in_either_theme

pytestmark = pytest.mark.browser

MOVES = 6
COVERED_BUTTONS = """(stage) => [...stage.querySelectorAll(".db-card button")].flatMap((button) => {
  const { x, y, width, height } = button.getBoundingClientRect();
  return button.contains(document.elementFromPoint(x + width / 2, y + height / 2)) ? [] : button.dataset.do;
})"""
MISPLACED_ENVELOPES = """(stage) => {
  const isInside = (inner, outer) =>
    inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom;
  const isIn = (envelope, tray) => isInside(envelope.getBoundingClientRect(), tray.firstChild.getBoundingClientRect());
  const trays = [...stage.querySelectorAll(".db-tray")];
  return [...stage.querySelectorAll(".db-envelope")].flatMap((envelope) => {
    const labels = trays.filter((tray) => isIn(envelope, tray)).map((tray) => tray.textContent);
    return String(labels) === envelope.querySelector(".db-addressee").textContent ? [] : envelope.textContent;
  });
}"""
STEADY_MOVES = 12
MOST_DRIFT = 1.5  # pixels
CARD_EDGES = """(board) => [...board.querySelectorAll(".db-card")].flatMap((card) => {
  const { top, bottom } = card.getBoundingClientRect();
  return [top, bottom];
})"""
COVERED_BY_LIST = """(list) => {
  const own = list.getBoundingClientRect();
  return [...list.closest(".db-stage").querySelectorAll(".db-card, .db-envelope")].flatMap((part) => {
    const { left, right, top, bottom } = part.getBoundingClientRect();
    return left < own.right && own.left < right && top < own.bottom && own.top < bottom ? part.textContent : [];
  });
}"""


@pytest.fixture
def phone(page):
    page.set_viewport_size({"width": 390, "height": 844})
    return page


def enter(page, name):
    board = board_of(page, name)
    board.get_by_role("button", name="Play").press("Enter")
    return board


def test_a_puzzle_fits_the_screen_with_no_face_or_button_covered_and_each_envelope_in_its_receivers_tray(phone):
    names = [*PUZZLES][1:]  # the first puzzle is on the cover
    phone.goto("/book/puzzles.html")
    for name in names:
        board, choose = enter(phone, name), random.Random(1).choice
        board.locator("[aria-busy=false] .db-tableau:not(.db-upstaged) .db-moving > span").first.wait_for()
        assert board.evaluate(COVERED_FACES) == 0, name
        for _ in range(MOVES):
            moves = board.locator(":is(button.db-letter, .db-timer, [data-do=all]):not([aria-disabled]):visible").all()
            if not moves:
                break
            choose(moves).press("Enter")
            board.locator("[aria-busy=false]").wait_for()
            assert not board.locator(".db-stage").evaluate(MISPLACED_ENVELOPES), name
            assert not board.locator(".db-stage").evaluate(COVERED_BUTTONS), name
            assert board.locator("dialog").evaluate("screen => screen.scrollHeight <= screen.clientHeight"), name
        phone.keyboard.press("Escape")
        board.locator("dialog").wait_for(state="hidden")


def test_the_cards_stay_still_during_a_game(phone):
    phone.goto("/book/puzzles.html")
    board, choose = enter(phone, "a shop and its warehouse"), random.Random(1).choice
    phone.evaluate("document.fonts.ready")
    edges = board.evaluate(CARD_EDGES)
    for _ in range(STEADY_MOVES):
        moves = board.locator(".db-stage button:not([aria-disabled], .db-lose):visible").all()
        choose(moves or [board.locator("[data-do=undo]")]).press("Enter")
        board.locator("[aria-busy=false]").wait_for()
        if board.locator(".db-verdict").count():
            break
        assert board.evaluate(CARD_EDGES) == pytest.approx(edges, abs=MOST_DRIFT)


@pytest.mark.parametrize(("width", "height"), [(360, 740), (1280, 720)])
def test_a_to_do_list_opens_near_its_machine_and_covers_no_card_or_envelope(page, width, height):
    page.set_viewport_size({"width": width, "height": height})
    board = open_puzzle(page, "a-shop-and-its-warehouse")
    if width < height:
        enter(page, "a-shop-and-its-warehouse")
    press(board, "deliver", "next", "next")
    expect(board.locator(".db-envelope")).to_have_count(1)
    todo = board.locator(".db-todo")
    assert not todo.evaluate(COVERED_BY_LIST)
    box, card = todo.bounding_box(), board.locator(".db-working").bounding_box()
    for start, size in [("x", "width"), ("y", "height")]:
        assert max(box[start] - card[start] - card[size], card[start] - box[start] - box[size]) < 20


def test_two_replies_each_wait_on_their_senders_side_and_stay_there(phone):
    phone.goto("/book/index.html")
    board = phone.locator(".board-place")
    board.get_by_role("button", name="Your turn").press("Enter")
    replies = {bank: board.locator(f"[data-do^='deliver {bank}>']") for bank in ["p1", "p2"]}
    press(board, "deliver coordinator>p2")
    before = replies["p2"].bounding_box()
    press(board, "deliver coordinator>")
    assert replies["p1"].bounding_box()["x"] < replies["p2"].bounding_box()["x"]
    assert replies["p2"].bounding_box() == before


def test_a_puzzles_whole_story_can_be_read_during_the_game_and_on_its_poster_which_keeps_the_moves(phone):
    phone.goto("/book/puzzles.html")
    board = enter(phone, "one-yes")
    press(board, "lose coordinator>p1")
    expect(board.locator(".db-envelope")).to_have_count(1)
    assert not barriers_in_either_theme(phone)
    story = games.display("one yes").story
    board.get_by_role("button", name="Story").press("Enter")
    expect(board.get_by_role("dialog", name="Story").locator(".db-story")).to_have_text(story, use_inner_text=True)
    phone.keyboard.press("Enter")
    expect(board.get_by_role("button", name="Story")).to_be_focused()
    board.get_by_role("button", name="Close the game").click()
    board.locator("dialog").wait_for(state="hidden")
    expect(board.locator(".db-story:visible")).to_have_text(story, use_inner_text=True)
    expect(board.locator(".db-poster [data-key=Lola] .db-puppet")).to_be_visible()
    expect(board.get_by_role("button", name="Play")).to_be_focused()
    assert not barriers_in_either_theme(phone)
    phone.keyboard.press("Enter")
    expect(board.locator(".db-envelope:visible")).to_have_count(1)


def test_back_closes_a_game_and_forward_or_a_reload_opens_it_again(phone):
    phone.goto("/book/index.html")
    entries, game = phone.evaluate("history.length"), phone.locator("dialog:modal")
    phone.get_by_role("button", name="Your turn").click()
    press(game, "deliver coordinator>p1")
    vote = phone.locator("[aria-busy=false] [data-do^='deliver p1>']")
    vote.wait_for()
    for move, screens in ((phone.go_back, 0), (phone.go_forward, 1), (phone.reload, 1), (phone.go_back, 0)):
        move()
        expect(game).to_have_count(screens)
        expect(vote).to_be_visible()
    phone.get_by_role("button", name="Undo").click()
    phone.get_by_role("button", name="Close the game").evaluate("close => { close.click(); close.click(); }")
    expect(phone.locator("dialog:modal")).to_have_count(0)
    assert phone.evaluate("[history.length, history.state.screen]") == [entries + 1, None]


def test_a_puzzle_that_is_won_on_a_phone_is_remembered_and_leads_to_the_next(phone):
    following = open_puzzle(phone, "a-shop-and-its-warehouse")
    board = enter(phone, "one-yes")
    press(board, "deliver coordinator>p1", "deliver p1")
    press(board, "timer p1", "deliver p1>p2", "deliver coordinator>p1")
    skip_to_the_blueprint(board)
    board.get_by_role("button", name="Next puzzle").click()
    expect(following.locator("[data-do=enter]")).to_be_in_viewport()
    expect(phone.locator("dialog:modal")).to_have_count(0)
    expect(phone.locator(".solved-count")).to_contain_text("You have solved 1 of")


def test_a_shared_run_opens_full_screen(phone):
    phone.goto("/book/puzzles.html")
    board = enter(phone, "one-yes")
    win_by_keyboard(board)
    replay_to_the_end(board, copied_link(board))
    expect(phone.locator("dialog:modal .db-verdict")).to_have_text("Lola in custard")


def test_the_covers_normal_run_fits_the_first_screen_and_stays_still(phone):
    phone.set_viewport_size({"width": 390, "height": 760})
    phone.goto("/book/index.html")
    board = phone.locator(".board-place")
    expect(board.locator(".db-tools")).to_be_in_viewport(ratio=1)
    phone.evaluate("document.fonts.ready")
    edges = board.evaluate(CARD_EDGES)
    for step in range(1, 7):
        board.get_by_role("button", name="Next step").click()
        expect(board.locator(".db-position")).to_contain_text(f"Step {step} of 6")
        assert board.evaluate(CARD_EDGES) == pytest.approx(edges, abs=MOST_DRIFT)


def test_the_covers_to_do_list_leaves_the_money_and_the_commentary_visible(phone):
    phone.set_viewport_size({"width": 390, "height": 760})
    phone.goto("/book/index.html")
    board = phone.locator(".board-place")
    board.get_by_role("button", name="Your turn").click()
    press(board, "deliver coordinator>p1", "deliver coordinator>p2", "deliver p1", "deliver p2", "next")
    expect(board.locator(".db-stake")).to_be_visible()
    assert not board.locator(".db-todo").evaluate(COVERED_BY_LIST)
    expect(board.locator(".db-todo")).to_be_in_viewport(ratio=1)
    expect(board.locator(".db-note")).to_have_css("opacity", "1")


def test_a_to_do_list_that_covers_the_commentary_can_be_tapped_and_does_not_hide_a_hint(phone):
    phone.set_viewport_size({"width": 390, "height": 560})
    phone.goto("/book/puzzles.html")
    board = enter(phone, "vote-then-save")
    press(board, "deliver coordinator>p2")
    expect(board.locator(".db-todo")).to_have_attribute("data-place", "note")
    press(board, "hint")
    expect(board.locator(".db-note")).to_have_css("opacity", "1")
    hint, todo = (board.locator(part).bounding_box() for part in (".db-note", ".db-todo"))
    assert hint["y"] + hint["height"] <= todo["y"]
    press(board, "next", "plug")
    expect(board.get_by_role("group", name="Sparky", exact=True)).to_contain_text("Crashed")


def test_a_photo_does_not_cover_the_button_on_its_card(phone):
    phone.goto("/book/puzzles.html")
    board = enter(phone, "back-from-the-dead")
    for name in ("Phone: Tidy and sync", "Deliver"):
        board.get_by_role("button", name=name).click()
    expect(board.get_by_role("group", name="Laptop", exact=True)).to_contain_text("has the photo")
    assert not board.locator(".db-stage").evaluate(COVERED_BUTTONS)


def test_a_returning_reader_sees_the_goal_of_the_covers_third_round_before_the_first_move(page):
    page.set_viewport_size({"width": 390, "height": 760})
    return_to_the_cover(page)
    page.get_by_role("button", name="Round 3").click()
    expect(page.locator("dialog[open] .db-goal")).to_be_in_viewport(ratio=1)
    expect(page.locator("dialog[open] [data-do=hint]")).to_be_in_viewport(ratio=1)


def test_envelopes_spread_into_a_neighbours_empty_lane_rather_than_make_the_screen_scroll(phone):
    phone.set_viewport_size({"width": 390, "height": 760})
    phone.goto("/book/puzzles.html")
    board = enter(phone, "a-file-moves-slowly")
    ask = ("timer client", "deliver client>directory")
    press(board, *ask, "deliver s1>s2", "deliver s2>directory", *ask)
    expect(board.locator("[aria-busy=false] .db-envelope")).to_have_count(4)
    assert board.locator("dialog").evaluate("screen => screen.scrollHeight <= screen.clientHeight")


@pytest.mark.parametrize("edition", ["", "/zh"])
def test_a_tableau_finds_its_colour_pictures_in_either_edition(phone, edition):
    phone.goto(f"{edition}/book/puzzles.html")
    board = board_of(phone, "a-shop-and-its-warehouse")
    board.locator("[data-do=enter]").click()
    money = board.locator(".db-tableau [data-picture=dollar-banknote]").first
    expect(money).to_have_css("background-image", re.compile("^url"))
    assert phone.request.get(money.evaluate("prop => getComputedStyle(prop).backgroundImage.slice(5, -2)")).ok


@ON_A_PHONE
def test_a_table_keeps_its_names_whole_and_fits_the_screen(reader):
    page = reader.open("chapters/project.html")
    table = page.locator("table", has_text="previous_index")
    assert table.evaluate("table => table.getBoundingClientRect().right <= innerWidth")
    assert set(table.locator("code .pre").evaluate_all("all => all.map(name => name.getClientRects().length)")) == {1}


@ON_A_PHONE
def test_the_covers_button_stays_in_the_top_bar_after_a_search(reader):
    page = reader.open("book/index.html?highlight=experiment")
    start = page.get_by_role("link", name="Start reading").bounding_box()
    assert start["y"] + start["height"] <= page.get_by_role("link", name="Hide Search Matches").bounding_box()["y"]
