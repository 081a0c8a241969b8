"""The second rounds of the payment puzzles "one yes", "a short log" and "a deaf bank"."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import DeafPayment, Payment, contradiction
from distlib.node import Map, Message, Save, Send, SetTimer, Step, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind

_STARTED = "started"
_AMOUNTS = Map(p1=-1, p2=1)


def _nodes(**kinds: Any) -> Any:
    """Return Alice's app, a coordinator and two banks of the given classes."""
    return chapter.banks(2, **kinds)


def _is_yes(step: Happening) -> bool:
    """Return whether a step delivers a yes vote."""
    return step.kind is Kind.DELIVER and isinstance(step.subject, tpc.Vote) and step.subject.answer == "yes"


def _ticks(banks: frozenset[str]) -> str:
    """Return a checklist in which the given banks are ticked."""
    return ", ".join(f"{owner} {'✓' if bank in banks else '?'}" for bank, owner in OWNERS.items())


# One yes --------------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _CountingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that commits once it has received as many yes votes as there are banks."""

    count: int = 0  # in memory; supports only one transfer

    def on_vote(self, bank: str, transfer: str, answer: str) -> Any:
        if transfer not in self.missing or answer == "no":
            return super().on_vote(bank, transfer, answer)
        node = replace(self, count=self.count + 1)
        return node.decide(transfer, tpc.COMMITTED) if node.count == len(self.banks) else (node, ())


class _Counting(Payment):
    verdict = "The yes from {moved} counted twice, and {idle} had promised nothing."

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.missing:
            return [("", f"yes votes: {node.count}")]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if not _is_yes(step) or step.is_ignored:
            return ""
        if not after:
            return "That’s one yes. It needs one more."
        if all(state_of(bank, step.after) == tpc.IN_DOUBT for bank in OWNERS):
            return "That’s two, so it commits. Luckily, both banks really have promised."
        return "That’s two, so it commits. It never noticed that they were the same yes!"


@dataclass(frozen=True)
class _CommitWithAmount(tpc.Decision):  # type: ignore[misc]
    """A decision to commit that repeats the bank's amount."""

    amount: int


@dataclass(frozen=True)
class _AmountCoordinator(mistakes.EagerCoordinator):  # type: ignore[misc]
    """A coordinator that commits after one yes, and includes each bank's amount in the announcement."""

    amounts: Map = Map()  # in memory; supports only one transfer

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Step[Self]:
        node, effects = super().on_begin(customer, transfer, amounts)
        return replace(node, amounts=amounts), effects

    def decide(self, transfer: str, state: str) -> Step[Self]:
        node, (cancel, save, *tell) = super().decide(transfer, state)
        if state == tpc.COMMITTED:
            tell = [Send(bank, _CommitWithAmount(transfer, state, self.amounts[bank])) for bank in self.banks]
        return node, (cancel, save, *tell)


