"""Tell a notebook's reader which chapters it builds on, and pose the bet of the chapter that comes next.

*Summary* also gets the *Three lines to remember* of each chapter that it doesn't mention. All of this depends on the
edition, so no notebook stores it. The pages, the downloads and the workbook all add it here.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import MutableSequence, Sequence
from typing import Any
from urllib.parse import quote

from nbformat.v4 import new_markdown_cell

from book.checks import LISTING_OR_HEADING
from book.edition import Edition, Page
from book.entries import without_omitted

MARKS = {"builds-on": '<small class="builds-on">', "next-bet": '<span class="next-bet">'}
"""The tag that each paragraph begins with, by the class that the paragraph has in a built page."""
BUILDS_ON = {"en": "{mark}Builds on: {chapters}</small>", "zh": "{mark}先修章节：{chapters}</small>"}
OMITTED = {"en": " (not in this edition)", "zh": "（本版未收录）"}
NEXT_BET = {
    "en": "{mark}**The next bet.**</span> {bet} Write down a number before you turn to {chapter}.",
    "zh": "{mark}**下一题**。</span>{bet}先写下一个数，再去看“{chapter}”。",
}
SUMMARY = ("## Three lines to remember", "## 记住三句话")
THREE_LINES = re.compile(rf"(?ms)^(?:{'|'.join(SUMMARY)})[^\n]*\n(.*?)(?=^#+ |\Z)")
CLOSING_CHAPTER = "chapters/summary"
MORE = {"en": "## More to remember", "zh": "## 还要记住的"}
RELATIVE_LINK = re.compile(r"(?<=\]\()([\w./-]*)(?=(?:#[\w-]+)?\))")


def add_neighbours(cells: MutableSequence[Any], name: str, edition: Edition, language: str = "en") -> None:
    """Add the paragraphs to the cells of a page such as "chapters/tools". The language is "en", "zh" or "zh_CN".

    The first goes below the title, and the second ends *Three lines to remember*. Every cell keeps its position and
    its ID. A notebook without that section gets one more cell, at its end.
    """
    builds_on, bet, more = paragraphs(name, edition, language)
    headings = _headings(cells)
    if builds_on and (title := next((found for found in headings if found[1][2].startswith("# ")), None)):
        _insert(cells[title[0]], title[1].end(), builds_on)
    if more:
        cells.append(new_markdown_cell(more, id="more-to-remember"))
    if not bet:
        return
    if end := _end_of_summary(cells):
        _insert(cells[end[0]], end[1], bet)
    else:
        cells.append(new_markdown_cell(bet, id="next-bet"))


def paragraphs(name: str, edition: Edition, language: str = "en") -> tuple[str, str, str]:
    """Return a page's line of prerequisites, its next bet and its added section, in Markdown. Any may be empty."""
    page = next(page for page in edition.pages if page.name == name)
    language, line, bet = language.partition("_")[0], "", ""
    if needed := edition.prerequisites(page):
        links = (_link(page, other) + ("" if other.name in edition else OMITTED[language]) for other in needed)
        line = BUILDS_ON[language].format(mark=MARKS["builds-on"], chapters=" · ".join(links))
    if following := edition.next_bet(name):
        question = _quoted(page, following, following.facts["bet"])
        bet = NEXT_BET[language].format(mark=MARKS["next-bet"], bet=question, chapter=_link(page, following))
    return line, bet, _more_to_remember(page, edition, language) if name == CLOSING_CHAPTER else ""


def _more_to_remember(summary: Page, edition: Edition, language: str) -> str:
    """Return a section with the three lines of each chapter, other than a lab, that the summary doesn't link to."""
    shown = without_omitted(edition, summary.name, summary.prose, by_line=True)
    unmentioned = (page for page in edition.chapters if f"]({_address(summary, page)}" not in shown)
    lists = [
        f"**{_link(summary, page)}**\n\n{_quoted(summary, page, lines[1])}"
        for page in unmentioned
        if not page.is_lab and (lines := THREE_LINES.search(page.prose))
    ]
    return "\n\n".join([MORE[language], *lists]) if lists else ""


def _quoted(page: Page, source: Page, text: str) -> str:
    """Return another page's text with links that work from this page."""
    return RELATIVE_LINK.sub(lambda link: _address(page, source, link[1]), text.strip())


def _link(page: Page, target: Page) -> str:
    """Return a link from one page to another. A heading is Markdown, but a title in the table of contents is text."""
    words = re.sub(r"[\\`*_\[\]<$]", r"\\\g<0>", target.short_title) if target.listed_title else target.short_title
    return f"[{words}]({_address(page, target)})"


def _address(page: Page, other: Page, path: str = "") -> str:
    """Return the address, from a page, of another page or of a path that is relative to that other page."""
    file = posixpath.join(posixpath.dirname(other.name), path) if path else other.file
    return quote(posixpath.relpath(file, posixpath.dirname(page.name)))


def _headings(cells: Sequence[Any]) -> list[tuple[int, re.Match[str]]]:
    """Return each heading, with the position of its cell."""
    texts = ((place, "".join(cell["source"])) for place, cell in enumerate(cells) if cell["cell_type"] == "markdown")
    return [(place, found) for place, text in texts for found in LISTING_OR_HEADING.finditer(text) if found[2]]


def _end_of_summary(cells: Sequence[Any]) -> tuple[int, int] | None:
    """Return the cell and the offset at which the text of *Three lines to remember* ends, if there is one."""
    headings = _headings(cells)
    for order, (place, heading) in enumerate(headings):
        if heading[2].startswith(SUMMARY):
            last, offset = next(((at, found.start()) for at, found in headings[order + 1 :]), (len(cells), 0))
            while place < last and (place + 1, 0) != (last, offset) and cells[place + 1]["cell_type"] == "markdown":
                place += 1
            return place, offset if place == last else len("".join(cells[place]["source"]))
    return None


def _insert(cell: Any, offset: int, paragraph: str) -> None:
    text = "".join(cell["source"])
    cell["source"] = "\n\n".join(filter(None, (text[:offset].rstrip(), paragraph, text[offset:].lstrip("\n"))))
