"""Say where in a value there is a container or a logger that all runs share."""

from __future__ import annotations

from collections.abc import Iterable
from logging import Logger, getLogger
from typing import Any, NamedTuple, TypeAlias

from distlib.runtimes._copying import MAPPINGS
from distlib.runtimes._set_order import SCALARS
from distlib.runtimes._values_only.packages import CONTAINERS, LOGGERS
from distlib.runtimes._values_only.refusals import Site

MEMBER, RESULT = "any member", "what a call returns"
MOST_KEYS = 50
"""The size up to which the keys of a dictionary are told apart."""


class Key(NamedTuple):
    """The step from a dictionary to one of its values, or by default to any. A number is a position in a tuple."""

    key: object = ...


Path: TypeAlias = tuple[int | str | Key, ...]
Places: TypeAlias = frozenset[tuple[type, Path]]


class Mark(NamedTuple):
    """An object of class `kind` within the constant `name`, and the steps that lead to it from some value."""

    kind: type
    path: Path
    name: str
    site: Site
    written: str = ""
    """The expression that read the constant at `site`."""
    is_lost: bool = False

    def within(self, *steps: int | str | Key) -> Mark:
        """Return the mark of a value from which these steps lead to this one's."""
        return self._replace(path=(*steps, *self.path))

    @property
    def part(self) -> Mark:
        """The mark of what the first step leads to."""
        return self._replace(path=self.path[1:])

    @property
    def step(self) -> int | str | Key | None:
        """The first step, or None if the value is the shared object itself."""
        return self.path[0] if self.path else None

    @property
    def is_member(self) -> bool:
        """Whether a loop over the value takes the first step."""
        return self.step == MEMBER or isinstance(self.step, int)


def places_in(value: Any) -> Places:
    """Return the class of each container or logger within some tuples, lists and dictionaries, and the path to it."""
    kind = type(value)
    if kind in LOGGERS or value is getLogger:
        return frozenset([(Logger, (RESULT,) if value is getLogger else ())])
    steps: Iterable[Any] = ()
    if kind in MAPPINGS and not SCALARS.issuperset(map(type, value.values())):
        steps = ((Key(key if len(value) <= MOST_KEYS else ...), part) for key, part in value.items())
    elif (kind is list or isinstance(value, tuple)) and not SCALARS.issuperset(map(type, value)):
        steps = ((MEMBER, part) for part in value)
    inside = frozenset((inner, (step, *path)) for step, part in steps for inner, path in places_in(part))
    return inside | {(kind, ())} if kind in CONTAINERS else inside
