"""Replace the links in a notebook's or a lecture's Markdown that lead to pages which the reader won't have.

The slides and the PDFs don't need this, because they are made from the built pages.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable
from urllib.parse import unquote

from book.anchors import destination
from book.edition import Edition, Page
from tools._lab.links import REDIRECTS

CODE = r"^(?P<fence>`{3,}|~{3,}).*?^(?P=fence)|(?P<ticks>`+)[^\n]+?(?P=ticks)"
TEXT = r"(?<!!)\[(?P<text>(?:[^\[\]]|\[[^\[\]]*\])*)\]"
ADDRESS = r'\((?P<page>[^\s():#]+)\.(?:ipynb|md)(?:#(?:cell-id=[\w-]+|(?P<anchor>[\w-]+)))?(?: "[^"]*")?\)'
CODE_OR_LINK = re.compile(f"{CODE}|{TEXT}{ADDRESS}", re.MULTILINE | re.DOTALL)


def replace_links(text: str, source: str, edition: Edition, replacement: Callable[[str, Page, str], str | None]) -> str:
    """Replace each link to a page of the book, in Markdown from the file `source`, such as "chapters/tools.ipynb".

    `replacement` gets the link's text, and the page and the anchor that it leads to today. None keeps the link.
    """

    def replaced(found: re.Match[str]) -> str:
        if not found["page"]:
            return found[0]
        name = posixpath.normpath(posixpath.join(posixpath.dirname(source), unquote(found["page"]))).lstrip("/")
        name, anchor = destination(REDIRECTS, name, found["anchor"] or "")
        page = edition.find(name)
        return (page and replacement(found["text"] or page.title, page, anchor)) or found[0]

    return CODE_OR_LINK.sub(replaced, text)


def without_omitted_links(text: str, source: str, edition: Edition, language: str = "en") -> str:
    """Send each link to an omitted page to the full edition, or make it plain text if that has no address."""

    def elsewhere(words: str, page: Page, anchor: str) -> str | None:
        if page.name in edition:
            return None
        address = edition.address_elsewhere(page.name, anchor, language)
        return f"[{words}]({address})" if address else words

    return replace_links(text, source, edition, elsewhere)
