"""A page folds what a reader can skip, says what each fold holds, and keeps all the code."""

import ast
import json
import re
from copy import copy

import nbformat
import pytest
from bs4 import BeautifulSoup
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from playwright.sync_api import expect
from sphinx.cmd.build import build_main

from book._ext.elisions import SPACE, as_shown, elisions
from book._ext.fold_labels import WORDS, label_of_row
from tests.book.reader import barriers_in_either_theme
from tests.repository import ROOT
from tools import chapter

FIGURE = '<figure class="ds-figure"><figcaption>Both write <code>x</code> &amp; one is lost.</figcaption></figure>'
LISTING = '<div class="highlight ds-source"><pre>def on_ask(self): ...</pre></div>'
EDITABLE = 'from bank import Bank\n\n@listing(Bank, "abcd")\nclass Bank:\n    pass\n\n@listing(f, "efgh")\ndef f(): ...'
DRAWING = 'found = explore(nodes)\nspacetime(found, "Both write `x` "\n          "& one is lost.", names=["a"])'
ROWS = "rows = [(1, 2)]\n"
TABLES = [
    f'columns = {{"甲": "", "b": "{{:.0%}}"}}\n{ROWS}\ntable(rows, columns,\n      "Sums.")',
    'table([("甲", n < 2)\n       for n in (1, 2)],\n      ["a", "b"], caption="Sums.")',
    'table(rows, ["a", "b"], "Sums.")',
    f'headings = ["a", "b"]\n{ROWS}table(rows, headings, "Sums.")',
    "print(headings)",
]


def cell(code, *tags, html=None):
    outputs = [new_output("display_data", {"text/html": html})] if html else []
    return new_code_cell(code, metadata={"tags": [*tags]}, outputs=outputs)


SECTIONS = {
    "Helpers": [
        new_markdown_cell("The folded `play(moves)` runs them."),
        cell("def first(): ...\ndef second():\n    long = 1\n    return long", "hide-input"),
        cell("class Third:\n    long = 1\n    longer = 2", "hide-input"),
        cell("def play(moves): ...", "hide-input"),
        cell("play([])"),
        cell("import math", "hide-input"),
    ],
    "Titles": [
        new_markdown_cell("We'll use `rig` and `sketch`."),
        cell("# A rig for <n> nodes\ndef rig(): ...", "hide-input"),
        cell("# Ann's workload\nimport math", "hide-input"),
        cell("# Draw a run\ndef sketch(): ...\nsketch()", "hide-input", html=FIGURE),
        *(cell(f"# Part {number}\npass", "hide-input") for number in range(1, 6)),
    ],
    "Figures": [
        new_markdown_cell("We'll use `show` again."),
        cell("def draw(): ...\ndraw()", "hide-input", html=FIGURE),
        cell("def show(): ...\nshow()", "hide-input", html=FIGURE),
    ],
    "Captions": [cell(DRAWING, html=FIGURE), cell(DRAWING, "live", html=FIGURE)],
    "Tables": [cell(code, html=FIGURE) for code in TABLES],
    "Listings": [
        cell("source(tpc.Bank.on_ask, tpc.Bank.settle)", html=LISTING),
        cell("source(tpc.Bank, left_out=leave_out(nodes))", html=LISTING),
        cell("source(tpc.Bank)", "hide-output", html=LISTING),
        cell("source(tpc.Coordinator)", "hide-output", html=LISTING),
    ],
    "Editable": [cell(EDITABLE, "listing")],
    "Your turn": [
        cell("exercise.check(Mine)", "live"),
        new_markdown_cell("Compare."),
        cell("source(tpc.Bank.on_ask)", "hide-output", html=LISTING),
    ],
    "Exercises": [cell("6 * 7", "hide-output", html="42"), cell("7 * 7", "hide-input", "hide-output", html="49")],
}


def built(folder, language):
    cells = [new_markdown_cell("# Title")]
    for heading, below in SECTIONS.items():
        cells += [new_markdown_cell(f"## {heading}"), *below]
    nbformat.write(new_notebook(cells=cells, metadata={"language_info": chapter.LANGUAGE}), folder / "index.ipynb")
    settings = f"extensions=['myst_nb', 'folds', 'captions', 'listing_marks']; {language=}; nb_execution_mode='off'"
    (folder / "conf.py").write_text(settings, "utf-8")
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(ROOT / "book" / "_ext")
        assert build_main(["-q", str(folder), str(folder / "html")]) == 0
    return BeautifulSoup((folder / "html/index.html").read_bytes(), "html.parser")


@pytest.fixture(scope="module")
def small(tmp_path_factory):
    return built(tmp_path_factory.mktemp("folds"), "en")


