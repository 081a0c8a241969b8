"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

snapshot: Any = import_module("distlib.fault_tolerance.checkpointing.protocol")

_TOTAL = 300


def _uncounted(world: World) -> list[str]:
    """Return the branches that haven't noted their balances."""
    return [name for name, node in world.nodes.items() if getattr(node, "recorded", None) is None]


def _is_late_money(step: Happening, *, is_caught: bool) -> bool:
    """Return whether money reaches a branch that has counted, ahead of the payer's marker or else behind it."""
    node: Any = step.before.nodes[step.name]
    is_late = isinstance(step.subject, snapshot.Money) and node.recorded is not None
    return is_late and (step.source in node.awaiting_marker) == is_caught


class _Branches(Story):
    title = "Money in flight"
    story = (
        "A bank has $300 in all, and Sid the cashier will pocket whatever its audit misses. A branch counts its cash "
        "and says “Counted”, which makes the others count too. They count at different moments, with payments still "
        "in flight. A payment that arrives ahead of its payer’s “Counted” is added to the count."
    )
    key_sentence = -2
    goal = "Fool the audit: get a final count that isn’t $300."
    normal = "Leeds pays York $10, and then the branches count $90, $110 and $100."
    experiments = (
        Experiment(
            "Start the count, and get all three branches to join in.",
            "A branch counts its cash as soon as it first hears “Counted”.",
            lambda step: _uncounted(step.before) and not _uncounted(step.after),
        ),
        Experiment(
            "Have York pay before it counts. Deliver the $20 after Hull counts.",
            "The $20 beat York’s “Counted”, so Hull adds it to its count.",
            lambda step: step.name == "c" and _is_late_money(step, is_caught=True),
            is_blocked=True,
        ),
        Experiment(
            "Have Leeds count first and then pay. Deliver the $10.",
            "The $10 can’t overtake “Counted”, so only Leeds counts it.",
            lambda step: step.name == "b" and _is_late_money(step, is_caught=False),
            is_blocked=True,
        ),
    )
    hint = "A payment is missed if it leaves before the payer’s “Counted” and arrives after it. Can you arrange that?"
    why = (
        "“Counted” is a marker: it separates the payments that a branch made before counting from those that it made "
        "afterwards. Each link delivers in order, so every dollar is counted once. This is the Chandy–Lamport snapshot."
    )
    triumph = "The count adds up"
    names: ClassVar = {"a": "Leeds", "b": "York", "c": "Hull"}
    symbols: ClassVar = dict.fromkeys(names, "bank")
    timers: ClassVar = {"look": "Start the count", ("b", 10): "Pay York $10", ("c", 20): "Pay Hull $20"}
    normal_timers = (("a", ("b", 10)), ("a", "look"))

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.recorded is None:
            return Label("hasn’t counted")
        if len(node.awaiting_marker) == len(node.others):
            return Label("waits for the others", "wait")
        if node.awaiting_marker:
            return Label(f"waits for {self.name(min(node.awaiting_marker))}", "wait")
        return Label("count is final", "good")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return f"${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        shade = [*self.names].index(name)
        if node.recorded is None:
            return [Entry("$?", "counted", shade, is_firm=False)]
        caught = [Entry(f"+${node.in_flight}", "caught in flight", shade)] if node.in_flight else []
        return [Entry(f"${node.recorded}", "counted", shade), *caught]

    def message(self, message: Any) -> Label:
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good", "payment")
        return Label("Counted")

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        branch, sender = self.name(step.name), self.names.get(str(step.source))
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"{branch} hasn’t counted yet, so the ${amount} will be part of its cash when it does."
            case snapshot.Money(amount=amount) if step.source in node.awaiting_marker:
                return f"Caught! The ${amount} arrived before {sender}’s “Counted”, so {branch} adds it to its count."
            case snapshot.Money(amount=amount):
                return f"The ${amount} came after “Counted”: {sender} has counted it, so {branch} doesn’t."
            case snapshot.Marker() | "look" if node.recorded is None:
                return f"{branch} counts ${node.balance} in cash, and tells the other two branches."
            case snapshot.Marker():
                return f"{branch} won’t count any more money from {sender}."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} is now in an envelope, and in nobody’s balance."
            case (_, amount):
                return f"{branch} has already counted this ${amount}, which will arrive after “Counted”."
        return ""

    def stake(self, world: World) -> Stake:
        figures = [("Real total", f"${_TOTAL}"), ("Audit finds", f"${snapshot.adds_up(world)}")]
        coins = [Token("$", is_missing=dollars >= snapshot.adds_up(world)) for dollars in range(0, _TOTAL, 20)]
        moving = sum(message.amount for _, _, message in world.in_flight if isinstance(message, snapshot.Money))
        waiting = [self.name(name) for name in _uncounted(world)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, coins)
        if snapshot.complete(world):
            return Stake("Exactly $300. Nothing for Sid, this time.", "good", figures, coins)
        if moving:
            return Stake(f"${moving} is in flight, and Sid has his eye on it.", "wait", figures, coins)
        if len(waiting) == len(self.names):
            return Stake("Sid is waiting for the count to start.", "good", figures, coins)
        note = f"{waiting[0]} hasn’t counted yet." if waiting else "The count is final once every “Counted” arrives."
        return Stake(note, "wait", figures, coins)

    def harm(self, world: World) -> str:
        return "" if snapshot.conserves(_TOTAL)(world) else "The count is wrong"


DISPLAYS: dict[str, Display] = {"money in flight": _Branches()}
