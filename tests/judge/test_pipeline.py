"""End-to-end tests on small files, each representing a kind of history that is easy to misjudge or reject."""

from __future__ import annotations

from pathlib import Path

import pytest

from distlib.judge import judge, main
from distlib.judge._files.reading.edn import read_edn


def log(*events: str) -> str:
    """Return a text with an event on each line, such as "0 invoke write 3"."""
    return "\n".join(" ".join([who, f":{kind}", f":{f}", *rest]) for who, kind, f, *rest in map(str.split, events))


def answer(text: str, **options: object) -> str:
    return str(judge(text, **options)).split("\n")[1].partition(":")[0]  # type: ignore[arg-type]


# Correct histories that could be mistaken for violations.


def test_each_key_in_key_value_pairs_is_a_separate_object() -> None:
    text = log("0 invoke write [x 1]", "0 ok write [x 1]", "1 invoke read [y nil]", "1 ok read [y 0]")
    assert "a register for each key (line 3 has the form [key value])" in str(judge(text))
    assert answer(text) == "linearizable"
    assert answer(text.replace("y", "x")) == "not linearizable, key 'x'"


@pytest.mark.parametrize("elements", ["[2 1]", "#{1 2}", "(1 2)"])
def test_a_set_may_be_read_in_any_order(elements: str) -> None:
    adds = ["0 invoke add 1", "0 ok add 1", "0 invoke add 2", "0 ok add 2", "1 invoke read nil"]
    assert "on a set" in str(judge(log(*adds, f"1 ok read {elements}")))
    assert answer(log(*adds, f"1 ok read {elements}")) == "linearizable"
    assert answer(log(*adds, "1 ok read [2]")) == "not linearizable"


def test_a_value_may_be_a_list() -> None:
    text = log("0 invoke write [1 2 3]", "0 ok write [1 2 3]", "0 invoke read nil", "0 ok read [1 2 3]")
    assert answer(text) == "linearizable"


# Unusual histories that can still be checked.


@pytest.mark.parametrize("error", ["", '\t[:timed-out "no answer (500 ms)"]', "\tUnknown error (x"])
def test_an_error_message_after_the_value_need_not_be_edn(error: str) -> None:
    lines = ["0\t:invoke\t:read\tnil", "1\t:invoke\t:write\t3", f"1\t:info\t:write\t3{error}", "0\t:ok\t:read\t3"]
    assert answer("\n".join(lines)) == "linearizable"
    prefix = "2021-02-26 11:42:48,806{GMT}\tINFO\t[jepsen worker 1] jepsen.util: "
    assert answer("\n".join(prefix + line for line in lines)) == "linearizable"


def test_a_client_may_continue_after_a_timeout() -> None:
    first = ["0 invoke write 1", "0 ok write 1", "0 invoke write 2", "0 fail write :timed-out"]
    assert answer(log(*first, "0 invoke read nil", "0 ok read 2")) == "linearizable"


def test_extra_fields_in_an_event_are_ignored() -> None:
    nemesis = '{:process :nemesis, :type :info, :f :start, :value nil, :clock-offsets {"n1" 0.5}, :node #object[x 1/2]}'
    event = "#jepsen.history.Op{:index 1, :time 5, :process 0, :type %s, :f :read, :value 0, :final? true}"
    assert answer("\n".join([nemesis, event % ":invoke", event % ":ok"])) == "linearizable"


TRANSACTIONS = """
{:process 0, :type :invoke, :f :txn, :value [[:append x 1] [:append y 1]], :index 0}
{:process 1, :type :invoke, :f :txn, :value [[:r x nil] [:r y nil]], :index 1}
{:process 0, :type :ok, :f :txn, :value [[:append x 1] [:append y 1]], :index 2}
{:process 1, :type :ok, :f :txn, :value [[:r x [1]] [:r y nil]], :index 3}
"""


def test_transactions_are_checked_for_isolation_and_named_by_line() -> None:
    assert str(judge(TRANSACTIONS)).startswith(
        "2 operations by 2 clients, each a transaction.\n"
        "not consistent-view, nor repeatable-read, nor anything stronger\n"
        "G-single-item (a cycle with a single anti-dependency, as in read skew):\n"
        "  line 2 appended 1 to x before line 3 read x = [1]; but line 3 read y = [] before line 2 appended 1 to y\n"
        "these anomalies are allowed by read-uncommitted, read-committed"
    )


@pytest.mark.parametrize(
    "text",
    [
        '{"process": "a", "f": "write", "value": 3, "start": 0.1, "end": 0.2}\n'
        '{"process": "b", "f": "read", "value": 4, "start": 0.3, "end": 0.4}',
        "process,f,value,start,end\na,write,3,0.1,0.2\nb,read,4,0.3,0.4\n",
        "process,type,f,value\na,invoke,write,3\na,ok,write,3\nb,invoke,read,\nb,ok,read,4",
        '[{"process": 0, "type": "invoke", "f": "write", "value": 3}, {"process": 0, "type": "ok", "f": "write"},'
        ' {"process": 0, "type": "invoke", "f": "read"}, {"process": 0, "type": "ok", "f": "read", "value": 4}]',
    ],
)
def test_a_custom_log_can_be_json_or_csv(text: str) -> None:
    assert answer(text) == "not linearizable"
    assert answer(text.replace("4", "3")) == "linearizable"


