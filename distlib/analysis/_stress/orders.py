"""Try handlers and claims with their sets in other orders, as the model checker does.

Repeating every call would be slow, so we sample the calls until one loops over a set, and then repeat all of that kind.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable
from typing import Any

from distlib.node import AnyNode, Step, World
from distlib.runtimes._values_only.rule import ValuesOnly
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.transitions import Reactions, _warn_of_impurity
from distlib.runtimes.purity import require_any_order

FIRST_CALLS, INTERVAL = 100, 11
"""How many calls of each kind are all repeated, and the distance between the later samples."""


class OtherOrders:
    """Raises a TypeError if the order of a set decides a step or a claim."""

    def __init__(self, values: ValuesOnly, rules: Rules) -> None:
        self._values, self._rules = values, rules
        self._calls: Counter[Hashable] = Counter()
        self._looping: set[Hashable] = set()
        self._reactions: dict[str, Reactions] = {}

    def is_due(self, kind: Hashable) -> bool:
        """Count a call of this kind, and return whether to repeat it."""
        self._calls[kind] = count = self._calls[kind] + 1
        return count <= FIRST_CALLS or count % INTERVAL == 0 or kind in self._looping

    def try_step(self, kind: Hashable, name: str, node: AnyNode, handler: str, stimulus: Any, step: Step[Any]) -> None:
        """Repeat the call of a handler that has returned `step`."""
        if name not in self._reactions:
            self._reactions[name] = Reactions(name, node, self._rules)
        unordered = self._reactions[name]._note_unordered
        self._repeat(kind, require_any_order, self._values, node, handler, stimulus, step, unordered)

    def try_claim(self, name: str, claim: Callable[..., bool], *worlds: World) -> None:
        """Evaluate a claim again."""
        self._repeat(name, self._values.in_any_order({name: claim})[name], *worlds)

    def warnings(self) -> tuple[str, ...]:
        """Return a warning for each handler whose effects are in the order of a set, if that can matter."""
        return _warn_of_impurity([*self._reactions.values()])

    def _repeat(self, kind: Hashable, check: Callable[..., object], *arguments: Any) -> None:
        own_sets = self._values.own_sets
        own_sets.forget_loops()
        try:
            check(*arguments)
        finally:
            own_sets.restore()
            if own_sets.loops:
                self._looping.add(kind)
