"""Write the entries of `book/old_anchors.json` that keep links to an edited chapter working."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from docutils.nodes import make_id

from book._ext.old_anchors import TABLE, destination
from distlib.claims import MIME_TYPE

Anchors = dict[str, str]
"""The anchors of a page's headings and claims, in order, each with the ID of its cell."""


def anchors_of(notebook: Mapping[str, Any]) -> Anchors:
    """Return the anchors that the build gives to a notebook's headings and claims."""
    return {make_id(title): cell.get("id", "") for cell in notebook["cells"] for title in _titles(cell)}


def _titles(cell: Mapping[str, Any]) -> Iterator[str]:
    if cell["cell_type"] == "markdown":
        text = re.sub(r"(?ms)^```.*?^```", "", "".join(cell["source"]))
        yield from (re.sub(r"\]\([^)]*\)|[*`]", "", title) for title in re.findall(r"(?m)^#+ (.*)", text))
    for output in cell.get("outputs", ()):
        if record := output.get("data", {}).get(MIME_TYPE):
            yield f"claim-{record['identifier']}"


def _successor(lost: str, before: Anchors, now: Anchors) -> str:
    """Return the new anchor of the same kind in a lost anchor's cell, or else that of the heading above it."""

    def is_alike(anchor: str, anchors: Anchors) -> bool:
        return anchors[anchor] == before[lost] and anchor.startswith("claim-") == lost.startswith("claim-")

    gone = [anchor for anchor in before if anchor not in now and is_alike(anchor, before)]
    added = [anchor for anchor in now if anchor not in before and is_alike(anchor, now)]
    if len(gone) == len(added):
        return added[gone.index(lost)]
    if added:
        return get_close_matches(lost, added, cutoff=0)[0]
    above = [*before][: [*before].index(lost)]
    headings = [anchor for anchor in above if anchor in now and not anchor.startswith("claim-")]
    return headings[-1] if headings else next(iter(now))


def _moved(root: Path, lost: str, cell: str) -> str | None:
    """Return the place of a lost anchor whose cell is now in exactly one other chapter."""
    homes = [
        path.relative_to(root).with_suffix("").as_posix()
        for path in root.glob("chapters/**/*.ipynb")
        if ".ipynb_checkpoints" not in path.parts and anchors_of(json.loads(path.read_bytes())).get(lost) == cell
    ]
    return f"{homes[0]}#{lost}" if len(homes) == 1 else None


def write_redirects(root: Path, path: Path, earlier: Mapping[str, Any]) -> dict[str, str]:
    """Redirect the anchors that a saved notebook has lost since an earlier version. Return the new redirects."""
    page = path.relative_to(root).with_suffix("").as_posix()
    notebook = json.loads(path.read_bytes())
    before, now = anchors_of(earlier), anchors_of(notebook)
    lost = [anchor for anchor in before if anchor not in now] if now else []
    # Chapters share IDs such as "cell-9", so a cell that is still here hasn't moved, whatever other chapters contain.
    kept = {cell.get("id") for cell in notebook["cells"]}
    moved = {anchor: _moved(root, anchor, before[anchor]) for anchor in lost if before[anchor] not in kept}
    guesses = {anchor: moved.get(anchor) or _successor(anchor, before, now) for anchor in lost}
    table = json.loads((root / TABLE).read_bytes())
    listed = table.get(page, {})
    table[page] = {old: target for old, target in listed.items() if old not in now}
    added = {}
    for anchor, guess in guesses.items():
        its_page, target = destination(table, page, anchor)
        if its_page == page and target not in now:  # An entry that works may be the author's correction.
            added[anchor] = table[page][anchor] = guess
    if table[page] != listed:
        text = json.dumps({name: entries for name, entries in table.items() if entries}, ensure_ascii=False, indent=1)
        (root / TABLE).write_text(f"{text}\n", encoding="utf-8", newline="\n")
    return added
