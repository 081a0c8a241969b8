"""Three patches for the group chat in which an acknowledgement overtakes a suggestion."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.chat import DISHES, TONES, Chat, diners, dinner_of, has_seen, overtaking
from distlib.consistency.broadcast.ordering import Ack, LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Map, Message, Send, Step, World


@dataclass(frozen=True)
class _Receipt(Ack):
    """An acknowledgement that names the author of the acknowledged post."""

    author: str


@dataclass(frozen=True)
class _ReceiptMember(LamportMember):
    """A member that, after posting, withholds acknowledgements until its own post has been acknowledged."""

    has_receipt: bool = False
    owed: tuple[_Receipt, ...] = ()

    def on_message(self, source: str, message: Post | Ack) -> Step[Self]:
        node, effects = super().on_message(source, message)
        effects = tuple(effect for effect in effects if not isinstance(effect, Send))  # receipts replace the acks
        if isinstance(message, Post):
            node = replace(node, owed=(*node.owed, _Receipt(node.clock, source)))
        elif isinstance(message, _Receipt) and message.author == self.name:
            node = replace(node, has_receipt=True)
        if node.sent and not node.has_receipt:
            return node, effects
        receipts = (send for receipt in node.owed for send in self.to_others(receipt))
        return replace(node, owed=()), (*receipts, *effects)


@dataclass(frozen=True)
class _Numbered(Message):
    """A message with its sender's sequence number."""

    number: int
    content: Any


@dataclass(frozen=True)
class _NumberingMember(LamportMember):
    """A member that numbers its messages, and handles each sender's messages in sequence (FIFO) order."""

    handled: Map = field(default_factory=Map)  # the last sequence number handled, by sender
    early: frozenset[tuple[str, _Numbered]] = frozenset()

    def to_others(self, message: Message) -> Effects:
        already_sent = len(self.held) + len(self.delivered)  # one message for each post: the post itself, or an ack
        return super().to_others(_Numbered(already_sent + 1, message))

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if message.number <= self.handled.get(source, 0):  # a duplicate
            return self, ()
        if message.number > self.handled.get(source, 0) + 1:
            return replace(self, early=self.early | {(source, message)}), ()
        node, effects = super().on_message(source, message.content)
        node = replace(node, handled=node.handled | {source: message.number}, early=node.early - {(source, message)})
        for sender, waiting in node.early:
            if (sender, waiting.number) == (source, message.number + 1):
                node, more = node.on_message(sender, waiting)
                return node, (*effects, *more)
        return node, effects


@dataclass(frozen=True)
class _Seconded(Message):
    """A vote for a post. The voter and the post's author form a majority: two of three."""

    post: Post


class _VotingMember(LamportMember):
    """A member that votes for the best post so far, and delivers the post in the first vote it receives."""

    def is_ready(self, post: Post) -> bool:
        return False  # only a vote delivers a post

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Seconded):
            return (self, ()) if self.delivered else self.deliver(message.post)
        node = self if message in self.delivered else self.hold(message)
        favourite = (*node.delivered, *node.held)[0]
        return node, self.to_others(_Seconded(message)) if message == favourite else ()


class _Receipts(Chat):
    """Shows which idea each acknowledgement answers, and when a phone holds one back."""

    lonely_dish = "Sushi"

    def message(self, message: Any) -> Label:
        if isinstance(message, _Receipt):
            return Label(f"Got it: {DISHES[message.author]}")
        return super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        """Show Ann's second acknowledgement only to the friend who needs it as a receipt."""
        return super().is_redundant(target, message) and message.author != target

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        friend = step.name.title()
        if overtaking(step) and not dinner_of(old) and step.source not in old.heard:
            return super().explain(step)
        if new.has_receipt and not old.has_receipt:
            news = f"This receipt lets {friend} send “Got it”."
        elif len(new.owed) > len(old.owed):
            news = f"{friend} has no receipt yet, so the “Got it” has to wait."
        elif isinstance(step.subject, _Receipt) and not has_seen(new, step.subject.author) and not dinner_of(old):
            news = f"It mentions “{DISHES[step.subject.author]}”, but an idea counts only once it arrives."
        else:
            return super().explain(step)
        if dinner_of(old) or not dinner_of(new):
            return news
        if dinner_of(new) == "Pizza":
            return f"{news} With a text from each friend, {friend} leaves for pizza."
        return f"{news} With a text from each friend, {friend} leaves for sushi."


