"""Convert figures between the portable form that notebooks store and the inline SVG that the book's pages show.

`distlib.figures._portable` explains the portable form. Code that reads an output calls :func:`inlined` to get back the
figure's ``html``. Both :func:`inlined` and :func:`stored` accept either form, as written by any release.

>>> from distlib.figures.figure import Figure
>>> html = Figure('<svg viewBox="0 0 9 9"><circle r="4"/></svg>', alt="A dot.", caption="One dot.").html
>>> "<svg" in stored(html), inlined(stored(html)) == html
(False, True)
"""

from __future__ import annotations

import re
from base64 import b64decode
from collections.abc import Callable

from distlib.figures._portable import BEGIN, END, portable
from distlib.figures.figure import stylesheet
from distlib.figures.interactive import dial_stylesheet
from distlib.figures.watch import watch_stylesheet

__all__ = ["inlined", "rewritten", "stored", "unfolded"]

STYLE = re.compile(r'(<figure class="ds-figure[^>]*>)(?:<style>.*?</style>)+', re.DOTALL)
IMAGE = re.compile(r'<img class="ds-drawing" [^>]*src="data:image/svg\+xml;base64,([^"]*)">')
FOLD = re.compile(r'\A<details><summary class="ds-fold">[^<]*</summary>(.*)</details>$', re.DOTALL)


def stored(html: str) -> str:
    """Return an output's HTML as a kernel displays it, with each drawing packed into an image."""
    return portable(_unpacked(html), stylesheet())


def inlined(html: str) -> str:
    """Return an output's HTML without its fold, and with inline SVG and the style sheet in each figure."""
    return _unpacked(unfolded(html))


def unfolded(html: str) -> str:
    """Return an output's HTML without the ``<details>`` that hides a solution in a notebook."""
    return FOLD.sub(r"\1", html)


def rewritten(html: str, rewrite: Callable[[str], str]) -> str:
    """Apply a function to an output's HTML, including any packed drawings, and keep the output in the same form."""
    return stored(rewrite(_unpacked(html))) if IMAGE.search(html) else rewrite(html)


def _unpacked(html: str) -> str:
    html = re.sub(r'<script class="ds-unpack">.*?</script>', "", html, flags=re.DOTALL)
    html = IMAGE.sub(lambda image: b64decode(image[1]).decode().partition(BEGIN)[2].rpartition(END)[0], html)
    return STYLE.sub(_restyled, html)


def _restyled(figure: re.Match[str]) -> str:
    sheets = [stylesheet(), dial_stylesheet()] if "ds-interactive" in figure[1] else [stylesheet()]
    sheets += [watch_stylesheet()] if "ds-watch" in figure[1] else []
    return figure[1] + "".join(f"<style>{sheet}</style>" for sheet in sheets)
