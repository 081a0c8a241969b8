"""A result never claims more than was checked, and it names the assumptions that it depends on."""

from dataclasses import dataclass, field, replace

import numpy as np
import pytest

from distlib import explain, explore, leave_out, shorten, simulate
from distlib.analysis import induction
from distlib.mathematics.latency import Constant
from distlib.node import CancelTimer, Complete, Invoke, Node, ReadClock, Save, Send, SetTimer
from distlib.runtimes.faults import Crash, Link, Network
from distlib.runtimes.run import InvariantViolated
from distlib.runtimes.trace import Kind

TICK = SetTimer("tick", (1, 1))


@dataclass(frozen=True)
class Scripted(Node):
    """Logs its inputs, and answers each with the effects listed for it. It ignores an input that isn't listed."""

    boot: tuple = ()
    replies: tuple = ()
    log: tuple = ()

    def on_start(self, saved):
        return self, self.boot

    def on_message(self, source, message):
        return self.on_timer(message)

    def on_clock(self, name, seconds):
        return self.on_timer(seconds)

    def on_timer(self, name):
        if name in self.log or name not in dict(self.replies):
            return self, ()
        return replace(self, log=(*self.log, name)), dict(self.replies)[name]


def node(*boot, **replies):
    return Scripted(boot, tuple(replies.items()))


@dataclass(frozen=True)
class Counter(Node):
    limit: int = 10**9
    count: int = 0

    def on_start(self, saved):
        return self, (TICK,)

    def on_timer(self, name):
        return replace(self, count=self.count + 1), (TICK,) * (self.count < self.limit)


def text(result):
    return " ".join(str(result).split())


def log(world, name):
    return getattr(world.nodes[name], "log", ())


def below(limit):
    return {"small": lambda world: world.nodes["c"].count < limit}


PAIR = {"a": node(Send("b", "hi")), "b": node(hi=())}
HEARD = {"heard": lambda world: bool(log(world, "b"))}
VERBS = {
    "explore": lambda always, **options: explore(PAIR, always=always, **options),
    "explain": lambda always, **options: explain(PAIR, always=always, **options),
    "leave_out": lambda always, **options: leave_out(PAIR, always=always, **options),
    "simulate": lambda always: simulate(PAIR, seed=0, always=always),
    "shorten": lambda always, **options: shorten(simulate(PAIR, seed=0), always=always, **options),
}


def test_a_result_is_true_only_if_the_search_was_complete_and_every_claim_holds():
    assert explore({"c": Counter(3)}, always=below(9))
    assert not explore({"c": Counter(3)}, always=below(2))
    assert not explore({"c": Counter()}, always=below(10**6), max_states=20)
    assert not explore({"c": Counter(3)}, within=below(2)["small"])
    assert not explain({"c": Counter(3)}, always=below(2))
    assert not leave_out({"c": Counter(3)}, always=below(9))


def test_an_incomplete_search_never_says_that_a_claim_holds(monkeypatch):
    monkeypatch.setattr(induction, "MOST_STATES", 30)
    found = explain({"c": Counter()}, always=below(99))
    assert not found
    assert "holds" not in text(found)
    assert "`stress`" in text(explore({"c": Counter()}, always=below(10**6), max_states=20))

    class Idle(Counter):
        def on_start(self, saved):
            return self, (TICK, CancelTimer("tick"))

    mutants = text(leave_out({"c": Idle()}, always=below(500), max_states=20))
    assert "Idle.on_start: cancel timer" in mutants.partition("undecided")[2]


def test_explain_follows_runs_with_more_crashes_than_requested():
    class Restarts(Node):
        def on_start(self, saved):
            return self, (Save((saved or "")[:5] + "x"),)

    found = explain({"r": Restarts()}, crashes=1, always={"few": lambda world: world.saved["r"] != "xxxx"})
    assert "with more crashes it fails" in text(found)


