"""Read a user's text file in whichever encoding it was saved, and report mistakes in it by line."""

from __future__ import annotations

from pathlib import Path

from distlib._reading import files
from distlib._reading.wording import shortened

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
    try:
        return files.read_text(path, max_bytes)
    except OSError as error:
        reason = "it is a directory" if path.is_dir() else (error.strerror or str(error)).lower()
        raise InputError(path, f"The file can't be read ({reason}). Check its name and location.") from None
    except ValueError as error:
        raise InputError(path, f"{str(error)[0].upper()}{str(error)[1:]}.") from None
