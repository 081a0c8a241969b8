"""Two hotfixes for read skew in the audit of the crown's move."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.audit import Audit, counted, given_answers, has_committed, in_words
from distlib.node import Map, Message, Send, SetTimer, Step, World
from distlib.transactions.isolation import runs
from distlib.transactions.isolation.mistakes import ForgetfulShard
from distlib.transactions.isolation.protocol import Ok
from distlib.transactions.isolation.sharded import (
    CommitAt,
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
    """The move and the audit are never deadlocked."""
    guards = world.of(_LockingShard)
    return not (any(guard.held for guard in guards) and any(guard.delayed for guard in guards))


class _Locked(Audit):
    """Shows which side holds each building's lock, and which is waiting for it."""

    goal = "Get both the audit and the move stuck forever."

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        guards = world.of(_LockingShard)
        tone = "bad" if self.harm(world) else "wait"
        if name == "writer" and any(guard.held for guard in guards):
            return Label("waiting for audit", tone)
        if name == "reader" and any(guard.delayed for guard in guards):
            return Label("waiting for move", tone)
        if isinstance(node, _LockingShard) and (node.held or node.delayed):
            return Label("move must wait" if node.held else "audit must wait", tone)
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node = world.nodes[name]
        if not isinstance(node, _LockingShard):
            return super().entries(name, world)
        has_left = any(map(has_committed, world.of(Shard)))
        has_crown = has_committed(node) if name == "y" else not has_left
        crown = Entry("Crown", shade=[*world.nodes].index(name), symbol="crown")
        contents = crown if has_crown else Entry("No crown", is_firm=False, symbol="cross")
        if node.is_read_locked:
            return [contents, Entry("Audit’s lock", shade=[*world.nodes].index("reader"), symbol="lock")]
        if node.prepared:
            return [contents, Entry("Move’s lock", shade=[*world.nodes].index("writer"), symbol="lock")]
        return [contents]

    def message(self, message: Any) -> Label:
        return Label("Audit over", "good") if isinstance(message, _Release) else super().message(message)

    def explain(self, step: Happening) -> str:
        old, node = step.before.nodes[step.name], step.after.nodes[step.name]
        if not isinstance(old, _LockingShard) or not isinstance(node, _LockingShard):
            return super().explain(step)
        if isinstance(step.subject, _Release):
            return "The guard unlocks the door, and gets on with the move." if old.held else "The door is unlocked."
        if node.held:
            return "The audit holds the lock, so the move must wait until the audit is over."
        if node.is_read_locked:
            return "The guard answers, and locks the door until the audit is over."
        if read_finished(step.before):
            return "The audit is over, so the move goes ahead."
        if node.delayed:
            return "The move holds the lock, so the audit must wait until “Move it” arrives."
        if node.prepared:
            return "The guard locks the door until “Move it” arrives."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        guards = world.of(_LockingShard)
        if self.harm(world):
            return stake._replace(note="The audit and the move are waiting for each other.", tone="bad")
        if len(given_answers(world)) == len(guards):
            return stake._replace(note="Both guards have answered, so the audit can finish.", tone="good")
        if all(guard.prepared or has_committed(guard) for guard in guards):
            return stake._replace(note="Both guards are ready, so the move can finish.", tone="good")
        if any(guard.held for guard in guards):
            return stake._replace(note="The move is waiting for the audit.", tone="wait")
        if any(guard.delayed for guard in guards):
            return stake._replace(note="The audit is waiting for the move.", tone="wait")
        return stake._replace(note="Nothing is stuck yet.", tone="good")

    def harm(self, world: World) -> str:
        return super().harm(world) if _no_deadlock(world) else "A right royal deadlock"


# Timestamps -----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class NoonShard(Shard):
    """A shard that reports its value as of noon, unasked, when its own clock strikes noon."""

    is_afternoon: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        return self, (SetTimer("noon", _UNTIL_NOON),)

    def on_timer(self, noon: Hashable) -> Step[Self]:
        return replace(self, is_afternoon=True).on_read_at("reader", _NOON)


class _WaitingReader(Reader):
    """A reader that waits for the shards to report."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()


class _StampingShard(NoonShard):
    """A shard that commits at the time on its own clock, instead of at the coordinator's timestamp."""

    def on_commit_at(self, coordinator: str, timestamp: int) -> Step[Self]:
        return super().on_commit_at(coordinator, self.clock + 1)


def noon_audit(writer: type[Writer], guard: type[NoonShard] = NoonShard) -> dict[str, Any]:
    """Return the nodes of an audit in which each guard reports at noon."""
    return {
        "writer": writer(_NODES["writer"].writes),
        "x": guard(),
        "y": guard(),
        "reader": _WaitingReader(("x", "y"), _NOON),
    }


def _with_decision_in_flight() -> dict[str, Any]:
    """Return a game in which both guards have prepared before noon, and the decision is in flight to each."""
    nodes = noon_audit(Writer, _StampingShard)
    writes = nodes["writer"].writes
    guards = {name: nodes[name].on_prepare("writer", value)[0] for name, value in writes.items()}
    start = {name: guard.on_start(None) for name, guard in guards.items()}
    awaiting_last_vote = Writer(writes, Map({"x": guards["x"].clock}))
    start["writer"] = awaiting_last_vote.on_prepared_at("y", guards["y"].clock)
    return {"nodes": nodes, "start": start}


