"""Record what a reader's browser stores under `make read`: a bet, and edits to each kind of cell.

Run this script in a checkout of the release, after `make book`::

    PYTHONPATH=. python PATH/TO/tests/promise/record_stored.py 0.9.0

It writes `pages/stored_0.9.0.json` next to itself, which `tests/book/test_stored.py` opens in today's pages.
"""

import json
import shutil
import sys
from pathlib import Path

from playwright.sync_api import sync_playwright

from make import CHROMIUM
from tests.book.reading import VOTING, Server, Tab
from tests.platforms import IS_ROOT
from tests.repository import ROOT

HERE = Path(__file__).resolve().parent
CELLS = {"live": ".tag_live", "experiment": ".tag_experiment", "listing": ".tag_model"}


def visit(page, server):
    """Place a bet, and give each kind of cell an edit and an earlier version. Return the browser's storage."""
    page.goto(f"{server.origin}/{VOTING}?token={server.token}")
    page.locator("form.bet input").fill("7")
    page.keyboard.press("Enter")
    tab = Tab(page.goto, page.evaluate)
    for kind, cell in CELLS.items():
        tab.write(cell, f"print('an earlier {kind}')")
        tab.press(cell, "Reset")
        tab.change(cell, r"\Z", f"\n# my {kind}")
    storage = page.evaluate("({ ...localStorage })")
    storage.pop("kernel key", None)
    return storage


def main(release):
    with Server(ROOT / "build/_build/html") as server, sync_playwright() as driver:
        options = ["--no-sandbox"] if IS_ROOT else []
        program = next(filter(None, map(shutil.which, CHROMIUM)))
        browser = driver.chromium.launch(executable_path=program, args=options)
        storage = visit(browser.new_page(), server)
    text = json.dumps({"storage": {"en": storage}}, ensure_ascii=False, indent=1, sort_keys=True)
    (HERE / "pages" / f"stored_{release}.json").write_text(text + "\n", "utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
