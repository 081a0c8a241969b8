"""Rules for built pages. Each rule is a function that takes a page and returns a list of problems."""

from __future__ import annotations

import re
from functools import cache
from html import unescape
from pathlib import Path
from urllib.parse import unquote, urlsplit

from bs4 import BeautifulSoup, Tag

# The elements that load a resource, with the attribute that holds its URL. Ordinary hyperlinks are excluded.
LOADERS = {
    "audio": "src", "embed": "src", "iframe": "src", "img": "src", "link": "href", "object": "data", "script": "src",
    "source": "src", "video": "src",
}  # fmt: skip
TOKEN = re.compile(r'<span class="[a-z][a-z0-9]{0,2}">([^<]*)</span>')
"""Matches a highlighted word of code. These spans are most of a page's elements, and no rule looks at them."""


@cache
def parse(path: Path) -> BeautifulSoup:
    """Parse a page, without its syntax highlighting. The result is cached, because many tests read the same pages."""
    return BeautifulSoup(TOKEN.sub(r"\1", path.read_text(encoding="utf-8")), "html.parser")


@cache
def anchors(path: Path) -> frozenset[str]:
    """Return the fragment identifiers defined in a page, or in the English page to which it sends them on."""
    html = path.read_text(encoding="utf-8")
    if english := re.search(r'location\.replace\("(.*?)" \+ location\.search \+ location\.hash', html[:400]):
        return anchors((path.parent / english[1]).resolve())
    return frozenset(map(unescape, re.findall(r'<\w[^<>]*?\sid="([^"]*)"', html)))


@cache
def linked_file(folder: Path, address: str, book: Path) -> Path | None:
    """Return the file that a link from a folder leads to, or None if the book has no such file."""
    file = (folder / unquote(address)).resolve()
    return file if file.is_relative_to(book) and file.is_file() else None


def dead_links(path: Path, book: Path) -> list[str]:
    """Return a page's links and resource URLs that are broken or point outside the book's directory."""
    faults = []
    for element in parse(path).find_all(["a", *LOADERS]):
        target = element.get(LOADERS.get(element.name, "href"))
        if not isinstance(target, str) or target in {"", "#"}:
            continue
        address = urlsplit(target)
        if address.scheme or address.netloc:
            continue
        file = linked_file(path.parent, address.path, book) if address.path else path
        if file is None:
            faults.append(f"{target}: no such file")
        elif address.fragment and file.suffix == ".html" and unquote(address.fragment) not in anchors(file):
            faults.append(f"{target}: no such place in the page")
    return faults


def foreign_sources(soup: BeautifulSoup) -> list[str]:
    """Return the resources that a page would load from another host."""
    found = [element.get(LOADERS[element.name]) for element in soup.find_all(list(LOADERS))]
    return [str(source) for source in found if source and (urlsplit(str(source)).netloc)]


def _words(soup: BeautifulSoup, svg: Tag) -> list[str]:
    """Return the parts of an SVG's accessible name, with an empty string for each missing label."""
    labels = str(svg.get("aria-labelledby") or "").split()
    if not labels:
        return [str(svg.get("aria-label") or "")]
    return [found.get_text() if (found := soup.find(id=label)) else "" for label in labels]


def unnamed_pictures(html: str | BeautifulSoup) -> list[str]:
    """Return the images that have no alternative text."""
    soup = BeautifulSoup(html, "html.parser") if isinstance(html, str) else html
    faults = [str(image)[:120] for image in soup.find_all("img") if not str(image.get("alt") or "").strip()]
    for svg in soup.find_all("svg"):
        hidden = svg.get("aria-hidden") == "true" or svg.find_parent(attrs={"aria-hidden": "true"})
        if not hidden and (svg.get("role") != "img" or not all(word.strip() for word in _words(soup, svg))):
            faults.append(str(svg)[:120])
    return faults


def unlabelled_controls(soup: BeautifulSoup) -> list[str]:
    """Return the dials and buttons that have no accessible label."""
    faults = []
    for control in soup.find_all(["input", "select", "button"]):
        if control.get("type") == "hidden":
            continue
        label = soup.find("label", attrs={"for": control.get("id")}) if control.get("id") else None
        named = [control.get_text(), control.get("aria-label"), control.get("title"), label and label.get_text()]
        if not any(str(name).strip() for name in named if name) and not control.find_parent("label"):
            faults.append(str(control)[:120])
    return faults
