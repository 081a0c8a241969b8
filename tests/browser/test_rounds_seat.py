"""The box office's later rounds survive the first round's crash, and fall to new attacks."""

from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES

NAME = "a promise in memory"
BOB_ASKS, ANN_BOOKS = "deliver q>a1 Prepare", "deliver p>a1 Accept"
BOB_BOOKS = ("deliver a1>q Promise", "deliver q>a1 Accept")
CRASH = ("crash a1", "start a1", "deliver a1>q _Question")
ANSWER, SIGNATURE = "deliver q>a1 Reminder", "deliver q>a1 _Signature"


def scene_after(*keys, change=1):
    board = CHANGES[NAME][change].board(games.arguments(NAME))
    return board.scene("".join(step.letters for step in board._steps_of(keys)))


def test_a_slip_in_flight_no_longer_lets_ann_in():
    scene = scene_after(ANSWER)
    assert "keeping Ann out" in str(scene["nodes"])


def test_the_last_round_starts_after_the_crash_with_the_promise_only_on_disk():
    scene = scene_after()
    assert {letter["text"] for letter in scene["flying"]} == {"Book for Ann", "Hold slip", "I have no slip"}
    assert "no promise" in str(scene["nodes"])
    assert str(scene["nodes"]).count("promise to Bob") == 1


def test_a_signature_that_follows_the_answer_leaves_the_promise_in_memory():
    scene = scene_after(BOB_BOOKS[0], ANSWER, SIGNATURE)
    assert "keeping Ann out" in str(scene["nodes"])


def test_bob_is_refused_if_his_signature_overtakes_his_answer():
    slip, booking = BOB_BOOKS
    assert scene_after(slip, SIGNATURE, ANSWER, ANN_BOOKS, booking)["won"]["harm"] == "Signed, sealed, refused"


def test_asking_bob_fails_only_if_his_slip_is_still_in_flight():
    slip, booking = BOB_BOOKS
    crash = (*CRASH, ANSWER)
    assert "keeping Ann out" in str(scene_after(slip, *crash, change=0)["nodes"])
    assert scene_after(*crash, ANN_BOOKS, slip, booking, change=0)["won"]["harm"] == "Bob is left outside"


def test_the_box_office_shows_no_promise_to_bob_if_he_was_too_late_for_a_slip():
    board = games.board(NAME)
    keys = (*board.display.prelude, ANN_BOOKS, BOB_ASKS)
    assert "promise to Bob" not in str(board.scene("".join(step.letters for step in board._steps_of(keys)))["nodes"])
