"""The puzzles about two-phase commit, each of which changes one rule of Alice's payment to Bob."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import Any

from distlib.browser._board.display import Display, Happening, Reason
from distlib.browser._board.displays.banks import OWNERS, Banks, HastyBanks, is_settled, state_of, tpc
from distlib.node import World
from distlib.runtimes.trace import Kind

_SETTING = "Alice is paying Bob $40. Both banks vote, and a coordinator tells them to commit (pay) or abort (cancel). "


class _Payment(Banks):
    key_sentence = -1
    goal = "Make money vanish, or appear out of thin air."
    normal = HastyBanks.normal
    bank_timer = "Time out: ask"
    shows_bank_memory = False
    """Whether the puzzle turns on a difference between a bank's memory and its disk."""

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return super().memory(name, node, changing) if self.shows_bank_memory or name not in OWNERS else None

    def timer(self, name: str, timer: Hashable) -> str:
        if name == "customer":
            return "Time out: retry"
        return self.bank_timer if name in OWNERS else "Time out: abort"

    def explain(self, step: Happening) -> str:
        if step.name == "customer" and step.kind is Kind.START:
            return "It sends its request again."
        if step.name == "customer":
            return ""
        if isinstance(step.subject, tpc.Begin) and not step.is_ignored and step.kind is Kind.DELIVER:
            return "It sends each bank the amount, and asks for its vote."
        return self.twist(step, state_of(step.name, step.before), state_of(step.name, step.after)) or (
            super().explain(step)
        )

    def twist(self, step: Happening, before: str, after: str) -> str:
        """Explain a step that applies this puzzle's own rule, given the node's state before and after it."""
        return ""

    def harm(self, world: World) -> str:
        if harm := super().harm(world):
            return harm
        # The banks may agree with each other, and both contradict the coordinator.
        is_over = all(is_settled(name, world) for name in ("coordinator", *OWNERS))
        is_paid = state_of("coordinator", world) == tpc.COMMITTED
        if is_over and all(state_of(bank, world) != state_of("coordinator", world) for bank in OWNERS):
            return "“Paid”, but no money moved" if is_paid else "“Cancelled”, but Alice paid"
        return ""


class _TellThenWrite(_Payment):
    title, story, hint, why = HastyBanks.title, HastyBanks.story, HastyBanks.hint, HastyBanks.why
    verdict = HastyBanks.verdict


class _OneYes(_Payment):
    title = "One yes"
    story = (
        "Alice is paying Bob $40. A coordinator sends each bank the amount, collects votes, and then says commit (pay) "
        "or abort (cancel). This coordinator is an optimist: it commits after a single yes."
    )
    verdict = "{moved} said yes, but {idle} had promised nothing."
    hint = "What if one bank is told to commit without ever getting “Prepare”?"
    why = (
        "The coordinator committed when only one bank had promised to do its half. The other bank had promised "
        "nothing, so only half of the payment happened. A commit needs a yes from every bank."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Vote) and not before and after == tpc.COMMITTED:
            (other,) = OWNERS.keys() - {step.source}
            return f"One yes is enough for an optimist, so it commits without hearing from {self.name(other)}."
        return ""

    def warning(self, world: World) -> str:
        unaware = [self.name(bank) for bank in OWNERS if not state_of(bank, world)]
        if unaware and state_of("coordinator", world) == tpc.COMMITTED:
            return f"Committed, but {unaware[0]} doesn’t know the amount!"
        return super().warning(world)


