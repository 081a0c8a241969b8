"""The workbook follows the edition, and a change of edition loses nothing of the reader's."""

import json
import re

import nbformat
import pytest

from book.edition import Edition
from tools import lab
from tools._lab import links
from tools._lab.omitted_links import without_omitted_links

VOTING, GOSSIP, CRDTS = "consistency/voting", "file_systems/gossip", "consistency/crdts"


@pytest.fixture
def workbook(tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    return tmp_path / "workbook"


def edition_of(folder, *chapters, full_edition=None):
    entries = [{"file": f"chapters/{name}"} for name in chapters]
    toc = {"format": "jb-book", "root": "book/index", "chapters": entries, "meta": {"full_edition": full_edition}}
    (folder / "toc.yml").write_text(json.dumps(toc), "utf-8")
    return Edition(folder / "toc.yml")


def text_of(path):
    return "\n".join(lab.said(path.read_text("utf-8")))


def edit(path):
    notebook = nbformat.read(path, as_version=4)
    notebook.cells.append(nbformat.v4.new_code_cell("mine = 1"))
    nbformat.write(notebook, path)
    return path.read_bytes()


@pytest.mark.parametrize(
    ("text", "plain", "linked"),
    [
        ("[Paxos](paxos.ipynb)", "Paxos", "[Paxos](https://example.org/zh/chapters/consistency/paxos.html)"),
        ("[`a[0]`](../tools.ipynb#x)", "`a[0]`", "[`a[0]`](https://example.org/zh/chapters/tools.html#x)"),
        ("[a](../tools.ipynb#cell-id=x)", "a", "[a](https://example.org/zh/chapters/tools.html)"),
        ("[terms](../../book/glossary.md)", "terms", "[terms](https://example.org/zh/book/glossary.html)"),
    ],
)
def test_a_link_to_an_omitted_page_leads_to_the_full_edition_or_becomes_text(text, plain, linked, tmp_path):
    for address, expected in ((None, plain), ("https://example.org/", linked)):
        edition = edition_of(tmp_path, VOTING, full_edition=address)
        assert without_omitted_links(text, f"chapters/{VOTING}.ipynb", edition, "zh") == expected


def test_code_and_links_to_listed_pages_or_other_sites_stay(tmp_path):
    text = "[a](voting.ipynb#x) `[b](paxos.ipynb)` [c](https://example.org/paxos.md)\n```\n[d](paxos.ipynb)\n```"
    assert without_omitted_links(text, f"chapters/{VOTING}.ipynb", edition_of(tmp_path, VOTING)) == text


def test_a_workbook_without_parts_has_the_editions_order_and_no_dead_link(workbook, tmp_path):
    lab.update(workbook, edition_of(tmp_path, CRDTS, "consistency/index", VOTING, "summary"))
    start = (workbook / "START.md").read_text("utf-8")
    assert re.findall(r"(?m)^(\d)\. .*\((.*)\.ipynb", start) == [("1", CRDTS), ("2", VOTING), ("3", "summary")]
    assert "Spanner" not in text_of(workbook / "summary.ipynb")
    for path in [*workbook.glob("*.ipynb"), *workbook.glob("consistency/*.ipynb")]:
        targets = re.findall(r"\]\(([\w./]+\.(?:ipynb|md))", text_of(path))
        assert [target for target in targets if not (path.parent / target).exists()] == []


def test_an_untouched_notebook_gets_each_editions_next_bet_and_an_edited_one_stays(workbook, tmp_path):
    voting = workbook / f"{VOTING}.ipynb"
    for following in (GOSSIP, CRDTS):
        edition = edition_of(tmp_path, VOTING, following)
        assert lab.update(workbook, edition) == []
        assert edition.pages[-1].facts["bet"][:40] in text_of(voting)
    assert not (workbook / ".jupyter/originals").exists()
    mine = edit(voting)
    lab.update(workbook, edition_of(tmp_path, VOTING, GOSSIP, full_edition="https://example.org"))
    assert voting.read_bytes() == mine


def test_an_omitted_chapters_edits_are_there_when_it_returns(workbook, tmp_path):
    lab.update(workbook, edition_of(tmp_path, VOTING, GOSSIP))
    mine = edit(workbook / f"{GOSSIP}.ipynb")
    assert lab.update(workbook, edition_of(tmp_path, VOTING)) == []
    assert GOSSIP not in (workbook / "START.md").read_text("utf-8")
    assert lab.update(workbook, edition_of(tmp_path, VOTING, GOSSIP)) == []
    assert (workbook / f"{GOSSIP}.ipynb").read_bytes() == mine


def test_a_section_that_moves_while_a_chapter_is_omitted_does_not_make_its_copy_edited(workbook, tmp_path, monkeypatch):
    address = "voting.ipynb#cell-id=old"
    link = nbformat.v4.new_markdown_cell(f"[See]({address})", metadata={links.ANCHORS: {address: "moved"}})
    lab.bring_up_to_date(workbook, {f"{CRDTS}.ipynb": nbformat.writes(nbformat.v4.new_notebook(cells=[link]))})
    monkeypatch.setitem(links.REDIRECTS, f"chapters/{VOTING}", {"moved": f"chapters/{GOSSIP}#further-reading"})
    lab.update(workbook, edition_of(tmp_path, VOTING))
    assert lab.update(workbook, edition_of(tmp_path, CRDTS)) == []


def test_a_picture_beside_a_guests_chapter_travels_with_its_copy(tmp_path):
    (tmp_path / "my chain.png").write_bytes(b"abc")
    text = nbformat.v4.new_markdown_cell("![A chain](my%20chain.png), from `![A chain](my%20chain.png)`")
    nbformat.write(nbformat.v4.new_notebook(cells=[text]), tmp_path / "guest.ipynb")
    (cell,) = nbformat.reads(lab.as_in_lab(tmp_path / "guest.ipynb"), as_version=4).cells
    assert cell.source == "![A chain](attachment:picture-1.png), from `![A chain](my%20chain.png)`"
    assert cell.attachments == {"picture-1.png": {"image/png": "YWJj"}}
