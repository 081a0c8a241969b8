"""List the steps that the model checker can reach, for a chapter that draws or counts them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from distlib._cells.hooks import tidying_errors
from distlib.node import AnyNode, World
from distlib.runtimes.explorer.exploration import Limit, explore


@tidying_errors
def reachable_steps(nodes: Mapping[str, AnyNode], **options: Any) -> list[tuple[World, World]]:
    """Return every step of a small instance, as the states before and after it.

    A claim can't collect what it sees in a list, so use this to find out what can happen.

    Parameters
    ----------
    nodes
        The nodes, by name.
    **options
        The fault model and the limits, as for `explore`. A step that leaves `within` isn't listed.

    Returns
    -------
    list of (World, World)
        The steps, in the order of a breadth-first search. Some may be listed more than once.

    Raises
    ------
    ValueError
        If the search stops before it has visited every state that `within` allows.

    Examples
    --------
    >>> from distlib.analysis.steps import reachable_steps
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> steps = reachable_steps(tpc.banks(2))
    >>> sorted({tpc.on_disk(after, "p1") for _, after in steps} - {None})
    ['aborted', 'committed', 'in doubt']
    """
    steps: list[tuple[World, World]] = []

    def note(before: World, after: World) -> bool:
        steps.append((before, after))
        return True

    found = explore(nodes, always={"listed": note}, **options)
    if found.stopped_by not in (None, Limit.WITHIN) or found.is_covered:
        raise ValueError("the instance has too many states to list its steps: make it smaller, or raise `max_states`")
    within = options.get("within")
    return [(before, after) for before, after in steps if within is None or within(after)]
