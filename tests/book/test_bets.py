"""A bet's result stays hidden until the reader places the bet or skips it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from tests.book.page_rules import parse
from tests.book.reader import Reader
from tests.repository import ROOT, code_cells, pages_in_order, read, source_of

WITH_A_BET = [
    page
    for page in pages_in_order()
    if (ROOT / f"{page}.ipynb").exists()
    and any("my_bet = " in source_of(cell) for cell in code_cells(read(ROOT / f"{page}.ipynb")))
]


@pytest.mark.parametrize("page", WITH_A_BET)
def test_every_bet_has_a_field_under_its_question_and_before_any_code(book: Path, page: str) -> None:
    forms = parse(book / f"{page}.html").select("form.bet")
    bets = [cell for cell in code_cells(read(ROOT / f"{page}.ipynb")) if "my_bet = " in source_of(cell)]
    assert len(forms) == len(bets)
    for form in forms:
        question = json.loads(str(form["data-bet"]))["question"]
        before = form.find_previous_sibling()
        assert before is not None
        assert before.name == "p"
        assert question.endswith("?")
        result = form.find_next_sibling()
        assert result is not None
        assert "my_bet = " in result.get_text()


@pytest.mark.parametrize("page", WITH_A_BET)
def test_nothing_after_a_bet_is_shown_before_it_is_placed(book: Path, page: str) -> None:
    article = parse(book / f"{page}.html").select("article")[0]
    for form in article.select("form.bet"):
        number = json.loads(str(form["data-bet"]))["number"]
        later = [one for one in form.find_all_next(["p", "pre", "h2"]) if any(up is article for up in one.parents)]
        assert later
        assert [one for one in later if not one.find_parent(attrs={"data-of-bet": number, "hidden": True})] == []


def test_the_cover_quotes_no_result_of_a_chapter(book: Path) -> None:
    links = [str(link["href"]) for link in parse(book / "book/index.html").select("article a[href]")]
    assert [link for link in links if "#claim-" in link] == []


def test_the_imports_above_a_result_are_folded_but_code_that_the_result_needs_is_not(book: Path) -> None:
    assert "import" in parse(book / "chapters/consistency/voting.html").select(".bet-setup .cell")[0].get_text()
    assert len(parse(book / "chapters/caching/distribution.html").select(".bet-setup")) == 1  # It has two bets.


@pytest.fixture
def context(browser: Browser) -> Iterator[BrowserContext]:
    context = browser.new_context()
    context.set_default_timeout(120_000)
    yield context
    context.close()


@pytest.mark.browser
@pytest.mark.journey
def test_a_bet_reports_its_error_and_is_remembered(context: BrowserContext, origins: dict[str, str]) -> None:
    page = context.new_page()
    page.goto(f"{origins['http']}/chapters/transactions/two_phase_commit.html")
    came_out = page.locator(".bet-result").first
    text = came_out.locator("p").first
    assert not text.is_visible()
    field = page.get_by_label("Your bet")
    for impossible in ("<b>many</b>", "500"):
        field.fill(impossible)
        field.press("Enter")
        assert not text.is_visible()
    expect(page.locator(".bet output")).to_have_text("The answer can't be more than 300.")
    field.fill("90%")
    expect(page.locator(".bet output")).to_have_text("You are betting on 270 of 300 crashes.")
    field.press("Enter")
    assert text.is_visible()
    assert page.locator("#the-voting-phase-and-the-decision-phase").is_visible()
    told = page.locator(".bet-told")
    result = json.loads(page.locator("form.bet").get_attribute("data-bet") or "")["result"]
    assert f"You were {270 - result:g} crashes too high" in told.inner_text()
    assert "your bet: 270" in came_out.inner_text()
    assert [told.locator(f".bet-{whose} .bet-filled").count() for whose in ("mine", "outcome")] == [270, result]

    page.reload()
    assert "270 of 300" in told.inner_text()
    page.goto(f"{origins['http']}/chapters/summary.html")
    expect(page.locator("#your-bets li")).to_contain_text("You bet 270")


COUNT, PERCENT = {"unit": "of 300 crashes", "most": 300}, {"unit": "%", "most": 100}
HOURS, FACTOR = {"unit": "hours", "most": None}, {"unit": "times faster", "most": None}
READINGS = [
    (COUNT, {"93": 93, "10%": 30, "1/3": 100, "1 in 3": 100, "100 of 300": 100, "９３": 93, "１０％": 30, "0": 0}),
    (COUNT, dict.fromkeys(["500", "500 of 300", "1,000", "101%", "-1", "0.3", "1.000", "1/0", "1 2", "10-20", " "])),
    (PERCENT, {"10": 10, "10%": 10, "0.5%": 0.5, "1/4": 25, "0.99": None, "120": None}),
    (HOURS, {"1,000": 1000, "1 000": 1000, "1,5": 1.5, "0,500": 0.5, "48 hours": 48, "1 hour": 1, "1e3": 1000}),
    (HOURS, dict.fromkeys(["10%", "2 days", "0x10", "1,00,0", "3 of 4", "Infinity", "10³"])),
    (FACTOR, {"2x": 2, "2 times": 2, "1/2": 0.5, "50%": None}),
]
"""What each input means in answer to a question. None stands for an input that must be refused."""


@pytest.mark.browser
def test_a_bet_is_read_in_the_unit_of_its_question_or_refused(reader: Reader) -> None:
    page = reader.open("book/index.html")
    for about, meant in READINGS:
        found = {words: page.evaluate("given => book.bets.read(...given).bet", [words, about]) for words in meant}
        assert found == meant


def bet_in_code(page: Page) -> str:
    """Return the last line of the folded cell, which assigns the bet."""
    return str(page.locator(".bet-setup pre").text_content()).strip().splitlines()[-1]


@pytest.mark.browser
def test_a_stored_bet_opens_and_appears_in_the_code_as_well_as_in_its_output(reader: Reader) -> None:
    stored = {"number": 0, "question": "?", "result": 41, "unit": "%", "bet": 30, "title": "Task recovery"}
    reader.page.add_init_script(f"localStorage.setItem('bet computing/task_recovery 0', '{json.dumps(stored)}')")
    page = reader.open("chapters/computing/task_recovery.html", whole=False)
    assert bet_in_code(page) == "my_bet = 0.3"
    assert "your bet: 30%" in page.locator(".bet-result").first.inner_text()
    page.get_by_role("button", name="Bet again").click()
    page.get_by_role("button", name="Just tell me").click()
    assert bet_in_code(page) == "my_bet = 0.3"  # It stands until there is a new one.


@pytest.mark.browser
def test_a_percentage_below_one_can_be_settled_without_typing_a_percent_sign(reader):
    page = reader.open("chapters/computing/task_recovery.html", whole=False)
    page.get_by_label("Your bet").fill("0.5")
    page.keyboard.press("Enter")
    expect(page.locator(".bet output button")).to_have_text(["50%", "0.5%"])
    page.get_by_role("button", name="0.5%").click()
    assert bet_in_code(page) == "my_bet = 0.005"


@pytest.mark.browser
def test_a_bet_is_close_within_a_tenth_of_the_result(reader):
    page = reader.open("book/index.html")
    expected = {(10, 9): False, (9, 10): True, (1.1, 1): True, (0, 0): True, (1, 0): False}
    is_close = "([bet, result]) => book.bets.isClose({ bet, result })"
    assert {pair: page.evaluate(is_close, [*pair]) for pair in expected} == expected


@pytest.mark.browser
def test_a_chinese_bet_is_validated_and_shown_in_chinese(reader: Reader) -> None:
    page = reader.open("zh/chapters/transactions/two_phase_commit.html", whole=False)
    field = page.locator(".bet input")
    field.fill("５００")
    field.press("Enter")
    expect(page.locator(".bet output")).to_have_text("答案不可能超过 300。")
    field.fill("１／３")
    field.press("Enter")
    assert bet_in_code(page) == "my_bet = 100"
    assert re.search("猜[^：]*： ?100", page.locator(".bet-result").first.inner_text())
    assert not re.search("[a-z]", page.locator(".bet-told").inner_text() + page.locator(".bet-setup").inner_text())


@pytest.mark.browser
def test_the_result_is_revealed_by_a_link_by_skipping_the_bet_and_in_print(context: BrowserContext, book: Path) -> None:
    address = (book / "chapters/transactions/two_phase_commit.html").as_uri()  # from the disk, too
    page = context.new_page()
    page.goto(address)
    text = page.locator(".bet-result p").first
    assert not text.is_visible()
    page.emulate_media(media="print")
    assert text.is_visible()
    page.emulate_media(media="screen")
    page.get_by_role("button", name="Just tell me").click()
    assert text.is_visible()
    page.reload()
    assert text.is_visible()
    page.get_by_role("button", name="Hide the result").click()
    other = context.new_page()
    other.goto(f"{address}#the-voting-phase-and-the-decision-phase")
    assert other.locator("#the-voting-phase-and-the-decision-phase").is_visible()
    assert not other.locator(".bet-result p").first.is_visible()  # The reader can still go back and bet.
    inside_a_result = "claim-fraction-of-slow-pages-with-100-parts"
    other.goto(f"{(book / 'chapters/background.html').as_uri()}#{inside_a_result}")
    expect(other.locator(".bet-result p").first).to_be_visible()


@pytest.mark.browser
def test_nothing_is_hidden_without_scripts(browser: Browser, book: Path) -> None:
    context = browser.new_context(java_script_enabled=False)
    page = context.new_page()
    page.goto((book / "chapters/transactions/two_phase_commit.html").as_uri())
    assert page.locator(".bet-result p").first.is_visible()
    assert not page.locator("form.bet").is_visible()
    context.close()


@pytest.mark.browser
def test_an_answer_to_a_replaced_bet_stays_in_the_summary_and_does_not_settle_the_new_bet(reader):
    page = reader.open("chapters/consistency/consistency_models.html", whole=False)
    stored = {"number": 0, "question": "How many runs?", "result": 73, "unit": "of 100 runs", "bet": 5, "title": "Old"}
    page.evaluate("entry => book.store.set(...entry)", ["bet consistency/consistency_models 0", stored])
    page.reload()
    page.get_by_label("Your bet").fill("20")
    page.keyboard.press("Enter")
    expect(page.locator(".bet-mine")).to_contain_text("20 of 100 races")
    page = reader.open("chapters/summary.html", whole=False)
    expect(page.locator("#your-bets li")).to_contain_text(["runs? You bet 5 of", "the car too? You bet 20 of"])


@pytest.mark.browser
def test_the_summary_lists_a_bet_whose_result_is_forever_as_the_biggest_miss(reader):
    for chapter in ("transactions/two_phase_commit", "caching/coherence"):
        page = reader.open(f"chapters/{chapter}.html", whole=False)
        page.get_by_label("Your bet").fill("0")
        page.keyboard.press("Enter")
    page = reader.open("chapters/summary.html", whole=False)
    expect(page.locator("div#your-bets p")).to_contain_text("You placed 2 bets, and none was")
    expect(page.locator("#your-bets li")).to_contain_text(["the result was forever", "You bet 0 of"])


@pytest.mark.browser
def test_a_stored_bet_takes_over_a_corrected_result(reader):
    page = reader.open("chapters/fault_tolerance/failover.html", whole=False)
    about, name = json.loads(page.locator("form.bet").get_attribute("data-bet")), "bet fault_tolerance/failover 0"
    page.evaluate("entry => book.store.set(...entry)", [name, about | {"bet": 5, "result": 1234}])
    page = reader.open("chapters/summary.html", whole=False)
    expect(page.locator("#your-bets li")).to_contain_text(f"the result was {about['result']:g}")


@pytest.mark.browser
def test_the_summary_lists_a_bet_in_its_own_language_with_its_unit_and_links_to_its_question(reader):
    page = reader.open("chapters/caching/distribution.html", whole=False)
    for field, bet in zip(page.get_by_label("Your bet").all(), ("10", "40"), strict=True):
        field.fill(bet)
        field.press("Enter")
    assert "my_bet = first_bet = 10" in page.locator("article").text_content()
    reader.open("chapters/summary.html", whole=False)
    expect(page.locator("#your-bets li")).to_contain_text(["You bet 10%,", "You bet 40 of 100,"])
    question = json.loads(page.evaluate("localStorage['bet caching/distribution 1']"))["question"]
    page.locator("#your-bets li a").last.click()
    expect(page.get_by_text(question)).to_be_in_viewport()
    reader.open("zh/chapters/summary.html", whole=False)
    listed = page.locator("#your-bets ul").inner_text()
    assert ("你猜 10%" in listed, re.findall("[a-z]+", listed)) == (True, [])


@pytest.mark.browser
@pytest.mark.parametrize(("button", "told"), [(None, "You were"), ("Just tell me", "a sample bet")])
def test_a_bet_that_precedes_its_script_is_settled_without_waiting_for_the_formulas(context, origins, button, told):
    page, bet_script, formulas = context.new_page(), [], []
    page.route("**/mathjax/**", lambda route: formulas.append(route))
    page.route("**/bet.js*", lambda route: bet_script.append(route))
    page.goto(f"{origins['http']}/chapters/consistency/voting.html", wait_until="commit")
    field = page.get_by_label("Your bet")
    field.fill("3")
    (page.get_by_role("button", name=button) if button else field).press("Enter")
    bet_script[0].continue_()
    expect(page.locator(".bet-told")).to_contain_text(told)
    assert page.url.endswith("voting.html")
    formulas[0].abort()
