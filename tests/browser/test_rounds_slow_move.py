"""The slow move's guarantees and rounds fall to different attacks."""

from __future__ import annotations

from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from tests.browser.moves import guarantees_broken, note_and_win

NAME = "a file moves slowly"
ASK = ("timer client", "deliver client>directory")
MOVE = ("deliver s1>s2", "deliver s2>directory")
NEW_ADDRESS, OLD_ADDRESS = (f"deliver directory>client At(server {server})" for server in ("s2", "s1"))
SAVE, DELETE = "deliver client>s1 Write", "deliver directory>s1 Drop"


def test_a_save_breaks_the_first_guarantee_only_once_the_fish_have_moved_in():
    assert guarantees_broken(NAME, *MOVE, DELETE, SAVE) == {0}
    assert not guarantees_broken(NAME, *MOVE, SAVE, DELETE)


def test_a_retried_save_can_land_in_the_fish_tank_too():
    assert guarantees_broken(NAME, SAVE, *ASK, *MOVE, DELETE, OLD_ADDRESS, SAVE) == {0}


def test_directions_that_ann_asks_for_after_the_move_break_nothing():
    assert not guarantees_broken(NAME, *MOVE, DELETE, *ASK, NEW_ADDRESS)


def test_reordered_directions_break_only_the_second_guarantee():
    assert guarantees_broken(NAME, *ASK, *MOVE, *ASK, NEW_ADDRESS, OLD_ADDRESS) == {1}


def test_a_server_that_never_freezes_loses_only_a_save_between_the_check_and_the_wipe():
    board = CHANGES[NAME][1].board(games.arguments(NAME))
    check, saved = "deliver directory>s1 AnyChanges", "deliver s1>client"
    no_changes = "deliver s1>directory"
    assert note_and_win(board, *MOVE, check, no_changes, SAVE, saved, DELETE)[1]
    assert not note_and_win(board, *MOVE, SAVE, saved, check, *MOVE, DELETE)[1]
    assert not note_and_win(board, *MOVE, check, no_changes, DELETE, SAVE)[1]


def test_a_save_while_the_file_is_in_flight_starts_no_loop_if_the_server_never_freezes():
    note, won = note_and_win(CHANGES[NAME][1].board(games.arguments(NAME)), SAVE)
    assert "no loop" in note
    assert not won
