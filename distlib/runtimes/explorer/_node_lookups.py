"""A view of a state that records which nodes a claim looks up by name, so that its result can be cached by those."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from distlib.runtimes.explorer.state_space import FIELD, Space
from distlib.runtimes.explorer.world_view import View, _part


class NodeLookups(Mapping[str, Any]):
    """The nodes of a state by name. Any use other than looking up a name counts as a request for all the nodes.

    This isn't a subclass of `dict`, because built-in functions read a dictionary's entries without calling its methods.
    """

    __slots__ = ("_every", "_found", "_is_used", "_space", "_state")

    def __init__(self, space: Space, state: int) -> None:
        self._space, self._state = space, state
        self._found: dict[str, Any] = {}
        """The nodes that have been looked up, in that order."""
        self._is_used = False
        self._every: dict[str, Any] | None = None

    def __getitem__(self, name: str) -> Any:
        self._is_used = True
        place = self._space._places_of.get(name)
        if place is None or self._every is not None:
            return (self._every or self._space.nodes(self._state))[name]
        _, shift, values = place
        node = self._found[name] = values[(self._state >> shift) & FIELD].node
        return node

    def get(self, name: Any, default: Any = None) -> Any:
        """Return a node, or `default` if there is none of that name, which doesn't depend on the state."""
        self._is_used = True
        return self[name] if name in self._space._places_of else self._space.nodes(self._state).get(name, default)

    def _all(self) -> dict[str, Any]:
        if self._every is None:
            self._space.read_log._requests.add("nodes")
            self._every = self._space.nodes(self._state)
        return self._every

    def __iter__(self) -> Iterator[str]:
        return iter(self._all())

    def __len__(self) -> int:
        return len(self._all())

    def __repr__(self) -> str:
        return repr(self._all())

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._all(), name)

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        return self._all().__class__  # for a claim that tests `isinstance(world.nodes, dict)`


class LookupView(View):
    """A world whose `nodes` are `NodeLookups`."""

    nodes = _part(NodeLookups, request="nodes by name")
