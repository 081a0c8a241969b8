"""Three patches for the group chat in which an acknowledgement overtakes a suggestion."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.chat import DISHES, Ack, Chat, Phone, diners, dinner_of, has_seen
from distlib.consistency.broadcast.ordering import LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Map, Message, Send, Step, World


@dataclass(frozen=True)
class _Receipt(Ack):
    """An acknowledgement of Bob's post that is addressed to Bob."""


@dataclass(frozen=True)
class _SigningPhone(Phone):
    """A member that acknowledges Bob's post to him with a receipt."""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        node, effects = super().on_message(source, message)
        receipt = Send("bob", _Receipt(node.clock, "bob"))
        return node, tuple(receipt if each == Send("bob", Ack(node.clock, "bob")) else each for each in effects)


@dataclass(frozen=True)
class _CautiousPhone(Phone):
    """A member that neither acknowledges nor delivers a post until it has a receipt for its own."""

    has_receipt: bool = False
    withheld: Effects = ()

    def is_ready(self, post: Post) -> bool:
        return self.has_receipt and super().is_ready(post)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Receipt) and not self.has_receipt:
            node, effects = replace(self, has_receipt=True, withheld=()).on_message(source, message)
            return node, (*self.withheld, *effects)
        node, effects = super().on_message(source, message)
        return (node, effects) if self.has_receipt else (replace(node, withheld=(*self.withheld, *effects)), ())


def _once_bob_has_sushi(nodes: dict[str, Any]) -> dict[str, Any]:
    """Return the arguments for a game that starts once Cat's post has reached Bob, who must not answer it."""
    (bob, bobs_effects), (cat, cats_effects) = (nodes[name].on_start(None) for name in DISHES)
    (sushi,) = (effect for effect in cats_effects if isinstance(effect, Send) and effect.target == "bob")
    bob, _ = bob.on_message("cat", sushi.message)
    remaining = tuple(effect for effect in cats_effects if effect != sushi)
    return {"nodes": nodes, "start": {"bob": (bob, bobs_effects), "cat": (cat, remaining)}}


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
    """Shows Bob's receipts, and that he is waiting for one."""

    lonely_dish = "Sushi"

    def status(self, name: str, world: World) -> Label:
        phone = world.nodes[name]
        if isinstance(phone, _CautiousPhone) and not phone.has_receipt:
            return Label("needs a receipt", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        return Label("Receipt", symbol="ticket") if isinstance(message, _Receipt) else super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        return super().is_redundant(target, message) and not isinstance(message, _Receipt)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        if isinstance(old, _CautiousPhone) and not old.has_receipt:
            if not new.has_receipt:
                return "That isn’t a receipt for “Pizza”, so Bob won’t budge."
            if dinner_of(new):
                return "Signed for! Bob sends his “Got it” at last, and leaves for pizza."
            return "Signed for! Bob sends his “Got it” at last. He still needs a text from Ann."
        if step.source == "bob" and isinstance(step.subject, Post) and not dinner_of(old):
            friend = step.name.title()
            return f"{friend} signs for “Pizza”, and {'leaves to eat it' if dinner_of(new) else 'sushi loses a fan'}."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if not any(has_seen(world.nodes[friend], "bob") for friend in ("ann", "cat")):
            return stake._replace(note="Nobody has signed for “Pizza” yet.")
        return stake


class _Numbers(Chat):
    """Shows each text's number, and the texts that a phone has set aside."""

    triumph = "Nobody eats alone"

    def status(self, name: str, world: World) -> Label:
        phone: Any = world.nodes[name]
        if phone.early and not dinner_of(phone):
            return Label(f"needs {min(sender for sender, _ in phone.early).title()}’s text #1", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        is_idea = isinstance(message.content, Post)
        label = super().message(message.content) if is_idea else Label("Got it", symbol="check")
        return label._replace(text=f"#{message.number} {label.text}")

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
            idea = super().message(message.post)
            return idea._replace(text=f"I’m in: {idea.text}")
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
                "Friends still leave once they’ve heard from both others. But Bob now stays home, and holds back his "
                "“Got it”, until he has a receipt for “Pizza”."
            ),
            hint="Bob needs only one receipt. What does it tell him about the friend who didn’t sign it?",
            why=(
                "“Pizza” had reached one friend, but Bob’s “Got it” overtook it on the way to the other. A "
                "receipt from one friend says nothing about what the other has received."
            ),
            boast="Forget democracy. Bob won’t say another word until “Pizza” is signed for.",
            last_word="So “delivered” meant “left with a neighbour”. How like a courier.",
            display=_Receipts(),
            arguments=_once_bob_has_sushi({**group(_SigningPhone, RACE), "bob": group(_CautiousPhone, RACE)["bob"]}),
            so_far="“Sushi” has reached Bob, but he won’t answer until “Pizza” is signed for.",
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
            arguments=_once_bob_has_sushi(group(_VotingMember, RACE)),
            so_far="Bob has seen “Sushi”, and is sticking with pizza.",
        ),
    )
}
