"""Read a list of outages into one history, in which the outages of a server never overlap."""

from __future__ import annotations

import math
import re
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping
from datetime import UTC, datetime, timedelta
from functools import cache
from itertools import accumulate, pairwise
from typing import Any, NamedTuple

from distlib._reading import times
from distlib._reading.doubts import Choices, Doubt, Settings, Unsettled, settle
from distlib._reading.durations import read_duration, unit_in
from distlib._reading.quantities import AMBIGUOUS, SECONDS
from distlib._reading.times import Calendar, Moment, has_no_value, in_hours, is_date
from distlib.planning._command.outages import headings, names, states
from distlib.planning._command.outages.columns import Columns, checked_settings, choose_columns, durations, naming
from distlib.planning._command.outages.events import Event, Outage, pair_events
from distlib.planning._command.outages.questions import Questions
from distlib.planning._command.outages.replay import Fleet
from distlib.planning._command.outages.sources import Row, Table, read_table

_SIDES = "start", "end"
_LETTERS_OF_NAMES = 60
_ROUNDING_HOURS = 1.01 / 60  # Durations are often given in whole minutes.
_WEEK_HOURS = 7 * 24
_HALF_A_DAY = re.compile(r"([1-9]|1[01])[:.][\d:]+")
_STILL_DOWN = {"ongoing", "still down", "down", "problem", "firing"}
_OPEN = {"open", "active", "triggered", *_STILL_DOWN}  # A ticket can stay open after its server has recovered.
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class History(NamedTuple):
    """The merged outages, in hours, the fleet that had them, and labelled lines of text that say what was read."""

    outages: list[tuple[str, float, float]]
    fleet: Fleet
    summary: list[tuple[str, str]]


