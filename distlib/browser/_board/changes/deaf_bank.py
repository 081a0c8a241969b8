"""Ways to sabotage the banks that ignore a decision that arrives before `Prepare`."""

from __future__ import annotations

from dataclasses import replace
from typing import Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.payments import LAST_VOTE_IN_FLIGHT, before_voting, voting
from distlib.browser._board.display import Happening, Stake
from distlib.browser._board.displays.banks import OWNERS, TRANSFER, is_settled, state_of, tpc
from distlib.browser._board.displays.deaf_bank import DeafPayment
from distlib.browser._board.displays.payments import Payment, contradiction
from distlib.node import Save, SetTimer, Step, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter
from distlib.runtimes.trace import Kind

_RUMOUR = ("p1", "p2", tpc.Decision(TRANSFER, tpc.ABORTED))


class _OffhandBank(mistakes.CarelessBank, mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that tells a peer that an unknown transfer has been aborted, but doesn't log the abort."""


class _Offhand(Payment):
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


class _PatientBank(mistakes.DeafBank):  # type: ignore[misc]
    """A deaf bank that waits for the decision without ever asking for it."""

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Step[Self]:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, tuple(effect for effect in effects if not isinstance(effect, SetTimer))

    def ask(self, transfer: str) -> tuple[()]:
        return ()


class _Patient(Payment):
    goal = "Leave a bank waiting forever."

    def twist(self, step: Happening, before: str, after: str) -> str:
        if (before, after) == ("", tpc.IN_DOUBT) and step.name in _deaf_to_decision(step.before):
            return "It votes yes, and settles down to wait for a decision that has already come and gone."
        return DeafPayment().twist(step, before, after) if step.name in OWNERS else ""

    def harm(self, world: World) -> str:
        waiting = (bank for bank in _deaf_to_decision(world) if state_of(bank, world) == tpc.IN_DOUBT)
        return next((f"{OWNERS[bank]}’s bank waits forever" for bank in waiting), "")

    def warning(self, world: World) -> str:
        warnings = (f"{OWNERS[bank]}’s bank has thrown its “Abort” away." for bank in _deaf_to_decision(world))
        return next(warnings, "") or super().warning(world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if not self.harm(world):
            return stake
        note = "The bank is waiting for an “Abort” that it has already thrown away."
        return stake._replace(note=note, figures=[*stake.figures[:2], ("Wait", "forever")])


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
        rule="After voting yes, a bank waits quietly for the decision, and never asks for news.",
        so_far="The coordinator has sent “Prepare” to both banks, and neither has received it.",
        hint="These banks still ignore a decision that comes before “Prepare”. Who will tell them again?",
        why=(
            "The bank ignored an early “Abort”, then voted yes and waited for a decision that had already come and "
            "gone. A deaf bank gets away with it only because it asks again."
        ),
        boast="By all means. Every bank is told once, and I do dislike enquiries.",
        last_word="It missed the notice and may not enquire. It’s a very orderly queue, at least.",
        display=_Patient(),
        arguments={
            **before_voting(_PatientBank),
            "messages": "multiset",
            "crashes": 0,
            "eventually_possible": {"nobody waits forever": tpc.nobody_in_doubt},
        },
    ),
    Change(
        title="Let the banks gossip",
        symbol="send",
        rule="Banks can now ask each other for news. One that hasn’t voted answers “Abort”, but keeps no record of it.",
        so_far="The coordinator has a yes from Bob’s bank. The “Prepare” for Alice’s bank is still in flight.",
        hint="Suppose Alice’s bank tells Bob’s bank “Abort”. What stops it from voting yes afterwards?",
        why=(
            "Bob’s bank cancelled on the word of Alice’s bank, which kept no record and then voted yes. Before it "
            "votes, a bank may ignore an “Abort” that it receives, but it must stand by one that it sends."
        ),
        boast="Let them talk. A chat between branches needs no form.",
        last_word="It said “Abort”, filed nothing and voted yes. This is why we have forms.",
        display=_Offhand(),
        arguments={**voting(tpc.Coordinator, _OffhandBank, counted=["p2"]), "crashes": 0, "timers": {"p1": 0}},
    ),
    Change(
        title="Forget cancelled payments",
        symbol="disk",
        rule="A bank that is told to abort erases the payment from its disk, as if it had never voted.",
        so_far=LAST_VOTE_IN_FLIGHT,
        why=(
            "Alice’s bank forgot and voted yes again, but the coordinator remembered the abort, so no money moved. "
            "The bank’s own record would only have spared it a pointless promise."
        ),
        boast="Shred them if you must. Cancelled files only gather dust.",
        last_word="The coordinator keeps the original. You only shredded the carbon copy.",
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
