"""Shrink a failing run of the search by delta debugging.

`distlib.runtimes.shrinking` does this for a recorded trace, by replaying all of it for every attempt. That is too slow
for hundreds of steps in another process, so this version replays only the steps after the ones that it removes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import TypeAlias

from distlib.project.grader._search.cluster import Cluster, Envelope, Step
from distlib.project.grader.student_process import StoppedError
from distlib.runtimes.trace import Kind

Test: TypeAlias = Callable[[Cluster], bool]
MOST_CALLS = 25_000
"""The most calls of the student's code that shrinking may make. It stops with the shortest run that it has by then."""


def shrink(start: Cluster, steps: Sequence[Step], fails: Test) -> Cluster:
    """Return a short run from `start` that fails, given the steps of a long one. `fails` must not modify its run."""
    best, limit = replay(start, steps), start.calls.count + MOST_CALLS
    size = max(1, len(best.steps) // 2)
    while start.calls.count < limit:
        before = best
        prefixes = [start]
        for place in range(0, len(best.steps), size):
            prefixes.append(replay(prefixes[-1], best.steps[place : place + size]))
        # Work backwards, so that the prefixes stay valid.
        for number, prefix in reversed([*enumerate(prefixes[:-1])]):
            rest = best.steps[number * size :]
            attempts = [rest[size:]]
            if size == 1 and rest and rest[0].cut is not None:
                attempts.append([rest[0]._replace(cut=None), *rest[1:]])
            for attempt in attempts if rest and start.calls.count < limit else ():
                if fails(shorter := replay(prefix, attempt)):
                    best = shorter
                    break
        if size == 1 and best is before:
            break
        size = max(1, size // 2)
    return best


def replay(start: Cluster, steps: Iterable[Step]) -> Cluster:
    """Take those of the steps that are possible, in a copy of `start`, until a property is violated."""
    cluster = start.copy()
    for step in steps:
        if cluster.violation:
            break
        if possible := _adapted(cluster, step):
            try:
                cluster.take(possible)
            except StoppedError as error:
                if not str(error):  # The time is up.
                    raise
                cluster.violation = str(error)
    return cluster


def _adapted(cluster: Cluster, step: Step) -> Step | None:
    """Return the step that corresponds to one from another run, or None if there is none."""
    if cluster.is_up(step.node) == (step.kind is Kind.START):
        return None
    if step.kind is Kind.TIMER and step.subject not in cluster.timers[step.node]:
        return None
    if step.kind is Kind.DELIVER:
        envelope = _counterpart(cluster, step.subject)
        return envelope and step._replace(subject=envelope)
    return step


def _counterpart(cluster: Cluster, wanted: Envelope) -> Envelope | None:
    """Return the message that the same step sent in this run, or else the latest one of its type on the same link."""
    alike = [
        each
        for each in cluster.sent
        if each.target == wanted.target and each.source == wanted.source and each.message.kind == wanted.message.kind
    ]
    return max(
        alike, key=lambda each: (each.origin == wanted.origin, each.message is wanted.message, each.place), default=None
    )
