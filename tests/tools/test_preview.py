"""A preview runs a notebook only if it has to, and builds its page without the rest of the book."""

import json
import subprocess
import sys

import nbformat
import pytest

from tests.book.page_rules import dead_links, parse
from tests.repository import ROOT
from tools import chapter
from tools._chapter import last_run


@pytest.fixture
def preview(tmp_path, monkeypatch):
    """Return a function that saves a notebook without outputs, previews it, and returns what its cell printed."""
    monkeypatch.setattr(chapter, "CHAPTERS", tmp_path.resolve())
    monkeypatch.setattr(last_run, "FOLDER", tmp_path.with_name(f"{tmp_path.name}-runs"))
    runs = []

    def run(notebook, *_):
        runs.append(notebook)
        notebook.cells[1].outputs = [nbformat.v4.new_output("stream", text=f"run {len(runs)}")]

    def preview(prose, code, is_draft=True):
        path = tmp_path / "leases.ipynb"
        cells = [nbformat.v4.new_markdown_cell(prose), nbformat.v4.new_code_cell(code)]
        nbformat.write(nbformat.v4.new_notebook(cells=cells), path)
        chapter.process(path, check=False, timeout_seconds=1, tell=print, named={}, is_draft=is_draft)
        text, cell = nbformat.read(path, 4).cells
        assert text.source == prose
        return cell.outputs[0].text

    monkeypatch.setattr(chapter, "run", run)
    return preview


def test_only_an_edit_of_the_code_or_of_its_data_runs_the_notebook_again(preview, tmp_path):
    assert preview("# Leases", "one()") == "run 1"
    assert preview("# Locks", "one()") == "run 1"
    assert preview("# Locks", "two()") == "run 2"
    (tmp_path / "latencies.csv").touch()
    assert preview("# Locks", "two()") == "run 3"


def test_a_page_is_built_alone_and_links_to_the_full_edition_that_its_author_names(tmp_path, monkeypatch):
    course = {"format": "jb-book", "root": "book/index", "meta": {"full_edition": "https://example.org/book/"}}
    (tmp_path / "course.yml").write_text(json.dumps(course), encoding="utf-8")
    monkeypatch.setenv("TOC", str(tmp_path / "course.yml"))
    command = [sys.executable, "-m", "tools.preview", "consistency/vector_clocks", tmp_path]
    subprocess.run(command, cwd=ROOT, check=True)
    html = tmp_path / "_build/html"
    page = html / "chapters/consistency/vector_clocks.html"
    assert [*html.glob("chapters/**/*.html")] == [page]
    assert dead_links(page, html) == []
    assert parse(page).select('article a[href^="https://example.org/book/chapters/consistency/timestamps.html"]')
    assert "vector_clocks.html" in (html / "index.html").read_text(encoding="utf-8")
