"""Read the names of servers from the cells of a list of outages."""

from __future__ import annotations

import ast
import math
import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import cache
from itertools import pairwise, product

from distlib._reading.doubts import Doubt, Settings
from distlib.planning._command.outages import headings
from distlib.planning._command.outages.sources import MAX_ROWS, Row, Table
from distlib.planning._places import is_typo

JOINS = ("joined", "separate")
SPLITS = ("commas", "whole", "spaces", "slashes", "ranges")

_LONGEST_RANGE = 10_000
_TERMINAL_COLOUR = re.compile(r"\x1b\[[\d;]*m")
_PLACEHOLDERS = {"", "-", "none", "null", "nan", "<na>", "n/a", "\\n"}
_CONJUNCTIONS = {"and", "&", "+", "/"}
_BRACKETS = re.compile(r"[(\[{（][^()\[\]{}（）]*[)\]}）]")
_SEPARATORS = {"whole": "(?!)", "commas": r"[,;|\r\n、，；]", "spaces": r"[,;|\r\n、，；]|\s(?![\s\0])"}
_RANGE = re.compile(r"(.*\D)(\d+) ?(?:-|–|\.\.|to) ?(\1)?(\d+)")
_HOST_LIST = re.compile(r"([^\s\[]+)\[(\d+(?:(?:-|, ?)\d+)*)\](\S*)")  # as Slurm writes it
_SLASH = re.compile(" ?[/+&] ?")
_ADDRESS_OR_PLACE = re.compile(r"[\d.:]+$|[\da-f]*:[\da-f]*:|(rack|zone|dc|az)[-_]?\w{1,2}$|(us|eu|ap)-[a-z]+-?\d?\w?$")
_MISPRINTABLE = re.compile(r"[\x80-\u2dff]")  # In the wrong encoding, two cases of one letter may be unrelated signs.
_HOST_NAME = re.compile(r"[^\s(\[]*([a-z]_?\d|\w[.-]\w)")


