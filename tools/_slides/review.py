"""Show a deck as text, and find the terms that it uses without defining them."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path

from tools._slides.selection import HEADINGS, Deck, Piece

GLOSSARY = Path(__file__).parents[2] / "book" / "glossary.md"
MOST_WORDS = 80


def definitions(deck: Deck) -> dict[str, Piece]:
    """Return each term that a chapter defines, with the piece in which it is first set in italics.

    Italics also give emphasis, so a single word counts only if the glossary has it or its sentence introduces it.
    """
    glossary = set(re.findall(r"(?m)^(\S.*)\n\S.*\n  ", GLOSSARY.read_text(encoding="utf-8").lower()))
    found: dict[str, Piece] = {}
    for block in deck.blocks:
        for piece in block.pieces if block.is_in_notes and block.tag not in HEADINGS else ():
            for italic in (italic for italic in piece.italics if re.fullmatch(r"\w[\w'– -]{2,40}", italic)):
                term = italic.lower()
                is_introduced = re.search(rf"\b([Aa]n?|called|known as) {re.escape(italic)}", piece.text)
                if {term, term.removesuffix("s")} & glossary or " " in term or is_introduced:
                    found.setdefault(term.removesuffix("s") if term[:-1] in glossary else term, piece)
    return found


def early_uses(deck: Deck) -> Iterator[tuple[int, str, Piece, Piece]]:
    """Yield the slide's number, the term, the use and the definition, wherever a use comes on an earlier slide."""
    for term, definition in definitions(deck).items():
        pattern = re.compile(rf"(?<![\w-]){re.escape(term)}(e?s)?(?![\w-])", re.IGNORECASE)
        for number, slide in enumerate(deck.slides, start=1):
            if definition in slide.pieces:
                break
            for piece in slide.pieces:
                if not piece.part and pattern.search(piece.text):
                    yield number, term, piece, definition


def faults(deck: Deck) -> list[str]:
    """Return a message for each entry of the metadata that selects nothing, and for each missing definition.

    A sentence that precedes the definition in the chapter too is written for a reader who doesn't know the term yet.
    """
    missing: dict[str, str] = {}
    for number, term, use, definition in early_uses(deck):
        if use.block >= definition.block:
            sentence = textwrap.shorten(definition.text, 80)
            missing.setdefault(term, f"slide {number} uses {term!r} before its definition, so also select: {sentence}")
    return [*deck.faults, *missing.values()]


def as_text(deck: Deck) -> str:
    """Return each slide's heading, size and content, followed by remarks on its terms."""
    lines = []
    for number, slide in enumerate(deck.slides, start=1):
        words = sum(len(piece.text.split()) for piece in slide.pieces if not piece.part.startswith("figure"))
        size = f"{words} words, over {MOST_WORDS}" if words > MOST_WORDS else f"{words} words"
        lines.append(f"\n=== {number}. {deck.blocks[slide.heading].pieces[0].text} ({size})")
        for block, pieces in groupby(slide.pieces, key=lambda piece: piece.block):
            is_list = deck.blocks[block].tag in ("ol", "ul")
            texts = [f"- {piece.text}" if is_list else _text_of(piece) for piece in pieces]
            lines.append((" " if deck.blocks[block].tag == "p" else "\n").join(texts))
    shown = {piece for slide in deck.slides for piece in slide.pieces}
    if omitted := [term for term, definition in definitions(deck).items() if definition not in shown]:
        lines.append(f"\nDefined only in the notes: {', '.join(omitted)}")
    early = {term: number for number, term, use, definition in early_uses(deck) if use.block < definition.block}
    if early:
        listed = ", ".join(f"{term} (slide {number})" for term, number in early.items())
        lines.append(f"\nUsed before the chapter itself defines them: {listed}")
    return "\n".join(lines).lstrip()


def _text_of(piece: Piece) -> str:
    if piece.part.startswith("figure"):
        return f"[{piece.part}: {textwrap.shorten(piece.text, 200)}]"
    return textwrap.indent(piece.text.rstrip(), "    ") if piece.part else piece.text
