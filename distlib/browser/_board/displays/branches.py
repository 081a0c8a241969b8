"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from typing import Any, ClassVar, NamedTuple

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

snapshot: Any = import_module("distlib.fault_tolerance.checkpointing.protocol")

TOTAL = 300
OPENING = 100
_BOTH_PAYMENTS = 30
_PAYERS = {"b": "a", "c": "b"}
"""Each payee's only payer. Only that payer's marker stops the payee from recording in-flight payments."""


class _Payment(NamedTuple):
    payer: str
    payee: str
    amount: int


def uncounted(world: World) -> list[str]:
    """Return the branches that haven't recorded their balances."""
    return [name for name, node in world.nodes.items() if getattr(node, "recorded", None) is None]


def _payments(world: World) -> list[_Payment]:
    """Return the payments in flight."""
    return [_Payment(a, b, each.amount) for a, b, each in world.in_flight if isinstance(each, snapshot.Money)]


def has_counted_payment(payer: Any) -> bool:
    """Return whether a branch counted its till before it paid. Paying always takes it below its opening balance."""
    return payer.recorded is not None and payer.recorded >= OPENING


def _payer(name: str, world: World) -> str:
    """Return the branch that pays the given one in this game, or an empty string if there is none."""
    payer = _PAYERS.get(name, "")
    return payer if getattr(world.nodes.get(payer), "pays", ()) else ""


def _is_open(name: str, world: World) -> bool:
    """Return whether a branch has counted, and is still recording the channel on which it is paid."""
    node: Any = world.nodes[name]
    return _payer(name, world) in node.awaiting_marker


def adds_up(world: World) -> bool:
    """Return whether the audit finds $300, if every branch has closed its books."""
    is_unfinished = any(_is_open(name, world) for name in _PAYERS) or bool(uncounted(world))
    return is_unfinished or snapshot.adds_up(world) == TOTAL


def _delivers_payment(step: Happening, *, is_counted: bool) -> bool:
    """Return whether a step delivers money that its sender's count included (if `is_counted`) or left out."""
    if not isinstance(step.subject, snapshot.Money) or step.source in uncounted(step.before):
        return False
    return has_counted_payment(step.before.nodes[str(step.source)]) == is_counted


def _are_both_payments_hidden(world: World) -> bool:
    return not uncounted(world) and snapshot.adds_up(world) == TOTAL - _BOTH_PAYMENTS


