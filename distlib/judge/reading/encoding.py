"""Decode a file, allowing for the encodings and line endings that editors, spreadsheets and Windows produce."""

from __future__ import annotations

from unicodedata import normalize

from distlib import _decoding

MARKS = _decoding.MARKS
"""The encoding that each byte order mark indicates."""


def decode(content: bytes) -> str:
    r"""Decode a file's bytes, and normalize its line endings and Unicode form.

    >>> decode("é\r\nb".encode("utf-16"))
    'é\nb'
    """
    text = _decoding.decode(content)
    if "\0" in text[:100]:
        raise ValueError("line 1: the file contains null bytes: save it as UTF-8 text")
    return as_lines(text)


def as_lines(text: str) -> str:
    """Remove a byte order mark, convert line endings to newlines, and normalize the text to NFC."""
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    return text if text.isascii() else normalize("NFC", text)
