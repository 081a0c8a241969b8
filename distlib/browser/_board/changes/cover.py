"""The cover's last round: three ways to sabotage the careful coordinator.

Most of them start at the last vote, so that a visitor reaches the changed rule in the first move.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.script import Move
from distlib.browser._board.cover import AMOUNT, CarefulBanks, mistakes, payment
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import (
    OPENING,
    TRANSFER,
    HastyBanks,
    state_of,
    tpc,
)
from distlib.node import Save, Send, World

_GOAL = "Make money vanish, or appear out of thin air."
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
    goal = _GOAL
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
    goal = _GOAL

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

CHANGES: dict[str, tuple[Change, ...]] = {"cover-careful": _SABOTAGES}
