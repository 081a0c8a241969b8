"""A base class for displays that mostly consist of tables of labels."""

from __future__ import annotations

import re
from collections.abc import Hashable, Mapping, Sequence
from typing import Any

from distlib.browser._board.display import Display, Entry, Label, plain
from distlib.node import Map, World

Pairs = Sequence[tuple[str, str]] | None
EMPTY_LOG = (Entry("Log: empty", shade=-1, is_firm=False),)


class Labelled(Display):
    """A display that looks up its labels by name, so that it needn't import its protocol.

    Anything that the tables omit gets the default label, which matters when a reader has edited the protocol.
    """

    names: Mapping[str, str] = Map()
    """Names for the cards. An entry such as "s": "Server" also names `s1`, `s2` and so on."""
    messages: Mapping[str, str] = Map()
    """The label of each class of message, in which the message's fields may appear in braces."""
    tones: Mapping[str, str] = Map()
    """The tone of each class of message that isn't neutral."""
    timers: Mapping[Hashable, str] = Map()

    def name(self, name: str) -> str:
        """Return a node's role, followed by its number if it has one."""
        numbered = re.fullmatch(r"([A-Za-z]+)(\d+)", name)
        if numbered and numbered[1] in self.names:
            return f"{self.names[numbered[1]]} {numbered[2]}"
        return self.names.get(name, name[:1].upper() + name[1:])

    def symbol(self, name: str, world: World) -> str:
        """Return a crown for a node that is in charge, and otherwise the icon of its role."""
        if world.nodes[name] is not None and self.status(name, world).text in ("leader", "primary"):
            return "crown"
        role = self.name(name).split()[0].lower()
        return "bank" if role == "bank" else super().symbol(role, world)

    def message(self, message: Any) -> Label:
        """Return the label from the table, with the message's fields filled in."""
        kind = kind_of(message)
        if kind not in self.messages:
            return super().message(message)
        fields = {field: getattr(message, field) for field in message.__match_args__}
        return Label(self.messages[kind].format(**fields), self.tones.get(kind, "calm"), self.detail(message))

    def detail(self, message: Any) -> str:
        """Return the second line of a message's envelope."""
        return ""

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the label from the table."""
        return self.timers.get(timer) or super().timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        """Return the result of `standing`, or else the node's own label."""
        return self.standing(world.nodes[name]) or super().status(name, world)

    def standing(self, node: Any) -> Label | None:
        """Return the status of a running node, or None to use its own label."""
        return None

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Pairs:
        """Return the result of `remembers`."""
        return self.remembers(node)

    def remembers(self, node: Any) -> Pairs:
        """Return the volatile state that is worth showing, or None if the status says enough."""
        return None

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return the result of `row` for a running node."""
        node = world.nodes[name]
        return None if node is None else self.row(node)

    def row(self, node: Any) -> Sequence[Entry] | None:
        """Return the boxes on a running node's card, or None if it has no such row."""
        return None


def kind_of(message: Any) -> str:
    """Return the name of a message's class."""
    return type(message).__name__


def is_a(node: Any, kind: str) -> bool:
    """Return whether a node's class, or one of its base classes, has the given name."""
    return any(base.__name__ == kind for base in type(node).__mro__)


def listed(items: Any) -> str:
    """Join values with commas. The result is empty if there are none."""
    return ", ".join(map(plain, items))
