"""The judge finds the columns of a history, and names those that it didn't need."""

import pytest

from distlib.judge import ANYTHING, judge

STALE = "a,write,7,0,1\na,write,8,2,3\nb,read,7,4,5\n"
HEADER = "client,op,value,start,end\n"


@pytest.mark.parametrize("rows", ["a,acquire,,0,1\na,release,,2,3", "a,write,null,0,1\na,read,,2,3", "a,read,,0,1"])
def test_a_history_that_needs_no_value_but_nil_is_accepted(rows):
    assert judge(HEADER + rows).exit_status == 0


@pytest.mark.parametrize(
    ("history", "columns", "ignored"),
    [
        ("client,op,value,start,end,note\na,read,1,0,1,slow", {}, "note"),
        ("client,op,value,start,end,\na,read,1,0,1,x", {}, "column (6)"),
        ("client,op,value,start,end,Data\na,read,1,0,1,2", {"value": "data"}, "value"),
        ('{"client": 0, "Input": {"Op": "get", "Value": 1, "Row": 2}, "start": 0, "end": 1}', {}, "Input.Row"),
        ('{"client": 0, "f": "r", "Out": {"V": 0, "Ok": true}, "start": 0, "end": 1}', {"result": "Out.V"}, "Out.Ok"),
    ],
)
def test_a_report_names_exactly_the_columns_that_it_ignored(history, columns, ignored):
    assert str(judge(history, columns=columns, initial=ANYTHING)).endswith(f"other columns: {ignored}")


def test_operations_above_the_header_are_not_mistaken_for_a_title():
    with pytest.raises(ValueError, match="line 1 is an operation"):
        judge(STALE + HEADER + "d,write,9,6,7")


def test_a_client_in_a_log_may_be_named_by_a_keyword():
    assert judge("0 :invoke :write 1\n0 :ok :write 1\n:ann :invoke :read nil\n:ann :ok :read 2").exit_status == 1


def test_a_report_of_a_lost_update_names_the_levels_that_allow_it():
    history = "{:type :ok :value [[:r :x nil] [:w :x 1]]}\n{:type :ok :value [[:r :x nil] [:w :x 2]]}"
    assert "allowed by read-uncommitted, read-committed\n" in str(judge(history))


def test_a_misprinted_heading_gets_the_advice_to_save_as_utf8():
    with pytest.raises(ValueError, match="save the file as UTF-8"):
        judge(HEADER.replace("client", "Êëèåíò") + STALE)
