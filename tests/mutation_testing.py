"""Find the mutants of a protocol that survive all of its claims."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from distlib.analysis.mutation_testing import leave_out
from distlib.node import AnyNode

Claims = Mapping[str, tuple[Mapping[str, AnyNode], Mapping[str, Any]]]
"""The nodes and the model checker's options for each claim, by the claim's name."""


def lacking(claims: Claims) -> dict[str, type[AnyNode]]:
    """Return each omission that no claim detects, mapped to the mutated node class.

    The smallest instance goes first, and a mutant that it detects isn't tried on the larger ones.
    """
    found = [leave_out(nodes, **claim) for nodes, claim in claims.values()]
    kinds = {what: kind for omissions in found for what, others in omissions.changes for kind in others.values()}
    tried, noticed = set(), set()
    for omissions in sorted(found, key=lambda each: each.options["max_states"]):
        vars(omissions)["changes"] = [change for change in omissions.changes if change[0] not in noticed]
        tried |= {what for what, _ in omissions.tried}
        noticed |= {what for what, is_noticed in omissions.tried if is_noticed}
    return {what: kind for what, kind in kinds.items() if what in tried - noticed}


def unnoticed(claims: Claims) -> set[str]:
    """Return the descriptions of the omissions that no claim detects."""
    return {*lacking(claims)}
