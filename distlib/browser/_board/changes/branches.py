"""Three ways to sabotage the Chandy-Lamport snapshot of the bank's branches."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.branches import Branches, adds_up, has_counted_payment, money_in_flight, snapshot
from distlib.node import World

checkpointing: Any = import_module("distlib.fault_tolerance.checkpointing")
mistakes: Any = import_module("distlib.fault_tolerance.checkpointing.mistakes")


class _Sabotaged(Branches):
    """Shows a snapshot that can go wrong before every branch has recorded its state."""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        branches = world.of(snapshot.Branch)
        total = snapshot.adds_up(world) + sum(branch.balance for branch in branches if branch.recorded is None)
        if self.harm(world) or money_in_flight(world) or total == sum(branch.balance for branch in branches):
            return stake
        return stake._replace(note="The audit is going wrong! Now get every branch to count.")


class _Reordered(_Sabotaged):
    """Shows branches whose links may reorder messages. Only Leeds makes a payment."""

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case snapshot.Money(amount=amount):
                is_counted_by_payer = has_counted_payment(step.before.nodes[str(step.source)])
                is_counted_by_payee = node.recorded is None or step.source in node.awaiting_marker
                if is_counted_by_payer and is_counted_by_payee:
                    return f"The ${amount} overtook “Count now”! Leeds has counted it, and York will count it too."
                if not (is_counted_by_payer or is_counted_by_payee):
                    return f"“Count now” overtook the ${amount}! York assumes that Leeds counted it, but nobody did."
                if node.recorded is not None:
                    return f"Nothing was overtaken, so the ${amount} is counted exactly once."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} is in flight, and a later message may overtake it."
        return super().explain(step)


class _Greedy(_Sabotaged):
    """Shows branches that never stop recording incoming payments."""

    def is_catching(self, name: str, world: World) -> bool:
        node: Any = world.nodes[name]
        return node.recorded is not None and name != "a"  # no branch pays Leeds

    def status(self, name: str, world: World) -> Label:
        status = super().status(name, world)
        return status._replace(text="still adding") if status.tone == "wait" else status

    def last_wait(self, payee: str) -> str:
        return "The total is right so far, but York and Hull never stop adding."

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is not None and step.source not in node.awaiting_marker:
                return f"It adds the ${amount} to its count, although the payer has counted it already!"
            case snapshot.Marker() if node.recorded is None and not self.harm(step.after):
                return f"It counts its ${node.balance}, and will add every payment from now on."
            case snapshot.Marker() if node.recorded is not None:
                return "It has counted already, so this changes nothing."
        return super().explain(step)


_NODES = checkpointing.bank()
_CLAIMS = {"adds up": adds_up}
"""The puzzle's claim, judged without waiting for markers that can't change the total."""

CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Put nobody in charge",
            symbol="crown",
            rule="Any branch may start the count, not just Leeds, even if another branch has already started one.",
            why=(
                "Each branch still counts once and then sends “Count now”, so rival counts merge into one snapshot. "
                "Putting a branch in charge only settles when to count and where to send the results."
            ),
            display=Branches(),
            arguments={"nodes": {name: replace(node, looks=0.0) for name, node in _NODES.items()}},
            rematch=(
                Move("timer b c", "York pays Hull, so for now the $20 is in neither branch."),
                Move("timer c look", "Hull counts its own $100, without the $20."),
                Move("timer a look", "Leeds hasn’t heard from Hull, so there are now two rival counts."),
                Move("deliver a>b Marker", "York joins Leeds’s count with $80. Neither count has the $20!"),
                Move("deliver b>c Money", "But the $20 is still ahead of York’s “Count now”, so Hull adds it."),
                Move("deliver b>c Marker", "The two rival counts were really one: $100 + $80 + $120 = $300."),
            ),
        ),
        Change(
            title="Let messages overtake",
            symbol="link",
            rule="A message may overtake an earlier one on the same link. This time, only Leeds makes a payment.",
            why=(
                "The $10 and Leeds’s “Count now” swapped places, so York misjudged whether Leeds had counted it. "
                "“Count now” separates earlier payments from later ones only on in-order (FIFO) links."
            ),
            hint="What if a payment and its payer’s “Count now” swap places?",
            display=_Reordered(),
            arguments={
                "nodes": {**_NODES, "b": replace(_NODES["b"], pays=())},
                "messages": "multiset",
                "always": _CLAIMS,
            },
        ),
        Change(
            title="Add every late payment",
            symbol="lens",
            rule="To be safe, a branch adds every late payment, even one that arrives after the payer’s “Count now”.",
            why=(
                "One branch counted its cash and then made a payment, which the receiving branch counted again. "
                "A payment that arrives after the payer’s “Count now” is already in the payer’s count."
            ),
            hint="Can the same $10 be in Leeds’s count and in York’s?",
            display=_Greedy(),
            arguments={"nodes": checkpointing.bank(mistakes.GreedyBranch), "always": _CLAIMS},
        ),
    )
}
