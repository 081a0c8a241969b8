"""Check liveness: once the faults stop, every client must be served."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any

from distlib.project.grader._search.cluster import Cluster, Step
from distlib.runtimes.trace import Kind

LAST_CLIENT = "r"
"""The client that visits every key once the others have been served."""
PATIENCE_SECONDS = 10.0
"""How long the clients wait, in simulated time. A correct store needs well under a second."""
RETRY_SECONDS = 0.25
MOST_STEPS = 15_000
"""The steps after which the servers are assumed to be replying to each other endlessly."""


def run_without_faults(
    cluster: Cluster, last_operations: Sequence[tuple[str, ...]], down: str = "", seconds: float = PATIENCE_SECONDS
) -> None:
    """Run a cluster with accurate timers and a perfect network, in which only the server `down` is unavailable.

    The run ends when every open request and the last operations have been answered, when a property is violated, or
    after `seconds`. In the last case, `cluster.waiting` is not empty.
    """
    random, operations, limit = Random(0), [*last_operations], len(cluster.steps) + MOST_STEPS
    now, next_retry = 0.0, 0.0
    deadlines: dict[tuple[str, Any], float] = {}

    def take(kind: Kind, node: str, subject: Any = None) -> None:
        for effect in cluster.take(Step(kind, node, subject, label=-len(cluster.steps))):
            if effect[0] == "SetTimer":
                deadlines[node, effect[1]] = now + random.uniform(*effect[2])

    cluster.in_flight.clear()
    for name, timers in cluster.timers.items():
        deadlines |= {(name, timer): random.uniform(*duration) for timer, duration in timers.items()}
    for name in cluster.states:
        if cluster.is_up(name) == (name == down):
            take(Kind.CRASH if name == down else Kind.START, name)

    while not cluster.violation and now < seconds and len(cluster.steps) < limit:
        if cluster.in_flight:
            envelope = cluster.in_flight.pop(0)
            if cluster.is_up(envelope.target):
                take(Kind.DELIVER, envelope.target, envelope)
        elif not cluster.waiting:
            if not operations:
                return
            operation = operations.pop(0)
            for server in cluster.states:
                take(Kind.SEND, LAST_CLIENT, (server, operation))
        elif next_retry <= min(deadlines.values(), default=next_retry):
            now, next_retry = next_retry, next_retry + RETRY_SECONDS
            for client, request in [*cluster.waiting.items()]:
                for server in cluster.states:
                    take(Kind.SEND, client, (server, request.content.operation))
        else:
            name, timer = min(deadlines, key=deadlines.__getitem__)
            now = deadlines.pop((name, timer))
            if timer in cluster.timers[name]:
                take(Kind.TIMER, name, timer)
