"""A downloaded notebook explains how to run it, and behaves as it would in `make lab`."""

import nbformat
import pytest

from book._ext.downloads import for_download
from book.cells import TAUGHT
from book.stored_figures import stored
from distlib import dial
from distlib.figures.figure import Figure, page
from distlib.figures.svg import Drawing, text


@pytest.mark.parametrize(("language", "advice"), [("en", "Run `make lab`"), ("zh_CN", "运行 `make lab BOOK=zh`")])
def test_a_download_begins_with_advice_in_its_own_language_and_lets_claims_fail(language, advice):
    note, setup = for_download(nbformat.v4.new_notebook(), language).cells
    assert advice in note.source
    assert setup.source.splitlines()[-1] == "%load_ext distlib.claims"


@pytest.mark.parametrize("language", ["en", "zh_CN"])
def test_a_download_knows_the_names_that_the_page_imports_for_every_cell(language):
    _, setup = for_download(nbformat.v4.new_notebook(), language).cells
    in_page, in_download = {}, {}
    exec(TAUGHT, in_page)
    exec(setup.source.partition("%load_ext")[0], in_download)
    assert in_download == in_page


def test_a_download_folds_a_printed_solution_with_plain_html():
    printed = {"output_type": "stream", "name": "stdout", "text": ["4\n", "2"]}
    cell = {"cell_type": "code", "source": [], "metadata": {"tags": ["hide-output"]}, "outputs": [printed]}
    (output,) = for_download({"cells": [cell], "metadata": {}}).cells[-1].outputs
    assert output.data["text/html"].endswith("</summary><pre>4\n2</pre></details>")


def test_a_download_folds_a_bets_result_and_its_answer_but_keeps_the_code_that_the_page_looks_for():
    code, words = nbformat.v4.new_code_cell, nbformat.v4.new_markdown_cell
    printed = [nbformat.v4.new_output("stream", text="17, your bet: 2\n")]
    cells = [code("my_bet = 2", outputs=printed), words("It is 17.\n\n## Why"), code("more", outputs=printed)]
    bet, answer, later = for_download(nbformat.v4.new_notebook(cells=cells)).cells[2:]
    assert bet.source == "my_bet = 2"
    assert bet.outputs[0].data["text/html"].startswith("<details>")
    assert answer.source == "<details>\n<summary>The answer</summary>\n\nIt is 17.\n\n</details>\n\n## Why"
    assert later.outputs == printed


@pytest.mark.browser
def test_a_stored_dial_works_in_a_viewer_that_runs_scripts(browser):
    def draw(word):
        return Figure(Drawing(90, 30, (text(10, 20, word),)), alt=word, caption="A word.")

    with browser.new_page() as tab:
        tab.set_content(page(stored(dial(draw, "word", ("一", "二"), "一").html) * 2))  # two copies with the same IDs
        tab.get_by_role("slider").last.press("End")
        assert tab.locator("svg text").all_text_contents() == ["一", "二"]
