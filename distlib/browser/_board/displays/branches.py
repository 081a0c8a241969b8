"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Reason, Stake, Token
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
        "Three bank branches count their $300 without closing. Each notes its balance and sends the others a marker. "
        "It then adds any money that arrives ahead of the payer’s marker. Envelopes on the same route stay in order."
    )
    key_sentence = -2
    goal = "Get a final count that isn’t $300."
    normal = "When no money is moving, each branch notes $100, and the count comes to $300."
    experiments = (
        Experiment(
            "Start the count, and get all three branches to note their balances.",
            "A branch notes its balance as soon as its first marker arrives.",
            lambda step: _uncounted(step.before) and not _uncounted(step.after),
        ),
        Experiment(
            "Hide $20: pay Hull before York counts, and deliver it after Hull counts.",
            "Neither noted balance includes the $20, but Hull catches it in flight.",
            lambda step: step.name == "c" and _is_late_money(step, is_caught=True),
            is_blocked=True,
        ),
        Experiment(
            "Count money twice: have a branch count and then pay. Deliver the money.",
            "The marker arrived first, so only the payer counts that money.",
            lambda step: _is_late_money(step, is_caught=False),
            is_blocked=True,
        ),
    )
    hint = "Money is missed if it leaves before the payer’s marker and arrives after it. Can you arrange that?"
    why = (
        "Money can’t overtake a marker or fall behind one, so every dollar is counted once: in a noted balance, or "
        "as it arrives. This is the Chandy–Lamport snapshot."
    )
    reasons = (
        Reason(
            "All three branches note their balances at the same moment.",
            "You can delay a marker for as long as you like.",
        ),
        Reason("Money and markers on the same route can’t overtake each other."),
        Reason("No branch makes a payment while the count is running.", "A branch can pay in the middle of the count."),
    )
    triumph = "The count adds up"
    names: ClassVar = {"a": "Leeds", "b": "York", "c": "Hull"}
    symbols: ClassVar = dict.fromkeys(names, "bank")
    timers: ClassVar = {"look": "Start the count", ("b", 10): "Pay York $10", ("c", 20): "Pay Hull $20"}
    normal_timers = (("a", "look"),)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.recorded is None:
            return Label("not counting yet")
        if len(node.awaiting_marker) == len(node.others):
            return Label("needs 2 markers", "wait")
        if node.awaiting_marker:
            return Label(f"needs {self.name(min(node.awaiting_marker))}’s marker", "wait")
        return Label("has both markers", "good")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return f"${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        shade = [*self.names].index(name)
        if node.recorded is None:
            return [Entry("$?", "noted", shade, is_firm=False)]
        caught = [Entry(f"+${node.in_flight}", "caught in flight", shade)] if node.in_flight else []
        return [Entry(f"${node.recorded}", "noted", shade), *caught]

    def message(self, message: Any) -> Label:
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good", "payment")
        return Label("Marker", detail="I’ve counted")

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        branch, sender = self.name(step.name), self.names.get(str(step.source))
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"{branch} hasn’t noted its balance yet, so the ${amount} will be counted as part of that."
            case snapshot.Money(amount=amount) if step.source in node.awaiting_marker:
                return f"Caught! The ${amount} arrived ahead of {sender}’s marker, so {branch} adds it to the count."
            case snapshot.Money(amount=amount):
                return f"It came after the marker, so {sender} has counted this ${amount}, and {branch} doesn’t."
            case snapshot.Marker() | "look" if node.recorded is None:
                return f"{branch} notes ${node.balance}, and sends markers so that the others count too."
            case snapshot.Marker():
                return f"{branch} won’t count any more money from {sender}."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} is now in an envelope, and in nobody’s balance."
            case (_, amount):
                return f"{branch} has already counted this ${amount}, which travels behind its marker."
        return ""

    def stake(self, world: World) -> Stake:
        figures = [("Real total", f"${_TOTAL}"), ("Counted", f"${snapshot.adds_up(world)}")]
        coins = [Token("$", is_missing=dollars >= snapshot.adds_up(world)) for dollars in range(0, _TOTAL, 20)]
        moving = sum(message.amount for _, _, message in world.in_flight if isinstance(message, snapshot.Money))
        waiting = [self.name(name) for name in _uncounted(world)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, coins)
        if snapshot.complete(world):
            return Stake("The final count is exactly $300, this time.", "good", figures, coins)
        if moving:
            return Stake(f"${moving} is in flight. Will it be counted once?", "wait", figures, coins)
        if len(waiting) == len(self.names):
            return Stake("The count hasn’t started yet.", "good", figures, coins)
        markers = sum(isinstance(message, snapshot.Marker) for _, _, message in world.in_flight)
        last = "The count is final after " + ("one more marker." if markers == 1 else f"{markers} more markers.")
        note = f"{waiting[0]} hasn’t noted its balance yet." if waiting else last
        return Stake(note, "wait", figures, coins)

    def harm(self, world: World) -> str:
        return "" if snapshot.conserves(_TOTAL)(world) else "The count is wrong"


DISPLAYS: dict[str, Display] = {"money in flight": _Branches()}
