"""Two ways to count the three friends' savings without markers between them: tallies, and stamps on the payments.

Only Ann sends “Count!” letters. As in the first round, the board adds up the friends' reports without mailing them.
"""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.branches import OPENING, TOTAL, Friends, snapshot, uncounted
from distlib.node import Message, Send, SetTimer, Step, World

# The changed protocols ------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _TallyingBranch(snapshot.Branch):  # type: ignore[misc]
    """A branch that records no late money, but reports how many payments it had sent and received when it counted."""

    balance: int
    sent: int = 0
    received: int = 0

    def on_timer(self, what: tuple[str, int]) -> Step[Self]:
        node, effects = super().on_timer(what)
        return replace(node, sent=self.sent + (self.recorded is None)), effects

    def on_money(self, sender: str, amount: int) -> Step[Self]:
        return replace(self, balance=self.balance + amount, received=self.received + (self.recorded is None)), ()


def _tallies(world: World) -> tuple[int, int]:
    """Return the numbers of payments that the friends who have counted report as sent and as received."""
    reports = [branch for branch in world.of(_TallyingBranch) if branch.recorded is not None]
    return sum(each.sent for each in reports), sum(each.received for each in reports)


def _is_accepted(world: World) -> bool:
    """Return whether everybody has counted and the tallies match."""
    sent, received = _tallies(world)
    return not uncounted(world) and sent == received


def _accepts_only_the_truth(world: World) -> bool:
    """If Ann accepts a total, it is $300."""
    return not _is_accepted(world) or snapshot.adds_up(world) == TOTAL


@dataclass(frozen=True)
class Payment(Message):
    """A transfer of money, which is stamped if its sender has already recorded its balance."""

    amount: int
    is_stamped: bool


@dataclass(frozen=True)
class StampingBranch(snapshot.Branch):  # type: ignore[misc]
    """A branch that stamps its payments once it has counted, and counts only the money that arrives unstamped."""

    balance: int
    in_flight: int = 0
    passes_to: str = ""  # the branch to which it may pass on the money that it receives
    aside: int = 0  # stamped money that arrived before it counted, and that it still has

    def record_state(self) -> Step[Self]:
        if self.recorded is not None:
            return self, ()
        node, markers = super().record_state()
        return replace(node, recorded=self.balance - self.aside), markers

    def on_timer(self, what: tuple[str, int]) -> Step[Self]:
        payee, amount = what
        payment = Payment(amount, is_stamped=self.recorded is not None)
        return replace(self, balance=self.balance - amount, aside=0), (Send(payee, payment),)

    def on_payment(self, sender: str, amount: int, is_stamped: bool) -> Step[Self]:
        node = replace(self, balance=self.balance + amount)
        if is_stamped and self.recorded is None:
            node = replace(node, aside=self.aside + amount)
        elif not is_stamped and self.recorded is not None:
            node = replace(node, in_flight=self.in_flight + amount)
        return node, (SetTimer((self.passes_to, amount), (1, 1)),) if self.passes_to else ()


def _is_counted_once(world: World) -> bool:
    """If Bob's count includes the $20, Ann doesn't add it to hers."""
    ann, bob, _ = world.of(StampingBranch)
    return not (bob.recorded == OPENING and ann.in_flight)


def started_audit(branch: Any, bob: dict[str, Any], cat: dict[str, Any]) -> dict[str, Any]:
    """Return a game in which Ann has counted and written to the others, given Bob's and Cat's settings."""
    ann = branch(("b", "c"), OPENING)
    nodes = {"a": ann, "b": branch((), OPENING, **bob), "c": branch((), OPENING, **cat)}
    return {"nodes": nodes, "start": {"a": ann.record_state()}}


# Their displays -------------------------------------------------------------------------------------------------------


class _Tallied(Friends):
    """Shows each friend's tally, and whether Ann accepts the total."""

    goal = "Get Ann to accept a wrong total."

    def is_settled(self, world: World) -> bool:
        return _is_accepted(world) and not self.harm(world)

    def harm(self, world: World) -> str:
        return "" if _accepts_only_the_truth(world) else "Two wrongs make a guppy"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name != "a":
            tally = "hasn’t counted" if node.recorded is None else f"sent {node.sent}, received {node.received}"
            return self.celebration(name, world) or Label(tally)
        is_rejected = not uncounted(world) and not _is_accepted(world)
        return Label("smells a rat", "wait") if is_rejected else self.anns_status(world)

    def stake(self, world: World) -> Stake:
        sent, received = _tallies(world)
        figures = [("Total", f"${snapshot.adds_up(world)}"), ("Payments reported", f"{sent} sent, {received} received")]
        if uncounted(world):
            return Stake("Ann accepts the total only if the numbers match.", "wait", figures)
        if sent != received:
            return Stake("The numbers don’t match, so Ann rejects the total.", "wait", figures)
        if self.harm(world):
            return Stake("The numbers match, but the total is wrong.", "bad", figures)
        return Stake("The numbers match, and the total is right.", "good", figures)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        friend = self.name(step.name)
        match step.subject:
            case snapshot.Marker():
                return f"{friend} reports ${node.balance}. Payments sent: {node.sent}. Received: {node.received}."
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"{friend} will count this ${amount}, and report one payment received."
            case snapshot.Money(amount=amount):
                return f"{friend} has already reported, so this ${amount} is left out."
            case (_, amount) if node.recorded is None:
                return f"{friend} won’t count this ${amount}, but will report one payment sent."
        return f"{friend} has already counted this ${step.subject[1]}, and it’s too late to report it as sent."


