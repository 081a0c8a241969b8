"""Give the fields of each event their standard names, and ask about any other column that could change the verdict."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from http import HTTPStatus
from itertools import pairwise
from operator import methodcaller
from shlex import quote
from typing import Any, NamedTuple

from distlib._reading.doubts import Choices
from distlib._reading.durations import words_of
from distlib._reading.times import TIME_OF_DAY, is_date, read_times
from distlib.judge._files.reading import Parsed, Rows
from distlib.judge._files.reading.log import AFTER_THE_VALUE
from distlib.judge._files.reading.names import CAS_NAMES, SYNONYMS, fields_named, plain
from distlib.judge._files.reading.values import as_number
from distlib.judge._files.reading.words import (
    ASKED_ONLY,
    FAILURES,
    FAULTS,
    NAMES,
    READS,
    is_transaction,
    meaning_of,
    word,
)
from distlib.judge.objects import exact

FEW_ROWS = 10
UNUSED = " "
"""The prefix of a column that hasn't been taken for a field."""


class Events(NamedTuple):
    """The clients' events, the column that each field came from, the other columns, and the file's format."""

    rows: Rows
    sources: dict[str, str]
    unused: list[str]
    format: str


def read_events(parsed: Parsed, chosen: Mapping[str, str], ignored: Collection[str], choices: Choices) -> Events:
    """Return the clients' events. `chosen` maps fields to columns, and `ignored` names columns to leave out.

    The parsed rows are replaced one by one, so that a long history isn't in memory twice.
    """
    rows = _flattened(parsed.rows, chosen.values())
    shapes = dict.fromkeys(tuple(row) for _, row in rows)
    columns = {name: str(name).removeprefix(":") for shape in (parsed.header, *shapes) for name in shape}

    def find(name: str) -> Any:
        alike = [column for column in columns if plain(columns[column]) == plain(name)]
        if not alike:
            raise ValueError(f"no column is called {name}: the columns are {_listed(columns.values())}")
        return name if name in alike else alike[0]

    parts = {field: [name] if name in columns else name.split("+") for field, name in chosen.items()}
    fields = {find(name): field for field, names in parts.items() for name in names}
    taken = {*fields, *map(find, ignored)}
    free = {name: heading for name, heading in columns.items() if name not in taken}
    fields |= _match_names(free, chosen, rows, shapes, choices)
    if len(rows) > FEW_ROWS:  # A field that is always null or "" was not recorded.
        blank = {name for name in fields if all(row.get(name) in (None, "") for _, row in rows)}
        fields, free = ({name: kept[name] for name in kept if name not in blank} for kept in (fields, free))
    renamed = {name: UNUSED + heading for name, heading in free.items()} | fields
    joined = {field: [*map(find, names)] for field, names in parts.items() if len(names) > 1}
    are_alternatives = all(len([*_filled(map(row.get, joined.get("value", ())))]) < 2 for _, row in rows)
    sources = {field: columns[name] for name, field in reversed(fields.items())}
    sources |= {field: chosen[field] for field in joined}
    # With a duration, a single timestamp is enough. It stands in for the start until the times are read.
    stamp = next((field for field in ("start", "end", "time") if field in sources and "duration" in sources), "start")
    sources |= {"start": sources[stamp]} if stamp in sources else {}
    for place, (line, row) in enumerate(rows):
        event = {renamed[name]: value for name, value in row.items() if name in renamed}
        for field, names in joined.items():
            cells = tuple(map(row.get, names))
            event[field] = next(_filled(cells), None) if field == "value" and are_alternatives else cells
        if stamp in event:
            event["start"] = event[stamp]
        rows[place] = line, event
    filled = {name for shape in shapes for name in shape}
    rows = _clients(rows)
    for _, event in rows:
        if (meaning := choices.given.get(("meaning", word(event.get("f"))))) in (*NAMES, "skip"):
            event["f"] = meaning
    rows = [(line, event) for line, event in rows if event.get("f") != "skip"]
    result = Events(rows, sources, [free[name] for name in free if name in filled - {*fields}], parsed.format)
    if not result.rows:
        raise ValueError("found no operations, such as `0 :invoke :write 3`")
    _require_operations(result, choices)
    _read_booleans(rows, [UNUSED + name for name in result.unused])
    for name in [*result.unused]:
        _ask_about(name, result, choices)
    for _, event in rows if "date" in sources else ():
        for field in ("start", "end", "time"):
            if "date" in event and TIME_OF_DAY.fullmatch(str(event.get(field))):
                event[field] = f"{event['date']} {event[field]}"
    return result


