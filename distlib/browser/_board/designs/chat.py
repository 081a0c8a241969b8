"""The group chat's blueprint: how texts are numbered, what a phone does at a gap, and when a friend may leave."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label, Stake
from distlib.browser._board.displays.chat import Chat, dinner_of, has_seen
from distlib.consistency.broadcast.ordering import LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Message, Step, World


@dataclass(frozen=True)
class _Numbered(Message):
    """A message with its sequence number."""

    number: int
    content: Any


@dataclass(frozen=True)
class _Phone(LamportMember):
    """A group member that adds sequence numbers to its messages, and keeps the posts it has read sorted."""

    shares_count: bool = False
    holds_back: bool = True
    needs_ideas: bool = False
    seen: frozenset[tuple[str, int]] = frozenset()  # the counter and sequence number of each message read or sent
    early: frozenset[tuple[str, _Numbered]] = frozenset()

    def count_of(self, sender: str) -> str:
        """Return the name of the counter that numbers a sender's messages."""
        return "chat" if self.shares_count else sender

    def next_number(self, sender: str) -> int:
        """Return the next sequence number expected from a sender's counter."""
        return 1 + max((number for count, number in self.seen if count == self.count_of(sender)), default=0)

    def noting(self, sender: str, number: int) -> Self:
        return replace(self, seen=self.seen | {(self.count_of(sender), number)})

    def to_others(self, message: Message) -> Effects:
        return super().to_others(_Numbered(self.next_number(self.name), message))

    def broadcast(self, post: Post) -> Step[Self]:
        node, effects = super().broadcast(post)
        return node.noting(self.name, self.next_number(self.name)), effects

    def is_ready(self, post: Post) -> bool:
        has_ideas = all(has_seen(self, other) for other in self.others)
        return super().is_ready(post) and (has_ideas or not self.needs_ideas)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if self.holds_back and message.number > self.next_number(source):
            return replace(self, early=self.early | {(source, message)}), ()
        node, effects = self.read(source, message)
        for sender, waiting in node.early:
            if waiting.number <= node.next_number(sender):
                node, more = replace(node, early=node.early - {(sender, waiting)}).on_message(sender, waiting)
                return node, (*effects, *more)
        return node, effects

    def read(self, source: str, message: _Numbered) -> Step[Self]:
        """Handle a message, and acknowledge it if it is a new post."""
        if message.content in (*self.held, *self.delivered):
            return self, ()
        node, effects = super(_Phone, self.noting(source, message.number)).on_message(source, message.content)
        node = replace(node, heard=node.heard | {source: 1})  # every post has time 1, so later times add nothing
        if isinstance(message.content, Post):
            node = node.noting(self.name, node.next_number(self.name))
        return node, effects


