"""Shorten the open code that draws a figure or a table.

A figure's caption becomes ``"…"``, because it would give the result away. A table's formatting is folded behind a small
link, and a cell that does nothing else is folded whole. `elisions` finds these parts.

The listing still contains them, and `folds.css` hides them, so copying or editing the code loses nothing.
"""

from __future__ import annotations

import re
from contextlib import suppress
from html import escape
from itertools import groupby
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.writers.html5 import HTML5Translator

from book._ext.elisions import Elision, as_shown, elisions, names_from_above, text_of
from book._ext.fold_labels import WORDS
from book._ext.folds import Fold, cells_in, listing_of

TOKEN = re.compile(r'(?:<span class="([\w -]+)">)?([^<]+)(?:</span>)?|<[^>]*>')
FOLDED_OR_EDITABLE = {"tag_hide-input", "tag_hide-cell", "tag_solution", "tag_live"}


class ShortenedListing(nodes.literal_block):  # type: ignore[misc]  # docutils has no types
    """A cell's code. Its attribute `elisions` holds the parts to hide."""


def shortened(html: str, found: list[Elision]) -> str:
    """Return the highlighted content of a ``<pre>``, in which each elision has become one marked element."""
    characters = [(kind, character) for kind, text in TOKEN.findall(html) for character in text_of(text)]
    parts, done = [], 0
    for elision in found:
        # The highlighter ends the last line, and that newline is hidden with the line.
        end = len(characters) if not elision.shown and elision.end == len(characters) - 1 else elision.end
        hidden = "".join(character for _, character in characters[elision.start : end])
        parts += [_highlighted(characters[done : elision.start]), _marked(hidden, elision)]
        done = end
    return "".join([*parts, _highlighted(characters[done:])])


def _highlighted(characters: list[tuple[str, str]]) -> str:
    runs = groupby(characters, key=lambda each: each[0])
    tokens = ((kind, escape("".join(character for _, character in run))) for kind, run in runs)
    return "".join(f'<span class="{kind}">{text}</span>' if kind else text for kind, text in tokens)


def _marked(hidden: str, elision: Elision) -> str:
    """Return hidden code under one of the two classes that the editor and the PDF look for."""
    if not elision.shown:
        return f'<i class="listing-mark formatting">{escape(hidden)}</i>'
    kind = "formatting" if elision.is_formatting else "s2"
    return f'<span class="{kind} short-caption" data-shown="{escape(elision.shown)}"><i>{escape(hidden)}</i></span>'


def _write_listing(translator: HTML5Translator, listing: ShortenedListing) -> None:
    with suppress(nodes.SkipNode):
        translator.visit_literal_block(listing)
    before, code, after = re.split("</?pre>", translator.body[-1])
    translator.body[-1] = f"{before}<pre>{shortened(code, listing['elisions'])}</pre>{after}"
    raise nodes.SkipNode


def shorten_cells(app: Sphinx, doctree: nodes.document, page: str) -> None:
    """Mark the listings that repeat a caption or format a table."""
    words, cells = WORDS.get(app.config.language, WORDS["en"]), list(cells_in(doctree))
    needed = {name for cell in cells for name in names_from_above(listing_of(cell).astext())}
    for cell in (cell for cell in cells if FOLDED_OR_EDITABLE.isdisjoint(cell["classes"])):
        listing, output = listing_of(cell), "".join(raw.astext() for raw in cell.findall(nodes.raw))
        code = listing.astext().strip("\n")  # as the highlighter does
        found = elisions(code, output, needed)
        if found and not as_shown(code, found):
            cell["classes"].append("tag_hide-input")
        elif found:
            marked = ShortenedListing(code, code, **listing.attributes, elisions=found)
            listing.parent.replace(listing, marked)
            if any(elision.is_formatting for elision in found):
                marked.parent.append(Fold(label=words.formatting, classes=["fold-formatting", "d-print-none"]))


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.setup_extension("folds")
    app.add_node(ShortenedListing, html=(_write_listing, None))
    app.connect("doctree-resolved", shorten_cells)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
