"""The puzzle about the Chandy-Lamport snapshot, told as an audit of three bank branches."""

from __future__ import annotations

from collections.abc import Sequence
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


def _payments(world: World) -> list[_Payment]:
    """Return the payments in flight."""
    return [_Payment(a, b, each.amount) for a, b, each in world.in_flight if isinstance(each, snapshot.Money)]


def has_counted_payment(payer: Any) -> bool:
    """Return whether a branch counted its till before it paid. Paying always takes it below its opening balance."""
    return payer.recorded is not None and payer.recorded >= OPENING


def _payer(name: str, world: World) -> str:
    """Return the branch that pays the given one in this game, or an empty string if there is none."""
    payer = PAYERS.get(name, "")
    return payer if getattr(world.nodes.get(payer), "pays", ()) else ""


def _is_open(name: str, world: World) -> bool:
    """Return whether a branch has counted, and is still recording the channel on which it is paid."""
    node: Any = world.nodes[name]
    return _payer(name, world) in node.awaiting_marker


def adds_up(world: World) -> bool:
    """Return whether the audit finds $300 or is still unfinished."""
    is_unfinished = any(_is_open(name, world) for name in PAYERS) or bool(uncounted(world))
    return is_unfinished or snapshot.adds_up(world) == TOTAL


def _hidden(world: World) -> list[_Payment]:
    """Return the payments in flight whose payer and payee have both counted without them."""
    waiting = uncounted(world)
    audited = (each for each in _payments(world) if each.payer not in waiting and each.payee not in waiting)
    return [each for each in audited if not has_counted_payment(world.nodes[each.payer])]


def _delivers_hidden_payment(step: Happening) -> bool:
    return len(_hidden(step.after)) < len(_hidden(step.before))


def delivers_counted_payment(step: Happening) -> bool:
    """Return whether a step delivers money that its sender's count includes."""
    return isinstance(step.subject, snapshot.Money) and has_counted_payment(step.before.nodes[str(step.source)])


def _are_both_payments_hidden(world: World) -> bool:
    return not uncounted(world) and snapshot.adds_up(world) == TOTAL - _BOTH_PAYMENTS


def _hides_leeds_payment(step: Happening) -> bool:
    """Return whether a step makes York count while money that Leeds sent before counting is still in flight."""
    before, after = ({each.payer for each in _hidden(world)} for world in (step.before, step.after))
    return "a" in after - before


