"""`make site` links to JupyterLite only if it works, and a reader can work in it on a strict static host.

The wheels come from a mirror on this machine, in which scipy and matplotlib are placeholders.
"""

import json
import os
import shutil
import subprocess
import sys
import time
from functools import partial
from http.server import ThreadingHTTPServer
from threading import Thread

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from playwright.sync_api import expect

from tests.book import wheel_mirror
from tests.book.conftest import serving
from tests.book.term import SAVED_NOTEBOOKS, autosave, follow_link, nginx, restore, student
from tests.book.test_publishing import SUBPATH, StrictHost
from tests.repository import NOTEBOOKS, ROOT
from tools import paper
from tools.lectures import LECTURES
from tools.site import PARTS, UnavailableError, check, lite, notebooks, wheels
from tools.site.__main__ import build
from tools.site._built_pages import parse, read_page
from tools.site.check import PANEL, cells_of, open_notebook, run_cell

pytestmark = pytest.mark.browser
SPANNER, LAB = "whole_systems/spanner", "consistency/lab_etcd"
COMMIT = "transactions/two_phase_commit"
EDITED, UNTOUCHED, EARLIER = "consistency/consistency_models", "tools", "consistency/index"
OPENED = (SPANNER, LAB, COMMIT, EDITED, UNTOUCHED, EARLIER)
CORRECTION = "The teacher has corrected this chapter."
WITHOUT_SCIPY = """\
import numpy as np
from distlib import Dial, claim, dials
from distlib.figures.figure import Figure

def mean_roll(sides):
    return (sides + 1) / 2

def draw(sides):
    return Figure('<svg viewBox="0 0 30 30"></svg>', alt=f"The mean is {mean_roll(sides)}.", caption="A die.")

claim("mean roll", predicted=mean_roll(6), simulated=float(np.arange(1, 7).mean()))
dials(draw, Dial("sides", (4, 6, 8), 6))
"""


@pytest.fixture(scope="module")
def mirror(tmp_path_factory):
    subprocess.run([sys.executable, "-m", "pip", "install", "-r", ROOT / "requirements-site.txt"], check=True)
    folder = tmp_path_factory.mktemp("mirror")
    wheel_mirror.fill(folder)
    return folder


@pytest.fixture(scope="module")
def files(book, tmp_path_factory):
    """Return a folder with the notebooks that the tests open."""
    folder = tmp_path_factory.mktemp("files")
    lite.write_notebooks(folder, *(f"{chapter}.ipynb" for chapter in OPENED))
    dice = new_notebook(cells=[new_code_cell(WITHOUT_SCIPY)], metadata={"kernelspec": notebooks.KERNEL})
    nbformat.write(dice, folder / "dice.ipynb")
    return folder


@pytest.fixture(scope="module")
def publish(book, browser, mirror, files, tmp_path_factory):
    """Return a function that builds a site with a short PDF and one lecture, and returns its folder."""

    def publish(chapter=check.CHAPTER, path="", without=()):
        site = tmp_path_factory.mktemp("site")
        with pytest.MonkeyPatch.context() as patch, serving(mirror) as address:
            patch.setattr(wheels, "CACHE", tmp_path_factory.mktemp("cache"))
            patch.setattr(lite, "write_notebooks", partial(shutil.copytree, files))
            patch.setattr(paper, "PRINTED", ("book/index", f"chapters/{SPANNER}", f"chapters/{LAB}"))
            patch.setattr("tools.site.__main__.in_edition", lambda: {"paxos": LECTURES / "paxos.ipynb"})
            patch.setattr(check, "CHAPTER", chapter)
            parts = {*PARTS} - {*without} - (set() if paper.has_chinese_font(browser) else {"chinese-pdf"})
            build(book, site, browser, address + path, mirror / "pyodide-lock.json", parts)
        return site

    return publish


@pytest.fixture(scope="module")
def site(publish):
    return publish("dice.ipynb")


