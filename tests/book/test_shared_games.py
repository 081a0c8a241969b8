"""A link shows its recipient the board that the sender saw, or says why it can't. A reload keeps the board too."""

import pytest
from playwright.sync_api import expect

from tests.book.playing import (
    bet,
    board_of,
    break_the_guarantee,
    copied_link,
    open_puzzle,
    open_the_stress_test,
    press,
    remember,
    win_by_keyboard,
)
from tests.book.test_readers_work import SENDS_FIRST, SHORT_PAGE, link_to, read
from tests.book.visitors import Part

pytestmark = pytest.mark.browser

PUZZLES, COVER = "book/puzzles.html", "book/index.html"
HORSE = "[data-boards=vote-then-save]"
OLD_LINK = f"{PUZZLES}#sent=dq1ZKyk8sSlGyUirLL0nVLclIzdMtTixLVdJRKirNAwoHZBmkppgV-FekR4QFpIYWeUQZGJfkxhua5sYr1QIA"
"""A win of "vote, then save", as release 0.15.0 shared it."""
OPENING = ["Deliver “Be the head?”", "Next line"]
ENDING = ["Deliver “Yes”", "Fire the timer", "Deliver “Go!”", "Restart Sparky", "Deliver “Still on?”"]
SEEN = """await until(() => atRest() && visible(place, ".db-stage").length);
  const parts = ".db-title, .db-goal, .db-stake, .db-card, .db-envelope, .db-todo, .db-verdict, .db-position, .db-said";
  return visible(place, parts).map((part) => part.innerText).sort()"""


def seen(board):
    """Return the text of everything on a board that belongs to the game, as opposed to the player's score."""
    return board.do(SEEN)


def assert_that_its_link_shows(board, recipient):
    shown = seen(board)
    recipient.open(board.link())
    assert seen(recipient.part(board.selector)) == shown


def test_a_link_to_a_cells_board_has_its_losses_and_its_open_list(visitor):
    cell, recipient = read(visitor()).part(*SENDS_FIRST), visitor().open(SHORT_PAGE)
    cell.press("Play the network")
    cell.open_menu()
    sent = recipient.part(".sent")
    for moves in (
        ["Deliver “Pay Bob”", "Next line"],
        ["Run all", "lose coordinator>p2", "deliver coordinator>p1", "Next line"],
    ):
        cell.press(*moves)
        shown = seen(cell)
        recipient.open(cell.link())
        sent.press("See the run")
        assert seen(sent) == shown
    assert "Prepare" not in sent.do("return visible(place, '.db-envelope').map((one) => one.innerText).join()")
    sent.shows("will pay $40")
    sent.press("Undo", "Undo")
    sent.shows("The network loses “Prepare”")


def test_a_link_to_a_paused_replay_opens_at_the_same_step(visitor):
    figure = read(visitor()).part(".draws_a_run", "Announcing the decision before logging it")
    figure.press("Watch and play this run", *["Next step"] * 3)
    figure.shows("Step 3 of 9")
    figure.open_menu()
    sent = visitor().open(figure.link()).part(".sent")
    sent.press("See the run")
    assert seen(sent) == seen(figure)


def test_a_puzzle_can_be_shared_at_any_point_and_a_borrowed_win_says_why_it_earns_no_star(visitor):
    board = visitor().open(f"{PUZZLES}#vote-then-save").part(HORSE)
    recipient = visitor().open(SHORT_PAGE)
    for moves in (OPENING, ["plug"]):
        board.press(*moves)
        assert_that_its_link_shows(board, recipient)
    recipient.part(HORSE).press(*ENDING)
    assert "gold ring" not in recipient.part(HORSE).shows("The first moves came from a link.")

    board.press(*ENDING)
    assert_that_its_link_shows(board, recipient)
    recipient.part(HORSE).shows("That’s how it breaks.")
    recipient.part(".solved-count").shows("★ 0 /")

    board.press("round 2")
    board.shows("Round 2")
    board.press("Deliver")
    assert_that_its_link_shows(board, recipient)


