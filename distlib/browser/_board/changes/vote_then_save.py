"""Patches for the banks that send their yes before saving it."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.payments import (
    AmountBank,
    AmountCoordinator,
    CommitWithAmount,
    WithAmount,
    same_outcome,
    voting,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import NO_AMOUNT, OWNERS, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import Payment, has_sent_yes
from distlib.node import Message, Send, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind

_BOB_HAS_VOTED = "The coordinator has a yes from Bob’s bank. The “Prepare” for Alice’s bank is still in flight."


@dataclass(frozen=True)
class _Check(Message):
    """The coordinator's ping before it commits."""

    transfer: str


@dataclass(frozen=True)
class _Checked(Message):
    """A bank's answer to `_Check`."""

    transfer: str


@dataclass(frozen=True)
class _CheckingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that pings the banks after a unanimous vote, and commits once they have all replied."""

    is_checking: bool = False  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Checked):
            return super().on_vote(source, message.transfer, "yes")
        is_repeated = self.is_checking and isinstance(message, tpc.Vote) and message.answer == "yes"
        return (self, ()) if is_repeated else super().on_message(source, message)

    def decide(self, transfer: str, state: str) -> Any:
        if self.is_checking or state == tpc.ABORTED:
            return super().decide(transfer, state)
        changes: dict[str, Any] = {"is_checking": True, "missing": self.missing | {transfer: frozenset(self.banks)}}
        return replace(self, **changes), tuple(Send(bank, _Check(transfer)) for bank in self.banks)


class _PingedBank(mistakes.HastyBank):  # type: ignore[misc]
    """A bank that answers the coordinator's ping whenever it is up."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Check):
            return self, (Send(source, _Checked(message.transfer)),)
        return super().on_message(source, message)


class _RemindedBank(AmountBank, mistakes.HastyBank):  # type: ignore[misc]
    """A bank that votes before saving, and takes the amount from the commit if it has forgotten the transfer."""


class _Promising(Payment):
    """Shows each bank's memory beside its disk, and pauses when a bank votes."""

    commit_detail = NO_AMOUNT
    shows_bank_memory = True

    def pauses(self, step: Happening) -> bool:
        return isinstance(step.subject, tpc.Prepare)


class _SaveFirst(_Promising):
    triumph = "Save, then send"


class _Forgetful(_Promising):
    """Shows banks that send their yes before saving it."""

    def twist(self, step: Happening, before: str, after: str) -> str:
        is_blank = step.name in OWNERS and step.kind is Kind.START and not after
        return "Vote? What vote? Its disk is empty." if is_blank else ""

    def warning(self, world: World) -> str:
        for bank, owner in OWNERS.items():
            if has_sent_yes(bank, world) and state_of("coordinator", world) != tpc.ABORTED:
                if not state_of(bank, world):
                    return f"{owner}’s bank said yes, and has forgotten it!"
                if state_of(bank, world) == tpc.ABORTED:
                    return f"{owner}’s bank said yes, and has cancelled!"
        return super().warning(world)


class _Ping(_Forgetful):
    verdict = "{idle} was up, but had forgotten its yes."

    def message(self, message: Any) -> Label:
        if isinstance(message, _Check):
            return Label("Ping", detail="are you up?")
        return Label("Pong", detail="I’m up") if isinstance(message, _Checked) else super().message(message)

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        is_checking = isinstance(node, _CheckingCoordinator) and node.is_checking and node.missing
        return Label("checking", "wait") if is_checking else super().status(name, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.is_ignored:
            return "It isn’t waiting for this answer." if isinstance(step.subject, _Checked) else ""
        match step.subject:
            case _Check() if step.kind is Kind.DELIVER:
                return "It is up, and says so." if after else "It is in perfect health, and doesn’t remember a thing."
            case _Checked() if step.kind is Kind.DELIVER:
                return "Both banks are up, so it commits." if after else "One bank is up. What about the other?"
            case tpc.Vote(answer="yes") if step.kind is Kind.DELIVER:
                return "It has two yes votes, but it pings both banks before it commits."
            case _ if step.name == "coordinator" and step.kind is Kind.TIMER:
                return "An answer is overdue, so it decides to abort."
        return super().twist(step, before, after)


class _Reminder(_Forgetful, WithAmount):
    asked = OWNERS
    verdict = "{idle} forgot its yes and cancelled, but {moved} committed."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, CommitWithAmount) and is_settled(step.name, step.before):
            return "It has already settled this payment, and never changes its mind."
        if isinstance(step.subject, CommitWithAmount) and not before and after:
            return "It has forgotten the payment, but “Commit” names the amount, so it moves the $40 anyway."
        if isinstance(step.subject, tpc.Ask) and not before and after and has_sent_yes(step.name, step.before):
            return "With no record of its yes, it thinks that it is free to cancel, and does!"
        return super().twist(step, before, after)


_VOTE_THEN_SAVE = (
    Change(
        title="Answer more slowly",
        symbol="timer",
        rule="A bank holds back its yes until its disk has caught up, even if that makes the coordinator time out.",
        so_far="The coordinator has a yes from Alice’s bank. The “Prepare” for Bob’s bank is still in flight.",
        why=(
            "A yes is now sent only after the promise and the amount are on disk. A crash can stop a bank from voting, "
            "but can’t make it forget a vote that it has sent."
        ),
        display=_SaveFirst(),
        arguments={"nodes": chapter.banks(2)},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p1 Prepare"),
            Move("deliver p1>coordinator Vote"),
            Move("deliver coordinator>p2 Prepare", "The old trick! But this bank saved before it sent its yes.", 2),
            Move("deliver p2>coordinator Vote", "It commits, trusting a yes from a bank that is down."),
            Move("deliver coordinator>p1 Decision", "Alice pays $40. Will Bob’s bank remember what it promised?"),
            Move("start p2", "Without the patch, its disk would be empty. Now the promise is there."),
            Move("deliver coordinator>p2 Decision", "Bob’s bank saved before it voted, so Bob gets his full $40."),
        ),
    ),
    Change(
        title="Ping before committing",
        symbol="bolt",
        rule="After two yes votes, the coordinator pings both banks. If either is down, it doesn’t commit.",
        so_far=_BOB_HAS_VOTED,
        why=(
            "Alice’s bank restarted in time to answer the ping, but it had forgotten the amount, so it paid $0. A "
            "health check shows that a machine is up, not that it remembers."
        ),
        hint="A bank that is down can’t answer a ping. Does it have to stay down?",
        display=_Ping(),
        arguments={
            **voting(_CheckingCoordinator, _PingedBank, counted=["p2"]),
            "crashes": {"p1": 1},
            "timers": {"p1": 0, "p2": 0},
        },
    ),
    Change(
        title="Put the amount in “Commit”",
        symbol="page",
        rule="“Commit” now repeats the amount, so a bank that has forgotten the payment can still do its half.",
        so_far=_BOB_HAS_VOTED,
        why=(
            "Bob’s bank asked for news before “Commit” arrived. With no record of its yes, Alice’s bank felt free to "
            "cancel. It needed to remember its promise, not just the amount."
        ),
        hint="One bank can ask the other for news. What will a bank with an empty disk say?",
        display=_Reminder(),
        arguments={
            **voting(AmountCoordinator, _RemindedBank, counted=["p2"]),
            "crashes": {"p1": 1},
            "timers": {"p1": 0},
            "always": {"all or nothing": same_outcome},  # a commit no longer needs a record at every bank
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"vote, then save": _VOTE_THEN_SAVE}
