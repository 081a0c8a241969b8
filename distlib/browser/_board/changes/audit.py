"""Two hotfixes for the audit that can see half a payment."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.audit import Audit, given_answers
from distlib.node import Map, Message, Send, Step, World
from distlib.transactions.isolation import runs
from distlib.transactions.isolation.mistakes import ForgetfulShard
from distlib.transactions.isolation.protocol import OPENING, Ok
from distlib.transactions.isolation.sharded import (
    ReadAt,
    Reader,
    Shard,
    consistent_snapshot,
    read_finished,
)

_NODES: dict[str, Any] = runs.shards(ForgetfulShard)
_AUDIT_TIMESTAMP = _NODES["reader"].timestamp


def _bobs_bank_is_ready(nodes: dict[str, Any]) -> dict[str, Any]:
    """Return the nodes once Bob's bank is ready and the app has its vote."""
    bank, (vote,) = nodes["y"].on_prepare("writer", nodes["writer"].writes["y"])
    writer, _ = nodes["writer"].on_message("y", vote.message)
    return {**nodes, "y": bank, "writer": writer}


# Double-check ---------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _RecheckingReader(Reader):
    """A reader that waits for both answers, and then rereads the shard whose answer arrived first."""

    doubted: Map = Map()  # the first answer, by shard, once the shard has been asked again

    def on_ok(self, shard: str, value: int) -> Step[Self]:
        if self.doubted or not self.values:
            return super().on_ok(shard, value)
        (first,) = self.values
        return replace(self, values=Map({shard: value}), doubted=self.values), (Send(first, ReadAt(self.timestamp)),)


def _with_an_answer_in_flight() -> dict[str, Any]:
    """Return a game that starts with Alice's answer and both commits in flight, while Bob's bank delays its read."""
    nodes = {**_NODES, "reader": _RecheckingReader(("x", "y"), _AUDIT_TIMESTAMP)}
    later = _bobs_bank_is_ready(nodes)
    bank, answer = later["x"].on_read_at("reader", _AUDIT_TIMESTAMP)
    bank, (vote,) = bank.on_prepare("writer", later["writer"].writes["x"])
    start = {
        "x": (bank, answer),
        "y": later["y"].on_read_at("reader", _AUDIT_TIMESTAMP),
        "writer": later["writer"].on_message("x", vote.message),
        "reader": (later["reader"], ()),
    }
    return {"nodes": nodes, "start": start}


class _Rechecked(Audit):
    """Shows an auditor that asks one bank twice."""

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "reader" and node.doubted and not read_finished(world):
            return Label("double-checking", "wait")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        entries = super().entries(name, world)
        (auditor,) = world.of(_RecheckingReader)
        node: Any = world.nodes[name]
        if entries and name in auditor.doubted and not entries[0].is_firm and not node.delayed:
            return [entries[0]._replace(text=f"Reported ${auditor.doubted[name]}")]
        return entries

    def explain(self, step: Happening) -> str:
        (auditor,) = step.before.of(_RecheckingReader)
        if isinstance(step.subject, Ok) and not auditor.values:
            return "This answer arrived first, so it is the one that will be double-checked."
        if isinstance(step.subject, Ok) and not auditor.doubted:
            return "The auditor trusts this answer because it arrived last, and asks the other bank again."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        (auditor,) = world.of(_RecheckingReader)
        if not auditor.values:
            answers = given_answers(world)
            is_mixed = OPENING in answers.values() and len({*answers.values()}) > 1
            return (
                stake._replace(note="The answers don’t total $200. Which should arrive first?") if is_mixed else stake
            )
        if not auditor.doubted:
            return stake._replace(note="The double-check starts once both answers are in.", tone="wait")
        if read_finished(world):
            return stake
        return stake._replace(note="The audit ends when the double-check comes back.", tone="wait")


# Freeze after answering -----------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Release(Message):
    """The reader's notice that it has finished."""


@dataclass(frozen=True)
class _FreezingShard(ForgetfulShard):
    """A shard that takes a read lock when it answers, and blocks the writer until the reader has finished."""

    is_frozen: bool = False
    held: tuple[str, Message] | None = None  # the writer's message that waits for the lock, with its sender

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Release):
            node = replace(self, is_frozen=False, held=None)
            return node.on_message(*self.held) if self.held else (node, ())
        if self.is_frozen:
            return replace(self, held=(source, message)), ()
        node, effects = super().on_message(source, message)
        has_answered = any(isinstance(effect, Send) and isinstance(effect.message, Ok) for effect in effects)
        return replace(node, is_frozen=has_answered), effects


