"""Keep a hyphenated word on one line in a page's title and in inline code, where a break would change how it reads."""

from __future__ import annotations

import re
from typing import Any

from sphinx.application import Sphinx

LONGEST_WORD = 28
"""A longer word of code may not fit on a phone, so only the hyphens that it begins with are tied to it."""
WORD_OF_CODE = re.compile(r'(?<=<span class="pre">)[^<]*-[^<]*')
TITLE = re.compile("<h1>.*?</h1>")
HYPHENATED = re.compile(r"[A-Za-z]+(?:-[A-Za-z]+)+(?![^<]*>)")


def _unbroken(found: re.Match[str]) -> str:
    return f'<span class="unbroken">{found[0]}</span>'


def _tied_code(word: re.Match[str]) -> str:
    return _unbroken(word) if len(word[0]) <= LONGEST_WORD else re.sub(r"^-+\w", _unbroken, word[0])


def tied(html: str) -> str:
    """Return a page's body with those words marked.

    >>> tied('<h1>Two-phase commit<a href="#two-phase"></a></h1>')
    '<h1><span class="unbroken">Two-phase</span> commit<a href="#two-phase"></a></h1>'
    >>> tied('<span class="pre">--bump-revision</span>')
    '<span class="pre"><span class="unbroken">--bump-revision</span></span>'
    """
    return TITLE.sub(lambda title: HYPHENATED.sub(_unbroken, title[0]), WORD_OF_CODE.sub(_tied_code, html))


def tie_words(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Edit the body of the page that is being written."""
    if "body" in context:
        context["body"] = tied(context["body"])


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("html-page-context", tie_words)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
