"""The in-browser Python starts from its memory snapshot on every kind of device, and then behaves like a fresh one."""

from __future__ import annotations

import json

import pytest
from playwright.sync_api import Page, Route

from tests.book.reader import Reader
from tests.book.test_try_it import LIVE, try_it

pytestmark = pytest.mark.browser

SHORT_PAGE = "chapters/caching/index.html"
DEVICES = {
    "desktop": ({"platform": "Win32"}, 0),
    "iPhone": ({"platform": "iPhone", "userAgent": "Mozilla/5.0 (iPhone; CPU iPhone OS 18_3 like Mac OS X)"}, 5),
    "iPad": ({"platform": "MacIntel"}, 5),
}
"""What each device's `navigator` says in a worker, and the number of touch points, which only a page can see."""
SPY = """
for (const [name, value] of Object.entries(%s)) Object.defineProperty(navigator, name, { value });
self.starts = [];
const loadUnobserved = loadPyodide;
loadPyodide = (options) => (starts.push(options._loadSnapshot ? "snapshot" : "cold"), loadUnobserved(options));
"""
REPORT = """import js, pyodide_js
helper = js.eval('''(module) => module.HEAP32[
    (module.__PyRuntime + module.HEAP32[module.__PyEM_EMSCRIPTEN_COUNT_ARGS_OFFSET / 4]) / 4]''')
print(list(js.starts), "helper:", helper(pyodide_js._module) > 0)"""


def run(page: Page, code: str) -> str:
    cell = page.locator(".cell.tag_live").first
    cell.locator("textarea").fill(code)
    return try_it(cell).splitlines()[0]


@LIVE
@pytest.mark.parametrize("device", ["desktop", "iPad", "iPhone"])
def test_the_snapshot_loads_and_ios_avoids_the_helper_that_crashes_safari(reader: Reader, device: str) -> None:
    navigator, touch_points = DEVICES[device]

    def with_spy(route: Route) -> None:
        route.fulfill(body=route.fetch().text() + SPY % json.dumps(navigator))

    reader.page.route("**/worker.js?*", with_spy)
    reader.page.add_init_script(f"Object.defineProperty(navigator, 'maxTouchPoints', {{ value: {touch_points} }})")
    assert run(reader.open(SHORT_PAGE), REPORT) == f"['snapshot'] helper: {device == 'desktop'}"


@LIVE
def test_random_numbers_differ_each_time_python_starts(reader: Reader) -> None:
    page, code = reader.open(SHORT_PAGE), "import random\nprint(random.random())"
    first = float(run(page, code))
    page.evaluate("book.python.stop()")
    assert float(run(page, code)) != first
