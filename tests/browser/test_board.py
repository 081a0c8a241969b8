"""The board offers the same steps as the model checker, and a film shows the same states as its trace."""

from __future__ import annotations

import json
from dataclasses import dataclass, replace

import pytest

from distlib import explore, simulate, spacetime
from distlib.browser._board.board import Board
from distlib.browser._board.display import Display
from distlib.browser._board.displays.banks import Banks
from distlib.browser._board.film import film
from distlib.browser._board.scene import pack, translated
from distlib.browser.game import LETTERS
from distlib.node import Choose, Node, ReadClock, Save, SetTimer
from distlib.puzzles import PUZZLES, puzzle
from distlib.transactions import two_phase_commit as tpc
from game import games, precomputed


def advice_after(board, run):
    while (advice := board.advice(run))["verdict"] == "looking":
        pass
    return advice


def steps_offered(scene):
    outcomes = [outcome for move in scene["moves"] for outcome in move["outcomes"]]
    return {each["step"] for outcome in outcomes for each in (outcome, *outcome["cuts"])}


def shortest_win(board):
    """Follow the advice, checking that the board offers each step, and return the run."""
    run = ""
    while not (scene := board.scene(run))["won"]:
        step = advice_after(board, run)["step"]
        assert step in steps_offered(scene)
        run += step
    return run


@pytest.mark.parametrize("name", PUZZLES)
def test_the_shortest_win_of_a_puzzle_is_as_long_as_the_counterexample(name):
    found, board = explore(**puzzle(name)), Board(**puzzle(name))
    traces = [*found.violations.values(), *found.stuck.values()]
    if traces:
        assert len(shortest_win(board)) == LETTERS * traces[0][-1].time_seconds
    else:
        assert advice_after(board, "")["verdict"] == "safe"


def test_every_step_of_the_game_is_offered_on_the_board():
    board = Board(**puzzle("tell, then write"))
    run = shortest_win(board)
    for length in range(0, len(run), LETTERS):
        scene = board.scene(run[:length])
        assert steps_offered(scene) == {step.letters for step in board._choices()}


def test_precomputed_distances_agree_with_the_search():
    assert (
        precomputed.every_scene(games.board("cover-hasty"), 1000)[0]["distance"]
        == advice_after(games.board("cover-hasty"), "")["distance"]
        == 9
    )
    assert precomputed.every_scene(games.board("cover-hasty"), 100) is None


def test_a_win_is_continued_until_the_harm_is_visible():
    board = Board(display=Banks(), **puzzle("tell, then write"))
    scene = board.scene(shortest_win(board))
    assert scene["stake"]["tone"] != "bad"
    assert scene["won"]["aftermath"][-1]["scene"]["stake"]["note"] == scene["won"]["harm"] == "$40 vanished"


def test_a_correct_protocol_recovers_from_a_crash_until_no_node_is_waiting():
    board = games.board("cover-careful")
    assert advice_after(board, "")["verdict"] == "safe"
    run = ""
    for start in ("deliver coordinator>p1", "crash coordinator"):
        run += next(move for move in board.scene(run)["moves"] if move["key"].startswith(start))["outcomes"][0]["step"]
    assert "wait" in [node["status"]["tone"] for node in board.scene(run)["nodes"]]
    while step := board.advice(run)["recovery"]:
        assert step in steps_offered(board.scene(run))
        run += step
    assert all(node["isUp"] and node["status"]["tone"] != "wait" for node in board.scene(run)["nodes"])


def test_the_disk_of_a_node_that_saves_itself_shows_its_fields_without_its_class_or_its_name():
    @dataclass(frozen=True)
    class Broker(Node):
        name: str
        in_sync: tuple = ("b1", "b2")
        log: tuple = ()

        def on_start(self, saved):
            return self, (Save(self),)

    assert Display().disk("b2", Broker("b2")) == "in sync: b1, b2; log: none"
    drawn = spacetime(simulate({"b2": Broker("b2")}, seed=1), "It saves itself.", every_step=True).html
    assert "Broker(" not in drawn


def test_a_card_has_no_disk_if_its_display_shows_nothing_that_it_saves():
    class Terse(Banks):
        def disk(self, name, saved):
            return "" if name == "p1" else super().disk(name, saved)

    nodes = Board(display=Terse(), **puzzle("one yes")).scene("")["nodes"]
    assert [node["id"] for node in nodes if node["disk"] is not None] == ["coordinator", "p2"]


