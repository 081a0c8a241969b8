"""Distribution of caches: keys lie where the published programs say, and the curve of a trace is that of a real LRU."""

import gzip
import io
import re
import sys
from collections import OrderedDict
from functools import cache
from zlib import crc32

import numpy as np
import pytest

from distlib.caching import distribution as dist
from distlib.caching.distribution import placement, trace
from distlib.caching.distribution.__main__ import main
from distlib.exercise import exercises_of


def test_the_ring_is_that_of_nginx_if_it_hashes_like_nginx(monkeypatch):
    @cache
    def nginx(name, point=None):
        if point is None:
            return crc32(name.encode())
        before = nginx(name, point - 1) if point else 0
        return crc32(before.to_bytes(4, "little"), crc32(name.replace(":", "\0").encode()))

    monkeypatch.setattr(placement, "hash_of", nginx)
    ring = dist.ring(["127.0.0.1:7777", "127.0.0.1:7778"], points=160)
    found = {
        "/some/path": 7778,
        "/some/longer/path": 7777,
        "/sad/zaidoon": 7778,
        "/g": 7777,
        "/pingora/team/is/cool/and/this/is/a/long/uri": 7778,
        "/i/am/not/confident/in/this/code": 7777,
    }
    assert {path: int(dist.on_ring(path, ring)[-4:]) for path in found} == found  # as in Cloudflare's pingora-ketama


def murmur3(text, seed=0):
    """MurmurHash3, 32 bits, by Austin Appleby."""
    data, number = text.encode(), seed
    whole = len(data) // 4 * 4
    for start in range(0, len(data), 4):
        part = int.from_bytes(data[start : start + 4], "little") * 0xCC9E2D51 % 2**32
        number ^= (part << 15 | part >> 17) * 0x1B873593 % 2**32
        if start < whole:
            number = ((number << 13 | number >> 19) * 5 + 0xE6546B64) % 2**32
    number ^= len(data)
    for shift, factor in ((16, 0x85EBCA6B), (13, 0xC2B2AE35), (16, 1)):
        number = (number ^ number >> shift) * factor % 2**32
    return number


def test_rendezvous_hashing_is_that_of_pymemcache_if_it_hashes_like_pymemcache(monkeypatch):
    assert (murmur3("6666"), murmur3("6666", 10)) == (1361238019, 2981722772)
    monkeypatch.setattr(placement, "hash_of", lambda *words: murmur3("-".join(words)))
    keys = ["ok", "mykey", "wat", "lol"]
    assert [dist.rendezvous(key, "012") for key in keys] == ["0", "1", "2", "2"]
    assert [dist.rendezvous(key, "0123") for key in keys] == ["0", "1", "2", "3"]


def test_a_ring_moves_only_what_must_move():
    rings = cache(lambda servers: dist.ring(servers))
    assert dist.exercises.place.hint(lambda key, servers: dist.on_ring(key, rings(tuple(servers)))) is None


def test_models_have_the_reference_values():
    assert dist.hit_ratio(dist.zipf(10_000, 0.8), 100) == pytest.approx(0.1566246358)
    assert dist.hit_ratio(dist.zipf(8), 3) == pytest.approx(0.5316730884)  # exact for so small a cache: 0.5356
    assert dist.fullest_on_ring(10, 1) == pytest.approx(2.928968254)
    assert dist.fullest_on_ring(10, 100) == pytest.approx(1.159426379)


def test_a_cache_with_room_for_all_keys_answers_all_requests_and_one_without_room_none():
    for popularity in (dist.zipf(1), dist.zipf(100), dist.zipf(100, 100), dist.zipf(100, 0)):
        assert dist.hit_ratio(popularity, 0) == 0
        assert dist.hit_ratio(popularity, len(popularity)) == dist.hit_ratio(popularity, 10**9) == 1
    assert dist.hit_ratio(dist.zipf(100, 0), 50) == pytest.approx(0.5)
    assert dist.hit_ratio(dist.zipf(100, 100), 2) == pytest.approx(1)


def test_with_many_points_no_server_holds_much_more_than_another():
    assert dist.fullest_on_ring(1, 10**9) == pytest.approx(1)
    assert dist.fullest_on_ring(10**6, 1) == pytest.approx(sum(1 / server for server in range(1, 10**6 + 1)))
    # The greatest of ten normal variables lies 1.5388 standard deviations above their mean.
    assert dist.fullest_on_ring(10, 10**6) == pytest.approx(1 + 1.5388e-3, abs=1e-5)


NONSENSE = {
    "counts for chances": (lambda: dist.hit_ratio(np.array([5, 3, 2]), 1), "`popularity` must be chances"),
    "a negative chance": (lambda: dist.hit_ratio(np.array([1.5, -0.5]), 1), "`popularity` must be chances"),
    "less than no room": (lambda: dist.hit_ratio(dist.zipf(9), -1), r"`entries` must be in \[0, .*\], got -1"),
    "no keys": (lambda: dist.zipf(0), r"`keys` must be a whole number in \[1, 1,000,000,000,000\], got 0"),
    "no exponent": (lambda: dist.zipf(9, np.nan), r"`exponent` must be in \[-inf, inf\], got nan"),
    "no servers": (lambda: dist.fullest_on_ring(0, 1), "`servers` must be a whole number in"),
    "no points": (lambda: dist.fullest_on_ring(10, 0), "`points` must be a whole number in"),
    "no caches": (lambda: dist.work(0), "`servers` must be a whole number in"),
    "less than nothing": (lambda: dist.hit_ratio_curve([1, 2, 1])(-1), "`entries` must be at least 0, got -1"),
    "entries of no size": (lambda: dist.hit_ratio_curve([1, 2, 1]).table(entry_bytes=0), "`entry_bytes` must"),
    "no keys to follow": (lambda: dist.hit_ratio_curve([1, 2, 1], most_keys=0), "`most_keys` must be at least 1"),
}


