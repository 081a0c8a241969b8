"""The box office's design round has to keep the promise on disk for as long as Bob may rely on it."""

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.board import Board
from distlib.browser._board.changes.script import Move, scripted_frames
from distlib.browser._board.designs.puzzles import BLUEPRINTS

NAME = "a promise in memory"
WINNER = dict(BLUEPRINTS[NAME].drafts())["before", "sold"]


def test_only_a_promise_that_is_saved_first_and_kept_until_the_sale_holds():
    designs = BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]
    assert [design["keys"] for design in designs if design["verdict"] == "holds"] == [("before", "sold")]


def test_the_winning_design_keeps_its_promise_even_after_three_crashes():
    explore(**{**games.arguments(NAME), **WINNER.arguments, "crashes": {"a1": 3}}).require_holds()


def test_bob_can_ask_again_if_a_crash_comes_between_the_save_and_the_slip():
    board = Board(display=WINNER.display, **{**games.arguments(NAME), **WINNER.arguments})
    request = "deliver q>a1 Prepare"
    retry = ("start a1", request, "deliver a1>q Promise", "deliver q>a1 Accept")
    *_, last = scripted_frames(board, [Move(request, crash_after=1), *map(Move, retry)])
    assert "last sale: Bob" in str(last["scene"]["nodes"])
