"""The simulator records the cause of each event, and it is deterministic."""

import math
import os
import pickle
import subprocess
import sys
from dataclasses import dataclass, replace

import pytest

from distlib.mathematics.latency import Constant, Exponential
from distlib.node import CancelTimer, Complete, Invoke, Node, Outcome, ReadClock, Save, Send, SetTimer, World
from distlib.runtimes.simulator.simulation import (
    Clock,
    Crash,
    CrashRandomly,
    InvariantViolated,
    Link,
    Network,
    Pause,
    simulate,
)
from distlib.runtimes.trace import Kind
from tests.runtimes.simulator.scripted import Scripted, log_of, scripted, timer

# Causes, histories, counts.


def test_the_causal_chain_of_an_event_leads_back_to_a_boot():
    a = scripted(start=(timer("t", 1.0),), t=(Send("b", "ping"),))
    b = scripted(ping=(ReadClock("r"), Send("a", "pong")), r=(Save("v"),))
    run = simulate({"a": a, "b": b}, seed=1, save_latency=Constant(0.1))

    def why(event):
        return [(cause.node, cause.kind.value) for cause in run.trace.why(event)]

    to_ping = [("a", "start"), ("a", "set timer"), ("a", "timer"), ("a", "send"), ("b", "deliver")]
    assert why(run.trace.of(Kind.DELIVER, node="a")[0]) == [*to_ping, ("b", "send"), ("a", "deliver")]
    assert why(run.trace.of(Kind.SAVE)[0]) == [*to_ping, ("b", "clock"), ("b", "save")]


def test_external_events_have_no_cause_and_all_others_have_an_earlier_one():
    nodes = {
        "a": scripted(start=(timer("t", 1.0), timer("t", 0.5), Save("v")), t=(Send("b", 1), Send("b", 2))),
        "b": scripted(start=(timer("u", 0.1),), u=(CancelTimer("u"), ReadClock("r"), Save("v", forced=False))),
    }
    network = Network(Link(Constant(0.1), duplicate_probability=1.0))
    faults = [Pause("a", 0.2, 0.1), Crash("b", 0.55, restart_after_seconds=1.0)]
    run = simulate(nodes, seed=1, network=network, faults=faults)
    outside = {Kind.START, Kind.CRASH, Kind.PAUSE, Kind.RESUME}
    expected = {
        Kind.DELIVER: {Kind.SEND},
        Kind.LOSE: {Kind.SEND},
        Kind.DUPLICATE: {Kind.SEND},
        Kind.TIMER: {Kind.SET_TIMER},
        Kind.COMPLETE: {Kind.INVOKE},
    }
    stimuli = {Kind.START, Kind.DELIVER, Kind.TIMER, Kind.CLOCK}
    for event in run.trace:
        if event.kind in outside:
            assert event.cause is None
        else:
            cause = run.trace[event.cause]
            assert cause.number < event.number
            assert cause.kind in expected.get(event.kind, stimuli)
            if event.kind in (Kind.DELIVER, Kind.LOSE):
                assert (cause.value, cause.node, cause.peer) == (event.value, event.peer, event.node)
        assert (event.state is not None) == (event.kind in stimuli)
    assert {event.kind for event in run.trace} >= {*outside, Kind.DUPLICATE, Kind.LOSE, Kind.CANCEL_TIMER, Kind.CLOCK}


def test_operations_of_clients_are_recorded_and_a_completion_is_caused_by_its_invocation():
    a = scripted(start=(Invoke("read"), Send("a", "x")), x=(Complete(7), Invoke("write"), Complete(None, Outcome.FAIL)))
    run = simulate({"a": a}, seed=1)
    assert run.history == run.world.history
    assert run.history == (
        ("a", Invoke("read")),
        ("a", Complete(7)),
        ("a", Invoke("write")),
        ("a", Complete(None, Outcome.FAIL)),
    )
    for completion in run.trace.of(Kind.COMPLETE):
        assert run.trace[completion.cause].kind is Kind.INVOKE
    assert run.trace.of(Kind.COMPLETE)[0].value == (7, Outcome.OK)
    assert simulate({"a": a}, seed=1, record=False).history == run.history


def test_a_crash_leaves_the_open_operation_of_a_client_unknown():
    a = scripted(start=(Invoke("read"), Save("v")), recover=(Invoke("read again"), Complete(1)))
    run = simulate({"a": a}, seed=1, faults=[Crash("a", 1.0, restart_after_seconds=1.0)])
    assert [effect for _, effect in run.history] == [
        Invoke("read"),
        Complete(None, Outcome.UNKNOWN),
        Invoke("read again"),
        Complete(1),
    ]
    crash = run.trace.of(Kind.CRASH)[0]
    assert (run.trace[crash.number - 1].kind, run.trace[crash.number - 1].note) == (Kind.COMPLETE, "crash")


