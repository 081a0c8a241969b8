"""Ways to sabotage the banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.payments import (
    is_yes,
    ticks,
)
from distlib.browser._board.display import Happening, Stake
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import DeafPayment, Payment, contradiction
from distlib.node import Save, SetTimer, Step, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter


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
            return [("", ticks(node.in_favour))]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if is_yes(step) and before == tpc.ABORTED and not step.is_ignored:
            if after == tpc.COMMITTED:
                return "Both banks have now voted yes, so it commits after all. But it can’t unsend “Abort”!"
            return "It has aborted, but it counts the late yes anyway. One more would change its mind."
        return super().twist(step, before, after)

    def warning(self, world: World) -> str:
        if state_of("coordinator", world) == tpc.ABORTED:
            for bank in sorted(getattr(world.nodes["coordinator"], "in_favour", ())):
                if state_of(bank, world) == tpc.ABORTED:
                    return f"{OWNERS[bank]}’s bank has cancelled, but its yes still counts!"
        return contradiction(world) or super().warning(world)


class _PatientBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that waits for the decision without ever asking for it."""

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Step[Self]:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, tuple(effect for effect in effects if not isinstance(effect, SetTimer))

    def ask(self, transfer: str) -> tuple[()]:
        return ()


class _Patient(DeafPayment):
    goal = "Leave a bank waiting forever, without losing a message."

    def harm(self, world: World) -> str:
        waiting = (bank for bank in _deaf_to_decision(world) if state_of(bank, world) == tpc.IN_DOUBT)
        return next((f"{OWNERS[bank]}’s bank waits forever" for bank in waiting), "")

    def warning(self, world: World) -> str:
        warnings = (f"{OWNERS[bank]}’s bank has thrown its “Abort” away." for bank in _deaf_to_decision(world))
        return next(warnings, "") or super().warning(world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return (
            stake._replace(note="The bank is waiting for an “Abort” that it has already thrown away.")
            if self.harm(world)
            else stake
        )


def _deaf_to_decision(world: World) -> list[str]:
    """Return the unsettled banks that have missed the decision: it was sent, but is no longer in flight."""
    told = {target for _, target, message in world.in_flight if isinstance(message, tpc.Decision)}
    untold = [bank for bank in OWNERS if bank not in told and state_of("coordinator", world)]
    return [bank for bank in untold if not is_settled(bank, world)]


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
        rule="A bank that has voted yes no longer asks what was decided. It just waits to be told.",
        hint="These banks still ignore a decision that comes before “Prepare”. Who will tell them again?",
        why=(
            "The bank ignored an early “Abort”, then voted yes and waited for a decision that had already come and "
            "gone. A deaf bank gets away with it only because it asks again."
        ),
        display=_Patient(),
        arguments={
            "nodes": chapter.banks(2, bank=_PatientBank),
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
            "nodes": chapter.banks(2, coordinator=_RelentingCoordinator, bank=mistakes.DeafBank),
            "crashes": 0,
            "timers": dict.fromkeys(OWNERS, 0),
        },
    ),
    Change(
        title="Forget cancelled payments",
        symbol="disk",
        rule="A bank that is told to abort erases the payment from its disk, as if it had never voted.",
        so_far="Both banks have voted yes. The coordinator has Bob’s vote, and Alice’s is still in flight.",
        why=(
            "A forgetful bank may vote yes again, but the coordinator remembers the abort, so no money moves. A "
            "bank that cancels on its own must still keep a record, since nobody else has one."
        ),
        display=Payment(),
        arguments={"nodes": chapter.banks(2, bank=_ForgetfulBank)},
        rematch=(
            Move("deliver customer"),
            Move("deliver coordinator>p1 Prepare"),
            Move("deliver coordinator>p2 Prepare"),
            Move("deliver p2>coordinator Vote"),
            Move("timer coordinator", "Alice’s vote is late, so it aborts."),
            Move("deliver coordinator>p1 Decision", "It cancels, and erases every trace of the payment."),
            Move("deliver coordinator>p1 Prepare", "A duplicate “Prepare” looks brand new, so it votes yes again!"),
            Move("deliver p1>coordinator Vote", "That’s a yes from both banks, but the coordinator’s abort is final."),
            Move("deliver coordinator>p2 Decision", "It cancels and forgets too."),
            Move("deliver coordinator>p1 Decision", "Alice’s bank promised twice, but never paid a cent."),
        ),
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a deaf bank": _DEAF_BANK}
