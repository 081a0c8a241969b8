"""The audit's blueprint: which timestamp the move gets, and when a guard who is busy with it reports."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.audit import (
    PLACES,
    Audit,
    clock_and_logbook,
    given_answers,
    has_committed,
    in_words,
)
from distlib.node import Map, Send, SetTimer, Step, World
from distlib.transactions.isolation import runs
from distlib.transactions.isolation.protocol import Ok
from distlib.transactions.isolation.sharded import CommitAt, PreparedAt, Reader, Shard, Writer, read_finished

_NODES: dict[str, Any] = runs.shards()
_NOON = _NODES["reader"].timestamp
_A_MINUTE = (60.0, 60.0)  # seconds


@dataclass(frozen=True)
class _NoonShard(Shard):
    """A shard that reports its value as of noon, unasked, when its own clock strikes noon."""

    is_afternoon: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        return self, (SetTimer("noon", _A_MINUTE),)

    def on_timer(self, noon: Hashable) -> Step[Self]:
        return replace(self, is_afternoon=True).on_read_at("reader", _NOON)


class _WaitingReader(Reader):
    """A reader that waits for the shards to report."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()


class _PunctualShard(_NoonShard):
    """A shard that reports at noon even while a write is prepared."""

    def on_read_at(self, reader: str, timestamp: int) -> Step[Self]:
        node, _ = super().on_read_at(reader, timestamp)
        return replace(node, delayed=Map()), (node.answer(reader, timestamp),)


class _SplittingWriter(Writer):
    """A coordinator that lets each shard commit at the timestamp that the shard proposed."""

    def on_prepared_at(self, shard: str, timestamp: int) -> Step[Self]:
        node, commits = super().on_prepared_at(shard, timestamp)
        return node, tuple(Send(voter, CommitAt(own)) for voter, own in node.votes.items() if commits)


class _BackdatingWriter(Writer):
    """A coordinator that commits at the earliest timestamp that any shard proposed."""

    def on_prepared_at(self, shard: str, timestamp: int) -> Step[Self]:
        node, commits = super().on_prepared_at(shard, timestamp)
        return node, tuple(Send(voter, CommitAt(min(node.votes.values()))) for voter in node.votes if commits)


def _noon_audit(writer: type[Writer], guard: type[_NoonShard]) -> dict[str, Any]:
    """Return the nodes of an audit in which each guard reports at noon."""
    return {
        "writer": writer(_NODES["writer"].writes),
        "x": guard(),
        "y": guard(),
        "reader": _WaitingReader(("x", "y"), _NOON),
    }


def _clock_time(timestamp: int) -> str:
    """Return the time of day that a timestamp stands for."""
    return "12:01" if timestamp > _NOON else "11:59"


class _NoonReports(Audit):
    """Shows each guard's clock and logbook, and the timestamps that are proposed and chosen for the move."""

    triumph = "Exactly one crown"

    def timer(self, name: str, timer: Hashable) -> str:
        return "Noon at the Tower" if name == "x" else "Noon at the Palace"

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, Shard) and node.prepared:
            return Label(f"ready at {_clock_time(max(node.prepared))}", "wait")
        if isinstance(node, _NoonShard):
            if self.holder(world) == name and not self.harm(world):
                return Label("has the crown now", "good")
            return Label("past noon" if node.is_afternoon else "before noon")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node, shade = world.nodes[name], [*world.nodes].index(name)
        if isinstance(node, Reader):
            return [entry._replace(text=f"{entry.text} at noon") for entry in super().entries(name, world)]
        if not isinstance(node, _NoonShard):
            return super().entries(name, world)
        line = "crown here" if name == "x" else "no crown"
        if has_committed(node):
            line = f"{'left' if name == 'x' else 'arrived'} {_clock_time(max(node.versions))}"
        time = "12:00" if node.is_afternoon and node.clock == _NOON else _clock_time(node.clock)
        return clock_and_logbook(time, line, shade, has_crown=self.holder(world) == name)

    def message_from(self, source: str, message: Any) -> Label:
        label = super().message_from(source, message)
        return label._replace(detail="at noon") if isinstance(message, Ok) else label

    def explain(self, step: Happening) -> str:
        if step.subject == "noon":
            report = in_words(given_answers(step.after).get(step.name, 0))
            return f"The {PLACES[step.name]} guard checks the logbook, and reports {report}."
        return super().explain(step)

    def message(self, message: Any) -> Label:
        label = super().message(message)
        is_stamped = isinstance(message, PreparedAt | CommitAt)
        return label._replace(detail=f"at {_clock_time(message.timestamp)}") if is_stamped else label

    def stake(self, world: World) -> Stake:
        stake, answers = super().stake(world), given_answers(world)
        if len(answers) < len(world.of(Shard)):
            return stake._replace(note="The auditor needs both noon reports.", tone="wait")
        if answers == {"x": 1, "y": 0}:
            return stake._replace(note="At noon, the crown was still in the Tower.", tone="good")
        return stake._replace(note="Only one report includes the move.", tone="bad" if self.harm(world) else "wait")


def _is_done(world: World) -> bool:
    """The audit has finished, and both guards have committed the move."""
    return read_finished(world) and all(map(has_committed, world.of(Shard)))


