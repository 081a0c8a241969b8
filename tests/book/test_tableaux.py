"""A puzzle's characters act out each scene where the player can see them, and a dead end gives its reason."""

import pytest
from playwright.sync_api import expect

from tests.book.playing import COVERED_FACES, board_of, open_solved_puzzles, press, ship, win_by_keyboard

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}
LOLA_IS_ASKED, HUGO_IS_ASKED = "deliver coordinator>p1 Prepare", "deliver coordinator>p2 Prepare"


def open_on_a_phone(page, name="one yes"):
    page.set_viewport_size(PHONE)
    page.goto("/book/puzzles.html")
    board = board_of(page, name)
    board.locator("[data-do=enter]").click()
    board.locator("[aria-busy=false], .db-layout:not([aria-busy])").wait_for()
    return board


def finish_with_a_design_that_holds(board):
    board.locator(".db-designer").wait_for()
    designs = "Object.values(book.levels).flatMap(({designs}) => designs ?? [])"
    ship(board, board.page.evaluate(f"{designs}.find(({{verdict}}) => verdict === 'holds').keys"))
    board.get_by_role("button", name="Skip to the verdict").click()
    board.get_by_role("button", name="Finish", exact=True).click()


def test_a_character_acts_out_a_move_that_a_screen_reader_also_hears_and_goes_back_on_undo(page):
    board = open_on_a_phone(page)
    lola = board.locator(".db-stage .db-piece[data-key=Lola]")
    on_the_ground = lola.get_attribute("style")
    press(board, LOLA_IS_ASKED)
    expect(lola).not_to_have_attribute("style", on_the_ground)
    expect(board.locator("[data-do^='timer p1']")).to_be_visible()
    assert "Up the ladder" in board.get_by_role("group", name="Lola", exact=True).aria_snapshot()
    press(board, "undo")
    expect(lola).to_have_attribute("style", on_the_ground)


def test_the_camera_keeps_the_acrobats_clear_of_a_pile_of_envelopes_and_of_the_verdict(page):
    board = open_on_a_phone(page)
    press(board, LOLA_IS_ASKED, "deliver p1>coordinator Vote", "timer p1")
    expect(board.locator(".db-envelope")).to_have_count(4)
    expect(board.locator(".db-stage .db-puppet")).to_have_count(2)
    assert board.evaluate(COVERED_FACES) == 0
    win_by_keyboard(board)
    expect(board.locator(".db-sign", has_text="SPLAT!")).to_be_visible()
    assert board.evaluate(COVERED_FACES) == 0


def test_the_ground_stays_still_when_the_last_envelope_leaves_its_lane(page):
    board = open_on_a_phone(page)
    ground = "place => parseFloat(place.querySelector('.db-stage .db-staged').style.getPropertyValue('--db-floor'))"
    press(board, "lose coordinator>p1")
    expect(board.locator(".db-envelope")).to_have_count(1)
    before = board.evaluate(ground)
    press(board, "lose coordinator>p2")
    expect(board.locator(".db-envelope")).to_have_count(0)
    assert board.evaluate(ground) == before


def start_the_covers_list(page, viewport):
    page.set_viewport_size(viewport)
    page.goto("/book/index.html")
    board = page.locator(".board-place")
    board.locator("[data-do=leave]").click()
    press(board, "deliver coordinator>p1", "deliver coordinator>p2", "deliver p1")
    expect(board.locator(".db-tableau")).to_contain_text("Counting")
    press(board, "deliver p2", "next")
    expect(board.locator(".db-envelope")).to_have_count(1)
    return board


def test_a_to_do_list_leaves_the_characters_in_sight_on_a_phone(page):
    board = start_the_covers_list(page, PHONE)
    expect(board.locator(".db-tableau")).not_to_contain_text("Counting")  # the picture keeps up with the list
    expect(board.locator(".db-tableau")).to_have_css("opacity", "1")
    assert board.evaluate(COVERED_FACES) == 0


def test_the_characters_step_aside_rather_than_peep_out_between_envelopes_on_a_short_screen(page):
    board = start_the_covers_list(page, {"width": 390, "height": 720})
    expect(board.locator(".db-tableau")).to_have_css("opacity", "1")
    press(board, "plug", "start coordinator", "deliver coordinator>p2")
    expect(board.locator(".db-tableau")).to_have_css("opacity", "0")


