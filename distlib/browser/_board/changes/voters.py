"""Patches for the payment puzzles in which a bank forgets its vote, or goes back on it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import Payment
from distlib.node import Map, Message, Save, Send, SetTimer, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind

_AMOUNTS = Map(p1=-1, p2=1)


def _voting(coordinator: Any, bank: Any, *, counted: Sequence[str] = ()) -> dict[str, Any]:
    """Return nodes of the given classes in the middle of the vote.

    Both yes votes are in flight, unless some banks have been `counted`. Then the others have yet to receive `Prepare`.
    """
    nodes = chapter.banks(2, coordinator=coordinator, bank=bank)
    del nodes["customer"]
    counting, (*requests, timer) = nodes["coordinator"].on_begin("customer", TRANSFER, _AMOUNTS)
    start = {}
    for name in counted or OWNERS:
        start[name] = nodes[name].on_prepare("coordinator", TRANSFER, _AMOUNTS[name])
    for name in counted:
        counting, _ = counting.on_vote(name, TRANSFER, "yes")
        voter, effects = start[name]
        start[name] = voter, tuple(effect for effect in effects if not isinstance(effect, Send))
    unread = [request for request in requests if request.target not in start]
    return {"nodes": nodes, "start": {"coordinator": (counting, (Save(Map()), *unread, timer)), **start}}


def _has_sent_yes(bank: str, world: World) -> bool:
    return (bank, "coordinator", tpc.Vote(TRANSFER, "yes")) in world.in_flight


def _no_conflict(world: World) -> bool:
    """Check that no node has aborted the transfer if another has committed it."""
    return not {tpc.COMMITTED, tpc.ABORTED} <= {state_of(name, world) for name in world.nodes}


# Vote, then save ------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Check(Message):
    """The coordinator's last question before it commits."""

    transfer: str


@dataclass(frozen=True)
class _Checked(Message):
    """A bank's positive answer to `_Check`."""

    transfer: str


@dataclass(frozen=True)
class _CommitAmount(Message):
    """A decision to commit that repeats the bank's amount."""

    transfer: str
    amount: int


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


class _RemindingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that includes each bank's amount when it announces a commit."""

    def decide(self, transfer: str, state: str) -> Any:
        node, (cancel, save, *tell) = super().decide(transfer, state)
        if state == tpc.COMMITTED:
            tell = [Send(bank, _CommitAmount(transfer, _AMOUNTS[bank])) for bank in self.banks]
        return node, (cancel, save, *tell)


class _RemindedBank(mistakes.HastyBank):  # type: ignore[misc]
    """A bank that takes the amount from the commit if it has no record of the transfer."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _CommitAmount):
            return super().on_message(source, message)
        prepared, _ = self.on_prepare(source, message.transfer, message.amount)
        return prepared.settle(message.transfer, tpc.COMMITTED)


class _Forgetful(Payment):
    """Shows banks that send their yes before saving it."""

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


class _Reminder(_Forgetful):
    verdict = "{idle} forgot its yes and cancelled, but {moved} committed."

    def message(self, message: Any) -> Label:
        if isinstance(message, _CommitAmount):
            return Label("Commit", "good", "pay $40" if message.amount < 0 else "receive $40")
        return super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, _CommitAmount) and is_settled(step.name, step.before):
            return "It has already settled this payment, and never changes its mind."
        if isinstance(step.subject, _CommitAmount) and not before and after:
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
            **_voting(_CheckingCoordinator, _PingedBank, counted=["p2"]),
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
            **_voting(_RemindingCoordinator, _RemindedBank, counted=["p2"]),
            "crashes": {"p1": 1},
            "timers": {"p1": 0},
            "always": {"all or nothing": _no_conflict},  # a commit no longer needs a record at every bank
        },
    ),
)


# A bank times out, and everybody in doubt -----------------------------------------------------------------------------


@dataclass(frozen=True)
class _MayICancel(Message):
    """An in-doubt bank's request to the coordinator for a way out."""

    transfer: str


@dataclass(frozen=True)
class _GoAhead(Message):
    """The coordinator's answer to `_MayICancel` while it is still counting votes."""

    transfer: str


class _RequestedCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that aborts at a bank's request, unless it has already decided."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _MayICancel):
            return super().on_message(source, message)
        if message.transfer in self.missing:
            return self.on_request(source, message.transfer)
        return self.on_ask(source, message.transfer)

    def on_request(self, bank: str, transfer: str) -> Any:
        return self.decide(transfer, tpc.ABORTED)


class _ReportingCoordinator(_RequestedCoordinator):
    """A coordinator that reports that it hasn't decided yet, and carries on counting."""

    def on_request(self, bank: str, transfer: str) -> Any:
        return self, (Send(bank, _GoAhead(transfer)),)


