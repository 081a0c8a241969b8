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
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import Payment
from distlib.node import Message, Send, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind


def _has_sent_yes(bank: str, world: World) -> bool:
    return (bank, "coordinator", tpc.Vote(TRANSFER, "yes")) in world.in_flight


@dataclass(frozen=True)
class _Check(Message):
    """The coordinator's last question before it commits."""

    transfer: str


@dataclass(frozen=True)
class _Checked(Message):
    """A bank's positive answer to `_Check`."""

    transfer: str


@dataclass(frozen=True)
class _CheckingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that follows a unanimous vote with a second round, and commits once every bank has answered it."""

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


class _ConfirmingBank(mistakes.HastyBank):  # type: ignore[misc]
    """A bank that answers the second round from its log, and votes no if it finds no promise there."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Check):
            return super().on_message(source, message)
        is_sure = message.transfer in self.log and self.log[message.transfer].state != tpc.ABORTED
        return self, (Send(source, _Checked(message.transfer) if is_sure else tpc.Vote(message.transfer, "no")),)


class _PingedBank(mistakes.HastyBank):  # type: ignore[misc]
    """A bank that answers the second round whenever it is running."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Check):
            return self, (Send(source, _Checked(message.transfer)),)
        return super().on_message(source, message)


class _RemindedBank(AmountBank, mistakes.HastyBank):  # type: ignore[misc]
    """A bank that votes before saving, and takes the amount from the commit if it has forgotten the transfer."""


class _Forgetful(Payment):
    """Shows banks that send their yes before saving it."""

    goal = "Bob’s bank has voted yes. Make money vanish or appear."
    shows_bank_memory = True

    def pauses(self, step: Happening) -> bool:
        return isinstance(step.subject, tpc.Prepare)

    def twist(self, step: Happening, before: str, after: str) -> str:
        is_blank = step.name in OWNERS and step.kind is Kind.START and not after
        return "Vote? What vote? Its disk is empty." if is_blank else ""

    def warning(self, world: World) -> str:
        for bank, owner in OWNERS.items():
            if _has_sent_yes(bank, world) and state_of("coordinator", world) != tpc.ABORTED:
                if not state_of(bank, world):
                    return f"{owner}’s bank said yes, and has forgotten it!"
                if state_of(bank, world) == tpc.ABORTED:
                    return f"{owner}’s bank said yes, and has cancelled!"
        return super().warning(world)


class _SecondRound(_Forgetful):
    """Shows a coordinator that asks a last `question`, to which it needs the `answer` from both banks."""

    question: Label
    answer: Label

    def message(self, message: Any) -> Label:
        return {_Check: self.question, _Checked: self.answer}.get(type(message)) or super().message(message)

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        is_checking = isinstance(node, _CheckingCoordinator) and node.is_checking and node.missing
        return Label("checking", "wait") if is_checking else super().status(name, world)


class _AreYouSure(_SecondRound):
    question, answer = Label("Are you sure?"), Label("I’m sure")
    triumph = "It pays to ask twice"


class _Ping(_SecondRound):
    question, answer = Label("Ping", detail="are you up?"), Label("Pong", detail="I’m up")
    verdict = "{idle} was up, but had forgotten its yes."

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
    verdict = "{idle} forgot its yes and cancelled, but {moved} committed."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, CommitWithAmount) and is_settled(step.name, step.before):
            return "It has already settled this payment, and never changes its mind."
        if isinstance(step.subject, CommitWithAmount) and not before and after:
            return "It has forgotten the payment, but “Commit” names the amount, so it books the $40 anyway."
        if isinstance(step.subject, tpc.Ask) and not before and after and _has_sent_yes(step.name, step.before):
            return "With no record of its yes, it thinks that it is free to cancel, and does!"
        return super().twist(step, before, after)


_VOTE_THEN_SAVE = (
    Change(
        title="Ask “Are you sure?”",
        symbol="hint",
        rule="After two yes votes, the coordinator asks both banks “Are you sure?”, and commits only if both are.",
        why=(
            "By the time a bank answers again, its promise is either on disk or forgotten, so “I’m sure” is a yes that "
            "was saved first. Saving before voting does the same with fewer messages."
        ),
        display=_AreYouSure(),
        arguments={"nodes": chapter.banks(2, coordinator=_CheckingCoordinator, bank=_ConfirmingBank)},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p2 Prepare"),
            Move("deliver p2>coordinator Vote"),
            Move("deliver coordinator>p1 Prepare", "Your old trick: it says yes, and crashes before saving.", 1),
            Move("deliver p1>coordinator Vote", "Two yes votes used to be enough. Now it asks again."),
            Move("start p1", "Vote? What vote? Its disk is empty."),
            Move("deliver coordinator>p1 _Check", "Sure about what? It finds no promise, so it says no."),
            Move("deliver p1>coordinator Vote(transfer t1, answer no", "One no is enough to abort."),
            Move("deliver coordinator>p1 Decision", "It cancels a payment that it doesn’t even remember."),
            Move("deliver coordinator>p2 Decision", "It cancels too. A vote was lost, but not a single dollar."),
        ),
    ),
    Change(
        title="Ping before committing",
        symbol="bolt",
        rule="After two yes votes, the coordinator pings both banks. If either is down, it doesn’t commit.",
        why=(
            "The bank restarted in time to answer the ping. A health check shows that a machine is up, "
            "but not that it remembers what it promised."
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
        why=(
            "The other bank asked for news before “Commit” arrived. With no record of its yes, the restarted bank felt "
            "free to cancel. It needed to remember its promise, not just the amount."
        ),
        hint="A bank that times out also asks the other bank for news. What does a bank with an empty disk reply?",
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