def labels(page, section):
    """Return the labels that a section shows while its folds are closed."""
    return [summary.text for summary in page.select(f"#{section} summary:not(details details *)")]


def open_code(page, section):
    return [listing.text.strip() for listing in page.select(f"#{section} .cell_input pre:not(details *)")]


def test_adjacent_helpers_share_a_fold_that_names_what_the_text_quotes_and_then_the_longest(small):
    assert labels(small, "helpers") == ["Show the code of play, second, Third and 1 more", "Show the imports"]
    assert open_code(small, "helpers") == ["play([])"]


def test_a_fold_is_labelled_with_the_titles_of_its_cells(small):
    assert labels(small, "titles") == [
        "Code: a rig for <n> nodes; Ann's workload (rig)",
        "Code: draw a run (sketch)",
        "Code: part 1; part 2; part 3; and 2 more",
    ]


def test_a_label_names_every_quoted_definition_however_many_there_are():
    label = label_of_row(["a = b = c = 1", "def d(): ...", "hidden = 2"], {*"abcd"}, WORDS["en"])
    assert BeautifulSoup(label, "html.parser").text == "Show the code of d, a, b and c"


def test_a_label_gives_a_title_once_when_several_cells_share_it():
    assert label_of_row(["# The checks\na = 1", "# The checks\nb = 2"], set(), WORDS["en"]) == "Code: the checks"


def test_code_that_only_draws_is_a_link_below_its_figure(small):
    assert labels(small, "figures") == ["Code", "Show the code of show"]
    assert len(small.select("#figures .cell_output + details > .cell_input")) == 2


def test_a_caption_is_shortened_in_open_code_unless_the_code_is_always_editable(small):
    fixed, editable = small.select("#captions .cell")
    assert [part.text for part in fixed.select(".short-caption")] == [' "Both write `x` "\n          "& one is lost."']
    assert editable.select(".short-caption") == []


def seen_code(listing):
    listing = copy(listing)
    for part in listing.select(".short-caption, .listing-mark"):
        part.replace_with(part.get("data-shown", ""))
    return listing.text.replace(SPACE, " ")


def test_a_tables_formatting_is_folded_but_not_its_rows_or_a_name_that_another_cell_needs(small):
    assert [seen_code(listing) for listing in small.select("#tables .cell_input pre:not(details *)")] == [
        ROWS,
        'table([("甲", n < 2)\n       for n in (1, 2)], …)\n',
        f'headings = ["a", "b"]\n{ROWS}',
        "print(headings)\n",
    ]
    assert labels(small, "tables") == ["Formatting", "Formatting", "Code", "Formatting"]


@pytest.mark.style
def test_no_open_cell_of_the_book_shows_a_caption_on_a_line_of_its_own_or_a_tables_formats():
    faults = []
    for path in ROOT.glob("chapters/**/[!.]*.ipynb"):
        for each in json.loads(path.read_bytes())["cells"]:
            if {"hide-input", "hide-cell", "solution", "live"}.isdisjoint(each["metadata"].get("tags", ())):
                output = "".join("".join(one.get("data", {}).get("text/html", "")) for one in each.get("outputs", ()))
                code = "".join(each["source"])
                shown = as_shown(code, elisions(code, output))
                if re.search(r'(?m)^\s*(\w+=)?"?…', shown) or re.search(r'(?s)\btable\(.*"…"', shown):
                    faults.append(f"{path.name}: {shown}")
    assert faults == [], "end the cell with its call of `table`, and put no comment before a caption"


def test_a_bare_source_call_becomes_a_title_but_one_that_computes_stays_open(small):
    assert labels(small, "listings") == ["tpc.Bank", "Show the code of tpc.Bank and tpc.Coordinator"]
    assert open_code(small, "listings") == ["source(tpc.Bank, left_out=leave_out(nodes))"]


def test_an_editable_listing_shows_neither_its_decorators_nor_its_imports(small):
    code = copy(small.select_one("#editable pre"))
    for mark in code.select(".listing-mark"):
        mark.extract()
    assert code.text == "class Bank:\n    pass\n\ndef f(): ...\n"


def test_a_solution_says_that_it_is_one(small):
    assert labels(small, "your-turn") == ["Show our solution"]
    assert labels(small, "exercises") == ["Show the answer", "Show the calculation"]
    solutions = [solution.pre.text.strip() for solution in small.select(".is-solution")]
    assert solutions == ["source(tpc.Bank.on_ask)", "6 * 7", "7 * 7"]
    assert small.select(".is-solution .cell_output:not(details *)") == []


