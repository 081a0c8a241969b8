"""Two shortcuts in the three friends' snapshot: one marker for everybody, and markers that don't start a count.

As in the first round, mail arrives in order, and the board adds up the friends' counts without mailing them.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.branches import OPENING, TOTAL, Friends, snapshot, uncounted
from distlib.node import CancelTimer, Send, SetTimer, Step, World

# The changed protocols ------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class MarkingBranch(snapshot.Branch):  # type: ignore[misc]
    """A branch that sends markers to `others`, and adds late money from each branch in `awaiting_marker`."""

    balance: int
    recorded: int | None = None
    awaiting_marker: frozenset[str] = frozenset()
    in_flight: int = 0
    passes_to: tuple[str, ...] = ()  # it may pass the money that it receives to one of these branches
    aside: int = 0  # unspent money that arrived behind a marker, before this branch counted

    def record_state(self) -> Step[Self]:
        if self.recorded is not None:
            return self, ()
        markers = tuple(Send(other, snapshot.Marker()) for other in self.others)
        return replace(self, recorded=self.balance - self.aside), markers

    def counts_at(self, sender: str) -> bool:
        """Return whether a marker from `sender` makes this branch count."""
        return True

    def on_marker(self, sender: str) -> Step[Self]:
        node = replace(self, awaiting_marker=self.awaiting_marker - {sender})
        return node.record_state() if self.counts_at(sender) else (node, ())

    def on_timer(self, what: tuple[str, int]) -> Step[Self]:
        payee, amount = what
        node, payment = super().on_timer(what)
        alternatives = (CancelTimer((other, amount)) for other in self.passes_to if other != payee)
        return replace(node, aside=0), (*payment, *alternatives)

    def on_money(self, sender: str, amount: int) -> Step[Self]:
        node = replace(self, balance=self.balance + amount)
        if self.recorded is not None and sender in self.awaiting_marker:
            node = replace(node, in_flight=self.in_flight + amount)
        return node, tuple(SetTimer((payee, amount), (1, 1)) for payee in self.passes_to)


@dataclass(frozen=True)
class ObedientBranch(MarkingBranch):
    """A branch that counts only when Ann says so. Until then, it sets aside money that arrives behind a marker."""

    def counts_at(self, sender: str) -> bool:
        return sender == "a"

    def on_money(self, sender: str, amount: int) -> Step[Self]:
        node, effects = super().on_money(sender, amount)
        if self.recorded is None and sender not in self.awaiting_marker:
            node = replace(node, aside=self.aside + amount)
        return node, effects


def is_final(world: World) -> bool:
    """Return whether everybody has counted, and has stopped adding late money."""
    return not uncounted(world) and not any(each.awaiting_marker for each in world.of(MarkingBranch))


def adds_up(world: World) -> bool:
    """The total never exceeds $300, and a final total is exactly $300."""
    total = int(snapshot.adds_up(world))
    return total == TOTAL if is_final(world) else total <= TOTAL


def _is_counted_once(world: World) -> bool:
    """If Bob's count includes the $20, Ann doesn't add it to hers."""
    ann, bob, _ = world.of(MarkingBranch)
    return not (bob.recorded == OPENING and ann.in_flight)


def started_audit(ann: MarkingBranch, bob: MarkingBranch, cat: MarkingBranch) -> dict[str, Any]:
    """Return a game in which Ann has counted and mailed her markers."""
    return {"nodes": {"a": ann, "b": bob, "c": cat}, "start": {"a": ann.record_state()}}


# Their displays -------------------------------------------------------------------------------------------------------


class Marked(Friends):
    """Shows the markers in flight, and which marker Ann is still waiting for."""

    def is_settled(self, world: World) -> bool:
        """Return whether the total is final and right."""
        return is_final(world) and adds_up(world)

    def message_from(self, source: str, message: Any) -> Label:
        """Return the label of a payment, of Ann's letter, or of a marker."""
        if isinstance(message, snapshot.Marker) and source != "a":
            return Label("Marker", "wait")
        return super().message_from(source, message)

    def status(self, name: str, world: World) -> Label:
        """Return whose marker Ann is waiting for, her reaction to the total, or whether a friend has counted."""
        node: Any = world.nodes[name]
        if name != "a":
            return self.celebration(name, world) or Label("hasn’t counted" if node.recorded is None else "has counted")
        if self.harm(world) or not node.awaiting_marker:
            return self.anns_status(world)
        if len(node.awaiting_marker) > 1:
            return Label("adds late money")
        return Label(f"adds money until {self.name(min(node.awaiting_marker))}’s marker")

    def savings(self, node: Any) -> str:
        """Return a friend's balance, with any money that has been set aside."""
        return f"${node.balance - node.aside} +\xa0${node.aside}\xa0aside" if node.aside else super().savings(node)

    def stake(self, world: World) -> Stake:
        """Return the total, and whether it is final."""
        if self.is_settled(world):
            return self.total(world, "Every dollar is counted, so they get the puppy.", "good")
        if self.harm(world):
            is_short = self.error(world) < 0
            return self.total(world, "Nobody counted the $20." if is_short else "The $20 was counted twice.", "bad")
        if uncounted(world):
            return self.total(world, "No puppy until all three have counted.", "wait")
        return self.total(world, "Not final yet: a marker is still in the mail.", "wait")


