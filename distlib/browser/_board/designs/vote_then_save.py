"""The blueprint for "vote, then save": when a bank votes, and what it does with its promise after a restart."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from distlib.browser._board.changes.payments import PURCHASE, ShoppingBank, dollars, has_shopped, same_outcome
from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.vote_then_save import Forgetful, Holding, no_overdraft
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import OPENING, OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import Map, Save, Send, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _Bank(ShoppingBank):
    """A bank whose `order` says when it sends its vote, and whose `recovery` says what it does after a crash."""

    price = 2
    log: Map = Map()  # on disk: the transfer and the purchase
    order: str = "after"
    recovery: str = "hold"
    has_card: bool = False
    is_hold_lifted: bool = False  # in memory: whether it has restarted in doubt without restoring the hold

    def on_start(self, saved: Map | None) -> Any:
        node, effects = super().on_start(saved)
        if node.in_doubt() and self.recovery == "pay":
            node, effects = node.settle(TRANSFER, tpc.COMMITTED)
        elif node.in_doubt() and self.recovery == "ask":
            node = replace(node, is_hold_lifted=True)
        return node, (*effects, *(node.open_shop() if self.has_card else ()))

    def can_pay(self, units: int) -> bool:
        without_holds = replace(self, log=self.log - set(self.in_doubt()))
        return ShoppingBank.can_pay(without_holds if self.is_hold_lifted else self, units)

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        if transfer not in self.log and not self.can_pay(-amount):
            return self, (Send(coordinator, tpc.Vote(transfer, "no")),)
        node, effects = super().on_prepare(coordinator, transfer, amount)
        if self.order == "during":  # a save takes effect only when the disk finishes, which may be after the vote
            effects = tuple(sorted(effects, key=lambda effect: isinstance(effect, Save)))
        return node, effects


def _all_or_nothing(world: World) -> bool:
    """Check that if any node has committed the payment, both banks know of it and no node has aborted it."""
    states = [state_of(name, world) for name in ("coordinator", *OWNERS)]
    return tpc.COMMITTED not in states or (same_outcome(world) and all(states[1:]))


class _Halves(Forgetful):
    """Shows the designs in which only half of the payment happens."""

    coordinator_timer = "Time out: abort"
    verdict = "{moved} paid, although the decision was “Abort”."


class _Boots(Holding):
    """Shows the designs that the engineer attacks by sending Alice shopping."""

    triumph = "A promise that survives"
    asked = ("coordinator",)

    def __init__(self, recovery: str) -> None:
        super().__init__()
        self.question = Label("Hold the $40?") if recovery == "ask" else self.question

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name == "p1" and node.in_doubt() and node.is_hold_lifted:
            return [("", "nothing on hold")]
        return super().memory(name, node, changing)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Decision) and has_shopped(step.name, step.before):
            return "So the hold was needed. “Commit” is an order, and the bank pays $40 out of Alice’s last $20."
        return super().twist(step, before, after)

    def warning(self, world: World) -> str:
        if state_of("p1", world) == tpc.IN_DOUBT:
            if world.nodes["p1"] is None:
                return "Alice’s bank is down, but its promise is on disk."
            if has_shopped("p1", world):
                return "Alice’s bank has promised $40, and has only $20!"
            if getattr(world.nodes["p1"], "is_hold_lifted", False):
                return "Alice’s bank has promised $40, but nothing is on hold!"
        if (state_of("p1", world), state_of("p2", world)) == (tpc.COMMITTED, tpc.IN_DOUBT):
            return "Only Alice’s bank has committed."
        return super().warning(world)


def _has_voted(bank: str) -> tuple[Move, ...]:
    """Return the routine moves after which the coordinator has counted one bank's yes."""
    return Move(REQUEST), Move(f"deliver coordinator>{bank} Prepare"), Move(f"deliver {bank}>coordinator Vote")


_BOB_HAS_VOTED = "The coordinator has a yes from Bob’s bank. The “Prepare” for Alice’s bank is still in flight."
_SAVED = "It saves its promise and votes yes, and the engineer pulls the plug."
_CRASH = (*_has_voted("p2"), Move("deliver coordinator>p1 Prepare", _SAVED, 2))
_COMMIT = Move("deliver p1>coordinator Vote", "It has both yes votes, so it commits.")
_SHOP = f"timer p1 {PURCHASE}"


