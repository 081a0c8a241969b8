"""In the model checker, nodes, disks, timers, clocks and the network follow the contract in `distlib.node`."""

from __future__ import annotations

import json
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Self

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from distlib.node import Complete, Effects, Invoke, Node, Outcome, Save, Send, SetTimer, Step, World
from distlib.runtimes.explorer.exploration import Exploration, Verdict, explore
from distlib.runtimes.trace import Kind, Trace
from tests.printing import printed, printing
from tests.runtimes.explorer.example_nodes import (
    SOON,
    Bystanding,
    Counter,
    Customer,
    Keeper,
    RandomTable,
    Sender,
    Tabled,
    answered,
    explore_once,
    keeping,
    kept_if_answered,
    unanswered,
)
from tests.runtimes.explorer.specifications import nobody_commits, two_phase

PUBLISHED = json.loads((Path(__file__).parents[2] / "data" / "state_counts.json").read_text(encoding="utf-8"))


def counts(exploration: Exploration) -> list[int]:
    return [exploration.states, exploration.generated, exploration.depth]


# ------------------------------------------------------------------------------------------------------------ crashes


def test_replying_before_saving_is_caught_only_by_crashes_between_effects() -> None:
    claims = {"kept": kept_if_answered}
    assert explore_once(keeping(True), crashes={"keeper": 1}, always=claims).verdict is Verdict.HOLDS
    atomic = explore_once(keeping(False), crashes={"keeper": 1}, always=claims, crash_between_effects=False)
    assert atomic.verdict is Verdict.HOLDS
    exploration = explore_once(keeping(False), crashes={"keeper": 1}, always=claims)
    assert exploration.verdict is Verdict.VIOLATED
    told = [event.kind for event in exploration.violations["kept"] if event.node == "keeper"]
    assert told == [Kind.START, Kind.DELIVER, Kind.SEND, Kind.CRASH]


def test_an_unforced_save_may_be_kept_or_lost_by_a_crash_and_a_forced_one_is_kept() -> None:
    @dataclass(frozen=True)
    class Writer(Node[None, str]):
        effects: Effects
        recovered: str | None = None

        def on_start(self, saved: str | None) -> Step[Self]:
            return (self, self.effects) if saved is None else (replace(self, recovered=saved), ())

        def on_message(self, source: str, message: None) -> Step[Self]:
            return self, ()

    def recovered(*effects: Save) -> set[str | None]:
        note = printing(lambda world: world.nodes["writer"] and world.nodes["writer"].recovered)
        with printed() as found:
            explore_once({"writer": Writer(effects)}, crashes=1, crash_between_effects=False, always={"note": note})
        return {*found} - {None}

    assert recovered(Save("x")) == {"x"}
    assert recovered(Save("x"), Save("y", forced=False)) == {"x", "y"}
    assert recovered(Save("x"), Save("y", forced=False), Save("z", forced=False)) == {"x", "y", "z"}
    assert recovered(Save("x", forced=False), Save("y")) == {"y"}


def test_a_node_may_crash_while_booting() -> None:
    sent = {"sent": lambda world: bool(world.in_flight) or world.nodes["customer"] is not None}
    assert explore_once(keeping(True), crashes={"customer": 1}, restarts=0, always=sent).verdict is Verdict.VIOLATED
    assert explore_once(keeping(True), crashes={"keeper": 1}, restarts=0, always=sent).verdict is Verdict.HOLDS


def test_a_crash_clears_timers_and_volatile_state() -> None:
    exploration = explore_once(
        keeping(True, patience=1),
        crashes={"customer": 1},
        restarts=0,
        always={
            "asks once when down": lambda world: (
                world.nodes["customer"] is not None
                or len([1 for *_, message in world.in_flight if message == "keep"]) <= 2
            )
        },
        eventually_possible={"answered": answered},
    )
    assert exploration.verdict is Verdict.VIOLATED
    assert exploration.stuck["answered"].of(Kind.TIMER) == []


