"""Each page's earlier anchors, with their successors, which keep old links working.

A notebook lists them under `old_anchors` in the entry `book` of its metadata, where `make chapter` writes them. The
Markdown pages' are in `book/old_anchors.json`. An anchor on another page is written ``page#anchor``, and an entry may
lead to another entry.
"""

from __future__ import annotations

import json
from pathlib import Path

from book.edition import ROOT, all_pages

OF_MARKDOWN_PAGES = "book/old_anchors.json"
KEY = "old_anchors"

Table = dict[str, dict[str, str]]


def read_table(root: Path = ROOT) -> Table:
    """Return the entries of every page that has any, including the pages that an edition omits."""
    of_notebooks = {page.name: page.facts[KEY] for page in all_pages(root) if KEY in page.facts}
    return dict(json.loads((root / OF_MARKDOWN_PAGES).read_bytes())) | of_notebooks


def destination(table: Table, page: str, anchor: str) -> tuple[str, str]:
    """Follow an anchor through all its renamings and moves, and return its current page and name."""
    visited = set()
    while anchor in table.get(page, {}) and (page, anchor) not in visited:
        visited.add((page, anchor))
        new_page, _, anchor = table[page][anchor].rpartition("#")
        page = new_page or page
    return page, anchor