def clock_time(timestamp: int) -> str:
    """Return the time of day that a timestamp stands for."""
    return "12:01" if timestamp > _NOON else "11:59"


def _move_time(guard: Any) -> str:
    """Return the time at which a guard has logged the move, or an empty string if the guard has yet to do so."""
    return clock_time(max(guard.versions)) if has_committed(guard) else ""


def _reports_add_up(world: World) -> bool:
    """Once both guards have reported, exactly one of them has reported the crown."""
    answers = given_answers(world)
    return len(answers) < len(world.of(Shard)) or sum(answers.values()) == 1


class Timestamped(Audit):
    """Shows each guard's clock, and the timestamp that the guard gives the move."""

    goal = "Make the noon reports give the wrong total."
    timers: ClassVar = {"noon": "Strike noon"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, NoonShard) or not (time := _move_time(node)):
            return super().status(name, world)
        return Label(f"crown {'out' if name == 'x' else 'in'} {time}", "bad" if self.harm(world) else "good")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node = world.nodes[name]
        if not isinstance(node, NoonShard):
            return super().entries(name, world)
        text = "Clock: 12:01" if node.is_afternoon else "Clock: 11:59"
        return [Entry(text, shade=[*world.nodes].index(name), is_firm=node.is_afternoon, symbol="timer")]

    def message_from(self, source: str, message: Any) -> Label:
        label = super().message_from(source, message)
        return label._replace(detail="at noon") if isinstance(message, Ok) else label

    def explain(self, step: Happening) -> str:
        old, node = step.before.nodes[step.name], step.after.nodes[step.name]
        if not isinstance(old, NoonShard) or not isinstance(node, NoonShard):
            return super().explain(step)
        time, said = _move_time(node), in_words(given_answers(step.after).get(step.name, 0))
        if node.delayed:
            return "The guard is busy with the move, so the noon report must wait for “Move it”."
        if not time:
            return ""  # only a design gets here, and its script has the caption
        if not isinstance(step.subject, CommitAt):
            return f"The logbook says that the crown moved at {time}, so the guard reports {said}."
        logged = f"The guard signs the crown {'out' if step.name == 'x' else 'in'} at {time}"
        if old.delayed:
            return f"{logged}, and can now say where it was at noon: {said}."
        return f"{logged}. That’s called the move’s timestamp."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        left, arrived = (_move_time(world.nodes[guard]) for guard in "xy")
        if self.harm(world):
            return stake._replace(note=f"The crown left at {left}, and arrived at {arrived}.")
        if left and left == arrived:
            return stake._replace(note=f"Both guards say {left}, so the audit will add up.", tone="good")
        if not _reports_add_up(world):
            return stake._replace(note=f"Both noon reports say {in_words(given_answers(world)['x'])}…", tone="wait")
        if left and arrived:
            return stake._replace(note="The logbooks disagree, but one guard is waiting for noon.", tone="wait")
        if left or arrived:
            return stake._replace(note=f"One logbook says {left or arrived}. What will the other say?", tone="wait")
        return stake._replace(note="Neither guard has logged the move yet.", tone="good")

    def harm(self, world: World) -> str:
        if consistent_snapshot(world):
            return ""
        return "It arrived before it left" if counted(world) else "The crown is out to lunch"


CHANGES: dict[str, tuple[Change, ...]] = {
    "an audit without locks": (
        Change(
            title="Lock the doors",
            boast="Fine, I’ll use locks. You will never see a wrong total again.",
            last_word="I promised you no wrong totals. Do you see a total?",
            star=0,
            rule="Whichever reaches a building first, the audit or the move, locks it and makes the other wait.",
            why=(
                "The audit locked one building and the move locked the other, so each is waiting for the other to "
                "finish: a deadlock. Databases that use locks escape by aborting one of the transactions."
            ),
            hint="At each guard, the first request blocks the other. Must both guards get the same one first?",
            display=_Locked(),
            arguments={
                "nodes": {**runs.shards(_LockingShard), "reader": _ReleasingReader(("x", "y"), _NOON)},
                "always": {"whole transfer": consistent_snapshot, "no deadlock": _no_deadlock},
            },
        ),
        Change(
            title="Count the crowns at noon",
            boast="No more locks. Both guards report what they had at noon. Noon is noon!",
            last_word="One move, two timestamps. Please let me be the one to tell Her Majesty.",
            star=2,
            rule="Each guard logs the time when “Move it” arrives, and tells the auditor where the crown was at noon.",
            so_far="The Queen has said “Move it”. Each guard waits for both her order and noon, and then reports.",
            why=(
                "One guard logged the move before noon and the other after it, so only one report included it. If each "
                "guard timestamps the move separately, one slow message or slow clock can make them disagree."
            ),
            hint="What if one guard gets “Move it” before noon, and the other gets it after noon?",
            display=Timestamped(),
            arguments={
                **_with_decision_in_flight(),
                "always": {"whole transfer": consistent_snapshot, "reports add up": _reports_add_up},
            },
        ),
    )
}