def test_an_overlapping_or_uninvoked_operation_is_rejected():
    with pytest.raises(ValueError, match="node 'a' invoked 'w' before its open operation was complete"):
        simulate({"a": scripted(start=(Invoke("r"), Invoke("w")))}, seed=1)
    with pytest.raises(ValueError, match=r"node 'a' returned Complete.* but has no open operation"):
        simulate({"a": scripted(start=(Complete(),))}, seed=1)


def test_messages_are_counted_by_class_excluding_duplicates():
    @dataclass(frozen=True)
    class Request:
        number: int

    a = scripted(start=(Send("b", Request(1)), Send("b", Request(2)), Send("b", "x")))
    network = Network(Link(duplicate_probability=1.0, loss_probability=0.5))
    assert simulate({"a": a, "b": scripted()}, seed=1, network=network, record=False).sent == {"Request": 2, "str": 1}


def test_recording_a_trace_does_not_change_the_run():
    nodes = {"a": scripted(start=(Send("b", 1), Save(1))), "b": scripted()}
    options = {"seed": 1, "network": Network(Link(Exponential(1.0))), "save_latency": Exponential(1.0)}
    recorded, bare = simulate(nodes, **options), simulate(nodes, record=False, **options)
    assert len(bare.trace) == 0
    assert bare.trace.names == ("a", "b")
    assert len(recorded.trace) == 5
    assert (bare.sent, bare.world, bare.time_seconds) == (recorded.sent, recorded.world, recorded.time_seconds)


def test_a_run_can_be_pickled():
    run = simulate(gossip(3), seed=1, **GOSSIP)
    again = pickle.loads(pickle.dumps(run))
    assert (again.trace, again.sent, again.world) == (run.trace, run.sent, run.world)


# Bounds.


def endless(**options):
    a = scripted(start=(timer("t", 1.0),), t=(timer("t", 1.0),))
    return simulate({"a": a}, seed=1, **options)


def test_a_run_reports_why_it_ended():
    assert simulate({"a": scripted()}, seed=1).ended == "quiet"
    timed = endless(until_seconds=2.5)
    assert (timed.ended, timed.time_seconds, log_of(timed)) == ("time", 2.5, ("t", "t"))
    cut = endless(max_events=3)
    assert (cut.ended, cut.time_seconds, log_of(cut)) == ("events", 2.0, ("t", "t"))
    # A run that needs all of its events, but no more, was not cut short.
    assert simulate({"a": scripted(start=(timer("t", 1.0),))}, seed=1, max_events=2).ended == "quiet"


def test_events_at_the_last_instant_still_happen():
    assert log_of(endless(until_seconds=2.0)) == ("t", "t")


def test_messages_in_flight_are_listed_in_the_order_of_sending():
    nodes = {
        "a": scripted(start=(Send("c", 1), Send("b", 2), Send("c", 3), Send("b", 4), Save("v"))),
        "b": scripted(),
        "c": scripted(),
    }
    network = Network(links={("a", "c"): Link(Constant(5.0))})
    options = {"seed": 1, "network": network, "save_latency": Constant(1.0)}
    world = simulate(nodes, max_events=1, **options).world
    assert world.in_flight == (("a", "c", 1), ("a", "b", 2), ("a", "c", 3), ("a", "b", 4))
    assert world.nodes["b"] is None
    assert world.saved == {"a": None, "b": None, "c": None}
    assert simulate(nodes, until_seconds=2.0, **options).world.in_flight == (("a", "c", 1), ("a", "c", 3))


def test_messages_that_wait_for_a_busy_node_are_in_flight():
    nodes = {"a": scripted(start=(Save("v"),)), "b": scripted(start=(Send("a", 1), Send("a", 2)))}
    run = simulate(nodes, seed=1, save_latency=Constant(1.0), until_seconds=0.5)
    assert run.world.in_flight == (("b", "a", 1), ("b", "a", 2))
    assert log_of(run) == ()


# Invariants.