@pytest.mark.parametrize("verb", VERBS)
def test_every_verb_reads_claims_in_the_same_way(verb):
    with pytest.raises(TypeError, match="got None"):
        VERBS[verb]({"no return": lambda world: None})
    with pytest.raises(TypeError, match="must be a function"):
        VERBS[verb]({"called": True})
    with pytest.raises(ValueError, match="two claims named"):
        VERBS[verb]([("same", lambda world: False), ("same", lambda world: True)])
    assert VERBS[verb]([("numpy", lambda world: np.bool_(verb != "shorten"))]) is not None


@pytest.mark.parametrize("verb", ["explore", "explain", "leave_out", "shorten"])
def test_an_unknown_network_model_is_rejected(verb):
    with pytest.raises(ValueError, match="`messages` must be"):
        VERBS[verb](HEARD, messages="Set")


def test_counts_may_be_numpy_integers_but_crashes_cannot_be_keyed_by_tuples():
    options = {"crashes": 1, "restarts": 1, "losses": 1, "timers": 2}
    plain = explore(PAIR, messages="fifo", **options)
    assert str(explore(PAIR, messages="fifo", **{key: np.int8(n) for key, n in options.items()})) == str(plain)
    with pytest.raises(ValueError, match="must name nodes"):
        explore(PAIR, crashes={("a", "b"): 1})


def test_a_claim_that_needs_an_empty_network_is_flagged():
    found = explore(PAIR, sometimes={"quiet": lambda world: len(world.in_flight) == 0})
    assert "would be reached if `world.in_flight` were empty" in text(found)
    assert not explore(PAIR, always={"busy": lambda world: any(sent == "hi" for *_, sent in world.in_flight)})
    assert explore(PAIR, always={"polite": lambda world: all(sent == "hi" for *_, sent in world.in_flight)})


def test_every_order_of_concurrent_invocations_is_checked_if_a_claim_can_tell_them_apart():
    nodes = {name: node(TICK, tick=(Invoke(name),)) for name in "xyz"}
    found = explore(nodes, always={"order": lambda world: [name for name, _ in world.history] != [*"yzx"]})
    assert [event.node for event in found.violations["order"].of(Kind.INVOKE)] == [*"yzx"]
    assert explore(nodes, always={"open": lambda world: ("x", Complete()) not in world.history}).states == 8


def test_a_misspelt_name_is_reported_however_late_it_is_read():
    found = explore({"c": Counter(1100)}, always={"late": lambda w: w.nodes["c"].count < 1100 or not w.saved.get("d")})
    assert not found
    assert "refers to 'd'" in text(found)


def test_a_field_that_equality_ignores_is_still_checked():
    @dataclass(frozen=True)
    class Note:
        value: int = field(compare=False)

    nodes = {"a": node(Send("b", Note(1)), Send("b", Note(2))), "b": Scripted((), ((Note(0), ()),))}
    always = {"first": lambda world: all(note.value == 1 for note in log(world, "b"))}
    assert explore(nodes, always=always).violations


def test_two_state_claims_are_checked_in_deep_runs_simulations_and_shrinking():
    always = {"step": lambda before, after: (before.nodes["c"].count, after.nodes["c"].count) != (14, 15)}
    nodes = {name: Counter() for name in "abc"}
    assert explore(nodes, always=always, max_states=300).violations
    with pytest.raises(InvariantViolated) as caught:
        simulate(nodes, seed=0, always=always)
    assert len(shorten(caught.value.run, always=always).choices) == 15


def test_a_counterexample_stays_within_the_bounds():
    always = {"step": lambda before, after: after.nodes["c"].count < 3}
    assert not explore({"c": Counter()}, always=always, within=below(3)["small"]).violations
    assert not explore({name: Counter() for name in "abc"}, always=below(14), max_states=200, max_depth=12).violations


