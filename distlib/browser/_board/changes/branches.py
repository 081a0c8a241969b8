"""Three ways to sabotage the Chandy-Lamport snapshot of the bank's branches."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.branches import Branches, adds_up, snapshot
from distlib.node import World

checkpointing: Any = import_module("distlib.fault_tolerance.checkpointing")
mistakes: Any = import_module("distlib.fault_tolerance.checkpointing.mistakes")


class _Reordered(Branches):
    """The branches on links that may reorder messages, with Leeds's payment as the only one."""

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        branch = self.name(step.name)
        match step.subject:
            case snapshot.Money(amount=amount):
                payer: Any = step.before.nodes[str(step.source)]
                is_counted_by_payer = payer.recorded == payer.balance + amount
                is_counted_by_payee = node.recorded is None or step.source in node.awaiting_marker
                if is_counted_by_payer and is_counted_by_payee:
                    return f"The ${amount} overtook “Counted”! Its payer has counted it, and {branch} counts it too."
                if not (is_counted_by_payer or is_counted_by_payee):
                    return f"“Counted” overtook the ${amount}! {branch} assumes that the payer counted it. Nobody did."
            case (_, amount) if node.recorded is not None:
                return f"{branch} has already counted this ${amount}, and sent it after “Counted”."
        return super().explain(step)


class _Greedy(Branches):
    """The branches that never stop catching payments."""

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return super().status(name, world) if node.recorded is None else Label("still catching", "wait")

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        branch = self.name(step.name)
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is not None and step.source not in node.awaiting_marker:
                return f"{branch} adds the ${amount} to its count, although the payer has counted it already!"
            case snapshot.Marker() if node.recorded is not None:
                return f"{branch} has counted already, and keeps catching payments."
        return super().explain(step)


_NODES = checkpointing.bank()
_CLAIMS = {"adds up": adds_up}
"""The puzzle's claim, judged without waiting for markers that can't change the total."""

CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Put nobody in charge",
            symbol="crown",
            rule="Leeds no longer runs the audit. Any branch may start the count, even if another has already started.",
            why=(
                "Each branch still counts once and then says “Counted”, so rival starts merge into one snapshot. "
                "Putting a branch in charge only settles when to count and where to send the results."
            ),
            display=Branches(),
            arguments={"nodes": {name: replace(node, looks=0.0) for name, node in _NODES.items()}},
            rematch=(
                Move("timer b c", "York sends Hull $20, and Sid rubs his hands."),
                Move("timer c look", "Hull starts a count of its own, without the $20."),
                Move("timer a look", "Leeds knows nothing of that, and starts a rival count."),
                Move("deliver a>b Marker", "York joins Leeds’s count with $80. Neither count has the $20!"),
                Move("deliver b>c Money", "But the $20 is still ahead of York’s “Counted”, so Hull catches it."),
                Move("deliver b>c Marker", "The two counts were one all along: $100 + $80 + $120. Poor Sid."),
            ),
        ),
        Change(
            title="Let messages overtake",
            symbol="link",
            rule="The links no longer keep messages in order. Every message still arrives, exactly once.",
            why=(
                "“Counted” separates the payments made before a count from those made after it, but only on a FIFO "
                "link. If it swaps places with a payment, that money is counted twice or not at all."
            ),
            hint="What if a payment and its payer’s “Counted” swap places?",
            display=_Reordered(),
            arguments={
                "nodes": {**_NODES, "b": replace(_NODES["b"], pays=())},
                "messages": "multiset",
                "always": _CLAIMS,
            },
        ),
        Change(
            title="Catch every late payment",
            symbol="lens",
            rule="A branch that has counted adds every later payment too, even one behind its payer’s “Counted”.",
            why=(
                "A payment behind “Counted” was still in the payer’s till when the payer counted. Catching it counts "
                "it twice, which is why the marker tells a branch when to stop."
            ),
            hint="Can the same $10 be in Leeds’s count and in York’s?",
            display=_Greedy(),
            arguments={"nodes": checkpointing.bank(mistakes.GreedyBranch), "always": _CLAIMS},
        ),
    )
}
