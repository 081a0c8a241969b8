"""The puzzles about two-phase commit, each of which changes one rule of Alice's payment to Bob."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Sequence
from typing import Any

from distlib.browser._board.display import Display, Experiment, Happening, Label
from distlib.browser._board.displays.banks import (
    OPENING,
    OWNERS,
    TRANSFER,
    Banks,
    HastyBanks,
    is_decision,
    is_settled,
    state_of,
    tpc,
)
from distlib.node import World
from distlib.runtimes.trace import Kind

SETTING = "Alice is paying Bob $40. Both banks vote, and a coordinator tells them to commit (pay) or abort (cancel). "
REQUEST = "deliver customer"
_BOB_VOTES = "deliver coordinator>p2 Prepare"
_ALICE_SAYS = {
    "": Label("“For you, Bob”"),
    tpc.IN_DOUBT: Label("“Is it stuck?”", "wait"),
    tpc.COMMITTED: Label("“Enjoy, Bob!”", "good"),
    tpc.ABORTED: Label("“Oh, come on”", "wait"),
}
"""Alice's remark for each state of the payment at her own bank."""


def has_sent_yes(bank: str, world: World) -> bool:
    """Return whether a bank has ever sent a yes, in a game in which any message can be resent."""
    return (bank, "coordinator", tpc.Vote(TRANSFER, "yes")) in world.in_flight


def _other_owner(bank: str) -> str:
    return next(owner for other, owner in OWNERS.items() if other != bank)


def change_in(step: Happening) -> tuple[str, str]:
    """Return the state of the transfer at a step's node, before and after the step."""
    return state_of(step.name, step.before), state_of(step.name, step.after)


def bank_states(world: World) -> set[str]:
    return {state_of(bank, world) for bank in OWNERS}


class Payment(Banks):
    """The display of a payment puzzle. A subclass tells the story of the rule that its puzzle changes."""

    top: Sequence[str] = ("coordinator",)
    offstage: Sequence[str] = ("customer",)
    key_sentence = -1
    goal = "Make money vanish, or appear out of thin air."
    normal = HastyBanks.normal
    triumph = "Every dollar is safe"
    asked: Collection[str] = ()
    """The board shows a bank's request for the decision only if it is addressed to one of these nodes."""
    question = Label("Any news?")
    bank_timer = ""
    """The label of a bank's timeout, if it does more than ask for the decision."""
    coordinator_timer = "Time out: abort"
    """The label of the coordinator's timeout. It is empty in games in which an abort can't help the player."""

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return super().memory(name, node, changing) if name not in OWNERS else None

    def status(self, name: str, world: World) -> Label:
        is_counting = getattr(world.nodes[name], "missing", None)
        return Label("counting votes", "wait") if is_counting else super().status(name, world)

    def message(self, message: Any) -> Label:
        return self.question if isinstance(message, tpc.Ask) else super().message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        if name not in OWNERS:
            return "Time out: retry" if name == "customer" else self.coordinator_timer
        if self.bank_timer or not self.asked:
            return self.bank_timer
        return "Ask for news" if "coordinator" in self.asked else f"Ask {_other_owner(name)}’s bank"

    def explain(self, step: Happening) -> str:
        if twist := self.twist(step, *change_in(step)):
            return twist
        if isinstance(step.subject, tpc.Begin) and not step.is_ignored and step.kind is Kind.DELIVER:
            return "It sends each bank the amount, and asks for its vote."
        return self._explain_waiting(step) or super().explain(step)

    def _explain_waiting(self, step: Happening) -> str:
        """Explain a timeout or a restart without mentioning the questions that are hidden."""
        state, asks_coordinator = state_of(step.name, step.after), "coordinator" in self.asked
        if step.name == "coordinator" and step.kind is Kind.START and not state and not asks_coordinator:
            if "customer" in self.offstage:
                return "It finds no decision, and it has forgotten that it was counting votes."
            return "It finds no decision, so it would treat a resent “Pay Bob” as a new payment."
        if state != tpc.IN_DOUBT or step.kind not in (Kind.START, Kind.TIMER):
            return ""
        if step.kind is Kind.START:
            if self.asked:
                return "It finds its promise there, and asks for news."
            return "It finds its promise there, and goes back to waiting for the decision."
        if asks_coordinator:
            return "It has voted yes and heard nothing since, so it asks what was decided."
        return "It is tired of being in doubt, so it asks whether the other bank has heard the decision."

    def pauses(self, step: Happening) -> bool:
        return False  # most of these puzzles don't turn on the order of a handler's effects

    def is_redundant(self, target: str, message: Any) -> bool:
        if isinstance(message, tpc.Ask):
            return target not in self.asked
        if isinstance(message, tpc.Begin):
            return "customer" in self.offstage
        return isinstance(message, tpc.Recover)  # it only makes a bank ask, as the bank's timeout does

    def twist(self, step: Happening, before: str, after: str) -> str:
        """Explain a step that applies this puzzle's own rule, given the node's state before and after it."""
        return ""

    def _verdict(self, world: World) -> str:
        if bank_states(world) == {tpc.COMMITTED} and state_of("coordinator", world) == tpc.ABORTED:
            return "Both banks committed, but the coordinator has recorded an abort."
        return super()._verdict(world)

    def harm(self, world: World) -> str:
        if harm := super().harm(world):
            return harm
        # The banks may agree with each other, and both contradict the coordinator.
        is_over = all(is_settled(name, world) for name in ("coordinator", *OWNERS))
        is_paid = state_of("coordinator", world) == tpc.COMMITTED
        if is_over and all(state_of(bank, world) != state_of("coordinator", world) for bank in OWNERS):
            return "Bob’s $40 never comes" if is_paid else "“Cancelled”, but Alice paid"
        return ""


