"""An edit or a link that a reader made in any release still runs, and a shared game still replays step by step.

The page's own script, `matching.js`, chooses the code that runs with each of them. `pages/cells_RELEASE.json.gz` holds
up to three seeded random runs of each cell's game, in the form that links carry.
"""

import ast
import json
import keyword
import os
import re
import subprocess
import sys
from functools import cache

import nbformat
import pytest
from playwright._impl._driver import compute_driver_executable

from book._ext import old_cells
from book._ext.downloads import for_download
from tests.browser.test_cells import packed  # noqa: F401
from tests.browser.test_game import ask_page
from tests.promise.records import PROMISES, RELEASES, promise_of, read
from tests.repository import ROOT
from tools.bundle_python import all_cells

RECORDS = old_cells.records()
WITH_KERNEL = RELEASES[RELEASES.index("0.8.0") :]
NOTE = "\n# my note"
MATCH = """
globalThis.book = {};
require(process.argv[1]);
const [name, pages, calls] = JSON.parse(require("node:fs").readFileSync(0, "utf8"));
const cells = Object.fromEntries(Object.entries(pages).map(([page, packed]) => [page, book.matching.unpack(packed)]));
const choose = ([page, ...values]) => book.matching[name](cells[page], ...values);
const shorten = (key, value) => (["above", "chapter"].includes(key) ? value?.length : value);
console.log(JSON.stringify(calls.map(choose), shorten));
"""
SCAN = """
globalThis.book = {};
require(process.argv[1]);
console.log(JSON.stringify(JSON.parse(require("node:fs").readFileSync(0, "utf8")).map(book.matching.withoutText)));
"""
SAVE = """
globalThis.book = { title: () => "A chapter", released: { correctionOf() {}, withBet: (source) => source } };
require(process.argv[1]);
const { oldNotebook } = require(process.argv[1].replace(/matching.js$/, "old_notebook.js"));
const [todays, chapters] = JSON.parse(require("node:fs").readFileSync(0, "utf8"));
const save = ([packed, release, edits]) => {
  const released = book.matching.unpack(packed);
  const old = released.find((cell) => cell.release === release && cell.source === edits[0].original);
  return oldNotebook(todays, released, { ...old, code: edits[0].code }, edits);
};
console.log(JSON.stringify(chapters.map(save)));
"""
RUN_IN_KERNEL = """
import json, sys
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output
from book.kernel import cell
InteractiveShell.instance()
sources = json.load(sys.stdin)
cell.prepare("tools", "en")
errors = {}
for number in range(len(sources)):
    with capture_output() as shown:
        cell.run(sources[: number + 1], [], True)
    *outputs, report = (output.data for output in shown.outputs)
    report[cell.REPORT].pop("marks", None)
    if report[cell.REPORT] != {"unfinished": []}:
        errors[number] = [report[cell.REPORT], outputs[-1].get("text/html", "")[:500]]
print(json.dumps(errors))
"""
REMEDY = "Released code must keep working with today's package, so restore what it uses."
NEVER_RAN_IN_SANDBOX = {
    ("0.6.0", "consistency/leader_election", "zh"): {4},
    ("0.6.0", "core_concepts", "zh"): {1},
    ("0.6.0", "fault_tolerance/failover", "zh"): {3, 4},
    ("0.6.0", "file_systems/file_consistency", "zh"): {4},
    ("0.6.0", "file_systems/gossip", "zh"): {4, 5},
    ("0.6.0", "transactions/isolation", "zh"): {7},
    **{(release, "consistency/broadcast", "zh"): {4} for release in ("0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0")},
}
"""The cells that raised a KeyError in their own release, which translated a name in only one of two places."""
PAGES = sorted({page for record in RECORDS.values() for page, editions in record.items() if editions["en"]["sandbox"]})

todays_sandbox = cache(all_cells)