def read_history(
    source: Any,
    period: Any,
    columns: Mapping[str, Any] | None = None,
    date_format: str | None = None,
    servers: int = 1_000_000,
    replace_after_hours: float = 0,
) -> History:
    """Read a file, a data frame or an iterable, or raise a ValueError that says what is wrong or in doubt."""
    _read_period(period, Calendar(date_format))  # A mistake in the period shouldn't wait for a long file.
    settings = checked_settings(columns or {}) | {"period": [*period]}
    settings |= {"date_format": [date_format]} if date_format else {}
    table = read_table(source)

    def read(choices: Choices) -> tuple[History, Hashable]:
        history = _Reading(table, {**choices.given}).history(servers)
        return history, history.fleet.fingerprint(replace_after_hours)

    try:
        return settle(read, settings, most_readings=min(200, max(6, 1_000_000 // (len(table.rows) + 1))))
    except Unsettled as error:
        raise Questions(error.doubts, settings) from None


def _read_period(period: Any, calendar: Calendar) -> tuple[float, float, bool]:
    """Return the period's first and last hour, and whether it is given in dates."""
    if isinstance(period, str) or not hasattr(period, "__len__") or len(period) != 2:
        raise ValueError(f"`period` must be a start and an end, such as ['2025-01-01', '2026-01-01'], got {period!r}")
    try:
        # A date format such as %H%M would also match a number of hours.
        calendars = (Calendar(None, calendar.unit_hours) if isinstance(t, int | float) else calendar for t in period)
        first, last = (each.read(str(time).strip()) for each, time in zip(calendars, period, strict=True))
    except (ValueError, Doubt) as reason:
        raise ValueError(f"`period` is {period!r}: {reason}") from None
    if in_hours(last) <= in_hours(first):
        raise ValueError(f"`period` must end after it starts, got {period!r}")
    return in_hours(first), in_hours(last), isinstance(first, Moment)


def _text(row: Row, columns: Columns) -> str:
    """Return some of a row's cells as one text, such as a date followed by a time of day."""
    cells = [row.cells[column] for column in columns]
    return cells[0] if len(cells) == 1 else "" if has_no_value(cells[-1]) else " ".join(dict.fromkeys(cells)).strip()


class _Reading:
    """One pass over the rows. Any step raises a `Doubt` if the settings leave a plausible choice open."""

    def __init__(self, table: Table, settings: Settings) -> None:
        self.table, self.settings = table, settings
        self.roles = roles = choose_columns(table, settings)
        self.is_log = "time" in roles
        self.unused = [c for c in range(len(table.header)) if not any(c in columns for columns in roles.values())]
        self.time_columns = [roles[role] for role in ("time", "start", "end") if role in roles]
        for row in table.sample if "date_format" not in settings else ():
            times.require_order_of_dates(row.number, _text(row, self.time_columns[0]))

        unit = settings.get("time_unit") or ("duration" not in roles and settings.get("unit"))
        self.is_unit_given = bool(unit)
        self.heading_unit_hours = self._unit_hours(None, self.time_columns[0])
        unit_hours = self._unit_hours(unit, self.time_columns[0]) or 1.0
        date_format = settings.get("date_format", [None])[0]
        self.first, self.last, self.has_dates = _read_period(settings["period"], Calendar(date_format, unit_hours))
        self.calendar = Calendar(date_format, None if self.has_dates and not unit else unit_hours)
        self.zone_columns = [column for column in self.unused if headings.fits(headings.ZONES, table.header[column])]
        self.zones = self._zones_in_headings()
        self.offsets: dict[str, int] = {}  # the first row with each zone, or with none
        self.days: dict[bool, Row] = {}  # the first row whose first time has a time of day, and the first without
        self.duration_seconds = cache(read_duration)
        self.duration_parts = self._duration_parts()
        self.servers = names.Servers(table, roles["server"], settings)
        self.skipped: Counter[str] = Counter()

    def _unit_hours(self, given: object, columns: Columns) -> float | None:
        text = str(given or [self.table.header[column] for column in columns])
        seconds = unit_in(re.sub("(?i)mm:ss", "min", re.sub("(?i)hh:mm", "h", text)))
        return seconds and seconds / 3600

    def _duration_parts(self) -> list[tuple[Columns, float | None]]:
        """Return the columns of each part of the duration, with its unit. A column of units is no part of its own."""
        columns, given = self.roles.get("duration", ()), self.settings.get("unit")
        if len(columns) < 2 or any(cell.lower() in SECONDS for cell in self.table.counts(columns[-1])):
            return [(columns, self._unit_hours(given, columns))] if columns else []
        return [((c,), self._unit_hours(None, (c,)) or self._unit_hours(given, ())) for c in columns]

    def _duration_hours(self, row: Row, columns: Columns, unit_hours: float | None) -> float:
        heading = self.table.header[columns[0]]
        return float(self.duration_seconds(_text(row, columns), unit_hours and unit_hours * 3600, heading)) / 3600

    def _zones_in_headings(self) -> dict[str, str]:
        """Return the zone that the heading of each time names. Whatever else it says must be understood."""
        roles = [role for role in ("time", "start", "end") if role in self.roles]
        texts = [" ".join(self.table.header[column] for column in self.roles[role]) for role in roles]
        zones, rests = zip(*map(headings.zone_and_rest, texts), strict=True)
        is_settled = self.settings.keys() & {"zone", *roles} or self.zone_columns
        if any(rests) and self.has_dates and not is_settled:
            raise Doubt(
                f"The headings {texts} say {states.listed(rests[0] | rests[-1])}, which isn't understood. Write a zone "
                "like (Europe/Berlin), or add a column 'timezone' if it varies. Save a misprinted file as UTF-8. "
                "If the words don't matter, name the columns.",
                [naming(self.table, **{role: self.roles[role] for role in roles})],
                "guess",
            )
        return dict(zip(roles, zones, strict=True))

    def history(self, servers: int) -> History:
        """Return the history, or raise a ValueError if the rows don't fit the settings."""
        hosts = self.servers.hosts
        events, found = self._read_rows()
        found += pair_events(events, self.table, self.roles, self.settings, hosts, self.first) if events else ()
        if hosts:
            found = [outage._replace(server=hosts.get(outage.server, outage.server)) for outage in found]
        self._require_one_zone()
        self._require_known_times()
        if self.settings.get("state") != []:
            self._require_only_outages(found)
        forgotten = []
        if not self.is_log:
            self._require_matching_durations(found)
            self._require_times_of_day(found)
            forgotten = self._forgotten_ends(found)
        self._require_end_of_period(found)
        skipped = {*map(id, forgotten)}
        outages = [each for each in found if self.first <= each.end_hours and each.start_hours <= self.last]
        outside = {each.row.number for each in found if each.end_hours < self.first or self.last < each.start_hours}
        outages = [outage for outage in outages if id(outage) not in skipped]
        if outside and not self.has_dates:
            advice = "Numbers mean hours, unless 'time_unit' in `columns` gives another unit for them and the period."
            raise ValueError(f"Row {min(outside)} is outside the period. {advice}")
        if outside and not outages:
            raise ValueError("Every row is outside the period. Correct `period`, or the `date_format`.")
        if outages and all(outage.start_hours == outage.end_hours for outage in outages):
            raise ValueError("Every outage lasts zero hours. If a time takes two `columns`, list both, like [2, 3].")
        self._require_unit(outages)

        failed = sorted({outage.server for outage in outages})
        if len(failed) > servers:
            raise ValueError(
                f"The rows name {len(failed):,} servers, but `servers` is {servers:,}. "
                f"Correct the size of the fleet, or the names: {_first_names(failed)}."
            )
        summary = [("columns used", self._columns_used())] if any(self.table.header) else []
        summary += [("servers", _first_names(failed)), *self._describe(outages)]
        if outside:
            summary.append(("rows outside the period", f"{len(outside):,}, such as row {min(outside)}"))
        if forgotten:
            summary.append(("skipped without an end", f"{len(forgotten):,}, such as row {forgotten[0].row.number}"))
        if left_out := self.table.left_out:
            summary.append(("titles, notes and totals", f"{len(left_out):,} left out, such as row {left_out[-1]}"))
        if self.skipped:
            said = states.listed(self.skipped)
            summary.append(("rows that aren't outages", f"{self.skipped.total():,}, which say {said}"))
        merged = _merged(outages)
        return History(merged, Fleet(merged, (self.first, self.last), servers), summary)

    # ---- Reading the rows ----

    def _read_rows(self) -> tuple[list[Event], list[Outage]]:
        """Return the failures and recoveries of a log, or the outages of a list."""
        state = self.roles.get("state", (None,))[0]
        down, up = (set(), set()) if state is None else states.meanings(self.table, state, self.settings, self.is_log)
        kept = down | up if self.is_log else down
        events, outages = [], []
        for row in self.table.rows:
            if state is not None and row.cells[state] not in kept:
                self.skipped[row.cells[state]] += 1
                continue
            try:
                if self.is_log and state is not None:
                    hours = in_hours(self._time(row, "time"))
                    events += [Event(row, name, hours, row.cells[state] in down) for name in self.servers.of(row)]
                else:
                    span = self._span(row)
                    outages += [Outage(row, name, *span) for name in self.servers.of(row)]
            except ValueError as reason:
                raise ValueError(f"{row}: {reason}") from None
            except Doubt as doubt:
                raise Doubt(f"Row {row.number}: {doubt.cause}", doubt.options, doubt.kind) from None
        if backwards := [outage.row for outage in outages if outage.end_hours < outage.start_hours]:
            advice = "Leave the end empty if the outage is ongoing, or name the 'start' and the 'end' in `columns`."
            raise ValueError(f"{backwards[0]}: It ends before it starts. {advice}")
        return events, outages

    def _time(self, row: Row, role: str, start: Moment | None = None) -> Moment | float:
        """Return one of a row's times. If it is only a time of day, it has the date and the zone of the `start`."""
        text, headed = _text(row, self.roles[role]), self.zones[role]
        given = [*self.settings.get("zone", []), *(row.cells[column] for column in self.zone_columns)]
        zones = [*given, headed] if headed.upper() in times.AMBIGUOUS_ZONES else [headed, *given]
        zone = str(next(filter(None, [*zones, *self.zones.values()]), ""))
        if start:
            return self.calendar.read(f"{start.day} {text}", zone or start.zone)
        time = self.calendar.read(text, zone)
        if isinstance(time, Moment) and time.has_clock and (time.zone or not zone):
            self.offsets.setdefault(time.zone, row.number)
        return time

    def _span(self, row: Row) -> tuple[float, float]:
        """Return a row's start and end, in hours."""
        roles = self.roles
        first = self._time(row, "start" if "start" in roles else "end")
        hours, second = in_hours(first), _text(row, roles["end"]) if "end" in roles else ""
        if isinstance(first, Moment) and self.first <= hours:
            self.days.setdefault(first.has_clock, row)
        if parts := [part for part in self.duration_parts if not has_no_value(_text(row, part[0]))]:
            length = sum(self._duration_hours(row, *part) for part in parts)
            return (hours, hours + length) if "start" in roles else (hours - length, hours)
        if "start" not in roles:
            raise ValueError("It has an end, but no duration. Fill it in.")
        if has_no_value(second) or (second == "0" and self.has_dates):
            return hours, math.inf
        start = first if isinstance(first, Moment) and times.TIME_OF_DAY.fullmatch(second) else None
        end = self._time(row, "end", start)
        if isinstance(end, Moment) and not end.has_clock:
            if "last_day" not in self.settings:
                cause = f"The end {second!r} has no time of day. The 'last_day' may be 'included' or 'excluded'."
                raise Doubt(cause, [{"last_day": [word]} for word in ("excluded", "included")], "equal")
            if self.settings["last_day"] == ["excluded"] and in_hours(end) == hours:
                raise ValueError("It ends on the day on which it starts, so the 'last_day' can't be 'excluded'.")
            return hours, in_hours(end) + 24 * (self.settings["last_day"] == ["included"])
        passes_midnight = bool(start or roles["end"][0] == roles["start"][0]) and in_hours(end) < hours
        if (
            passes_midnight
            and hours < in_hours(end) + 12
            and _HALF_A_DAY.fullmatch(clock := row.cells[roles["end"][-1]])
        ):
            raise ValueError(f"The end {clock!r} may be in the afternoon, or on the next morning. Add AM or PM.")
        return hours, in_hours(end) + 24 * passes_midnight

    # ---- Doubts that the rows raise ----

    def _require_one_zone(self) -> None:
        if (offsets := [offset for offset in self.offsets if offset]) and "" in self.offsets:
            raise Doubt(
                f"Row {self.offsets['']} has a time without a zone, but row {self.offsets[offsets[0]]} is in "
                f"{offsets[0]}. The 'zone' applies to such times, and can also be a name such as Europe/Berlin.",
                [{"zone": [zone]} for zone in ("UTC", *offsets[:3])],
                "guess",
            )

    def _require_end_of_period(self, outages: list[Outage]) -> None:
        """Raise a doubt if the period ends with a bare date, which the user may have meant to include."""
        first, last = self.settings["period"]
        if not self.has_dates or getattr(self.calendar.read(str(last).strip()), "has_clock", True):
            return
        day = _EPOCH + timedelta(hours=self.last)
        for row, _, start, end in outages:
            runs_into_day = start < self.last < end < math.inf and day.day > 1  # A period of months ends on a 1st.
            if runs_into_day or self.last <= start < self.last + 24:
                raise Doubt(
                    f"Row {row.number} has an outage on {last}, but the period ends as that day begins. "
                    "To include the day, end the period at the following midnight.",
                    [{"period": [first, f"{each:%Y-%m-%d} 00:00"]} for each in (day, day + timedelta(days=1))],
                )

    def _require_known_times(self) -> None:
        """Raise a doubt if an unused column has times, and a heading that doesn't say what they are."""
        table, free = self.table, ["time"] if self.is_log else _SIDES
        free = [role for role in free if not self.settings.keys() & {role, "duration"}]
        for column in self.unused if free and self.has_dates else ():
            heading, cells = table.header[column], [row.cells[column] for row in table.sample if row.cells[column]]
            is_note = headings.fits(f"{headings.REASON}|.*\\b(id|number)$", heading)
            if cells and all(map(is_date, cells)) and headings.zone_and_rest(heading)[1] and not is_note:
                options = [self._ignoring(column), *(naming(table, **{role: (column,)}) for role in free)]
                raise Doubt(f"The column {heading!r} has times, which could be the {' or the '.join(free)}.", options)

    def _ignoring(self, column: int) -> Settings:
        return naming(self.table, ignore=(*self.roles.get("ignore", ()), column))

    def _require_only_outages(self, outages: list[Outage]) -> None:
        """Raise a doubt if an unused column of states shows that some rows may be no outages."""
        table = self.table
        columns = [column for column in self.unused if not headings.fits(headings.REASON, table.header[column])]
        ordered = sorted(outages, key=lambda outage: outage[1:]) if columns else []
        pairs = [(first, second) for first, second in pairwise(ordered) if first.server == second.server]
        has_ends = "end" in self.roles
        # If rows follow on from each other, as a monitor's states do, any column may say in which ones a server is up.
        links = sum(_follows_on(*pair) or (not has_ends and _has_no_length(pair[0])) for pair in pairs)
        is_chain = "state" not in self.roles and links > max(1, len(pairs) * (0.9 if has_ends else 0.4))
        found = [column for column in columns if states.holds_states(table, column)]
        for column in found or [c for c in states.few_words(table, columns * is_chain) if 1 < len(table.counts(c)) < 4]:
            self._require_states_of_outages(column, ordered, pairs)

    def _require_states_of_outages(
        self, column: int, outages: list[Outage], pairs: list[tuple[Outage, Outage]]
    ) -> None:
        """Raise a doubt with the plausible readings of one column, given each two successive rows of one server."""
        table, heading, is_free = self.table, self.table.header[column], "state" not in self.roles
        said = {state: states.says_down(state, heading) for state in {outage.row.cells[column] for outage in outages}}
        unknown = {state for state in said if not states.is_understood(state, heading)}
        up = {state for state in said if said[state] is False and is_free}
        changes = [pair for pair in pairs if {said[each.row.cells[column]] for each in pair} == {True, False}]
        ends = [pair for pair in changes if pair[1].row.cells[column] in up]
        is_paired = "end" not in self.roles and 2 * len(ends) > sum(each.row.cells[column] in up for each in outages)
        if len(said) == len(up) == 1 and headings.fits("event|state", heading) and self._can_be_log():
            options = [naming(table, **{side: self.roles["start"]}) for side in _SIDES]
            raise Doubt("Every row says that its server is up, so its time could be its start or its end.", options)
        is_state = any(headings.words(state) in {*states.UP, *states.FLAGS} for state in up)  # and no closed ticket's
        are_intervals = changes and sum(_follows_on(*pair) for pair in ends or changes) >= 0.9 * len(ends or changes)
        if not (unclear := unknown | (up if len(said) > 1 and (is_state or is_paired or are_intervals) else set())):
            return
        cause = f"Row {table.first_row(column, unclear)}: the column {table.name(column)!r} says "
        cause += f"{states.listed(unclear)}, so some rows may be no outages. Every row counts if you 'ignore' it."
        down, state = said.keys() - unclear, naming(table, state=(column,))
        if not is_free or len(said) == 1 or len(unknown) > 10:
            raise Doubt(f"{cause} Delete any that shouldn't.", [self._ignoring(column)], "guess")
        others = [set(), *({each} for each in sorted(unknown) if len(unknown) < 4 and len(unclear) > 1)]
        as_list = [state | {"down": sorted(down | more)} for more in others if down | more]
        as_log = [state | naming(table, time=self.time_columns[0])] * self._can_be_log()
        are_instants = all(_has_no_length(outage) for outage in outages if said[outage.row.cells[column]])
        is_known = all(states.NOT_MONITORED.fullmatch(headings.words(each)) for each in unknown)
        has_recoveries = as_log and not unknown and len(ends) == sum(each.row.cells[column] in down for each in outages)
        if is_known and are_intervals:  # A recovery's time is more exact than a duration.
            raise Doubt(cause, [as_log[0] | {"first_recovery": ["skipped"]}] if has_recoveries else as_list[:1])
        if is_known and as_log and is_paired and are_instants:
            raise Doubt(cause, as_log)
        cause += " Otherwise only the states in 'down' count." + " With a 'time', the rows are a log." * bool(as_log)
        raise Doubt(cause, [self._ignoring(column), *as_list, *as_log * bool(up or not down)])

    def _can_be_log(self) -> bool:
        return "start" not in self.settings and self.roles.keys() >= {"start", "duration"}

    def _require_matching_durations(self, outages: list[Outage]) -> None:
        """Raise a doubt if an unused column of durations contradicts an end. Refuse points that may group digits."""
        for cells in map(self.table.counts, self.roles.get("duration", ())):
            dotted = [cell for cell in cells if "." in cell]
            if dotted and all(map(AMBIGUOUS.fullmatch, dotted)) and len({*cells} - {""}) > len(dotted):
                raise ValueError(
                    f"The point in {dotted[0]} could mark decimals or thousands. Write it like 1500 or 1.5."
                )
        if self.settings.keys() & {"end", "duration"} or "duration" in self.roles:
            return
        for columns in durations(self.table, self.unused):
            unit_hours = self._unit_hours(None, columns)
            for row, _, start, end in outages:
                try:
                    length = self._duration_hours(row, columns, unit_hours)
                except (ValueError, Doubt):
                    continue
                if max(_ROUNDING_HOURS, unit_hours or 0) + length / 10 < abs(end - start - length) < math.inf:
                    options = [naming(self.table, end=self.roles["end"]), naming(self.table, duration=columns)]
                    raise Doubt(f"Row {row.number}: the duration contradicts the end.", options)

    def _require_times_of_day(self, outages: list[Outage]) -> None:
        """Raise a ValueError if an outage would begin at midnight only because its time of day is missing."""
        if "start" in self.settings or not (row := self.days.get(False)):
            return
        table, problem = self.table, "has a date without a time of day, although other rows have one"
        clocks = [
            c for c in self.unused if re.search("(?i)time|zeit|heure|hora|时间", table.header[c]) and row.cells[c]
        ]
        if clocks := [c for c in clocks if (c,) not in durations(table, [c]) and c not in self.zone_columns]:
            problem = f"has no time of day, unless it is {row.cells[clocks[0]]!r}"
        elif True not in self.days:
            short = {(start, each.number): each for each, _, start, end in outages if end - start < 24}
            pairs = ((short[one], short[other]) for one, other in pairwise(sorted(short)) if one[0] == other[0])
            if not (pair := next((pair for pair in pairs if pair[0].cells != pair[1].cells), None)):
                return
            row, problem = pair[0], f"has the date of row {pair[1].number} and no time of day, so they may not overlap"
        raise ValueError(f"Row {row.number} {problem}. Write each start like 2025-03-01 14:30.")

    def _forgotten_ends(self, outages: list[Outage]) -> list[Outage]:
        """Return the outages to skip: those without an end that may be over, if the user says that they are."""
        if not (endless := [outage for outage in outages if outage.end_hours == math.inf]):
            return []
        latest = {outage.server: outage for outage in sorted(outages, key=_last_time)}
        longest_hours = max(_WEEK_HOURS, *(_last_time(outage) - outage.start_hours for outage in outages))
        lengths = durations(self.table, self.unused)
        other_ends = headings.best(headings.END, {c: headings.core(self.table.header[c]) for c in self.unused})
        evidence = []
        for outage in endless:
            said = {cell.lower() for cell in outage.row.cells}
            has_length = any(re.search("[1-9]", _text(outage.row, each)) for each in lengths) and not said & _OPEN
            is_over = any(states.says_down(cell) is False for cell in outage.row.cells)
            if has_length or is_over or any(is_date(outage.row.cells[column]) for column in other_ends):
                evidence.append((outage, "the rest of the row"))
            elif _last_time(latest[outage.server]) > outage.start_hours:
                evidence.append((outage, f"row {latest[outage.server].row.number}"))
            elif (age_hours := self.last - outage.start_hours) > longest_hours and not said & _STILL_DOWN:
                evidence.append((outage, f"its age of {age_hours / 24:,.0f} days"))
        if evidence and "empty_end" not in self.settings:
            options = [{"empty_end": [word]} for word in ("ongoing", "forgotten")]
            if not self.settings.keys() & {"end", "duration"}:
                options += [naming(self.table, duration=each) | options[0] for each in lengths]
            raise Doubt(
                f"Row {evidence[0][0].row.number} has no end, but {evidence[0][1]} suggests that "
                f"{evidence[0][0].server!r} recovered. Fill it in, or call it 'ongoing', or skip it as 'forgotten'.",
                options,
            )
        return [outage for outage, _ in evidence] if self.settings.get("empty_end") == ["forgotten"] else []

    def _require_unit(self, outages: list[Outage]) -> None:
        """Raise a doubt if plain numbers, or the period that goes with them, may be days and not hours."""
        if self.has_dates or self.is_unit_given or not outages:
            return
        hours: Settings = {"time_unit": ["h"]}
        days: Settings = {"time_unit": ["days"]}
        row = outages[0].row.number
        if (
            times.SPREADSHEET_DAYS[0] <= self.first < self.last < times.SPREADSHEET_DAYS[1]
            and not self.heading_unit_hours
        ):
            raise Doubt(f"Row {row}: the times could be hours, or a spreadsheet's day numbers.", [hours, days])
        if not self.last / 1000 < max(map(_last_time, outages)) <= self.last / 20:
            return
        if self.heading_unit_hours == 24:
            options = [days, days | {"period": [self.first / 24**2, self.last / 24**2]}]
            raise Doubt(f"Row {row}: the times are days, but the period may be in hours.", options)
        incidents = _merged(outage._replace(server="") for outage in outages)
        if not self.heading_unit_hours and (len(incidents) >= 3 or len(outages) >= 10):  # A few can be early by chance.
            options = [hours, days | {"period": [self.first / 24, self.last / 24]}]
            raise Doubt(
                f"Row {row}: as hours, the times are all early in the period. They may be days.", options, "guess"
            )

    # ---- Saying what was read ----

    def _columns_used(self) -> str:
        parts = []
        for role, columns in (each for each in self.roles.items() if each[0] != "ignore"):
            separator = " and " if role == "server" and not self.servers.are_joined else " + "
            parts.append(separator.join(self.table.header[column] or str(column + 1) for column in columns))
        return ", ".join(parts)

    def _describe(self, outages: list[Outage]) -> Iterator[tuple[str, str]]:
        ongoing = sum(outage.end_hours == math.inf for outage in outages)
        yield "outages", f"{len(outages):,} in {(self.last - self.first) / 24:,.1f} days ({ongoing:,} ongoing)"
        if outages:
            longest = max(outages, key=lambda outage: min(outage.end_hours, self.last) - outage.start_hours)
            yield "first", self._describe_outage(min(outages, key=lambda outage: outage.start_hours))
            yield "longest", self._describe_outage(longest)

    def _describe_outage(self, outage: Outage) -> str:
        when = f"hour {outage.start_hours:,g}"
        if self.has_dates:
            date = _EPOCH + timedelta(seconds=round(3600 * outage.start_hours))
            when = f"{date.day} {date:%B %Y, %H:%M} UTC"
        length = "ongoing" if outage.end_hours == math.inf else f"for {outage.end_hours - outage.start_hours:,.5g} h"
        return f"{outage.server}, from {when}, {length}"


def _follows_on(first: Outage, second: Outage) -> bool:
    return abs(first.end_hours - second.start_hours) < _ROUNDING_HOURS


def _has_no_length(outage: Outage) -> bool:
    return outage.end_hours in (outage.start_hours, math.inf)


def _last_time(outage: Outage) -> float:
    return outage.end_hours if outage.end_hours < math.inf else outage.start_hours


def _first_names(servers: list[str]) -> str:
    """Return as many names as fit on a line, and count the others."""
    lengths = accumulate(len(name) + len(", ") for name in servers)
    shown = max(1, sum(length <= _LETTERS_OF_NAMES for length in lengths))
    others = f" and {len(servers) - shown:,} more" if len(servers) > shown else ""
    return (", ".join(servers[:shown]) or "none") + others


def _merged(outages: Iterable[Outage]) -> list[tuple[str, float, float]]:
    """Join the outages of one server that overlap or touch."""
    merged: list[tuple[str, float, float]] = []
    for server, start, end in sorted(outage[1:] for outage in outages):
        if merged and merged[-1][0] == server and start <= merged[-1][2]:
            _, start, earlier_end = merged.pop()
            end = max(end, earlier_end)
        merged.append((server, start, end))
    return merged
