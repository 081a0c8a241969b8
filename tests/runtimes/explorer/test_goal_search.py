"""The depth-first search for goals agrees with the exhaustive one, and finishes where that runs out of states."""

from dataclasses import dataclass, replace

import pytest

from distlib import explore
from distlib.node import Node, Send, SetTimer
from distlib.runtimes.explorer._goal_search import goals_survive_loss
from distlib.runtimes.explorer.breadth_first import Bounds, Search
from distlib.runtimes.explorer.exploration import Verdict
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.state_space import Space


@dataclass(frozen=True)
class Pinger(Node):
    """Pings itself. If it `retries`, one timer resends the ping, while the others only multiply the states."""

    retries: bool
    fired: tuple[str, ...] = ()
    is_answered: bool = False

    def on_start(self, saved):
        return self, (Send("a", "ping"), *(SetTimer(name, (1, 1)) for name in ("retry", "x", "y")))

    def on_timer(self, name):
        resend = (Send("a", "ping"),) if self.retries and name == "retry" else ()
        return replace(self, fired=(*self.fired, name)), (*resend, SetTimer(name, (1, 1)))

    def on_message(self, source, message):
        return replace(self, is_answered=True), ()


GOAL = {"answered": lambda world: world.nodes["a"].is_answered}


@pytest.mark.parametrize("retries", [True, False])
def test_paths_are_found_exactly_if_the_exhaustive_search_finds_no_stuck_state(retries):
    nodes = {"a": Pinger(retries)}
    exhaustive = explore(nodes, timers=1, eventually_possible=GOAL)
    claims = {"always": {}, "sometimes": {}, "eventually_possible": GOAL}
    search = Search(Space(nodes, Rules(names=("a",), timers=1)), claims, Bounds(None, 10_000, None, False))
    search.run()
    assert goals_survive_loss(search) == (exhaustive.verdict is Verdict.HOLDS) == retries


def test_a_goal_is_proved_although_there_are_too_many_states_after_a_loss():
    found = explore({"a": Pinger(retries=True)}, timers=1, eventually_possible=GOAL, max_states=100)
    assert found.verdict is Verdict.HOLDS


def test_a_goal_that_a_loss_puts_out_of_reach_is_not_proved_under_the_same_limit():
    found = explore({"a": Pinger(retries=False)}, timers=1, eventually_possible=GOAL, max_states=100)
    assert found.verdict is not Verdict.HOLDS
