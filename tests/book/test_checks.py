"""The cells under "What was checked" are in one closed fold, in the pages and in every copy of a notebook."""

import json

import nbformat
import pytest
from bs4 import BeautifulSoup
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from sphinx.cmd.build import build_main

from book import checks
from tests.repository import ROOT
from tools import chapter, lab

ENGLISH = "## What was checked\n\nTwo crashes."
CHINESE = "## 检查了什么\n\n两次崩溃。"


def write_chapter(root, heading):
    cells = [
        new_markdown_cell("# Title"),
        new_code_cell("experiment"),
        new_markdown_cell(heading),
        new_code_cell("first"),
        new_markdown_cell("```\n# A comment\n```"),
        new_code_cell("second"),
        new_markdown_cell("## Further reading"),
        new_code_cell("last"),
    ]
    path = root / "chapters" / "one.ipynb"
    path.parent.mkdir(parents=True)
    nbformat.write(new_notebook(cells=cells, metadata={"language_info": chapter.LANGUAGE}), path)
    return path


def collapsed(text):
    return ["".join(cell["source"]) for cell in json.loads(text)["cells"] if cell["metadata"].get(checks.COLLAPSED)]


@pytest.mark.parametrize(("language", "heading"), [("en", ENGLISH), ("zh_CN", CHINESE)], ids=["en", "zh"])
def test_a_page_and_its_download_fold_the_checks_but_not_their_description(language, heading, tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "book" / "_ext")
    monkeypatch.setattr(checks, "ROOT", tmp_path)
    write_chapter(tmp_path, ENGLISH)
    edition = write_chapter(tmp_path / "edition", heading).parents[1]
    extensions = ["myst_nb", "sphinx_external_toc", "checks_fold", "downloads"]
    (edition / "_toc.yml").write_text("root: chapters/one", "utf-8")
    settings = (
        f"{extensions=}; {language=}; root_doc='chapters/one'; nb_execution_mode='off'; html_sourcelink_suffix=''"
    )
    (edition / "conf.py").write_text(settings, "utf-8")
    html = tmp_path / "html"
    assert build_main(["-q", str(edition), str(html)]) == 0
    page = BeautifulSoup((html / "chapters/one.html").read_bytes(), "html.parser")
    (fold,) = page.select("section > h2 + p + details.checks:not([open])")
    assert [listing.text.strip() for listing in fold.select("pre")] == ["first", "# A comment", "second"]
    assert collapsed((html / "_sources/chapters/one.ipynb").read_bytes()) == [heading]


def test_jupyterlab_opens_a_chapter_with_the_checks_collapsed_in_either_edition(tmp_path, monkeypatch):
    english = write_chapter(tmp_path, f"The last exercise.\n\n{ENGLISH}")
    assert collapsed(lab.as_in_lab(english)) == [ENGLISH]
    monkeypatch.setattr(lab, "REPOSITORY", tmp_path)
    monkeypatch.setattr(lab, "ROOT", tmp_path / "zh")
    assert collapsed(lab.as_in_lab(write_chapter(lab.ROOT, f"最后一题。\n\n{CHINESE}"))) == [CHINESE]


def test_a_stored_chapter_has_only_its_checks_collapsed_whatever_its_author_left_open(tmp_path):
    notebook = nbformat.read(write_chapter(tmp_path, ENGLISH), as_version=4)
    notebook.cells[0].metadata[checks.COLLAPSED] = True
    assert collapsed(chapter.canonical(notebook)) == [ENGLISH]
