"""Whatever a reader does in two tabs, a saved notebook has the latest edit of each cell, or says what it leaves out."""

import re
from random import Random

import pytest

from tests.book.reading import VOTING
from tests.book.test_readers_work import link_to, text_of
from tests.book.visitors import RECORDERS, Part

pytestmark = pytest.mark.browser

STEPS = 50
LISTING, EXERCISE, BET = "class Replica", "class MyClient", "my_bet = "
BROKEN_LINE = "if version <= self.newest:"
LINKS = ["first = 1", "second = 2"]
OPEN_EDITOR = """(name) => {
  const [cell] = [...book.listings].find(([, code]) => code.includes(name));
  book.cells.reveal(cell);
  cell.querySelector(".edit-header")?.click();
}"""
STORAGE = "JSON.stringify(Object.entries(localStorage).sort())"


class Session:
    """A reader's actions in one of two tabs of *Voting*, with a record of what the reader has done so far."""

    def __init__(self, context, address, random, has_kernel):
        self.address, self.random, self.has_kernel = address, random, has_kernel
        self.cells = [LISTING, EXERCISE, BET] if has_kernel else [LISTING, EXERCISE]
        self.comments = {name: [] for name in [*self.cells, *LINKS]}
        self.is_broken = False
        self.log = []
        self.tabs = [context.new_page(), context.new_page()]
        for tab in self.tabs:
            self.tab = tab
            tab.goto(address)
            self.wait_for_scripts()
        self.bet()
        self.settle()

    def wait_for_scripts(self):
        self.tab.evaluate(RECORDERS)
        self.tab.locator(".break-it button").first.wait_for(state="attached")

    def settle(self):
        """Wait until both tabs have the same storage, which takes less time than a reader needs to switch tabs."""
        stored = self.tab.evaluate(STORAGE)
        for tab in self.tabs:
            tab.wait_for_function(f"stored => {STORAGE} === stored", arg=stored, polling=10)

    def step(self):
        self.tab = self.random.choice(self.tabs)
        actions = [self.edit, self.type_and_delete, self.break_or_undo, self.bet, self.edit_shared_code, self.reload]
        [action] = self.random.choices([*actions, self.save], weights=[5, 2, 4, 2, 2, 1, 4])
        self.log.append(f"{action.__name__} in tab {self.tabs.index(self.tab)}")
        action()
        self.settle()

    def part(self, selector, text=""):
        return Part(self.tab.evaluate, selector, text)

    def editor(self, name):
        self.tab.evaluate(OPEN_EDITOR, name)
        return self.part(".cell.is-editable", name)

    def comment_on(self, name, cell):
        self.comments[name].append(f"# step {len(self.log)}.")
        cell.write(f"{cell.code()}\n{self.comments[name][-1]}")

    def edit(self):
        name = self.random.choice(self.cells)
        self.comment_on(name, self.editor(name))

    def type_and_delete(self):
        cell = self.editor(self.random.choice(self.cells))
        code = cell.code()
        cell.write(f"{code}x")
        cell.write(code)

    def break_or_undo(self):
        button = self.part(".break-it")
        button.press("Undo the edit" if self.is_broken else "Make this edit and run the check")
        self.is_broken = not self.is_broken
        button.shows("Undo the edit" if self.is_broken else "is restored")

    def bet(self):
        self.placed = self.random.randrange(2, 100)
        self.part("article").do(f"""visible(place, ".bet-verdict button")[0]?.click();
          const form = place.querySelector("form.bet");
          form.elements.bet.value = "{self.placed}";
          form.requestSubmit();""")

    def edit_shared_code(self):
        code = self.random.choice(LINKS)
        self.tab.evaluate("document.querySelector('.sent')?.remove(); location.hash = ''")
        self.tab.evaluate("hash => { location.hash = hash; }", link_to("", "a", cell=0, code=code))
        self.comment_on(code, self.part(".sent", code))

    def reload(self):
        self.tab.evaluate("location.hash = 'place-your-bet'")  # as a click on a heading does
        self.tab.reload()
        self.wait_for_scripts()

    def save(self):
        cell = self.editor(EXERCISE)
        cells = cell.notebook()
        message, saved = cell.shows("Saved as"), text_of(cells)
        for name in self.cells:
            [source] = [each["source"] for each in cells if name in each["source"]]
            assert re.findall(r"# step \d+\.", source) == self.comments[name], self.log
            assert name != LISTING or (BROKEN_LINE not in source) == self.is_broken, self.log
        assert f"my_bet = {self.placed}\n" in f"{saved}\n".replace("  #", "\n"), self.log
        listed = "".join(self.tab.locator(".old-edit > pre").all_text_contents())
        for comment in (comment for code in LINKS for comment in self.comments[code]):
            assert comment in saved or ("leaves out your edits of shared code" in message and comment in listed), (
                self.log
            )


@pytest.mark.parametrize(("seed", "has_kernel"), [(1, False), (2, True)])
def test_a_saved_notebook_has_every_edit_after_any_actions_in_two_tabs(request, browser, origins, seed, has_kernel):
    address = f"{origins['http']}/{VOTING}"
    if has_kernel:
        server = request.getfixturevalue("server")
        address = f"{server.origin}/{VOTING}?token={server.token}"
    errors = []
    with browser.new_context(reduced_motion="reduce") as context:
        context.on("weberror", lambda error: errors.append(error.error.stack))
        context.route(re.compile(r"sums\.json|/api/(kernels|book)"), lambda route: route.abort())  # No code has to run.
        session = Session(context, address, Random(seed), has_kernel)
        for _ in range(STEPS):
            session.step()
        for tab in session.tabs:
            session.tab = tab
            session.save()
    assert errors == []