def test_a_timer_lost_in_a_crash_is_not_cancelled_when_it_is_set_again() -> None:
    def asked_twice(world: World) -> bool:
        return world.nodes["customer"] == Customer(patience=1) and len(world.in_flight) == 2

    options: dict[str, Any] = {"crashes": {"customer": 1}, "crash_between_effects": False}
    exploration = explore_once(keeping(True, patience=1), **options, sometimes={"asked twice": asked_twice})
    trace = exploration.witnesses["asked twice"]
    assert [event.kind for event in trace.of(Kind.SET_TIMER, Kind.CRASH, Kind.CANCEL_TIMER)] == [
        Kind.SET_TIMER, Kind.CRASH, Kind.SET_TIMER,
    ]  # fmt: skip


def test_recovery_starts_from_the_initial_node_with_the_durable_value() -> None:
    exploration = explore_once(keeping(True), crashes={"keeper": 1}, sometimes={"kept twice": kept_twice})
    trace = exploration.witnesses["kept twice"]
    assert [event.value for event in trace.of(Kind.START, node="keeper")] == [None, 1]
    assert trace.of(Kind.START, node="keeper")[1].state == Keeper(True, kept=1)


def kept_twice(world: World) -> bool:
    keeper = world.nodes["keeper"]
    return isinstance(keeper, Keeper) and keeper.kept == 1 and not world.in_flight and not answered(world)


def test_crashes_with_the_same_result_are_one_transition() -> None:
    @dataclass(frozen=True)
    class Alarmed(Bystanding):
        def on_start(self, saved: None) -> Step[Self]:
            return self, (SetTimer("one", SOON), SetTimer("two", SOON))

        def on_timer(self, name: Any) -> Step[Self]:
            return self, (SetTimer(name, SOON), SetTimer(name, SOON))

    # Up with 3, 2, 1 or no crashes left, or down with 2, 1 or none; a crash or a restart leads from each to the next.
    # Two of these states are initial, because the node may crash while booting.
    assert counts(explore_once({"alarmed": Alarmed()}, crashes=3, timers=0)) == [7, 8, 6]
    # With timers, each of the four states in which the node is up has two self-loops.
    assert counts(explore_once({"alarmed": Alarmed()}, crashes=3)) == [7, 16, 6]


def test_a_crash_budget_is_either_shared_or_per_node() -> None:
    def most_crashes(**budget: Any) -> int:
        note = printing(lambda world: sum(node is None for node in world.nodes.values()))
        with printed() as down:
            explore_once(keeping(True), **budget, always={"note": note})
        return max(down)

    assert most_crashes(crashes=1) == 1
    assert most_crashes(crashes=2) == 2
    assert most_crashes(crashes={"keeper": 2}) == 1
    assert most_crashes(crashes={"keeper": 1, "customer": 1}) == 2


def test_restarts_can_be_fewer_than_crashes() -> None:
    def restarts(limit: int | None) -> int:
        exploration = explore_once(keeping(True), crashes={"keeper": 2}, restarts=limit)
        return exploration.states

    assert restarts(0) < restarts(1) < restarts(2) <= restarts(None)


# ----------------------------------------------------------------------------------------------------------- networks


def received_by_the_end(nodes: dict[str, Node[Any, Any]], **options: Any) -> set[tuple[int, ...]]:
    """Return every sequence of messages that the counter can have received once nothing is in flight."""
    note = printing(lambda world: None if world.in_flight else world.nodes["counter"].got)
    with printed() as found:
        explore_once(nodes, **options, always={"note": note})
    return {*found} - {None}


def received(*numbers: int, **options: Any) -> set[tuple[int, ...]]:
    return received_by_the_end({"sender": Sender(numbers), "counter": Counter()}, **options)


def test_a_multiset_delivers_each_message_once_in_any_order() -> None:
    assert received(1, 2) == {(1, 2), (2, 1)}
    assert received(1, 1) == {(1, 1)}


def test_a_fifo_link_keeps_its_order() -> None:
    assert received(1, 2, messages="fifo") == {(1, 2)}
    assert received(1, 2, messages="fifo", losses=1) == {(1, 2), (1,), (2,)}


def test_fifo_links_of_different_senders_are_independent() -> None:
    nodes = {"x": Sender((1, 2)), "y": Sender((3,)), "counter": Counter()}
    assert received_by_the_end(nodes, messages="fifo") == {(1, 2, 3), (1, 3, 2), (3, 1, 2)}