@pytest.mark.parametrize("name", NONSENSE)
def test_models_refuse_nonsense_and_say_why(name):
    ask, told = NONSENSE[name]
    with pytest.raises(ValueError, match=told):
        ask()


def lru(keys, entries):
    """Return the hit ratio of a plain cache."""
    held, hits = OrderedDict(), 0
    for key in keys:
        hits += key in held
        held[key] = None
        held.move_to_end(key)
        if len(held) > entries:
            held.popitem(last=False)
    return hits / len(keys)


@pytest.mark.parametrize("seed", range(40))
def test_the_curve_is_that_of_a_plain_cache(seed):
    random = np.random.default_rng(seed)
    keys = random.integers(0, random.integers(1, 60), random.integers(1, 1000)).tolist()
    curve = dist.hit_ratio_curve(keys, most_keys=64)  # so that it is counted in several parts
    sizes = [1, 2, 3, 5, 10, 30, 100]
    assert curve(sizes) == pytest.approx([lru(keys, size) for size in sizes])
    assert (curve.requests, curve.keys, curve.share) == (len(keys), len(set(keys)), 1)


def test_a_sample_of_the_keys_has_nearly_the_same_curve():
    asked = dist.seasons(days=8)
    exact, estimate = dist.hit_ratio_curve(asked), dist.hit_ratio_curve(asked, most_keys=2048)
    assert estimate.share <= 1 / 8
    assert estimate.keys == pytest.approx(exact.keys, rel=0.05)
    sizes = np.arange(500, 20_000, 500)
    assert np.abs(exact(sizes) - estimate(sizes)).max() < 0.03


FILES = {
    "lines": (b"a\nb\na\n", None),
    "no line feed at the end": (b"a\nb\na", None),
    "lines from Windows": (b"a\r\nb\r\na", None),
    "a mark at the beginning": (b"\xef\xbb\xbfa\nb\na\n", None),
    "packed": (gzip.compress(b"a\nb\na\n"), None),
    "packed, with a mark": (gzip.compress(b"\xef\xbb\xbfkey,n\na,1\nb,2\na,3\n"), "key"),
    "a column at the end": (b"n,key\r\n1,a\r\n2,b\r\n3,a", "key"),
    "quoted further down": (b'a,1\r\n"b\n,",2\r\na,3\r\n', 1),
    "no text": (b"\xff\n\xfe\n\xff\n", None),
    "a column by name": (b"time,key\n1,a\n2,b\n3,a\n", "key"),
    "a column by number": (b"1,a\n2,b\n3,a\n", 2),
    "quoted fields": (b'key,n\r\n"a, ""1""\nof 2",1\r\nb,2\r\n"a, ""1""\nof 2",3\r\n', "key"),
    "a column that is no text": (b"key\n\xff\n\xfe\n\xff\n", "key"),
}


@pytest.mark.parametrize("name", FILES)
def test_a_file_is_read_as_it_comes(name, tmp_path, monkeypatch):
    data, column = FILES[name]
    path = tmp_path / "trace"
    path.write_bytes(data)
    monkeypatch.setattr(trace, "BLOCK_BYTES", 1)  # so that it is read in several parts
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BufferedReader(io.BytesIO(data))))
    for source in (path, str(path), "-"):
        curve = dist.hit_ratio_curve(source, column)
        assert (curve.requests, curve.keys, curve(1), curve(2)) == (3, 2, 0, pytest.approx(1 / 3))


BAD = {
    "nothing": (b"", None, "there is no key"),
    "nothing, as CSV": (b"", "key", "line 1 names no column 'key', but nothing"),
    "only names": (b"key\n", "key", "there is no key"),
    "an empty line": (b"a\n" * 10 + b"\na\n", None, "line 11 is empty"),
    "an unknown column": (b"time,user\n1,a\n", "key", "line 1 names no column 'key', but time, user"),
    "a column before the first": (b"a,1\n", 0, "`column` must be a name or at least 1, got 0"),
    "a short line": (b"time,key\n" + b"1,a\n" * 9 + b"2\n", "key", "line 11 has nothing in column 2"),
    "an empty field, after one of two lines": (b'key,n\n"a\nb",1\n,2\n', "key", "line 4 has nothing in column 1"),
    "an open quote": (b'key\na\n"b\nc\n', "key", "line 3 is not CSV: unexpected end of data"),
}


@pytest.mark.parametrize("name", BAD)
def test_a_bad_line_is_named(name, tmp_path, monkeypatch):
    data, column, told = BAD[name]
    monkeypatch.setattr(trace, "BLOCK_BYTES", 5)
    path = tmp_path / "trace.csv"
    path.write_bytes(data)
    with pytest.raises(ValueError, match=f"^{re.escape(f'{path}: {told}')}$"):
        dist.hit_ratio_curve(path, column)


def test_the_command_line_prints_the_curve_or_says_what_is_wrong(tmp_path, capsys, monkeypatch):
    path = tmp_path / "trace.csv"
    path.write_text("1,a\n2,b\n3,a\n")
    main([str(path), "--column", "2", "--entries", "1", "2000", "--entry-bytes", "5000"])
    assert "3 requests for 2 keys" in (told := capsys.readouterr().out)
    assert "2,000       10 MB      33.3%" in told
    with pytest.raises(SystemExit, match="2"):
        main([str(path), "--column", "key"])
    assert "line 1 names no column 'key', but 1, a" in capsys.readouterr().err


@pytest.mark.parametrize("exercise", exercises_of(dist.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)
