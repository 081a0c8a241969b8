"""A status line that shows, by name, whom a node has heard from."""

from __future__ import annotations

from collections.abc import Mapping


def checklist(has_answered: Mapping[str, bool]) -> str:
    """Return the names, with a tick after each one that has answered.

    >>> checklist({"Bob": True, "Cat": False})
    'Bob ✓, Cat …'
    """
    return ", ".join(f"{name} {'✓' if is_ticked else '…'}" for name, is_ticked in has_answered.items())
