"""Extract the requested keys from a trace file, in batches, so that memory doesn't grow with the file's length."""

from __future__ import annotations

import codecs
import csv
import io
import json
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from itertools import chain, islice
from typing import Final

import numpy as np

from distlib._reading.doubts import Doubt, Unsettled
from distlib._reading.files import HEAD_BYTES, as_utf8

Keys = list[bytes]
Batches = Iterator[tuple[int, list[bytes]]]
"""Consecutive lines, each batch with the number of its first line."""
Parser = Callable[[bytes, int], Keys | None]
"""Returns the keys in a line, given its number, or None if the line isn't in the expected format."""

MAX_LINE_BYTES: Final = 2**20
MAX_BLOCKS_PER_LINE: Final = 2**16
SAMPLE_LINES: Final = 1000
MAX_LINES_ABOVE: Final = 30
"""The number of lines to search for the header, which may follow a title or comments."""

SPACE: Final = b" "  # stands for any run of whitespace
SEPARATORS: Final = (b",", b";", b"\t", b"|", SPACE)
KEY_HEADING: Final = re.compile(rb"(?i)((cache|obj|object|item|page|block)[ _-]?)?(keys?|id)|url|uri|path|object|lba")
NUMERIC: Final = re.compile(rb'["\[+-]?\d')
CONTROL: Final = re.compile(rb"[\0-\x08\x0e-\x19\x1c-\x1f]")
WEB_LOG: Final = re.compile(rb'\[\d\d/\w{3}/\d{4}:[^\]]{8,20}\] "(?:[A-Z]+ ((?:[^\s"\\]|\\.)+))?')
TWITTER: Final = re.compile(rb"\d+,(.+),\d+,\d+,\d+,(?:gets?|set|add|replace|cas|append|prepend|delete|incr|decr),\d+")
ARC: Final = re.compile(rb"(\d{1,20})\s+(\d{1,20})\s+\d+\s+\d+")

# libCacheSim's formats. Each record starts with a 32-bit time, which is followed by the 64-bit ID of the object.
ORACLE_GENERAL: Final = [("time", "<u4"), ("id", "<u8"), ("size", "<u4"), ("next", "<i8")]
LCS_MAGIC: Final = (0x123456789ABCDEF0).to_bytes(8, "little")
LCS_HEADER_BYTES: Final = 8192
LCS_RECORD_BYTES: Final = {1: 24, 2: 28, 3: 36, 4: 40, 5: 44, 6: 52, 7: 68, 8: 100}  # by version


