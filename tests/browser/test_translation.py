"""Figures and the output of live cells appear in the language of their page."""

from __future__ import annotations

import json
import re

import pytest

from distlib.browser import translation
from distlib.browser._board import cell_to_board
from distlib.browser.translation import Words, in_html, in_its_language
from distlib.figures.svg import number, text_width
from distlib.planning import _pictures


def test_a_label_stays_beside_its_lane_when_it_gets_shorter() -> None:
    def label(words: str, away: float) -> str:
        return f'<text x="{number(100 + away)}" y="9" class="ds-small ds-halo ds-clear ds-m">{words}</text>'

    lane = '<text x="100" y="18" class="ds-strong ds-m">p1</text>'
    away = {words: text_width(words, 13.5) / 2 + 10 for words in ("committed", "已提交")}
    told = in_html(lane + label("committed", away["committed"]), {"committed": "已提交"}.get)
    assert told == lane + label("已提交", away["已提交"])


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


def test_a_paragraph_that_a_drawing_wraps_is_translated_whole_and_wrapped_again():
    english = "Two election quorums can be disjoint, so Raft could elect two leaders in the same term."
    chinese = "两个选举 Quorum 可能不相交，因此 Raft 可能在同一任期选出两个主节点。"
    told = in_html("".join(_pictures.message("", english).elements), {english: chinese}.get)
    lines = re.findall('<text x="0" y="[0-9]+">([^<]+)', told)
    assert len(lines) == 2
    assert "".join(lines).replace(" ", "") == chinese.replace(" ", "")


def test_a_list_is_not_split_inside_parentheses():
    words = Words({"{one}, {another}": "{one}，{another}", "limits (a, b)": "限制（a、b）", "no crash": "不崩溃"})
    assert words.say("limits (a, b), no crash") == "限制（a、b），不崩溃"


def test_a_game_from_a_cell_uses_the_boards_catalogue_as_well_as_the_pages(monkeypatch):
    tables = {"zh": Words({"Bank": "银行"}), "replays": Words({"Coordinator": "协调者"})}
    monkeypatch.setattr(translation, "words_of", tables.__getitem__)
    monkeypatch.setattr(cell_to_board, "_open", lambda cell, is_figure: (None, ""))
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
