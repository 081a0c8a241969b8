"""`table` formats and aligns numbers, keeps text as text, and reads the same in a page, a terminal and Chinese."""

import math
import subprocess
import sys
from decimal import Decimal
from fractions import Fraction

import numpy as np
import pandas as pd
import pytest
from bs4 import BeautifulSoup

from distlib import table
from tests.repository import ROOT
from tools.outputs import difference
from tools.translation.segments import Finder, in_notebook


def shown(values, template=""):
    html = table([("row", value) for value in values], {"name": "", "value": template}, "Values.").html
    return [cell.text for cell in BeautifulSoup(html, "html.parser")("td")]


@pytest.mark.parametrize(
    ("values", "texts"),
    [
        ([1246, 5, 2**70], ["1,246", "5", "1,180,591,620,717,411,303,424"]),
        ([114.42, 20.2, 0.41], ["114.42", "20.20", "0.41"]),
        ([5569311.2, 1000.3], ["5,569,311", "1,000"]),
        ([1 / 3], ["0.333"]),
        ([0.5, 1, 2.0], ["0.5", "1.0", "2.0"]),
        ([3.0, 0.0, -0.0], ["3", "0", "0"]),
        ([-1.234, 2.5], ["-1.23", "2.50"]),
        ([0.25, 3.6e-6, 1.5e15], ["0.25", "3.6e-06", "1.5e+15"]),
        ([0.9, 0.99999], ["0.90000", "0.99999"]),
        ([99.999], ["99.999"]),
        ([math.nan, math.inf, -math.inf, 1.5], ["NaN", "∞", "-∞", "1.5"]),
        ([Fraction(1, 4), Decimal("0.5")], ["0.25", "0.50"]),
        ([np.int64(1246), np.float32(0.5), np.array(2.5)], ["1,246.0", "0.5", "2.5"]),
        ([True, np.False_, None, "never"], ["yes", "no", "–", "never"]),
        ([[2, 2, 1], np.arange(2), {10, 9, "a"}, []], ["2, 2, 1", "0, 1", "9, 10, a", "–"]),
        ([{"a": (1, ("b",)), "c": 0.1 + 0.2}], ["a: (1, (b)), c: 0.3"]),
    ],
)
def test_a_column_without_a_format_gets_sensible_digits_and_words(values, texts):
    assert shown(values) == texts


@pytest.mark.parametrize(
    ("template", "values", "texts"),
    [
        ("{:.1%}", [0.0647, 1, True, None], ["6.5%", "100.0%", "yes", "–"]),
        ("{} ms", [33.04, 116.2, "timeout"], ["33 ms", "116 ms", "timeout"]),
        ("{:,.0f} years", [math.inf, math.nan, 1000.2], ["∞ years", "NaN", "1,000 years"]),
        ("{:d}", [2025], ["2025"]),
        ("{{${:.2f}}}", [3], ["{$3.00}"]),
    ],
)
def test_a_format_applies_to_the_numbers_of_its_column(template, values, texts):
    assert shown(values, template) == texts


@pytest.mark.parametrize("template", ["", "{:.2f}", "{:.0%}"])
@pytest.mark.parametrize("value", [0.125, 0.1235, 1.0, 100.0, 1e-4])
def test_the_last_bit_of_a_float_changes_no_digit(value, template):
    assert shown([math.nextafter(value, 0)], template) == shown([math.nextafter(value, math.inf)], template)


@pytest.mark.parametrize("template", ["{:.1f}", "{:.0%}", "{:+.1f}"])
def test_a_number_that_rounds_to_zero_has_no_minus_sign(template):
    assert shown([-1e-17], template) == shown([1e-17], template)


def test_a_table_has_a_name_and_headings_for_its_rows_and_columns_and_aligns_only_numbers_on_the_right():
    html = table([("a", 1, "x"), ("b", None, "y")], ["", 3, "note"], "Two `rows`.").html
    page = BeautifulSoup(html, "html.parser")
    assert page.table["aria-label"] == "Two `rows`."
    assert page.figcaption.code.text == "rows"
    assert [(heading["scope"], heading.text) for heading in page("th")] == [
        ("col", "3"), ("col", "note"), ("row", "a"), ("row", "b"),
    ]  # fmt: skip
    assert [cell.text for cell in page.select(".ds-number")] == ["3", "1", "–"]


def test_a_readers_text_stays_text():
    text = '<img src="x"> &amp; *a* `b` $1 or $2 \\(c\\) {0}'
    page = BeautifulSoup(table([(text, text)], [text, text], '<b title="a">$1</b>').html, "html.parser")
    assert [cell.text for cell in page(["th", "td"])] == [text] * 4
    assert page.figcaption.text == page.table["aria-label"] == '<b title="a">$1</b>'
    assert "mathjax_ignore" in page.figure["class"]


def test_the_plain_form_lines_up_chinese_and_accents_and_keeps_a_row_on_one_line():
    rows = [("两个可用区", 58), ("cafe\u0301", 1246), ("a\nb", 7)]
    assert str(table(rows, ["部署", "分钟"], "Downtime.")).split("\n") == [
        "部署         分钟",
        "两个可用区     58",
        "cafe\u0301        1,246",
        "a b             7",
        "Downtime.",
    ]


