"""A reload, Back and a change of language keep what the reader has done, and only `book.visit` tells them apart."""

import re
import shutil

import pytest
from playwright.sync_api import expect

from make import CHROMIUM
from tests.book.conftest import QUIET
from tests.book.visitors import in_chromium, in_firefox
from tests.platforms import IS_ROOT
from tests.repository import ROOT

CHAPTER, SUMMARY, GLOSSARY = "chapters/consistency/broadcast.html", "chapters/summary.html", "book/glossary.html"
EXERCISE = (".cell.tag_live", "class MyMember")
SOLUTION = """class MyMember(bc.FifoMember):
    def is_ready(self, post):
        others = [name for name in post.vector if name != post.sender]
        return super().is_ready(post) and all(post.vector[name] <= self.count(name) for name in others)

bc.exercises.delivery.check(MyMember)"""

ARRIVAL = r"sessionStorage|history\.(state|\w+State|scrollRestoration)|page(show|hide)|visibilitychange|\.persisted"
NAVIGATION = r"getEntriesByType|performance\.navigation|\bnavigation\.\w|document\.referrer|\b(on)?(before)?unload\b"


def test_only_the_visit_knows_how_a_page_was_arrived_at():
    scripts = [path for folder in ("book", "game", "distlib") for path in (ROOT / folder).rglob("*.js")]
    texts = {path.relative_to(ROOT).as_posix(): path.read_text(encoding="utf-8") for path in scripts}
    knowing = {
        name: {*(found[0] for found in re.finditer(f"{ARRIVAL}|{NAVIGATION}", text))} for name, text in texts.items()
    }
    assert knowing.pop("book/_static/store.js")
    # The key to the kernel belongs to the tab, whichever page it shows.
    assert {name: found for name, found in knowing.items() if found} == {
        "book/_static/kernel/connection.js": {"sessionStorage"}
    }


@pytest.fixture(scope="module")
def chromium_with_cache(browser):
    """Launch Chromium with its back/forward cache, which Playwright would turn off."""
    with browser.browser_type.launch(
        executable_path=next(filter(None, map(shutil.which, CHROMIUM))),
        args=[*QUIET, "--enable-bfcache", *(["--no-sandbox"] if IS_ROOT else [])],
        ignore_default_args=["--disable-back-forward-cache"],
    ) as chromium:
        yield chromium


@pytest.fixture(params=["chromium", "firefox"])
def reader_with_cache(request, origins):
    if request.param == "firefox":
        window = in_firefox(request.getfixturevalue("firefox"), origins["http"])
    else:
        window = in_chromium(request.getfixturevalue("chromium_with_cache"), origins["http"], has_cache=True)
    with window as visitor:
        yield visitor


IN_CHROMIUM = pytest.mark.parametrize("reader_with_cache", ["chromium"], indirect=True)
STATE = """const all = (selector) => [...place.querySelectorAll(selector)];
  await until(() => all(".ds-watch[data-state=playing]").length === 0);
  const answers = all(".live > div[aria-live]:not(:empty)");
  return {
    typed: all("form.bet input")[0].value,
    isBetOpen: all(".bet-result").map((part) => !part.hidden),
    folds: all("details:not(.live *, .old-edits, .old-edits *)").map((fold) => fold.open),
    optional: all(".optional-toggle").map((button) => button.ariaExpanded),
    dials: all(".ds-dial > input").map((dial) => dial.value),
    drawn: all(".ds-frame > :not(text)").length,
    simulation: all(".ds-watch")[0].dataset.state,
    code: all(".tag_live textarea")[0].value,
    verdicts: answers.map((answer) => [answer.checkVisibility(), answer.innerText.slice(0, 60)]),
    outOfDate: all(".out-of-date").length,
  }"""


def scroll_to(tab, selector):
    tab.part("article").do(f"""const {{ top }} = place.querySelector("{selector}").getBoundingClientRect();
      scrollBy({{ top: top - 150, behavior: "instant" }});""")


def assert_at(tab, selector):
    tab.part("article").do(f"""const element = place.querySelector("{selector}");
      await until(() => Math.abs(element.getBoundingClientRect().top - 150) < 40);""")


def language_of(tab):
    return tab.evaluate("() => document.documentElement.lang")


def do_everything(tab):
    """Use each kind of control in the chapter, with only the sections after the bet's own revealed, as by a search."""
    article, exercise = tab.part("article"), tab.part(*EXERCISE)
    article.do("""place.querySelector("form.bet input").value = "12";
      book.reveal(place.querySelector("#exercises"));
      place.querySelector("#exercises details").open = true;
      place.querySelector(".optional-toggle").click();
      const dial = place.querySelector(".ds-dial > input");
      dial.value = dial.value === "0" ? 1 : 0;
      dial.dispatchEvent(new Event("input", { bubbles: true }));""")
    exercise.write(SOLUTION)
    exercise.press("Run")
    exercise.shows("Right")
    tab.part(".break-it").press("Make this edit and run the check")
    tab.part(".break-it").do("await until(() => !book.cells.isBusy())")
    scroll_to(tab, "#replay")
    tab.part("#replay").press("Next step", "Next step")


