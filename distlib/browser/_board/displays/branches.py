"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from importlib import import_module
from typing import Any, ClassVar, NamedTuple

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import World

snapshot: Any = import_module("distlib.fault_tolerance.checkpointing.protocol")

TOTAL = 300
OPENING = 100
_BOTH_PAYMENTS = 30
PAYERS = {"b": "a", "c": "b"}
"""Each payee's only payer. Only that payer's marker stops the payee from recording in-flight payments."""


class _Payment(NamedTuple):
    payer: str
    payee: str
    amount: int


def uncounted(world: World) -> list[str]:
    """Return the branches that haven't recorded their balances."""
    return [name for name, node in world.nodes.items() if getattr(node, "recorded", None) is None]


def reported(branch: Any) -> int:
    """Return the money in a branch's report."""
    return int((branch.recorded or 0) + branch.in_flight)


def has_counted_payment(payer: Any) -> bool:
    """Return whether a branch counted its till before it paid. Paying always takes it below its opening balance."""
    return payer.recorded is not None and payer.recorded >= OPENING


def _payments(world: World) -> list[_Payment]:
    """Return the payments in flight."""
    return [_Payment(a, b, each.amount) for a, b, each in world.in_flight if isinstance(each, snapshot.Money)]


def _payer(name: str, world: World) -> str:
    """Return the branch that pays the given one in this game, or an empty string if there is none."""
    payer = PAYERS.get(name, "")
    return payer if getattr(world.nodes.get(payer), "pays", ()) else ""


def is_open(name: str, world: World) -> bool:
    """Return whether a branch has counted, and is still recording the channel on which it is paid."""
    node: Any = world.nodes[name]
    return _payer(name, world) in node.awaiting_marker


def is_finished(world: World) -> bool:
    """Return whether every report is closed. The remaining markers can't change the total."""
    return not uncounted(world) and not any(is_open(name, world) for name in PAYERS)


def _ahead_of_markers(world: World) -> list[_Payment]:
    """Return the payments in flight whose payer has counted without them."""
    counted = (each for each in _payments(world) if each.payer not in uncounted(world))
    return [each for each in counted if not has_counted_payment(world.nodes[each.payer])]


def _hidden(world: World) -> list[_Payment]:
    """Return the payments in flight whose payer and payee have both counted without them."""
    return [each for each in _ahead_of_markers(world) if each.payee not in uncounted(world)]


def _delivers_hidden_payment(step: Happening) -> bool:
    return len(_hidden(step.after)) < len(_hidden(step.before))


def delivers_counted_payment(step: Happening) -> bool:
    """Return whether a step delivers money that its sender's count includes."""
    return isinstance(step.subject, snapshot.Money) and has_counted_payment(step.before.nodes[str(step.source)])


def _are_both_payments_hidden(world: World) -> bool:
    return not uncounted(world) and snapshot.adds_up(world) == TOTAL - _BOTH_PAYMENTS


def _are_both_payments_in_tills(world: World) -> bool:
    return [each.recorded for each in world.of(snapshot.Branch)] == [90, 90, 120]