class TraceReader:
    """Detects the format of a trace and yields its keys, and collects the doubts that could change the curve."""

    def __init__(
        self, column: str | int | None, *, is_arc: bool | None, block_bytes: int, skip_empty: bool, extra: str | None
    ) -> None:
        """With `is_arc` set to None, the file is read as an ARC trace only if it looks like one."""
        self.column, self.is_arc, self.block_bytes = column, is_arc, block_bytes
        self.skip_empty, self.extra = skip_empty, extra
        self.doubts: dict[str, str] = {}  # the first of each kind
        self.may_have_stamps = False  # whether whole lines may hold more than their keys
        self.remarks: list[str] = []
        self.tallies: Counter[str] = Counter()

    @property
    def notes(self) -> tuple[str, ...]:
        """The sentences that tell the user how the file was interpreted."""
        return (*self.remarks, *(f"{what}: {count:,}." for what, count in self.tallies.items() if count))

    def keys(self, file: io.BufferedReader) -> Iterator[Keys]:
        """Yield the keys of a decompressed file in batches."""
        file = as_utf8(file)
        head = file.peek()
        if self.column != "all" and len(CONTROL.findall(head)) > len(head) / 20:
            yield from self._binary(file)
            return
        batches = _lines(file, self.block_bytes, allow_nulls=self.column == "all")
        first: list[bytes] = []
        for _, lines in batches:
            first += lines
            if len(first) >= SAMPLE_LINES:
                break
        yield from self._text(first, batches)
        if self.doubts:
            raise Unsettled([*map(Doubt, self.doubts.values())])

    def _binary(self, file: io.BufferedReader) -> Iterator[Keys]:
        head = file.peek()
        if head.startswith(LCS_MAGIC):
            header = file.read(LCS_HEADER_BYTES)
            name, size = "lcs", LCS_RECORD_BYTES.get(int.from_bytes(header[8:16], "little"), 0)
            if not size or len(header) < LCS_HEADER_BYTES or not header.endswith(LCS_MAGIC):
                raise ValueError("the file is an lcs trace of an unknown version. Convert it to text with tracePrint")
        elif _is_oracle_general(head):
            name, size = "oracleGeneral", np.dtype(ORACLE_GENERAL).itemsize
        else:
            raise ValueError(
                "the file is binary, and isn't in libCacheSim's oracleGeneral or lcs format. "
                "Convert it to text with one key per line"
            )
        if self.column is not None:
            raise ValueError(f"the file is a binary {name} trace, which has no columns. Leave out --column")
        self.remarks.append(f"Read as a libCacheSim {name} trace, ignoring the sizes of the objects.")
        record = np.dtype({"names": ["id"], "formats": ["<u8"], "offsets": [4], "itemsize": size})
        while block := file.read(size * HEAD_BYTES):
            if len(block) % size:
                raise ValueError(f"the {name} trace is incomplete: it ends in the middle of a {size}-byte record")
            yield [b"%d" % key for key in np.frombuffer(block, record)["id"].tolist()]

    def _text(self, first: list[bytes], rest: Batches) -> Iterator[Keys]:
        def below(line: int) -> Batches:
            return chain([(line + 1, first[line:])], rest)

        if self.column == "all":
            return self._whole_lines(below(0), strip=False)
        top = _count_comments(first)
        sample = [*islice(filter(None, map(bytes.strip, islice(first, top, None))), SAMPLE_LINES)]
        if sample and re.match(rb'\[\s*($|[{"])|\{$', sample[0]) and not re.match(rb'\[".*\]$', sample[-1]):
            raise ValueError("the file appears to be one JSON document. Convert it to one object or key per line")
        if _mostly(sample, re.compile(rb'\{\s*".*\}$').match):
            return self._each(below(0), self._json_field(sample[0]), "a JSON object")
        if isinstance(self.column, str):
            top, separator, names, place = _find_header(first, self.column)
            self.tallies["Lines skipped above the header"] += sum(map(bool, first[:top]))
            return self._fields(below(top + 1), separator, place, len(names), header=first[top])
        self.tallies["Comment lines skipped"] += sum(map(bool, first[:top]))
        is_web_log = _mostly(sample, WEB_LOG.search)
        if self.column is not None:
            if is_web_log:  # Number the fields as awk does, so that the URL is in column 7.
                return self._fields(below(top), SPACE, self.column - 1, quotes=False)
            return self._numbered_column(first, top, sample, below, self.column - 1)
        if self.is_arc or (self.is_arc is None and _mostly(sample, ARC.fullmatch)):
            self.remarks.append("Read as an ARC trace, in which each line requests a range of blocks.")
            return self._each(below(top), _arc_blocks, "four integers, as in an ARC trace")
        if is_web_log:
            self.remarks.append("Read as a web server log, with the URL of each request as its key.")
            return self._each(below(top), self._url, "an entry of a web server log")
        if _mostly(sample, TWITTER.fullmatch):
            self.remarks.append("Read as a Twitter cache trace, counting every operation as a request.")
            return self._each(below(top), _twitter_key, "a row of a Twitter cache trace")
        _refuse_columns(sample)
        if len(sample) == 1 and not re.fullmatch(rb"[\w./:-]+", sample[0]):
            raise ValueError(f"the only line is {_excerpt(sample[0])}. Put each request on its own line")
        self.may_have_stamps = _mostly(sample, re.compile(rb"\d.*[\s:=@]|[\s:=@].*[\s:=@].*\d").search)
        if len(sample) > 1 and KEY_HEADING.fullmatch(sample[0].strip(b'"')) and sample[0] not in sample[1:]:
            self.remarks.append(f"Line {top + 1} was taken as a header.")
            top += 1
        is_lirs = any(map(bytes.isdigit, sample)) and all(line.isdigit() or line == b"*" for line in sample)
        return self._whole_lines(below(top), marker=b"*" if is_lirs else b"")

    def _whole_lines(self, batches: Batches, *, strip: bool = True, marker: bytes = b"") -> Iterator[Keys]:
        for _, lines in batches:
            keys = [*filter(None, map(bytes.strip, lines) if strip else lines)]
            if marker and marker in keys:
                self.tallies["Checkpoint marks (*) of a LIRS trace skipped"] += keys.count(marker)
                keys = [key for key in keys if key != marker]
            yield keys

    def _each(self, batches: Batches, parse: Parser, expected: str) -> Iterator[Keys]:
        """Yield the keys that `parse` finds in each line."""
        keys: Keys = []
        for start, lines in batches:
            for number, line in enumerate(map(bytes.strip, lines), start):
                found = parse(line, number) if line else []
                if found is None:
                    raise ValueError(f"line {number} should be {expected}, but is {_excerpt(line)}")
                keys += found
                if len(keys) >= MAX_BLOCKS_PER_LINE:
                    yield keys
                    keys = []
        yield keys

    def _no_key(self, problem: str) -> Keys:
        self.tallies["Lines skipped because they have no key"] += 1
        if not self.skip_empty:
            self.doubts.setdefault("empty", f"{problem}. To leave out the lines without a key, pass --skip-empty")
        return []

    def _long_row(self, row: list[bytes], number: int, separator: bytes, place: int, width: int) -> bytes:
        """Return the key of a row with too many fields, which an unquoted separator may have split."""
        if not self.extra:
            self.doubts.setdefault(
                "extra",
                f"line {number} has {len(row)} fields instead of {width}, so its key may go on after "
                f"{_excerpt(row[place])}. Pass --extra-fields key if it does, or --extra-fields ignore if it doesn't",
            )
        return separator.join(row[place : place + 1 + (len(row) - width) * (self.extra == "key")]).strip()

    def _url(self, line: bytes, number: int) -> Keys:
        # Every public server logs some malformed requests, so these mustn't make the whole log unreadable.
        if (match := WEB_LOG.search(line)) and match[1]:
            return [match[1]]
        self.tallies["Lines skipped because they have no URL"] += 1
        return []

    def _json_field(self, example: bytes) -> Parser:
        name = self.column
        if not isinstance(name, str):
            raise ValueError(
                f"the file has a JSON object on each line (the first is {_excerpt(example)}). Select the key's field "
                "with --column NAME or --column OUTER.INNER, or use --column all to treat each whole line as a key"
            )

        def parse(line: bytes, number: int) -> Keys | None:
            try:
                value = json.loads(line, parse_int=str, parse_float=str)
            except (ValueError, RecursionError):
                return None
            for part in [name] if isinstance(value, dict) and name in value else name.split("."):
                value = value.get(part) if isinstance(value, dict) else None
            if value in (None, ""):
                return self._no_key(f"line {number} has no value in the field {name!r}")
            return [str(value).encode("utf-8", "surrogatepass")]

        return parse

    def _numbered_column(
        self, first: list[bytes], top: int, sample: list[bytes], below: Callable[[int], Batches], place: int
    ) -> Iterator[Keys]:
        separator = _find_separator(sample, place)
        rows = [_split(line, separator) for line in first[top : top + SAMPLE_LINES]]
        width = Counter(len(row) for row in rows if any(row)).most_common(1)[0][0] if any(map(any, rows)) else 1
        start = _find_first_row(rows, width, place)
        if start:
            self.remarks.append(f"The data was taken to start on line {top + start + 1}, below a header.")
        return self._fields(below(top + start), separator, place, width, first[top + start - 1] if start else None)

    def _fields(
        self,
        batches: Batches,
        separator: bytes,
        place: int,
        width: int = 0,
        header: bytes | None = None,
        *,
        quotes: bool = True,
    ) -> Iterator[Keys]:
        """Yield one column of a table that should have `width` columns, skipping empty rows and repeated headers."""
        heading, keys = _split(header, separator) if header else None, []
        for start, lines in batches:
            text = b"\n".join(lines)
            is_quoted = quotes and b'"' in text
            rows: Iterable[tuple[int, list[bytes]]]
            if separator == SPACE:
                rows = enumerate((_split(line, SPACE) if is_quoted else line.split() for line in lines), start)
            elif is_quoted:  # A quoted field may span batches, so `csv` takes over for the rest of the file.
                rows = _csv_rows(chain(lines, chain.from_iterable(more for _, more in batches)), separator, start)
            else:
                # Most batches are regular, and splitting one in a single call is several times as fast.
                if place < width and header not in lines and {line.count(separator) for line in lines} == {width - 1}:
                    column = [*map(bytes.strip, text.replace(b"\n", separator).split(separator)[place::width])]
                    if all(column):
                        yield keys + column
                        keys = []
                        continue
                rows = enumerate((line.split(separator) for line in lines), start)
            for number, row in rows:
                key = row[place].strip() if place < len(row) else b""
                if heading and key == heading[place] and [*map(bytes.strip, row)] == heading and width > 1:
                    self.tallies["Repeated headers skipped"] += 1
                elif key:
                    is_long = separator != SPACE and 0 < width < len(row) and any(row[width:])
                    keys.append(self._long_row(row, number, separator, place, width) if is_long else key)
                elif any(map(bytes.strip, row)):
                    self._no_key(f"line {number} has no value in column {place + 1}")
                if len(keys) >= MAX_BLOCKS_PER_LINE:
                    yield keys
                    keys = []
        yield keys


