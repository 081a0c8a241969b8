"""Turn the ``[round_trips]`` table of a deployment file into one-way delays, and check that none is missing."""

from __future__ import annotations

import unicodedata
from itertools import combinations, product
from typing import NamedTuple, NoReturn

from distlib._reading import quantities
from distlib.planning import _places, _units
from distlib.planning._command.files import InputError
from distlib.planning._command.matrix import MAX_ROUND_TRIP_SECONDS, Matrix, read_matrix
from distlib.planning._command.toml import Entry, as_toml
from distlib.planning._network import Duration, Pair, most_specific_pair
from distlib.planning._wording import closest, suggestion
from distlib.planning.latency import _fitted_gamma

SETTINGS = ("local", "file", "unit")
"""The keys of the table that aren't places."""


class RoundTrip(NamedTuple):
    """A round trip as it was understood: its fixed time, or its minimum, median and p99, and where that came from."""

    seconds: tuple[float, ...]
    source: str


class RoundTrips(NamedTuple):
    """The one-way delays for the models, the round trips that they stand for, the unused input, and any doubts."""

    delays: dict[Pair, Duration]
    used: dict[Pair, RoundTrip]
    unused: list[str]
    doubts: list[InputError]


def read_round_trips(table: Entry, replicas: dict[str, Entry], clients: dict[str, Entry]) -> RoundTrips:
    """Read the round trips. An entry in the table overrides the CSV file, and both override ``local``."""
    entries = table.table()
    places = [place for place in _places.all_domains([*replicas, *clients]) if place]
    given: dict[Pair, Entry | float] = {}
    if "local" in entries:
        _one_way(entries["local"])  # A mistake is refused even if the matrix overrides it.
        given = {(place, place): entries["local"] for place in places if "/" not in place}

    matrix = _matrix(table, places)
    for (source, target), seconds in matrix.seconds.items() if matrix else ():
        # A zero within a region is usually a mere placeholder, so `local` takes precedence over it.
        if source in places and target in places and (seconds or "local" not in entries):
            given[source, target] = seconds

    inline = _inline(entries, places)
    given = {pair: time for pair, time in given.items() if pair[::-1] not in inline}
    given |= inline
    delays = {pair: _one_way(time) if isinstance(time, Entry) else time / 2 for pair, time in given.items()}

    named = [*(place for pair in inline for place in pair), *([*matrix.rows, *matrix.columns] if matrix else ())]
    _check_places(replicas, clients, named)
    used: dict[Pair, RoundTrip] = {}
    needed: set[Pair] = set()
    depth = max((place.count("/") + 1 for pair in given for place in pair), default=1)
    # Any replica can become the leader, so every pair matters.
    for source, target in (*combinations(replicas, 2), *product(clients, replicas)):
        there, back = most_specific_pair(given, source, target), most_specific_pair(given, target, source)
        if there is None or back is None:
            _refuse_missing(table, matrix, _region(source), _region(target), may_be_zones=target.count("/") == 1)
        needed |= {there, back}
        # Among times for single zones, a link that falls back on its region's time gets a row of its own.
        first, second = ("/".join(place.split("/")[:depth]) for place in (source, target))
        pair = (first, second) if there[0] == there[1] else there
        if pair[::-1] not in used:
            used[pair] = _round_trip(given[there], given[back], matrix)
    unused = _unused(table, matrix, places, {pair: given[pair] for pair in needed})
    return RoundTrips(delays, used, unused, _unmatched_headings(table, matrix, places, used) if matrix else [])


