"""The blueprint for "one yes": which votes the coordinator needs, and what it does when one of them is overdue."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from distlib.browser._board.changes.payments import AMOUNTS
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.displays.banks import OWNERS, state_of, tpc
from distlib.browser._board.displays.payments import REQUEST, Payment
from distlib.node import Send, SetTimer, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _Coordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator whose commit rule is set by `needs`, and whose response to a timeout is set by `silence`."""

    needs: str = "each"
    silence: str = "abort"
    voters: tuple[str, ...] = ()  # in memory: the sender of each yes that has been counted

    def on_vote(self, bank: str, transfer: str, answer: str) -> Any:
        if transfer not in self.missing:
            return self, ()
        if answer == "no":
            return self.decide(transfer, tpc.ABORTED)
        if bank in self.voters and self.needs != "two":
            return self, ()
        node = replace(self, voters=(*self.voters, bank))
        is_enough = bank == "p1" if self.needs == "payer" else len(node.voters) == len(self.banks)
        return node.decide(transfer, tpc.COMMITTED) if is_enough else (node, ())

    def decide(self, transfer: str, state: str) -> Any:
        return tpc.Coordinator.decide(replace(self, voters=()), transfer, state)

    def on_timer(self, transfer: str) -> Any:
        if self.silence == "retry":
            silent = [bank for bank in self.banks if bank not in self.voters]
            requests = [Send(bank, tpc.Prepare(transfer, AMOUNTS[bank])) for bank in silent]
            return self, (*requests, SetTimer(transfer, self.timeout))
        node, effects = self.decide(transfer, tpc.ABORTED)
        keeps_counting = self.silence == "reopen"
        return replace(node, missing=self.missing, voters=self.voters) if keeps_counting else node, effects


class _OneVoteBank(tpc.Bank):  # type: ignore[misc]
    """A bank that ignores a duplicate `Prepare`, so that it never sends a second vote."""

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        return (self, ()) if transfer in self.log else super().on_prepare(coordinator, transfer, amount)


def _no_bank_blocks_another(world: World) -> bool:
    """Check that no running bank is waiting for a decision, unless the coordinator itself is down."""
    return world.nodes["coordinator"] is None or bool(tpc.nobody_in_doubt(world))


class _Votes(Payment):
    """Shows any of the designs."""

    verdict = "{idle} heard “Abort”, but {moved} heard “Commit”."

    def __init__(self, silence: str) -> None:
        super().__init__()
        self.retries = silence == "retry"
        self.coordinator_timer = "Time out: ask again" if self.retries else "Time out: abort"

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != "coordinator" or not node.missing:
            return super().memory(name, node, changing)
        if node.needs == "two":
            return [("", f"yes votes: {len(node.voters)} of 2")]
        needed = ["p1"] if node.needs == "payer" else OWNERS
        return [("", ", ".join(f"{OWNERS[bank]} {'✓' if bank in node.voters else '?'}" for bank in needed))]

    def _is_blocked(self, world: World) -> bool:
        is_undecided = world.nodes["p2"] is None and not state_of("coordinator", world)
        return self.retries and is_undecided and state_of("p1", world) == tpc.IN_DOUBT

    def warning(self, world: World) -> str:
        if state_of("coordinator", world) == tpc.COMMITTED:
            if not state_of("p2", world):
                return "Committed, but Bob’s bank hasn’t heard of the payment!"
            if state_of("p2", world) == tpc.ABORTED:
                return "Committed, but Bob’s bank has already cancelled!"
        return super().warning(world)

    def harm(self, world: World) -> str:
        return "$40 on hold forever" if self._is_blocked(world) else super().harm(world)

    def _verdict(self, world: World) -> str:
        return (
            "Alice can’t spend her $40, and Bob can’t have it." if self._is_blocked(world) else super()._verdict(world)
        )


_ASKED = "The coordinator has sent “Prepare” to both banks."
_ALICE_VOTES, _BOB_VOTES = (f"deliver coordinator>{bank} Prepare" for bank in OWNERS)
_ALICES_YES, _BOBS_YES = (f"deliver {bank}>coordinator Vote" for bank in OWNERS)

