"""In “A page for two”, the player wins by interfering with messages, and each round takes its own idea."""

from __future__ import annotations

from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from tests.browser.moves import last_frame, note_and_win

NAME = "a page for two"


def test_no_button_sends_ann_away():
    board = games.board(NAME)
    nodes = last_frame(board, *board.display.prelude)["scene"]["nodes"]
    assert [timer["text"] for node in nodes for timer in node["timers"] if timer["text"]] == ["Ask for the score"]


def test_once_bob_is_refused_only_the_loss_of_the_phone_is_left_to_do():
    board = games.board(NAME)
    _, won = note_and_win(board, *board.display.prelude, "timer r2 come", "deliver r2>cache")
    events = [frame["event"] for frame in won["aftermath"]]
    assert [(event["kind"], event["envelope"]["text"]) for event in events] == [("lose", "The phone")]


def test_a_lost_call_does_no_harm_once_the_scoreboard_retries():
    note, won = note_and_win(CHANGES[NAME][1].board(games.arguments(NAME)), "lose cache>database")
    assert "call again" in note
    assert not won


def test_only_a_timeout_on_each_waiting_side_gets_bob_the_score():
    designs = BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]
    assert [design["keys"] for design in designs if design["verdict"] == "holds"] == [("retry", "poll")]