def _unmatched_headings(
    table: Entry, matrix: Matrix, places: list[str], used: dict[Pair, RoundTrip]
) -> list[InputError]:
    """Return an error if a link falls back on ``local`` although the matrix may hold its time under another name."""
    headings = matrix.columns | matrix.rows
    unknown = [name for name in headings if name not in places and any(name in pair for pair in matrix.seconds)]
    local = [pair for pair, trip in used.items() if trip.source == "local"]
    if local and headings.keys().isdisjoint(places):
        advice = "Head its rows and columns with whole paths, or remove the settings `file` and `unit`."
        return [matrix.error(f"No heading is a place in this deployment, such as {local[0][0]!r}. {advice}", 1)]
    missing = [pair for pair in local if pair[0] != pair[1] and not {*pair} <= headings.keys()]
    if not (unknown and missing):
        return []
    place = next(name for name in missing[0] if name not in headings)
    time = as_toml(table.value["local"])
    lines = [f"{as_toml(source)}.{as_toml(target)} = {time}" for source, target in missing]
    problem = f"The matrix lacks {place!r}, but has the heading {unknown[0]!r}, which is no place in this deployment."
    advice = "Correct the heading or, if `local` applies, put these lines under [round_trips]:"
    return [matrix.error("\n".join([f"{problem} {advice}", *lines]), headings[unknown[0]])]


def _round_trip(there: Entry | float, back: Entry | float, matrix: Matrix | None) -> RoundTrip:
    if isinstance(there, Entry):
        return RoundTrip(_times(there), "local" if there.keys[-1] == "local" else "[round_trips]")
    assert matrix is not None
    return RoundTrip(((there + (_times(back)[0] if isinstance(back, Entry) else back)) / 2,), matrix.path.name)


def _unused(table: Entry, matrix: Matrix | None, places: list[str], needed: dict[Pair, Entry | float]) -> list[str]:
    """Name the settings, and the headings and cells of the matrix, that no link takes its time from."""
    entries = table.table()
    settings = [*_inline(entries, places).values(), *([entries["local"]] if "local" in entries else [])]
    keys = {time.keys for time in needed.values() if isinstance(time, Entry)}
    unused = [entry.name for entry in settings if entry.keys not in keys]
    if matrix is None:
        return unused
    unused += [f"the heading {name!r}" for name in matrix.columns | matrix.rows if name not in places]
    cells = [pair for pair, seconds in matrix.seconds.items() if seconds and {*pair} <= {*places}]
    return unused + [f"the cell {' to '.join(pair)}" for pair in cells if not isinstance(needed.get(pair), float)]


def _matrix(table: Entry, places: list[str]) -> Matrix | None:
    entries = table.table()
    path = entries["file"].file() if "file" in entries else None
    unit = entries["unit"].string() if "unit" in entries else ""
    if unit:
        entries["unit"].parsed(quantities.unit_seconds)
    if path is None:
        if unit:
            raise entries["unit"].error("`unit` applies only to a CSV file. Add `file`, or remove this line.")
        return None
    if not path.is_file():
        similar = closest(path.name, (other.name for other in path.parent.glob("*.[ct]sv")))
        advice = f"Did you mean {similar!r}?" if similar else "The path is relative to the folder of the TOML file."
        raise entries["file"].error(f"There is no file {str(path)!r}. {advice}")
    return read_matrix(path, unit, places)


def _inline(entries: dict[str, Entry], places: list[str]) -> dict[Pair, Entry]:
    """Return the entries of the form ``east.west = "60 ms"``."""

    def place(key: str, entry: Entry, others: tuple[str, ...] = ()) -> str:
        name = unicodedata.normalize("NFC", key.strip())
        if name not in places:
            raise entry.error(
                f"{name!r} isn't the place of any replica or client. {suggestion(name, [*places, *others])} "
                "A place that has only clients must be listed in `clients`."
            )
        return name

    pairs: dict[Pair, Entry] = {}
    for key, row in entries.items():
        if key in SETTINGS:
            continue
        if not isinstance(row.value, dict):
            similar = closest(key, SETTINGS)
            advice = f"Did you mean {similar!r}?" if similar else 'Join two places with a dot: east.west = "60 ms".'
            raise row.error(f"{key!r} is neither a setting of [round_trips] nor a pair of places. {advice}")
        source = place(key, row, SETTINGS)
        for other, entry in row.table().items():
            target = place(other, entry)
            if (target, source) in pairs and pairs[target, source].value != entry.value:
                raise entry.error(
                    f"The round trip between {source!r} and {target!r} already has a different value. "
                    "A round trip covers both directions, so give it only once."
                )
            pairs[source, target] = entry
    return pairs


