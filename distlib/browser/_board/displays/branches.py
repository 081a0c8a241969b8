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
_PAYERS = {"b": "a", "c": "b"}
"""Each payee's only payer. Only that payer's marker stops the payee from recording in-flight payments."""


def _uncounted(world: World) -> list[str]:
    """Return the branches that haven't recorded their balances."""
    return [name for name, node in world.nodes.items() if getattr(node, "recorded", None) is None]


def money_in_flight(world: World) -> int:
    """Return the amount of money in flight."""
    return sum(message.amount for _, _, message in world.in_flight if isinstance(message, snapshot.Money))


def _has_result(world: World) -> bool:
    """Return whether the count is complete, or the markers still in flight can't change its total."""
    return snapshot.complete(world) or not (_uncounted(world) or money_in_flight(world))


def adds_up(world: World) -> bool:
    """Return whether the audit finds $300, if it has a result."""
    return not _has_result(world) or snapshot.adds_up(world) == _TOTAL


def _is_late_money(step: Happening, *, is_caught: bool) -> bool:
    """Return whether money reaches a branch that has counted: before the payer's marker if `is_caught`, else after."""
    node: Any = step.before.nodes[step.name]
    is_late = isinstance(step.subject, snapshot.Money) and node.recorded is not None
    return is_late and (step.source in node.awaiting_marker) == is_caught


class Branches(Story):
    """The result is shown as soon as it is known, so that the player needn't deliver markers that change nothing."""

    title = "Money in flight"
    story = (
        "Sid will pocket any money that the bank’s audit misses. Each branch counts its cash and tells the others: "
        "“Counted”. A branch also counts payments that arrive before the payer’s “Counted”."
    )
    goal = "Fool the audit: get a final count that isn’t $300."
    normal = "York’s $20 is in flight during the count, and Hull catches it."
    experiments = (
        Experiment(
            "Start the count, and deliver “Counted” to York and Hull.",
            "A branch counts its cash as soon as it first hears “Counted”.",
            lambda step: _uncounted(step.before) and not _uncounted(step.after),
        ),
        Experiment(
            "Have York pay. Hold the $20 back until Hull has counted.",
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
        "“Counted” is a marker: it separates the payments a branch made before counting from those it made afterwards. "
        "Each link delivers in order, so every dollar is counted once. This is the Chandy–Lamport snapshot."
    )
    triumph = "Nothing for Sid"
    names: ClassVar = {"a": "Leeds", "b": "York", "c": "Hull"}
    symbols: ClassVar = dict.fromkeys(names, "bank")
    timers: ClassVar = {"look": "Start the count", ("b", 10): "Pay York $10", ("c", 20): "Pay Hull $20"}
    normal_moves = (
        "timer b c, 20",
        "timer a look",
        "deliver a>b Marker",
        "deliver a>c Marker",
        "deliver b>c Money(amount 20)",
        "deliver b>c Marker",
    )

    def status(self, name: str, world: World) -> Label:
        """Return whether a branch has counted, and whether it may still catch a payment."""
        node: Any = world.nodes[name]
        if node.recorded is None:
            return Label("hasn’t counted")
        if _PAYERS.get(name) in node.awaiting_marker:
            return Label("catching payments", "wait")
        return Label("count is final", "good")

    def figure(self, name: str, world: World) -> str:
        """Return a branch's cash."""
        node: Any = world.nodes[name]
        return f"${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a branch's part of the count, once it has counted."""
        node: Any = world.nodes[name]
        if node.recorded is None:
            return None
        shade = [*self.names].index(name)
        caught = [Entry(f"+${node.in_flight}", "caught", shade)] if node.in_flight else []
        return [Entry(f"${node.recorded}", "counted", shade), *caught]

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good", "payment")
        return Label("Counted")

    def explain(self, step: Happening) -> str:
        """Return what a step does to the count."""
        node: Any = step.before.nodes[step.name]
        sender, payer = self.names.get(str(step.source)), _PAYERS.get(step.name)
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"It hasn’t counted yet, so the ${amount} will be part of its cash when it does."
            case snapshot.Money(amount=amount) if step.source in node.awaiting_marker:
                return f"Caught in flight! The ${amount} beat {sender}’s “Counted”, so it goes into the count."
            case snapshot.Money(amount=amount):
                return f"The ${amount} came after “Counted”, so it is already in {sender}’s count."
            case snapshot.Marker() | "look" if node.recorded is None and payer and payer != step.source:
                return (
                    f"It counts ${node.balance}, and will catch any payment that beats {self.name(payer)}’s “Counted”."
                )
            case snapshot.Marker() | "look" if node.recorded is None:
                return f"It counts its ${node.balance}, and tells the other two branches."
            case snapshot.Marker() if step.source == payer:
                return f"It won’t count any more money from {sender}, so its count is final."
            case snapshot.Marker():
                return f"It gets no payments from {sender}, so this changes nothing."
            case (payee, _) if node.recorded is None:
                return f"Links deliver in order, so its next message to {self.name(payee)} will queue behind the money."
            case (_, amount):
                return f"It has already counted this ${amount}, which can’t overtake its “Counted”."
        return ""

    def stake(self, world: World) -> Stake:
        """Return the count so far, beside the real total."""
        found = snapshot.adds_up(world)
        figures = [
            ("Real total", f"${_TOTAL}"),
            ("Audit finds" if _has_result(world) else "Counted so far", f"${found}"),
        ]
        coins = [Token("$", is_missing=dollars > found) for dollars in range(20, _TOTAL + 1, 20)]
        coins += [Token("$", is_extra=True) for _ in range(_TOTAL, found, 20)]
        waiting = [self.name(name) for name in _uncounted(world)]
        if self.harm(world):
            note = "The audit missed a payment." if found < _TOTAL else "The audit counted a payment twice."
            return Stake(note, "bad", figures, coins)
        if _has_result(world):
            return Stake("All three have counted: exactly $300. Nothing for Sid.", "good", figures, coins)
        if moving := money_in_flight(world):
            return Stake(f"${moving} is in flight, and Sid has his eye on it.", "wait", figures, coins)
        if len(waiting) == len(self.names):
            return Stake("Sid is waiting for the count to start.", "good", figures, coins)
        return Stake(f"{waiting[0]} hasn’t counted yet.", "wait", figures, coins)

    def harm(self, world: World) -> str:
        """Return a headline that gives the audit's error."""
        if adds_up(world):
            return ""
        gap = _TOTAL - snapshot.adds_up(world)
        return f"Sid pockets ${gap}" if gap > 0 else f"${-gap} out of thin air"


DISPLAYS: dict[str, Display] = {"money in flight": Branches()}