class Branches(Story):
    """The audit ends once no branch can add a payment, so the player needn't deliver the remaining markers."""

    title = "Money in flight"
    story = (
        "Three bank branches audit their $300 while they keep paying each other. "
        "A branch counts its till, then mails markers that say “I’ve counted.” "
        "It adds incoming payments to its report until the sender’s marker arrives. "
        "Leeds counts first and awaits no marker, since no branch pays it. "
        "York and Hull count when any marker arrives."
    )
    key_sentence = 1  # both sentences of the rule, because the board doesn't split a story at a closing quote
    goal = "Fool the audit: get a final report that isn’t $300."
    opening = "Send some money, start the audit, and choose which envelope arrives first."
    normal = "Hull counts before York’s $20 arrives, and then adds it to its report."
    experiments = (
        Experiment(
            "Hide and seek",
            "Make both sender and recipient miss a payment. Then deliver it.",
            "Found you! Late money still gets reported.",
            _delivers_hidden_payment,
        ),
        Experiment(
            "Seeing double",
            "Let one branch count some money, then get that money to another branch.",
            "The money was behind the marker, so only its sender reports it.",
            delivers_counted_payment,
        ),
        Experiment(
            "The $30 heist",
            "Hide both payments at the same time. Who else could make York count?",
            "Hull’s marker reached York before the $10 did, so all three tills missed the money.",
            lambda step: _are_both_payments_hidden(step.after) and not _are_both_payments_hidden(step.before),
        ),
    )
    guarantees = (
        Guarantee(
            "Leeds’s $10 is always counted in a till.",
            _hides_leeds_payment,
            hint="Pay York, then start the audit. Leeds’s marker is stuck behind the $10, but who else writes to York?",
            headline="Every till missed the $10",
            why=(
                "The news took a shortcut through Hull, so York counted while the $10 was still in the mail. The audit "
                "isn’t over, though: York will add any money that arrives ahead of Leeds’s own marker."
            ),
            last_word="Via Hull? Nothing has ever been quicker via Hull.",
        ),
        Guarantee(
            "A branch reports every payment it receives.",
            delivers_counted_payment,
            hint="A marker divides the mail in two. What happens to money that is sent after the marker?",
            headline="In the till, but not in the report",
            why=(
                "The money arrived behind the marker, so the branch left it out of its report. The audit depends on "
                "that: the sender has already reported this money, so adding it would push the total above $300."
            ),
            last_word="Did I say every payment? I meant every payment that needs reporting.",
        ),
        Guarantee("The finished audit always finds exactly $300."),
    )
    hint = "News that travels through Hull can beat the $10 to York. But which marker makes York’s report final?"
    why = (
        "Mail on each route stays in order, so a marker divides the payments in two. The recipient reports those ahead "
        "of the marker, and the sender has already reported those behind it. This is a Chandy–Lamport snapshot."
    )
    triumph = "Every dollar counted once"
    boast = "Count the tills, then add what was in the mail. I don’t even close the bank."
    last_word = "Do come and rob us again. It keeps the auditors sharp."
    scenery = "countryside"
    top = ("a", "c")
    names: ClassVar = {"a": "Leeds", "b": "York", "c": "Hull"}
    symbols: ClassVar = dict.fromkeys(names, "bank")
    timers: ClassVar = {"look": "Start audit", ("b", 10): "Pay York $10", ("c", 20): "Pay Hull $20"}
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
        """Return what a branch is waiting for."""
        if name in uncounted(world):
            return Label("counts first" if name == "a" else "counts at any marker")
        if self.is_open(name, world):
            return Label(f"awaits {self.name(PAYERS[name])}’s marker", "wait")
        return Label("report is final", "good")

    def figure(self, name: str, world: World) -> str:
        """Return the money in a branch's till."""
        node: Any = world.nodes[name]
        return f"Till: ${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of a branch's report, which is faint until it is final."""
        node: Any = world.nodes[name]
        shade = [*self.names].index(name)
        if node.recorded is None:
            return [Entry("Not counted", shade=shade, is_firm=False, symbol="page")]
        count = f"${node.recorded} + ${node.in_flight}" if node.in_flight else f"Reports ${node.recorded}"
        return [Entry(count, shade=shade, is_firm=not self.is_open(name, world), symbol="page")]

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good")
        return Label("Marker", symbol="check")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the markers that return to Leeds, whose report is final by then."""
        return target == "a"

    def explain(self, step: Happening) -> str:
        """Return what a step does to the report."""
        node: Any = step.before.nodes[step.name]
        branch, sender = self.name(step.name), self.names.get(str(step.source))
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"{branch} hasn’t counted yet, so the ${amount} simply goes into its till."
            case snapshot.Money(amount=amount) if self.is_open(step.name, step.before):
                return f"Caught! The ${amount} is ahead of {sender}’s marker, so {branch} adds it to its report."
            case snapshot.Money(amount=amount):
                return f"The ${amount} goes into {branch}’s till but not its report, because {sender} has counted it."
            case snapshot.Marker() | "look" if node.recorded is None:
                return self.explain_count(step)
            case snapshot.Marker():
                return self.explain_second_marker(step)
            case (_, amount) if node.recorded is None:
                return f"The ${amount} slips out of the till before {branch} has counted it."
            case (_, amount):
                return f"{branch} has already counted this ${amount}, so it travels behind {branch}’s marker."
        return ""

    def explain_count(self, step: Happening) -> str:
        """Return what a branch counts, and whether it will add late money."""
        node: Any = step.after.nodes[step.name]
        branch, payer = self.name(step.name), self.names.get(_payer(step.name, step.after))
        counts = f"{branch} counts ${node.recorded} and sends its markers"
        if not payer:
            return f"{counts}. Mail on each route stays in order, so no envelope can pass a marker."
        if self.is_open(step.name, step.after):
            return f"{counts}. Money from {payer} may still be in the mail, so the report stays open."
        return f"{counts}. Everything that {payer} sent before counting has arrived, so the report is final."

    def explain_second_marker(self, step: Happening) -> str:
        """Return what a marker does at a branch that has already counted."""
        branch, sender = self.name(step.name), self.name(str(step.source))
        if self.is_open(step.name, step.after):
            payer = self.name(PAYERS[step.name])
            return f"{branch} has already counted, but its report stays open until {payer}’s marker arrives."
        if not self.is_open(step.name, step.before):
            return f"{branch}’s report is already final, so this goes straight in the bin."
        return f"Any money that {sender} didn’t count was ahead of this marker, so {branch} can stop adding."

    def figures(self, world: World) -> list[tuple[str, str]]:
        """Return the report so far, and the money that the player is keeping out of it."""
        missed = sum(each.amount for each in _hidden(world))
        return [("Reported", f"${snapshot.adds_up(world)} of ${TOTAL}"), ("Missed", f"${missed}")]

    def stake(self, world: World) -> Stake:
        """Return how the heist is going."""
        waiting, figures = uncounted(world), self.figures(world)
        if mistake := self.mistake(world):
            return Stake(mistake, "bad" if self.is_fooled(world) else "wait", figures)
        if not waiting and not any(self.is_open(name, world) for name in self.names):
            leeds, york, hull = (each.recorded + each.in_flight for each in world.of(snapshot.Branch))
            return Stake(f"The audit is right: ${leeds} + ${york} + ${hull} = $300.", "good", figures)
        if suspense := self.tempting_double(world) or self.tempting_theft(world):
            return Stake(suspense, "wait", figures)
        if len(waiting) == len(self.names):
            return Stake("The audit hasn’t started yet.", "good", figures)
        if len(waiting) > 1:
            return Stake("York and Hull will count as soon as a marker arrives.", "wait", figures)
        if waiting:
            note = f"{self.name(waiting[0])} will count when either branch’s marker arrives."
            return Stake(note, "wait", figures)
        return Stake(self.last_wait(world), "wait", figures)

    def tempting_double(self, world: World) -> str:
        """Describe a payment that looks as if it could be reported twice, unless one has been missed."""
        for payer, payee, amount in () if _hidden(world) else _payments(world):
            if has_counted_payment(world.nodes[payer]) and (payee in uncounted(world) or self.is_open(payee, world)):
                return f"{self.name(payer)} has counted the ${amount}. Can {self.name(payee)} report it too?"
        return ""

    def tempting_theft(self, world: World) -> str:
        """Describe the payment in flight that is closest to being missed, if there is one."""
        hidden = _hidden(world)
        if len(hidden) > 1:
            return "$30 is missing! Can you end the audit without it?"
        if hidden:
            return f"${hidden[0].amount} is missing! Can you end {self.name(hidden[0].payee)}’s report without it?"
        payments = [each for each in _payments(world) if not has_counted_payment(world.nodes[each.payer])]
        for payer, payee, amount in payments:
            if payer not in uncounted(world):
                return f"{self.name(payer)} has missed the ${amount}. Can {self.name(payee)} miss it too?"
        if payments:
            return f"${sum(each.amount for each in payments)} is in the mail. Will the audit miss it?"
        return ""

    def last_wait(self, world: World) -> str:
        """Return what keeps the audit open once every branch has counted."""
        name = next(name for name in PAYERS if self.is_open(name, world))
        return f"{self.name(name)} is still waiting for {self.name(PAYERS[name])}’s marker."

    def mistake(self, world: World) -> str:
        """Describe a payment that has been missed for good or counted twice. Only a faulty protocol does that."""
        return ""

    def harm(self, world: World) -> str:
        """Return a headline that gives the audit's error."""
        if not self.is_fooled(world):
            return ""
        gap = TOTAL - snapshot.adds_up(world)
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


def _still_to_count(world: World) -> str:
    """Return where the money is that the audit hasn't reached yet."""
    if waiting := uncounted(world):
        return f"{Branches.names[waiting[0]]}’s till" if len(waiting) == 1 else f"{len(waiting)} tills"
    hidden = _hidden(world)
    if len(hidden) == 1:
        return f"{Branches.names[hidden[0].payer]}’s ${hidden[0].amount}"
    return "2 payments" if hidden else "nothing"


class _SoundAudit(Branches):
    """The first round, whose stake doesn't dare the player to fool the audit."""

    def figures(self, world: World) -> list[tuple[str, str]]:
        found = snapshot.adds_up(world)
        return [("Reported", f"${found} of ${TOTAL}"), ("To come", _still_to_count(world))]

    def tempting_double(self, world: World) -> str:
        return ""

    def tempting_theft(self, world: World) -> str:
        amounts = [each.amount for each in _hidden(world)]
        return f"The tills have missed the ${max(amounts)}. What if it arrives now?" if amounts else ""


DISPLAYS: dict[str, Display] = {"money in flight": _SoundAudit()}
