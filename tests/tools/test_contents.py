"""The cover and the map list the chapters of `_toc.yml`."""

import json
import re
import shutil

import pytest

from book import contents
from book.anchors import destination
from book.edition import Edition
from tests.book.test_links import LINK, REDIRECTS, notebook_of, prose_of
from tests.repository import ROOT
from tools._chapter.redirects import anchors_of

PAXOS = "      - file: chapters/consistency/paxos\n"


def sections_with_a_model(page):
    """Return the anchors of the headings that have a cell tagged `model` below them, before the next heading."""
    headings = []
    found = set()
    for cell in notebook_of(page)["cells"]:
        if cell["cell_type"] == "markdown":
            headings += anchors_of({"cells": [cell]})
        elif "model" in cell["metadata"].get("tags", ()):
            found.add(headings[-1])
    return found


def place_of(link):
    _, file, anchor = link
    return destination(REDIRECTS, file.removeprefix("../").removesuffix(".ipynb"), anchor)


def test_the_cover_links_three_models_to_their_derivations_and_to_the_calculator():
    lines = re.findall(r"(?m)^- \[\*\*.*\n.*", prose_of("book/index"))
    links = [LINK.findall(line) for line in lines]
    assert [words for (words, *_), _ in links] == ["**Availability**", "**Quorum probability**", "**Commit latency**"]
    for derivation, _ in links:
        page, anchor = place_of(derivation)
        assert anchor in sections_with_a_model(page), f"link {derivation[0]} in book/index.md to its model's section"
        assert "book/calculator.md" in prose_of(page), f"link {page} to the calculator"
    assert all("(calculator.md)" in line for line in lines)
    assert "<mirror>`" in prose_of("book/index")


def test_the_cover_leads_to_a_map_that_links_each_of_the_18_families_to_a_model():
    topics = [part.pages for part in Edition().parts if part.pages[0].is_index]
    families = {page.name: page.facts.get("source_term") for pages in topics for page in pages}
    rows = re.findall(r"(?m)^\| [^|]+ \| (\S+) \| (\[.*\)) \|$", prose_of("book/mirror"))
    assert sorted(term for term, _ in rows) == sorted({*families.values()} - {None})
    assert len(rows) == 18
    for term, link in rows:
        page, anchor = place_of(*LINK.findall(link))
        assert families[page] == term
        assert anchor in sections_with_a_model(page), f"{link} in book/mirror.md must lead to a cell tagged `model`"


def test_the_cover_lists_the_chapters_in_the_order_of_their_numbers():
    cards = contents.GRID.search(prose_of("book/index"))["cards"]
    listed = re.findall(r"(?m)^- .*<(?:/chapters/)?([\w/]+)>", cards)
    in_order = re.findall(r"(?m)file: chapters/(?!.*index$)(\S+)", (ROOT / "_toc.yml").read_text("utf-8"))
    assert [chapter for chapter in listed if chapter in in_order] == in_order


def test_the_map_has_no_blank_cell():
    assert re.findall(r"(?m)^.*\| +\|.*", prose_of("book/mirror")) == []


@pytest.mark.parametrize(
    ("name", "chapter"),
    [("Raft", "consistency/consensus"), ("PBFT", "fault_tolerance/pbft"), ("MapReduce", "computing/partitioning")],
)
def test_the_contents_name_a_standard_algorithm_at_the_chapter_that_introduces_it(name, chapter):
    titles = {page.name: page.sidebar_title for page in Edition().pages}
    assert name in titles[f"chapters/{chapter}"]


def book_with_leases(folder, facts):
    shutil.copytree(ROOT / "chapters", folder / "chapters")
    (folder / "book").mkdir()
    for page in (ROOT / "book").glob("*.md"):
        shutil.copy(page, folder / "book")
    toc = (ROOT / "_toc.yml").read_text("utf-8").replace(PAXOS, PAXOS + PAXOS.replace("paxos", "leases"))
    (folder / "_toc.yml").write_text(toc, "utf-8")
    notebook = {"cells": [{"cell_type": "markdown", "source": ["# Leases\n"]}], "metadata": {"book": facts}}
    (folder / "chapters/consistency/leases.ipynb").write_text(json.dumps(notebook), "utf-8")
    return folder


@pytest.mark.parametrize(
    ("page", "facts", "line"),
    [
        ("book/index", {}, "- {chapter}`Leases <consistency/leases>`"),
        ("book/index", {"teaser": "who leads?"}, "- {chapter}`Leases <consistency/leases>`: who leads?"),
        (
            "book/mirror",
            {"source_term": "租约"},
            "| 3, 4 Consistency 一致性 | 租约 | {chapter}`Leases <consistency/leases>` |",
        ),
    ],
)
def test_a_new_chapter_gets_one_line_on_the_cover_and_one_in_the_map(tmp_path, page, facts, line):
    text = (ROOT / f"{page}.md").read_text("utf-8")
    roots = (ROOT, book_with_leases(tmp_path, facts))
    before, after = (contents.in_edition(Edition(root=root), f"{page}.md", text).splitlines() for root in roots)
    paxos = next(number for number, each in enumerate(before) if "<consistency/paxos>" in each)
    assert after == [*before[: paxos + 1], line, *before[paxos + 1 :]]
