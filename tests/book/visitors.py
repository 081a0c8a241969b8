"""A visitor with several tabs, in either browser, who presses and reads only what is visible."""

import json
import time
from contextlib import contextmanager, suppress
from functools import partial
from urllib.parse import urljoin

from playwright.sync_api import Error

HELPERS = """
const until = async (look) => {
  for (const start = Date.now(); Date.now() - start < 100_000; await new Promise((wake) => setTimeout(wake, 30))) {
    const found = look();
    if (found) return found;
  }
  throw new Error(`still waiting for ${look} in: ${find()?.innerText}`);
};
const visible = (root, selector) => [...root.querySelectorAll(selector)].filter((part) => part.checkVisibility());
const find = () => visible(document, selector).find((part) => part.textContent.includes(text));
const place = await until(find);
const atRest = () => !place.querySelector("[aria-busy=true]");
"""
RECORDERS = """() => {
  navigator.clipboard.writeText = async (text) => { window.copied = text; };
  HTMLAnchorElement.prototype.click = function () { window.saved = fetch(this.href).then((file) => file.text()); };
  const media = matchMedia.bind(window);
  window.matchMedia = (query) => (query.includes("reduced-motion") ? { matches: true } : media(query));
}"""
"""A script that records what a page copies or saves, and turns off the board's animations."""
LEAVE = "window.isLeft = true; addEventListener('pageshow', () => (window.isLeft = false));"
"""Only a page that comes back from the back/forward cache still has this listener."""
HAS_ARRIVED = "() => Number(!window.isLeft && document.readyState === 'complete' && location.href !== 'about:blank')"
"""Firefox may show an empty document between two pages."""


class Part:
    """The first visible element of a tab that matches a selector and contains a text."""

    def __init__(self, evaluate, selector, text):
        self.evaluate, self.selector, self.text = evaluate, selector, text

    def do(self, script):
        body = f"const [selector, text] = {json.dumps([self.selector, self.text])}; {HELPERS} {script}"
        return json.loads(self.evaluate(f"async () => JSON.stringify(await (async () => {{ {body} }})() ?? null)"))

    def press(self, *names):
        """Press the buttons whose text is one of the names, or whose label or action on a board begins with it."""
        for name in names:
            self.do(f"""const name = {json.dumps(name)};
              const labelsOf = (one) => [one.ariaLabel, one.dataset.move, one.dataset.do];
              const isIt = (one) => one.textContent === name || labelsOf(one).some((label) => label?.startsWith(name));
              const canPress = () => atRest() || place.querySelector(".db-sheet:not([hidden])");
              (await until(() => canPress() && visible(place, "button, summary").find(isIt))).click();""")

    def shows(self, words):
        """Wait for some words to be visible, and return all of the visible text."""
        self.do(f"await until(() => atRest() && place.innerText.includes({json.dumps(words)}))")
        return self.do("return place.innerText")

    def code(self):
        return self.do("return place.querySelector('textarea').value")

    def write(self, code):
        self.do(f"""const field = place.querySelector("textarea");
          field.value = {json.dumps(code)};
          field.dispatchEvent(new Event("input"));""")

    def open_menu(self):
        self.do("visible(place, '.live > details').find((fold) => fold.querySelector('button')).open = true")

    def link(self):
        """Press the first "Copy link", and return the link."""
        self.do("window.copied = undefined")
        self.press("Copy link")
        return self.do("return until(() => window.copied)")

    def notebook(self):
        """Press "Save the notebook", and return the cells of code in the file."""
        self.open_menu()
        self.do("window.saved = undefined")
        self.press("Save the notebook")
        cells = json.loads(self.do("return until(() => window.saved)"))["cells"]
        return [cell | {"source": "".join(cell["source"])} for cell in cells if cell["cell_type"] == "code"]


class Tab:
    def __init__(self, origin, go, evaluate):
        self.origin, self.go, self.evaluate = origin, go, evaluate

    def open(self, address):
        """Load a page afresh."""
        self.go("about:blank")
        self.go(urljoin(self.origin, address))
        self.evaluate(RECORDERS)
        return self

    def leave_by(self, script):
        """Run a script that makes the tab show another page, and wait for it. Return whether it came from the cache."""
        self.evaluate(f"() => {{ {LEAVE} setTimeout(() => {{ {script} }}); }}")
        deadline = time.monotonic() + 100
        while time.monotonic() < deadline:
            with suppress(Error, AssertionError):  # Either browser fails while the page is being replaced.
                if self.evaluate(HAS_ARRIVED):
                    self.evaluate(RECORDERS)
                    return bool(self.evaluate("() => Number(window.isLeft === false)"))
            time.sleep(0.05)
        raise TimeoutError(script)

    def follow(self, address):
        self.leave_by(f"location.assign({json.dumps(urljoin(self.origin, address))})")

    def back(self, *, is_cached):
        """Go back, and check whether the page came from the back/forward cache."""
        if not is_cached:
            self.evaluate("() => navigator.locks.request('page', () => 1)")  # See `avoid_the_cache`.
        assert self.leave_by("history.back()") == is_cached

    def avoid_the_cache(self):
        """Hold a lock. Firefox then doesn't cache the page, and Chromium drops it once another page wants the lock."""
        self.evaluate("() => new Promise((held) => navigator.locks.request('page', () => new Promise(() => held(1))))")

    def reload(self):
        self.leave_by("location.reload()")

    def switch_language(self):
        self.leave_by("HTMLElement.prototype.click.call(document.querySelector('a.language'))")  # See RECORDERS.

    def part(self, selector, text=""):
        return Part(self.evaluate, selector, text)


class Visitor:
    """Somebody whose tabs share their storage."""

    def __init__(self, origin, new_tab):
        self.origin, self.new_tab = origin, new_tab

    def open(self, address):
        """Open a page in a new tab."""
        return Tab(self.origin, *self.new_tab()).open(address)


def evaluate_directly(session, function):
    """Call a function in a page without Playwright, which loses track of a page that comes back from the cache."""
    found = session.send("Runtime.evaluate", {"expression": f"({function})()", "awaitPromise": True})
    assert "exceptionDetails" not in found, found
    return found["result"].get("value")


@contextmanager
def in_chromium(browser, origin, *, has_cache=False):
    with browser.new_context(viewport={"width": 1280, "height": 900}) as context:
        context.set_default_timeout(120_000)  # generous, to allow for a busy machine

        def new_tab():
            page = context.new_page()
            return page.goto, partial(evaluate_directly, context.new_cdp_session(page)) if has_cache else page.evaluate

        yield Visitor(origin, new_tab)


@contextmanager
def in_firefox(firefox, origin):
    user = firefox.ask("browser.createUserContext")["userContext"]

    def new_tab():
        tab = firefox.ask("browsingContext.create", type="window", userContext=user)["context"]
        firefox.ask("browsingContext.setViewport", context=tab, viewport={"width": 1280, "height": 900})
        return partial(firefox.open, tab=tab), partial(firefox.evaluate, tab=tab)

    yield Visitor(origin, new_tab)
    firefox.ask("browser.removeUserContext", userContext=user)
