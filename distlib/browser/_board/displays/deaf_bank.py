"""The puzzle about banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import REQUEST, Payment, bank_states, change_in
from distlib.node import World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind

BIKE, TICKET = 80, 140
"""The prices of what Alice and Bob want to buy, in dollars."""


def _is_frozen(world: World) -> bool:
    """Return whether both banks are in doubt about an abort that only a crashed coordinator has on record."""
    is_silent = world.nodes["coordinator"] is None and state_of("coordinator", world) == tpc.ABORTED
    return is_silent and bank_states(world) == {tpc.IN_DOUBT}


@dataclass(frozen=True)
class _TrackedBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank with a ghost field: the board shows `has_ignored_abort`, but no handler depends on it."""

    has_ignored_abort: bool = False

    def on_message(self, source: str, message: Any) -> Any:
        node, effects = super().on_message(source, message)
        has_ignored_abort = not node.log and (self.has_ignored_abort or isinstance(message, tpc.Decision))
        return replace(node, has_ignored_abort=has_ignored_abort), effects


def _has_ignored_abort(name: str, world: World) -> bool:
    return getattr(world.nodes[name], "has_ignored_abort", False)


def _is_declined(world: World) -> bool:
    """Return whether Alice's money is frozen for a payment that has been aborted."""
    return bool(state_of("p1", world) == tpc.IN_DOUBT and state_of("coordinator", world) == tpc.ABORTED)


def _freezes_after_abort(step: Happening) -> bool:
    """Return whether Alice's bank votes yes after ignoring an abort."""
    return step.name == "p1" and _has_ignored_abort("p1", step.before) and change_in(step) == ("", tpc.IN_DOUBT)


def _aborts_without_timeout(step: Happening) -> bool:
    """Return whether a message makes the coordinator abort."""
    return step.name == "coordinator" and step.kind is Kind.DELIVER and change_in(step) == ("", tpc.ABORTED)


def _is_idle(world: World) -> bool:
    """Return whether the coordinator isn't waiting for any votes."""
    return not getattr(world.nodes["coordinator"], "missing", None)


def _ignores_decision(step: Happening) -> bool:
    """Return whether a decision reaches a bank that hasn't voted."""
    return step.kind is Kind.DELIVER and isinstance(step.subject, tpc.Decision) and not state_of(step.name, step.after)


class Wishes(Payment):
    """Shows on each bank's card what its customer wants to buy, and whether the money for it is available."""

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name not in OWNERS:
            return None
        outlook, is_affordable = self._bike(world) if name == "p1" else self._ticket(world)
        item, price = ("bike", BIKE) if name == "p1" else ("ticket", TICKET)
        return [Entry(f"${price} {item}: {outlook}", is_firm=is_affordable, symbol=item)]

    def _bike(self, world: World) -> tuple[str, bool]:
        if state_of("p1", world) == tpc.IN_DOUBT:
            return "declined" if _is_declined(world) else "only $60 free", False
        return ("can buy", True) if self.balance("p1", world) >= BIKE else ("$20 short", False)

    def _ticket(self, world: World) -> tuple[str, bool]:
        if self.balance("p2", world) >= TICKET:
            return "can buy", True
        is_off = tpc.ABORTED in (state_of("coordinator", world), state_of("p2", world))
        return "can’t buy" if is_off else "$40 short", False

    def disk(self, name: str, saved: Any) -> str:
        is_frozen = name == "p1" and saved and TRANSFER in saved and saved[TRANSFER].state == tpc.IN_DOUBT
        return "$40 frozen" if is_frozen else super().disk(name, saved)