def test_every_cell_keeps_its_code_by_which_edits_and_links_find_it(small):
    written = [cell.source for cells in SECTIONS.values() for cell in cells if cell.cell_type == "code"]
    assert [cell.select_one(".cell_input pre").text.strip() for cell in small.select(".cell")] == written


def test_the_chinese_labels_name_the_same_code(tmp_path):
    page = built(tmp_path, "zh_CN")
    assert labels(page, "helpers") == ["展开 play、second、Third 等 4 个定义", "展开导入语句"]
    assert labels(page, "figures")[0] == "代码"
    assert labels(page, "titles")[-1] == "代码：part 1；part 2；part 3；另有 2 段"


@pytest.mark.browser
def test_open_code_shows_a_caption_only_once_it_is_edited(server, tab, page):
    tab.open(server, "chapters/consistency/consensus.html")
    drawing = page.locator(
        ".cell", has=page.locator(".short-caption", has_text=re.compile('"\\s+"'))
    ).first  # two lines
    caption = drawing.locator(".short-caption > i")
    written = caption.text_content()
    assert caption.bounding_box()["width"] == 0
    drawing.locator(".cell_input pre").click()
    assert written in drawing.locator("textarea").input_value()
    assert drawing.locator(".live-code .line").count() == len(drawing.locator("textarea").input_value().splitlines())


@pytest.mark.browser
def test_a_tables_formatting_is_a_click_away_and_is_copied_and_edited_with_its_cell(server, tab, page):
    tab.open(server, "chapters/commit_latency.html")
    cell = page.locator(".cell:has(i.formatting):has(.fold-formatting)").first
    listing, formatting = cell.locator(".cell_input pre").first, cell.locator("i.formatting").last
    code = listing.text_content().strip()
    assert formatting.bounding_box()["width"] == 0
    selected = listing.evaluate("pre => { getSelection().selectAllChildren(pre); return getSelection().toString(); }")
    assert ast.dump(ast.parse(selected)) == ast.dump(ast.parse(code))
    cell.locator(".fold-formatting > summary").click()
    expect(formatting).to_be_visible()
    cell.locator(".kernel-edit").click()
    expect(cell.locator("textarea")).to_have_value(code)
    expect(cell.locator(".fold-formatting")).to_be_hidden()


@pytest.mark.browser
def test_a_cell_in_a_shared_fold_can_be_edited_and_the_fold_then_opens_by_itself(server, tab, page):
    name = "chapters/fault_tolerance/pbft.html"
    tab.open(server, name)
    fold = page.locator("details.fold.checks:not(.routine)").first
    fold.locator("> summary").click()
    assert barriers_in_either_theme(page) == []
    fold.locator(".cell_input pre").last.click()
    page.keyboard.press("Control+A")
    page.keyboard.insert_text("6 * 7")
    tab.open(server, name)
    expect(fold).to_have_attribute("open", "")
    expect(fold.locator("textarea")).to_have_value("6 * 7")


@pytest.mark.browser
def test_the_code_below_a_figure_stays_in_place_when_an_edit_hides_the_figure(server, tab, page):
    tab.open(server, "chapters/transactions/two_phase_commit.html")
    drawing = page.locator(".cell:has(.fold-link):has(svg)").nth(1)
    drawing.locator(".fold-link > summary").click()
    drawing.locator(".cell_input").evaluate("code => code.scrollIntoView({ block: 'end' })")
    drawing.locator(".cell_input pre").click()
    top = drawing.locator(".cell_input").bounding_box()["y"]
    page.keyboard.insert_text("1")
    expect(drawing.locator(".cell_output")).to_be_hidden()
    page.evaluate("new Promise(requestAnimationFrame)")
    assert drawing.locator(".cell_input").bounding_box()["y"] == pytest.approx(top, abs=40)


@pytest.mark.browser
def test_routine_checks_are_printed_as_one_line_and_the_fold_for_builders_in_place(page):
    page.goto("chapters/fault_tolerance/pbft.html")
    routine = page.locator("details.routine").first
    aside = '<details class="if-you-build"><summary>If you build this</summary><p id="steps">Steps.</p></details>'
    routine.evaluate("(fold, html) => fold.insertAdjacentHTML('afterend', html)", aside)
    assert not page.locator("#steps").evaluate("steps => steps.checkVisibility()")
    page.emulate_media(media="print")
    assert re.fullmatch(r"✓ \d+ checks pass", routine.inner_text().strip())
    assert page.locator("#steps").evaluate("steps => steps.checkVisibility()")
    expect(page.locator(".if-you-build").first).to_have_css("break-before", "auto")