class _Numbers(Chat):
    """Shows each text's number, and what each phone is waiting for."""

    triumph = "Nobody eats alone"

    def status(self, name: str, world: World) -> Label:
        phone: Any = world.nodes[name]
        if phone.early and not dinner_of(phone):
            return Label(f"needs {min(sender for sender, _ in phone.early).title()}’s text #1", "wait")
        if phone.needs_ideas and not dinner_of(phone):
            missing = [other.title() for other in phone.others if not has_seen(phone, other)]
            return Label(f"needs {missing[0]}’s idea" if len(missing) == 1 else "needs two ideas", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        label = super().message(message.content)
        return label._replace(text=f"#{message.number} {label.text}")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Also hide the acknowledgements to Cat, whose part is over before an attack is shown."""
        content = message.content
        return super().is_redundant(target, content) or (target == "cat" and not isinstance(content, Post))

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        ann: Any = world.nodes["ann"]
        if ann.needs_ideas and dinner_of(ann):
            return stake._replace(note="Bob and Cat are waiting for Ann’s idea. She has none.", tone="wait")
        if ann.needs_ideas:
            return stake._replace(note="Everyone is hungry, and nobody has left yet.")
        if ann.early:
            return stake._replace(note="Ann knows that one of Bob’s texts is missing.")
        return stake


_OPENING = (
    Move("deliver cat>ann"),
    Move("deliver bob>cat"),
    Move("deliver ann>cat"),
    Move("deliver cat>ann"),
)
_OVERTAKE = "deliver bob>ann _Numbered(number 2"


def _attack(reply: str, *ending: Move) -> dict[str, Any]:
    """Return the start of the first round's attack, with a note on how Bob numbers his reply, and then `ending`."""
    return {
        "so_far": "Cat has seen both ideas and left for pizza. Ann has only “#1 Sushi”, and needs to hear from Bob.",
        "script": (*_OPENING, Move("deliver cat>bob _Numbered(number 1", reply), *ending),
    }


def _waiting_for_ideas() -> dict[str, Any]:
    """Return a run in which every idea arrives, but only Ann leaves."""
    return {
        "so_far": "Ann has “Sushi”, and Cat has both ideas. This time the engineer tries no tricks.",
        "script": (
            *_OPENING,
            Move("deliver ann>bob", "Ann’s “Got it” isn’t an idea, so Bob keeps waiting."),
            Move("deliver cat>bob _Numbered(number 1", "Bob has Cat’s idea. Now he only needs Ann’s."),
            Move("deliver cat>bob", "Cat’s “Got it” doesn’t help. Bob and Cat both need an idea from Ann."),
            Move("deliver bob>ann _Numbered(number 1", "Ann has an idea from each friend, and leaves for pizza."),
            Move("deliver bob>ann", "Ann is already reading the menu, and saving two seats."),
        ),
        "why": (
            "Ann never suggests anything, so Bob and Cat wait for her idea forever. The friends never end up at "
            "different restaurants, but anyone with nothing to suggest blocks the others."
        ),
        "last_word": "I let every text through. It’s the cruellest attack I know.",
    }


def _story(numbers: str, gap: str, leave: str) -> dict[str, Any]:
    """Return the engineer's attack on a design, and its explanation."""
    if leave == "idea":
        return _waiting_for_ideas()
    bob_leaves = Move("deliver ann>bob", "Bob has heard from both friends, and leaves for pizza.")
    reply = "Bob’s “Pizza” was his #1, so his “Got it” is #2."
    if numbers == "shared":
        reply = "The highest number that Bob has seen is 1, so his “Got it” is #2."
    if gap == "sort":
        fooled = Move(_OVERTAKE, "“Got it” overtakes “Pizza”. Ann reads it immediately, and leaves for sushi.")
        return {
            **_attack(reply, bob_leaves, fooled),
            "why": (
                "Ann read Bob’s “Got it” as soon as it arrived, and left. Her phone will sort “Pizza” neatly into "
                "place when it comes, but by then she’ll be at the sushi bar."
            ),
            "last_word": "Her chat history will be in perfect order. She can admire it over dinner.",
        }
    if numbers == "shared":
        fooled = Move(_OVERTAKE, "Ann already has a #1, so she sees no gap before #2. She leaves for sushi.")
        return {
            **_attack(reply, bob_leaves, fooled),
            "why": (
                "Bob and Cat texted simultaneously, so “Pizza” and “Sushi” were both #1. Ann had a #1 and a #2, and "
                "couldn’t tell that anything was missing."
            ),
            "last_word": "Two texts, both number one. I love a chat where everyone’s a winner.",
        }
    return {
        **_attack(
            reply,
            bob_leaves,
            Move(_OVERTAKE, "Your old trick: “Got it” overtakes “Pizza”. But where’s Bob’s #1? Ann stays put."),
            Move("deliver bob>ann", "Here’s #1 at last. Ann reads “Pizza”, then “Got it”. A table for three, please!"),
        ),
        "why": (
            "Sequence numbers put each friend’s texts back in order (first in, first out, or FIFO), so Bob’s “Got it” "
            "can’t be read before his idea. The price is that one silent phone keeps the others at home."
        ),
        "last_word": "Counting to two. I was about to suggest that myself.",
    }


def _draft(numbers: str, gap: str, leave: str) -> Draft:
    rules: dict[str, Any] = {
        "shares_count": numbers == "shared",
        "holds_back": gap == "wait",
        "needs_ideas": leave == "idea",
    }
    nodes = {name: replace(phone, **rules) for name, phone in group(_Phone, RACE).items()}
    return Draft(display=_Numbers(), arguments={"nodes": nodes}, **_story(numbers, gap, leave))


BLUEPRINTS = {
    "everyone has acknowledged": Blueprint(
        goal="Get all three friends to the same restaurant.",
        premise="Everyone is online, and we’re back to “Got it”. Every text now carries a number to show its order.",
        decisions=(
            Decision(
                "numbers",
                "How does a phone number its texts?",
                (
                    Option(
                        "shared",
                        "Number the whole chat",
                        "It adds 1 to the highest number that it has seen from anyone.",
                        "hub",
                    ),
                    Option(
                        "own",
                        "Number each friend’s texts",
                        "It numbers its own texts 1, 2, 3, whatever the others send.",
                        "phone",
                    ),
                ),
            ),
            Decision(
                "gap",
                "What if a text arrives out of order?",
                (
                    Option(
                        "wait",
                        "Hold back early texts",
                        "The phone hides a text until all the lower numbers have arrived.",
                        "pause",
                    ),
                    Option(
                        "sort",
                        "Sort texts as they come",
                        "The phone shows it immediately, in its proper place.",
                        "page",
                    ),
                ),
            ),
            Decision(
                "leave",
                "When may a friend leave for dinner?",
                (
                    Option("text", "Leave after any text", "A “Got it” from each of the others is enough.", "check"),
                    Option(
                        "idea",
                        "Wait for everyone’s idea",
                        "Only a suggestion from each of the others counts.",
                        "pizza",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: all(dinner_of(phone) for phone in world.nodes.values()),
        standstill="Bob and Cat never leave",
    )
}
