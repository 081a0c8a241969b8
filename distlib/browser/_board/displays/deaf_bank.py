"""The puzzle "a deaf bank", told as an order for pizza in which Alice coordinates a cook and a bank manager."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.banks import TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import REQUEST, change_in
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind

ALICE, MANAGER, BOB = "coordinator", "p1", "p2"
PENNIES = "disk"
"""The icon for the pennies, which looks like a stack of coins."""
Card = tuple[Label, Entry]
"""A participant's status and picture."""
CARDS: dict[str, dict[str, Card]] = {
    MANAGER: {
        "": (Label("no order yet"), Entry("Doing the crossword", is_firm=False, symbol="page")),
        tpc.IN_DOUBT: (Label("ready, waiting"), Entry("$1,000 in pennies", shade=3, symbol=PENNIES)),
        tpc.COMMITTED: (Label("money sent", "good"), Entry("$1,000 paid", shade=2, symbol="check")),
        tpc.ABORTED: (Label("has cancelled"), Entry("Pennies in the vault", symbol="bank")),
    },
    BOB: {
        "": (Label("no order yet"), Entry("Cold oven", is_firm=False, symbol="pizza")),
        tpc.IN_DOUBT: (Label("ready, waiting"), Entry("100 hot pizzas", shade=3, symbol="pizza")),
        tpc.COMMITTED: (Label("has delivered", "good"), Entry("Pizza party!", shade=2, symbol="pizza")),
        tpc.ABORTED: (Label("has cancelled"), Entry("Fed to the pigeons", is_firm=False, symbol="pizza")),
    },
}
"""Each participant's card in each state of two-phase commit."""
WASTED_WORK = Label("sore fingers", "bad"), Entry("100,000 unwanted pennies", shade=4, symbol=PENNIES)
"""The manager's card if he prepares after he has received an abort."""
_QUESTION = (BOB, MANAGER, tpc.Ask(TRANSFER))
_RESTART_NOTICE = (ALICE, MANAGER, tpc.Recover())


def ignores_decision(step: Happening) -> bool:
    """Return whether a decision reaches a participant who has no record of the order."""
    return step.kind is Kind.DELIVER and isinstance(step.subject, tpc.Decision) and change_in(step) == ("", "")


def _presumes_abort(step: Happening) -> bool:
    """Return whether a query makes Alice presume abort."""
    return step.name == ALICE and isinstance(step.subject, tpc.Ask) and change_in(step) == ("", tpc.ABORTED)


class PizzaOrder(Story):
    """Shows Alice, the bank manager and Bob. Each subclass describes what the manager remembers."""

    scenery = "office"
    top: Sequence[str] = (ALICE,)
    offstage: Sequence[str] = ("customer",)
    names: ClassVar = {ALICE: "Alice", MANAGER: "Bank manager", BOB: "Bob", "customer": "Alice’s guests"}
    symbols: ClassVar = dict.fromkeys(names, "person")
    buttons: ClassVar[Mapping[str, str]] = {}
    """The label of each node's timeout, if the player may fire it."""
    asked: Sequence[str] = ()
    """The board shows a request for the decision only if it is addressed to one of these nodes."""

    def card(self, name: str, world: World) -> Card:
        """Return the manager's or Bob's status and picture."""
        return CARDS[name][state_of(name, world)]

    def status(self, name: str, world: World) -> Label:
        if name in CARDS:
            return self.card(name, world)[0]
        if self.harm(world):
            return Label("“Wait, what?”", "bad")
        if state := state_of(name, world):
            return Label("has said “Go ahead”", "good") if state == tpc.COMMITTED else Label("has cancelled")
        return Label("wants 100 pizzas" if getattr(world.nodes[name], "missing", None) else "“What pizzas?”")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        return [self.card(name, world)[1]] if name in CARDS else None

    def disk(self, name: str, saved: Any) -> str:
        return ""  # the pictures show what is on the disks

    def message(self, message: Any) -> Label:
        match message:
            case tpc.Prepare() if message.amount < 0:
                return Label("Order: $1,000", symbol=PENNIES)
            case tpc.Prepare():
                return Label("Order: 100 pizzas", symbol="pizza")
            case tpc.Vote(answer="yes"):
                return Label("Ready", symbol="thumb")
            case tpc.Vote():
                return Label("I refuse", "bad", symbol="ban")
            case tpc.Decision(state=tpc.COMMITTED):
                return Label("Go ahead", "good", symbol="check")
            case tpc.Decision():
                return Label("Cancel", "bad", symbol="ban")
            case tpc.Ask():
                return Label("What do I do?", "wait", symbol="question")
        return Label("We’re hungry" if isinstance(message, tpc.Begin) else "I’m back")

    def timer(self, name: str, timer: Hashable) -> str:
        return self.buttons.get(name, "")

    def pauses(self, step: Happening) -> bool:
        return False

    def is_redundant(self, target: str, message: Any) -> bool:
        if isinstance(message, tpc.Ask):
            return target not in self.asked
        return isinstance(message, tpc.Begin | tpc.Recover)  # Recover only makes them ask, as their timers do

    def explain(self, step: Happening) -> str:
        before, after = change_in(step)
        if twist := self.twist(step, before, after):
            return twist
        if step.name == ALICE:
            return _explain_alice(step, before, after)
        return _explain_participant(step, before, after) if step.name in CARDS else ""

    def twist(self, step: Happening, before: str, after: str) -> str:
        """Explain a step that applies this round's own rule, given the node's state before and after it."""
        return ""


