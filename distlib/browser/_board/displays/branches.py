"""The puzzle about the Chandy-Lamport snapshot, told as a hunt for a thief in three shops."""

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


def _hidden(world: World) -> list[_Payment]:
    """Return the in-flight payments that are in neither end's recorded balance."""
    counted = (each for each in _payments(world) if not {each.payer, each.payee} & {*uncounted(world)})
    return [each for each in counted if not has_counted_payment(world.nodes[each.payer])]


def _shortfall(world: World) -> int:
    """Return the shortfall in the reports once every till has been counted."""
    return 0 if uncounted(world) else TOTAL - int(snapshot.adds_up(world))


def _is_cleared(world: World) -> bool:
    """Return whether every marker has arrived and the reports add up. In round 1, only the recovery gets this far."""
    return snapshot.complete(world) and not _shortfall(world)


def _accusations(world: World) -> dict[str, str]:
    """Return the evidence against each payee who seems to have stolen a payment."""
    if uncounted(world) or _is_cleared(world):
        return {}
    branches: Mapping[str, Any] = world.nodes
    extra = {name: each.balance - reported(each) for name, each in branches.items()}
    missing = {payee: f"${amount} is missing. What if it arrives now?" for _, payee, amount in _hidden(world)}
    return missing | {
        name: f"That extra ${amount} looks stolen. Is it?" for name, amount in extra.items() if amount > 0
    }


def _delivers_hidden_payment(step: Happening) -> bool:
    return len(_hidden(step.after)) < len(_hidden(step.before))


def delivers_counted_payment(step: Happening) -> bool:
    """Return whether a step delivers money that its sender's count includes."""
    return isinstance(step.subject, snapshot.Money) and has_counted_payment(step.before.nodes[str(step.source)])


def _are_both_payments_hidden(world: World) -> bool:
    return _shortfall(world) == _BOTH_PAYMENTS


def _are_both_payments_in_tills(world: World) -> bool:
    return [each.recorded for each in world.of(snapshot.Branch)] == [90, 90, 120]


