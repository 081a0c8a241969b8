"""The group chat's blueprint: how texts are numbered, what a phone does at a gap, and which texts get a number."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Label, Stake
from distlib.browser._board.displays.chat import Chat, dinner_of, has_seen
from distlib.consistency.broadcast.ordering import LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Message, Step, World


@dataclass(frozen=True)
class _Numbered(Message):
    """A message with its sequence number, or 0 if it has none."""

    number: int
    content: Any


@dataclass(frozen=True)
class _Phone(LamportMember):
    """A group member that adds sequence numbers to its messages, and keeps the posts it has read sorted."""

    shares_count: bool = False
    holds_back: bool = True
    numbers_replies: bool = True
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
        is_numbered = self.numbers_replies or isinstance(message, Post)
        return super().to_others(_Numbered(self.next_number(self.name) if is_numbered else 0, message))

    def broadcast(self, post: Post) -> Step[Self]:
        node, effects = super().broadcast(post)
        return node.noting(self.name, self.next_number(self.name)), effects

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
        if isinstance(message.content, Post) and self.numbers_replies:
            node = node.noting(self.name, node.next_number(self.name))
        return node, effects


class _Numbers(Chat):
    """Shows each text's number, and what each phone is waiting for."""

    headline = "Ann eats alone"
    triumph = "Nobody eats alone"

    def text_from(self, sender: str, phone: Any) -> Entry:
        if any(source == sender for source, _ in phone.early):
            return Entry(f"{sender.title()}: #2 on hold", is_firm=False, symbol="pause")
        entry = super().text_from(sender, phone)
        return entry._replace(text=entry.text.replace(": ", ": #1 ")) if has_seen(phone, sender) else entry

    def message(self, message: Any) -> Label:
        label = super().message(message.content)
        return label._replace(text=f"#{message.number} {label.text}") if message.number else label

    def is_redundant(self, target: str, message: Any) -> bool:
        """Also hide the acknowledgements to Cat, whose part is over before an attack is shown."""
        content = message.content
        return super().is_redundant(target, content) or (target == "cat" and not isinstance(content, Post))

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        ann: Any = world.nodes["ann"]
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


def _story(numbers: str, gap: str, which: str) -> dict[str, Any]:
    """Return the engineer's attack on a design, and its explanation."""
    bob_leaves = Move("deliver ann>bob", "Bob has heard from both friends, and leaves for pizza.")
    if which == "idea":
        fooled = Move(
            "deliver bob>ann _Numbered(number 0", "“Got it” overtakes “Pizza”. Ann sees no gap, and leaves for sushi."
        )
        return {
            **_attack("Bob replies “Got it”. That isn’t an idea, so it gets no number.", bob_leaves, fooled),
            "why": (
                "Bob’s “Got it” overtook his “Pizza”, just as in round 1. It had no number, so Ann’s phone couldn’t "
                "tell that another text should have come first."
            ),
            "last_word": "I didn’t even need a new trick. I borrowed yours.",
        }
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
            "Bob’s “Got it” was his #2, so Ann’s phone held it back until his #1 arrived. Sequence numbers keep each "
            "friend’s texts in order: first in, first out (FIFO). Now a reply can’t hide an earlier idea."
        ),
        "last_word": "Counting to two. I was about to suggest that myself.",
    }


def _draft(numbers: str, gap: str, which: str) -> Draft:
    rules: dict[str, Any] = {
        "shares_count": numbers == "shared",
        "holds_back": gap == "wait",
        "numbers_replies": which == "text",
    }
    nodes = {name: replace(phone, **rules) for name, phone in group(_Phone, RACE).items()}
    return Draft(display=_Numbers(), arguments={"nodes": nodes}, **_story(numbers, gap, which))


BLUEPRINTS = {
    "everyone has acknowledged": Blueprint(
        goal="Get all three friends to the same restaurant.",
        premise="In round 1, “Got it” overtook “Pizza”. Cat’s phone now works. Can numbering the texts help?",
        decisions=(
            Decision(
                "numbers",
                "How are the texts numbered?",
                (
                    Option(
                        "shared",
                        "One counter for the whole chat",
                        "A phone adds 1 to the highest number it has seen.",
                        "hub",
                    ),
                    Option(
                        "own",
                        "One counter for each friend",
                        "Bob’s texts go 1, 2, 3. So do Ann’s, and so do Cat’s.",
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
                        "The phone hides #2 until #1 has arrived.",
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
                "which",
                "Which texts need a number?",
                (
                    Option("idea", "Number only the ideas", "Only “Pizza” and “Sushi” say where to eat.", "pizza"),
                    Option("text", "Number every text", "Even a plain “Got it” gets a number.", "check"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: all(dinner_of(phone) for phone in world.nodes.values()),
    )
}
