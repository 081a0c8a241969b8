"""Decode a user's text file in whichever Unicode encoding an editor, a spreadsheet or a Windows shell saved it."""

from __future__ import annotations

import codecs
import io
import re
from typing import Final

from distlib._unpacking import HEAD_BYTES, Chunks

MARKS: Final = {
    codecs.BOM_UTF32_LE: "utf-32",  # first, because it begins with the mark of UTF-16
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
    codecs.BOM_UTF8: "utf-8-sig",
}
"""The encoding that each byte order mark indicates."""


def decode(content: bytes, fallback: str | None = None) -> str:
    """Return the text of a file, or raise a ValueError that names the first line that can't be decoded.

    A file that has no byte order mark and isn't valid UTF-8 is read in the `fallback` encoding, if there is one.

    >>> decode("Zürich".encode("utf-16")), decode("Zürich".encode("cp1252"), fallback="cp1252")
    ('Zürich', 'Zürich')
    """
    encoding = _encoding_of(content[:HEAD_BYTES])
    try:
        return content.decode(encoding)
    except UnicodeDecodeError as error:
        if fallback and encoding == "utf-8":
            return content.decode(fallback)
        line = error.object[: error.start].decode(error.encoding).count("\n") + 1
        raise ValueError(
            f"line {line}: byte {error.object[error.start]:#x} is not valid {error.encoding.upper()}: "
            "save the file as UTF-8"
        ) from None


def as_utf8(file: io.BufferedReader) -> io.BufferedReader:
    """Convert a stream to UTF-8 without a byte order mark. One that isn't in UTF-16 or UTF-32 keeps its bytes."""
    encoding = _encoding_of(file.peek())
    if encoding == "utf-8-sig":
        file.read(len(codecs.BOM_UTF8))
    if encoding.startswith("utf-8"):
        return file
    texts = codecs.iterdecode(iter(lambda: file.read(HEAD_BYTES), b""), encoding)
    return io.BufferedReader(Chunks(text.encode() for text in texts), HEAD_BYTES)


def _encoding_of(head: bytes) -> str:
    """Return the encoding of a file that starts with these bytes, which is UTF-8 unless they suggest another."""
    for mark, encoding in MARKS.items():
        if head.startswith(mark):
            return encoding
    # In UTF-16, one byte of every ASCII character is zero. Binary traces have zeros too, but don't read as text.
    has_many_zeros = head.count(0) > len(head) // 4
    for encoding in ("utf-16-le", "utf-16-be"):
        text = head.decode(encoding, "replace")
        starts_in_ascii = re.match(r"[\t-~]{16}|[\t-~]+\Z", text)
        if starts_in_ascii or (has_many_zeros and "\0" not in text and re.search("[\r\n]", text)):
            return encoding
    return "utf-8"