def test_losses_stay_within_their_budget() -> None:
    assert received(1, 2, losses=1) == {(1, 2), (2, 1), (1,), (2,)}
    assert received(1, 2, losses=None) == {(1, 2), (2, 1), (1,), (2,), ()}


def test_a_set_may_deliver_a_message_any_number_of_times() -> None:
    exploration = explore(
        {"sender": Sender((1,)), "counter": Counter()},
        messages="set",
        max_depth=6,
        sometimes={"five times": lambda world: world.nodes["counter"].got == (1,) * 5},  # type: ignore[union-attr]
    )
    trace = exploration.witnesses["five times"]
    assert len(trace.of(Kind.SEND)) == 1
    assert len(trace.of(Kind.DELIVER)) == 5
    assert len(trace.of(Kind.DUPLICATE)) == 4


def test_a_message_for_a_node_that_is_down_may_be_lost() -> None:
    exploration = explore_once(
        keeping(True),
        crashes={"keeper": 1},
        sometimes={"lost": lambda world: world.nodes["keeper"] is None and not world.in_flight and not answered(world)},
    )
    lost = exploration.witnesses["lost"].of(Kind.LOSE)
    assert [event.note for event in lost] in (["down"], [])


def test_unbounded_retransmission_is_reported() -> None:
    @dataclass(frozen=True)
    class Nagging(Customer):
        def on_timer(self, name: Any) -> Step[Self]:
            return self, self.ask()

    nodes = {"keeper": Keeper(True), "customer": Nagging(patience=1)}
    with pytest.raises(OverflowError, match="resends without bound"):
        explore_once(nodes)
    assert explore(nodes, messages="set").verdict is Verdict.HOLDS
    few = explore_once(nodes, within=lambda world: len(world.in_flight) <= 3)
    assert few.verdict is Verdict.BOUNDS_REACHED


# ------------------------------------------------------------------------------------------------------ prepared states


def test_a_prepared_node_does_not_boot_but_recovers_as_any_other() -> None:
    prepared = Keeper(True, kept=7), (Save(7), Send("customer", "kept"))
    claims = {"not asked": lambda world: world.nodes["customer"].patience == 0}  # type: ignore[union-attr]
    found = explore_once(
        {"keeper": Keeper(True), "customer": Customer()},
        start={"keeper": prepared, "customer": (Customer(), ())},
        crashes={"keeper": 1},
        always=claims,
        sometimes={"back": lambda world: answered(world) and world.nodes["keeper"] == Keeper(True, kept=7)},
        stop_at_violation=True,
    )
    trace = found.require_holds().witnesses["back"]
    assert [(event.kind, event.node) for event in trace] == [
        (Kind.START, "keeper"), (Kind.SAVE, "keeper"), (Kind.SEND, "keeper"), (Kind.START, "customer"),
        (Kind.DELIVER, "customer"),
    ]  # fmt: skip
    # The request is in flight or answered, and the keeper is up, down or restarted. The starting step is atomic.
    assert found.states == 6


# ------------------------------------------------------------------------------------------------------------ traces


def world_at_the_end(trace: Trace) -> World:
    """Reconstruct the final state of a trace from its events alone."""
    states = {name: trace.states(name)[-1][1] for name in trace.names}
    saved = {name: ([None] + [e.value for e in trace.of(Kind.SAVE, node=name)])[-1] for name in trace.names}
    return World(states, saved)


def test_a_counterexample_is_minimal_and_ends_at_the_violation() -> None:
    exploration = explore(two_phase(3), messages="set", always={"nobody commits": nobody_commits})
    trace = exploration.violations["nobody commits"]
    assert not nobody_commits(world_at_the_end(trace))
    steps = int(trace[-1].time_seconds)
    short = explore(two_phase(3), messages="set", always={"nobody commits": nobody_commits}, max_depth=steps)
    assert short.verdict is Verdict.BOUNDS_REACHED


