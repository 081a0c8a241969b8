"""Read a user's text file in whichever encoding it was saved, and report mistakes in it by line."""

from __future__ import annotations

from collections.abc import Iterable
from difflib import get_close_matches
from pathlib import Path

MAX_BYTES = 500_000
"""The size limit of an input file."""


class InputError(ValueError):
    """A mistake in an input file. Its text gives the file, the line if there is one, and what to do."""

    def __init__(self, path: Path, message: str, line: int = 0, text: str = "") -> None:
        self.path = path
        place = f"{path}, line {line}" if line else str(path)
        quoted = text.split("\n")[line - 1].strip() if text and line else ""
        quoted = "".join(letter if letter.isprintable() else " " for letter in shortened(quoted, 110))
        cause, *settings = message.split("\n")
        super().__init__("\n".join([f"{place}: {cause}", *[f"  {line} | {quoted}"] * bool(quoted), *settings]))


def read_text(path: Path, max_bytes: int = MAX_BYTES) -> str:
    """Return the text of a file, or raise an InputError that says why it can't be read."""
    from distlib._reading import files  # The models import this module too, and read no files.

    try:
        return files.read_text(path, max_bytes)
    except OSError as error:
        reason = "it is a directory" if path.is_dir() else (error.strerror or str(error)).lower()
        raise InputError(path, f"The file can't be read ({reason}). Check its name and location.") from None
    except ValueError as error:
        raise InputError(path, f"{str(error)[0].upper()}{str(error)[1:]}.") from None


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


def shortened(text: str, length: int = 60) -> str:
    """Return a text, cut off with an ellipsis if it is too long to quote in a message."""
    return text if len(text) <= length else text[: length - 3] + "..."
