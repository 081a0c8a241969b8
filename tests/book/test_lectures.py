"""The lectures become self-contained pages that fit a projector, and the site links to them."""

from pathlib import Path

import nbformat
import pytest

from tools import lectures
from tools.site.links import ARCHIVE, add_links

OVERFLOW = """() => {
  const slide = Reveal.getCurrentSlide(), found = [];
  const shown = selector => [...slide.querySelectorAll(selector)]
    .filter(element => element.checkVisibility({ visibilityProperty: true }));
  const [figure] = shown("figure");
  for (const element of shown("h1, h2, p, li, table, pre, img, mjx-container > svg, figcaption, figure > svg > *")) {
    const box = element.getBoundingClientRect();
    const bottom = figure && !element.closest("figure") ? figure.getBoundingClientRect().top : 700;
    const room = element.closest("figure > svg")?.getBoundingClientRect() ?? { left: 0, top: 0, right: 1240, bottom };
    const excess = Math.max(room.left - box.left, room.top - box.top, box.right - room.right, box.bottom - room.bottom);
    if (excess > 1 || (element.matches("pre") && element.scrollWidth > element.clientWidth)) {
      found.push(`slide ${Reveal.getSlidePastCount() + 1}: ${element.textContent || element.tagName}`);
    }
  }
  return found;
}"""
IS_LAST_STEP = "Reveal.isLastSlide() && !Reveal.availableFragments().next"


@pytest.fixture
def tab(browser):
    with browser.new_context(viewport={"width": 1280, "height": 720}, offline=True) as context:
        yield context.new_page()


def present(tab, page):
    tab.goto(page.as_uri())
    tab.wait_for_function("Reveal.isReady()")
    tab.evaluate("Promise.all([document.fonts.ready, window.MathJax?.startup.promise])")


def example(folder, **sources):
    cells = [
        nbformat.v4.new_markdown_cell(source, metadata={"slideshow": {"slide_type": kind}})
        for kind, source in sources.items()
    ]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), folder / "example.ipynb")
    return lectures.write_page(folder / "example.ipynb", folder)


@pytest.mark.browser
@pytest.mark.parametrize("name", lectures.notebooks())
def test_every_step_fits_the_screen_and_loads_nothing(name, tab, tmp_path):
    page = lectures.write_page(lectures.notebooks()[name], tmp_path)
    requested = set()
    tab.on("request", lambda request: requested.add(request.url))
    present(tab, page)
    overflowing = tab.evaluate(OVERFLOW)
    while not tab.evaluate(IS_LAST_STEP):
        tab.keyboard.press("Space")
        overflowing += tab.evaluate(OVERFLOW)
    assert not overflowing
    assert requested == {page.as_uri()}


@pytest.mark.browser
def test_the_speakers_window_shows_the_notes(tab, tmp_path):
    present(tab, example(tmp_path, slide="## A poll", notes="Count the hands."))
    with tab.expect_popup() as opened:
        tab.keyboard.press("s")
    opened.value.get_by_text("Count the hands.").wait_for()
    opened.value.frame_locator("#current-slide iframe").get_by_role("heading", name="A poll").wait_for()


@pytest.mark.browser
def test_formulas_are_typeset_offline(tab, tmp_path):
    present(tab, example(tmp_path, slide=r"$\cancel{n}$"))
    assert tab.locator(".slides [data-mml-node=menclose]").count() == 1


@pytest.mark.parametrize(("language", "folder", "up"), [("en", "", "../"), ("zh", "zh", "../../")])
def test_the_plan_and_the_chapter_link_only_to_files_that_exist(language, folder, up, tmp_path):
    plan, chapter = Path(folder, "book/teaching.html"), Path(folder, "chapters/consistency/paxos.html")
    files = {
        plan: "<code><span>paxos.ipynb</span></code> <code><span>voting.ipynb</span></code>",
        chapter: "<article><h1>Paxos</h1>",
        Path(folder, "book/how_to_read.html"): "",
        "lectures/paxos.html": "",
        ARCHIVE: "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")
    add_links(tmp_path, language, 0)
    for page, root in [(plan, up), (chapter, f"../{up}")]:
        html = (tmp_path / page).read_text("utf-8")
        assert f'href="{root}lectures/paxos.html"' in html
        assert html.count("href") == 1
