"""Combine the whole book into one printable page and a PDF: ``python -m tools.paper``. Build the book first.

Browsers can't refer to page numbers from a style sheet. The page is therefore printed with Chromium once to find out
where each chapter starts, and again with those numbers in the table of contents. They hold for A4 paper.
"""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Mapping
from html import escape
from pathlib import Path
from posixpath import dirname, join, normpath
from types import MappingProxyType

from bs4 import BeautifulSoup, Tag
from playwright.sync_api import Browser, BrowserType, Error, sync_playwright

from tools.translate import pages_of_book

ROOT = Path(__file__).parents[1]
HTML = ROOT / "build" / "_build" / "html"
BROWSERS = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
CHANNELS = ("chrome", "msedge")
"""The browsers that Playwright finds where their installers put them. On macOS and Windows, that isn't the PATH."""
ONLY_ON_SCREEN = "a.headerlink, .replay, .cover-actions, .cover-note, .cover-bets a, .cell:has(.begun)"
LOOK = """
@page { size: A4; margin: 20mm 18mm; @bottom-center { content: counter(page); font: 9pt Figtree, sans-serif; } }
@page :first { @bottom-center { content: none; } }
body { display: block; max-width: 50rem; margin: auto; }
body > * + * { break-before: page; }
.title-page { padding-top: 70mm !important; }
.title-page h1 { font-size: 44pt; }
.title-page p { max-width: 28em; font-size: 15pt; }
.book-contents h2 { margin: .75rem 0 .1rem; font-size: 11pt; letter-spacing: 0; }
.book-contents a { display: flex; align-items: baseline; gap: .5em; }
.book-contents a::after { content: ""; flex: 1; border-bottom: 1px dotted #888; }
.book-contents a span { order: 1; min-width: 2em; text-align: right; font-variant-numeric: tabular-nums; }
"""


def main() -> None:
    """Generate the page and, if a suitable browser is installed, the PDF. Print their paths."""
    names = printed_pages()
    print(one_page(HTML, names))
    with sync_playwright() as driver:
        browser = _launch(driver.chromium)
        if browser is None:
            print("The PDF and the page numbers in the contents need Chromium, Chrome or Edge, and none was found.")
            return
        print("Printing the PDF, which takes about a minute.", flush=True)
        print(numbered_pdf(browser, HTML, names))
        browser.close()


def _launch(chromium: BrowserType) -> Browser | None:
    """Start an installed Chromium, Chrome or Edge, or return None if there is none."""
    # Chromium refuses to run as root inside its sandbox.
    options = ["--no-sandbox"] if os.name == "posix" and os.geteuid() == 0 else []
    if program := next(filter(None, map(shutil.which, BROWSERS)), None):
        return chromium.launch(executable_path=program, args=options)
    for channel in CHANNELS:
        try:
            return chromium.launch(channel=channel, args=options)
        except Error as error:
            if not re.search(f"'{channel}' is not (found|supported)", error.message):
                raise
    return None


def printed_pages() -> list[str]:
    """Return the pages to print. The reference's long lists of names are for searching, so they are left out."""
    return [name.rpartition(".")[0] for name in pages_of_book() if not name.startswith("book/reference_")]


def numbered_pdf(browser: Browser, folder: Path, names: list[str]) -> Path:
    """Write `whole_book.html` and `whole_book.pdf` with page numbers in their contents, and return the PDF's path."""
    page = browser.new_page()
    page.goto(one_page(folder, names).as_uri(), timeout=0)
    page.evaluate("() => window.MathJax?.startup?.promise")
    numbers = page_numbers(page.pdf(prefer_css_page_size=True))
    fill_in = """numbers => {
      for (const link of document.querySelectorAll(".book-contents a")) {
        link.lastChild.append(numbers[link.hash.slice(1)]);
      }
    }"""
    page.evaluate(fill_in, numbers)
    path = one_page(folder, names, numbers).with_suffix(".pdf")
    page.pdf(path=path, prefer_css_page_size=True)
    page.close()
    return path


def page_numbers(pdf: bytes) -> dict[str, int]:
    """Return the page on which each chapter starts, by its anchor, from the link targets in a PDF made by Chromium."""
    pages = re.findall(rb"(\d+) 0 obj\s*<</Type /Page\s", pdf)
    targets = re.findall(rb"/(chapter-\d+) \[(\d+) 0 R", pdf)
    return {anchor.decode(): pages.index(page) + 1 for anchor, page in targets}


def one_page(folder: Path, names: list[str], numbers: Mapping[str, int] = MappingProxyType({})) -> Path:
    """Concatenate the named pages into `whole_book.html`, after a title page and a table of contents."""
    pages = [_for_paper(folder, name) for name in names]
    articles = [page.select("article")[0] for page in pages]
    for number, article in enumerate(articles):
        article["id"] = f"chapter-{number}"
    title = _title(articles[0])
    lead = "".join(map(str, articles[0].select(".cover-lead")))
    html = f"""<!doctype html>
<html lang="en" data-theme="light"><head><meta charset="utf-8"><title>{title}</title>
{_resources(pages)}<style>{LOOK}</style></head><body>
<header class="bd-article title-page"><h1>{title}</h1>{lead}</header>
<nav class="bd-article book-contents"><h1>Contents</h1>{_contents(pages, numbers)}</nav>
{"".join(map(str, articles))}</body></html>"""
    path = folder / "whole_book.html"
    path.write_text(html, encoding="utf-8")
    return path


def _title(article: Tag) -> str:
    return escape(article.select("h1")[0].get_text())


def _resources(pages: list[BeautifulSoup]) -> str:
    """Return the style sheets of all the pages, and MathJax. No other script is of any use on paper."""
    styles = [link for page in pages for link in page.select("head link[rel=stylesheet]")]
    scripts = [script for page in pages for script in page.select("head script") if "mathjax" in str(script).lower()]
    return "\n".join(dict.fromkeys(map(str, styles + scripts)))


def _contents(pages: list[BeautifulSoup], numbers: Mapping[str, int]) -> str:
    """Return a line for each page, under the name of the part that the page's sidebar lists it in."""
    lines, last_part = [], ""
    for page in pages[1:]:
        article = page.select("article")[0]
        listed = page.select_one("nav.bd-links ul.current")
        caption = listed.find_previous_sibling("p") if listed else None
        if caption and caption.get_text() != last_part:
            last_part = caption.get_text()
            lines.append(f"<h2>{escape(last_part)}</h2>")
        anchor = str(article["id"])
        lines.append(f'<a href="#{anchor}">{_title(article)}<span>{numbers.get(anchor, "")}</span></a>')
    return "\n".join(lines)


def _for_paper(folder: Path, name: str) -> BeautifulSoup:
    """Return a page without its controls and its links inside the book, and with paths relative to `folder`."""
    page = BeautifulSoup((folder / f"{name}.html").read_text(encoding="utf-8"), "html.parser")
    for control in page.select(ONLY_ON_SCREEN):
        control.extract()
    for result in page.select(".bet-result"):
        result.unwrap()
    for link in page.select("article a[href]"):
        if ":" not in link["href"]:  # Internal links are useless on paper.
            link.unwrap()
    for attribute in ("src", "href"):
        for element in page.select(f"[{attribute}]"):
            address = str(element[attribute])
            if ":" not in address and address[:1] != "#":
                element[attribute] = normpath(join(dirname(name), address))
    return page


if __name__ == "__main__":
    main()