class Servers:
    """Says which servers each row names. Creating it raises a `Doubt` if the names can be read in several ways."""

    def __init__(self, table: Table, columns: Sequence[int], settings: Settings) -> None:
        self._table, self._columns = table, columns
        self._chosen = chosen = settings.get("names", [])
        if "server" not in settings:
            self._require_unique_names()
        self.are_joined = len(columns) > 1 and self._are_parts()
        if not any(word in SPLITS for word in chosen):
            self._require_commas()
        self.hosts = _hosts_by_name(settings.get("same_host", []))
        self._names = cache(self._names_in_cells)
        rows: dict[str, int] = {}
        counts, outages = Counter(map(self._cells, table.rows)), 0
        for cells, number in {self._cells(row): row.number for row in reversed(table.rows)}.items():
            with suppress(ValueError):  # A row that is skipped needs no name.
                rows |= {name: min(number, rows.get(name, number)) for name in self._names(cells)}
                outages += counts[cells] * len(self._names(cells))
            if outages > MAX_ROWS + len(table.rows):
                raise ValueError(f"The lists and ranges of servers add over {MAX_ROWS:,} outages. Keep fewer of them.")
        self._require_whole_names(rows)
        if "same_host" not in settings and (groups := _similar_names(rows)):
            raise Doubt(
                f"Row {rows[groups[0][1]]}: {groups[0][0]!r} and {groups[0][1]!r} may be one host. "
                "Each list in 'same_host' holds the names of one host, so remove any name that doesn't belong."
                + " If a name is misprinted, save the file as UTF-8."
                * (not "".join(groups[0]).isascii()),
                [{"same_host": []}, {"same_host": [*groups]}],
            )

    def of(self, row: Row) -> list[str]:
        """Return the lowercase names of a row's servers."""
        return self._names(self._cells(row))

    def _cells(self, row: Row) -> tuple[str, ...]:
        return tuple([row.cells[column] for column in self._columns])

    def _names_in_cells(self, cells: tuple[str, ...]) -> list[str]:
        names_by_cell = [_names_in(cell, self._chosen) for cell in cells]
        if self.are_joined:
            while len(names_by_cell) > 1 and not names_by_cell[-1]:  # A cluster of one machine needs no node's number.
                names_by_cell.pop()
            if math.prod(map(len, names_by_cell)) > _LONGEST_RANGE:
                raise ValueError(f"A row can have at most {_LONGEST_RANGE:,} servers.")
            names = {"/".join(parts) for parts in product(*(each or [""] for each in names_by_cell))} - {""}
        else:
            names = {name for each in names_by_cell for name in each}
        if not names:
            raise ValueError("The server's name is missing. Fill it in. A listed record needs a 'name' or a 'title'.")
        if everything := [name for name in names if re.fullmatch(r".*\*.*|all( (servers|hosts|nodes))?", name)]:
            raise ValueError(f"{everything[0]!r} looks like several servers. List each of them, with commas between.")
        return sorted(names)

    def _require_unique_names(self) -> None:
        """Raise a doubt if one name occurs with different values in a column such as the cluster."""
        table, server = self._table, self._columns[0]
        for group in (c for c, heading in enumerate(table.header) if headings.fits(headings.GROUP, heading)):
            pairs = {(row.cells[server].lower(), row.cells[group].lower()) for row in table.rows if row.cells[group]}
            for name in (name for name, count in sorted(Counter(name for name, _ in pairs).items()) if count > 1):
                number = next(row.number for row in table.rows if row.cells[server].lower() == name)
                raise Doubt(
                    f"Row {number}: {name!r} occurs with different values of {table.header[group]!r}, "
                    "so it may be several servers.",
                    [{"server": [*map(table.name, columns)]} for columns in ([server], [group, server])],
                )

    def _are_parts(self) -> bool:
        """Return whether the columns name a server together, like a cluster and a node, instead of a server each."""
        if any(word in JOINS for word in self._chosen):
            return "joined" in self._chosen
        header = [self._table.header[column] for column in self._columns]
        if {headings.fits(headings.GROUP, heading) for heading in header} == {True, False}:
            return True
        if set.intersection(*({*map(_stem, self._table.counts(column))} - {""} for column in self._columns)):
            return False
        cause = f"The columns {header} may be 'joined' into one name, or each name a 'separate' server."
        raise Doubt(cause, [{"names": [*self._chosen, word]} for word in JOINS])

    def _require_commas(self) -> None:
        """Raise a doubt unless every cell is a name like the others, or a list of such names with commas between."""
        found = [(column, *each) for column in self._columns for each in _other_splits(self._table.counts(column))]
        doubtful = {split: (column, cell) for column, split, cell, is_plain in reversed(found) if not is_plain}
        plain = sorted({split for _, split, _, _ in found} - doubtful.keys())
        extras = sorted(doubtful.keys() - {"whole", "commas"})
        choices = [plain or ["commas"], *([*plain, split] for split in extras)]
        choices += [plain + extras] * (len(extras) > 1) + [["whole"]] * ("whole" in doubtful)
        causes = [
            f"Row {self._table.first_row(column, [cell])}: {cell!r} may be one server or several."
            for column, cell in dict.fromkeys(doubtful.values())
        ]
        advice = "The 'names' are kept 'whole', or split at 'commas', and also at 'spaces', 'slashes' or 'ranges'."
        if "commas" in doubtful:
            advice = "List several with commas between, and save a misprinted file as UTF-8. If it is one server:"
        if found:
            options = [{"names": [*self._chosen, *choice]} for choice in choices]
            raise Doubt(" ".join([*causes, advice]), options, "guess" if "commas" in doubtful else "usual")

    def _require_whole_names(self, rows: dict[str, int]) -> None:
        """Refuse a name that lacks a part that others have, or that seems to be misspelt in "same_host"."""
        for name in rows if self.are_joined else ():
            for part in {name.rpartition("/")[0], "/" + name.partition("/")[2]} & rows.keys() - {name}:
                raise ValueError(f"Row {rows[part]} names only {part!r}, but others name {name!r}. Fill in the rest.")
        for listed, name in product(self.hosts.keys() - rows.keys(), rows.keys() - self.hosts.keys()):
            if is_typo(listed, name):
                raise ValueError(f"`columns` lists {listed!r} in 'same_host', but row {rows[name]} spells it {name!r}.")


