"""Patches for the coordinator that commits after a single yes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.payments import (
    ALICE_HAS_VOTED,
    AmountBank,
    AmountCoordinator,
    WithAmount,
    adds_up,
    is_yes,
    same_outcome,
    voting,
)
from distlib.browser._board.display import Happening
from distlib.browser._board.displays.banks import NO_AMOUNT, OWNERS, state_of, tpc
from distlib.browser._board.displays.payments import Payment
from distlib.node import World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter


def _unpromised(world: World) -> str:
    """Name a bank that hasn't voted although the coordinator has committed."""
    for bank, owner in OWNERS.items():
        if state_of("coordinator", world) == tpc.COMMITTED and not state_of(bank, world):
            return f"Committed, but {owner}’s bank hasn’t voted!"
    return ""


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
    commit_detail = NO_AMOUNT
    coordinator_timer = ""

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "coordinator" and node.missing:
            return [("", f"yes votes: {node.count}")]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if not is_yes(step) or step.is_ignored:
            return ""
        if not after:
            return "That’s one yes. It needs one more."
        if all(state_of(bank, step.after) == tpc.IN_DOUBT for bank in OWNERS):
            return "That’s two, so it commits. Luckily, both banks really have promised."
        return "That’s two, so it commits. It never noticed that they were the same yes!"

    def warning(self, world: World) -> str:
        return _unpromised(world) or super().warning(world)


class _EagerAmountCoordinator(AmountCoordinator, mistakes.EagerCoordinator):  # type: ignore[misc]
    """A coordinator that commits after one yes, and includes each bank's amount in the announcement."""


class _EagerWithAmount(WithAmount):
    asked = OWNERS
    coordinator_timer = ""
    verdict = "{idle} promised nothing and cancelled, but one yes made {moved} commit."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if before or after != tpc.COMMITTED:
            return ""
        if step.name in OWNERS:
            return "It hasn’t received “Prepare”, but “Commit” carries the amount, so the bank moves the full $40."
        return "One yes is still enough, so it commits without hearing from the other bank."

    def warning(self, world: World) -> str:
        return _unpromised(world) or super().warning(world)


_ONE_YES = (
    Change(
        title="Count to two",
        symbol="ticket",
        rule="The coordinator counts the yes votes as they arrive, and commits only when the count reaches two.",
        so_far="Bob’s bank has voted yes. Alice’s bank won’t know the amount until “Prepare” arrives.",
        hint="Must two yes votes come from two banks? Once a message has arrived, the network can duplicate it.",
        why=(
            "One yes arrived twice and counted twice. Only “Prepare” carries the amount, and the other bank missed it, "
            "so it couldn’t do its half. Count voters, not votes."
        ),
        boast="Fine, two yes votes it is. I have a good feeling about this: I can count to two.",
        last_word="Two yes votes! It seemed rude to ask who they were from.",
        display=_Counting(),
        arguments={
            **voting(_CountingCoordinator, tpc.Bank, voted=["p2"]),
            "always": {"all or nothing": adds_up},
            "crashes": 0,
        },
    ),
    Change(
        title="Wait for the other bank",
        symbol="timer",
        rule="After one yes, the coordinator waits for the other bank’s vote. If that takes too long, it aborts.",
        so_far="The coordinator has sent “Prepare” to both banks.",
        why=(
            "A bank votes yes only after saving the amount, and then it can’t back out. With a yes from each bank, "
            "“Commit” can’t take either of them by surprise."
        ),
        boast="All right: one yes from each bank, by name. How gloomy of me.",
        last_word="It holds! I always said that things would turn out fine.",
        display=Payment(),
        arguments={"nodes": chapter.banks(2)},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p1 Prepare", "It votes yes. Just like last time, Bob’s bank hears nothing."),
            Move("deliver p1>coordinator Vote", "One yes used to be enough. Now the coordinator waits for Bob’s bank."),
            Move("lose coordinator>p2 Prepare", "Bob’s bank never learns the amount, so it never votes."),
            Move("timer coordinator", "The second vote never came, so it aborts."),
            Move("deliver coordinator>p2 Decision", "It doesn’t need to know the amount to cancel."),
            Move("deliver coordinator>p1 Decision", "Alice keeps her $40. The payment failed, but nothing vanished."),
        ),
    ),
    Change(
        title="Put the amount in “Commit”",
        symbol="send",
        rule=(
            "“Commit” now carries the amount, and one yes is still enough. A bank that hasn’t voted cancels if "
            "the other asks it for news."
        ),
        so_far=ALICE_HAS_VOTED,
        hint="One bank can ask the other for news. What if the other has never heard of the payment?",
        why=(
            "One bank hadn’t voted, so it was free to cancel, and did. “Prepare” does more than deliver the "
            "amount: it asks for a promise, and a commit needs one from every bank."
        ),
        boast="Warm-up over! “Commit” now names the amount, so no bank will move $0 again.",
        last_word="A bank that never said yes can back out? What a negative attitude.",
        is_hotfix=True,
        display=_EagerWithAmount(),
        arguments={
            **voting(_EagerAmountCoordinator, AmountBank, voted=["p1"]),
            "always": {"all or nothing": same_outcome},  # a bank may now commit without having prepared
            "crashes": 0,
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"one yes": _ONE_YES}
