"""A puzzle's characters act out each scene where the player can see them, and a dead end gives its reason."""

import pytest
from playwright.sync_api import expect

from book.game import games
from tests.book.playing import board_of, open_solved_puzzles, press, ship, skip_to_the_blueprint, win_by_keyboard

pytestmark = pytest.mark.browser

PHONE = {"width": 390, "height": 844}
LOLA_IS_ASKED, HUGO_IS_ASKED = "deliver coordinator>p1 Prepare", "deliver coordinator>p2 Prepare"
COVERED_FACES = """(board) => {
  const boxes = (selector) => [...board.querySelectorAll(selector)].map((part) => part.getBoundingClientRect());
  const covers = boxes(".db-envelope, .db-card, .db-verdict, .db-reaction");
  const isInside = ({ x, y }, box) => box.left < x && x < box.right && box.top < y && y < box.bottom;
  return boxes(".db-stage .db-puppet .db-eyes").filter((eyes) => covers.some((cover) => isInside(eyes, cover))).length;
}"""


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


def test_lola_climbs_the_ladder_and_comes_down_again_on_undo(page):
    board = open_on_a_phone(page)
    lola = board.locator(".db-stage .db-piece[data-key=Lola]")
    on_the_ground = lola.get_attribute("style")
    press(board, LOLA_IS_ASKED)
    expect(lola).to_have_css("--db-y", "-71")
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


@pytest.mark.parametrize("viewport", [PHONE, {"width": 1366, "height": 900}])
def test_the_ground_stays_still_when_the_last_envelope_leaves_its_lane(page, viewport):
    page.set_viewport_size(viewport)
    page.goto("/book/puzzles.html")
    board = board_of(page, "one yes")
    if viewport == PHONE:
        board.locator("[data-do=enter]").click()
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
    expect(board.locator(".db-todo")).to_have_attribute("data-place", "above")
    expect(board.locator(".db-tableau")).to_have_css("opacity", "1")
    assert board.evaluate(COVERED_FACES) == 0


def test_a_coordinator_that_has_decided_stops_saying_that_it_is_counting(page):
    expect(start_the_covers_list(page, PHONE).locator(".db-tableau")).not_to_contain_text("Counting")


def test_the_characters_step_aside_rather_than_peep_out_between_envelopes_on_a_short_screen(page):
    board = start_the_covers_list(page, {"width": 390, "height": 720})
    expect(board.locator(".db-tableau")).to_have_css("opacity", "1")
    press(board, "plug", "start coordinator", "deliver coordinator>p2")
    expect(board.locator(".db-tableau")).to_have_css("opacity", "0")


def test_envelopes_from_two_senders_spread_out_rather_than_squeeze_the_picture(page):
    board = open_on_a_phone(page, "a short log")
    press(board, "timer coordinator", "crash coordinator")
    expect(board.locator("[data-do^=start]")).to_be_visible()
    first, second = (vote.bounding_box()["y"] for vote in board.locator(".db-envelope.db-rising").all())
    assert first == second


def test_a_poster_shows_the_opening_scene(page):
    page.set_viewport_size(PHONE)
    page.goto("/book/puzzles.html")
    expect(board_of(page, "one yes").locator(".db-poster [data-key=Lola] .db-puppet")).to_be_visible()


def test_the_album_shows_only_the_endings_that_the_player_reached_and_replays_their_rounds(page):
    board = open_on_a_phone(page)
    win_by_keyboard(board)
    press(board, "round 2")
    expect(board.locator(".db-title")).to_contain_text("Round 2")
    win_by_keyboard(board)
    press(board, "onward", "skip round")
    finish_with_a_design_that_holds(board)
    photos = board.locator(".db-photo")
    expect(photos.locator("b")).to_have_text(["Lola in custard", "A duet for one"])
    expect(photos.first.locator(".db-sign", has_text="SPLAT!")).to_be_visible()
    expect(photos.last.locator(".db-piece")).to_have_count(0)
    photos.last.press("Enter")
    expect(board.locator(".db-title")).to_contain_text("Round 3")


def test_every_puzzle_opens_on_a_phone_with_its_characters_in_sight(page):
    page.set_viewport_size(PHONE)
    page.goto("/book/puzzles.html")
    for name in filter(games.changes, games.NAMES):
        board = board_of(page, name)
        board.locator("[data-do=enter]").click()
        board.locator("[aria-busy=false] .db-tableau:not(.db-upstaged) .db-moving > span").first.wait_for()
        assert board.evaluate(COVERED_FACES) == 0, name
        board.locator("[data-do=close]").click()


def test_the_dog_does_not_eat_the_essay_until_its_envelope_is_lost(page):
    board = open_on_a_phone(page, "a file moves")
    meal = board.locator(".db-sign", has_text="Yum")
    press(board, "deliver client>s1", "deliver s1>client", "deliver directory>s1")
    expect(board.locator(".db-stake")).to_contain_text("Nearly there")
    expect(meal).to_have_count(0)
    press(board, "lose s1>s2")
    expect(meal).to_be_visible()


def test_a_card_shows_the_same_face_as_the_tableau(page):
    board = open_on_a_phone(page)
    expect(board.get_by_role("group", name="Hugo", exact=True).locator(".db-face")).to_have_attribute(
        "data-mood", "smug"
    )


def test_the_closing_screen_shows_the_happy_ending(page):
    open_solved_puzzles(page)
    board = board_of(page, "one yes")
    skip_to_the_blueprint(board)
    finish_with_a_design_that_holds(board)
    expect(board.locator(".db-finale [data-picture=bouquet]").first).to_be_visible()


def test_a_screen_reader_still_hears_what_an_acrobat_is_doing(page):
    board = open_on_a_phone(page)
    press(board, LOLA_IS_ASKED)
    expect(board.locator("[data-do^='timer p1']")).to_be_visible()
    assert "Up the ladder" in board.get_by_role("group", name="Lola", exact=True).aria_snapshot()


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


def test_a_card_takes_its_mood_from_the_character_and_not_from_a_figurine(page):
    board = open_on_a_phone(page, "a majority with a liar")
    expect(board.get_by_role("group", name="Ann", exact=True).locator(".db-face")).to_have_attribute(
        "data-mood", "calm"
    )
