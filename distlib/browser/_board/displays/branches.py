"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

snapshot: Any = import_module("distlib.fault_tolerance.checkpointing.protocol")

_TOTAL = 300


class _Branches(Story):
    title = "Money in flight"
    story = (
        "Three bank branches hold $300, and count it without closing. Each notes its balance and sends the others a "
        "marker. It also counts money that arrives from a branch before that branch’s marker. Envelopes between two "
        "branches stay in order."
    )
    key_sentence = -2
    goal = "Make the finished count come to anything but $300."
    normal = "When no money is moving, each branch notes $100, and the count comes to $300."
    hint = "Start the count while a payment is in flight. Can that money be missed, or counted twice?"
    why = (
        "Money can’t overtake a marker or fall behind one. If it was sent before the marker, the receiver counts it, "
        "and otherwise it is still in the balance that the sender noted. This is the Chandy–Lamport snapshot."
    )
    names: ClassVar = {"a": "Leeds", "b": "York", "c": "Hull"}
    symbols: ClassVar = dict.fromkeys(names, "bank")
    timers: ClassVar = {"look": "Start the count", ("b", 10): "Pay York $10", ("c", 20): "Pay Hull $20"}
    normal_timers = (("a", "look"),)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.recorded is None:
            return Label("not counting")
        return Label("counting", "wait") if node.awaiting_marker else Label("finished", "good")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return f"${node.balance}"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]]:
        if node.recorded is None:
            return []
        arrivals = [("arrived since", f"${node.in_flight}")] if node.in_flight else []
        return [("noted", f"${node.recorded}"), *arrivals]

    def message(self, message: Any) -> Label:
        return Label(f"${message.amount}", "good") if isinstance(message, snapshot.Money) else Label("Marker")

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case snapshot.Money() if node.recorded is None:
                return "It hasn’t noted its balance yet, so this money simply joins it."
            case snapshot.Money() if step.source in node.awaiting_marker:
                return "This money arrived ahead of its sender’s marker, so it is added to the count."
            case snapshot.Money():
                return "This money arrived after its sender’s marker, so it isn’t added to the count."
            case snapshot.Marker() | "look" if node.recorded is None:
                return "It notes its balance, and sends a marker to both other branches."
            case snapshot.Marker():
                return "From now on, it won’t count any money from that branch."
        return "The money leaves its balance, and is now in an envelope."

    def stake(self, world: World) -> Stake:
        figures = [("Real total", f"${_TOTAL}"), ("Counted", f"${snapshot.adds_up(world)}")]
        coins = [Token("$", is_missing=dollars >= snapshot.adds_up(world)) for dollars in range(0, _TOTAL, 20)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, coins)
        if snapshot.complete(world):
            return Stake("This time, the count came out right.", "good", figures, coins)
        return Stake("The count isn’t finished yet.", "wait", figures, coins)

    def harm(self, world: World) -> str:
        return "" if snapshot.conserves(_TOTAL)(world) else "The count is wrong"


DISPLAYS: dict[str, Display] = {"money in flight": _Branches()}
