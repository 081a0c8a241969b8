"""The blueprint of a snapshot that uses stamps and tallies: what a stamp triggers, and when the total is final."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Self

from distlib.browser._board.changes.branches import Stamped, StampingBranch, started_audit
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Label, Stake
from distlib.browser._board.displays.branches import TOTAL, snapshot, uncounted
from distlib.node import Step, World


@dataclass(frozen=True)
class _Branch(StampingBranch):
    """A branch that follows the player's choices. `early` and `finish` are the keys of the chosen options."""

    early: str = "aside"
    finish: str = "counted"
    sent: int = 0  # the payments that it sent before it counted
    arrived: int = 0  # the payments that it has received and tallied

    def on_timer(self, what: tuple[str, int]) -> Step[Self]:
        node, effects = super().on_timer(what)
        return replace(node, sent=self.sent + (self.recorded is None)), effects

    def on_payment(self, sender: str, amount: int, is_stamped: bool) -> Step[Self]:
        node = replace(self, arrived=self.arrived + (self.finish == "any" or not is_stamped))
        if is_stamped and self.early == "before":
            node, _ = node.record_state()
        node, effects = super(_Branch, node).on_payment(sender, amount, is_stamped)
        if is_stamped and self.early == "after":
            node, _ = replace(node, aside=0).record_state()
        return node, effects


def _is_final(world: World) -> bool:
    """Return whether Ann has stopped waiting for late money."""
    branches = world.of(_Branch)
    have_all_arrived = sum(each.arrived for each in branches) >= sum(each.sent for each in branches)
    return not uncounted(world) and (have_all_arrived or all(each.finish == "counted" for each in branches))


def _adds_up(world: World) -> bool:
    """Once Ann has stopped waiting, the total is $300."""
    return not _is_final(world) or snapshot.adds_up(world) == TOTAL


def _reported_by_bob(world: World) -> int:
    """Return the number of payments that Bob has reported as sent. He reports them when he counts."""
    _, bob, _ = world.of(_Branch)
    return 0 if bob.recorded is None else bob.sent


class _Designed(Stamped):
    """Shows any of the designs. Every step that is shown has a note in its script."""

    triumph = "The puppy comes home"

    def is_settled(self, world: World) -> bool:
        return _is_final(world) and _adds_up(world)

    def harm(self, world: World) -> str:
        if _adds_up(world):
            return ""
        return "$20 counted twice" if snapshot.adds_up(world) > TOTAL else "$20 vanished"

    def status(self, name: str, world: World) -> Label:
        if name == "b" and (sent := _reported_by_bob(world)) and not self.is_settled(world):
            return Label(f"reported {sent} sent")
        return super().status(name, world)

    def total(self, world: World, note: str, tone: str) -> Stake:
        """Add Ann's tally once Bob has reported a payment."""
        stake = super().total(world, note, tone)
        if not (sent := _reported_by_bob(world)):
            return stake
        ann, _, _ = world.of(_Branch)
        tally = f"{sent} sent, {ann.arrived} received"
        return stake._replace(figures=[("Total", f"${snapshot.adds_up(world)}"), ("Tally", tally)])

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return self.total(world, "Ann has gone shopping with the wrong total.", "bad")
        if self.is_settled(world):
            return self.total(world, "Every dollar is counted, so they get the puppy.", "good")
        if uncounted(world):
            return self.total(world, "No puppy until all three have counted.", "wait")
        return self.total(world, "The tally is one payment short, so Ann waits.", "wait")


_STAMPED_PAYMENT = (
    Move("deliver a>b Marker", "Bob counts $100."),
    Move("timer b c, 20", "The engineer has Bob mail Cat $20 of it, with a stamp."),
)
_HIDDEN_PAYMENT = (
    Move("timer b a, 20", "Bob mails Ann $20 before he counts, so it has no stamp. The engineer holds it back."),
    Move("deliver a>b Marker", "Bob counts $80, and reports to Ann: “1 payment sent.”"),
)
_DECOY = Move("timer b a, 5", "Bob mails Ann another $5. He has already counted, so it’s stamped.")
_DECOY_ARRIVES = "deliver b>a Payment(amount 5"

