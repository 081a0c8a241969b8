"""Display the library's actual source code in a chapter, so that a listing can never go out of date."""

from __future__ import annotations

import ast
import inspect
import linecache
import textwrap
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, Protocol

from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import PythonLexer

from distlib.figures.figure import Shown, inline, stylesheet
from distlib.figures.svg import escape


class Omissions(Protocol):
    """What a listing needs of the result of `leave_out`: whether a claim depends on each place in the source."""

    @property
    def places(self) -> Mapping[Any, bool]: ...


class Source:
    """A Python listing that is highlighted in the colours of the surrounding page."""

    def __init__(self, text: str) -> None:
        self.text = text

    def __str__(self) -> str:
        return self.text

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> dict[str, str]:
        coloured = highlight(self.text, PythonLexer(), HtmlFormatter(nowrap=True))
        opening = '<div class="highlight ds-source" tabindex="0" role="region" aria-label="source">'
        return {"text/html": f"{opening}<pre>{coloured}</pre></div>", "text/plain": self.text}


class MarkedSource(Shown):
    """A Python listing that marks the lines that some property depends on, and names the effects that none needs."""

    def __init__(self, lines: list[tuple[str, bool]], spare: list[str], *, _needed: Sequence[str] = ()) -> None:
        which = " or ".join(f"`{each}`" for each in _needed) or "an effect"
        missed = f" No property depends on {', '.join(f'`{each}`' for each in spare)}." if spare else ""
        caption = f"On the lines marked ✓, removing {which} makes a property fail.{missed}"
        super().__init__(alt=caption, caption=caption)
        self.lines = lines

    def _render(self) -> str:
        lines = "\n".join(
            f'<b class="ds-good">✓ {escape(line)}</b>' if is_marked else f"  {escape(line)}"
            for line, is_marked in self.lines
        )
        return (
            f'<figure class="ds-figure" id="{self.identifier}"><style>{stylesheet()}</style>'
            f'<div class="ds-scroll" role="group" tabindex="0" aria-label="source"><pre>{lines}</pre></div>'
            f"<figcaption>{inline(self.caption)}</figcaption></figure>"
        )

    def __str__(self) -> str:
        lines = [f"{'✓' if is_marked else ' '} {line}".rstrip() for line, is_marked in self.lines]
        return "\n".join([*lines, "", *textwrap.wrap(self.caption.replace("`", ""), 88)])


class Part(NamedTuple):
    """A range of lines from a source file."""

    file: str
    first: int
    lines: list[str]


def source(*objects: Any, methods: bool = True, left_out: Omissions | None = None) -> Source | MarkedSource:
    """Show the source code of classes, methods or functions.

    Parameters
    ----------
    *objects
        What to show, in order. Give at least one.
    methods : bool
        If false, classes are shown without their methods. This is ignored if `left_out` is given.
    left_out : Omissions or None
        The result of :func:`~distlib.leave_out`. Lines with an effect that a property depends on get a check mark.

    Returns
    -------
    object
        A listing that a notebook displays. Use ``print`` or ``str`` for plain text.

    Examples
    --------
    >>> from distlib import source
    >>> from distlib.node import Send
    >>> str(source(Send)).splitlines()[1]
    'class Send:'
    """
    if not objects:
        raise ValueError("`objects` must name at least one class or function to show, got none")
    if left_out is not None:
        return _marked([_part(thing) for thing in objects], left_out)
    texts = (textwrap.dedent(_text(thing)) for thing in objects)
    return Source("\n".join(text if methods else _without_methods(text) for text in texts))


def _text(thing: Any) -> str:
    is_from_a_cell = isinstance(thing, type) and not hasattr(inspect.getmodule(thing), "__file__")
    return "\n".join([*_part(thing).lines, ""]) if is_from_a_cell else inspect.getsource(thing)


def _part(thing: Any) -> Part:
    """Locate the source of a class or function. A class defined in a cell can be found only through its methods."""
    functions = [thing, *vars(thing).values()] if isinstance(thing, type) else [thing]
    for code in (function.__code__ for function in functions if inspect.isfunction(function)):
        text = "".join(linecache.getlines(code.co_filename))
        for node in ast.walk(ast.parse(text)):
            if isinstance(node, ast.ClassDef | ast.FunctionDef) and node.name == thing.__name__:
                first = min([node.lineno, *(decorator.lineno for decorator in node.decorator_list)])
                if first <= code.co_firstlineno <= (node.end_lineno or 0):
                    return Part(code.co_filename, first, text.splitlines()[first - 1 : node.end_lineno])
    raise TypeError(f"{thing!r} has no source in Python, or is a class from a cell that has no methods to find it by")


def _marked(parts: list[Part], left_out: Omissions) -> MarkedSource:
    """Return a listing that marks each line whose effect some property depends on."""
    needed = {(place.file, place.line) for place, is_needed in left_out.places.items() if is_needed}
    lines: list[tuple[str, bool]] = []
    shown = set()
    for part in parts:
        if lines:
            lines.append(("", False))
        numbered = list(enumerate(textwrap.dedent("\n".join(part.lines)).splitlines(), part.first))
        lines += [(line, (part.file, number) in needed) for number, line in numbered]
        shown |= {(part.file, number) for number, _ in numbered}
    # A line may hold several effects, of which only some are needed, so the caption quotes each of them.
    places = [place for place in left_out.places if (place.file, place.line) in shown]
    quotes = [str(place).removeprefix(f"{place.method}: ") for place in places if left_out.places[place]]
    return MarkedSource(lines, [str(place) for place in places if not left_out.places[place]], _needed=quotes)


def _without_methods(text: str) -> str:
    """Return the source of a class with its method definitions removed."""
    (definition,) = ast.parse(text).body
    lines = text.splitlines()
    for member in reversed(definition.body if isinstance(definition, ast.ClassDef) else []):
        if isinstance(member, (ast.FunctionDef, ast.AsyncFunctionDef)):
            first = min([member.lineno, *(decorator.lineno for decorator in member.decorator_list)])
            del lines[first - 1 : member.end_lineno]
    return "\n".join(lines).rstrip() + "\n"
