"""Find where a chapter defines a term. The glossary, the general index and the PDF's index all lead there."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Generic, NamedTuple, TypeVar

Place = TypeVar("Place")


class Passage(NamedTuple, Generic[Place]):
    """A piece of a chapter, whose `kind` is "emphasis", "heading" or "paragraph"."""

    kind: str
    text: str
    place: Place


def definition(names: Iterable[str], passages: Sequence[Passage[Place]]) -> Place | None:
    """Return the place that emphasizes a term or, failing that, has it in a heading or uses it first.

    `names` are the term's names in each language, and the first one that occurs decides.

    >>> definition(["lease"], [Passage("paragraph", "Take a lease.", 1), Passage("emphasis", "Leases", 2)])
    2
    """
    for name in names:
        words = [re.escape(word) for word in re.split("[ -]", re.split(r" \(|（", name)[0].removesuffix("s"))]
        phrase = r"[\s-]+".join(words)
        alone = re.compile(rf"^(the |an? )?{phrase}(e?s)?\W*($|[(（])", re.IGNORECASE)
        within = re.compile(rf"(?<![a-z]){phrase}", re.IGNORECASE)
        in_any_order = re.compile("^" + "".join(rf"(?=.*\b{word}s?\b)" for word in words), re.IGNORECASE)
        for kind, pattern in (
            ("emphasis", alone),
            ("heading", alone),
            ("heading", within),
            ("heading", in_any_order),
            ("paragraph", within),
        ):
            for passage in passages:
                if passage.kind == kind and pattern.search(passage.text):
                    return passage.place
    return None
