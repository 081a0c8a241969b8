"""Test the output and the sandbox of live cells in Chromium and Firefox.

A shared link can contain untrusted code, so its output is untrusted too. These tests use output that tries to run a
script in the page, which would set a marker, and code that tries to contact a server started by the test.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from tests.book.conftest import Look

pytestmark = pytest.mark.browser

MARK = "window.marked = true"
TRIES = {
    "an attribute": f'<img src="x" onerror="{MARK}">',
    "a button": f'<button onfocus="{MARK}" data-run="a">Press</button>',
    "a drawing": f'<svg viewBox="0 0 9 9" onload="{MARK}"><script>{MARK}</script><text x="1">words</text></svg>',
    "a link in a drawing": f'<svg><a href="javascript:{MARK}"><text y="9">words</text></a></svg>',
    "a page in a drawing": f"<svg><foreignObject><iframe srcdoc='<script>parent.{MARK}</script>'>",
    "a caption": f'<figure class="ds-figure"><figcaption>A run<img src="x" onerror="{MARK}"></figcaption></figure>',
}
SHOW = """async () => {
  const place = document.createElement("div");
  document.querySelector("article").append(place);
  const show = %s;
  show(place, %r);
  place.querySelector("a")?.dispatchEvent(new MouseEvent("click"));
  place.querySelector("button")?.focus();
  await new Promise((resolve) => setTimeout(resolve, 300));
  return String(Boolean(window.marked));
}"""


def test_cell_output_cannot_run_scripts(look: Look) -> None:
    for where, html in TRIES.items():
        assert look(SHOW % ("book.showAnswer", html)) == "false", where
    # The same HTML does run scripts if it isn't sanitized.
    assert look(SHOW % ("(place, html) => (place.innerHTML = html)", TRIES["a caption"])) == "true"


SHOWN = """() => {
  const place = document.createElement("div");
  book.showAnswer(place, %r);
  return place.innerHTML.replace(/answer-[0-9]+/, "answer");
}"""


def test_cell_output_cannot_load_resources_or_escape_its_container(look: Look) -> None:
    html = (
        '<p class="bd-sidebar ds-soft" style="position:fixed;--d-least:9px;background:url(x.png)" id="top">a</p>'
        '<svg><image href="x.png"/><use href="#top"/></svg><form action="x"><input></form>'
        '<button data-run="abc" data-bs-toggle="modal">b</button><a href="x">c</a><style>p{color:red}</style>'
    )
    shown = look(SHOWN % html)
    assert shown == (
        '<p class="ds-soft" style="--d-least:9px" id="answer-top">a</p><svg></svg><button data-run="abc">b</button>c'
    )


ASK = """async () => {
  try {
    return await book.python.ask("answer", [%r, "transactions/two_phase_commit", %d]);
  } catch (error) {
    return `failure: ${error.message}`;
  }
}"""


def test_a_cell_runs_and_returns_its_output(look: Look) -> None:
    source = "() => document.querySelectorAll('.tag_live textarea')[1].value"
    answer = look(ASK % (look(source), 1))
    assert "&quot;all or nothing&quot; fails after 9 steps" in answer
    assert "<svg" in answer


@pytest.fixture
def heard() -> Iterator[dict[str, Any]]:
    """Start a server that accepts requests from any origin and records their paths."""
    found: dict[str, Any] = {"paths": []}

    class Listener(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            found["paths"].append(self.path)
            self.send_response(200)
            self.send_header("Access-Control-Allow-Origin", "*")
            self.end_headers()

        def log_message(self, format: str, *arguments: object) -> None:
            """Suppress request logging."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Listener) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        found["address"] = f"http://127.0.0.1:{server.server_port}"
        yield found
        server.shutdown()


REACH = """
import js
def tried(what):
    try:
        return what()
    except Exception as error:
        return type(error).__name__
def ask():
    request = js.XMLHttpRequest.new()
    request.open("GET", "ADDRESS/asked", False)
    request.send()
    return "reached"
print(tried(ask), tried(lambda: js.importScripts("ADDRESS/imported")), tried(lambda: js.localStorage),
      tried(lambda: js.indexedDB.open("kept") and "opened"))
"""


def test_cell_code_cannot_access_the_network_or_browser_storage(look: Look, heard: dict[str, Any]) -> None:
    answer = look(ASK % (REACH.replace("ADDRESS", heard["address"]), 0))
    assert answer.startswith("<pre>JsException JsException AttributeError JsException</pre>"), answer
    assert heard["paths"] == []
    look(f"async () => (await fetch('{heard['address']}/from-the-page')).status")
    assert heard["paths"] == ["/from-the-page"]


HAS_BEGUN = "import sys; 'distlib.caching' in sys.modules"  # true only if it came from the memory snapshot
SPOIL = """() => {
  const fetch = window.fetch;
  window.fetch = (address, options) =>
    String(address).includes("memory.gz") ? Promise.resolve(new Response("no memory")) : fetch(address, options);
  book.python.stop();
}"""


# This test comes last, because it leaves the shared page without its snapshot.
def test_python_starts_from_the_snapshot_and_falls_back_to_a_cold_start(look: Look) -> None:
    assert look(ASK % (HAS_BEGUN, 0)) == "<pre>True</pre>"
    look(SPOIL)
    assert look(ASK % (HAS_BEGUN, 0)) == "<pre>False</pre>"
