"""Test a first JupyterLab session in a real browser: read, run, move a dial, edit, answer an exercise and return."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_markdown_cell, new_notebook
from playwright.sync_api import Browser, Locator, Page, expect

from tests.book.reader import DESK, Reader
from tests.repository import ROOT
from tools._lab.links import link_to_cells
from tools.chapter import KERNEL
from tools.site.check import PANEL

pytestmark = pytest.mark.browser


@contextmanager
def jupyterlab(workbook: Path) -> Iterator[str]:
    """Start JupyterLab on a private copy of the book, and yield the URL that it prints."""
    command = [sys.executable, "-m", "tools.lab", str(workbook), "--no-browser"]
    command.append("--expose-app-in-browser")
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True) as lab:
        try:
            assert lab.stdout is not None
            told = lab.stdout.readline()
            found = re.fullmatch(r"If no browser opens, go to (http://127\.0\.0\.1:\d+/\?token=\S+) .*\n", told)
            assert found, told
            yield found[1]
        finally:
            lab.terminate()
            try:
                lab.wait(timeout=60)
            finally:
                lab.kill()


@pytest.fixture(scope="module")
def workbook(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("lab") / "workbook"


@pytest.fixture(scope="module")
def shared_address(workbook: Path) -> Iterator[str]:
    with jupyterlab(workbook) as address:
        yield address


@pytest.fixture
def address(shared_address: str, workbook: Path) -> str:
    """Return the URL of a JupyterLab that the tests share, after making it forget which files were open."""
    for workspace in workbook.glob(".jupyter/lab/workspaces/*"):
        workspace.unlink()
    return shared_address


@pytest.fixture
def own_address(tmp_path: Path) -> Iterator[str]:
    """Return the URL of a new JupyterLab, for a test that saves a chapter."""
    with jupyterlab(tmp_path / "workbook") as address:
        yield address


def cell(page: Page, words: str) -> Locator:
    """Return the code cell whose source contains the given text, after scrolling it into view."""
    page.wait_for_function(f"{PANEL}?.content.widgets?.length > 1")
    # JupyterLab renders only the cells that are near the visible part of the notebook.
    index = page.evaluate(
        f"""async words => {{
          const notebook = {PANEL}.content;
          const matches = ({{ model }}) => model.type === "code" && model.sharedModel.source.includes(words);
          await notebook.scrollToCell(notebook.widgets.find(matches), "center");
          return notebook.widgets.findIndex(matches);
        }}""",
        words,
    )
    return page.locator(f".jp-Notebook .jp-CodeCell[data-windowed-list-index='{index}']")


def change(page: Page, line: str, new: str) -> None:
    """Replace one line of code."""
    cell(page, line).locator(".cm-line", has_text=line).click()
    page.keyboard.press("Home")
    page.keyboard.press("Shift+End")
    page.keyboard.insert_text(new)


def test_a_reader_can_run_edit_save_and_reopen_a_chapter(browser: Browser, own_address: str) -> None:
    reader = Reader(browser, own_address, "light", DESK)
    page = reader.page
    page.goto(own_address)
    page.get_by_role("link", name="Two-phase commit", exact=True).click()
    # An untrusted notebook would show images, which don't follow the theme.
    expect(cell(page, "tpc.crash_dial").locator(".ds-figure svg")).to_be_visible()
    expect(page.locator("#jp-main-statusbar")).to_contain_text("Idle")

    came_out = cell(page, 'print("your bet:"').locator(".jp-OutputArea-output")
    expect(came_out).to_have_count(0)  # there is no output until the reader runs the cell

    change(page, "predicted_ms = 1000", "predicted_ms = 1000 * mean_latency(50, delay, 0.009)")
    change(page, "exercises.regions", "tpc.exercises.regions.check(45)")
    page.get_by_role("menuitem", name="Run", exact=True).click()
    page.get_by_role("menuitem", name="Run All Cells", exact=True).click()
    page.wait_for_function(f"{PANEL}.content.widgets.every(({{ model }}) => model.executionCount !== null)")
    cell(page, 'print("your bet:"')
    expect(came_out).to_contain_text("your bet:")
    exercise = cell(page, "exercises.regions")
    expect(exercise).to_contain_text("Not yet.")
    cell(page, "p99 commit latency")
    expect(page.locator(".jp-OutputArea", has_text="p99 commit latency")).to_contain_text("If this check is the book's")
    change(page, "exercises.regions", "tpc.exercises.regions.check(90)")
    page.keyboard.press("Shift+Enter")
    expect(exercise).to_contain_text("Right:")

    dial = cell(page, "tpc.crash_dial")
    dial.get_by_role("slider").press("End")
    expect(dial.locator("output")).to_contain_text("p1 committed")
    dial.get_by_placeholder("any number").fill("0.5")
    page.keyboard.press("Enter")
    expect(dial.get_by_text("0.5 ms")).to_be_visible()

    page.get_by_role("menuitem", name="File", exact=True).click()
    page.locator(".lm-Menu-item[data-command='docmanager:save']").click()
    expect(page.locator(".lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)
    page.reload()
    cell(page, "tpc.crash_dial").get_by_role("slider").press("Home")
    expect(dial.locator("output")).to_have_text("Final state: coordinator is down.")
    expect(cell(page, "exercises.regions")).to_contain_text("Right:")
    assert reader.foreign == []
    # On a busy machine, JupyterLab warns that its own startup is slow.
    assert [told for told in reader.complaints if "to activate" not in told] == []
    reader.context.close()


def test_jupyterlab_does_not_load_the_kernel_that_make_site_installs(browser, address, workbook):
    name = "@jupyterlite/pyodide-kernel-extension"
    extension = workbook / ".jupyter/data/labextensions" / name
    extension.mkdir(parents=True)
    package = {"name": name, "version": "1.0.0", "jupyterlab": {"_build": {"load": "a.js", "extension": "./a"}}}
    (extension / "package.json").write_text(json.dumps(package), "utf-8")
    with browser.new_context() as context:
        page, requested = context.new_page(), []
        page.on("request", lambda request: requested.append(request.url))
        page.goto(address)
        expect(page.get_by_role("menuitem", name="Run", exact=True)).to_be_visible(timeout=60_000)
    assert any("/extensions/anywidget/" in url for url in requested)
    assert [url for url in requested if name in url] == []


def test_a_link_shows_its_section_on_the_first_click(browser, address, workbook) -> None:
    sections = {
        "Paxos on one page": "consistency/paxos.ipynb#paxos-on-one-page",
        "Model checking": "tools.ipynb#model-checking-explore",
        "Happens-before": "consistency/timestamps.ipynb#happens-before-and-logical-clocks",
        "On Monday morning": "background.ipynb#on-monday-morning",
    }
    links = ", ".join(f"[{title}]({target})" for title, target in sections.items())
    text = new_markdown_cell(links)
    link_to_cells(text, ROOT / "chapters/links.ipynb")
    nbformat.write(new_notebook(cells=[text], metadata={"kernelspec": KERNEL}), workbook / "links.ipynb")
    reader = Reader(browser, address, "light", DESK)
    page = reader.page
    page.goto(address.replace("/?", "/lab/tree/links.ipynb?"))
    for title in sections:
        page.get_by_role("tab", name="links.ipynb").click()
        page.get_by_role("link", name=title, exact=True).click()
        heading = page.get_by_role("heading", name=re.compile(f"^{title}")).first
        expect(heading).to_be_in_viewport()
        expect(page.locator("#jp-main-statusbar")).to_contain_text("Idle")
        expect(heading).to_be_in_viewport()  # The cells that have appeared since mustn't have pushed it away.
    reader.context.close()


def test_the_login_cookie_belongs_to_a_path_that_only_the_token_reveals(browser, address) -> None:
    with browser.new_context() as reader, browser.new_context() as other:
        assert reader.request.get(address).ok
        (path,) = {cookie["path"] for cookie in reader.cookies()}
        for page in ("", "lab", "login", "api", "api/kernels", "static/missing", "?token=wrong"):
            reply = other.request.get(address.partition("?")[0] + page)
            assert reply.status == 403
            assert path.strip("/") not in f"{reply.url} {reply.headers} {reply.text()}"
        kernels = other.request.get(address.replace("/?", "/api/kernels?"), max_redirects=0).json()
        assert isinstance(kernels, list)  # A refusal is a dictionary, and the other tests may have left kernels.


def test_a_stored_notebook_shows_its_figures_although_it_is_untrusted(browser, address, workbook) -> None:
    shutil.copy(ROOT / "chapters/consistency/voting.ipynb", workbook / "downloaded.ipynb")
    reader = Reader(browser, address, "light", DESK)
    page = reader.page
    page.goto(address.replace("/?", "/lab/tree/downloaded.ipynb?"))
    figure = cell(page, "spacetime(without").locator(".jp-OutputArea:not(:has(.jp-mod-trusted)) img.ds-drawing").first
    expect(figure).not_to_have_js_property("naturalWidth", 0)
    reader.context.close()


def test_the_board_widget_plays_a_game_and_a_replay_in_the_theme_of_jupyterlab(browser: Browser, address: str) -> None:
    reader = Reader(browser, address, "light", DESK)
    page = reader.page
    page.goto(address)
    page.get_by_role("link", name="Two-phase commit", exact=True).click()
    expect(page.locator("#jp-main-statusbar")).to_contain_text("Idle")
    imports = "from distlib import board; from distlib.puzzles import puzzle"
    change(page, "exercises.regions", f'{imports}; board(**puzzle("one yes"))')
    page.keyboard.press("Control+Enter")

    board = page.locator(".db-widget")
    board.locator("button.db-letter", has_text="Pay Bob").press("Enter")
    expect(board).to_contain_text("Alice ?, Bob ?")  # the kernel has computed the next scene
    expect(board).to_have_css("color-scheme", "light")
    page.emulate_media(color_scheme="dark")  # the book's settings make JupyterLab follow the system's theme
    expect(board).to_have_css("color-scheme", "dark")

    run = 'explore(**puzzle("one yes"), stop_at_violation=True).violations["all or nothing"]'
    change(page, imports, f"from distlib import explore; board({run})")
    page.keyboard.press("Control+Enter")
    board.get_by_role("button", name="Next step").press("Enter")
    expect(board).to_contain_text("Coordinator gets “Pay Bob”")
    expect(board.get_by_role("img", name="Space-time diagram")).to_be_visible()
    assert reader.foreign == []
    reader.context.close()