class _Numbers(Chat):
    """Shows each text's number, and the texts that a phone has set aside."""

    triumph = "Nobody eats alone"

    def status(self, name: str, world: World) -> Label:
        phone: Any = world.nodes[name]
        if phone.early and not dinner_of(phone):
            return Label(f"needs {min(sender for sender, _ in phone.early).title()}’s text #1", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        label = super().message(message.content)
        return Label(f"#{message.number} {label.text}", label.tone)

    def is_redundant(self, target: str, message: Any) -> bool:
        return super().is_redundant(target, message.content)

    def explain(self, step: Happening) -> str:
        phone: Any = step.after.nodes[step.name]
        if (step.source, step.subject) in phone.early:
            return "This text has arrived early, so the phone sets it aside."
        return super().explain(step._replace(subject=step.subject.content))


class _Votes(Chat):
    """Shows votes in place of acknowledgements."""

    lonely_dish = "Pizza"

    def status(self, name: str, world: World) -> Label:
        return super().status(name, world) if dinner_of(world.nodes[name]) else Label("needs an “I’m in”")

    def message(self, message: Any) -> Label:
        if isinstance(message, _Seconded):
            return Label(f"I’m in: {DISHES[message.post.sender]}", TONES[message.post.sender])
        return super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        friend = step.name.title()
        if isinstance(step.subject, _Seconded):
            if dinner_of(old):
                return f"Too late: {friend} is already reading the menu."
            if step.subject.post.sender == "bob":
                return f"Bob suggested it, so that’s two friends out of three. {friend} leaves for pizza."
            return f"Cat suggested it, so that’s two friends out of three. {friend} leaves for sushi."
        if dinner_of(old):
            if dinner_of(old) == DISHES[step.subject.sender]:
                return f"{friend} is already on the way there, and texts “I’m in”."
            return f"Too late: {friend} is already reading the menu."
        if not old.held:
            return f"It’s the only idea that {friend} has seen, so she texts “I’m in”."
        if step.subject.sender == "bob":
            return f"Pizza beats sushi, so {friend} changes her mind and texts “I’m in”."
        return f"Pizza beats sushi, so {friend} doesn’t vote for sushi."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Three friends, and a majority for each restaurant.")
        votes = {
            text.post.sender
            for _, target, text in world.in_flight
            if isinstance(text, _Seconded) and not dinner_of(world.nodes[target])
        }
        if "cat" in votes and not diners(world, "Sushi"):
            return stake._replace(note="A vote for sushi is in flight…", tone="wait")
        if "bob" in votes and not diners(world, "Pizza") and not has_seen(world.nodes["ann"], "bob"):
            return stake._replace(note="A vote for pizza is in flight…", tone="wait")
        if not votes and diners(world, "Sushi") == ["Bob", "Cat"]:
            return stake._replace(note="Bob and Cat agree on sushi, and Ann is still at home.", tone="good")
        return stake


CHANGES: dict[str, tuple[Change, ...]] = {
    "everyone has acknowledged": (
        Change(
            title="Wait for a receipt",
            symbol="ticket",
            rule=(
                "Friends leave once they’ve heard from both others. But Bob can’t send “Got it” until a "
                "friend has acknowledged “Pizza”, and Cat does the same for “Sushi”."
            ),
            hint="One friend has acknowledged “Pizza”. What does that tell Bob about the other friend?",
            why=(
                "“Pizza” had reached one friend, but Bob’s “Got it” overtook it on the way to the other. An "
                "acknowledgement from one friend says nothing about what the other has received."
            ),
            boast="Forget democracy. Bob won’t say another word until “Pizza” is signed for.",
            last_word="So “delivered” meant “left with a neighbour”. How like a courier.",
            display=_Receipts(),
            arguments={"nodes": group(_ReceiptMember, RACE)},
        ),
        Change(
            title="Number the texts",
            symbol="page",
            rule="Each phone numbers its own texts, and reads each friend’s texts in that order.",
            why=(
                "The numbers put each friend’s texts back in order (first in, first out, or FIFO), so Bob’s “Got it” "
                "can’t count before his “Pizza”. A lost text keeps a friend waiting, but never misleads anyone."
            ),
            boast="Every text gets a number. These people can count, at least as far as two.",
            last_word="Counting to two. And it took me only three tries.",
            display=_Numbers(),
            arguments={"nodes": group(_NumberingMember, RACE)},
            so_far="Ann has “Sushi”, so she only needs to hear from Bob.",
            rematch=(
                Move("deliver cat>ann"),
                Move("deliver cat>bob", "Bob answers “Got it”. It’s his text #2, because “Pizza” was #1."),
                Move(
                    "deliver bob>ann _Numbered(number 2",
                    "“Got it” overtakes “Pizza” again! But where’s #1? Ann stays put.",
                ),
                Move("deliver ann>bob", "Bob has heard from both friends, and leaves for pizza."),
                Move("deliver bob>ann", "Here’s #1 at last. Ann reads “Pizza”, then “Got it”, and follows Bob."),
                Move("deliver ann>cat _Numbered(number 1", "Cat has heard from Ann, and is waiting for Bob."),
                Move(
                    "deliver bob>cat _Numbered(number 1",
                    "Bob’s #1 is “Pizza” on every phone. A table for three, please!",
                ),
            ),
        ),
        Change(
            title="Let the majority decide",
            symbol="person",
            rule=(
                "Friends now answer the best idea so far with “I’m in” (pizza beats sushi). Its author plus one voter "
                "make a majority, so anyone who gets an “I’m in” leaves for that restaurant."
            ),
            hint="Pizza beats sushi. What if a friend sees sushi first and pizza second?",
            why=(
                "One friend backed sushi and then switched to pizza, so she counted in both majorities. A majority "
                "(a quorum) settles a question only if each voter votes once."
            ),
            boast="I’ve abolished “Got it”, so it can’t overtake anything. We’re a democracy now.",
            last_word="One friend, two votes. I may have skimmed the chapter on democracy.",
            is_hotfix=True,
            display=_Votes(),
            arguments={"nodes": group(_VotingMember, RACE)},
        ),
    )
}
