"""The audit's blueprint: which timestamp the move gets, and when a guard who is busy with it reports."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.audit import PLACES, Audit, clock, given_answers, has_committed, in_words, logbook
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
            return clock("12:00" if node.is_afternoon and node.clock == _NOON else _clock_time(node.clock))
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node, shade = world.nodes[name], [*world.nodes].index(name)
        if isinstance(node, Reader):
            return [entry._replace(text=f"{entry.text} at noon") for entry in super().entries(name, world)]
        if not isinstance(node, _NoonShard):
            return super().entries(name, world)
        moved_at = _clock_time(max(node.versions)) if has_committed(node) else ""
        return [logbook(moved_at, shade, has_crown=has_committed(node) == (name == "y"))]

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
        Move("timer y", "The guard is ready for the move, so by your rule the report waits for “All done”."),
        Move("deliver writer>x", "The Tower guard gets ready at 12:01, Tower time, after sending the noon report."),
        Move("deliver x>writer", choice),
        Move("deliver writer>x", "The Tower guard logs that the crown has left."),
        Move("deliver writer>y", commit),
        Move("deliver y>reader"),
    )


_COUNTS_IT = "The Palace guard logs “arrived 11:59”, and so reports that the crown was here at noon."
_TWO_TIMESTAMPS = _Attack(
    _old_trick("By your rule, the Tower will log 12:01, and the Palace will log 11:59.", _COUNTS_IT),
    why=(
        "The logbooks say that the crown reached the Palace at 11:59 and left the Tower at 12:01. At noon it was in "
        "both places, so the auditor counted it twice."
    ),
    last_word="The crown arrived before it left. I’m calling it Express Delivery.",
)
_BACKDATED = _Attack(
    _old_trick("By your rule, the Queen tells both guards to log the earlier time, 11:59.", _COUNTS_IT),
    why=(
        "The Tower had already reported the crown at noon. Dating the move 11:59 put the crown in the Palace at noon "
        "too, so the auditor counted it twice."
    ),
    last_word="Backdating the logbook during an audit? Bold.",
)
_TOO_SOON = _Attack(
    (
        Move("deliver writer>x", "In this attack, the Tower guard also gets ready before noon, at 11:59."),
        Move("deliver x>writer", "Both guards got ready at 11:59, so by your rule both will log 11:59."),
        Move("deliver writer>x", "The Tower logs “left 11:59”. The engineer delays the Palace’s “All done”."),
        Move("timer x"),
        Move("timer y", "The guard hasn’t received “All done”, but reports immediately: “Not here”."),
        Move("deliver y>reader"),
        Move("deliver x>reader"),
    ),
    why=(
        "The move was dated 11:59, so the Tower reported no crown at noon. The Palace reported before “All done” "
        "arrived, with nothing in its logbook yet, so the auditor found no crown at all."
    ),
    last_word="Even my first version got that bit right. I’m framing this.",
)
_FOILED = _Attack(
    _old_trick(
        "By your rule, the Queen picks the later time, 12:01. The Tower’s noon report stays true.",
        "The guard signs the crown in at 12:01. At noon the Palace had no crown, so the report says “Not here”.",
    ),
    why=(
        "If a guard reports before getting ready, the move is dated after noon, so the report stays true. A guard who "
        "gets ready first waits to learn the move’s time. Both reports describe one moment: that’s a snapshot read."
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
        so_far="The Palace guard got ready at 11:59, Palace time. The Tower hasn’t heard of the move yet.",
        script=(*_PALACE_IS_READY, *attack.moves),
        why=attack.why,
        last_word=attack.last_word,
    )


BLUEPRINTS = {
    "an audit without locks": Blueprint(
        goal="The crown must move, and the auditor must count it exactly once.",
        premise=(
            "The Queen is back, and her “All done” says what time to log. Guards still report who had the crown at "
            "noon, and their clocks may still disagree."
        ),
        decisions=(
            Decision(
                "timestamp",
                "What time should they log for the move?",
                (
                    Option("own", "Each guard logs their own time", "Palace 11:59, Tower 12:01.", "person"),
                    Option("earlier", "Both log the earlier time", "Palace 11:59, Tower 11:59.", "undo"),
                    Option("later", "Both log the later time", "Palace 12:01, Tower 12:01.", "timer"),
                ),
                (
                    Panel("@y thumbs-up", "Palace clock, 11:59. Its guard says “Ready”."),
                    Panel("@x auditor/happy", "Tower clock, noon. Its guard reports “It’s here”."),
                    Panel("@x queen/suspicious", "Tower clock, 12:01. Its guard says “Ready”."),
                ),
            ),
            Decision(
                "midway",
                "When should the Palace guard report?",
                (
                    Option(
                        "answer", "Always report at noon sharp", "The guard reads out the logbook as it is.", "bolt"
                    ),
                    Option(
                        "wait", "Once ready, wait for “All done”", "The auditor gets the noon report late.", "pause"
                    ),
                ),
                (
                    Panel("queen/happy crown", "Another day, each is ready at 11:59 by their own clock."),
                    Panel("envelope snail", "The Tower gets “All done”. The Palace’s copy is slow."),
                    Panel("auditor/suspicious twelve-oclock", "Palace clock, noon. The auditor wants a report."),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_done,
    )
}
