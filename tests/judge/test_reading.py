"""A history gets the same verdict in every format, however an editor or a spreadsheet saved it."""

from __future__ import annotations

from pathlib import Path

import pytest

from distlib.judge import judge
from tests.judge.reading import read_records

TABLE = "process,f,value,start,end\na,write,1,1,2\nb,read,1,3,4\n"
"""A linearizable history. It stops being linearizable if the read returns 2."""


def answer(text: str, **options: object) -> str:
    return str(judge(text, **options)).split("\n")[1].partition(":")[0]  # type: ignore[arg-type]


@pytest.mark.parametrize(
    "change",
    [
        lambda text: text.replace(",", ";"),
        lambda text: text.replace(",", "\t"),
        lambda text: text.replace(",", " , "),
        lambda text: text.replace("\n", "\r\n"),
        lambda text: text.replace("process,f", " Process,F "),
        lambda text: text.replace("process,f,value,start,end", "client,op,value,call,return"),
        lambda text: text.replace("process,f,value,start,end", "Client ID,operation,Argument,start time (ms),end_time"),
        lambda text: f"Test of the lock service\n\n{text}",
        lambda text: f"sep=;\n{text}".replace(",", ";"),
        lambda text: text.replace("\n", ",,\n") + ",,,,,,\n",
        lambda text: text.replace("1,2\n", "2024-05-01T10:00:01,2024-05-01 10:00:02.5\n").replace(
            "3,4\n", "2024-05-01T10:00:03,2024-05-01T10:00:04\n"
        ),
    ],
)
def test_a_table_is_read_as_spreadsheets_save_it(change: object) -> None:
    assert answer(change(TABLE)) == "linearizable"  # type: ignore[operator]
    wrong = TABLE.replace("read,1", "read,2")
    assert answer(change(wrong)) == "not linearizable"  # type: ignore[operator]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_a_file_is_read_as_windows_saves_it(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "history.csv"
    file.write_text(TABLE.replace("a,", "Zoë,"), encoding=encoding)
    assert "Zoë: write 1" in str(judge(file))


def test_an_unrecognized_column_must_be_named() -> None:
    text = TABLE.replace("process", "caller")
    with pytest.raises(ValueError, match=r"line 2: .* pass --column process=NAME"):
        judge(text)
    assert answer(text, columns={"process": "caller"}) == "linearizable"


def test_a_value_with_a_comma_needs_quotes() -> None:
    with pytest.raises(
        ValueError, match="line 3 has 6 cells, but line 1 names 5 columns: put quotes around any value that"
    ):
        judge(TABLE.replace("b,read,1", "b,cas,[1,2]"))


@pytest.mark.parametrize("text", [TABLE, TABLE.replace("a,write", "\n\n\na,write"), f"A title\n\n{TABLE}"])
def test_line_numbers_count_titles_and_empty_lines(text: str) -> None:
    line = text.split("\n").index("b,read,1,3,4") + 1
    with pytest.raises(ValueError, match=f"line {line}: a time must be a number"):
        judge(text.replace("3,4", "3,soon"))


@pytest.mark.parametrize("indent", [None, 2])
def test_an_object_may_take_several_lines(indent: int | None) -> None:
    objects = [{"process": 0, "f": "write", "value": 1, "start": 1, "end": 2}] * 2
    text = "\n".join(str(one).replace("'", '"').replace(", ", ",\n" if indent else ", ") for one in objects)
    assert [record.line for record in read_records(text)] == [1, 6 if indent else 2]


# Times.

BEFORE = """
{"process": "b", "type": "invoke", "f": "read", "time": 45}
{"process": "b", "type": "ok", "f": "read", "value": 1, "time": 50}
{"process": "a", "type": "invoke", "f": "write", "value": 1, "time": 10}
{"process": "a", "type": "ok", "f": "write", "value": 1, "time": 20}
{"process": "a", "type": "invoke", "f": "write", "value": 2, "time": 30}
{"process": "a", "type": "ok", "f": "write", "value": 2, "time": 40}
"""


