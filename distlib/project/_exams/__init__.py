"""The material for the "ten servers" exams, with one module per chapter.

Each module has a `SETTING` for the question sheet, and a function `harm(world)`, which describes the damage that a user
can see in a state, or returns "". A module with `SAFE` and `UNSAFE` lists the changes to choose from. For the other
chapters, the changes are the omissions that `leave_out` finds. A module may also have a function `brief(value)`, which
says how the answer key prints a message or a saved value.
"""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import Any, NamedTuple


class Variant(NamedTuple):
    """A change to a protocol, and the `explore` arguments of a small scenario in which to model-check it.

    A scenario can show that a change is unsafe, but not that it is safe in every run. A safe change therefore comes
    with an argument, which the answer key prints.
    """

    change: str
    scenario: Callable[[], dict[str, Any]]
    note: str = ""
    """For a safe change, the argument. For an unsafe one, what has happened before the scenario's first step."""


def material(name: str) -> Any:
    """Return the module for a chapter's exam."""
    return import_module(f"{__name__}.{name}")


def variants(name: str) -> dict[str, Variant]:
    """Return the changes that a chapter's exam lists, by their descriptions."""
    module = material(name)
    return {each.change: each for each in (*getattr(module, "UNSAFE", ()), *getattr(module, "SAFE", ()))}
