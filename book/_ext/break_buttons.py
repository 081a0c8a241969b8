"""Put a button after each Markdown cell that names an edit of the protocol, and drop the words meant for notebooks.

The cell's metadata is ``"break": {"cell": ID, "old": TEXT, "new": TEXT}``, where `old` occurs exactly once in the
English source of the cell with that ID. The page gets an empty element that carries the edited source, and
`live/break.js` fills it. A page's first button has the anchor ``#break-it``, unless that is taken. Any other button's
anchor is ``#break-`` followed by the ID of its Markdown cell.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from html import escape
from typing import Any

from docutils import nodes
from nbformat.v4 import new_markdown_cell
from sphinx.application import Sphinx
from sphinx.util import logging

from book._ext.old_anchors import table_of
from book._ext.page_scripts import PROTOCOL_CLASS
from book.checks import english_cells

logger = logging.getLogger(__name__)

ANCHOR = "break-it"
TAKES_ANCHOR = re.compile(rf'^#+ Break it\W*$|id="{ANCHOR}"', re.MULTILINE | re.IGNORECASE)
PLACE = '<div class="break-it d-print-none" id="{anchor}" data-edited="{edited}"></div>'
TAG = "edited-by-"
"""With a button's anchor added, this is the tag of the cell that the button edits."""
IN_NOTEBOOK = re.compile(r' ?<span class="in-notebook">.*?</span>|\(break-[\w-]+\)=', re.DOTALL)
"""Matches an instruction that a button replaces, or the link target that stands in for a button in a notebook."""
STRING = r"""(?:\b[fr]+)?(?:"{3}.*?"{3}|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')"""
PROSE = re.compile(rf"#[^\n]*|{STRING}(?:\s*{STRING})*", re.DOTALL)
"""Matches what a translation may change in code: a comment, or a string with those that Python joins to it."""

Cells = Sequence[Mapping[str, Any]]


def edited_source(edit: Mapping[str, str], english: Cells, shown: Cells) -> str:
    """Return the source of a cell after an edit, in the language of the cells that are `shown`."""
    sources = [{cell["id"]: "".join(cell["source"]) for cell in cells} for cells in (english, shown)]
    original, translation = (each.get(edit["cell"], "") for each in sources)
    if (count := f"{original}\n".count(edit["old"])) != 1:
        raise ValueError(f"`break` needs {edit['old']!r} exactly once in the cell {edit['cell']}, but found {count}")
    said = dict(zip(PROSE.findall(original), PROSE.findall(translation), strict=True))
    edited = f"{original}\n".replace(edit["old"], edit["new"])
    return PROSE.sub(lambda prose: said.get(prose[0], prose[0]), edited).strip()


def with_buttons(cells: Cells, english: Cells, *, is_anchor_free: bool) -> list[Any]:
    """Return the cells with the place of each button, and tag the cells that the buttons edit."""
    is_anchor_free &= not any(TAKES_ANCHOR.search("".join(cell["source"])) for cell in english)
    extended: list[Any] = []
    for cell in cells:
        extended.append(cell)
        if edit := cell["metadata"].get("break"):
            anchor, is_anchor_free = ANCHOR if is_anchor_free else f"break-{cell['id']}", False
            edited = escape(json.dumps(edited_source(edit, english, cells)))
            extended.append(new_markdown_cell(PLACE.format(anchor=anchor, edited=edited)))
            target = next(other for other in cells if other["id"] == edit["cell"])
            target["metadata"].setdefault("tags", []).append(TAG + anchor)
    return extended


def prepare_notebook(app: Sphinx, page: str, source: list[str]) -> None:
    """Add a chapter's buttons, and remove the instructions that they replace."""
    if not page.startswith("chapters/") or not app.env.doc2path(page).endswith(".ipynb"):
        return
    notebook = json.loads(source[0])
    for cell in notebook["cells"]:
        if cell["cell_type"] == "markdown":
            cell["source"] = IN_NOTEBOOK.sub("", "".join(cell["source"]))
    is_anchor_free = ANCHOR not in table_of(app).get(page, {})
    try:
        notebook["cells"] = with_buttons(notebook["cells"], english_cells(page), is_anchor_free=is_anchor_free)
    except ValueError as error:
        logger.warning("%s", error, location=page)
    source[0] = json.dumps(notebook)


def register_buttons(app: Sphinx, doctree: nodes.document) -> None:
    """Let Markdown links lead to the buttons, and warn about a button whose cell the page can't edit."""
    known = app.env.metadata[app.env.docname].setdefault("myst_slugs", {})
    for cell in doctree.findall(nodes.container):
        for anchor in (name.removeprefix(f"tag_{TAG}") for name in cell["classes"] if name.startswith(f"tag_{TAG}")):
            known[anchor] = (cell.line, anchor, "")
            doctree["has_break"] = True
            if PROTOCOL_CLASS not in cell["classes"]:
                logger.warning("the `break` of #%s names a cell that no check runs", anchor, location=app.env.docname)


def add_script(
    app: Sphinx, pagename: str, templatename: str, context: dict[str, Any], doctree: nodes.document | None
) -> None:
    """Add the buttons' script to a page that has any. It must come before the two scripts that may start it."""
    if doctree and doctree.get("has_break"):
        app.add_js_file("live/break.js", priority=902, loading_method="defer")


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("source-read", prepare_notebook, priority=610)  # after the extensions that count the cells
    app.connect("doctree-read", register_buttons, priority=520)  # after the protocol's cells are marked
    app.connect("html-page-context", add_script)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
