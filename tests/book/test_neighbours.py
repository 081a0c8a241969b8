"""A notebook shows what it builds on, and the bet of the chapter that follows it in an edition."""

import json
from pathlib import Path

import pytest

from book.edition import Edition, EditionError
from book.neighbours import add_neighbours, paragraphs
from tests.house_style import only_in_our_repository

SUMMARY = "## Three lines to remember\n\n1. Save, then send."
CHAPTERS = {
    "clocks": {"teaser": "what time is it?"},
    "data/votes": {"bet": "How many [votes](#quorums)?", "builds_on": ["clocks", "data/logs"]},
    "data/lab_disk": {},
    "data/logs": {"bet": "How long?"},
    "project": {},
}


def edition_with(folder, *entries, chapters=CHAPTERS):
    for name, facts in chapters.items():
        path = folder / f"chapters/{name}.ipynb"
        path.parent.mkdir(parents=True, exist_ok=True)
        title = {"cell_type": "markdown", "source": f"# {path.stem.title()}: a subtitle"}
        path.write_text(json.dumps({"cells": [title], "metadata": {"book": facts}}), encoding="utf-8")
    (folder / "cover.md").write_text("# Cover", encoding="utf-8")
    listed = "".join(f"  - file: chapters/{entry}\n" for entry in entries)
    (folder / "toc.yml").write_text(f"format: jb-book\nroot: cover\nchapters:\n{listed}", encoding="utf-8")
    return Edition(folder / "toc.yml", folder)


def shown(edition, name, *texts, language="en"):
    cells = [{"cell_type": "code" if text.endswith("()") else "markdown", "source": [text]} for text in texts]
    add_neighbours(cells, f"chapters/{name}", edition, language)
    return ["".join(cell["source"]) for cell in cells]


def test_the_line_below_the_title_links_to_each_prerequisite_and_says_if_it_is_omitted(tmp_path):
    edition = edition_with(tmp_path, "clocks", "data/votes")
    links = "[Clocks](../clocks.ipynb) · [Logs](logs.ipynb) (not in this edition)"
    line = f'<small class="builds-on">Builds on: {links}</small>'
    assert shown(edition, "data/votes", "# f()", "# Votes\nA shop.") == ["# f()", f"# Votes\n\n{line}\n\nA shop."]


@pytest.mark.parametrize(
    ("order", "bet"),
    [
        (["clocks", "data/logs", "data/votes"], "How long? Write down a number before you turn to [Logs](data/logs"),
        (["clocks", "data/lab_disk", "data/votes"], "How many [votes](data/votes.ipynb#quorums)? Write"),
        (["data/lab_disk", "project", "data/logs"], "How long? Write down a number before you turn to [Logs](logs"),
    ],
)
def test_a_chapter_or_a_lab_poses_the_bet_that_the_edition_settles_next(tmp_path, order, bet):
    assert bet in shown(edition_with(tmp_path, *order), order[0], SUMMARY)[0]


@pytest.mark.parametrize("name", ["project", "data/logs"])
def test_neither_the_project_nor_the_last_chapter_poses_a_bet(tmp_path, name):
    assert shown(edition_with(tmp_path, "project", "data/logs"), name, SUMMARY) == [SUMMARY]


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        ([SUMMARY, "## Exercises"], [f"{SUMMARY}\n\nBET", "## Exercises"]),
        ([f"{SUMMARY}\n\n## Exercises"], [f"{SUMMARY}\n\nBET\n\n## Exercises"]),
        ([SUMMARY, "2. Retry.", "run()", "Later."], [SUMMARY, "2. Retry.\n\nBET", "run()", "Later."]),
        ([f"{SUMMARY}\n\n```\n# code\n```"], [f"{SUMMARY}\n\n```\n# code\n```\n\nBET"]),
        (["# Clocks", "run()"], ["# Clocks", "run()", "BET"]),
    ],
)
def test_the_bet_ends_the_three_lines_or_else_the_notebook(tmp_path, texts, expected):
    edition = edition_with(tmp_path, "clocks", "data/logs")
    (bet,) = shown(edition, "clocks")
    assert shown(edition, "clocks", *texts) == [text.replace("BET", bet) for text in expected]


def test_a_chinese_notebook_gets_the_chinese_words(tmp_path):
    edition = edition_with(tmp_path, "data/votes", "data/logs")
    title, summary, _ = shown(edition, "data/votes", "# 投票", "## 记住三句话", "## 练习", language="zh_CN")
    assert "先修章节" in title
    assert "(../clocks.ipynb)（本版未收录）" in title
    assert "下一题" in summary


def test_a_title_in_the_table_of_contents_stays_text(tmp_path):
    edition = edition_with(tmp_path, "clocks", "data/logs\n    title: A* <b>")
    assert r"[A\* \<b>](data/logs.ipynb)" in shown(edition, "clocks", SUMMARY)[0]


def test_a_bet_that_is_not_a_text_is_refused_with_the_remedy(tmp_path):
    edition = edition_with(tmp_path, "clocks", "odd", chapters=CHAPTERS | {"odd": {"bet": ["How many?"]}})
    with pytest.raises(EditionError, match=r"odd\.ipynb, write one text"):
        shown(edition, "clocks", SUMMARY)


@pytest.mark.parametrize(("language", "heading"), [("en", "Three lines to remember"), ("zh_CN", "记住三句话")])
def test_the_summary_gets_the_three_lines_of_a_chapter_that_it_does_not_mention(tmp_path, language, heading):
    edition = edition_with(
        tmp_path, "clocks", "data/logs", "data/lab_disk", "summary", chapters=CHAPTERS | {"summary": {}}
    )
    lines = f"## {heading}\n\n1. [Save](#saving), then send.\n\n## Exercises\n\nWhy?"
    for page in edition.chapters:
        text = "[Clocks](clocks.ipynb#drift) drift." if page.name == "chapters/summary" else lines
        cell = {"cell_type": "markdown", "source": f"# {page.path.stem.title()}\n\n{text}"}
        page.path.write_text(json.dumps({"cells": [cell]}), encoding="utf-8")
    _, added = shown(edition, "summary", "# Summary", language=language)
    assert added.split("\n\n")[1:] == ["**[Logs](data/logs.ipynb)**", "1. [Save](data/logs.ipynb#saving), then send."]


@only_in_our_repository
def test_the_summary_of_the_whole_book_mentions_every_chapter_itself():
    assert paragraphs("chapters/summary", Edition(Path("_toc.yml")))[2] == ""
