"""The box office's design round has to fix the livelock as well as the forgotten promise."""

from distlib.browser._board import games
from distlib.browser._board.designs.puzzles import BLUEPRINTS

NAME = "a promise in memory"


def test_waiting_leaves_the_livelock_and_a_leader_ends_it():
    harms = {design["keys"]: design["harm"] for design in BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]}
    assert harms["before", "wait"] == "The seat stays empty"
    assert harms["before", "leader"] == "One seat, one ticket"
