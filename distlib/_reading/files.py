"""Open a file that may be compressed, and turn its bytes into text."""

from __future__ import annotations

import codecs
import io
import re
import sys
import zipfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import IO, Any, Final

HEAD_BYTES: Final = 2**16
"""The number of bytes that `peek` returns at the start of a stream, unless the stream is shorter."""
MAX_EXPANSION: Final = 200
UNCHECKED_BYTES: Final = 2**25
"""Beyond this size, data that has expanded more than `MAX_EXPANSION` times is refused as a decompression bomb."""

COMPRESSIONS: Final = {".gz": "gzip", ".bz2": "bz2", ".xz": "xz", ".lzma": "lzma", ".zst": "zstd", ".zip": "zip"}
_UNICODE: Final = ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32")
ENCODINGS: Final = (*_UNICODE, "cp1252", "cp1254", "cp1251", "cp932", "gb18030")
"""Given a free choice, or Windows-1250 too, the library takes most short files in Windows-1252 for something else.

When Western names look Irish, it prefers its second choice. Windows-1254, which has the same accents, fills that place.
"""


def read_text(path: str | Path, max_bytes: int | None = None) -> str:
    """Return the text of a file, as `opened` and `decode` read it. `max_bytes` limits its decompressed size."""
    with opened(path) as file:
        content = file.read(-1 if max_bytes is None else max_bytes + 1)
    if max_bytes is not None and len(content) > max_bytes:
        limit = f"{max_bytes // 10**6} MB" if max_bytes >= 10**6 else f"{max_bytes // 1000} kB"
        raise ValueError(f"the file exceeds the size limit of {limit}. Remove what isn't needed")
    return decode(content)


def decode(content: bytes) -> str:
    r"""Return the text in some bytes, with plain newlines and without byte order marks.

    >>> decode("Zürich\r\n".encode("utf-16"))
    'Zürich\n'
    """
    with suppress(UnicodeDecodeError):
        if (encoding := _encoding_of(content)) and "\0" not in (text := content.decode(encoding)):
            return plain_lines(text)
    raise ValueError("the file isn't text. Save it as UTF-8 text or CSV, or extract it if it is an archive")


def _encoding_of(content: bytes) -> str | None:
    from chardet import detect

    return detect(content, max_bytes=len(content) + 1, include_encodings=ENCODINGS)["encoding"]


def plain_lines(text: str) -> str:
    """Convert line endings to newlines, and remove byte order marks and the end-of-file mark of DOS."""
    text = text.replace("\ufeff", "").removesuffix("\x1a")
    return re.sub(r"\r\r?\n|\r", "\n", text) if "\r" in text else text


def as_utf8(file: io.BufferedReader) -> io.BufferedReader:
    """Convert a stream in UTF-16 or UTF-32 to UTF-8. Any other stream keeps its bytes, and its byte order mark."""
    head = file.peek()
    encoding = (_encoding_of(head) or "").lower()
    text = head.decode(encoding, "ignore") if encoding.startswith(("utf-16", "utf-32")) else ""
    if "\0" in text or not re.search(r"[\r\n]", text):  # A binary trace has many zeros too, but no lines.
        return file
    return _stream(part.encode() for part in codecs.iterdecode(_chunks(file), encoding))


@contextmanager
def opened(path: str | Path) -> Iterator[io.BufferedReader]:
    """Open a file, or standard input for "-", and stream its content, decompressed as its name's suffix says.

    A file that is damaged or expands too much raises a ValueError that says so.
    """
    with ExitStack() as stack:
        source = sys.stdin.buffer if path == "-" else stack.enter_context(open(path, "rb"))
        compression = COMPRESSIONS.get(Path(path).suffix.lower())
        yield _stream(_expand(source, compression) if compression else _chunks(source))


def _expand(source: IO[bytes], compression: str) -> Iterator[bytes]:
    """Yield decompressed chunks. The first are held back, so that a bomb is refused before any of it is parsed."""
    from fsspec.compression import compr

    decompress = _unzip if compression == "zip" else compr.get(compression)
    if decompress is None:
        raise ValueError(f"the file is compressed with {compression}, which this Python can't read. Decompress it")
    size, held = 0, []
    try:
        with decompress(source, mode="rb") as content:
            for chunk in _chunks(content):
                size += len(chunk)
                held.append(chunk)
                if size > max(UNCHECKED_BYTES, MAX_EXPANSION * source.tell()):
                    raise ValueError(
                        f"it expands to more than {UNCHECKED_BYTES >> 20} MiB and more than {MAX_EXPANSION} times its "
                        "size, like a decompression bomb. If you trust the file, decompress it first"
                    )
                if size > UNCHECKED_BYTES:
                    yield from held
                    held = []
    except Exception as error:  # Each decompressor has its own exception classes.
        raise ValueError(f"the {compression} data can't be read: {error}") from error
    yield from held


def _unzip(source: IO[bytes], mode: str) -> IO[bytes]:
    """Open the only file in an archive. fsspec would take the first, which may be a README or macOS's metadata."""
    archive = zipfile.ZipFile(source)
    names = [name for name in archive.namelist() if not re.search(r"(^|/)(__MACOSX/|\._|\.DS_Store$)|/$", name)]
    if len(names) != 1:
        raise ValueError(f"the archive has {len(names)} files ({', '.join(names[:5])}). Extract the one you need")
    # With any other method, `zipfile` would decompress an unlimited amount at a time.
    if archive.getinfo(names[0]).compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
        raise ValueError("the archive uses an unusual compression method. Extract it first")
    return archive.open(names[0])


def _chunks(file: IO[bytes]) -> Iterator[bytes]:
    return iter(lambda: file.read(HEAD_BYTES), b"")


def _stream(chunks: Iterator[bytes]) -> io.BufferedReader:
    return io.BufferedReader(_Chunks(chunks), HEAD_BYTES)


class _Chunks(io.RawIOBase):
    """A binary stream of the chunks that an iterator yields."""

    def __init__(self, chunks: Iterator[bytes]) -> None:
        self.chunks, self.rest = chunks, memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        self.rest = self.rest or memoryview(next(self.chunks, b""))
        size = min(len(buffer), len(self.rest))
        buffer[:size], self.rest = self.rest[:size], self.rest[size:]
        return size
