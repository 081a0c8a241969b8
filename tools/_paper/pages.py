"""Rework one page's article for paper, where nothing can be clicked, unfolded or moved."""

from __future__ import annotations

import re
from collections.abc import Mapping
from html import escape

from bs4.element import NavigableString, Tag

from tools.site._built_pages import parse, remove_sample_bets

ONLY_ON_SCREEN = "a.headerlink, .has-moved, .replay, .d-print-none, figure script, .cell:has(.begun), .bet-setup"
LEADING_IMPORTS = re.compile(r"\A(?:(?:from \S+ )?import [^(\n]*\n+)+")
OPENING_PUNCTUATION = ("（", "“")
CLOSING_PUNCTUATION = re.compile("[，。、；：？！）”]+")


def rework(article: Tag, words: Mapping[str, str]) -> None:
    """Remove an article's controls and its fold of checks, and print what the controls would have shown."""
    for dial in article.select(".is-stepped > :is(.ds-dials, .ds-scroll, .ds-say)"):  # `.steps` has every picture
        dial.extract()
    for control in article.select(ONLY_ON_SCREEN):
        control.extract()
    for fold in article.select("details.routine"):  # Only its count is printed, but references still lead to it.
        anchors = "".join(f'<span id="{part["id"]}"></span>' for part in fold.select("[id]"))
        fold.replace_with(parse(f"<p>{escape(fold.select('summary')[0].get_text())}{anchors}</p>"))
    for fold in article.select("details.fold.checks"):  # a row of cells, of which `folds.css` prints only the outputs
        fold.select("summary")[0].extract()
        fold.unwrap()
    for fold in article.select("details.checks"):  # Its anchors stay, so that references lead to its section.
        fold.replace_with(parse("".join(f'<span id="{part["id"]}"></span>' for part in fold.select("[id]"))))
    for cell in article.select(".tag_live"):
        if cell.pre and cell.pre.get_text().strip().endswith(".check(...)"):  # a box to type an answer into
            cell.extract()
    for code in article.select(".cell:not(.tag_live) .cell_input pre", limit=1):  # A lab's imports aren't folded.
        code.string = LEADING_IMPORTS.sub("", code.get_text())
    for result in article.select(".bet-result"):
        result.unwrap()
    for bet in article.select("form.bet"):
        unit = bet.select_one(".bet-entry > span") or ""
        bet.insert_after(parse(f'<p class="turn-the-page">{words["bet"]} ____________ {unit}</p>'))
    for bets in article.select("div#your-bets"):
        bets.string = words["bets"]
    remove_sample_bets(article)
    for caption in article.select(".short-caption"):
        caption.string = str(caption.get("data-shown", '"…"'))
    for mark in article.select(".listing-mark"):
        mark.extract()
    for listing in article.select("pre"):  # Code is printed in black, and each span would need a tag in the PDF.
        listing.string = listing.get_text()
    for formula in article.select("span.math"):
        _keep_punctuation(formula)


def _keep_punctuation(formula: Tag) -> None:
    """Tie Chinese punctuation to a formula beside it, since a browser would break the line between them."""
    before, after = formula.previous_sibling, formula.next_sibling
    group = formula.wrap(parse('<span class="unbroken"></span>').select("span")[0])
    if isinstance(before, NavigableString) and before.endswith(OPENING_PUNCTUATION):
        group.insert(0, before[-1])
        before.replace_with(before[:-1])
    if isinstance(after, NavigableString) and (marks := CLOSING_PUNCTUATION.match(after)):
        group.append(marks[0])
        after.replace_with(after[marks.end() :])


def number_of(heading: Tag) -> str:
    """Return the number that a chapter's or a section's heading begins with, if it has one."""
    number = re.match(r"\d+(\.\d+)*(?= )", heading.get_text())
    return number[0] if number else ""


def list_sources(article: Tag, words: Mapping[str, str]) -> None:
    """Mark each link to another site with a number, and list the addresses at the end of the article."""
    numbers: dict[str, int] = {}
    for link in article.select("a[href^='http']"):
        number = numbers.setdefault(str(link["href"]), len(numbers) + 1)
        link.append(parse(f'<sup class="source">[{number}]</sup>'))
    if numbers:
        items = "".join(f'<li><a href="{address}">{address}</a></li>' for address in map(escape, numbers))
        article.append(parse(f'<div class="sources"><b>{words["sources"]}</b><ol>{items}</ol></div>'))
