"""The lectures become self-contained pages that fit a projector, and the site links to them."""

import re
from pathlib import Path

import nbformat
import pytest

from book._ext.break_buttons import with_buttons
from book.anchors import read_table
from tools import lectures
from tools.site.links import ARCHIVE, add_links

FIGURE = "<figure><svg></svg><figcaption>A caption.</figcaption></figure>"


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
def test_every_step_fits_the_screen_and_loads_nothing(name, browser, tab, tmp_path):
    page = lectures.write_page(lectures.notebooks()[name], tmp_path)
    requested = set()
    tab.on("request", lambda request: requested.add(request.url))
    present(tab, page)
    assert requested == {page.as_uri()}
    assert not lectures.unseen_text(browser, page)
    assert not lectures.missing_pictures(page)


@pytest.mark.browser
@pytest.mark.parametrize(
    ("text", "hidden"),
    [
        (f"One line.\n\nOn the exam.\n\n{FIGURE}", "On the exam."),
        ("A line.\n\n" * 11 + "One too many.", "One too many."),
        ("x" * 100, "…"),
    ],
    ids=["under a picture", "below the screen", "beside the screen"],
)
def test_a_slide_with_unseen_text_is_named(text, hidden, browser, tmp_path):
    page = example(tmp_path, slide="## A slide that fits", subslide=f"## A title\n\n{text}")
    assert lectures.unseen_text(browser, page) == [f"example, slide 2: “{hidden}” is hidden, or runs off the screen."]


@pytest.mark.browser
def test_a_handout_numbers_its_steps_and_prints_captions_at_nine_points(tab, tmp_path):
    tab.goto(example(tmp_path, slide=f"## A title\n\n{FIGURE}").as_uri() + "?handout")
    points = "element => 0.75 * element.currentCSSZoom * parseFloat(getComputedStyle(element).fontSize)"
    assert tab.locator("figcaption").evaluate(points) >= 9
    assert "counter(step" in tab.locator("figure").evaluate("element => getComputedStyle(element, '::before').content")


@pytest.mark.parametrize(
    ("name", "markup"),
    [
        ("logo.png", "![a logo](logo.png)"),
        ("our logo.png", "![a logo](our%20logo.png)"),
        ("our logo.png", "![a logo](<our logo.png>)"),
        ("校徽.png", "![a logo](校徽.png)"),
        ("logo.png", '<img src="logo.png" width="200">'),
    ],
)
def test_a_picture_file_is_embedded_or_reported(name, markup, tmp_path):
    (warning,) = lectures.missing_pictures(example(tmp_path, slide=markup))
    assert f"the picture {name} isn't embedded" in warning
    (tmp_path / name).write_bytes(b"a logo")
    page = example(tmp_path, slide=markup)
    assert 'src="data:image/png;base64,YSBsb2dv"' in page.read_text("utf-8")
    assert not lectures.missing_pictures(page)


def cells_of(path):
    return nbformat.read(path, as_version=4).cells


def slides_of(name):
    """Return each slide's text and notes."""
    slides = []
    for cell in cells_of(lectures.notebooks()[name]):
        kind = cell.metadata.slideshow.slide_type
        if kind == "slide":
            slides.append("")
        if cell.cell_type == "markdown" and kind != "skip":
            slides[-1] += cell.source + "\n"
    return slides


@pytest.mark.parametrize("name", lectures.notebooks())
def test_the_first_notes_name_the_slides_to_skip(name):
    slides = slides_of(name)
    advice = re.search(r"If you run late, skip slides ([^.]+)\.", slides[0])
    named = {int(number) for number in re.findall(r"\d+", advice[1])}
    marked = {number for number, slide in enumerate(slides, 1) if "Skip this" in slide}
    assert marked <= named <= set(range(2, len(slides)))


@pytest.mark.parametrize("name", lectures.notebooks())
def test_a_lecture_links_to_its_chapters_break_it(name):
    (chapter,) = (lectures.ROOT / "chapters").rglob(f"{name}.ipynb")
    cells, page = cells_of(chapter), chapter.relative_to(lectures.ROOT).with_suffix("").as_posix()
    redirected = read_table().get(page, {})
    cells = with_buttons(cells, cells, is_anchor_free="break-it" not in redirected)
    anchors = re.findall(r'class="break-it[^"]*" id="([^"]+)"', str(cells))
    links = re.findall(r"\[Break it\]\(\.\./\.\./(.*?)\)", "".join(slides_of(name)))
    assert set(links) == {f"{page}.ipynb#{anchor}" for anchor in anchors}


@pytest.mark.browser
def test_break_it_opens_the_chapters_page_in_another_tab(tab, tmp_path):
    present(tab, example(tmp_path, slide="## Rules\n\n[Break it](../../chapters/background.ipynb#break-it)"))
    button = tab.locator("a.break-it")
    assert button.get_attribute("href") == "http://127.0.0.1:8642/chapters/background.html#break-it"
    assert button.get_attribute("target") == "_blank"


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