def _filled(cells: Iterable[Any]) -> Iterator[Any]:
    return (cell for cell in cells if cell not in (None, ""))


def _read_booleans(rows: Rows, unused: list[str]) -> None:
    """Convert the t and f that psql prints, in the columns that have nothing else, unless they are values."""
    booleans = {"t": True, "f": False}
    results = [] if any(row.get("value") in booleans for _, row in rows) else ["result"]
    for column in ("success", "error", *results, *unused):
        if all(cell in booleans for cell in _filled(row.get(column) for _, row in rows)):
            for _, row in rows:
                row |= {column: booleans[row[column]]} if row.get(column) else {}


def _listed(names: Collection[str]) -> str:
    return ", ".join(names) + ". If they are misprinted, save the file as UTF-8" * (not "".join(names).isascii())


def _require_operations(events: Events, choices: Choices) -> None:
    """Raise a ValueError that names all the fields that must be there but aren't, and all the unfamiliar operations."""
    rows, sources = events.rows, events.sources
    has_transactions = any(is_transaction(event.get("value")) for _, event in rows)
    missing = {"end": rows[0][0]} if "start" in sources and not sources.keys() & {"end", "duration"} else {}
    if "start" not in sources and not has_transactions and not any(is_call(event, choices) for _, event in rows):
        missing["start"] = rows[0][0]
    unfamiliar = {}
    for line, event in () if has_transactions else reversed(rows):
        if event.get("process") is None:
            missing["process"] = line
        if event.get("f") not in (None, "") and word(event["f"]) not in NAMES:
            unfamiliar[word(event["f"])] = line
        elif event.get("f") in (None, "") and ("start" in event or "f" not in sources):
            missing["f"] = line
    hints = {
        "start": " --column end=NAME or, for separate events, --column type=NAME and --meaning WORD=invoke",
        "f": '. A transaction needs none if its value is like [["r", "x", 1], ["w", "x", 2]]',
    }
    problems = [
        f"line {line}: the field {field} is missing. If it has another name, pass --column {field}=NAME"
        + hints.get(field, "")
        for field, line in missing.items()
    ]
    problems += [
        f"line {line}: the operation {name} is unfamiliar. Pass --meaning {quote(name + '=NAME')} with a name such as "
        f"read, write, cas or append, or leave it out with --meaning {quote(name + '=skip')}"
        for name, line in [*unfamiliar.items()][:FEW_ROWS]
    ]
    if problems:
        raise ValueError("\n".join(problems) + f"\nunused columns: {_listed(events.unused)}" * bool(events.unused))


def _flattened(rows: Rows, paths: Collection[str]) -> Rows:
    """Replace maps such as Porcupine's Input and Output with their fields, unless they are an object's values."""
    kinds = {cell for _, row in rows for cell in zip(row, map(type, row.values()), strict=True)}
    nested = {(name, kind) for name, kind in kinds if issubclass(kind, dict | tuple)}
    maps = {name for name, kind in nested if kind is not tuple}
    requests = {name for _, row in (rows if maps else ()) for name in maps & row.keys() if _is_request(row[name], row)}
    holds_maps = any("value" in fields_named(str(name)) for name in maps - requests)
    opened = requests | {
        name
        for name in maps
        if fields_named(str(name)) in ((), ("result",)) and not (holds_maps and fields_named(name))
    }
    opened |= {name for name, _ in nested if any(plain(path).startswith(f"{plain(str(name))}.") for path in paths)}

    def flat(name: Any, value: Any) -> Iterator[tuple[Any, Any]]:
        if name in opened and isinstance(value, dict | tuple) and (isinstance(value, dict) or name not in maps):
            for inner, part in value.items() if isinstance(value, dict) else enumerate(value):
                yield f"{name}.{str(inner).removeprefix(':')}", part
        else:
            yield name, value

    if not opened:
        return rows
    return _flattened([(line, dict(cell for item in row.items() for cell in flat(*item))) for line, row in rows], paths)


def _is_request(value: Any, row: dict[Any, Any]) -> bool:
    """Return whether a value is a map that names the operation, which its row doesn't."""
    is_named = any("f" in fields_named(str(name).rpartition(".")[2]) for name in row)
    return not is_named and isinstance(value, dict) and any(word(part) in NAMES for part in value.values())


