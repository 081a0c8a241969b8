"""An optional section shows only its heading and its first sentence, until the reader asks for anything inside it."""

import pytest
from playwright.sync_api import expect

from tests.book.reader import DESK, barriers_in_either_theme

pytestmark = [pytest.mark.browser, pytest.mark.parametrize("reader", [("http", "light", DESK)], indirect=True)]

CHAPTER = "chapters/computing/scheduling.html"
WITH_CLAIMS = "chapters/consistency/paxos.html"
WITH_EDITOR = "section.optional-section:has(.tag_live)"


def after_the_bet(reader, address=CHAPTER):
    page = reader.open(address, whole=False)
    page.locator("form.bet [type=button]").click()
    return page


@pytest.mark.parametrize(("address", "label"), [(CHAPTER, "Read this section"), (f"zh/{CHAPTER}", "展开本节")])
def test_a_closed_section_shows_its_first_sentence_and_opens_from_the_keyboard(reader, address, label):
    page = after_the_bet(reader, address)
    section = page.locator("section.optional-section").first
    lead, button, text = (section.locator(part).first for part in (".optional-lead", "button", "button ~ p"))
    sentence = lead.text_content()
    assert sentence.endswith((".", "?", "。", "？"))
    assert text.text_content().startswith(sentence)
    assert section.inner_text().split("\n")[-1] == label
    assert section.bounding_box()["height"] < 200
    button.press("Enter")
    expect(text).to_be_visible()
    expect(lead).to_be_hidden()
    expect(text).to_have_css("font-size", page.locator("article").evaluate("main => getComputedStyle(main).fontSize"))
    page.reload()
    expect(text).to_be_visible()
    button.press("Space")
    expect(text).to_be_hidden()


def test_a_page_with_closed_sections_has_no_accessibility_violations(reader):
    assert barriers_in_either_theme(after_the_bet(reader)) == []


def test_a_link_opens_only_the_section_that_it_leads_into(reader):
    page = after_the_bet(reader, WITH_CLAIMS)
    inside = """sections => sections.map(section => section.querySelector("[hidden][id], [hidden] [id^=claim-]")?.id)"""
    first, *_, last = filter(None, page.locator(".is-closed").evaluate_all(inside))
    closed = page.locator(".is-closed").count()
    page.goto("about:blank")
    for opened, anchor in enumerate((last, first), start=1):  # A new page, and then a jump within it.
        reader.open(f"{WITH_CLAIMS}#{anchor}", whole=False)
        expect(page.locator(f"#{anchor}")).to_be_in_viewport()
        expect(page.locator(".is-closed")).to_have_count(closed - opened)


def test_a_link_to_the_present_address_opens_its_section_again(reader):
    page = after_the_bet(reader)
    section = page.locator("section.optional-section").first
    link = page.locator(f".bd-sidebar-secondary a[href='#{section.get_attribute('id')}']")
    for _ in range(2):
        link.click()
        section.get_by_role("button", name="Hide this section").click()


def test_a_search_opens_a_section_only_for_a_word_that_is_nowhere_else(reader):
    page = after_the_bet(reader)
    closed = page.locator(".is-closed").count()
    word = page.evaluate("""() => {
      const text = document.querySelector("article").textContent.toLowerCase();
      const words = document.querySelector(".is-closed > p[hidden] ~ p").textContent.match(/[a-z]{6,}/g);
      return words.find((word) => text.split(word).length === 2);
    }""")
    reader.open(f"{CHAPTER}?highlight=task+{word}", whole=False)
    expect(page.locator("article .highlighted", has_text=word)).to_be_visible()
    assert page.locator(".is-closed").count() == closed - 1


def test_a_readers_edit_is_not_hidden_in_a_new_tab(reader):
    page = after_the_bet(reader)
    page.route("**/worker.js*", lambda route: route.abort())  # The test doesn't need Python.
    page.locator(f"{WITH_EDITOR} > .optional-lead").click()
    page.locator(f"{WITH_EDITOR} textarea").first.fill("6 * 7")
    other = reader.context.new_page()
    other.goto(page.url)
    expect(other.locator(f"{WITH_EDITOR} textarea").first).to_be_visible()
    assert other.locator(".is-closed").count() > 0


def test_printing_opens_every_section(reader):
    page = after_the_bet(reader)
    page.pdf(page_ranges="1")
    assert page.locator(".optional-section > [hidden]").count() == 0