def assert_that_a_reload_keeps(board, page):
    shown = seen(board)
    page.reload()
    page.locator(board.selector).evaluate("place => { place.dataset.wanted = ''; place.scrollIntoView(); }")
    assert seen(board) == shown


def test_a_reload_keeps_a_puzzles_moves_in_any_round_and_the_win_still_earns_its_star(page):
    open_puzzle(page, "vote, then save")
    board = Part(page.evaluate, HORSE, "")
    for moves in (OPENING, ["plug"]):
        board.press(*moves)
        assert_that_a_reload_keeps(board, page)
    board.press(*ENDING)
    board.shows("Your first star!")
    board.press("round 2")
    board.shows("Round 2")
    board.press("Deliver")
    assert_that_a_reload_keeps(board, page)


@pytest.mark.parametrize(
    ("address", "presses", "reason"),
    [
        (f"{PUZZLES}#vote-then-save", ["hint", "hint", "hint", *OPENING, "plug"], "The gold ring helped."),
        (OLD_LINK, [*["Next step"] * 4, "Take over from here"], "The first moves came from a link."),
    ],
    ids=["hint", "link"],
)
def test_a_reload_does_not_forget_that_the_player_had_help(page, address, presses, reason):
    page.goto(address)
    board_of(page, "vote, then save")
    board = Part(page.evaluate, HORSE, "")
    board.press(*presses)
    assert_that_a_reload_keeps(board, page)
    board.press(*ENDING)
    board.shows(reason)


def test_a_reload_keeps_the_covers_moves_and_a_new_visit_starts_afresh(page):
    page.goto(COVER)
    board = Part(page.evaluate, ".board-place", "")
    board.press("Your turn", "deliver coordinator>p1", "crash coordinator")
    assert_that_a_reload_keeps(board, page)
    page.goto("about:blank")
    page.goto(COVER)
    board.shows("Your turn")


def test_the_cover_can_be_shared_in_the_middle_of_a_game(visitor):
    board = visitor().open(COVER).part(".board-place")
    board.press("Your turn", "deliver coordinator>p1", "crash coordinator")
    assert_that_its_link_shows(board, visitor().open(SHORT_PAGE))


def test_a_link_has_the_broken_guarantee_and_then_the_proof_of_the_true_one(page):
    board = open_the_stress_test(page)
    parts = board.locator(".db-goal, .db-verdict, .db-card")
    break_the_guarantee(board)
    breach = copied_link(board), parts.all_text_contents()
    page.evaluate("window.copied = undefined")
    bet(board, rightly=True)
    expect(board.locator(".db-headline")).to_have_text("Good bet: it holds!")
    for link, texts in (breach, (copied_link(board), parts.all_text_contents())):
        page.goto(link)
        expect(parts).to_have_text(texts)


PLAY_AT_RANDOM = """async ([name, presses]) => {
  const make = (tag, properties) => Object.assign(document.createElement(tag), properties);
  await new Promise((onload) => document.head.append(make("script", { onload, src: `../_static/boards/${name}.js` })));
  const [here, there] = [0, 1].map(() => make("div", { style: "width: 1000px; contain: content" }));
  document.body.replaceChildren(here, there);
  const play = (place, run) => dsBoard.play(place, book.levels[name], { isPuzzle: true, run });
  const parts = ".db-goal, .db-card, .db-envelope, .db-todo, .db-verdict";
  const seen = (place) => [...place.querySelectorAll(parts)].map((part) => part.innerText).sort().join("|");
  const game = play(here);
  let seed = 1;
  const choose = (options) => options[(seed = (seed * 48271) % 2147483647) % options.length];
  game.view.choose = async (_, options) => choose(options);
  await game.queue;
  const moves = `:is(.db-stage, .db-note) [data-do]:not([data-do=normal]),
    [data-do=resend], [data-do=more], [data-do=declare]`;
  for (let count = 0; count < presses; count++) {
    const enabled = [...here.querySelectorAll(moves)].filter((one) => !one.ariaDisabled && !one.closest("[hidden]"));
    (choose([...enabled, ...enabled, game.view.control("undo")].filter(Boolean)) ?? game.view.control("reset")).click();
    await game.queue;
    if (count % 3) continue;
    const position = JSON.stringify(dsBoard.positionOf(game));
    const copy = play(there, JSON.parse(position));
    await copy.queue;
    if (copy.message || seen(there) !== seen(here)) return [position, seen(here), seen(there), copy.message];
  }
  return null;
}"""