def _match_names(
    free: Mapping[Any, str],
    chosen: Mapping[str, str],
    rows: Rows,
    shapes: Collection[tuple[Any, ...]],
    choices: Choices,
) -> dict[Any, str]:
    """Map columns to fields by their names. Several columns may share a field if no row fills more than one."""
    operations = [name for name in free if "f" in fields_named(free[name].rpartition(".")[2])]
    if "f" not in chosen and not operations:
        operations = [name for name in free if all(word(row.get(name)) in NAMES for _, row in rows)]
    request = (chosen.get("f") or min(map(free.__getitem__, operations), key=len, default="")).rpartition(".")[0]
    named = {name: _fields_at(heading, request) for name, heading in free.items()}
    named |= {name: ("f",) for name in operations if free[name].rpartition(".")[0] == request}
    for name in (name for name in free if plain(free[name]) in CAS_NAMES):
        users = (row for _, row in rows if name in row)
        if all("compare_and_set" in (NAMES.get(word(cell)) for cell in row.values()) for row in users):
            named[name] = (CAS_NAMES[plain(free[name])],)
    if not any({"end", "duration"} & {*fields} for fields in named.values()):  # If it's a duration, it ends too early.
        named |= {name: ("end",) for name in free if plain(free[name]) == "responsetime"}
    has_calls = any(meaning_of(cell) == "invoke" for _, row in rows[:10] for cell in row.values())
    has_durations = not has_calls and ("duration" in chosen or ("duration",) in named.values())
    found: dict[Any, str] = {}
    for field in (field for field in SYNONYMS if field not in chosen):
        filled = {*chosen, *found.values()}
        if field in ("end", "duration") and ({"start", "end"} <= filled or not ("start" in filled or has_durations)):
            continue
        alike = [name for name in free if name not in found and field in named[name]]
        if field == "end" and has_durations:
            alike = [name for name in alike if "start" in filled or "result" not in named[name]]
        ranks = {usual: rank for rank, usual in enumerate([field, *SYNONYMS[field].split()])}
        alike.sort(key=lambda name: ranks.get(plain(free[name]), len(ranks)))
        rivals = [name for name in alike[1:] if any(name in shape and alike[0] in shape for shape in shapes)]
        is_exact = alike and [plain(free[name]) for name in alike].count(field) == 1
        if rivals and not is_exact:
            options = " or ".join(f"--column {quote(f'{field}={free[name]}')}" for name in (alike[0], *rivals))
            question = f"line {rows[0][0]}: several columns could hold the {field}. Pass {options}"
            alike = [choices.pick(("field", field), [alike[0], *rivals], question)]
        else:
            alike = [name for name in alike if name not in rivals]
        found |= dict.fromkeys(alike, field)
    return found


def _fields_at(path: str, request: str) -> tuple[str, ...]:
    """Return the fields that a column may hold. A nested one must be in the response, or next to the operation."""
    outer, _, inner = path.rpartition(".")
    fields = fields_named(inner)
    if plain(inner) == "id" and "process" in fields_named(outer.rpartition(".")[2]):
        return ("process",)
    if "result" in fields_named(outer):
        return ("result",) if "value" in fields else tuple({*fields} & {"result", "status", "success", "error"})
    return fields if plain(outer) in ("", plain(request)) else ()


def _clients(events: Rows) -> Rows:
    """Leave out other messages, the nemesis, and any process without a number that only injects faults or informs."""
    events = [(line, event) for line, event in events if "f" in event or not _is_message(event)] or events
    named: defaultdict[Any, list[dict[str, Any]]] = defaultdict(list)
    for _, event in events:
        if not isinstance(process := event.get("process"), int):
            named[process].append(event)

    def is_remark(event: dict[str, Any]) -> bool:
        f = word(event.get("f"))
        informs = word(event.get("type")) == "info" and "start" not in event and event.get("process", 0) != 0
        is_update = NAMES.get(f, "read") not in READS or is_transaction(event.get("value"))
        return bool(FAULTS.fullmatch(f)) or (informs and not is_update)

    others = {process for process, own in named.items() if word(process) == "nemesis" or all(map(is_remark, own))}
    return [
        (line, event)
        for line, event in events
        if event.get("process") not in others and not (event.get("process", 0) is None and is_remark(event))
    ]


def _is_message(event: dict[str, Any]) -> bool:
    """Return whether a record of a log has no part of an operation, like {"time": 0, "msg": "connected"}."""
    fields = {name for name in event if not name.startswith(UNUSED)} - {"process"}
    return fields in (set(), {"time"}, {"time", "start"}) and not any(word(cell) in NAMES for cell in event.values())


