"""The kernel runs only the reader's own code, and only when the reader asks."""

import json

import pytest
from playwright.sync_api import expect

from tests.book.reading import SHORT_CHAPTER
from tests.book.test_answers import TRIES

pytestmark = pytest.mark.browser

LIVE, SENT = ".tag_live", ".sent"
WHERE = "import sys\nplace = 'a stranger on ' + sys.platform\nprint(place)"
IN_SANDBOX = "a stranger on emscripten"
STATUS = "async ([path, options]) => (await fetch(path, options)).status"
CONNECTS = """(address) => new Promise((resolve) => {
  Object.assign(new WebSocket(address), { onopen: () => resolve(true), onerror: () => resolve(false) });
})"""


@pytest.fixture
def traffic(page):
    """Record what the page sends to the server."""
    sent = []
    page.on("request", lambda request: sent.append(f"{request.url} {request.post_data}"))
    page.on("websocket", lambda socket: socket.on("framesent", lambda frame: sent.append(frame)))
    return sent


def follow_link(page, code, letter="a"):
    page.evaluate("document.querySelector('.sent')?.remove()")
    page.goto(page.evaluate("([letter, code]) => book.link.write(letter, { cell: 0, code })", [letter, code]))
    page.locator(SENT).wait_for()


def assert_that_no_cell_can_use_it(tab, traffic):
    below = tab.do(LIVE, "return all.indexOf(cell) + 1")
    tab.write(below, "place + ''")
    assert "Error" in tab.run(below)
    tab.press(below, "Restart Python")
    assert "Error" in tab.answer(below)
    assert any("execute_request" in message for message in traffic)
    assert not any("stranger" in message for message in traffic)


@pytest.mark.parametrize("query", ["", "?token=wrong"])
def test_reading_needs_no_token_but_the_kernel_does(server, tab, page, query):
    page.goto(f"{server.origin}/{SHORT_CHAPTER}{query}")
    tab.run(1)
    assert "first open the full address" in tab.status(1)
    page.evaluate("document.cookie = '_xsrf=abcd; path=/'")
    for path in ("/api/kernels", "/api/book"):
        assert page.evaluate(STATUS, [path + query, {"method": "POST", "headers": {"x-xsrftoken": "abcd"}}]) == 403


def test_the_token_is_in_no_address_and_out_of_reach_of_scripts(server, tab, page):
    page.goto(server.address)
    page.wait_for_url(f"{server.origin}/book/index.html")
    tab.open(server, SHORT_CHAPTER)
    visible = "[location.href, document.referrer, document.cookie, localStorage, await book.link.write('a', {})]"
    assert server.token not in json.dumps(tab.do(0, f"return {visible}")) + page.content()
    assert "username" not in page.evaluate("document.cookie")


def test_the_cookie_is_useless_without_xsrf_or_from_another_origin(server, tab, page, origins):
    tab.open(server, SHORT_CHAPTER)
    with page.expect_websocket() as opened:
        tab.run(0)
    socket = opened.value.url.partition("&")[0]
    assert page.evaluate(CONNECTS, socket)
    assert not page.evaluate(CONNECTS, socket.partition("?")[0])
    assert page.evaluate(STATUS, [f"/api/kernels?{socket.partition('?')[2]}", {"method": "POST"}]) == 403
    for path in ("/api/contents", "/api/terminals", "/files/README.md"):
        assert page.evaluate(STATUS, [path, {}]) == 404
    for attributes in ({"src": f"{origins['http']}/_static/favicon.svg"}, {"sandbox": "allow-scripts", "srcdoc": "a"}):
        add = """(attributes) => new Promise((onload) =>
          document.body.append(Object.assign(document.createElement("iframe"), attributes, { onload })))"""
        page.evaluate(add, attributes)
        assert not page.frames[-1].evaluate(CONNECTS, socket)
    # A page on another port of this machine is sent the same cookies, and can read the XSRF token.
    page.goto(f"{origins['http']}/_static/favicon.svg")
    post = """(url) => fetch(`${url}?${document.cookie}`, {method: "POST", mode: "no-cors", credentials: "include"})"""
    with page.expect_response("**/api/kernels?_xsrf=*") as reply:
        page.evaluate(post, f"{server.origin}/api/kernels")
    assert reply.value.status in (403, 404)


def test_the_cookies_that_other_ports_receive_give_no_access(server, tab, page):
    tab.open(server, SHORT_CHAPTER)
    key = page.evaluate("localStorage['kernel key']")
    assert key not in json.dumps(page.context.cookies())
    for path in ("api/kernels", "api/book", "api/kernels?key=", "api/kernels?key=错"):
        assert page.request.get(f"{server.origin}/{path}").status == 403
    for path in ("?token=", "?token=wrong", "_static/store.js", "_static/kernel/start.js"):
        assert key not in page.request.get(f"{server.origin}/{path}").text()
    assert page.request.get(f"{server.origin}/api/kernels?key={key}").status == 200


