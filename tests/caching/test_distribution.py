"""Cache distribution: placement matches published implementations, and hit ratio curves match a real LRU cache."""

import io
import re
import sys
from collections import OrderedDict
from functools import cache
from zlib import crc32

import numpy as np
import pytest

from distlib import explore, simulate
from distlib.caching import coherence
from distlib.caching import distribution as dist
from distlib.caching.distribution import placement, trace
from distlib.caching.distribution.__main__ import main
from distlib.exercise import exercises_of


def test_the_ring_matches_nginx_given_the_same_hash_function(monkeypatch):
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


def test_rendezvous_hashing_matches_pymemcache_given_the_same_hash_function(monkeypatch):
    assert (murmur3("6666"), murmur3("6666", 10)) == (1361238019, 2981722772)
    monkeypatch.setattr(placement, "hash_of", lambda *words: murmur3("-".join(words)))
    keys = ["ok", "mykey", "wat", "lol"]
    assert [dist.rendezvous(key, "012") for key in keys] == ["0", "1", "2", "2"]
    assert [dist.rendezvous(key, "0123") for key in keys] == ["0", "1", "2", "3"]


def test_consistent_hashing_moves_only_the_keys_that_must_move():
    rings = cache(lambda servers: dist.ring(servers))
    assert dist.exercises.place.hint(lambda key, servers: dist.on_ring(key, rings(tuple(servers)))) is None


def test_models_have_the_reference_values():
    assert dist.hit_ratio(dist.zipf(10_000, 0.8), 100) == pytest.approx(0.1566246358)
    assert dist.hit_ratio(dist.zipf(8), 3) == pytest.approx(0.5316730884)  # exact for so small a cache: 0.5356
    assert dist.ring_imbalance(10, 1) == pytest.approx(2.928968254)
    assert dist.ring_imbalance(10, 100) == pytest.approx(1.159426379)


def test_the_hit_ratio_is_one_if_all_keys_fit_and_zero_if_none_do():
    for popularity in (dist.zipf(1), dist.zipf(100), dist.zipf(100, 100), dist.zipf(100, 0)):
        assert dist.hit_ratio(popularity, 0) == 0
        assert dist.hit_ratio(popularity, len(popularity)) == dist.hit_ratio(popularity, 10**9) == 1
    assert dist.hit_ratio(dist.zipf(100, 0), 50) == pytest.approx(0.5)
    assert dist.hit_ratio(dist.zipf(100, 100), 2) == pytest.approx(1)


def test_many_virtual_nodes_balance_the_ring():
    assert dist.ring_imbalance(1, 10**9) == pytest.approx(1)
    assert dist.ring_imbalance(10**6, 1) == pytest.approx(sum(1 / server for server in range(1, 10**6 + 1)))
    # The expected maximum of ten normal variables is 1.5388 standard deviations above their mean.
    assert dist.ring_imbalance(10, 10**6) == pytest.approx(1 + 1.5388e-3, abs=1e-5)


NONSENSE = {
    "counts, not probabilities": (lambda: dist.hit_ratio(np.array([5, 3, 2]), 1), "`popularity` must be probabilities"),
    "a negative probability": (lambda: dist.hit_ratio(np.array([1.5, -0.5]), 1), "`popularity` must be probabilities"),
    "a negative capacity": (lambda: dist.hit_ratio(dist.zipf(9), -1), r"`entries` must be in \[0, .*\], got -1"),
    "no keys": (lambda: dist.zipf(0), r"`keys` must be a whole number in \[1, 1,000,000,000,000\], got 0"),
    "no exponent": (lambda: dist.zipf(9, np.nan), r"`exponent` must be in \[-inf, inf\], got nan"),
    "no servers": (lambda: dist.ring_imbalance(0, 1), "`servers` must be a whole number in"),
    "no points": (lambda: dist.ring_imbalance(10, 0), "`points` must be a whole number in"),
    "no caches": (lambda: dist.effective_capacity(0), "`servers` must be a whole number in"),
    "a negative size": (lambda: dist.hit_ratio_curve([1, 2, 1])(-1), "`entries` must be at least 0, got -1"),
    "zero-byte entries": (lambda: dist.hit_ratio_curve([1, 2, 1]).table(entry_bytes=0), "`entry_bytes` must"),
    "an empty sample": (lambda: dist.hit_ratio_curve([1, 2, 1], most_keys=0), "`most_keys` must be at least 1"),
}


