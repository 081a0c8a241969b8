"""Decide which columns of a list of outages hold the servers, the times and the states."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any, TypeAlias

from distlib._reading.doubts import Doubt, Settings
from distlib._reading.durations import read_duration, unit_in
from distlib._reading.quantities import SECONDS
from distlib._reading.times import TIME_OF_DAY, has_no_value, is_date
from distlib._reading.wording import shortened
from distlib.planning._command.outages import headings, states
from distlib.planning._command.outages.headings import best, core, fits, words
from distlib.planning._command.outages.names import JOINS, SPLITS, is_host
from distlib.planning._command.outages.sources import Table
from distlib.planning._wording import suggestion

Columns: TypeAlias = tuple[int, ...]
Roles: TypeAlias = dict[str, Columns]
"""The positions of the columns for each role, such as "server" or "start"."""

_ROLES = ("server", "start", "time", "end", "duration", "state", "fault", "ignore")
_CHOICES = {
    "names": (*JOINS, *SPLITS),
    "last_day": ("included", "excluded"),
    "empty_end": ("ongoing", "forgotten"),
    "second_failure": ("reminder", "separate", "after_lost_recovery"),
    "first_recovery": ("skipped", "ends_outage"),
}
_NUMBERING = "Give their numbers, as in `columns = {server = 1, start = 2, end = 3}`."
_UTF_8 = "If the headings are misprinted, save the file as UTF-8."
_HAS_CLOCK = re.compile(r":|\d{9}|\dT\d| \d\d?[.h]\d\d$")
_MENTION = re.compile(r"(^| )[a-z][a-z-]*\d+\b.* | [a-z][a-z-]*\d+\b")
_DOTTED = re.compile(r"[012]\d\.[0-5]\d")
_AMOUNT = re.compile(r"\d[\w:.,]*( \w+)*")


def checked_settings(columns: Mapping[str, Any]) -> Settings:
    """Return each entry of the argument `columns` as a list. Only some mean anything if they are empty."""
    if not isinstance(columns, Mapping):
        raise ValueError(f"`columns` must be a dictionary with the keys 'server', 'start' and 'end', got {columns!r}")
    keys = (*_ROLES, "unit", "time_unit", "zone", "down", "up", "same_host", *_CHOICES)
    settings = {}
    for key, value in columns.items():
        if key not in keys:
            raise ValueError(f"`columns` has the unknown key {key!r}. {suggestion(str(key), keys)}")
        items = [*value] if isinstance(value, list | tuple | set | range) else [value]
        if value is None or not (items or key in ("state", "fault", "up", "same_host")):
            continue
        if key.endswith("unit") and not unit_in(str(items)):
            raise ValueError(f"The {key!r} in `columns` must be 'ms', 's', 'min', 'h' or 'days', got {value!r}")
        if key in _CHOICES and not _is_consistent(items, _CHOICES[key]):
            raise ValueError(f"`columns` needs as its {key!r} one of {list(_CHOICES[key])}, got {value!r}")
        settings[key] = items
    down, up = ({str(state).casefold() for state in settings.get(key, [])} for key in ("down", "up"))
    if down & up:
        raise ValueError(f"`columns` lists {min(down & up)!r} under both 'down' and 'up'. Remove it from one of them.")
    if {"start", "end", "duration"} <= settings.keys() or ("time" in settings and settings.keys() & {"start", "end"}):
        raise ValueError("`columns` needs a start with either an end or a duration, or else a time with a state.")
    return settings


def _is_consistent(chosen: list[Any], allowed: tuple[str, ...]) -> bool:
    """Return whether the chosen words are allowed. Several ways to split a name can be combined, but nothing else."""
    splits = [word for word in chosen if word in SPLITS]
    is_contradictory = len(chosen) - len(splits) > 1 or ("whole" in splits and len(splits) > 1)
    return all(word in allowed for word in chosen) and not is_contradictory


def choose_columns(table: Table, settings: Settings) -> Roles:
    """Return the roles of the columns. A list has two of a start, an end and a duration, and a log has a time."""
    named = {role: _positions(table, settings[role]) for role in _ROLES if settings.get(role)}
    finder = _Finder(table, named)
    times = finder.times()
    roles = {"server": named.get("server") or finder.server(times), **times}
    roles |= {role: named[role] for role in ("state", "fault", "ignore") if role in named}
    if len(roles.get("duration", ())) == 1:
        roles["duration"] += _units_of(table, roles["duration"][0])
    length, number = table.shortest
    if lacking := [role for role, columns in roles.items() if max(columns) >= length and role != "ignore"]:
        raise ValueError(f"Row {number} has no cell for the {lacking[0]}. Add one, even if it is empty.")
    if any(map(settings.get, ("state", "down", "up"))) and len(roles.get("state", ())) != 1:
        raise ValueError(f"`columns` needs a single column as the 'state'. {_listed(table)}")
    return roles


def _units_of(table: Table, duration: int) -> Columns:
    """Return the next column, if it gives the unit of each duration."""
    pairs = (row.cells[duration : duration + 2] for row in table.rows)
    units = {pair[-1].lower() for pair in pairs if not has_no_value(pair[0])}
    return (duration + 1,) if units and units <= SECONDS.keys() else ()


def naming(table: Table, **roles: Columns) -> Settings:
    """Return the settings that give some columns their roles."""
    return {role: [*map(table.name, columns)] for role, columns in roles.items()}


def _positions(table: Table, names: list[object]) -> Columns:
    """Return the positions of the columns that the user has named, or numbered from 1."""
    positions = []
    for name in names:
        found = [column for column, heading in enumerate(table.header) if name in (column + 1, heading)]
        found = found or [column for column, heading in enumerate(table.header) if words(str(name)) == words(heading)]
        if len(found) != 1:
            raise ValueError(f"In `columns`, {name!r} fits {len(found)} columns instead of one. {_listed(table)}")
        positions += found
    return tuple(positions)


def _listed(table: Table) -> str:
    cells = table.header if any(table.header) or not table.rows else table.rows[0].cells
    listed = ", ".join(f"{number} {shortened(cell, 40)!r}" for number, cell in enumerate(cells[:60], 1))
    return f"The columns are {listed}." + f" {_UTF_8}" * (not listed.isascii())


def durations(table: Table, columns: Iterable[int]) -> list[Columns]:
    """Return those of some columns that are headed as durations, and hold some."""
    candidates: dict[Columns, str] = {
        (column,): table.header[column]
        for column in columns
        if not any(is_date(row.cells[column]) for row in table.sample)
        and all(has_no_value(row.cells[column]) or re.search(r"\d", row.cells[column]) for row in table.sample[:5])
    }
    return best(headings.DURATION, candidates)


class _Finder:
    """Finds the columns that the user hasn't named, by their headings and a sample of their cells."""

    def __init__(self, table: Table, named: Roles) -> None:
        self.table, self.named = table, named
        self.cells = [
            [row.cells[column] for row in table.sample if not has_no_value(row.cells[column])]
            for column in range(len(table.header))
        ]
        taken = {column for columns in named.values() for column in columns}
        self.filled = [c for c, heading in enumerate(table.header) if heading or self.cells[c] or len(self.cells) == 3]
        self.free = [column for column in self.filled if column not in taken]
        self.is_plain = len(self.filled) == 3  # Such a table usually has a server, a start and an end, in this order.
        dated = self._dated_times([*self.free, *(c for role in ("start", "end", "time") for c in named.get(role, ()))])
        for role in named.keys() & {"start", "end", "time"}:
            wholes = [columns for columns in dated if {*named[role]} <= {*columns}]
            named[role] = wholes[0] if len(wholes) == 1 else named[role]
        used = {named[role][-1] for role in named}
        self.candidates = {columns: core(self._heading(columns)) for columns in dated if columns[-1] not in used}

    def _heading(self, columns: Columns) -> str:
        return " ".join(self.table.header[column] for column in columns)

    def _mostly(self, column: int, test: Any) -> bool:
        return 2 * sum(bool(test(cell)) for cell in self.cells[column]) > len(self.cells[column])

    def _may_count_hours(self, column: int) -> bool:
        heading = self.table.header[column]
        is_headed = heading and (best([*headings.START, *headings.END], {0: core(heading)}) or fits(".* at$", heading))
        is_likely = is_headed or column not in self.free or (self.is_plain and column != self.filled[0])
        return bool(is_likely) and not fits(headings.STATE, heading) and self._mostly(column, re.compile(r"-?\d").match)

    def _dated_times(self, columns: list[int]) -> list[Columns]:
        """Return the columns that may hold times. Each column with times of day is joined to its dates."""
        header = self.table.header
        columns = [c for c in sorted({*columns}) if not fits(headings.REASON, header[c])]
        dates = [column for column in columns if self._mostly(column, is_date)]
        if not dates:
            flags = [c for c in columns if fits(headings.FLAG, header[c]) and {*self.cells[c]} <= {*states.FLAGS}]
            dates = [c for c in columns if c not in flags and self._may_count_hours(c)]
        dates += [
            c for c in columns if not self.cells[c] and not best([headings.NO_SERVER, *headings.SERVER], {c: header[c]})
        ]
        bare = [column for column in dates if not any(map(_HAS_CLOCK.search, self.cells[column]))]
        joined: list[Columns] = []
        for clock in columns:
            is_dotted = self._mostly(clock, _DOTTED.fullmatch) and not headings.zone_and_rest(header[clock])[1]
            is_dotted &= clock not in dates
            if (is_dotted or self._mostly(clock, TIME_OF_DAY.fullmatch)) and not best(
                headings.DURATION, {0: header[clock]}
            ):
                days = [day for day in bare if self.cells[day]]
                alike = [day for day in days if core(header[day]) == core(header[clock]) != ""]
                before = [day for day in days if day == clock - 1 and "" in (core(header[day]), core(header[clock]))]
                if len(days := alike or before or days) == 1:
                    joined.append((days[0], clock))
                elif days and not {"start", "end"} <= self.named.keys():
                    advice = "In `columns`, give each time as a list, such as start = [2, 4]."
                    raise ValueError(f"It isn't clear which time of day belongs to which date. {advice}")
                elif not days and fits(headings.END[0], core(header[clock])):  # A "recovery time" may be a duration.
                    dates.append(clock)
        return sorted({*joined, *((day,) for day in dates if not any(day in pair for pair in joined))})

    def _one(self, role: str, found: list[Columns], is_guess: bool = False) -> Columns:
        """Return the only candidate for a role, or raise a doubt among several, or about a guess."""
        if len(found) == 1 and not is_guess:
            return found[0]
        names = " or ".join(repr(self._heading(each).strip() or each[-1] + 1) for each in found)
        cause = f"No heading says which column is the {role}. {_listed(self.table)}"
        if found or role != "server" or not any(self.table.header):
            cause += f" {_NUMBERING}"
        if found and any(self.table.header):
            cause = f"The {role} could be in the column {names}." + f" {_UTF_8}" * (not names.isascii())
        if role == "server" and is_guess:
            cause += " If all the rows are about one server, add a column 'server' with its name."
        raise Doubt(cause, [naming(self.table, **{role: each}) for each in found], "guess" if is_guess else "usual")

    def times(self) -> Roles:
        """Return the columns that say when each outage began and ended."""
        named, others = self.named, self.candidates
        if "time" in named:
            return {"time": named["time"], "state": named.get("state") or self._state(named["time"])}
        found: Roles = {role: named[role] for role in ("start", "end", "duration") if role in named}
        if len(found) == 2:
            return found
        starts = [named["start"]] if "start" in named else best(headings.START, others) * any(self.table.header)
        later = {each: heading for each, heading in others.items() if each not in starts}
        ends = best(headings.END, {each: later[each] for each in later if self.cells[each[0]]})
        ends = [named["end"]] if "end" in named else ends or best(headings.END, later)
        free = [column for column in self.free if (column,) not in (*ends, *starts[:1])]
        lengths = [named["duration"]] if "duration" in named else durations(self.table, free)
        starts = [each for each in starts if each not in lengths]
        if ends and lengths and not starts:  # The time may also be that of a restart that began the outage.
            length = self._length(lengths, ends[0])
            if "end" in named or not fits(headings.END[-1], others[ends[0]]):
                return {"end": self._one("end", ends), "duration": length}
            options = [naming(self.table, **{role: ends[0]}, duration=length) for role in ("end", "start")]
            raise Doubt(f"The column {self._heading(ends[0])!r} could be each outage's end or its start.", options)

        start = self._start(starts, [each for each in others if each not in (*ends, *lengths)], bool(lengths))
        if "duration" in named or (lengths and not ends):
            return {"start": start, "duration": self._length(lengths, start)}
        if ends:
            return {"start": start, "end": self._one("end", ends)}
        rest = [each for each in others if each != start]
        if not rest or ("start" not in named and states.marking_events(self.table, self.free)):
            return {"time": start, "state": named.get("state") or self._state(start)}
        return {"start": start, "end": self._one("end", rest[-1:] if self.is_plain else rest, not self.is_plain)}

    def _length(self, found: list[Columns], time: Columns) -> Columns:
        """Return the duration, or raise a doubt if it may be the sum of several columns."""
        if "duration" not in self.named and (parts := self._parts([each[0] for each in found], time)):
            cause = f"The duration could be the sum of the columns {[self.table.header[c] for c in parts]}."
            raise Doubt(cause, [naming(self.table, duration=each) for each in (parts, *found)])
        return self._one("duration", found)

    def _parts(self, lengths: list[int], time: Columns) -> Columns:
        """Return the columns, such as days and hours, that may add up to the duration, from the largest unit down."""
        header = self.table.header
        units = [unit_in(heading) or 0 for heading in header]

        def may_belong(column: int, length: int) -> bool:
            if 0 < units[column] <= SECONDS["day"] and core(header[column]) in ("", core(header[length])):
                return True
            left, right = sorted((column, length))
            is_continued = not header[column] or units[left] > units[right] > 0  # A heading can span two columns.
            return right == left + 1 and is_continued and not fits(headings.RESPONSE, header[column])

        amounts = [c for c in self.free if c not in time and self._mostly(c, _AMOUNT.fullmatch)]
        others = [c for c in amounts if any(may_belong(c, length) for length in lengths)]
        parts = sorted({*lengths, *others}, key=lambda c: (-units[c], c))
        if len(parts) < 2 or any(re.search(r"\d[.,]\d", cell) for cell in self.cells[parts[0]]):
            return ()  # 1.5 hours leave no minutes over.
        with suppress(ValueError, Doubt):  # The columns may give the same length, each rounded in its own unit.
            rows = ([read_duration(row.cells[c] or "0", units[c] or None) for c in parts] for row in self.table.sample)
            if all(max(seconds) - min(seconds) < 60 + max(seconds) / 30 for seconds in rows):
                return ()
        return tuple(parts)

    def _start(self, starts: list[Columns], others: list[Columns], has_lengths: bool) -> Columns:
        """Return the start. Unless its heading is plainly the outage's, it may be that of some work on the outage."""
        if not starts and self.is_plain and others and not has_lengths:
            return others[-2:][0]
        heading = self.candidates[starts[0]] if starts and "start" not in self.named else ""
        if fits(headings.START[1], heading) and not fits(headings.START[0], heading):
            starts += best(headings.START, {each: self.candidates[each] for each in others if each not in starts})
        return self._one("start", starts or others, is_guess=not starts)

    def _state(self, time: Columns) -> Columns:
        """Return the column that says whether a row of a log is a failure or a recovery."""
        free = [column for column in self.free if column not in time]
        found = states.marking_events(self.table, free)
        found = found or [c for c in free if fits(headings.STATE, self.table.header[c]) and len({*self.cells[c]}) != 1]
        if found:
            return self._one("state", [(column,) for column in found])
        amounts = [c for c in free if self._mostly(c, _AMOUNT.fullmatch)]
        parts = self._parts([c for c in amounts if unit_in(self.table.header[c]) or ":" in self.cells[c][0]], time)
        options = [naming(self.table, start=time, duration=each) for each in (parts, *zip(amounts)) if each]
        options += [naming(self.table, start=time, end=(c,)) for c in free if self._mostly(c, TIME_OF_DAY.fullmatch)]
        if "time" in self.named or not options:
            free = [c for c in free if not best(headings.SERVER, {c: self.table.header[c]})]
            free = [c for c in states.few_words(self.table, free) if not self._mostly(c, is_host)]
            options = [naming(self.table, time=time, state=(column,)) for column in free]
        cause = f"No heading says which column is the end, the duration or the state. {_listed(self.table)}"
        raise Doubt(f"{cause} {_NUMBERING}", options, "guess")

    def server(self, times: Roles) -> Columns:
        """Return the column that names the servers."""
        used = {column for columns in times.values() for column in columns}
        free: dict[Columns, str] = {
            (c,): self.table.header[c]
            for c in self.free
            if c not in used and not any(c in each for each in self.candidates if self.cells[c])
            if not self._mostly(c, lambda cell: states.says_down(cell) is not None)
        }
        if found := best(headings.SERVER, free):
            if len(found) > 1:
                options = [naming(self.table, server=each) for each in (*found, sum(found, ()))]
                raise Doubt(f"The server could be in any of the columns {[free[each] for each in found]}.", options)
            return found[0]
        free = {each: free[each] for each in free if not durations(self.table, each)}
        if self.is_plain and len(free) == 1 and not fits(f"{headings.NO_SERVER}|{headings.REASON}", *free.values()):
            return next(iter(free))
        short = [each for each in free if self._mostly(each[0], lambda cell: len(cell) < 60)]
        texts = [each for each in short if not fits(f"{headings.NO_SERVER}|{headings.REASON}", free[each])]
        hosts = [each for each in texts if self._mostly(each[0], is_host)]
        things = best([headings.MAYBE_SERVER], free) or best(["name$"], {each: free[each] for each in hosts})
        # A service may consist of several servers, which only a description names.
        mentions = [each for each in short if each not in things and self._mostly(each[0], _MENTION.search)]
        mentions *= not {*things} & {*hosts}
        unheaded = [each for each in texts if not free[each] and not self._mostly(each[0], str.isdecimal)]
        found = [*dict.fromkeys([*things, *hosts, *mentions, *unheaded] if things else hosts + texts)]
        recurs = len(hosts) == len(texts) == 1 and max(self.table.counts(*hosts[0]).values()) > 1  # Tickets don't.
        return self._one("server", found, is_guess=not (things or recurs))
