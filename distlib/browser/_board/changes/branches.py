"""Two shortcuts that break the Chandy-Lamport snapshot of the three friends' savings."""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.branches import (
    OPENING,
    TOTAL,
    Branches,
    delivers_counted_payment,
    is_finished,
    is_open,
    misses_payment,
    reported,
    snapshot,
    uncounted,
)
from distlib.node import CancelTimer, SetTimer, Step, World

checkpointing: Any = import_module("distlib.fault_tolerance.checkpointing")


@dataclass(frozen=True)
class _ImpatientBranch(snapshot.Branch):  # type: ignore[misc]
    """A branch that stops recording the channel from Bob when a timeout expires."""

    awaiting_marker: frozenset[str] = frozenset()

    def on_marker(self, sender: str) -> Step[Self]:
        node, markers = super().on_marker(sender)
        return node, (
            *markers,
            SetTimer("patience", (1, 1)) if "b" in node.awaiting_marker else CancelTimer("patience"),
        )

    def on_timer(self, what: str) -> Step[Self]:
        return replace(self, awaiting_marker=frozenset()), ()


def _is_within_total(world: World) -> bool:
    """Return whether the reported total is at most $300. It only grows, so it can be checked mid-audit."""
    return bool(snapshot.adds_up(world) <= TOTAL)


def _adds_up(world: World) -> bool:
    """Return whether the audit finds $300 or is still unfinished."""
    return not is_finished(world) or snapshot.adds_up(world) == TOTAL


def _surplus(world: World) -> int:
    """Return how much more than their $200 Ann and Bob have reported."""
    ann, bob, _ = world.of(snapshot.Branch)
    return reported(ann) + reported(bob) - 2 * OPENING


class _Reordered(Branches):
    """Shows branches whose links may reorder messages. Only Ann makes a payment."""

    goal = "Get the same $10 counted twice."

    def status(self, name: str, world: World) -> Label:
        return Label("counted Ann’s $10", "bad") if name == "b" and _surplus(world) > 0 else super().status(name, world)

    def harm(self, world: World) -> str:
        return "" if _is_within_total(world) else "The pony is back"

    def mistake(self, world: World) -> str:
        if self.harm(world):
            return "Ann and Bob both counted the same $10."
        if _surplus(world) > 0:
            return "Both counted the $10! Now get Cat to count."
        is_missed = _surplus(world) < 0 and "b" not in uncounted(world) and not is_open("b", world)
        return "That hid the $10. Can you get it counted twice instead?" if is_missed else ""

    def explain(self, step: Happening) -> str:
        if delivers_counted_payment(step) and ("b" in uncounted(step.before) or is_open("b", step.before)):
            return "The $10 overtook Ann’s “Count!”, so Bob can’t tell that she has counted it."
        if misses_payment(step):
            return "Ann’s “Count!” overtook the $10, so Bob wrongly assumes that she has counted it."
        if step.subject == "look":
            return f"Ann counts ${reported(step.after.nodes['a'])} and hands her letters to two couriers."
        return super().explain(step)


class _Impatient(Branches):
    """Shows a branch that may close its report before its payer's marker arrives. Only Bob makes a payment."""

    goal = "Make $20 vanish from the final total."
    timers: ClassVar = {**Branches.timers, "patience": "Stop waiting"}

    def status(self, name: str, world: World) -> Label:
        return Label("gave up too soon", "bad") if name == "c" and self.harm(world) else super().status(name, world)

    def harm(self, world: World) -> str:
        return "" if _adds_up(world) else "$20 fell off the van"

    def mistake(self, world: World) -> str:
        return "Everybody is done, and nobody counted the $20." if self.harm(world) else ""

    def explain(self, step: Happening) -> str:
        if step.subject == "patience":
            return "Cat assumes that no more money is coming from Bob, and stops waiting."
        if misses_payment(step):
            return "Too late! Cat gets the $20, but she has already finished her count."
        return super().explain(step)

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return isinstance(message, snapshot.Money)


def _bank_with_one_payer(payer: str) -> dict[str, Any]:
    return {name: node if name == payer else replace(node, pays=()) for name, node in checkpointing.bank().items()}


def _impatient_audit() -> dict[str, Any]:
    """Return a game in which Ann has counted, and Cat may time out."""
    nodes = {**_bank_with_one_payer("b"), "c": checkpointing.bank(_ImpatientBranch)["c"]}
    return {"nodes": nodes, "start": {"a": nodes["a"].record_state()}}


CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Hire couriers",
            star=1,
            rule="Every envelope gets its own courier, so the mail can arrive in any order.",
            why=(
                "Ann counted the $10 and then mailed it. The money overtook her “Count!”, so Bob counted it too. "
                "A marker works only if mail on the same route stays in order: first in, first out (FIFO)."
            ),
            hint="Ann has to count the $10 before mailing it. What must reach Bob first?",
            boast="No more queueing! The count will be over by lunchtime.",
            last_word="It was over by lunchtime, and we made a profit. What more do you want?",
            display=_Reordered(),
            arguments={
                "nodes": _bank_with_one_payer("a"),
                "messages": "multiset",
                "always": {"adds up": _is_within_total},
            },
        ),
        Change(
            title="Don’t wait all day",
            star=2,
            rule="The mail stays in order again. After counting, Cat may give up waiting for late money from Bob.",
            why=(
                "Bob mailed the $20 before he counted, and Cat stopped waiting before the money arrived. A timeout "
                "can’t tell an empty route from a slow one. Only Bob’s marker can."
            ),
            hint="The $20 must leave Bob before he counts. When must it reach Cat?",
            boast="If it isn’t here by five o’clock, it isn’t coming.",
            last_word="It came at one minute past five, didn’t it?",
            display=_Impatient(),
            so_far="Ann has counted her $100 and told the others to count.",
            arguments={**_impatient_audit(), "always": {"adds up": _adds_up}},
        ),
    )
}
