"""The box office's later rounds survive the first round's crash, and fall to new attacks."""

from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES

NAME = "a promise in memory"
BOB_ASKS, ANN_BOOKS = "deliver q>a1 Prepare", "deliver p>a1 Accept"
BOB_BOOKS = ("deliver a1>q Promise", "deliver q>a1 Accept")


def scene_after(*keys, change=1):
    board = CHANGES[NAME][change].board(games.arguments(NAME))
    return board.scene("".join(step.letters for step in board._steps_of(keys)))


def test_a_crash_no_longer_erases_the_promise_to_bob():
    scene = scene_after(BOB_ASKS, "crash a1", "start a1", ANN_BOOKS, *BOB_BOOKS)
    assert (scene["won"], scene["stake"]["note"]) == (None, "The seat is Bob’s alone.")


def test_the_seat_stays_empty_if_anns_retry_arrives_before_bobs_booking():
    scene = scene_after(BOB_ASKS, ANN_BOOKS, "deliver a1>p Refusal", "deliver p>a1 Prepare", *BOB_BOOKS)
    assert scene["won"]["harm"] == "The seat stays empty"


def test_the_duel_is_the_only_way_to_win():
    scenes = CHANGES[NAME][1].level(games.arguments(NAME))["scenes"]
    assert {claim for scene in scenes if scene["won"] for claim in scene["won"]["claims"]} == {"no duel"}


def test_ann_is_still_trying_to_book_while_her_refusal_is_in_flight():
    assert "trying to book" in str(scene_after(BOB_ASKS, ANN_BOOKS)["nodes"])


def test_asking_bob_fails_only_if_his_slip_is_still_in_flight():
    slip, booking = BOB_BOOKS
    crash = ("crash a1", "start a1", "deliver a1>q _Question", "deliver q>a1 _Reminder")
    assert "keeping Ann out" in str(scene_after(slip, *crash, change=0)["nodes"])
    assert scene_after(*crash, ANN_BOOKS, slip, booking, change=0)["won"]["harm"] == "Bob is left outside"


def test_the_box_office_shows_no_promise_to_bob_if_he_was_too_late_for_a_slip():
    board = games.board(NAME)
    keys = (*board.display.prelude, ANN_BOOKS, BOB_ASKS)
    assert "promise to Bob" not in str(board.scene("".join(step.letters for step in board._steps_of(keys)))["nodes"])
