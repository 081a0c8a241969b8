"""The cover and the map list the chapters of `_toc.yml`."""

import json
import shutil

import pytest

from tests.repository import ROOT
from tools import contents

PAXOS = "      - file: chapters/consistency/paxos\n"


def test_the_cover_and_the_map_are_up_to_date():
    assert [*contents.outdated(ROOT)] == [], "run `python -m tools.contents`, and don't edit these lists by hand"


def book_with_leases(folder, facts):
    shutil.copytree(ROOT / "chapters", folder / "chapters")
    (folder / "book").mkdir()
    for page in ("book/index.md", "book/mirror.md"):
        shutil.copy(ROOT / page, folder / page)
    toc = (ROOT / "_toc.yml").read_text("utf-8").replace(PAXOS, PAXOS + PAXOS.replace("paxos", "leases"))
    (folder / "_toc.yml").write_text(toc, "utf-8")
    notebook = {"cells": [{"source": ["# Leases\n"]}], "metadata": {"book": facts}}
    (folder / "chapters/consistency/leases.ipynb").write_text(json.dumps(notebook), "utf-8")
    return folder


def test_a_new_chapter_gets_one_line_on_the_cover_and_one_in_the_map(tmp_path, monkeypatch):
    monkeypatch.setattr(contents, "ROOT", book_with_leases(tmp_path, {"teaser": "who leads?", "source_term": "租约"}))
    contents.main()
    added = {
        "book/index.md": "- {chapter}`Leases <consistency/leases>`: who leads?",
        "book/mirror.md": "| | 租约 | {chapter}`Leases <consistency/leases>` |",
    }
    for page, line in added.items():
        lines = (ROOT / page).read_text("utf-8").splitlines()
        paxos = next(number for number, text in enumerate(lines) if "<consistency/paxos>" in text)
        lines.insert(paxos + 1, line)
        assert (tmp_path / page).read_text("utf-8").splitlines() == lines


def test_a_chapter_without_a_teaser_is_named(tmp_path):
    with pytest.raises(ValueError, match=r"chapters/consistency/leases\.ipynb has no teaser"):
        contents.outdated(book_with_leases(tmp_path, {}))
