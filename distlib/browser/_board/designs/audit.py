"""The audit's blueprint: how the halves of a payment are timestamped, and what a bank tells the auditor, and when."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Label, Stake
from distlib.browser._board.displays.audit import Audit, given_answers
from distlib.node import Map, Send, Step, World
from distlib.transactions.isolation import runs
from distlib.transactions.isolation.protocol import OPENING, Ok
from distlib.transactions.isolation.sharded import CommitAt, PreparedAt, ReadAt, Shard, Writer, read_finished

_NODES: dict[str, Any] = runs.shards()
_AUDIT_TIMESTAMP = _NODES["reader"].timestamp


@dataclass(frozen=True)
class _Bank(Shard):
    """A shard that may answer reads while a write is prepared, and may ignore their timestamps."""

    waits: bool = True
    reports_latest: bool = False

    def on_read_at(self, reader: str, timestamp: int) -> Step[Self]:
        node, effects = super().on_read_at(reader, timestamp)
        return (node, effects) if self.waits else (replace(node, delayed=Map()), (node.answer(reader, timestamp),))

    def answer(self, reader: str, timestamp: int) -> Send:
        return super().answer(reader, max(self.versions) if self.reports_latest else timestamp)


class _SplittingWriter(Writer):
    """A coordinator that lets each shard commit at the shard's own proposed timestamp."""

    def on_prepared_at(self, shard: str, timestamp: int) -> Step[Self]:
        node, commits = super().on_prepared_at(shard, timestamp)
        return node, tuple(Send(voter, CommitAt(own)) for voter, own in node.votes.items() if commits)


def _clock_time(timestamp: int) -> str:
    """Return a timestamp as a time of day, given that the audit reads at noon."""
    return "12:01" if timestamp > _AUDIT_TIMESTAMP else "11:59"


class _Stamped(Audit):
    """Shows the payment's timestamps, and the old balance that a bank keeps for the auditor."""

    triumph = "The books balance"

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, _Bank) and len(node.versions) > 1:
            return Label(f"{'paid' if name == 'x' else 'got'} $10 at {_clock_time(max(node.versions))}")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        is_after_noon = isinstance(node, _Bank) and not node.reports_latest and max(node.versions) > _AUDIT_TIMESTAMP
        if is_after_noon and name not in given_answers(world):
            return [Entry(f"${OPENING} at noon", shade=[*world.nodes].index(name), symbol="timer")]
        return super().entries(name, world)

    def message(self, message: Any) -> Label:
        label = super().message(message)
        if isinstance(message, PreparedAt | CommitAt):
            return label._replace(detail=f"stamped {_clock_time(message.timestamp)}")
        if isinstance(message, ReadAt):
            return label._replace(detail="at noon")
        return label._replace(detail="") if isinstance(message, Ok) else label

    def stake(self, world: World) -> Stake:
        stake, answers = super().stake(world), given_answers(world)
        if self.harm(world) or len(answers) < len(world.of(Shard)):
            return stake
        if stake.tone == "good":
            return stake._replace(note="Both answers leave the payment out, and add up to $200.")
        return stake._replace(note="Only one of the answers includes the payment.")


def _is_done(world: World) -> bool:
    """The audit has finished, and both banks have committed the payment."""
    return read_finished(world) and all(len(bank.versions) > 1 for bank in world.of(Shard))


_BOB_IS_READY = (Move("deliver writer>y Prepare"), Move("deliver y>writer"))
_EARLY_ANSWER = "Bob’s bank is ready. Alice’s bank hasn’t heard of the payment, and has told the auditor $100."
_BOTH_HALVES = "The stamps are 11:59 and 12:01, so the app tells both banks to use 12:01."


def _old_trick(dating: str, answer: str, ending: str = "") -> tuple[Move, ...]:
    """Return the attack in which Alice's bank answers before the payment, and Bob's bank after it."""
    return (
        *_BOB_IS_READY,
        Move("deliver reader>x"),
        Move("deliver x>reader"),
        Move("deliver writer>x Prepare", "Your old trick! It has already answered, so it stamps the payment 12:01."),
        Move("deliver x>writer", dating),
        Move("deliver writer>x Commit", "Alice is down to $90, but the auditor has her at $100."),
        Move("deliver writer>y Commit", "Bob now has $110. Will the auditor count the $10 twice?"),
        Move("deliver reader>y", answer),
        Move("deliver y>reader", ending),
    )


