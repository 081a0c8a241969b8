"""The Chinese edition is typeset correctly, and its figures and scripts use the translated words."""

from __future__ import annotations

import json
import os

import pytest

from tools import translate
from tools.translate import text_of
from tools.translation import build
from tools.translation.build import IN_BETS, translated, typeset, without_names
from tools.translation.catalogue import Entry, write


def test_a_name_that_code_needs_in_english_is_chinese_in_figures() -> None:
    shared, own = {"said {word}": "已答“{word}”", "yes": "是"}, {"said yes": "said yes", "Valkey": "Valkey"}
    assert without_names(shared | own, shared) == shared | {"Valkey": "Valkey"}


def test_code_keeps_a_shared_name_in_english_while_its_output_shows_the_chinese(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(translate, "ROOT", tmp_path)
    monkeypatch.setattr(translate, "CATALOGUES", tmp_path / "zh")
    outputs = [{"text": "write skew\nin doubt"}]
    cell = {"cell_type": "code", "metadata": {}, "source": 'show("write skew", "in doubt")', "outputs": outputs}
    (tmp_path / "page.ipynb").write_text(json.dumps({"cells": [cell]}), "utf-8")
    shared = {"write skew": "写偏斜", "in doubt": "存疑"}
    write(translate.path_of("program"), [Entry(*pair, "program") for pair in shared.items()])
    write(translate.path_of("page.ipynb"), [Entry("write skew", "write skew", "code")])
    page, said = translated("page.ipynb", translate.current_entries("page.ipynb"), shared)
    (cell,) = json.loads(page)["cells"]
    assert cell["source"] == 'show("write skew", "存疑")'
    assert cell["outputs"] == [{"text": "写偏斜\n存疑"}]
    assert said["words"] == shared  # the table for cells that the reader runs again


def test_typesetting_binds_numbers_to_units_and_leaves_code_unchanged() -> None:
    assert typeset("等2 ms，用`a b`试47 %，见{doc}`glossary`。") == "等 2\u00a0ms，用 `a b` 试 47%，见{doc}`glossary`。"


def test_every_pattern_in_the_bet_script_is_translated() -> None:
    assert [words for words in IN_BETS if words not in text_of("book/_static/bet.js")] == []


@pytest.mark.parametrize(
    ("edited", "expected"),
    [
        (None, []),
        ("zh/book/index.md", ["changed pages"]),
        ("zh/said/book/index.json", []),
        ("zh/distlib/browser/static/board/board.css", ["all pages"]),
        ("zh/said/replays.json", ["all pages"]),
        ("zh/_config.yml", ["all pages"]),
        ("distlib/puzzles.py", ["all pages"]),
        ("book/courses/twelve_weeks.yml", ["all pages"]),
    ],
)
def test_an_edit_that_sphinx_cannot_see_rebuilds_every_chinese_page(tmp_path, monkeypatch, edited, expected):
    for name, path in {"ROOT": tmp_path, "SOURCES": tmp_path / "zh", "PAGES": tmp_path / "pages"}.items():
        monkeypatch.setattr(build, name, path)
    doctrees = tmp_path / "pages/_build/.doctrees"
    doctrees.mkdir(parents=True)
    for seconds, name in enumerate(filter(None, ["zh/_toc.yml", "pages/.made", edited]), start=1):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (seconds, seconds))
    built = []

    def jupyter_book(*arguments):
        built.append("changed pages" if doctrees.exists() else "all pages")

    monkeypatch.setattr(build, "jupyter_book", jupyter_book)
    build.make_pages()
    assert built == expected


def test_unchanged_scripts_and_settings_are_not_written_again(tmp_path, monkeypatch):
    monkeypatch.setattr(build, "SOURCES", tmp_path)
    monkeypatch.setattr(build, "write_pages", lambda *_: None)
    build.write_sources()
    files = [path for path in tmp_path.rglob("*") if path.is_file()]
    for path in files:
        os.utime(path, (1, 1))
    build.write_sources()
    assert {path.stat().st_mtime for path in files} == {1}


@pytest.mark.filterwarnings("ignore::DeprecationWarning")  # from the libraries that Jupyter Book uses
def test_a_failed_build_is_an_error_and_leaves_the_pages_outdated(tmp_path, monkeypatch):
    for name in ("ROOT", "SOURCES", "PAGES"):
        monkeypatch.setattr(build, name, tmp_path)  # a folder without a table of contents
    (tmp_path / ".made").touch()
    with pytest.raises(SystemExit, match="The Chinese pages failed to build"):
        build.make_pages()
    assert not (tmp_path / ".made").exists()
