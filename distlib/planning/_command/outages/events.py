"""Pair the failures in a log with their recoveries.

A log may report a failure of a server that is already down. That can be a reminder, as from a periodic check, so that
the first recovery ends the outage. It can be a separate fault, which needs a recovery of its own. Or the recovery from
the first failure may be missing.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import accumulate, pairwise
from typing import NamedTuple

from distlib._reading.doubts import Doubt, Settings
from distlib.planning._command.outages import headings
from distlib.planning._command.outages.columns import Columns, Roles, naming
from distlib.planning._command.outages.sources import Row, Table
from distlib.planning._command.outages.states import UP

_LONGEST_REMINDER_HOURS = 25


class Event(NamedTuple):
    """A failure or a recovery of one server."""

    row: Row
    server: str
    hours: float
    is_failure: bool


class Outage(NamedTuple):
    """An outage of one server, and the row that reported it. An ongoing outage ends at infinity."""

    row: Row
    server: str
    start_hours: float
    end_hours: float


def pair_events(
    events: list[Event], table: Table, roles: Roles, settings: Settings, hosts: dict[str, str], first_hours: float
) -> Iterator[Outage]:
    """Yield the outages in a log whose period begins at `first_hours`."""
    logs = _logs_by_server(_join_renamed(events, hosts))
    faults = roles.get("fault", ()) if "fault" in settings else _fault_columns(logs, table, roles)
    logs = _by_fault(logs, faults)
    if "second_failure" not in settings:
        _require_reminders(logs)
    if "first_recovery" not in settings:
        _require_first_failures(logs, roles["state"][0], first_hours)
    rule = settings.get("second_failure", ["reminder"])[0]
    for log in logs:
        if settings.get("first_recovery") == ["ends_outage"] and _begins_with_recovery(log, first_hours):
            yield Outage(log[0].row, log[0].server, first_hours, log[0].hours)
        failures: list[Event] = []
        for event in log:
            if event.is_failure:
                if rule == "after_lost_recovery" and failures and _is_late(failures[-1], event):
                    failures.clear()
                failures.append(event)
            elif len(failures) > 1 and rule == "separate":
                failures.pop()
            elif failures:
                yield Outage(failures[0].row, event.server, failures[0].hours, event.hours)
                failures.clear()
        if failures:
            yield Outage(failures[0].row, log[0].server, failures[0].hours, math.inf)


def _join_renamed(events: list[Event], hosts: dict[str, str]) -> list[Event]:
    """Give a host's events one name if together they alternate. Otherwise each name is a check with its own faults."""
    renamed = [event._replace(server=hosts[event.server]) for event in events if event.server in hosts]
    alternating = {log[0].server for log in _logs_by_server(renamed) if not any(_repetitions([log]))}
    joined = {name: host for name, host in hosts.items() if host in alternating}
    return [event._replace(server=joined[event.server]) if event.server in joined else event for event in events]


def _logs_by_server(events: list[Event]) -> list[list[Event]]:
    """Sort each server's events by time. Simultaneous events keep the log's order, which may be newest first."""
    logs = defaultdict(list)
    for event in events:
        logs[event.server].append(event)
    elapsed_hours = sum(log[-1].hours - log[0].hours for log in logs.values() if _has_failure(log))
    if events and not elapsed_hours:  # No failing server reveals the order.
        elapsed_hours = events[-1].hours - events[0].hours
    return [sorted(log[:: -1 if elapsed_hours < 0 else 1], key=lambda event: event.hours) for log in logs.values()]


def _has_failure(log: list[Event]) -> bool:
    return any(event.is_failure for event in log)


def _repetitions(logs: Iterable[list[Event]]) -> Iterator[tuple[Event, Event]]:
    """Yield each two failures, or two recoveries, that follow each other."""
    return ((first, second) for log in logs for first, second in pairwise(log) if first.is_failure == second.is_failure)


def _is_late(failure: Event, reminder: Event) -> bool:
    return reminder.hours - failure.hours > _LONGEST_REMINDER_HOURS


