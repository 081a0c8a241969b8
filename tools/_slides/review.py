"""Show a deck as text."""

from __future__ import annotations

import textwrap
from itertools import groupby

from tools._slides.selection import Deck, Piece


def as_text(deck: Deck) -> str:
    """Return each slide's heading, size and content."""
    lines = []
    for number, slide in enumerate(deck.slides, start=1):
        words = sum(len(piece.text.split()) for piece in slide.pieces if not piece.part.startswith("figure"))
        lines.append(f"\n=== {number}. {deck.blocks[slide.heading].pieces[0].text} ({words} words)")
        for block, pieces in groupby(slide.pieces, key=lambda piece: piece.block):
            is_list = deck.blocks[block].tag in ("ol", "ul")
            texts = [f"- {piece.text}" if is_list else _text_of(piece) for piece in pieces]
            lines.append((" " if deck.blocks[block].tag == "p" else "\n").join(texts))
    return "\n".join(lines).lstrip()


def _text_of(piece: Piece) -> str:
    if piece.part.startswith("figure"):
        return f"[{piece.part}: {textwrap.shorten(piece.text, 200)}]"
    return textwrap.indent(piece.text.rstrip(), "    ") if piece.part else piece.text
