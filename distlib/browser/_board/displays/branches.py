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
_BOTH_PAYMENTS = 30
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


def _is_late_money(step: Happening) -> bool:
    """Return whether a step delivers money to a branch that has counted."""
    return isinstance(step.subject, snapshot.Money) and step.name not in _uncounted(step.before)


def _is_every_count_stale(world: World) -> bool:
    branches = world.of(snapshot.Branch)
    return not _uncounted(world) and all(each.recorded + each.in_flight != each.balance for each in branches)


def _are_both_payments_hidden(world: World) -> bool:
    return not _uncounted(world) and snapshot.adds_up(world) == _TOTAL - _BOTH_PAYMENTS


def _suspense(world: World) -> str:
    """Return how close the payments in flight are to being missed or counted twice, if there are any."""
    waiting = _uncounted(world)
    uncounted = {payer: amount for payer, amount in _payments(world) if not has_counted_payment(world.nodes[payer])}
    missed = {
        payee: uncounted[payer] for payee, payer in _PAYERS.items() if payer in uncounted and payer not in waiting
    }
    if hidden := sum(amount for payee, amount in missed.items() if payee not in waiting):
        return f"${hidden} is off the books! Can the audit finish without it?"
    if missed:
        return f"The payer’s count missed ${sum(missed.values())}. Will the payee’s miss it too?"
    if uncounted:
        return f"${sum(uncounted.values())} is in flight, so it isn’t in any branch’s cash."
    if counted := money_in_flight(world):
        return f"The ${counted} in flight has been counted. Will it be counted twice?"
    return ""


class Branches(Story):
    """The audit ends once no branch can catch a payment, so the player needn't deliver the remaining markers."""

    title = "Money in flight"
    story = (
        "The bank is auditing its $300 while its branches pay each other. Leeds counts its cash and sends “Count now”, "
        "which the others obey and pass on. After counting, a branch adds late payments only until the payer’s "
        "“Count now” arrives. What if a payment is later still?"
    )
    key_sentence = 2
    goal = "Fool the audit: get a final count that isn’t $300."
    normal = "York’s $20 is in flight during the count, so Hull adds it as a late payment."
    experiments = (
        Experiment(
            "Late payment",
            "Get money to a branch that has already counted its cash.",
            "“Count now” divides the payments: those ahead of it are added, those behind aren’t.",
            _is_late_money,
        ),
        Experiment(
            "Old news",
            "Make every branch’s count disagree with the cash that it now holds.",
            "All three counts are out of date, yet they total $300. An audit describes the past.",
            lambda step: _is_every_count_stale(step.after) and not _is_every_count_stale(step.before),
        ),
        Experiment(
            "The $30 heist",
            "Get all three branches to count, and to find only $270 between them.",
            "York got the word from Hull! While you hold the $30, the audit is your hostage.",
            lambda step: _are_both_payments_hidden(step.after) and not _are_both_payments_hidden(step.before),
        ),
    )
    hint = "To hide a payment, you need the payer’s “Count now” to overtake it. Does the link allow that?"
    why = (
        "“Count now” is a marker: it separates the payments a branch made before counting from those it made "
        "afterwards. Each link delivers in order, so no payment can change sides. This is the Chandy–Lamport snapshot."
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
        """Return whether a branch has counted, and whose marker would make its count final."""
        if name in _uncounted(world):
            return Label("hasn’t counted")
        if self.is_catching(name, world) and not self.harm(world):
            return Label(f"waiting for {self.name(_PAYERS[name])}", "wait")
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
        caught = [Entry(f"+${node.in_flight}", "came late", shade)] if node.in_flight else []
        return [Entry(f"${node.recorded}", "counted", shade), *caught]

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good")
        return Label("Count now")

    def explain(self, step: Happening) -> str:
        """Return what a step does to the count."""
        node: Any = step.before.nodes[step.name]
        sender, payer = self.names.get(str(step.source)), _PAYERS.get(step.name)
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"It hasn’t counted yet, so the ${amount} will be part of its cash when it does."
            case snapshot.Money(amount=amount) if step.source in node.awaiting_marker:
                return f"Caught! “Count now” can’t overtake the ${amount}, so the money arrives in time to be added."
            case snapshot.Money(amount=amount):
                return f"No double counting! The ${amount} can’t overtake “Count now”, so it’s too late to be added."
            case snapshot.Marker() if node.recorded is None and self.harm(step.after):
                return f"It counts its ${node.balance}, which completes the audit."
            case snapshot.Marker() | "look" if node.recorded is None and not payer:
                return f"It counts ${node.balance} and tells the others. No branch pays Leeds, so its count is final."
            case snapshot.Marker() | "look" if node.recorded is None and payer and payer != step.source:
                return f"It counts its cash, but will add late payments until {self.name(payer)}’s “Count now” arrives."
            case snapshot.Marker() if node.recorded is None:
                return f"It counts ${node.balance} and tells the others. Its payer has counted, so its count is final."
            case snapshot.Marker() if step.source == payer:
                return f"Any more money from {sender} will be too late to add, so this count is final."
            case snapshot.Marker():
                return f"It has counted already, and {sender} never pays it, so this goes straight in the bin."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} leaves before the count, so this branch won’t count it. Will the other one?"
            case (_, amount):
                return f"It has already counted this ${amount}, and now sends it off behind its “Count now”."
        return ""

    def stake(self, world: World) -> Stake:
        """Return the count so far, beside the real total."""
        found = snapshot.adds_up(world)
        waiting = [self.name(name) for name in _uncounted(world)]
        catching = [name for name in self.names if self.is_catching(name, world)]
        is_final = bool(self.harm(world)) or not (waiting or catching)
        figures = [("Real total", f"${_TOTAL}"), ("Audit finds" if is_final else "Counted so far", f"${found}")]
        coins = [Token("$", is_missing=dollars > found) for dollars in range(20, _TOTAL + 1, 20)]
        coins += [Token("$", is_extra=True) for _ in range(_TOTAL, found, 20)]
        if self.harm(world):
            return Stake(_ERRORS[found - _TOTAL], "bad", figures, coins)
        if is_final and found == _TOTAL:
            return Stake("The audit finds exactly $300, so every dollar was counted once.", "good", figures, coins)
        if suspense := _suspense(world):
            return Stake(suspense, "wait", figures, coins)
        if len(waiting) == len(self.names):
            return Stake("The branches hold $300, and the count hasn’t started.", "good", figures, coins)
        if waiting:
            return Stake(f"{waiting[0]} hasn’t counted yet.", "wait", figures, coins)
        return Stake(self.last_wait(catching[0]), "wait", figures, coins)

    def last_wait(self, payee: str) -> str:
        """Return what keeps the audit open once every branch has counted."""
        return f"{self.name(payee)} still needs “Count now” from {self.name(_PAYERS[payee])} to finish."

    def harm(self, world: World) -> str:
        """Return a headline that gives the audit's error."""
        if adds_up(world):
            return ""
        gap = _TOTAL - snapshot.adds_up(world)
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


DISPLAYS: dict[str, Display] = {"money in flight": Branches()}