class _AmountBank(tpc.Bank):  # type: ignore[misc]
    """A bank that takes the amount from `Commit` if it has missed `Prepare`."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _CommitWithAmount):
            return super().on_message(source, message)
        log = Map({message.transfer: tpc.Entry(tpc.IN_DOUBT, message.amount)}) | self.log
        return replace(self, log=log).settle(message.transfer, message.state)


def _same_outcome(world: World) -> bool:
    """Check that no node has aborted the transfer if another has committed it."""
    return not {tpc.COMMITTED, tpc.ABORTED} <= {state_of(name, world) for name in ("coordinator", *OWNERS)}


class _WithAmount(Payment):
    verdict = "{idle} promised nothing and cancelled, but one yes made {moved} commit."

    def message(self, message: Any) -> Label:
        if isinstance(message, _CommitWithAmount):
            return Label("Commit", "good", "pay $40" if message.amount < 0 else "receive $40")
        return super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if before or after != tpc.COMMITTED:
            return ""
        if step.name in OWNERS:
            return "“Commit” has overtaken “Prepare”, but it carries the amount, so the bank books the full $40."
        return "One yes is still enough, so it commits without hearing from the other bank."

    def warning(self, world: World) -> str:
        if not state_of("coordinator", world):
            for bank in OWNERS:
                if state_of(bank, world) == tpc.ABORTED:
                    return f"{self.name(bank)} has cancelled, and the coordinator has no idea!"
        return super().warning(world)


class _Safe(Payment):
    triumph = "Every dollar is safe"


_ONE_YES = (
    Change(
        title="Count to two",
        symbol="check",
        rule="The coordinator counts the yes votes as they arrive, and commits only when the count reaches two.",
        hint="Two yes votes have arrived. Does that mean that two banks have voted? “Resend” may help.",
        why=(
            "The network delivered one yes twice, and a counter can’t tell a duplicate from a second bank. "
            "Count voters, not votes."
        ),
        display=_Counting(),
        arguments={"nodes": _nodes(coordinator=_CountingCoordinator), "crashes": 0},
    ),
    Change(
        title="Wait for the other bank",
        symbol="timer",
        rule="After one bank’s yes, the coordinator waits for the other bank’s. If that takes too long, it aborts.",
        why=(
            "A bank votes yes only after saving the amount, and then it can’t back out. With a yes from each bank, "
            "“Commit” can’t take either of them by surprise."
        ),
        display=_Safe(),
        arguments={"nodes": _nodes()},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p1 Prepare", "Your old trick: only Alice’s bank gets “Prepare”. It votes yes."),
            Move(
                "deliver p1>coordinator Vote", "This yes used to be enough. Now the coordinator waits for Bob’s bank."
            ),
            Move("lose coordinator>p2 Prepare", "Bob’s bank never learns the amount, so it never votes."),
            Move("timer coordinator", "The coordinator gives up waiting and aborts."),
            Move("deliver coordinator>p2 Decision", "You don’t need to know the amount to cancel a payment."),
            Move("deliver coordinator>p1 Decision", "Alice keeps her $40. The payment failed, but nothing vanished."),
        ),
    ),
    Change(
        title="Put the amount in “Commit”",
        symbol="send",
        rule="“Commit” now carries the amount, so a bank that has missed “Prepare” can still do its half.",
        hint="What does a bank do if the other bank asks it for news of a payment that it has never heard of?",
        why=(
            "A bank that hasn’t voted is free to cancel, and this one did. “Prepare” does more than deliver the "
            "amount: it asks for a promise, and a commit needs one from every bank."
        ),
        display=_WithAmount(),
        arguments={
            "nodes": _nodes(coordinator=_AmountCoordinator, bank=_AmountBank),
            "always": {"all or nothing": _same_outcome},  # a bank may now commit without having prepared
            "crashes": 0,
        },
    ),
)


# A short log ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _NumberedPrepare(tpc.Prepare):  # type: ignore[misc]
    """A request to prepare that says which round of voting it belongs to."""

    round: int


@dataclass(frozen=True)
class _NumberedVote(tpc.Vote):  # type: ignore[misc]
    """A vote that repeats the round of the request that it answers."""

    round: int


@dataclass(frozen=True)
class _NumberingCoordinator(mistakes.ThriftyCoordinator):  # type: ignore[misc]
    """A coordinator that starts a new round at every restart, and ignores votes from earlier rounds."""

    log: Map = Map()  # on disk: the commits
    round: int = 0  # on disk, beside the log

    def on_start(self, saved: Map | None) -> Step[Self]:
        saved = saved or Map(round=0)
        node = replace(self, log=saved - {"round"}, round=saved["round"] + 1)
        return node, (node.save(), *(Send(bank, tpc.Recover()) for bank in self.banks))

    def save(self) -> Save:
        return Save(self.log | {"round": self.round})

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Step[Self]:
        node, effects = super().on_begin(customer, transfer, amounts)
        requests = [Send(bank, _NumberedPrepare(transfer, amounts[bank], self.round)) for bank in self.banks]
        return node, (*requests, SetTimer(transfer, self.timeout)) if effects else ()

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _NumberedVote):
            return super().on_message(source, message)
        return self.on_vote(source, message.transfer, message.answer) if message.round == self.round else (self, ())

    def decide(self, transfer: str, state: str) -> Step[Self]:
        node, effects = super().decide(transfer, state)
        return node, tuple(node.save() if isinstance(effect, Save) else effect for effect in effects)


class _NumberingBank(tpc.Bank):  # type: ignore[misc]
    """A bank that copies the round of a request into its vote."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _NumberedPrepare):
            return super().on_message(source, message)
        node, effects = self.on_prepare(source, message.transfer, message.amount)
        return node, tuple(
            Send(source, _NumberedVote(message.transfer, each.message.answer, message.round))
            if isinstance(each, Send)
            else each
            for each in effects
        )


