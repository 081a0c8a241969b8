"""The links out of and into a notebook that the reader kept reach their sections after the others are replaced."""

import json
import re

import nbformat
import pytest
from nbformat.v4 import new_markdown_cell, new_notebook

from book.anchors import destination
from tests.repository import ROOT
from tests.tools.test_workbook_editions import edition_of
from tools._lab import links, old_workbooks
from tools._lab.old_workbooks import migrate
from tools._lab.sections import cells_by_anchor
from tools.lab import as_in_lab, bring_up_to_date, said, update


@pytest.fixture(autouse=True)
def own_signatures(tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / ".jupyter/data"))


def write(path, **texts):
    path.parent.mkdir(parents=True, exist_ok=True)
    nbformat.write(new_notebook(cells=[new_markdown_cell(text, id=name) for name, text in texts.items()]), path)
    return path


def first_text(path):
    return nbformat.read(path, as_version=4).cells[0].source


def todays_address(page, anchor):
    page, anchor = destination(links.REDIRECTS, f"chapters/{page}", anchor)
    return f"{page.removeprefix('chapters/')}.ipynb#cell-id={cells_by_anchor(ROOT / f'{page}.ipynb')[anchor]}"


@pytest.mark.parametrize(
    ("text", "page", "identifier", "anchor"),
    [
        ("Paxos", "consistency/paxos", "how-part-1", "single-decree-paxos"),
        ("Zab", "whole_systems/zookeeper", "server-text", "ordering-writes-with-zab"),
        ("two-phase locking", "transactions/isolation", "levels-part-1", "two-phase-locking"),
        ("isolation levels", "transactions/isolation", "levels-part-1", "anomalies-and-isolation-levels"),
        ("隔离级别", "transactions/isolation", "levels-part-1", "anomalies-and-isolation-levels"),
    ],
)
def test_a_released_link_reaches_its_section_wherever_that_is_now(text, page, identifier, anchor, tmp_path):
    mine = write(tmp_path / "my notes.ipynb", a=f"See [{text}]({page}.ipynb#cell-id={identifier}).")
    migrate(tmp_path)
    assert first_text(mine) == f"See [{text}]({todays_address(page, anchor)})."


def test_every_released_link_to_a_section_that_is_still_in_a_chapter_has_a_cell():
    places = {destination(links.REDIRECTS, page, old) for page, ids in links.RELEASED.items() for old in ids.values()}
    in_chapters = [(ROOT / f"{page}.ipynb", anchor) for page, anchor in places if page.startswith("chapters/")]
    assert len(in_chapters) > 100
    assert [(path.name, anchor) for path, anchor in in_chapters if anchor not in cells_by_anchor(path)] == []


def test_a_link_to_a_chapter_that_was_kept_too_changes_only_once_that_is_replaced(tmp_path):
    link = "[Paxos](consistency/paxos.ipynb#cell-id=how-part-1)"
    mine = write(tmp_path / "notes.ipynb", a=link)
    paxos = write(tmp_path / "consistency/paxos.ipynb", **{"how-part-1": "## Single-decree Paxos"})
    chapters = edition_of(tmp_path, "consistency/paxos")
    update(tmp_path, chapters)
    assert first_text(mine) == link
    paxos.rename(paxos.with_stem("my paxos"))
    update(tmp_path, chapters)
    assert first_text(mine) == f"[Paxos]({todays_address('consistency/paxos', 'single-decree-paxos')})"


@pytest.mark.parametrize(
    ("kept", "fragment"),
    [
        ({"intro": "Text.", "old": "## Single-decree Paxos"}, "cell-id=old"),
        ({"intro": "Text.", "old": "## How it works"}, "cell-id=old"),  # an earlier name of that section
        ({"how-part-1": "## 单值 Paxos"}, "cell-id=how-part-1"),
        ({"intro": "Text."}, "single-decree-paxos"),
    ],
)
def test_a_link_into_a_kept_chapter_names_its_cell_or_none_until_that_is_replaced(
    kept, fragment, tmp_path, monkeypatch
):
    monkeypatch.setitem(links.REDIRECTS, "chapters/consistency/paxos", {"how-it-works": "single-decree-paxos"})
    address = todays_address("consistency/paxos", "single-decree-paxos")
    link = new_markdown_cell(f"[Paxos]({address})", metadata={links.ANCHORS: {address: "single-decree-paxos"}})
    bring_up_to_date(tmp_path, {"today.ipynb": nbformat.writes(new_notebook(cells=[link]))})
    write(tmp_path / "consistency/paxos.ipynb", **kept)
    migrate(tmp_path, ["consistency/paxos.ipynb"])
    assert first_text(tmp_path / "today.ipynb") == f"[Paxos](consistency/paxos.ipynb#{fragment})"
    assert said((tmp_path / "today.ipynb").read_text("utf-8")) == said(nbformat.writes(new_notebook(cells=[link])))
    migrate(tmp_path)
    assert first_text(tmp_path / "today.ipynb") == link.source


def test_the_readers_own_links_and_todays_chapters_are_left_alone(tmp_path):
    write(tmp_path / "notes.ipynb", a="[a](mine.ipynb#cell-id=how-part-1), [b](tools.ipynb#cell-id=my-own-cell)")
    (tmp_path / "summary.ipynb").write_text(as_in_lab(ROOT / "chapters/summary.ipynb"), "utf-8")
    before = {path: path.read_bytes() for path in tmp_path.glob("*.ipynb")}
    migrate(tmp_path)
    assert {path: path.read_bytes() for path in before} == before


def test_a_link_follows_its_section_through_later_rewrites_without_a_record(tmp_path, monkeypatch):
    chapters, redirects = tmp_path / "book/chapters", {}
    monkeypatch.setattr(links, "ROOT", chapters.parent)
    monkeypatch.setattr(links, "REDIRECTS", redirects)
    monkeypatch.setattr(old_workbooks, "CHAPTERS", chapters)
    write(chapters / "a/raft.ipynb", one="## Elections", two="## Latency")
    mine = tmp_path / "workbook/a/paxos.ipynb"
    mine.parent.mkdir(parents=True)
    mine.write_text(as_in_lab(write(chapters / "a/paxos.ipynb", a="[See](raft.ipynb#latency)")), "utf-8")

    def address_after_an_update():
        cells_by_anchor.cache_clear()
        migrate(tmp_path / "workbook")
        return re.search(r"\((.*)\)", "".join(json.loads(mine.read_bytes())["cells"][0]["source"]))[1]

    assert address_after_an_update() == "raft.ipynb#cell-id=two"
    write(chapters / "a/raft.ipynb", one="## Latency", two="## Elections")
    assert address_after_an_update() == "raft.ipynb#cell-id=one"
    write(chapters / "speed.ipynb", three="## Commit latency")
    redirects["chapters/a/raft"] = {"latency": "chapters/speed#commit-latency"}
    assert address_after_an_update() == "../speed.ipynb#cell-id=three"
