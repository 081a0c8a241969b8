"""Run a chapter in the built JupyterLite, so that the site never links to notebooks that don't work."""

from __future__ import annotations

import json
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import unquote, urlsplit

from playwright.sync_api import Browser, Error, Page, expect

from book.serve import make_server
from tools.site import ROOT, UnavailableError
from tools.site.notebooks import as_in_lite

CHAPTER = "en/whole_systems/spanner.ipynb"
"""Its model and experiment use scipy, and its dial uses matplotlib. It runs even if the edition omits it."""
PATIENCE_MILLISECONDS = 600_000
PANEL = "window.jupyterapp?.shell.currentWidget"


def open_notebook(page: Page, address: str) -> None:
    """Open a notebook, and wait until its kernel is ready."""
    page.goto(address)
    page.add_style_tag(content="* { animation: none !important; }")  # Without a graphics card, spinners are costly.
    page.wait_for_function(f"{PANEL}?.sessionContext?.session?.kernel?.status === 'idle'", polling=500)


def upload_chapter(page: Page, origin: str) -> str:
    """Put the chapter in this browser's own storage, as a reader could, and return its path there."""
    notebook = json.loads(as_in_lite(ROOT / "chapters" / CHAPTER.removeprefix("en/")))
    page.goto(f"{origin}/lab/index.html")
    page.wait_for_function("window.jupyterapp", polling=500)
    upload = """async ([path, content]) => {
      await jupyterapp.restored;
      await jupyterapp.serviceManager.contents.save(path, { type: "notebook", format: "json", content });
    }"""
    page.evaluate(upload, [Path(CHAPTER).name, notebook])
    return Path(CHAPTER).name


def cells_of(page: Page) -> list[dict[str, Any]]:
    """Return the cells of the open notebook."""
    return list(page.evaluate(f"{PANEL}.model.toJSON().cells"))


def run_cell(page: Page, index: int) -> list[dict[str, Any]]:
    """Run a cell of the open notebook, and return its outputs."""
    page.evaluate(f"""() => {{
      window.hasRun = false;
      ({PANEL}).content.activeCellIndex = {index};
      jupyterapp.commands.execute("notebook:run-cell").finally(() => window.hasRun = true);
    }}""")
    page.wait_for_function("hasRun", polling=100)  # Unlike `evaluate`, this has a timeout.
    return list(page.evaluate(f"{PANEL}.model.cells.get({index}).toJSON().outputs"))


def run_chapter(page: Page) -> None:
    """Run every cell and move every dial. Raise `UnavailableError` if a cell fails or a verdict changes."""
    for index, cell in enumerate(cells_of(page)):
        if cell["cell_type"] != "code":
            continue
        outputs = run_cell(page, index)
        for output in outputs:
            if output["output_type"] == "error":
                raise UnavailableError(f"the cell `{cell['id']}` raised {output['ename']}: {output['evalue']}")
        if cell["outputs"] and any((mark in str(outputs)) != (mark in str(cell["outputs"])) for mark in "✓✗"):
            raise UnavailableError(f"the cell `{cell['id']}` gave a different verdict from the book's")
        if "dials(" in cell["source"]:
            summary = page.locator(".jp-Cell.jp-mod-active .widget-html output")
            before = summary.text_content() or ""
            page.locator(".jp-Cell.jp-mod-active [role=slider]").first.press("ArrowRight")
            expect(summary, "the dial didn't redraw").not_to_have_text(before, timeout=PATIENCE_MILLISECONDS)


def check(browser: Browser, folder: Path) -> int:
    """Check the JupyterLite in a folder, and return the number of bytes that a reader downloads, uncompressed."""
    requested: set[str] = set()
    with make_server(folder) as server, browser.new_context() as context:
        Thread(target=server.serve_forever, daemon=True).start()
        context.on("request", lambda request: requested.add(request.url))
        context.set_default_timeout(PATIENCE_MILLISECONDS)
        page, origin, step = context.new_page(), f"http://127.0.0.1:{server.server_port}", "starting Python"
        try:
            path = CHAPTER if (folder / "files" / CHAPTER).exists() else upload_chapter(page, origin)
            open_notebook(page, f"{origin}/lab/index.html?path={path}")
            step = f"running {CHAPTER}"
            run_chapter(page)
        except (UnavailableError, Error, AssertionError) as error:
            raise UnavailableError(f"The check failed while {step}: {error}") from error
        finally:
            server.shutdown()
    files = {folder / unquote(urlsplit(address).path[1:]) for address in requested if address.startswith(origin)}
    return sum(file.stat().st_size for file in files if file.is_file())