@pytest.mark.browser
def test_every_kind_of_return_keeps_what_the_reader_has_done(reader_with_cache):
    tab = reader_with_cache.open(CHAPTER)
    article, paragraph = tab.part("article"), "#on-monday-morning > :is(p, ul)"
    do_everything(tab)
    scroll_to(tab, paragraph)
    done = article.do(STATE)
    assert (len(done["verdicts"]), done["simulation"], done["isBetOpen"][:2]) == (2, "finished", [False, True])

    def assert_kept(language):
        assert_at(tab, paragraph)
        now = article.do(STATE)
        assert (language_of(tab), now) == (language, done)

    tab.reload()
    assert_kept("en")
    tab.switch_language()
    assert_kept("zh-CN")
    tab.back(is_cached=True)
    assert_kept("en")
    tab.avoid_the_cache()
    tab.follow(CHAPTER + "?again")  # A new visit has the edits, but nothing else, and it leaves the first one alone.
    fresh = article.do(STATE)
    assert (language_of(tab), fresh["code"], fresh["verdicts"], fresh["typed"]) == ("en", SOLUTION, [], "")
    tab.back(is_cached=False)
    assert_kept("en")
    scroll_to(tab, "#replay")
    assert tab.part("#replay [type=range]").do("return place.value") == "2"

    # No verdict stays with other code, and the kept one is sanitized like a new one.
    tab.part(*EXERCISE).write(f"{SOLUTION}\n# changed")
    tab.part(".break-it [aria-live]").do("place.insertAdjacentHTML('afterbegin', '<a href=#>Planted</a>')")
    tab.reload()
    [(_, verdict)] = article.do(STATE)["verdicts"]
    assert verdict.startswith("Planted")
    assert not article.do("return place.querySelectorAll('.break-it [aria-live] a').length")


@pytest.mark.browser
@pytest.mark.parametrize("is_cached", [True, False], ids=["cached", "reloaded"])
def test_going_back_shows_a_later_bet_and_takes_back_a_change_of_language(reader_with_cache, is_cached):
    tab = reader_with_cache.open(SUMMARY)
    scroll_to(tab, "#your-bets")
    if not is_cached:
        tab.avoid_the_cache()
    tab.switch_language()
    tab.evaluate("() => { book.store.set('bet consistency/broadcast 0', { bet: 12 }); }")
    tab.back(is_cached=is_cached)
    tab.part("div#your-bets").shows("You bet 12")
    assert_at(tab, "#your-bets")
    tab.follow("chapters/caching/index.html")
    assert language_of(tab) == "en"


@pytest.mark.browser
@IN_CHROMIUM
def test_the_other_language_opens_at_the_same_term(reader_with_cache):
    tab, term = reader_with_cache.open(GLOSSARY), "#term-quorum"
    scroll_to(tab, term)
    tab.switch_language()
    assert_at(tab, term)


@pytest.mark.browser
@IN_CHROMIUM
def test_a_board_that_resumes_late_stays_where_it_was(reader_with_cache):
    tab = reader_with_cache.open("chapters/tools.html")
    tab.part("article").do("book.cells.reveal(place.querySelector('.draws_a_run'))")
    tab.part(".draws_a_run").press("Watch and play this run", "Next step")
    scroll_to(tab, ".draws_a_run .db-board")
    tab.reload()
    tab.part(".draws_a_run .db-board").do("await until(atRest)")
    assert_at(tab, ".draws_a_run .db-board")


@pytest.mark.browser
def test_a_reload_keeps_what_a_search_has_revealed_behind_a_bet(reader):
    page = reader.open("chapters/consistency/voting.html?highlight=quorum&passage=is+called+a", whole=False)
    passage = page.locator("article p", has_text="is called a quorum")
    expect(passage).to_be_visible()
    page.reload()
    expect(passage).to_be_visible()


@pytest.mark.browser
def test_going_back_closes_a_phones_menu(page):
    page.set_viewport_size({"width": 390, "height": 800})
    page.goto(GLOSSARY)
    page.evaluate("location.hash = 'glossary'")
    page.locator(".primary-toggle:visible").click()
    expect(page.locator("dialog[open]")).to_be_visible()
    page.go_back()
    expect(page.locator("dialog[open]")).to_have_count(0)
