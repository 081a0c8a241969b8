"""The travel agent's hotfixes survive the obvious attacks, and fall only to a message that is held back."""

from distlib.browser._board import games
from distlib.browser._board.changes.short_log import CHANGES
from tests.browser.moves import note_and_win

NAME = "a short log"
RETRYING, OPTIMISTIC = CHANGES[NAME]
YES_1, YES_2 = (f"deliver p2>coordinator Vote(transfer t{number}" for number in (1, 2))
DECISION_1, DECISION_2 = (f"deliver coordinator>p2 Decision(transfer t{number}" for number in (1, 2))
RETRY = "deliver coordinator>p2 Prepare"
ASK = ("timer p2", "deliver p2>coordinator Ask")
NO, CRASH = "deliver p1>coordinator Vote", ("crash coordinator", "start coordinator")


def play(change, *keys):
    return note_and_win(change.board(games.arguments(NAME)), *keys)


def test_the_hotel_refuses_a_retry_while_a_room_is_on_hold():
    note, _ = play(RETRYING, "timer coordinator", YES_1, RETRY)
    assert "says no" in note


def test_a_retry_that_arrives_after_the_commit_books_a_second_room():
    _, won = play(RETRYING, "timer coordinator", YES_1, DECISION_1, RETRY, YES_2, DECISION_2)
    assert won["harm"] == "Two holidays, one Alice"


def test_the_agent_does_not_answer_before_the_vote():
    note, _ = play(OPTIMISTIC, *ASK)
    assert "won’t answer yet" in note


def test_a_crash_after_the_timeout_no_longer_erases_the_abort():
    note, _ = play(OPTIMISTIC, "timer coordinator", *CRASH, *ASK)
    assert "answers “Cancel”" in note


def test_a_no_that_arrives_after_the_crash_still_aborts_the_trip():
    note, _ = play(OPTIMISTIC, *CRASH, NO, *ASK)
    assert "answers “Cancel”" in note


def test_a_crash_before_the_decision_books_a_room_without_a_flight():
    _, won = play(OPTIMISTIC, *CRASH, *ASK, f"{DECISION_1}, state committed")
    assert won["harm"] == "A bed, but no flight"
