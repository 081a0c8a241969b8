"""A system state figure shows each requested node, the contents of its disk, and the messages in flight."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.figures.system_state import Step, moment
from distlib.node import Map, Node, World


@dataclass(frozen=True)
class Bank(Node[Any, Any]):
    """Remembers the messages that it has received."""

    log: Map = Map()
    asked: frozenset[str] = frozenset()

    def on_start(self, saved: Any) -> Any:
        return self, ()


BOOTED = {"a": Bank(), "b": Bank()}
BEFORE = World({"a": None, "b": Bank(asked=frozenset({"a"}))}, {"a": Map(t1="paid"), "b": None}, (("a", "b", "<b>"),))
AFTER = World({"a": BEFORE.nodes["a"], "b": replace(BOOTED["b"], log=Map(t1="paid"))}, {"a": None, "b": Map(t1="paid")})
DRAWN = moment(BEFORE, Step("b", "gets <b> from a", ("a", "b", "<b>")), AFTER, BOOTED, ["a", "b"], "Paid twice.")


def test_a_node_that_is_down_shows_its_disk() -> None:
    assert "a: down; on disk: t1 paid" in DRAWN.alt
    assert DRAWN.html.count(">t1 paid</text>") == 2


def test_state_that_is_also_on_disk_is_shown_only_once() -> None:
    assert "b: asked a; on disk: nothing" in DRAWN.alt
    assert "then b gets <b> from a; new state: up; on disk: t1 paid" in DRAWN.alt


def test_protocol_text_is_escaped() -> None:
    assert "&lt;b&gt;" in DRAWN.html
    assert "<b>" not in DRAWN.html


def test_each_phrase_of_a_state_starts_a_line_and_a_tuple_stays_whole():
    world = World({"a": Bank()}, {"a": "term 3, token (1, 0)"}, ())
    drawn = moment(world, Step("a", "waits"), world, BOOTED, ["a"], "A state.")
    assert ">term 3</text>" in drawn.html
    assert ">token (1, 0)</text>" in drawn.html
