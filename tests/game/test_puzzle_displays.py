"""Every puzzle has a display that renders its scenes and shows the harm of each win."""

from __future__ import annotations

import itertools
import math
import re
from functools import cache
from typing import NamedTuple

import pytest

from book.cell_to_board import PUZZLE
from distlib.browser import game
from distlib.browser._board import assets
from distlib.browser._board.board import Board
from distlib.browser._board.scene import Json
from distlib.puzzles import PUZZLES, puzzle
from game import games, puzzles
from tests.game.levels import rounds
from tests.repository import ROOT


class Tour(NamedTuple):
    board: Board
    scenes: list[Json]
    wins: list[Json]


def scene_of(board: Board, state: int) -> Json:
    broken = board.violated_in(state)
    return board.scene_at((state, broken, () if broken else board.lost_goals(state)))


@cache
def tour(name: str) -> Tour:
    """Visit every state before a win, and render enough scenes to cover each node's states and each stake.

    Most states differ only in which messages are in flight, and rendering them all would take minutes.
    """
    board = Board(display=games.display(name), **puzzle(name))
    space = board.space
    states = [*space.initial()]
    seen, parts_seen, scenes, wins = set(states), set(), [], []
    for state in states:
        world = space.world(state)
        is_won = not all(claim(world) for claim in board.always.values())
        parts = {(node, space.local(node, state)) for node in range(len(space.names))}
        parts |= {*world.in_flight, repr(board.display.stake(world))}
        if is_won or not parts <= parts_seen:
            parts_seen |= parts
            scene = scene_of(board, state)
            (wins if scene["won"] else scenes).append(scene)
        if not is_won:
            ordinary, faulty = space.successors(state)
            new = {*ordinary, *faulty} - seen
            seen |= new
            states += sorted(new)
    return Tour(board, scenes, wins)


def test_every_puzzle_has_a_display_and_a_place_in_the_book():
    on_the_page = PUZZLE.findall((ROOT / "book/puzzles.md").read_text(encoding="utf-8"))
    folders = {path.parent.name for path in (ROOT / "game/puzzles").glob("*/display.py")}
    assert folders == {puzzles.package(name).rpartition(".")[2] for name in games.NAMES}
    assert ["tell, then write", *on_the_page] == [*PUZZLES]  # the first is on the cover


@pytest.mark.parametrize("name", PUZZLES)
def test_a_display_has_a_story_named_actors_and_a_stake(name):
    display = games.display(name)
    assert all([display.title, display.story, display.goal, display.hint, display.why])
    assert all(display.name(node) != node for node in puzzle(name)["nodes"])
    assert all(scene["stake"]["note"] for scene in tour(name).scenes)


@pytest.mark.parametrize("name", PUZZLES)
def test_a_character_reacts_to_every_ending_of_a_first_round(name):
    headlines = {scene["won"]["harm"] for scene in tour(name).wins} or {games.display(name).triumph}
    assert headlines <= games.remarks(name).keys()


@pytest.mark.parametrize("name", [name for name in PUZZLES if games.display(name).prelude])
def test_a_prelude_is_explained_and_costs_the_player_no_steps(name):
    board = tour(name).board

    def distance_after(run):
        while (advice := board.advice(run))["verdict"] == "looking":
            pass
        return advice.get("distance")

    whole, rest = distance_after(""), distance_after(board.level()["prelude"])
    assert rest == (whole and whole - len(board.display.prelude))
    assert board.display.opening


@pytest.mark.parametrize("name", PUZZLES)
def test_every_win_reaches_a_visible_harm_and_no_other_scene_shows_one(name):
    for scene in tour(name).wins:
        won = scene["won"]
        last = won["aftermath"][-1]["scene"] if won["aftermath"] else scene
        assert won["harm"]
        assert last["stake"]["tone"] == "bad"
    assert all(scene["stake"]["tone"] != "bad" for scene in tour(name).scenes)


def completed_in(scene: Json) -> set[int]:
    """Return the numbers of the experiments that some move of a scene completes."""
    outcomes = [outcome for move in scene["moves"] for outcome in move["outcomes"]]
    events = [*scene["moves"], *outcomes, *(cut for outcome in outcomes for cut in outcome["cuts"])]
    return {number for event in events for number in event.get("experiments", ())}


