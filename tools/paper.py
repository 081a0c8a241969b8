"""Combine the book into one printable page and a PDF: ``python -m tools.paper``. Build the book first.

Browsers can't refer to page numbers from a style sheet. The contents, the cross-references and the index therefore link
to anchors, and the page is printed with Chromium twice: once to find out where the anchors are, and again with those
numbers filled in. They hold for A4 paper.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
from collections.abc import Mapping
from html import escape
from itertools import count
from pathlib import Path
from posixpath import dirname, join, normpath
from types import MappingProxyType

from bs4 import BeautifulSoup, Tag
from playwright.sync_api import Browser, BrowserType, Error, ViewportSize, sync_playwright

import distlib
from book.definitions import Passage, definition
from book.edition import Edition
from tools._paper.pages import list_sources, number_of, rework
from tools.site._built_pages import parse, read_page, resources

ROOT = Path(__file__).parents[1]
HTML = ROOT / "build" / "_build" / "html"
BROWSERS = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
CHANNELS = ("chrome", "msedge")
"""The browsers that Playwright finds where their installers put them. On macOS and Windows, that isn't the PATH."""
PRINTED = ("book/index", "book/how_to_read", "chapters/", "book/revision", "book/glossary")
SOLUTIONS = "details:not([class]), .is-solution"
WORDS = {
    "en": {
        "contents": "Contents",
        "solutions": "Solutions",
        "solution": "Solution",
        "index": "Index",
        "version": "Version",
        "page": "[p. {}]",
        "chapter": "[ch. NUMBER, p. {}]",
        "section": "[§NUMBER, p. {}]",
        "sources": "Links",
        "bet": "Write down your bet before you turn the page:",
        "bets": "Look back at the bets that you wrote down, and reread the chapters in which you were furthest off.",
    },
    "zh-CN": {
        "contents": "目录",
        "solutions": "习题解答",
        "solution": "解答",
        "index": "索引",
        "version": "版本",
        "page": "[第{}页]",
        "chapter": "[第 NUMBER 章，第{}页]",
        "section": "[NUMBER 节，第{}页]",
        "sources": "链接",
        "bet": "翻页之前，先写下你的猜测：",
        "bets": "回头看看你写下的猜测，把偏差最大的那几章再读一遍。",
    },
}
# Unlike Python, a browser knows the alphabetical order of Chinese.
SORT_INDEX = """for (const index of document.querySelectorAll(".book-index")) {
  const { compare } = new Intl.Collator(document.documentElement.lang);
  index.append(...[...index.children].sort((a, b) => compare(a.text.split(",")[0], b.text.split(",")[0])));
}"""
# The rules of a protocol "on one page" are made smaller until they fit. The window is as wide as a page's text.
TEXT_PIXELS = ViewportSize(width=657, height=978)
FIT_RULES = """height => {
  for (const section of document.querySelectorAll("section[id$='on-one-page']")) {
    const rules = document.createElement("div"), end = section.querySelector(":scope > :is(.cell, section)");
    rules.className = "rules";
    while (section.firstChild !== end) rules.append(section.firstChild);
    section.prepend(rules);
    const fits = () => rules.getBoundingClientRect().height < height - 40;
    for (let zoom = 0.98; zoom > 0.75 && !fits(); zoom -= 0.02) rules.style.zoom = zoom;
  }
}"""
# MathJax's hidden MathML doesn't reach the PDF, so each formula's drawing gets its TeX as a text alternative.
_LABEL_FORMULAS = """() => {
  for (const { math, typesetRoot } of window.MathJax?.startup?.document.math ?? []) {
    Object.assign(typesetRoot.querySelector("svg"), { ariaHidden: null, ariaLabel: math.trim() });
  }
}"""
_KINDS = {"em": "emphasis", "strong": "emphasis", "h1": "heading", "h2": "heading", "h3": "heading", "p": "paragraph"}
_anchors = count()