@pytest.fixture
def corrected(mirror, files, tmp_path, monkeypatch):
    """Return the folder of another JupyterLite, in which a chapter has been corrected."""

    def write_notebooks(folder):
        file = shutil.copytree(files, folder) / f"en/{UNTOUCHED}.ipynb"
        notebook = json.loads(file.read_bytes())
        notebook["cells"].append(new_markdown_cell(CORRECTION))
        file.write_text(json.dumps(notebook), "utf-8")

    monkeypatch.setattr(wheels, "CACHE", tmp_path / "cache")
    monkeypatch.setattr(lite, "write_notebooks", write_notebooks)
    lite.build(tmp_path / "corrected", str(mirror), mirror / "pyodide-lock.json")
    return tmp_path / "corrected"


@pytest.fixture
def visitor(site, browser):
    """Return a window on the site, below a subpath and under the documented policy, which may request nothing else."""
    requested = []
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(StrictHost, directory=str(site))) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        root = f"http://127.0.0.1:{server.server_port}{SUBPATH}/"
        with browser.new_context(base_url=root) as context:
            context.set_default_timeout(check.PATIENCE_MILLISECONDS)
            context.on("request", lambda request: requested.append(request.url))
            yield context.new_page()
        server.shutdown()
    heartbeat = root.replace(SUBPATH, "") + "api/service-worker-heartbeat"  # The service worker itself answers it.
    assert [address for address in requested if not address.startswith((root, heartbeat, "blob:", "data:"))] == []


def links(page, selector):
    return [link["href"] for link in parse(page.read_text("utf-8")).select(selector)]


def edit(page, index, source):
    page.evaluate(f"source => {PANEL}.model.cells.get({index}).sharedModel.setSource(source)", source)


def test_every_notebook_is_prepared_for_jupyterlite_in_both_languages(book, tmp_path):
    lite.write_notebooks(tmp_path)
    for language in ("en", "zh"):
        for chapter in NOTEBOOKS:
            notebook = json.loads((tmp_path / language / chapter.relative_to(ROOT / "chapters")).read_bytes())
            assert notebook["metadata"]["kernelspec"] == notebooks.KERNEL, chapter


def test_without_wheels_the_build_fails(publish):
    with pytest.raises(UnavailableError, match=r"(?s)could not be fetched.*WITHOUT=jupyterlite"):
        publish(path="/missing")


def test_after_a_failed_check_the_build_fails(publish, site, monkeypatch):
    monkeypatch.setattr(lite, "build", lambda folder, *_: shutil.copytree(site / "lite", folder))
    with pytest.raises(UnavailableError, match=r"(?s)is a placeholder.*WITHOUT=jupyterlite"):
        publish()


def test_a_site_that_leaves_out_jupyterlite_has_the_rest_and_no_link_to_it(publish):
    folder = publish(without=["jupyterlite", "chinese-pdf"])
    assert not (folder / "lite").exists()
    chapter = folder / f"chapters/{SPANNER}.html"
    assert links(chapter, "[href*='lite/'], [href$='slides.html']") == ["spanner.slides.html"]
    assert links(folder / "book/index.html", "a[href$=pdf]") == ["../whole_book.pdf"]


@pytest.mark.parametrize(("edition", "language", "up"), [("", "en", "../.."), ("zh", "zh", "../../..")])
def test_after_a_passed_check_the_chapter_and_its_experiment_link_to_the_notebook(site, edition, language, up):
    page = site / edition / f"chapters/{SPANNER}.html"
    address = f"{up}/lite/lab/index.html?path={language}/{SPANNER}.ipynb"
    assert links(page, "[href*='lite/']") == [address, address]
    assert links(page, ".how-to-run a") == [address]


def test_the_course_plan_links_to_a_lecture_and_its_handout(site):
    found = links(site / "book/teaching.html", "[href*='lectures/']")
    assert found == ["../lectures/paxos.html", "../lectures/paxos.pdf"]


def test_a_labs_deck_is_not_linked_and_its_address_leads_to_the_lab(site):
    assert links(site / f"chapters/{LAB}.html", "[href$='slides.html']") == []
    assert read_page(site / f"chapters/{LAB}.slides.html") == read_page(site / f"chapters/{LAB}.html")


def test_the_site_lacks_the_application_that_runs_code_from_a_link(site, book):
    assert [page.parent.name for page in site.glob("lite/*/index.html") if page.parent.name != "doc"] == ["lab"]
    assert list(book.rglob("jupyter-lite.json")) == []