def test_a_violated_invariant_stops_the_run_and_shows_the_causal_chain():
    def at_most_one(world: World) -> bool:
        return len(world.nodes["b"].log if world.nodes["b"] else ()) <= 2

    nodes = {"a": scripted(start=(Send("b", "x"), Send("b", "y"), Send("b", "z"))), "b": scripted()}
    network = Network(Link(Constant(0.5)))
    with pytest.raises(InvariantViolated, match=r"`at_most_one` does not hold at 0\.500000 s") as violation:
        simulate(nodes, seed=1, network=network, always={"holds": lambda world: True, "at_most_one": at_most_one})
    error = violation.value
    assert (error.name, error.run.time_seconds) == ("at_most_one", 0.5)
    assert (error.run.trace[-1].value, error.run.trace[-1].kind) == ("y", Kind.DELIVER)
    assert not at_most_one(error.run.world)
    assert "send y to b" in str(error)
    again = pickle.loads(pickle.dumps(error))
    assert (str(again), again.run.trace) == (str(error), error.run.trace)
    with pytest.raises(InvariantViolated, match="run with record=True to see the events that led to it"):
        simulate(nodes, seed=1, network=network, always={"at_most_one": at_most_one}, record=False)


def test_invariants_are_checked_after_every_event():
    worlds = []

    def look(world):
        worlds.append((world.nodes["a"] and len(world.nodes["a"].log), world.saved["a"], world.history))
        return True

    a = scripted(start=(Save(1), Invoke("x")))
    simulate({"a": a}, seed=1, save_latency=Constant(1.0), faults=[Crash("a", 3.0)], always={"look": look})
    invoked = (("a", Invoke("x")),)
    assert worlds == [
        (1, None, ()),
        (1, 1, invoked),
        (None, 1, (*invoked, ("a", Complete(None, Outcome.UNKNOWN)))),
    ]


def test_an_invariant_that_returns_no_boolean_is_rejected():
    with pytest.raises(TypeError, match=r"`always\['vague'\]` must return True or False, got None"):
        simulate({"a": scripted()}, seed=1, always={"vague": lambda world: None})


# Determinism.


def gossiping(*peers: str) -> Scripted:
    """Return a node that sends to its peers and saves whenever a randomized timer fires."""
    effects = (SetTimer("t", (0.5, 1.5)), *(Send(peer, "x") for peer in peers), Save("v"))
    return scripted(start=effects, recover=effects, t=effects)


def gossip(count: int) -> dict[str, Scripted]:
    return {f"n{number}": gossiping(f"n{(number + 1) % count}", f"n{(number - 1) % count}") for number in range(count)}


GOSSIP = {
    "network": Network(Link(Exponential(0.3), loss_probability=0.1, duplicate_probability=0.1)),
    "save_latency": Exponential(0.05),
    "faults": [CrashRandomly(("n0", "n1"), Exponential(5.0), Exponential(1.0))],
    "until_seconds": 30.0,
}


def test_a_seed_gives_one_trace_and_another_seed_another():
    first, second, other = (simulate(gossip(3), seed=seed, **GOSSIP) for seed in (1, 1, 2))
    assert len(first.trace) > 500
    assert str(first.trace) == str(second.trace)
    assert first.trace == second.trace
    assert first.trace != other.trace


def test_the_trace_does_not_depend_on_the_hash_seed(tmp_path):
    script = tmp_path / "run.py"
    script.write_text(
        """
import hashlib
from dataclasses import dataclass
from distlib.mathematics.latency import Exponential
from distlib.node import Node, Send, SetTimer
from distlib.runtimes.simulator.simulation import *

@dataclass(frozen=True)
class Gossip(Node[str, None]):
    peers: frozenset[str]
    def on_start(self, saved):
        return self.on_timer("t")
    def on_timer(self, name):
        return self, (SetTimer("t", (0.5, 1.5)), *(Send(peer, "x") for peer in sorted(self.peers)))
    def on_message(self, source, message):
        return self, ()

names = frozenset(f"n{number}" for number in range(5))
nodes = {name: Gossip(names) for name in sorted(names)}
faults = [
    Partition(5.0, 9.0, groups=({"n0", "n1"}, {"n2", "n3", "n4"})),
    Partition(6.0, 7.0, cut={("n2", "n3"), ("n3", "n4")}),
    CrashRandomly(names, Exponential(5.0), Exponential(1.0)),
    PauseRandomly(names, Exponential(5.0), Exponential(1.0)),
    PartitionRandomly(names, Exponential(5.0), Exponential(1.0)),
]
network = Network(Link(Exponential(0.3), loss_probability=0.1, duplicate_probability=0.1))
run = simulate(nodes, seed=1, network=network, faults=faults, until_seconds=20.0)
print(len(run.trace), hashlib.sha256(str(run.trace).encode()).hexdigest())
""",
        "utf-8",
    )
    outputs = set()
    for hash_seed in ("0", "12345"):
        outcome = subprocess.run(
            [sys.executable, str(script)],
            env={**os.environ, "PYTHONHASHSEED": hash_seed},
            capture_output=True,
            encoding="utf-8",
            check=True,
        )
        outputs.add(outcome.stdout)
    assert len(outputs) == 1
    assert int(outputs.pop().split()[0]) > 1000


