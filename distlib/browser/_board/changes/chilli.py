"""The group chat's second hotfix: texts get sequence numbers, and Bob retracts an order for extra chilli."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import Message, Node, Send, SetTimer, Step, World

_NAG, _RESTART, _RETRACT = "nag", "restart", "retract"
_HOT, _MILD, _HURRY = "Chilli!", "No chilli", "Hurry up"
_CHILLI_PIZZA = Entry("Chilli pizza", shade=4, symbol="chilli")
_MILD_PIZZA = Entry("Pepperoni pizza", shade=1, symbol="pizza")


@dataclass(frozen=True)
class _Order(Message):
    """A topping or a plea to hurry, with its sequence number."""

    number: int
    text: str


@dataclass(frozen=True)
class _Got(Message):
    """The acknowledgement of a sequence number."""

    number: int


@dataclass(frozen=True)
class _Bob(Node[Any, None]):
    """A sender that takes back its first order, and eats once the correction has been acknowledged."""

    next_number: int = 1  # in memory
    awaited: int = 0  # the number of the correction, once it has been sent
    is_eating: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        timers = SetTimer(_RETRACT, (1, 1)), SetTimer(_RESTART, (1, 1)), SetTimer(_NAG, (1, 1))
        return replace(self, next_number=2), (Send("ann", _Order(1, _HOT)), *timers)

    def on_timer(self, timer: Hashable) -> Step[Self]:
        if timer == _RESTART:
            return replace(self, next_number=1), ()
        number = self.next_number
        if timer == _NAG:
            return replace(self, next_number=number + 1), (Send("ann", _Order(number, _HURRY)),)
        return replace(self, next_number=number + 1, awaited=number), (Send("ann", _Order(number, _MILD)),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return replace(self, is_eating=self.is_eating or message.number == self.awaited), ()


@dataclass(frozen=True)
class _Ann(Node[Any, None]):
    """A receiver that applies each order once and in sequence, and acknowledges duplicates too."""

    expected: int = 1
    on_hold: frozenset[_Order] = frozenset()
    topping: str = ""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if message.number > self.expected:
            return replace(self, on_hold=self.on_hold | {message}), ()
        reply = Send(source, _Got(message.number))
        if message.number < self.expected:
            return self, (reply,)
        topping = self.topping if message.text == _HURRY else message.text
        node = replace(self, expected=self.expected + 1, on_hold=self.on_hold - {message}, topping=topping)
        following = next((order for order in node.on_hold if order.number == node.expected), None)
        node, more = node.on_message(source, following) if following else (node, ())
        return node, (reply, *more)


def _friends(world: World) -> tuple[Any, Any]:
    return world.nodes["ann"], world.nodes["bob"]


def _eats_no_chilli(world: World) -> bool:
    """Bob never eats a pizza with chilli on it."""
    ann, bob = _friends(world)
    return not (bob.is_eating and ann.topping == _HOT)


class _Chilli(Story):
    """Shows each phone's next number, the pizza, and the acknowledgement that Bob is waiting for."""

    goal = "Make Bob bite into a chilli."
    scenery = "restaurants"
    names: ClassVar = {"ann": "Ann", "bob": "Bob"}
    symbols: ClassVar = dict.fromkeys(names, "person")
    timers: ClassVar = {_RESTART: "Install update", _RETRACT: f"Text “{_MILD}”", _NAG: f"Text “{_HURRY}”"}

    def status(self, name: str, world: World) -> Label:
        ann, bob = _friends(world)
        if name == "ann":
            return Label(f"expects #{ann.expected}")
        if bob.is_eating:
            return Label("on fire", "bad") if self.harm(world) else Label("tucking in", "good")
        return Label("hungry" if bob.awaited else f"next text: #{bob.next_number}")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        ann, bob = _friends(world)
        if name == "ann":
            pizza = _CHILLI_PIZZA if ann.topping == _HOT else _MILD_PIZZA
            held = ", ".join(sorted(f"#{order.number}" for order in ann.on_hold))
            return [pizza, Entry(f"{held} on hold", is_firm=False, symbol="pause")] if held else [pizza]
        if self.harm(world):
            return [Entry("Water! WATER!", shade=4, symbol="bolt")]
        if bob.is_eating:
            return [Entry("Nice and mild", shade=2, symbol="pizza")]
        if bob.awaited:
            return [Entry(f"Eats when he sees “Got #{bob.awaited}”", is_firm=False, symbol="phone")]
        return [Entry(f"Won’t eat until Ann gets “{_MILD}”", is_firm=False, symbol="phone")]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Got):
            return Label(f"Got #{message.number}", symbol="check")
        if message.text == _HURRY:
            return Label(f"#{message.number} {_HURRY}", symbol="timer")
        tone, symbol = ("bad", "chilli") if message.text == _HOT else ("good", "pizza")
        return Label(f"#{message.number} {message.text}", tone, symbol=symbol)

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        return (_explain_ann if step.name == "ann" else _explain_bob)(step)

    def stake(self, world: World) -> Stake:
        ann, bob = _friends(world)
        if self.harm(world):
            return Stake(f"Bob saw “Got #{bob.awaited}”, and took a big bite.", "bad")
        if bob.is_eating:
            return Stake("Bob is enjoying a pizza with no chilli.")
        if ann.topping == _HOT:
            return Stake("The chilli is on, but Bob isn’t eating yet.", "wait")
        return Stake("There’s no chilli on the pizza.")

    def harm(self, world: World) -> str:
        return "" if _eats_no_chilli(world) else "Bob breathes fire"


