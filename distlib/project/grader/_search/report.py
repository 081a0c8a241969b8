"""Replay a failing run with the grader's ordinary calls, which confirms it and provides a trace to explain."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from distlib.node import Invoke
from distlib.project.grader._search.cluster import NOT_LINEARIZABLE, Cluster, Step
from distlib.project.grader._search.raft_safety import BAD_ELECTION
from distlib.project.grader.cluster_state import Customer, Moment
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import Student
from distlib.project.hints._diagnosis import diagnose, diagnose_waiting, shown_part
from distlib.project.hints.lost_messages import with_lost
from distlib.runtimes.shrinking import without_idle_lanes
from distlib.runtimes.trace import Kind

STEPS_TO_DIAGNOSE = 500
"""How much of a run without faults is replayed. By then, servers that are stuck only repeat themselves."""


def unsafe(student: Student, servers: Mapping[str, Any], run: Cluster) -> Failed:
    """Explain a run that violates a safety property. If the student's code fails in it, raise `StoppedError`."""
    trace = _replayed(student, servers, run, run.steps).play().trace
    observed = "" if run.violation in (NOT_LINEARIZABLE, BAD_ELECTION) else run.violation
    return Failed(diagnose(trace, observed), with_lost(without_idle_lanes(trace)))


def stuck(student: Student, servers: Mapping[str, Any], run: Cluster, faulty_steps: int, down: str) -> Failed:
    """Explain a run in which a client is still waiting, although only the first steps had faults."""
    client = next(iter(run.waiting))
    serial = run.serials[client]
    asked = next(
        place
        for place, step in enumerate(run.steps, 1)
        if step.kind is Kind.DELIVER and step.subject.source == client and step.subject.message.content.serial == serial
    )
    end = _replayed(student, servers, run, run.steps[: max(asked, faulty_steps) + STEPS_TO_DIAGNOSE])
    idle = [name for name in servers if name != down and not end.timers[name]]
    trace = end.play().trace
    shown = shown_part(trace, client, idle, max(asked, faulty_steps))
    return Failed(diagnose_waiting(trace, client, idle), with_lost(without_idle_lanes(shown)))


def _replayed(student: Student, servers: Mapping[str, Any], run: Cluster, steps: Sequence[Step]) -> Moment:
    """Return the state after some of a run's steps. The nth message sent here stands for the nth one in the run."""
    operations: dict[str, tuple[Any, ...]] = {}
    for client, event in run.history:
        if isinstance(event, Invoke):
            operations[client] = (*operations.get(client, ()), event.operation)
    student.steps = student.questions = 0
    moment = Moment({**servers, **{name: Customer((*servers,), each) for name, each in operations.items()}})
    sent: list[Any] = []
    for step in steps:
        sent += moment.fresh
        moment.fresh = []
        if step.kind is Kind.DELIVER:
            moment.deliver(sent[step.subject.place], step.cut)
        elif step.kind is Kind.SEND:
            moment.take(Kind.TIMER, step.node, step.subject[0])
        else:
            moment.take(step.kind, step.node, step.subject, cut=step.cut)
    return moment
