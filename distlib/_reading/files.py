"""Open a file that may be compressed, and turn its bytes into text."""

from __future__ import annotations

import codecs
import io
import math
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
UNSUPPORTED: Final = {
    rb"\x1f\x8b|BZh[1-9]1AY&SY|\xfd7zXZ\0": "compressed. Decompress it, or end its name in .gz, .bz2 or .xz",
    rb"\x28\xb5\x2f\xfd": "compressed with zstd. Decompress it or, from Python 3.14, end its name in .zst",
    rb"PK\x03\x04|\xd0\xcf\x11\xe0": "a workbook or an archive. Save it as CSV, or extract it",
    rb".{257}ustar[\0 ]|7z\xbc\xaf|Rar!\x1a": "a tar, 7-Zip or RAR archive. Extract it first",
    rb"PAR1\x15|SQLite format 3\0": "a Parquet table or an SQLite database. Export it as CSV",
    rb"%PDF-\d|\{\\rtf": "a PDF or rich text (RTF) document. Save it as plain text",
    rb"version https://git-lfs": "a Git LFS pointer. Fetch the data with `git lfs pull`",
    rb"\s*<(?i:!doctype html|html)": "a web page. Download the raw file instead",
}
"""The first bytes of files that people pass by mistake, and what to tell them."""

_JAPANESE = ("Shift JIS", "cp932", rb"[\x81-\x9f]")
_CYRILLIC = ("Windows-1251", "cp1251", rb"[\xe0-\xff]{4}|\A[^\xa1-\xbf]*\Z")
_TRADITIONAL_CHINESE = ("Big5", "cp950", rb"[\xa4-\xbf][@-~]")
_CENTRAL_EUROPEAN = ("Windows-1250", "cp1250", rb"[\x8c\x8f\xa3\xa5\xaf\xbc]")
LOOKALIKES: Final = {
    "cp1252": (_JAPANESE, _CYRILLIC, _TRADITIONAL_CHINESE, _CENTRAL_EUROPEAN),
    "gb18030": (_JAPANESE, _CYRILLIC),
}
"""The encodings that can be mistaken for one that we read, each with its name, its codec and bytes typical of it."""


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
    encoding = _encoding_of(content)
    if encoding is None or "\0" in (text := content.decode(encoding)):
        raise ValueError("the file isn't text in a known encoding. Save it as UTF-8 text or CSV")
    if encoding in LOOKALIKES:
        _refuse_lookalikes(content, encoding)
    return plain_lines(text)


def _refuse_lookalikes(content: bytes, encoding: str) -> None:
    """Raise a ValueError if another plausible encoding would split the words differently, or make other ones equal."""
    words = b" ".join({*re.findall(rb"[\x80-\xff][@-\xff]*", content)})  # A character's second byte is never below "@".
    as_read = _numbered(words.decode(encoding, "replace"))
    for name, other, typical in LOOKALIKES[encoding]:
        with suppress(UnicodeDecodeError):
            if re.search(typical, words) and _numbered(words.decode(other)) != as_read:
                raise ValueError(f"the file may be in {name}, which would change the names in it. Save it as UTF-8")


def _numbered(text: str) -> list[int | str]:
    """Return a text's separators, and a number for each word, which is the same for words that differ only in case."""
    numbers: dict[str, int] = {}
    parts = re.split(r"([ \u3000\d_|\\\[\]{}])", text.lower())
    return [part if at % 2 else numbers.setdefault(part, len(numbers)) for at, part in enumerate(parts)]


def _encoding_of(content: bytes) -> str | None:
    """Return the encoding of some bytes, among those that they could be in.

    Given a free choice, the library takes some UTF-8 for Windows-1252, and "São Paulo" in Windows-1252 for Chinese.
    """
    head = content[:HEAD_BYTES]
    if head.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) or head.count(0) > len(head) / 20:
        candidates = ["utf_16", "utf_16_le", "utf_16_be", "utf_32"]
    else:
        with suppress(UnicodeDecodeError):
            content.decode()
            return "utf_8"
        candidates = ["cp1252", "gb18030"] if re.search(rb"[\x80-\xff]{4}", content) else ["cp1252"]

    from charset_normalizer import from_bytes

    match = from_bytes(content, cp_isolation=candidates, threshold=math.inf, preemptive_behaviour=False).best()
    return None if match is None else match.encoding


def plain_lines(text: str) -> str:
    """Convert line endings to newlines, and remove byte order marks and the end-of-file mark of DOS."""
    text = text.replace("\ufeff", "").removesuffix("\x1a")
    return re.sub(r"\r\r?\n|\r", "\n", text) if "\r" in text else text


def as_utf8(file: io.BufferedReader) -> io.BufferedReader:
    """Convert a stream in UTF-16 or UTF-32 to UTF-8. Any other stream keeps its bytes, and its byte order mark."""
    head = file.peek()
    encoding = _encoding_of(head) or "utf_8"
    text = head.decode(encoding) if encoding.startswith(("utf_16", "utf_32")) else ""
    if "\0" in text or not re.search(r"[\r\n]", text):  # A binary trace has many zeros too, but no lines.
        return file
    return _stream(part.encode() for part in codecs.iterdecode(_chunks(file), encoding))


@contextmanager
def opened(path: str | Path) -> Iterator[io.BufferedReader]:
    """Open a file, or standard input for "-", and stream its content, decompressed as its name's suffix says.

    A file that is damaged, expands too much or has an unsupported format raises a ValueError that says so.
    """
    with ExitStack() as stack:
        source = sys.stdin.buffer if path == "-" else stack.enter_context(open(path, "rb"))
        compression = COMPRESSIONS.get(Path(path).suffix.lower())
        chunks = _expand(source, compression) if compression else _chunks(source)
        file = _stream(chunks)
        for magic, description in UNSUPPORTED.items():
            if re.match(magic, file.peek(), re.DOTALL):
                raise ValueError(f"the file is {description}")
        yield file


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
