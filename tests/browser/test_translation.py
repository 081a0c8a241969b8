"""Figures and the output of live cells appear in the language of their page."""

from __future__ import annotations

import json
import re
from textwrap import fill
from types import SimpleNamespace

import pytest

from book import cell_to_board, translation
from book.translation import Words, in_html, in_its_language, in_lines
from distlib.figures._wrapping import Block
from distlib.planning._command import pictures


def test_a_label_of_several_lines_is_translated_whole_and_keeps_to_its_room() -> None:
    def label(words: str) -> str:
        return Block(words, 50, -1).markup(100, 40, "ds-small ds-halo")

    table = {"leader, total 1": "主节点，总数 1", "in doubt now": "存疑", "ok": "一切都很正常"}
    assert [Block(words, 50).lines for words in table.values()] == [
        ["主节点，", "总数 1"],
        ["存疑"],
        ["一切都很", "正常"],
    ]
    for english, chinese in table.items():
        assert in_html(label(english), table.get) == label(chinese)


def test_cell_output_is_in_the_language_of_its_page(monkeypatch: pytest.MonkeyPatch) -> None:
    tables = {"zh": Words({"committed": "已提交"}), "en": Words({})}
    monkeypatch.setattr(translation, "words_of", tables.__getitem__)
    answer = in_its_language(lambda code, page: "<b>committed</b>")
    assert [answer("", page) for page in ("zh", "en")] == ["<b>已提交</b>", "<b>committed</b>"]
    assert in_its_language(lambda: json.dumps(["<b>“committed”</b>", True]))() == json.dumps(
        ["<b>“committed”</b>", True]
    )


def test_a_template_that_is_a_single_field_is_ignored():
    assert translation.Words({"{advice}": "{advice}"}).say("An unknown sentence.") is None


def test_a_line_that_ends_in_a_colon_continues_only_inside_parentheses():
    start = "✓ no write is lost: checked in all 120 states, with limits on how often timers fire"
    texts = []
    translation.in_lines(f"{start} (client:\n  once)\n\n{start} (twice):\n  a table", texts.append)
    assert texts == [f"{start} (client: once)", f"{start} (twice):", "a table"]


def test_a_claim_that_wraps_after_its_title_is_translated_whole():
    title = "✓ every member delivers every message that a correct member has broadcast to them:"
    texts = []
    translation.in_lines(f"{title}\n  checked in all 120 states", texts.append)
    assert texts == [f"{title} checked in all 120 states"]


def test_a_paragraph_that_a_drawing_wraps_is_translated_whole_and_wrapped_again():
    english = "Two election quorums can be disjoint, so Raft could elect two leaders in the same term."
    chinese = "两个选举 Quorum 可能不相交，因此 Raft 可能在同一任期选出两个主节点。"
    told = in_html("".join(pictures.message("", english).elements), {english: chinese}.get)
    lines = re.findall('<text x="0" y="[0-9]+">([^<]+)', told)
    assert len(lines) == 2
    assert "".join(lines).replace(" ", "") == chinese.replace(" ", "")


def test_a_list_is_not_split_inside_parentheses():
    words = Words({"{one}, {another}": "{one}，{another}", "limits (a, b)": "限制（a、b）", "no crash": "不崩溃"})
    assert words.say("limits (a, b), no crash") == "限制（a、b），不崩溃"


def test_a_game_from_a_cell_uses_the_boards_catalogue_as_well_as_the_pages(monkeypatch):
    tables = {"zh": Words({"Bank": "银行"}), "replays": Words({"Coordinator": "协调者"})}
    monkeypatch.setattr(translation, "words_of", tables.__getitem__)
    monkeypatch.setattr(cell_to_board, "_open", lambda cell, is_figure: (SimpleNamespace(display=None), ""))
    monkeypatch.setattr(cell_to_board, "_boards", {})
    monkeypatch.setattr(cell_to_board, "_answer", lambda *_: [{"name": "Bank"}, {"name": "Coordinator"}])
    assert json.loads(cell_to_board.ask("", "zh", 0, "level")) == [{"name": "银行"}, {"name": "协调者"}]


