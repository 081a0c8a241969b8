"""Test editing and running code in a page."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Locator, expect

from tests.book.reader import DESK, PATIENCE_MILLISECONDS, Reader

pytestmark = pytest.mark.browser

LIVE = pytest.mark.parametrize("reader", [("http", "light", DESK)], indirect=True, ids=["http"])


def try_it(cell: Locator, *changes: tuple[str, str]) -> str:
    """Edit a cell as a reader would, run it, and return the output."""
    field = cell.locator("textarea")
    code = field.input_value()
    for old, new in changes:
        assert old in code
        code = code.replace(old, new)
    field.fill(code)
    cell.get_by_role("button", name="Run", exact=True).click()
    cell.get_by_role("button", name="Stop").wait_for(state="hidden", timeout=PATIENCE_MILLISECONDS)
    return cell.locator(".live [aria-live]").inner_text()


@LIVE
@pytest.mark.parametrize(
    ("name", "number", "repair", "breaks", "holds"),
    [
        ("transactions/two_phase_commit", 1, ("*tell, save)  #", "save, *tell)  #"), "9 steps", "always holds"),
        ("consistency/voting", 0, ("return self.finish()", "return super().found()"), "goes back in time", "Right"),
    ],
    ids=["two-phase commit", "voting"],
)
@pytest.mark.journey
def test_a_reader_breaks_and_repairs_a_protocol_in_the_page(
    reader: Reader, name: str, number: int, repair: tuple[str, str], breaks: str, holds: str
) -> None:
    cell = reader.open(f"chapters/{name}.html").locator(".cell.tag_live").nth(number)
    assert breaks in try_it(cell)
    assert cell.locator(".live figure svg").count() == 1
    assert holds in try_it(cell, repair)
    assert cell.locator(".live figure").count() == 0
    assert reader.foreign == []

    # The edit survives a reload, until the reader resets the cell.
    reader.page.reload()
    assert repair[1] in cell.locator("textarea").input_value()
    cell.get_by_role("button", name="Reset").click()
    assert repair[1] not in cell.locator("textarea").input_value()


@LIVE
def test_faulty_code_does_not_break_the_page(reader: Reader) -> None:
    cell = reader.open("chapters/transactions/two_phase_commit.html").locator(".cell.tag_live").first
    assert try_it(cell, ("transfer):", "transfer)")).startswith("Line 4: def on_ask(")
    assert "No module named 'nunpy'" in try_it(cell, ("transfer)\n", "transfer):\n"), ("class", "import nunpy\nclass"))

    cell.locator("textarea").fill("while True: pass")
    cell.get_by_role("button", name="Run", exact=True).click()
    cell.get_by_role("button", name="Stop").click()
    assert "Stopped." in cell.locator("[role=status]").inner_text()

    # An oversized search stops at the state limit.
    other = reader.page.locator(".cell.tag_live").nth(1)
    other.locator("textarea").fill("SendsFirst = tpc.Coordinator\nprint(explore(tpc.banks(4, 3), **every_way))")
    assert "Nothing fails in the first 50,000 states" in try_it(other)

    # The cell still works afterwards, and the editor indents automatically.
    field = cell.locator("textarea")
    field.fill("")
    field.press_sequentially("for each in (1, 2):")
    field.press("Enter")
    field.press_sequentially("print(each)")
    field.press("Control+Enter")
    cell.get_by_role("button", name="Stop").wait_for(state="hidden", timeout=PATIENCE_MILLISECONDS)
    assert cell.locator(".live pre").inner_text().split() == ["1", "2"]


@LIVE
def test_long_code_has_line_numbers_and_an_error_is_marked_at_its_line(reader: Reader, book: Path) -> None:
    if not (book / "_static/live/codemirror").exists():
        pytest.skip("npm could not fetch the editor when the book was built")
    cell = reader.open("book/your_own.html").locator(".cell.tag_live").first
    original = cell.locator("textarea").input_value()
    cell.locator("textarea").focus()
    lines = cell.locator(".cm-line")
    lines.first.wait_for()
    assert cell.locator(".cm-lineNumbers").inner_text().split()[-1] == str(len(original.split("\n")))
    reader.page.keyboard.press("Control+Home")
    reader.page.keyboard.type("x = 1\nnonsense(x)\n")
    reader.page.keyboard.press("Shift+Enter")
    marked = cell.locator(".wrong-line")
    marked.wait_for(timeout=PATIENCE_MILLISECONDS)
    assert marked.inner_text() == "nonsense(x)"
    cell.get_by_role("button", name="Reset").click()
    assert lines.first.inner_text() == original.split("\n")[0]
    assert reader.complaints == []


def test_a_game_is_offered_below_each_playable_run_but_not_for_an_exercise_that_has_none(page):
    page.goto("/chapters/whole_systems/zookeeper.html")
    assert page.get_by_role("button", name="Watch and play").count() == page.locator(".draws_a_run").count() > 0
    page.goto("/chapters/consistency/raft_in_practice.html")
    exercise = page.locator(".tag_live", has_text="check_snapshots")
    assert exercise.get_by_role("button", name="Run", exact=True).count() == 1
    assert exercise.get_by_role("button", name="Play the network").count() == 0


CONSTANTS = "import logging\nfrom uuid import NAMESPACE_URL, uuid5\nlog, SEEN = logging.getLogger(), ['a', 'b']\n"


@LIVE
@pytest.mark.parametrize(
    ("folder", "changes", "varies"),
    [("", "changes `SEEN`", "must be deterministic"), ("zh/", "修改了节点之外的 `SEEN`", "必须是确定性的")],
    ids=["en", "zh"],
)
def test_the_page_refuses_a_global_store_but_reads_a_constant(reader, folder, changes, varies):
    cell = reader.open(f"{folder}book/your_own.html").locator(".cell.tag_live", has_text="class Sender").first
    field = cell.locator("textarea")
    code = field.input_value()
    for pings, expected in [
        ("SEEN.append(client)", changes),
        ("len(SEEN)", "Server(pings=2)"),
        ("SEEN.index(max(set(SEEN), key=len))", varies),
        ("log.debug('%s', SEEN) or len(uuid5(NAMESPACE_URL, client).bytes)", "Server(pings=16)"),
    ]:
        edited = CONSTANTS + code.replace("self.pings + 1", pings)
        # A long cell hides its text area behind an editor.
        field.evaluate("(field, code) => { field.value = code; field.dispatchEvent(new Event('input')) }", edited)
        cell.locator(".live > button").first.click()
        expect(cell.locator(".live [aria-live]")).to_contain_text(expected, timeout=30_000)