def _is_oracle_general(head: bytes) -> bool:
    """Return whether some bytes are plausible oracleGeneral records. The format has no signature to look for."""
    record = np.dtype(ORACLE_GENERAL)
    records = np.frombuffer(head, record, len(head) // record.itemsize)
    following = records["next"]
    is_valid = (following == -1) | (following == 2**63 - 1) | ((following > 0) & (following < 2**40))
    steps_back = np.count_nonzero(records["time"][1:] < records["time"][:-1])
    return bool(is_valid.all() and records["size"].any() and steps_back <= len(records) / 10)


def _lines(file: io.BufferedReader, block_bytes: int, *, allow_nulls: bool) -> Batches:
    """Yield the lines of a file in batches, whichever line endings it uses."""
    number, rest = 1, b""
    while text := rest + (block := file.read(block_bytes)):
        # A carriage return at the end of a block may be the first half of a line ending.
        end = max(text.rfind(b"\n"), text.rfind(b"\r", 0, -1)) + 1 if block else len(text)
        lines, rest = text[:end].replace(codecs.BOM_UTF8, b"").splitlines(), text[end:]
        if max(len(rest), max(map(len, lines), default=0)) > MAX_LINE_BYTES:
            long = next(place for place, line in enumerate([*lines, rest]) if len(line) > MAX_LINE_BYTES)
            raise ValueError(
                f"line {number + long} is longer than the limit of 1 MiB. Put each request on its own line"
            )
        if b"\0" in text and not allow_nulls:
            binary = next(place for place, line in enumerate([*lines, rest]) if b"\0" in line)
            raise ValueError(f"line {number + binary} contains a null byte, so the file is binary or damaged")
        yield number, lines
        number += len(lines)


def _count_comments(lines: list[bytes]) -> int:
    """Return the number of comments and empty lines at the top. A key such as #python is not a comment."""
    comment = re.compile(rb"\s*$|#+(\s|$)|#\w+: |sep=.$")
    return next((place for place, line in enumerate(lines) if not comment.match(line)), 0)


def _mostly(lines: list[bytes], matches: Callable[[bytes], object]) -> bool:
    return sum(bool(matches(line)) for line in lines) > len(lines) / 2


def _excerpt(line: bytes) -> str:
    return line[:100].decode("utf-8", "replace") + ("…" if len(line) > 100 else "")


def _split(line: bytes, separator: bytes) -> list[bytes]:
    """Split a single line into its fields, without their quotation marks and surrounding spaces."""
    if separator == SPACE:
        return [quoted or plain for quoted, plain in re.findall(rb'"([^"]*)"(?!\S)|(\S+)', line)]
    try:
        return [field.strip() for _, row in _csv_rows([line], separator, 1) for field in row]
    except ValueError:
        return [field.strip() for field in line.split(separator)]


def _csv_rows(lines: Iterable[bytes], separator: bytes, start: int) -> Iterator[tuple[int, list[bytes]]]:
    """Yield each row with its line number. Latin-1 preserves any bytes, and keys are only compared with each other."""
    texts = (line.decode("latin-1") + "\n" for line in lines)
    rows, number = csv.reader(texts, delimiter=separator.decode(), skipinitialspace=True, strict=True), start
    try:
        for row in rows:
            yield number, [field.encode("latin-1") for field in row]
            number = start + rows.line_num
    except csv.Error as error:
        raise ValueError(f"line {number} is not valid CSV: {error}") from error


def _regularity(sample: list[bytes], separator: bytes) -> tuple[float, int]:
    """Return the fraction of lines that have the most common number of fields, and that number, unless it is 1."""
    if not sample or not _mostly(sample, lambda line: separator in line):
        return 0, 1
    width, count = Counter(len(_split(line, separator)) for line in sample).most_common(1)[0]
    return (count / len(sample), width) if width > 1 else (0, 1)


def _columns(sample: list[bytes], separator: bytes) -> list[list[bytes]]:
    """Return the columns that all the rows in the second half of a sample have, which leaves out any header."""
    rows = [row for line in sample[len(sample) // 2 :] if len(row := _split(line, separator)) > 1]
    return [[*column] for column in zip(*rows, strict=False)] if len(rows) > len(sample) / 4 else []


def _has_measurements(sample: list[bytes], separator: bytes) -> bool:
    """Return whether lines hold times or sizes besides their keys, unlike keys such as "user 17" and "GET /cart"."""
    columns = _columns(sample, separator)
    numeric = [place for place, column in enumerate(columns) if _mostly(column, NUMERIC.match)]
    varying = [place for place, column in enumerate(columns) if len({*column}) > 1]
    return bool(numeric) and not (len(numeric) == 1 and numeric != [0] and {*varying} <= {*numeric})


def _find_separator(sample: list[bytes], place: int) -> bytes:
    """Return the separator of a table from which the column at `place` is wanted."""
    regularity = {separator: _regularity(sample, separator) for separator in SEPARATORS}
    candidates = [separator for separator in SEPARATORS[:3] if regularity[separator][0]]
    if len(candidates) > 1 and not any(re.search(rb"(?<!\d),|,(?!\d)", line) for line in sample):
        candidates = [separator for separator in candidates if separator != b","]  # These are decimal commas.
    if candidates:
        return max(candidates, key=lambda separator: (regularity[separator][0] >= 0.9, regularity[separator][1]))
    for separator in SEPARATORS[3:]:
        columns = _columns(sample, separator)
        is_table = regularity[separator][0] >= 0.9 and len({*columns[0]} if columns else ()) > 1
        if columns and (place or is_table or _has_measurements(sample, separator)):
            return separator
    return b","


def _refuse_columns(sample: list[bytes]) -> None:
    """Raise a ValueError if the lines appear to be the rows of a table."""
    for separator in SEPARATORS:
        fraction, width = _regularity(sample, separator)
        is_csv = separator in SEPARATORS[:3] and fraction >= 0.9 and len(sample) > 1
        variety = [len({*column}) for column in _columns(sample, separator)]
        repeating = [place for place, count in enumerate(variety, 1) if 1 < count < len(sample) / 2]
        # If a field repeats more often than the lines do, it gives another curve than they would.
        has_fields = repeating and (fraction >= 0.9 or max(variety) >= 0.45 * len(sample))
        has_fields = has_fields and sum(count > 1 for count in variety) > 1
        if is_csv or has_fields or _has_measurements(sample, separator):
            arc = ". If it is an ARC trace, pass --arc" if _mostly(sample, ARC.fullmatch) else ""
            example = max(repeating, key=lambda place: variety[place - 1], default=min(2, len(variety)) or "NAME")
            raise ValueError(
                f"the file appears to have {width if width > 1 else 'several'} columns (its first line is "
                f"{_excerpt(sample[0])}). Select the key column by name or number, as in --column {example}, or use "
                f"--column all to treat each whole line as a key{arc}"
            )


def _find_first_row(rows: list[list[bytes]], width: int, place: int) -> int:
    """Return the index of the first row of data, below any title and header."""
    full = [row for row in rows[len(rows) // 2 :] if len(row) == width and any(row)]
    numeric = [column for column in range(width) if full and all(NUMERIC.match(row[column]) for row in full)]
    for index, row in enumerate(rows[:MAX_LINES_ABOVE]):
        if len(row) < width or not row[min(place, width - 1)] or place >= width:
            continue
        is_unique = sum(other[place : place + 1] == [row[place]] for other in rows) == 1
        lacks_numbers = {*numeric} - {place} and not any(NUMERIC.match(row[column]) for column in numeric)
        if all(row[:width]) and (lacks_numbers or (is_unique and KEY_HEADING.fullmatch(row[place]))):
            return index + 1
        if not lacks_numbers:
            break
    return 0


def _find_header(lines: list[bytes], column: str) -> tuple[int, bytes, list[str], int]:
    """Return the header's index, its separator, its names, and the index of the named column, ignoring case."""
    found = []
    for index, line in enumerate(lines[:MAX_LINES_ABOVE]):
        following = [*filter(bytes.strip, lines[index + 1 : index + 1 + MAX_LINES_ABOVE])]
        for separator in SEPARATORS:
            fields = _split(re.sub(rb"^#(Fields:|(?=[\s\w]))", b"", line), separator)
            names = [name.decode("utf-8", "replace") for name in fields]
            alike = [place for place, name in enumerate(names) if name.lower() == column.strip().lower()]
            if not alike:
                continue
            header = index, separator, names, names.index(column) if column in names else alike[0]
            # A title may mention the name too, but it doesn't have as many fields as the lines below it.
            width = _regularity(following, separator)[1]
            if width == len(names) or (separator != SPACE and (len(names) > 1 or not index)):
                if names.count(column) > 1:
                    raise ValueError(f"the header has several columns called {column!r}. Select one by its number")
                return header
            found.append(header)
    if found and not found[0][0]:
        return found[0]
    sample = [*filter(bytes.strip, lines[_count_comments(lines) : SAMPLE_LINES])]
    names = [*map(_excerpt, _split(sample[0], _find_separator(sample, 1)))] if sample else []
    raise ValueError(f"the header has no column {column!r}; its columns are: {', '.join(names[:50]) or '(none)'}")


def _arc_blocks(line: bytes, number: int) -> Keys | None:
    """Return the blocks that a line requests. Its first two fields are the first block and the number of blocks."""
    if not (match := ARC.fullmatch(line)):
        return None
    start, count = int(match[1]), int(match[2])
    if count > MAX_BLOCKS_PER_LINE:
        raise ValueError(f"line {number}: a request for {count:,} blocks exceeds the limit of {MAX_BLOCKS_PER_LINE:,}")
    return [b"%d" % block for block in range(start, start + count)]


def _twitter_key(line: bytes, number: int) -> Keys | None:
    """Return the key of a row. Keys may contain commas, and aren't quoted."""
    return [match[1]] if (match := TWITTER.fullmatch(line)) else None
