"""The puzzle about banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.banks import OPENING, OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.payments import REQUEST, Payment, bank_states, change_in
from distlib.node import World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind

BIKE = 80
"""The price of Alice's bike in dollars, which she can afford only if her payment to Bob is cancelled."""


@dataclass(frozen=True)
class _TrackedBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank with a ghost field: the board shows `has_ignored_abort`, but no handler depends on it."""

    has_ignored_abort: bool = False

    def on_message(self, source: str, message: Any) -> Any:
        node, effects = super().on_message(source, message)
        is_ignored = isinstance(message, tpc.Decision) and not self.log
        has_cancelled = bool(node.log) and not node.in_doubt()
        return replace(node, has_ignored_abort=(self.has_ignored_abort or is_ignored) and not has_cancelled), effects


def _has_ignored_abort(name: str, world: World) -> bool:
    return getattr(world.nodes[name], "has_ignored_abort", False)


def _is_aborted(world: World) -> bool:
    return bool(state_of("coordinator", world) == tpc.ABORTED)


def is_frozen(world: World) -> bool:
    """Return whether Alice's bank has frozen her money."""
    return bool(state_of("p1", world) == tpc.IN_DOUBT)


def _freezes_after_abort(step: Happening) -> bool:
    """Return whether Alice's bank votes yes after ignoring an abort."""
    return step.name == "p1" and _has_ignored_abort("p1", step.before) and change_in(step) == ("", tpc.IN_DOUBT)


def _blocks_after_abort(step: Happening) -> bool:
    """Return whether Alice's bank has ignored an abort, and no running node can repeat it."""
    world = step.after
    is_blocked = world.nodes["coordinator"] is None and bank_states(world) == {tpc.IN_DOUBT}
    return is_blocked and _has_ignored_abort("p1", world)


def _presumes_abort(step: Happening) -> bool:
    """Return whether a bank's question makes the coordinator abort."""
    return step.name == "coordinator" and isinstance(step.subject, tpc.Ask) and change_in(step) == ("", tpc.ABORTED)


def ignores_decision(step: Happening) -> bool:
    """Return whether a decision reaches a bank that has no record of the payment."""
    is_unknown = change_in(step) == ("", "")
    return step.kind is Kind.DELIVER and isinstance(step.subject, tpc.Decision) and is_unknown


class BikeMoney(Payment):
    """Shows how much Alice can spend, whether that is enough for her bike, and whether Bob has been paid."""

    bank_timer = "Time out: ask"

    def spendable(self, world: World) -> int:
        """Return the number of Alice's dollars that aren't frozen."""
        return self.balance("p1", world) - self.dollars_per_unit * is_frozen(world)

    def status(self, name: str, world: World) -> Label:
        if missing := getattr(world.nodes[name], "missing", None):
            return Label(f"{len(OWNERS) - len(missing[TRANSFER])} of 2 votes", "wait")
        return Label("hasn’t voted") if name in OWNERS and not state_of(name, world) else super().status(name, world)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return super().memory(name, node, changing) if name in OWNERS else None

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "p2":
            is_paid = self.balance(name, world) > OPENING
            return [Entry("Bob is paid" if is_paid else "Bob isn’t paid", is_firm=is_paid, symbol="person")]
        if name != "p1":
            return None
        is_affordable = self.spendable(world) >= BIKE
        text = "Can afford a bike" if is_affordable else "Can’t afford a bike"
        return [Entry(text, is_firm=is_affordable, symbol="bike")]

    def disk(self, name: str, saved: Any) -> str:
        has_promised = name == "p1" and saved and TRANSFER in saved and saved[TRANSFER].state == tpc.IN_DOUBT
        return "$40 frozen" if has_promised else super().disk(name, saved)

    def wallet(self, world: World, note: str, tone: str) -> Stake:
        """Return a stake that shows how much Alice can spend."""
        return Stake(note, tone, [("Alice can spend", f"${self.spendable(world)}")])


