"""What a claim sees of a packed state: the world, as far as it is looked at, and what it looked for in vain.

A claim about what is not there holds always, and says nothing. So the space remembers such looks, for the answer to
tell. Where nobody recorded what clients did, a claim that asks for it gets it recorded: :class:`HistoryIsReadError`
makes the exploration begin again.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Mapping
from typing import Any, Protocol

from distlib.node import Complete, Invoke, NodeT, World
from distlib.runtimes.validation import join

FIRST_NAMED = 1_000


class HistoryIsReadError(BaseException):
    """A claim reads `World.history`, and nobody records it. No claim's own `except Exception` may swallow this."""


class Looks:
    """What claims looked for, and is not there."""

    def __init__(self, nodes: Mapping[str, Any]) -> None:
        self._nodes = nodes
        self._named = 0
        self.asking = ""
        """The claim that is asked now."""
        self.in_vain: dict[Any, str] = {}
        """Classes that no node has at its boot, and names that none has, each with the claim that looked first."""
        self.at_messages = 0
        """How often claims have looked at messages on their way."""
        self.history_reader = ""
        """A claim that looks at what clients recorded, if one does."""

    def name(self, belongings: dict[str, Any]) -> dict[str, Any]:
        """Return what belongs to each node, by name. The first ones note a name that is not there; they are slow."""
        if self._named == FIRST_NAMED:
            return belongings
        self._named += 1
        return Named(self, belongings)

    def miss(self, wanted: Any) -> None:
        """Remember that no node of a class is up, or none has a name."""
        if wanted in self.in_vain or (isinstance(wanted, type) and self._has(wanted)):
            return
        self.in_vain[wanted] = self.asking
        if older := [name for name, node in self._nodes.items() if _is_of_older(type(node), wanted)]:
            are = "is" if len(older) == 1 else "are"
            raise TypeError(
                f"`{wanted.__name__}` is a new class, and {join(older)} {are} of the old one: the cell that defines it "
                "was run again. Run the one that makes the nodes again, too"
            )

    def told(self, kinds: set[type], is_history_empty: bool) -> tuple[str, ...]:
        """Return in sentences what claims looked for in vain, where nodes have been of `kinds`."""
        told = []
        for wanted, claim in self.in_vain.items():
            if not isinstance(wanted, type):
                told.append(f'But "{claim}" looks at {wanted!r}, and no node is named so.')
            elif not any(issubclass(kind, wanted) for kind in kinds):
                told.append(f'But "{claim}" looks at each {wanted.__name__}, and no node ever was one.')
        if self.history_reader and is_history_empty:
            told.append(f'But "{self.history_reader}" looks at what clients did, and no node ever returned `Invoke`.')
        return tuple(told)

    def _has(self, kind: type) -> bool:
        return any(isinstance(node, kind) for node in self._nodes.values())


def _is_of_older(kind: type, wanted: Any) -> bool:
    """Return whether a class, or a base of it, was defined where another one that is wanted is defined now."""
    place = getattr(wanted, "__module__", None), getattr(wanted, "__qualname__", None)
    return any((base.__module__, base.__qualname__) == place for base in kind.__mro__)


class Named(dict[str, Any]):
    """What belongs to each node, by its name. It notes who asks for a name that no node has."""

    __slots__ = ("_looks",)

    def __init__(self, looks: Looks, belongings: dict[str, Any]) -> None:
        super().__init__(belongings)
        self._looks = looks

    def get(self, name: Any, default: Any = None) -> Any:
        """Return what belongs to a node. Who asks for no name at all means it."""
        if name and name not in self:
            self._looks.miss(name)
        return super().get(name, default)

    def __missing__(self, name: Any) -> Any:
        error = KeyError(name)
        error.add_note(f"no node is named {name!r}: there {'is' if len(self) == 1 else 'are'} {join(self)}")
        raise error


class _Space(Protocol):
    """What a view needs from the state space in order to unpack a state."""

    looks: Looks
    records_history: bool

    def nodes(self, state: int) -> dict[str, Any]: ...
    def nodes_of(self, kind: type[NodeT], state: int) -> list[NodeT]: ...
    def saved(self, state: int) -> dict[str, Any]: ...
    def in_flight(self, state: int) -> tuple[tuple[str, str, Any], ...]: ...
    def history(self, state: int) -> tuple[tuple[str, Invoke | Complete], ...]: ...


class _Part:
    """A part of a world, made when a predicate first looks at it: most look at the nodes only."""

    def __init__(self, make: Callable[[_Space, int], Any]) -> None:
        self._make = make

    def __set_name__(self, owner: type, name: str) -> None:
        self._name = name

    def __get__(self, world: View, owner: type) -> Any:
        part = world.__dict__[self._name] = self._make(world._space, world._state)
        return part


_part: Any = _Part  # each part has the type that `World` says


def _in_flight(space: _Space, state: int) -> Any:
    """Return the messages on their way, and note that somebody looks at them."""
    space.looks.at_messages += 1
    return space.in_flight(state)


def _history(space: _Space, state: int) -> Any:
    """Return what the clients recorded; where nobody asked for that yet, have it recorded."""
    if space.records_history:
        space.looks.history_reader = space.looks.asking
        return space.history(state)
    if sys._getframe(2).f_globals["__name__"] == "dataclasses":
        return ()  # `replace(world, …)` copies all parts, and looks at none
    raise HistoryIsReadError


class View(World):
    """A world that is read off a packed state as far as it is looked at."""

    _space: Any
    _state: int

    def __init__(self, space: _Space | None = None, state: int = 0, **parts: Any) -> None:
        # With `parts`, so that a predicate may look at `dataclasses.replace(world, …)`.
        self.__dict__.update(parts, _space=space, _state=state)

    nodes = _part(lambda space, state: space.nodes(state))
    saved = _part(lambda space, state: space.saved(state))
    in_flight = _part(_in_flight)
    history = _part(_history)

    def of(self, kind: type[NodeT]) -> list[NodeT]:
        """Return the nodes of a class that are up, in the order of their names."""
        if self._space is None:
            return super().of(kind)
        found: list[NodeT] = self._space.nodes_of(kind, self._state)
        if not found:
            self._space.looks.miss(kind)
        return found