@pytest.mark.parametrize("name", [*PUZZLES][1:])
def test_a_puzzle_has_three_experiments_that_can_all_be_done_before_the_game_is_over(name):
    board, left = tour(name).board, {0, 1, 2}
    assert len(board.display.experiments) == len(left)
    unavoidable = board.display.prelude if board.display.offstage else ()
    states = [step.state for step in board._steps_of(unavoidable)[-1:]] or [*board.space.initial()]
    seen = set(states)
    for state in states:
        scene = scene_of(board, state)
        if not (left := left - completed_in(scene)):
            break
        new = {step.state for step in board.steps_at(state) if scene["moves"]} - seen
        seen |= new
        states += sorted(new)
    assert not left


@pytest.mark.parametrize("name", [*PUZZLES][1:])
def test_a_puzzles_medals_have_titles_that_no_other_puzzle_uses(name):
    titles = [experiment.title for display in map(games.display, PUZZLES) for experiment in display.experiments]
    assert [titles.count(experiment.title) for experiment in games.display(name).experiments] == [1, 1, 1]


def run_of(board: Board, *keys: str) -> str:
    """Return the run that makes these moves, each of which is named by the start of its key."""
    run = ""
    for key in keys:
        run += next(move for move in board.scene(run)["moves"] if move["key"].startswith(key))["outcomes"][0]["step"]
    return run


ANN_QUERIES = ("timer r1 come", "deliver r1>cache", "deliver cache>r1 Miss")


@pytest.mark.parametrize(
    ("progress", "fatal"),
    [
        (("timer r1 patience",), "Phone call"),
        (("deliver r1>database", "timer r1 patience", "deliver r1>database Cancel"), "Phone call"),
        (("deliver r1>database", "timer database", "timer r1 patience"), "Answer"),
    ],
)
def test_the_player_wins_if_ann_leaves_after_her_query_and_bob_is_then_refused(progress, fatal):
    board = tour("a page for two").board
    keys = (*ANN_QUERIES, *progress, "timer r2 come")
    before, run = run_of(board, *keys), run_of(board, *keys, "deliver r2>cache")
    assert not board.scene(before)["won"]
    assert board.advice(before) == {"verdict": "breakable", "distance": 1, "step": run.removeprefix(before)}
    won = board.scene(run)["won"]
    events = [frame["event"] for frame in won["aftermath"]]
    told = [(event["kind"], event["envelope"]["text"]) for event in events if "envelope" in event]
    assert (won["claims"], won["harm"]) == (["nobody waits"], "Bob is locked out")
    assert ("lose", fatal) in told
    assert told[-1] == ("deliver", "Wait")


def test_a_link_can_play_on_after_a_conceded_win():
    board = tour("a page for two").board
    rescue = ("deliver r1>database Fetch", "timer database", "deliver database>r1", "deliver r1>cache Fill")
    conceded = (*ANN_QUERIES, "timer r1 patience", "timer r2 come", "deliver r2>cache")
    assert board.scene(run_of(board, *conceded))["won"]
    scene = board.scene(run_of(board, *conceded, *rescue))
    assert (scene["won"], scene["nodes"][2]["status"]["text"]) == (None, "filled")


def test_the_cache_waits_for_the_holder_and_the_database_never_answers_once_bob_is_locked_out():
    wins = [scene for scene in rounds("a page for two")[0]["scenes"] if scene["won"]]
    frames = [frame for scene in wins for frame in scene["won"]["aftermath"]]
    fans = ("Ann", "Bob")
    assert {frame["scene"]["nodes"][2]["status"]["text"] for frame in frames} == {f"{fan}’s turn" for fan in fans}
    assert {frame["scene"]["nodes"][2]["entries"][0]["text"] for frame in frames} == {
        f"Waiting for {fan}" for fan in fans
    }
    assert ("timer", "database") not in {(frame["event"]["kind"], frame["event"]["node"]) for frame in frames}


def test_the_cache_names_the_holder_each_time_that_its_lease_changes_hands():
    board, keys = tour("a page for two, for a while").board, ["timer r1 come", "timer r2 come"]
    for fan, name in (("r1", "Ann"), ("r2", "Bob"), ("r1", "Ann")):
        keys.append(f"deliver {fan}>cache")
        assert board.scene(run_of(board, *keys))["nodes"][2]["status"]["text"] == f"leased to {name}"
        keys.append("timer cache")


def deliveries_after(win):
    events = [frame["event"] for frame in win["aftermath"]]
    return [(event["node"], event["envelope"]["text"]) for event in events if event["kind"] == "deliver"]


