"""The travel agent's hotfixes survive the obvious attacks, and fall only to a message that is held back."""

from distlib.browser._board import games
from distlib.browser._board.changes.short_log import CHANGES
from tests.browser.moves import note_and_win

NAME = "a short log"
RETRYING, ONE_LINE = CHANGES[NAME]
YES_1, YES_2 = (f"deliver p2>coordinator Vote(transfer t{number}" for number in (1, 2))
DECISION_1, DECISION_2 = (f"deliver coordinator>p2 Decision(transfer t{number}" for number in (1, 2))
RETRY = "deliver coordinator>p2 Prepare"
ASK = ("timer p2", "deliver p2>coordinator Ask")
NO = "deliver p1>coordinator Vote"


def play(change, *keys):
    return note_and_win(change.board(games.arguments(NAME)), *keys)


def test_the_first_round_blames_the_missing_number_when_an_old_yes_counts():
    prelude = games.board(NAME).display.prelude
    retry = ("timer coordinator", "crash coordinator", "start coordinator", "deliver customer")
    note, _ = note_and_win(games.board(NAME), *prelude, *retry, YES_1)
    assert "has no number" in note


def test_the_hotel_refuses_a_retry_while_a_room_is_on_hold():
    note, _ = play(RETRYING, "timer coordinator", YES_1, RETRY)
    assert "says no" in note


def test_a_retry_that_arrives_after_the_commit_books_a_second_room():
    _, won = play(RETRYING, "timer coordinator", YES_1, DECISION_1, RETRY, YES_2, DECISION_2)
    assert won["harm"] == "Two holidays, one Alice"


def test_the_agent_does_not_answer_before_the_vote():
    note, _ = play(ONE_LINE, *ASK)
    assert "won’t answer yet" in note


def test_a_missed_cancel_is_repeated_while_the_mark_is_below_it():
    note, _ = play(ONE_LINE, NO, *ASK)
    assert "answers “Cancel”" in note


def test_a_later_booking_does_no_harm_while_the_earlier_request_is_undecided():
    note, _ = play(ONE_LINE, YES_2, *ASK)
    assert "won’t answer yet" in note


def test_a_later_booking_moves_the_mark_past_a_cancelled_request():
    _, won = play(ONE_LINE, NO, YES_2, *ASK, f"{DECISION_1}, state committed")
    assert won["harm"] == "A bed, but no flight"
