"""The public `explore`: run the model checker, then report the lines of a user's protocol that no claim needs.

"Always holds" means little if it would also hold without half of the protocol. The report is computed only when the
result is printed, and only for small state spaces. For larger ones, the result suggests `leave_out` instead.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property, wraps
from typing import Any

from distlib import _hooks
from distlib.analysis.mutation_testing import EITHER, needed_places
from distlib.node import AnyNode
from distlib.runtimes.explorer import exploration

MOST_STATES = 1_000
"""How many states may be tried before an answer is shown."""


@dataclass(frozen=True, repr=False)
class OwnExploration(exploration.Exploration):
    """What was found in a protocol of the reader's own."""

    asked: Mapping[str, Any] = field(default_factory=dict)
    """The nodes, and the options."""

    @cached_property
    def spare(self) -> str:
        """What the claims do not need, in words."""
        places = (
            needed_places(**self.asked, most_states=MOST_STATES - self.states) if self.states < MOST_STATES else None
        )
        if places is None:
            return "Would it also hold without some of the lines? `leave_out` tells: it takes what `explore` takes."
        spare = [f"  {place}" for place, is_needed in places.items() if not is_needed]
        return "\n".join(["It would also hold without any one of these:", *spare, EITHER]) if spare else ""

    def __str__(self) -> str:
        return f"{super().__str__()}\n{self.spare}".rstrip()


def about(found: exploration.Exploration, nodes: Mapping[str, AnyNode], options: Any) -> exploration.Exploration:
    """Return what was found; if all holds, and the nodes are the reader's own, as what says which lines that needs."""
    is_own = not any(type(node).__module__.startswith("distlib.") for node in nodes.values())
    if not is_own or found.verdict is not exploration.Verdict.HOLDS or not any(found.claims.values()):
        return found
    return OwnExploration(**vars(found), asked={"nodes": nodes, **options})


@_hooks.EXPLORE.attach
@wraps(exploration.explore)
def explore(nodes: Mapping[str, AnyNode], **options: Any) -> exploration.Exploration:
    """Explore; see :func:`distlib.runtimes.explorer.exploration.explore`."""
    return about(exploration.explore(nodes, **options), nodes, options)