def _after_abort(coordinator: Any, bank: Any, saved: Map, yes: Any) -> dict[str, Any]:
    """Return a game that starts with both banks' yes votes and the coordinator's aborts in flight.

    `coordinator` is the class of a coordinator that starts from `saved`, and `bank` is the class of the banks.
    """
    nodes = _nodes(coordinator=coordinator, bank=bank)
    restarted, effects = nodes["coordinator"].on_start(saved)
    saves = [effect for effect in effects if isinstance(effect, Save)] or [Save(saved)]
    aborts = [Send(name, tpc.Decision(TRANSFER, tpc.ABORTED)) for name in OWNERS]
    start = {"coordinator": (restarted, (*saves, *aborts))}
    for name in OWNERS:
        log = Map({TRANSFER: tpc.Entry(tpc.IN_DOUBT, _AMOUNTS[name])})
        start[name] = replace(nodes[name], log=log), (Save(log), Send("coordinator", yes))
    return {"nodes": nodes, "start": start, "crashes": 0, "timers": 0}


class _Numbered(Payment):
    goal = "The coordinator has just aborted, crashed and restarted. Get one bank to commit and the other to abort."
    verdict = "{idle} obeyed the old “Abort”, and {moved} obeyed the new “Commit”."

    def message(self, message: Any) -> Label:
        label = super().message(message)
        is_numbered = isinstance(message, _NumberedPrepare | _NumberedVote)
        return label._replace(detail=f"round {message.round}") if is_numbered else label

    def disk(self, name: str, saved: Any) -> str:
        return super().disk(name, saved) or (f"round {saved['round']}" if saved and "round" in saved else "")

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case tpc.Begin() if not step.is_ignored:
                return "It has forgotten this payment, so it calls a vote, which is round 2."
            case _NumberedVote(round=1):
                return "This yes is from round 1, so it no longer counts."
            case _NumberedVote() if (before, after) == ("", tpc.COMMITTED):
                return "That makes two fresh yes votes, so it commits a payment that it has already aborted!"
            case _NumberedPrepare() if after == tpc.IN_DOUBT:
                return "It hasn’t heard “Abort”, so it sends a fresh yes for round 2."
            case _NumberedPrepare() if after == tpc.ABORTED:
                return "It has cancelled, so this time it votes no."
            case tpc.Decision() if (before, after) == (tpc.IN_DOUBT, tpc.ABORTED):
                return "“Abort” carries no round number, so the bank obeys it and cancels its half."
        return ""

    def warning(self, world: World) -> str:
        return contradiction(world) or super().warning(world)


@dataclass(frozen=True)
class _Acknowledgement(Message):
    """A bank's report that it has logged an abort."""

    transfer: str


class _AcknowledgingBank(tpc.Bank):  # type: ignore[misc]
    """A bank that acknowledges every abort."""

    def on_decision(self, source: str, transfer: str, state: str) -> Step[Self]:
        node, effects = super().on_decision(source, transfer, state)
        is_due = source == "coordinator" and state == tpc.ABORTED
        return node, (*effects, Send(source, _Acknowledgement(transfer))) if is_due else effects