class _Attack(NamedTuple):
    """The engineer's moves once the Palace guard is ready, and what the board says about their result."""

    moves: Sequence[Move]
    why: str
    last_word: str


_PALACE_IS_READY = (Move("deliver writer>y"), Move("deliver y>writer"))


def _old_trick(choice: str, commit: str) -> tuple[Move, ...]:
    """Return the attack in which the Tower guard hears of the move after noon, with captions for its key steps."""
    return (
        Move(
            "timer x", "The Tower’s clock is first to reach noon. Its guard knows of no move, and reports “It’s here”."
        ),
        Move("deliver x>reader"),
        Move("timer y", "The guard is ready for the move, so by your rule the report waits for “Move it”."),
        Move(
            "deliver writer>x", "Only now, at 12:01, does the Tower guard get ready. The noon report was sent earlier."
        ),
        Move("deliver x>writer", choice),
        Move("deliver writer>x", "The crown leaves the Tower."),
        Move("deliver writer>y", commit),
        Move("deliver y>reader"),
    )


_COUNTS_IT = "The crown arrives. The logbook says 11:59, so the guard reports that it was here at noon."
_TWO_TIMESTAMPS = _Attack(
    _old_trick("By your rule, the Tower will log 12:01, and the Palace will log 11:59.", _COUNTS_IT),
    why=(
        "That’s round 3 again. The logbooks say that the crown reached the Palace at 11:59 and left the Tower at "
        "12:01, so at noon it was in both."
    ),
    last_word="The crown arrived before it left. I’m calling it Express Delivery.",
)
_BACKDATED = _Attack(
    _old_trick("By your rule, the Queen tells both guards to log the earlier time, 11:59.", _COUNTS_IT),
    why=(
        "The Tower guard had already reported the crown at noon. The Queen then dated the move 11:59, which made that "
        "report false. Which timestamp would have kept it true?"
    ),
    last_word="Backdating the logbook during an audit? Bold.",
)
_TOO_SOON = _Attack(
    (
        Move("deliver writer>x", "In this attack, the Tower guard also gets ready before noon, at 11:59."),
        Move("deliver x>writer", "Both guards got ready at 11:59, so by your rule both will log 11:59."),
        Move("deliver writer>x", "The crown leaves the Tower. The engineer delays the Palace’s “Move it”."),
        Move("timer x"),
        Move("timer y", "The guard hasn’t received “Move it”, but reports immediately: “Not here”."),
        Move("deliver y>reader"),
        Move("deliver x>reader"),
    ),
    why=(
        "Both guards got ready at 11:59, so all three timestamp rules date the move before noon. The Tower’s report "
        "included the move. But the Palace guard reported at noon sharp, before “Move it” arrived, and missed the "
        "crown."
    ),
    last_word="Even my first version got that bit right. I’m framing this.",
)
_FOILED = _Attack(
    _old_trick(
        "By your rule, the Queen picks the later time, 12:01. The Tower’s noon report stays true.",
        "The guard signs the crown in at 12:01. At noon the Palace had no crown, so the report says “Not here”.",
    ),
    why=(
        "One move, one timestamp: take the later one. Once ready, guards wait for “Move it”. A move must never change "
        "an answer already given. Asking everyone about one moment is called a snapshot read."
    ),
    last_word="One crown, no arrests, and nobody had to fib. I’m almost disappointed.",
)

_WRITERS = {"own": _SplittingWriter, "earlier": _BackdatingWriter, "later": Writer}


def _draft(timestamp: str, midway: str) -> Draft:
    waits = midway == "wait"
    attack = {"own": _TWO_TIMESTAMPS, "earlier": _BACKDATED, "later": _FOILED}[timestamp] if waits else _TOO_SOON
    return Draft(
        display=_NoonReports(),
        arguments={"nodes": _noon_audit(_WRITERS[timestamp], _NoonShard if waits else _PunctualShard)},
        so_far="The Palace guard got ready at 11:59. The Tower guard hasn’t heard of the move yet.",
        script=(*_PALACE_IS_READY, *attack.moves),
        why=attack.why,
        last_word=attack.last_word,
    )


BLUEPRINTS = {
    "an audit without locks": Blueprint(
        goal="The crown must move, and the auditor must count it exactly once.",
        premise=(
            "The Queen is back in charge, with round 1’s “Get ready” and “Move it”. As in round 3, the guards log "
            "the move, and report who had the crown at noon."
        ),
        decisions=(
            Decision(
                "timestamp",
                "A guard might get ready after reporting at noon. What time should the guards log for the move?",
                (
                    Option("own", "Each guard logs their own time", "When that guard got ready.", "person"),
                    Option("earlier", "Both log the earlier time", "When the first guard got ready.", "undo"),
                    Option("later", "Both log the later time", "When the second guard got ready.", "timer"),
                ),
            ),
            Decision(
                "midway",
                "At noon, a guard is ready but hasn’t received “Move it”. When should that guard report?",
                (
                    Option("answer", "Always report at noon sharp", "The logbook shows no move yet.", "bolt"),
                    Option("wait", "Once ready, wait for “Move it”", "That message says what time to log.", "pause"),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_done,
    )
}
