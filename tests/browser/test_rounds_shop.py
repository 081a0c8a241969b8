"""The shop's later rounds each need an idea that the round before doesn't."""

from __future__ import annotations

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from tests.browser.moves import last_frame, note_and_win

SHOP = "a shop and its warehouse"
SWAPPING, REFUNDING = CHANGES[SHOP]
ORDER = ("timer shop swap", "timer shop swap", "timer shop pay")
BIKE, COFFEE, SHIP = (f"deliver shop>warehouse {each}" for each in ("Pack(item bike)", "Pack(item coffee)", "Ship"))


def mias_picture_after(*keys):
    last = last_frame(SWAPPING.board(games.arguments(SHOP)), *keys)
    return last["scene"]["nodes"][0]["entries"][0]["text"]


def test_delaying_or_losing_swaps_wins_nothing_unless_they_are_reordered():
    assert not explore(**{**SWAPPING.arguments, "messages": "fifo"}).violations
    assert mias_picture_after(*ORDER, BIKE, SHIP) == "No parcel yet"


def test_mia_gets_whichever_swap_arrives_last():
    assert mias_picture_after(*ORDER, BIKE, COFFEE, SHIP) == "A $2 coffee"
    assert mias_picture_after(*ORDER, COFFEE, BIKE, SHIP) == "A $2 bike"


def test_reordering_alone_earns_no_refund():
    assert not explore(**REFUNDING.arguments, timers=0).violations


def test_a_retry_earns_a_refund_only_if_its_answer_reaches_the_shop_first():
    board = REFUNDING.board(games.arguments(SHOP))
    twice = ("deliver shop>warehouse", "timer shop", "deliver shop>warehouse")
    shipped, sold_out = (f"deliver warehouse>shop Answer(is_shipped {each}" for each in ("yes", "no"))
    note, won = note_and_win(board, *twice, shipped, sold_out)
    assert "already had its answer" in note
    assert not won
    assert note_and_win(board, *twice, sold_out)[1]["harm"] == "A bike and a refund"
