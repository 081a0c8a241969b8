"""Point a notebook's links at cells, and keep them right when the reader keeps some chapters through an update.

JupyterLab doesn't know the book's anchors, but it can follow a link to a cell's ID, which is the same in both editions.
IDs change when a chapter is rewritten, whereas `book/anchors.py` keeps every anchor working. Each cell therefore
notes in its metadata which anchors its links stand for.

Releases 0.8.0 to 0.12.0 made no such note, so `released_links.json` holds their anchors, by chapter and ID. Where an ID
has stood for two sections, the entry for one of them adds the link's text to the ID. That file is complete.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from book.anchors import destination, read_table
from tools._lab.sections import anchors_in, cells_by_anchor

ROOT = Path(__file__).resolve().parents[2]
REDIRECTS = read_table()
RELEASED = json.loads(Path(__file__).with_name("released_links.json").read_bytes())
ANCHORS = "anchors"
"""The key in a cell's metadata under which each link's address has its anchor."""
LINK_TO_ANCHOR = re.compile(r"\]\(([\w./-]+\.ipynb)#([\w-]+)\)")
ADDRESS = r"(?P<file>[\w./-]+\.ipynb)#(?:cell-id=(?P<id>[\w-]+)|[\w-]+)"
LINK_TO_SECTION = re.compile(rf"\[(?P<text>[^\[\]]*)\]\((?P<address>{ADDRESS})\)")


class KeptChapter(NamedTuple):
    """An earlier version of a chapter: its name in the tables of anchors, its cells' IDs, and each anchor's ID."""

    page: str
    identifiers: set[str]
    anchors: dict[str, str]

    @classmethod
    def of(cls, chapter: Path, cells: list[Any]) -> KeptChapter:
        """Index the reader's version of a chapter. Chinese headings give no anchors, so released links supply some."""
        page, identifiers = _page(chapter), {cell["id"] for cell in cells}
        linked = {anchor: key for key, anchor in RELEASED.get(page, {}).items() if key in identifiers}
        return cls(page, identifiers, linked | anchors_in(cells))

    def cell_for(self, anchor: str, identifier: str | None) -> str | None:
        """Return the cell of a section, under any of its names. Failing that, return `identifier` if it is here."""
        place = destination(REDIRECTS, self.page, anchor)
        renamed = (cell for name, cell in self.anchors.items() if destination(REDIRECTS, self.page, name) == place)
        return self.anchors.get(anchor) or next(renamed, identifier if identifier in self.identifiers else None)


def link_to_cells(cell: dict[str, Any], chapter: Path) -> None:
    """Replace the anchors in a text cell's links with cell IDs. `chapter` is this one's English notebook."""

    def to_cell(link: re.Match[str]) -> str:
        file, anchor = link.groups()
        found = _todays_cell((chapter.parent / file).resolve(), anchor)
        return f"]({_noted_address(cell, chapter.parent, *found)})" if found else link[0]

    cell["source"] = LINK_TO_ANCHOR.sub(to_cell, cell["source"])


def relinked(cell: dict[str, Any], folder: Path, kept: Mapping[Path, KeptChapter]) -> str:
    """Return a cell's text with its links leading to the workbook's cells, and update its note of their anchors.

    Paths are those that the notebooks would have in `chapters/`, and `folder` holds this one. `kept` has the chapters
    of which the reader has an earlier version.
    """
    anchors = dict(cell["metadata"].get(ANCHORS, {}))

    def to_cell(link: re.Match[str]) -> str:
        target = (folder / link["file"]).resolve()
        released = RELEASED.get(_page(target), {})
        anchor = anchors.get(link["address"]) or released.get(f"{link['id']} {link['text']}", released.get(link["id"]))
        found = _readers_cell(target, anchor, link["id"], kept) if anchor else None
        if not found or found[:2] == (target, link["id"]):
            return link[0]
        return f"[{link['text']}]({_noted_address(cell, folder, *found)})"

    return LINK_TO_SECTION.sub(to_cell, "".join(cell["source"]))


def without_cell_links(cell: dict[str, Any]) -> str:
    """Return a cell's text without the parts of its links that `relinked` may change."""
    anchors = cell.get("metadata", {}).get(ANCHORS, ())
    return LINK_TO_SECTION.sub(
        lambda link: f"[{link['text']}]({link['file']})" if link["address"] in anchors else link[0],
        "".join(cell["source"]),
    )


def _readers_cell(
    chapter: Path, anchor: str, identifier: str | None, kept: Mapping[Path, KeptChapter]
) -> tuple[Path, str | None, str] | None:
    """Like `_todays_cell`, but look in the reader's version of a kept chapter. The ID is None if that has no cell."""
    if chapter in kept and (cell := kept[chapter].cell_for(anchor, identifier)):
        return chapter, cell, anchor
    if not (found := _todays_cell(chapter, anchor)):
        return None
    chapter, identifier, anchor = found
    return (chapter, kept[chapter].cell_for(anchor, identifier), anchor) if chapter in kept else found


def _todays_cell(chapter: Path, anchor: str) -> tuple[Path, str, str] | None:
    """Follow an anchor through its renamings and moves. Return its chapter, its cell's ID and its name, or None."""
    if chapter.is_relative_to(ROOT):
        page, anchor = destination(REDIRECTS, _page(chapter), anchor)
        chapter = ROOT / f"{page}.ipynb"
    identifier = cells_by_anchor(chapter).get(anchor) if chapter.is_file() else None
    return (chapter, identifier, anchor) if identifier else None


def _noted_address(cell: dict[str, Any], folder: Path, chapter: Path, identifier: str | None, anchor: str) -> str:
    """Return the address by which a cell in `folder` links to a chapter's cell, and note the anchor in its metadata.

    Without an ID, the address ends in the anchor, so JupyterLab just opens the chapter.
    """
    fragment = f"cell-id={identifier}" if identifier else anchor
    address = f"{Path(os.path.relpath(chapter, folder)).as_posix()}#{fragment}"
    cell["metadata"] = {**cell["metadata"], ANCHORS: {**cell["metadata"].get(ANCHORS, {}), address: anchor}}
    return address


def _page(chapter: Path) -> str:
    """Return a chapter's name in the tables of anchors, or an empty string if it isn't in the book's folder."""
    return chapter.relative_to(ROOT).with_suffix("").as_posix() if chapter.is_relative_to(ROOT) else ""
