"""Under `make read`, a reader edits and runs any cell, and loses no edit."""

import json
import re
from random import Random

import nbformat
import psutil
import pytest
from nbclient import NotebookClient
from playwright.sync_api import expect

from tests.book.reading import SHORT_CHAPTER, VOTING, Server, Tab, is_kernel
from tests.repository import ROOT, code_cells, read

pytestmark = pytest.mark.browser

EXPERIMENT = ".tag_experiment"
SPANNER = "chapters/whole_systems/spanner.html"
DIAL = """from distlib import dial, plot
def draw(size):
    with plot("x", "y", "A line.", alt=f"The cost is {cost(size)}.") as axes:
        axes.plot([0, size])
        axes.mark(1, size, drag="value")
dial(draw, "size", (1, 2), 1, limits=(0, 100))"""
INTERACT = """import ipywidgets, matplotlib.pyplot as plt
@ipywidgets.interact(share=(0, 1, 0.1), count=(1, 9), case=["a", "b"], grid=False)
def draw(share=0.5, count=3, case="a", grid=False):
    plt.plot([0, share])
    plt.show()
    print(share, count, case, grid)"""


@pytest.fixture(params=["chromium", "firefox"])
def either_tab(request):
    if request.param == "chromium":
        return request.getfixturevalue("tab")
    window = request.getfixturevalue("firefox")
    return Tab(window.open, window.evaluate)


@pytest.mark.journey
def test_edits_to_an_experiment_and_a_protocol_take_effect_and_survive_a_restart(book, either_tab):
    tab = either_tab
    with Server(book) as server:
        tab.open(server)
        five = tab.change(EXPERIMENT, r"\b3\b", "5")
        tab.run(EXPERIMENT)
        claim = tab.answer(".cell:not(.tag_experiment):has(.live pre)")
        assert "✓" in claim
        assert re.search(r"3[67]\.\d|0\.3[67]", claim)
        tab.open(server, SPANNER)
        hasty = tab.change("class Shard(", "if earliest > timestamp", "if True")
        assert re.search("✗.*Where your edit mattered", tab.run("class Shard("), re.DOTALL)
    with Server(book, server.port) as server:
        tab.open(server, SPANNER)
        assert tab.code("class Shard(") == hasty
        tab.open(server)
        assert tab.code(EXPERIMENT) == five


def test_an_edited_listing_reaches_the_check_below_it_and_reset_restores_the_book_without_a_restart(server, tab, page):
    tab.open(server)
    listing, check = "def on_store(self, client, turn, version):\n        answer", "with any 1 crash"
    assert "@listing" not in page.locator(".tag_listing").first.inner_text()
    tab.change(listing, r" +if version <= self.newest:\n.*\n", "")
    assert re.search("Your edit of Replica.on_store is in force.*✗", tab.run(listing), re.DOTALL)
    assert re.search(r'✗ No single copy.*"linearizable" fails.*Where your edit mattered', tab.answer(check), re.DOTALL)
    assert page.locator(".tag_protocol-check.out-of-date").count() == 0
    kernels = server.kernels()
    tab.press(listing, "Reset")
    assert re.fullmatch(r"✓(?!.*Your edit).*", tab.run(check), re.DOTALL)
    assert server.kernels() == kernels
    assert page.locator(".offer-to-edit, .needs-notebook").count() == 0  # which are for pages without a kernel
    tab.change(listing, "@listing", "# @listing")
    expect(page.get_by_text("Without its @listing line")).to_be_visible()