class DeafPayment(Wishes):
    """The story of the banks that ignore a decision that arrives before `Prepare`."""

    title = "A deaf bank"
    story = (
        "Alice is sending Bob $40 towards a $140 concert ticket. If the payment is aborted, she’ll buy a bike instead. "
        "These banks love paperwork, and only “Prepare” opens a file. Until “Prepare” arrives, a bank ignores “Abort”."
    )
    goal = "Get a bank to ignore “Abort”, and then to move the money."
    boast = "No “Prepare”, no file. No file, nothing to abort. We have procedures here."
    last_word = "Vote all you like. No money moves without a “Commit”, properly stamped."
    scenery = "village"
    prelude = (REQUEST,)
    opening = "The coordinator has sent each bank a “Prepare”. If Alice’s bank votes yes, it freezes her $40."
    asked = ("coordinator",)
    experiments = (
        Experiment(
            "La la la",
            "Get a bank to ignore an “Abort”.",
            "The payment is off, but this bank would still happily vote for it.",
            _ignores_decision,
        ),
        Experiment(
            "Zombie payment",
            "Get a bank to vote yes after the other bank has cancelled.",
            "One bank has buried the payment, and the other has just promised to go ahead.",
            lambda step: change_in(step) == ("", tpc.IN_DOUBT) and tpc.ABORTED in bank_states(step.after),
        ),
        Experiment(
            "Frozen assets",
            "Leave both banks in doubt about an aborted payment, with nobody to ask.",
            "One crash froze Alice’s $40, because only the coordinator knew the outcome.",
            lambda step: _is_frozen(step.after),
        ),
    )
    guarantees = (
        Guarantee(
            "Once her bank gets “Abort”, Alice can shop.",
            _freezes_after_abort,
            hint="Make the coordinator give up early. Can its “Abort” overtake its “Prepare”?",
            headline="Alice’s card is declined",
            why=(
                "“Abort” overtook “Prepare” and found no file, so Alice’s bank binned it. The bank then voted yes and "
                "froze $40 for a dead payment. Alice can’t buy her bike until the bank hears “Abort” again."
            ),
            last_word="It hadn’t been asked yet. You can’t expect it to listen as well.",
        ),
        Guarantee("No money moves once a payment is aborted."),
        Guarantee(
            "The coordinator aborts only if it times out.",
            _aborts_without_timeout,
            hint="The coordinator counts votes in memory. What could it tell a waiting bank if it lost count?",
            headline="Bob misses the concert",
            why=(
                "No bank refused, and the coordinator never timed out. But the crash made the coordinator forget the "
                "payment, so it answered “Abort” when a bank asked for news. That’s safe, but Bob doesn’t get paid."
            ),
            last_word="When in doubt, abort. Bob can listen from the car park.",
        ),
    )
    hint = "Two yes votes normally mean “Commit”. Can you collect both, or make the coordinator forget its abort?"
    why = (
        "A deaf bank can miss “Abort” and vote yes, but a yes moves no money. Only “Commit” does, and an abort is "
        "final, so the bank just hears “Abort” again when it asks."
    )

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Replace the deaf banks with ones that record what they have ignored."""
        return {
            name: _TrackedBank(**vars(node)) if type(node) is mistakes.DeafBank else node
            for name, node in nodes.items()
        }

    def status(self, name: str, world: World) -> Label:
        if _has_ignored_abort(name, world):
            return Label("ignored “Abort”", "wait")
        is_deaf = name in OWNERS and not state_of(name, world)
        return Label("no file yet") if is_deaf else super().status(name, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if _ignores_decision(step):
            return "It has no file on this payment, so the decision goes straight in the bin."
        if _aborts_without_timeout(step) and isinstance(step.subject, tpc.Ask):
            return "“What payment?” The coordinator has forgotten it, so it plays safe and aborts."
        if step.name == "coordinator" and step.kind is Kind.START and not after:
            return "It has forgotten the whole payment. What will it tell a bank that asks for news?"
        if state_of("coordinator", step.before) != tpc.ABORTED:
            return ""
        if step.name not in OWNERS:
            return self._coordinator_twist(step)
        if (before, after) == ("", tpc.IN_DOUBT):
            if bank_states(step.after) == {tpc.IN_DOUBT}:
                return "It votes yes too. Two yes votes normally mean “Commit”…"
            if step.name == "p1":
                return "It solemnly votes yes, and freezes $40 for an aborted payment."
            return "It solemnly votes yes to an aborted payment."
        return "Now that it has a file, it listens, and cancels its half." if before != after == tpc.ABORTED else ""

    def _coordinator_twist(self, step: Happening) -> str:
        has_restarted = any(isinstance(message, tpc.Recover) for *_, message in step.before.in_flight)
        match step.kind, step.subject:
            case Kind.DELIVER, tpc.Vote(answer="yes") if has_restarted:
                return "It isn’t counting votes, so it ignores this one."
            case Kind.DELIVER, tpc.Vote(answer="yes"):
                return "It stopped counting votes when it aborted."
            case Kind.DELIVER, tpc.Ask():
                return "It answers “Abort”. Whether that arrives is up to you."
            case Kind.START, _:
                return "It reads “abort” from its disk."
        return ""

    def warning(self, world: World) -> str:
        if state_of("coordinator", world) != tpc.ABORTED:
            return super().warning(world)
        if _is_declined(world):
            return "Aborted, but Alice’s $40 is frozen. No bike!"
        if state_of("p2", world) == tpc.IN_DOUBT:
            return "Aborted, but Bob’s bank still expects $40."
        unaware = [bank for bank in OWNERS if not state_of(bank, world)]
        if len(unaware) == 1:
            return f"Aborted, but {OWNERS[unaware[0]]}’s bank could still vote yes."
        return "Aborted, but neither bank knows." if unaware else ""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if bank_states(world) == {tpc.ABORTED} and state_of("coordinator", world) == tpc.ABORTED:
            return stake._replace(note="No money has moved, and Alice can buy her bike.")
        return stake

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        waiting = (bank for bank in OWNERS if state_of(bank, world) == tpc.IN_DOUBT)
        return next(((bank, TRANSFER) for bank in waiting), None) if _is_idle(world) else ("coordinator", TRANSFER)


DISPLAYS: dict[str, Display] = {"a deaf bank": DeafPayment()}
