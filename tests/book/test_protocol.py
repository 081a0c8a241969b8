"""On a published site, a reader edits a chapter's protocol and checks it, without changing any other cell."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.book.test_try_it import try_it
from tests.test_listing import VERSION_TEST

pytestmark = pytest.mark.browser

PROBE = """from distlib.consistency import voting as vote
replica, _ = vote.Replica(vote.Version(2, 0)).on_store("ann", 1, vote.Version(1, 1))
print("kept", replica.newest == vote.Version(2, 0), "marked", hasattr(vote, "mark"))"""


def write(cell: Locator, code: str) -> None:
    """Replace a cell's code, whichever editor shows it."""
    typed = "(field, code) => { field.value = code; field.dispatchEvent(new Event('input')); }"
    cell.locator("textarea").evaluate(typed, code)


def check(cell: Locator) -> Locator:
    """Press the button below a listing, and return the place of the verdict."""
    cell.get_by_role("button", name="Run the check").click()
    return cell.locator(".live > div[aria-live]")


def test_an_edit_of_voting_fails_its_check_and_reaches_no_other_cell(page: Page) -> None:
    requested = []
    page.on("request", lambda request: requested.append(request.url))
    page.goto("/chapters/consistency/voting.html")
    listing = page.locator(".tag_listing", has_text="def on_store")
    live = page.locator(".cell.tag_live").first
    expect(page.locator(".in_protocol textarea")).to_have_count(0)

    assert not any("pyodide" in address for address in requested)
    listing.get_by_role("button", name="Edit").click()
    original = listing.locator("textarea").input_value()
    assert original.startswith("class Replica:")
    careless = original.replace(VERSION_TEST, "")
    write(listing, careless)
    verdict = check(listing)
    expect(verdict).to_contain_text(re.compile("✗.*linearizable.*Where your edit mattered", re.DOTALL))
    expect(verdict.locator(".ds-headline")).to_be_in_viewport()
    expect(verdict.locator("figure svg")).to_be_visible()
    expect(page.locator(".tag_protocol-check .cell-label").first).to_contain_text("without your edits")

    # Undoing the listing's edit wouldn't remove this mark.
    write(live, PROBE)
    marking = f"{careless}\nvote.mark = 1\n"
    write(listing, f"{marking}1 / 0")
    expect(check(listing)).to_contain_text(f"Line {len(marking.splitlines()) + 1}: 1 / 0")
    assert "kept True marked False" in try_it(live)
    write(listing, f"{marking}while True: pass")
    check(listing)
    expect(listing.get_by_role("status")).to_have_text("Running…")
    listing.get_by_role("button", name="Stop").click()
    assert "kept True marked False" in try_it(live)

    write(listing, careless)
    page.reload()
    expect(listing.locator("textarea")).to_have_value(careless)
    listing.get_by_role("button", name="Reset").click()
    expect(listing.locator("textarea")).to_have_value(original)
    expect(check(listing)).to_contain_text("✓ The book's code passes.")


def test_a_figure_stays_while_python_is_downloaded_for_its_board(page: Page) -> None:
    held = []
    page.route("**/sums.json*", lambda route: held.append(route))
    page.goto("/chapters/consistency/voting.html")
    cell = page.locator(".draws_a_run").first
    with page.expect_request("**/sums.json*"):
        cell.get_by_role("button", name="Watch and play this run").click()
    expect(cell.get_by_role("status").first).to_contain_text("Downloading Python")
    assert cell.locator(".cell_output").is_visible()
    held[0].continue_()
    expect(cell.locator(".cell_output")).to_be_hidden()
    assert cell.locator(".db-board").is_visible()


HEADERS = """cells => cells.map((cell) => {
  const input = cell.querySelector(".cell_input");
  return input.querySelector(".edit-header")?.textContent ?? getComputedStyle(input, "::before").content;
})"""


@pytest.mark.parametrize("chapter", ["whole_systems/kafka", "consistency/paxos"])
def test_a_cell_says_without_a_mouse_whether_it_can_be_edited_and_a_check_has_a_button(page: Page, chapter) -> None:
    page.goto(f"/chapters/{chapter}.html")
    assert {*page.locator(".in_protocol").evaluate_all(HEADERS)} == {"Edit and run"}
    expect(page.locator(".in_protocol .edit-header:visible").first).to_have_css("opacity", "1")
    others = page.locator(".tag_listing:not(.in_protocol)").evaluate_all(HEADERS)
    assert others == ['"To edit this code, use the notebook."'] * len(others)
    checks = page.locator(".in_protocol.tag_protocol-check")
    page.locator("details.routine").evaluate_all("folds => folds.forEach(fold => { fold.open = true; })")
    expect(checks.get_by_role("button", name="Run the check")).to_have_count(checks.count())


def test_a_page_speaks_of_downloading_python_only_once_its_files_are_late(page: Page) -> None:
    page.goto("/chapters/caching/index.html")
    cell = page.locator(".cell.tag_live").first
    first_words = """async (cell) => {
      cell.querySelector(".live > button").click();
      while (!book.python.isBusy) await new Promise((wake) => setTimeout(wake));
      return cell.querySelector("[role=status]").textContent;
    }"""
    assert cell.evaluate(first_words) == "Starting Python…"