def _one_way(entry: Entry) -> Duration:
    """Return the one-way delay for a round trip that is either fixed or given by its minimum, median and p99."""
    return varying_duration(entry, "A round trip", parts=2)


def varying_duration(entry: Entry, subject: str, parts: int = 1) -> Duration:
    """Return one of `parts` equal steps of a time that is either fixed or given by its minimum, median and p99."""
    if not isinstance(entry.value, dict):
        return short_duration(entry) / parts
    minimum, median, p99 = _times(entry)
    try:
        delay: Duration = _fitted_gamma(minimum, median, p99, parts)
    except ValueError:
        raise entry.error(
            f"{subject} needs min < median < p99, with the p99 clearly above the median. "
            'If it never varies, give a single value such as "30 ms".'
        ) from None
    return delay


def _times(entry: Entry) -> tuple[float, ...]:
    """Return a fixed time, or a minimum, a median and a p99, in seconds."""
    if not isinstance(entry.value, dict):
        return (short_duration(entry),)
    entry.table(("min", "median", "p99"))
    return tuple(short_duration(entry.require(key, '"30 ms"')) for key in ("min", "median", "p99"))


def short_duration(entry: Entry) -> float:
    """Return the seconds that a message, a disk write or a request takes."""
    seconds = entry.parsed(_units.seconds, "ms")
    if seconds > MAX_ROUND_TRIP_SECONDS:
        raise entry.error(f"`{entry.name}` must be at most {MAX_ROUND_TRIP_SECONDS} s. Check its unit.")
    return seconds


def _check_places(replicas: dict[str, Entry], clients: dict[str, Entry], named: list[str]) -> None:
    """Refuse a replica or client whose place appears nowhere else, which usually means that it is misspelt."""
    measured, occupied = _places.all_domains(named), _places.all_domains(replicas)
    for name, entry in replicas.items():
        region = _region(name)
        similar = None if region in measured else closest(region, map(_region, named))
        if similar and (similar not in occupied or _places.is_typo(region, similar)):
            raise entry.error(f"No round-trip time is given for {region!r}. Did you mean {similar!r}?")
    for name, entry in clients.items():
        if name not in measured and name not in occupied:
            raise entry.error(
                f"The client's place {name!r} has no replica and no round-trip times. "
                f"{suggestion(name, sorted([*occupied, *measured], key=lambda place: place.count('/')))}"
            )


def _refuse_missing(table: Entry, matrix: Matrix | None, source: str, target: str, *, may_be_zones: bool) -> NoReturn:
    if source == target:
        raise table.error(f'The round trip within {source!r} is missing. Add a line such as local = "1 ms".')
    missing = f"The round trip between {source!r} and {target!r} is missing."
    for row, column in product(matrix.rows, matrix.columns) if matrix else ():
        if matrix and {_region(row), _region(column)} == {source, target} and (row, column) not in matrix.seconds:
            raise matrix.error(
                f"{missing} Fill in the column {column!r} of this row. A 0 between regions counts as an empty cell.",
                matrix.rows[row],
            )
    advice = f'Add a line such as {as_toml(source)}.{as_toml(target)} = "30 ms"'
    advice += ", or add it to the CSV file." if matrix else "."
    if may_be_zones and not matrix:
        advice += f' If these are zones of one region, write paths like "east/{target}/1", so that `local` covers them.'
    raise table.error(f"{missing} {advice}")


def _region(place: str) -> str:
    return place.partition("/")[0]
