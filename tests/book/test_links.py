"""The links from and to each chapter lead somewhere, and quote the right numbers.

The build checks this too. These tests read only the sources, so that `make check-prose` can do without it.
"""

import posixpath
import re
from functools import cache
from itertools import pairwise

import pytest

from book._ext.ledger import rows_of, says
from book.anchors import destination, read_table
from book.contents import with_chapters
from book.edition import Edition, all_pages
from tests.chapters import CHAPTERS
from tests.promise import records
from tests.repository import ROOT, read, source_of
from tools._chapter.redirects import anchors_of

PAGES = [f"chapters/{chapter}" for chapter in CHAPTERS]
ORIGINS = [page.name for page in all_pages()]
REDIRECTS = read_table()
LINK = re.compile(r"\[([^\[\]]*)\]\(([\w./-]*)(?:#([^\s)]+))?\)")


@cache
def notebook_of(page):
    return read(ROOT / f"{page}.ipynb")


@cache
def prose_of(page):
    """Return a page's Markdown, without its listings."""
    if page in PAGES:
        text = "\n\n".join(source_of(cell) for cell in notebook_of(page)["cells"] if cell["cell_type"] == "markdown")
    else:
        text = with_chapters(Edition(), f"{page}.md", (ROOT / f"{page}.md").read_text(encoding="utf-8"))
    return re.sub(r"(?ms)^```.*?^```", "", text)


@cache
def anchors(page):
    return {*anchors_of(notebook_of(page)), *re.findall(r'<a id="([\w-]+)">', prose_of(page))}


@cache
def released_anchors():
    return records.read(records.ANCHORS)


@cache
def links_on(page):
    """Return the words, the file and the anchor of each link that stays within the repository."""
    own = posixpath.basename(page) + (".ipynb" if page in PAGES else ".md")
    return [
        (words, posixpath.normpath(posixpath.join(posixpath.dirname(page), file or own)), anchor)
        for words, file, anchor in LINK.findall(prose_of(page))
    ]


def fault_of(words, file, anchor):
    """Return what is wrong with a link, or None."""
    if not (ROOT / file).exists():
        return "there is no such file, so correct the path"
    if not anchor or not file.endswith(".ipynb"):
        return None
    if anchor.startswith("cell-id="):  # JupyterLab follows these, in instructions that only a notebook shows.
        cells = {f"cell-id={cell['id']}" for cell in read(ROOT / file)["cells"]}
        return None if anchor in cells else "there is no such cell, so correct the ID"
    page, anchor = destination(REDIRECTS, file.removesuffix(".ipynb"), anchor)
    if f"{page}.ipynb" != file:
        return f"that place has moved to {page}#{anchor}, so update the link and its words"
    if anchor not in anchors(page):
        return "there is no such anchor; correct the link, or run `make chapter` if you have renamed its target"
    row = next((row for row in rows_of(notebook_of(page)) if row.anchor == anchor), None)
    return f"the claim's values are {row.values}, so update the number" if row and not says(row, words) else None


@pytest.mark.parametrize("page", PAGES)
def test_the_links_from_and_to_a_chapter_are_right(page):
    faults = [
        f"{origin} links [{words}] to {file}#{anchor}: {fault}"
        for origin in ORIGINS
        for words, file, anchor in links_on(origin)
        if (origin == page or file == f"{page}.ipynb") and (fault := fault_of(words, file, anchor))
    ]
    assert not faults, "\n".join(faults)


@pytest.mark.parametrize("page", PAGES)
def test_a_chapter_keeps_or_redirects_its_released_anchors(page):
    released = released_anchors().get(page, ())
    places = {old: destination(REDIRECTS, page, old) for old in {*released, *REDIRECTS.get(page, ())}}
    lost = [old for old, (home, anchor) in places.items() if home in PAGES and anchor not in anchors(home)]
    lost = [old for old in lost if not re.fullmatch(r"id\d+", places[old][1])]  # Sphinx numbers a repeated heading.
    assert not lost, f"Run `make chapter`, and if the change is already committed, name {lost} in REDIRECT."


@pytest.mark.parametrize("page", PAGES)
@pytest.mark.style
def test_a_chapter_has_one_title_and_its_headings_skip_no_level(page):
    headings = re.findall(r"(?m)^(#+) (.*)", prose_of(page))
    wrong = [title for (above, _), (marks, title) in pairwise(headings) if not 2 <= len(marks) <= len(above) + 1]
    assert not wrong, f"Give {wrong} at least two #, and at most one more than the heading above."


def test_a_wrong_file_anchor_or_number_is_named():
    words, file, anchor = next(link for page in PAGES for link in links_on(page) if link[2].startswith("claim-"))
    assert "no such file" in fault_of(words, "chapters/missing.ipynb", anchor)
    assert "no such anchor" in fault_of(words, file, "missing")
    assert "update the number" in fault_of("987,654.321 ms", file, anchor)
