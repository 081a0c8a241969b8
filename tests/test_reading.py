"""All the readers of users' files open, split and date them in one way."""

import bz2
import gzip
import io
import lzma
import struct
import subprocess
import sys
import tarfile
import tracemalloc
import zipfile
from datetime import UTC, datetime

import pytest

from distlib._reading.doubts import Doubt, Unsettled, settle
from distlib._reading.files import as_utf8, opened, read_text
from distlib._reading.records import csv_rows, find_delimiter
from distlib._reading.times import read_moment

TEXT = "".join(f"key{number},{number}\n" for number in range(200))
PLAIN = TEXT.encode()


@pytest.fixture
def saved(tmp_path):
    def save(content, name="file"):
        (tmp_path / name).write_bytes(content)
        return tmp_path / name

    return save


def streamed(path):
    with opened(path) as file:
        return as_utf8(file).read()


def zipped(files):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return buffer.getvalue()


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "cp1252"])
@pytest.mark.parametrize("name", ["Zürich", "São Paulo", "Größe", "30 µs", "€"])
def test_a_western_name_survives_every_encoding(saved, name, encoding):
    text = f"process,f,value,start,end\n{name},write,1,0,1\nb,read,1,2,3\n"
    path = saved(text.replace("\n", "\r\n").encode(encoding))
    assert read_text(path) == text
    assert name.encode("cp1252" if encoding == "cp1252" else "utf-8") in streamed(path)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "gb18030"])
def test_a_chinese_name_survives_every_encoding(saved, encoding):
    assert read_text(saved("北京,30\nOslo,40\n".encode(encoding))) == "北京,30\nOslo,40\n"


@pytest.mark.parametrize(
    "names",
    ["Zürich,ZÜRICH", "État|état|café|1", "didn’t start,Didn’t start", "30 µs,5 °C", "«\xa0l’index\xa0»", "1º,1ª,São"],
)
def test_western_text_that_is_valid_in_another_encoding_is_read(saved, names):
    assert read_text(saved(names.encode("cp1252"))) == names


@pytest.mark.parametrize("names", ["montréal málaga bogotá", "orléans orléans", "cancún århus zürich cancún orléans"])
def test_a_few_western_names_among_dates_are_not_taken_for_cyrillic_or_japanese(saved, names):
    text = "server;start;end\n" + "".join(f"{name}-1;2025-08-01 09:00;2025-10-19 17:00\n" for name in names.split())
    assert read_text(saved(text.encode("cp1252"))) == text


@pytest.mark.parametrize("text", ["PAR1 outages", "BMC,start", 50 * "\x1b[31mdb1", "Zürich <meta charset=cp1252>"])
def test_utf8_is_read_whatever_it_resembles(saved, text):
    assert read_text(saved(text.encode())) == text


def test_chinese_text_that_is_valid_in_another_encoding_is_read(saved):
    names = "机房A,机房b,衢州１号\u3000主库"
    assert read_text(saved(names.encode("gb18030"))) == names


@pytest.mark.parametrize("content", [100 * struct.pack("<IQIq", 10, 13, 4096, -1), b"a\0b\0c\n"], ids=len)
def test_a_binary_stream_keeps_its_bytes(saved, content):
    assert streamed(saved(content)) == content


COMPRESSED = {
    "a[1].gz": gzip.compress(PLAIN[:99]) + gzip.compress(PLAIN[99:]),
    "a.bz2": bz2.compress(PLAIN),
    "A.XZ": lzma.compress(PLAIN),
    "macos.zip": zipped({"a/": b"", "a/keys": PLAIN, "__MACOSX/a/._keys": b"\0"}),
}
REFUSED = {
    "truncated.gz": (gzip.compress(PLAIN)[:-20], "gzip data can't be read"),
    "corrupt.xz": (lzma.compress(PLAIN)[:80] + bytes(200), "xz data can't be read"),
    "truncated.zip": (zipped({"keys": PLAIN})[:-30], "zip data can't be read"),
    "two.zip": (zipped({"a": PLAIN, "b": PLAIN}), r"has 2 files \(a, b\)"),
    "a.tar.gz": (gzip.compress(tarfile.TarInfo("a").tobuf()), "extract it"),
    "no_suffix": (gzip.compress(PLAIN), "isn't text"),
    "a.xlsx": (zipped({"xl/workbook.xml": b""}), "Save it as UTF-8 text or CSV"),
    "zeros": (PLAIN + b"\0", "isn't text"),
    "large.gz": (gzip.compress(PLAIN * 9), "size limit of 9 kB"),
}


