"""The puzzle about the Chandy-Lamport snapshot, told as three shops that photograph their tills to win a crown."""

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
    """Return a branch's recorded balance plus its late cash."""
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


def is_finished(world: World) -> bool:
    """Return whether the total is final. The remaining markers can't change it."""
    return not uncounted(world) and not any(is_open(name, world) for name in PAYERS)


def _photos(world: World) -> list[int]:
    """Return each branch's recorded balance, or 0 if it has none."""
    return [each.recorded or 0 for each in world.of(snapshot.Branch)]


def _missed(world: World) -> int:
    """Return the money that is in no recorded balance, once every branch has one."""
    return 0 if uncounted(world) else TOTAL - sum(_photos(world))


def _payments(world: World) -> dict[str, int]:
    """Return the money that is in flight to each payee."""
    return {payee: each.amount for _, payee, each in world.in_flight if isinstance(each, snapshot.Money)}


def _hidden(world: World) -> dict[str, int]:
    """Return the in-flight payments that no recorded balance includes, once every branch has one."""
    payments = _payments(world) if _missed(world) else {}
    return {payee: each for payee, each in payments.items() if not _has_counted_payment(world.nodes[PAYERS[payee]])}


def _winner(world: World) -> str:
    """Return the branch that has reported the most, or an empty string if there is a tie or no final total."""
    *_, second, first = sorted(world.nodes, key=lambda name: reported(world.nodes[name]))
    return first if is_finished(world) and reported(world.nodes[first]) > reported(world.nodes[second]) else ""


def _is_wrongly_crowned(world: World) -> bool:
    """Return whether Bob has won with money that is on its way to Cat, who is already richer than he is."""
    _, bob, cat = world.of(snapshot.Branch)
    return _winner(world) == "b" and "c" in _payments(world) and bob.balance < cat.balance