@dataclass(frozen=True)
class _TidyCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that logs an abort, and erases it once every bank has acknowledged it."""

    log: Map = Map()  # on disk: the commits, and the aborts that a bank has yet to acknowledge
    acknowledged: frozenset[str] = frozenset()  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Acknowledgement):
            return super().on_message(source, message)
        if self.log.get(message.transfer) != tpc.ABORTED:
            return self, ()
        acknowledged = self.acknowledged | {source}
        if acknowledged != {*self.banks}:
            return replace(self, acknowledged=acknowledged), ()
        log = self.log - {message.transfer}
        return replace(self, log=log, acknowledged=frozenset()), (Save(log),)


class _Tidy(Payment):
    goal = "The coordinator has just timed out and aborted. Get it to commit the same payment."

    def message(self, message: Any) -> Label:
        if isinstance(message, _Acknowledgement):
            return Label("Got it", detail="I’ve cancelled")
        return super().message(message)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.acknowledged:
            return [("got it", _ticks(node.acknowledged))]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case tpc.Decision():
                return "It has cancelled its half for good, and acknowledges the abort."
            case _Acknowledgement() if before and not after:
                return "Both banks have acknowledged the abort, so it erases its only record of the payment."
            case _Acknowledgement() if before:
                return "It keeps the abort on disk until the other bank has acknowledged it too."
            case _Acknowledgement():
                return "It has already erased the abort."
            case tpc.Begin() if step.is_ignored:
                return "It still remembers this request, so it ignores the duplicate."
            case tpc.Begin():
                return "It has no record of this payment, so it takes the duplicate for a new one and calls a vote."
            case tpc.Prepare():
                return "It has cancelled, so this time it votes no."
            case tpc.Vote(answer="yes") if step.is_ignored:
                return "It isn’t waiting for this vote right now. You can resend it later."
            case tpc.Vote(answer="yes") if after == tpc.COMMITTED:
                return "That makes two stale yes votes, so it commits a payment that both banks have cancelled!"
            case tpc.Vote(answer="yes"):
                return "This yes is stale, because that bank has since cancelled, but the coordinator counts it!"
        return ""

    def warning(self, world: World) -> str:
        return super().warning(world) if state_of("coordinator", world) else "The coordinator has erased the abort."


class _JournalCoordinator(mistakes.ThriftyCoordinator):  # type: ignore[misc]
    """A coordinator that logs the start of a transfer, and counts it as aborted if a restart finds no commit."""

    def on_start(self, saved: Map | None) -> Any:
        if saved:
            saved = Map({transfer: tpc.ABORTED if state == _STARTED else state for transfer, state in saved.items()})
        return super().on_start(saved)

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Step[Self]:
        node, effects = super().on_begin(customer, transfer, amounts)
        if not effects:
            return node, ()
        log = self.log | {transfer: _STARTED}
        return replace(node, log=log), (Save(log), *effects)


_SHORT_LOG = (
    Change(
        title="Count only fresh votes",
        symbol="ticket",
        rule="Every restart begins a new, numbered round of voting. A yes from an earlier round no longer counts.",
        hint="The old yes votes are harmless now. What else is left over from round 1?",
        why=(
            "The votes were fresh, but the old “Abort” was still in flight, and a bank obeyed it after voting yes "
            "again. The coordinator can’t take back a decision by forgetting it."
        ),
        display=_Numbered(),
        arguments=_after_abort(_NumberingCoordinator, _NumberingBank, Map(round=1), _NumberedVote(TRANSFER, "yes", 1)),
    ),
    Change(
        title="Save aborts while needed",
        symbol="check",
        rule="The coordinator writes each abort to disk, and erases it only when both banks have acknowledged it.",
        hint="Once the abort has been erased, how would the coordinator recognize Alice’s request, or an old yes?",
        why=(
            "Both banks were done with the payment, but the network wasn’t. With the abort erased, a duplicate "
            "request looked new, and two stale yes votes committed it."
        ),
        display=_Tidy(),
        arguments=_after_abort(
            _TidyCoordinator, _AcknowledgingBank, Map({TRANSFER: tpc.ABORTED}), tpc.Vote(TRANSFER, "yes")
        ),
    ),
    Change(
        title="Save the request instead",
        symbol="disk",
        rule="Aborts still stay in memory, but the coordinator writes “started” to disk before it calls a vote.",
        why=(
            "After a crash, “started” without “commit” can only mean abort, so the coordinator never calls a second "
            "vote. That one record does the same job as saving the abort."
        ),
        display=_Safe(),
        arguments={"nodes": _nodes(coordinator=_JournalCoordinator)},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p1 Prepare"),
            Move("deliver coordinator>p2 Prepare"),
            Move("timer coordinator", "The coordinator aborts, in memory only. Its disk just says “started”."),
            Move("crash coordinator", "Your old trick: the crash erases the abort."),
            Move("start coordinator", "It finds “started” but no “commit”, so it counts the payment as aborted."),
            Move("deliver customer", "Here comes the duplicate request. This time the coordinator recognizes it."),
            Move("deliver p1>coordinator Vote", "There’s no second vote, so this stale yes counts for nothing."),
            Move("deliver coordinator>p1 Decision", "Alice’s bank cancels its half."),
            Move("deliver coordinator>p2 Decision", "So does Bob’s. The abort held, without ever touching the disk."),
        ),
    ),
)


# A deaf bank ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _RelentingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that commits once every bank has voted yes, even if it has already aborted."""

    in_favour: frozenset[str] = frozenset()  # in memory; supports only one transfer

    def on_vote(self, bank: str, transfer: str, answer: str) -> Any:
        if answer == "no" or self.log.get(transfer) == tpc.COMMITTED:
            return super().on_vote(bank, transfer, answer)
        node = replace(self, in_favour=self.in_favour | {bank})
        if node.in_favour == {*self.banks}:
            return node.decide(transfer, tpc.COMMITTED)
        return tpc.Coordinator.on_vote(node, bank, transfer, answer)