class _StrikingCoordinator(_RequestedCoordinator):
    """A coordinator that lets a bank withdraw a yes that has been counted."""

    def on_request(self, bank: str, transfer: str) -> Any:
        if bank in self.missing[transfer]:
            return self, ()
        missing = self.missing | {transfer: self.missing[transfer] | {bank}}
        return replace(self, missing=missing), (Send(bank, _GoAhead(transfer)),)


class _PoliteBank(tpc.Bank):  # type: ignore[misc]
    """A bank that aborts when the coordinator tells it to go ahead."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _GoAhead):
            return self.settle(message.transfer, tpc.ABORTED)
        return super().on_message(source, message)


class _WithdrawingBank(_PoliteBank):
    """A bank that turns to the coordinator for a way out when it times out."""

    def on_timer(self, transfer: str) -> Any:
        return self, (Send("coordinator", _MayICancel(transfer)), SetTimer(transfer, self.timeout))


class _RequestingBank(_PoliteBank):
    """A bank that turns to the coordinator for a way out when it learns that its only peer is in doubt too."""

    def on_ask(self, bank: str, transfer: str) -> Any:
        if transfer in self.in_doubt():
            return self, (Send("coordinator", _MayICancel(transfer)),)
        return super().on_ask(bank, transfer)


class _OptimisticBank(tpc.Bank):  # type: ignore[misc]
    """A bank that commits when it learns that its only peer is in doubt too."""

    def on_ask(self, bank: str, transfer: str) -> Any:
        return self.settle(transfer, tpc.COMMITTED) if transfer in self.in_doubt() else super().on_ask(bank, transfer)


def _coordinator_times_out_first(world: World) -> bool:
    """Check that no bank has timed out while the coordinator's shorter timer is still running."""
    return is_settled("coordinator", world) or not any(is_settled(bank, world) for bank in OWNERS)


class _LongTimeout(Payment):
    bank_timer = "Time out: cancel"
    verdict = "{idle} gave up while its “Commit” was in flight."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "After a whole hour without news, it assumes that the payment is off and cancels its half."
        return ""


class _Request(Payment):
    """Shows banks that send the coordinator a `request` for a way out, which it may grant with a `reply`."""

    request = Label("Please abort")
    reply = Label("Go ahead")
    triumph = "Every dollar is safe"

    def message(self, message: Any) -> Label:
        return {_MayICancel: self.request, _GoAhead: self.reply}.get(type(message)) or super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.kind is not Kind.DELIVER or not is_settled(step.name, step.before):
            return ""
        if isinstance(step.subject, _MayICancel):
            return "It has already decided, so it repeats its decision."
        return "It has already settled this payment." if isinstance(step.subject, _GoAhead) else ""


class _Withdrawal(_Request):
    request, reply = Label("Withdraw", detail="forget my yes"), Label("Withdrawn", detail="you may cancel")
    bank_timer = "Time out: withdraw"
    verdict = "{idle} withdrew its yes, but a duplicate was counted."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "It asks for its yes back, and keeps its promise until the coordinator agrees."
        if step.kind is Kind.DELIVER and step.name == "coordinator" and not before:
            if isinstance(step.subject, _MayICancel) and step.is_ignored:
                return "It has no yes from this bank on its list, so there is nothing to cross out."
            if isinstance(step.subject, _MayICancel):
                return "It crosses out the yes, and is one vote short again."
            if not step.is_ignored and ("coordinator", step.source, _GoAhead(TRANSFER)) in step.before.in_flight:
                return "This yes was withdrawn, but a duplicate looks just like a new vote!"
        return super().twist(step, before, after)

    def warning(self, world: World) -> str:
        for bank, owner in OWNERS.items():
            if state_of(bank, world) == tpc.ABORTED and not state_of("coordinator", world):
                return f"{owner}’s bank has cancelled, but the vote is still open!"
        return super().warning(world)


class _AskAround(Payment):
    triumph = "Not a dollar lost"

    def warning(self, world: World) -> str:
        is_refused = any(state_of(bank, world) == tpc.ABORTED for bank in OWNERS) and not state_of("coordinator", world)
        return "The payment is off, but the coordinator is still counting." if is_refused else super().warning(world)


class _StatusCheck(_Request):
    request, reply = Label("Decided?"), Label("Not yet")
    verdict = "{idle} trusted a stale “Not yet”, but {moved} heard “Commit”."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.kind is Kind.DELIVER:
            match step.subject:
                case tpc.Ask() if before == tpc.IN_DOUBT:
                    return "Both banks are waiting, so it checks whether the coordinator has decided."
                case _MayICancel() if not before:
                    return "It truthfully answers “Not yet”, and carries on counting votes."
                case _GoAhead() if before == tpc.IN_DOUBT:
                    return "The coordinator itself says that nothing is decided, so the bank cancels its half."
        return super().twist(step, before, after)