def test_a_claim_of_one_word_is_translated_unless_it_is_unknown():
    table = {
        "Break {claims}.": "破坏{claims}。",
        "Break {claims}, or block {others}.": "破坏{claims}，或阻止{others}。",
    }
    words = Words(table | {"“{one}”": "“{one}”", "agreement": "协定性", "termination": "终止性"})
    assert words.say("Break “agreement”.") == "破坏“协定性”。"
    assert words.say("Break “agreement”, or block “termination”.") == "破坏“协定性”，或阻止“终止性”。"
    assert words.say("Break “mine”.") == "破坏“mine”。"


GRADER = {
    "Client {client} {what} and receives {result}.": "客户端 {client} {what}，收到{result}。",
    "reads {key}": "读取 {key}",
    "{who}, the leader of term {term}, commits too early.": "任期 {term} 的主节点 {who} 提交得太早。",
    "`on_start` needs a no-op entry.": "`on_start` 需要空操作条目。",
    "Count only entries from your own term: older ones can be overwritten.": "只计算本任期的条目：旧条目可能被覆盖。",
    "✓ {check}: {1} of {2}": "✓ {check}：{1} / {2} 分",
    "the store is linearizable despite lost messages, duplicated messages and crashes": "线性一致",
}
OBSERVED = "Client {client} reads x and receives “ab”."


@pytest.mark.parametrize(
    ("advice", "chinese"),
    [
        ("s1, the leader of term 3, commits too early.", "任期 3 的主节点 s1 提交得太早。"),
        ("`on_start` needs a no-op entry.", "`on_start` 需要空操作条目。"),
        (
            "s1, the leader of term 3, commits too early. "
            "Count only entries from your own term: older ones can be overwritten.",
            "任期 3 的主节点 s1 提交得太早。只计算本任期的条目：旧条目可能被覆盖。",
        ),
    ],
)
def test_a_diagnosis_is_translated_in_order_wherever_its_lines_break(advice, chinese):
    words = Words(GRADER)
    for length in range(1, 50):
        client = "a" * length
        printed = fill(f"{OBSERVED.format(client=client)} {advice}", 88, initial_indent="\n")
        assert in_lines(printed, words.say).replace("\n", "") == f"客户端 {client} 读取 x，收到“ab”。{chinese}"


def test_a_diagnosis_with_unknown_advice_stays_in_english():
    assert Words(GRADER).say(f"{OBSERVED.format(client='a')} Save your vote.") is None


def test_a_long_result_is_not_joined_with_the_next_one():
    result = "  ✓ the store is linearizable despite lost messages, duplicated messages and crashes: 5 of 5"
    assert in_lines(f"{result}\n{result}", Words(GRADER).say).splitlines() == ["  ✓ 线性一致：5 / 5 分"] * 2


def test_fields_with_the_same_name_keep_their_own_values():
    assert Words({"new: {} | old: {}": "新：{} | 旧：{}"}).say("new: 1 | old: 2") == "新：1 | 旧：2"


def test_a_legend_is_resized_even_if_one_corner_ends_with_the_digit_that_begins_the_next():
    paper = '<path d="M 21.3 90 L 366.4 90 L 366.4 70 L 21.3 70 z" style="fill: var(--d-paper)" />'
    told = in_html(f'{paper}<text x="60" y="80">once</text><defs>', {"once": "一次"}.get)
    assert 'd="M 21.3 90 L 92 90 L 92 70 L 21.3 70 z"' in told


def test_a_printed_dictionary_is_not_taken_for_a_field():
    words = Words({"view {1} has {1: 'ann'}": "视图 {1} 有 {1: 'ann'}"})
    assert words.say("view 2 has {1: 'ann'}") == "视图 2 有 {1: 'ann'}"
