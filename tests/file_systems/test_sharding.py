"""Sharding: the best width, the fullest server, and a chunk that moves without losing a write."""

from dataclasses import replace

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutants import useless
from distlib.analysis.mutation_testing import leave_out
from distlib.file_systems import sharding
from distlib.node import Save, Send
from distlib.runtimes.faults import Crash, CrashAfterEffect
from tests.exercises import exercise_cases

BACK = ("s1", "s2", "s1")
EVERY_WAY = {
    "crashes": 1,
    "repair": True,
    "always": {"nothing lost": sharding.nothing_lost},
    "eventually_possible": {"arrived": sharding.arrived},
}
NOBODY_MISSES = {
    "Client.on_answer: cancel timer": "it would go on asking where the chunk is",
    "Client.on_answer: send read": "it would read when its timer fires, a moment later",
    "Client.on_answer: set timer": "the one from before still runs",
    "Client.on_at: set timer": "the one from before still runs",
    "Client.on_start: send write": "it would write when its timer fires, a moment later",
}
"""What the chapter's claims hold without, and what it is good for."""


@pytest.mark.parametrize(
    ("places", "crashes", "states"),
    [
        (BACK, 1, 9_760),
        (("s1", "s2"), {"client": 1, "directory": 1, "s1": 1, "s2": 1}, 38_772),
    ],
)
def test_a_move_loses_no_write_and_can_end_whoever_crashes(places, crashes, states):
    found = explore(sharding.chunk(places), **EVERY_WAY | {"crashes": crashes}).require_holds()
    assert found.states == states


@pytest.mark.slow
def test_the_claims_miss_all_that_is_left_out_but_what_only_saves_time():
    tidy = {"sometimes": {"tidy": sharding.tidy}}
    assert leave_out(sharding.chunk(), **EVERY_WAY, **tidy).unnoticed == [*NOBODY_MISSES]


def test_a_directory_that_forgets_the_new_place_sends_everybody_to_a_server_without_the_chunk():
    nodes = sharding.chunk(patience=0.1)
    nodes["directory"] = useless(sharding.Directory)["never saves"](("s1", "s2"), (0.1, 0.1))
    run = sharding.run(nodes, faults=[Crash("directory", 0.5, 0.1)], until=60)
    assert run.world.nodes["directory"].moved == 0
    assert run.world.nodes["s1"].copy.state == "no copy"
    assert explore(nodes, **EVERY_WAY).stuck


TWO_CLIENTS = {"always": EVERY_WAY["always"], "timers": {"client 1": 0, "client 2": 1, "directory": 1}}


def test_two_clients_lose_nothing_either():
    arrived = {"sometimes": EVERY_WAY["eventually_possible"]}
    assert explore(sharding.chunk(clients=2), **TWO_CLIENTS, **arrived).require_holds().states == 2_646


def test_a_server_that_keeps_only_the_latest_word_does_not_pass_with_two_clients():
    class Replacing(sharding.Server):
        def on_write(self, client, word):
            return super(Replacing, replace(self, copy=self.copy._replace(text=()))).on_write(client, word)

    assert explore(sharding.chunk(clients=2, server=Replacing), **TWO_CLIENTS).violations


def test_a_word_is_known_by_its_author_and_not_by_its_letters():
    server, _ = sharding.Server(sharding.Copy("serves")).on_start(None)
    for client, word in (("ann", "concat"), ("ann", "cat"), ("bob", "cat")):
        server, effects = server.on_write(client, word)
        assert [type(effect) for effect in effects] == [Save, Send]
    _, effects = server.on_write("bob", "cat")
    assert [type(effect) for effect in effects] == [Send]  # a second copy of the request


@pytest.mark.parametrize("rule", sharding.RULES)
def test_each_rule_is_needed(rule):
    found = explore(sharding.chunk(**sharding.RULES[rule]), **EVERY_WAY)
    assert found.violations or found.stuck


def test_to_pass_on_what_came_late_is_not_enough_even_if_nobody_crashes():
    found = explore(sharding.chunk(server=sharding.PassingServer), always=EVERY_WAY["always"])
    assert found.violations


