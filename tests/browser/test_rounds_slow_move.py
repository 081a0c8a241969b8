"""The slow move's two false guarantees fall to different attacks."""

from __future__ import annotations

from tests.browser.moves import guarantees_broken

NAME = "a file moves slowly"
ASK = ("timer client", "deliver client>directory")
MOVE = ("deliver s1>s2", "deliver s2>directory")
NEW_ADDRESS, OLD_ADDRESS = (f"deliver directory>client At(server {server})" for server in ("s2", "s1"))
SAVE, DELETE = "deliver client>s1 Write", "deliver directory>s1 Drop"


def test_old_directions_break_the_first_guarantee_only_once_the_fish_have_moved_in():
    assert guarantees_broken(NAME, *ASK, *MOVE, DELETE, OLD_ADDRESS) == {0}
    assert not guarantees_broken(NAME, *ASK, *MOVE, OLD_ADDRESS, DELETE)


def test_directions_that_ann_asks_for_after_the_move_break_nothing():
    assert not guarantees_broken(NAME, *MOVE, DELETE, *ASK, NEW_ADDRESS)


def test_reordered_directions_break_only_the_second_guarantee():
    assert guarantees_broken(NAME, *ASK, *MOVE, *ASK, NEW_ADDRESS, OLD_ADDRESS) == {1}


def test_a_late_save_breaks_nothing():
    assert not guarantees_broken(NAME, *MOVE, DELETE, SAVE)
