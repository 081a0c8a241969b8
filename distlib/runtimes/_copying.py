"""Copy a frozen object without calling its constructor, whose arguments needn't be the object's fields."""

from __future__ import annotations

import builtins
from collections import Counter
from types import MappingProxyType
from typing import Any

from distlib.node import Map

FROZEN_MAPPINGS: tuple[Any, ...] = Map, getattr(builtins, "frozendict", Map)  # The second is new in Python 3.15.
MAPPINGS: tuple[Any, ...] = Counter, dict, MappingProxyType, *FROZEN_MAPPINGS


def attributes(value: object) -> dict[str, Any]:
    """Return an object's attributes, whether they are stored in its `__dict__` or in slots."""
    state: Any = object.__getstate__(value)
    in_dictionary, in_slots = state if isinstance(state, tuple) else (state, {})
    return {**(in_dictionary or {}), **in_slots}


def with_attributes(kind: type, parts: dict[str, Any]) -> Any:
    """Return an instance of `kind` that has these attributes."""
    value: Any = object.__new__(kind)
    for name, part in parts.items():
        object.__setattr__(value, name, part)
    return value