def test_adding_a_node_or_a_fault_does_not_change_the_other_random_samples():
    pair = {"a": gossiping("b"), "b": gossiping("a")}
    others = {"c": gossiping("a"), "d": gossiping("d")}
    options = {**GOSSIP, "faults": [CrashRandomly(("b",), Exponential(5.0), Exponential(1.0))]}
    alone = simulate(pair, seed=1, **options)
    faults = [*options["faults"], CrashRandomly(("c",), Exponential(1.0), Exponential(1.0)), Pause("d", 1.0, 1.0)]
    together = simulate({**others, **pair}, seed=1, **{**options, "faults": faults})

    def between_a_and_b(run):
        return [
            (event.time_seconds, event.kind, event.node, event.value, event.peer, event.note)
            for event in run.trace
            if event.node in pair and event.peer in (None, "a", "b")
        ]

    assert len(together.trace) > len(alone.trace) > 100
    assert between_a_and_b(alone) == between_a_and_b(together)


def test_a_lost_message_consumes_its_random_samples_so_later_messages_keep_theirs():
    nodes = {"a": scripted(start=tuple(Send("b", number) for number in range(50))), "b": scripted()}

    def arrivals(**options):
        run = simulate(nodes, seed=1, **options)
        return {event.value: event.time_seconds for event in run.trace.of(Kind.DELIVER)}

    clean = arrivals(network=Network(Link(Exponential(1.0))))
    lossy = arrivals(network=Network(Link(Exponential(1.0), loss_probability=0.5)))
    assert len(clean) == 50 > len(lossy) > 0
    assert lossy == {number: clean[number] for number in lossy}


# Invalid input.


@dataclass(frozen=True)
class Returns(Node[str, None]):
    step: object

    def on_start(self, saved):
        return self.step if self.step != "effect" else (self, ("effect",))

    def on_message(self, source, message):
        return self, ()


@pytest.mark.parametrize("step", [None, (Returns(1),), Returns(1), (Returns(1), Send("a", "x")), (3, ())])
def test_a_handler_that_returns_a_malformed_step_is_reported(step):
    with pytest.raises(TypeError, match=r"node 'a': Returns.on_start must return \(node, tuple of effects\)"):
        simulate({"a": Returns(step)}, seed=1)


def test_a_value_that_is_not_an_effect_is_rejected_with_the_name_of_the_node():
    with pytest.raises(TypeError, match=r"node 'a': .*'effect'.* not an effect"):
        simulate({"a": Returns("effect")}, seed=1)


def test_an_error_in_a_handler_says_where_it_happened():
    class Failing(Returns):
        def on_message(self, source, message):
            raise LookupError("mine")

    nodes = {"a": Failing(None), "b": scripted(start=(Send("a", "x"),))}
    nodes["a"] = replace(nodes["a"], step=(nodes["a"], ()))
    with pytest.raises(LookupError, match="mine") as caught:
        simulate(nodes, seed=8)
    assert caught.value.__notes__ == ["in a simulation: node 'a', Failing.on_message, at 0.001000 s, seed 8"]


def test_a_missing_handler_is_reported():
    with pytest.raises(NotImplementedError, match="set the timer 't' but has no on_timer"):
        simulate({"a": Returns((Returns(1), (timer("t", 1.0),)))}, seed=1)


@dataclass(frozen=True)
class Carrier:
    content: object


@pytest.mark.parametrize(
    ("effect", "what"),
    [
        (Send("a", Carrier([])), "message"),
        (Save([1]), "what node 'a' saves"),
        (Save({"x"}, forced=False), "what node 'a' saves"),
        (SetTimer([], (0.0, 1.0)), "name of a timer"),
        (CancelTimer([]), "name of a timer"),
    ],
)
def test_a_mutable_value_is_rejected_with_the_name_of_the_node(effect, what):
    class Starting(Scripted):
        def on_start(self, saved):
            return self, (effect,)

    with pytest.raises(TypeError, match=f"{what}.* must be immutable, "):
        simulate({"a": Starting()}, seed=1)


def test_a_node_that_holds_a_list_is_rejected_because_the_list_would_survive_a_crash():
    with pytest.raises(TypeError, match=r"node 'a' must be immutable, but its `log` is \[\]"):
        simulate({"a": Scripted(log=[])}, seed=1)


