"""Two shortcuts that break the Chandy-Lamport snapshot of the bank's branches."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.branches import (
    OPENING,
    TOTAL,
    Branches,
    adds_up,
    delivers_counted_payment,
    has_counted_payment,
    snapshot,
    uncounted,
)
from distlib.node import World

checkpointing: Any = import_module("distlib.fault_tolerance.checkpointing")
mistakes: Any = import_module("distlib.fault_tolerance.checkpointing.mistakes")


def _is_within_total(world: World) -> bool:
    """Return whether the count is at most $300. A count only grows, so an excess is final even mid-audit."""
    return bool(snapshot.adds_up(world) <= TOTAL)


def _excess(world: World) -> int:
    """Return Leeds's and York's combined count minus their true total. An uncounted branch contributes its till."""
    leeds, york, _ = world.of(snapshot.Branch)
    shares = (each.balance if each.recorded is None else each.recorded + each.in_flight for each in (leeds, york))
    return int(sum(shares) - 2 * OPENING)


class _Reordered(Branches):
    """Shows branches whose links may reorder messages. Only Leeds makes a payment."""

    def figures(self, world: World) -> list[tuple[str, str]]:
        count, missed = super().figures(world)
        if not self.mistake(world) or "b" in uncounted(world):
            return [count, missed]
        return [count, ("Counted twice" if _excess(world) > 0 else "Missed", "$10")]

    def tempting_double(self, world: World) -> str:
        """Describe a counted payment. Don't suggest counting it twice, because a shorter attack exists."""
        return "The $10 is in the mail, but Leeds has already counted it." if super().tempting_double(world) else ""

    def mistake(self, world: World) -> str:
        waiting, excess = uncounted(world), _excess(world)
        if "a" in waiting:
            return ""
        if excess > 0:
            if self.is_fooled(world):
                return "Leeds and York both counted the same $10."
            if "b" in waiting:
                return "York has the $10 now. What if York counts its till?"
            if self.is_open("b", world):
                return "York’s count is still open. Can you make it final?"
            return "The audit isn’t over until Hull has counted."
        if excess == 0 or "b" in waiting or self.is_open("b", world):
            return ""
        if self.is_fooled(world):
            return "Neither Leeds nor York counted the $10."
        return "York has missed the $10! Now get Hull to count."

    def explain_count(self, step: Happening) -> str:
        node: Any = step.after.nodes[step.name]
        counts = f"{self.name(step.name)} counts ${node.recorded} and sends its markers."
        return (
            f"{counts} Its count stays open until Leeds’s marker arrives."
            if self.is_open(step.name, step.after)
            else counts
        )

    def explain(self, step: Happening) -> str:
        is_mistaken = bool(self.mistake(step.after))
        match step.subject:
            case snapshot.Money() if is_mistaken and self.mistake(step.before):
                return "Too late! York’s count is final, so neither branch has counted the $10."
            case snapshot.Money() if is_mistaken:
                return "The $10 overtook the marker! York has no idea that Leeds has already counted it."
            case snapshot.Marker() if is_mistaken and not self.mistake(step.before):
                return "The marker overtook the $10! York’s count is final, and the money isn’t in it."
            case (_, amount) if "a" not in uncounted(step.before):
                return f"Leeds has already counted this ${amount}, and sends it after the marker."
        return super().explain(step)


class _Greedy(Branches):
    """Shows branches that never stop recording incoming payments."""

    goal = "Fool the audit: push the count above $300."

    def is_open(self, name: str, world: World) -> bool:
        return name != "a" and name not in uncounted(world)  # no branch pays Leeds

    def status(self, name: str, world: World) -> Label:
        return Label("still adding", "wait") if self.is_open(name, world) else super().status(name, world)

    def figures(self, world: World) -> list[tuple[str, str]]:
        return [("Real total", f"${TOTAL}"), ("Counted", f"${snapshot.adds_up(world)}")]

    def is_fooled(self, world: World) -> bool:
        return not _is_within_total(world)

    def mistake(self, world: World) -> str:
        leeds, york, hull = world.of(snapshot.Branch)
        has_doubled_ten = york.in_flight and has_counted_payment(leeds)
        if hull.in_flight and has_counted_payment(york):
            return "York and Hull both counted the same $20."
        if has_doubled_ten and self.is_fooled(world):
            return "Leeds and York both counted the same $10."
        if has_doubled_ten and hull.recorded is None:
            return "The total can’t pass $300 until Hull has counted."
        return ""

    def tempting_theft(self, world: World) -> str:
        return "Money that the tills miss will be added once, as it should be." if super().tempting_theft(world) else ""

    def last_wait(self, world: World) -> str:
        return "The total is right so far, but York and Hull are still adding."

    def explain_count(self, step: Happening) -> str:
        if not self.is_open(step.name, step.after):
            return super().explain_count(step)
        node: Any = step.after.nodes[step.name]
        return f"{self.name(step.name)} counts ${node.recorded} and sends its markers. It will add any later money."

    def explain_second_marker(self, step: Happening) -> str:
        return f"{self.name(step.name)} has already counted, and no marker can stop it from adding money."

    def explain(self, step: Happening) -> str:
        if delivers_counted_payment(step):
            sender = self.name(str(step.source))
            return f"It adds the ${step.subject.amount} to its count, although {sender} has already counted it!"
        return super().explain(step)


_NODES = checkpointing.bank()

CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Hire couriers",
            star=1,
            rule="Envelopes no longer queue for the mail van. Each gets its own courier, who delivers it when ready.",
            why=(
                "The $10 and Leeds’s marker swapped places, so York misjudged whether Leeds had counted the money. "
                "A marker divides earlier payments from later ones only if the mail stays in order (FIFO)."
            ),
            hint="York’s count is final once Leeds’s marker arrives. Where could the $10 be at that moment?",
            boast="No more queueing! The audit will be over by lunchtime.",
            last_word="It was over by lunchtime. I never said that it would be right.",
            display=_Reordered(),
            arguments={
                "nodes": {**_NODES, "b": replace(_NODES["b"], pays=())},
                "messages": "multiset",
                "always": {"adds up": adds_up},
            },
        ),
        Change(
            title="Never stop adding",
            star=2,
            rule="The van is back. Once a branch has counted, it simply adds every payment that arrives.",
            why=(
                "One branch counted its till and then sent money, which the next branch counted too. Money sent after "
                "the marker is already in the sender’s count, so the recipient must stop adding."
            ),
            hint="Can the same $10 be in Leeds’s count and in York’s?",
            boast="Why track whose marker has arrived? This way, we can’t miss a cent.",
            last_word="The sender had already counted that. I believe the technical term is “fraud”.",
            display=_Greedy(),
            arguments={"nodes": checkpointing.bank(mistakes.GreedyBranch), "always": {"adds up": _is_within_total}},
        ),
    )
}
