"""The puzzle about total-order broadcast, told as a group chat that settles where to eat."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.consistency.broadcast.ordering import Ack
from distlib.consistency.broadcast.protocol import Post
from distlib.node import World

DISHES = {"bob": "Pizza", "cat": "Sushi"}
"""What each friend suggests."""
TONES = {"bob": "wait", "cat": "good"}
"""The colour of each friend's suggestion on an envelope."""
_RESTAURANTS = {"bob": "Pizzeria", "cat": "Sushi bar"}
_SHADES = {"bob": 1, "cat": 2}
_PIZZA = "Post(sender bob, text X, vector {ann: 0, bob: 1, cat: 0}, past {}, time 1)"
_SUSHI = "Post(sender cat, text Y, vector {ann: 0, bob: 0, cat: 1}, past {}, time 1)"


def _leaves_for(step: Happening) -> str:
    """Return the dish for which a step sends a friend off, or an empty string."""
    return "" if dinner_of(step.before.nodes[step.name]) else dinner_of(step.after.nodes[step.name])


def _pizza_comes_from_behind(step: Happening) -> bool:
    """Return whether Ann leaves for pizza although she saw the other suggestion first."""
    phone = step.before.nodes["ann"]
    return step.name == "ann" and _leaves_for(step) == "Pizza" and has_seen(phone, "cat")


def _has_only_a_reply(step: Happening) -> bool:
    """Return whether Ann has heard from Bob, but holds no suggestion."""
    phone = step.after.nodes["ann"]
    return _is_misled(phone) and not has_seen(phone, "cat")


def _bob_leaves_before_ann_sees_sushi(step: Happening) -> bool:
    return step.name == "bob" and bool(_leaves_for(step)) and not has_seen(step.after.nodes["ann"], "cat")


class Chat(Story):
    """Three friends, each with the best idea so far and the name of anyone still to be heard from."""

    title = "Everyone has acknowledged"
    story = (
        "Three friends are choosing dinner, and pizza beats sushi. Bob texts “Pizza”. Cat texts “Sushi”, then loses "
        "her signal. Phones answer each idea with “Got it”. Nobody sets off until they’ve heard from everyone."
    )
    goal = "Send the friends to different restaurants."
    opening = "Pizza beats sushi. Tap an envelope to deliver it."
    normal = "Ann gets “Pizza” before leaving, so she meets Bob at the pizzeria."
    normal_moves = (
        f"deliver bob>ann {_PIZZA}",
        "deliver ann>bob Ack(time 2)",
        f"deliver cat>ann {_SUSHI}",
        f"deliver cat>bob {_SUSHI}",
    )
    experiments = (
        Experiment(
            "Photo finish",
            "Get Ann to see “Sushi” first, and still leave for pizza.",
            "Pizza beats sushi even if it arrives second, as long as Ann is still at home.",
            _pizza_comes_from_behind,
        ),
        Experiment(
            "What sushi?",
            "Get Bob to leave before Ann has seen “Sushi”.",
            "Ann’s “Got it” was about pizza, but any text counts as hearing from her.",
            _bob_leaves_before_ann_sees_sushi,
        ),
        Experiment(
            "Got what?",
            "Get a “Got it” to Ann before she has seen any idea.",
            "Ann has the reply to a text that she has never seen.",
            _has_only_a_reply,
        ),
    )
    hint = "Can Ann hear from Bob without hearing about pizza?"
    why = (
        "Bob’s “Got it” overtook his “Pizza”, so he seemed to have suggested nothing. Hearing from a friend doesn’t "
        "mean that you have all of that friend’s earlier texts."
    )
    boast = "Once you’ve heard from everyone, you’ve heard everything. Dinner is solved."
    last_word = "But Bob sent “Pizza” first. Does the network have no manners?"
    scenery = "restaurants"
    names: ClassVar = {"ann": "Ann", "bob": "Bob", "cat": "Cat"}
    symbols: ClassVar = dict.fromkeys(names, "person")
    lonely_dish = ""
    """If the friends split 1–1, the headline says that whoever chose this dish eats alone. Empty by default."""
    offline = ""
    """The friend who has no signal, if any. The texts to that friend are delayed until after the game."""

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if dinner := dinner_of(node):
            is_alone = self.harm(world) and len(diners(world, dinner)) == 1
            return Label("table for one", "bad") if is_alone else Label("out to dinner", "good")
        if name == self.offline:
            return Label("no signal")
        missing = _awaited(node)
        if not missing:
            return Label("waiting for an idea", "wait")
        return Label(f"waiting for {', '.join(missing)}", "wait" if len(missing) == 1 else "calm")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        """Return a faint picture of a friend's favourite idea, which becomes the restaurant once the friend leaves."""
        phone = world.nodes[name]
        author = _favourite(phone)
        if not author:
            return [Entry("No ideas yet", is_firm=False, symbol="phone")]
        has_left = bool(dinner_of(phone))
        text = _RESTAURANTS[author] if has_left else f"{DISHES[author]}?"
        return [Entry(text, shade=_SHADES[author], is_firm=has_left, symbol=DISHES[author].lower())]

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        if isinstance(message, Post):
            dish = DISHES[message.sender]
            return Label(dish, TONES[message.sender], symbol=dish.lower())
        return Label("Got it", symbol="check")

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the texts to an offline friend, and Ann's second acknowledgement, which adds nothing to her first."""
        return target == self.offline or (isinstance(message, Ack) and message.time > 2)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        friend, sender = step.name.title(), str(step.source).title()
        if dinner_of(old):
            return f"Too late: {friend} is already reading the menu."
        if dinner_of(new):
            return _explain_leaving(step)
        if not _awaited(new):
            news = overtaking(step) or f"{friend} has heard from both friends."
            return f"{news} {friend} grabs her coat and waits for any idea."
        waiting = f"{friend} still needs a text from {_awaited(new)[0]}."
        if isinstance(step.subject, Post):
            return f"The phone automatically tells the whole group “Got it”. {waiting}"
        if step.source in old.heard:
            return f"That’s nothing new. {waiting}"
        if news := overtaking(step):
            return f"{news} {waiting}"
        return f"Hardly poetry, but it counts as hearing from {sender}. {waiting}"

    def stake(self, world: World) -> Stake:
        tables = [(_RESTAURANTS[author], ", ".join(diners(world, dish)) or "empty") for author, dish in DISHES.items()]
        return Stake(*_outlook(world), tables)

    def harm(self, world: World) -> str:
        pizza, sushi = diners(world, "Pizza"), diners(world, "Sushi")
        if not (pizza and sushi):
            return ""
        if len(pizza) != len(sushi):
            return f"{min(sushi, pizza, key=len)[0]} eats alone"
        return f"{diners(world, self.lonely_dish)[0]} eats alone" if self.lonely_dish else "The friends split up"


