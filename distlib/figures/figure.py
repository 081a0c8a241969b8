"""What a cell shows: a drawing with what it says, in words, for those who cannot see it.

Theory of operation
-------------------
A figure is its HTML. ``text/html`` holds a ``<figure>`` with one inline ``<svg>`` whose colours are CSS variables
that the page may set (``--ds-ink``, ``--ds-blue`` …) and that fall back first to those of Sphinx's and JupyterLab's
themes and then to fixed values. So one output is right in the book, in JupyterLab, in both themes, on paper and in a
bare file. Each figure carries the style sheet along; a notebook that is stored keeps it once (:func:`share_style`), and
the book loads it as a file.

The picture sits in a box that scrolls sideways, so that a wide diagram never makes the *page* wider than a phone; the
drawing shrinks until its smallest text is 11 pixels high and no further. The box can be focused, so the arrow keys
scroll it (WCAG 2.2, 2.1.1). Its text alternative is a ``<desc>`` that names what the figure shows (WCAG 2.2, 1.1.1).

>>> from distlib.figures.svg import Drawing, circle
>>> dot = Figure(Drawing(20, 20, (circle((10, 10), 5, "ds-fill"),)), alt="A dot.", caption="One dot.", identifier="dot")
>>> print(dot)
[Figure: A dot.]
>>> dot.html.startswith('<figure class="ds-figure" id="dot"')
True
"""

from __future__ import annotations

import hashlib
import re
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import cache, cached_property
from importlib import import_module
from importlib.resources import files
from itertools import chain, repeat
from pathlib import Path
from typing import Any, NamedTuple

from distlib.figures.svg import Drawing, escape, number

__all__ = ["Figure", "Frame", "Shown", "show", "taken"]

SMALLEST_TEXT_PIXELS = 11
LARGEST_STRETCH = 1.25  # A drawing grows where its column has room: its words are then as large as the text around it.


class Shown(ABC):
    """What Jupyter and the book can show: something that has HTML and a line of text.

    `alt` says in words what the picture shows, for those who do not see it, and `caption` stands under it: there, text
    between backticks is set as code. The `identifier` is its ``id`` on the page; by default it follows from the words.
    """

    def __init__(self, *, alt: str, caption: str, identifier: str | None = None) -> None:
        for name, value in (("alt", alt), ("caption", caption)):
            if not isinstance(value, str) or not value.strip():
                raise ValueError(f"`{name}` must say in words what the figure shows, got {value!r}")
        self.alt = alt.strip()
        self.caption = caption.strip()
        self.identifier = _identifier(identifier, self.alt, self.caption)

    @cached_property
    def html(self) -> str:
        """The figure as it is inserted into a page."""
        return self._render()

    @abstractmethod
    def _render(self) -> str:
        """Return the HTML; called once."""

    def __repr__(self) -> str:
        return f"[{type(self).__name__}: {self.alt}]"

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> dict[str, object]:
        return {"text/html": self.html, "text/plain": str(self)}

    def save(self, path: str | Path) -> Path:
        """Write a page that holds the figure and nothing else, to a ``.html`` file."""
        path = Path(path)
        if path.suffix != ".html":
            raise ValueError(f"`path` must end in .html, got {path.name!r}")
        path.write_text(page(self.html), encoding="utf-8")
        return path


class Figure(Shown):
    """A drawing with a caption and a text alternative. A notebook displays it when it is the value of a cell.

    Parameters
    ----------
    svg : str or Drawing
        The picture. A string must be an ``<svg>`` element whose ``viewBox`` starts at ``0 0``.
    alt : str
        A description for readers who can't see the picture.
    caption : str
        The text under the picture. Words between backticks are set as code.
    identifier : str or None
        The figure's ``id`` in the page. By default it is derived from `alt` and `caption`.

    Examples
    --------
    >>> from distlib.figures.figure import Figure
    >>> svg = '<svg viewBox="0 0 9 9"><circle r="4"/></svg>'
    >>> Figure(svg, alt="A dot.", caption="One dot.")
    [Figure: A dot.]
    """

    def __init__(self, svg: Drawing | str, *, alt: str, caption: str, identifier: str | None = None) -> None:
        super().__init__(alt=alt, caption=caption, identifier=identifier)
        self.drawing = svg if isinstance(svg, Drawing) else _read(svg)

    def _render(self) -> str:
        return (
            f'<figure class="ds-figure" id="{self.identifier}" style="--d-least:{number(narrowest(self.drawing))}px">'
            f"<style>{stylesheet()}</style>{scroll_box(self.drawing, self.identifier, self.alt)}"
            f"<figcaption>{inline(self.caption)}</figcaption></figure>"
        )

    def save(self, path: str | Path) -> Path:
        """Write the drawing to an ``.svg`` file, or the whole figure to an ``.html`` file, and return the path."""
        path = Path(path)
        if path.suffix == ".svg":
            style = f"<title>{escape(self.caption)}</title><desc>{escape(self.alt)}</desc><style>{stylesheet()}</style>"
            width, height = number(self.drawing.width), number(self.drawing.height)
            size = f'class="ds-figure" style="margin:0" width="{width}" height="{height}"'
            paper = '<rect width="100%" height="100%" fill="#fff"/>'  # a page that shows a file gives it none
            path.write_text(self.drawing.markup(style + paper, extra=size), encoding="utf-8")
            return path
        if path.suffix == ".html":
            return super().save(path)
        raise ValueError(f"`path` must end in .svg or .html, got {path.name!r}")


