"""What no claim of a family misses."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from distlib.analysis.mutation_testing import leave_out
from distlib.node import AnyNode

Claims = Mapping[str, tuple[Mapping[str, AnyNode], Mapping[str, Any]]]
"""By what they say: the nodes, and what is claimed of them."""


def lacking(claims: Claims) -> dict[str, type[AnyNode]]:
    """Return what can be left out, one thing at a time, and no claim fails, with the class of nodes that lack it."""
    found = [leave_out(nodes, **claim) for nodes, claim in claims.values()]
    answers = {answer for omissions in found for answer in omissions.tried}
    unnoticed = {what for what, _ in answers} - {what for what, is_noticed in answers if is_noticed}
    changes = [change for omissions in found for change in omissions.changes]
    return {what: kind for what, others in changes if what in unnoticed for kind in others.values()}


def unnoticed(claims: Claims) -> set[str]:
    """Return what can be left out, one thing at a time, and no claim fails."""
    return {*lacking(claims)}
