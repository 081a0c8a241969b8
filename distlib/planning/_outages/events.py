"""Pair the failures in a log with their recoveries.

A log may report a failure of a server that is already down. If the two are separate faults, the server is down until
each has had a recovery. If the log is repeating itself, as a periodic check does, the first recovery ends the outage.
"""

from __future__ import annotations

import math
from collections import defaultdict
from itertools import pairwise
from typing import NamedTuple

_NAMED = "each of its failures has had a recovery, because a column tells its faults apart"
_COUNTED = "each of its failures has had a recovery, because some server recovers twice. Delete any mere reminders"
_REPEATED = "its next recovery, because the log seems to repeat states. If the faults differ, name them in a column"


class Event(NamedTuple):
    """A failure or a recovery of one server."""

    row: int
    server: str
    hours: float
    is_failure: bool
    cells: list[str]


class Outage(NamedTuple):
    """An outage of one server, and the row that reported it. An ongoing outage ends at infinity."""

    row: int
    server: str
    start_hours: float
    end_hours: float


def pair_events(events: list[Event], hosts: dict[str, str]) -> tuple[list[Outage], list[str]]:
    """Return the outages in a log, and warnings about any rows that didn't alternate."""
    logs = _logs_by_server(_join_renamed(events, hosts))
    usual_rule = _usual_rule([*logs.values()])
    outages, odd_rows = [], defaultdict(list)
    for server, log in logs.items():
        rule = _NAMED if _names_its_faults(log) else usual_rule
        failures: list[Event] = []
        for event in log:
            if event.is_failure:
                if failures:
                    odd_rows[f"A server that fails while already down counts as down until {rule}"].append(event.row)
                failures.append(event)
            elif not failures:
                odd_rows["Recoveries without an earlier failure are ignored"].append(event.row)
            elif len(failures) > 1 and rule != _REPEATED:
                failures.pop()
            else:
                outages.append(Outage(failures[0].row, server, failures[0].hours, event.hours))
                failures.clear()
        if failures:
            outages.append(Outage(failures[0].row, server, failures[0].hours, math.inf))
    warnings = [f"{text}. Rows: {len(rows):,}, such as row {rows[0]}." for text, rows in sorted(odd_rows.items())]
    return outages, warnings + _doubts_about_healthy_servers([*logs.values()])


def _join_renamed(events: list[Event], hosts: dict[str, str]) -> list[Event]:
    """Give a host's events one name if together they alternate. Otherwise each name is a check with its own faults."""
    renamed = [event._replace(server=hosts[event.server]) for event in events if event.server in hosts]
    alternating = {
        host
        for host, log in _logs_by_server(renamed).items()
        if all(earlier.is_failure != later.is_failure for earlier, later in pairwise(log))
    }
    joined = {name: host for name, host in hosts.items() if host in alternating}
    return [event._replace(server=joined[event.server]) if event.server in joined else event for event in events]


def _logs_by_server(events: list[Event]) -> dict[str, list[Event]]:
    """Sort each server's events by time. Simultaneous events keep the log's order, which may be newest first."""
    logs = defaultdict(list)
    for event in events:
        logs[event.server].append(event)
    elapsed_hours = sum(log[-1].hours - log[0].hours for log in logs.values() if _has_failure(log))
    if events and not elapsed_hours:  # No failing server reveals the order.
        elapsed_hours = events[-1].hours - events[0].hours
    for log in logs.values():
        if elapsed_hours < 0:
            log.reverse()
        log.sort(key=lambda event: event.hours)
    return logs


def _has_failure(log: list[Event]) -> bool:
    return any(event.is_failure for event in log)


def _doubts_about_healthy_servers(logs: list[list[Event]]) -> list[str]:
    """Warn if healthy servers decide the pairing. They count because they may be the only sign of polling."""
    healthy = [log[0].server for log in logs if len(log) > 1 and not _has_failure(log)]
    failing = [log for log in logs if _has_failure(log)]
    if not healthy or _usual_rule(failing) == _REPEATED or all(map(_names_its_faults, failing)):
        return []
    return [
        f"Only servers that never fail, such as {healthy[0]!r}, suggest that the log repeats states. "
        "If each failure needs its own recovery, the outages are too short, so delete those servers' rows."
    ]


def _names_its_faults(log: list[Event]) -> bool:
    """Return whether, for each value of some column, such as a check's name, failures and recoveries come in pairs."""
    for column in range(min(len(event.cells) for event in log)):
        if [event.cells[column] for event in log[:2]] == ["1", "2"]:  # It may merely count a check's attempts.
            continue
        by_fault = defaultdict(list)
        for event in log:
            by_fault[event.cells[column]].append(event.is_failure)
        if all(states == [True, False] * (len(states) // 2) for states in by_fault.values()):
            return True
    return False


def _usual_rule(logs: list[list[Event]]) -> str:
    """Count faults if some server recovers twice in a row, although none recovers more often than it has failed."""
    rule = _REPEATED
    for log in logs:
        faults = int(log[0].is_failure)  # A server's first row may end an outage from before the log began.
        for previous, event in pairwise(log):
            faults += 1 if event.is_failure else -1
            if faults < 0:
                return _REPEATED
            if not previous.is_failure and not event.is_failure:
                rule = _COUNTED
    return rule
