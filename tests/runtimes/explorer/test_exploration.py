"""The model checker finds every reachable state, matches published counts, and claims only what it has checked."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Callable, Hashable
from dataclasses import dataclass, replace
from io import StringIO
from itertools import permutations
from pathlib import Path
from traceback import extract_tb
from typing import Any, Self

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from distlib.node import Complete, Invoke, Node, Send, SetTimer, Step, World
from distlib.runtimes.explorer.exploration import Exploration, Verdict, explore
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.state_space import Space
from distlib.runtimes.trace import Kind
from tests.printing import printed, printing
from tests.runtimes.explorer.example_nodes import (
    SOON,
    Bystanding,
    Counter,
    Customer,
    Keeper,
    RandomTable,
    Tabled,
    answered,
    explore_once,
    keeping,
    kept_if_answered,
    unanswered,
)
from tests.runtimes.explorer.naive_explorer import NaiveExplorer, State
from tests.runtimes.explorer.specifications import (
    AlternatingBit,
    AsynchInterface,
    ChangRoberts,
    InnerFIFO,
    Machine,
    Memory,
    TransactionCommit,
    TransactionManager,
    consistent,
    managers,
    nobody_commits,
    registers,
    two_phase,
)

PUBLISHED = json.loads((Path(__file__).parents[2] / "data" / "state_counts.json").read_text(encoding="utf-8"))


def counts(exploration: Exploration) -> list[int]:
    return [exploration.states, exploration.generated, exploration.depth]


# -------------------------------------------------------------------------------------------------- published counts


@pytest.mark.parametrize("count", [2, 3, 5])
def test_two_phase_commit_has_the_published_number_of_states(count: int) -> None:
    exploration = explore(two_phase(count), messages="set", always={"consistent": consistent})
    assert counts(exploration) == PUBLISHED["two_phase_commit"]["distinct_generated_depth"][str(count)]
    assert exploration.verdict is Verdict.HOLDS


def test_two_phase_commit_matches_the_manifest_of_its_specification() -> None:
    assert counts(explore(two_phase(3), messages="set")) == PUBLISHED["tla_plus"]["counts"]["TwoPhase"]


@pytest.mark.parametrize(
    ("name", "machine", "within"),
    [
        ("TCommit", TransactionCommit(), None),
        ("ChangRoberts", ChangRoberts(), None),
        ("AsynchInterface", AsynchInterface(), None),
        ("AlternatingBit", AlternatingBit(), AlternatingBit.within),
        pytest.param("InnerFIFO", InnerFIFO(), InnerFIFO.within, marks=pytest.mark.slow),
    ],
)
def test_a_specification_has_the_published_number_of_states(
    name: str, machine: Machine, within: Callable[[World], bool] | None
) -> None:
    exploration = explore_once({"machine": machine}, clock_readings=range(len(machine.initial())), within=within)
    assert counts(exploration) == PUBLISHED["tla_plus"]["counts"][name]


def test_two_threads_that_count_have_the_published_number_of_states() -> None:
    assert explore({"memory": Memory()}, clock_readings=[0]).states == PUBLISHED["stateright"]["increment"]


def is_linearizable_register(history: tuple[tuple[str, Invoke | Complete], ...]) -> bool:
    """Check linearizability by trying every order of the operations, which is practical for at most four."""
    operations: list[dict[str, Any]] = []
    for position, (client, event) in enumerate(history):
        if isinstance(event, Invoke):
            operations.append({"client": client, "asked": event.operation, "from": position, "to": None, "got": None})
        else:
            mine = next(each for each in reversed(operations) if each["client"] == client)
            mine.update({"to": position, "got": event.result})
    needed = [each for each in operations if each["to"] is not None or each["asked"][0] == "write"]
    for size in range(len(needed) + 1):
        for order in permutations(needed, size):
            complete = all(each["to"] is None or each in order for each in needed)
            if complete and fits_real_time(list(order)) and fits_register(list(order)):
                return True
    return False


def fits_real_time(order: list[dict[str, Any]]) -> bool:
    return not any(
        later["to"] is not None and later["to"] < earlier["from"]
        for place, earlier in enumerate(order)
        for later in order[place:]
    )


def fits_register(order: list[dict[str, Any]]) -> bool:
    value = ""
    for each in order:
        if each["asked"][0] == "write":
            value = each["asked"][1]
        elif each["got"] != value:
            return False
    return True


def test_one_register_has_the_published_number_of_states_and_is_linearizable() -> None:
    exploration = explore_once(
        registers(1),
        record_history=True,
        always={"linearizable": lambda world: is_linearizable_register(world.history)},
        sometimes={"read": lambda world: any(message == ("got", "A") for *_, message in world.in_flight)},
    )
    exploration.require_holds()
    assert exploration.states == PUBLISHED["stateright"]["single_copy_register"]


def test_two_unsynchronized_registers_are_not_linearizable_after_four_steps() -> None:
    exploration = explore_once(
        registers(2),
        record_history=True,
        always={"linearizable": lambda world: is_linearizable_register(world.history)},
    )
    assert exploration.violations["linearizable"][-1].time_seconds == 4


# --------------------------------------------------------------------------------------------- against a plain explorer


def views(world: World) -> Hashable:
    nodes = tuple(None if node is None else node.state for node in world.nodes.values())  # type: ignore[attr-defined]
    return nodes, tuple(world.saved.values()), tuple(sorted(world.in_flight))


@settings(max_examples=60)
@given(
    seed=st.integers(0, 10**6),
    messages=st.sampled_from(["multiset", "set"]),
    losses=st.integers(0, 1),
    crashes=st.integers(0, 2),
)
def test_random_protocols_have_the_same_states_as_in_a_naive_model_checker(
    seed: int, messages: Any, losses: int, crashes: int
) -> None:
    names = "a", "b"
    nodes: dict[str, Node[Any, Any]] = {name: Tabled(RandomTable(seed, names, name)) for name in names}
    losses = 0 if messages == "set" else losses
    naive = NaiveExplorer(nodes, is_set=messages == "set", losses=losses, crashes=crashes).reachable()
    # A claim would also be shown the states of the search with slow disks, which the naive model checker lacks.
    with printed() as seen:
        exploration = explore(nodes, messages=messages, losses=losses, crashes=crashes, within=printing(views))
    expected = {
        (
            tuple(None if place.node is None else place.node.state for place in state.places),  # type: ignore[attr-defined]
            tuple(place.saved for place in state.places),
            state.network,
        )
        for state in naive
    }
    assert {*seen} == expected
    assert exploration.states == len(naive)


# ------------------------------------------------------------------------------------------------------------ claims


def test_a_lost_message_leaves_a_client_stuck_unless_it_retries() -> None:
    goal = {"answered": answered}
    exploration = explore_once(keeping(True), losses=1, eventually_possible=goal)
    assert exploration.verdict is Verdict.VIOLATED
    assert [event.kind for event in exploration.stuck["answered"] if event.time_seconds > 0] == [Kind.LOSE]
    assert explore_once(keeping(True, patience=1), losses=1, eventually_possible=goal).verdict is Verdict.HOLDS
    assert explore_once(keeping(True, patience=1), losses=2, eventually_possible=goal).verdict is Verdict.VIOLATED


def stuck_at_once(nodes: dict[str, Node[Any, Any]], goal: Callable[[World], bool], **options: Any) -> bool:
    """Return whether a goal is unreachable from the initial state without faults."""
    stuck = explore_once(nodes, **options, eventually_possible={"goal": goal}).stuck
    return "goal" in stuck and stuck["goal"][-1].time_seconds == 0


def test_in_a_terminal_state_a_goal_either_holds_or_is_unreachable() -> None:
    nodes: dict[str, Node[Any, Any]] = {"idle": Bystanding()}
    assert explore_once(nodes, eventually_possible={"goal": lambda world: True}).verdict is Verdict.HOLDS
    assert stuck_at_once(nodes, lambda world: False)


@settings(max_examples=40)
@given(seed=st.integers(0, 10**6), wanted=st.integers(0, 3))
def test_a_state_is_stuck_if_a_search_from_it_never_finds_the_goal(seed: int, wanted: int) -> None:
    names = "a", "b"
    nodes: dict[str, Node[Any, Any]] = {name: Tabled(RandomTable(seed, names, name)) for name in names}

    def goal(world: World) -> bool:
        return any(node is not None and node.state == wanted for node in world.nodes.values())  # type: ignore[attr-defined]

    space = Space(nodes, Rules(names=("a", "b"), messages="multiset", losses=1, crashes=1))

    def finds_goal(state: int) -> bool:
        seen, todo = {state}, [state]
        while todo:
            state = todo.pop()
            if goal(space.world(state)):
                return True
            fresh = set(space.successors(state)[0]) - seen
            seen |= fresh
            todo += fresh
        return False

    reached, level, stuck_after = set(space.initial()), list(space.initial()), None
    for depth in range(100):
        if stuck_after is None and not all(finds_goal(state) for state in level):
            stuck_after = depth
        level = [state for state in {s for each in level for steps in space.successors(each) for s in steps} - reached]
        reached |= set(level)
    stuck = explore_once(nodes, losses=1, crashes=1, eventually_possible={"goal": goal}).stuck.get("goal")
    assert stuck_after == (None if stuck is None else stuck[-1].time_seconds)


@dataclass(frozen=True)
class Insisting(Customer):
    """A client that retries until it gets a reply."""

    patience: int = 1

    def on_timer(self, name: Any) -> Step[Self]:
        return self, self.ask()


def test_a_client_that_never_retries_is_stuck_if_the_messages_in_flight_are_lost() -> None:
    goal = {"answered": answered}
    once = explore(keeping(True), eventually_possible=goal)
    assert str(once).startswith('"answered" is out of reach after 0 steps, if the messages in flight are lost.')
    assert [(event.kind, event.value) for event in once.stuck["answered"]][-2:] == [
        (Kind.SEND, "keep"),
        (Kind.LOSE, "keep"),
    ]
    insisting: dict[str, Node[Any, Any]] = {"keeper": Keeper(True), "customer": Insisting()}
    for timers in (None, 1):  # a timer limit only bounds the search, so it doesn't count against the protocol
        held = explore(insisting, crashes=1, repair=True, timers=timers, eventually_possible=goal)
        assert str(held).startswith('"answered" is never out of reach, even if messages are lost.')
    without = explore(insisting, timers=0, eventually_possible=goal)  # no node could retransmit
    assert (without.verdict, without.stuck) == (Verdict.UNDECIDED, {})
    assert "with `timers=0` no node can retransmit" in str(without)
    mute = {"keeper": Bystanding(), "customer": Insisting()}
    assert f"{explore(mute, eventually_possible=goal)}" == '"answered" is out of reach after 0 steps.'


@settings(max_examples=40)
@given(seed=st.integers(0, 10**6), wanted=st.integers(0, 3), repair=st.booleans())
def test_goals_after_a_loss_agree_with_a_naive_search_without_the_messages(
    seed: int, wanted: int, repair: bool
) -> None:
    names = "a", "b"
    nodes: dict[str, Node[Any, Any]] = {name: Tabled(RandomTable(seed, names, name)) for name in names}

    def goal(world: World) -> bool:
        return any(node is not None and node.state == wanted for node in world.nodes.values())  # type: ignore[attr-defined]

    naive = NaiveExplorer(nodes, is_set=True, losses=0, crashes=1)

    def is_lost(state: State) -> bool:
        """Return whether the goal is unreachable by fault-free steps once the messages in flight are lost."""
        seen = {state._replace(network=(), crashes=0)}
        todo = list(seen)
        while todo:
            state = todo.pop()
            if any(place.node is not None and place.node.state == wanted for place in state.places):  # type: ignore[attr-defined]
                return False
            down = [place.node is None for place in state.places]
            fresh = {
                following
                for following in naive.following(state)
                if repair or [place.node is None for place in following.places] == down
            } - seen
            seen |= fresh
            todo += fresh
        return True

    expected = any(is_lost(state) for state in naive.reachable())
    found = explore(nodes, crashes=1, repair=repair, eventually_possible={"goal": goal})
    assert bool(found.stuck) is expected
    for trace in found.stuck.values():
        assert found.stuck_by_loss == () or not trace.world.in_flight


def test_no_fault_helps_to_reach_a_goal() -> None:
    def keeper_is_down(world: World) -> bool:
        return world.nodes["keeper"] is None

    def answer_is_lost(world: World) -> bool:
        return world.saved["keeper"] == 1 and not world.in_flight and not answered(world)

    # Neither a crash nor a crash in the middle of a handler is an ordinary step, nor is a loss.
    assert stuck_at_once(keeping(True), keeper_is_down, crashes={"keeper": 1})
    assert stuck_at_once(keeping(True), answer_is_lost, losses=1)
    assert not stuck_at_once(keeping(True), answered, crashes={"keeper": 1}, losses=1)


def test_repair_decides_whether_a_restart_may_be_used_to_reach_a_goal() -> None:
    options: dict[str, Any] = {"crashes": {"keeper": 1}, "eventually_possible": {"answered": answered}}
    # One retry is enough to replace a message that was lost in a crash, provided that the keeper restarts.
    assert explore_once(keeping(True, patience=1), **options).verdict is Verdict.VIOLATED
    assert explore_once(keeping(True, patience=1), **options, restarts=0, repair=True).verdict is Verdict.VIOLATED
    forever = {"keeper": Keeper(True), "customer": Customer(patience=3)}
    stuck = explore_once(forever, **options, repair=True).stuck.get("answered")
    assert stuck is not None
    assert all(event.note == "down" for event in stuck.of(Kind.LOSE))
    endless: dict[str, Node[Any, Any]] = {"keeper": Keeper(True), "customer": Insisting()}
    assert explore(endless, **options, repair=True, messages="set").verdict is Verdict.HOLDS
    assert explore(endless, **options, repair=False, messages="set").verdict is Verdict.VIOLATED


def test_a_sometimes_claim_fails_if_no_state_satisfies_it() -> None:
    exploration = explore_once(keeping(True), sometimes={"pigs fly": lambda world: False, "answered": answered})
    assert exploration.verdict is Verdict.VIOLATED
    assert exploration.unwitnessed == ("pigs fly",)
    assert set(exploration.witnesses) == {"answered"}


def test_every_violated_claim_has_its_own_counterexample() -> None:
    exploration = explore_once(
        keeping(True),
        always={"never kept": lambda world: world.saved["keeper"] is None, "unanswered": unanswered},
    )
    lengths = {name: trace[-1].time_seconds for name, trace in exploration.violations.items()}
    assert lengths == {"never kept": 1, "unanswered": 2}


def test_a_claim_may_compare_a_state_with_the_one_before() -> None:
    def never_falls(before: World, after: World) -> bool:
        kept = [world.nodes["keeper"].kept if world.nodes["keeper"] else 0 for world in (before, after)]  # type: ignore[attr-defined]
        return kept[0] <= kept[1]

    claims: dict[str, Any] = {"always": {"never falls": never_falls, "kept": kept_if_answered}}
    assert explore(keeping(True), **claims).verdict is Verdict.HOLDS
    for stops in (False, True):
        found = explore(keeping(True), crashes={"keeper": 1}, **claims, stop_at_violation=stops)
        assert f"{found}" == '"never falls" fails after 2 steps.'
        assert found.violations["never falls"][-1].kind is Kind.CRASH


def test_a_predicate_may_use_a_modified_copy_of_the_world() -> None:
    def holds_without_what_is_saved(world: World) -> bool:
        changed = replace(world, saved={})
        return changed.nodes == world.nodes and changed.in_flight == world.in_flight and not changed.saved

    assert explore_once(keeping(True), always={"so": holds_without_what_is_saved}).verdict is Verdict.HOLDS


def test_stopping_at_a_violation_leaves_the_rest_unexplored() -> None:
    always = {"nobody commits": nobody_commits, "true": lambda world: True}
    whole = explore(two_phase(3), messages="set", always=always)
    stopped = explore(two_phase(3), messages="set", always=always, stop_at_violation=True)
    assert whole.verdict is stopped.verdict is Verdict.VIOLATED
    assert stopped.states < whole.states == 288
    assert list(stopped.violations["nobody commits"]) == list(whole.violations["nobody commits"])


# ------------------------------------------------------------------------------------------------------------ bounds


@pytest.mark.parametrize(
    ("bound", "words"),
    [({"max_states": 287}, "max_states=287"), ({"max_depth": 10}, "max_depth=10"), ({"max_depth": 1}, "max_depth=1")],
)
def test_a_search_that_reaches_a_limit_never_says_that_a_claim_holds(bound: dict[str, int], words: str) -> None:
    def quiet(world: World) -> bool:
        return consistent(world) and len(world.in_flight) < 100  # reading the messages disables the covering search

    claims = {"always": {"consistent": quiet}, "eventually_possible": {"x": decided}}
    exploration = explore(two_phase(3), messages="set", **claims, **bound)
    assert exploration.verdict is Verdict.BOUNDS_REACHED
    assert exploration.bound == words
    with pytest.raises(AssertionError, match=r"(?s)Nothing fails in the first .* so this proves nothing"):
        exploration.require_holds()


def decided(world: World) -> bool:
    manager = world.nodes["tm"]
    return isinstance(manager, TransactionManager) and manager.state != "init"


def test_a_limit_that_is_not_reached_changes_nothing() -> None:
    bounded = explore(two_phase(3), messages="set", max_states=288, max_depth=12, within=lambda world: True)
    assert bounded.verdict is Verdict.HOLDS
    assert counts(bounded) == [288, 1146, 11]


def test_predicates_are_evaluated_once_per_state() -> None:
    def note(world: World) -> bool:
        print((tuple(world.nodes.values()), tuple(world.in_flight)))
        return len(world.in_flight) <= 2

    with printed() as asked:
        bounded = explore(two_phase(3), within=note)
    assert len(asked) > bounded.states
    assert len(asked) == len(set(asked))


def test_a_limit_that_is_reached_only_after_a_loss_is_reported() -> None:
    @dataclass(frozen=True)
    class Ticking(Bystanding):
        ticks: int = 0

        def on_start(self, saved: None) -> Step[Self]:
            return self, (SetTimer("tick", SOON), Send("clock", "tock"))

        def on_timer(self, name: Any) -> Step[Self]:
            return replace(self, ticks=self.ticks + 1), (SetTimer("tick", SOON),)

    goal = {"late": lambda world: world.nodes["clock"].ticks >= 3}
    whole = explore({"clock": Ticking()}, timers=3, eventually_possible=goal)
    assert whole.verdict is Verdict.HOLDS
    cut = explore({"clock": Ticking()}, timers=3, eventually_possible=goal, max_states=whole.states)
    assert cut.verdict is Verdict.BOUNDS_REACHED
    assert str(cut).replace("\n", " ") == (
        "Nothing fails in all 4 states of clock, with each timer firing at most 3 times. However, the search for what "
        "can happen after messages are lost stopped at max_states=4."
    )


def test_a_violation_within_the_bound_is_a_violation() -> None:
    exploration = explore(two_phase(3), messages="set", always={"nobody commits": nobody_commits}, max_states=280)
    assert exploration.verdict is Verdict.VIOLATED
    assert exploration.bound is not None


def test_a_state_whose_successors_exceed_a_limit_is_not_reported_as_stuck() -> None:
    for depth in range(1, 8):
        exploration = explore_once(
            keeping(True, patience=2), eventually_possible={"answered": answered}, max_depth=depth
        )
        assert not exploration.stuck
    cut = explore_once(
        keeping(True),
        eventually_possible={"answered": answered},
        within=lambda world: world.saved["keeper"] is None,
    )
    assert not cut.stuck
    assert cut.verdict is Verdict.BOUNDS_REACHED


# -------------------------------------------------------------------------------------------- determinism and errors


SCRIPT = """
from tests.runtimes.explorer.specifications import *
from distlib.runtimes.explorer.exploration import explore
never = {"never": lambda world: not any(getattr(node, "state", "") == "committed" for node in world.nodes.values())}
found = explore(two_phase(3), crashes={"rm1": 1}, always=never)
print(found, found.states, [(e.kind.name, e.node, e.peer, e.cause) for e in found.violations["never"]])
print(explore(registers(1), messages="multiset", record_history=True), explore(two_phase(2), messages="fifo", losses=1))
"""


def test_the_hash_seed_changes_nothing() -> None:
    outputs = {
        subprocess.run(
            [sys.executable, "-c", SCRIPT],
            env=os.environ | {"PYTHONHASHSEED": seed, "PYTHONPATH": str(Path(__file__).parents[3])},
            capture_output=True,
            encoding="utf-8",
            check=True,
        ).stdout
        for seed in ("1", "2")
    }
    assert len(outputs) == 1
    assert "fails after" in outputs.pop()


@pytest.mark.parametrize(
    ("options", "error", "words"),
    [
        ({"losses": -1}, ValueError, "`losses` must be a whole number of at least 0, got -1"),
        ({"restarts": True}, ValueError, "`restarts` must be a whole number of at least 0, got True"),
        ({"crashes": None}, ValueError, "`crashes` must be a whole number of at least 0, got None"),
        (
            {"crashes": {"nobody": 1}},
            ValueError,
            "`crashes` must name nodes among keeper and customer, got",
        ),
        (
            {"crashes": {"keeper": -1}},
            ValueError,
            "`crashes` must be a whole number of at least 0, got -1",
        ),
        ({"timers": {("nobody", "x"): 1}}, ValueError, "`timers` must name nodes among"),
        ({"start": {"nobody": (Customer(), ())}}, ValueError, "`start` must name nodes among"),
        ({"messages": "bag"}, ValueError, "`messages` must be one of set, multiset, fifo, got 'bag'"),
        ({"messages": "set", "losses": 1}, ValueError, "`losses` must be 0 with messages='set'"),
        ({"max_states": 0}, ValueError, "`max_states` must be a whole number of at least 1, got 0"),
        ({"max_depth": 0}, ValueError, "`max_depth` must be a whole number of at least 1, got 0"),
        ({"always": {"x": lambda world: None}}, TypeError, r"always\['x'\] must return a bool, got None"),
        ({"within": lambda world: False}, ValueError, "`within` must hold in an initial state"),
    ],
)
def test_an_invalid_argument_is_reported_with_its_bound_and_value(
    options: dict[str, Any], error: type[Exception], words: str
) -> None:
    with pytest.raises(error, match=words):
        explore_once(keeping(True), **options)


def test_invalid_nodes_are_reported_by_name() -> None:
    with pytest.raises(ValueError, match="`nodes` must name at least one node"):
        explore_once({})
    with pytest.raises(TypeError, match="`nodes` must map names to nodes, got 'a': 3"):
        explore_once({"a": 3})  # type: ignore[dict-item]
    with pytest.raises(TypeError, match=r"node 'a' must be immutable, but its `got` is \[\]: use frozen dataclasses"):
        explore_once({"a": Counter([])})  # type: ignore[arg-type]
    with pytest.raises(ValueError, match="'customer' sent 'keep' to 'keeper', which is not in `nodes`"):
        explore_once({"customer": Customer()})


def test_an_error_in_a_handler_or_a_predicate_includes_the_steps_that_led_to_it() -> None:
    @dataclass(frozen=True)
    class Fragile(Keeper):
        def on_message(self, source: str, message: str) -> Step[Self]:
            raise RuntimeError("broke")

    with pytest.raises(RuntimeError, match="broke") as caught:
        explore_once({"keeper": Fragile(True), "customer": Customer()})
    assert "customer: start; send keep to keeper" in caught.value.__notes__[0]
    names = [frame.name for frame in extract_tb(caught.value.__traceback__)]
    assert names == [names[0], "explore", "on_message"]

    def fragile(world: World) -> bool:
        assert not answered(world), "too late"
        return True

    with pytest.raises(AssertionError, match="too late") as failed:
        explore_once(keeping(True), always={"fragile": fragile})
    assert "receive kept from keeper" in failed.value.__notes__[0]
    with pytest.raises(ZeroDivisionError):
        explore_once(keeping(True), within=lambda world: 1 // 0 > 0)


def test_require_holds_shows_the_counterexample() -> None:
    with pytest.raises(AssertionError, match=r"(?s)out of reach after 1 step.*keep from customer is lost"):
        explore_once(keeping(True), losses=1, eventually_possible={"answered": answered}).require_holds()
    exploration = explore_once(keeping(True), always={"kept": kept_if_answered})
    assert exploration.require_holds() is exploration


def test_groups_of_names_are_as_in_the_specification() -> None:
    assert managers(2) == ["rm1", "rm2"]


# -------------------------------------------------------------------------------------------------- what a reader sees


def test_the_verdict_is_printed_in_full_sentences() -> None:
    broken = explore(keeping(False), crashes=1, always={"kept": kept_if_answered})
    assert f"{broken}" == '"kept" fails after 2 steps.'
    assert str(broken) == repr(broken)
    early = "The search stopped early, because it had nothing left to decide."
    assert str(broken).startswith(f"{broken}\n{early}\nThe run ended in this state:\n  keeper")
    stuck = explore_once(keeping(True), losses=1, eventually_possible={"answered": answered})
    assert f"{stuck}" == '"answered" is out of reach after 1 step.'
    held = explore(keeping(True), crashes={"keeper": 1}, always={"kept": kept_if_answered}, sometimes={"end": answered})
    assert str(held).replace("\n", " ") == (
        f'"kept" always holds, and "end" can happen. Explored all {held.states} states of keeper and customer, '
        "with at most 1 crash of keeper and a network that may delay, duplicate or lose messages."
    )


def test_an_exploration_that_gives_up_explains_the_state_explosion() -> None:
    @dataclass(frozen=True)
    class Ticking(Bystanding):
        ticks: int = 0

        def on_start(self, saved: None) -> Step[Self]:
            return self, (SetTimer("tick", SOON),)

        def on_timer(self, name: Any) -> Step[Self]:
            return replace(self, ticks=self.ticks + 1), (SetTimer("tick", SOON), Send("clock", self.ticks))

    told = str(explore({"clock": Ticking()}, max_states=50)).replace("\n", " ")
    assert "Nothing fails in the first 50 states of clock" in told
    assert "this proves nothing. The state space is large because `ticks` of clock takes" in told
    assert "clock's timer “tick” fires" in told
    assert explore({"clock": Ticking()}, timers={("clock", "tick"): 3}).verdict is Verdict.HOLDS


class Terminal(StringIO):
    def isatty(self) -> bool:
        return True


def test_progress_is_shown_in_interactive_sessions_and_then_erased(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("distlib.runtimes.progress_bar.PATIENCE_SECONDS", 0.0)
    for stream, is_shown in ((Terminal(), True), (StringIO(), False)):
        monkeypatch.setattr(sys, "stderr", stream)
        explore(two_phase(3))
        assert ("states so far" in stream.getvalue()) is is_shown
        assert stream.getvalue().endswith("\r\x1b[K") is is_shown


def test_the_model_checker_runs_without_numpy_scipy_or_ipython() -> None:
    script = "import sys; sys.modules.update(numpy=None, scipy=None, IPython=None); from distlib import explore; " + (
        "from tests.runtimes.explorer.specifications import *; "
        "print(explore(two_phase(2), eventually_possible={'all end': lambda world: True}).states)"
    )
    root = str(Path(__file__).parents[3])
    done = subprocess.run(
        [sys.executable, "-c", script], env=os.environ | {"PYTHONPATH": root}, capture_output=True, encoding="utf-8"
    )
    assert done.stdout == "56\n", done.stderr