def main() -> None:
    """Generate the page and the PDF, and print their paths."""
    parser = argparse.ArgumentParser(prog="python -m tools.paper", description="Print the book to a PDF.")
    parser.add_argument("--chinese", action="store_true", help="print the Chinese edition")
    is_chinese = parser.parse_args().chinese
    folder, names = HTML / "zh" if is_chinese else HTML, printed_pages()
    print(one_page(folder, names))
    with sync_playwright() as driver:
        browser = _launch(driver.chromium)
        if browser is None:
            raise SystemExit("The PDF and the page numbers need Chromium, Chrome or Edge, and none was found.")
        if is_chinese and not has_chinese_font(browser):
            raise SystemExit("The Chinese PDF needs a Chinese font, such as WenQuanYi Micro Hei, and none was found.")
        print("Printing the PDF, which takes a few minutes.", flush=True)
        print(numbered_pdf(browser, folder, names))
        browser.close()


def _launch(chromium: BrowserType) -> Browser | None:
    """Start an installed Chromium, Chrome or Edge, or return None if there is none."""
    # Chromium refuses to run as root inside its sandbox.
    options = ["--no-sandbox"] if os.name == "posix" and os.geteuid() == 0 else []
    options.append("--font-render-hinting=none")  # Hinting for a screen spaces printed letters unevenly.
    if program := next(filter(None, map(shutil.which, BROWSERS)), None):
        return chromium.launch(executable_path=program, args=options)
    for channel in CHANNELS:
        try:
            return chromium.launch(channel=channel, args=options)
        except Error as error:
            if not re.search(f"'{channel}' is not (found|supported)", error.message):
                raise
    return None


def has_chinese_font(browser: Browser) -> bool:
    """Return whether two Chinese characters look different. Without a font, both are drawn as the same box."""
    draw = """character => {
      const canvas = document.createElement("canvas");
      canvas.getContext("2d").fillText(character, 0, 20);
      return canvas.toDataURL();
    }"""
    with browser.new_page() as page:
        return bool(page.evaluate(draw, "统") != page.evaluate(draw, "验"))


def printed_pages() -> list[str]:
    """Return the edition's pages to print. The manuals, the puzzles and the reference are of use only at a computer."""
    edition = Edition()
    return [page.name for page in edition.pages if page is edition.cover or page.name.startswith(PRINTED)]


def numbered_pdf(browser: Browser, folder: Path, names: list[str]) -> Path:
    """Write `whole_book.html` and `whole_book.pdf` with their page numbers, and return the PDF's path."""
    path = one_page(folder, names)
    with browser.new_page(viewport=TEXT_PIXELS) as page:
        page.emulate_media(media="print")
        page.goto(path.as_uri(), timeout=0)
        page.evaluate("async () => { await window.MathJax?.startup?.promise; await document.fonts.ready; }")
        page.evaluate(_LABEL_FORMULAS)
        page.evaluate(FIT_RULES, TEXT_PIXELS["height"])
        numbers = page_numbers(page.pdf(prefer_css_page_size=True))
        fill_in = """numbers => {
          for (const place of document.querySelectorAll(".page-number")) place.textContent = numbers[place.dataset.of];
        }"""
        for _ in range(2):  # Occasionally an anchor moves between two printings.
            page.evaluate(fill_in, numbers)
            pdf = page.pdf(path=path.with_suffix(".pdf"), prefer_css_page_size=True, outline=True, tagged=True)
            printed, numbers = numbers, page_numbers(pdf)
            if printed == numbers:
                break
    path.write_text(_numbered(path.read_text(encoding="utf-8"), numbers), encoding="utf-8")
    return path.with_suffix(".pdf")


def page_numbers(pdf: bytes) -> dict[str, int]:
    """Return the page of each anchor, from the link targets in a PDF made by Chromium."""
    pages = re.findall(rb"(\d+) 0 obj\s*<</Type /Page\s", pdf)
    targets = re.findall(rb"/((?:chapter|place)-\d+) \[(\d+) 0 R", pdf)
    return {anchor.decode(): pages.index(page) + 1 for anchor, page in targets}


