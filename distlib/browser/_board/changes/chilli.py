"""The group chat's second hotfix: texts get sequence numbers, and Bob retracts an order for extra chilli."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import Message, Node, Send, SetTimer, Step, World

_RESTART, _RETRACT = "restart", "retract"
_HOT, _MILD = "Chilli!", "No chilli"
_CHILLI_PIZZA = Entry("Chilli pizza", shade=4, symbol="chilli")
_PLAIN_PIZZA = Entry("Plain pizza", shade=1, symbol="pizza")


@dataclass(frozen=True)
class _Order(Message):
    """A topping, with its sequence number."""

    number: int
    topping: str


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
        timers = SetTimer(_RETRACT, (1, 1)), SetTimer(_RESTART, (1, 1))
        return replace(self, next_number=2), (Send("ann", _Order(1, _HOT)), *timers)

    def on_timer(self, timer: Hashable) -> Step[Self]:
        if timer == _RESTART:
            return replace(self, next_number=1), ()
        number = self.next_number
        return replace(self, next_number=number + 1, awaited=number), (Send("ann", _Order(number, _MILD)),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return replace(self, is_eating=self.is_eating or message.number == self.awaited), ()


@dataclass(frozen=True)
class _Ann(Node[Any, None]):
    """A receiver that applies each order once and in sequence, and acknowledges duplicates too."""

    expected: int = 1
    on_hold: _Order | None = None
    topping: str = ""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if message.number > self.expected:
            return replace(self, on_hold=message), ()
        reply = Send(source, _Got(message.number))
        if message.number < self.expected:
            return self, (reply,)
        node = replace(self, expected=self.expected + 1, on_hold=None, topping=message.topping)
        node, more = node.on_message(source, self.on_hold) if self.on_hold else (node, ())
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
    timers: ClassVar = {_RESTART: "Restart phone", _RETRACT: f"Text “{_MILD}”"}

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
            pizza = _CHILLI_PIZZA if ann.topping == _HOT else _PLAIN_PIZZA
            return [pizza, Entry("#2 on hold", is_firm=False, symbol="pause")] if ann.on_hold else [pizza]
        if self.harm(world):
            return [Entry("Water! WATER!", shade=4, symbol="bolt")]
        if bob.is_eating:
            return [Entry("Nice and mild", shade=2, symbol="pizza")]
        if bob.awaited:
            return [Entry(f"Eats when he sees “Got #{bob.awaited}”", is_firm=False, symbol="phone")]
        return [Entry("Regrets the chilli", is_firm=False, symbol="phone")]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Got):
            return Label(f"Got #{message.number}", symbol="check")
        tone, symbol = ("bad", "chilli") if message.topping == _HOT else ("good", "pizza")
        return Label(f"#{message.number} {message.topping}", tone, symbol=symbol)

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        return (_explain_ann if step.name == "ann" else _explain_bob)(step)

    def stake(self, world: World) -> Stake:
        ann, bob = _friends(world)
        if self.harm(world):
            return Stake(f"Bob saw “Got #{bob.awaited}”, and took a big bite.", "bad")
        if bob.is_eating:
            return Stake("Bob is enjoying a plain pizza.")
        if ann.topping == _HOT:
            return Stake("The chilli is on, but Bob isn’t eating yet.", "wait")
        return Stake("There’s no chilli on the pizza.")

    def harm(self, world: World) -> str:
        return "" if _eats_no_chilli(world) else "Bob breathes fire"


def _explain_ann(step: Happening) -> str:
    old, new = _friends(step.before)[0], _friends(step.after)[0]
    number = step.subject.number
    if number > old.expected:
        return "Overtaking won’t work this time. Ann puts #2 on hold until she has read #1."
    if number < old.expected:
        return f"She has already read a #{number}, so she skips this one and repeats “Got #{number}”."
    if old.on_hold:
        return "Now she reads both texts in order: chilli on, chilli off."
    return (
        f"She {'piles on the chilli' if new.topping == _HOT else 'makes it a plain pizza'}, and says “Got #{number}”."
    )


def _explain_bob(step: Happening) -> str:
    old, new = _friends(step.before)[1], _friends(step.after)[1]
    if step.subject == _RETRACT:
        return f"The text goes out as #{new.awaited}, so Bob won’t eat until he sees “Got #{new.awaited}”."
    if step.subject == _RESTART:
        if old.awaited:
            return "The phone starts again from #1, but Bob has already sent both of his texts."
        return "Bob turns his phone off and on again. Its next text will be #1."
    if old.is_eating:
        return "His mouth is full."
    if not new.is_eating:
        return f"That acknowledges only “{_HOT}” He won’t eat until Ann acknowledges “{_MILD}”."
    if _eats_no_chilli(step.after):
        return "That’s the number he was waiting for, and the pizza is plain. Delicious!"
    return "That’s the number he was waiting for. He takes an enormous bite."


NUMBERING = Change(
    title="Number the texts",
    rule="Each text now gets a number: #1, #2 and so on. Ann reads each number once, in order.",
    so_far="Bob regrets asking Ann for chilli on his pizza. He’ll eat once she acknowledges “No chilli”.",
    hint="Bob trusts the number on Ann’s reply. Could both of his texts get the same number?",
    why=(
        "You restarted Bob’s phone, so both of his texts were #1. Ann read only “Chilli!”, but Bob thought that her "
        "“Got #1” meant “No chilli”. These numbers, called sequence numbers, must survive a restart."
    ),
    boast="Nothing jumps the queue, and nothing counts twice. You’re out of tricks.",
    last_word="But turning it off and on again is supposed to fix things.",
    star=0,
    display=_Chilli(),
    arguments={"nodes": {"ann": _Ann(), "bob": _Bob()}, "messages": "set", "always": {"no chilli": _eats_no_chilli}},
)
