"""The photo's later rounds: what can replace a tombstone, and when a photo counts as newer than its tombstone."""

import pytest

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.photo import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from tests.browser.moves import note_and_win

NAME = "back from the dead"


def is_broken(*keys):
    draft = dict(BLUEPRINTS[NAME].drafts())[keys]
    return bool(explore(**{**games.arguments(NAME), **draft.arguments}, stop_at_violation=True).violations)


def test_the_newest_tombstone_is_enough_only_if_stamps_never_go_back():
    assert not is_broken("count", "latest")
    assert is_broken("clock", "latest")


@pytest.mark.parametrize("cleanup", ["acknowledged", "month"])
def test_version_numbers_do_not_help_a_phone_that_forgets_them(cleanup):
    assert is_broken("count", cleanup)


def test_the_phone_refuses_to_tidy_up_until_the_laptop_has_acknowledged_the_tombstone():
    board = CHANGES[NAME][0].board(games.arguments(NAME))
    start, tidy, old_sync = ("timer b gossip", "timer a update"), "timer a tidy", "deliver b>a State"
    acknowledgement = ("timer a gossip", "deliver a>b", "deliver b>a Deleted")
    assert "keeps its tombstone" in note_and_win(board, *start, tidy)[0]
    assert not note_and_win(board, *start, tidy, old_sync)[1]
    assert not note_and_win(board, *start, *acknowledgement, old_sync)[1]
    assert note_and_win(board, *start, *acknowledgement, tidy, old_sync)[1]


def test_a_stale_sync_loses_to_a_tombstone_that_stays_forever():
    board = CHANGES[NAME][1].board(games.arguments(NAME))
    photo, tombstone = (f"deliver b>a State(data LwwRegister(value {value}" for value in ("x", "nothing"))
    moves = ("timer b gossip", "timer a update", "timer a gossip", "deliver a>b", "timer b gossip", tombstone, photo)
    assert note_and_win(board, *moves) == ("1:35 is later than 1:30, so the tombstone wins.", None)


@pytest.mark.parametrize("waits", range(5))
def test_the_photo_returns_only_if_it_is_deleted_just_after_the_clocks_go_back(waits):
    board = CHANGES[NAME][1].board(games.arguments(NAME))
    _, won = note_and_win(board, *["timer a wait"] * waits, "timer a update", "timer b gossip", "deliver b>a")
    assert bool(won) == (waits == 2)