def _names_in(cell: str, splits: Collection[str]) -> list[str]:
    """Return the lowercase names in a cell such as ``db1``, ``db1, db2``, ``db[1-2]`` or ``["db1", "db2"]``."""
    cell = unicodedata.normalize("NFC", _TERMINAL_COLOUR.sub("", cell))
    items = _items(cell, next((split for split in ("whole", "spaces") if split in splits), "commas"))
    names = [" ".join(item.lower().split()).removeprefix("and ") for item in items]
    if "slashes" in splits:
        names = [part for name in names for part in _SLASH.split(name)]
    if "whole" not in splits:
        names = [member for name in names for member in _expanded(name, "ranges" in splits)]
    if any(name in _PLACEHOLDERS for name in names) and len(names) > 1:
        raise ValueError("One of the servers' names is missing. Fill it in, or remove it from the list.")
    return [name for name in names if name not in _PLACEHOLDERS]


def _expanded(name: str, has_bare_ranges: bool) -> list[str]:
    """Return the members of ``db[1-3,7]``, and of ``db1-db3`` if the list has such ranges."""
    if has_bare_ranges and (found := _RANGE.fullmatch(name)) and int(found[2]) < int(found[4]):
        name = f"{found[1]}[{found[2]}-{found[4]}]"
    if not (found := _HOST_LIST.fullmatch(name)):
        return [name]
    members: list[str] = []
    for low, high in re.findall(r"(\d+)(?:-(\d+))?", found[2]):
        if not 0 <= int(high or low) - int(low) < _LONGEST_RANGE - len(members):
            raise ValueError(f"A range must go upwards, and have at most {_LONGEST_RANGE:,} servers.")
        members += [f"{found[1]}{number:0{len(low)}}{found[3]}" for number in range(int(low), int(high or low) + 1)]
    return members


def _items(cell: str, split: str) -> list[str]:
    """Split a cell, except within a name's brackets. Brackets around the whole cell, or a group's, make a list."""
    if cell[:1] + cell[-1:] in ("[]", "{}", "()"):
        if re.match(r""".\s*["']""", cell):
            with suppress(ValueError, SyntaxError):
                return [*map(str, ast.literal_eval(f"[{cell[1:-1]}]"))]
        if not re.search(r"[)\]}]", _hide_brackets(cell[1:-1])):
            cell = cell[1:-1]
    cuts = [-1, *(match.start() for match in re.finditer(_SEPARATORS[split], _hide_brackets(cell))), len(cell)]
    items = [cell[before + 1 : after].strip() for before, after in pairwise(cuts)]
    for item in items if split != "whole" else ():
        if (group := re.search(r"[(\[](.*,.*)[)\]]", item)) and all(map(is_host, re.split(", ?", group[1].lower()))):
            raise ValueError(f"{item!r} may be several servers. List them without brackets, or keep 'names' 'whole'.")
    return [item for item in items if item and not (split == "spaces" and item.lower() in _CONJUNCTIONS)]


def is_host(name: str) -> bool:
    """Return whether a name looks like db1 or mail.example.org, and not like an address or a place beside one."""
    return bool(_HOST_NAME.match(name)) and not _ADDRESS_OR_PLACE.match(name)


def _hide_brackets(text: str) -> str:
    """Overwrite each pair of brackets, and what it encloses, with NUL characters."""
    while _BRACKETS.search(text):
        text = _BRACKETS.sub(lambda match: "\0" * len(match[0]), text)
    return text


def _stem(name: str) -> str:
    return re.sub(r"[\d\W_]+", "", name.lower())