class Branches(Story):
    """Reveals the algorithm a rule at a time: first the markers, then late money, and then when a report closes."""

    title = "Money in flight"
    story = (
        "Ann, Bob and Cat run three shops and mail each other cash. They should have $300 in all, but Ann suspects a "
        "thief. Whoever gets a “Count!” note counts their till and passes the note on. Their report stays open for "
        "cash that arrives late."
    )
    key_sentence = 2
    goal = "Fool the audit: get a final report that isn’t $300."
    prelude = ("timer a b", "timer a look")
    opening = "Ann mailed Bob $10, counted her till and sent out two notes. Mail on the same route stays in order."
    normal = "The shops keep paying each other, and Ann still finds all $300."
    experiments = (
        Experiment(
            "Nothing to declare",
            "Get both payments counted in the tills that they were sent to.",
            "All the money arrived in time, so nobody had anything to add.",
            lambda step: _are_both_payments_in_tills(step.after) and not _are_both_payments_in_tills(step.before),
        ),
        Experiment(
            "Hide and seek",
            "Make both Bob and Cat miss the $20. Then deliver it.",
            "Found you! Late money still gets reported.",
            lambda step: step.name == "c" and _delivers_hidden_payment(step),
        ),
        Experiment(
            "The $30 heist",
            "Hide both payments from the tills at the same time.",
            "Cat’s note reached Bob before the $10 did, so all three tills missed the money.",
            lambda step: _are_both_payments_hidden(step.after) and not _are_both_payments_hidden(step.before),
        ),
    )
    guarantees = (
        Guarantee(
            "Count all three tills, and you’ll find $300.",
            lambda step: _shortfall(step.after) > _shortfall(step.before),
            hint="Ann’s note to Bob is stuck behind the $10. Who else could tell Bob to count?",
            headline="Stop, thief!",
            why=(
                "Nobody stole it: the money is still in the mail! That’s why a report stays open for late cash, "
                "until the payer’s own note arrives and closes it."
            ),
            last_word="Put the phone down, Ann. We don’t need the police.",
        ),
        Guarantee(
            "Cat reports every dollar that she gets.",
            lambda step: step.name == "c" and delivers_counted_payment(step),
            hint="Bob’s note closes Cat’s report. How can you get the $20 to travel behind that note?",
            headline="Cat is caught red-handed",
            why=(
                "Cat has $120 and reports only $100, because Bob counted that $20 before he mailed it. "
                "Will the final total clear her name?"
            ),
            last_word="I’m sure there’s an innocent explanation. Fairly sure.",
        ),
        Guarantee("The final reports always add up to $300."),
    )
    hint = "Cash travels either ahead of its payer’s note or behind it. Who reports it in each case?"
    why = (
        "Cash ahead of the note goes in the receiver’s report, and cash behind it is already in the sender’s. "
        "This is a Chandy–Lamport snapshot, and the note is its marker."
    )
    triumph = "Nobody stole a cent"
    boast = "I can count every dollar without closing a single shop."
    last_word = "Well, Ann? Is there something you’d like to say?"
    scenery = "countryside"
    top = ("a",)
    names: ClassVar = {"a": "Ann", "b": "Bob", "c": "Cat"}
    symbols: ClassVar = dict.fromkeys(names, "person")
    timers: ClassVar[Mapping[Hashable, str]] = {
        "look": "Start counting",
        ("b", 10): "Pay Bob $10",
        ("c", 20): "Pay Cat $20",
    }
    normal_moves = (
        "timer a b",
        "timer b c",
        "timer a look",
        "deliver a>c Marker",
        "deliver b>c Money",
        "deliver a>b Money",
        "deliver a>b Marker",
        "deliver b>c Marker",
    )

    def status(self, name: str, world: World) -> Label:
        """Return who is under suspicion, or else whether a report can still change."""
        accused = _accusations(world)
        if _is_cleared(world):
            return Label("owes two apologies" if name == "a" else "innocent!", "good")
        if name in accused:
            return Label("accused of theft", "bad")
        if name == "a":
            return Label("calling the police", "bad") if accused else Label("suspects a thief")
        if name in uncounted(world):
            return Label("hasn’t counted")
        return Label("report open", "wait") if is_open(name, world) else Label("report closed", "good")

    def figure(self, name: str, world: World) -> str:
        """Return a branch's balance. To save space, Ann's card shows her report once she has counted."""
        node: Any = world.nodes[name]
        return f"Reports ${node.recorded}" if name == "a" and node.recorded else f"${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of a payee's report, which is faint until it is closed."""
        if name == "a":
            return None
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
        return Label("Count!", symbol="lens")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the markers that return to Ann, whose report is closed by then."""
        return target == "a"

    def explain(self, step: Happening) -> str:
        """Return what a step does to the reports."""
        node: Any = step.before.nodes[step.name]
        branch, sender = self.name(step.name), self.names.get(str(step.source))
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"The ${amount} reaches the till in time for {branch}’s count."
            case snapshot.Money(amount=amount) if is_open(step.name, step.before):
                return f"The ${amount} is late, but the report is still open, so {branch} adds it."
            case snapshot.Money(amount=amount):
                return f"{branch}’s report is closed, so the ${amount} goes only into the till."
            case snapshot.Marker() | "look" if node.recorded is None:
                return self.explain_count(step)
            case snapshot.Marker() if is_open(step.name, step.before) and not is_open(step.name, step.after):
                return f"{sender}’s earlier mail should all be here, so {branch} closes the report."
            case snapshot.Marker():
                return f"{branch} has already counted, so this note changes nothing."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} leaves the till before {branch} has counted it."
            case (_, amount):
                return f"{branch} has already counted this ${amount}, and mails it after the note."
        return ""

    def explain_count(self, step: Happening) -> str:
        """Return what a branch counts, and whether its report stays open."""
        node: Any = step.after.nodes[step.name]
        counts = f"{self.name(step.name)} counts ${node.recorded}"
        if step.subject == "look":
            return f"{counts} and sends out two notes."
        if is_open(step.name, step.after):
            payer = self.name(PAYERS[step.name])
            return f"{counts} and passes the note on. The report stays open for late cash until {payer}’s note comes."
        sender = self.name(str(step.source))
        return f"{counts} and passes the note on. {sender}’s earlier mail should all be here, so the report closes."

    def stake(self, world: World) -> Stake:
        """Return how much of the money the audit has found."""
        in_flight = sum(each.amount for each in _payments(world))
        figures = [("Found", f"${snapshot.adds_up(world)} of ${TOTAL}"), ("In the mail", f"${in_flight}")]
        if len(uncounted(world)) == len(self.names):
            return Stake("Nobody has counted yet.", "good", figures)
        if is_finished(world) and not _shortfall(world) and not _accusations(world):
            ann, bob, cat = map(reported, world.of(snapshot.Branch))
            return Stake(f"It’s all there: ${ann} + ${bob} + ${cat} = $300.", "good", figures)
        note = self.mistake(world) or self.suspense(world) or self._still_to_do(world)
        return Stake(note, "bad" if self.harm(world) else "wait", figures)

    def mistake(self, world: World) -> str:
        """Describe a payment that has been missed for good or counted twice. Only a faulty protocol does that."""
        return ""

    def suspense(self, world: World) -> str:
        """Describe a payment that looks stolen, if there is one."""
        return next(iter(_accusations(world).values()), "")

    def _still_to_do(self, world: World) -> str:
        if waiting := uncounted(world):
            return f"Still to count: {' and '.join(map(self.name, waiting))}."
        name = next(name for name in PAYERS if is_open(name, world))
        return f"{self.name(name)} is still waiting for {self.name(PAYERS[name])}’s note."


DISPLAYS: dict[str, Display] = {"money in flight": Branches()}