def in_node(program, data):
    node, _ = compute_driver_executable()  # Playwright includes Node.js.
    command = [node, "-e", program, ROOT / "book/_static/live/matching.js"]
    return json.loads(subprocess.check_output(command, input=json.dumps(data), encoding="utf-8"))


def choose(function, calls, language="en"):
    """Return the cell that a function of `matching.js` chooses for each call, which begins with a page.

    The cell's `above` is reduced to the number of cells above it.
    """
    pages = {page: old_cells.packed(page, language) for page in {page for page, *_ in calls}}
    return in_node(MATCH, [function, pages, calls])


def words_in(code):
    return {*re.findall(r"\b[^\W\d]\w*", code, re.ASCII)} - {*keyword.kwlist}


class WithoutText(ast.NodeTransformer):
    """Replace each literal with a number, and each f-string with a list of its fields."""

    def visit_Constant(self, node):
        return ast.Constant(0)

    def visit_JoinedStr(self, node):
        return ast.List([self.visit(part) for part in node.values])

    def visit_FormattedValue(self, node):
        return ast.List([self.visit(part) for part in (node.value, node.format_spec) if part])


def named(release):
    """Return what a release's edits and links say about the release."""
    return {"release": release} if RELEASES.index(release) > RELEASES.index("0.11.0") else {}


def stored(release, source, added=NOTE):
    """Return an edit of a chapter's cell as a release stored it."""
    return {"original": source, "code": source + added, "kind": "listing"} | named(release)


def context(cell):
    return json.dumps([cell["before"], cell["after"]])


def sandbox_edits(page, language):
    """Return an edit of each of a page's cells in each release, as the page runs it, by release and position."""
    today = {cell["source"].strip(): cell for cell in todays_sandbox().get(page, ())}
    sources = {
        (release, number): cell["source"]
        for release, record in RECORDS.items()
        if language in record.get(page, ())
        for number, cell in enumerate(record[page][language]["sandbox"])
    }
    edits = [
        (page, stored(release, source) | {"kind": None}, today.get(source), False)
        for (release, _), source in sources.items()
    ]
    cells = choose("forEdit", edits, language)
    return {place: (sources[place] + NOTE, page, context(cell)) for place, cell in zip(sources, cells, strict=True)}


def ask_once(folder, function, calls):
    """Return the page's answer to each distinct call. Most cells are the same in several releases."""
    distinct = [*dict.fromkeys(calls)]
    return dict(zip(distinct, ask_page(folder, function, *distinct), strict=True)) if distinct else {}


@pytest.mark.parametrize("release", RELEASES)
def test_the_pages_have_the_code_of_every_release(release):
    assert release in RECORDS, "Run tests/promise/record_code.py."
    for page, cells in promise_of(release)["notebooks"].items():
        assert RECORDS[release][page]["en"]["listings"] == [source.strip() for source, _ in cells]


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("release", RELEASES[1:])
def test_an_edit_or_a_link_finds_its_own_cell_even_if_the_chapter_has_lost_every_cell(release, language):
    editions = {page: editions[language] for page, editions in RECORDS[release].items()}
    edits = [
        (page, stored(release, source), None, True)
        for page, edition in editions.items()
        for source in edition["listings"]
    ]
    found = choose("forEdit", edits, language)
    assert [cell["source"] for cell in found] == [edit["original"] for _, edit, *_ in edits]
    links = [
        (page, {"code": cell["source"] + NOTE, "cell": number} | named(release))
        for page, edition in editions.items()
        for number, cell in enumerate(edition["sandbox"])
    ]
    found = choose("forLink", links, language)
    assert [cell["source"] + NOTE for cell in found] == [link["code"] for _, link in links]


def test_a_cell_is_lost_only_if_its_counterpart_in_the_language_of_the_page_is():
    english, chinese = (RECORDS["0.11.0"]["planning"][language]["listings"] for language in ("en", "zh"))
    assert english[1] != chinese[1]
    assert not {*english, *chinese} & old_cells.lost("planning", "en", {*english}, {*english})
    assert {english[1], chinese[1]} <= old_cells.lost("planning", "en", {*english} - {english[1]}, {*english})
    assert chinese[1] in old_cells.lost("planning", "zh", {*english}, {*english})  # no longer translated