class _Optimism(Payment):
    verdict = "{moved} guessed “Commit”, but {idle} heard “Abort”."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Ask) and (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
            return "Both banks have voted yes, so it does the coordinator’s arithmetic and commits."
        return ""


_BOTH_VOTE = (Move("deliver customer"), Move("deliver coordinator>p1 Prepare"), Move("deliver coordinator>p2 Prepare"))

_A_BANK_TIMES_OUT = (
    Change(
        title="Wait much longer",
        symbol="timer",
        rule="The coordinator always decides within a second, so a bank now waits a whole hour before it cancels.",
        why=(
            "The coordinator decided in time, but its “Commit” didn’t arrive in time. A message can be lost or delayed "
            "for any length of time, so no timeout is long enough."
        ),
        hint="The coordinator always decides in time. Does the bank always hear about it?",
        display=_LongTimeout(),
        arguments={
            **_voting(tpc.Coordinator, mistakes.ImpatientBank),
            "crashes": 0,
            "within": _coordinator_times_out_first,
        },
    ),
    Change(
        title="Ask the other bank",
        symbol="bank",
        rule="A bank that times out asks around, and cancels if the other bank says that it hasn’t voted.",
        why=(
            "A bank that hasn’t voted cancels when asked, so a commit becomes impossible. If both have voted, "
            "they wait for the decision. This is called cooperative termination."
        ),
        display=_AskAround(),
        arguments={"nodes": chapter.banks(2)},
        rematch=(
            *_BOTH_VOTE[:2],
            Move("timer p1", "Your old trick: it times out after voting yes. This time it only asks for news."),
            Move("deliver p1>p2 Ask", "It hasn’t voted yet, so it cancels, and will never vote yes."),
            Move("deliver p2>p1 Decision", "Now it can cancel too, although its yes is still in flight."),
            Move("deliver p1>coordinator Vote", "It counts the stale yes. One more and it commits…"),
            Move("deliver coordinator>p2 Prepare", "Too late! It has cancelled, so it votes no."),
            Move("deliver p2>coordinator Vote", "It aborts, and is the last to learn what both banks already knew."),
        ),
    ),
    Change(
        title="Take the yes back first",
        symbol="undo",
        rule="A bank that times out asks for its yes back, and cancels only once the coordinator has crossed it out.",
        why=(
            "The coordinator crossed out the yes but kept the vote open, so a duplicate of that yes counted again. "
            "Before it lets a bank go, it must abort the whole payment."
        ),
        hint="The coordinator has crossed out a yes. What if you resend that yes?",
        display=_Withdrawal(),
        arguments={**_voting(_StrikingCoordinator, _WithdrawingBank), "crashes": 0},
    ),
)

_EVERYBODY_IN_DOUBT = (
    Change(
        title="Request an abort",
        symbol="send",
        rule="When both banks are waiting, they ask the coordinator to abort, and then do whatever it says.",
        why=(
            "Only the coordinator decides, so the request either beats the last yes or changes nothing. The price is "
            "that while the coordinator is down, both banks are blocked."
        ),
        display=_Request(),
        arguments={"nodes": chapter.banks(2, coordinator=_RequestedCoordinator, bank=_RequestingBank)},
        rematch=(
            *_BOTH_VOTE,
            Move("deliver p1>coordinator Vote"),
            Move("timer p1", "Your old trick: both banks are waiting, and this one asks for news."),
            Move("deliver p1>p2 Ask", "It used to cancel here. Now it only asks the coordinator to abort."),
            Move("deliver p2>coordinator Vote", "The second yes wins the race, so it commits."),
            Move("deliver p2>coordinator _May", "Abort? Too late. It repeats its decision."),
            Move("deliver coordinator>p1 Decision", "Alice pays her $40."),
            Move(
                "deliver coordinator>p2 Decision",
                "This bank asked for an abort, and gets $40 instead. Bob won’t complain.",
            ),
        ),
    ),
    Change(
        title="Commit instead",
        symbol="check",
        rule="If both banks are waiting, both must have voted yes. A bank that learns this now commits.",
        why=(
            "Two yes votes allow a commit, but don’t guarantee one: the coordinator timed out before it had both. "
            "Banks that are in doubt can’t safely guess either way."
        ),
        hint="Both banks have voted yes. Can the coordinator still abort?",
        display=_Optimism(),
        arguments={**_voting(tpc.Coordinator, _OptimisticBank), "crashes": 0},
    ),
    Change(
        title="Check before cancelling",
        symbol="lens",
        rule="When both banks are waiting, they check with the coordinator, and cancel only if it hasn’t decided yet.",
        why=(
            "“Not yet” was true when it was sent, but the coordinator went on to commit. An answer describes the past, "
            "so a bank can act on it only if it is also a promise."
        ),
        hint="The coordinator says “Not yet”. How long does that stay true?",
        display=_StatusCheck(),
        arguments={**_voting(_ReportingCoordinator, _RequestingBank), "crashes": 0},
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {
    "vote, then save": _VOTE_THEN_SAVE,
    "a bank times out": _A_BANK_TIMES_OUT,
    "everybody in doubt": _EVERYBODY_IN_DOUBT,
}