_MID_PAYMENT = (
    *_BOB_IS_READY,
    Move("deliver writer>x Prepare"),
    Move("deliver x>writer", "Neither bank has been audited yet, so both stamps say 11:59."),
    Move("deliver reader>y", "No money has moved here yet, so it answers right away: $100."),
    Move("deliver writer>y Commit", "Bob’s $10 is stamped before noon, but his bank has already answered."),
    Move("deliver writer>x Commit", "Alice is down to $90."),
    Move("deliver reader>x", "The payment is stamped before noon, so it answers $90."),
    Move("deliver y>reader"),
    Move("deliver x>reader"),
)


def _draft(stamps: str, midway: str, balance: str) -> Draft:
    banks = {
        name: _Bank(clock=_NODES[name].clock, waits=midway == "wait", reports_latest=balance == "latest")
        for name in _NODES["reader"].shards
    }
    writer = _NODES["writer"] if stamps == "both" else _SplittingWriter(_NODES["writer"].writes)
    protocol: dict[str, Any] = {"display": _Stamped(), "arguments": {"nodes": {**_NODES, **banks, "writer": writer}}}
    if stamps == "own":
        return Draft(
            so_far=_EARLY_ANSWER,
            script=_old_trick(
                "Alice’s bank will use 12:01, and Bob’s 11:59.", "Its stamp is before noon, so it answers $110."
            ),
            why=(
                "One payment got two stamps. On paper, the $10 reached Bob at 11:59 and left Alice at 12:01, so at "
                "noon it was in both accounts."
            ),
            last_word="The money arrived before it left. I’m calling it Express Delivery.",
            **protocol,
        )
    if balance == "latest":
        return Draft(
            so_far=_EARLY_ANSWER,
            script=_old_trick(_BOTH_HALVES, "The $10 is stamped 12:01, but the bank reports its latest balance: $110."),
            why=(
                "Both banks stamped the payment 12:01, but Bob’s bank counted it in a noon audit anyway. Each balance "
                "was up to date when it was sent, but the two described different moments."
            ),
            last_word="Such lovely stamps. I do hope somebody reads them one day.",
            **protocol,
        )
    if midway == "answer":
        return Draft(
            so_far="Both banks are ready, and neither has heard from the auditor. Alice’s “Ready” is in flight.",
            script=_MID_PAYMENT,
            why=(
                "Bob’s bank had already stamped the payment 11:59, so the $10 belonged in the noon audit. But it "
                "answered before the money moved, and only Alice’s answer included the payment."
            ),
            last_word="Even my first version got that bit right. I’m framing this.",
            **protocol,
        )
    return Draft(
        so_far=_EARLY_ANSWER,
        script=_old_trick(
            _BOTH_HALVES,
            "The $10 is stamped 12:01, so the bank reports its balance at noon: $100.",
            "The payment went through mid-audit, and the auditor still counts exactly $200.",
        ),
        why=(
            "That’s a snapshot read: one timestamp per payment, and both answers describe the same moment. Payments "
            "never wait for the audit, so there’s no deadlock. But banks must keep old balances, and the auditor may "
            "have to wait."
        ),
        last_word="We fixed an audit by changing the times. Let me be the one to tell Legal.",
        **protocol,
    )


BLUEPRINTS = {
    "an audit without locks": Blueprint(
        goal="Bob must get paid, and the audit must find $200.",
        premise=(
            "The audit now counts the money as of noon. Each bank timestamps the payment on “Get ready”. The stamp "
            "is before noon, unless that bank has already answered the auditor."
        ),
        decisions=(
            Decision(
                "stamps",
                "What if one stamp says 11:59, and the other 12:01?",
                (
                    Option(
                        "own",
                        "Each bank keeps its stamp",
                        "A bank knows best when it handled the payment.",
                        "bank",
                    ),
                    Option("both", "Both use the later stamp", "One bank has to change its 11:59 to 12:01.", "link"),
                ),
            ),
            Decision(
                "midway",
                "What if the auditor asks mid-payment?",
                (
                    Option("wait", "Make the auditor wait", "The bank answers only once it hears “Commit”.", "pause"),
                    Option(
                        "answer",
                        "Answer the auditor immediately",
                        "Nothing has moved yet, so it reports the old balance.",
                        "bolt",
                    ),
                ),
            ),
            Decision(
                "balance",
                "Which balance does a bank report after “Commit”?",
                (
                    Option(
                        "dated", "Report the noon balance", "It leaves out a payment that is stamped 12:01.", "undo"
                    ),
                    Option(
                        "latest", "Report the latest balance", "It never gives the auditor a stale figure.", "check"
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_done,
    )
}