class _Ring(Marked):
    """Shows one marker that goes from Ann to Bob to Cat, and back to Ann."""

    goal = "Get $20 left out of the final total."

    def message_from(self, source: str, message: Any) -> Label:
        return (
            Label("Marker", "wait") if isinstance(message, snapshot.Marker) else super().message_from(source, message)
        )

    def status(self, name: str, world: World) -> Label:
        is_waiting = name == "a" and not is_final(world)
        return Label("adds money until the marker returns") if is_waiting else super().status(name, world)

    def harm(self, world: World) -> str:
        return "" if adds_up(world) else "One lap, one guppy"

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        friend = self.name(step.name)
        match step.subject:
            case snapshot.Marker() if step.name == "a":
                return "The marker is back, so the total is final."
            case snapshot.Marker():
                is_queued = any(route[:2] == (step.name, *node.others) for route in step.before.in_flight)
                place = "The marker queues behind the $20." if is_queued else "The marker moves on."
                return f"{friend} counts ${node.balance}. {place}"
            case snapshot.Money() if node.recorded is None:
                return f"The $20 arrives in time for {friend}’s count."
            case snapshot.Money() if step.source in node.awaiting_marker:
                return "It arrived before the marker, so Ann counts it."
            case snapshot.Money():
                return f"{friend} has already had the marker, and doesn’t add the $20."
        if node.recorded is None:
            return f"The $20 has left, so it won’t be in {friend}’s count."
        return f"{friend} has already counted this $20."


class _Laundered(Marked):
    """Shows a $20 bill that goes from Bob to Cat, and from Cat to Ann."""

    goal = "Get the same $20 counted twice."

    def harm(self, world: World) -> str:
        return "The laundered pony" if snapshot.adds_up(world) > TOTAL else ""

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        friend, sender = self.name(step.name), self.name(step.source or step.name)
        match step.subject:
            case snapshot.Marker() if step.source != "a":
                waits = " She doesn’t count yet." if node.recorded is None else ""
                return f"From now on, {friend} leaves out money from {sender}.{waits}"
            case snapshot.Marker() if node.aside:
                return "The marker worked: Cat leaves Bob’s $20 out, and counts only her own $100."
            case snapshot.Marker():
                return f"{friend} counts ${node.balance}, and mails a marker."
            case snapshot.Money() if step.source not in node.awaiting_marker:
                action = "sets it aside" if node.recorded is None else "leaves it out"
                return f"It came behind {sender}’s marker, so {friend} {action}."
            case snapshot.Money():
                return f"It came ahead of {sender}’s marker, so it goes into {friend}’s count."
        if node.recorded is None:
            return f"{friend} hasn’t counted, so there’s no marker ahead of this $20."
        return f"{friend} has counted, so the $20 follows the marker."


_BOB = MarkingBranch(("c",), OPENING, pays=((0, "c", 20),))

CHANGES: dict[str, tuple[Change, ...]] = {
    "money in flight": (
        Change(
            title="Share one marker",
            star=1,
            rule="One marker goes round: Ann, Bob, Cat, Ann. Friends count when it arrives, and then pass it on.",
            so_far="Ann has mailed the marker. Only she counts money that arrives late. Mail stays in order.",
            why=(
                "Cat mailed the $20 back to Bob, and both counts missed it. No marker followed it, so nobody waited "
                "for it. A marker protects only its own route, or “channel”."
            ),
            hint="The marker pushes money along ahead of it. Is there a route that it never takes?",
            boast="All those markers cost postage. One will sweep up every dollar.",
            last_word="Puppy, guppy. I was only out by one letter.",
            display=_Ring(),
            arguments={
                **started_audit(
                    MarkingBranch(("b",), OPENING, awaiting_marker=frozenset("c")),
                    _BOB,
                    MarkingBranch(("a",), OPENING, passes_to=("a", "b")),
                ),
                "always": {"adds up": adds_up},
            },
        ),
        Change(
            title="Count when Ann says so",
            star=2,
            rule="Only Ann’s “Count!” makes a friend count. Money that arrives behind a marker is still left out.",
            so_far="Now every route that carries money gets a marker. Bob owes Cat $20, and Cat owes Ann $20.",
            why=(
                "Bob counted the $20, so it reached Cat behind his marker. Cat hadn’t counted yet, so she passed it "
                "on ahead of her own marker. Ann mistook it for uncounted money and added it again."
            ),
            hint="Cat won’t count money that is behind a marker. Could the same $20 get ahead of another marker?",
            boast="Fine, markers for everybody. But only Ann gives the orders.",
            last_word="I built a savings club. You’ve opened a laundry.",
            display=_Laundered(),
            arguments={
                **started_audit(
                    MarkingBranch(("b", "c"), OPENING, awaiting_marker=frozenset("c")),
                    _BOB,
                    ObedientBranch(("a",), OPENING, awaiting_marker=frozenset("b"), passes_to=("a",)),
                ),
                "always": {"adds up": _is_counted_once},
            },
        ),
    )
}
