"""The Chinese edition keeps to the style that its guide and its table of terms prescribe."""

import re
from collections import defaultdict

import pytest

from tools.translate import CATALOGUES, other_terms
from tools.translation.catalogue import Entry, read


def test_every_reason_for_a_rule_is_in_brackets():
    rules = [entry for path in CATALOGUES.rglob("*.po") for entry in read(path) if " *Otherwise" in entry.text]
    assert len(rules) > 100
    others = [rule for rule in rules if rule.translation.count("（否则") != rule.text.count(" *Otherwise")]
    assert [rule.translation for rule in others if not rule.was] == []


def test_the_glossary_never_gives_two_chapters_the_same_name():
    chapters = defaultdict(set)
    for entry in read(CATALOGUES / "book/glossary.po"):
        for label, chapter in re.findall(r"\{chapter\}`([^`]+?) ?<(.+?)>`", entry.translation):
            chapters[label].add(chapter)
    assert len(chapters) > 20
    assert {label: each for label, each in chapters.items() if len(each) > 1} == {}


@pytest.mark.parametrize(
    ("text", "translation", "is_reported"),
    [
        ("It overwrites a newer value.", "它覆盖更新的值。", True),
        ("It overwrites a newer value.", "它覆盖较新的值。", False),
        ("The order of updates matters.", "更新的顺序很重要。", False),
    ],
)
def test_newer_is_reported_if_its_translation_reads_as_update(text, translation, is_reported):
    assert any("不用更新的" in advice for advice in other_terms(Entry(text, translation))) == is_reported