def test_a_message_to_an_unknown_node_is_rejected():
    with pytest.raises(ValueError, match=r"node 'a' sent a message to 'z', but the nodes are \['a'\]"):
        simulate({"a": scripted(start=(Send("z", 1),))}, seed=1)


@pytest.mark.parametrize(
    ("options", "error", "message"),
    [
        ({"nodes": {}}, ValueError, "`nodes` must name at least one node, got none"),
        ({"nodes": {"a": 3}}, TypeError, "`nodes` must map names to nodes, got 'a': 3"),
        ({"nodes": {"a": Scripted}}, TypeError, "`nodes` must map names to nodes, got 'a': <class"),
        ({"nodes": {"": Scripted()}}, TypeError, "`nodes` must map names to nodes, got ''"),
        ({"nodes": {1: Scripted()}}, TypeError, "`nodes` must map names to nodes, got 1"),
        ({"seed": -1}, ValueError, "`seed` must be a whole number of at least 0, got -1"),
        ({"seed": 0.5}, ValueError, "`seed` must be a whole number of at least 0, got 0.5"),
        ({"seed": True}, ValueError, "`seed` must be a whole number of at least 0, got True"),
        ({"network": Link()}, TypeError, "`network` must be a Network, such as"),
        (
            {"network": Network(links={("a", "z"): Link()})},
            ValueError,
            r"the links of `network` must name nodes among \['a', 'b'\], got 'z'",
        ),
        ({"clocks": {"z": Clock()}}, ValueError, r"`clocks` must name nodes among \['a', 'b'\], got 'z'"),
        ({"clocks": {"a": 0.1}}, TypeError, r"`clocks\['a'\]` must be a Clock"),
        ({"faults": [Crash("z", 1.0)]}, ValueError, r"the fault Crash\(node='z'.* must name nodes among .* got 'z'"),
        ({"faults": ["crash"]}, TypeError, "`faults` must contain only faults, such as"),
        ({"faults": [Link()]}, TypeError, "`faults` must contain only faults, such as"),
        ({"save_latency": 0.01}, TypeError, "`save_latency` must be a distribution"),
        ({"save_latency": {"a": 0.01}}, TypeError, r"`save_latency\['a'\]` must be a distribution"),
        ({"save_latency": {"z": Constant(1.0)}}, ValueError, "`save_latency` must name nodes among"),
        ({"until_seconds": -1.0}, ValueError, r"`until_seconds` must be finite and at least 0, got -1.0"),
        ({"until_seconds": math.inf}, ValueError, "`until_seconds` must be finite"),
        ({"until_seconds": math.nan}, ValueError, "`until_seconds` must be finite"),
        ({"max_events": 0}, ValueError, "`max_events` must be a whole number of at least 1, got 0"),
        ({"max_events": 1.5}, ValueError, "`max_events` must be a whole number of at least 1, got 1.5"),
        ({"always": {"x": True}}, TypeError, r"`always\['x'\]` must be a function of a World, got True"),
    ],
)
def test_options_outside_their_domain_are_refused_by_name(options, error, message):
    everything = {"nodes": {"a": Scripted(), "b": Scripted()}, "seed": 1, **options}
    with pytest.raises(error, match=message):
        simulate(everything.pop("nodes"), **everything)


def test_a_recurring_fault_requires_a_time_limit():
    faults = [CrashRandomly(("a",), Exponential(1.0), Exponential(1.0))]
    with pytest.raises(
        ValueError, match=r"`until_seconds` must be given, because CrashRandomly.* never ends, got None"
    ):
        simulate({"a": scripted()}, seed=1, faults=faults)


@dataclass(frozen=True)
class Keeper(Node[int, None]):
    """A node that stores a list where an immutable value is required."""

    log: tuple[int, ...] = ()

    def on_start(self, saved):
        return replace(self, log=[1]), ()


@pytest.mark.parametrize(
    ("wrong", "told"),
    [
        ({"nodes": [Keeper()]}, "`nodes` must be a dictionary keyed by name"),
        ({"always": ["max"]}, "`always` must be a dictionary keyed by name"),
        ({"faults": Crash("a", 1)}, "`faults` must be a list"),
        ({}, r"node 'a' after \w+.on_start must be immutable, but its `log` is \[1\]"),
    ],
)
def test_an_invalid_call_is_reported_in_terms_of_its_arguments(wrong, told):
    with pytest.raises(TypeError, match=told):
        simulate(**{"nodes": {"a": Keeper()}, "seed": 1} | wrong)