class _VoteThenSave(_Payment):
    title = "Vote, then save"
    story = _SETTING + "These banks send their yes first, and write their promise to disk afterwards."
    verdict = "{idle} forgot its yes, so only {moved} moved money."
    shows_bank_memory = True
    hint = "A crash erases memory, but not the disk. When has a bank said yes without having written it down?"
    why = (
        "A bank voted yes and crashed before its promise reached the disk. The coordinator counted the vote and "
        "committed, but the bank woke up knowing nothing about the payment. Save, then send."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.START and not after:
            return "Vote? What vote? Its disk is empty."
        return ""

    def warning(self, world: World) -> str:
        for source, _, message in world.in_flight:
            if isinstance(message, tpc.Vote) and message.answer == "yes" and not state_of(source, world):
                return f"{self.name(source)} said yes, and has forgotten it!"
        return super().warning(world)


class _DeafBank(_Payment):
    title = "A deaf bank"
    story = _SETTING + "These banks ignore any decision that arrives before they have been asked to vote."
    hint = "A yes moves no money: only “Commit” does. What would make the coordinator send that after an “Abort”?"
    why = (
        "A bank that missed the abort may vote yes, but a vote moves no money. The coordinator has the abort on disk "
        "and never changes it, so the bank hears the same answer when it asks."
    )
    reasons = (
        Reason(
            "A bank that ignored the abort votes no when it is asked.",
            "It has no record of the abort, so it votes yes.",
        ),
        Reason("The coordinator saves its abort and never changes it."),
        Reason(
            "A bank that has waited too long cancels its own half.",
            "After voting yes, a bank can only ask and wait.",
        ),
    )
    triumph = "Every dollar is safe"
    unguarded = "a short log"

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Decision) and step.is_ignored and not before:
            return "It hasn’t been asked to vote yet, so the decision goes straight in the bin."
        if step.name in OWNERS and not before and state_of("coordinator", step.before) == tpc.ABORTED:
            return (
                "It solemnly votes yes to a payment that has already been cancelled." if after == tpc.IN_DOUBT else ""
            )
        return ""


class _ImpatientBank(_Payment):
    title = "A bank times out"
    story = _SETTING + "These banks won’t wait forever: if the decision is late, they cancel their half."
    verdict = "{idle} cancelled, but its yes made {moved} commit."
    bank_timer = "Late? Cancel"
    hint = "A yes is still on its way after the bank that sent it has timed out. What will the coordinator do with it?"
    why = (
        "A bank voted yes and then cancelled, but the coordinator counted that yes and committed. A yes is a promise, "
        "so a bank that has given one must wait for the decision, however long it takes."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "It cancels its half, but it can’t unsend its yes."
        return ""

    def warning(self, world: World) -> str:
        return _broken_promise(world) or super().warning(world)


class _AgreeingBanks(_Payment):
    title = "Everybody in doubt"
    story = _SETTING + "A waiting bank cancels if it hears that the other bank is waiting too."
    verdict = "{idle} guessed “Abort”, but {moved} heard “Commit”."
    hint = "Neither bank has heard a decision. Does that mean that the coordinator hasn’t made one?"
    why = (
        "Both banks were waiting, but that said nothing about the coordinator, which had two yes votes and was free "
        "to commit. Banks that are all in doubt can only keep waiting."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Ask) and (before, after) == (tpc.IN_DOUBT, tpc.ABORTED):
            return "The other bank is waiting too, so it concludes that nothing was committed, and cancels its half."
        return ""

    def warning(self, world: World) -> str:
        return _broken_promise(world) or super().warning(world)


class _ShortLog(_Payment):
    title = "A short log"
    story = _SETTING + "This coordinator writes commits to disk, but keeps aborts only in memory."
    verdict = "The coordinator told {idle} “Abort”, forgot, and told {moved} “Commit”."
    hint = "Make the coordinator abort and then forget. What happens if you now resend “Pay Bob” and the old votes?"
    why = (
        "The coordinator aborted and then forgot that in a crash. A duplicate of Alice’s request looked new, so it "
        "counted the old votes and committed the same payment. An abort must be written to disk too."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name == "coordinator" and not before and after == tpc.ABORTED:
            return "It decides to abort, and saves a disk write by not writing that down."
        return ""


def _broken_promise(world: World) -> str:
    """Name a bank that has cancelled although the coordinator may still count its yes."""
    for source, _, message in world.in_flight if not state_of("coordinator", world) else ():
        if isinstance(message, tpc.Vote) and message.answer == "yes" and state_of(source, world) == tpc.ABORTED:
            return f"{OWNERS[source]}’s bank has cancelled, but its yes still counts!"
    return ""


DISPLAYS: dict[str, Display] = {
    "tell, then write": _TellThenWrite(),
    "one yes": _OneYes(),
    "vote, then save": _VoteThenSave(),
    "a deaf bank": _DeafBank(),
    "a bank times out": _ImpatientBank(),
    "everybody in doubt": _AgreeingBanks(),
    "a short log": _ShortLog(),
}
