"""Decide whether a row's state says that a server is down."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from itertools import product

from distlib._reading.doubts import Doubt, Settings
from distlib._reading.wording import shortened
from distlib.planning._command.outages import headings
from distlib.planning._command.outages.headings import fits, words
from distlib.planning._command.outages.sources import Table

UP = {"up", "online", "available", "healthy", "operational", "ok", "running", "ready", "reachable"}
_DOWN = {"down", "offline", "unavailable", "unhealthy", "unreachable", "critical", "outage"}
_FAILURE = _DOWN | {"fail", "failed", "failure", "fault", "crash", "crashed", "problem", "firing", "alerting"}
_FAILURE |= {"trigger", "triggered", "open", "opened", "alarm", "故障", "宕机", "离线"}
_RECOVERY = UP | {"recover", "recovered", "recovery", "repair", "repaired", "resolve", "resolved", "restored", "fixed"}
_RECOVERY |= {"cleared", "closed", "done", "completed", "behoben", "erledigt", "geschlossen", "résolu", "resuelto"}
_RECOVERY |= {"恢复", "已恢复", "已解决", "已关闭"}
_SUBJECTS = {"host", "server", "node", "service", "instance", "link", "ping", "state", "status", "alert", "incident"}
_WORDS = _FAILURE | _RECOVERY | _SUBJECTS | {"is", "went", "back", "now", "hard", "auto", "major", "partial", "full"}
_WORDS |= {"not", "no", "responding", "planned", "unplanned", "start", "started", "begin", "end", "ended"}
FLAGS = {"1": True, "1 0": True, "true": True, "yes": True, "0": False, "0 0": False, "false": False, "no": False}
_NO_CHANGE = re.compile("ack|acked|acknowledge(d|ment)?|assigned|escalated|flapping ?(start|stop)")
NOT_MONITORED = re.compile("paused|started|resumed")
_KIND_OF_OUTAGE = re.compile(r"major|disaster|fatal|error|(un)?planned( maintenance)?")
_OF_AN_OUTAGE = re.compile(
    rf"{_KIND_OF_OUTAGE.pattern}|{_NO_CHANGE.pattern}|high|(sev|p|s) ?[0-2]|maintenance|hardware"
    "|software|network|power|disk|reboot|new|active|ongoing|still down|in progress|investigating|identified"
    "|monitoring|mitigated|postmortem"
)
"""What a ticket or an alert may say about an outage, other than that a server has failed or recovered."""


def says_down(state: str, heading: str = "") -> bool | None:
    """Return True for a state such as DOWN or fault_start, False for UP or fault_end, and None for any other."""
    if (flag := re.match(headings.FLAG, words(heading))) and words(state) in FLAGS:
        return FLAGS[words(state)] != bool(flag[2])
    said = set(words(state).split())
    if not said <= _WORDS or re.search("[!?~]", state):
        return None
    if said & {"not", "no"}:
        return True if said & (UP | {"responding"}) and not said & _FAILURE else None
    if said & _FAILURE and said & {"end", "ended"}:
        return False
    if said & _RECOVERY:  # "Repair started" is no recovery, and "down, was up" may be a failure.
        return None if said & {"start", "started", "begin", "partial"} or (said & _DOWN and said & UP) else False
    return True if said & _FAILURE else None


def few_words(table: Table, columns: Iterable[int]) -> list[int]:
    """Return the columns with so few different words that they could be states in any language."""
    short = (column for column in columns if len({row.cells[column] for row in table.sample}) <= 30)
    return [column for column in short if len(table.counts(column)) <= 30]


def marking_events(table: Table, columns: Iterable[int]) -> list[int]:
    """Return the columns that include both failures and recoveries, or only those that are headed as states."""
    found = {
        column: table.header[column]
        for column in few_words(table, columns)
        if {True, False} <= {says_down(state, table.header[column]) for state in table.counts(column)}
    }
    return headings.best(
        [r"(new|to|current)\b", f"(?!old|prev|from){headings.STATE}", f"(?!{headings.REASON})", ""], found
    )


def holds_states(table: Table, column: int) -> bool:
    """Return whether a column is headed as a state, or has a cell that is one."""
    cells = table.counts(column) if few_words(table, [column]) else ()
    has_state = any(says_down(cell) is not None or _KIND_OF_OUTAGE.fullmatch(words(cell)) for cell in cells)
    has_kinds = len(cells) > 1 and fits("(outage |incident )?(type|kind|impact|resolution)$", table.header[column])
    is_flag = len(cells) > 1 and all(words(cell) in FLAGS for cell in cells if cell)
    asks_state = is_flag and not (UP | _FAILURE).isdisjoint(words(table.header[column]).split())
    return has_state or has_kinds or asks_state or fits(f"{headings.VERDICT}|{headings.FLAG}", table.header[column])


def is_understood(state: str, heading: str) -> bool:
    """Return whether a state says down or up, or is something else that is said about an outage."""
    return says_down(state, heading) is not None or state in ("", "-") or bool(_OF_AN_OUTAGE.fullmatch(words(state)))


def meanings(table: Table, column: int, settings: Settings, is_log: bool) -> tuple[set[str], set[str]]:
    """Return the states that mean down and those that mean up: as the user has listed them, or else as they say."""
    states = table.counts(column)
    chosen = {str(state).casefold(): key == "down" for key in ("up", "down") for state in settings.get(key, [])}
    meant: dict[str, bool | None] = {}
    for state in states:
        said = says_down(state, table.header[column])
        is_listed = ("down" if said else "up") in settings
        is_closed_outage = said is False and not is_log and words(state) not in {*UP, *FLAGS}
        meant[state] = chosen.get(state.casefold(), None if is_listed or is_closed_outage else said)
    down, up = ({state for state in states if meant[state] is meaning} for meaning in (True, False))
    unclear = [
        state
        for state, _ in states.most_common()
        if meant[state] is None
        and not (_NO_CHANGE if is_log else NOT_MONITORED).fullmatch(words(state))
        and not ("down" in settings and ("up" in settings or not is_log))
    ]
    roles = [role for role in ("skip", "up", "down") if role not in settings and (is_log or role != "up")]
    options: list[Settings] = []
    for choice in product(roles, repeat=min(len(unclear), 3)):  # All but the two commonest are treated alike.
        lists = {"down": sorted(down), "up": sorted(up), "skip": []}
        for number, state in enumerate(unclear):
            lists[choice[min(number, 2)]].append(state)
        if lists["down"] and (lists["up"] or not is_log or (len(down) == len(states) and not unclear)):
            options.append({"state": [table.name(column)], "down": lists["down"], "up": lists["up"]})
    if states and not options:
        missing = "up" if down else "down"
        advice = f"The states are {listed(states)}. In `columns`, set 'down' and 'up' to lists of them."
        raise ValueError(f"No row says that a server is {missing}. {advice}")
    if unclear:
        raise Doubt(
            f"Row {table.first_row(column, unclear)}: it isn't clear whether {listed(unclear)} means down or up. "
            "A state that is in neither 'down' nor 'up' is skipped.",
            options,
            "usual" if down or up else "guess",
        )
    return down, up


def listed(states: Collection[str]) -> str:
    """Return the first few states, in quotes."""
    return ", ".join(repr(shortened(state, 30)) for state in sorted(states)[:8]) + (" and others" * (len(states) > 8))