class _Relenting(DeafPayment):
    verdict = "The coordinator told {idle} “Abort”, changed its mind, and told {moved} “Commit”."

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.log.get(TRANSFER) == tpc.ABORTED:
            return [("", _ticks(node.in_favour))]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if _is_yes(step) and before == tpc.ABORTED and not step.is_ignored:
            if after == tpc.COMMITTED:
                return "That makes a yes from both banks, so it commits after all. But it can’t unsend “Abort”!"
            return "It has aborted, but it counts the late yes anyway. One more would change its mind."
        return super().twist(step, before, after)

    def warning(self, world: World) -> str:
        return contradiction(world) or super().warning(world)


class _PatientBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that waits for the decision without ever asking for it."""

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Step[Self]:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, tuple(effect for effect in effects if not isinstance(effect, SetTimer))

    def ask(self, transfer: str) -> tuple[()]:
        return ()


class _Patient(DeafPayment):
    goal = "Leave a bank waiting forever, with its account locked. This network delivers every message exactly once."

    def harm(self, world: World) -> str:
        return next((f"{OWNERS[bank]}’s account is locked forever" for bank in _waiting_in_vain(world)), "")

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return (
            stake._replace(note="The bank is waiting for an “Abort” that it has already thrown away.")
            if self.harm(world)
            else stake
        )


def _waiting_in_vain(world: World) -> list[str]:
    """Return the banks that are in doubt although the decision has been made and is no longer in flight to them."""
    told = {target for _, target, message in world.in_flight if isinstance(message, tpc.Decision)}
    untold = [bank for bank in OWNERS if bank not in told and state_of("coordinator", world)]
    return [bank for bank in untold if state_of(bank, world) == tpc.IN_DOUBT]


class _ForgetfulBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that erases a prepared transfer when it is told to abort, instead of logging the abort."""

    def on_decision(self, source: str, transfer: str, state: str) -> Step[Self]:
        node, effects = super().on_decision(source, transfer, state)
        if state != tpc.ABORTED or not effects:
            return node, effects
        log = self.log - {transfer}
        return replace(self, log=log), tuple(Save(log) if isinstance(each, Save) else each for each in effects)


_DEAF_BANK = (
    Change(
        title="Stop asking for news",
        symbol="timer",
        rule="A bank that has voted yes no longer asks what was decided. It simply waits for the decision to arrive.",
        hint="Every message arrives, but does a deaf bank listen to every message?",
        why=(
            "The bank ignored an early “Abort”, then voted yes and waited for a decision that had already come and "
            "gone. A deaf bank gets away with it only because it asks again."
        ),
        display=_Patient(),
        arguments={
            "nodes": _nodes(bank=_PatientBank),
            "messages": "multiset",
            "crashes": 0,
            "eventually_possible": {"nobody waits forever": tpc.nobody_in_doubt},
        },
    ),
    Change(
        title="Accept late votes",
        symbol="undo",
        rule="A timeout is no longer final: if both yes votes turn up later, the coordinator commits after all.",
        hint="The coordinator can change its mind, but can a bank that has cancelled?",
        why=(
            "The coordinator changed its mind, but a bank acted on its first answer and cancelled for good. Once a "
            "decision has been sent, it has to be final."
        ),
        display=_Relenting(),
        arguments={
            "nodes": _nodes(coordinator=_RelentingCoordinator, bank=mistakes.DeafBank),
            "crashes": 0,
            "timers": dict.fromkeys(OWNERS, 0),
        },
    ),
    Change(
        title="Forget cancelled payments",
        symbol="disk",
        rule="A bank that is told to abort erases the payment from its disk, as if it had never been asked to vote.",
        why=(
            "A forgetful bank may vote yes again, but the coordinator remembers the abort, so no money moves. The "
            "bank’s own record only saves it from locking the account for nothing."
        ),
        display=_Safe(),
        arguments={"nodes": _nodes(bank=_ForgetfulBank)},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p1 Prepare"),
            Move("deliver coordinator>p2 Prepare"),
            Move("deliver p2>coordinator Vote"),
            Move("timer coordinator", "Both banks have voted yes, but one vote is late, so the coordinator aborts."),
            Move("deliver coordinator>p1 Decision", "Alice’s bank cancels, and erases every trace of the payment."),
            Move("deliver coordinator>p1 Prepare", "A duplicate “Prepare” looks brand new, so it votes yes again!"),
            Move("deliver p1>coordinator Vote", "That’s a yes from both banks, but the coordinator’s abort is final."),
            Move("deliver coordinator>p2 Decision", "Bob’s bank cancels and forgets too."),
            Move(
                "deliver coordinator>p1 Decision",
                "“Abort” arrives again. Alice’s bank promised twice and never paid a cent.",
            ),
        ),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"one yes": _ONE_YES, "a short log": _SHORT_LOG, "a deaf bank": _DEAF_BANK}
