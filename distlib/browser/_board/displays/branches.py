"""The puzzle about the Chandy-Lamport snapshot, told as three friends who count their savings for a puppy."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import World

snapshot: Any = import_module("distlib.fault_tolerance.checkpointing.protocol")

TOTAL = 300
OPENING = 100
PAYERS = {"b": "a", "c": "b"}
"""Each payee's only payer. Only that payer's marker stops the payee from recording in-flight payments."""


def uncounted(world: World) -> list[str]:
    """Return the branches that haven't recorded their balances."""
    return [name for name, node in world.nodes.items() if getattr(node, "recorded", None) is None]


def reported(branch: Any) -> int:
    """Return a branch's recorded balance plus the in-flight payments that it has recorded."""
    return int((branch.recorded or 0) + branch.in_flight)


def _has_counted_payment(payer: Any) -> bool:
    """Return whether a branch recorded its balance before it paid. Paying always takes it below its opening balance."""
    return payer.recorded is not None and payer.recorded >= OPENING


def delivers_counted_payment(step: Happening) -> bool:
    """Return whether a step delivers money that its sender's recorded balance includes."""
    return isinstance(step.subject, snapshot.Money) and _has_counted_payment(step.before.nodes[str(step.source)])


def is_open(name: str, world: World) -> bool:
    """Return whether a branch has recorded its balance, and is still recording the channel from its payer."""
    node: Any = world.nodes[name]
    payer = PAYERS.get(name, "")
    return payer in node.awaiting_marker and bool(getattr(world.nodes[payer], "pays", ()))


def misses_payment(step: Happening) -> bool:
    """Return whether a step delivers money that neither its sender nor its recipient will ever record."""
    is_closed = step.name not in uncounted(step.before) and not is_open(step.name, step.before)
    return isinstance(step.subject, snapshot.Money) and is_closed and not delivers_counted_payment(step)


def is_finished(world: World) -> bool:
    """Return whether the total is final. The remaining markers can't change it."""
    return not uncounted(world) and not any(is_open(name, world) for name in PAYERS)


def _balances(world: World) -> list[int]:
    """Return each branch's recorded balance, or 0 if it has none."""
    return [each.recorded or 0 for each in world.of(snapshot.Branch)]


def _payments(world: World) -> dict[str, int]:
    """Return the money that is in flight to each payee."""
    return {payee: each.amount for _, payee, each in world.in_flight if isinstance(each, snapshot.Money)}


def _missed(world: World) -> dict[str, int]:
    """Return the in-flight payments that no recorded balance includes, once every branch has one."""
    payments = {} if uncounted(world) else _payments(world)
    return {payee: each for payee, each in payments.items() if not _has_counted_payment(world.nodes[PAYERS[payee]])}


def _doubled(world: World) -> int:
    """Return the money that is both in flight and in a recorded balance, once every branch has one."""
    return 0 if uncounted(world) else sum(_payments(world).values()) - sum(_missed(world).values())


