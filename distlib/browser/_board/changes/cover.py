"""The second rounds on the cover: three patches for the hasty coordinator, and three ways to sabotage the careful one.

Most of them start at the last vote, so that a visitor reaches the changed rule in the first move.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.script import Move
from distlib.browser._board.cover import AMOUNT, CarefulBanks, mistakes, payment
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import (
    OPENING,
    OWNERS,
    TRANSFER,
    HastyBanks,
    is_decision,
    state_of,
    tpc,
)
from distlib.node import Message, Save, Send, World
from distlib.runtimes.trace import Kind

_COMMIT = tpc.Decision(TRANSFER, tpc.COMMITTED)
_AT_LAST_VOTE = "Both banks have voted yes. The coordinator has Alice’s vote, and Bob’s is still in flight."


def _last_vote(kind: Any, bank_kind: Any = tpc.Bank) -> dict[str, Any]:
    """Return the nodes of the given classes when both banks have voted yes, and only Bob's vote is still in flight."""
    opening = payment(kind, bank_kind)
    asking, (save, *requests, timer) = opening["start"]["coordinator"]
    counting, _ = asking.on_vote("p1", TRANSFER, "yes")
    start: dict[str, Any] = {"coordinator": (counting, (save, timer))}
    for request in requests:
        bank, (promise, vote, timer) = opening["nodes"][request.target].on_message("coordinator", request.message)
        start[request.target] = (bank, (promise, timer) if request.target == "p1" else (promise, vote, timer))
    return {**opening, "start": start}


# Patches for the hasty coordinator ------------------------------------------------------------------------------------


class _HopefulCoordinator(mistakes.HastyCoordinator):  # type: ignore[misc]
    """A hasty coordinator that commits if it restarts and finds no decision in its log."""

    def on_start(self, saved: Any) -> Any:
        return super().on_start(saved) if saved is None or saved else self.decide(TRANSFER, tpc.COMMITTED)


class _HopefulBanks(HastyBanks):
    goal = "Make $40 vanish again."

    def pauses(self, step: Happening) -> bool:
        return is_decision(step) and step.kind is Kind.DELIVER

    def explain(self, step: Happening) -> str:
        if step.kind is Kind.START and not state_of(step.name, step.before):
            if all(state_of(bank, step.before) for bank in OWNERS):
                return "It finds no decision, so it commits. Both banks had voted yes, so the guess is harmless."
            return "It finds no decision, so it commits. But did both banks vote?"
        if step.subject == _COMMIT and step.kind is Kind.DELIVER and not state_of(step.name, step.before):
            return "Commit what? Only “Prepare” carries the amount, and the bank never got it, so it moves $0."
        return super().explain(step)

    def warning(self, world: World) -> str:
        if state_of("coordinator", world) == tpc.COMMITTED and not all(state_of(bank, world) for bank in OWNERS):
            return "Committed, but a bank doesn’t know the amount!"
        return super().warning(world)


@dataclass(frozen=True)
class _Inquiry(Message):
    """A restarted coordinator's query about whether a participant has committed."""


@dataclass(frozen=True)
class _Report(Message):
    """A participant's answer to `_Inquiry`."""

    has_committed: bool


class _InquiringCoordinator(mistakes.HastyCoordinator):  # type: ignore[misc]
    """A hasty coordinator that recovers a lost decision by asking the participant that it always tells first."""

    def on_start(self, saved: Any) -> Any:
        return super().on_start(saved) if saved is None or saved else (self, (Send("p1", _Inquiry()),))

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Report):
            return self.decide(TRANSFER, tpc.COMMITTED if message.has_committed else tpc.ABORTED)
        return super().on_message(source, message)


