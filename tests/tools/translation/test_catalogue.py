"""Catalogues are read and written without loss, and a translation that drops something is reported."""

from __future__ import annotations

from pathlib import Path

import pytest

from tools.translate import CATALOGUES
from tools.translation.catalogue import HEADER, CatalogueError, Entry, faults, read, write


@pytest.mark.parametrize("path", sorted(CATALOGUES.rglob("*.po")), ids=lambda path: path.stem)
def test_no_translation_has_lost_anything(path: Path) -> None:
    entries = [entry for entry in read(path) if not entry.was]  # A stale entry isn't an error.
    broken = {entry.text: [*faults(entry.text, entry.translation, entry.kind)] for entry in entries}
    assert {text: found for text, found in broken.items() if found} == {}


@pytest.mark.parametrize(
    ("text", "translation", "kind", "fault"),
    [
        ("It waits 20 ms.", "它等 30 ms。", "", "the number 20 is missing"),
        ("Call `settle`.", "调用它。", "", "`settle` is missing"),
        ("See {doc}`glossary`.", "见{doc}`mirror`。", "", "{doc}`…<glossary>` is missing"),
        ("[The lab](lab.ipynb)", "实验", "", "the link (lab.ipynb) is missing"),
        ("**Save first.** Then send.", "**先落盘。**再发送。", "", "a ** won't render as bold"),
        ("It waits, and asks.", "它等,然后问。", "", "“,” after Chinese text should be full-width"),
        ("It waits (long).", "它等 (很久)。", "", "“(” after Chinese text should be full-width"),
        ("{count:.0f} of 100", "{count} / 100", "code", "{count:.0f} is missing"),
        ("the end", '"结束"', "code", "it must not contain"),
        ("{1} is down", "宕机", "program", "{1} is missing"),
        (
            "It waits for the other one, and asks then.",
            "It waits for the other one, and asks then.",
            "",
            "still English",
        ),
    ],
)
def test_an_error_in_a_translation_is_reported(text: str, translation: str, kind: str, fault: str) -> None:
    assert any(fault in found for found in faults(text, translation, kind))


def test_a_number_may_be_written_in_chinese_units() -> None:
    assert not [*faults("2.5 million people, ten of them for 1,000 days", "250 万人，其中 10 人 1000 天")]


def test_braces_at_the_end_of_a_code_span_are_not_a_role() -> None:
    text = "`m - {key}` removes 1 key. Use `sorted`."
    assert not [*faults(text, "`m - {key}` 去掉 1 个键。请用 `sorted`。")]
    assert [*faults(text, "`m - {key}` 去掉 1 个键。请排序。")] == ["`sorted` is missing"]


def test_a_catalogue_survives_a_round_trip(tmp_path: Path) -> None:
    entries = [Entry('"yes" \\ no', "“是”", "code", was="yes"), Entry("still to do")]
    write(tmp_path / "page.po", entries)
    assert read(tmp_path / "page.po") == entries


def test_a_malformed_catalogue_names_the_line(tmp_path: Path) -> None:
    (tmp_path / "page.po").write_text('msgid "It waits."\nmsgstr "它"等"。"\n', "utf-8")
    with pytest.raises(CatalogueError, match=r"page\.po:2"):
        read(tmp_path / "page.po")


@pytest.mark.parametrize("path", sorted(CATALOGUES.rglob("*.po")), ids=lambda path: path.stem)
def test_writing_a_catalogue_back_gives_the_same_bytes(path, tmp_path):
    write(tmp_path / "page.po", read(path), read(path, obsolete=True))
    assert (tmp_path / "page.po").read_bytes() == path.read_bytes()


ENTRIES = [
    Entry("It waits.", "它等。", "code"),
    Entry("It asks twice.", "它问一次。", "program", was="It asks once."),
    Entry("It stops."),
]
CLEAN = f"""{HEADER}
#. code
msgid "It waits."
msgstr "它等。"

#. program
#, fuzzy
#| msgid "It asks once."
msgid "It asks twice."
msgstr "它问一次。"

msgid "It stops."
msgstr ""
"""
FROM_POEDIT = r"""# Translated by Li.
msgid ""
msgstr ""
"Project-Id-Version: \n"
"Language: zh_CN\n"
"Content-Type: text/plain; charset=UTF-8\n"
"X-Generator: Poedit 3.4\n"

# Is this too short?
#. code
#: page.md:3
#, no-wrap
msgid ""
"It "
"waits."
msgstr ""
"它"
"等。"

#. program
#, fuzzy, python-brace-format
#| msgid ""
#| "It asks "
#| "once."
msgid "It asks twice."
msgstr "它问一次。"

msgid "It stops."
msgstr ""

#, fuzzy
#~| msgid "It left."
#~ msgid ""
#~ "It has left."
#~ msgstr "它走了。"
"""
SAVED = {
    "clean": CLEAN,
    "BOM": "\ufeff" + CLEAN,
    "CRLF": CLEAN.replace("\n", "\r\n"),
    "CR": CLEAN.replace("\n", "\r"),
    "Poedit": FROM_POEDIT,
    "Poedit on Windows": "\ufeff" + FROM_POEDIT.replace("\n", "\r\n"),
    "no header": CLEAN.removeprefix(HEADER),
    "no final newline": CLEAN.rstrip(),
    "no blank lines": CLEAN.replace("\n\n", "\n"),
    "stray spaces": CLEAN.replace("\n", " \n "),
    "comment at the end": CLEAN + "# More to come.\n",
    "wrong charset in the header": CLEAN.replace("UTF-8", "ISO-8859-1"),
    "obsolete entry in the middle": CLEAN.replace("#. code", '#. site.js\n#~ msgid "A"\n#~ msgstr "甲"\n\n#. code'),
}