class _ReleasingReader(Reader):
    """A reader that releases its locks once it has every value."""

    def on_ok(self, shard: str, value: int) -> Step[Self]:
        node, _ = super().on_ok(shard, value)
        is_finished = len(node.values) == len(self.shards)
        return node, tuple(Send(each, _Release()) for each in self.shards if is_finished)


def _no_deadlock(world: World) -> bool:
    """The payment and the audit never wait for each other."""
    banks = world.of(_FreezingShard)
    return not (any(bank.held for bank in banks) and any(bank.delayed for bank in banks))


class _Frozen(Audit):
    """Shows banks that freeze after answering the auditor, and who is waiting for whom."""

    goal = "Get both the audit and the payment stuck forever."

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        banks = world.of(_FreezingShard)
        tone = "bad" if self.harm(world) else "wait"
        if name == "writer" and any(bank.held for bank in banks):
            return Label("waiting for audit", tone)
        if name == "reader" and any(bank.delayed for bank in banks):
            return Label("waiting for payment", tone)
        if isinstance(node, _FreezingShard) and node.is_frozen:
            return Label("frozen for audit", "wait")
        if isinstance(node, Shard) and node.prepared:
            return Label("needs “Commit”", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        return Label("Audit over", "good") if isinstance(message, _Release) else super().message(message)

    def explain(self, step: Happening) -> str:
        old, node = step.before.nodes[step.name], step.after.nodes[step.name]
        if not isinstance(old, _FreezingShard) or not isinstance(node, _FreezingShard):
            return super().explain(step)
        if isinstance(step.subject, _Release):
            return "It thaws, and gets on with the payment." if old.held else "It thaws."
        if node.held:
            return "It is frozen, so it can’t get ready until the audit is over."
        if node.is_frozen:
            return f"It answers ${given_answers(step.after)[step.name]}, and freezes until the audit is over."
        if read_finished(step.before):
            return "The audit is over, so the payment goes ahead."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        banks = world.of(_FreezingShard)
        if self.harm(world):
            return stake._replace(note="The audit and the payment are waiting for each other.", tone="bad")
        if len(given_answers(world)) == len(banks):
            return stake._replace(note="Both banks have answered, so the audit can finish.", tone="good")
        if all(bank.prepared or len(bank.versions) > 1 for bank in banks):
            return stake._replace(note="Both banks have agreed, so the payment can finish.", tone="good")
        if any(bank.held for bank in banks):
            return stake._replace(note="The payment is waiting for the audit.", tone="wait")
        if any(bank.delayed for bank in banks):
            return stake._replace(note="The audit is waiting for the payment.", tone="wait")
        return stake._replace(note="Nothing is stuck yet.", tone="good")

    def harm(self, world: World) -> str:
        return super().harm(world) if _no_deadlock(world) else "Deadlock at the bank"


CHANGES: dict[str, tuple[Change, ...]] = {
    "an audit without locks": (
        Change(
            title="Double-check an answer",
            boast="So the first answer went stale. Now we ask that bank again. Solved!",
            last_word="I double-checked the one answer that was up to date.",
            star=2,
            rule="Once both answers are in, the auditor double-checks with the bank whose answer arrived first.",
            so_far="Alice’s bank sent $100 before it got ready. Bob’s bank will answer as soon as it commits.",
            why=(
                "You delayed Alice’s stale $100, so the auditor trusted it, double-checked Bob’s $110 instead, and "
                "counted the $10 twice. The last answer to arrive can still be a stale read."
            ),
            hint="The auditor trusts the answer that arrives last. Who decides which one that is?",
            display=_Rechecked(),
            arguments=_with_an_answer_in_flight(),
        ),
        Change(
            title="Freeze after answering",
            boast="Fine, I’ll use locks. You will never see a wrong total again.",
            last_word="I promised you no wrong totals. Do you see a total?",
            star=0,
            rule="A bank that has answered freezes until the audit ends. Mid-payment, it still makes the auditor wait.",
            why=(
                "The audit locked one bank and the payment locked the other, so each is waiting for the other to "
                "finish: a deadlock. Databases that use locks escape by aborting one of the transactions."
            ),
            hint="At each bank, the first request to arrive makes the other wait. Must the same one be first at both?",
            display=_Frozen(),
            arguments={
                "nodes": {**runs.shards(_FreezingShard), "reader": _ReleasingReader(("x", "y"), _AUDIT_TIMESTAMP)},
                "always": {"whole transfer": consistent_snapshot, "no deadlock": _no_deadlock},
            },
        ),
    )
}