class _ReportingBank(tpc.Bank):  # type: ignore[misc]
    """A participant that tells the coordinator whether it has committed."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Inquiry):
            return self, (Send(source, _Report(self.balance() != self.opening)),)
        return super().on_message(source, message)


class _InquiringBanks(HastyBanks):
    goal = "Make money vanish, or appear out of thin air."

    def pauses(self, step: Happening) -> bool:
        return is_decision(step) and isinstance(step.subject, tpc.Vote)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Report):
            return Label("I’ve paid", "good") if message.has_committed else Label("I haven’t paid")
        return Label("Have you paid?") if isinstance(message, _Inquiry) else super().message(message)

    def explain(self, step: Happening) -> str:
        match step.kind, step.subject:
            case Kind.START, _ if not state_of(step.name, step.after):
                return "It finds no decision, so it asks Alice’s bank instead of guessing."
            case Kind.DELIVER, _Inquiry() if state_of(step.name, step.before) == tpc.COMMITTED:
                return "It has paid, and says so."
            case Kind.DELIVER, _Inquiry():
                return "It hasn’t paid, and says so. That’s the truth, for now."
            case Kind.DELIVER, _Report(has_committed=True):
                return "Alice has paid, so it commits again. That’s the end of your old trick."
            case Kind.DELIVER, _Report():
                return "It concludes that it never sent “Commit”, so it aborts."
        return super().explain(step)


_PATCHES = (
    Change(
        title="After a crash, commit",
        symbol="bolt",
        rule="If the coordinator restarts and finds no decision on its disk, it tells both banks to commit.",
        so_far="The coordinator has sent each bank “Prepare” with the amount. Neither bank has voted yet.",
        hint="The coordinator assumes that both banks have voted. What if it crashes before one of them has?",
        why=(
            "An empty disk can also mean that the vote never finished. One bank had missed “Prepare”, and “Commit” "
            "carries no amount, so only half of the payment happened."
        ),
        boast="Nothing on the disk? Then I was probably about to commit. I usually am.",
        last_word="It seems an empty disk can also mean that we hadn’t finished voting.",
        display=_HopefulBanks(dollars_per_unit=1),
        arguments=payment(_HopefulCoordinator),
    ),
    Change(
        title="Ask Alice’s bank",
        symbol="lens",
        rule="After a crash, the coordinator asks Alice’s bank. It commits if she has paid, and aborts if she hasn’t.",
        so_far=_AT_LAST_VOTE,
        hint="Suppose the coordinator crashes just after sending “Commit”. Can its question get there first?",
        why=(
            "The question overtook “Commit”, so Alice’s bank truthfully said no, and the coordinator aborted. But a "
            "crash doesn’t erase messages in flight, and the old “Commit” still arrived."
        ),
        boast="No more guessing. Alice’s bank knows whether it has paid, so I’ll just ask.",
        last_word="The bank told me the truth. I just forgot that I’d already sent “Commit”.",
        display=_InquiringBanks(dollars_per_unit=1),
        arguments=_last_vote(_InquiringCoordinator, _ReportingBank),
    ),
    Change(
        title="Write to disk first",
        symbol="disk",
        rule="The coordinator keeps the banks waiting until it has written its decision to disk.",
        so_far=_AT_LAST_VOTE,
        why="The decision is on disk before any bank hears it, so no crash can change the answer. Save, then send.",
        boast="The same two steps in the other order? Fine. Try your crash now.",
        last_word="Your patch works. I’ll be presenting it as a team effort.",
        display=CarefulBanks(dollars_per_unit=1),
        arguments=payment(tpc.Coordinator),
        rematch=(
            Move("deliver coordinator>p1 Prepare"),
            Move("deliver coordinator>p2 Prepare"),
            Move("deliver p1>coordinator Vote"),
            Move("deliver p2>coordinator Vote", "Your old trick: only one bank has been told.", 2),
            Move("deliver coordinator>p1 Decision", "Alice pays $40, and Bob’s bank has heard nothing."),
            Move("start coordinator", "This time, “commit” is waiting on its disk."),
            Move("deliver coordinator>p2 Recover", "It is still in doubt, so it asks what was decided."),
            Move("deliver p2>coordinator Ask", "Last time it said “Abort”. Now it reads its disk and says “Commit”."),
            Move("deliver coordinator>p2 Decision", "Bob gets his $40. Your crash only made him wait."),
        ),
    ),
)


# Ways to sabotage the careful coordinator -----------------------------------------------------------------------------


class _RelentingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that keeps counting votes after a timeout, and commits if they all turn out to be yes."""

    def on_timer(self, transfer: str) -> Any:
        node, effects = super().on_timer(transfer)
        return replace(node, missing=self.missing), effects

    def on_ask(self, bank: str, transfer: str) -> Any:
        if transfer in self.log:
            return self, (Send(bank, tpc.Decision(transfer, self.log[transfer])),)
        return super().on_ask(bank, transfer)


class _RelentingBanks(CarefulBanks):
    goal = _InquiringBanks.goal
    verdict = HastyBanks.verdict

    def status(self, name: str, world: World) -> Label:
        is_aborted = state_of(name, world) == tpc.ABORTED
        return Label(tpc.ABORTED, "bad") if is_aborted else super().status(name, world)

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        if step.name == "coordinator":
            before, after = (state_of(step.name, world) for world in (step.before, step.after))
            if (before, after) == (tpc.ABORTED, tpc.COMMITTED):
                return "Better late than never! It changes its mind and commits, but it can’t unsend “Abort”."
        return super().explain(step)

    def warning(self, world: World) -> str:
        decisions = {message for *_, message in world.in_flight if isinstance(message, tpc.Decision)}
        return "Both “Abort” and “Commit” have been sent!" if len(decisions) > 1 else super().warning(world)