class PaymentWithApp(Payment):
    """A payment in which Alice's app has a card, because the player can resend its request."""

    top = Banks.top
    offstage = ()

    def symbol(self, name: str, world: World) -> str:
        return "person" if name == "customer" else super().symbol(name, world)

    def status(self, name: str, world: World) -> Label:
        if name != "customer":
            return super().status(name, world)
        return Label("“Wait, what?”", "bad") if self.harm(world) else _ALICE_SAYS[state_of("p1", world)]

    def figure(self, name: str, world: World) -> str:
        if name != "customer":
            return super().figure(name, world)
        state = state_of("p1", world)
        if state == tpc.ABORTED:
            return "Paid?" if state_of("coordinator", world) == tpc.COMMITTED else "Failed"
        paid = f"Paid ${OPENING - self.balance('p1', world)}"
        return {tpc.IN_DOUBT: "On hold", tpc.COMMITTED: paid}.get(state, "Paying…")

    def explain(self, step: Happening) -> str:
        if step.name != "customer":
            return super().explain(step)
        if step.kind is Kind.START:
            return "It sends its request again."
        return "Its request has already left, so a crash won’t stop it." if step.kind is Kind.CRASH else ""


class _TellThenWrite(PaymentWithApp):
    title, story, hint, why = HastyBanks.title, HastyBanks.story, HastyBanks.hint, HastyBanks.why
    boast, last_word, scenery = HastyBanks.boast, HastyBanks.last_word, HastyBanks.scenery
    verdict = HastyBanks.verdict
    asked = ("coordinator", *OWNERS)

    def pauses(self, step: Happening) -> bool:
        return is_decision(step)


class DesertPayment(Payment):
    """A payment between two banks whose tellers would rather be at lunch."""

    def is_over(self, world: World) -> bool:
        """Return whether the board shows an ending's cartoon in this state."""
        return bool(self.harm(world))

    def warning(self, world: World) -> str:
        """Don't say that the banks must wait, because these banks can leave for lunch."""
        if bank_states(world) == {tpc.IN_DOUBT} and state_of("coordinator", world) != tpc.ABORTED:
            return "Both banks said yes. Lunchtime is near."
        return super().warning(world)