@pytest.mark.slow
def test_every_puzzle_is_restored_from_its_position_during_a_random_game(page):
    page.goto(PUZZLES)
    names = page.locator(".board-place").evaluate_all("places => places.map(({ dataset }) => dataset.boards)")
    assert len(names) > 10
    assert [(name, found) for name in names if (found := page.evaluate(PLAY_AT_RANDOM, [name, 30]))] == []


def test_an_old_link_replays_its_run_and_taking_over_at_the_start_earns_the_star(visitor):
    tab = visitor().open(OLD_LINK)
    board = tab.part(HORSE)
    prelude = ["Deliver “We want a horse”", "Deliver “Be the tail?”", "Deliver “Yes”"]
    board.press("Take over from here", *prelude, *OPENING, "plug", *ENDING)
    board.shows("Your first star!")
    tab.part(".solved-count").shows("★ 1 /")


@pytest.mark.parametrize(
    ("sent", "words"),
    [
        ({"run": "Pj0???"}, "One step of this run can’t be played"),
        ({"position": {"moves": [{"step": "???"}, {"kind": "lose", "id": "gone"}]}}, "2 steps of this run can’t be"),
        ({"position": {"change": 9}}, "no longer in the book"),
    ],
)
def test_a_link_says_so_if_it_cannot_be_played_whole(visitor, sent, words):
    visitor().open(link_to(PUZZLES, "d", board="vote-then-save", **sent)).part(HORSE).shows(words)


def test_a_link_opens_with_the_punctuation_of_its_sentence(visitor):
    visitor().open(f"{OLD_LINK}).").part(HORSE).shows("Take over from here")


def test_a_link_that_is_cut_off_or_has_lost_its_board_says_so(visitor):
    tab = visitor().open(SHORT_PAGE)
    for link in (OLD_LINK[:-10], f"{COVER}#sent=", f"{SHORT_PAGE}#sent=aAAAA"):
        tab.open(link).part(".page-notice").shows("the link is incomplete")
    tab.open(link_to(PUZZLES, "d", board="gone", run="")).part(".page-notice").shows("no longer on this page")


@pytest.mark.parametrize(
    ("address", "files", "place"),
    [
        (COVER, "boards", ".board-place"),
        (OLD_LINK, "boards", HORSE),
        ("chapters/consistency/voting.html#replay", "replays", ".replay-place"),
    ],
    ids=["cover", "link", "replay"],
)
def test_a_board_that_cannot_be_downloaded_says_so_and_can_be_tried_again(page, address, files, place):
    page.route(f"**/_static/{files}/*", lambda route: route.abort())
    page.goto(address)
    expect(page.locator(place).get_by_role("alert")).to_contain_text("couldn’t be loaded")
    page.unroute(f"**/_static/{files}/*")
    page.locator(place).get_by_role("button", name="Try again").click()
    expect(page.locator(place).get_by_role("slider")).to_be_visible()


def test_winning_the_covers_third_round_leads_to_the_fourth(page):
    remember(page, {"solved cover-hasty": "true"})
    page.goto(COVER)
    board = page.locator(".board-place")
    board.get_by_role("button", name="Round 3").click()
    win_by_keyboard(board)
    expect(board.locator(".board-levels button:visible")).to_have_text(["Rounds 1–2", "Round 3", "Round 4"])
    press(board, "round 2")
    board.get_by_role("button", name="Round 4: the stress test").click()
    expect(board.locator(".db-title")).to_have_text("The stress test")
