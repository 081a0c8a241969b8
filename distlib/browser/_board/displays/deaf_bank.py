"""The puzzle about banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from dataclasses import dataclass, replace
from itertools import permutations
from typing import Any

from distlib.browser._board.display import Display, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.payments import REQUEST, SETTING, Payment, bank_states, change_in, has_sent_yes
from distlib.node import World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind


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


def _has_voted_both_ways(bank: str, world: World) -> bool:
    return has_sent_yes(bank, world) and (bank, "coordinator", tpc.Vote(TRANSFER, "no")) in world.in_flight


def _is_idle(world: World) -> bool:
    """Return whether the coordinator isn't waiting for any votes."""
    return not getattr(world.nodes["coordinator"], "missing", None)


def _ignores_decision(step: Happening) -> bool:
    """Return whether a decision reaches a bank that hasn't voted."""
    return step.kind is Kind.DELIVER and isinstance(step.subject, tpc.Decision) and not state_of(step.name, step.after)


class DeafPayment(Payment):
    """The story of the banks that ignore a decision that arrives before `Prepare`."""

    title = "A deaf bank"
    story = SETTING + "These banks love paperwork: “Prepare” opens a file, and only payments on file get attention."
    goal = "Get a bank to ignore “Abort”, and then to move the money."
    boast = "No “Prepare”, no file. No file, nothing to abort. We have procedures here."
    last_word = "Vote all you like. No money moves without a “Commit”, properly stamped."
    scenery = "village"
    prelude = (REQUEST,)
    opening = "The coordinator has sent each bank a “Prepare”, which asks for its vote."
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
            "After an “Abort”, a bank never votes yes.",
            lambda step: _has_ignored_abort(step.name, step.before) and change_in(step) == ("", tpc.IN_DOUBT),
            hint="Make the coordinator give up early. Can its “Abort” overtake its “Prepare”?",
            headline="A yes after an “Abort”",
            why=(
                "“Abort” overtook “Prepare” and found no file, so the bank binned it and then voted yes. It is "
                "now in doubt, and it will stay that way until it asks the coordinator for news."
            ),
            last_word="It hadn’t been asked yet. You can’t expect it to listen as well.",
        ),
        Guarantee("No money moves once a payment is aborted."),
        Guarantee(
            "A bank never votes both yes and no.",
            lambda step: any(_has_voted_both_ways(bank, step.after) for bank in OWNERS),
            hint="Get a bank to vote yes and then cancel. What would it say if the same question reached it again?",
            headline="First yes, then no",
            why=(
                "The bank voted yes and was told to abort. When a duplicate “Prepare” arrived, it checked its file, "
                "found “cancelled” and sent “No”. That does no harm, because the coordinator has already decided."
            ),
            last_word="It isn’t contradicting itself. It’s keeping up with events.",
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
        if _has_voted_both_ways(name, world):  # the headline covers the envelopes, so the card has to show this
            return Label("said yes, then no", "bad")
        is_deaf = name in OWNERS and not state_of(name, world)
        return Label("no file yet") if is_deaf else super().status(name, world)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if _ignores_decision(step):
            return "It has no file on this payment, so the decision goes straight in the bin."
        if state_of("coordinator", step.before) != tpc.ABORTED:
            return ""
        if step.name not in OWNERS:
            return self._coordinator_twist(step)
        if (before, after) == ("", tpc.IN_DOUBT):
            if bank_states(step.after) == {tpc.IN_DOUBT}:
                return "It votes yes too. Two yes votes normally mean “Commit”…"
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
        if _is_frozen(world):
            return "Alice’s $40 is on hold, and neither bank knows that the payment is off."
        for bank, other in permutations(OWNERS):
            match state_of(bank, world), state_of(other, world):
                case "", "":
                    return "The payment is off, but neither bank knows."
                case tpc.IN_DOUBT, "":
                    return "One bank has voted yes to an aborted payment."
                case tpc.IN_DOUBT, tpc.IN_DOUBT:
                    return "Both banks have promised to go ahead with an aborted payment!"
                case tpc.ABORTED, "":
                    return f"One bank has cancelled, but {OWNERS[other]}’s bank could still vote yes."
                case tpc.ABORTED, tpc.IN_DOUBT:
                    return f"One bank has cancelled, but {OWNERS[other]}’s bank is ready to go ahead!"
        return ""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if bank_states(world) == {tpc.ABORTED} and state_of("coordinator", world) == tpc.ABORTED:
            return stake._replace(note="Both banks have cancelled, and no money has moved.")
        return stake

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        waiting = (bank for bank in OWNERS if state_of(bank, world) == tpc.IN_DOUBT)
        return next(((bank, TRANSFER) for bank in waiting), None) if _is_idle(world) else ("coordinator", TRANSFER)


DISPLAYS: dict[str, Display] = {"a deaf bank": DeafPayment()}