class _ObedientBank(tpc.Bank):  # type: ignore[misc]
    """A participant that applies its half of the payment for every commit message, including duplicates."""

    def settle(self, transfer: str, state: str) -> Any:
        known = self.log.get(transfer)
        if known is None or not known.state == state == tpc.COMMITTED:
            return super().settle(transfer, state)
        log = self.log | {transfer: tpc.Entry(state, known.amount + (AMOUNT if known.amount > 0 else -AMOUNT))}
        return replace(self, log=log), (Save(log),)


class _ObedientBanks(CarefulBanks):
    goal = _InquiringBanks.goal

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        if self.harm(step.after):
            return "It hears “Commit”, so it moves $40. Again."
        return super().explain(step)

    def _verdict(self, world: World) -> str:
        return "“Commit” arrived twice, and a bank obeyed it twice."

    def harm(self, world: World) -> str:
        if self.balance("p1", world) < OPENING - AMOUNT:
            return "Alice paid twice"
        return "Bob was paid twice" if self.balance("p2", world) > OPENING + AMOUNT else super().harm(world)


_OBEDIENT = _ObedientBanks(dollars_per_unit=1)
_SABOTAGES = (
    Change(
        title="Accept a late yes",
        symbol="timer",
        rule="If the last yes arrives after the coordinator has timed out, the payment goes ahead after all.",
        so_far=_AT_LAST_VOTE,
        hint="Can you get both “Abort” and “Commit” in flight? A bank obeys the first one that it hears.",
        why=(
            "The coordinator changed its mind, but it couldn’t take back the “Abort” that it had sent, so each bank "
            "obeyed a different decision. A decision must be final."
        ),
        boast="Go ahead. A yes is a yes, and I never liked turning one away.",
        last_word="I changed my mind. Unfortunately, I’d already posted the old one.",
        display=_RelentingBanks(dollars_per_unit=1),
        arguments={**_last_vote(_RelentingCoordinator), "crashes": 0},
    ),
    Change(
        title="Don’t save “Abort”",
        symbol="disk",
        rule="The coordinator still writes “Commit” to disk, but it keeps “Abort” only in memory.",
        so_far="Both banks have voted yes, but neither vote has reached the coordinator.",
        why=(
            "An empty disk already means “Abort”, a shortcut called presumed abort. It is safe here because this "
            "payment can be started only once. In the puzzle “A short log” Alice can retry it, and $40 is lost."
        ),
        boast="Take it out, then. I never enjoyed keeping a list of my failures.",
        last_word="No record means “Abort” anyway. Thanks for speeding up my code.",
        display=CarefulBanks(dollars_per_unit=1),
        arguments=payment(mistakes.ThriftyCoordinator),
        rematch=(
            Move("deliver coordinator>p1 Prepare"),
            Move("deliver coordinator>p2 Prepare"),
            Move("timer coordinator", "One “Abort” is in flight, and there is no trace of it on disk.", 1),
            Move("deliver coordinator>p1 Decision", "It cancels its half. Now to get “Commit” to Bob’s bank…"),
            Move("start coordinator", "It has forgotten the whole payment. This looks promising!"),
            Move("timer p2", "It is still in doubt, so it asks what was decided."),
            Move("deliver p2>coordinator Ask", "It finds no record, and no record means “Abort”."),
            Move(
                "deliver coordinator>p2 Decision", "Both banks cancel. The coordinator forgot, but got it right anyway."
            ),
        ),
    ),
    Change(
        title="Obey without checking",
        symbol="bank",
        rule="A bank moves the money when it hears “Commit”, without looking at its own records first.",
        so_far=_AT_LAST_VOTE,
        hint="The coordinator sends each bank one “Commit”. How many can you deliver?",
        why=(
            "The network duplicated “Commit”, so $40 moved twice. A bank must check whether it has already acted. A "
            "request that is safe to repeat is called idempotent."
        ),
        boast="Drop the check if you like. I only send each bank one “Commit”.",
        last_word="I sent it once! Nobody told me that the network makes copies.",
        display=_OBEDIENT,
        arguments={
            **_last_vote(tpc.Coordinator, _ObedientBank),
            "always": {"the money adds up": lambda world: not _OBEDIENT.harm(world)},
        },
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"cover-hasty": _PATCHES, "cover-careful": _SABOTAGES}