class _DeafPayment(BikeMoney):
    """The story of the banks that ignore a decision that arrives before `Prepare`."""

    title = "A deaf bank"
    story = (
        "Alice is paying Bob $40, but she’d rather buy an $80 bike. A computer, the coordinator, asks both banks to "
        "vote on the payment (“Prepare”), and calls it off (“Abort”) if a vote is late. When her bank votes yes, it "
        "freezes the $40. Until “Prepare” arrives, a bank ignores “Abort”."
    )
    goal = "Get a bank to ignore “Abort”, and then to move the money."
    boast = "Why cancel a payment that you’ve never heard of? We have procedures here."
    last_word = "My banks may be deaf, but they never lose a cent."
    scenery = "village"
    prelude = (REQUEST, "deliver coordinator>p2 Prepare", "deliver p2>coordinator Vote")
    opening = "Bob’s bank has voted yes to the payment. The coordinator is waiting for Alice’s bank to vote."
    without_plug = (*OWNERS,)
    asked = ("coordinator", *OWNERS)
    experiments = (
        Experiment(
            "La la la",
            "Get a bank to ignore an “Abort”.",
            "The payment is off, but this bank would still happily vote for it.",
            ignores_decision,
        ),
        Experiment(
            "Zombie payment",
            "Get a bank to vote yes after the other bank has cancelled.",
            "One bank has buried the payment, and the other has just promised to go ahead.",
            lambda step: change_in(step) == ("", tpc.IN_DOUBT) and tpc.ABORTED in bank_states(step.after),
        ),
        Experiment(
            "Never heard of it",
            "Make the coordinator abort without a timeout or a “No” vote.",
            "A crash made it forget the payment, so “Abort” was the only safe answer.",
            _presumes_abort,
        ),
    )
    guarantees = (
        Guarantee(
            "Once her bank gets “Abort”, Alice can shop.",
            _freezes_after_abort,
            hint="Make the coordinator time out. Can its “Abort” overtake its “Prepare”?",
            headline="Alice’s card is declined",
            why=(
                "“Abort” overtook “Prepare”, so Alice’s bank ignored it. The bank then froze $40 for a dead payment, "
                "and the money stays frozen until it hears “Abort” again."
            ),
            last_word="So it missed one “Abort”. It can ask the coordinator, or Bob’s bank.",
        ),
        Guarantee(
            "A missed “Abort” can always be repeated.",
            _blocks_after_abort,
            hint="Her bank can ask two machines. If you crash one, which message must the other never receive?",
            headline="Alice is on hold",
            why=(
                "Both banks voted yes, so neither may cancel by itself, and the only machine that knows the decision "
                "is down. Until it restarts, asking is useless. This is called blocking."
            ),
            last_word="All right, the money is stuck. But stuck money is very safe money.",
        ),
        Guarantee("No money moves once a payment is aborted."),
    )
    hint = "Two yes votes normally mean “Commit”. Can you collect both, or make the coordinator forget its abort?"
    why = (
        "A deaf bank can freeze money, but only “Commit” moves it. The coordinator saves its abort on disk and never "
        "changes its mind, so a bank that keeps asking will hear “Abort” again."
    )

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Replace the deaf banks with ones that record what they have ignored."""
        return {
            name: _TrackedBank(**vars(node)) if type(node) is mistakes.DeafBank else node
            for name, node in nodes.items()
        }

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Hide the button of Bob's bank until Alice's bank has settled the payment, since only a recovery needs it."""
        return "" if name == "p2" and not is_settled("p1", world) else super().action(name, timer, world)

    def figure(self, name: str, world: World) -> str:
        return "$40 frozen" if name == "p1" and is_frozen(world) else super().figure(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        return None if name == "p2" else super().entries(name, world)

    def disk(self, name: str, saved: Any) -> str:
        return "" if name in OWNERS else super().disk(name, saved)  # the player can't crash a bank

    def status(self, name: str, world: World) -> Label:
        if state_of(name, world) == tpc.IN_DOUBT:
            return Label("voted yes", "wait")
        is_deaf = _has_ignored_abort(name, world) and not state_of(name, world)
        return Label("ignored “Abort”", "wait") if is_deaf else super().status(name, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name not in OWNERS:
            return self._coordinator_twist(step, after)
        if ignores_decision(step):
            return "“Abort what?” It hasn’t seen “Prepare”, so this goes straight in the bin."
        if (before, after) == ("", tpc.IN_DOUBT):
            vote = "It votes yes and freezes Alice’s $40." if step.name == "p1" else "It votes yes."
            return f"{vote} Now it is in doubt: it may not cancel until it hears the decision."
        if (before, after) == (tpc.IN_DOUBT, tpc.ABORTED):
            outcome = "unfreezes Alice’s $40" if step.name == "p1" else "cancels"
            return f"It has seen “Prepare”, so it listens and {outcome}."
        if (before, after) == ("", tpc.ABORTED):
            return "It hasn’t voted, so it is free to cancel. It saves that on disk and answers “Abort”."
        return "It asks the coordinator and the other bank what was decided." if step.kind is Kind.TIMER else ""

    def _coordinator_twist(self, step: Happening, after: str) -> str:
        if _presumes_abort(step):
            return "“What payment?” It has forgotten the payment, so it plays safe and aborts."
        match step.kind, step.subject:
            case Kind.TIMER, _:
                return "It gives up and sends “Abort”. You choose what arrives first."
            case Kind.CRASH, _:
                return "Now a bank that is in doubt can only ask the other bank."
            case Kind.START, _ if not after:
                return "It has forgotten the whole payment. What will it tell a bank that asks?"
            case Kind.DELIVER, tpc.Vote() if _is_aborted(step.before):
                return "Too late: it stopped counting votes when it aborted."
        return ""

    def stake(self, world: World) -> Stake:
        if state_of("p1", world) == tpc.COMMITTED:
            return self.wallet(world, "Alice has paid, so no bike today.", "good")
        if is_frozen(world):
            return self.wallet(world, self._outlook(world), "wait")
        if _has_ignored_abort("p1", world):
            return self.wallet(world, "Her bank could still freeze $40.", "wait")
        return self.wallet(world, "Alice can afford her bike.", "good")

    def _outlook(self, world: World) -> str:
        """Say who could unfreeze Alice's money."""
        if not _is_aborted(world):
            return "$40 is frozen until her bank hears the decision."
        if world.nodes["coordinator"] is not None:
            return "$40 is frozen until “Abort” is repeated."
        if not state_of("p2", world):
            return "Bob’s bank hasn’t voted, so it can still answer “Abort”."
        if state_of("p2", world) == tpc.ABORTED:
            return "Bob’s bank has cancelled, so it can repeat “Abort”."
        if _has_ignored_abort("p1", world):
            return "$40 is frozen, and no running machine knows the decision."
        return "Alice is stuck, but her bank hasn’t missed an “Abort”."

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        if getattr(world.nodes["coordinator"], "missing", None):
            return "coordinator", TRANSFER
        return next(((bank, TRANSFER) for bank in OWNERS if state_of(bank, world) == tpc.IN_DOUBT), None)


DISPLAYS: dict[str, Display] = {"a deaf bank": _DeafPayment()}
