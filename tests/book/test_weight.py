"""A first visit downloads little, although the theme that the book builds on is large."""

from __future__ import annotations

import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page

from tests.book.reader import Reader
from tests.book.test_extensions import load

IDLE_MILLISECONDS = 1500  # long enough for a page to start any download that the reader hasn't asked for


def first_visit(page: Page, book: Path, name: str) -> dict[str, int]:
    """Return the uncompressed size of each file that a page loads. The server counts, so workers are included."""
    files: set[str] = set()

    class Handler(SimpleHTTPRequestHandler):
        def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
            files.add(urlsplit(self.path).path.lstrip("/"))

    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Handler, directory=str(book))) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        page.goto(f"http://127.0.0.1:{server.server_port}/{name}", wait_until="networkidle")
        page.wait_for_timeout(IDLE_MILLISECONDS)
        server.shutdown()
    return {file: (book / file).stat().st_size for file in files}


@pytest.mark.browser
def test_the_cover_loads_less_than_a_megabyte_and_no_python(reader: Reader, book: Path) -> None:
    sizes = first_visit(reader.page, book, "book/index.html")
    assert [file for file in sizes if "worker" in file or "pyodide" in file] == []
    assert sum(sizes.values()) < 1_000_000, sorted(sizes.items(), key=lambda item: -item[1])[:5]


@pytest.mark.browser
def test_a_chapter_has_its_icons_without_loading_font_awesome_or_the_search_index(reader: Reader, book: Path) -> None:
    files = first_visit(reader.page, book, "chapters/background.html")
    assert [file for file in files if "fontawesome" in file or "searchindex" in file] == []
    masks = "icons => icons.map(icon => getComputedStyle(icon, '::before').maskImage.slice(0, 3))"
    assert set(reader.page.locator(".fa-solid, .fas").evaluate_all(masks)) == {"url"}


@pytest.mark.parametrize(
    ("css", "kept"),
    [
        (".used p,.unused p{top:0}", ".used p{top:0}"),
        (".used.unused{top:0}", ""),
        (":is(.used,.unused) p:not(.other){top:0}", ":is(.used,.unused) p:not(.other){top:0}"),
        ("@media print{.used{top:0}.unused{top:0}}", "@media print{.used{top:0}}"),
        ("@font-face{font-family:Icons}/*! A licence */", "/*! A licence */"),
    ],
)
def test_only_rules_that_cannot_match_are_dropped_from_a_style_sheet(css: str, kept: str) -> None:
    assert load("page_weight").lighter_style_sheet(css, {"used"}) == kept


def test_dropping_comments_keeps_every_line_that_has_code() -> None:
    code = '/* first */ one();\ntwo("a/*"); /* last */\n'
    assert load("page_weight").without_comments(f"  /* Two\n   * lines. */\n{code}/* The end. */\n") == code