def _explain_alice(step: Happening, before: str, after: str) -> str:
    if step.kind is Kind.CRASH:
        return "Alice’s phone is dead, so nobody can reach her."
    if step.kind is Kind.START:
        return "Alice’s phone saved her decision." if after else "Alice hadn’t decided, so her phone lost the order."
    if step.kind is Kind.TIMER:
        return "Alice will have toast instead, so she sends “Cancel” to both of them."
    if _presumes_abort(step):
        return "She has no record of any pizzas, so she plays it safe and cancels."
    if before != after:
        return "Both said “Ready”, so Alice goes ahead." if after == tpc.COMMITTED else "Alice cancels the order."
    if isinstance(step.subject, tpc.Ask):
        return "She sends her decision again." if after else "Alice hasn’t decided yet."
    return "Alice decides only once, so she sends nothing new." if after else ""


def _explain_participant(step: Happening, before: str, after: str) -> str:
    if step.kind is not Kind.DELIVER:
        return "Is it “Go ahead” or “Cancel”? The manager has to know." if step.kind is Kind.TIMER else ""
    match step.subject:
        case tpc.Prepare() if after == tpc.ABORTED:
            return "He has written down that this order is cancelled, so he refuses."
        case tpc.Prepare() if before:
            return "He has done that already, and says “Ready” again."
        case tpc.Prepare():
            work = "counts out $1,000 in pennies" if step.name == MANAGER else "bakes 100 pizzas"
            return f"He {work} and says “Ready”. Now he must wait for Alice’s decision."
        case tpc.Ask() if not before:
            return "He hasn’t said “Ready” yet, so he can still call it off. He notes that and answers “Cancel”."
        case tpc.Ask():
            return "“No idea. I’m waiting for Alice too.”" if before == tpc.IN_DOUBT else "He passes on the decision."
        case tpc.Decision(state=decision):
            return _explain_decision(step.name, before, decision)
    return ""


def _explain_decision(name: str, before: str, decision: str) -> str:
    if not before:
        return "“Cancel what?” He hasn’t seen an order, so this falls on deaf ears."
    if before != tpc.IN_DOUBT:
        return "He knew that already."
    if name == BOB:
        return "He delivers the pizzas." if decision == tpc.COMMITTED else "He feeds 100 pizzas to the pigeons."
    return (
        "He sends Alice’s money to Bob."
        if decision == tpc.COMMITTED
        else "He stops work and puts the pennies back, just as the engineer promised."
    )


