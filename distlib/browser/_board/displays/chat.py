"""The puzzle about total-order broadcast, told as a group chat that settles where to eat."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Happening, Label, Stake
from distlib.browser._board.displays.checklist import checklist
from distlib.browser._board.displays.story import Story
from distlib.consistency.broadcast.protocol import Post
from distlib.node import World

_DISHES = {"X": "Pizza", "Y": "Sushi"}
_SHADES = {"X": 1, "Y": 2}
"""A suggestion has the colour of the phone that made it."""


class _Chat(Story):
    title = "Everyone has acknowledged"
    story = (
        "Bob texts “Pizza” just as Cat texts “Sushi”, and everyone goes with the first one that their phone shows. "
        "A phone that has both shows pizza first. It shows nothing until it has heard from both friends, and even a "
        "“Got it” counts."
    )
    goal = "Send the friends to different restaurants."
    normal = "When envelopes arrive in the order in which they were sent, every phone shows pizza first."
    hint = "Can Ann’s phone hear from Bob’s phone without hearing about pizza?"
    why = (
        "Bob’s “Got it” overtook his “Pizza”, so it looked as if he had suggested nothing. Lamport’s total-order "
        "broadcast works only if each sender’s messages arrive in order."
    )
    names: ClassVar = {"ann": "Ann", "bob": "Bob", "cat": "Cat"}
    symbols: ClassVar = dict.fromkeys(names, "phone")

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if dinner := _dinner(node):
            return Label("off for pizza" if dinner == "Pizza" else "off for sushi", "good")
        if not node.heard:
            return Label("no word yet")
        return Label(checklist({other.title(): other in node.heard for other in node.others}), "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        boxes = [
            Entry(_DISHES[post.text], tag, _SHADES[post.text])
            for post, tag in zip(node.delivered, ("first", "second"), strict=False)
        ]
        boxes += [Entry(_DISHES[post.text], "held", _SHADES[post.text], is_firm=False) for post in node.held]
        if _is_misled(node):
            boxes.append(Entry("Pizza", "overtaken", _SHADES["X"], is_firm=False))
        return boxes or [Entry("No suggestions yet", shade=-1)]

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        sent = f"sent 6:0{message.time}"  # the Lamport timestamp
        if isinstance(message, Post):
            return Label(_DISHES[message.text], "wait", sent)
        return Label("Got it" if message.time == 2 else "Got both", detail=sent)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        friend, sender = step.name.title(), str(step.source).title()
        if _dinner(old):
            return f"That changes nothing, because {friend} has already left for dinner."
        if _dinner(new) == "Sushi":
            return f"Both friends have been in touch, with not a word about pizza, so {friend} leaves for sushi."
        if _dinner(new):
            return f"Both friends have been in touch, and pizza goes first, so {friend} leaves for the pizzeria."
        if _is_misled(new) and not _is_misled(old):
            return "That overtook Bob’s “Pizza”! The phone checks Bob off its list, as if he had no suggestion."
        if isinstance(step.subject, Post):
            missing = next(other for other in new.others if other not in new.heard).title()
            return f"The phone tells everyone that it got this, but holds it back until it hears from {missing}."
        if step.source in old.heard:
            return f"The phone had already heard from {sender}, so it keeps waiting."
        return f"The phone checks {sender} off its list, because any message will do."

    def stake(self, world: World) -> Stake:
        pizza, sushi = _diners(world, "Pizza"), _diners(world, "Sushi")
        figures = [("Pizzeria", ", ".join(pizza) or "nobody"), ("Sushi bar", ", ".join(sushi) or "nobody")]
        misled = [name.title() for name, phone in world.nodes.items() if _is_misled(phone) and not _dinner(phone)]
        if pizza and sushi:
            return Stake(f"{sushi[0]} got Bob’s “Got it” before his “Pizza”.", "bad", figures)
        if sushi:
            return Stake(f"{sushi[0]} is out for sushi. Who’s for pizza?", "wait", figures)
        if misled:
            return Stake(f"{misled[0]} has heard from Bob, but not about pizza…", "wait", figures)
        if len(pizza) == len(world.nodes):
            return Stake("Pizza for three. Nobody eats alone this time.", "good", figures)
        if pizza:
            return Stake(f"{pizza[0]} is out for pizza. Will the others follow?", "good", figures)
        return Stake("Everyone is hungry, and nobody has left yet.", "good", figures)

    def harm(self, world: World) -> str:
        pizza, sushi = _diners(world, "Pizza"), _diners(world, "Sushi")
        return f"{min(sushi, pizza, key=len)[0]} eats alone" if pizza and sushi else ""


def _dinner(phone: Any) -> str:
    """Return the first suggestion that a phone has shown, or an empty string."""
    return _DISHES[phone.delivered[0].text] if phone.delivered else ""


def _diners(world: World, dish: str) -> list[str]:
    return [name.title() for name, phone in world.nodes.items() if _dinner(phone) == dish]


def _is_misled(phone: Any) -> bool:
    """Return whether a phone has Bob's acknowledgement, but not the suggestion that he sent before it."""
    return "bob" in phone.heard and all(post.sender != "bob" for post in (*phone.held, *phone.delivered))


DISPLAYS: dict[str, Display] = {"everyone has acknowledged": _Chat()}