def test_without_commit_wait_spanners_claim_fails(visitor):
    open_notebook(visitor, f"lite/lab/index.html?path=en/{SPANNER}.ipynb")
    code = {index: cell["source"] for index, cell in enumerate(cells_of(visitor)) if cell["cell_type"] == "code"}
    shard = next(index for index, source in code.items() if "class Shard(" in source)
    claim = next(index for index, source in code.items() if "commit wait gives external consistency" in source)

    def verdict():
        *_, outputs = (run_cell(visitor, index) for index in code if index <= claim)
        assert "error" not in [output["output_type"] for output in outputs]
        return str(outputs)

    assert "✓" in verdict()
    edit(visitor, shard, code[shard].replace("if earliest > timestamp", "if True"))
    assert "✗" in verdict()


def test_a_chinese_notebook_folds_solutions_translates_hints_and_shows_a_board(visitor):
    open_notebook(visitor, f"lite/lab/index.html?path=zh/{COMMIT}.ipynb")
    cells = cells_of(visitor)
    first = next(index for index, cell in enumerate(cells) if cell["cell_type"] == "code")
    solution = next(index for index, cell in enumerate(cells) if "hide-output" in cell["metadata"].get("tags", ()))
    exercise = next(index for index, cell in enumerate(cells) if cell["source"].endswith(".check(...)"))
    run_cell(visitor, first)
    assert run_cell(visitor, solution)[0]["data"]["text/html"].startswith("<details>")
    assert run_cell(visitor, exercise) == cells[exercise]["outputs"]
    edit(visitor, first, "from tqdm import trange\nfor _ in trange(3, delay=20): pass")
    assert run_cell(visitor, first) == []
    edit(visitor, first, "from distlib import board\nboard(tpc.banks(2))")
    run_cell(visitor, first)
    expect(visitor.locator(".jp-Cell.jp-mod-active [class*=db-]").first).to_be_visible()
    visitor.get_by_role("link", name="起始页").click()
    expect(visitor.get_by_text("Restart Kernel").last).to_be_visible()


def test_renaming_an_edited_notebook_brings_the_new_version(site, visitor):
    def opened():
        visitor.goto("lite/lab/index.html?path=dice.ipynb")
        visitor.wait_for_function(f"{PANEL}?.context?.isReady && {PANEL}.context.path === 'dice.ipynb'")
        return cells_of(visitor)[0]["source"]

    opened()
    edit(visitor, 0, "mine = 1")
    visitor.evaluate(f"{PANEL}.context.save()")
    path = site / "lite/files/dice.ipynb"
    notebook = json.loads(path.read_text("utf-8"))
    notebook["cells"][0]["source"] = "new = 2"
    path.write_text(json.dumps(notebook), "utf-8")
    assert opened() == "mine = 1"
    visitor.evaluate(f"{PANEL}.context.rename('mine.ipynb')")
    assert opened() == "new = 2"


def test_through_a_term_on_nginx_a_student_keeps_edits_and_gets_corrections(site, browser, corrected, tmp_path):
    public = shutil.copytree(site, tmp_path / "public")
    last_month = time.time() - 30 * 24 * 3600  # A browser would reuse such files for days without asking.
    for path in public.rglob("*"):
        os.utime(path, (last_month, last_month))

    with nginx(public, SUBPATH, tmp_path) as root:
        with student(browser, tmp_path / "profile", root) as page:
            restore(page, SAVED_NOTEBOOKS)
            follow_link(page, EDITED)
            first = next(index for index, cell in enumerate(cells_of(page)) if cell["cell_type"] == "code")
            edit(page, first, "6 * 7")
            assert run_cell(page, first)[0]["data"]["text/plain"] == "42"
            autosave(page)
            follow_link(page, UNTOUCHED)
            autosave(page)

        shutil.rmtree(public / "lite")
        shutil.copytree(corrected, public / "lite")

        with student(browser, tmp_path / "profile", root) as page:
            follow_link(page, EDITED)
            assert cells_of(page)[first]["source"] == "6 * 7"
            follow_link(page, UNTOUCHED)
            assert cells_of(page)[-1]["source"] == CORRECTION
            open_notebook(page, f"lite/lab/index.html?path=en/{EARLIER}.ipynb")
            assert cells_of(page)[0]["source"] == "My notes from last year."
