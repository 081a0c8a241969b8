"""Each later round of “Money in flight” withstands the earlier attacks, and falls to a new one."""

from __future__ import annotations

import pytest

from distlib.browser._board import games
from distlib.browser._board.changes.branches import CHANGES
from distlib.browser._board.designs.branches import BLUEPRINTS
from tests.browser.moves import guarantees_broken, last_frame, note_and_win

NAME = "money in flight"
TALLIES, STAMPS = CHANGES[NAME]
BOB_COUNTS, CAT_COUNTS = "deliver a>b", "deliver a>c"


def ending(change, *keys):
    """Return the total after these moves, and "won" if they break the protocol, or else the stake's tone."""
    board = change.board(games.arguments(NAME))
    last = last_frame(board, *keys)
    stake = last["scene"]["stake"]
    return stake["figures"][0]["value"].split()[0], "won" if board.scene(last["run"])["won"] else stake["tone"]


@pytest.mark.parametrize(
    ("keys", "total"),
    [(("timer c a", CAT_COUNTS, BOB_COUNTS), "$250"), ((CAT_COUNTS, "timer c b", "deliver c>b", BOB_COUNTS), "$305")],
)
def test_the_tallies_catch_a_payment_that_is_missed_or_counted_twice(keys, total):
    assert ending(TALLIES, *keys) == (total, "wait")


def test_the_tallies_miss_two_errors_that_cancel_out():
    assert ending(TALLIES, "timer c a", CAT_COUNTS, "timer c b", "deliver c>b", BOB_COUNTS) == ("$255", "won")


@pytest.mark.parametrize("keys", [(CAT_COUNTS, "deliver b>c"), ("deliver b>c", CAT_COUNTS)])
def test_a_stamp_stops_the_payee_from_counting_a_payment_again(keys):
    assert ending(STAMPS, BOB_COUNTS, "timer b", *keys, "timer c", "deliver c>a") == ("$300", "good")


def test_a_payment_loses_its_stamp_if_a_friend_passes_it_on_before_counting():
    assert ending(STAMPS, BOB_COUNTS, "timer b", "deliver b>c", "timer c", CAT_COUNTS, "deliver c>a") == ("$320", "won")


def test_the_stamps_are_beaten_as_soon_as_ann_counts_the_payment_again():
    board = STAMPS.board(games.arguments(NAME))
    _, won = note_and_win(board, BOB_COUNTS, "timer b", "deliver b>c", "timer c", "deliver c>a")
    assert won["harm"] == "The laundered pony"


def test_only_counting_first_and_tallying_unstamped_payments_holds():
    designs = BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]
    assert [design["keys"] for design in designs if design["verdict"] == "holds"] == [("before", "unstamped")]


def test_the_first_guarantee_breaks_as_soon_as_all_three_counts_have_missed_the_payment():
    assert guarantees_broken(NAME, "timer b", CAT_COUNTS) == set()
    assert guarantees_broken(NAME, "timer b", CAT_COUNTS, BOB_COUNTS) == {0}
    assert guarantees_broken(NAME, "timer b", CAT_COUNTS, "deliver b>c Money", BOB_COUNTS) == {0}
