"""How often a cache would have answered: one pass over a file of keys, for every size of the cache at once.

The cache forgets what was not asked for the longest (LRU). It answers a request if, since the last one for the same
key, fewer other keys were asked for than it has room for. So count them once for each request, and the answer is there
for all sizes (Mattson et al., *Evaluation techniques for storage hierarchies*, 1970).

Where there are too many keys, a sample is enough, if it is one of *keys*, with all their requests: a hundredth of the
keys in a hundredth of the room behaves like the whole (Waldspurger et al., *Efficient MRC Construction with SHARDS*,
2015). So memory is bounded, however long the trace.
"""

from __future__ import annotations

import codecs
import csv
import gzip
import sys
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass
from itertools import chain, islice
from pathlib import Path
from typing import IO
from zlib import crc32

import numpy as np

BLOCK_BYTES = 2**21
BLOCK_KEYS = 2**16
SEPARATORS = (b",", b";", b"\t")
MOST_KEYS = 2**17
"""How many different keys are followed. As long as there are more, every second one is left out."""


@dataclass(frozen=True)
class Curve:
    """What share of the requests a cache answers, by its size. Call it with a number of entries, or with several.

    Where only a share of the keys was followed, a cache must have room for some hundred of these to be judged well.
    """

    requests: int
    share: float  # of the keys that were followed to the end
    sizes: np.ndarray  # in entries, sorted: where the curve rises
    missed: np.ndarray  # requests, before the first of these sizes, between two, and after the last

    def __call__(self, entries):
        if not np.all(np.asarray(entries) >= 0):
            raise ValueError(f"`entries` must be at least 0, got {entries}")
        missed = self.missed[np.searchsorted(self.sizes, entries, side="right")]
        return np.clip(1 - missed / self.requests, 0, 1)

    @property
    def keys(self) -> int:
        """How many different keys there were: even the largest cache misses each of them once."""
        return round(self.missed[-1])

    def table(self, entries: Iterable[int] | None = None, entry_bytes: int = 1000) -> str:
        """Write the curve down, for some sizes or for three in each power of ten."""
        if not entry_bytes > 0:
            raise ValueError(f"`entry_bytes` must be above 0, got {entry_bytes}")
        steps = [step * 10**power for power in range(12) for step in (1, 2, 5)]
        sizes = entries or [*(step for step in steps if self.keys / 100 <= step < self.keys), self.keys]
        followed = "" if self.share == 1 else f", of which one in {1 / self.share:.0f} was followed"
        lines = [f"{self.requests:,} requests for {self.keys:,} keys{followed}", "     entries      memory  hit ratio"]
        for size in sizes:
            ratio = float(self(size))
            lines.append(f"{size:12,}  {_in_words(size * entry_bytes):>10}  {ratio:9.1%}  {'█' * round(40 * ratio)}")
        return "\n".join(lines)