def _outlook(world: World) -> tuple[str, str]:
    """Say how close the friends are to splitting up, and return a tone to match."""
    pizza, sushi = diners(world, "Pizza"), diners(world, "Sushi")
    misled = [name.title() for name, phone in world.nodes.items() if _is_misled(phone) and not dinner_of(phone)]
    if pizza and sushi:
        return f"{sushi[0]} got Bob’s “Got it” before his “Pizza”.", "bad"
    if sushi:
        return "Sushi is on. Now get Bob to the pizzeria!", "wait"
    if misled:
        return f"{misled[0]} has heard from Bob, but not about pizza…", "wait"
    if len(pizza) == len(world.nodes):
        return "Pizza for three. Nobody eats alone this time.", "good"
    if has_seen(world.nodes["ann"], "bob"):
        return "Ann has seen “Pizza”, so sushi can’t win.", "good"
    if pizza:
        return "Pizza is on. Will Ann follow?", "good"
    if has_seen(world.nodes["ann"], "cat") and not has_seen(world.nodes["ann"], "bob"):
        return "Ann has “Sushi”, but still needs a text from Bob.", "good"
    return "Everyone is hungry, and nobody has left yet.", "good"


def overtaking(step: Happening) -> str:
    """Return a sentence if an acknowledgement has overtaken its sender's own suggestion, or an empty string."""
    if step.source not in DISHES or has_seen(step.after.nodes[step.name], str(step.source)):
        return ""
    if step.source == "bob":
        return "Bob sent “Pizza” before this, but any text counts as hearing from him."
    return "Cat sent “Sushi” before this, but any text counts as hearing from her."


def _explain_leaving(step: Happening) -> str:
    """Return what ended a friend's wait, and why the friend picks that restaurant."""
    phone, friend = step.after.nodes[step.name], step.name.title()
    if news := overtaking(step):
        cause = news
    elif not _awaited(step.before.nodes[step.name]):
        cause = "An idea at last!"
    else:
        cause = "That’s a text from each friend."
    if dinner_of(phone) == "Sushi":
        return f"{cause} {friend} leaves for sushi, suspecting nothing."
    if has_seen(phone, "cat"):
        return f"{cause} Pizza beats sushi, so {friend} spares the fish."
    return f"{cause} {friend} leaves for pizza, which wins unopposed."


def _favourite(phone: Any) -> str:
    """Return the author of the suggestion that a friend prefers so far, or an empty string."""
    return next((post.sender for post in (*phone.delivered, *phone.held)), "")


def dinner_of(phone: Any) -> str:
    """Return the first suggestion that a phone has shown, or an empty string."""
    return DISHES[phone.delivered[0].sender] if phone.delivered else ""


def diners(world: World, dish: str) -> list[str]:
    """Return the friends who have left for a dish."""
    return [name.title() for name, phone in world.nodes.items() if dinner_of(phone) == dish]


def _awaited(phone: Any) -> list[str]:
    """Return the friends from whom a phone has heard nothing."""
    return [other.title() for other in phone.others if other not in phone.heard]


def has_seen(phone: Any, friend: str) -> bool:
    """Return whether a phone has a friend's suggestion."""
    return any(post.sender == friend for post in (*phone.held, *phone.delivered))


def _is_misled(phone: Any) -> bool:
    """Return whether a phone has Bob's acknowledgement, but not the suggestion that he sent before it."""
    return "bob" in phone.heard and not has_seen(phone, "bob")


class _WithoutCat(Chat):
    """Leaves dinner to Ann and Bob, which keeps at most three texts in flight."""

    offline = "cat"


DISPLAYS: dict[str, Display] = {"everyone has acknowledged": _WithoutCat()}