@pytest.mark.parametrize("name", NONSENSE)
def test_models_reject_invalid_arguments_by_name(name):
    ask, told = NONSENSE[name]
    with pytest.raises(ValueError, match=told):
        ask()


def lru(keys, entries):
    """Return the hit ratio of a straightforward LRU cache."""
    held, hits = OrderedDict(), 0
    for key in keys:
        hits += key in held
        held[key] = None
        held.move_to_end(key)
        if len(held) > entries:
            held.popitem(last=False)
    return hits / len(keys)


@pytest.mark.parametrize("seed", range(40))
def test_the_curve_matches_a_simulated_lru_cache(seed):
    random = np.random.default_rng(seed)
    keys = random.integers(0, random.integers(1, 60), random.integers(1, 1000)).tolist()
    curve = dist.hit_ratio_curve(keys, most_keys=64)  # small enough to force several batches
    sizes = [1, 2, 3, 5, 10, 30, 100]
    assert curve(sizes) == pytest.approx([lru(keys, size) for size in sizes])
    assert (curve.requests, curve.keys, curve.share) == (len(keys), len(set(keys)), 1)


def test_sampling_keys_gives_nearly_the_same_curve():
    asked = dist.seasons(days=8)
    exact, estimate = dist.hit_ratio_curve(asked), dist.hit_ratio_curve(asked, most_keys=2048)
    assert estimate.share <= 1 / 8
    assert estimate.keys == pytest.approx(exact.keys, rel=0.05)
    sizes = np.arange(500, 20_000, 500)
    assert np.abs(exact(sizes) - estimate(sizes)).max() < 0.03


FILES = {
    "lines": (b"a\nb\na\n", None),
    "no line feed at the end": (b"a\nb\na", None),
    "Windows line endings": (b"a\r\nb\r\na", None),
    "a byte order mark": (b"\xef\xbb\xbfa\nb\na\n", None),
    "a column at the end": (b"n,key\r\n1,a\r\n2,b\r\n3,a", "key"),
    "quoted further down": (b'a,1\r\n"b\n,",2\r\na,3\r\n', 1),
    "invalid UTF-8": (b"\xff\n\xfe\n\xff\n", None),
    "a column by name": (b"time,key\n1,a\n2,b\n3,a\n", "key"),
    "a column by number": (b"1,a\n2,b\n3,a\n", 2),
    "quoted fields": (b'key,n\r\n"a, ""1""\nof 2",1\r\nb,2\r\n"a, ""1""\nof 2",3\r\n', "key"),
    "invalid UTF-8 in a column": (b"key\n\xff\n\xfe\n\xff\n", "key"),
}


@pytest.mark.parametrize("name", FILES)
def test_each_supported_file_format_is_read(name, tmp_path, monkeypatch):
    data, column = FILES[name]
    path = tmp_path / "trace"
    path.write_bytes(data)
    monkeypatch.setattr(trace, "BLOCK_BYTES", 1)  # forces several blocks
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BufferedReader(io.BytesIO(data))))
    for source in (path, str(path), "-"):
        curve = dist.hit_ratio_curve(source, column)
        assert (curve.requests, curve.keys, curve(1), curve(2)) == (3, 2, 0, pytest.approx(1 / 3))


BAD = {
    "an empty file": (b"", None, "the trace contains no keys"),
    "an empty CSV file": (b"", "key", "the header has no column 'key'; its columns are: (none)"),
    "only a header": (b"key\n", "key", "the trace contains no keys"),
    "an unknown column": (b"time,user\n1,a\n", "key", "the header has no column 'key'; its columns are: time, user"),
    "a column before the first": (b"a,1\n", 0, "`column` must be a name or at least 1, got 0"),
    "a short line": (
        b"time,key\n" + b"1,a\n" * 9 + b"2\n",
        "key",
        "line 11 has no value in column 2. To leave out the lines without a key, pass --skip-empty",
    ),
    "an empty field after a multiline field": (
        b'key,n\n"a\nb",1\n,2\n',
        "key",
        "line 4 has no value in column 1. To leave out the lines without a key, pass --skip-empty",
    ),
    "an unclosed quote": (b'key\na\n"b\nc\n', "key", "line 3 is not valid CSV: unexpected end of data"),
}


