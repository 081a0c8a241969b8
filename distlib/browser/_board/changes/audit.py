"""Two hotfixes for the audit that can see half a payment."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.audit import Audit, given_answers
from distlib.node import Message, Send, SetTimer, Step, World
from distlib.transactions.isolation import runs
from distlib.transactions.isolation.mistakes import ForgetfulShard
from distlib.transactions.isolation.protocol import OPENING, Ok
from distlib.transactions.isolation.sharded import (
    CommitAt,
    Prepare,
    PreparedAt,
    Reader,
    Shard,
    Writer,
    consistent_snapshot,
    read_finished,
)

_NODES: dict[str, Any] = runs.shards()
_NOON = _NODES["reader"].timestamp
_UNTIL_NOON = (60.0, 60.0)  # seconds


# Locks ----------------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Release(Message):
    """The reader's notice that it has finished."""


@dataclass(frozen=True)
class _LockingShard(ForgetfulShard):
    """A shard that takes a read lock when it answers, and blocks the writer until the reader has finished."""

    is_read_locked: bool = False
    held: tuple[str, Message] | None = None  # the writer's message that waits for the lock, with its sender

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Release):
            node = replace(self, is_read_locked=False, held=None)
            return node.on_message(*self.held) if self.held else (node, ())
        if self.is_read_locked:
            return replace(self, held=(source, message)), ()
        node, effects = super().on_message(source, message)
        has_answered = any(isinstance(effect, Send) and isinstance(effect.message, Ok) for effect in effects)
        return replace(node, is_read_locked=has_answered), effects


class _ReleasingReader(Reader):
    """A reader that releases its locks once it has every value."""

    def on_ok(self, shard: str, value: int) -> Step[Self]:
        node, _ = super().on_ok(shard, value)
        is_finished = len(node.values) == len(self.shards)
        return node, tuple(Send(each, _Release()) for each in self.shards if is_finished)


def _no_deadlock(world: World) -> bool:
    """The payment and the audit never wait for each other."""
    banks = world.of(_LockingShard)
    return not (any(bank.held for bank in banks) and any(bank.delayed for bank in banks))


class _Locked(Audit):
    """Shows which side holds each bank's lock, and which is waiting for it."""

    goal = "Get both the audit and the payment stuck forever."

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        banks = world.of(_LockingShard)
        tone = "bad" if self.harm(world) else "wait"
        if name == "writer" and any(bank.held for bank in banks):
            return Label("waiting for audit", tone)
        if name == "reader" and any(bank.delayed for bank in banks):
            return Label("waiting for payment", tone)
        if isinstance(node, _LockingShard) and (node.held or node.delayed):
            return Label("payment must wait" if node.held else "audit must wait", tone)
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if not isinstance(node, _LockingShard):
            return None
        if node.is_read_locked:
            return [Entry("Locked by audit", shade=[*world.nodes].index("reader"), symbol="lock")]
        if node.prepared:
            return [Entry("Locked by payment", shade=[*world.nodes].index("writer"), symbol="lock")]
        return [Entry("Unlocked", is_firm=False, symbol="lock")]

    def message(self, message: Any) -> Label:
        return Label("Audit over", "good") if isinstance(message, _Release) else super().message(message)

    def explain(self, step: Happening) -> str:
        old, node = step.before.nodes[step.name], step.after.nodes[step.name]
        if not isinstance(old, _LockingShard) or not isinstance(node, _LockingShard):
            return super().explain(step)
        if isinstance(step.subject, _Release):
            return "It unlocks, and gets on with the payment." if old.held else "It unlocks the account."
        if node.held:
            return "The audit holds the lock, so the payment must wait until the audit is over."
        if node.is_read_locked:
            return f"It answers ${given_answers(step.after)[step.name]}, and locks the account until the audit is over."
        if read_finished(step.before):
            return "The audit is over, so the payment goes ahead."
        if node.delayed:
            return "The payment holds the lock, so the audit must wait until “Commit” arrives."
        if node.prepared:
            return "It locks the account for the payment, until “Commit” arrives."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        banks = world.of(_LockingShard)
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


# Timestamps -----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class NoonShard(Shard):
    """A shard that reports its balance as of noon, unasked, when its own clock strikes noon."""

    is_afternoon: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        return self, (SetTimer("noon", _UNTIL_NOON),)

    def on_timer(self, noon: Hashable) -> Step[Self]:
        return replace(self, is_afternoon=True).on_read_at("reader", _NOON)


class _WaitingReader(Reader):
    """A reader that waits for the shards to report."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()


class SplittingWriter(Writer):
    """A coordinator that lets each shard commit at the timestamp that the shard proposed."""

    def on_prepared_at(self, shard: str, timestamp: int) -> Step[Self]:
        node, commits = super().on_prepared_at(shard, timestamp)
        return node, tuple(Send(voter, CommitAt(own)) for voter, own in node.votes.items() if commits)


def noon_audit(writer: type[Writer], bank: type[NoonShard] = NoonShard) -> dict[str, Any]:
    """Return the nodes of an audit in which each bank reports at noon."""
    return {
        "writer": writer(_NODES["writer"].writes),
        "x": bank(),
        "y": bank(),
        "reader": _WaitingReader(("x", "y"), _NOON),
    }


def _clock_time(timestamp: int) -> str:
    return "12:01" if timestamp > _NOON else "11:59"


def _payment_time(bank: Any) -> str:
    """Return the time that a bank has given the payment, or an empty string if it hasn't heard of the payment."""
    timestamp = max([*bank.prepared, *bank.versions])
    return _clock_time(timestamp) if timestamp else ""


