"""States stay apart even if their class calls them equal, so a counterexample ends in a state that breaks its claim."""

from dataclasses import InitVar, dataclass, field, replace
from typing import NamedTuple

import pytest

from distlib import Timing, explain, explore
from distlib.node import Node, Send, SetTimer
from distlib.runtimes.equality import Exactly


class Keyed:
    def __eq__(self, other):
        return type(other) is type(self)

    def __hash__(self):
        return 0


class TupleRow(NamedTuple):
    value: int
    __eq__, __hash__ = Keyed.__eq__, Keyed.__hash__


@dataclass(frozen=True, eq=False)
class OwnRow(Keyed):
    value: int


@dataclass(frozen=True)
class UncomparedRow:
    value: int = field(compare=False)


@dataclass(frozen=True)
class DerivedRow:
    given: InitVar[int]

    def __post_init__(self, given):
        object.__setattr__(self, "value", given)


class NumberRow(Keyed, int):
    value = property(int)


ROWS = pytest.mark.parametrize("row", [TupleRow, OwnRow, UncomparedRow, DerivedRow, NumberRow])


@dataclass(frozen=True)
class Server(Node):
    """A server that never saves."""

    row: object

    def on_start(self, saved):
        return self, ()

    def on_message(self, client, message):
        if message == "get":
            return self, (Send(client, self.row),)
        return replace(self, row=type(self.row)(1)), (Send(client, "ok"),)


@dataclass(frozen=True)
class Client(Node):
    got: object = None

    def on_start(self, saved):
        return self, (Send("server", "put"),)

    def on_message(self, server, message):
        return (self, (Send(server, "get"),)) if isinstance(message, str) else (replace(self, got=message), ())


def is_durable(world):
    return world.nodes["client"].got is None or world.nodes["client"].got.value == 1


@ROWS
@pytest.mark.parametrize("options", [{}, {"covering": True}, {"messages": "fifo"}])
def test_a_lost_write_is_found_and_its_run_ends_where_the_claim_is_false(row, options):
    nodes = {"server": Server(row(0)), "client": Client()}
    found = explore(nodes, always={"durable": is_durable}, crashes={"server": 1}, **options)
    assert not is_durable(found.violations["durable"].world)
    assert "forced save" not in str(explore(nodes, always={"durable": is_durable}, **options).require_holds())


@ROWS
def test_the_other_searches_keep_them_apart_too(row):
    nodes = {"server": Server(row(0)), "client": Client()}
    always = {"unchanged": lambda world: world.nodes["server"].row.value == 0}
    assert explore(nodes, always=always, timing=Timing(delay=(0, 1))).violations
    assert "is false" in repr(explain(nodes, always=always))


def test_a_growing_field_that_the_hash_ignores_does_not_compare_every_state_with_every_other(monkeypatch):
    @dataclass(frozen=True)
    class Counting(Node):
        steps: int = field(default=0, compare=False)

        def on_start(self, saved):
            return self, (SetTimer("tick", 1),)

        def on_timer(self, name):
            return replace(self, steps=self.steps + 1), (SetTimer("tick", 1),)

    compared, compare = [], Exactly.__eq__
    monkeypatch.setattr(Exactly, "__eq__", lambda *pair: compared.append(1) or compare(*pair))
    assert explore({"a": Counting()}, max_states=300).bound == "max_states=300"
    assert len(compared) < 10 * 300
