"""Read the built pages, from which the slides and the PDF are made."""

from __future__ import annotations

import re
from pathlib import Path

from bs4 import BeautifulSoup, Tag

SAMPLE_BET = re.compile(r"[,，]?\s*(your bet:|你的?猜[^：]{0,5}：).*")
BET_IN_CODE = re.compile(r"^(my_bet = (?:\w+ = )*)[\d._]+", re.MULTILINE)


def parse(html: str) -> BeautifulSoup:
    """Parse a page, or a part of one."""
    return BeautifulSoup(html, "html.parser")


def read_page(path: Path) -> str:
    """Return a page's HTML, following the redirect by which an untranslated page leads to the English one."""
    html = path.read_text(encoding="utf-8")
    redirect = re.search('<meta http-equiv="refresh" content="0;url=(.*?)">', html)
    return read_page(path.parent / redirect[1]) if redirect else html


def resources(pages: list[BeautifulSoup]) -> str:
    """Return the style sheets of all the pages, and MathJax. No other script is of any use in a handout."""
    heads = [page.head for page in pages if page.head]
    styles = [link for head in heads for link in head.select("link[rel=stylesheet]")]
    scripts = [script for head in heads for script in head.select("script") if "mathjax" in str(script).lower()]
    return "\n".join(dict.fromkeys(map(str, styles + scripts)))


def remove_sample_bets(article: Tag) -> None:
    """Remove the bet that a notebook has stored, because the audience of a handout makes its own."""
    for printed in article.select(".cell_output pre"):
        if SAMPLE_BET.search(printed.get_text()):
            printed.string = SAMPLE_BET.sub("", printed.get_text())
    for code in article.select(".cell_input pre"):
        if BET_IN_CODE.search(code.get_text()):
            code.string = BET_IN_CODE.sub(r"\1____", code.get_text())