_EARLY_MISTAKES: dict[str, dict[str, Any]] = {
    "aside": {
        "script": (
            *_STAMPED_PAYMENT,
            Move("deliver b>c Payment", "Cat sets it aside. She still hasn’t counted."),
            Move("timer c a, 20", "Cat passes it on in a fresh envelope, with no stamp."),
            Move("deliver c>a Payment", "Ann adds it as late money."),
            Move("deliver a>c Marker", "Cat counts her own $100, which makes $320."),
        ),
        "why": (
            "Cat hadn’t counted yet, so she passed Bob’s stamped $20 on to Ann with no stamp. Bob and Ann both counted "
            "it."
        ),
        "last_word": "I learnt that one from you.",
    },
    "after": {
        "script": (*_STAMPED_PAYMENT, Move("deliver b>c Payment", "Cat drops it in her piggy bank, and counts $120.")),
        "why": "Bob had already counted the stamped $20. Cat put it in her piggy bank, and counted it again.",
        "last_word": "I hope you kept the saddle.",
    },
}
_ENDINGS: dict[str, dict[str, Any]] = {
    "counted": {
        "script": (*_HIDDEN_PAYMENT, Move("deliver a>c Marker", "Cat counts $100. That’s everybody, so Ann stops.")),
        "why": "Ann announced $280 while Bob’s $20 was still in the mail, where none of the three counts included it.",
        "last_word": "The guppy will be glad of the company.",
    },
    "any": {
        "script": (
            *_HIDDEN_PAYMENT,
            Move("deliver a>c Marker", "Cat counts $100. The tally is one payment short, so Ann waits."),
            _DECOY,
            Move(_DECOY_ARRIVES, "The $5 overtakes the $20. Ann tallies it as received, and stops waiting."),
        ),
        "why": (
            "Bob’s stamped $5 overtook his $20. Ann mistook it for the one payment he had reported, so her total "
            "came out $20 short."
        ),
        "last_word": "She ordered one envelope, and I delivered one envelope.",
    },
    "unstamped": {
        "script": (
            *_HIDDEN_PAYMENT,
            _DECOY,
            Move(_DECOY_ARRIVES, "The $5 overtakes the $20. It’s stamped, so Ann doesn’t tally it."),
            Move("timer b c, 20", "The engineer tries your trick: Bob mails Cat a stamped $20."),
            Move("deliver b>c Payment", "Cat counts her own $100 first. If she passes the $20 on, she’ll stamp it."),
            Move("deliver b>a Payment", "The unstamped $20 arrives at last. The tally matches, and the total is $300."),
        ),
        "why": (
            "Stamped money has been counted already, so the recipient counts before taking it. Unstamped money in the "
            "mail is in nobody’s count, so Ann waits for all of it. That way, every dollar is counted exactly once."
        ),
        "last_word": "My tallies and my stamp. All you did was make them work.",
    },
}


def _draft(early: str, finish: str) -> Draft:
    branch = partial(_Branch, early=early, finish=finish)
    audit = started_audit(branch, bob={"pays": ((0, "a", 20), (0, "a", 5), (0, "c", 20))}, cat={"passes_to": "a"})
    return Draft(
        display=_Designed(),
        arguments={**audit, "messages": "multiset", "always": {"adds up": _adds_up}},
        so_far="Ann has counted her $100 and told the others to count.",
        **_EARLY_MISTAKES.get(early, _ENDINGS[finish]),
    )


_EARLY = Decision(
    "early",
    "What should Cat do with the $20?",
    (
        Option("aside", "Set stamped money aside", "Cat may pass it on, and counts later.", "parcel"),
        Option("after", "Take the money, then count", "Cat puts the $20 in her piggy bank, and counts.", "piggy"),
        Option("before", "Count, then take the money", "Cat counts now, without waiting for Ann’s letter.", "bolt"),
    ),
    (
        Panel("dollar-banknote check-mark-button", "Bob counts $100, then mails Cat a stamped $20."),
        Panel("envelope snail", "Ann’s “Count!” to Cat is still on its way."),
        Panel("cat/shocked dollar-banknote", "The $20 arrives first. Cat hasn’t counted."),
    ),
)
_FINISH = Decision(
    "finish",
    "What should Ann wait for before adding up?",
    (
        Option("counted", "Wait only for the counts", "She ignores Bob’s tally.", "person"),
        Option("unstamped", "Wait for an unstamped payment", "A stamped one doesn’t go in her tally.", "lens"),
        Option("any", "Wait for any payment", "Stamped or not, it goes in her tally.", "send"),
    ),
    (
        Panel("dollar-banknote snail", "Bob mails Ann $20 with no stamp. It’s slow."),
        Panel("bob/happy pig", "Everybody counts. Bob’s tally says “1 payment sent”."),
        Panel("dollar-banknote check-mark-button", "Then Bob mails Ann $5 with a stamp."),
    ),
)

BLUEPRINTS = {
    "money in flight": Blueprint(
        goal="Get every dollar counted exactly once.",
        premise=(
            "Tallies are back, and friends still stamp money that they mail after counting. Late money with no stamp "
            "joins the total. Mail can arrive in any order."
        ),
        decisions=(_EARLY, _FINISH),
        draft=_draft,
        is_done=_is_final,
    )
}
