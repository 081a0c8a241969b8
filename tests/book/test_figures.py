"""Test static interactive figures in a real browser, opened from a file without a server, kernel or network."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page

from distlib import dial, plot, table
from distlib.figures.interactive import Interactive
from distlib.figures.spacetime import spacetime
from distlib.figures.table import matrix
from tests.figures.samples import phase, two_phase_commit
from tests.figures.test_interactive import dials, draw
from tests.figures.test_marks import cut_off

pytestmark = pytest.mark.browser

# The variables that the book's theme sets in light and dark mode.
THEMES = """
html { --pst-color-text-base: #323232; --pst-color-text-muted: #48566b; --pst-color-background: #ffffff;
       --pst-color-border: #c9c9c9; }
html[data-theme="dark"] { --pst-color-text-base: #ced6dd; --pst-color-text-muted: #9ca4af;
       --pst-color-background: #121212; --pst-color-border: #48566b; }
body { margin: 0; padding: 1rem; background: var(--pst-color-background); color: var(--pst-color-text-base); }
"""


def interactive(identifier: str) -> Interactive:
    return Interactive(
        draw, dials(), alt="Two rising curves.", caption=f"The figure {identifier}.", identifier=identifier
    )


@pytest.fixture(scope="module")
def address(tmp_path_factory: pytest.TempPathFactory) -> str:
    """Return the address of a page with two interactive figures, a wide diagram and a table."""
    diagram = spacetime(
        two_phase_commit(), "A run.", node_label=phase, alt="Two-phase commit.", identifier="run", width=1100
    )
    wide = matrix(["r"] * 1, ["c" * 60, "d" * 60], [["a", ("b", "bad")]], alt="A table.", caption="T.", identifier="t")
    body = "".join(shown.html for shown in (interactive("one"), interactive("two"), diagram, wide))
    page = (
        f'<!doctype html><html lang="en"><head><meta charset="utf-8"><title>Figures</title><style>{THEMES}</style>'
        '<meta name="viewport" content="width=device-width,initial-scale=1"></head>'
        f"<body>{body}</body></html>"
    )
    path: Path = tmp_path_factory.mktemp("page") / "figures.html"
    path.write_text(page, encoding="utf-8")
    return path.as_uri()


@dataclass
class Visit:
    """An open page, with its recorded requests and console messages."""

    page: Page
    requests: list[str] = field(default_factory=list)
    complaints: list[str] = field(default_factory=list)


def visit(browser: Browser, address: str, *, width: int = 1280, scripts: bool = True) -> Visit:
    context = browser.new_context(viewport={"width": width, "height": 800}, java_script_enabled=scripts)
    visited = Visit(context.new_page())
    visited.page.on("request", lambda request: visited.requests.append(request.url))
    visited.page.on("console", lambda message: visited.complaints.append(message.text))
    visited.page.on("pageerror", lambda error: visited.complaints.append(str(error)))
    visited.page.goto(address)
    return visited


@pytest.fixture
def opened(browser: Browser, address: str) -> Iterator[Visit]:
    visited = visit(browser, address)
    yield visited
    visited.page.context.close()


def test_arrow_keys_move_a_dial_and_update_the_figure_and_its_summary(opened: Visit) -> None:
    page = opened.page
    picture, output = page.locator("#one g.ds-frame"), page.locator("#one output")
    before = picture.inner_html()
    assert output.inner_text() == draw(4, 10).summary
    page.locator("#one").get_by_role("slider", name="participants").focus()
    page.keyboard.press("ArrowRight")
    page.keyboard.press("Tab")
    page.keyboard.press("End")
    assert output.inner_text() == draw(5, 40).summary
    assert picture.inner_html() != before
    assert page.locator("#one .ds-value").all_inner_texts() == ["5", "40 %"]


def test_the_displayed_frame_matches_the_original_drawing(opened: Visit) -> None:
    """Browsers may serialize elements differently, so the expected markup is normalized by the same browser."""
    page = opened.page
    page.locator("#two-participants").fill("8")
    page.locator("#two-crash-percent").fill("0")
    ours = page.evaluate(
        """body => { const g = document.createElementNS("http://www.w3.org/2000/svg", "g");
                     g.innerHTML = body; return g.innerHTML; }""",
        draw(9, 0).drawing.body,
    )
    assert page.locator("#two g.ds-frame").inner_html() == ours


@pytest.mark.parametrize("width", [390, 1280])
def test_a_plot_fills_its_column_and_two_cases_are_buttons_that_also_take_the_keyboard(browser, tmp_path, width):
    def load(slope):
        with plot("time", "load", "Load.", alt=f"It ends at {slope}.") as axes:
            axes.plot([0, 1], [0, slope])

    shown = dial(load, "slope", (1, 2), 1, unit="/s", compare=True)
    page = visit(browser, shown.save(tmp_path / "plot.html").as_uri(), width=width).page
    page.add_style_tag(content="body { max-width: 720px; }")
    assert 0.9 < page.locator(".ds-frame").bounding_box()["width"] / page.locator("figure").bounding_box()["width"] <= 1
    page.locator(".ds-choices").get_by_text("2 /s").click()
    assert page.locator("output").inner_text() == "It ends at 2."
    page.keyboard.press("ArrowLeft")
    assert page.locator(".ds-chosen, output").all_inner_texts() == ["1 /s", "It ends at 1."]
    page.emulate_media(media="print")
    assert page.locator(".ds-dial").inner_text().split() == ["slope", "1", "/s"]
    page.context.close()


@pytest.mark.parametrize("width", [390, 1280])
def test_the_slider_of_a_tall_diagram_stays_within_reach_at_the_diagrams_end(reader, width):
    page = reader.open("chapters/computing/task_recovery.html")
    page.set_viewport_size({"width": width, "height": 600})
    figure = page.locator(".ds-interactive:has(.ds-spreads)").first
    figure.evaluate("figure => figure.scrollIntoView({ block: 'end', behavior: 'instant' })")
    header = page.locator(".bd-header-article").bounding_box()
    assert figure.bounding_box()["y"] < 0
    assert figure.get_by_role("slider").bounding_box()["y"] >= header["y"] + header["height"]


def test_dragging_a_mark_in_a_stretched_plot_moves_its_slider(browser, tmp_path):
    page = visit(browser, cut_off().save(tmp_path / "plot.html").as_uri()).page
    page.locator(".ds-choices").get_by_text("2").click()
    slider, halo = page.get_by_role("slider", name="cut"), page.locator(".ds-handle")
    slider.fill("2")
    target = halo.bounding_box()
    slider.fill("0")
    halo.hover()
    page.mouse.down()
    page.mouse.move(target["x"] + 70, target["y"] + 30, steps=5)
    page.mouse.up()
    page.mouse.move(0, target["y"])
    assert page.locator("output").inner_text() == "Slope 2, cut at 5."
    assert slider.input_value() == "2"
    page.context.close()


def test_a_finger_drags_a_mark_sideways_and_still_scrolls_the_page(browser, tmp_path):
    context = browser.new_context(viewport={"width": 390, "height": 800}, has_touch=True, is_mobile=True)
    page = context.new_page()
    page.goto(cut_off().save(tmp_path / "plot.html").as_uri())
    page.add_style_tag(content="body { height: 3000px; }")
    session, box = context.new_cdp_session(page), page.locator(".ds-handle").bounding_box()

    def swipe(x, y, right, down):
        for step in range(11):
            point = {"x": x + right * step / 10, "y": y + down * step / 10}
            session.send(
                "Input.dispatchTouchEvent", {"type": "touchMove" if step else "touchStart", "touchPoints": [point]}
            )
        session.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})

    swipe(box["x"] + 22, box["y"] + 22, 220, -40)
    page.get_by_role("status").filter(has_text="cut at 9").wait_for()
    assert page.evaluate("scrollY") == 0
    swipe(80, box["y"] + 60, 4, -120)
    page.wait_for_function("scrollY > 0")
    assert page.locator("output").inner_text() == "Slope 1, cut at 9."
    context.close()


def test_figures_on_one_page_are_independent(opened: Visit) -> None:
    page = opened.page
    other = page.locator("#two g.ds-frame").inner_html()
    page.locator("#one-participants").fill("8")
    assert page.locator("#one output").inner_text() == draw(9, 10).summary
    assert page.locator("#two output").inner_text() == draw(4, 10).summary
    assert page.locator("#two g.ds-frame").inner_html() == other


def test_a_page_makes_no_requests_logs_no_errors_and_defines_no_globals(opened: Visit, address: str) -> None:
    opened.page.locator("#one-participants").fill("0")
    assert opened.requests == [address]
    assert opened.complaints == []
    clean = "() => { const frame = document.createElement('iframe'); document.body.append(frame); "
    clean += "const known = new Set(Object.getOwnPropertyNames(frame.contentWindow)); frame.remove(); "
    # Chromium creates a global for each element ID, but those don't come from the script.
    clean += "return Object.getOwnPropertyNames(window).filter(name => !known.has(name) && isNaN(name)); }"
    assert opened.page.evaluate(clean) == []


def test_a_screen_reader_gets_names_values_and_descriptions(opened: Visit) -> None:
    page = opened.page
    slider = page.locator("#one").get_by_role("slider", name="crashes", exact=True)
    assert slider.get_attribute("aria-valuetext") == "10 %"
    slider.press("ArrowLeft")
    assert slider.get_attribute("aria-valuetext") == "5 %"
    image = page.locator("#one").get_by_role("img", name=f"Line plot Two rising curves. {draw(4, 5).summary}")
    assert image.count() == 1
    assert page.get_by_role("img", name="Space-time diagram Two-phase commit.").count() == 1
    assert page.get_by_role("table", name="T.").count() == 1


def test_a_phone_scrolls_the_figure_and_never_the_page(browser: Browser, address: str) -> None:
    page = visit(browser, address, width=320).page
    assert page.evaluate("document.documentElement.scrollWidth") <= 320
    boxes = page.locator(".ds-scroll")
    wider = boxes.evaluate_all("boxes => boxes.map(box => box.scrollWidth > box.clientWidth)")
    assert wider == [True] * boxes.count()
    boxes.nth(2).focus()
    page.keyboard.press("ArrowRight")
    page.wait_for_function("document.querySelectorAll('.ds-scroll')[2].scrollLeft > 0")
    smallest = page.locator("svg text").evaluate_all(
        "texts => Math.min(...texts.map(t => parseFloat(getComputedStyle(t).fontSize) * t.getScreenCTM().a))"
    )
    assert smallest >= 10.99
    page.context.close()


@pytest.mark.parametrize(("theme", "ink"), [("light", "rgb(50, 50, 50)"), ("dark", "rgb(206, 214, 221)")])
def test_colours_follow_the_theme(opened: Visit, theme: str, ink: str) -> None:
    page = opened.page
    page.evaluate("theme => document.documentElement.dataset.theme = theme", theme)
    fill = "element => getComputedStyle(element).fill"
    assert page.locator("#one svg text").get_by_text("time (ms)").evaluate(fill) == ink
    line = "element => getComputedStyle(element).stroke"
    colours = {"light": "rgb(0, 62, 151)", "dark": "rgb(97, 169, 240)"}
    assert page.locator("#one path.ds-1").first.evaluate(line) == colours[theme]


def test_the_page_can_override_the_colours(opened: Visit) -> None:
    page = opened.page
    page.add_style_tag(content=":root { --ds-blue: rgb(1, 2, 3); }")
    assert page.locator("#one path.ds-1").first.evaluate("e => getComputedStyle(e).stroke") == "rgb(1, 2, 3)"


def test_the_default_frame_is_shown_without_scripts(browser: Browser, address: str) -> None:
    page = visit(browser, address, scripts=False).page
    assert page.locator("#one output").inner_text() == draw(4, 10).summary
    assert page.locator("#one g.ds-frame path").count() >= 2
    assert page.get_by_role("slider").first.is_disabled()
    page.context.close()


def test_print_shows_the_figure_its_values_and_its_summary_but_no_dial(opened: Visit) -> None:
    page = opened.page
    page.evaluate("document.documentElement.dataset.theme = 'dark'")
    page.emulate_media(media="print")
    assert not page.locator("#one input").first.is_visible()
    assert page.locator("#one output").is_visible()
    assert page.locator("#one .ds-value").first.inner_text() == "4"
    words = page.locator("#one svg text").get_by_text("time (ms)")
    assert words.evaluate("element => getComputedStyle(element).fill") == "rgb(0, 0, 0)"


def test_the_layout_does_not_shift_when_a_dial_moves(opened: Visit) -> None:
    page = opened.page
    height = "document.querySelector('#one').getBoundingClientRect().height"
    heights = set()
    for value in range(9):
        page.locator("#one-participants").fill(str(value))
        heights.add(page.evaluate(height))
    assert len(heights) == 1


def test_a_table_of_five_columns_fits_a_phone_without_breaking_a_number(browser: Browser, tmp_path: Path) -> None:
    rows = [("bounded queue with a deadline", 0.98, 1, 4.46, 1246), ("none", 0.31, 0, 15.4, 7)]
    columns = {"defence": "", "served overall": "{:.0%}", "served at the end": "{:.0%}", "slowest": "{} s", "lost": ""}
    path = table(rows, columns, "Two defences.").save(tmp_path / "table.html")
    page = visit(browser, path.as_uri(), width=390).page
    assert page.locator(".ds-scroll").evaluate("box => box.scrollWidth <= box.clientWidth")
    lines = """cell => {
      const range = new Range();
      range.selectNodeContents(cell);
      return [...range.getClientRects()].map((line) => Math.round(line.right));
    }"""
    (short,), (long,) = (
        page.get_by_role("cell", name=name, exact=True).evaluate(lines) for name in ("4.5 s", "15.4 s")
    )
    assert short == long
    assert page.get_by_role("table", name="Two defences.").get_by_role("rowheader").count() == 2
    page.context.close()
