"""The Ferris wheel's first round follows the race that matters, and its second needs a different attack."""

from __future__ import annotations

from distlib.browser._board.board import Board
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.displays.puzzles import DISPLAYS
from distlib.puzzles import puzzle
from tests.browser.moves import note_and_win

NAME = "a lock with fencing tokens"
READ, ANSWER, SET = "deliver bob>disk Read", "deliver disk>bob Count", "timer bob 0"
ANN_WRITES, BOB_WRITES = "deliver ann>disk Write", "deliver bob>disk Write"


def notes_during(*keys):
    """Return the status line after the prelude, and after each of these moves."""
    board = Board(display=DISPLAYS[NAME], **puzzle(NAME))
    steps = board._steps_of([*board.display.prelude, *keys])[-len(keys) - 1 :]
    return [board.display.stake(board.space.world(step.state)).note for step in steps]


def test_every_move_of_a_win_changes_the_status_line():
    for keys in ((READ, ANSWER, ANN_WRITES, SET), (READ, ANN_WRITES, ANSWER, SET), (READ, ANSWER, SET, ANN_WRITES)):
        notes = notes_during(*keys, BOB_WRITES)
        assert len(set(notes)) == len(notes)
        assert notes[-1] == "Rex was counted, then erased."


def test_the_status_line_says_why_the_other_orders_erase_nobody():
    assert "Bob’s read will see that" in notes_during(ANN_WRITES)[-1]
    assert "safe" in notes_during(ANN_WRITES, READ)[-1]
    assert "Ann will be refused" in notes_during(READ, ANSWER, SET, BOB_WRITES)[-1]


def second_round(*keys):
    """Return the second round's last note, and its win if there is one, after these moves."""
    return note_and_win(CHANGES[NAME][0].board(puzzle(NAME)), *keys)


UNLOCK, BOB_LOADS = "deliver ann>lock", ("deliver bob>lock", "deliver lock>bob")


def test_delaying_anns_unlock_only_keeps_bob_waiting():
    assert "old trick" in second_round(BOB_LOADS[0])[0]
    assert not second_round(BOB_LOADS[0], UNLOCK, BOB_LOADS[1])[1]


def test_a_duplicate_unlock_starts_the_wheel_once_its_key_has_been_reused():
    assert not second_round(UNLOCK, *BOB_LOADS)[1]
    assert second_round(UNLOCK, *BOB_LOADS, UNLOCK)[1]["harm"] == "A flying pony"


def test_the_figures_tell_an_erased_rider_from_one_who_was_never_counted():
    board = Board(display=DISPLAYS[NAME], **puzzle(NAME))
    for keys, erased in (((BOB_WRITES, ANN_WRITES), "0"), ((ANN_WRITES, BOB_WRITES), "1")):
        last = board._steps_of([*board.display.prelude, READ, ANSWER, SET, *keys])[-1]
        assert dict(board.display.stake(board.space.world(last.state)).figures)["Erased"] == erased