@dataclass(frozen=True)
class _TrackedBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank with ghost fields: the board shows them until the bank settles, but no handler depends on them."""

    has_ignored_abort: bool = False
    has_ignored_question: bool = False

    def on_message(self, source: str, message: Any) -> Any:
        node, effects = super().on_message(source, message)
        is_open = not node.log or bool(node.in_doubt())
        abort = is_open and (self.has_ignored_abort or isinstance(message, tpc.Decision))
        question = is_open and (self.has_ignored_question or isinstance(message, tpc.Ask))
        return replace(node, has_ignored_abort=abort, has_ignored_question=question), effects


def _has_ignored_abort(world: World) -> bool:
    return getattr(world.nodes[MANAGER], "has_ignored_abort", False)


def _has_wasted_work(world: World) -> bool:
    """Return whether the manager has prepared after ignoring an abort."""
    return _has_ignored_abort(world) and state_of(MANAGER, world) == tpc.IN_DOUBT


def _is_blocked(world: World) -> bool:
    """Return whether Alice is down, and Bob is still in doubt after asking the manager."""
    has_asked = getattr(world.nodes[MANAGER], "has_ignored_question", False)
    return has_asked and world.nodes[ALICE] is None and state_of(BOB, world) == tpc.IN_DOUBT


class _DeafManager(PizzaOrder):
    """The story of the manager who ignores an abort that arrives before `Prepare`."""

    title = "A deaf bank"
    story = (
        "Alice orders 100 pizzas. Bob bakes them, and her bank manager counts out the $1,000 in pennies. "
        "When both are ready, she says “Go ahead”. If she says “Cancel”, they stop."
    )
    normal = "Both say “Ready”, Alice says “Go ahead”, and the pennies are swapped for the pizzas."
    goal = "Make Alice pay for a cancelled order."
    triumph = "Not a penny lost"
    boast = "One word from Alice, and everybody stops. My bank is a very good listener."
    last_word = "My bank may be deaf, but it never loses a penny."
    prelude = (REQUEST, "deliver coordinator>p2 Prepare", "deliver p2>coordinator Vote")
    opening = "Bob has baked Alice’s pizzas. Her order for the money is still on its way to the bank."
    without_plug = (MANAGER, BOB)
    buttons: ClassVar = {ALICE: "Cancel the order", MANAGER: "Ask Alice", BOB: "Ask them both"}
    asked = (ALICE, MANAGER)
    experiments = (
        Experiment(
            "La la la",
            "Get the bank manager to ignore “Cancel”.",
            "The order is off, but he would still happily start work on it.",
            ignores_decision,
        ),
        Experiment(
            "Zombie order",
            "Get the pennies counted after the pigeons have had the pizzas.",
            "Bob has buried the order, and the bank has just promised to pay for it.",
            lambda step: change_in(step) == ("", tpc.IN_DOUBT) and state_of(BOB, step.after) == tpc.ABORTED,
        ),
        Experiment(
            "Never heard of it",
            "Make Alice cancel without using her button or sending her “I refuse”.",
            "A crash made her forget the order, so “Cancel” was the only safe answer.",
            _presumes_abort,
        ),
    )
    guarantees = (
        Guarantee(
            "The bank counts no pennies once told “Cancel”.",
            lambda step: _has_wasted_work(step.after) and not _has_wasted_work(step.before),
            hint="Letters can overtake each other on the way. What if there’s nothing to cancel yet?",
            headline="100,000 pennies for nothing",
            why=(
                "You let “Cancel” overtake the order, which is called reordering. The manager is deaf to “Cancel” "
                "until he has an order to cancel. When the order came, he started counting."
            ),
            last_word="He needed the exercise. You should see the muscles on his thumbs.",
            rule="The manager opens letters as they arrive. An order makes him count money; “Cancel” stops him.",
            on_loss="A lost “Cancel” doesn’t count. He must get it first, and then start work.",
        ),
        Guarantee(
            "If Alice crashes, the bank knows what to do.",
            lambda step: _is_blocked(step.after) and not _is_blocked(step.before),
            hint="Until the manager says “Ready”, he can always answer “Cancel”. What can he tell Bob afterwards?",
            headline="100 pizzas go cold",
            why=(
                "“Ready” is a promise to do whatever Alice decides. Both have promised, and neither has heard her "
                "decision, so all they can do is wait. This is called blocking."
            ),
            last_word="Cold pizza is a delicacy. Ask any student.",
            rule="If Alice crashes, Bob can ask for help. The manager may cancel until he has said “Ready”.",
            on_loss="A lost message proves nothing, because Bob can always ask again.",
        ),
        Guarantee(
            "Alice never pays for a cancelled order.",
            rule="The bank pays only on “Go ahead”. Alice decides once, and a crash can’t erase that.",
        ),
    )
    hint = "Her money moves only after “Go ahead”. Can you get Alice to say that once she has cancelled?"
    why = (
        "The bank pays only on “Go ahead”, which never follows “Cancel”. "
        "Getting ready first and then deciding once is called two-phase commit."
    )

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Make both participants record what they have ignored. Stored links include such steps by Bob too."""
        return {
            name: _TrackedBank(**vars(node)) if type(node) is mistakes.DeafBank else node
            for name, node in nodes.items()
        }

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Hide Bob's button until Alice has crashed, and the manager's until Bob has settled."""
        has_crashed = world.nodes[ALICE] is None or _RESTART_NOTICE in world.in_flight
        is_needed = {BOB: has_crashed, MANAGER: is_settled(BOB, world)}.get(name, True)
        return super().action(name, timer, world) if is_needed else ""

    def status(self, name: str, world: World) -> Label:
        if name == ALICE and state_of(ALICE, world) == tpc.ABORTED and _RESTART_NOTICE in world.in_flight:
            return Label("back on, says “Cancel”")
        return super().status(name, world)

    def card(self, name: str, world: World) -> Card:
        if _is_blocked(world):
            if name == BOB:
                return Label("close to tears", "bad"), Entry("100 stone-cold pizzas", symbol="pizza")
            return Label("“No idea!”", "wait"), Entry("Sleeping on the pennies", shade=4, symbol="bed")
        if name == BOB or not _has_ignored_abort(world):
            return super().card(name, world)
        return WASTED_WORK if _has_wasted_work(world) else (Label("deaf to “Cancel”", "wait"), CARDS[MANAGER][""][1])

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Prepare) and not before and _has_wasted_work(step.after):
            return "“Ah, an order!” He rolls up his sleeves and counts every last penny."
        if step.name == BOB and step.kind is Kind.TIMER:
            return "“Go ahead” or “Cancel”? Bob asks both Alice and the bank manager."
        if step.name == MANAGER and isinstance(step.subject, tpc.Ask) and step.after.nodes[ALICE] is not None:
            return "“No idea!” But Alice is back, so Bob can still ask her." if before == tpc.IN_DOUBT else ""
        return ""

    def stake(self, world: World) -> Stake:
        if _is_blocked(world):
            return Stake("Only Alice knows, and her phone is dead.", "wait")
        if world.nodes[ALICE] is None and state_of(BOB, world) == tpc.IN_DOUBT and not is_settled(MANAGER, world):
            if _QUESTION in world.in_flight:
                return Stake("Bob’s question has yet to reach the bank.", "wait")
            return Stake("Does the bank know? Bob hasn’t asked.", "wait")
        if state_of(ALICE, world) == tpc.COMMITTED:
            return Stake("The deal is on.")
        if _has_wasted_work(world):
            return Stake("The order is off, and the manager has no idea.", "wait")
        if state_of(MANAGER, world) == tpc.ABORTED:
            return Stake("The manager has heard “Cancel”, and stopped.")
        if state_of(MANAGER, world):
            return Stake("The pennies are counted.")
        return Stake("Not a penny counted yet.")

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        if getattr(world.nodes[ALICE], "missing", None):
            return ALICE, TRANSFER
        return next(((name, TRANSFER) for name in (BOB, MANAGER) if state_of(name, world) == tpc.IN_DOUBT), None)


DISPLAYS: dict[str, Display] = {"a deaf bank": _DeafManager()}
