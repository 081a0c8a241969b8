"""Two shortcuts that break the Chandy-Lamport snapshot of the three friends' savings."""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.branches import (
    OPENING,
    RULE,
    TOTAL,
    Branches,
    delivers_counted_payment,
    has_counted_payment,
    is_finished,
    is_open,
    misses_payment,
    paid_to_cat,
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


class _Reordered(Branches):
    """Shows branches whose links may reorder messages."""

    goal = "Get the $20 counted twice."

    def cats_status(self, world: World) -> Label:
        return Label("counted Bob’s $20 too", "bad") if self.harm(world) else super().cats_status(world)

    def harm(self, world: World) -> str:
        return "" if _is_within_total(world) else "The pony is back"

    def mistake(self, world: World) -> str:
        _, bob, _ = world.of(snapshot.Branch)
        if self.harm(world):
            return "Bob and Cat both counted the same $20."
        if has_counted_payment(bob):
            if "c" in uncounted(world):
                return "Bob has counted the $20. Will Cat?"
            return "" if is_open("c", world) else "Cat has stopped adding, so she won’t count the $20."
        if is_finished(world) and paid_to_cat(world):
            return "That hid the $20. Can you get it counted twice instead?"
        return "Bob paid first, so the $20 isn’t in his count." if bob.balance < OPENING else ""

    def explain(self, step: Happening) -> str:
        if delivers_counted_payment(step) and not is_finished(step.before):
            return "The $20 overtook Bob’s “Count!”, so Cat doesn’t know that he has counted it."
        return super().explain(step)


class _Impatient(Branches):
    """Shows a branch that may close its report before its payer's marker arrives."""

    goal = "Make $20 vanish from the final total."
    timers: ClassVar = {**Branches.timers, "patience": "Stop adding"}

    def cats_status(self, world: World) -> Label:
        return Label("gave up too soon", "bad") if self.harm(world) else super().cats_status(world)

    def harm(self, world: World) -> str:
        return "" if _adds_up(world) else "$20 turns up too late"

    def mistake(self, world: World) -> str:
        return "Everybody is done, and nobody counted the $20." if self.harm(world) else ""

    def explain(self, step: Happening) -> str:
        if step.subject == "patience":
            return "Cat assumes that no more money is coming from Bob, and stops waiting."
        if misses_payment(step):
            return "Too late! Cat gets the $20, but she has already finished her count."
        return super().explain(step)


SO_FAR = "Ann has counted her $100 and told the others to count."


def started_audit(**replacements: Any) -> dict[str, Any]:
    """Return the arguments for a game in which Ann has counted, and only Bob pays. Keywords replace nodes."""
    bank = checkpointing.bank()
    ann = replace(bank["a"], pays=())
    return {"nodes": {**bank, "a": ann, **replacements}, "start": {"a": ann.record_state()}}


CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Hire couriers",
            star=1,
            rule=f"Now one envelope can overtake another. {RULE}",
            why=(
                "Bob counted the $20 and then mailed it. The money overtook his “Count!”, so Cat counted it too. "
                "A marker works only if mail on the same route stays in order: first in, first out (FIFO)."
            ),
            hint="Bob has to count the $20 before mailing it. What must reach Cat first?",
            boast="No more queueing! The count will be over by lunchtime.",
            last_word="It was over by lunchtime, and we made a profit. What more do you want?",
            display=_Reordered(),
            so_far=SO_FAR,
            arguments={**started_audit(), "messages": "multiset", "always": {"adds up": _is_within_total}},
        ),
        Change(
            title="Don’t wait all day",
            star=2,
            rule="The mail is back in order. If Bob’s “Count!” is slow, Cat may give up on it and stop adding.",
            why=(
                "Bob mailed the $20 before he counted, and Cat stopped waiting before the money arrived. A timeout "
                "can’t tell an empty route from a slow one. Only Bob’s marker can."
            ),
            hint="The $20 must leave Bob before he counts. When must it reach Cat?",
            boast="If it isn’t here by five o’clock, it isn’t coming.",
            last_word="It came at one minute past five, didn’t it?",
            display=_Impatient(),
            so_far=SO_FAR,
            arguments={**started_audit(c=checkpointing.bank(_ImpatientBranch)["c"]), "always": {"adds up": _adds_up}},
        ),
    )
}
