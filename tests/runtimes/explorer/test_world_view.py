"""A claim that may hold vacuously produces a warning."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

import pytest

from distlib.node import Complete, Invoke, Node, Send, Step, World
from distlib.runtimes.explorer.exploration import Verdict, explore
from distlib.transactions import two_phase_commit as tpc
from tests.runtimes.explorer.example_nodes import Bystanding, Customer, Keeper, keeping
from tests.runtimes.explorer.specifications import registers


def told(**claims: Any) -> str:
    return " ".join(str(explore(keeping(True), **claims)).split())


def test_reading_the_history_turns_on_recording() -> None:
    def one_writes(world: World) -> bool:
        return sum(isinstance(event, Invoke) for _, event in world.history) < 2

    def careful(world: World) -> bool:
        try:
            return one_writes(world)
        except Exception:
            return True

    for claim in (one_writes, careful):
        asked = explore(registers(1), messages="multiset", record_history=True, always={"one writes": claim})
        found = explore(registers(1), messages="multiset", always={"one writes": claim})
        assert found.verdict is Verdict.VIOLATED
        assert found.states == asked.states
        assert list(found.violations["one writes"]) == list(asked.violations["one writes"])


def test_copying_the_world_does_not_count_as_reading_its_history() -> None:
    plain = explore(registers(1), messages="multiset")
    copied = explore(registers(1), messages="multiset", always={"so": lambda world: not replace(world, saved={}).saved})
    assert copied.states == plain.states < explore(registers(1), messages="multiset", record_history=True).states


def test_a_copy_of_the_world_has_its_history() -> None:
    always = {"quiet": lambda world: not replace(world, saved={}).history}
    assert explore(registers(1), messages="multiset", always=always).verdict is Verdict.VIOLATED


def test_reading_a_history_that_is_always_empty_produces_a_warning() -> None:
    assert told(always={"quiet": lambda world: not world.history}).endswith(
        'Warning: "quiet" reads the history, but no node ever returned `Invoke`.'
    )


def make_worker(*, busy: bool) -> Any:
    """Run the cell that defines a class."""

    @dataclass(frozen=True)
    class Worker(Bystanding):
        is_busy: bool = busy

    return Worker


def test_a_redefined_class_is_reported_with_the_nodes_that_use_the_old_one() -> None:
    old, new = make_worker(busy=True), make_worker(busy=True)
    idle = {"idle": lambda world: not any(worker.is_busy for worker in world.of(new))}
    with pytest.raises(
        TypeError, match="`Worker` was redefined when its cell was run again, but a and b are still"
    ) as caught:
        explore({"a": old(), "b": old()}, always=idle)
    assert "always['idle']" in caught.value.__notes__[0]
    assert explore({"a": new(), "b": old()}, always=idle).violations


def test_a_claim_about_a_class_without_nodes_produces_a_warning() -> None:
    nobody = told(always={"calm": lambda world: not world.of(Bystanding)}, sometimes={"up": lambda world: True})
    assert nobody.startswith("The search proves nothing.")
    assert 'Warning: "calm" refers to nodes of class Bystanding, but there never were any.' in nobody
    assert "Warning" not in told(always={"there": lambda world: bool(world.of(Keeper) and world.of(Customer))})


def test_a_node_that_is_down_produces_no_warning() -> None:
    found = explore(keeping(True), crashes={"keeper": 1}, sometimes={"down": lambda world: not world.of(Keeper)})
    assert found.warnings == ()


def test_a_class_that_a_node_changes_into_produces_no_warning() -> None:
    @dataclass(frozen=True)
    class Caterpillar(Bystanding):
        def on_start(self, saved: None) -> Step[Any]:
            return self, (Send("it", "spring"),)

        def on_message(self, source: str, message: str) -> Step[Any]:
            return Butterfly(), ()

    @dataclass(frozen=True)
    class Butterfly(Bystanding):
        pass

    found = explore({"it": Caterpillar()}, sometimes={"it flies": lambda world: bool(world.of(Butterfly))})
    assert found.require_holds().warnings == ()


def test_an_unknown_node_name_produces_a_warning() -> None:
    missing = told(always={"calm": lambda world: world.nodes.get("keper") is None})
    assert missing.endswith("Warning: \"calm\" refers to 'keper', but there is no node with that name.")
    assert "Warning" not in told(always={"calm": lambda world: world.nodes.get("", 1) == 1})
    with pytest.raises(KeyError) as caught:
        explore(keeping(True), always={"calm": lambda world: world.saved["keper"] is None})
    assert caught.value.__notes__[0] == "no node is named 'keper': the nodes are keeper and customer"


def test_a_claim_can_read_the_history_of_a_client_that_repeats_operations() -> None:
    @dataclass(frozen=True)
    class Client(Node[str, None]):
        done: bool = False

        def on_start(self, saved: None) -> Step[Self]:
            return self, (Invoke("x"), Send("c", "x"))

        def on_message(self, source: str, message: str) -> Step[Self]:
            return (self, ()) if self.done else (replace(self, done=True), (Complete(),))

    found = explore({"c": Client()}, sometimes={"done": lambda world: len(world.history) == 2})
    assert found.require_holds().states == 2


@pytest.mark.parametrize("covering", [False, True])
@pytest.mark.parametrize(
    ("kind", "is_mistaken"),
    [(Send, True), (tpc.Bank, True), (type("Prepare", (), {}), True), (type("NeverSent", (), {}), False)],
)
def test_looking_for_the_wrong_class_of_message_produces_a_warning(kind, is_mistaken, covering):
    found = explore(tpc.banks(1), always={"quiet": lambda world: not world.in_flight_of(kind)}, covering=covering)
    assert (f"class {kind.__name__}" in "".join(found.warnings), bool(found)) == (is_mistaken, not is_mistaken)
