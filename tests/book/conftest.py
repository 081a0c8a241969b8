"""Fixtures for the browsers and for the built book, which is rebuilt on first use if it is out of date."""

from __future__ import annotations

import shutil
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect, sync_playwright

from book.serve import make_server
from make import CHROMIUM, PREVIEW
from tests.book.firefox import Firefox
from tests.book.playing import ONLY_WANTED_BOARDS
from tests.book.reader import DESK, PATIENCE_MILLISECONDS, SKIP_BETS, Reader
from tests.book.reading import Server, Tab
from tests.book.visitors import Visitor, in_chromium, in_firefox
from tests.platforms import IS_ROOT, exclusive
from tests.repository import ROOT

# Without these flags, Chromium contacts its own hosts at every start, which is irrelevant to the tests.
QUIET = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"]


@pytest.fixture(scope="session")
def book(pytestconfig: pytest.Config) -> Path:
    """Return the folder of the built pages. With `--chapter`, it has only the page that `make check-chapter` built."""
    if chapter := pytestconfig.option.chapter:
        folder = ROOT / PREVIEW / "_build" / "html"
        page, notebook = folder / f"chapters/{chapter}.html", ROOT / f"chapters/{chapter}.ipynb"
        is_current = page.exists() and page.stat().st_mtime >= notebook.stat().st_mtime
        assert is_current, f"The page is missing or out of date. Run  make check-chapter NAME={chapter}"
        return folder
    command = [sys.executable, "make.py", "book"]
    with exclusive(ROOT):  # so that parallel test processes build the book only once
        made = subprocess.run(command, cwd=ROOT, capture_output=True, encoding="utf-8", errors="replace", check=False)
    assert made.returncode == 0, f"the book does not build:\n{made.stdout[-4000:]}\n{made.stderr[-4000:]}"
    return ROOT / "build" / "_build" / "html"


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    # The headless shell is the same engine without the browser's own interface, so it opens a window more quickly.
    program = next(filter(None, map(shutil.which, CHROMIUM)), None)
    assert program, "these tests need Chromium or Chrome on the PATH; on Debian: apt-get install chromium"
    # Chromium refuses to run as root inside its sandbox. With hinting, the shell would space letters unlike a browser.
    arguments = [*QUIET, "--font-render-hinting=none"] + (["--no-sandbox"] if IS_ROOT else [])
    expect.set_options(timeout=PATIENCE_MILLISECONDS)
    with sync_playwright() as driver:
        chromium = driver.chromium.launch(executable_path=program, args=arguments)
        yield chromium
        chromium.close()


@pytest.fixture(scope="module")
def firefox(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Firefox]:
    program = shutil.which("firefox") or shutil.which("firefox-esr")
    if program is None:
        pytest.skip("there is no Firefox on the PATH; on Debian: apt-get install firefox-esr")
    window = Firefox(program, tmp_path_factory.mktemp("profile"))
    yield window
    window.close()


@pytest.fixture(scope="session")
def origins(book: Path) -> Iterator[dict[str, str]]:
    """Return the book's base URLs, both on disk and on a local server."""
    with serving(book) as server:
        yield {"file": book.as_uri(), "http": server}


@pytest.fixture
def reader(request: pytest.FixtureRequest, browser: Browser, origins: dict[str, str]) -> Iterator[Reader]:
    """Return a browser window. A test can choose its (origin, theme, viewport) through `indirect`."""
    origin, theme, viewport = getattr(request, "param", ("file", "light", DESK))
    window = Reader(browser, origins[origin], theme, viewport)
    yield window
    window.context.close()


@contextmanager
def serving(folder: Path) -> Iterator[str]:
    """Serve a directory on localhost, and yield its URL."""
    with make_server(folder) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def page(browser: Browser, origins: dict[str, str]) -> Iterator[Page]:
    """Open a browser page on the book, without animations."""
    page = browser.new_page(base_url=origins["http"], reduced_motion="reduce")
    page.add_init_script(SKIP_BETS)
    page.add_init_script(ONLY_WANTED_BOARDS)
    page.set_default_timeout(PATIENCE_MILLISECONDS)
    yield page
    page.close()


@pytest.fixture(scope="module")
def server(book: Path) -> Iterator[Server]:
    """Serve the book with a kernel, as `make read` does."""
    with Server(book) as running:
        yield running


@pytest.fixture
def tab(page: Page) -> Iterator[Tab]:
    """Return a driver for the cells in `page`, and check afterwards that no script has failed."""
    errors = []
    page.on("pageerror", lambda error: errors.append(error.stack))
    yield Tab(page.goto, page.evaluate)
    page.goto("about:blank")  # ends the kernel
    assert errors == []


@pytest.fixture(params=["chromium", "firefox"])
def visitor(request: pytest.FixtureRequest, origins: dict[str, str]) -> Iterator[Callable[[], Visitor]]:
    """Return a function that makes a visitor with empty storage, in each browser."""
    with ExitStack() as visitors:
        if request.param == "firefox":
            start = partial(in_firefox, request.getfixturevalue("firefox"))
        else:
            start = partial(in_chromium, request.getfixturevalue("browser"))
        yield lambda: visitors.enter_context(start(origins["http"]))


Look = Callable[[str], Any]


@pytest.fixture(scope="module", params=["chromium", "firefox"])
def look(request: pytest.FixtureRequest, origins: dict[str, str]) -> Iterator[Look]:
    """Open a chapter in each browser, and yield a helper that evaluates a JavaScript function in the page.

    The tests of a module share the page, so that its Python starts only once.
    """
    address = f"{origins['http']}/chapters/transactions/two_phase_commit.html"
    if request.param == "firefox":
        window: Firefox = request.getfixturevalue("firefox")
        window.open(address)
        yield window.evaluate
    else:
        browser: Browser = request.getfixturevalue("browser")
        page = browser.new_page()
        page.set_default_timeout(PATIENCE_MILLISECONDS)
        page.goto(address)
        yield page.evaluate
        page.close()
