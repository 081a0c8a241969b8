"""A reader can play the network on the board, break a protocol and share the run."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from book.cell_to_board import PUZZLE
from distlib import explore
from distlib.browser._board.display import Stake
from distlib.browser._board.scene import pack
from distlib.puzzles import puzzle
from distlib.transactions.log_based import outbox
from game import games
from tests.book.playing import (
    SHORTEST,
    bet,
    board_of,
    break_the_false_guarantees,
    copied_link,
    open_puzzle,
    open_solved_puzzles,
    open_the_stress_test,
    press,
    replay_to_the_end,
    return_to_the_cover,
    win_by_keyboard,
    win_in,
)
from tests.repository import ROOT

pytestmark = pytest.mark.browser

ON_THE_PAGE = PUZZLE.findall((ROOT / "book/puzzles.md").read_text(encoding="utf-8"))
WON = "Broken in 9 steps. The claim “all or nothing” no longer holds."


def test_a_reader_can_break_a_protocol_by_keyboard_and_share_the_run(page: Page) -> None:
    page.goto("/chapters/transactions/two_phase_commit.html")
    cell = page.locator(".tag_live", has_text="class SendsFirst")
    cell.get_by_role("button", name="Play the network").press("Enter")
    assert win_by_keyboard(cell) == WON
    expect(cell.get_by_role("group", name="Ann’s bank", exact=True)).to_be_visible()  # the protocol's own display

    link = copied_link(cell)
    page.goto("about:blank")
    page.goto(link)
    sent = page.locator(".sent")
    assert WON in str(sent.locator("p").first.text_content())
    assert not sent.locator(".db-board").count()  # nothing runs before a click
    assert not sent.locator("textarea").is_visible()  # the run is shown first, with its code collapsed
    expect(sent.get_by_role("button", name="See the run")).to_be_visible()  # test_shared_games.py opens such links


def test_an_edited_puzzle_is_played_on_its_board_with_the_puzzles_own_story_and_tableau(page: Page) -> None:
    name = "one yes"
    edited = f'from distlib.puzzles import puzzle\n\nfound = explore(**puzzle("{name}"), stop_at_violation=True)'
    page.goto("/book/puzzles.html")
    page.goto(page.evaluate("code => book.link.write('a', {cell: 0, code})", edited))  # how a puzzle's code is opened
    cell = page.locator(".sent")
    cell.get_by_role("button", name="Play the network").click()
    expect(cell.locator(".db-story")).to_have_text(games.display(name).story, use_inner_text=True)
    expect(cell.locator(".db-stage [data-key=Lola] .db-puppet")).to_be_visible()
    win_by_keyboard(cell)
    expect(cell.locator(".db-verdict")).to_have_text("Lola in custard")
    expect(cell.locator(".db-sign", has_text="SPLAT!")).to_be_visible()


@pytest.mark.journey
def test_the_cover_is_played_and_shared_from_a_file_in_under_a_megabyte(page: Page, book: Path) -> None:
    loaded: set[str] = set()
    page.on("request", lambda request: loaded.add(request.url.split("?")[0]))
    page.set_viewport_size({"width": 1280, "height": 800})
    page.goto((book / "book/index.html").as_uri())
    board = page.locator(".board-place")
    board.get_by_role("button", name="Your turn").click()
    assert "Broken in 9 steps" in win_by_keyboard(board)
    assert board.locator(".db-verdict").text_content() == "$40 vanished"
    assert page.evaluate("scrollY") == 0  # the whole round fits a laptop's screen
    files = [Path(url.removeprefix("file://")) for url in loaded if url.startswith("file:")]
    assert sum(file.stat().st_size for file in files) < 1_000_000

    replay_to_the_end(board, copied_link(board))
    assert board.locator(".db-verdict").text_content() == "$40 vanished"
    assert board.get_by_role("img", name="Space-time diagram").is_visible()


def test_a_figure_opens_as_a_replay_from_which_the_reader_can_take_over(page: Page) -> None:
    page.goto("/chapters/transactions/two_phase_commit.html")
    figure = page.locator(".draws_a_run").last
    figure.get_by_role("button", name="Watch and play this run").click()
    figure.get_by_role("slider").press("End")
    figure.get_by_role("button", name="What went wrong?").click()
    figure.get_by_text(WON, exact=True).wait_for()
    figure.get_by_role("button", name="Undo").press("Enter")
    figure.locator(".db-verdict").wait_for(state="detached")
    figure.locator("button.db-letter").first.wait_for()


def test_a_puzzle_can_be_solved_by_keyboard_in_as_few_steps_as_the_model_checker_needs(page):
    loaded = []
    page.on("request", lambda request: loaded.append(request.url))
    page.goto("/book/puzzles.html")
    assert len(ON_THE_PAGE) == page.locator(".puzzle").count() > 10
    for name in ON_THE_PAGE:
        board = board_of(page, name)
        found = explore(**puzzle(name), stop_at_violation=True)
        if traces := [*found.violations.values(), *found.stuck.values()]:
            win_in(board, traces[0][-1].time_seconds - len(games.display(name).prelude))
        else:
            headlines = [guarantee.headline for guarantee in games.display(name).guarantees if guarantee.is_broken_by]
            assert break_the_false_guarantees(board) == headlines
            board.locator("[data-do=declare]").press("Enter")
            board.locator(".db-held").wait_for()
    assert not [url for url in loaded if "pyodide" in url]


def test_the_player_delivers_the_last_envelope_before_a_puzzle_counts_as_solved(page: Page) -> None:
    board = open_puzzle(page, "a-page-for-two")
    press(board, "deliver r1>cache", "lose cache>r1", "timer r1 patience", "timer r2 come", "deliver r2>cache")
    board.locator("[data-do=finale]").wait_for()
    assert not page.locator(".solved").count()
    press(board, "finale")
    expect(board.locator(".db-verdict")).to_have_text("Bob is locked out")
    assert page.locator(".solved").count() == 1


def test_the_player_can_skip_the_deliveries_that_remain_after_a_win(page: Page) -> None:
    open_solved_puzzles(page)
    board = board_of(page, "an audit without locks")
    press(board, "round 2", "skip round")
    expect(board.locator(".db-title")).to_contain_text("Round 3")
    press(board, "timer x pass", "timer x pass", "timer x send", "deliver x>y", "timer y pass", "skip finale")
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 2 of 3")


def test_the_board_announces_a_flaw_but_the_player_must_turn_it_into_harm_and_the_diagram_marks_it(page):
    board = open_puzzle(page, "one yes")
    press(board, "deliver coordinator>p1", "deliver p1")  # no to-do list gets in the way
    expect(board.locator(".db-remark")).to_contain_text("You’ve found a crack")
    assert not board.locator("[data-do=declare]:not([aria-disabled])").count()
    press(board, "deliver coordinator>p2 Prepare", "deliver coordinator>p2 Decision", "deliver coordinator>p1")
    expect(board.locator(".db-stake")).to_contain_text("A perfect catch")  # the flaw did no harm, so the game isn't won
    expect(board.locator(".db-verdict")).to_have_count(0)
    press(board, "undo", "undo", "undo", "timer p1", "deliver p1>p2", "deliver coordinator>p1")
    expect(board.locator(".db-facts")).to_have_text(SHORTEST)
    expect(board.locator(".db-verdict")).to_have_text("Lola in custard")
    expect(board.locator(".db-bubble")).to_be_visible()
    press(board, "replay")
    board.get_by_role("slider").fill("2")
    expect(board.locator(".db-position")).to_have_text("Step 1 of 2")
    expect(board.locator(".db-diagram")).not_to_contain_text("Broken here")
    board.get_by_role("slider").fill("3")
    expect(board.locator(".db-diagram")).to_contain_text("Broken here")


def test_a_win_is_not_called_the_shortest_if_the_player_lost_a_message_for_nothing(page):
    board = open_puzzle(page, "one yes")
    press(board, "deliver coordinator>p1", "lose coordinator>p2", "deliver p1")
    press(board, "timer p1", "deliver p1>p2", "deliver coordinator>p1")
    expect(board.locator(".db-verdict")).to_have_text("Lola in custard")
    expect(board.locator(".db-note")).not_to_contain_text(SHORTEST)


def test_the_stake_counts_a_payment_as_soon_as_the_to_do_list_has_saved_it(page, monkeypatch):
    def count_orders(world):
        orders, _ = outbox.saved(world)
        return Stake("", figures=[("Paid for", str(len(orders)))])

    name = "a shop and its warehouse"
    monkeypatch.setattr(games.display(name), "stake", count_orders)
    script = f"book.levels['a-shop-and-its-warehouse'] = dsBoard.unpack({pack(next(games.levels(name)))});"
    page.route("**/boards/a-shop-and-its-warehouse.js", lambda route: route.fulfill(body=script))
    board = open_puzzle(page, "a-shop-and-its-warehouse")
    press(board, "deliver customer")
    expect(board.locator(".db-amount").first).to_have_text("Paid for 0")
    press(board, "next")
    expect(board.locator(".db-amount").first).to_have_text("Paid for 1")


def test_a_message_that_can_be_overtaken_says_that_it_was_sent_earlier(page):
    board = open_puzzle(page, "everyone-has-acknowledged")
    press(board, "deliver cat>bob")
    expect(board.locator(".db-envelope", has_text="Sent first").locator("b")).to_have_text(["Pizza"])


def test_a_win_that_is_longer_than_the_shortest_earns_its_star_and_leaves_the_second_round_open(page):
    board = open_puzzle(page, "a-bank-times-out")
    press(board, "deliver coordinator>p1", "deliver p1", "deliver p2")
    press(board, "deliver coordinator>p1", "timer p2")  # the model checker times out first, and so is a step sooner
    expect(board.locator(".db-stars")).to_have_accessible_name("Stars: 1 of 3")
    expect(board.locator(".db-note")).not_to_contain_text(SHORTEST)
    press(board, "hunt")
    expect(board.get_by_role("button", name="Round 2")).to_be_visible()


def test_a_crash_before_the_fixed_coordinator_writes_asks_nothing_and_the_votes_in_flight_then_arrive(
    page: Page,
) -> None:
    board = open_the_stress_test(page)
    press(board, "deliver coordinator>p1", "deliver coordinator>p2", "deliver p1", "deliver p2")
    expect(board.get_by_role("group", name="Coordinator", exact=True).locator(".db-pill")).to_have_text("deciding")
    press(board, "plug")  # the crash has left both banks stuck
    bet(board, rightly=False)
    press(board, "deliver coordinator>p1", "deliver coordinator>p2", "declare")
    board.locator(".db-held").wait_for()
    expect(board.locator(".db-amounts")).to_contain_text("$140")  # rather than a timeout and an abort


def test_the_recovery_can_be_skipped(page: Page) -> None:
    board = open_the_stress_test(page)
    block_both = ("deliver coordinator>p1 Prepare", "deliver coordinator>p2 Prepare", "crash coordinator")
    press(board, *block_both)
    bet(board, rightly=False)
    press(board, *block_both)
    page.emulate_media(reduced_motion="no-preference")
    press(board, "declare")
    # Timers are disabled after the click, so the recovery can end only if it doesn't pause again.
    board.locator("[data-do=skip]").evaluate("skip => { skip.click(); window.setTimeout = () => {}; }")
    board.locator(".db-stamp .db-held").wait_for()


def test_a_message_that_must_wait_for_an_earlier_one_says_so(page: Page) -> None:
    board = open_puzzle(page, "money-in-flight")
    press(board, "timer b", "deliver a>b Marker")
    waiting = board.locator(".db-envelope", has_text="Bob’s “$20” goes first")
    expect(waiting.locator(".db-letter")).to_have_attribute("data-do", re.compile("^deliver b>c Marker"))


def test_another_move_finishes_a_to_do_list_only_if_the_player_has_not_started_on_it(page: Page) -> None:
    board = open_puzzle(page, "vote-then-save")
    disk = board.get_by_role("group", name="Sparky", exact=True).locator(".db-disk")
    press(board, "timer p1", "deliver coordinator>p2", "deliver p1>p2")
    expect(disk).to_contain_text("head")
    press(board, "reset", "timer p1", "deliver coordinator>p2", "next")
    board.locator("[aria-busy=false] [data-do^='deliver p1>p2']").press("Enter")
    board.locator(".db-note").get_by_text("Finish the to-do list first").wait_for()
    expect(disk).to_contain_text("Empty")


def test_a_prelude_cannot_be_undone_but_is_part_of_a_shared_run(page):
    board = open_puzzle(page, "a-bank-times-out")
    press(board, "deliver coordinator>p1", "undo")
    expect(board.locator("[data-do=undo]")).to_be_disabled()
    expect(board.locator(".db-said")).to_have_text(f"So far: {games.display('a bank times out').opening}")
    expect(board.get_by_role("group", name="Dan", exact=True)).to_contain_text("said yes")
    win_by_keyboard(board)
    harm = board.locator(".db-verdict").text_content()
    replay_to_the_end(board, copied_link(board))
    expect(board.locator(".db-verdict")).to_have_text(harm)
    expect(board.locator(".db-lane-names span")).to_have_count(3)  # none for the app, which never appears


def test_a_restart_notice_does_not_crowd_the_payment_puzzles(page: Page) -> None:
    board = open_puzzle(page, "a-short-log")
    press(board, "deliver p1>coordinator", "crash coordinator", "start coordinator")
    expect(board.locator(".db-letter b")).to_have_text(["Yes"])
    press(board, "resend")
    expect(board.locator("[data-do^=option]").first).to_be_visible()
    expect(board.locator("[data-do^=option][data-do*=Recover]")).to_have_count(0)


STOPPED_AT_THE_VIOLATION = [
    ("one-yes", "Pj0ed6pOx", "Lola in custard"),
    ("a-file-moves", "iF_sykTY05mL", "Ann’s essay is gone"),
    ("a-page-for-two", "TOnS7MiVD", "Bob is locked out"),
    ("vote-then-save", "Pj0ed6pOxgXVPeU", "Half a horse"),
    ("everyone-has-acknowledged", "MJT6YiSlqDnc", "Two tables for one"),
]


def test_a_stored_link_that_stops_at_the_violation_still_plays_out_its_harm(page):
    page.goto("/book/puzzles.html")
    for name, run, harm in STOPPED_AT_THE_VIOLATION:
        page.goto(page.evaluate("(sent) => book.link.write('d', sent)", {"board": name, "run": run}))
        board = page.locator(f"[data-boards={name}]")
        board.get_by_role("slider").press("End")
        expect(board.locator(".db-verdict")).to_have_text(harm)


def test_the_only_copy_of_the_essay_cannot_be_resent_once_it_is_lost(page):
    board = open_puzzle(page, "a-file-moves")
    press(board, "deliver client>s1", "deliver directory>s1", "lose s1>s2", "resend")
    expect(board.locator(".db-options b")).to_have_text(["Send the file", "Save essay"])
    board.get_by_role("button", name="Never mind").click()
    press(board, "deliver s1>client")
    expect(board.locator(".db-verdict")).to_have_text("Ann’s essay is gone")


def test_a_retry_runs_without_a_to_do_list(page: Page) -> None:
    board = open_puzzle(page, "one-yes")
    press(board, "deliver coordinator>p1", "timer p1")
    board.locator(".db-said", has_text="Say “Hurry up!”").wait_for()
    assert not board.locator(".db-todo").is_visible()


def test_wrongly_saying_that_nobody_can_break_it_says_so_and_keeps_the_moves(page: Page) -> None:
    board = open_puzzle(page, "a-file-moves")
    press(board, "deliver directory>s1")
    assert not board.locator("[data-do=declare]").count()  # an attack must fail first
    press(board, "deliver client>s1", "deliver s1>s2", "deliver s2>directory", "timer client")
    press(board, "deliver client>directory", "deliver directory>client", "deliver client>s2", "deliver s2>client")
    board.locator("[data-do=declare]").wait_for()
    stage = board.locator(".db-stage").text_content()
    board.get_by_role("button", name="Nobody can break it").click()
    board.locator(".db-note").get_by_text("Not so").wait_for()
    page.evaluate("new Promise((wake) => setTimeout(wake))")  # the board looks ahead, and then draws the message again
    expect(board.locator(".db-said")).to_contain_text("it can be broken")
    assert board.locator(".db-stage").text_content() == stage
    assert "You have solved 0 of " in str(page.locator(".solved-count").text_content())


def test_a_hint_is_visible_to_a_mouse_user_and_forfeits_the_star(page: Page) -> None:
    board = open_puzzle(page, "one-yes")
    board.locator("[data-do=hint]").click()
    board.locator("[data-do=hint]").click()  # the first hint was a nudge
    ready = board.locator(".db-pointed, .db-stars")
    while ready.evaluate("next => next.matches('button')"):
        expect(ready).to_have_css("outline-width", "4px")
        ready.click()
    expect(ready).to_have_accessible_name("Stars: 0 of 3")
    expect(board.locator(".db-facts")).to_contain_text(SHORTEST)


def test_markup_in_a_scene_is_shown_as_text(page: Page) -> None:
    page.goto("/book/index.html")
    page.locator(".db-board").wait_for()
    markup = "<img src=x>"
    page.evaluate(
        """(markup) => {
          const level = JSON.stringify({ ...book.levels["cover-hasty"], scenes: [] });
          const altered = JSON.parse(level.replace(/Prepare|Coordinator|calm/g, markup));
          dsBoard.play(document.querySelector(".board-place"), altered);
        }""",
        markup,
    )
    assert page.locator(".db-letter b").first.text_content() == markup
    assert not page.locator(".db-board img").count()


def test_surviving_mutants_are_reported_after_the_verdict(page: Page) -> None:
    page.goto("/book/your_own.html")
    cell = page.locator(".tag_live", has_text="class Release").nth(1)
    cell.get_by_role("button", name="Run", exact=True).click()
    answers = cell.locator("[aria-live] pre")
    answers.nth(1).wait_for()
    assert "always holds" in str(answers.nth(0).text_content())
    expect(answers.nth(0)).to_be_in_viewport()  # despite the long code above it
    assert "The claims also hold if any one of these is removed" in str(answers.nth(1).text_content())


def test_the_liars_vote_goes_to_everybody_in_one_move_and_every_copy_is_in_the_diagram(page):
    board = open_puzzle(page, "a-majority-with-a-liar")
    board.get_by_role("button", name="Vote “Bike”", exact=True).click()
    expect(board.locator("[data-do^='deliver liar'] b")).to_have_text(["Bike", "Bike"])
    press(board, "undo")
    expect(board.locator("[data-do^='deliver liar']")).to_have_count(0)
    press(board, "send liar>a Vote(value x", "deliver liar>a")
    press(board, "send liar>a Vote(value y")
    press(board, "deliver liar>b Vote(value y", "replay")
    board.get_by_role("slider").press("End")
    expect(board.get_by_role("button", name="Back to the result")).to_be_visible()
    expect(board.locator(".db-arrow")).to_have_count(6)  # two honest votes, and Mal's two votes to both friends


def test_a_plug_and_the_count_of_crashes_appear_only_where_a_crash_can_help(page):
    page.goto("/book/puzzles.html#a-short-log")
    trip = board_of(page, "a short log")
    trip.locator(".db-stage").wait_for()
    expect(trip.locator("[data-do^=crash]")).to_have_accessible_name("Pull the plug on Travel agent")
    expect(trip.locator(".db-crashes")).to_have_count(1)
    circus = board_of(page, "one yes")
    circus.locator(".db-stage").wait_for()
    expect(circus.locator(".db-card")).to_have_count(3)
    expect(circus.locator("[data-do^=crash], .db-crashes, .db-keyCrash")).to_have_count(0)


def test_the_board_explains_envelopes_only_once_one_is_in_flight(page):
    board = open_puzzle(page, "back from the dead")
    board.locator(".db-opening").wait_for()
    expect(board.locator(".db-keyLose")).to_have_count(0)
    expect(board.locator(".db-note")).not_to_contain_text("Tap an envelope")
    board.get_by_role("button", name="Sync").first.click()
    expect(board.locator(".db-note")).to_contain_text("Tap an envelope")
    expect(board_of(page, "a bank times out").locator(".db-keyLose")).to_have_count(1)


def test_the_covers_third_round_is_won_by_keyboard_and_unlocks_the_stress_test(page):
    board = return_to_the_cover(page)
    win_by_keyboard(board)
    tabs = board.locator(".board-levels button")
    expect(tabs).to_have_text(["Rounds 1–2", "Round 3"])
    tabs.last.press("Enter")
    expect(board.locator(".db-title")).to_have_text("Make $40 appear")
    assert win_by_keyboard(board) == SHORTEST
    board.get_by_role("button", name="Finish").press("Enter")
    expect(board.locator(".db-takeaway")).to_contain_text("idempotent")
    page.reload()
    expect(tabs).to_have_text(["Rounds 1–2", "Round 3", "Round 4"])
    expect(board.locator(".db-photo > b")).to_have_text(["$40 vanished", re.compile(r"\$40 .*")])


def test_the_replay_of_a_prelude_does_not_call_a_hidden_message_a_duplicate(page):
    board = open_puzzle(page, "a short log")
    win_by_keyboard(board)
    press(board, "replay")
    slider = board.get_by_role("slider")
    slider.press("Home")
    captions = []
    while "Before your first move" in (caption := board.locator(".db-note").text_content()):
        captions.append(caption)
        slider.press("ArrowRight")
    assert any("Hotel gets" in caption for caption in captions)
    assert not any("duplicate" in caption for caption in captions)