def _other_splits(cells: Collection[str]) -> Iterator[tuple[str, str, bool]]:
    """Yield each way to split an unusual cell, that cell, and whether the way is certain. "commas" stands for none."""
    lists = {cell: _items(_TERMINAL_COLOUR.sub("", cell).lower(), "commas") for cell in cells}
    listed = {name for names in lists.values() for name in names} - _PLACEHOLDERS
    known = {_stem(names[0]) for names in lists.values() if len({*map(_stem, names)}) == 1}
    words = {name: re.findall(r"[\w.:\u0300-\u036f-]+", _BRACKETS.sub("", name.split("://")[-1])) for name in listed}
    are_phrases = 2 * sum(len(parts) > 1 for parts in words.values()) > len(listed)
    unnumbered = [name for name in listed if not re.search(r"\d", name) and not is_host(name)]
    prefixes = {name.rstrip("0123456789") for name in listed}
    bases = {name.partition("-")[0] for name in listed if "-" in name}
    odd_one = {*unnumbered} - bases if len(unnumbered) == 1 and len(listed) > 2 else set()
    for cell, names in lists.items():
        if len(_items(cell, "whole")) > 1:  # A list of quoted names leaves no doubt.
            continue
        if len(names) > 1 and not ({*map(_stem, names)} <= known or all(map(is_host, names))):
            yield "whole", cell, False
            continue
        for name in listed.intersection(names):
            parts = [part for part in words[name] if part not in _CONJUNCTIONS]
            pieces = {*re.findall(r"[a-z\d.:-]+", name), *re.split(r"[-_]", name)} - {name, name.partition(" (")[0]}
            labels = {*re.split(r"[-_]", name)}  # One other name among them is usual, as in db1-replica.
            peers = [label for label in labels if label in listed or (is_host(label) and _stem(label) in known)]
            others = pieces & listed if len(peers) > 1 else (pieces - labels) & listed
            holds_others = others or sum(map(is_host, pieces)) > 1 + name.count("-")
            if (found := _RANGE.fullmatch(name)) and (found[3] or found[1] in prefixes):
                yield "ranges", cell, False
            elif len(parts) > 1 and (all(map(is_host, parts)) or {*parts} <= listed or parts != words[name]):
                split = "spaces" if " " in _SLASH.sub("", name) else "slashes" if _SLASH.search(name) else "commas"
                is_plain = all(map(is_host, parts)) and ({*parts} <= listed or len({*map(_stem, parts)}) == 1)
                yield split, cell, is_plain and split != "commas"
            elif holds_others or (len(parts) > 1 and not are_phrases) or name in odd_one:
                yield "commas", cell, False


def _similar_names(servers: Collection[str]) -> list[list[str]]:
    """Return the groups of names that may be one host each, such as db1, db1:9100 and db1.example.org."""
    hosts = {_host(name) for name in servers}
    groups = defaultdict(list)
    for name in sorted(servers):
        short = _host(re.split(r"[. ]|\b/", name)[0])
        groups[short if short in hosts else _host(name)].append(name)
    return [group for group in groups.values() if len(group) > 1]


def _hosts_by_name(groups: Sequence[object]) -> dict[str, str]:
    """Map each name in the setting "same_host" to the first name of its group."""
    hosts: dict[str, str] = {}
    for group in groups:
        if not isinstance(group, list | tuple) or len(group) < 2:
            raise ValueError(f"`columns` needs lists of names in 'same_host', like [['db1', 'db1:80']], got {group!r}")
        names = [" ".join(str(name).lower().split()) for name in group]
        if repeated := hosts.keys() & names:
            raise ValueError(f"`columns` lists {min(repeated)!r} in two groups of 'same_host'. Join those groups.")
        hosts |= dict.fromkeys(names, names[0])
    return hosts


def _host(name: str) -> tuple[str, ...]:
    """Return the words and numbers of a name, without any scheme, port, leading zeros or accented letters."""
    name = _MISPRINTABLE.sub("_", name) if re.search("[a-z]", name) else name
    address = re.fullmatch(r"(?:\w+://)?(\[.*\]|[^:]*)(:\w+(/.*)?)?", name)
    return tuple(re.findall(r"[^\W\d_]+|[1-9]\d*|0(?!\d)", address[1] if address else name))
