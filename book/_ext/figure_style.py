"""Show the notebooks' figures as inline SVG, which follows the page's theme, with one shared style sheet.

A change to `distlib/figures/figure.css` then applies to the whole book without rerunning any notebooks. Of a cell
with an ``ipywidgets.interact``, a page shows what the function displays for its default values.
"""

from __future__ import annotations

import re
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from book.stored_figures import inlined

INTERACT = re.compile(r"interactive\(children=")


def take_out(app: Sphinx, doctree: nodes.document) -> None:
    """Unpack the drawings of a page's figures, and remove the style sheets and folds that only notebooks need."""
    for node in doctree.findall(nodes.raw):
        if re.search('class="ds-(figure|fold)', node.astext()):
            node[0] = nodes.Text(re.sub(r"<style>.*?</style>", "", inlined(node.astext()), flags=re.DOTALL))


def drop_interact_text(app: Sphinx, doctree: nodes.document) -> None:
    """Remove the text that stands for an `interact`'s widget, and the function that the call returns."""
    for text in list(doctree.findall(nodes.literal_block)):
        if "text_plain" in text["classes"] and INTERACT.match(text.astext()):
            widget = text.parent.parent  # An output has one container for each of its MIME types.
            returned = [each for each in widget.parent.children if each.astext().startswith("<function ")]
            for output in (widget, *returned):
                output.parent.remove(output)


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("doctree-read", take_out, priority=100)  # before any extension that looks at the drawings
    app.connect("doctree-read", drop_interact_text, priority=100)
    return {"version": "2", "parallel_read_safe": True, "parallel_write_safe": True}
