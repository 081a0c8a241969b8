"""In a puzzle's later rounds, the model checker judges each change, and the board can show its result."""

from __future__ import annotations

import re
from functools import cache, partial

import pytest

from distlib import explore
from distlib.browser._board import cover, games, standalone
from distlib.browser._board.changes.change import search
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from distlib.browser._board.displays.reactions import headlines, with_reactions
from distlib.browser._board.displays.takeaways import TAKEAWAYS
from distlib.browser.game import Ahead
from distlib.fault_tolerance.checkpointing import protocol as snapshots
from distlib.file_systems.sharding.protocol import cleaned_up
from distlib.puzzles import PUZZLES
from distlib.transactions.log_based import outbox
from distlib.transactions.two_phase_commit import Bank

NAMES = [*cover.DISPLAYS, *[*PUZZLES][1:]]  # the cover has its own version of the first puzzle
LONGEST_LINE = 80
STORED_STARS = {
    "one yes": [2, 0],
    "a file moves": [1, 2],
    "vote, then save": [1, 2],
    "a page for two": [0, 1],
    "a bank times out": [0, 2],
    "everybody in doubt": [1, 2],
    "a short log": [1, 0],
    "a lock with fencing tokens": [0, 1],
    "a promise in memory": [0, 2],
    "everyone has acknowledged": [2, 0],
    "an audit without locks": [2, 0],
    "a majority with a liar": [0, 2],
    "back from the dead": [2, 1],
}
every_game = pytest.mark.parametrize("name", CHANGES)
every_correct_game = pytest.mark.parametrize("name", [name for name in NAMES if name not in BLUEPRINTS])


@cache
def levels(name):
    return [change.level(games.arguments(name)) for change in CHANGES[name]]


def holds(level):
    return level["search"]["distance"] is None


@every_correct_game
def test_two_of_three_sabotages_work(name):
    assert sorted(map(holds, levels(name))) == [False, False, True]


@pytest.mark.parametrize("name", [name for name in BLUEPRINTS if name in PUZZLES])
def test_both_hotfixes_can_be_broken(name):
    assert [*map(holds, levels(name))] == [False, False]


@pytest.mark.parametrize("name", NAMES)
def test_a_game_has_a_blueprint_if_and_only_if_it_can_be_broken(name):
    assert (name in BLUEPRINTS) == (search(games.board(name))["distance"] is not None)


def test_every_puzzle_has_a_takeaway():
    assert {*TAKEAWAYS} == {*[*PUZZLES][1:]}


@pytest.mark.parametrize(("name", "stars"), STORED_STARS.items())
def test_a_hotfix_keeps_the_number_under_which_browsers_have_stored_its_star(name, stars):
    assert [change.card(position)["star"] for position, change in enumerate(CHANGES[name])] == stars


@every_game
def test_a_character_reacts_to_every_ending_of_a_second_round(name):
    for level in levels(name):
        assert {reaction["title"] for reaction in with_reactions(level)["reactions"]} == headlines(level)


@pytest.mark.parametrize("name", NAMES)
def test_the_engineer_has_lines_for_every_round_that_fit_a_phone(name):
    for speaker in (games.board(name).display, *CHANGES.get(name, ())):
        assert 0 < len(speaker.boast) <= LONGEST_LINE, speaker.title
        assert 0 < len(speaker.last_word) <= LONGEST_LINE, speaker.title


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


@every_correct_game
def test_a_change_that_holds_faces_all_of_the_puzzles_faults_and_claims(name):
    original = games.arguments(name)
    (change,) = (change for change, level in zip(CHANGES[name], levels(name), strict=True) if holds(level))
    for claims in ("always", "eventually_possible"):
        assert {**original, **change.arguments}.get(claims, {}).keys() >= original.get(claims, {}).keys()
    assert not change.arguments.keys() & {"crashes", "timers", "within"}


def is_paid(world):
    return [bank.balance() - bank.opening for bank in world.of(Bank)] in ([-1, 1], [-40, 40])


WORK = {
    "a shop and its warehouse": outbox.all_shipped,
    "a file moves slowly": cleaned_up,
    "a page for two, for a while": lambda world: world.nodes["r2"].state == "served",
    "money in flight": snapshots.complete,
}


@every_correct_game
def test_a_change_that_holds_can_still_get_the_work_done(name):
    (change,) = (change for change, level in zip(CHANGES[name], levels(name), strict=True) if holds(level))
    arguments = {**games.arguments(name), **change.arguments, "sometimes": {"done": WORK.get(name, is_paid)}}
    assert "done" in explore(**arguments).witnesses


@every_correct_game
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


def steps_to_win_without_hints(scenes):
    """Return the length of the shortest win that pulls the plug only on to-do lists that open by themselves."""
    reached, layer = {0}, [0]
    for steps in range(len(scenes)):
        if any(scenes[number]["won"] for number in layer):
            return steps
        following = set()
        for scene in (scenes[number] for number in layer):
            targets = iter(scene["next"])
            for outcome in (outcome for move in scene["moves"] for outcome in move["outcomes"]):
                following.add(next(targets))
                cuts = [next(targets) for _ in outcome["cuts"]]
                following.update(cuts if outcome.get("pauses") else ())
        layer = following - reached
        reached |= layer
    return None


@every_game
def test_the_target_of_a_change_can_be_met_without_a_hint(name):
    for level in levels(name):
        if not holds(level):
            assert steps_to_win_without_hints(level["scenes"]) == level["search"]["distance"], level["title"]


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


def test_a_search_that_is_cut_short_never_says_that_a_protocol_holds(monkeypatch):
    monkeypatch.setattr("distlib.browser._board.changes.change.Ahead", partial(Ahead, max_states=10))
    with pytest.raises(ValueError, match="gave up"):
        search(games.board("a shop and its warehouse"))