def test_disabling_timers_does_not_silently_disable_message_loss():
    found = explore(PAIR, timers=0, eventually_possible=HEARD)
    assert not found
    assert "may still arrive" in text(found)


def test_a_simulation_checks_claims_only_after_every_node_has_booted():
    assert simulate(PAIR, seed=0, always={"up": lambda world: all(world.nodes.values())}).ended == "quiet"


def test_a_message_can_overtake_a_slow_save():
    always = {"saved": lambda world: not log(world, "b") or world.saved["a"] == 1}
    hasty = PAIR | {"a": node(Send("b", "hi"), Save(1))}
    with pytest.raises(InvariantViolated):
        simulate(hasty, seed=0, always=always, save_latency=Constant(1))
    trace = explore(hasty, always=always).violations["saved"]
    assert [event.kind for event in trace if event.node == "a"] == [Kind.START, Kind.SEND]
    careful = PAIR | {"a": node(Save(1), Send("b", "hi"))}
    assert "atomic" not in text(explore(careful, always=always).require_holds())
    assert "atomic" in text(explore(careful, always={"at once": lambda world: world.saved["a"] == 1}))


def test_a_verdict_names_an_assumption_only_if_it_mattered():
    goal = {"far": lambda world: world.nodes["c"].count > 3}
    assert "`timers` was used up" in text(explore({"c": Counter(5)}, timers=2, sometimes=goal))
    assert "used up" not in text(explore({"c": Counter(2)}, timers=1, sometimes=goal))
    up = {"up": lambda world: world.nodes["b"] is not None}
    assert "b stays down" in text(explore(PAIR, crashes={"b": 1}, eventually_possible=up))
    assert "stays down" not in text(explore(PAIR, crashes={"b": 1}, eventually_possible={"no": lambda world: False}))
    reader = {"r": Scripted((ReadClock("x"), ReadClock("y")), ((1, ()), (2, ())))}
    for order in (1, 2), (2, 1):
        found = explore(reader, clock_readings=(1, 2), always={"c": lambda world, bad=order: log(world, "r") != bad})
        assert ("runs backwards" in text(found)) == (order == (2, 1))


def test_shrinking_keeps_the_crash_that_caused_the_failure():
    nodes = {"a": node(SetTimer("soon", (1, 1)), soon=(Save(1),)), "b": node(SetTimer("late", (5, 5)), late=())}
    always = {"first": lambda world: not log(world, "b") or world.saved["a"] == 1}
    found = shorten(simulate(nodes, seed=0, faults=[Crash("a", 0.5)]), always=always)
    assert [choice.event for choice in found.choices] == [Kind.CRASH, Kind.TIMER]


def test_shrinking_on_fifo_links_loses_the_message_that_was_lost():
    nodes = {"a": node(*(Send("b", word) for word in "wxyz")), "b": node(w=(), x=(), y=(), z=())}
    network = Network(Link(loss_probability=0.4, duplicate_probability=0.3, ordered=True))
    for seed in range(20):
        run = simulate(nodes, seed=seed, network=network)
        always = {"other": lambda world, final=run.nodes["b"].log: log(world, "b") != final}
        found = shorten(run, always=always, messages="fifo")
        assert tuple(dict.fromkeys(event.value for event in found.trace.of(Kind.DELIVER))) == run.nodes["b"].log


def test_a_claim_cannot_tell_a_mutant_by_its_class():
    always = {"plain": lambda world: type(world.nodes["b"]) is Scripted and world.nodes["a"] == PAIR["a"]}
    assert "Scripted.on_start: send hi" in leave_out(PAIR, always=always).unnoticed


def test_a_search_that_ends_inside_within_says_what_a_test_should_assert():
    found = explore({"c": Counter()}, always=below(9), within=below(3)["small"])
    with pytest.raises(AssertionError, match=r'assert found\.bound == "within" and not found\.violations'):
        found.require_holds()
    assert (found.bound, found.violations) == ("within", {})
