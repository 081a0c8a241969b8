"""A link to a term lands on the term's definition, and never above a bet that hides it.

A section defines a term if it emphasizes the term or has it in a heading. A link to a chapter's top is also right if
the chapter's title has the term. These tests read only the sources.
"""

import re
from functools import cache
from html import unescape

import pytest

from book._ext.bets import BET
from book.anchors import destination
from book.definitions import Passage, definition
from book.edition import Edition, all_pages
from tests.book.test_glossary import ENTRIES, words
from tests.book.test_links import ORIGINS, PAGES, REDIRECTS, links_on, notebook_of, prose_of
from tests.repository import require_none, source_of
from tools._chapter.redirects import _anchor
from tools._slides.selection import MARKDOWN

TERMS = {words(term).removesuffix("s") for term, _ in ENTRIES}
TITLES = {
    page.name: f"{page.title} {page.sidebar_title}" for page in [*all_pages(), *Edition().pages] if page.name in PAGES
}
TOP = ""


def sections_of(notebook):
    """Return the Markdown that a link to each section shows. A bet ends the sections that enclose it."""
    sections, enclosing = {}, {}
    for cell in notebook["cells"]:
        source = source_of(cell)
        if cell["cell_type"] == "code" and BET.search(source):
            enclosing = {}
        for line in re.sub(r"(?ms)^```.*?^```", "", source).splitlines() if cell["cell_type"] == "markdown" else ():
            if heading := re.match(r"(#+) (.*)", line):
                level = len(heading[1])
                enclosing = {above: anchor for above, anchor in enclosing.items() if above < level}
                enclosing[level] = _anchor(heading[2]) if level > 1 else TOP
            for anchor in enclosing.values():
                sections[anchor] = sections.get(anchor, "") + line + "\n"
    return sections


@cache
def passages_in(markdown):
    """Return the emphasized phrases and the headings of some Markdown."""
    return [
        Passage("heading" if tag[0] == "h" else "emphasis", unescape(re.sub("<[^>]*>", "", html)), True)
        for tag, html in re.findall(r"(?s)<(em|strong|h\d)>(?=(.*?)</\1>)", MARKDOWN.render(markdown))
    ]


def is_misplaced(text, anchor, sections, title):
    """Return whether a link with this text misses a term's definition, or leads to a bet that hides its subject."""
    text = words(text)
    if anchor not in sections or text.removesuffix("s") in words(title):  # a claim, or the chapter's own subject
        return False
    if text.removesuffix("s") in TERMS:
        return not definition([text], passages_in(sections[anchor]))
    return anchor == "place-your-bet" and text not in words(sections[anchor]) and not re.search(r"\bbet\b", text)


@cache
def misplaced_links():
    sections = {page: sections_of(notebook_of(page)) for page in PAGES}
    found = set()
    for origin in ORIGINS:
        for text, file, anchor in links_on(origin):
            page, anchor = destination(REDIRECTS, file.removesuffix(".ipynb"), anchor)
            if page in PAGES and is_misplaced(text, anchor, sections[page], TITLES.get(page, "")):
                found.add((origin.removeprefix("chapters/"), page.removeprefix("chapters/"), words(text)))
    return found


@pytest.mark.parametrize("page", PAGES)
@pytest.mark.style
def test_the_links_from_and_to_a_chapter_land_on_their_definitions(page):
    name = page.removeprefix("chapters/")
    require_none(
        (f"[{text}] from {origin} to {to}" for origin, to, text in sorted(misplaced_links()) if name in (origin, to)),
        "Link to a section that has the term in italics or in its heading, and that no bet hides",
    )


def is_defined(term, markdown):
    """Return whether a text emphasizes exactly this term, or has a heading that says nothing else."""
    return bool(definition([term], [passage._replace(kind="emphasis") for passage in passages_in(markdown)]))


@pytest.mark.parametrize("page", PAGES)
@pytest.mark.style
def test_a_chapter_defines_the_terms_that_the_glossary_attributes_to_it(page):
    terms = {term for term, chapter in ENTRIES if f"chapters/{chapter}" == page}
    undefined = {term for term in terms if not is_defined(term, prose_of(page))}
    assert not undefined, (
        f"The glossary can only guess where {undefined} are defined. Put each in *italics* there, exactly as the "
        "glossary spells it, or name the right chapter in book/glossary.md."
    )


LOCKS = [
    ("markdown", "# Locks\n\n## Place your bet\n\nA worker holds a *lease* from the lock server. **How long?**"),
    ("code", "my_bet = 3"),
    (
        "markdown",
        "That is *split brain*, for the slowest worker.\n\n### Fencing tokens\n\n## Costs\n\nSplit brain again.",
    ),
]


@pytest.mark.parametrize(
    ("text", "anchor", "expected"),
    [
        ("leases", "place-your-bet", False),
        ("lock server", "place-your-bet", False),
        ("the bet on locks", "place-your-bet", False),
        ("fencing token", "fencing-tokens", False),
        ("Locks", TOP, False),
        ("split brain", "place-your-bet", True),
        ("the slowest", "place-your-bet", True),
        ("fencing token", "place-your-bet", True),
        ("fencing token", TOP, True),
        ("split brain", "costs", True),
    ],
)
def test_a_link_is_misplaced_if_its_section_only_mentions_the_term_or_a_bet_hides_it(text, anchor, expected):
    sections = sections_of({"cells": [{"cell_type": kind, "source": source} for kind, source in LOCKS]})
    assert is_misplaced(text, anchor, sections, "Locks") is expected