def test_the_closing_screen_shows_the_happy_ending_and_an_album_of_the_endings_that_the_player_reached(page):
    board = open_on_a_phone(page)
    win_by_keyboard(board)
    press(board, "round 2")
    expect(board.locator(".db-title")).to_contain_text("Round 2")
    win_by_keyboard(board)
    press(board, "onward", "skip round")
    finish_with_a_design_that_holds(board)
    expect(board.locator(".db-finale [data-picture=bouquet]").first).to_be_visible()
    photos = board.locator(".db-photo")
    expect(photos.locator("b")).to_have_text(["Lola in custard", "A duet for one"])
    expect(photos.first.locator(".db-sign", has_text="SPLAT!")).to_be_visible()
    expect(photos.last.locator(".db-piece")).to_have_count(0)
    photos.last.press("Enter")
    expect(board.locator(".db-title")).to_contain_text("Round 3")


def test_the_dog_eats_the_essay_and_the_game_is_won_only_once_its_envelope_is_lost(page):
    board = open_on_a_phone(page, "a file moves")
    meal = board.locator(".db-sign", has_text="Yum")
    press(board, "deliver client>s1", "deliver s1>client", "deliver directory>s1")
    expect(board.locator(".db-stake")).to_contain_text("Nearly there")
    expect(meal).to_have_count(0)
    expect(board.locator(".db-pointed, .db-verdict")).to_have_count(0)
    press(board, "lose s1>s2")
    expect(meal).to_be_visible()
    expect(board.locator(".db-verdict")).to_have_text("Ann’s essay is gone")


def test_without_the_pictures_the_cards_tell_the_story(page):
    page.route("**/pictures.css*", lambda route: route.fulfill(body="", content_type="text/css"))
    board = open_on_a_phone(page)
    press(board, LOLA_IS_ASKED)
    expect(board.locator(".db-entry", has_text="Up the ladder")).to_be_visible()
    assert board.locator(".db-piece").count() == 0


def test_a_dead_end_gives_its_reason_immediately_and_rewinds_to_the_last_chance(page):
    board = open_on_a_phone(page)
    press(board, LOLA_IS_ASKED, HUGO_IS_ASKED)
    expect(board.locator(".db-note")).to_contain_text("Dead end. It’s too late for either acrobat")
    press(board, "rewind")
    expect(board.locator(f"[data-do^='{HUGO_IS_ASKED}']")).to_be_visible()
    expect(board.locator("[data-do^='deliver p1>coordinator Vote']")).to_be_visible()


def test_a_desktops_envelopes_use_the_empty_lanes_and_a_forged_vote_can_be_resent(page):
    page.set_viewport_size({"width": 1366, "height": 900})
    open_solved_puzzles(page)
    board = board_of(page, "a majority with a liar")
    press(board, "round 2")
    for name in ("Vote for a pony", "Vote “Pizza” as Ann", "Vote “Pizza” as Bob"):
        board.get_by_role("button", name=name).click()
    envelopes = board.locator(".db-envelope")
    expect(envelopes).to_have_count(4)
    assert len({envelope.bounding_box()["y"] for envelope in envelopes.all()}) == 1
    board.locator(".db-letter", has_text="Ann: Pizza").click()
    expect(board.locator("[data-do=resend]")).to_be_enabled()


def test_bob_writes_as_soon_as_he_has_read_and_one_undo_takes_back_both(page):
    board = open_on_a_phone(page, "a lock with fencing tokens")
    press(board, "timer lock", "deliver bob>lock", "deliver lock>bob", "deliver bob>disk", "deliver disk>bob")
    expect(board.locator("[data-do^='deliver bob>disk Write']")).to_be_visible()
    press(board, "undo")
    expect(board.locator("[data-do^='deliver disk>bob']")).to_be_visible()


def test_a_card_takes_its_mood_from_its_character_and_not_from_a_figurine(page):
    page.goto("/book/puzzles.html")
    for name, character, mood in (("one yes", "Hugo", "smug"), ("a majority with a liar", "Ann", "calm")):
        card = board_of(page, name).get_by_role("group", name=character, exact=True)
        expect(card.locator(".db-face")).to_have_attribute("data-mood", mood)
