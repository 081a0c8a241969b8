"""Each fix for the hungry tellers stops the first attack, and the design that always waits doesn't win."""

from distlib.browser._board import games
from distlib.browser._board.changes.bank_timeout import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from tests.browser.moves import last_frame, note_and_win

NAME = "a bank times out"
STANDBY, PERMISSION = CHANGES[NAME]
CATS_YES, CATS_REQUEST = "deliver p1>coordinator Vote", "deliver p1>coordinator MayICancel"
CAT_STANDS_BY = "deliver coordinator>p1 _PreCommit"


def play(change, *keys):
    return note_and_win(change.board(games.arguments(NAME)), *keys)


def test_standby_stops_a_yes_from_lunch_but_lets_cat_start_a_job_that_is_off():
    note, won = play(STANDBY, "timer p1", CATS_YES, CAT_STANDS_BY)
    assert "old trick fails" in note
    assert not won
    _, won = play(STANDBY, CATS_YES, CAT_STANDS_BY, "timer p1", "timer coordinator")
    assert won["harm"] == "The horse retires rich"


def test_starting_work_is_no_win_while_dan_may_still_come():
    board = STANDBY.board(games.arguments(NAME))
    scene = board.scene(last_frame(board, CATS_YES, CAT_STANDS_BY, "timer p1")["run"])
    assert not scene["won"]
    assert "Dan hasn’t gone home" in scene["stake"]["note"]


def test_asking_for_lunch_stops_a_delayed_yes_but_not_a_duplicate():
    note, won = play(PERMISSION, "timer p1", CATS_REQUEST)
    assert "old trick fails" in note
    assert not won
    leaves = (CATS_YES, "timer p1", CATS_REQUEST, "deliver coordinator>p1 GoAhead")
    _, won = play(PERMISSION, *leaves, CATS_YES, "deliver p2>coordinator Vote")
    assert won["harm"] == "Forty miles with no gold"


def test_a_teller_must_wait_after_a_yes_but_not_before_it():
    designs = BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]
    safe = {design["keys"]: design["verdict"] for design in designs if design["verdict"] != "broken"}
    assert safe == {("leave", "ask", "abort"): "holds", ("ask", "ask", "abort"): "idle"}