class Branches(Story):
    """Shows one number for each friend, and on Ann's card the pet that the total will buy."""

    scenery = "countryside"
    top = ("a",)
    names: ClassVar = {"a": "Ann", "b": "Bob", "c": "Cat"}
    symbols: ClassVar = dict.fromkeys(names, "person")
    timers: ClassVar[Mapping[Hashable, str]] = {
        "look": "Start the count",
        ("b", 10): "Pay Bob $10",
        ("c", 20): "Pay Cat $20",
    }

    def error(self, world: World) -> int:
        """Return the error in Ann's total: positive if too high, negative if too low."""
        return int(snapshot.adds_up(world) - TOTAL) if self.harm(world) else 0

    def status(self, name: str, world: World) -> Label:
        """Return Ann's reaction to the total, or whether a payee's count can still change."""
        if name in uncounted(world):
            return Label("hasn’t counted")
        if name != "a":
            return Label("adds late money", "wait") if is_open(name, world) else Label("count is final", "good")
        if error := self.error(world):
            return Label(f"spends ${error} too much" if error > 0 else f"thinks they’re ${-error} short", "bad")
        return Label("choosing a name", "good") if is_finished(world) else Label("adding up the counts")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a friend's balance until it has been recorded, and then the count. Ann also has the pet."""
        node: Any = world.nodes[name]
        shade = [*self.names].index(name)
        if node.recorded is None:
            money = Entry(f"Has ${node.balance}", shade=shade, is_firm=False, symbol="piggy")
        else:
            late = f" +\xa0${node.in_flight}\xa0late" if node.in_flight else ""
            money = Entry(f"Counted ${node.recorded}{late}", shade=shade, symbol="piggy")
        return [money, self._pet(world)] if name == "a" else [money]

    def _pet(self, world: World) -> Entry:
        if (error := self.error(world)) > 0:
            return Entry(f"Pony: ${TOTAL + error}", shade=4, symbol="pony")
        if error:
            return Entry("Just a goldfish", shade=3, symbol="fish")
        return Entry(f"Puppy: ${TOTAL}", shade=3, is_firm=is_finished(world), symbol="puppy")

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        return Label(f"${message.amount}", "good") if isinstance(message, snapshot.Money) else Label("Count!")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the markers that return to Ann, because nobody pays her."""
        return target == "a"

    def explain(self, step: Happening) -> str:
        """Return what a step does to the counts."""
        node: Any = step.before.nodes[step.name]
        friend, sender = self.name(step.name), self.name(step.source or step.name)
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"The ${amount} arrives in time for {friend}’s count."
            case snapshot.Money(amount=amount) if is_open(step.name, step.before):
                return (
                    f"It’s ahead of {sender}’s “Count!”, so {sender} didn’t count it. {friend} adds it as late money."
                )
            case snapshot.Money(amount=amount):
                return f"It was behind {sender}’s “Count!”, so {sender} has counted it. {friend} doesn’t add it."
            case snapshot.Marker() | "look" if node.recorded is None:
                return f"{friend} counts ${node.balance} and passes the word on."
            case snapshot.Marker() if is_open(step.name, step.before) and not is_open(step.name, step.after):
                return f"{friend} now knows that {sender} has counted, and won’t add any money that follows."
            case snapshot.Marker():
                return f"{friend} has already counted, so this letter changes nothing."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} has left, so it won’t be in {friend}’s count."
            case (_, amount):
                return f"{friend} mails the ${amount}, but it’s still in {friend}’s count."
        return ""

    def stake(self, world: World) -> Stake:
        """Return how much of the money the snapshot has found."""
        found = snapshot.adds_up(world)
        figures = [("Counted", f"${found} of ${TOTAL}"), ("In the mail", f"${sum(_payments(world).values())}")]
        if is_finished(world) and found == TOTAL and not self.error(world):
            return Stake("Every dollar is counted, so they get the puppy.", "good", figures)
        return Stake(self.mistake(world) or self._still_to_do(world), "bad" if self.harm(world) else "wait", figures)

    def mistake(self, world: World) -> str:
        """Describe a payment that has been missed or counted twice, or say why that can no longer happen."""
        return ""

    def _still_to_do(self, world: World) -> str:
        if uncounted(world):
            return "No puppy until all three have counted."
        name = next(name for name in PAYERS if is_open(name, world))
        return f"{self.name(name)} adds late money until {self.name(PAYERS[name])}’s “Count!” arrives."


class _Savings(Branches):
    """Round 1 shows why a snapshot needs markers: balances alone are too low, and adding all the mail is too high.

    Both false guarantees are shortcuts that don't wait for the mail. The friends follow the same rule throughout.
    """

    title = "Money in flight"
    story = (
        "Ann, Bob and Cat have saved exactly $300 for a puppy. Ann wants to check that it’s all there, but they keep "
        "mailing money to each other. Friends count at their first “Count!” letter, and add late money as it arrives "
        "unless its sender counted it."
    )
    goal = "Get a final total that isn’t $300."
    prelude = ("timer a b", "timer a look")
    opening = "Ann mailed Bob $10, counted her own $90, and told the others to count. Letters on a route stay in order."
    normal = "The money keeps moving, and the friends still count all $300."
    experiments = (
        Experiment(
            "Nothing to declare",
            "Deliver each payment before its recipient counts.",
            "All the money arrived in time, so nobody had anything to add.",
            lambda step: _balances(step.after) == [90, 90, 120] != _balances(step.before),
        ),
        Experiment(
            "Hide and seek",
            "Keep the $20 out of all three counts. Then deliver it.",
            "Found you! Late money still gets counted.",
            lambda step: "c" in _missed(step.before) and "c" not in _missed(step.after),
        ),
        Experiment(
            "The $30 heist",
            "Make everybody’s first count miss both payments.",
            "Cat’s “Count!” reached Bob before the $10 did, so both payments were in the mail.",
            lambda step: _balances(step.after) == [90, 80, 100] != _balances(step.before),
        ),
    )
    guarantees = (
        Guarantee(
            "Once all have counted, the total is $300.",
            lambda step: _missed(step.after) and uncounted(step.before),
            hint="The friends count only what’s in their piggy banks. Where else could some money be?",
            headline="Ann settles for a goldfish",
            why=(
                "Ann added up the counts while money was still in the mail, or “in flight”. "
                "Must she wait for it, or can she simply add whatever is in the mail?"
            ),
            last_word="Just add the mail. What could go wrong?",
        ),
        Guarantee(
            "The counts plus the mail always make $300.",
            lambda step: _doubled(step.after) > _doubled(step.before),
            hint="This time, make the total too high. Could the same money be in a count and in the mail?",
            headline="Ann orders a pony",
            why=(
                "Bob counted the $20 and then mailed it, so Ann added it twice. Cat wouldn’t be fooled: the $20 was "
                "mailed after Bob’s “Count!”, which tells her that he has counted it."
            ),
            last_word="Think of it as a very tall puppy.",
            rule="Ann won’t wait for late money. Once all three have counted, she adds whatever is still in the mail.",
        ),
        Guarantee(
            "After the mail arrives, the counts make $300.",
            rule="Ann now waits for the mail. Late money is added only if it arrives ahead of its sender’s “Count!”.",
        ),
    )
    hint = "Late money is added only if it arrives before its sender’s “Count!”. Can either overtake the other?"
    why = (
        "Letters on a route stay in order. Money ahead of Bob’s “Count!” isn’t in his count, so Cat includes it. Money "
        "behind it is, so she doesn’t. That letter is called a marker, and the whole count is a snapshot."
    )
    triumph = "They get the puppy"
    boast = "It’s three piggy banks. How hard can counting be?"
    last_word = "Exactly $300. I trust you’ll name it after me."
    normal_moves = (
        "timer a b",
        "timer b c",
        "timer a look",
        "deliver a>c Marker",
        "deliver b>c Money",
        "deliver a>b Money",
        "deliver a>b Marker",
        "deliver b>c Marker",
    )

    def error(self, world: World) -> int:
        """Return the error of the shortcut that has failed, if either has."""
        return _doubled(world) or -sum(_missed(world).values())

    def status(self, name: str, world: World) -> Label:
        """Say which shortcut gives Ann the wrong total, and whose count is behind the error."""
        error = self.error(world)
        if name == "a" and error:
            return Label(f"{'counts + mail' if error > 0 else 'counts so far'} = ${TOTAL + error}", "bad")
        if error > 0:
            return Label("counted it, then mailed it", "bad") if name == "b" else super().status(name, world)
        missed = _missed(world).get(name)
        return Label(f"missed the ${missed}", "bad") if missed else super().status(name, world)

    def mistake(self, world: World) -> str:
        """Say which shortcut has failed, or else which can no longer fail, so that every dead end has a reason."""
        _, bob, _ = world.of(snapshot.Branch)
        error, mail = self.error(world), _payments(world)
        if error > 0:
            return f"The ${error} is both in Bob’s count and in the mail."
        if error:
            return f"The counts are ${-error} short. With the mail, it’s $300."
        if _has_counted_payment(bob):
            return "" if "b" in mail else "Bob counted before paying, so nothing gets missed."
        if bob.balance >= OPENING:
            return ""
        return "Bob paid first, so the $20 isn’t in his count." if mail else "Both payments have arrived safely."

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        """Finish the snapshot without making any more payments."""
        return ("a", "look") if "a" in uncounted(world) else None


DISPLAYS: dict[str, Display] = {"money in flight": _Savings()}