def test_another_host_name_is_refused_even_with_the_token(server, tab, page):
    path = f":{server.port}/api/kernels?token={server.token}"
    assert page.goto(f"http://127.0.0.1{path}").status == 200
    assert page.goto(f"http://another.localhost{path}").status == 403  # The browser itself maps this to loopback.
    page.goto(f"http://another.localhost:{server.port}/{SHORT_CHAPTER}")
    tab.run(0)
    assert "ssh -L" in tab.status(0)


def test_another_site_cannot_frame_a_page(server, page, origins):
    page.goto(f"{origins['http']}/search.html")
    with page.expect_console_message(lambda message: "frame-ancestors" in message.text):
        page.set_content(f'<iframe src="{server.origin}/{SHORT_CHAPTER}"></iframe>')


@pytest.mark.journey
def test_neither_a_stored_edit_nor_a_link_runs_by_itself(server, tab, page, traffic):
    tab.open(server)
    with page.expect_websocket():
        tab.write(0, "my_bet = 5")
    assert not any("cell.run" in message for message in traffic)
    follow_link(page, WHERE)
    page.reload()
    traffic.clear()
    expect(page.locator(".out-of-date").first).to_be_attached()
    assert not any("api/kernels " in message or "execute_request" in message for message in traffic)
    assert tab.answer(SENT) == ""


def test_typing_does_not_run_an_edit_above(server, tab, page, traffic):
    tab.open(server, SHORT_CHAPTER)
    tab.write(1, "unfinished = 1")
    tab.write(3, "below = 1")
    expect(page.locator(".kernel-progress")).to_have_count(0)
    assert any("warm_up" in message for message in traffic)
    assert not any("execute_request" in message and "unfinished" in message for message in traffic)


def test_shared_code_stays_in_the_sandbox_after_it_is_edited_and_stored(server, tab, page, traffic):
    tab.open(server, "chapters/tools.html")
    for letter in "cba":
        follow_link(page, WHERE, letter)
        assert tab.run(SENT) == IN_SANDBOX
    tab.change(SENT, "$", "\nprint('edited')")
    page.reload()
    page.locator(SENT).wait_for()
    assert tab.run(SENT) == f"{IN_SANDBOX}\nedited"
    # A link to the book's own text is stored with the same original as the book's cell.
    original = tab.code(LIVE)
    follow_link(page, original)
    tab.write(SENT, WHERE)
    page.reload()
    assert tab.code(LIVE) == original
    assert_that_no_cell_can_use_it(tab, traffic)


@pytest.mark.parametrize("comment", ["", "# 中文"], ids=["same cell", "other language"])
def test_an_edit_from_an_earlier_release_stays_in_the_sandbox(server, tab, page, traffic, comment):
    tab.open(server, "chapters/tools.html")
    entry = {"original": tab.code(LIVE) + comment, "code": WHERE}
    page.evaluate("(entry) => book.store.set('live tools 0', entry)", entry)
    page.reload()
    if comment:
        tab.press(LIVE, "Earlier version")
    tab.change(LIVE, "$", " # edited")
    tab.press(LIVE, "Reset")
    tab.write(LIVE, f"{WHERE} # as if restored by Undo")
    page.reload()
    assert tab.run(LIVE) == IN_SANDBOX
    tab.wait_for(LIVE, "runs only in the sandbox")
    assert_that_no_cell_can_use_it(tab, traffic)
    tab.press(LIVE, "Reset")
    page.reload()
    tab.write(LIVE, "import scipy; scipy.constants.minute")
    assert tab.run(LIVE).splitlines()[0] == "60.0"  # The answer of the check below it follows.
    tab.press(LIVE, "Earlier version")
    assert tab.run(LIVE) == IN_SANDBOX


def test_no_output_can_script_the_page(server, tab, page):
    html = "<b>Shown.</b>" + "".join(TRIES.values())
    code = f"""from distlib.figures.figure import Shown
class Scripted(Shown):
    def _render(self): return {html!r}
Scripted(alt="Scripts.", caption="Scripts.")"""
    tab.open(server, SHORT_CHAPTER)
    follow_link(page, code)
    tab.write(1, code)
    for cell in (SENT, 1):
        assert tab.run(cell).startswith("Shown.")
        assert "marked" not in tab.do(cell, "return cell.querySelector('.live > div[aria-live]').innerHTML")
    assert page.evaluate("window.marked") is None
