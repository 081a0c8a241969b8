"""The usual trace formats and compressions give the same curve as a plain list of keys, or a message that says why."""

from __future__ import annotations

import gzip
import struct
from random import Random

import pytest

from distlib.caching.distribution import hit_ratio_curve, trace
from distlib.caching.distribution.__main__ import main

KEYS = Random(1).choices(range(100, 130), k=200)
SIZES = range(32)


def rows(template, top="", end="\n"):
    return (top + "".join(template.format(time=time, key=key) + end for time, key in enumerate(KEYS))).encode()


@pytest.fixture
def read(tmp_path):
    def read(content, column=None, name="trace", **options):
        (tmp_path / name).write_bytes(content)
        return hit_ratio_curve(tmp_path / name, column, **options)

    return read


PLAIN = rows("{key}")
WEB_LOG = rows('::1 - - [01/Jul/1995:00:00:01 -0400] "GET /{key} HTTP/1.0" 200 {time} "-" "Mozilla (X11; a, b)"')
ORACLE = b"".join(struct.pack("<IQIq", time, key, 512, -1) for time, key in enumerate(KEYS))
MAGIC = struct.pack("<Q", 0x123456789ABCDEF0)
LCS = (MAGIC + struct.pack("<Q", 2)).ljust(8184, b"\0") + MAGIC
LCS += b"".join(struct.pack("<IQIIq", time, key, 512, 0, -1) for time, key in enumerate(KEYS))

READABLE = {
    "empty lines": (b"\n" + rows("{key}", end="\n\n"), None),
    "trailing spaces": (PLAIN.replace(b"\n", b" \n", 50), None),
    "carriage returns": (rows("{key}", end="\r"), None),
    "a comment and a heading": (rows("{key}", "# from the shop\nKey\n"), None),
    "hashtags": (rows("#{key}"), None),
    "keys with a space": (rows("user {key}"), None),
    "keys with a space, as column 1": (rows("user {key}"), 1),
    "UTF-16 without a byte order mark": (PLAIN.decode().encode("utf-16-le"), None),
    "spaces": (rows("{time} {key} 512"), 2),
    "aligned columns": (rows("{time:>6}   {key} 512", "time     key size\n"), "key"),
    "spaces and quotes": (rows('{time} "a {key}" 512'), 2),
    "tabs": (rows("{key}\t{time}"), 1),
    "bars": (rows("{time}|{key}"), 2),
    "decimal commas": (rows("{time},5;{key};0,5"), 2),
    "a header, by number": (rows("{time},{key}", "when,what\n"), 2),
    "a title, by number": (rows("{time},{key}", "Requests,\n\nwhen,what\n"), 2),
    "a title, by name": (rows("{time},{key}", "Requests by key\n\ntime,key\n") + b",\n", "key"),
    "a header in a comment": (rows("{time}, {key}", "# time, object\n"), "object"),
    "concatenated tables": (rows("{time},{key}", "time,key\n").replace(b"\n99,", b"\ntime,key\n99,"), "key"),
    "JSON lines": (rows('{{"time": {time}, "request": {{"key": {key}}}}}'), "request.key"),
    "Twitter": (rows("{time},a,b:{key},7,100,3,get,0"), None),
    "LIRS": (b"*\n" + PLAIN + b"*\n\n", None),
    "a web server log": (WEB_LOG, None),
    "a web server log, by number": (WEB_LOG, 7),
    "oracleGeneral": (ORACLE, None),
    "lcs": (LCS, None),
}


@pytest.mark.parametrize("block_bytes", [7, trace.BLOCK_BYTES])
@pytest.mark.parametrize("name", READABLE)
def test_a_trace_gives_the_same_curve_in_every_format(name, block_bytes, read, monkeypatch):
    monkeypatch.setattr(trace, "BLOCK_BYTES", block_bytes)
    curve = read(*READABLE[name])
    assert (curve.requests, [*curve(SIZES)]) == (len(KEYS), [*hit_ratio_curve(KEYS)(SIZES)])


