"""A notebook that a reader edited under an earlier release becomes portable, and keeps everything that they wrote."""

import json
import re

import nbformat
import pytest
from markdown_it import MarkdownIt
from nbformat.sign import NotebookNotary
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from book.stored_figures import inlined
from tests.promise.records import PROMISES, read
from tools._lab.links import ANCHORS
from tools._lab.old_workbooks import migrate, myst_in, with_plain_folds
from tools.lab import bring_up_to_date

OLD = "````{admonition} Solutions\n:class: dropdown\n\n1. $\\frac12$\n\n```python\nx\n```\n````"
NEW = "<details>\n<summary>Solutions</summary>\n\n1. $\\frac12$\n\n```python\nx\n```\n\n</details>"
UNCHANGED = [NEW, f"`````\n{OLD}\n`````", "```{note}\nMine.\n```", OLD.removesuffix("````")]
TEXTS = {
    OLD: NEW,
    f"{OLD}\n\nBetween.\n\n{OLD}\n": f"{NEW}\n\nBetween.\n\n{NEW}\n",
    f"{OLD}\n*My note.*": f"{NEW}\n\n*My note.*",
    OLD.replace("Solutions", "解答 $&"): NEW.replace("Solutions", "\n\n解答 $&\n\n"),
    **{text: text for text in UNCHANGED},
}


@pytest.fixture(autouse=True)
def own_signatures(tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / ".jupyter/data"))


def notebook(text):
    return nbformat.writes(new_notebook(cells=[new_markdown_cell(text)]))


def test_only_the_lines_that_open_and_close_a_fold_change():
    assert {text: with_plain_folds(text) for text in TEXTS} == TEXTS


@pytest.mark.parametrize("is_trusted", [False, True])
@pytest.mark.parametrize("record", sorted(PROMISES.glob("files/*.json.gz")), ids=lambda path: path.name)
def test_an_edited_and_renamed_chapter_keeps_its_text_its_outputs_and_its_trust(record, is_trusted, tmp_path):
    old = nbformat.reads(read(record)["files"]["workbook/trends.ipynb"], as_version=4)
    old.cells += [new_markdown_cell(f"My notes: 笔记\n\n{OLD}"), new_code_cell(f"r'''\n{OLD}\n'''")]
    path = tmp_path / "my trends.ipynb"
    nbformat.write(old, path)
    original = path.read_bytes()
    if is_trusted:
        with NotebookNotary() as notary:
            notary.sign(old)
    migrate(tmp_path)
    migrate(tmp_path)
    new = nbformat.read(path, as_version=4)
    with NotebookNotary() as notary:
        assert notary.check_signature(new) == is_trusted
    assert (tmp_path / ".jupyter/originals" / path.name).read_bytes() == original
    assert new.cells[-2].source == f"My notes: 笔记\n\n{NEW}"
    assert "<svg viewBox" not in json.dumps(new)
    for cell in (*old.cells, *new.cells):
        for data in (output.data for output in cell.get("outputs", ()) if "text/html" in output.get("data", ())):
            data["text/html"] = inlined(data["text/html"])
        if cell.cell_type == "markdown":
            cell.source = re.sub(r"\([\w./-]+#cell-id=[\w-]+\)", "()", cell.source)  # see test_kept_links.py
            cell.metadata.pop(ANCHORS, None)
            markup = ("````", ":class: dropdown", "<details>", "<summary>", "</details>")
            cell.source = [line for line in cell.source.splitlines() if line and not line.startswith(markup)]
    assert new == old


def test_a_converted_title_keeps_its_formatting():
    html = MarkdownIt().render(with_plain_folds(OLD.replace("Solutions", "**Why** `Map<str>`")))
    assert "<strong>Why</strong> <code>Map&lt;str&gt;</code>" in html.partition("</summary>")[0]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("```{admonition} Mine\n:class: tip dropdown\n\nThree.\n```", ["{admonition}"]),
        (":::{tip}\nSee {math}`x^2`.\n:::", ["{tip}", "{math}"]),
        ("- A list\n  ```{note}\n  Indented.\n  ```", ["{note}"]),
        (f"`````\n{OLD}\n`````", []),
        ("The sets `{a}` and `{b}`, and $\\frac{a}{b}$.", []),
    ],
)
def test_myst_is_found_except_in_code(text, expected):
    assert myst_in(text) == expected


def test_only_the_notebooks_that_still_have_myst_are_named(tmp_path, capsys):
    (tmp_path / "converted.ipynb").write_text(notebook(OLD), "utf-8")
    (tmp_path / "notes.ipynb").write_text(notebook(f"{OLD}\n\n:::{{tip}}\nMine.\n:::"), "utf-8")
    migrate(tmp_path)
    printed = capsys.readouterr().out
    assert "  notes.ipynb: {tip}\n" in printed
    assert "converted.ipynb" not in printed


def test_a_migration_is_not_an_edit(tmp_path):
    bring_up_to_date(tmp_path, {"a.ipynb": notebook(OLD)})
    migrate(tmp_path)
    assert bring_up_to_date(tmp_path, {"a.ipynb": notebook("Newer.")}) == []


@pytest.mark.parametrize("damaged", [b"", b'{"cells": [{}]}', b"[]", b"\xff\xfe"])
def test_a_damaged_notebook_and_another_editions_workbook_are_left_alone(damaged, tmp_path, capsys):
    files = {tmp_path / "a.ipynb": damaged, tmp_path / "zh/a.ipynb": notebook(OLD).encode()}
    (tmp_path / "zh/.jupyter").mkdir(parents=True)
    for path, content in files.items():
        path.write_bytes(content)
    migrate(tmp_path)
    assert {path: path.read_bytes() for path in files} == files
    assert "Left a.ipynb as it is" in capsys.readouterr().out