class Branches(Story):
    """Shows each recorded balance as a photo of a till, and each recorded channel as late cash."""

    scenery = "countryside"
    top = ("a",)
    names: ClassVar = {"a": "Ann", "b": "Bob", "c": "Cat"}
    symbols: ClassVar = dict.fromkeys(names, "person")
    timers: ClassVar[Mapping[Hashable, str]] = {
        "look": "Take a photo",
        ("b", 10): "Pay Bob $10",
        ("c", 20): "Pay Cat $20",
    }

    def status(self, name: str, world: World) -> Label:
        """Return whether a branch's photo has missed a payment, or else whether its count can still change."""
        if missed := _hidden(world).get(name):
            return Label(f"photo is ${missed} short", "bad")
        if name in uncounted(world):
            return Label("open for business")
        if is_open(name, world):
            return Label(f"needs {self.name(PAYERS[name])}’s note", "wait")
        return Label("done counting", "good")

    def figure(self, name: str, world: World) -> str:
        """Return a branch's balance. To save space, Ann's card shows her photo once she has taken it."""
        node: Any = world.nodes[name]
        return f"Photo: ${node.recorded}" if name == "a" and node.recorded else f"${node.balance}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a payee's photo, with any late cash."""
        if name == "a":
            return None
        node: Any = world.nodes[name]
        shade = [*self.names].index(name)
        if node.recorded is None:
            return [Entry("No photo yet", shade=shade, is_firm=False, symbol="blank")]
        text = f"${node.recorded} + ${node.in_flight} late" if node.in_flight else f"Photo: ${node.recorded}"
        return [Entry(text, shade=shade, symbol="camera")]

    def message(self, message: Any) -> Label:
        """Return the label of a payment or a marker."""
        if isinstance(message, snapshot.Money):
            return Label(f"${message.amount}", "good")
        return Label("Photo!", symbol="camera")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the markers that return to Ann, because nobody pays her."""
        return target == "a"

    def explain(self, step: Happening) -> str:
        """Return what a step does to the photos and the late cash."""
        node: Any = step.before.nodes[step.name]
        branch = self.name(step.name)
        match step.subject:
            case snapshot.Money(amount=amount) if node.recorded is None:
                return f"The ${amount} is in the till in time for {branch}’s photo."
            case snapshot.Money(amount=amount) if is_open(step.name, step.before):
                return f"The ${amount} missed the photo, so {branch} adds it as late cash."
            case snapshot.Money(amount=amount):
                return f"{branch} has stopped adding late cash, so the ${amount} just goes into the till."
            case snapshot.Marker() | "look" if node.recorded is None:
                return f"Click! {branch} photographs ${node.balance} and sends the other shops a note."
            case snapshot.Marker() if is_open(step.name, step.before) and not is_open(step.name, step.after):
                return f"That’s the payer’s note, so {branch} stops waiting for late cash."
            case snapshot.Marker():
                return f"{branch} already has a photo, so this note changes nothing."
            case (_, amount) if node.recorded is None:
                return f"The ${amount} leaves the till, so it won’t be in {branch}’s photo."
            case (_, amount):
                return f"The ${amount} leaves the till, but {branch}’s photo still shows ${node.recorded}."
        return ""

    def stake(self, world: World) -> Stake:
        """Return how much of the money the snapshot has found."""
        found = snapshot.adds_up(world)
        late = found - sum(_photos(world))
        rest = ("Late", f"${late}") if late else ("In the mail", f"${sum(_payments(world).values())}")
        figures = [("In the photos", f"${found - late} of ${TOTAL}"), rest]
        if is_finished(world) and found == TOTAL:
            caption = "Photos + late cash" if late else "In the photos"
            return Stake("Every dollar is counted.", "good", [(caption, f"${found} of ${TOTAL}")])
        if len(uncounted(world)) == len(self.names):
            return Stake("Nobody has taken a photo yet.", "good", figures)
        return Stake(self.mistake(world) or self._still_to_do(world), "bad" if self.harm(world) else "wait", figures)

    def mistake(self, world: World) -> str:
        """Describe a payment that has been missed for good or counted twice. Only a faulty protocol does that."""
        return ""

    def _still_to_do(self, world: World) -> str:
        if waiting := uncounted(world):
            return f"No photo yet from {' or '.join(map(self.name, waiting))}."
        name = next(name for name in PAYERS if is_open(name, world))
        return f"{self.name(name)} adds late cash until {self.name(PAYERS[name])}’s note comes."


class _Contest(Branches):
    """Round 1 shows that a snapshot is of the past, and then that balances alone miss the money in flight.

    The second guarantee breaks while the snapshot is unfinished, which leaves the player something to attack.
    """

    title = "Money in flight"
    story = (
        "Three shops have $300 between them, and the richest will win a crown. But the cash keeps moving, because Ann "
        "pays Bob and Bob pays Cat by mail. A shop photographs its till at the first “Photo!” note, then adds late "
        "cash until its payer’s note comes."
    )
    goal = "Get a final total that isn’t $300."
    prelude = ("timer a b", "timer a look")
    opening = "Ann paid Bob $10, took her photo and sent two notes. Mail on the same route stays in order."
    normal = "The shops keep paying each other, and Ann still finds all $300."
    experiments = (
        Experiment(
            "Nothing to declare",
            "Get each payment into the photo of the shop that receives it.",
            "All the money arrived in time, so nobody had anything to add.",
            lambda step: _photos(step.after) == [90, 90, 120] != _photos(step.before),
        ),
        Experiment(
            "Hide and seek",
            "Keep the $20 out of all three photos. Then deliver it.",
            "Found you! Late cash still gets counted.",
            lambda step: "c" in _hidden(step.before) and "c" not in _hidden(step.after),
        ),
        Experiment(
            "The $30 heist",
            "Keep both payments out of the photos.",
            "Cat’s note reached Bob before the $10 did, so all three photos missed the money.",
            lambda step: _photos(step.after) == [90, 80, 100] != _photos(step.before),
        ),
    )
    guarantees = (
        Guarantee(
            "The richest shop always wins the crown.",
            lambda step: _is_wrongly_crowned(step.after) and not is_finished(step.before),
            hint="When does Bob’s till look its best? A photo doesn’t change if he spends the money afterwards.",
            headline="The wrong shop is crowned",
            why="Bob paid Cat after his photo, so he won with money that he no longer had. A photo shows the past.",
            last_word="He was the richest. It was a lovely few seconds.",
        ),
        Guarantee(
            "Every dollar shows up in one of the photos.",
            lambda step: _missed(step.after) > _missed(step.before),
            hint="The cameras see only tills. Where else could the cash be while Bob and Cat take their photos?",
            headline="The cash missed the photo",
            why="The cash was in the mail, where no camera could see it. That’s why the shops add late cash.",
            last_word="Some money is just camera-shy.",
        ),
        Guarantee("Photos plus late cash always come to $300."),
    )
    hint = "A shop stops adding late cash at its payer’s note. Can that note ever overtake the cash?"
    why = (
        "A note can’t overtake the cash ahead of it, so waiting for the note catches every late dollar. "
        "This is a Chandy–Lamport snapshot, and the note is called a marker."
    )
    triumph = "Every dollar is found"
    boast = "I can count every dollar without closing a single shop."
    last_word = "All $300. You can put the cushions back, Ann."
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

    def status(self, name: str, world: World) -> Label:
        """Return who has the crown, and what Ann is doing in the meantime."""
        if name != "a" and _is_wrongly_crowned(world):
            return Label("crowned by mistake" if name == "b" else "richer, but no crown", "bad")
        if name == _winner(world):
            return Label("wins the crown", "good")
        if name == "a" and not is_finished(world):
            return Label("searching the sofa", "bad") if _hidden(world) else Label("polishing the crown")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Put the crown on the winner's photo."""
        photos = super().entries(name, world)
        return [photos[0]._replace(symbol="crown")] if photos and name == _winner(world) else photos

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Offer no payments once the contest is over, because they can no longer make its result unfair."""
        return "" if is_finished(world) else super().action(name, timer, world)

    def explain(self, step: Happening) -> str:
        """Announce the winner as well."""
        winner = "" if is_finished(step.before) else _winner(step.after)
        result = f" {self.name(winner)} wins with ${reported(step.after.nodes[winner])}." if winner else ""
        return super().explain(step) + result

    def stake(self, world: World) -> Stake:
        """Say how the crown is won, and compare the tills if it has gone to the wrong shop."""
        if uncounted(world):
            return super().stake(world)._replace(note="The shop that reports the most cash wins the crown.")
        if not _is_wrongly_crowned(world):
            return super().stake(world)
        _, bob, cat = world.of(snapshot.Branch)
        tills = [("Bob has", f"${bob.balance}"), ("Cat has", f"${cat.balance}")]
        return Stake("Bob’s photo is out of date.", "wait", tills)

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        """Finish the snapshot without making any more payments."""
        return ("a", "look") if "a" in uncounted(world) else None


DISPLAYS: dict[str, Display] = {"money in flight": _Contest()}
