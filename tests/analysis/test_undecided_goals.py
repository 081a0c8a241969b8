"""`stress` says that a goal is undecided if a run missed it only for lack of steps."""

from dataclasses import dataclass, replace

import pytest

from distlib import explore, stress
from distlib.analysis._stress import calibration, storm
from distlib.node import Choose, Node, Send, SetTimer


@pytest.fixture(autouse=True)
def short_runs(monkeypatch):
    monkeypatch.setattr(calibration, "MOST_STEPS", 300)
    monkeypatch.setattr(storm, "MOST_PENDING_EVENTS", 300)


@dataclass(frozen=True)
class Gambler(Node):
    options: tuple = (0, 1)
    score: int = 0

    def on_start(self, saved):
        return self, (SetTimer("toss", 1),)

    def on_timer(self, name):
        return self, (Choose("coin", self.options), SetTimer("toss", 1))

    def on_choice(self, name, side):
        return replace(self, score=self.score + 1 if side == 1 else 0), ()


class Retrying(Gambler):
    def on_timer(self, name):
        return self, (Send("a", 40), SetTimer("retry", 0))

    def on_message(self, source, score):
        return replace(self, score=score), ()


class Spinning(Gambler):
    def on_start(self, saved):
        return self, (SetTimer("spin", 0), SetTimer("work", 1))

    def on_timer(self, name):
        if name == "spin":
            return self, (SetTimer("spin", 0),)
        return replace(self, score=self.score + 1), (SetTimer("work", 1),)


def has_won(world):
    return world.nodes["a"].score == 40


@pytest.mark.parametrize("kind", [Gambler, Retrying, Spinning])
def test_a_goal_that_explore_proves_is_undecided_rather_than_missed(kind):
    assert explore({"a": kind()}, eventually=has_won)
    found = stress({"a": kind()}, eventually=has_won)
    assert not found
    assert not found.violations
    assert "is undecided" in str(found)


def test_a_goal_that_no_choice_leads_to_is_missed():
    found = stress({"a": Gambler((0, 2))}, eventually=has_won)
    assert found.violations
    assert "undecided" not in str(found)


def test_a_run_that_was_still_changing_says_that_a_longer_one_might_succeed():
    assert "undecided" in str(stress({"a": Gambler((1,), score=-10_000)}, eventually=has_won))


class BackingOff(Gambler):
    def on_choice(self, name, seconds):
        return self, (SetTimer("toss", seconds),)


class Flooding(Gambler):
    def on_start(self, saved):
        return self, (Send("a", "echo"), SetTimer("toss", 1))

    def on_message(self, source, message):
        return self, (Send("a", message),) * 2


@pytest.mark.parametrize("node", [BackingOff(range(1, 1_000)), Flooding((0,))], ids=["random backoff", "flood"])
def test_a_livelock_keeps_its_counterexample(node):
    found = stress({"a": node}, eventually=has_won)
    assert found.violations
    assert "undecided" in str(found)
