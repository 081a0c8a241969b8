"""The notebooks that JupyterLite stored under an earlier release get plain folds, and nothing else changes."""

from copy import deepcopy

import pytest

from tests.book.conftest import serving
from tests.book.term import SAVED_NOTEBOOKS, restore
from tests.repository import ROOT
from tests.tools.test_old_workbooks import OLD, TEXTS

NOTEBOOK = "en/consistency/index.ipynb"
READ = """([name, key]) => new Promise((resolve) => {
  indexedDB.open(name).onsuccess = ({ target: { result } }) => {
    result.transaction("files").objectStore("files").get(key).onsuccess = ({ target }) => resolve(target.result);
  };
})"""


def storage_with(texts):
    record = deepcopy(SAVED_NOTEBOOKS)
    cells = record["stores"]["files"][NOTEBOOK]["content"]["cells"]
    cells += [{"cell_type": "code", "source": OLD}, *({"cell_type": "markdown", "source": text} for text in texts)]
    return record


@pytest.mark.browser
def test_a_browser_converts_its_stored_folds_as_make_lab_does(browser, tmp_path):
    lite = tmp_path / "courses/book/lite"
    (lite / "lab").mkdir(parents=True)
    for name in ("lab/index.html", "jupyter-lite.json"):
        (lite / name).write_text("{}", "utf-8")
    with serving(tmp_path) as origin, browser.new_page(base_url=f"{origin}/courses/book/") as page:
        restore(page, storage_with(TEXTS))
        page.goto("lite/lab/index.html")
        page.evaluate((ROOT / "tools/site/old_folds.js").read_text("utf-8"))
        migrated = page.evaluate(READ, [SAVED_NOTEBOOKS["name"], NOTEBOOK])
    assert migrated == storage_with(TEXTS.values())["stores"]["files"][NOTEBOOK]
