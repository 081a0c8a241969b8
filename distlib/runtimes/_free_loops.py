"""Evaluate a comprehension over a set just once if no order could change the result, as in ``any(… for … in votes)``.

That takes three things. Its body changes nothing, so each member gives the same element in every order. No member makes
it raise an error, which an early exit could hide, so we evaluate them all. And the function that receives the elements
doesn't depend on their order. If any of these is in doubt, the loop is tried in several orders like any other.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from enum import Enum
from functools import partial
from typing import Any

from distlib.node import World
from distlib.runtimes._copying import FROZEN_MAPPINGS, attributes
from distlib.runtimes._set_order import SCALARS, _cannot_tie, _current, _has_fixed_hash, _OrderedFrozenset, _OrderedSet
from distlib.runtimes.equality import same

_NEVER_COLLIDE = frozenset(range(8))
"""The numbers that have a slot of their own even in the smallest hash table."""
_SETS: dict[type, Any] = {set: set, _OrderedSet: set, frozenset: frozenset, _OrderedFrozenset: frozenset}
_FINITE = {tuple, list, dict, range, type({}.keys()), type({}.values()), type({}.items()), *FROZEN_MAPPINGS}


def _make_one_set(elements: list[Any]) -> bool:
    """Return whether it makes no difference to a set which of these elements is added first."""
    kept = {each: each for each in elements}
    if len(kept) < len(elements) and not all(same(each, kept[each]) for each in elements):
        return False
    numbers = [*filter(_has_fixed_hash, kept)]  # The other members may be removed later.
    return len(numbers) < 2 or _NEVER_COLLIDE.issuperset(numbers)


RECEIVERS: dict[Any, Callable[[list[Any]], bool]] = {
    **dict.fromkeys((all, any, len), lambda elements: True),
    **dict.fromkeys((frozenset, set), _make_one_set),
    # Sorting raises an error if any two elements can't be compared, which `max` does only in some orders.
    **dict.fromkeys((max, min, sorted), lambda elements: all(map(_cannot_tie, sorted(elements)))),
    sum: lambda elements: {bool, int}.issuperset(map(type, elements)),
}
"""The functions that may ignore the order of some elements, each with the test of whether it does."""


def elements_for(
    receiver: Any, source: Any, comprehension: Any, is_nested: bool, only_reads: bool, total: Any = None
) -> Any:
    """Return the elements of ``comprehension(source, loop)``, which passes whatever it loops over through `loop`.

    `is_nested` says that it has several `for` clauses, and `only_reads` that it calls nothing that could change a list.
    If a `for` statement adds the elements to a set or a number, ``total()`` returns that.
    """
    if (is_nested or type(source) in _SETS) and (orders := _current.get()):
        with suppress(Exception):  # The usual evaluation will raise an error again, in the orders that reach it.
            # The only objects that a handler or a claim can change are in its local variables.
            variables = [cell.cell_contents for cell in comprehension.__closure__ or ()]
            is_order_free = RECEIVERS[receiver]
            loop = partial(_unchanging, orders.immutable, only_reads)
            loop(variables)
            elements = [*loop([*comprehension(source, loop)])]  # An element could be a generator that reads the loop.
            earlier = [] if total is None else [total()] if receiver is sum else _unordered(total())
            if is_order_free([*earlier, *elements]):
                return elements
    return comprehension(source, lambda members: members)


def members_for(receiver: Any, source: Any, generator: Any, *facts: Any) -> Any:
    """Return what a plain `for` statement loops over, which asks for no other order if its generator needs none."""
    is_free = type(source) in _SETS and isinstance(elements_for(receiver, source, generator, *facts), list)
    return _unordered(source) if is_free else source


def _unchanging(immutable: dict[int, Any], only_reads: bool, source: Any) -> Iterator[Any]:
    """Iterate over a container in any order, or raise a TypeError if a comprehension could change a member."""
    for member in [source] if isinstance(source, frozenset) else _unordered(source):
        if not _cannot_change(member, immutable, only_reads):
            raise TypeError(f"a {type(member).__name__} may change")
    return _unordered(source)


def _unordered(source: Any) -> Iterator[Any]:
    """Iterate over a container without asking for other orders. Anything else may have no end, or be used up."""
    if (kind := type(source)) not in _SETS and kind not in _FINITE:
        raise TypeError(f"{kind.__name__} isn't a known container")
    members: Iterator[Any] = _SETS.get(kind, kind).__iter__(source)
    return members


def _cannot_change(value: Any, immutable: dict[int, Any], only_reads: bool) -> bool:
    """Return whether a comprehension is sure to leave a value as it is. `immutable` remembers values, by their ids."""
    if (kind := type(value)) in SCALARS or id(value) in immutable or issubclass(kind, Enum) or World in kind.__mro__:
        return True
    if kind in (dict, list, set, _OrderedSet):
        contents = value.items() if kind is dict else _unordered(value)
        return only_reads and all(_cannot_change(each, immutable, only_reads) for each in contents)
    if kind in FROZEN_MAPPINGS:
        parts = [*value, *value.values()]
    elif kind in (frozenset, _OrderedFrozenset):
        parts = [*_unordered(value)]
    elif issubclass(kind, tuple) and not kind.__dictoffset__:
        parts = [*value]
    elif hasattr(kind, "__dataclass_params__") and kind.__dataclass_params__.frozen:
        parts = [*attributes(value).values()]
    else:
        return False
    if all(_cannot_change(each, immutable, only_reads=False) for each in parts):
        immutable[id(value)] = value
    return id(value) in immutable