def _has_one_timestamp(world: World) -> bool:
    """The banks never commit the payment on different sides of noon."""
    return len({_payment_time(bank) for bank in world.of(Shard) if len(bank.versions) > 1}) < 2


class Timestamped(Audit):
    """Shows each bank's clock, and the timestamp that the bank gives the payment."""

    goal = "Make the payment happen both before and after noon."
    timers: ClassVar = {"noon": "Strike noon"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, NoonShard) or not (time := _payment_time(node)):
            return super().status(name, world)
        if node.prepared:
            return Label(f"ready at {time}", "wait")
        return Label(f"{'paid' if name == 'x' else 'got'} $10 at {time}", "bad" if self.harm(world) else "good")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if not isinstance(node, NoonShard):
            return None
        text = "Clock: 12:01" if node.is_afternoon else "Clock: 11:59"
        return [Entry(text, shade=[*world.nodes].index(name), is_firm=node.is_afternoon, symbol="timer")]

    def message(self, message: Any) -> Label:
        label = super().message(message)
        if isinstance(message, PreparedAt | CommitAt):
            return label._replace(detail=f"at {_clock_time(message.timestamp)}")
        return label._replace(detail="at noon") if isinstance(message, Ok) else label

    def explain(self, step: Happening) -> str:
        old, node = step.before.nodes[step.name], step.after.nodes[step.name]
        if not isinstance(old, NoonShard) or not isinstance(node, NoonShard):
            return super().explain(step)
        time, answer = _payment_time(node), given_answers(step.after).get(step.name)
        match step.subject:
            case Prepare():
                return f"It looks at its clock, and gives the payment a timestamp: {time}."
            case CommitAt() if old.delayed:
                return f"It records the payment at {time}, and can now report its noon balance: ${answer}."
            case CommitAt():
                return f"It moves the money, and records the payment at its timestamp: {time}."
        if node.delayed:
            return "It is mid-payment, so its noon report must wait for “Commit”."
        return f"It reports its noon balance, ${answer}. The other bank goes by its own clock."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        left, arrived = (_payment_time(world.nodes[bank]) for bank in "xy")
        if self.harm(world):
            return stake._replace(note=f"Alice paid at {left}, and Bob was paid at {arrived}.")
        if left and left == arrived:
            return stake._replace(note=f"Both banks say {left}, so the audit will add up.", tone="good")
        if left and arrived:
            return stake._replace(note=f"Alice’s bank says {left}, but Bob’s says {arrived}.", tone="wait")
        if left or arrived:
            return stake._replace(note=f"One bank has timestamped the payment {left or arrived}.", tone="wait")
        return stake._replace(note="The payment has no timestamp yet.", tone="good")

    def harm(self, world: World) -> str:
        if consistent_snapshot(world):
            return ""
        (auditor,) = world.of(Reader)
        return "It arrived before it left" if auditor.values["x"] == OPENING else "The $10 is out to lunch"


CHANGES: dict[str, tuple[Change, ...]] = {
    "an audit without locks": (
        Change(
            title="Lock the accounts",
            boast="Fine, I’ll use locks. You will never see a wrong total again.",
            last_word="I promised you no wrong totals. Do you see a total?",
            star=0,
            rule="The audit or the payment, whichever reaches a bank first, locks that bank until it has finished.",
            why=(
                "The audit locked one bank and the payment locked the other, so each is waiting for the other to "
                "finish: a deadlock. Databases that use locks escape by aborting one of the transactions."
            ),
            hint="At each bank, the first request to arrive makes the other wait. Must the same one be first at both?",
            display=_Locked(),
            arguments={
                "nodes": {**runs.shards(_LockingShard), "reader": _ReleasingReader(("x", "y"), _NOON)},
                "always": {"whole transfer": consistent_snapshot, "no deadlock": _no_deadlock},
            },
        ),
        Change(
            title="Count the money at noon",
            boast="No more locks. Both banks report their noon balance. Noon is noon!",
            last_word="One payment, two timestamps. Let me be the one to tell Legal.",
            star=2,
            rule="On “Get ready”, each bank notes the time on its own clock. That’s its timestamp for the payment.",
            so_far="Each bank will report its balance when its clock strikes noon. You control the clocks.",
            why=(
                "One payment got two timestamps, so at noon one bank counted it and the other didn’t. No two clocks "
                "agree exactly (that’s clock skew), and no two messages take exactly the same time."
            ),
            hint="A bank reads its clock when “Get ready” arrives. Must both clocks show the same time?",
            display=Timestamped(),
            arguments={
                "nodes": noon_audit(SplittingWriter),
                "always": {"whole transfer": consistent_snapshot, "one timestamp": _has_one_timestamp},
            },
        ),
    )
}
