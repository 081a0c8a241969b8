"""Choose the advice for a failing run."""

from __future__ import annotations

from collections.abc import Sequence

from distlib.project.hints import raft, shard_moves
from distlib.project.hints.fallback import in_short
from distlib.runtimes.trace import Trace


def diagnose(trace: Trace) -> str:
    """Return the message for a shrunk run that violates a safety property."""
    return shard_moves.explain(trace) or raft.explain(trace) or in_short(trace)


def diagnose_waiting(trace: Trace, client: str, idle: Sequence[str]) -> str:
    """Return the message for a run in which `client` never gets a reply or, if it is "", no leader is elected.

    `idle` lists the running servers that have no timer set at the end of the run.
    """
    return shard_moves.explain_waiting(trace, client) or raft.explain_waiting(trace, client, idle)