def _ask_about(name: str, events: Events, choices: Choices) -> None:
    """Try the history without an unused column, and with that column as each field that it could hold.

    Whether it could hold the key depends on the results, so `distlib.judge._files.replay` decides that later.
    """
    column = UNUSED + name
    cells = [(line, event[column]) for line, event in events.rows if event.get(column) not in (None, "")]
    if not cells:
        return
    _refuse_other_layouts(name, cells, events, choices)
    roles: list[tuple[str, dict[Any, Any]]] = [
        (field, {}) for field in _possible_fields(column, cells, events, choices)
    ]
    roles += _possible_outcomes(column, events, choices)
    if not roles:
        return
    options = {field: name for field, _ in roles}
    if "value" in options and "value" in events.sources:
        options["value"] += f"+{events.sources['value']}"
    readings = [("date", {})] if "date" in options and plain(name) == "date" else [("", {}), *roles]
    field, as_read = choices.pick(("column", name), readings, column_question(name, cells[0], options))
    if field:
        events.sources[field] = options[field]
        events.unused.remove(name)
    for _, event in events.rows if field else ():
        if as_read and event.get(column) in as_read:
            event[field] = as_read[event.get(column)]
        elif column in event and not as_read and event.get(field) is None:
            event[field] = event[column]


def column_question(name: str, cell: tuple[int, Any], options: Mapping[str, str]) -> str:
    """Ask about a column, given a cell after its line, and the fields that it could hold, each with its columns."""
    passes = " or ".join(f"--column {quote(f'{field}={source}')}" for field, source in options.items())
    fields = " or ".join(options).replace("expected", "expected value")
    return (
        f"line {cell[0]}: the column {name}, which has {cell[1]!r} here, could hold the {fields}. "
        f"Pass {passes}, or else --ignore {quote(name)}"
    )


def _refuse_other_layouts(name: str, cells: list[tuple[int, Any]], events: Events, choices: Choices) -> None:
    """Raise a ValueError if a column groups operations into transactions, or if a log's lines have two values."""
    rows_per_operation = 1 if "start" in events.sources else 2
    names_transactions = {*words_of(name)} & {"txn", "txid", "tx", "transaction"}
    if names_transactions and len({cell for _, cell in cells}) * rows_per_operation < len(cells):
        raise ValueError(
            f"line {cells[0][0]}: the column {name} groups operations into transactions. Write each as one operation, "
            f'with a value such as [["r", "x", 1], ["w", "x", 2]], or pass --ignore {quote(name)}'
        )
    for line, row in events.rows if name == AFTER_THE_VALUE else ():
        if (cell := row.get(UNUSED + name)) is not None and is_call(row, choices) and "=" not in str(cell):
            raise ValueError(
                f"line {line}: {cell!r} follows the value. If these are a key and a value, pass "
                f"--column key=value --column value={name}, and otherwise --ignore {name}"
            )


def is_call(event: dict[str, Any], choices: Choices) -> bool:
    """Return whether an event is an invocation."""
    kind = event.get("type", event.get("status"))
    return bool(choices.given.get(("meaning", word(kind)), meaning_of(kind)) == "invoke")


def _possible_fields(column: str, cells: list[tuple[int, Any]], events: Events, choices: Choices) -> Iterator[str]:
    """Yield the fields, other than the key and the outcome, that the file lacks and that a column's cells suit."""
    rows, sources, distinct = [row for _, row in events.rows], events.sources, {cell for _, cell in cells}
    calls = [row for row in rows if "start" in row or is_call(row, choices)]
    if not sources.keys() & {"start", "time"} and len(cells) == len(rows):
        is_id = len({(row.get("process"), row[column]) for row in rows}) == len(calls)  # which a completion repeats
        with suppress(ValueError):
            times = read_times(cells, Choices({}))
            if not is_id and any(later < time for time, later in pairwise(times)) and len({*times}) > len(cells) / 2:
                yield "time"
    is_undated = "date" not in sources and TIME_OF_DAY.fullmatch(str(rows[0].get("start", rows[0].get("time"))))
    if (
        is_undated
        and len(distinct) > 1
        and all(is_date(day) or re.fullmatch(r"\d{8}", day) for day in map(str, distinct))
    ):
        yield "date"
    if any(is_transaction(row.get("value")) for row in rows[:10]):
        return
    reads = [row for row in rows if NAMES.get(word(row.get("f"))) in READS and row.get(column) is not None]
    updates = [row for row in calls if NAMES.get(word(row.get("f"))) not in ASKED_ONLY and column in row]
    is_missing = all(row.get("value") is None for row in updates if row[column] is not None)
    is_needed = any(NAMES.get(word(row.get("f"))) != "remove" and row[column] is not None for row in updates)
    if is_missing and is_needed and not any(row[column] and _returned(row) not in (None, row[column]) for row in reads):
        yield "value"
    values = {row.get("value") for row in rows}
    users = {NAMES.get(word(row.get("f"))) for row in rows if row.get(column)}
    if "expected" not in sources and users <= {"write", "compare_and_set", "remove"}:
        tags = {cell for row in rows for cell in row.values() if type(cell) is str and cell != row.get(column)}
        if distinct & (values | tags):
            yield "expected"
    are_returned = len(distinct) > 1 and (distinct & values or any(as_number(cell) is not None for cell in distinct))
    if (
        "result" not in sources
        and (reads or are_returned)
        and all(exact(row.get("value")) in (None, exact(row[column])) for row in reads)
    ):
        yield "result"


