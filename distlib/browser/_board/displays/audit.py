"""The puzzle about snapshot reads, told as an audit that runs during Alice's payment to Bob."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.transactions.isolation import sharded as snapshots

_TOTAL = 200


class _Audit(Story):
    title = "An audit without locks"
    story = (
        "Alice is paying Bob $10 while an auditor asks both banks for their balance as of 3:00. The banks’ clocks run "
        "behind, so the payment will be dated 2:00. A bank that has heard of the payment makes the auditor wait for "
        "it. Envelopes on the same route stay in order."
    )
    key_sentence = -2
    goal = "Make the auditor’s total come to anything but $200."
    normal = "When the payment gets there first, the auditor waits for it, and finds $90 and $110."
    hint = "Let one bank answer the auditor before it hears of the payment. What will the other bank say?"
    why = (
        "A bank reported its balance as of 3:00, and then accepted a payment dated 2:00, so the auditor saw only half "
        "of that payment. After answering for 3:00, a bank must move its clock on to 3:00."
    )
    top = ("writer", "reader")
    names: ClassVar = {"writer": "Payment app", "reader": "Auditor", "x": "Alice’s bank", "y": "Bob’s bank"}
    symbols: ClassVar = {"writer": "phone", "reader": "lens", "x": "bank", "y": "bank"}

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "writer":
            return Label(f"{len(node.votes)} of {len(node.writes)} votes")
        if name == "reader":
            return Label(f"{len(node.values)} of {len(node.shards)} answers")
        return Label("payment due", "wait") if node.prepared else Label("")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if name == "reader":
            return " + ".join(f"${node.values.get(bank, '?')}" for bank in node.shards)
        return "" if name == "writer" else f"${node.versions[max(node.versions)]}"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return None if name in self.top else [("clock", f"{node.clock}:00")]

    def message(self, message: Any) -> Label:
        match message:
            case snapshots.Prepare():
                return Label("Prepare", detail="$10 payment")
            case snapshots.PreparedAt():
                return Label("Ready", detail=f"dated {message.timestamp}:00")
            case snapshots.CommitAt():
                return Label("Commit", "good", f"dated {message.timestamp}:00")
            case snapshots.ReadAt():
                return Label("Balance?", detail=f"as of {message.timestamp}:00")
        return Label(f"${message.value}", "good")

    def explain(self, step: Happening) -> str:
        node: Any = step.after.nodes[step.name]
        match step.subject:
            case snapshots.Prepare():
                return f"It moves its clock on, and proposes to date the payment {node.clock}:00."
            case snapshots.PreparedAt() if len(node.votes) < len(node.writes):
                return "It needs a yes from both banks before it can commit."
            case snapshots.PreparedAt():
                return "Both banks are ready, so it commits the payment with the later of their dates."
            case snapshots.ReadAt() if node.delayed:
                return "An unfinished payment may be dated before 3:00, so the auditor has to wait."
            case snapshots.ReadAt():
                return "It reports its balance as of 3:00, and leaves its own clock as it is."
            case snapshots.CommitAt():
                return "It books the payment with a date before 3:00, so the audit ought to include it."
        return "The auditor adds this balance to the total."

    def stake(self, world: World) -> Stake:
        figures = [("Real total", f"${_TOTAL}"), ("Counted", f"${_counted(world)}")]
        coins = [Token("$", is_missing=dollars >= _counted(world)) for dollars in range(0, _TOTAL, 10)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, coins)
        if snapshots.read_finished(world):
            return Stake("This time, the count came out right.", "good", figures, coins)
        return Stake("The count isn’t finished yet.", "wait", figures, coins)

    def harm(self, world: World) -> str:
        if snapshots.consistent_snapshot(world):
            return ""
        gap = _TOTAL - _counted(world)
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


def _counted(world: World) -> int:
    (auditor,) = world.of(snapshots.Reader)
    return sum(auditor.values.values())


DISPLAYS: dict[str, Display] = {"an audit without locks": _Audit()}
