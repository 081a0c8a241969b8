"""On a published site, a reader edits a chapter's protocol and checks it, without changing any other cell."""

from __future__ import annotations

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
    expect(page.locator(".in_protocol .live")).to_have_count(0)

    listing.get_by_role("button", name="Edit").click()
    original = listing.locator("textarea").input_value()
    assert original.startswith("class Replica:")
    careless = original.replace(VERSION_TEST, "")
    write(listing, careless)
    assert not any("pyodide" in address for address in requested)
    verdict = check(listing)
    expect(verdict).to_contain_text('Your edit of Replica.on_store is in force.\n✗ "linearizable" fails')
    expect(verdict.locator("figure svg")).to_be_in_viewport()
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
    expect(check(listing)).to_contain_text("The book's code is in force.\n✓")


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
