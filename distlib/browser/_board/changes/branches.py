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
    """Return whether the reported total is at most $300. It only grows, so it can be checked mid-audit."""
    return bool(snapshot.adds_up(world) <= TOTAL)


class _Reordered(Branches):
    """Shows branches whose links may reorder messages. The only payment is in flight before the audit starts."""

    goal = "Fool the audit: make it finish with less than $300."

    def mistake(self, world: World) -> str:
        leeds, york, _ = world.of(snapshot.Branch)
        if york.recorded is None or self.is_open("b", world):
            return ""
        if leeds.recorded + york.recorded + york.in_flight == 2 * OPENING:
            return ""
        if self.is_fooled(world):
            return "Neither Leeds nor York reported the $10."
        return "York has missed the $10! Now get Hull to count."

    def figures(self, world: World) -> list[tuple[str, str]]:
        reported, missed = super().figures(world)
        return [reported, ("Missed", "$10") if self.mistake(world) else missed]

    def explain_count(self, step: Happening) -> str:
        node: Any = step.after.nodes[step.name]
        counts = f"{self.name(step.name)} counts ${node.recorded} and sends its markers."
        return (
            f"{counts} Its report stays open until Leeds’s marker arrives."
            if self.is_open(step.name, step.after)
            else counts
        )

    def explain(self, step: Happening) -> str:
        is_mistaken = bool(self.mistake(step.after))
        match step.subject:
            case snapshot.Money() if is_mistaken:
                return "Too late! York’s report is final, so neither branch has reported the $10."
            case snapshot.Marker() if is_mistaken and not self.mistake(step.before):
                return "The marker overtook the $10! York’s report is final, and the money isn’t in it."
        return super().explain(step)


class _Greedy(Branches):
    """Shows branches that never stop recording incoming payments."""

    goal = "Fool the audit: push the report above $300."

    def is_open(self, name: str, world: World) -> bool:
        return name != "a" and name not in uncounted(world)  # no branch pays Leeds

    def status(self, name: str, world: World) -> Label:
        return Label("still adding", "wait") if self.is_open(name, world) else super().status(name, world)

    def figures(self, world: World) -> list[tuple[str, str]]:
        return [("Real total", f"${TOTAL}"), ("Reported", f"${snapshot.adds_up(world)}")]

    def is_fooled(self, world: World) -> bool:
        return not _is_within_total(world)

    def mistake(self, world: World) -> str:
        leeds, york, hull = world.of(snapshot.Branch)
        has_doubled_ten = york.in_flight and has_counted_payment(leeds)
        if hull.in_flight and has_counted_payment(york):
            return "York and Hull both reported the same $20."
        if has_doubled_ten and self.is_fooled(world):
            return "Leeds and York both reported the same $10."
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
            return f"It adds the ${step.subject.amount} to its report, although {sender} has already counted it!"
        return super().explain(step)


def _after_payment() -> dict[str, Any]:
    """Return a game in which Leeds has paid York, so the $10 can be missed but can't be reported twice."""
    nodes = {name: replace(node, pays=()) if name == "b" else node for name, node in checkpointing.bank().items()}
    _, (_, audit) = nodes["a"].on_start(None)
    leeds, effects = nodes["a"].on_timer(("b", 10))
    return {"nodes": nodes, "start": {"a": (leeds, (*effects, audit))}}


CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Hire couriers",
            star=1,
            rule="Envelopes no longer queue for the mail van. Each gets its own courier, who delivers it when ready.",
            why=(
                "Leeds’s marker overtook the $10, so York closed its report while the money was still in the mail. "
                "A marker divides earlier payments from later ones only if the mail stays in order (FIFO)."
            ),
            hint="York’s report is final once Leeds’s marker arrives. Where could the $10 be at that moment?",
            boast="No more queueing! The audit will be over by lunchtime.",
            last_word="It was over by lunchtime. I never said that it would be right.",
            display=_Reordered(),
            so_far="Leeds has just sent York $10.",
            arguments={**_after_payment(), "messages": "multiset", "always": {"adds up": adds_up}},
        ),
        Change(
            title="Never stop adding",
            star=2,
            rule="The van is back. Once a branch has counted, it simply adds every payment that arrives.",
            why=(
                "One branch counted its till and then sent money, which the next branch reported too. Money sent after "
                "the marker is already in the sender’s report, so the recipient must stop adding."
            ),
            hint="Can the same $10 be in Leeds’s report and in York’s?",
            boast="Why track whose marker has arrived? This way, we can’t miss a cent.",
            last_word="The sender had already counted that. I believe the technical term is “fraud”.",
            display=_Greedy(),
            arguments={"nodes": checkpointing.bank(mistakes.GreedyBranch), "always": {"adds up": _is_within_total}},
        ),
    )
}
