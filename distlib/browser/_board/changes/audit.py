"""Three patches for the audit that can see half a payment."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.audit import Audit, given_answers
from distlib.node import Map, Message, Send, Step, World
from distlib.transactions.isolation import runs
from distlib.transactions.isolation.mistakes import ForgetfulShard
from distlib.transactions.isolation.protocol import OPENING, Ok
from distlib.transactions.isolation.sharded import (
    CommitAt,
    Prepare,
    PreparedAt,
    ReadAt,
    Reader,
    Shard,
    consistent_snapshot,
    read_finished,
)

_NODES: dict[str, Any] = runs.shards(ForgetfulShard)
_AUDIT_TIMESTAMP = _NODES["reader"].timestamp

# Freeze after answering -----------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Release(Message):
    """The reader's notice that it has finished."""


@dataclass(frozen=True)
class _FreezingShard(ForgetfulShard):
    """A shard that holds a read lock from the moment it answers a read until the reader has finished."""

    is_frozen: bool = False
    held: tuple[str, int] | None = None  # the coordinator and the value of a write that waits for the lock

    def on_read_at(self, reader: str, timestamp: int) -> Step[Self]:
        node, answers = super().on_read_at(reader, timestamp)
        return replace(node, is_frozen=bool(answers)), answers

    def on_commit_at(self, coordinator: str, timestamp: int) -> Step[Self]:
        node, answers = super().on_commit_at(coordinator, timestamp)
        return replace(node, is_frozen=bool(answers)), answers

    def on_prepare(self, coordinator: str, value: int) -> Step[Self]:
        if self.is_frozen:
            return replace(self, held=(coordinator, value)), ()
        return super().on_prepare(coordinator, value)

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if not isinstance(message, _Release):
            return super().on_message(source, message)
        node = replace(self, is_frozen=False, held=None)
        return node.on_prepare(*self.held) if self.held else (node, ())


class _ReleasingReader(Reader):
    """A reader that releases its locks once it has every value."""

    def on_ok(self, shard: str, value: int) -> Step[Self]:
        node, _ = super().on_ok(shard, value)
        is_finished = len(node.values) == len(self.shards)
        return node, tuple(Send(each, _Release()) for each in self.shards if is_finished)


def _no_deadlock(world: World) -> bool:
    """The payment and the audit aren't each waiting for the other."""
    banks = world.of(_FreezingShard)
    return not (any(bank.held for bank in banks) and any(bank.delayed for bank in banks))


def _wait_cycle(world: World) -> dict[str, str]:
    """Return the node that each node waits for in a deadlock, or nothing if there is no deadlock."""
    if _no_deadlock(world):
        return {}
    bank: Any = world.nodes["x"]
    frozen, ready = ("x", "y") if bank.held else ("y", "x")
    return {"writer": frozen, frozen: "reader", "reader": ready, ready: "writer"}