def _begins_with_recovery(log: list[Event], first_hours: float) -> bool:
    return not log[0].is_failure and log[0].hours > first_hours


def _by_fault(logs: list[list[Event]], columns: Columns) -> list[list[Event]]:
    """Split each server's log by the cells of some columns."""
    split = defaultdict(list)
    for event in (event for log in logs for event in log if columns):
        split[event.server, *(event.row.cells[column] for column in columns)].append(event)
    return [*split.values()] or logs


def _fault_columns(logs: list[list[Event]], table: Table, roles: Roles) -> Columns:
    """Return the columns, such as a check's name, that tell a server's overlapping faults apart."""
    if not any(_repetitions(logs)):
        return ()
    failing, certain, possible = [*filter(_has_failure, logs)], [], []
    for column in sorted({*range(len(table.header))} - {each for columns in roles.values() for each in columns}):
        split = _by_fault(failing, (column,))
        is_named = headings.fits(headings.FAULT, table.header[column])
        is_counter = not is_named and table.rows[0].cells[column].isdigit()  # of a check's attempts, perhaps
        if len(split) == len(failing) or is_counter:
            continue
        ends_are_matched = all(log[0].is_failure for log in split)
        recovered = [not log[-1].is_failure for log in split if _has_failure(log)]
        if ends_are_matched and (is_named or (all(recovered) and not any(_repetitions(split)))):
            certain.append(column)
        elif is_named and 2 * sum(recovered) >= len(recovered):
            possible.append(column)
    if possible and not certain:
        raise Doubt(
            f"The column {table.header[possible[0]]!r} may name separate faults, each with its own recovery. "
            "If the 'fault' is [], any recovery ends its server's outage.",
            [*(naming(table, fault=(column,)) for column in possible), {"fault": []}],
        )
    return tuple(certain)


def _require_reminders(logs: list[list[Event]]) -> None:
    """Raise a doubt if a second failure may be more than a reminder."""
    repeated = [*_repetitions(filter(_has_failure, logs))]
    failures = [pair for pair in repeated if pair[0].is_failure]
    late = [pair for pair in failures if _is_late(*pair)]
    repeats_recoveries = len(failures) < len(repeated)
    rules = {}
    if failures and repeats_recoveries and not any(map(_recovers_too_often, filter(_has_failure, logs))):
        rules["separate"] = failures[0]
    if late and (rules or len(repeated) < 2 * len(failures)):  # A periodic check mostly repeats that all is well.
        rules["after_lost_recovery"] = late[0]
    if rules:
        first, second = next(iter(rules.values()))
        raise Doubt(
            f"Row {second.row.number}: {second.server!r} fails again without a recovery since row {first.row.number}. "
            "That may be a 'reminder', a 'separate' fault with its own recovery, or come 'after_lost_recovery', "
            "which skips the earlier failure.",
            [{"second_failure": [rule]} for rule in ("reminder", *rules)],
        )


def _recovers_too_often(log: list[Event]) -> bool:
    # A server's first row may end an outage from before the log began.
    return min(accumulate((1 if event.is_failure else -1 for event in log[1:]), initial=int(log[0].is_failure))) < 0


def _require_first_failures(logs: list[list[Event]], state: int, first_hours: float) -> None:
    """Raise a doubt if a server's first row may end an outage, instead of giving the server's initial state."""
    firsts = [log[0] for log in logs if _begins_with_recovery(log, first_hours)]
    gives_initial_states = 2 * sum(not log[0].is_failure for log in logs) > len(logs)
    is_periodic = any(not first.is_failure for first, _ in _repetitions(logs))
    for event in firsts:
        is_mere_state = headings.words(event.row.cells[state]) in UP or event.row.cells[state].isdigit()
        if not (gives_initial_states or (is_periodic and is_mere_state)):
            raise Doubt(
                f"Row {event.row.number}: {event.server!r} recovers without an earlier failure. Such a row is "
                "'skipped', or else it 'ends_outage', which counts from the start of the period.",
                [{"first_recovery": [rule]} for rule in ("skipped", "ends_outage")],
            )