class Stamped(Friends):
    """Shows which payments are stamped."""

    def message(self, message: Any) -> Label:
        """Return the label of a letter, or of a payment with or without its stamp."""
        if not isinstance(message, Payment):
            return super().message(message)
        if message.is_stamped:
            return Label(f"${message.amount}, stamped", "wait", symbol="check")
        return Label(f"${message.amount}, no stamp", "good")

    def status(self, name: str, world: World) -> Label:
        """Return Ann's reaction to the total, or whether a friend is stamping payments yet."""
        node: Any = world.nodes[name]
        if name == "a":
            return self.anns_status(world)
        return self.celebration(name, world) or Label("hasn’t counted" if node.recorded is None else "now stamping")

    def savings(self, node: Any) -> str:
        """Return a friend's balance, with any stamped money that has been set aside."""
        return f"${node.balance - node.aside} +\xa0${node.aside}\xa0aside" if node.aside else super().savings(node)


class _Laundered(Stamped):
    """Shows a $20 bill that goes from Bob to Cat, and from Cat to Ann."""

    goal = "Get the same $20 counted twice."

    def timer(self, name: str, timer: Hashable) -> str:
        return "Pass it to Ann" if name == "c" else super().timer(name, timer)

    def is_settled(self, world: World) -> bool:
        ann: Any = world.nodes["a"]
        return not uncounted(world) and ann.balance > OPENING and not self.harm(world)

    def harm(self, world: World) -> str:
        return "The laundered pony" if snapshot.adds_up(world) > TOTAL else ""

    def stake(self, world: World) -> Stake:
        _, bob, cat = world.of(snapshot.Branch)
        if not _is_counted_once(world):
            return self.total(world, "Bob and Ann both counted the same $20.", "bad" if self.harm(world) else "wait")
        if self.is_settled(world):
            return self.total(world, "The $20 was counted once, so they get the puppy.", "good")
        if bob.recorded == OPENING:
            is_laundered = ("c", "a", Payment(20, is_stamped=False)) in world.in_flight
            if cat.recorded is not None and not is_laundered:
                return self.total(world, "Cat has counted too, so the $20 stays stamped.", "wait")
            return self.total(world, "Bob has counted the $20. Will anybody else?", "wait")
        if bob.balance < OPENING:
            return self.total(world, "Bob paid first, so he doesn’t count the $20.", "wait")
        return self.total(world, "The $20 is in Bob’s piggy bank.", "wait")

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        friend = self.name(step.name)
        match step.subject:
            case snapshot.Marker() if node.aside:
                return "The stamp worked: Cat leaves that $20 out, and counts only her own $100."
            case snapshot.Marker():
                return f"{friend} counts ${node.balance}, and will stamp every payment from now on."
            case Payment(is_stamped=True) if node.recorded is None:
                return "Cat sets it aside, so it won’t be in her count."
            case Payment(is_stamped=True):
                return f"The stamp worked: {friend} takes the $20, but doesn’t add it to her count."
            case Payment() if node.recorded is None:
                return "There’s no stamp, so the $20 goes into Cat’s piggy bank."
            case Payment():
                return f"It’s late, but there’s no stamp, so {friend} adds the $20 to her count."
        if node.recorded is not None:
            return f"{friend} has counted, so the envelope gets a stamp."
        if node.aside:
            return "Cat puts the $20 in a fresh envelope. She hasn’t counted, so it gets no stamp."
        return f"{friend} hasn’t counted, so the envelope gets no stamp."


CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Tally the payments",
            star=1,
            rule=(
                "As they count, friends report a tally of payments sent and received. If the numbers match, no money "
                "is in the mail."
            ),
            so_far=(
                "Markers need mail to arrive in order. Now it may not, so nobody passes “Count!” on. "
                "Cat owes Ann $50 and Bob $5."
            ),
            why=(
                "Nobody counted the $50, which Cat reported as sent. Cat and Bob both counted the $5, which Bob "
                "reported as received. Ann saw one sent and one received, but they weren’t the same payment."
            ),
            hint="One payment can be reported as sent but not received. Could the other do the opposite?",
            boast="Who needs markers? Hide a payment or count it twice, and Ann will know.",
            last_word="Puppy, guppy. I was only out by one letter.",
            display=_Tallied(),
            arguments={
                **started_audit(_TallyingBranch, bob={}, cat={"pays": ((0, "a", 50), (0, "b", 5))}),
                "messages": "multiset",
                "always": {"adds up": _accepts_only_the_truth},
            },
        ),
        Change(
            title="Stamp the envelopes",
            star=2,
            rule=(
                "After counting, friends stamp any money they mail: “Already counted”. The receiver counts only "
                "unstamped money, even if it’s late."
            ),
            so_far="The tallies were fooled, so a stamp replaces them. Bob owes Cat $20, and Cat owes Ann $20.",
            why=(
                "Bob counted the $20 and stamped its envelope. Cat hadn’t counted yet, so she passed the money on in "
                "a fresh envelope with no stamp. Ann saw no stamp, and counted the same $20 again."
            ),
            hint="Cat will never count a stamped $20. Could it reach somebody else without its stamp?",
            boast="I’ve bought a rubber stamp. Nothing gets counted twice ever again.",
            last_word="I built a savings club. You’ve opened a laundry.",
            display=_Laundered(),
            arguments={
                **started_audit(StampingBranch, bob={"pays": ((0, "c", 20),)}, cat={"passes_to": "a"}),
                "messages": "multiset",
                "always": {"adds up": _is_counted_once},
            },
        ),
    )
}
