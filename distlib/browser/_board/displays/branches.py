"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

snapshot: Any = import_module("distlib.fault_tolerance.checkpointing.protocol")

_OPENING = 100
_TOTAL = 300
_PAYERS = {"b": "a", "c": "b"}
"""Each payee's only payer. Only that payer's marker stops the payee from recording in-flight payments."""
_ERRORS = {
    -10: "Neither Leeds nor York counted the $10.",
    10: "Leeds and York both counted the same $10.",
    20: "York and Hull both counted the same $20.",
    30: "Leeds and York both counted the $10, and York and Hull both counted the $20.",
}
"""What went wrong in a sabotaged audit, by the size of its error."""


def _uncounted(world: World) -> list[str]:
    """Return the branches that haven't recorded their balances."""
    return [name for name, node in world.nodes.items() if getattr(node, "recorded", None) is None]


def _payments(world: World) -> list[tuple[str, int]]:
    """Return the payer and the amount of each payment in flight."""
    return [(payer, message.amount) for payer, _, message in world.in_flight if isinstance(message, snapshot.Money)]


def has_counted_payment(payer: Any) -> bool:
    """Return whether a branch counted its cash before it paid. Paying always takes it below its opening balance."""
    return payer.recorded is not None and payer.recorded >= _OPENING


def money_in_flight(world: World) -> int:
    """Return the amount of money in flight."""
    return sum(amount for _, amount in _payments(world))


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
    """The audit ends once no branch can catch a payment, so the player needn't deliver the remaining markers."""

    title = "Money in flight"
    story = (
        "The bank is auditing its $300. Each branch counts its cash, tells the others “Counted”, and adds any payment "
        "that arrives before the payer’s “Counted”. Each link delivers its messages in order."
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
            "Try to hide a payment from both its payer and its payee.",
            "Caught! The payer’s “Counted” can’t overtake the money, so the payee adds it.",
            lambda step: _is_late_money(step, is_caught=True),
            is_blocked=True,
        ),
        Experiment(
            "Try to get the same payment counted by two branches.",
            "The money can’t overtake the payer’s “Counted”, so only the payer counts it.",
            lambda step: _is_late_money(step, is_caught=False),
            is_blocked=True,
        ),
    )
    hint = "A payment is missed if it leaves before the payer’s “Counted” and arrives after it. Can you arrange that?"
    why = (
        "“Counted” is a marker: it separates the payments a branch made before counting from those it made afterwards. "
        "Each link delivers in order, so every dollar is counted once. This is the Chandy–Lamport snapshot."
    )
    triumph = "Every dollar counted once"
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

    def is_catching(self, name: str, world: World) -> bool:
        """Return whether a branch has counted its cash and would still add an incoming payment."""
        node: Any = world.nodes[name]
        return _PAYERS.get(name) in node.awaiting_marker

    def status(self, name: str, world: World) -> Label:
        """Return whether a branch has counted, and whether it may still catch a payment."""
        if name in _uncounted(world):
            return Label("hasn’t counted")
        if self.is_catching(name, world) and not self.harm(world):
            return Label("catching payments", "wait")
        return Label("count is final" if name in _PAYERS else "final: nobody pays it", "good")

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
            case snapshot.Marker() if node.recorded is None and self.harm(step.after):
                return f"It counts its ${node.balance}, which completes the audit."
            case snapshot.Marker() | "look" if node.recorded is None and not payer:
                return f"It counts ${node.balance} and tells the others. No branch pays Leeds, so its count is final."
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
        waiting = [self.name(name) for name in _uncounted(world)]
        catching = [self.name(name) for name in self.names if self.is_catching(name, world)]
        is_final = bool(self.harm(world)) or not (waiting or catching)
        figures = [("Real total", f"${_TOTAL}"), ("Audit finds" if is_final else "Counted so far", f"${found}")]
        coins = [Token("$", is_missing=dollars > found) for dollars in range(20, _TOTAL + 1, 20)]
        coins += [Token("$", is_extra=True) for _ in range(_TOTAL, found, 20)]
        if self.harm(world):
            return Stake(_ERRORS[found - _TOTAL], "bad", figures, coins)
        if is_final and found == _TOTAL:
            return Stake("The audit finds exactly $300, so every dollar was counted once.", "good", figures, coins)
        if at_risk := sum(amount for payer, amount in _payments(world) if not has_counted_payment(world.nodes[payer])):
            return Stake(f"${at_risk} is in flight, and no branch has counted it.", "wait", figures, coins)
        if len(waiting) == len(self.names):
            return Stake("The branches hold $300, and the count hasn’t started.", "good", figures, coins)
        if waiting:
            return Stake(f"{waiting[0]} hasn’t counted yet.", "wait", figures, coins)
        return Stake(f"All three have counted, but {catching[0]} is still catching payments.", "wait", figures, coins)

    def harm(self, world: World) -> str:
        """Return a headline that gives the audit's error."""
        if adds_up(world):
            return ""
        gap = _TOTAL - snapshot.adds_up(world)
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


DISPLAYS: dict[str, Display] = {"money in flight": Branches()}