class Branches(Story):
    """Reveals the algorithm a rule at a time: first the markers, then late money, and then when a report closes."""

    title = "Money in flight"
    story = (
        "Three bank branches are auditing their $300, but $10 is still in the mail from Leeds to York. "
        "When a “Count now!” marker arrives, a branch counts its till and passes the marker on."
    )
    goal = "Fool the audit: get a final report that isn’t $300."
    prelude = ("timer a b", "timer a look")
    opening = (
        "Leeds mailed $10, counted its till and mailed two markers. Each route (channel) is first in, first out (FIFO)."
    )
    normal = "The branches keep paying each other, and the audit still finds all $300."
    experiments = (
        Experiment(
            "Nothing to declare",
            "Get both payments counted in the tills that they were sent to.",
            "All the money arrived in time, so no branch had anything to add.",
            lambda step: _are_both_payments_in_tills(step.after) and not _are_both_payments_in_tills(step.before),
        ),
        Experiment(
            "Hide and seek",
            "Make both York and Hull miss the $20. Then deliver it.",
            "Found you! Late money still gets reported.",
            lambda step: step.name == "c" and _delivers_hidden_payment(step),
        ),
        Experiment(
            "The $30 heist",
            "Hide both payments from the tills at the same time.",
            "Hull’s marker reached York before the $10 did, so all three tills missed the money.",
            lambda step: _are_both_payments_hidden(step.after) and not _are_both_payments_hidden(step.before),
        ),
    )
    guarantees = (
        Guarantee(
            "The $10 can’t arrive after York has counted.",
            lambda step: step.name == "b" and _delivers_hidden_payment(step),
            hint="Leeds’s marker can’t overtake the $10. Who else could send York a marker?",
            headline="The $10 missed the count",
            why=(
                "The marker took a shortcut through Hull. Luckily, York’s report was still open: a branch adds late "
                "money until the payer’s own marker arrives."
            ),
            last_word="Via Hull? Nothing has ever been quicker via Hull.",
        ),
        Guarantee(
            "If York pays Hull, Hull reports the money.",
            lambda step: step.name == "c" and delivers_counted_payment(step),
            hint="York’s marker closes Hull’s report. How can you get the $20 to travel behind that marker?",
            headline="Hull’s secret $20",
            why=(
                "York counted the $20 and then mailed it, behind its marker. Hull is right to leave it out, because "
                "otherwise the audit would count it twice."
            ),
            last_word="It isn’t a slush fund. It’s in York’s report. Please stop shouting.",
        ),
        Guarantee("The finished audit always finds $300."),
    )
    hint = "Money travels either ahead of its payer’s marker or behind it. Who reports it in each case?"
    why = (
        "On a FIFO route, the recipient reports money that travels ahead of a marker, "
        "and the payer has already reported the money behind it. This is a Chandy–Lamport snapshot."
    )
    triumph = "Every dollar counted once"
    boast = "I can audit a bank without even closing it."
    last_word = "Do come and rob us again. It keeps the auditors sharp."
    scenery = "countryside"
    top = ("a", "c")
    names: ClassVar = {"a": "Leeds", "b": "York", "c": "Hull"}
    symbols: ClassVar = dict.fromkeys(names, "bank")
    timers: ClassVar[Mapping[Hashable, str]] = {
        "look": "Start audit",
        ("b", 10): "Pay York $10",
        ("c", 20): "Pay Hull $20",
    }
    normal_moves = (
        "timer a b",
        "timer b c",
        "timer a look",
        "deliver a>b Money",
        "deliver a>b Marker",
        "deliver a>c Marker",
        "deliver b>c Money",
        "deliver b>c Marker",
    )

    def status(self, name: str, world: World) -> Label:
        """Return whether a branch's report can still change."""
        if name in uncounted(world):
            return Label("awaits any marker" if name != "a" else "counts first")
        if is_open(name, world):
            return Label(f"open until {self.name(PAYERS[name])}’s marker", "wait")
        return Label("report closed", "good")

    def figure(self, name: str, world: World) -> str:
        """Return the money in a branch's till."""
        node: Any = world.nodes[name]
        return f"Till: ${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of a branch's report, which is faint until it is closed."""
        node: Any = world.nodes[name]
        shade = [*self.names].index(name)
        if node.recorded is None:
            return [Entry("No report", shade=shade, is_firm=False, symbol="blank")]
        late = f" + ${node.in_flight}" if node.in_flight else ""
        return [Entry(f"Reports ${node.recorded}{late}", shade=shade, is_firm=not is_open(name, world), symbol="page")]

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good")
        return Label("Marker", symbol="lens")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the markers that return to Leeds, whose report is closed by then."""
        return target == "a"

    def explain(self, step: Happening) -> str:
        """Return what a step does to the reports."""
        node: Any = step.before.nodes[step.name]
        branch, sender = self.name(step.name), self.names.get(str(step.source))
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"The ${amount} reaches the till in time for {branch}’s count."
            case snapshot.Money(amount=amount) if is_open(step.name, step.before):
                return f"The ${amount} is late, but {branch}’s report is still open, so {branch} adds it."
            case snapshot.Money(amount=amount):
                return f"{branch}’s report is closed, so the ${amount} goes only into the till."
            case snapshot.Marker() | "look" if node.recorded is None:
                return self.explain_count(step)
            case snapshot.Marker() if is_open(step.name, step.before) and not is_open(step.name, step.after):
                return f"Any money that {sender} mailed before counting should be here, so {branch} closes its report."
            case snapshot.Marker():
                return f"{branch} has already counted, so this marker changes nothing."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} leaves the till before {branch} has counted it."
            case (_, amount):
                return f"{branch} has already counted this ${amount}, and mails it after the marker."
        return ""

    def explain_count(self, step: Happening) -> str:
        """Return what a branch counts, and whether its report stays open."""
        node: Any = step.after.nodes[step.name]
        counts = f"{self.name(step.name)} counts ${node.recorded}"
        if step.subject == "look":
            return f"{counts} and mails two markers."
        if is_open(step.name, step.after):
            payer = self.name(PAYERS[step.name])
            return f"{counts} and passes the marker on. Its report stays open, in case money from {payer} is late."
        return f"{counts}, closes its report and passes the marker on."

    def stake(self, world: World) -> Stake:
        """Return how much of the money the audit has found."""
        in_flight = sum(each.amount for each in _payments(world))
        figures = [("Reported", f"${snapshot.adds_up(world)} of ${TOTAL}"), ("In the mail", f"${in_flight}")]
        if len(uncounted(world)) == len(self.names):
            return Stake("The audit hasn’t started yet.", "good", figures)
        if is_finished(world) and snapshot.adds_up(world) == TOTAL:
            leeds, york, hull = map(reported, world.of(snapshot.Branch))
            return Stake(f"The audit is right: ${leeds} + ${york} + ${hull} = $300.", "good", figures)
        note = self.mistake(world) or self.suspense(world) or self._still_to_do(world)
        return Stake(note, "bad" if self.harm(world) else "wait", figures)

    def mistake(self, world: World) -> str:
        """Describe a payment that has been missed for good or counted twice. Only a faulty protocol does that."""
        return ""

    def suspense(self, world: World) -> str:
        """Describe the payment in flight that is closest to being missed, if there is one."""
        for payer, payee, amount in _hidden(world):
            return f"{self.name(payer)} and {self.name(payee)} both missed the ${amount}. What if it arrives now?"
        for payer, payee, amount in _ahead_of_markers(world):
            return f"{self.name(payer)}’s marker to {self.name(payee)} can’t overtake the ${amount}."
        return ""

    def _still_to_do(self, world: World) -> str:
        if waiting := uncounted(world):
            return f"Still to count: {' and '.join(map(self.name, waiting))}."
        name = next(name for name in PAYERS if is_open(name, world))
        return f"{self.name(name)} is still waiting for {self.name(PAYERS[name])}’s marker."


DISPLAYS: dict[str, Display] = {"money in flight": Branches()}
