"""Compile generated code so that a search can read its source, as it can that of a file or a cell."""

import linecache
from zlib import crc32


def with_source(source, mode="exec"):
    """Return the code of some text, under a file name that Python can find it by."""
    file = f"<generated {crc32(source.encode())}>"
    linecache.cache[file] = len(source), None, source.splitlines(keepends=True), file
    return compile(source, file, mode, dont_inherit=True)
