"""The group chat's numbered texts resist the earlier attacks, and fall to a restart that reuses a number."""

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from tests.browser.moves import last_frame

NAME = "everyone has acknowledged"
NUMBERING = CHANGES[NAME][1]


def test_neither_overtaking_nor_duplicates_beat_numbered_texts_without_a_restart():
    def has_kept_count(world):
        bob = world.nodes["bob"]
        return bob.last_sent == len(bob.held) + len(bob.delivered)

    assert not explore(**{**games.arguments(NAME), **NUMBERING.arguments}, within=has_kept_count).violations


def test_a_restart_splits_the_friends_only_if_it_comes_before_bobs_reply():
    board = NUMBERING.board(games.arguments(NAME))

    def win_after(*keys):
        return board.scene(last_frame(board, "deliver cat>ann", "deliver ann>bob", *keys)["run"])["won"]

    reply = "deliver bob>ann Numbered(number {}, content Ack"
    assert win_after("timer bob", "deliver cat>bob", reply.format(1))["harm"] == "Off and on again"
    assert not win_after("deliver cat>bob", "timer bob", reply.format(2))
