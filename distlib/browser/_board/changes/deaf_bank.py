"""The engineer's shortcuts for the banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import adds_up, before_voting, voting
from distlib.browser._board.display import Happening
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, state_of, tpc
from distlib.browser._board.displays.deaf_bank import DeafPayment, Wishes
from distlib.browser._board.displays.payments import bank_states, contradiction
from distlib.node import Send, World
from distlib.puzzles import banks as mistakes
from distlib.runtimes.trace import Kind

_RUMOUR = ("p1", "p2", tpc.Decision(TRANSFER, tpc.ABORTED))


class _OffhandBank(mistakes.CarelessBank, mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that tells a peer that an unknown transfer has been aborted, but doesn't log the abort."""


class _Offhand(Wishes):
    asked = OWNERS
    verdict = "{moved} told {idle} “Abort”, and then voted yes."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name != "p1" or before or step.kind is not Kind.DELIVER:
            return ""
        match step.subject:
            case tpc.Ask():
                return "It has never heard of this payment, so it answers “Abort” and thinks no more about it."
            case tpc.Prepare() if _RUMOUR in step.before.in_flight:
                return "It has just told Bob’s bank that the payment is off, and now it cheerfully votes yes!"
            case tpc.Decision():
                return "It hasn’t been asked to vote yet, so the decision goes straight in the bin."
        return ""

    def warning(self, world: World) -> str:
        if _RUMOUR in world.in_flight and not state_of("coordinator", world):
            if state_of("p1", world):
                return "Alice’s bank has said both “Abort” and “Yes”!"
            return "Alice’s bank has said “Abort”, but it could still vote yes."
        return contradiction(world) or super().warning(world)


class _SociableBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that sends its yes to its peer as well, and commits as soon as it has its peer's yes."""

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        peers = self.others if transfer in node.in_doubt() else ()
        return node, (*effects, *(Send(peer, tpc.Vote(transfer, "yes")) for peer in peers))

    def on_vote(self, peer: str, transfer: str, answer: str) -> Any:
        return self.settle(transfer, tpc.COMMITTED) if transfer in self.in_doubt() else (self, ())


def _after_timeout() -> dict[str, Any]:
    """Return a game in which the coordinator has aborted, and both its requests and its decision are in flight."""
    game = before_voting(_SociableBank)
    counting, (_, *requests, _) = game["start"]["coordinator"]
    aborted, (_, *effects) = counting.on_timer(TRANSFER)
    game["start"]["coordinator"] = aborted, (*requests, *effects)
    return {**game, "always": {"all or nothing": adds_up}, "crashes": 0, "timers": 0}


class _Sociable(Wishes):
    verdict = "{idle} obeyed “Abort”, but {moved} had counted two yes votes."

    def is_redundant(self, target: str, message: Any) -> bool:
        return target == "coordinator"  # it has decided, so it has no use for votes

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case tpc.Prepare() if after == tpc.IN_DOUBT:
                return "It votes yes. The coordinator has stopped counting, but the other bank hasn’t."
            case tpc.Vote() if (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
                return "That makes two yes votes, so who needs a coordinator? It commits."
            case tpc.Decision() if before == tpc.COMMITTED:
                return "Too late! It has committed, and a commit can’t be undone."
        return DeafPayment().twist(step, before, after)

    def warning(self, world: World) -> str:
        if tpc.COMMITTED in bank_states(world):
            return "One bank has committed an aborted payment. What will the other do?"
        return DeafPayment().warning(world)


_DEAF_BANK = (
    Change(
        title="Skip the middleman",
        star=0,
        rule="The banks swap votes, and a bank with both yes votes commits right away.",
        so_far="The coordinator sent “Prepare”, timed out and sent “Abort”. The banks have heard neither.",
        hint="Can you get both banks to vote yes, even though the payment is off? Then choose what each hears next.",
        why=(
            "Both banks voted yes to a payment that was already aborted, and one took that for a commit. Only the "
            "coordinator may decide to commit."
        ),
        boast="Two yes votes mean “Commit”. I’ve cut a third off Bob’s wait!",
        last_word="It seems that the coordinator had a vote too.",
        display=_Sociable(),
        arguments=_after_timeout(),
    ),
    Change(
        title="Let the banks gossip",
        star=1,
        rule="A waiting bank can ask the other for news. A bank with no file answers “Abort” and records nothing.",
        so_far="The coordinator has a yes from Bob’s bank. The “Prepare” for Alice’s bank is still in flight.",
        hint="Suppose Alice’s bank tells Bob’s bank “Abort”. What stops it from voting yes afterwards?",
        why=(
            "Bob’s bank cancelled on the word of Alice’s bank, which kept no record and then voted yes. Before it "
            "votes, a bank may ignore an “Abort” that it receives, but it must stand by one that it sends."
        ),
        boast="No more frozen money! One quick chat, and not a single form to fill in.",
        last_word="It said “Abort”, filed nothing and voted yes. This is why we have forms.",
        display=_Offhand(),
        arguments={**voting(tpc.Coordinator, _OffhandBank, counted=["p2"]), "crashes": 0, "timers": {"p1": 0}},
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"a deaf bank": _DEAF_BANK}
