"""Nodes that do less than they should: what a claim, or the check of an exercise, must notice.

A handler's effects are values. So a node that never does one of them needs no change in the code: it is the same node,
whose step lacks that effect.

>>> from dataclasses import dataclass
>>> from distlib.node import Node, Save, Send
>>> @dataclass(frozen=True)
... class Bank(Node):
...     def on_start(self, saved):
...         return self, (Save("open"), Send("customer", "good morning"))
>>> for what, Other in useless(Bank).items():
...     print(f"{what}:", *Other().on_start(None)[1], sep=" / ")
does nothing:
never saves: / send good morning to customer
is dead after its first crash: / save open / send good morning to customer
says everything once: / save open / send good morning to customer
does its work once: / save open / send good morning to customer
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field, make_dataclass, replace
from operator import call
from typing import Any, TypeAlias

from distlib.node import AnyNode, Effect, Message, Save, Send, Step, handler_of, spaced

Change: TypeAlias = Callable[[Any, str, tuple[Any, ...], Step[Any]], Step[Any]]
"""From a node, the name of its handler, the stimulus, and the step that it would take, to the step that it takes."""


def named(effect: Effect) -> str:
    """Say what kind of thing an effect does: all messages of a class are one."""
    if not isinstance(effect, Send):
        return spaced(type(effect).__name__)
    message = effect.message
    return f"send {spaced(type(message).__name__) if isinstance(message, Message) else message}"


LEFT_OUT = "left out"
"""What a node notes where it has done less than the original: others may never come to that."""


def altered(original: type[AnyNode], change: Change, run: Callable[..., Step[Any]] = call) -> type[AnyNode]:
    """Return a class of nodes that do as those of `original` do, but for what `change` makes of each step.

    They can note something for later in the field `_noted`, which a crash wipes out. `run` calls what
    the original does.
    """

    def handler(name: str) -> Callable[..., Step[Any]]:
        whole = getattr(original, name)

        def handle(self: Any, *stimulus: Any) -> Step[Any]:
            own = handler_of(stimulus[1].__class__) if name == "on_message" else name
            step = run(whole, self, *stimulus)
            after, effects = change(self, own, stimulus, step)
            if len(effects) < len(step[1]) and LEFT_OUT not in after._noted:
                after = replace(after, _noted=after._noted | {LEFT_OUT})
            return after, effects

        return handle

    handlers = {name: handler(name) for name in ("on_start", "on_message", "on_timer", "on_clock")}
    noted: Any = field(default=frozenset(), repr=False)
    return make_dataclass(
        original.__name__, [("_noted", frozenset, noted)], bases=(original,), namespace=handlers, frozen=True
    )


def leaving_out(omitted: Callable[[str, Effect], bool]) -> Change:
    """Return the change that leaves out each effect of which `omitted(handler, effect)` is true."""

    def change(node: AnyNode, handler: str, stimulus: tuple[Any, ...], step: Step[Any]) -> Step[Any]:
        after, effects = step
        return after, tuple(effect for effect in effects if not omitted(handler, effect))

    return change


def stays_dead(node: Any, handler: str, stimulus: tuple[Any, ...], step: Step[Any]) -> Step[Any]:
    """Ignore every stimulus from the moment in which there is something on the disk to come back with."""
    if handler == "on_start" and stimulus[0] is not None:
        return replace(node, _noted=frozenset({"dead"})), ()
    return (node, ()) if "dead" in node._noted else step


def says(no_more: Callable[[Send, frozenset[Any]], bool]) -> Change:
    """Return the change that leaves out each message of which `no_more(message, said)` is true.

    `said` is what was sent before this step, so a message may go to the same node twice in one step.
    """

    def change(node: Any, handler: str, stimulus: tuple[Any, ...], step: Step[Any]) -> Step[Any]:
        after, effects = step
        kept = tuple(effect for effect in effects if not isinstance(effect, Send) or not no_more(effect, node._noted))
        noted = node._noted | {effect for effect in kept if isinstance(effect, Send)}
        return (after if noted == node._noted else replace(after, _noted=noted)), kept

    return change


def is_other_work(effect: Send, said: frozenset[Any]) -> bool:
    """Return whether something else of this kind was sent to the same node before."""
    sent = [old for old in said if isinstance(old, Send) and old.target == effect.target]
    return effect not in sent and named(effect) in map(named, sent)


USELESS: Mapping[str, Change] = {
    "does nothing": lambda node, handler, stimulus, step: (node, ()),
    "never saves": leaving_out(lambda handler, effect: isinstance(effect, Save)),
    "is dead after its first crash": stays_dead,
    "says everything once": says(lambda effect, said: effect in said),
    "does its work once": says(is_other_work),
}
"""What a node may do instead of its work, whatever the protocol is."""


def useless(original: type[AnyNode]) -> dict[str, type[AnyNode]]:
    """Return what a node of this class might be instead, by what is wrong with it: for the check of an exercise."""
    return {what: altered(original, change) for what, change in USELESS.items()}