def test_bob_hears_that_he_must_wait_before_the_win_is_stamped():
    assert deliveries_after(tour("a page for two").wins[0]["won"])[-1] == ("r2", "Wait")


def test_of_two_equally_short_endings_the_board_shows_the_worse():
    board = Board(display=games.display("a short log"), **puzzle("a short log"))
    begin, timeout = "deliver customer>coordinator", "timer coordinator"
    prepare = ["deliver coordinator>p1 Prepare", "deliver coordinator>p2 Prepare"]
    forget = [timeout, "crash coordinator", "start coordinator", "deliver coordinator>p1 Decision"]
    run = run_of(board, begin, *prepare, *forget, begin, "deliver p1>coordinator", "deliver p2>coordinator")
    assert board.scene(run)["won"]["harm"] == "A bed, but no flight"


def test_the_photo_button_says_whether_it_takes_or_deletes_the_photo():
    phones = [scene["nodes"][0] for scene in tour("back from the dead").scenes]
    labels = {(phone["entries"][0]["text"], timer["text"]) for phone in phones for timer in phone["timers"]}
    actions = {("No photo", "Take a photo"), ("party.jpg", "Delete it")}
    assert {pair for pair in labels if pair[1] not in ("Tidy and sync", "")} == actions


def test_a_crash_during_start_up_is_told_in_the_words_of_the_story():
    boots = [move["outcomes"][0] for move in tour("one yes").board.scene("")["moves"] if move["kind"] == "other"]
    missed = {boot["missed"]["node"]: boot["missed"]["effect"] for boot in boots}
    assert missed["customer"]["envelope"]["text"] == "Start the show"
    assert not any(boot["label"] for boot in boots)


@pytest.mark.parametrize("name", PUZZLES)
def test_every_symbol_is_an_icon_that_the_board_can_draw(name):
    icons = {*re.findall(r'(?m)^    (\w+): "M', assets.script()), "$"}
    for scene in tour(name).scenes:
        assert {part["symbol"] for part in (*scene["nodes"], *scene["stake"]["tokens"])} <= icons


def test_the_audits_normal_run_catches_a_payment_in_flight():
    frames = tour("money in flight").board.level()["normalRun"]
    events = [(frame["event"]["kind"], frame["event"]["node"], frame["event"].get("envelope")) for frame in frames]
    to_hull = [envelope["id"] for kind, node, envelope in events if (kind, node) == ("deliver", "c")]
    assert [name.split()[1].partition("(")[0] for name in to_hull] == ["Marker", "Money", "Marker"]
    assert frames[-1]["scene"]["stake"]["tone"] == "good"


def test_the_deliveries_that_the_deaf_banks_stored_links_contain_are_still_steps():
    restart = ("crash coordinator", "start coordinator")
    notices = ("deliver coordinator>p1 Recover", "deliver coordinator>p2 Recover")
    assert run_of(tour("a deaf bank").board, *restart, *notices).endswith("umTqUz")


def test_the_ignored_save_and_the_deletion_in_the_slow_moves_stored_links_are_still_steps():
    freeze = ("timer directory move", "deliver directory>s1")
    finish = ("deliver s1>s2", "deliver s2>directory", "deliver directory>s1 Drop")
    assert run_of(tour("a file moves slowly").board, *freeze, "deliver client>s1", *finish) == "TY05mLiF_L2RnIBBGz"


def test_a_win_does_not_tell_bob_to_wait_if_he_has_heard_that_already():
    board = tour("a page for two").board
    refusal = ("timer r1 come", "deliver r1>cache", "timer r2 come", "deliver r2>cache")
    unheard, heard = (
        board.scene(run_of(board, *refusal, *news, "timer r1 patience"))["won"] for news in ((), ["deliver cache>r2"])
    )
    assert (deliveries_after(unheard), deliveries_after(heard)) == ([("r2", "Wait")], [])


def test_a_hint_counts_the_same_moves_however_often_its_search_is_interrupted(monkeypatch):
    def distance():
        board = Board(display=games.display("a page for two"), **puzzle("a page for two"))
        prelude = board.level()["prelude"]
        while (advice := board.advice(prelude))["verdict"] == "looking":
            pass
        return advice["distance"]

    monkeypatch.setattr(game, "MOMENT_SECONDS", math.inf)
    uninterrupted = distance()
    monkeypatch.setattr(game, "MOMENT_SECONDS", 1.5)
    monkeypatch.setattr(game, "monotonic", itertools.count().__next__)  # each time slice expands one batch of states
    assert distance() == uninterrupted
