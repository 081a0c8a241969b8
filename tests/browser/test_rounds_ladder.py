"""Two locks can deadlock even if no message is lost."""

from __future__ import annotations

from distlib.browser._board import games
from distlib.browser._board.changes.scores_ladder import LADDER
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from tests.browser.moves import note_and_win

GRANTS = ("deliver cache>", "deliver database>")


def board():
    return LADDER.board(games.arguments("a page for two"))


def test_the_earlier_attacks_are_ruled_out_because_no_message_can_be_lost_and_nobody_can_leave():
    assert {move["kind"] for move in board().scene("")["moves"]} == {"deliver"}


def test_the_score_goes_up_if_the_same_fan_is_first_in_both_queues():
    requests = ("deliver r1>cache", "deliver r1>database", "deliver r2>cache", "deliver r2>database")
    note, won = note_and_win(board(), *requests, *GRANTS)
    assert "chalks up" in note
    assert not won


def test_only_a_global_lock_order_prevents_the_deadlock_and_only_retries_survive_lost_calls():
    designs = BLUEPRINTS["a page for two"].level(games.arguments("a page for two"))["designs"]
    assert [design["keys"] for design in designs if design["verdict"] == "holds"] == [("same", "retry")]
    assert all((design["harm"] == "Stuck up a ladder") == (design["keys"][0] != "same") for design in designs)
