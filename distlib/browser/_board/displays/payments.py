"""The puzzles about two-phase commit, each of which changes one rule of Alice's payment to Bob."""

from __future__ import annotations

from distlib.browser._board.display import Display, Happening
from distlib.browser._board.displays.banks import OWNERS, Banks, HastyBanks, is_settled, state_of, tpc
from distlib.node import World
from distlib.runtimes.trace import Kind

_SETTING = "Alice is paying Bob $40. Both banks vote, and a coordinator tells them to commit (pay) or abort (cancel). "
_TIMEOUT = "If the coordinator times out before it has both votes, it aborts. "


class _Payment(Banks):
    key_sentence = -1
    goal = "Make money vanish, or appear out of thin air."
    normal = HastyBanks.normal

    def explain(self, step: Happening) -> str:
        if step.name == "customer" and step.kind is Kind.START:
            return "It sends its request again."
        if step.name == "customer":
            return ""
        if isinstance(step.subject, tpc.Begin) and not step.is_ignored and step.kind is Kind.DELIVER:
            return "It asks both banks to prepare, which means to vote on the payment."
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


class _OneYes(_Payment):
    title = "One yes"
    story = _SETTING + (
        "A bank learns the amount only from “Prepare”. This coordinator commits as soon as either bank votes yes."
    )
    hint = "What if one bank is told to commit without ever getting “Prepare”?"
    why = (
        "The coordinator committed when only one bank had promised to do its half. The other bank had promised "
        "nothing, so only half of the payment happened. A commit needs a yes from every bank."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Vote) and not before and after == tpc.COMMITTED:
            return "One yes is enough for this coordinator, so it commits without hearing from the other bank."
        return ""


class _VoteThenSave(_Payment):
    title = "Vote, then save"
    story = _SETTING + "These banks send their yes first, and write their promise to disk afterwards."
    hint = "A crash erases memory, but not the disk. When has a bank said yes without having written it down?"
    why = (
        "A bank voted yes and crashed before its promise reached the disk. The coordinator counted the vote and "
        "committed, but the bank woke up knowing nothing about the payment. Save, then send."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.START and not after:
            return "Its disk is empty, so it doesn’t remember any vote."
        return ""


class _DeafBank(_Payment):
    title = "A deaf bank"
    story = _SETTING + _TIMEOUT + "These banks ignore any decision that arrives before they have been asked to vote."
    hint = "Time out the coordinator, and let “Abort” overtake “Prepare”. Can anyone still be made to commit?"
    why = (
        "A bank that missed the abort may vote yes, but a vote moves no money. The coordinator has the abort on disk "
        "and never changes it, so the bank hears the same answer when it asks."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Decision) and step.is_ignored and not before:
            return "It hasn’t been asked to vote yet, so it throws the decision away."
        return ""


class _ImpatientBank(_Payment):
    title = "A bank times out"
    story = _SETTING + "These banks won’t wait forever: if the decision is late, they cancel their half."
    hint = "A yes is still on its way after the bank that sent it has timed out. What will the coordinator do with it?"
    why = (
        "A bank voted yes and then cancelled, but the coordinator counted that yes and committed. A yes is a promise, "
        "so a bank that has given one must wait for the decision, however long it takes."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "It gives up and cancels its half, although it has already voted yes."
        return ""


class _AgreeingBanks(_Payment):
    title = "Everybody in doubt"
    story = _SETTING + "A waiting bank asks the other for news. If both are waiting, the one that is asked cancels."
    hint = "Neither bank has heard a decision. Does that mean that the coordinator hasn’t made one?"
    why = (
        "Both banks were waiting, but that said nothing about the coordinator, which had two yes votes and was free "
        "to commit. Banks that are all in doubt can only keep waiting."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Ask) and (before, after) == (tpc.IN_DOUBT, tpc.ABORTED):
            return "The other bank is waiting too, so it concludes that nothing was committed, and cancels its half."
        return ""


class _ShortLog(_Payment):
    title = "A short log"
    story = _SETTING + _TIMEOUT + "To save effort, it writes commits to disk, but keeps aborts only in memory."
    hint = "Make the coordinator abort and then forget. What happens if you now resend “Pay Bob” and the old votes?"
    why = (
        "The coordinator aborted and then forgot that in a crash. A duplicate of Alice’s request looked new, so it "
        "counted the old votes and committed the same payment. An abort must be written to disk too."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name == "coordinator" and not before and after == tpc.ABORTED:
            return "It decides to abort, and doesn’t write that to disk."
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
