"""A search result and a calculator's link show the right thing on the screen, in Chromium and in Firefox."""

import json
import time
from urllib.parse import parse_qs, urlsplit

import pytest

from tests.book.reader import DESK, PATIENCE_MILLISECONDS

pytestmark = pytest.mark.browser

HELPERS = """
  const all = (selector) => [...document.querySelectorAll(selector)];
  const isOnScreen = (element) => [...element.getClientRects()].some((box) =>
    element.contains(document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2)));
"""


class Window:
    """One tab of either browser, with empty storage."""

    def __init__(self, origin, visit, evaluate):
        self.origin, self.visit, self.evaluate = origin, visit, evaluate

    def open(self, address):
        self.visit(address if "://" in address else f"{self.origin}/{address}")

    def value(self, expression):
        """Return an expression's value as soon as it is true, or the last one if that takes too long."""
        deadline = time.monotonic() + PATIENCE_MILLISECONDS / 1000
        function = f"() => {{ {HELPERS} return JSON.stringify(({expression}) ?? null); }}"
        while not (value := json.loads(self.evaluate(function))) and time.monotonic() < deadline:
            time.sleep(0.1)
        return value


@pytest.fixture(params=["chromium", "firefox"])
def window(request, origins):
    if request.param == "firefox":
        firefox = request.getfixturevalue("firefox")
        yield Window(origins["http"], firefox.open, firefox.evaluate)
        firefox.evaluate("() => localStorage.clear()")
    else:
        with request.getfixturevalue("browser").new_page(viewport=DESK) as page:
            yield Window(origins["http"], page.goto, page.evaluate)


def first_result(window, query, edition=""):
    """Return the address and the excerpt of the first chapter that a search finds, and the words that it marks."""
    window.open(f"{edition}search.html?q={query}")
    return window.value("""all("#search-results li:has(> a[href*='chapters/'])").slice(0, 1)
      .filter((item) => item.querySelector(".context"))
      .map((item) => [item.firstChild.href, item.lastChild.textContent,
        [...item.querySelectorAll(".context .highlighted")].map((hit) => hit.textContent)])[0]""")


@pytest.mark.parametrize(
    ("edition", "query", "passage"),
    [
        ("", "quorum", "is called a quorum"),  # a definition behind a bet, in a chapter with this word in its title
        ("", "cache stampede", "is called a cache stampede"),
        ("", "reissues", "never reissues"),  # a solution
        ("zh/", "缓存击穿", "缓存击穿"),
    ],
)
def test_a_result_quotes_its_passage_and_opens_the_page_there(window, edition, query, passage):
    address, excerpt, _ = first_result(window, query, edition)
    assert passage in excerpt
    window.open(address)
    assert window.value(f"""all("article .highlighted").filter(isOnScreen)
      .some((hit) => hit.closest("p, li")?.textContent.replace(/\\s+/g, " ").includes("{passage}"))""")


def test_a_search_says_which_words_it_replaces_or_leaves_out(window):
    window.open("search.html?q=Deadlick zzyzx")
    assert window.value("""all(".search-notice").find(isOnScreen)?.textContent""") == (
        "No page mentions “Deadlick”. These results are for “deadlock”. No page mentions “zzyzx”."
    )


@pytest.mark.parametrize("word", ["constructor", "accrual"])
def test_a_search_for_an_unusual_word_finishes_without_a_far_fetched_correction(window, word):
    window.open(f"search.html?q={word}")
    assert window.value("""all(".search-summary")[0]?.textContent""")
    assert window.value("""[all(".search-notice").some((notice) => /These results/.test(notice.textContent))]""") == [
        False
    ]


def test_a_search_takes_the_focus_to_its_results_and_marks_no_single_letter(window):
    address, _, marked = first_result(window, "Little's law")
    assert {word.lower() for word in marked} == {"little", "law"}
    assert "s" not in parse_qs(urlsplit(address).query)["highlight"][0].split()
    assert window.value("""[document.activeElement.matches(".search-summary")]""") == [True]


def test_a_search_paints_nothing_over_a_figure(window):
    window.open("chapters/fault_tolerance/failover.html?highlight=primary+standby")
    assert window.value("""all("article span.highlighted").length""")
    assert window.value("""[all("svg .highlighted").length]""") == [0]


@pytest.mark.parametrize("phrase", ["检查点", "三阶段提交"])
def test_a_chinese_word_is_marked_whole(window, phrase):
    *_, marked = first_result(window, f"{phrase}算法", "zh/")
    assert {*marked} == {phrase}


@pytest.mark.parametrize("page", ["book/calculator.html", "chapters/commit_latency.html#the-calculator"])
def test_a_calculators_link_shows_the_senders_answers_in_either_language(window, page):
    answers = """all(".calculator output strong").filter(isOnScreen).map((one) => one.textContent).join(" ")"""
    window.open(page)
    window.evaluate("""() => {
      const form = document.querySelector("form.calculator");
      [form.replicas.value, form.up.value, form.leader.value] = ["5", "95", "saves-first"];
      form.dispatchEvent(new Event("input"));
    }""")
    sent, link = window.value(answers), window.value("location.href")
    assert "99.884%" in sent
    window.open("book/index.html")
    window.open(link)
    assert window.value(answers) == sent
    window.open(window.value("""(() => {
      const link = document.querySelector("a.language");
      link.addEventListener("click", (event) => event.preventDefault());
      link.click();
      return link.href;
    })()"""))  # fmt: skip
    assert (window.value("document.documentElement.lang"), window.value(answers)) == ("zh-CN", sent)
