"""In a puzzle's second round, the model checker judges each change, and the board can show its result."""

from __future__ import annotations

import re
from functools import cache

import pytest

from distlib import explore
from distlib.browser._board import cover, games, standalone
from distlib.browser._board.changes.change import search
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.puzzles import PUZZLES

NAMES = [*cover.DISPLAYS, *[*PUZZLES][1:]]  # the cover has its own version of the first puzzle
every_game = pytest.mark.parametrize("name", NAMES)


@cache
def levels(name):
    return [change.level(games.arguments(name)) for change in CHANGES[name]]


def holds(level):
    return level["search"]["distance"] is None


@every_game
def test_one_of_three_patches_works_and_two_of_three_safeguards_are_needed(name):
    assert sorted(map(holds, levels(name))) == [False, False, True]


@every_game
def test_the_verdict_on_a_change_is_the_one_that_explore_gives(name):
    for change, level in zip(CHANGES[name], levels(name), strict=True):
        found = explore(**{**games.arguments(name), **change.arguments}, stop_at_violation=True)
        lengths = [trace[-1].time_seconds for trace in (*found.violations.values(), *found.stuck.values())]
        assert level["search"]["distance"] == min(lengths, default=None), change.title
        if holds(level):
            assert sum(level["search"]["layers"]) == found.states, change.title
        else:
            assert level["scenes"][0]["distance"] == level["search"]["distance"], change.title


@every_game
def test_a_change_that_holds_faces_all_of_the_puzzles_faults_and_claims(name):
    original = games.arguments(name)
    (change,) = (change for change, level in zip(CHANGES[name], levels(name), strict=True) if holds(level))
    for claims in ("always", "eventually_possible"):
        assert {**original, **change.arguments}.get(claims, {}).keys() >= original.get(claims, {}).keys()
    assert not change.arguments.keys() & {"crashes", "timers", "within"}


@every_game
def test_a_change_that_holds_shows_an_attack_that_ends_well(name):
    (level,) = filter(holds, levels(name))
    shown = [frame for frame in level["rematch"] if frame["isShown"]]
    assert len(shown) > 1
    assert shown[-1]["scene"]["stake"]["tone"] == "good"
    assert all(card["isUp"] for card in shown[-1]["scene"]["nodes"])
    assert level["triumph"]


@every_game
def test_every_win_against_a_change_reaches_a_visible_harm(name):
    for level in levels(name):
        assert holds(level) or (level["hint"] and level["goal"])
        for scene in level.get("scenes", ()):
            won = scene["won"]
            last = won["aftermath"][-1]["scene"] if won and won["aftermath"] else scene
            assert (last["stake"]["tone"] == "bad") == bool(won) == bool(won and won["harm"]), level["title"]


@every_game
def test_a_change_that_starts_partway_through_a_run_says_what_has_happened(name):
    for change in CHANGES[name]:
        has_skipped_moves = not change.rematch[0].note if change.rematch else "start" in change.arguments
        assert change.so_far or not has_skipped_moves, change.title


@every_game
def test_every_change_has_an_icon_that_the_board_can_draw(name):
    assert {change.symbol for change in CHANGES[name]} <= {*re.findall(r'(?m)^    (\w+): "M', standalone.script())}


def test_the_search_counts_the_states_at_each_depth_and_stops_at_the_nearest_win():
    found = search(games.board("a majority with a liar"))
    assert found["layers"][0] == 1
    assert len(found["layers"]) == found["distance"] + 1
