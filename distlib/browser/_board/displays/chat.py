"""The puzzle about total-order broadcast, told as a group chat that settles where to eat."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.consistency.broadcast.protocol import Member, Post
from distlib.node import World

_DISHES = {"X": "Pizza", "Y": "Sushi"}


def _dinner(phone: Any) -> str:
    """Return the first suggestion that a phone has shown, or an empty string."""
    return _DISHES[phone.delivered[0].text] if phone.delivered else ""


class _Chat(Story):
    title = "Everyone has acknowledged"
    story = (
        "Bob suggests pizza just as Cat suggests sushi, and the first message in the chat decides dinner. Each phone "
        "holds a message back until it has heard from both other phones, and a “Got it” counts. If it is holding "
        "both suggestions, pizza goes first."
    )
    key_sentence = -2
    goal = "Send the friends to different restaurants."
    normal = "When envelopes arrive in the order in which they were sent, every phone shows pizza first."
    hint = "Can Ann’s phone hear from Bob’s phone without hearing about pizza?"
    why = (
        "Bob’s “Got it” overtook his own “Pizza”, so a phone concluded that he had suggested nothing, and showed "
        "sushi first. This way of ordering messages works only if each sender’s envelopes arrive in order."
    )
    names: ClassVar = {"ann": "Ann’s phone", "bob": "Bob’s phone", "cat": "Cat’s phone"}
    symbols: ClassVar = dict.fromkeys(names, "phone")

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return Label(f"heard from {len(node.heard)} of {len(node.others)}", "wait" if node.held else "calm")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        shades = {"X": 2, "Y": 4}
        shown = [Entry(_DISHES[post.text], "shown", shades[post.text]) for post in node.delivered]
        return [*shown, *(Entry(_DISHES[post.text], "held", shades[post.text], is_firm=False) for post in node.held)]

    def disk(self, name: str, saved: Any) -> str:
        return f"{_DISHES[saved[0]]} first" if saved else ""

    def message(self, message: Any) -> Label:
        return Label(_DISHES[message.text], "good") if isinstance(message, Post) else Label("Got it")

    def explain(self, step: Happening) -> str:
        before, after = (_dinner(world.nodes[step.name]) for world in (step.before, step.after))
        if before:
            return "It has already settled on dinner."
        if after == "Sushi":
            return "It has heard from both other phones and knows nothing of pizza, so it shows sushi first."
        if after:
            return "It has heard from both other phones, so it shows pizza first."
        if isinstance(step.subject, Post):
            return "It holds the suggestion back for now, and tells the others “Got it”."
        return "It takes this to mean that no earlier suggestion is coming from that phone."

    def stake(self, world: World) -> Stake:
        figures = [(name.title(), _dinner(phone) or "?") for name, phone in world.nodes.items()]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures)
        return Stake("The friends haven’t split up so far.", "good", figures)

    def harm(self, world: World) -> str:
        return "Dinner is split" if len({_dinner(phone) for phone in world.of(Member)} - {""}) > 1 else ""


DISPLAYS: dict[str, Display] = {"everyone has acknowledged": _Chat()}