class _Frozen(Audit):
    """Shows banks that freeze after answering the auditor."""

    goal = "Get the payment and the audit stuck forever."

    def status(self, name: str, world: World) -> Label:
        """Return whom a node waits for. In a deadlock, the box on its card says that instead."""
        if _wait_cycle(world):
            return Label("stuck", "bad")
        node: Any = world.nodes[name]
        if name in self.top:
            banks: dict[str, Any] = {bank: world.nodes[bank] for bank in ("x", "y")}
            blocking = [bank for bank, state in banks.items() if (state.held if name == "writer" else state.delayed)]
            if len(blocking) == 1:
                return Label("waits for Alice’s bank" if blocking == ["x"] else "waits for Bob’s bank", "wait")
        elif node.is_frozen:
            return Label("waits for auditor" if node.held else "frozen", "wait")
        elif node.delayed:
            return Label("waits for app", "wait")
        return super().status(name, world)

    def figure(self, name: str, world: World) -> str:
        return "" if _wait_cycle(world) else super().figure(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if awaited := _wait_cycle(world).get(name):
            return [Entry(self.name(awaited), "Waiting for", [*world.nodes].index(awaited), is_firm=False)]
        return super().entries(name, world)

    def message(self, message: Any) -> Label:
        return Label("Audit over", "good") if isinstance(message, _Release) else super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        node: Any = step.after.nodes[step.name]
        match step.subject:
            case Prepare() if node.held:
                return "It is frozen, so it won’t get ready until the audit is over."
            case Prepare() if read_finished(step.before):
                return "The audit is over, so it gets ready as usual."
            case ReadAt() if node.is_frozen:
                return f"It answers ${node.versions[max(node.versions)]}, and freezes until the audit is over."
            case _Release():
                return "It thaws, and finally gets ready for the payment." if old.held else "It thaws."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if cycle := _wait_cycle(world):
            frozen, ready = self.name(cycle["writer"]), self.name(cycle["reader"])
            note = (
                f"The app waits for {frozen}, which waits for the auditor, who waits for {ready}, "
                "which waits for the app."
            )
            return Stake(note, "bad", [("Payment", "stuck"), ("Audit", "stuck")])
        banks = world.of(_FreezingShard)
        if any(bank.held for bank in banks) and not read_finished(world):
            return stake._replace(note="The payment is waiting for the audit to finish.", tone="wait")
        if any(bank.delayed for bank in banks):
            return stake._replace(note="The audit is waiting for the payment to commit.", tone="wait")
        return stake

    def harm(self, world: World) -> str:
        return super().harm(world) if _no_deadlock(world) else "Deadlock"


# Postdate the payment -------------------------------------------------------------------------------------------------


class _Postdated(Audit):
    """Shows banks that advance their clocks when they answer, so that timestamps matter."""

    triumph = "The books balance"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return the old balance that a bank keeps after a postdated payment. A phone has room for only one box."""
        node = world.nodes[name]
        if isinstance(node, Shard) and max(node.versions) > _AUDIT_TIMESTAMP:
            return [Entry(f"${OPENING}", "before audit", [*world.nodes].index(name))]
        return super().entries(name, world)

    def message(self, message: Any) -> Label:
        label = super().message(message)
        if isinstance(message, PreparedAt | CommitAt) and message.timestamp > _AUDIT_TIMESTAMP:
            return label._replace(detail="after audit")
        return label

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if stake.tone != "good" or not any(bank.clock > _AUDIT_TIMESTAMP for bank in world.of(Shard)):
            return stake
        return stake._replace(note="Both answers leave the payment out, and add up to $200.")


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


def _bobs_bank_is_ready() -> dict[str, Any]:
    """Return the nodes with a rechecking reader, once Bob's bank has voted and is making the reader wait."""
    nodes = {**_NODES, "reader": _RecheckingReader(("x", "y"), _AUDIT_TIMESTAMP)}
    writer, reader = nodes["writer"], nodes["reader"]
    bank, (vote,) = nodes["y"].on_prepare("writer", writer.writes["y"])
    start = {
        "y": bank.on_read_at("reader", reader.timestamp),
        "writer": (writer.on_message("y", vote.message)[0], (Send("x", Prepare(writer.writes["x"])),)),
        "reader": (reader, (Send("x", ReadAt(reader.timestamp)),)),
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
            return [entries[0]._replace(text=f"${auditor.doubted[name]}")]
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


CHANGES: dict[str, tuple[Change, ...]] = {
    "an audit without locks": (
        Change(
            title="Freeze after answering",
            symbol="lock",
            rule="Once a bank has answered, it freezes: it won’t get ready for a payment until the audit is over.",
            why=(
                "Freezing is a lock. The frozen bank holds up the payment until the audit is over, and the ready bank "
                "holds up the audit until the payment commits: a deadlock."
            ),
            hint="A frozen bank makes the app wait, and a ready bank makes the auditor wait. Can you have one of each?",
            display=_Frozen(),
            arguments={
                "nodes": {**runs.shards(_FreezingShard), "reader": _ReleasingReader(("x", "y"), _AUDIT_TIMESTAMP)},
                "always": {"whole transfer": consistent_snapshot, "no deadlock": _no_deadlock},
            },
        ),
        Change(
            title="Postdate the payment",
            symbol="timer",
            rule=(
                "A bank that has already answered the auditor asks the app to stamp the payment “after audit”. Both "
                "banks then give the auditor their old balances."
            ),
            so_far="Bob’s bank is ready, but Alice’s bank hasn’t heard of the payment and has told the auditor $100.",
            why=(
                "The payment has one timestamp, so both banks put it on the same side of the audit. "
                "Each keeps its old balance for the auditor. This is a snapshot read."
            ),
            display=_Postdated(),
            arguments={"nodes": runs.shards()},
            rematch=(
                Move("deliver writer>y Prepare"),
                Move("deliver y>writer"),
                Move("deliver reader>x"),
                Move("deliver x>reader"),
                Move(
                    "deliver writer>x Prepare", "It has already answered $100, so it asks for an “after audit” stamp."
                ),
                Move("deliver x>writer", "The app stamps both “Commit” messages “after audit”."),
                Move("deliver writer>x Commit", "Alice is down to $90, so the auditor’s $100 is stale."),
                Move("deliver writer>y Commit", "Bob now has $110. Will the auditor count the $10 twice?"),
                Move(
                    "deliver reader>y", "The $10 is stamped “after audit”, so it answers with the $100 it had before."
                ),
                Move(
                    "deliver y>reader", "The payment went through mid-audit, and the auditor still counts exactly $200."
                ),
            ),
        ),
        Change(
            title="Double-check an answer",
            symbol="lens",
            rule="Once both answers are in, the auditor goes back to the bank whose answer came first, and asks again.",
            so_far="Bob’s bank is ready and is making the auditor wait, while Alice’s bank has heard nothing yet.",
            why=(
                "You delayed Alice’s stale $100, so the auditor trusted it, double-checked Bob’s $110 instead, and "
                "counted the $10 twice. The last answer to arrive needn’t be the newest."
            ),
            hint="The auditor trusts the answer that arrives last. Who decides which one that is?",
            display=_Rechecked(),
            arguments=_bobs_bank_is_ready(),
        ),
    )
}
