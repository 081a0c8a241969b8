"""The button after "Break it" makes its edit and answers on the spot, and no check clears what another rejects."""

import copy
import json
import re
from html import unescape

import pytest
from playwright.sync_api import expect

from book._ext.break_buttons import IN_NOTEBOOK, edited_source, with_buttons
from tests.book.reading import SHORT_CHAPTER
from tests.book.test_protocol import check, write

RAFT = "chapters/consistency/consensus.html"
OWN_TERM = "and place.term == self.term"
LISTING = ".tag_edited-by-break-delete-a-line"
ENGLISH = 'def f(x):\n    """Say it."""\n    x += 1  # one more\n    return x > 2, "big"  # the answer'
CHINESE = 'def f(x):\n    """说出来。"""\n    x += 1  # 加一\n    return x > 2, "大"  # 答案'


def cells(source, *texts):
    edit = {"cell": "code", "old": "x > 2", "new": "True"}
    paragraphs = [{"id": f"text-{n}", "source": text, "metadata": {"break": edit}} for n, text in enumerate(texts)]
    return [{"id": "code", "source": source, "metadata": {}}, *paragraphs]


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("    x += 1  # one more\n", "", CHINESE.replace("    x += 1  # 加一\n", "")),
        ('x > 2, "big"', 'x < 2, "big"', CHINESE.replace(">", "<")),
        ('    return x > 2, "big"  # the answer\n', "", CHINESE.rpartition("\n")[0]),
    ],
)
def test_an_edit_of_the_english_code_is_made_in_its_translation(old, new, expected):
    assert edited_source({"cell": "code", "old": old, "new": new}, cells(ENGLISH), cells(CHINESE)) == expected


@pytest.mark.parametrize(("cell", "old"), [("code", "x"), ("code", "absent"), ("absent", "x > 2")])
def test_an_edit_is_refused_unless_its_text_occurs_exactly_once(cell, old):
    with pytest.raises(ValueError, match="exactly once"):
        edited_source({"cell": cell, "old": old, "new": ""}, cells(ENGLISH), cells(ENGLISH))


@pytest.mark.parametrize(
    ("text", "is_free", "first"),
    [("**Break it.**", True, "break-it"), ("### Break it\n\nNow.", True, "break-text-0"), ("", False, "break-text-0")],
)
def test_the_first_button_gets_the_short_anchor_if_that_is_free(text, is_free, first):
    english = cells(ENGLISH, text, "Again.")
    code, _, one, _, other = with_buttons(copy.deepcopy(english), english, is_anchor_free=is_free)
    assert [re.search('id="(.*?)"', each["source"])[1] for each in (one, other)] == [first, "break-text-1"]
    assert code["metadata"]["tags"] == [f"edited-by-{first}", "edited-by-break-text-1"]
    assert "return True" in json.loads(unescape(re.search('data-edited="(.*?)"', one["source"])[1]))


def test_a_page_leaves_out_the_words_for_a_notebook():
    assert IN_NOTEBOOK.sub("", 'Delete it <span class="in-notebook">(run\nthe cells)</span>.') == "Delete it."


@pytest.mark.browser
@pytest.mark.journey
def test_a_visitor_gets_from_the_cover_to_rafts_two_tickets_in_two_clicks(browser, origins):
    with browser.new_context(viewport={"width": 1280, "height": 720}, reduced_motion="reduce") as context:
        page = context.new_page()
        page.goto(f"{origins['http']}/book/index.html")
        link = page.locator(".cover-lead a")
        expect(link).to_be_in_viewport()
        link.click()
        button = page.get_by_role("button", name="Make this edit")
        expect(button).to_be_in_viewport()
        button.click()
        place = page.locator(".break-it")
        expect(place.locator("del")).to_contain_text(OWN_TERM)
        answer = place.locator("[aria-live]")
        expect(answer).to_contain_text(re.compile("✗.*number 1", re.DOTALL))
        expect(answer).to_be_in_viewport()