def test_a_page_at_rest_has_few_buttons_and_a_click_opens_an_editor(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    editable = page.locator(f"{EXPERIMENT}, .tag_live")
    assert page.get_by_role("button", name="Run", exact=True).count() == editable.count()
    expect(page.locator(".how-to-run").first).to_be_hidden()
    model = page.locator(".tag_model").first
    expect(model.locator(".kernel-edit")).to_have_text("Edit and run")
    model.locator(".cell_input pre").click()
    page.keyboard.press("Control+A")
    page.keyboard.insert_text("6 * 7")
    page.keyboard.press("Shift+Enter")
    expect(model.locator(".live pre")).to_have_text("42")


def marked(tab, count):
    """Return the numbers of those of the first cells whose results are marked as out of date."""
    return [number for number in range(count) if tab.do(number, "await idle(); return cell.matches('.out-of-date')")]


def test_an_edit_reruns_the_first_dependent_result_and_marks_the_other_dependent_ones(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    for number, code in enumerate(["def cost(size): return 2 * size", "'unrelated'", "cost(10)", "cost(100)", DIAL]):
        tab.write(number, code)
        tab.run(number)
    tab.change(0, "2", "3")
    tab.run(0)
    assert [tab.answer(2), tab.answer(3)] == ["30\n", "200\n"]
    assert marked(tab, 5) == [3, 4]
    assert tab.do(1, "return cell.querySelector('.cell-label') !== null")
    tab.press(3, "Update it")
    assert tab.answer(3) == "300\n"
    for typed, said in (("7.5", "The cost is 22.5."), ("1000", "must be between 0 and 100")):
        page.get_by_label("size: any number").fill(typed)
        page.keyboard.press("Enter")
        tab.wait_for(4, said)
    page.get_by_role("slider", name="size", exact=True).press("Home")
    tab.wait_for(4, "The cost is 3.")
    page.locator(".kernel-dials.ds-movable .ds-scroll > svg").click(position={"x": 300, "y": 5})
    tab.wait_for(4, "The cost is 6.")


def test_a_result_is_marked_when_its_own_code_changes_or_an_edit_that_it_needs_runs_again(server, tab):
    tab.open(server, SHORT_CHAPTER)
    for number, code in enumerate(["import random", "sample = random.random()", "sample", "'unrelated'"]):
        tab.write(number, code)
    for number in (2, 3, 1):
        tab.run(number)
    assert marked(tab, 4) == [2]
    tab.run(2)
    tab.write(3, "'changed'")
    assert marked(tab, 4) == [3]
    tab.write(3, "import time; print(6 * 7, flush=True); time.sleep(1); 'late'")
    tab.start(3)
    tab.wait_for(3, "42")
    tab.press(3, "Reset")
    assert "late" not in tab.answer(3) or marked(tab, 4) == [3]


def test_an_edit_that_nothing_needs_labels_the_books_results_and_fades_none(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    tab.change(0, r"\Z", "\nunused = 1")
    tab.run(0)
    assert page.locator(".out-of-date").count() == 0
    assert tab.do(EXPERIMENT, "return cell.querySelector('.cell-label + .cell_output') !== null")
    tab.press(0, "Reset")
    assert page.locator(".cell-label").count() == 0


def test_a_cell_runs_once_until_the_reader_restarts_python(server, tab, tmp_path):
    tab.open(server, SHORT_CHAPTER)
    tab.write(0, f"path = {str(tmp_path / 'runs')!r}\nwith open(path, 'a') as file: file.write('x')")
    tab.write(1, "print(open(path).read())")
    assert [tab.run(1), tab.run(1)] == ["x\n", "x\n"]
    tab.press(1, "Restart Python")
    assert tab.answer(1) == "xx\n"


SHARED = """import numpy as np
from distlib.consistency import voting as vote
np.random.seed(7)
generator, times = np.random.default_rng(1), np.arange(100.0)
class Shop: price = 1
def cap(values, most): values[values > most] = most
def show(): print(times.sum(), generator.integers(999), np.random.randint(999), Shop.price, repr(vote.Replica()))"""
EDITS = [
    "cap(times, {})",
    "generator.random({})",
    "np.random.seed({})",
    "Shop.price += {}",
    "vote.Replica.__repr__ = lambda self, old=vote.Replica.__repr__: old(self) + '{}'",
    "%%time\ntimes = times + {}",
]


def test_edits_give_the_outputs_of_a_notebook_that_runs_from_the_top(server, tab):
    chance, sources = Random(0), [SHARED, "show()", "show()", "show()"]
    tab.open(server, SHORT_CHAPTER)
    for number, source in enumerate(sources):
        tab.write(number, source)
    for edit in chance.sample(EDITS, len(EDITS)):
        edited = chance.choice([1, 2])
        sources[edited] = f"{edit.format(chance.randrange(2, 90))}\nshow()"
        tab.write(edited, sources[edited])
        notebook = nbformat.v4.new_notebook(cells=[*map(nbformat.v4.new_code_cell, sources)])
        NotebookClient(notebook).execute()
        for number in (chance.choice([1, 2, 3]), 3):
            printed = "".join(output.text for output in notebook.cells[number].outputs)
            assert tab.run(number).splitlines()[0] == printed.splitlines()[0], sources


def test_the_cells_above_run_while_the_reader_types(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    tab.change(EXPERIMENT, "^", "%%time\n")
    expect(page.locator(".kernel-progress")).to_contain_text("Running the cells above")
    expect(page.locator(".kernel-progress")).to_have_count(0)
    assert "Wall time" in tab.run(EXPERIMENT)


def test_the_cells_above_run_when_the_reader_approaches_an_experiment_but_not_when_a_link_does(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    tab.do(EXPERIMENT, "cell.scrollIntoView(); for (const _ of [1, 2, 3]) await new Promise(requestAnimationFrame)")
    assert page.locator(".kernel-progress").count() == 0
    page.mouse.wheel(0, -1000)
    expect(page.locator(".kernel-progress")).to_contain_text("Running the cells above")
    tab.write(1, "6 * 7")
    assert tab.run(1) == "42\n"


def test_a_saved_notebook_has_no_outputs_from_the_first_edit_onwards(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    mine = tab.change(EXPERIMENT, "$", " # mine")
    for save in (
        lambda: tab.press(EXPERIMENT, "Save the notebook"),
        lambda: page.locator("a[href*=_sources]").first.dispatch_event("click"),
    ):
        with page.expect_download() as download:
            save()
        cells = code_cells(json.loads(download.value.path().read_text(encoding="utf-8")))
        edited = [cell["source"] for cell in cells].index(mine)
        assert any(cell["outputs"] for cell in cells[:edited])
        assert not any(cell["outputs"] for cell in cells[edited:])
    assert "run it before you hand it in" in tab.status(EXPERIMENT)


def test_tab_indents_the_selected_lines(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    tab.write(EXPERIMENT, "a = 1\nb = 2\nc = 3")
    tab.do(EXPERIMENT, "editor(cell).focus(); editor(cell).setSelectionRange(2, 12)")
    page.keyboard.press("Tab")
    assert tab.code(EXPERIMENT) == "    a = 1\n    b = 2\nc = 3"
    page.keyboard.press("Shift+Tab")
    assert tab.code(EXPERIMENT) == "a = 1\nb = 2\nc = 3"


def test_a_dropped_connection_is_not_blamed_on_the_server(server, tab, page):
    page.add_init_script("WebSocket = class extends WebSocket { constructor(to) { window.socket = super(to); } }")
    tab.open(server, SHORT_CHAPTER)
    tab.write(1, "import time; print(6 * 7, flush=True); time.sleep(100)")
    tab.start(1)
    tab.wait_for(1, "42")
    page.evaluate("socket.close()")
    assert "connection to Python was lost" in tab.status(1)


def test_stopping_the_server_while_a_cell_runs_prints_no_traceback(book, tab, capfd):
    with Server(book) as server:
        tab.open(server, SHORT_CHAPTER)
        tab.write(1, "import signal, time; signal.signal(2, signal.SIG_IGN); print(6 * 7, flush=True); time.sleep(1)")
        tab.start(1)
        tab.wait_for(1, "42")
    assert "Traceback" not in capfd.readouterr().err


def test_leaving_while_the_kernel_starts_prints_no_traceback(book, tab, page, capfd):
    with Server(book) as server:
        tab.open(server, SHORT_CHAPTER)
        with page.expect_websocket():
            tab.write(0, "1")
        kernels = server.kernels()
        page.goto("about:blank")
        assert psutil.wait_procs(kernels, timeout=60)[1] == []
    assert "Traceback" not in capfd.readouterr().err


def test_errors_name_their_line_and_their_cell_and_a_failed_claim_prints(server, tab):
    tab.open(server, SHORT_CHAPTER)
    tab.write(0, "import math  # Many cells begin like this.\nsize = 0\nshare = 1 / size")
    tab.write(1, "share")
    assert tab.run(1) == "Line 3: share = 1 / size\nZeroDivisionError: division by zero"
    assert "in a cell above. size = 0" in tab.status(1)
    tab.write(0, "share = (")
    assert "SyntaxError" in tab.run(0)
    assert "SyntaxError" in tab.run(1)
    tab.write(0, "share = 1")
    tab.write(1, "from distlib import claim\nclaim('wrong', predicted=9, simulated=[1, 1.01] * 50)\nprint('goes on')")
    assert re.search("(?s)✗.*goes on", tab.run(1))


def test_an_error_inside_the_books_code_points_to_the_readers_own_line(server, tab):
    tab.open(server)
    tab.change(EXPERIMENT, "read_quorum = 1", "read_quorum = 6")
    assert re.match(r"Line \d+: stale \+= reloads", tab.run(EXPERIMENT))
    assert "cell above" not in tab.status(EXPERIMENT)
    tab.press(EXPERIMENT, "Reset")
    tab.change("class Replica", "if version", "if verison")
    assert re.findall(r"Line \d+: .*", tab.run("class Replica")) == ["Line 11: if verison <= self.newest:"]


def test_a_cell_of_the_book_that_an_edit_breaks_is_named_but_blocks_nothing(server, tab):
    tab.open(server, SHORT_CHAPTER)
    tab.change(0, "$", "\nprint = None")
    tab.write(EXPERIMENT, "6 * 7")
    assert tab.run(EXPERIMENT) == "42\n"
    assert "A cell above stopped with TypeError" in tab.status(EXPERIMENT)


def test_a_progress_bar_overwrites_its_line(server, tab):
    tab.open(server, SHORT_CHAPTER)
    tab.write(1, r"import sys; print('first\n10%', '20%', '100%', sep='\r', file=sys.stderr)")
    assert tab.run(1) == "first\n100%\n"


def test_every_kind_of_failure_is_explained_and_loses_no_edit(book, tab, page):
    with Server(book) as server:
        tab.open(server, SHORT_CHAPTER)
        for code, words in {
            "while True: print('again' * 1000)": "too much output",
            "while True: display(1)": "too much output",
            "import os; os._exit(1)": "Python has stopped unexpectedly",
        }.items():
            tab.write(1, code)
            tab.run(1)
            assert words in tab.status(1)
        endless = "import time\nprint(6 * 7, flush=True)\nwhile True: time.sleep(1)"
        for code in (endless, f"import signal; signal.signal(signal.SIGINT, signal.SIG_IGN)\n{endless}"):
            tab.write(1, code)
            tab.start(1)
            tab.wait_for(1, "42")
            tab.wait_for(1, "Running for")
            tab.press(1, "Stop")
            assert tab.status(1) == "Stopped."
        tab.write(1, endless)
        tab.start(1)
        tab.wait_for(1, "42")
        kernels = server.kernels()
    assert kernels
    assert not any(map(is_kernel, kernels))
    assert "server has stopped" in tab.status(1)
    tab.write(1, "1 + 1")
    with Server(book, server.port) as server:
        tab.run(1)
        assert "first open the full address" in tab.status(1)
        with page.expect_popup() as new_tab:
            page.evaluate("(address) => void open(address)", server.address)
        new_tab.value.wait_for_url("**/book/index.html")
        new_tab.value.close()
        assert tab.run(1) == "2\n"
        kernels = server.kernels()
        page.reload()
        assert psutil.wait_procs(kernels, timeout=60)[1] == []
        assert (tab.code(1), tab.answer(1)) == ("1 + 1", "2\n")


def test_an_edit_is_listed_after_its_experiment_has_been_rewritten(server, tab, page):
    def last_edition(route):
        html = re.sub(r"(?s)(tag_experiment.*?<pre>).*?(</pre>)", r"\1my_bet = np\2", route.fetch().text(), count=1)
        route.fulfill(body=html, content_type="text/html")

    tab.open(server, SHORT_CHAPTER)
    page.route(f"**/{SHORT_CHAPTER}", last_edition, times=1)
    page.reload()
    tab.change(EXPERIMENT, "my_bet = np", "import scipy; scipy.constants.minute")
    page.reload()
    (listed,) = page.locator(".old-edit > pre").all_text_contents()
    tab.write(EXPERIMENT, listed)
    assert tab.run(EXPERIMENT) == "60.0\n"


def test_a_bet_reaches_the_kernel_and_survives_an_edit_of_its_cell(server, tab, page):
    page.goto(f"{server.origin}/{VOTING}?token={server.token}")
    page.locator("form.bet input").fill("7")
    page.keyboard.press("Enter")
    assert "your bet: 7" in tab.run("your bet")
    edited = tab.change("my_bet =", "my_bet = 7", "my_bet = 8")
    page.reload()
    assert tab.code("my_bet =") == edited
    tab.wait_for("your bet", "out of date")


def test_the_calculator_and_a_board_work_in_the_page(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    tab.write(1, "from distlib.planning.calculator import calculator\ncalculator()")
    tab.run(1)
    summary = page.locator(".kernel-dials output")
    before = summary.text_content()
    page.get_by_label("failover time: any number").fill("123")
    page.keyboard.press("Enter")
    expect(summary).not_to_have_text(before)
    tab.write(1, "from distlib import board\nfrom distlib.puzzles import puzzle\nboard(**puzzle('one yes'))")
    tab.run(1)
    page.locator(".db-widget button.db-letter").first.click()
    expect(page.locator(".db-widget [data-do=undo]")).to_be_enabled()


def test_a_plain_interact_and_a_choice_between_cases_work_in_the_page(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    tab.write(1, INTERACT)
    tab.run(1)
    tab.wait_for(1, "0.5 3 a False")  # The output appears once its image is decoded.
    page.get_by_role("slider", name="share").press("ArrowRight")
    page.get_by_role("slider", name="count").press("End")
    page.get_by_role("combobox", name="case").select_option("b")
    page.get_by_role("checkbox", name="grid").check()
    tab.wait_for(1, "0.6 9 b True")
    expect(page.locator(".kernel-dials pre, .kernel-dials img")).to_have_count(2)
    tab.write(2, DIAL.replace("cost(size)", "size").replace("(1, 2), 1, limits=(0, 100)", "('low', 'high'), 'low'"))
    tab.run(2)
    page.locator(".kernel-dials .ds-choices").get_by_text("high").click()
    tab.wait_for(2, "The cost is high.")


def test_an_image_that_is_slow_to_decode_does_not_replace_a_later_output(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    page.evaluate(
        "() => { window.decoding = []; Image.prototype.decode = () => new Promise((done) => decoding.push(done)); }"
    )
    tab.write(1, INTERACT)
    tab.run(1)
    earlier = page.evaluate("decoding.length")
    page.get_by_role("slider", name="share").press("ArrowRight")
    finish_later_ones = f"decoding.splice({earlier}).forEach((done) => done())"
    tab.do(1, f"await until(() => {{ {finish_later_ones}; return cell.innerText.includes('0.6 3 a'); }})")
    page.evaluate("decoding.forEach((done) => done())")
    assert "0.6 3 a False" in tab.answer(1)


def test_the_chinese_edition_answers_in_chinese(server, tab):
    tab.open(server, f"zh/{SHORT_CHAPTER}")
    tab.write(1, "from distlib.puzzles import puzzle\nprint(explore(**puzzle('one yes')))")
    assert "状态" in tab.run(1)
    tab.wait_for(1, "重启")
    for mark, samples in (("✗", "[1, 1.01] * 50"), ("?", "[5, 13] * 5")):
        tab.write(1, f"from distlib import claim\nclaim('延迟', predicted=9, simulated={samples})")
        assert re.fullmatch(f"[{mark}][^a-z]+", tab.run(1))


def test_each_edition_keeps_its_edit_and_offers_the_other_one(server, tab):
    tab.open(server, f"zh/{SHORT_CHAPTER}")
    chinese = tab.change(EXPERIMENT, "$", " # first")
    tab.open(server, SHORT_CHAPTER)
    assert "other language's edition" in tab.status(EXPERIMENT)
    tab.press(EXPERIMENT, "Earlier version")
    assert tab.code(EXPERIMENT) == chinese
    tab.write(EXPERIMENT, "second = 2")
    tab.open(server, f"zh/{SHORT_CHAPTER}")
    assert tab.code(EXPERIMENT) == chinese


def test_without_a_kernel_an_exercise_is_told_where_it_can_use_the_model(page):
    page.goto("/chapters/fault_tolerance/checkpointing.html")
    cell = page.locator(".tag_live", has_text="exercises.interval").element_handle()
    for name, is_in_chapter in (("young_interval", True), ("old_interval", False)):
        cell.query_selector("textarea").fill(f"{name}(3, 600)")
        cell.query_selector(".live > button").click()
        cell.wait_for_selector(f".live pre:has-text('{name}')")
        assert ("make read" in cell.query_selector("[role=status]").text_content()) == is_in_chapter


@pytest.mark.parametrize("origin", ["file", "http"])
def test_without_a_kernel_an_experiment_says_how_to_run_it(page, origins, origin):
    page.goto(f"{origins[origin]}/{SHORT_CHAPTER}")
    expect(page.locator(EXPERIMENT).first.get_by_text("make read")).to_be_visible()
    assert page.locator(f"{EXPERIMENT} textarea").count() == 0


def test_every_cell_of_the_chapter_on_the_tools_runs_in_the_page_and_prints_what_the_book_shows(server, tab):
    path = ROOT / "chapters/tools.ipynb"
    cells = code_cells(read(path))
    tab.open(server, path.relative_to(ROOT).with_suffix(".html").as_posix())
    assert tab.do(0, "return all.length") == len(cells)
    wrong = {}
    for number, cell in enumerate(cells):
        answer = tab.run(number)
        printed = "".join("".join(output.get("text", "")) for output in cell["outputs"])
        missing = [line for line in printed.splitlines() if line not in answer]
        if tab.status(number) != "Done." or missing or (cell["outputs"] and not answer):
            wrong[number] = tab.status(number), missing, answer[:300]
    assert wrong == {}
