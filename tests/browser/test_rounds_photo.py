"""The photo's later rounds: where a tombstone has to be, and when a photo counts as newer than its tombstone."""

import pytest

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.photo import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from tests.browser.moves import note_and_win

NAME = "back from the dead"


def is_broken(*keys, **more):
    draft = dict(BLUEPRINTS[NAME].drafts())[keys]
    return bool(explore(**{**games.arguments(NAME), **draft.arguments, **more}, stop_at_violation=True).violations)


def test_a_tombstone_on_the_phone_protects_the_phone_but_not_the_laptop():
    assert not is_broken("a", "both", always=games.arguments(NAME)["always"])
    assert is_broken("a", "both")


def test_a_tombstone_on_the_laptop_is_enough_only_if_photos_travel_one_way():
    assert not is_broken("b", "one")
    assert is_broken("b", "both")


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
