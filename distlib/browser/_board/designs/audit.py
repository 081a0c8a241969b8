"""The audit's blueprint: which timestamp a payment gets, and when a bank that is mid-payment reports its balance."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple, Self

from distlib.browser._board.changes.audit import NoonShard, SplittingWriter, Timestamped, noon_audit
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Stake
from distlib.browser._board.displays.audit import Audit, given_answers
from distlib.node import Map, Send, Step, World
from distlib.transactions.isolation.protocol import OPENING
from distlib.transactions.isolation.sharded import CommitAt, Shard, Writer, read_finished


class _PunctualShard(NoonShard):
    """A shard that reports at noon even while a write is prepared."""

    def on_read_at(self, reader: str, timestamp: int) -> Step[Self]:
        node, _ = super().on_read_at(reader, timestamp)
        return replace(node, delayed=Map()), (node.answer(reader, timestamp),)


class _BackdatingWriter(Writer):
    """A coordinator that commits at the earliest timestamp that any shard proposed."""

    def on_prepared_at(self, shard: str, timestamp: int) -> Step[Self]:
        node, commits = super().on_prepared_at(shard, timestamp)
        return node, tuple(Send(voter, CommitAt(min(node.votes.values()))) for voter in node.votes if commits)


class _NoonReports(Timestamped):
    """Judges a design by the banks' reports, which can clash even if their timestamps agree."""

    triumph = "The books balance"

    def stake(self, world: World) -> Stake:
        stake, answers = super().stake(world), given_answers(world)
        if len(answers) < len(world.of(Shard)):
            return stake._replace(note="The auditor needs both noon balances.", tone="wait")
        if {*answers.values()} == {OPENING}:
            return stake._replace(note="Both reports leave the payment out.", tone="good")
        return stake._replace(note="Only one report includes the payment.", tone="bad" if self.harm(world) else "wait")

    def harm(self, world: World) -> str:
        return Audit.harm(self, world)


def _is_done(world: World) -> bool:
    """The audit has finished, and both banks have committed the payment."""
    return read_finished(world) and all(len(bank.versions) > 1 for bank in world.of(Shard))


class _Attack(NamedTuple):
    """The engineer's moves once Bob's bank is ready, and what the board says about their result."""

    moves: Sequence[Move]
    why: str
    last_word: str


_BOB_IS_READY = (Move("deliver writer>y"), Move("deliver y>writer"))


def _old_trick(choice: str, commit: str) -> tuple[Move, ...]:
    """Return the attack in which Alice's bank hears of the payment after noon, with captions for its key steps."""
    return (
        Move("timer x", "Your old trick! Noon strikes at Alice’s bank, which reports $100."),
        Move("deliver x>reader"),
        Move("deliver writer>x"),
        Move("deliver x>writer", choice),
        Move("deliver writer>x", "Alice is down to $90, but the auditor has her at $100."),
        Move("timer y"),
        Move("deliver writer>y", commit),
        Move("deliver y>reader"),
    )


_COUNTS_IT = "The payment is timestamped 11:59, so Bob’s noon balance includes it: $110."
_TWO_TIMESTAMPS = _Attack(
    _old_trick("Alice’s bank will use 12:01, and Bob’s will use 11:59.", _COUNTS_IT),
    why="That’s round 3 again. The $10 reached Bob at 11:59 and left Alice at 12:01, so at noon they both had it.",
    last_word="The money arrived before it left. I’m calling it Express Delivery.",
)
_BACKDATED = _Attack(
    _old_trick("It tells both banks to use the earlier timestamp, 11:59.", _COUNTS_IT),
    why=(
        "Alice’s bank had already reported its noon balance when the payment was backdated to 11:59. That changed "
        "the past, and the auditor writes in ink."
    ),
    last_word="Backdating a payment during an audit? Bold.",
)
_TOO_SOON = _Attack(
    (
        Move("deliver writer>x", "Its clock says 11:59 too."),
        Move("deliver x>writer", "Both banks say 11:59, so the payment belongs in the noon balances."),
        Move("deliver writer>x", "Alice is down to $90. The engineer delays Bob’s “Commit”."),
        Move("timer y", "It is mid-payment, but it reports immediately: $100."),
        Move("timer x"),
        Move("deliver y>reader"),
        Move("deliver x>reader"),
    ),
    why=(
        "The payment was timestamped 11:59, so it belonged in both reports. But Bob’s bank reported before “Commit” "
        "arrived, and left the $10 out."
    ),
    last_word="Even my first version got that bit right. I’m framing this.",
)
_FOILED = _Attack(
    _old_trick(
        "It tells both banks to use the later timestamp, 12:01.",
        "Bob has $110, but the payment is timestamped 12:01, so his noon balance is still $100.",
    ),
    why=(
        "That’s a snapshot read: both reports describe the same moment. A payment gets one timestamp, later than any "
        "report that left it out. Payments never wait for the audit, so there’s no deadlock."
    ),
    last_word="We passed an audit by changing the time on a payment. And it’s legal!",
)

_WRITERS = {"own": SplittingWriter, "earlier": _BackdatingWriter, "later": Writer}


def _draft(timestamp: str, midway: str) -> Draft:
    waits = midway == "wait"
    attack = {"own": _TWO_TIMESTAMPS, "earlier": _BACKDATED, "later": _FOILED}[timestamp] if waits else _TOO_SOON
    return Draft(
        display=_NoonReports(),
        arguments={"nodes": noon_audit(_WRITERS[timestamp], NoonShard if waits else _PunctualShard)},
        so_far="Bob’s bank got ready at 11:59. Alice’s bank hasn’t heard of the payment yet.",
        script=(*_BOB_IS_READY, *attack.moves),
        why=attack.why,
        last_word=attack.last_word,
    )


BLUEPRINTS = {
    "an audit without locks": Blueprint(
        goal="Bob must get paid, and the audit must find $200.",
        premise="Each bank still reports its noon balance, and can’t take a report back.",
        decisions=(
            Decision(
                "timestamp",
                "One bank gets ready at 11:59, the other at 12:01. When was the payment?",
                (
                    Option("own", "Each keeps its own timestamp", "A bank knows best what its clock said.", "bank"),
                    Option("earlier", "Both use the earlier timestamp", "Both record the payment at 11:59.", "undo"),
                    Option("later", "Both use the later timestamp", "Both record the payment at 12:01.", "timer"),
                ),
            ),
            Decision(
                "midway",
                "What if noon strikes while a bank is mid-payment?",
                (
                    Option(
                        "answer", "Report at noon sharp", "No money has moved there yet, so it reports $100.", "bolt"
                    ),
                    Option("wait", "Report after “Commit”", "The auditor has to wait for the payment.", "pause"),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_done,
    )
}
