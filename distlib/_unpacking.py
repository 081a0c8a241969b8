"""Open a file that may be compressed or archived. Formats are recognized by their content, whatever the file's name."""

from __future__ import annotations

import io
import re
import sys
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from importlib import import_module
from pathlib import Path
from typing import IO, Any, Final

HEAD_BYTES: Final = 2**16
"""The number of bytes that `peek` returns at the start of a stream, unless the stream is shorter."""
MAX_LAYERS: Final = 3
MAX_EXPANSION: Final = 200
UNCHECKED_BYTES: Final = 2**25
"""Beyond this size, data that has expanded more than `MAX_EXPANSION` times is refused as a decompression bomb."""

COMPRESSIONS: Final = {
    "gzip": rb"\x1f\x8b",
    "bzip2": rb"BZh[1-9](1AY&SY|\x17rE8P)",
    "xz": rb"\xfd7zXZ\0|\x5d\0\0..\xff{8}",
    "zstd": rb"\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18",
    "zip": rb"PK(\x03\x04|\x05\x06)",
    "tar": rb".{257}ustar(\x0000|  \0)",
}
UNSUPPORTED: Final = {
    rb"7z\xbc\xaf": "a 7-Zip archive. Extract it first",
    rb"Rar!\x1a": "a RAR archive. Extract it first",
    rb"\x04\x22\x4d\x18": "compressed with LZ4. Decompress it first",
    rb"\x1f\x9d": "compressed with Unix compress (.Z). Decompress it first",
    rb"\xff\x06\0\0sNaPpY": "compressed with Snappy. Decompress it first",
    rb"PAR1\x15": "a Parquet table. Export it as CSV",
    rb"SQLite format 3\0": "an SQLite database. Export the table as CSV",
    rb"\x93NUMPY": "a NumPy array. Save it as text",
    rb"\xd0\xcf\x11\xe0": "an Excel workbook or another Office document. Save it as CSV",
    rb"%PDF-\d": "a PDF document. Export the data as text",
    rb"\xd4\xc3\xb2\xa1|\xa1\xb2\xc3\xd4|\n\r\r\n.{4}\x4d\x3c": "a packet capture. Export the requests as text",
    rb"JEPSEN\0": "a Jepsen test in binary form. Use the history.edn in the same directory",
    rb"version https://git-lfs": "a Git LFS pointer. Fetch the data with `git lfs pull`",
    rb"\s*<(?i:!doctype html|html)": "a web page. Download the raw file instead",
}


class Chunks(io.RawIOBase):
    """A binary stream of the chunks that an iterator yields, which counts the bytes read from it."""

    def __init__(self, chunks: Iterator[bytes]) -> None:
        self.chunks, self.rest, self.count = chunks, memoryview(b""), 0

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        self.rest = self.rest or memoryview(next(self.chunks, b""))
        size = min(len(buffer), len(self.rest))
        buffer[:size], self.rest = self.rest[:size], self.rest[size:]
        self.count += size
        return size


@contextmanager
def unpacked(path: str | Path) -> Iterator[io.BufferedReader]:
    """Open a file, or standard input for "-", and yield its content without any layers of compression.

    A file that is damaged, or that is recognized as an unsupported format, raises a ValueError that says so.
    """
    with ExitStack() as stack:
        source = sys.stdin.buffer if path == "-" else stack.enter_context(open(path, "rb"))
        packed = Chunks(iter(lambda: source.read(HEAD_BYTES), b""))
        file: io.BufferedReader = io.BufferedReader(packed, HEAD_BYTES)
        for layer in range(MAX_LAYERS + 1):
            head = file.peek()
            for magic, description in UNSUPPORTED.items():
                if re.match(magic, head, re.DOTALL):
                    raise ValueError(f"the file is {description}")
            kind = next((kind for kind, magic in COMPRESSIONS.items() if re.match(magic, head, re.DOTALL)), None)
            if kind is None:
                yield file
                return
            if kind == "zip" and (layer or not source.seekable()):
                raise ValueError("a zip archive can't be read from a pipe or from another archive. Extract it first")
            chunks = _unzip(source, packed) if kind == "zip" else _untar(file) if kind == "tar" else _expand(kind, file)
            file = io.BufferedReader(Chunks(_checked(kind, chunks, lambda: packed.count)), HEAD_BYTES)
        raise ValueError(f"the file has more than {MAX_LAYERS} layers of compression. Decompress it first")