class Branches(Story):
    """The audit ends once no branch can add a payment, so the player needn't deliver the remaining markers."""

    title = "Money in flight"
    story = (
        "Money in an envelope is in nobody’s till, so an audit might miss it or count it twice. "
        "Each branch counts its till at the first “Count now”, and passes the word on. "
        "After counting, York keeps its books open for Leeds’s money until Leeds’s “Count now” arrives. "
        "Hull does the same for York. Mail between two branches arrives in order."
    )
    key_sentence = 2
    goal = "Fool the audit: get a final count that isn’t $300."
    normal = "York’s $20 reaches Hull after the count, but Hull’s books are still open."
    experiments = (
        Experiment(
            "Hide and seek",
            "Make a branch pay and then count its till. Only then deliver the money.",
            "The money was ahead of “Count now”, so it arrived in time to be counted.",
            lambda step: _delivers_payment(step, is_counted=False),
        ),
        Experiment(
            "Seeing double",
            "Let one branch count some money, then get that money to another branch.",
            "The money was behind “Count now”, so the books had already closed.",
            lambda step: _delivers_payment(step, is_counted=True),
        ),
        Experiment(
            "The $30 heist",
            "Get all three branches to count, and to find only $270 between them.",
            "You’ve hidden $30, but the “Count now” that closes the books is stuck behind it.",
            lambda step: _are_both_payments_hidden(step.after) and not _are_both_payments_hidden(step.before),
        ),
    )
    hint = "To hide the $10, you must close York’s books before it arrives. Which envelope closes them?"
    why = (
        "Mail arrives in order. Money sent before a branch counts travels ahead of its “Count now”, so the receiver "
        "counts it. Money sent later travels behind, so only the sender counts it. This is the Chandy–Lamport "
        "snapshot, and “Count now” is its marker."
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

    def is_open(self, name: str, world: World) -> bool:
        """Return whether a branch has counted its till and would still add an incoming payment."""
        return _is_open(name, world)

    def is_fooled(self, world: World) -> bool:
        """Return whether the player has won."""
        return not adds_up(world)

    def status(self, name: str, world: World) -> Label:
        """Return whether a branch has counted, and whether its books are open."""
        if name in uncounted(world):
            return Label("hasn’t counted")
        return Label("books open", "wait") if self.is_open(name, world) else Label("books closed", "good")

    def figure(self, name: str, world: World) -> str:
        """Return the money in a branch's till."""
        node: Any = world.nodes[name]
        return f"${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a branch's count and the late money that it has added. All the boxes sum to the audit's total."""
        node: Any = world.nodes[name]
        if node.recorded is None:
            return None
        shade = [*self.names].index(name)
        counted, late = Entry(f"${node.recorded}", "counted", shade), Entry(f"+${node.in_flight}", "came late", shade)
        if self.is_open(name, world):
            return [counted, late._replace(tag=f"open for {self.name(_PAYERS[name])}", is_firm=False)]
        return [counted, late] if node.in_flight else [counted]

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good")
        return Label("Count now")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the markers that return to Leeds, which has closed its books by then."""
        return target == "a"

    def explain(self, step: Happening) -> str:
        """Return what a step does to the count."""
        node: Any = step.before.nodes[step.name]
        branch, sender = self.name(step.name), self.names.get(str(step.source))
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"{branch} hasn’t counted yet, so the ${amount} simply goes into its till."
            case snapshot.Money(amount=amount) if self.is_open(step.name, step.before):
                return f"Caught! {branch}’s books are still open for {sender}, so it adds the ${amount} to its count."
            case snapshot.Money(amount=amount):
                return f"{sender} has counted this ${amount}, but {branch} won’t, because its books are closed."
            case snapshot.Marker() | "look" if node.recorded is None:
                return self._explain_count(step)
            case snapshot.Marker() if self.is_open(step.name, step.before) and not self.is_open(step.name, step.after):
                return f"{branch} closes its books, and won’t add any more money from {sender}."
            case snapshot.Marker():
                return f"{branch} has already counted, so this goes straight in the bin."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} leaves the till before {branch} has counted it."
            case (_, amount):
                return f"The ${amount} leaves the till, but it stays in {branch}’s count."
        return ""

    def _explain_count(self, step: Happening) -> str:
        """Return what a branch counts, and whether it keeps its books open."""
        node: Any = step.after.nodes[step.name]
        branch, payer = self.name(step.name), self.names.get(_payer(step.name, step.after))
        if not payer:
            return f"It counts ${node.recorded} and passes the word on. Nobody pays {branch}, so it closes its books."
        if self.is_open(step.name, step.after):
            return f"It counts ${node.recorded}, passes the word on, and keeps its books open for {payer}."
        return f"It counts ${node.recorded} and passes the word on. It has heard from {payer}, so it closes its books."

    def stake(self, world: World) -> Stake:
        """Return the count so far, beside the real total."""
        found, waiting = snapshot.adds_up(world), uncounted(world)
        is_final = not waiting and not any(self.is_open(name, world) for name in self.names)
        caption = "Audit finds" if is_final or self.is_fooled(world) else "Counted so far"
        figures = [("Real total", f"${TOTAL}"), (caption, f"${found}")]
        coins = [Token("$", is_missing=dollars > found) for dollars in range(20, TOTAL + 1, 20)]
        coins += [Token("$", is_extra=True) for _ in range(TOTAL, found, 20)]
        if mistake := self.mistake(world):
            return Stake(mistake, "bad" if self.is_fooled(world) else "wait", figures, coins)
        if is_final:
            leeds, york, hull = (each.recorded + each.in_flight for each in world.of(snapshot.Branch))
            return Stake(f"The audit is right: ${leeds} + ${york} + ${hull} = $300.", "good", figures, coins)
        if suspense := self._suspense(world):
            return Stake(suspense, "wait", figures, coins)
        if len(waiting) == len(self.names):
            return Stake("All $300 is in the tills, ready to be counted.", "good", figures, coins)
        if waiting:
            return Stake(f"{self.name(waiting[0])} hasn’t counted yet.", "wait", figures, coins)
        return Stake(self.last_wait(world), "wait", figures, coins)

    def _suspense(self, world: World) -> str:
        """Describe the payment in flight that is closest to being missed or counted twice, if there is one."""
        waiting, payments = uncounted(world), _payments(world)
        audited = [each for each in payments if each.payer not in waiting]
        left_out = [each for each in audited if not has_counted_payment(world.nodes[each.payer])]
        if hidden := [each for each in left_out if each.payee not in waiting]:
            return self.taunt(sum(each.amount for each in hidden))
        if audited:
            payment = (left_out or audited)[0]
            payer, payee = self.name(payment.payer), self.name(payment.payee)
            if left_out:
                return f"{payer} sent ${payment.amount} before counting. Will {payee} count it?"
            return f"{payer} sent ${payment.amount} after counting. Will {payee} count it too?"
        if payments:
            return f"${sum(each.amount for each in payments)} is in nobody’s till. Will the audit miss it?"
        return ""

    def taunt(self, amount: int) -> str:
        """Return the stake's note while money is in flight between branches that have both counted without it."""
        return f"${amount} is missing! Can you close the books without it?"

    def last_wait(self, world: World) -> str:
        """Return what keeps the audit open once every branch has counted."""
        name = next(name for name in _PAYERS if self.is_open(name, world))
        return f"{self.name(name)}’s books are still open for {self.name(_PAYERS[name])}."

    def mistake(self, world: World) -> str:
        """Describe a payment that has been missed for good or counted twice. Only a sabotaged protocol does that."""
        return ""

    def harm(self, world: World) -> str:
        """Return a headline that gives the audit's error."""
        if not self.is_fooled(world):
            return ""
        gap = TOTAL - snapshot.adds_up(world)
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


DISPLAYS: dict[str, Display] = {"money in flight": Branches()}