def _explain_ann(step: Happening) -> str:
    old, new = _friends(step.before)[0], _friends(step.after)[0]
    number = step.subject.number
    if number > old.expected:
        return f"Overtaking won’t work this time. Ann puts #{number} on hold until she has read #{old.expected}."
    if number < old.expected:
        return f"She has already read a #{number}, so she skips this one and repeats “Got #{number}”."
    if new.expected > number + 1:
        return f"Now she reads the texts in order, and the chilli ends up {'on' if new.topping == _HOT else 'off'}."
    reaction = {_HOT: "piles on the chilli", _MILD: "makes sure that there’s no chilli", _HURRY: "rolls her eyes"}
    return f"She {reaction[step.subject.text]}, and says “Got #{number}”."


def _explain_bob(step: Happening) -> str:
    old, new = _friends(step.before)[1], _friends(step.after)[1]
    if step.subject == _RETRACT:
        return f"The text goes out as #{new.awaited}, so Bob won’t eat until he sees “Got #{new.awaited}”."
    if step.subject == _NAG:
        return f"Nagging gets a number too, so this text is #{old.next_number}."
    if step.subject == _RESTART:
        if old.awaited:
            return f"Bob’s phone restarts and forgets its count, but “{_MILD}” has already gone out as #{old.awaited}."
        return "Bob’s phone restarts, with 12 new emoji and no memory of its count."
    if old.is_eating:
        return "His mouth is full."
    if not new.is_eating:
        return f"That’s not the number he needs. He won’t eat until Ann says she got “{_MILD}”."
    if _eats_no_chilli(step.after):
        return "That’s the number he was waiting for, and there’s no chilli. Delicious!"
    return "That’s the number he was waiting for. He takes an enormous bite."


NUMBERING = Change(
    title="Number the texts",
    rule="Ann reads texts in number order, once each. Bob eats once Ann says she got “No chilli”.",
    so_far="Next week it’s pizza, and Cat is away. Bob has texted Ann to add chilli, and regrets it.",
    hint="Bob trusts the number on Ann’s reply. Could two of his texts get the same number?",
    why=(
        "The update restarted Bob’s phone, so “Chilli!” and “No chilli” were both #1. Ann’s “Got #1” meant "
        "“Chilli!”, but Bob took it for “No chilli”. These sequence numbers must survive a restart."
    ),
    boast="Nothing jumps the queue, and nothing counts twice. You’re out of tricks.",
    last_word="The update did say “minor bug fixes”.",
    star=0,
    display=_Chilli(),
    arguments={"nodes": {"ann": _Ann(), "bob": _Bob()}, "messages": "set", "always": {"no chilli": _eats_no_chilli}},
)
