"""A mistake in the reader's code is explained in both languages, and the code is quoted as it was typed."""

import linecache
import re
from html import unescape

import pytest

from book import cells
from book.translation import Words, in_html
from tools.translate import table_of


@pytest.fixture(scope="module")
def words():
    return Words(table_of("program"))


@pytest.fixture
def answers(words, monkeypatch):
    """Return a function that runs faulty code, and returns the lines of its English and its Chinese answer."""

    def run(code):
        monkeypatch.setitem(linecache.cache, cells.FILE, (len(code), None, code.splitlines(keepends=True), cells.FILE))
        with pytest.raises((SyntaxError, TypeError, ZeroDivisionError)) as raised:
            cells.run(code, {"__name__": __name__})
        english = cells._error(raised.value, cells.FILE)
        both = english, in_html(english, words.say)
        return [unescape(html.removeprefix("<pre>").partition("</pre>")[0]).splitlines() for html in both]

    return run


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        *zip("，：；（）［］｛｝！？＝＋＊＜＞＃１", ",:;()[]{}!?=+*<>#1", strict=True),
        *zip("。、“”‘’【】《》—", ".,\"\"''[]<>-", strict=True),
    ],
)
def test_a_full_width_character_is_named_with_its_replacement(answers, typed, meant):
    english, chinese = answers(f"x = 1\ny = x + {typed}")
    assert english[-1] == f"Python needs the ASCII character `{meant}` here, not `{typed}`."
    assert chinese[-1] == f"`{typed}` 是全角字符，请换成半角的 `{meant}`。"
    assert chinese[0] == f"第 2 行：y = x + {typed}"


def test_a_curly_quote_at_the_end_of_a_string_is_named(answers):
    assert answers('name = "s1”')[1][-1] == '`”` 是全角字符，请换成半角的 `"`。'


@pytest.mark.parametrize("space", ["\u3000", "\u00a0"])
def test_an_unusual_space_is_pointed_out(answers, space):
    assert answers(f"x ={space}1")[1][-1] == "这一行有全角空格或不换行空格，请换成普通的半角空格。"


@pytest.mark.parametrize("code", ["x = €", 'x = "你好，', "print('，' 1)"])
def test_no_replacement_is_suggested_for_a_character_that_has_none_or_is_not_at_fault(answers, code):
    assert answers(code)[0][-1].startswith("SyntaxError: ")


@pytest.mark.parametrize(
    ("code", "message"),
    [
        ("if x\n    pass", "SyntaxError: 这里缺少 ':'"),
        ("x = (1", "SyntaxError: '(' 缺少对应的右括号"),
        ("x = 1)", "SyntaxError: ')' 缺少对应的左括号"),
        ("x = (1,\n2]", "SyntaxError: 右括号 ']' 与第 1 行的左括号 '(' 不匹配"),
        ("x = [1 2]", "SyntaxError: 语法有误。是不是漏了逗号？"),
        ("if x = 1: pass", "SyntaxError: 语法有误。是不是把 '==' 或 ':=' 写成了 '='？"),
        ("x = 'a", "SyntaxError: 字符串缺少结尾的引号（在第 1 行发现）"),
        ("return 1", "SyntaxError: 'return' 不在函数里，请检查缩进"),
        ("x = 1\n  y = 2", "IndentationError: 这一行多了缩进"),
        ("if x:\n    y\n  z", "IndentationError: 这一行的缩进和外面哪一层都对不齐"),
        ("if x:\ny", "IndentationError: 第 1 行的 'if' 语句后面缺少缩进的代码块"),
    ],
)
def test_a_common_syntax_error_is_translated(answers, code, message):
    assert answers(code)[1][-1] == message


def test_a_long_line_of_code_is_neither_translated_nor_joined_with_the_next_line(answers):
    code = "x = 1 / 0 if len('你好， a') is not None else 'in doubt, and waiting for the coordinator to restart' 1"
    english, chinese = answers(code)
    assert chinese[:2] == [f"第 1 行：{code}", english[1]]


def test_the_line_of_an_error_at_run_time_is_numbered_in_chinese(answers):
    assert answers("x = 0\ny = 1 / x")[1][0] == "第 2 行：y = 1 / x"


NODE = """
import functools, logging, os, random, time
from dataclasses import dataclass, replace
from distlib import explore
from distlib.node import Node

rows, log, text = [], logging.getLogger(), bytearray()
square = functools.cache(lambda number: number * number)

@dataclass(frozen=True)
class Server(Node):
    value: str = ""
    def on_start(self, saved):
        {handler}
        return self, ()
    def {method}(self):
        return ""

explore({{"s1": Server()}}, always={{"it stays small": lambda world: {claim}}})
"""


@pytest.mark.parametrize(
    "mistake",
    [
        {"handler": "rows.append(1)"},
        {"handler": "self.value = 1"},
        {"handler": "vars(self)"},
        {"handler": "hash(saved)"},
        {"handler": "square(2)"},
        {"handler": "text.clear()"},
        {"handler": "os.getpid()"},
        {"handler": "log.setLevel(5)"},
        {"handler": "sorted([rows], key=list.pop)"},
        {"claim": "{'a', 'b'}.pop() == 'a'"},
        {"handler": "random.random()"},
        {"handler": "time.time()"},
        {"handler": "self = replace(self, value=max({'a', 'b'}, key=len))"},
        {"claim": "rows.append(world)"},
        {"method": "lable"},
    ],
    ids=lambda mistake: "".join(mistake.values()),
)
def test_a_search_refuses_in_chinese(answers, mistake):
    english, chinese = answers(NODE.format_map({"handler": "pass", "claim": "True", "method": "label"} | mistake))
    assert any(line.startswith("TypeError: ") for line in english)
    assert not re.search(r" (which|but|and|the|in) ", " ".join(chinese)), chinese