class Frame(NamedTuple):
    """One picture of an interactive figure, and what the reader sees in it, in one sentence.

    That is read out when a dial moves, and printed on paper.
    """

    drawing: Drawing
    summary: str


_taken: list[list[Shown]] = []  # by who draws several figures to show one of them, such as a dial


def show(figure: Shown) -> None:
    """Show a figure under the cell; or give it to whoever has called for it."""
    if _taken:
        _taken[-1].append(figure)
    else:
        display: Any = import_module("IPython.display").display
        display(figure)


@contextmanager
def taken() -> Iterator[list[Shown]]:
    """Take what would be shown in this block."""
    _taken.append([])
    try:
        yield _taken[-1]
    finally:
        _taken.pop()


def scroll_box(drawing: Drawing, identifier: str, alt: str) -> str:
    """Return the drawing with its text alternative, in a box that scrolls sideways where the page is too narrow."""
    described = (
        f'role="img" aria-labelledby="{identifier}-title {identifier}-desc" '
        f'style="min-width:{number(narrowest(drawing))}px;max-width:{number(drawing.width * LARGEST_STRETCH)}px"'
    )
    words = (
        f'<title id="{identifier}-title">{escape(drawing.kind)}</title>'
        f'<desc id="{identifier}-desc">{escape(alt)}</desc>'
    )
    label = escape(f"{drawing.kind}, scrolls sideways where it is wider than the page")
    return (
        f'<div class="ds-scroll" role="group" tabindex="0" aria-label="{label}">'
        f"{drawing.markup(words, extra=described)}</div>"
    )


def narrowest(drawing: Drawing) -> float:
    """Return the width in pixels below which a drawing's text could not be read."""
    return drawing.width * min(1.0, SMALLEST_TEXT_PIXELS / drawing.text_pixels)


def inline(words: str) -> str:
    """Escape `words` for HTML, and set what stands between backticks as code.

    >>> inline("a `Save` before a <b>")
    'a <code>Save</code> before a &lt;b&gt;'
    """
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(words))


def page(body: str) -> str:
    """Return a whole HTML page around `body`."""
    return (
        '<!doctype html><html lang="en"><head><meta charset="utf-8"><title>Figure</title>'
        '<meta name="viewport" content="width=device-width,initial-scale=1"></head>'
        f"<body>{body}</body></html>\n"
    )


LEAST_STYLE = (
    ":where(.ds-figure){--d-1:#3a78d6;--d-2:#c4571c;--d-3:#1f8a55;--d-faint:#999}"
    ":where(.ds-figure [class^=ds-]){fill:none;stroke:currentColor}"
    ":where(.ds-figure text){fill:currentColor;stroke:none;font-size:12px}"
    ":where(.ds-m){text-anchor:middle}:where(.ds-e){text-anchor:end}"
)
"""Enough to read a figure whose page has no style sheet: wherever there is one, it prevails."""


def share_style(pages: Iterable[str]) -> Iterator[str]:
    """Return the HTML of a page's figures with the style sheet in the first of them only.

    The others keep what is needed to read them. A reader may delete the first, and some notebooks show no output before
    it is in view. Whatever is run again brings the whole sheet along.
    """
    styles = chain([stylesheet()], repeat(LEAST_STYLE))
    for html in pages:
        yield re.sub(r"<style>[^<]*--d-[^<]*</style>", lambda found: f"<style>{next(styles)}</style>", html)


@cache
def stylesheet() -> str:
    """Return ``figure.css`` without its comments and spare space."""
    return squeeze(resource("figure.css"))


def resource(name: str) -> str:
    """Return the text of a file that lies beside this module."""
    return files("distlib.figures").joinpath(name).read_text(encoding="utf-8")


def squeeze(style: str) -> str:
    """Take comments and spare space out of a style sheet.

    >>> squeeze("/* why */ a > b { color: red; }")
    'a>b{color:red}'
    """
    style = re.sub(r"/\*.*?\*/", "", style, flags=re.DOTALL)
    style = re.sub(r"\s+", " ", style)
    style = re.sub(r"\s*([{};,>])\s*", r"\1", style)
    return re.sub(r":\s", ":", style).replace(";}", "}").strip()


def _identifier(given: str | None, alt: str, caption: str) -> str:
    """Return the given identifier if it is one, or one that follows from the words."""
    if given is None:
        return "ds-" + hashlib.sha256(f"{alt}\n{caption}".encode()).hexdigest()[:10]
    if not re.fullmatch(r"[a-z][a-z0-9-]*", given):
        raise ValueError(
            f"`identifier` must be a lowercase letter followed by lowercase letters, digits and hyphens, got {given!r}"
        )
    return given


def _read(svg: str) -> Drawing:
    """Take an ``<svg>`` element apart."""
    match = re.fullmatch(r"\s*(?:<\?xml.*?\?>\s*)?<svg\b([^>]*)>(.*)</svg>\s*", svg, flags=re.DOTALL)
    view_box = re.search(r'viewBox="0 0 ([\d.]+) ([\d.]+)"', match.group(1)) if match else None
    if match is None or view_box is None:
        raise ValueError(f'`svg` must be an <svg> element with viewBox="0 0 width height", got {svg[:60]!r}')
    return Drawing(float(view_box.group(1)), float(view_box.group(2)), (match.group(2),))
