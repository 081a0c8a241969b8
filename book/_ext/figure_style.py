"""Show the notebooks' figures as inline SVG, which follows the page's theme, with one shared style sheet.

A change to `distlib/figures/figure.css` then applies to the whole book without rerunning any notebooks.
"""

from __future__ import annotations

import re
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from tools.stored_figures import inlined


def take_out(app: Sphinx, doctree: nodes.document) -> None:
    """Unpack the drawings of a page's figures, and remove the style sheets and folds that only notebooks need."""
    for node in doctree.findall(nodes.raw):
        if re.search('class="ds-(figure|fold)', node.astext()):
            node[0] = nodes.Text(re.sub(r"<style>.*?</style>", "", inlined(node.astext()), flags=re.DOTALL))


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("doctree-read", take_out, priority=100)  # before any extension that looks at the drawings
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