def one_page(folder: Path, names: list[str], numbers: Mapping[str, int] = MappingProxyType({})) -> Path:
    """Concatenate the named pages into `whole_book.html`, with a title page, contents, solutions and an index."""
    pages = {name: parse(read_page(folder / f"{name}.html")) for name in names}
    cover = pages[names[0]]
    language = "zh-CN" if cover.select_one("html[lang|=zh]") else "en"
    words = WORDS[language]
    chapters = {name: _for_paper(page, name, words) for name, page in pages.items()}
    title = _title(chapters[names[0]])
    chapters.pop("book/index", None)  # The title page and the contents replace the cover.
    for number, chapter in enumerate(chapters.values(), start="book/index" in names):
        chapter["id"] = f"chapter-{number}"
    index = _index(chapters, language)
    _cross_refer(chapters, words)
    solutions = "".join(_take_solutions(chapter, words) for chapter in chapters.values())
    articles = list(chapters.values())
    for name, html in {"solutions": solutions, "index": index}.items():
        if html:
            articles += parse(f'<article class="bd-article"><h1>{words[name]}</h1>{html}</article>').select("article")
    for article in articles:
        list_sources(article, words)
    look = (ROOT / "tools/_paper/paper.css").read_text(encoding="utf-8") + "".join(map(_running_head, articles))
    version = distlib.__version__
    licence = "".join(escape(line.get_text()) for line in cover.select("p.copyright"))
    html = f"""<!doctype html>
<html lang="{language}" data-theme="light"><head><meta charset="utf-8"><title>{title}</title>
{resources(list(pages.values()))}<style>{look}</style></head><body class="tex2jax_ignore">
<header class="bd-article title-page"><h1>{title}</h1>{cover.select_one(".cover-lead") or ""}
<footer>{words["version"]} {version}<br>{licence}</footer></header>
<nav class="bd-article book-contents"><h1>{words["contents"]}</h1>{_contents(articles)}</nav>
{"".join(map(str, articles))}<script>{SORT_INDEX}</script></body></html>"""
    path = folder / "whole_book.html"
    path.write_text(_numbered(html, numbers), encoding="utf-8")
    return path


def _title(article: Tag) -> str:
    return escape(article.select("h1", limit=1)[0].get_text())


def _anchor(element: Tag) -> str:
    """Give an element an ID that is unique in the whole book, and return it."""
    if not re.fullmatch(r"(chapter|place)-\d+", str(element.get("id"))):
        element["id"] = f"place-{next(_anchors)}"
    return str(element["id"])


def _link(target: Tag, text: str, kind: str = "") -> str:
    """Return a link to an element. The ``{}`` in its text becomes a blank for the element's page number."""
    blank = f'<span class="page-number" data-of="{_anchor(target)}">?</span>'
    return f'<a class="{kind}" href="#{_anchor(target)}">{text.replace("{}", blank)}</a>'


def _numbered(html: str, numbers: Mapping[str, int]) -> str:
    """Fill in the blanks that `_link` left."""
    return re.sub(r'(data-of="([\w-]+)">)\?', lambda blank: f"{blank[1]}{numbers.get(blank[2], '?')}", html)


def _running_head(article: Tag) -> str:
    """Return the style rules that repeat an article's title at the top of its pages."""
    name = _anchor(article)
    title = json.dumps(article.select("h1", limit=1)[0].get_text(), ensure_ascii=False).replace("<", r"\3c ")
    return f"#{name} {{ page: {name}; }} @page {name} {{ @top-right {{ content: {title}; }} }}\n"


def _contents(articles: list[Tag]) -> str:
    """Return a line for each article and numbered section, under the part that the sidebar lists it in."""
    lines, last_part = [], ""
    for article in articles:
        *_, page = article.parents
        listed = page.select_one("nav.bd-links ul.current")
        caption = listed.find_previous_sibling("p") if listed else None
        if caption and caption.get_text() != last_part:
            last_part = caption.get_text()
            lines.append(f"<b>{escape(last_part)}</b>")
        if article["id"] != "chapter-0":  # The first page gives the book its title.
            lines.append(_link(article, f"<span>{_title(article)}</span>{{}}", "chapter"))
            sections = (heading for heading in article.select("h2") if "." in number_of(heading))
            lines += [_link(heading, f"<span>{escape(heading.get_text())}</span>{{}}") for heading in sections]
    return "\n".join(lines)


