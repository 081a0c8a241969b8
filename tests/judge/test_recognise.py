"""Invocations and responses are interpreted without assuming more than the history says."""

from __future__ import annotations

import pytest

from distlib.judge import judge


def log(*events: str) -> str:
    """Return a text with an event on each line, such as "0 invoke write 3"."""
    return "\n".join(" ".join([who, f":{kind}", f":{f}", *rest]) for who, kind, f, *rest in map(str.split, events))


def answer(text: str, **options: object) -> str:
    return str(judge(text, **options)).split("\n")[1].partition(":")[0]  # type: ignore[arg-type]


@pytest.mark.parametrize(("said", "after"), [("false", 1), ("FALSE", 1), ("0", 1), ("true", 3), ("", 3)])
def test_the_response_to_a_cas_says_whether_it_succeeded(said: str, after: int) -> None:
    text = f'process,f,value,result,start,end\na,write,{4 - after},,1,2\na,cas,"[3,3]",{said},3,4\na,read,{after},,5,6'
    text = text.replace("write,3", "write,1").replace('"[3,3]"', '"[2,3]"' if after == 1 else '"[1,3]"')
    assert answer(text) == "linearizable"
    assert answer(text.replace(f"read,{after}", f"read,{4 - after}")) == "not linearizable"


def test_a_set_read_with_a_duplicate_element_is_a_violation() -> None:
    text = log("0 invoke add 1", "0 ok add 1", "0 invoke read nil", "0 ok read [1]")
    assert answer(text) == "linearizable"
    assert answer(text.replace("[1]", "[1 1]")) == "not linearizable"


def test_a_response_that_does_not_match_its_invocation_is_rejected() -> None:
    text = log("0 invoke txn [[:r 8 nil] [:w 8 1]]", "0 ok txn [[:r 8 nil]]")
    with pytest.raises(ValueError, match="line 2 does not match the invocation on line 1: "):
        judge(text)
    with pytest.raises(ValueError, match="line 2: the response must have the same key"):
        judge(log("0 invoke read [x nil]", "0 ok read [y 1]"))


def test_a_history_without_any_result_is_rejected() -> None:
    silent = log("0 invoke write 1", "0 info write 1", "1 invoke read nil", "1 info read nil")
    for text in (silent, silent.replace("info", "fail"), log("0 invoke txn [[:w x 1]]")):
        with pytest.raises(ValueError, match="no operation completed with a known result"):
            judge(text)


def test_an_operation_that_the_object_lacks_is_reported_with_its_line() -> None:
    text = log("0 invoke enqueue 1", "0 ok enqueue 1", "0 invoke write 2", "0 ok write 2")
    with pytest.raises(ValueError, match="line 3: a queue supports enqueue, dequeue, but not write"):
        judge(text)


# Transactions, which are recognized by their values.

ELLE = """
{:type :ok, :value [[:append :x 1] [:r :y [1]]]}
{:type :ok, :value [[:append :x 2] [:append :y 1]]}
{:type :ok, :value [[:r :x [1 2]]]}
"""


def test_transactions_need_neither_f_nor_process() -> None:
    assert "G1c (circular information flow)" in str(judge(ELLE))
    assert "no anomalies: " in str(judge(ELLE.replace("[1 2]", "[2 1]")))


def test_transactions_with_duplicate_writes_can_be_checked() -> None:
    text = log("0 invoke txn [[:w x 1] [:w y 1]]", "0 ok txn [[:w x 1] [:w y 1]]", "0 invoke txn [[:w x 1]]")
    text += "\n" + log("0 ok txn [[:w x 1]]", "1 invoke txn [[:r x nil] [:r y nil]]", "1 ok txn [[:r x 1] [:r y 1]]")
    assert "no anomalies: the history is consistent with strict-serializable" in str(judge(text))
    assert "not serializable" in str(judge(text.replace("[:r x 1] [:r y 1]", "[:r x nil] [:r y 1]")))
