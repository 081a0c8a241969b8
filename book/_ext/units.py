"""Keep a number on the same line as the symbol of its unit, so that authors can type an ordinary space.

A row of digits, such as the terms in a log, stays on one line too.
"""

from __future__ import annotations

import re
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

# A text that begins with the space follows a number in markup, such as a formula or bold type.
BEFORE_UNIT = re.compile(r"(?:^|(?<=\d))[ \n](?=(?:[nµμm]?s|min|h|[kKMGTP]i?B|[kMG]bit|k?m|ppm)\b)")
BETWEEN_DIGITS = re.compile(r"(?<=\d)(?<![\d,.]\d)[ \n](?=\d(?!\d))")
UNBROKEN = re.compile(f"{BEFORE_UNIT.pattern}|{BETWEEN_DIGITS.pattern}")
PROSE = (nodes.paragraph, nodes.strong, nodes.emphasis, nodes.reference, nodes.inline)


def join_units(app: Sphinx, doctree: nodes.document, page: str) -> None:
    """Replace each of those spaces with a non-breaking one, except in code, formulas and raw HTML."""
    for text in list(doctree.findall(nodes.Text)):
        if isinstance(text.parent, PROSE) and UNBROKEN.search(text):
            text.parent.replace(text, nodes.Text(UNBROKEN.sub("\N{NO-BREAK SPACE}", text)))


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("doctree-resolved", join_units, priority=900)  # after the extensions that read the text
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