@settings(max_examples=40)
@given(
    seed=st.integers(0, 10**6),
    messages=st.sampled_from(["multiset", "set", "fifo"]),
    number=st.integers(0, 60),
)
def test_a_witness_ends_in_the_requested_state(seed: int, messages: Any, number: int) -> None:
    names = "a", "b"
    nodes: dict[str, Node[Any, Any]] = {name: Tabled(RandomTable(seed, names, name)) for name in names}

    def parts(world: World) -> tuple[Any, ...]:
        return dict(world.nodes), dict(world.saved), tuple(world.in_flight)

    faults = 0 if messages == "set" else 1
    options: dict[str, Any] = {"messages": messages, "losses": faults, "crashes": 2, "max_states": 100}
    with printed() as states:
        explore(nodes, **options, within=printing(parts))
    wanted = states[number % len(states)]
    world = World(*wanted)
    trace = explore(nodes, **options, sometimes={"the one": lambda each: parts(each) == wanted}).witnesses["the one"]
    assert {name: trace.states(name)[-1][1] for name in names} == world.nodes
    assert [event.number for event in trace] == list(range(len(trace)))
    if messages != "set":
        assert len(trace.of(Kind.SEND)) - len(trace.of(Kind.DELIVER, Kind.LOSE)) == len(world.in_flight)
    require_timers_to_fire_only_while_set(trace)
    for name in names:
        starts = trace.of(Kind.START, node=name)
        assert len(starts) == len(trace.of(Kind.CRASH, node=name)) + (world.nodes[name] is not None)


def require_timers_to_fire_only_while_set(trace: Trace) -> None:
    timers: set[tuple[str, Any]] = set()
    for event in trace:
        if event.kind is Kind.SET_TIMER:
            timers.add((event.node, event.value))
        elif event.kind in (Kind.TIMER, Kind.CANCEL_TIMER):
            timers.remove((event.node, event.value))
        elif event.kind is Kind.CRASH:
            timers = {timer for timer in timers if timer[0] != event.node}


def test_every_event_of_a_trace_has_the_right_kind_of_cause() -> None:
    exploration = explore_once(
        keeping(True, patience=1),
        losses=1,
        crashes=1,
        sometimes={"everything": lambda world: answered(world) and not world.in_flight and all(world.nodes.values())},
        always={"never answered twice": unanswered},
        record_history=True,
    )
    demands = {
        Kind.DELIVER: {Kind.SEND},
        Kind.LOSE: {Kind.SEND},
        Kind.TIMER: {Kind.SET_TIMER},
        Kind.SEND: {Kind.START, Kind.DELIVER, Kind.TIMER},
        Kind.SAVE: {Kind.START, Kind.DELIVER, Kind.TIMER},
    }
    for trace in (*exploration.witnesses.values(), *exploration.violations.values()):
        for event in trace:
            if event.kind in demands:
                assert event.cause is not None
                cause = trace[event.cause]
                assert cause.kind in demands[event.kind]
                if event.kind in (Kind.DELIVER, Kind.LOSE):
                    assert (cause.value, cause.peer, cause.node) == (event.value, event.node, event.peer)


def test_a_crash_leaves_an_open_operation_unknown() -> None:
    @dataclass(frozen=True)
    class Asking(Node[str, None]):
        def on_start(self, saved: None) -> Step[Self]:
            return self, (Invoke("x"), Send("asking", "x"))

        def on_message(self, source: str, message: str) -> Step[Self]:
            return self, (Complete("x"),)

    note = printing(lambda world: tuple(event for _, event in world.history))
    with printed() as histories:
        exploration = explore(
            {"asking": Asking()},
            crashes=1,
            messages="fifo",
            record_history=True,
            max_depth=3,
            always={"note": note},
            sometimes={"down": lambda world: world.nodes["asking"] is None and len(world.history) == 2},
        )
    unknown = Complete(None, Outcome.UNKNOWN)
    assert (Invoke("x"), unknown, Invoke("x")) in histories
    trace = exploration.witnesses["down"]
    assert [event.value for event in trace.of(Kind.COMPLETE)] == [(None, Outcome.UNKNOWN)]


def test_two_open_operations_of_one_client_are_an_error() -> None:
    @dataclass(frozen=True)
    class Hasty(Bystanding):
        def on_start(self, saved: None) -> Step[Self]:
            return self, (Invoke("x"), Invoke("y"))

    with pytest.raises(ValueError, match="while 'x' is open"):
        explore_once({"hasty": Hasty()}, record_history=True)
