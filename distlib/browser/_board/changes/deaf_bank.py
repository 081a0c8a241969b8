"""The engineer's shortcuts for the banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import adds_up, voting
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.banks import OPENING, OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.deaf_bank import BikeMoney, ignores_decision, is_frozen
from distlib.node import Map, Save, World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind

_TOTAL = "total"
"""The log entry that holds the sum of the payments that a bank has forgotten."""
_RUMOUR = ("p2", "p1", tpc.Decision(TRANSFER, tpc.ABORTED))


class _TidyBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that keeps only its balance once a transfer has been settled."""

    def settle(self, transfer: str, state: str) -> Any:
        node, (cancellation, _) = super().settle(transfer, state)
        log = Map({_TOTAL: tpc.Entry(tpc.COMMITTED, node.balance() - self.opening)})
        return replace(node, log=log), (cancellation, Save(log))


def _times_paid(bank: str, world: World) -> int:
    """Return how many times a bank has carried out its half of the transfer."""
    node: Any = world.nodes[bank]
    return int(abs(node.balance() - OPENING))


def _pays_once(world: World) -> bool:
    """Check that Alice pays at most once."""
    return _times_paid("p1", world) <= 1


class _Tidy(BikeMoney):
    goal = "Make Alice pay twice."
    bank_timer = coordinator_timer = ""

    def balance(self, bank: str, world: World) -> int:
        return OPENING + (-1 if bank == "p1" else 1) * _times_paid(bank, world) * self.dollars_per_unit

    def status(self, name: str, world: World) -> Label:
        has_forgotten = name in OWNERS and _times_paid(name, world) and not state_of(name, world)
        return Label("“What payment?”") if has_forgotten else super().status(name, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if ignores_decision(step):
            return "“Commit what?” With no “Prepare” on record, it is deaf again."
        if isinstance(step.subject, tpc.Decision):
            if not _pays_once(step.after):
                return "It pays Bob the $40 all over again."
            return "It moves the $40, and then forgets that the payment ever existed."
        if isinstance(step.subject, tpc.Prepare) and not before:
            if _times_paid(step.name, step.before):
                return "This looks like a brand new payment, so it freezes another $40."
            return "It votes yes and freezes Alice’s $40."
        return ""

    def harm(self, world: World) -> str:
        return "" if _pays_once(world) else "Alice pays twice"

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return self.wallet(world, "One $40 payment has cost Alice $80.", "bad")
        if not _times_paid("p1", world):
            return self.wallet(world, "Alice hasn’t paid yet.", "good")
        if is_frozen(world):
            return self.wallet(world, "Alice has paid, and another $40 is frozen!", "wait")
        return self.wallet(world, "Alice has paid once.", "good")


class _OffhandBank(mistakes.CarelessBank, mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that tells a peer that an unknown transfer has been aborted, but doesn't log the abort."""


class _Offhand(BikeMoney):
    goal = "Get Bob paid while Alice keeps her $40."
    asked = OWNERS
    coordinator_timer = ""
    verdict = "{moved} told {idle} “Abort”, and then voted yes."

    def timer(self, name: str, timer: Hashable) -> str:
        return super().timer(name, timer) if name == "p1" else ""

    def twist(self, step: Happening, before: str, after: str) -> str:
        if (before, after) == (tpc.IN_DOUBT, tpc.ABORTED):
            return "It believes Bob’s bank and unfreezes the $40. Alice is off to the bike shop."
        if before or step.kind is not Kind.DELIVER:
            return ""
        match step.subject:
            case tpc.Ask():
                return "It has never heard of this payment, so it answers “Abort” and thinks no more about it."
            case tpc.Prepare() if _RUMOUR in step.before.in_flight:
                return "It has just told Alice’s bank that the payment is off, and now it cheerfully votes yes!"
        return ""

    def warning(self, world: World) -> str:
        if _RUMOUR not in world.in_flight:
            return super().warning(world) if state_of("coordinator", world) else ""
        if state_of("p2", world):
            return "Bob’s bank has said both “Abort” and “Yes”!"
        return "Bob’s bank has said “Abort”, but it could still vote yes."

    def harm(self, world: World) -> str:
        return super().harm(world) and "The bank pays for half a bike"


_DEAF_BANK = (
    Change(
        title="Shred the paperwork",
        star=0,
        rule="A bank forgets a payment as soon as the money has moved.",
        so_far="Bob’s bank has voted yes. One more yes, and the coordinator will send “Commit”.",
        hint="Let Alice pay, and then use Resend. Which old message would make her bank listen to “Commit” again?",
        why=(
            "The bank had forgotten the payment, so a duplicate “Prepare” looked new, and a duplicate “Commit” paid "
            "it again. A bank can only recognize a duplicate if it has kept a record."
        ),
        boast="Send “Commit” twice if you like. My bank will be deaf to the second one.",
        last_word="We have no record of charging her twice. Or once.",
        display=_Tidy(),
        arguments={
            **voting(tpc.Coordinator, _TidyBank, counted=["p2"]),
            "always": {"paid once": _pays_once},
            "crashes": 0,
            "timers": 0,
        },
    ),
    Change(
        title="Let the banks gossip",
        star=1,
        rule="A bank that is asked for news before it has voted answers “Abort”, and saves nothing.",
        so_far="Alice’s bank has voted yes and frozen her $40. If it times out, it asks Bob’s bank for news.",
        hint="Suppose Bob’s bank tells Alice’s bank “Abort”. What stops it from voting yes afterwards?",
        why=(
            "Alice’s bank cancelled on the word of Bob’s bank, which kept no record and then voted yes. A bank may "
            "ignore an early “Abort” that it receives, but it must stand by one that it sends."
        ),
        boast="One quick chat unfreezes the money, and there’s no form to fill in!",
        last_word="It said “Abort”, saved nothing and voted yes. This is why we have forms.",
        display=_Offhand(),
        arguments={
            **voting(tpc.Coordinator, _OffhandBank, counted=["p1"]),
            "always": {"all or nothing": adds_up},
            "crashes": 0,
            "timers": {"coordinator": 0, "p2": 0},
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a deaf bank": _DEAF_BANK}