@dataclass(frozen=True)
class Watch(Node):
    seen: float | None = None

    def on_start(self, saved):
        return self, (SetTimer("look", (1, 1)),)

    def on_timer(self, name):
        return self, (ReadClock("now"),)

    def on_clock(self, name, seconds):
        return replace(self, seen=seconds), (Save(seconds, forced=False),)


def test_the_player_picks_the_clock_reading_and_what_survives_of_an_unforced_save():
    board = Board({"watch": Watch()}, clock_readings=(1, 10), crashes=1)
    (timer,) = [move for move in board.scene("")["moves"] if move["kind"] == "timer"]
    assert [outcome["label"] for outcome in timer["outcomes"]] == ["The clock reads 1 s", "The clock reads 10 s"]
    (crash,) = board.scene(timer["outcomes"][1]["step"])["moves"]
    assert [outcome["disk"] for outcome in crash["outcomes"]] == ["", "10"]


@dataclass(frozen=True)
class Coin(Watch):
    def on_timer(self, name):
        return self, (Choose("toss", ("heads", "tails")),)

    def on_choice(self, name, option):
        return replace(self, seen=option), ()


def test_the_player_picks_the_result_of_a_random_choice():
    (timer,) = Board({"coin": Coin()}).scene("")["moves"]
    assert [outcome["label"] for outcome in timer["outcomes"]] == ["Choose heads for “toss”", "Choose tails for “toss”"]


def test_a_film_of_a_simulation_ends_in_its_final_state():
    frames = json.loads(json.dumps(film(simulate(tpc.banks(2), seed=1), Banks())))["frames"]
    assert [node["figure"] for node in frames[0]["scene"]["nodes"]] == ["", "", "$100", "$100"]
    assert [node["figure"] for node in frames[-1]["scene"]["nodes"]] == ["", "", "$60", "$140"]
    assert frames[-1]["scene"]["flying"] == []


def test_a_film_of_a_counterexample_shows_the_crash():
    (trace,) = explore(**puzzle("tell, then write")).violations.values()
    (crash,) = [frame for frame in film(trace)["frames"][1:] if frame["event"]["kind"] == "crash"]
    assert [node["id"] for node in crash["scene"]["nodes"] if not node["isUp"]] == ["coordinator"]


def test_translation_leaves_identifiers_unchanged():
    assert translated({"id": "bank", "name": "bank"}, {"bank": "银行"}.get) == {"id": "bank", "name": "银行"}


@dataclass(frozen=True)
class Countdown(Node):
    """A node whose third timeout divides by zero."""

    left: int = 2

    def on_start(self, saved):
        return self, (SetTimer("tick", (0, 1)),)

    def on_timer(self, name):
        return replace(self, left=self.left - 1), (SetTimer("tick", (0, 1 / self.left)),)


def test_a_search_for_a_hint_reports_the_handlers_own_error():
    board = Board({"a": Countdown()}, always={"anything goes": lambda world: True})
    with pytest.raises(ZeroDivisionError):
        advice_after(board, "")


def test_a_first_round_that_is_too_large_is_refused(monkeypatch):
    monkeypatch.setattr(precomputed, "MOST_SCENES", 100)
    with pytest.raises(ValueError, match="more than 100 states"):
        next(games.levels("cover-hasty"))


def test_precomputed_scenes_lose_the_same_goals_as_a_search_from_each_state():
    board = games.board("a page for two")
    states = precomputed._reachable(board, 2000)
    lost = {state: board.lost_goals(state) for state in states}
    assert precomputed._lost_goals(board, states) == lost
    assert len(set(lost.values())) > 1


def test_a_board_forgets_the_envelopes_and_effects_of_a_replaced_display():
    board, plain = games.board("cover-hasty"), games.board("cover-hasty")
    before = board.scene("")
    for each in (board, plain):
        each.display = each.painter.display = Display()
    plain._begin()
    after = board.scene("")
    assert after["flying"] == plain.scene("")["flying"] != before["flying"]
    assert after["moves"] == plain.scene("")["moves"]


def test_packing_tells_equal_values_of_different_types_apart():
    assert pack([1, True, 1.0, [""], 0]) == '["",1,true,1.0,[0],0,[1,2,3,4,5]]'
