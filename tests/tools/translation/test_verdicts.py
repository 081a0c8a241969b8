"""The Chinese edition translates every outcome of a claim, and leaves printed Python values as they are."""

import re

import pytest

from book.translation import Words, in_html, in_lines
from distlib import claims, explore
from distlib._cells.answer.check import Check
from distlib.runtimes.explorer.fault_model import Rules, briefly
from distlib.transactions.two_phase_commit import Bank, banks
from tools.translate import table_of


@pytest.fixture(scope="module")
def words():
    return Words(table_of("program") | {"mean wait": "平均等待", "got {data} back": "收到 {data}"})


@pytest.mark.parametrize(
    ("predicted", "simulated"),
    [
        (1, 2),
        (1, [99, 101] * 500),
        (101, [99, 101] * 50),
        (2, [1, 2, 3]),
        (200, [74, 126] * 50),
        (1.002, [1] * 600),
        (0, [-1, 1]),
        (1, [1, None]),
        (1, []),
    ],
)
def test_a_cross_or_a_question_mark_is_explained_in_chinese(words, predicted, simulated, monkeypatch, capsys):
    monkeypatch.setattr(claims, "stops_at_failures", False)
    claims.claim("mean wait", predicted=predicted, simulated=simulated)
    chinese = in_lines(capsys.readouterr().out, words.say)
    assert re.fullmatch(r"[✗?] 平均等待[^A-Za-z]*", chinese.replace("`simulated`", "")), chinese


@pytest.mark.parametrize("value", [b'\r["take", 100]', [["take", 100]], {"messages": "set", "losses": 1}])
def test_a_printed_value_keeps_its_punctuation(words, value):
    assert words.say(f"got {value} back") == f"收到 {value}"


@pytest.mark.parametrize(
    ("results", "line"),
    [
        ({"predicted": 1, "simulated": 2}, "平均等待：预测 1，模拟 2。模拟值和预测值不一致。"),
        ({"predicted": 1, "measured": 2, "unit": "ms"}, "平均等待：预测 1 ms，实测 2 ms。实测值和预测值不一致。"),
        ({"simulated": 1, "measured": 2, "unit": "%"}, "平均等待：模拟 1 %，实测 2 %。实测值和模拟值不一致。"),
    ],
)
def test_a_failed_comparison_is_translated_in_the_answer_of_a_check(words, results, line):
    check = Check({}, {}, dict)
    with check.watching(is_limited=False):
        claims.claim("mean wait", **results)
    assert f">{line}<" in in_html(check.answer.html, words.say)


@pytest.mark.parametrize("describe", [str, briefly], ids=["verdict", "tick"])
@pytest.mark.parametrize("timers", [None, {"s1": 1}])
@pytest.mark.parametrize(
    ("messages", "losses"), [("set", 0), ("multiset", 0), ("multiset", 1), ("fifo", 0), ("fifo", 1)]
)
def test_every_network_is_described_in_chinese(words, describe, timers, messages, losses):
    rules = Rules(names=("s1", "s2"), messages=messages, losses=losses, crashes=1, timers=timers)
    chinese = words.say(f"Explored all 5 states of {describe(str(rules))}.")
    assert chinese
    assert not re.search("[a-z]{3}", chinese)


@pytest.mark.parametrize(
    "asked",
    [{"always": lambda world: world.nodes.get("s9") is None}, {"sometimes": lambda world: not any(world.of(Bank))}],
)
def test_a_vacuous_result_is_explained_in_chinese(words, asked):
    found = explore(banks(1), crashes=1, **{kind: {"mean wait": claim} for kind, claim in asked.items()})
    assert not found
    assert not re.search(" (states|of|while|nothing) ", in_lines(str(found), words.say))


def test_the_steps_of_a_failing_run_are_listed_in_chinese(words):
    steps = """\
    1  s1: timer heartbeat fires; save Disk(epoch=0, synced=0); send ping (1, 0) to s2; send
        ping (1, 0) to s3 [in doubt]
    2  s2: receive ping (1, 0) from s1; crash"""
    assert in_lines(steps, words.say).splitlines() == [
        "    1  s1: 定时器 heartbeat 触发; 落盘 Disk(epoch=0, synced=0); "
        "向 s2 发送 ping (1, 0); 向 s3 发送 ping (1, 0) [存疑]",
        "    2  s2: 收到 s1 发来的 ping (1, 0); 崩溃",
    ]