@pytest.mark.parametrize("name", COMPRESSED)
def test_a_file_is_decompressed_as_its_suffix_says(saved, name):
    assert read_text(saved(COMPRESSED[name], name)) == TEXT


@pytest.mark.parametrize("name", REFUSED)
def test_an_unreadable_file_is_refused_with_the_cause(saved, name):
    content, message = REFUSED[name]
    with pytest.raises(ValueError, match=message):
        read_text(saved(content, name), max_bytes=9000)


def test_zstd_is_read_or_named(saved):
    path = saved(b"\x28\xb5\x2f\xfd\x20\x06\x31\x00\x00a\nb\na\n", "a.zst")  # one uncompressed block
    if sys.version_info >= (3, 14):
        assert read_text(path) == "a\nb\na\n"
    else:
        with pytest.raises(ValueError, match="compressed with zstd"):
            read_text(path)


def test_a_decompression_bomb_is_refused_in_bounded_memory(saved):
    path = saved(bz2.compress(b"a\n" * 2**16) * 2**13, "1GiB.bz2")
    tracemalloc.start()
    try:
        with pytest.raises(ValueError, match="decompression bomb"):
            read_text(path)
        assert tracemalloc.get_traced_memory()[1] < 2**26
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize(
    "text", ["a,b\n1,2", "sep=;\na;b\n1;2", "Title; draft\na|b\n1|2", "a,\tb\n1,\t2", '"x;y"\na\tb\n1\t2']
)
def test_a_table_is_split_at_its_delimiter(text):
    assert [*csv_rows(text, find_delimiter(text))][-1] == (text.count("\n") + 1, ["1", "2"])


@pytest.mark.parametrize(
    "text",
    [
        "2025-03-13T14:30Z",
        "13/03/2025 15:30 CET",
        "3/13/2025 2:30 PM GMT",
        "13 Mar 2025 15:30 GMT+1",
        "2025-03-13 15:30 CET+01:00",
        "13.03.2025, 14.30 Uhr",
        "2025年3月13日 下午2:30",
        "2025年3月13日14时30分",
        "Thursday, March 13th, 2025 at 2:30pm",
        "Thu Mar 13 14:30:00 UTC 2025",
        "13/Mar/2025:15:30:00 +0100",
        "2025-03-13 15:30:00.000 +0100 CET m=+0.5",
        "Thu Mar 13 2025 15:30:00 GMT+0100 (Central European Standard Time)",
        "2025-03-13T15:30+01:00[Europe/Paris]",
        "14:30 13-Mar-25",
    ],
)
def test_a_date_with_one_reading_is_read(text):
    assert read_moment(text) == datetime(2025, 3, 13, 14, 30, tzinfo=UTC).timestamp() * 10**9


@pytest.mark.parametrize(
    "text",
    [
        "01/02/2025",
        "Mar 1 10:00",
        "2025-03-01 10:00 XYZ",
        "2025-03-01 10:00ish",
        "2025-03-01 9:60",
        "2025-03-01 13:00 AM",
    ],
)
def test_a_date_that_is_not_understood_to_its_last_character_is_refused(text):
    with pytest.raises(ValueError, match=r"month could come first|whole date|no hour"):
        read_moment(text)


def test_only_the_doubts_that_change_the_result_are_asked():
    def read(choices):
        choices.pick("idle", (0, 1), "Idle?")
        if "size" not in choices.given:
            raise Doubt("Size?", [{"size": size} for size in ("1", "2", "nonsense")])
        return None, int(choices.given["size"])

    with pytest.raises(Unsettled) as error:
        settle(read, {}, most_readings=100)
    assert [(doubt.cause, doubt.options) for doubt in error.value.doubts] == [("Size?", [{"size": "1"}, {"size": "2"}])]


def test_doubts_are_asked_once_the_budget_is_spent():
    readings = []

    def read(choices):
        readings.append([choices.pick(number, (0, 1), f"Number {number}?") for number in range(30)])
        return None, "the same"

    with pytest.raises(Unsettled, match="Number 0"):
        settle(read, {}, most_readings=5)
    assert len(readings) == 5


def test_the_readers_are_loaded_on_first_use():
    code = "import sys, distlib.judge, distlib.planning; assert 'distlib._reading.files' not in sys.modules"
    subprocess.run([sys.executable, "-c", code], check=True)