def _returned(answer: dict[str, Any]) -> Any:
    return answer.get("value") if answer.get("result") is None else answer["result"]


def _possible_outcomes(column: str, events: Events, choices: Choices) -> list[tuple[str, dict[Any, Any]]]:
    """Return each field for an outcome that a column could fill, with what its cells may then mean."""
    sources, answers = events.sources, [row for _, row in events.rows if not is_call(row, choices)]
    if not answers or events.format in ("EDN", "Jepsen"):
        return []
    counts = Counter(row.get(column) for row in answers)
    all_reads = [row for row in answers if NAMES.get(word(row.get("f"))) in READS]
    reads = [*filter(_returned, all_reads)]
    of_reads = Counter(row.get(column) for row in reads)  # A read that returned something didn't fail.
    has_outcomes = sources.keys() & {"status", "success", "error"} or meaning_of(answers[0].get("type")) in (
        "ok",
        *FAILURES,
    )
    usual, most = max(counts.items(), key=lambda item: (item[0] is None or meaning_of(item[0]) == "ok", item[1]))
    are_codes = all(cell is None or cell in [*HTTPStatus] for cell in counts)
    failures = {
        cell: cell
        for cell in counts
        if (type(cell) is str or are_codes)
        and meaning_of(cell) in FAILURES
        and 2 * of_reads[cell] <= max(2, len(reads))
    }
    field = "error" if None in counts and "error" not in sources else "success" if "status" in sources else "status"
    known = [(field, failures)] if failures else []
    if len(counts) < 2 or _is_implied(column, answers):
        return [] if has_outcomes else known
    if all_reads and not sources.keys() & {"value", "result"}:  # Signs of success must wait for the values.
        return known
    seen = {(row.get("key"), _returned(row)) for row in reads}

    def could_fail(cell: Any) -> bool:
        """Return whether few operations with this cell show a sign of success. Those few may be the violation."""
        writes = Counter((row.get("key"), row.get("value")) for row in answers if row.get(column) == cell)
        return not of_reads[cell] and len(seen & writes.keys()) <= 1 + counts[cell] / 4

    if counts.keys() <= {0, 1, None}:
        flags = ("success", False), ("error", True)
        return [(field, {}) for field, cell in flags if field not in sources and cell in counts and could_fail(cell)]
    has_success = usual == 0 or meaning_of(usual) == "ok"
    is_remark = usual is None and has_outcomes
    if not has_success and (is_remark or (not failures and usual is not None and 2 * most <= len(answers))):
        return known
    # Any word may report a failure, but a number does so only beside a code for success.
    unknown = [cell for cell in counts.keys() - {usual, None} if has_success or as_number(cell) is None]
    unknown = [cell for cell in unknown if meaning_of(cell) not in ("ok", *FAILURES)]
    if len(unknown) > FEW_ROWS or not (unknown := [*filter(could_fail, unknown)]):
        return known
    return [(field, dict.fromkeys(unknown, meaning) | failures) for meaning in ("rejected", "timeout")]


def _is_implied(column: str, answers: list[dict[str, Any]]) -> bool:
    """Return whether a column only repeats what other fields say: the outcome or, in a long history, who does what."""

    def outcome(row: dict[str, Any]) -> tuple[Any, ...]:
        is_empty = row.get("result", row.get("value")) in (None, "")
        return is_empty, *map(row.get, ("f", "type", "status", "success", "error"))

    causes: list[Any] = [
        outcome,
        *(methodcaller("get", field) for field in ("process", "key") if len(answers) > FEW_ROWS),
    ]
    return any(
        len({(cause(row), row.get(column)) for row in answers}) == len({*map(cause, answers)}) < len(answers)
        for cause in causes
    )