def test_timestamps_take_precedence_over_line_order() -> None:
    assert answer(BEFORE) == "not linearizable"
    assert answer(BEFORE.replace('"value": 1, "time": 50', '"value": 2, "time": 50')) == "linearizable"
    # Log search tools often return the newest line first.
    assert answer("\n".join(sorted(BEFORE.split("\n"), key=lambda line: line[-3:], reverse=True))) == "not linearizable"


def test_concatenated_logs_are_ordered_by_their_timestamp_prefixes() -> None:
    line = "2024-05-01 10:00:{:02},500 INFO jepsen.util - {} {} {} {}"
    reader = [line.format(45, 1, ":invoke", ":read", "nil"), line.format(50, 1, ":ok", ":read", 1)]
    writer = [
        line.format(10 * n, 0, kind, ":write", (n + 1) // 2) for n, kind in enumerate([":invoke", ":ok"] * 2, start=1)
    ]
    assert answer("\n".join(reader + writer)) == answer("\n".join(writer + reader)) == "not linearizable"


@pytest.mark.parametrize("unit", ["{}", "1700000000.{:09}"])
def test_nanosecond_timestamps_keep_their_precision(unit: str) -> None:
    times = [unit.format(n if unit != "{}" else 1_700_000_000_000_000_000 + n) for n in range(1, 7)]
    rows = [
        f"a,write,{value},{begin},{end}" for value, begin, end in zip((1, 2), times[::2], times[1::2], strict=False)
    ]
    text = "\n".join(["process,f,value,start,end", *rows, f"b,read,1,{times[4]},{times[5]}"])
    assert answer(text) == "not linearizable"


def test_the_ties_option_orders_events_with_equal_timestamps() -> None:
    text = "\n".join(
        f'{{"process": "{who}", "type": "{kind}", "f": "{f}", "value": {value}, "time": {time}}}'
        for who, kind, f, value, time in [
            ("a", "invoke", "write", 1, 1), ("a", "ok", "write", 1, 2), ("a", "invoke", "write", 2, 2),
            ("a", "ok", "write", 2, 3), ("b", "invoke", "read", "null", 3), ("b", "ok", "read", 1, 4),
        ]
    )  # fmt: skip
    with pytest.raises(ValueError, match="line 5: events with equal timestamps may have happened in line order"):
        judge(text)
    assert (answer(text, ties="lines"), answer(text, ties="concurrent")) == ("not linearizable", "linearizable")


@pytest.mark.parametrize(
    ("start", "message"),
    [
        ("2024-02-30 10:00", "line 3: a time must be a number or a date, but '2024-02-30 10:00'"),
        ("2024-02-03 10:00", "times must have the same format, got 2024-02-03 10:00 after 1"),
        ("2024-02-03 10:00 CST", "CST is the name of several time zones"),
    ],
)
def test_an_ambiguous_timestamp_is_rejected(start: str, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        judge(TABLE.replace("b,read,1,3", f"b,read,1,{start}"))


def test_an_unambiguous_decimal_comma_is_accepted() -> None:
    text = TABLE.replace(",", ";").replace("1;2\n", "0,5;1,25\n")
    assert [(one.invoked, one.completed) for one in read_records(text)] == [(0.5, 1.25), (3, 4)]


# Clients.


def test_a_nil_process_is_not_a_client() -> None:
    text = "nil :info :start nil\n0 :invoke :write 1\n:nemesis :info :start nil\n0 :ok :write 1\n"
    assert len(read_records(text)) == 1
    with pytest.raises(ValueError, match="line 1: the field process is missing"):
        judge("{:process nil, :type :invoke, :f :read, :value nil}")


def test_starting_a_new_operation_abandons_an_unfinished_one() -> None:
    text = "process,f,value,start,end\na,write,1,1,\na,write,2,3,4\nb,read,1,5,6\n"
    assert answer(text) == "linearizable"
    assert answer(text.replace("read,1", "read,3")) == "not linearizable"
