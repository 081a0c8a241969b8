"""Type-exact equality, for use in caches.

In Python, 1 equals True, and two NamedTuples of different classes are equal if their fields are. A cache of handler
results must not confuse such values, so here two values are the *same* only if they are equal and have the same class,
and their components are recursively the same. Every field counts, whatever the class's own `__eq__` says.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Hashable, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum
from functools import cache
from operator import eq, is_
from typing import Any, TypeAlias

from distlib._library import in_library
from distlib.node import Map, Node
from distlib.runtimes._copying import attributes

Comparison: TypeAlias = Callable[[Any, Any], bool]


def same(one: Any, other: Any) -> bool:
    """Return whether two values are equal and have the same types throughout.

    >>> same(("a", frozenset({1})), ("a", frozenset({1}))), same(("a", frozenset({1})), ("a", frozenset({True})))
    (True, False)
    """
    return one is other or (one.__class__ is other.__class__ and _comparison(one.__class__)(one, other))


class Exactly:
    """A wrapper that makes a dictionary key compare with `same` instead of `==`."""

    __slots__ = ("value",)

    def __init__(self, value: Hashable) -> None:
        self.value = value

    def __hash__(self) -> int:
        return hash(self.value)

    def __eq__(self, other: object) -> bool:
        return other.__class__ is Exactly and same(self.value, other.value)


def exactly(name: Hashable) -> Hashable:
    """Return a type-exact key for a name. Strings, the common case, need no wrapper."""
    return name if name.__class__ is str else Exactly(name)


@cache
def _comparison(kind: type) -> Comparison:
    """Return the function that compares two values of a class."""
    if kind in (str, int, bool, bytes):
        return eq
    if issubclass(kind, Enum):
        return is_
    if is_dataclass(kind) and _has_only_fields(kind):
        names = [field.name for field in fields(kind)]
        return lambda one, other: all(same(getattr(one, name), getattr(other, name)) for name in names)
    if is_dataclass(kind) or issubclass(kind, Node):
        return _same_attributes
    base = next(each for each in kind.__mro__ if "__eq__" in vars(each) and _is_standard(each))
    if base is object:
        return eq
    same_contents = _comparison_of_contents(kind, base)
    if _is_standard(kind) or kind is Map or not kind.__dictoffset__:
        return same_contents
    return lambda one, other: same_contents(one, other) and _same_attributes(one, other)


def _comparison_of_contents(kind: type, base: Any) -> Comparison:
    """Return the function that compares what a class stores in its standard base class."""
    if issubclass(base, tuple | list):
        return _same_in_order
    if issubclass(base, frozenset):
        return _same_members
    if issubclass(base, Mapping):
        return lambda one, other: _same_in_order((*one.items(),), (*other.items(),))
    # 0.0 equals -0.0, and a time equals the same instant in another zone.
    equal, text = (eq, repr) if base is kind else (base.__eq__, base.__repr__)
    return lambda one, other: bool(equal(one, other)) and text(one) == text(other)


def _is_standard(kind: type) -> bool:
    return kind.__module__.partition(".")[0] in sys.stdlib_module_names


def _has_only_fields(kind: Any) -> bool:
    """Return whether a dataclass is the library's, or has no constructor that could set further attributes."""
    is_generated = kind.__dataclass_params__.init and kind.__init__.__code__.co_qualname.startswith("__create_fn__")
    return in_library(kind.__module__) or (is_generated and not hasattr(kind, "__post_init__"))


def _same_attributes(one: Any, other: Any) -> bool:
    return same(attributes(one), attributes(other))


def _same_in_order(one: tuple[Any, ...], other: tuple[Any, ...]) -> bool:
    return len(one) == len(other) and (all(map(is_, one, other)) or all(map(same, one, other)))


def _same_members(one: Any, other: Any) -> bool:
    """Return whether two collections without repetitions have the same members."""
    theirs = {member: member for member in other}
    return len(one) == len(theirs) and all(member in theirs and same(member, theirs[member]) for member in one)