REFUSED = {
    "spaces": (rows("{time} {key} 512"), None, "appears to have 3 columns"),
    "a log of varying width": (rows("12:00:{time} got {key}").replace(b"10\n", b"10 again\n"), None, "columns"),
    "ARC under another name": (rows("{key} 8 0 {time}"), None, "pass --arc"),
    "JSON lines": (rows('{{"key": {key}}}'), None, "a JSON object on each line"),
    "a missing JSON field": (rows('{{"key": {key}}}') + b'{"a": 1}', "key", "line 201 has no value in the field"),
    "a JSON document": (rows("{key},", "[\n") + b"1]", None, "one JSON document"),
    "two columns of one name": (b"key,key\n1,2\n", "key", "several columns called 'key'"),
    "binary": (Random(1).randbytes(2400), None, "the file is binary"),
    "an array of integers": (struct.pack("<198q", *sorted(KEYS)[:198]), None, "the file is binary"),
    "a null byte": (PLAIN + b"\0\n", None, "line 201 contains a null byte"),
    "a partial record": (ORACLE[:-1], None, "ends in the middle of a 24-byte record"),
    "JSON on one line": (b'["a", "b", "a"]', None, "each request on its own line"),
    "a long line": (b"a\n" + b"b" * (2**20 + 1), None, "line 2 is longer than the limit of 1 MiB"),
}


@pytest.mark.parametrize("name", REFUSED)
def test_an_unreadable_trace_is_refused_with_the_cause(name, read):
    content, column, message = REFUSED[name]
    with pytest.raises(ValueError, match=message):
        read(content, column)


def test_an_arc_trace_requests_ranges_of_blocks(read, tmp_path, capsys):
    content = b"10 3 0 0\n11 4 0 1\n"
    curve = read(gzip.compress(content), name="P1.lis.gz")
    assert (curve.requests, curve.keys) == (7, 5)
    (tmp_path / "blocks").write_bytes(content)
    main([str(tmp_path / "blocks"), "--arc"])
    assert "7 requests for 5 keys" in capsys.readouterr().out
    with pytest.raises(ValueError, match="line 1: a request for 9,999,999,999 blocks exceeds the limit"):
        read(b"1 9999999999 0 0\n", arc=True)


@pytest.mark.parametrize("template", ["t={time} key={key}", "req-{time:04x} k{key}", "c{client} k{key}"])
def test_a_line_with_several_fields_is_refused_with_the_column_that_works(template, read):
    content = "\n".join(template.format(time=time, key=key, client=time % 3) for time, key in enumerate(KEYS)).encode()
    with pytest.raises(ValueError, match="as in --column 2,"):
        read(content)
    assert [*read(content, 2)(SIZES)] == [*hit_ratio_curve(KEYS)(SIZES)]


def test_lines_that_never_repeat_are_refused_only_if_they_may_hold_a_time(read):
    with pytest.raises(ValueError, match=r"no line occurs twice.*--column all"):
        read(rows("{time}:{key}"))
    assert read(rows("{time}:{key}"), "all")(200) == read(rows("user:{time}"))(200) == 0


def test_long_rows_and_empty_keys_are_reported_together_with_their_options(read):
    content = b"key,size\n/a?at=1,2,9\n/a?at=1,3,9\n,9\n"
    with pytest.raises(ValueError, match=r"(?s)line 2 has 3 fields.*--extra-fields.*line 4 has no value.*--skip-empty"):
        read(content, "key")
    assert [read(content, "key", skip_empty=True, extra_fields=how)(9) for how in ("key", "ignore")] == [0, 0.5]


def test_empty_keys_in_json_are_not_one_key(read):
    content = b'{"key": "a"}\n{"key": ""}\n{"key": ""}\n'
    with pytest.raises(ValueError, match=r"line 2 has no value.*--skip-empty"):
        read(content, "key")
    assert read(content, "key", skip_empty=True)(9) == 0


def test_the_table_reports_skipped_lines(read):
    assert "Lines skipped because they have no URL: 1." in read(WEB_LOG + b"garbage\n").table()
    assert read(PLAIN).notes == ()