_STORIES: dict[str, dict[str, Any]] = {
    "payer": {
        "so_far": _ASKED,
        "script": (
            Move(_ALICE_VOTES, "Alice has the money, so her bank votes yes. The engineer delays the other “Prepare”."),
            Move(_ALICES_YES, "The paying bank has said yes, so the coordinator commits."),
        ),
        "why": (
            "Alice’s bank could pay, but Bob’s bank had promised nothing, and didn’t even know the amount. Receiving "
            "the money is half of the payment."
        ),
        "last_word": "Who would turn down $40? A bank that I kept in the dark.",
    },
    "two": {
        "so_far": _ASKED,
        "script": (
            Move(_ALICE_VOTES, "It votes yes, exactly once. The engineer delays the other “Prepare”."),
            Move(_ALICES_YES, "That’s one yes."),
            Move(_ALICES_YES, "The engineer duplicates the message. That’s a second yes, so it commits."),
        ),
        "why": (
            "Alice’s bank voted only once, but the network delivered that vote twice. The coordinator counted to two "
            "before Bob’s bank had heard of the payment."
        ),
        "last_word": "One bank, one vote, one photocopier.",
    },
    "retry": {
        "so_far": _ASKED,
        "script": (
            Move(_ALICE_VOTES, "It votes yes, and puts Alice’s $40 on hold until it hears the decision."),
            Move(_ALICES_YES, "It ticks off Alice’s bank, and waits for Bob’s."),
            Move("timer coordinator", "Bob’s bank is silent, so the coordinator asks again."),
            Move("crash p2", "The engineer unplugs Bob’s bank for good. The coordinator will be asking forever."),
        ),
        "why": (
            "No money vanished, but a dead bank never votes, so the coordinator never decides. Alice’s bank has "
            "promised the $40, and can’t release it without a decision."
        ),
        "last_word": "Your payment is important to us. Please continue to hold.",
    },
    "reopen": {
        "so_far": "Both banks have voted yes. The coordinator has Bob’s vote, and Alice’s is still in flight.",
        "script": (
            *map(Move, (_ALICE_VOTES, _BOB_VOTES, _BOBS_YES)),
            Move("timer coordinator", "The engineer delays Alice’s yes until the coordinator gives up and aborts."),
            Move("deliver coordinator>p2 Decision"),
            Move(_ALICES_YES, "Here comes the late yes. Both banks are ticked off, so it commits after all."),
        ),
        "why": (
            "Both banks did vote yes, but Bob’s bank had already acted on “Abort” when the coordinator changed its "
            "mind. Banks act on an abort just as they do on a commit."
        ),
        "last_word": "Better late than never, I always say. Bob doesn’t.",
    },
    "abort": {
        "so_far": _ASKED,
        "script": (
            Move(_ALICE_VOTES, "It votes yes. The engineer copies your trick, and delays the other “Prepare”."),
            Move(_ALICES_YES, "One yes used to be enough. Now it only ticks off Alice’s bank."),
            Move(_ALICES_YES, "The engineer resends the yes, but Alice’s bank already has its tick."),
            Move("timer coordinator", "Bob’s bank is still silent, so the coordinator aborts for good."),
            Move("deliver coordinator>p2 Decision", "It doesn’t need to know the amount to cancel."),
            Move("deliver coordinator>p1 Decision", "Alice’s $40 is hers again, and she can try another payment."),
        ),
        "why": (
            "This is two-phase commit: it takes a unanimous vote to commit, a timeout aborts, and either decision is "
            "final. One slow bank can cancel a good payment, and banks still have to wait if the coordinator is down."
        ),
        "last_word": "It holds! I always said that things would turn out fine.",
    },
}
"""The engineer's attacks, keyed by the option that each exploits. The attack on "abort" fails."""


def _draft(needs: str, silence: str) -> Draft:
    coordinator = partial(_Coordinator, needs=needs, silence=silence)
    nodes = chapter.banks(2, coordinator=coordinator, bank=_OneVoteBank if needs == "two" else tpc.Bank)
    story = _STORIES[silence if needs == "each" else needs]
    return Draft(
        display=_Votes(silence),
        arguments={"nodes": nodes, "eventually_possible": {"no bank blocks another": _no_bank_blocks_another}},
        **{**story, "script": (Move(REQUEST), *story["script"])},
    )


BLUEPRINTS = {
    "one yes": Blueprint(
        goal="Pay Bob, and never lose the $40 or freeze it forever.",
        premise=(
            "A bank that votes yes puts the money on hold until it hears the decision. The other bank may die and"
            " never vote."
        ),
        decisions=(
            Decision(
                "needs",
                "When does the coordinator commit?",
                (
                    Option(
                        "two",
                        "Commit on the second yes",
                        "Each bank votes only once, so two votes mean two banks.",
                        "ticket",
                    ),
                    Option(
                        "each",
                        "Commit on a full checklist",
                        "It lists the banks by name, and ticks off each one’s yes.",
                        "check",
                    ),
                    Option(
                        "payer",
                        "Commit on the payer’s yes",
                        "Only Alice’s bank can run out of money, so its vote decides.",
                        "bank",
                    ),
                ),
            ),
            Decision(
                "silence",
                "What if a vote doesn’t arrive?",
                (
                    Option(
                        "abort",
                        "Time out, and abort for good",
                        "It cancels the payment, even if a yes turns up a moment later.",
                        "ban",
                    ),
                    Option(
                        "reopen",
                        "Time out, but keep counting",
                        "It aborts, but commits after all if the missing yes turns up.",
                        "undo",
                    ),
                    Option(
                        "retry",
                        "Never give up on a vote",
                        "It keeps asking the silent bank until it gets an answer.",
                        "send",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
