"""Make an editable listing look like the library's code, by hiding its ``@listing`` decorators and its imports.

The cell still contains those lines, which `folds.css` hides, so a kernel gets its whole text.
"""

from __future__ import annotations

import ast
from contextlib import suppress
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.writers.html5 import HTML5Translator

from book._ext.fold_labels import statements
from book._ext.folds import cells_in, listing_of
from distlib._cells.listings import mark_of


class EditableListing(nodes.literal_block):  # type: ignore[misc]  # docutils has no types
    """The code of a cell that is tagged `listing`."""


def hidden_lines(code: str) -> set[int]:
    r"""Return the numbers of the lines to hide, which include any blank lines that would be left at the top.

    >>> sorted(hidden_lines('from distlib import ring\n\n@listing(ring, "stamp")\ndef ring():\n\n    pass'))
    [1, 2, 3]
    """
    parts = (each if isinstance(each, ast.Import | ast.ImportFrom) else mark_of(each) for each in statements(code))
    hidden = {line for part in parts if part for line in range(part.lineno, (part.end_lineno or 0) + 1)}
    shown = (number for number, line in enumerate(code.split("\n"), start=1) if line and number not in hidden)
    return hidden | {*range(1, next(shown, 0))}


def _write_listing(translator: HTML5Translator, listing: EditableListing) -> None:
    with suppress(nodes.SkipNode):
        translator.visit_literal_block(listing)
    before, start, code = translator.body[-1].partition("<pre>")
    hidden, lines = hidden_lines(listing.astext()), enumerate(code.splitlines(keepends=True), start=1)
    marked = (f'<i class="listing-mark">{line}</i>' if number in hidden else line for number, line in lines)
    translator.body[-1] = "".join([before, start, *marked])
    raise nodes.SkipNode


def mark_listings(app: Sphinx, doctree: nodes.document, page: str) -> None:
    """Mark the code of each editable listing."""
    for cell in list(cells_in(doctree)):
        if "tag_listing" in cell["classes"]:
            code = listing_of(cell)
            code.parent.replace(code, EditableListing(code.rawsource, code.astext(), **code.attributes))


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.add_node(EditableListing, html=(_write_listing, None))
    app.connect("doctree-resolved", mark_listings)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