def test_a_server_that_never_gives_its_chunk_away_does_not_pass():
    class Keeper(sharding.Server):
        def on_give(self, directory, move, target):
            return self, ()

    found = explore(sharding.chunk(server=Keeper), **EVERY_WAY)
    assert found.stuck
    assert not found.violations


@pytest.mark.parametrize("node", ["client", "directory", "s1", "s2"])
def test_a_move_ends_though_one_message_in_ten_is_lost_for_good_and_a_machine_crashes_anywhere(node):
    for effects in range(1, 9):
        crash = CrashAfterEffect(node, effects, 0.02)
        run = sharding.run(sharding.chunk(BACK, patience=0.05), effects, faults=[crash], loss=0.1, until=5)
        assert sharding.arrived(run.world)
        assert sharding.nothing_lost(run.world)


def test_the_best_width_and_its_time():
    """Reference: 64 MB at 200 MB/s, every server late by 20 ms on average, and 5 ms to begin with."""
    assert sharding.best_width(busy=1, wait=20) == 16
    assert 5 + sharding.read_time(16, busy=1, wait=20) == pytest.approx(92.61457986)


@pytest.mark.parametrize(
    ("ask", "told"),
    [
        (lambda: sharding.best_width(busy=0), r"`busy` must be in \(0, 1\] .* got 0, 100"),
        (lambda: sharding.best_width(wait=0), r"`wait` above 0, or more is always better"),
        (lambda: sharding.fullest(51, 10), r"`chunks` must be a whole number in \[0, 50\], got 51"),
        (lambda: sharding.fullest_of_two(100, 5), "`highest` must be larger for 100 chunks on 5 servers, got 4"),
        (lambda: sharding.fullest_of_two(-1, 300), r"`chunks` must be a whole number in \[0, [\d,]+\], got -1"),
        (lambda: sharding.read_time(-4), r"`servers` must be a whole number in \[1, 1,000,000,000,000\], got -4"),
        (lambda: sharding.longest_wait(5, 1.5), r"`busy` must be in \[0, 1\], got 1.5"),
        (lambda: sharding.read_time(5, alone=float("nan")), "`alone` must be in .*, got nan"),
        (lambda: sharding.best_width(wait=1e-300), "`busy` and `wait` must be larger"),
    ],
)
def test_where_a_model_ends_it_says_so(ask, told):
    with pytest.raises(ValueError, match=told):
        ask()


def test_the_best_width_is_found_however_large():
    assert sharding.best_width(wait=1e-6) == pytest.approx(320e6, rel=1e-6)


def test_the_rule_of_thumb_is_close_to_the_best():
    for busy in np.geomspace(0.001, 1, 7):
        for alone in np.geomspace(1, 100, 5):
            rule = round(max(alone, np.sqrt(alone / busy)))
            best = sharding.best_width(busy, 1, alone)
            assert sharding.read_time(rule, busy, 1, alone) < 1.07 * sharding.read_time(best, busy, 1, alone)


@pytest.mark.parametrize(("count", "chunks"), [(10, 2.74868911), (100, 4.232595239)])
def test_the_fullest_server_by_one_draw(count, chunks):
    assert sharding.fullest(count, count) == pytest.approx(chunks)


def test_few_chunks_on_many_servers_hardly_meet():
    assert sharding.fullest(10, 1_000) == pytest.approx(1 + 10 * 9 / 2 / 1_000, rel=1e-3)
    assert sharding.fullest(0, 5) == sharding.fullest_of_two(0, 5) == 0


def test_the_fullest_server_by_two_draws():
    assert sharding.fullest_of_two(2, 2) == 1.25  # the second chunk joins the first if both draws say so


@pytest.mark.parametrize("wrong", ["does nothing", "never saves", "is dead after its first crash"])
def test_a_server_of_no_use_is_not_told_that_it_is_right(wrong):
    assert sharding.exercises.take.hint(useless(sharding.Server)[wrong])


INFINITE = [sharding.exercises.CountingServer]


@pytest.mark.parametrize("exercise", exercise_cases(sharding.exercises, slow=INFINITE))
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