@pytest.mark.browser
@pytest.mark.parametrize("edition", ["", "zh/"])
def test_the_button_keeps_the_readers_own_edit_and_works_from_the_keyboard(page, edition):
    page.route("**/sums.json*", lambda route: route.abort())  # The check isn't needed.
    page.goto(f"/{edition}{RAFT}")
    listing, place = page.locator(LISTING), page.locator(".break-it")
    button, undo = place.locator("button").nth(0), place.locator("button").nth(2)
    listing.locator(".edit-header").press("Enter")
    field = listing.locator("textarea")
    original = field.input_value()
    without_line = re.sub(f".*{OWN_TERM}.*\n", "", original)

    for own, broken in [
        (original, without_line),
        (f"{original}\n# mine", f"{without_line}\n# mine"),
        (original.replace(OWN_TERM, "and True"), without_line),
    ]:
        write(listing, own)
        button.press("Enter")
        expect(field).to_have_value(broken)
        undo.press("Enter")
        expect(field).to_have_value(own)
        expect(button).to_be_focused()

    write(listing, original)
    button.press("Enter")
    above = original.partition(OWN_TERM)[0].splitlines()[-2]
    write(listing, without_line.replace(above, f"{above}  # mine"))
    undo.press("Enter")
    expect(field).to_have_value(original.replace(above, f"{above}  # mine"))

    write(listing, own)
    button.press("Enter")
    page.reload()
    undo.click()
    expect(field).to_have_value(own)
    place.get_by_role("link").click()
    expect(listing).to_be_in_viewport()
    page.emulate_media(media="print")
    expect(place).to_be_hidden()
    expect(page.locator(".edit-header:visible")).to_have_count(0)


@pytest.mark.browser
@pytest.mark.parametrize("sign", ["link", "pointer", "focus", "listing", "cell"])
def test_python_is_downloaded_at_a_sign_that_it_will_be_needed_but_not_for_reading(page, sign):
    requests = []
    page.route("**/sums.json*", lambda route: requests.append(route))  # the first of Python's files
    page.goto(SHORT_CHAPTER)
    button = page.get_by_role("button", name="Make this edit")
    button.evaluate("button => button.scrollIntoView({ block: 'center', behavior: 'instant' })")
    box = button.bounding_box()
    page.mouse.move(box["x"] + 20, box["y"] - 90)
    page.mouse.wheel(0, 100)
    page.wait_for_function("button => button.matches(':hover')", arg=button.element_handle())
    page.wait_for_timeout(500)  # longer than the pointer has to rest
    assert not requests

    with page.expect_request("**/sums.json*"):
        if sign == "link":
            page.goto(f"{SHORT_CHAPTER}#break-it")
        elif sign == "pointer":
            button.hover()
        elif sign == "focus":
            button.focus()
        elif sign == "listing":
            page.locator(".tag_edited-by-break-it").get_by_role("button", name="Edit").click()
        else:
            write(page.locator(".tag_live").first, "x = 1")


@pytest.mark.browser
def test_an_answer_that_was_prepared_for_the_button_is_not_given_for_other_code(page):
    with page.expect_request("**/sums.json*"):
        page.goto(f"/{RAFT}#break-delete-a-line")
    open_check = page.locator(".tag_protocol-check:not(.tag_routine)").first
    expect(check(open_check)).to_contain_text("The book's code passes.")


def last_check(page):
    """Open the line of routine checks that holds the chapter's last check, and return that check."""
    page.locator("details.routine:has(.tag_protocol-check) > summary").last.click()
    return page.locator(".tag_protocol-check").last


@pytest.mark.browser
def test_the_last_checks_button_also_runs_the_earlier_check_that_fails(page):
    page.goto(f"/{RAFT}")
    listing = page.locator(LISTING)
    listing.get_by_role("button", name="Edit").click()
    write(listing, listing.locator("textarea").input_value().replace(OWN_TERM, ""))
    expect(check(last_check(page))).to_contain_text(re.compile("✗.*number 1", re.DOTALL))


@pytest.mark.browser
def test_with_a_kernel_the_button_a_listing_and_a_passing_check_all_show_the_failure(server, tab, page):
    tab.open(server, RAFT)
    place = page.locator(".break-it")
    place.get_by_role("button", name="Make this edit").click()
    expect(place.get_by_role("button", name="Undo the edit")).to_be_visible()
    assert "✗" in tab.answer(".break-it")
    place.get_by_role("button", name="Undo the edit").click()

    tab.change(LISTING, OWN_TERM, "")
    last = last_check(page)
    last.get_by_role("button", name="Run the check").click()
    expect(last.locator("[aria-live]").last).to_contain_text("✗")
    tab.status(LISTING)  # The cross appears before the check has ended, and until then Run is disabled.
    assert "✗" in tab.run(LISTING)
    assert page.locator(".tag_protocol-check.out-of-date").count() == 0