def _for_paper(page: BeautifulSoup, name: str, words: Mapping[str, str]) -> Tag:
    """Make a page's paths relative to the edition's folder, and return its article, reworked for paper."""
    article = page.select("article", limit=1)[0]
    rework(article, words)
    for attribute in ("src", "href"):
        for element in page.select(f"[{attribute}]"):
            address = str(element[attribute])
            if ":" not in address and address[:1] != "#":
                element[attribute] = normpath(join(dirname(name), address))
    return article


def _cross_refer(chapters: Mapping[str, Tag], words: Mapping[str, str]) -> None:
    """Replace each link inside the book with its text and, if its target is printed, that target's section and page."""
    targets = {(name, str(part["id"])): part for name, chapter in chapters.items() for part in chapter.select("[id]")}
    for name, chapter in chapters.items():
        for link in chapter.select("a[href]:not([href*=':'])"):
            path, _, anchor = str(link["href"]).partition("#")
            other = path.removesuffix(".html") or name
            if target := targets.get((other, anchor), chapters.get(other)):
                link.insert_after(" ", parse(_reference(target, words)))
            link.unwrap()


def _reference(target: Tag, words: Mapping[str, str]) -> str:
    """Return a link that gives an element's page, and the number of its chapter or section."""
    section = target if target.name in ("article", "section") else target.find_parent(["article", "section"]) or target
    heading = section.select("h1, h2, h3, h4", limit=1)[0]
    number = number_of(heading)
    text = words["section" if "." in number else "chapter" if number else "page"].replace("NUMBER", number)
    # A section keeps its ID, because style sheets select it by that.
    return _link(heading if target.name == "section" else target, text, "see")


def _take_solutions(chapter: Tag, words: Mapping[str, str]) -> str:
    """Replace a chapter's solutions with references, and return them as HTML for the back of the book."""
    taken, last_section = "", None
    for solution in chapter.select(SOLUTIONS):
        label = solution.summary.extract().get_text() if solution.name == "details" and solution.summary else ""
        solution.name = "div"
        section = solution.find_previous(["h1", "h2", "h3"]) or chapter
        if section is not last_section:
            last_section, heading = section, parse(f"<h3>{escape(section.get_text())}</h3>").select("h3")[0]
            _anchor(heading)
            taken += str(heading)
        link = _link(heading, words["page"], "see")
        taken += str(solution.replace_with(parse(f"<p><em>{escape(label) or words['solution']}</em> {link}</p>")))
    return taken and f"<h2>{_title(chapter)}</h2>{taken}"


def _index(chapters: Mapping[str, Tag], language: str) -> str:
    """Return an index of the glossary's terms, and narrow the glossary's links from a section to the definition."""
    sections = {
        (name, str(part["id"])): part.css.closest("section")
        for name, chapter in chapters.items()
        for part in chapter.select("section[id], p[id]")
    }
    lines = ""
    for entry in chapters.get("book/glossary", parse("")).select(".glossary dd:has(a)"):
        chinese, english = (term.get_text() for term in entry.find_previous_siblings("dt", limit=2))
        term, link = english if language == "en" else chinese, entry.select("a")[-1]
        path, _, anchor = str(link["href"]).partition("#")
        chapter = path.removesuffix(".html")
        section = sections.get((chapter, anchor), chapters.get(chapter))
        parts = section.find_all(list(_KINDS)) if section else ()
        place = definition((term, english), [Passage(_KINDS[part.name], part.get_text(), part) for part in parts])
        if place:
            link["href"] = f"{path}#{_anchor(place)}"
        lines += _link(place or entry, escape(term) + ", {}")
    return lines and f'<div class="book-index">{lines}</div>'


if __name__ == "__main__":
    main()