# Malformed histories.


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (
            log("0 invoke write 1", "0 invoke write 2"),
            "line 2: 0 invokes write before its operation on line 1 completes",
        ),
        (log("0 invoke write 1", "1 ok write 1"), "line 2: 1 completes an operation that it never invoked"),
        (log("0 invoke write 1", "0 ok read 1"), "line 2: 0 completes read, but invoked write"),
        (
            log("0 invoke read [x nil]", "0 ok read [x 1]", "0 invoke read nil"),
            "line 1 names a key, .* line 3 does not",
        ),
        (log("0 invoke drain nil"), "line 1: the operation drain is unfamiliar"),
        ("{:process 0 :type :invoke\n :f :read", "line 1: { is never closed"),
        ("{:type :ok :f :read}", "line 1: the field process is missing"),
        ('{"process": 1, "type": "invoke", "f": "read"}\n{"process', "line 2: not JSON"),
        (
            '{"process": 1, "f": "read", "start": 1, "end": "x"}',
            "line 1: a time must be a number",
        ),
        (log("0 invoke txn [[:r x]]", "0 ok txn [[:r x]]"), r"line 2: a transaction must be \[\[:r key value\]"),
        ("nothing of the kind", "found no operations"),
    ],
)
def test_a_malformed_line_is_reported_with_its_number(text: str, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        judge(text)


def test_edn_values_are_parsed_with_their_line_numbers() -> None:
    text = '[1 -2N 3.5M "a\\n\\"" \\c :k sym nil true]\n; no\n#{1} #inst "2020" {:a [1]}'
    assert list(read_edn(text)) == [
        (1, (1, -2, "3.5M", 'a\n"', "\\c", ":k", "sym", None, True)),
        (3, frozenset({1})),
        (3, "2020"),
        (3, {":a": (1,)}),
    ]


# The command.


def test_the_command_prints_and_draws_the_verdict_and_sets_the_exit_status(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file, picture = tmp_path / "history.edn", tmp_path / "conflict.html"
    file.write_text(TRANSACTIONS, encoding="utf-8")
    assert main([str(file), "--picture", str(picture)]) == 1
    assert "G-single-item" in capsys.readouterr().out
    assert "line 2: append 1 to x" in picture.read_text(encoding="utf-8")
    reads = "0 invoke read nil", "0 ok read 1", "0 invoke read nil", "0 ok read nil"
    file.write_text(log("0 invoke write 1", "0 ok write 1", *reads), encoding="utf-8")
    assert (main([str(file)]), main([str(file), "--nil", "unseen"]), main([str(file), "--nil", "value"])) == (2, 0, 1)
    assert "history.edn: the verdict depends on" in capsys.readouterr().err


def one_after_another(*transactions: str) -> str:
    """Return an EDN history of transactions that don't overlap."""
    event = "{:type :%s, :f :txn, :value [%s], :process 0}"
    return "\n".join(event % (kind, steps) for steps in transactions for kind in ("invoke", "ok"))


def test_a_read_of_an_aborted_write_is_not_taken_for_an_initial_value() -> None:
    history = one_after_another("[:w :x 1]", "[:r :x 1]").replace(":ok", ":fail", 1)
    assert "G1a" in str(judge(history))


def test_a_column_is_found_in_either_spelling() -> None:
    table = "process,ope\u0301ration,value,start,end\n0,write,1,1,2\n1,read,1,3,4"
    assert answer(table, columns={"f": "op\u00e9ration"}) == "linearizable"


def table(rows):
    """Return a table with the given rows, which are separated by spaces."""
    return "\n".join(["process;f;key;value;start;end", *rows.split()])


def test_a_point_among_decimal_commas_is_refused_only_if_it_could_change_the_order():
    with pytest.raises(ValueError, match=r"line 3: the time 12\.000 has two readings"):
        judge(table("a;write;x;1;70,25;80 b;read;x;0;12.000;13.500"))
    assert answer(table("a;write;x;1;7,25;8 b;read;x;0;12.000;13.500")) == "not linearizable, key 'x'"
    assert answer(table("a;write;x;1;70.25;80 b;read;x;0;12.000;13.500")) == "linearizable"


@pytest.mark.parametrize("row", ["b;read;;1;3;4", "b;write;;1;3;4", "b;cas;;[1,2];3;4"])
def test_a_missing_key_is_reported_with_its_line(row):
    with pytest.raises(ValueError, match="line 2: the key is missing, although line 3 has one"):
        judge(table(f"{row} a;write;0;1;1;2"))


def test_conflicting_reads_are_shown_with_the_nearest_writes_to_their_key():
    writes = "a;write;x;5;0;1 a;write;x;5;2;4 b;write;x;6;3;5 a;write;y;5;5;6 a;write;x;6;20;21"
    report = str(judge(table(f"{writes} c;read;x;5;7;9 d;read;x;6;8;10")))
    assert "writes of these values:\n  2–4  a: write 'x' 5\n  3–5  b: write 'x' 6\nhow" in report


def test_transactions_without_a_process_are_drawn_if_they_have_invocations():
    steps = ["[:append :x 1] [:r :y [2]]", "[:append :y 2] [:r :x [1]]"]
    events = [f"{{:type :{kind}, :value [{one}]}}" for kind in ("invoke", "ok") for one in steps]
    assert "line 2: append 2 to :y" in judge("\n".join(events)).figure().alt
    with pytest.raises(ValueError, match="only completions"):
        judge("\n".join(events[2:])).figure()
