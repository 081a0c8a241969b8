"""The reader's workbook is updated from the book, except for the chapters that the reader has edited."""

from __future__ import annotations

import re
from pathlib import Path

import nbformat
import pytest
from bs4 import BeautifulSoup
from jupyter_client.manager import run_kernel
from markdown_it import MarkdownIt
from nbformat.sign import NotebookNotary

from book.checks import COLLAPSED
from book.edition import Edition
from tests.repository import NOTEBOOKS, pages_in_order, short
from tests.tools.test_workbook_editions import edition_of
from tools._lab.old_workbooks import myst_in
from tools.lab import as_in_lab, bring_up_to_date, leave_out_live_views, said, update, welcome


def notebook(source: str, result: str = "1") -> str:
    output = nbformat.v4.new_output("display_data", {"text/html": f"<b>{result}</b>"})
    cell = nbformat.v4.new_code_cell(source, id="one", outputs=[output])
    return str(nbformat.writes(nbformat.v4.new_notebook(cells=[cell])))


@pytest.fixture
def workbook(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a temporary workbook directory with its own notebook signatures."""
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    return tmp_path / "workbook"


def test_a_chapter_that_the_reader_has_only_run_is_brought_up_to_date(workbook: Path) -> None:
    assert bring_up_to_date(workbook, {"topic/a.ipynb": notebook("old")}) == []
    (workbook / "topic/a.ipynb").write_text(notebook("old", result="2"), "utf-8")
    assert bring_up_to_date(workbook, {"topic/a.ipynb": notebook("new"), "b.ipynb": notebook("b")}) == []
    assert (workbook / "topic/a.ipynb").read_text("utf-8") == notebook("new")
    assert (workbook / "b.ipynb").read_text("utf-8") == notebook("b")


def test_every_run_of_the_readers_survives_an_update_but_an_untouched_chapter_is_not_copied(workbook, capsys):
    bring_up_to_date(workbook, {"a/lab.ipynb": notebook("first")})
    for old, new, result in (("first", "second", "3.7 ms"), ("second", "third", "3.8 ms")):
        (workbook / "a/lab.ipynb").write_text(notebook(old, result), "utf-8")
        bring_up_to_date(workbook, {"a/lab.ipynb": notebook(new)})
    bring_up_to_date(workbook, {"a/lab.ipynb": notebook("fourth", "the book's new result")})
    copies = {path.name: path.read_text("utf-8") for path in (workbook / ".jupyter/originals/a").iterdir()}
    assert copies == {"lab.ipynb": notebook("first", "3.7 ms"), "lab-2.ipynb": notebook("second", "3.8 ms")}
    assert "lab-2.ipynb" in capsys.readouterr().out


def test_an_edited_page_is_never_overwritten(workbook: Path) -> None:
    bring_up_to_date(workbook, {"a.ipynb": notebook("old"), "START.md": "old"})
    (workbook / "a.ipynb").write_text(notebook("mine"), "utf-8")
    (workbook / "START.md").write_text("my notes", "utf-8")
    assert bring_up_to_date(workbook, {"a.ipynb": notebook("old"), "START.md": "old"}) == []
    for _ in range(2):
        assert bring_up_to_date(workbook, {"a.ipynb": notebook("new"), "START.md": "new"}) == ["a.ipynb", "START.md"]
    assert (workbook / "a.ipynb").read_text("utf-8") == notebook("mine")
    assert (workbook / "START.md").read_text("utf-8") == "my notes"


@pytest.mark.parametrize("left", [b"", b'{"cells": [', b'{"cells": [{}]}', b"{}", b"[]", b"\xff\xfe"])
def test_a_damaged_notebook_is_kept_and_reported_while_others_are_updated(left: bytes, workbook: Path) -> None:
    bring_up_to_date(workbook, {"a.ipynb": notebook("old"), "b.ipynb": notebook("old")})
    (workbook / "a.ipynb").write_bytes(left)
    assert bring_up_to_date(workbook, {"a.ipynb": notebook("new"), "b.ipynb": notebook("new")}) == ["a.ipynb"]
    assert (workbook / "a.ipynb").read_bytes() == left
    assert (workbook / "b.ipynb").read_text("utf-8") == notebook("new")


def test_an_empty_cell_is_not_an_edit(workbook):
    bring_up_to_date(workbook, {"a.ipynb": notebook("old")})
    mine = nbformat.reads(notebook("old"), as_version=4)
    mine.cells += [nbformat.v4.new_code_cell(""), nbformat.v4.new_markdown_cell(" \n")]
    nbformat.write(mine, workbook / "a.ipynb")
    assert bring_up_to_date(workbook, {"a.ipynb": notebook("new")}) == []


def test_the_start_page_numbers_the_chapters_in_the_order_of_the_pages():
    pages = [page for page in pages_in_order() if page.startswith("chapters/") and "/index" not in page]
    listed = re.findall(r"^(\d+)\. .*\((.*)\.ipynb\)", welcome(Edition()), re.MULTILINE)
    assert [(int(number), f"chapters/{name}") for number, name in listed] == [*enumerate(pages, start=1)]


def test_the_start_page_lists_an_outdated_chapter_until_the_reader_renames_it(workbook, tmp_path):
    chapters = edition_of(tmp_path, "background", "tools")
    bring_up_to_date(workbook, {"tools.ipynb": notebook("old")})
    (workbook / "tools.ipynb").write_text(notebook("mine"), "utf-8")
    assert update(workbook, chapters) == ["tools.ipynb"]
    assert re.findall(r"\n- .*\((.*)\)", (workbook / "START.md").read_text("utf-8")) == ["tools.ipynb"]
    (workbook / "tools.ipynb").rename(workbook / "mine.ipynb")
    assert update(workbook, chapters) == []
    assert "newer version" not in (workbook / "START.md").read_text("utf-8")


def test_a_deleted_chapter_is_restored(workbook: Path) -> None:
    bring_up_to_date(workbook, {"a.ipynb": notebook("old")})
    (workbook / "a.ipynb").unlink()
    bring_up_to_date(workbook, {"a.ipynb": notebook("old")})
    assert (workbook / "a.ipynb").read_text("utf-8") == notebook("old")


def test_a_copy_is_trusted_so_that_its_figures_are_shown(workbook: Path) -> None:
    bring_up_to_date(workbook, {"a.ipynb": notebook("a")})
    copy = nbformat.read(workbook / "a.ipynb", as_version=4)
    with NotebookNotary() as notary:
        assert notary.check_signature(copy)


def test_a_figure_is_saved_without_the_view_that_needs_its_kernel() -> None:
    view = {"application/vnd.jupyter.widget-view+json": {"model_id": "f00"}}
    outputs = [{"data": view | {"text/html": "<p>twin</p>"}}, {"data": dict(view)}, {"text": "printed"}]
    leave_out_live_views({"type": "notebook", "content": {"cells": [{"outputs": outputs}, {"source": "words"}]}})
    assert outputs == [{"data": {"text/html": "<p>twin</p>"}}, {"data": view}, {"text": "printed"}]


@pytest.mark.parametrize("chapter", NOTEBOOKS, ids=short)
def test_every_notebook_can_be_copied_with_its_solutions_folded_and_its_links_working(chapter: Path) -> None:
    copy = as_in_lab(chapter)
    text = "\n".join(said(copy))
    assert "outputs_hidden" not in copy
    assert re.findall(r"\]\((?!http|#)[^)]*(?:\.md|#(?!cell-id=))[^)]*\)", text) == []
    folds = text.count("<details>") - text.count("<details>\n<summary>The answer</summary>")
    assert folds == "".join(said(chapter.read_text("utf-8"))).count("<details>")
    assert myst_in(text) == []


def copied(path, *cells):
    """Write a chapter, and return the cells of the reader's copy."""
    nbformat.write(nbformat.v4.new_notebook(cells=list(cells)), path)
    return nbformat.reads(as_in_lab(path), as_version=4).cells


@pytest.mark.parametrize("has_figure", [False, True])
def test_a_viewer_that_ignores_collapsed_headings_hides_the_answer_to_a_bet(has_figure, tmp_path):
    code, text, output = nbformat.v4.new_code_cell, nbformat.v4.new_markdown_cell, nbformat.v4.new_output
    bet = code("my_bet = ...", outputs=[output("stream", text="seventeen, your bet: 2")])
    figure = code("draw()", outputs=[output("display_data", {"text/html": "<b>seventeen</b>"})])
    answer = [text("It is *seventeen*."), *[figure] * has_figure, text("Yes, seventeen.\n\n## Why\n\nRead on.")]
    cells = copied(tmp_path / "a.ipynb", bet, *answer)
    assert cells[1].metadata.get(COLLAPSED, False) == has_figure
    parts = [MarkdownIt().render(cell.source) for cell in cells if cell.cell_type == "markdown"]
    parts += [shown.get("text") or shown.data["text/html"] for cell in cells for shown in cell.get("outputs", ())]
    page = BeautifulSoup("".join(parts), "html.parser")
    assert page.select_one("details em").text == "seventeen"
    for fold in page.select("details:not([open])"):
        fold.extract()
    assert "seventeen" not in page.text
    assert "Read on." in page.text


def test_a_fold_is_copied_however_its_author_laid_it_out(tmp_path):
    fold = "<details><summary>Solution</summary>\n\n$x$\n</details>"
    assert copied(tmp_path / "a.ipynb", nbformat.v4.new_markdown_cell(fold))[0].source == fold


def test_a_link_to_a_section_leads_to_the_cell_that_it_begins(tmp_path):
    before = "Words.\n\n```sh\n# a comment\n```"
    cells = copied(tmp_path / "a.ipynb", nbformat.v4.new_markdown_cell(f"{before}\n\n## Why: `this`\n\nMore."))
    assert [cell.source for cell in cells] == [before, "## Why: `this`\n\nMore."]
    (link,) = copied(tmp_path / "b.ipynb", nbformat.v4.new_markdown_cell("[why](a.ipynb#why-this)"))
    assert link.source == f"[why](a.ipynb#cell-id={cells[1].id})"


@pytest.mark.parametrize(("piece", "times"), [("\n- A rule.", 30), (" A sentence.", 150), ("很长的一段话。", 100)])
def test_a_link_to_a_long_section_leads_to_a_cell_with_only_its_heading(piece, times, tmp_path):
    text = "Read this." + piece * times
    cells = copied(tmp_path / "a.ipynb", nbformat.v4.new_markdown_cell(f"## Rules\n\n{text}", id="a"))
    assert [(cell.id, cell.source) for cell in cells] == [("a", "## Rules"), ("a-rest", text)]
    (link,) = copied(tmp_path / "b.ipynb", nbformat.v4.new_markdown_cell("[rules](a.ipynb#rules)"))
    assert link.source == "[rules](a.ipynb#cell-id=a)"


def test_a_collapsed_heading_keeps_its_long_introduction_in_view(tmp_path):
    text = "## What was checked\n\n" + "Two crashes. " * 200
    heading, _ = copied(tmp_path / "a.ipynb", nbformat.v4.new_markdown_cell(text), nbformat.v4.new_code_cell("1"))
    assert (heading.source, heading.metadata[COLLAPSED]) == (text, True)


def test_a_section_keeps_the_id_that_earlier_copies_link_to_although_a_subsection_precedes_it(tmp_path):
    cells = copied(tmp_path / "a.ipynb", nbformat.v4.new_markdown_cell("Words.\n\n### Small\n\n## Large", id="a"))
    assert [cell.id for cell in cells] == ["a", "a-part-2", "a-part-1"]


def test_a_heading_inside_a_fold_with_a_class_does_not_split_the_fold(tmp_path):
    text = '<details class="if-you-build">\n<summary>If you build this</summary>\n\n### Steps\n\n</details>'
    assert [cell.source for cell in copied(tmp_path / "a.ipynb", nbformat.v4.new_markdown_cell(text))] == [text]


def test_a_hidden_answer_does_not_show_its_first_line_of_output(tmp_path):
    metadata = {"tags": ["hide-input", "hide-output"], "jupyter": {"source_hidden": True, "outputs_hidden": True}}
    outputs = [nbformat.v4.new_output("stream", text="42 < 43")]
    (cell,) = copied(tmp_path / "a.ipynb", nbformat.v4.new_code_cell("42", metadata=metadata, outputs=outputs))
    assert cell.outputs[0].data["text/html"].endswith("</summary><pre>42 &lt; 43</pre></details>")


@pytest.mark.slow
def test_an_ordinary_kernel_folds_a_tagged_cell_but_neither_its_error_nor_the_next_cell():
    with run_kernel() as client:

        def run(code, *tags):
            messages = []
            client.session.metadata = {"tags": tags}
            client.execute_interactive(code, output_hook=messages.append, stop_on_error=False, timeout=60)
            return [each["content"] for each in messages if each["msg_type"] not in ("status", "execute_input")]

        assert run("from distlib import source") == []
        (fold,) = run("print(1); display(2); print(3); 4", "hide-output")
        assert re.findall(r"<pre>(\d)", fold["data"]["text/html"]) == ["1", "2", "3", "4"]
        (error,) = run("1 / 0", "hide-output")
        assert error["ename"] == "ZeroDivisionError"
        assert run("%%capture\nprint(6)", "hide-output") == []
        assert run("print(5, end='')") == [{"name": "stdout", "text": "5"}]
