"""No runtime confuses equal values of different types."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, field, replace
from decimal import Decimal
from enum import IntEnum
from itertools import combinations
from typing import Any, NamedTuple, Self

import pytest

from distlib.node import Map, Node, Save, Send, SetTimer, Step, World
from distlib.runtimes.equality import same
from distlib.runtimes.explorer.exploration import explore
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import Kind


class Credit(NamedTuple):
    amount: int


class Debit(NamedTuple):
    amount: int


class Level(IntEnum):
    ONE = 1


@dataclass(frozen=True)
class Box:
    content: Any


@dataclass(frozen=True)
class ByName:
    """A class that defines its own equality."""

    name: str
    note: Any

    def __eq__(self, other: object) -> bool:
        return isinstance(other, ByName) and other.name == self.name

    def __hash__(self) -> int:
        return hash(self.name)


ONES: tuple[Hashable, ...] = (1, True, 1.0, 1 + 0j, Decimal(1), Decimal("1.0"), Level.ONE)
WRAPPERS = (
    lambda value: value,
    lambda value: ("a", value),
    lambda value: frozenset({"a", value}),
    lambda value: Map(a=value),
    lambda value: Map({value: "a"}),
    Box,
    Credit,
    lambda value: Box((frozenset({Map(a=(value,))}),)),
)


@pytest.mark.parametrize("wrap", WRAPPERS)
def test_equal_values_of_different_types_are_distinct_at_any_depth(wrap: Any) -> None:
    values = [wrap(value) for value in ONES]
    assert len(set(values)) == 1
    assert not any(same(one, other) for one, other in combinations(values, 2))
    assert all(same(value, wrap(one)) for value, one in zip(values, ONES, strict=True))
    assert not same(wrap(0.0), wrap(-0.0))


def test_fields_that_equality_ignores_still_tell_values_apart() -> None:
    @dataclass(frozen=True)
    class Noted:
        value: int
        note: Any = field(default=None, compare=False)

    assert not same(Noted(1, "a"), Noted(1, "b"))
    assert not same(Noted(1), Noted(True))
    assert not same(ByName("a", 1), ByName("a", 2))
    assert same(ByName("a", 1), ByName("a", 1))
    assert not same(Credit(5), Debit(5))
    assert not same((1, 2), (1, 2, 3))
    assert not same(frozenset({1}), frozenset({2}))
    assert not same(Map(a=1), Map(b=1))


def values(world: World) -> tuple[Any, ...]:
    return tuple(getattr(node, "got", None) for node in world.nodes.values())


@dataclass(frozen=True)
class Giver(Node[Any, Any]):
    """A node that sends two equal values."""

    things: tuple[Any, ...]

    def on_start(self, saved: Any) -> Step[Self]:
        return self, tuple(Send("taker", thing) for thing in self.things)


@dataclass(frozen=True)
class Taker(Node[Any, Any]):
    """A node that saves the last message that it received."""

    got: Any = None

    def on_start(self, saved: Any) -> Step[Self]:
        return replace(self, got=saved), ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return replace(self, got=message), (Save(message),)


@pytest.mark.parametrize("messages", ["set", "multiset", "fifo"])
@pytest.mark.parametrize("things", [(Credit(5), Debit(5)), (1, True), (("a", 0.0), ("a", -0.0))])
def test_equal_messages_states_and_saved_values_stay_distinct(messages: Any, things: tuple[Any, ...]) -> None:
    def kept(wanted: Any) -> Any:
        return lambda world: same(world.nodes["taker"] and world.nodes["taker"].got, wanted)

    def recovered(wanted: Any) -> Any:
        return lambda world: kept(wanted)(world) and same(world.saved["taker"], wanted) and not world.in_flight

    found = explore(
        {"giver": Giver(things), "taker": Taker()},
        messages=messages,
        crashes={"taker": 1},
        sometimes={repr(thing): kept(thing) for thing in things},
    )
    found.require_holds()
    last = things[-1:] if messages == "fifo" else things
    if messages != "set":  # in a set, a message stays in flight forever
        nodes: dict[str, Node[Any, Any]] = {"giver": Giver(things), "taker": Taker()}
        explore(
            nodes, messages=messages, crashes=1, sometimes={repr(thing): recovered(thing) for thing in last}
        ).require_holds()


@dataclass(frozen=True)
class Alarmed(Node[Any, Any]):
    """A node that sets two timers with equal names."""

    rang: tuple[str, ...] = ()

    def on_start(self, saved: Any) -> Step[Self]:
        return self, (SetTimer(Credit(5), (1, 1)), SetTimer(Debit(5), (2, 2)))

    def on_timer(self, name: Any) -> Step[Self]:
        return replace(self, rang=(*self.rang, type(name).__name__)), ()


def test_timers_with_equal_names_are_two_timers() -> None:
    def both(*order: str) -> Any:
        return lambda world: world.nodes["clock"].rang == order

    every = {"first": both("Credit", "Debit"), "last": both("Debit", "Credit")}
    found = explore({"clock": Alarmed()}, timers=1, sometimes=every).require_holds()
    assert [event.value for event in found.witnesses["last"].of(Kind.TIMER)] == [Debit(5), Credit(5)]
    assert simulate({"clock": Alarmed()}, seed=1).nodes["clock"].rang == ("Credit", "Debit")