@pytest.mark.parametrize(
    ("rows", "columns", "lines"),
    [
        ([], ["a", "b"], ["a  b"]),
        ([[1]], ["a"], ["a", "1"]),
        ({"x": 1}.items(), ("a", "b"), ["a  b", "x  1"]),
        (zip("xy", range(2), strict=True), iter("ab"), ["a  b", "x  0", "y  1"]),
        (np.eye(2), np.arange(2), ["0  1", "1  0", "0  1"]),
    ],
)
def test_rows_and_columns_may_be_any_ordered_collections(rows, columns, lines):
    assert str(table(rows, columns, "Rows.")).split("\n") == [*lines, "Rows."]


def output_of(value):
    data = table([("a", value)], ["name", "value"], "One value.")._repr_mimebundle_()
    return {"output_type": "execute_result", "data": data}


@pytest.mark.parametrize("kind", ["text/plain", "text/html"])
def test_nbval_notices_a_changed_number_in_either_form(kind):
    old, new = ({**output, "data": {kind: output["data"][kind]}} for output in map(output_of, (0.25, 0.26)))
    assert "0.26" in difference([old], [new])


def test_the_chinese_edition_finds_and_translates_headings_cells_units_and_the_caption():
    figure = table([("two zones", 58, True)], {"design": "", "downtime": "{} hours", "safe": ""}, "With `majority`.")
    chinese = {
        "design": "方案", "downtime": "停机时间", "safe": "安全", "two zones": "两个可用区", "{1} hours": "{1} 小时",
        "yes": "是", "With `majority`.": "使用 `majority`。",
    }  # fmt: skip
    output = {"data": figure._repr_mimebundle_()}
    notebook = {"cells": [{"cell_type": "code", "source": "", "outputs": [output]}]}
    in_notebook(notebook, {}.get, {}.get, Finder(chinese).say)
    page = BeautifulSoup(output["data"]["text/html"], "html.parser")
    assert [cell.text for cell in page(["th", "td"])] == ["方案", "停机时间", "安全", "两个可用区", "58 小时", "是"]
    assert page.table["aria-label"] == "使用 `majority`。"
    assert page.figcaption.decode_contents() == "使用 <code>majority</code>。"


@pytest.mark.parametrize(
    ("rows", "columns", "error", "message"),
    [
        ([(1, 2), (3,)], ["a", "b"], ValueError, r"`rows\[1\]` must have one value for each of \['a', 'b'\], got 1"),
        ({"x": 1}, ["a", "b"], TypeError, r"`rows` must be a list of rows, such as .*`items\(\)`, got dict"),
        (["xy"], ["a", "b"], TypeError, r"`rows\[0\]` must be a list or a tuple of values, got str 'xy'"),
        ([{"a": 1, "b": 2}], ["a", "b"], TypeError, r"`rows\[0\]` .* got dict"),
        ([1, 2], ["a"], TypeError, r"`rows\[0\]` .* got int 1"),
        ([(1, 2)], "ab", TypeError, r"`columns` must be a list of headings.* got str 'ab'"),
        ([(1, 2)], {"a", "b"}, TypeError, r"`columns` .* got set"),
        ([], [], ValueError, "`columns` must have at least one heading"),
        ([[1]], [("a", "{:.0%}")], TypeError, "make `columns` a dictionary"),
        ([[1]], {"a": ".0%"}, ValueError, r"the format of column 'a' must .* one unnamed field, .* got '\.0%'"),
        ([[1]], {"a": "{} of {}"}, ValueError, "one unnamed field"),
        ([[1]], {"a": "{"}, ValueError, "one unnamed field"),
        ([[1]], {"a": None}, ValueError, "one unnamed field, .* got None"),
        ([[1.5]], {"a": "{:d}"}, ValueError, r"column 'a' can't show 1\.5 as '\{:d\}'"),
    ],
)
def test_an_error_names_its_cause(rows, columns, error, message):
    with pytest.raises(error, match=message):
        table(rows, columns, "Wrong.")


def test_a_table_needs_a_caption():
    with pytest.raises(ValueError, match="`caption` must say in words what the table shows, got ' '"):
        table([[1]], ["a"], " ")


def test_a_star_import_leaves_a_programs_own_table_alone():
    names = {"table": "mine"}
    exec("from distlib import *", names)
    assert names["table"] == "mine"


def test_a_table_needs_only_the_standard_library():
    code = "from distlib import table; print(table([[0.5]], ['a'], 'One.'))"
    answer = subprocess.run([sys.executable, "-S", "-c", code], cwd=ROOT, capture_output=True, text=True, check=True)
    assert answer.stdout.split() == ["a", "0.5", "One."]


def test_a_data_frame_of_a_table_has_the_unformatted_values_in_typed_columns():
    rows = [("none", 1200, 0.31234, False, None), ("deadline", 3, 0.99, True, 2.5)]
    frame = pd.DataFrame(table(rows, ["", "runs", "share served", "recovers", "runs"], "Two defences."))
    assert [*frame.columns] == ["", "runs", "share served", "recovers", "runs"]
    assert [dtype.kind for dtype in frame.dtypes] == [*"Oifbf"]
    assert [*frame["share served"]] == [0.31234, 0.99]