def _draft(order: str, recovery: str) -> Draft:
    nodes = chapter.banks(2, bank=partial(_Bank, order=order, recovery=recovery))
    nodes["p1"] = replace(nodes["p1"], has_card=True)
    arguments = {"nodes": nodes, "always": {"all or nothing": _all_or_nothing, "no overdraft": no_overdraft}}
    if order == "during":
        return Draft(
            display=_Halves(),
            arguments=arguments,
            so_far="The coordinator has a yes from Alice’s bank. The “Prepare” for Bob’s bank is still in flight.",
            script=(
                *_has_voted("p1"),
                Move(
                    "deliver coordinator>p2 Prepare",
                    "It votes yes, and the engineer pulls the plug while the disk is still writing.",
                    1,
                ),
                Move("deliver p2>coordinator Vote", _COMMIT.note),
            ),
            why=(
                "The yes left while the disk was still writing, and the crash came before the write finished. Bob’s "
                "bank restarted with no promise to find, but its yes still counted."
            ),
            last_word="It was 99% saved. I do love a progress bar.",
        )
    if recovery == "pay":
        return Draft(
            display=_Halves(),
            arguments=arguments,
            so_far=_BOB_HAS_VOTED,
            script=(
                *_CRASH,
                Move("timer coordinator", "The engineer delays that yes until the coordinator gives up and aborts."),
                Move("deliver coordinator>p2 Decision"),
                Move("start p1", "It finds its promise on disk, and pays before “Abort” can reach it."),
            ),
            why=(
                "A yes is a promise to pay if the coordinator commits. This time the coordinator aborted while "
                "Alice’s bank was down, and the bank couldn’t learn that from its own disk."
            ),
            last_word="Such an honourable bank. It paid $40 to nobody at all.",
        )
    if recovery == "ask":
        return Draft(
            display=_Boots(recovery),
            arguments=arguments,
            so_far=_BOB_HAS_VOTED,
            script=(
                *_CRASH,
                _COMMIT,
                Move("start p1", "It finds its promise, and asks whether the $40 still needs to be on hold."),
                Move(_SHOP, "The question is still in flight and nothing is on hold, so Alice’s card works."),
            ),
            why=(
                "The promise survived the crash, but the hold didn’t, and Alice spent the money while her bank was "
                "waiting for an answer. The network can make that wait as long as it likes."
            ),
            last_word="I delayed one little question. Alice is a very fast shopper.",
        )
    return Draft(
        display=_Boots(recovery),
        arguments=arguments,
        so_far=_BOB_HAS_VOTED,
        script=(
            *_CRASH,
            _COMMIT,
            Move("start p1", "This time, the promise is on its disk. It puts the $40 back on hold, and asks for news."),
            Move(_SHOP, "The engineer sends Alice shopping. Card declined: she can spend only $60."),
            Move("deliver coordinator>p1 Decision", "It knows the amount and still has the money, so it pays."),
            Move("deliver coordinator>p2 Decision", "Bob gets his $40. The crash only made him wait."),
        ),
        why=(
            "This is write-ahead logging: the promise is on disk before the yes leaves, and recovery restores the hold "
            "from it. Every yes now waits for the disk, and the $40 stays on hold until the decision arrives."
        ),
        last_word="It’s slow, it’s right, and I hate it. Nobody show this to my benchmarks.",
    )


def _is_bob_paid(world: World) -> bool:
    return state_of("p1", world) == tpc.COMMITTED and dollars(world.saved["p2"]) > OPENING


BLUEPRINTS = {
    "vote, then save": Blueprint(
        goal="Keep the $40 safe, and don’t let Alice overdraw.",
        premise=(
            "A bank that votes yes puts the $40 on hold, but a crash erases that hold. Meanwhile, Alice has her "
            "eye on some boots."
        ),
        decisions=(
            Decision(
                "order",
                "When does a bank send its yes?",
                (
                    Option(
                        "during",
                        "Vote while saving",
                        "It starts writing its promise, and votes while the disk is busy.",
                        "bolt",
                    ),
                    Option(
                        "after",
                        "Vote after saving",
                        "It sits idle until the disk has finished, and only then votes.",
                        "disk",
                    ),
                ),
            ),
            Decision(
                "recovery",
                "What if it restarts and finds its promise?",
                (
                    Option(
                        "pay", "On restart, pay", "A promise is a promise, so it moves the $40 immediately.", "check"
                    ),
                    Option(
                        "hold",
                        "On restart, hold and then ask",
                        "It freezes the $40 again, and asks the coordinator what was decided.",
                        "lock",
                    ),
                    Option(
                        "ask",
                        "On restart, ask and then hold",
                        "It asks the coordinator, and freezes the $40 only if it has to.",
                        "question",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_bob_paid,
    )
}
