"""Count the `AppendEntries` that a healthy cluster sends for each request, and explain a message storm."""

from __future__ import annotations

from collections import Counter
from string import ascii_lowercase
from typing import Any

from distlib.project.grader.cluster_state import Moment, reign
from distlib.project.grader.scenarios import cluster
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import Student
from distlib.project.messages import AppendEntries
from distlib.runtimes.trace import Kind, Trace

MOST_PER_REQUEST = 6
"""The most `AppendEntries` per request that don't count as a storm. One for each of the two followers is enough."""
_REQUESTS_PER_CLIENT = 8


def count_messages(student: Student) -> str:
    """Return a sentence with the `AppendEntries` per request, or raise `Failed` with it if they are a storm."""
    alone, _ = _busy_run(student, clients=1, requests=_REQUESTS_PER_CLIENT)
    together, _ = _busy_run(student, clients=10, requests=_REQUESTS_PER_CLIENT)
    with_one, with_ten = len(alone) / _REQUESTS_PER_CLIENT, len(together) / (10 * _REQUESTS_PER_CLIENT)
    count = f"AppendEntries per request: {with_one:.1f} with one client, {with_ten:.1f} with ten (2 are enough)."
    if max(with_one, with_ten) <= MOST_PER_REQUEST:
        return count
    (follower, message), times = Counter(together).most_common(1)[0]
    raise Failed(
        f"{count}\n\nThat is a message storm. Although nothing is lost, s1 sends {follower} the message {message} "
        f"{times} times. Does an Appended make your leader send entries that are already in flight? Each such message "
        "earns another Appended, and the chain lasts as long as the log keeps growing. Send entries when you append "
        "one and on each heartbeat, and send none in reply to an Appended. The run below has only two requests, so "
        "s1 needs only four AppendEntries for them.",
        _short_run(student),
    )


def _short_run(student: Student) -> Trace:
    """Return a run with only two requests, in which the extra messages are few enough to follow."""
    _, moment = _busy_run(student, clients=2, requests=1)
    return moment.play().trace


def _busy_run(student: Student, clients: int, requests: int) -> tuple[list[tuple[str, Any]], Moment]:
    """Let clients write without a pause, on a network that delivers every message in order.

    Return each `AppendEntries` after the election, with its receiver, and the final state.
    """
    writes = {name: (("write", "x", name),) * requests for name in ascii_lowercase[:clients]}
    start = Moment(cluster(student, writes, customers=writes))
    (moment,) = reign(start, "s1", peers=["s2", "s3"], is_late=False, asks=[], falls=False)
    delivered = []
    while moment.fresh or not moment.is_served():
        for client in filter(moment.is_free, moment.clients):
            moment.take(Kind.TIMER, client, "s1")
        if in_flight := moment.next(moment.nodes):
            _, receiver, message = in_flight
            if isinstance(message, AppendEntries):
                delivered.append((receiver, message))
            moment.deliver(in_flight)
        else:  # a leader may hold new entries back until its next heartbeat
            student.count()
            moment._fire_timers("s1")
    return delivered, moment