def _in_words(size_bytes: float) -> str:
    power = min(max(len(str(int(size_bytes))) - 1, 0) // 3, 4)
    return f"{size_bytes / 1000**power:.3g} {('B', 'KB', 'MB', 'GB', 'TB')[power]}"


def hit_ratio_curve(trace: str | Path | Iterable, column: str | int | None = None, *, most_keys=MOST_KEYS) -> Curve:
    """Return how often a cache of any size would have answered the requests of a trace.

    The trace is the path of a file, which gzip may have packed; "-" for standard input; or the keys themselves. In a
    table, the keys are in the `column` of this name or number, from 1, if the first line has no names. By default each
    line is a key, if it has no columns; with "all", in any case. Of more than `most_keys` different keys only a share
    is followed, and the curve is an estimate.
    """
    if most_keys < 1:
        raise ValueError(f"`most_keys` must be at least 1, got {most_keys}")
    counter = _Counter(most_keys)
    if not isinstance(trace, str | Path):
        return counter.read(_blocks(str(key).encode() for key in trace))
    with _open(trace) as file:
        try:
            if column in (None, "all"):
                return counter.read(_lines(file, may_have_columns=column is None))
            return counter.read(_fields(file, column))
        except ValueError as error:
            raise ValueError(f"{trace}: {error}") from error


@contextmanager
def _open(path: str | Path) -> Iterator[IO[bytes]]:
    """Open a file, unpack it if it is packed, and leave out the mark at its beginning that some programs write."""
    with nullcontext(sys.stdin.buffer) if path == "-" else open(path, "rb") as packed:
        is_packed = packed.peek(2).startswith(b"\x1f\x8b")
        with gzip.open(packed) if is_packed else nullcontext(packed) as file:
            mark = file.peek(3)
            if mark.startswith(codecs.BOM_UTF8):
                file.read(3)
            is_wide = mark.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
            yield codecs.EncodedFile(file, "utf-8", "utf-16") if is_wide else file


def _lines(file: IO[bytes], may_have_columns: bool) -> Iterator[list[bytes]]:
    """Yield the lines of a file, many at a time. If they may have columns, ask for one rather than take all."""
    line = 1
    while text := file.read(BLOCK_BYTES):
        keys = (text + file.readline()).splitlines()
        if may_have_columns and line == 1:
            _ask_for_column(keys[:100])
        if b"" in keys:
            raise ValueError(f"line {line + keys.index(b'')} is empty")
        line += len(keys)
        yield keys


def _ask_for_column(lines: list[bytes]) -> None:
    """Refuse lines of which nearly all have as many separators as each other."""
    for separator in SEPARATORS:
        usual, times = Counter(line.count(separator) for line in lines).most_common(1)[0]
        if usual and len(lines) > 1 and times >= 0.9 * len(lines):
            named = lines[0].decode("utf-8", "replace")
            raise ValueError(
                f"lines have {usual + 1} columns, the first one {named}: say which has the keys, by its name or number "
                "(--column NAME), or that a line is a key as a whole (--column all)"
            )


def _fields(file: IO[bytes], column: str | int) -> Iterator[list[bytes]]:
    """Yield one column of a table, many fields at a time.

    As long as nothing is quoted, fields end at separators and rows at line ends. To use that takes a third of the time.
    """
    first = file.readline()
    if isinstance(column, str):
        (place, separator), line, first = _place(first, column), 2, b""
    elif column < 1:
        raise ValueError(f"`column` must be a name or at least 1, got {column}")
    else:
        place, separator, line = column - 1, max(SEPARATORS, key=first.count), 1
    while text := first + file.read(BLOCK_BYTES):
        text += file.readline()
        first = b""
        if b'"' in text:
            yield from _blocks(_quoted(chain(text.splitlines(keepends=True), file), separator, place, line))
            return
        # With these separators, a row that is too short has an empty field there.
        keys = [(row + separator * place).split(separator, place + 1)[place] for row in text.splitlines()]
        if b"" in keys:
            raise ValueError(f"line {line + keys.index(b'')} has nothing in column {place + 1}")
        line += len(keys)
        yield keys


def _place(first_line: bytes, column: str) -> tuple[int, bytes]:
    """Return which column has a name, in whichever case, and what separates columns."""
    text = first_line.decode("utf-8", "replace")
    heads = next(csv.reader([text]), [])
    for separator in SEPARATORS:
        names = [name.strip() for name in next(csv.reader([text], delimiter=separator.decode()), [])]
        alike = [place for place, name in enumerate(names) if name.lower() == column.strip().lower()]
        if alike:
            return (names.index(column) if column in names else alike[0]), separator
    raise ValueError(f"line 1 names no column {column!r}, but {', '.join(heads) or 'nothing'}")


def _quoted(lines: Iterable[bytes], separator: bytes, place: int, first_line: int) -> Iterator[bytes]:
    """Yield one field of each row. Bytes that are no text stay as they are: keys are only compared."""
    texts = (line.decode("utf-8", "surrogateescape") for line in lines)
    rows, line = csv.reader(texts, delimiter=separator.decode(), strict=True), first_line
    try:
        for row in rows:
            if len(row) <= place or not row[place]:
                raise ValueError(f"line {line} has nothing in column {place + 1}")
            yield row[place].encode("utf-8", "surrogateescape")
            line = first_line + rows.line_num
    except csv.Error as error:
        raise ValueError(f"line {line} is not CSV: {error}") from error


def _blocks(keys: Iterator[bytes]) -> Iterator[list[bytes]]:
    while block := list(islice(keys, BLOCK_KEYS)):
        yield block


class _Counter:
    """Follows keys, and counts how many others were asked for between two requests for the same."""

    def __init__(self, most_keys: int) -> None:
        self.most_keys, self.share = most_keys, 1.0
        # Each followed key once, by its last request; then the requests that are not counted yet.
        self.sample, self.known = np.empty(0, np.uint64), 0
        self.requests, self.first_requests = 0, 0.0
        self.sizes, self.weights = [], []

    def read(self, blocks: Iterable[list[bytes]]) -> Curve:
        for keys in blocks:
            self.requests += len(keys)
            # A key becomes a number. Its upper half is the same in every run, and draws the sample.
            upper = np.fromiter(map(crc32, keys), np.uint64, len(keys)) << np.uint64(32)
            lower = np.fromiter(map(hash, keys), np.int64, len(keys)).astype(np.uint32)
            self.sample = np.append(self.sample, self.followed(upper | lower))
            if len(self.sample) >= 4 * self.most_keys:
                self.count()
        if not self.requests:
            raise ValueError("there is no key")
        self.count()
        return self.curve()

    def followed(self, numbers: np.ndarray) -> np.ndarray:
        return numbers[numbers >> np.uint64(32) < self.share * 2**32]

    def count(self) -> None:
        distances, is_last = stack_distances(self.sample)
        counts = np.bincount(distances[self.known :], minlength=1)
        found = 1 + np.flatnonzero(counts[1:])
        # What is counted also stands for the keys that are not followed; and some of those lie in between, too.
        self.first_requests += counts[0] / self.share
        self.sizes.append(1 + (found - 1) / self.share)
        self.weights.append(counts[found] / self.share)
        self.sample = self.sample[is_last]
        while len(self.sample) > self.most_keys:
            self.share /= 2
            self.sample = self.followed(self.sample)
        self.known = len(self.sample)

    def curve(self) -> Curve:
        sizes, weights = np.concatenate(self.sizes), np.concatenate(self.weights)
        order = np.argsort(sizes)
        missed_below = np.cumsum(weights[order][::-1])[::-1]
        return Curve(self.requests, self.share, sizes[order], self.first_requests + np.append(missed_below, 0))


def stack_distances(keys: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return how many different keys were asked for since the last request for the same, and which requests are last.

    The key itself counts, so the least is 1; 0 says that this is its first request. From one request for a key to the
    next there are as many requests as time went by, less those that repeat a key in between.
    """
    by_key = np.argsort(keys, kind="stable").astype(np.int32)
    is_same = keys[by_key[1:]] == keys[by_key[:-1]]
    next_time = np.zeros(2 ** max(len(keys) - 1, 1).bit_length(), np.int32)  # 0: there is none
    next_time[by_key[:-1][is_same]] = by_key[1:][is_same]
    before = np.flatnonzero(next_time)
    after = next_time[before]
    is_first = np.ones(len(next_time), bool)
    is_first[after] = False
    # Put the requests in the order of those before them for the same key, the latest ahead. Then a repetition in
    # between stands ahead of a request, too, and is earlier.
    by_request_before = np.append(after[::-1], np.flatnonzero(is_first).astype(np.int32))
    distances = np.zeros(len(next_time), np.int32)
    distances[after] = after - before - smaller_ahead(by_request_before)[after]
    return distances[: len(keys)], next_time[: len(keys)] == 0


def smaller_ahead(order: np.ndarray) -> np.ndarray:
    """Return for each of the numbers 0 to 2ᵏ - 1, which `order` has once each, how many smaller ones stand before it.

    In the binary digits of two numbers there is one where they part, and there the smaller has 0. So go through the
    digits from the first to the last, and keep together, in order, the numbers that have not parted yet.
    """
    counts = np.zeros(len(order), np.int32)
    half = len(order) // 2
    while half:
        groups = order.reshape(-1, 2 * half)
        is_upper = (groups & half) > 0
        lower_ahead = np.cumsum(~is_upper, axis=1, dtype=np.int32)
        counts[groups[is_upper]] += lower_ahead[is_upper]
        order = np.hstack([groups[~is_upper].reshape(-1, half), groups[is_upper].reshape(-1, half)])
        half //= 2
    return counts