def test_an_edit_of_an_unchanged_cell_leaves_the_chapter_only_for_a_name_that_has_gone():
    page = "transactions/two_phase_commit"
    cell = next(cell for cell in RECORDS["0.11.0"][page]["en"]["sandbox"] if "whole = atomicity" in cell["before"])
    current = {"release": "today", "before": "atomicity = {}"}
    names = ("1", "whole", "'{whole}'", "f'{whole}'")
    edits = [{"original": cell["source"], "code": f"{cell['source']}\nprint({name})"} for name in names]
    found = choose("forEdit", [(page, edit, current, False) for edit in edits])
    assert [each["release"] for each in found] == ["today", "0.11.0", "today", "0.11.0"]


def test_strings_and_comments_are_told_from_code():
    cases = {
        'say("a # b", c)  # it\'s "d"\ne': "say c e",
        "x = 'a\\'b' + c + '\\\\' + d + r'\\'e' + 'f\\\ng' + h": "x c d h",
        "x = \"\"\"a \"b\"\nc = '''\n\"\"\" + d + '''e'f''' + \"\" + g": "x d g",
        "rb'a' + Br'{c}' + u'd' + F'{e}' + fR'\\{g}' + t'{h}' if'{i}'else of": "e g h of",
        'f"a {b} {{c}} {{{d}}} \\N{EM DASH} # {e}"': "b d e",
        'f"{a!r:>{b}.2f} {c != d} {e:%H h} {g=:#x} {h[i:j]} { {k: m}[n] } o"': "a b c d e g h i j k m n",
        """f"{a['b']} {', '.join(f'{c} d' for c in e)} {g["h}"]} i" + j""": "a join c e g j",
        'x = "never closed\ny = f"""{z} nor this': "x y z",
    }
    found = [words_in(code) for code in in_node(SCAN, [*cases])]
    assert found == [{*names.split()} for names in cases.values()]


@pytest.mark.slow
def test_the_page_finds_the_same_names_as_python_in_every_released_cell():
    editions = [edition for record in RECORDS.values() for page in record.values() for edition in page.values()]
    sources = {source for edition in editions for source in edition["listings"]}
    sources = sorted(sources | {cell["source"] for edition in editions for cell in edition["sandbox"]})
    for source, code in zip(sources, in_node(SCAN, sources), strict=True):
        assert words_in(code) == words_in(ast.unparse(WithoutText().visit(ast.parse(source)))), source


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("release", RELEASES[1:])
def test_words_in_strings_and_comments_choose_no_release(release, language):
    def choices(words_by_page):
        edits, links = [], []
        for page, editions in RECORDS[release].items():
            added = '\nprint(f"{{1}} {0}")  # {0}'.format(words_by_page.get(page, "?"))
            for source in editions[language]["listings"]:
                edits.append((page, stored(release, source, added), None, True))
            for number, cell in enumerate(editions[language]["sandbox"]):
                links.append((page, {"code": cell["source"] + added, "cell": number} | named(release)))
        found = choose("forEdit", edits, language) + choose("forLink", links, language)
        return [(cell["release"], cell["source"]) for cell in found]

    def variables(page):
        code = "\n".join(old_cells.packed(page, "en")["texts"])
        return " ".join(sorted({*re.findall(r"^(\w+) = ", code, re.MULTILINE)}))

    assert choices({page: variables(page) for page in RECORDS[release]}) == choices({})


def test_an_edit_or_a_link_that_names_no_release_goes_to_one_that_stored_no_name():
    source, releases = "exercises.cheap_machines.check(...)", ["0.11.0", "0.12.0"]
    edits = [("planning", stored(release, source), None, True) for release in releases]
    assert [cell["release"] for cell in choose("forEdit", edits)] == releases
    links = [("planning", {"code": source, "cell": 0} | named(release)) for release in releases]
    assert [cell["release"] for cell in choose("forLink", links)] == releases


