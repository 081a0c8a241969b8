"""The Ferris wheel's first round follows the race that matters, and its second needs a different attack."""

from __future__ import annotations

from distlib.browser._board.board import Board
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.displays.puzzles import DISPLAYS
from distlib.puzzles import puzzle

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
        assert notes[-1] == "Ann’s rider was counted, then erased."


def test_the_status_line_says_why_the_other_orders_erase_nobody():
    assert "Bob’s read will see it" in notes_during(ANN_WRITES)[-1]
    assert "safe" in notes_during(ANN_WRITES, READ)[-1]
    assert "Ann will be refused" in notes_during(READ, ANSWER, SET, BOB_WRITES)[-1]


def second_round(*keys):
    """Return the second round's headline and count after these moves."""
    board = CHANGES[NAME][0].board(puzzle(NAME))
    world = board.space.world(board._steps_of(keys)[-1].state)
    return board.display.harm(world), world.nodes["disk"].count


CHECK, VERDICT = "deliver disk>lock", "deliver lock>disk"
BOB_READS = ("timer lock", "deliver lock>bob", READ, ANSWER)
BOB_FINISHES = (BOB_WRITES, CHECK, VERDICT)


def test_asking_the_lock_stops_the_first_rounds_late_write():
    assert second_round(*BOB_READS, ANN_WRITES, CHECK, VERDICT) == ("", 0)


def test_an_approval_that_arrives_after_bobs_read_erases_a_rider():
    assert second_round(ANN_WRITES, CHECK, *BOB_READS, VERDICT, *BOB_FINISHES) == ("Checked, approved, stranded", 1)


def test_the_figures_tell_an_erased_rider_from_one_who_was_never_counted():
    board = Board(display=DISPLAYS[NAME], **puzzle(NAME))
    for keys, erased in (((BOB_WRITES, ANN_WRITES), "0"), ((ANN_WRITES, BOB_WRITES), "1")):
        last = board._steps_of([*board.display.prelude, READ, ANSWER, SET, *keys])[-1]
        assert dict(board.display.stake(board.space.world(last.state)).figures)["Erased"] == erased