@pytest.mark.parametrize("saved", SAVED.values(), ids=SAVED)
def test_a_catalogue_saved_by_an_editor_reads_like_a_clean_one(saved, tmp_path):
    path = tmp_path / "page.po"
    path.write_bytes(saved.encode())
    assert read(path) == ENTRIES
    write(path, read(path))
    assert path.read_text(encoding="utf-8") == CLEAN


@pytest.mark.parametrize("character", ["\n", "\r", "\t", "\v", "\f", "\x1c", "\x85", "\u2028", "\u2029", '"\n"', "\\n"])
def test_a_line_separator_in_a_string_survives_and_starts_no_new_line(character, tmp_path):
    path = tmp_path / "page.po"
    entries = [Entry(f"one{character}two", f"一{character}二{character}", was=f"{character}one")]
    write(path, entries)
    assert read(path) == entries
    assert len(path.read_bytes().removeprefix(HEADER.encode()).strip().splitlines()) == 4


def test_a_missing_or_empty_catalogue_has_no_entries(tmp_path):
    assert read(tmp_path / "page.po") == []
    (tmp_path / "page.po").touch()
    assert read(tmp_path / "page.po") == []


@pytest.mark.parametrize(
    ("rest", "line"),
    [
        pytest.param('msgid "B"\nmsgstr "乙', 4, id="no closing quotation mark"),
        pytest.param('msgid "B"\nmsgstr "乙\\"', 4, id="escaped closing quotation mark"),
        pytest.param('msgid "B"\nmsgstr “乙”', 4, id="Chinese quotation marks"),
        pytest.param('msgid "B"\nmsgstr "\\q"', 4, id="unknown escape"),
        pytest.param('msgid "B"\nmsgstr "\\u4e59"', 4, id="Unicode escape"),
        pytest.param('msgid "B"\n\n#. code\nmsgid "C"\nmsgstr "丙"', 3, id="no msgstr"),
        pytest.param('msgid "B"', 3, id="no msgstr at the end"),
        pytest.param('msgstr "乙"', 3, id="second msgstr"),
        pytest.param('msgctxt "menu"\nmsgid "B"\nmsgstr "乙"', 3, id="context"),
        pytest.param('msgid "B"\nmsgid_plural "Bs"\nmsgstr[0] "乙"', 4, id="plural"),
        pytest.param("<<<<<<< HEAD", 3, id="merge conflict"),
        pytest.param('#~ "乙"', 3, id="partly obsolete"),
        pytest.param('msgid "B"\n#~ msgstr "旧"\n# Better:\nmsgstr "乙"', 4, id="obsolete msgstr"),
        pytest.param("#,", 3, id="empty flags at the end"),
        pytest.param('#~| msgid "B"', 3, id="obsolete comment at the end"),
        pytest.param("#no space", 3, id="comment without a space"),
        pytest.param('msgid "B"\n#, fuzzy\nmsgstr "乙"', 5, id="flag within an entry"),
    ],
)
def test_a_mistake_is_reported_with_its_file_and_line(rest, line, tmp_path):
    (tmp_path / "page.po").write_text(f'msgid "A"\nmsgstr "甲"\n{rest}\n', "utf-8")
    with pytest.raises(CatalogueError, match=rf"page\.po(:{line}:| \(line {line}\))"):
        read(tmp_path / "page.po")


@pytest.mark.parametrize(("encoding", "line"), [("gbk", 6), ("utf-16", 1)])
def test_a_catalogue_in_another_encoding_is_reported_with_its_file_and_line(encoding, line, tmp_path):
    (tmp_path / "page.po").write_text(CLEAN, encoding)
    with pytest.raises(CatalogueError, match=rf"page\.po:{line}: .*UTF-8"):
        read(tmp_path / "page.po")
