"""Suggest what a misspelt name may have meant."""

from __future__ import annotations

from collections.abc import Iterable
from difflib import get_close_matches


def closest(word: str, candidates: Iterable[str]) -> str | None:
    """Return the candidate that most resembles a word, ignoring case, or None if none of them is similar."""
    by_lowercase = {candidate.casefold(): candidate for candidate in candidates if candidate and candidate != word}
    written = word.casefold()[:100]
    matches = get_close_matches(written, by_lowercase, n=5)
    # Prefer a candidate with the same letters, or else "esat" would be as close to "west" as it is to "east".
    best = max(matches, key=lambda match: sorted(match) == sorted(written), default=None)
    return None if best is None else by_lowercase[best]


def suggestion(word: str, candidates: Iterable[str]) -> str:
    """Return a sentence that proposes the most similar candidate, or lists the candidates if none is similar."""
    choices = [candidate for candidate in dict.fromkeys(candidates) if candidate and candidate != word]
    if match := closest(word, choices):
        return f"Did you mean {match!r}?"
    return f"The choices are {', '.join(map(repr, choices[:12]))}{' and others' if len(choices) > 12 else ''}."
