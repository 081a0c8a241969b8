"""The puzzle about snapshot reads, told as an audit that runs during Alice's payment to Bob."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Happening, Label, Stake, Token
from distlib.browser._board.displays.checklist import checklist
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.transactions.isolation import sharded as snapshots

_OPENING = 100
_TOTAL = 2 * _OPENING
_OWNERS = {"x": "Alice", "y": "Bob"}


class _Audit(Story):
    title = "An audit without locks"
    story = (
        "Alice pays Bob $10 while an auditor asks both banks for their balance as of 3:00. The banks’ clocks are "
        "slow, so the payment will be dated 2:00. A bank that has heard of the payment makes the auditor wait for it."
    )
    goal = "Make the auditor miscount the $200."
    normal = "When the payment gets there first, the auditor waits for it, and finds $90 and $110."
    hint = "Let one bank answer the auditor before it hears of the payment. What will the other bank say?"
    why = (
        "One bank reported its balance as of 3:00 and then let in a payment dated 2:00, so the auditor saw only half "
        "of it. After a snapshot read at 3:00, a bank must move its clock on to 3:00."
    )
    top = ("writer", "reader")
    names: ClassVar = {"writer": "Payment app", "reader": "Auditor", "x": "Alice’s bank", "y": "Bob’s bank"}
    symbols: ClassVar = {"writer": "phone", "reader": "lens", "x": "bank", "y": "bank"}

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name in self.top:
            heard = node.votes if name == "writer" else node.values
            if not heard:
                return Label("no answers yet")
            ticks = {owner: bank in heard for bank, owner in _OWNERS.items()}
            return Label(checklist(ticks), "good" if all(ticks.values()) else "calm")
        if node.prepared:
            return Label("auditor must wait" if node.delayed else "payment pending", "wait")
        return Label("payment done", "good") if len(node.versions) > 1 else Label("no payment yet")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if name == "reader":
            return " + ".join(f"${node.values.get(bank, '?')}" for bank in node.shards)
        return "$10 to Bob" if name == "writer" else f"${node.versions[max(node.versions)]}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name in self.top:
            return None
        node: Any = world.nodes[name]
        answer = _answers(world).get(name)
        told = Entry(f"${answer or '?'}", "told auditor", [*world.nodes].index("reader"), is_firm=bool(answer))
        return [Entry(f"{node.clock}:00", "clock", [*world.nodes].index(name), is_firm=False), told]

    def message(self, message: Any) -> Label:
        match message:
            case snapshots.Prepare():
                return Label("Take $10?" if message.value < _OPENING else "Add $10?", detail="prepare")
            case snapshots.PreparedAt():
                return Label("Ready", detail=f"at {message.timestamp}:00")
            case snapshots.CommitAt():
                return Label("Commit", "good", f"dated {message.timestamp}:00")
            case snapshots.ReadAt():
                return Label("Balance?", detail=f"as of {message.timestamp}:00")
        return Label(f"${message.value}", "wait", "before payment" if message.value == _OPENING else "after payment")

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        node: Any = step.after.nodes[step.name]
        answer = _answers(step.after).get(step.name)
        match step.subject:
            case snapshots.Prepare() if answer:
                return f"It has already reported on 3:00, yet it cheerfully offers to date the payment {node.clock}:00."
            case snapshots.Prepare():
                return f"It offers to date the payment {node.clock}:00. From now on, the auditor has to wait here."
            case snapshots.PreparedAt() if len(node.votes) < len(node.writes):
                waited_for = next(owner for bank, owner in _OWNERS.items() if bank not in node.votes)
                return f"It can’t commit until {waited_for}’s bank is ready too."
            case snapshots.PreparedAt():
                return "Both banks are ready, so it commits with the later of their times, 2:00."
            case snapshots.ReadAt() if node.delayed:
                return "The pending payment may be dated before 3:00, so the auditor takes a seat."
            case snapshots.ReadAt():
                return f"It reports ${answer} as of 3:00, although its own clock still says {node.clock}:00."
            case snapshots.CommitAt() if old.delayed:
                return f"It applies the payment, and finally gives the auditor an answer: ${answer}."
            case snapshots.CommitAt() if answer:
                return f"It applies the payment at 2:00, so the ${answer} that it reported for 3:00 is now wrong."
            case snapshots.CommitAt():
                return "It applies the payment at 2:00, so its answer for 3:00 will include it."
        return f"That goes down as {_OWNERS[str(step.source)]}’s balance, in ink."

    def stake(self, world: World) -> Stake:
        figures = [("Real total", f"${_TOTAL}"), ("Counted", f"${_counted(world)}")]
        coins = [Token("$", is_missing=dollars >= _counted(world)) for dollars in range(0, _TOTAL, 10)]
        answers = _answers(world)
        early = [_OWNERS[bank] for bank, answer in answers.items() if answer == _OPENING]
        late = [_OWNERS[bank] for bank, answer in answers.items() if answer != _OPENING]
        if self.harm(world):
            return Stake(f"{early[0]} was counted before the payment, {late[0]} after it.", "bad", figures, coins)
        if early and late:
            return Stake("The answers don’t add up. Deliver them!", "wait", figures, coins)
        if len(answers) == len(_OWNERS):
            return Stake("This time, the two answers add up to $200.", "good", figures, coins)
        if early:
            return Stake(f"{early[0]}’s answer leaves out the payment…", "wait", figures, coins)
        if late:
            return Stake(f"{late[0]}’s answer includes the payment.", "good", figures, coins)
        return Stake("Neither bank has answered the auditor yet.", "good", figures, coins)

    def harm(self, world: World) -> str:
        if snapshots.consistent_snapshot(world):
            return ""
        gap = _TOTAL - _counted(world)
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


def _answers(world: World) -> dict[str, int]:
    """Return the balance that each bank has reported, whether or not it has reached the auditor."""
    (auditor,) = world.of(snapshots.Reader)
    in_flight = {source: message.value for source, target, message in world.in_flight if target == "reader"}
    return {**auditor.values, **in_flight}


def _counted(world: World) -> int:
    (auditor,) = world.of(snapshots.Reader)
    return sum(auditor.values.values())


DISPLAYS: dict[str, Display] = {"an audit without locks": _Audit()}
