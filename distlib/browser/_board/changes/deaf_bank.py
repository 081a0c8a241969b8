"""The engineer's shortcuts for the bank manager who ignores a decision that arrives before `Prepare`."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, ClassVar

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import adds_up, voting
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.banks import OPENING, TRANSFER, state_of, tpc
from distlib.browser._board.displays.deaf_bank import BOB, CARDS, MANAGER, PENNIES, Card, PizzaOrder, ignores_decision
from distlib.node import Map, Save, World
from distlib.puzzles import banks as mistakes

_TOTAL = "total"
"""The log entry that holds the sum of the payments that a bank has forgotten."""
_RUMOUR = (MANAGER, BOB, tpc.Decision(TRANSFER, tpc.ABORTED))


class _TidyBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that keeps only its balance once a transfer has been settled."""

    def settle(self, transfer: str, state: str) -> Any:
        node, (cancellation, _) = super().settle(transfer, state)
        log = Map({_TOTAL: tpc.Entry(tpc.COMMITTED, node.balance() - self.opening)})
        return replace(node, log=log), (cancellation, Save(log))


def _times_done(name: str, world: World) -> int:
    """Return how many times a participant has carried out his half of the order."""
    node: Any = world.nodes[name]
    return int(abs(node.balance() - OPENING))


def _pays_once(world: World) -> bool:
    """Check that Alice pays at most once."""
    return _times_done(MANAGER, world) <= 1


class _Tidy(PizzaOrder):
    goal = "Make Alice pay twice."

    def card(self, name: str, world: World) -> Card:
        if not _times_done(name, world):
            return super().card(name, world)
        if name == BOB:
            return CARDS[BOB][tpc.COMMITTED]
        if self.harm(world):
            return Label("a job well done", "good"), Entry("$2,000 paid", shade=4, symbol=PENNIES)
        if state_of(name, world):
            return Label("ready again", "wait"), Entry("100,000 more pennies", shade=3, symbol=PENNIES)
        return Label("“What order?”"), Entry("Paid and shredded", is_firm=False, symbol="blank")

    def twist(self, step: Happening, before: str, after: str) -> str:
        if ignores_decision(step):
            return "“Go ahead with what?” He has no such order on his desk, so this goes in the bin."
        if step.name != MANAGER:
            return ""
        if isinstance(step.subject, tpc.Decision):
            ending = ", and shreds the order" if _pays_once(step.after) else " all over again"
            return f"He sends Alice’s money to Bob{ending}."
        if not before and _times_done(MANAGER, step.before):
            return "“Ah, a new order!” He counts another 100,000 pennies."
        return ""

    def harm(self, world: World) -> str:
        return "" if _pays_once(world) else "Alice pays twice"

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return Stake("One $1,000 order has cost Alice $2,000.", "bad")
        if not _times_done(MANAGER, world):
            return Stake("Alice hasn’t paid yet.")
        if state_of(MANAGER, world):
            return Stake("Alice has paid, and the bank is ready to pay again!", "wait")
        return Stake("Alice has paid once.")


class _OffhandBank(mistakes.CarelessBank, mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that tells a peer that an unknown transfer has been aborted, but doesn't log the abort."""


class _Offhand(PizzaOrder):
    goal = "Make Alice pay for pizzas that never come."
    buttons: ClassVar = {BOB: "Ask the bank"}
    asked = (MANAGER,)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name != MANAGER or before:
            return ""
        if isinstance(step.subject, tpc.Ask):
            return "“Never heard of it.” He answers “Cancel”, and goes back to his crossword."
        if _RUMOUR in step.before.in_flight:
            return "He has just told Bob to cancel, and now he cheerfully counts the pennies and says “Ready”!"
        return ""

    def harm(self, world: World) -> str:
        return "" if adds_up(world) else "Alice treats the pigeons"

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return Stake("Alice paid $1,000, and the pigeons got the pizzas.", "bad")
        if _RUMOUR not in world.in_flight or state_of(BOB, world) == tpc.COMMITTED:
            return Stake("Alice has paid." if state_of(MANAGER, world) == tpc.COMMITTED else "Alice hasn’t paid yet.")
        if state_of(MANAGER, world):
            return Stake("The manager has said both “Cancel” and “Ready”!", "wait")
        return Stake("The manager has told Bob to cancel.", "wait")


_DEAF_BANK = (
    Change(
        title="Shred the paperwork",
        star=0,
        rule="Once the bank manager has sent Alice’s money to Bob, he shreds the order.",
        so_far="Bob has baked the pizzas. Once the bank is ready too, Alice will say “Go ahead”.",
        hint="Let Alice pay, and then use Resend. Which old letter would make the manager listen to “Go ahead” again?",
        needs_resend=True,
        why=(
            "The manager had shredded the order, so a duplicate looked new, and “Go ahead” charged Alice again. "
            "A server can only recognize a duplicate if it has kept a record."
        ),
        boast="Send “Go ahead” twice if you like. My bank will be deaf to the second one.",
        last_word="We have no record of charging her twice. Or once.",
        display=_Tidy(),
        arguments={
            **voting(tpc.Coordinator, _TidyBank, counted=[BOB]),
            "always": {"paid once": _pays_once},
            "crashes": 0,
            "timers": 0,
        },
    ),
    Change(
        title="Skip the forms",
        star=1,
        rule="If Bob asks about an order that the bank hasn’t seen, the manager just says “Cancel”.",
        so_far="Bob has baked the pizzas, and is getting impatient. Alice’s order hasn’t reached the bank yet.",
        hint="Suppose the manager tells Bob to cancel. What stops him from telling Alice “Ready” afterwards?",
        why=(
            "The manager told Bob to cancel, but wrote nothing down and then told Alice “Ready”. A server "
            "must save a decision before it tells anybody else."
        ),
        boast="Bob gets a quick answer, and there’s no form to fill in!",
        last_word="He said “Cancel”, forgot, and charged her. This is why we have forms.",
        display=_Offhand(),
        arguments={
            **voting(tpc.Coordinator, _OffhandBank, counted=[BOB]),
            "always": {"all or nothing": adds_up},
            "crashes": 0,
            "timers": {"coordinator": 0, MANAGER: 0},
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a deaf bank": _DEAF_BANK}