@pytest.mark.parametrize("name", BAD)
def test_a_malformed_trace_is_reported_with_its_file_and_line(name, tmp_path, monkeypatch):
    data, column, told = BAD[name]
    monkeypatch.setattr(trace, "BLOCK_BYTES", 5)
    path = tmp_path / "trace.csv"
    path.write_bytes(data)
    with pytest.raises(ValueError, match=f"^{re.escape(f'{path}: {told}')}$"):
        dist.hit_ratio_curve(path, column)


def test_the_command_prints_the_curve_or_an_error(tmp_path, capsys, monkeypatch):
    path = tmp_path / "trace.csv"
    path.write_text("1,a\n2,b\n3,a\n", "utf-8")
    main([str(path), "--column", "2", "--entries", "1", "2000", "--entry-bytes", "5000"])
    assert "3 requests for 2 keys" in (told := capsys.readouterr().out)
    assert "2,000       10 MB      33.3%" in told
    with pytest.raises(SystemExit, match="2"):
        main([str(path), "--column", "key"])
    assert "the header has no column 'key'; its columns are: 1, a" in capsys.readouterr().err


@pytest.mark.parametrize("exercise", exercises_of(dist.exercises).values(), ids=lambda exercise: exercise.identifier)
def test_exercises_accept_right_answers_and_diagnose_wrong_ones(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    assert all(hint in exercise.hint(answer) for answer, hint in exercise.wrong)


@pytest.mark.parametrize("exponent", [0.6, 1.2])
def test_ches_approximation_matches_a_simulated_lru_cache(exponent):
    popularity = dist.zipf(1000, exponent)
    keys = np.random.default_rng(1).choice(1000, 100_000, p=popularity).tolist()
    assert dist.hit_ratio(popularity, 100) == pytest.approx(lru(keys, 100), abs=0.005)


EXAM_RING = [1, 6, 12, 19, 23, 28]


def chord_answers(members, bits, lookups):
    run = simulate(dist.chord_ring(members, bits, lookups), seed=1, record=False)
    return [answer for node in run.world.of(dist.ChordNode) for answer in node.answers]


@pytest.mark.parametrize("members", [[7], [0, 31], EXAM_RING])
def test_every_chord_lookup_finds_the_keys_successor(members):
    answers = chord_answers(members, 5, [(member, key) for member in members for key in range(32)])
    assert len(answers) == 32 * len(members)
    for answer in answers:
        assert answer.owner == min(members, key=lambda member: (member - answer.key) % 32)


def test_on_a_full_ring_a_lookup_takes_one_hop_for_each_set_bit_of_the_distance():
    answers = chord_answers(range(64), 6, [(0, key) for key in range(64)])
    assert {answer.key: len(answer.path) - 1 for answer in answers} == {
        key: ((key - 1) % 64).bit_count() for key in range(64)
    }


@pytest.mark.parametrize("nodes", [64, 1024])
def test_the_mean_path_length_is_within_half_a_hop_of_the_published_value(nodes):
    assert np.mean(dist.lookup_hops(nodes, bits=24, seed=2)) == pytest.approx(np.log2(nodes) / 2, abs=0.5)


def test_the_finger_tables_and_the_lookup_match_the_solution():
    tables = dist.finger_tables(EXAM_RING, bits=5)
    assert (tables[12], tables[28]) == ((19, 19, 19, 23, 28), (1, 1, 1, 6, 12))
    assert chord_answers(EXAM_RING, 5, [(12, 5)]) == [dist.Found(5, 6, (12, 28, 1))]


def test_a_lookup_with_only_successor_pointers_is_correct_but_slower():
    ring = dist.chord_ring(EXAM_RING, 5, [(12, 5)])
    ring = {name: dist.ChordNode(node.identifier, node.fingers[:1], node.keys) for name, node in ring.items()}
    assert simulate(ring, seed=1).nodes["n12"].answers == (dist.Found(5, 6, (12, 19, 23, 28, 1)),)


@pytest.mark.parametrize(
    ("members", "keys", "fingers"),
    [
        ([1, 6, 9, 12, 19, 23, 28], range(7, 10), {(1, 3), (6, 0), (6, 1), (23, 4)}),
        ([1, 6, 12, 23, 28], range(13, 20), {(1, 4), (6, 3), (12, 0), (12, 1), (12, 2)}),
    ],
)
def test_a_join_or_a_failure_changes_the_keys_and_fingers_in_the_solution(members, keys, fingers):
    before, after = dist.finger_tables(EXAM_RING, 5), dist.finger_tables(members, 5)
    assert {
        (node, i) for node in before.keys() & after for i in range(5) if before[node][i] != after[node][i]
    } == fingers
    assert [key for key in range(32) if dist.successor_of(key, EXAM_RING) != dist.successor_of(key, members)] == [*keys]


@pytest.mark.parametrize(
    ("members", "lookups"), [([], []), ([3, 3], []), ([32], []), ([3], [(4, 0)]), ([3], [(3, 32)])]
)
def test_an_invalid_chord_ring_is_rejected(members, lookups):
    with pytest.raises(ValueError, match=r"`(members|lookups)` must"):
        dist.chord_ring(members, 5, lookups)


class AdoptsAnySuccessor(dist.RingMember):
    def is_closer(self, node):
        return True


class IgnoresNotify(dist.RingMember):
    def on_notify(self, sender, node):
        return self, ()


def test_stabilization_is_safe_and_live_and_needs_both_of_its_rules():
    def check(member):
        return explore(
            dist.joining_ring([30, 41], [36], member),
            always={"safe": dist.no_member_skipped},
            eventually={"live": dist.ring_is_correct},
            stop_at_violation=True,
        )

    check(dist.RingMember).require_holds()
    assert set(check(AdoptsAnySuccessor).violations) == {"safe"}
    assert set(check(IgnoresNotify).violations) == {"live"}


@pytest.mark.parametrize("seed", range(3))
def test_stabilization_links_in_several_concurrent_newcomers(seed):
    ring = dist.joining_ring([30, 41], newcomers=[2, 33, 36, 39, 60])
    assert dist.ring_is_correct(
        simulate(ring, seed=seed, until_seconds=20, always={"safe": dist.no_member_skipped}).world
    )


@pytest.mark.parametrize(("revokes_tokens", "value"), [(False, 9), (True, None)])
def test_a_flush_keeps_out_a_fill_in_flight_only_if_it_revokes_the_tokens(revokes_tokens, value):
    hidden, (saved,) = coherence.Cache().on_start(None)
    _, (miss,) = hidden.on_get("Ann")  # Ann then reads 9, and the tenth sale's invalidation goes to the runner-up
    flushed = coherence.Cache().on_start(saved.value)[0] if revokes_tokens else coherence.Cache(token=hidden.token)
    rejoined, _ = flushed.on_fill("Ann", 9, miss.message.token)
    assert rejoined.value == value


@pytest.mark.parametrize(("flushes_every_gainer", "seen"), [(False, 9), (True, 10)])
def test_a_second_fault_exposes_stale_values_unless_every_cache_that_gains_keys_is_flushed(flushes_every_gainer, seen):
    keys, caches = dist.KEYS[:1000], {server: {} for server in dist.TEN}
    members = dist.TEN
    for new_members, sold in [(dist.TEN[1:], 9), (dist.TEN, 10), (dist.TEN[1:], 10)]:
        homes = {key: dist.rendezvous(key, new_members) for key in keys}
        gainers = {home for key, home in homes.items() if home != dist.rendezvous(key, members)}
        assert gainers == (set(new_members) - set(members) or set(new_members))  # the newcomer, or all the survivors
        for server in gainers if flushes_every_gainer else gainers - set(members):
            caches[server].clear()
        is_sale, members = new_members == dist.TEN, new_members
        if is_sale:
            for key, home in homes.items():
                caches[home].pop(key, None)
        values = [caches[home].setdefault(key, sold) for key, home in homes.items()]
    assert min(values) == seen