class _ImpatientBank(DesertPayment):
    title = "A bank times out"
    plays_on = True
    story = SETTING + "A bank that has heard no decision by lunchtime cancels its half of the payment."
    verdict = "{idle} cancelled, but its yes made {moved} commit."
    boast = "My desert banks shut for lunch at high noon. No news by then means no payment."
    last_word = "So a yes is still a promise, even at lunchtime. Can we wrap this up?"
    scenery = "desert"
    without_plug = ("coordinator", *OWNERS)
    prelude = (REQUEST, _BOB_VOTES)
    opening = "It’s nearly noon in the desert. Bob’s bank has voted yes, and Alice’s bank has yet to vote."
    bank_timer = "Lunchtime: cancel"
    experiments = (
        Experiment(
            "Cold feet",
            "Get a bank to break its promise before the coordinator decides.",
            "The bank has cancelled, but the coordinator doesn’t know that.",
            lambda step: step.name in OWNERS and _broken_promise(step.after),
        ),
        Experiment(
            "Great minds",
            "Get a bank and the coordinator to give up independently.",
            "Both of them timed out, so they agree by pure coincidence.",
            lambda step: (
                step.kind is Kind.TIMER
                and change_in(step)[1] == state_of("coordinator", step.after) == tpc.ABORTED
                and tpc.ABORTED in bank_states(step.after)
            ),
        ),
        Experiment(
            "Two-faced",
            "Get one bank to vote both yes and no before the coordinator decides.",
            "The bank has voted both ways, so the outcome is up to the network.",
            lambda step: (
                (step.name, "coordinator", tpc.Vote(TRANSFER, "no")) in step.after.in_flight
                and has_sent_yes(step.name, step.after)
                and not state_of("coordinator", step.after)
            ),
        ),
    )
    hint = "A yes can still be in flight after its sender has cancelled. What will the coordinator do with it?"
    why = (
        "A bank voted yes and then cancelled, but the coordinator counted that yes and committed. A yes is a promise, "
        "so the bank must wait for the decision, however long that takes. This wait is called blocking."
    )

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.name in OWNERS and step.kind is Kind.TIMER:
            return "It times out, takes the silence for an “Abort”, cancels its half and goes to lunch."
        has_quitter = tpc.ABORTED in bank_states(step.before)
        if step.name == "coordinator" and has_quitter and (before, after) == ("", tpc.COMMITTED):
            return "It proudly commits with two yes votes, unaware that a voter has gone to lunch."
        if step.subject == tpc.Decision(TRANSFER, tpc.COMMITTED) and before == tpc.ABORTED:
            return "Too late! It has cancelled its half for good, and it’s still at lunch."
        return ""

    def warning(self, world: World) -> str:
        if _broken_promise(world):
            return "A bank has guessed “Abort”. If it has guessed right, no harm is done."
        return super().warning(world)


def contradiction(world: World) -> str:
    """Return a warning if both decisions have been announced, and otherwise an empty string."""
    decisions = {message.state for *_, message in world.in_flight if isinstance(message, tpc.Decision)}
    return "Both “Abort” and “Commit” have been sent!" if len(decisions) > 1 else ""


def _broken_promise(world: World) -> str:
    """Name a bank that has cancelled although the coordinator may still count its yes."""
    for source, _, message in world.in_flight if not state_of("coordinator", world) else ():
        if isinstance(message, tpc.Vote) and message.answer == "yes" and state_of(source, world) == tpc.ABORTED:
            return f"{OWNERS[source]}’s bank has cancelled, but its yes still counts!"
    return ""


DISPLAYS: dict[str, Display] = {
    "tell, then write": _TellThenWrite(),
    "a bank times out": _ImpatientBank(),
}