def test_an_edit_that_a_release_stored_with_a_similar_cell_still_finds_its_own():
    old, similar = (
        next(source for source in RECORDS[release]["planning"]["en"]["listings"] if "my_outages = " in source)
        for release in ("0.10.0", "0.11.0")
    )
    edits = [{"original": similar, "code": code + NOTE, "kind": "listing"} for code in (old, similar, "print(1)")]
    found = choose("forEdit", [("planning", edit, None, True) for edit in edits])
    assert [cell["release"] for cell in found] == ["0.10.0", "0.11.0", "0.11.0"]


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("release", RELEASES)
def test_a_saved_notebook_is_valid_and_has_an_edit_of_every_cell_in_its_place(release, language):
    editions = {page: editions.get(language, editions["en"]) for page, editions in RECORDS[release].items()}
    chapters = [
        (old_cells.packed(page, language), release, [stored(release, source) for source in edition["listings"]])
        for page, edition in editions.items()
        if edition["listings"]
    ]
    todays = for_download(nbformat.v4.new_notebook())
    for (*_, edits), saved in zip(chapters, in_node(SAVE, [todays, chapters]), strict=True):
        nbformat.validate(saved["whole"])
        setup, *code = (cell["source"] for cell in saved["whole"]["cells"] if cell["cell_type"] == "code")
        assert (setup, code, saved["leftOut"]) == (todays.cells[1].source, [edit["code"] for edit in edits], 0)


@pytest.mark.slow
@pytest.mark.parametrize("page", PAGES)
def test_each_distinct_edited_cell_runs_in_the_sandbox(packed, page):  # noqa: F811
    edits = {
        (release, language, number): call
        for language in ("en", "zh")
        for (release, number), call in sandbox_edits(page, language).items()
    }
    answers = ask_once(packed, "cells.answer", edits.values())
    for (release, language, number), call in edits.items():
        if number in NEVER_RAN_IN_SANDBOX.get((release, page, language), ()):
            assert "KeyError" in answers[call]
        else:
            assert "ds-answer-error" not in answers[call], f"Cell {number} of {release} ({language}) fails. {REMEDY}"


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("release", WITH_KERNEL)
def test_a_released_chapter_runs_in_the_kernel_with_every_cell_edited(release, language):
    # The kernel treats all chapters alike, and test_released_notebooks.py runs the code of the others.
    sources = [source + NOTE for source in RECORDS[release]["tools"][language]["listings"]]
    environment = os.environ | {"MPLBACKEND": "agg"}
    command = [sys.executable, "-c", RUN_IN_KERNEL]
    printed = subprocess.check_output(command, input=json.dumps(sources), encoding="utf-8", cwd=ROOT, env=environment)
    assert json.loads(printed.splitlines()[-1]) == {}, REMEDY


@pytest.mark.slow
@pytest.mark.parametrize("page", PAGES)
def test_every_step_of_each_distinct_shared_run_is_replayed(packed, page):  # noqa: F811
    released = [
        cell | {"release": release}
        for release in RELEASES[1:]
        for cell in read(PROMISES / "pages" / f"cells_{release}.json.gz")
        if cell["page"] == page
    ]
    sent = [(page, {"code": cell["code"], "cell": cell["number"]} | named(cell["release"])) for cell in released]
    found = choose("forLink", sent)
    broken = {}
    for function, is_drawn in (("cells.play", False), ("figure_to_game.play", True)):
        links = [
            (cell["code"], page, context(old), run)
            for cell, old in zip(released, found, strict=True)
            for run in cell["runs"]
            if old["isDrawn"] == is_drawn
        ]
        for (code, *_, run), answer in ask_once(packed, function, links).items():
            if f'class="ds-game" data-run="{run}"' not in answer:
                broken[code, run] = answer[:300]
    assert broken == {}, REMEDY
