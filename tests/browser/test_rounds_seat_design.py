"""The box office's design round has to fix the livelock as well as the forgotten promise."""

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.designs.puzzles import BLUEPRINTS

NAME = "a promise in memory"


def test_waiting_leaves_the_livelock_and_a_leader_ends_it():
    harms = {design["keys"]: design["harm"] for design in BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]}
    assert harms["before", "wait"] == "The seat stays empty"
    assert harms["before", "leader"] == "One seat, one ticket"


def test_ann_can_replace_bob_but_no_number_of_timeouts_restarts_the_duel():
    draft = dict(BLUEPRINTS[NAME].drafts())["before", "leader"]
    claims = {
        "timers": {"p": 4, "q": 4},
        "always": {"slip 3 is the last": lambda world: world.saved["a1"].promised <= 3},
        "sometimes": {"Ann books with slip 3": lambda world: world.saved["a1"].accepted == (3, "x")},
    }
    found = explore(**{**games.arguments(NAME), **draft.arguments, **claims})
    assert not found.violations
    assert found.witnesses
