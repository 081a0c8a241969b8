"""The judge, the planning command and the trace reader agree on a file's encoding."""

import codecs
import io
import struct

import pytest

from distlib._decoding import as_utf8, decode
from distlib.judge.reading import encoding
from distlib.planning._files import read_text

MARKED = [("\ufeff", name) for name in ("utf-8", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be")]
UNMARKED = [("", name) for name in ("utf-8", "utf-16-le", "utf-16-be")]


def streamed(content):
    return as_utf8(io.BufferedReader(io.BytesIO(content))).read()


@pytest.mark.parametrize(("mark", "name"), MARKED + UNMARKED)
@pytest.mark.parametrize("text", ["Zürich,30\nOslo,40\n", "the key of the request\n" + 50 * "北京上海\n"], ids=len)
def test_every_reader_gets_the_same_text(tmp_path, text, mark, name):
    content = (mark + text).encode(name)
    (tmp_path / "file").write_bytes(content)
    assert encoding.decode(content) == read_text(tmp_path / "file") == streamed(content).decode() == text


@pytest.mark.parametrize(
    "content", [100 * struct.pack("<IQIq", 10, 13, 4096, -1), b"a\0b\0c\n", b"Z\xfcrich\n"], ids=len
)
def test_a_stream_that_is_not_unicode_keeps_its_bytes(content):
    assert streamed(content) == content


def test_a_byte_order_mark_rules_out_the_fallback_and_the_error_names_the_byte():
    with pytest.raises(ValueError, match="line 2: byte 0xfc is not valid UTF-8:"):
        decode(codecs.BOM_UTF8 + b"Oslo\nZ\xfcrich", fallback="cp1252")