def _checked(kind: str, chunks: Iterator[bytes], packed_bytes: Callable[[], int]) -> Iterator[bytes]:
    """Pass on decompressed chunks, and raise a ValueError if the data is damaged or expands too much.

    The first chunks are held back, so that a decompression bomb is refused before any time is spent on parsing it.
    """
    size, held = 0, []
    try:
        for chunk in chunks:
            size += len(chunk)
            held.append(chunk)
            if size > max(UNCHECKED_BYTES, MAX_EXPANSION * packed_bytes()):
                raise ValueError(
                    f"the {kind} data expands to more than {UNCHECKED_BYTES >> 20} MiB and more than {MAX_EXPANSION} "
                    "times its size, like a decompression bomb. If you trust the file, decompress it first"
                )
            if size > UNCHECKED_BYTES:
                yield from held
                held = []
    except Exception as error:
        # The optional decompressors have their own exception classes, which can't be imported unconditionally.
        is_damage = isinstance(error, OSError | EOFError | zlib.error | tarfile.TarError | zipfile.BadZipFile)
        if is_damage or type(error).__name__ in ("LZMAError", "ZstdError"):
            raise ValueError(f"the {kind} data is damaged or incomplete: {error}") from error
        raise
    yield from held


def _expand(kind: str, file: IO[bytes]) -> Iterator[bytes]:
    module = {"gzip": "gzip", "bzip2": "bz2", "xz": "lzma", "zstd": "compression.zstd"}[kind]
    try:
        decompressor = import_module(module)
    except ImportError:
        raise ValueError(
            f"the file is compressed with {kind}, which this version of Python can't read. "
            f"Decompress it first, with `{kind} -d FILE`"
        ) from None
    with decompressor.open(file) as content:
        yield from iter(lambda: content.read(HEAD_BYTES), b"")


def _is_data(name: str) -> bool:
    """Return whether an archive member is a real file, as opposed to a directory or the metadata that macOS adds."""
    return not re.search(r"(^|/)(__MACOSX/|\._|\.DS_Store$)|/$", name)


def _unzip(file: IO[bytes], packed: Chunks) -> Iterator[bytes]:
    with zipfile.ZipFile(file) as archive:
        members = [member for member in archive.infolist() if _is_data(member.filename)]
        names = [member.filename for member in members]
        if "xl/workbook.xml" in names or "content.xml" in names:
            raise ValueError("the file is a spreadsheet. Save it as CSV")
        if len(members) != 1:
            raise ValueError(_not_one_file("zip", names))
        # With any other method, `zipfile` would decompress an unlimited amount at a time.
        if members[0].flag_bits & 1 or members[0].compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
            raise ValueError("the zip archive is encrypted or uses an unusual compression method. Extract it first")
        packed.count = min(members[0].compress_size, file.seek(0, io.SEEK_END))
        with archive.open(members[0]) as content:
            yield from iter(lambda: content.read(HEAD_BYTES), b"")


def _untar(file: IO[bytes]) -> Iterator[bytes]:
    names: list[str] = []
    with tarfile.open(fileobj=file, mode="r|") as archive:
        for member in archive:
            if member.isfile() and _is_data(member.name) and (content := archive.extractfile(member)):
                names.append(member.name)
                if len(names) > 1:
                    break
                while chunk := content.read(HEAD_BYTES):
                    yield chunk
    if len(names) != 1:
        raise ValueError(_not_one_file("tar", names))
    while file.read(HEAD_BYTES):  # The checksum of an enclosing compression is verified only at its end.
        pass


def _not_one_file(kind: str, names: list[str]) -> str:
    if not names:
        return f"the {kind} archive is empty"
    return f"the {kind} archive contains several files, including {', '.join(names[:5])}. Extract the one you need"
