"""`make check-chapter` finds all of a chapter's tests and tables, and no other chapter's."""

import ast
import subprocess
import sys
from unittest.mock import Mock

import pytest

from tests import chapters
from tests.chapters import (
    ALSO_FOR,
    CHAPTERS,
    FOR_EVERY_CHAPTER,
    code_in,
    controls_path,
    experiments_path,
    own_paths,
)
from tests.repository import ROOT, short

CHAPTER = "caching/fault_tolerance"
TOPICS = {chapter.partition("/")[0] for chapter in CHAPTERS if "/" in chapter}
FOLDERS = [ROOT / "tests" / name for name in (*TOPICS, "foundations", "trends", "controls", "experiments")]
"""The folders in which every test belongs to a chapter."""


def test_every_test_and_table_of_a_chapter_is_filed_under_its_name():
    files = {path for folder in FOLDERS for path in folder.rglob("test_*.py")}
    files |= {*(ROOT / "tests/controls/tables").rglob("*.py")}
    used = {path for name in CHAPTERS for path in (*own_paths(name), controls_path(name))}
    strays = {*map(short, files - used)} - {*FOR_EVERY_CHAPTER}
    assert not strays, "name each file after its chapter, or list it in tests/chapters.py"


def test_the_listed_files_and_chapters_exist():
    assert [path for path in (*FOR_EVERY_CHAPTER, *ALSO_FOR) if not (ROOT / path).exists()] == []
    assert {chapter for names in ALSO_FOR.values() for chapter in names} <= {*CHAPTERS}


@pytest.mark.parametrize("path", [path for path in FOR_EVERY_CHAPTER if (ROOT / path).parent in FOLDERS])
def test_a_test_for_every_chapter_takes_the_chapter_as_a_parameter(path):
    tests = [each for each in ast.parse((ROOT / path).read_bytes()).body if getattr(each, "name", "")[:5] == "test_"]
    strays = [test.name for test in tests if "chapter" not in [argument.arg for argument in test.args.args]]
    assert not strays, "give each test the parameter `chapter`, or move it to the file of the chapter that it checks"


def test_a_chapters_experiments_edit_no_other_chapter():
    for chapter in filter(lambda name: experiments_path(name).exists(), CHAPTERS):
        tree = ast.parse(experiments_path(chapter).read_bytes())
        calls = [node for node in ast.walk(tree) if isinstance(node, ast.Call)]
        edited = {ast.unparse(call.args[0]) for call in calls if ast.unparse(call.func) in ("edit", "experiment")}
        assert edited <= {"CHAPTER"}, f"move these tests out of {short(experiments_path(chapter))}"
        assert f"CHAPTER = {chapter!r}" in ast.unparse(tree)


@pytest.mark.parametrize(
    ("change", "is_prose"),
    [
        ({}, True),
        ({"metadata": {"tags": ["live"]}}, False),
        ({"source": "2"}, False),
        ({"outputs": [{"text": "2"}]}, False),
    ],
)
def test_no_change_to_a_code_cell_counts_as_prose(change, is_prose):
    cell = {"cell_type": "code", "source": "1", "outputs": [], "metadata": {}}
    edited = [{"cell_type": "markdown", "source": "New words."}, cell | change]
    assert (code_in({"cells": edited}) == code_in({"cells": [cell]})) == is_prose


def test_brackets_in_the_books_path_are_not_taken_for_a_tests_parameters(tmp_path, monkeypatch):
    book = tmp_path / "[CS101] course"
    book.mkdir()
    monkeypatch.chdir(book)
    monkeypatch.setattr(chapters, "ROOT", book)
    config = Mock(option=Mock(chapter=CHAPTER, prose=False, file_or_dir=[]))
    chapters.pytest_configure(config)
    assert config.args
    assert not any("[" in argument for argument in config.args)


@pytest.mark.slow
def test_the_option_selects_every_kind_of_test_for_one_chapter():
    command = [sys.executable, "-m", "pytest", "--co", "-q", "--nbval", "-m", "", "--chapter", CHAPTER]
    printed = subprocess.check_output(command, cwd=ROOT, encoding="utf-8")
    expected = [
        *FOR_EVERY_CHAPTER,
        f"chapters/{CHAPTER}.ipynb",
        f"distlib/{CHAPTER}/model.py",
        "tests/book/test_pages.py::TestPage",
        "tests/browser/test_cells.py::test_a_page_prints_the_same_output",
        "tests/caching/test_fault_tolerance.py",
        "tests/experiments/caching/test_fault_tolerance.py",
    ]
    assert [start for start in expected if start not in printed] == []
    assert "[consistency/paxos" not in printed
