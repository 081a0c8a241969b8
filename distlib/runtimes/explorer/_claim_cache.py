"""Cache a claim's results by the objects that the claim was given.

Why it is sound
---------------
A claim can learn about a state only by asking its view for something: all the nodes, the nodes of one class, one node
by name, the disks, the history, all the messages in flight, or those of one class. Two states share a result only if
the view answers every request that the claim made in the first with *the very same objects* in the second. There, a
pure claim would make the same first request, get the same answer, make the same second request, and so on until it
returned the same result. The argument doesn't depend on what the claim does with the objects. A key made of only the
fields that a claim reads would be coarser, but Python offers no reliable way to watch for that: it compares identical
objects, for example, without reading any field.

A state's key begins with the answers to all the requests that the claim has ever made, except those for a node by name.
Whenever an evaluation makes a new request, the cache is emptied. Which name a claim asks for often depends on the
state, as in "the latest leader", so these requests form a decision tree: an entry holds either the result, or the node
that the claim asks for next, and that node then extends the key.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from functools import partial
from typing import Any

from distlib.node import World
from distlib.runtimes._claims import is_boolean
from distlib.runtimes.explorer._memo import Memo
from distlib.runtimes.explorer._node_lookups import LookupView
from distlib.runtimes.explorer._symmetric_space import SymmetricSpace
from distlib.runtimes.explorer.state_space import FIELD, Place, Space
from distlib.runtimes.explorer.transitions import Local
from distlib.runtimes.explorer.world_view import View, _MessagesOf


class Claim:
    """A predicate of a world, with the argument of `explore` and the name under which it was passed."""

    def __init__(self, space: Space, kind: str, name: str, predicate: Callable[..., bool]) -> None:
        self._space, self._kind, self._name, self._predicate = space, kind, name, predicate

    def __str__(self) -> str:
        return f"{self._kind}[{self._name!r}]" if self._name else self._kind

    def ask(self, world: World) -> bool:
        """Evaluate the predicate, and check that its result is a boolean."""
        self._space.read_log.current_claim = self._name or self._kind
        answer = self._predicate(world)
        if answer is True or answer is False:
            return answer
        if not is_boolean(answer):
            raise TypeError(f"{self} must return a bool, got {answer!r}")
        return bool(answer)


class CachedClaim(Claim):
    """A claim about a single state, with its known results."""

    def __init__(self, space: Space, kind: str, name: str, predicate: Callable[..., bool]) -> None:
        super().__init__(space, kind, name, predicate)
        self._requests: set[Any] = set()
        """The fields of the world that the claim has read, by name, and the classes that it has asked for."""
        self._reset()

    def holds(self, state: int) -> bool:
        """Return the claim's result in a state, evaluating it only if the parts that it asks for are new."""
        first = self._key(state)
        key: Hashable = first
        while True:
            entry = self._entries.get(key)
            if entry is True or entry is False:
                return entry
            if entry is None:
                return self._evaluate(state, first)
            _, shift, values = entry
            key = key, id(values[(state >> shift) & FIELD].node)  # The state space keeps these objects alive.

    def unsettled(self, states: Sequence[int]) -> list[int]:
        """Return the positions of the states in which the cache doesn't show at a glance that the claim holds."""
        get: Any = self._entries.get
        keys = [*map(self._key, states)]
        unsettled = []
        for position, entry in enumerate(map(get, keys)):
            if entry.__class__ is tuple:  # The claim looks up this node next.
                _, shift, values = entry
                entry = get((keys[position], id(values[(states[position] >> shift) & FIELD].node)))
            if entry is not True:
                unsettled.append(position)
        return unsettled

    def _evaluate(self, state: int, key: Hashable) -> bool:
        """Evaluate the claim, and store the result under the state's key, extended by the nodes that it looked up."""
        requests = self._space.read_log._requests = set()
        found: dict[str, Any] = {}
        if "nodes" in self._requests:
            answer = self.ask(View(self._space, state, nodes=self._space.nodes(state)))
        else:
            answer, found = self._ask_by_name(state, requests)
        if not requests <= self._requests:
            self._requests |= requests
            self._reset()
            key = self._key(state)
        elif self._message_kinds and len(self._space.messages) > self._message_count:
            self._choose_key()
            key = self._key(state)
        for name, node in found.items():
            self._entries[key] = self._space._places_of[name]
            key = key, id(node)
        self._entries[key] = answer
        return answer

    def _ask_by_name(self, state: int, requests: set[Any]) -> tuple[bool, dict[str, Any]]:
        """Return the claim's result, and the nodes that it looked up by name."""
        world = LookupView(self._space, state)
        try:
            answer = self.ask(world)
        except Exception:
            if "nodes" not in vars(world):
                raise
        else:
            lookups = vars(world).get("nodes")
            if lookups is not None and not lookups._is_used:
                requests.add("nodes")  # The claim may have kept the mapping to read it later.
            return answer, {} if lookups is None else lookups._found
        return self.ask(View(self._space, state)), {}  # It may need a real dictionary, as for `world.nodes | {…}`.

    def _reset(self) -> None:
        """Empty the cache, because the claim has made a request that the keys so far don't cover."""
        self._entries: dict[Hashable, Any] = {}
        requests = self._requests
        self._message_kinds = tuple(request.kind for request in requests if isinstance(request, _MessagesOf))
        self._node_kinds = tuple(request for request in requests if not isinstance(request, str | _MessagesOf))
        self._message_count, self._unseen = 0, self._space._own
        """How many messages have been classified, and the bits that are no part of a message of those classes."""
        # Each half of the nodes has few enough combinations of local states to be projected with a single lookup.
        self._halves = [(mask, self._projection(places)) for mask, places in self._space._halves]
        self._choose_key()

    def _choose_key(self) -> None:
        """Build the function that projects a state onto everything that the claim has requested.

        A message that is discovered later stays in the keys, whatever its class, until this is called again. The old
        entries then remain valid, because each still has every message that the claim saw.
        """
        space, requests, rest = self._space, self._requests, 0
        if "in_flight" in requests:
            rest = ~space._own
        elif self._message_kinds:
            for number in range(self._message_count, len(space.messages)):
                if not isinstance(space.messages[number][2], self._message_kinds):
                    self._unseen |= space._message_field(number)
            rest = ~self._unseen
        self._message_count = len(space.messages)
        if "history" in requests and space.records_history:
            rest |= FIELD << space._history_shift
        (lows, low), (highs, high) = self._halves
        if "nodes" in requests:  # Different local states seldom share a node, so projecting them wouldn't pay.
            rest |= lows | highs
        self._key: Callable[[int], int] = rest.__and__
        self._mask = rest | (lows | highs if "nodes by name" in requests else 0)
        """The bits of a state that the results may depend on."""
        if "nodes" not in requests and (self._node_kinds or "saved" in requests):
            self._key = lambda state: low[state & lows] | high[state & highs] | state & rest
            self._mask |= lows | highs

    def _projection(self, places: Sequence[Place]) -> Memo:
        """Return a table that replaces each of these nodes' local states by the first that looks alike to the claim."""
        nodes = [(shift, Memo(partial(self._first_alike, values, {}))) for _, shift, values in places]
        return Memo(lambda state: sum([alike[(state >> shift) & FIELD] << shift for shift, alike in nodes]))

    def _first_alike(self, values: Sequence[Local], firsts: dict[Hashable, int], number: int) -> int:
        """Return the number of the first local state that gives the claim the same objects as local state `number`."""
        local, requests = values[number], self._requests
        node = local.node if isinstance(local.node, self._node_kinds) else ...
        saved = local.saved if "saved" in requests else ...
        return firsts.setdefault((id(node), id(saved)), number)


class SymmetricClaim(CachedClaim):
    """A claim that must have the same result in every image of a state.

    A permutation maps nodes to nodes and messages to messages. If two states agree in all the fields that the claim has
    depended on, so do their images, and only the first state's images need to be compared.
    """

    _space: SymmetricSpace

    def holds(self, state: int) -> bool:
        """Return the claim's result in a state, or raise an `AsymmetryError` if an image has another."""
        answer = self._agreed.get(state & self._mask)
        if answer is None:
            answer, *others = map(super().holds, self._space.images(state))
            if (not answer) in others:
                claim = f'"{self._name}"' if self._name else f"`{self._kind}`"
                raise self._space.asymmetry(1 + others.index(not answer), f"the result of {claim} changes")
            self._agreed[state & self._mask] = answer
        return answer

    def _reset(self) -> None:
        super()._reset()
        self._agreed: dict[int, bool] = {}
