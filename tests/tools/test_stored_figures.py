"""A stored figure survives a viewer that strips styles and scripts, and the book's tools can still read it."""

import re
from base64 import b64decode
from xml.etree import ElementTree

import nbformat
from bs4 import BeautifulSoup

from book._ext.page_scripts import drawn_places
from book.folded_outputs import fold_output
from book.stored_figures import inlined, rewritten, stored
from distlib import dial
from distlib.figures.figure import Figure, stylesheet
from distlib.figures.svg import Drawing, text
from distlib.figures.table import matrix
from tests.repository import NOTEBOOKS, code_cells, read, short
from tools.outputs import difference
from tools.translation.segments import in_notebook


def label(words="step", x=10.1):
    drawing = Drawing(90, 30, (text(x, 20, words, "ds-bad"), "<svg></svg>"), "Space-time diagram")
    return Figure(drawing, alt='A "label" & <more>.', caption="A label.")


def outputs(html):
    return [nbformat.v4.new_output("display_data", {"text/html": html})]


def images(html):
    """Return the source of each SVG image in some HTML."""
    return [b64decode(data).decode() for data in re.findall(r'src="data:image/svg\+xml;base64,([^"]*)', html)]


def test_storing_loses_nothing_and_can_be_repeated():
    table = matrix(["a"], ["b"], [["c"]], alt="A table.", caption="A table.")
    figures = [figure.html for figure in (label(), table, dial(label, "words", ("一", "二"), "一"))]
    html = "".join(figures)
    assert len(images(stored(html))) == 2
    assert inlined(stored(html)) == html
    assert stored(stored(html)) == stored(html)
    assert stored(html.replace(stylesheet(), ":where(.ds-m){text-anchor:middle}")) == stored(
        html
    )  # the format of release 0.7.0


def test_a_kernel_displays_a_well_formed_image_whatever_its_labels_contain():
    linked = Figure('<svg viewBox="0 0 9 9"><use xlink:href="#a"/></svg>', alt="A link.", caption="A link.")
    for figure in (label("<!--/drawing--> & \x1b \\1"), linked, dial(label, "words", ("一", "二"), "一")):
        html = figure._repr_mimebundle_()["text/html"]
        (svg,) = images(html)
        ElementTree.fromstring(svg)
        assert stored(html) == html


def test_rewriting_reaches_a_drawing_and_keeps_its_form():
    for form in (stored, inlined):
        assert rewritten(form(label().html), lambda html: html.replace("step", "步")) == form(label("步").html)


def test_an_output_is_folded_only_once_and_compared_without_its_fold():
    shown = [nbformat.v4.new_output("execute_result", {"text/html": "<b>42</b>", "text/plain": "42"})]
    cell = nbformat.v4.new_code_cell(outputs=shown, metadata={"tags": ["hide-output"]})
    for _ in range(2):
        fold_output(cell)
        assert cell.outputs[0].data["text/html"].count("<details>") == 1
        assert not difference(cell.outputs, shown)


def test_an_image_has_a_description_a_background_and_only_the_styles_that_it_needs():
    html = stored(label().html)
    assert BeautifulSoup(html, "html.parser").img["alt"] == label().alt
    (svg,) = images(html)
    assert 'fill="#fff"' in svg
    assert ".ds-bad{color:var(--d-2)}" in svg
    assert "--d-2:#bf4a00" in svg
    assert "ds-good" not in svg


def test_a_stored_drawing_is_compared_by_meaning():
    old = outputs(stored(label().html))
    assert not difference(old, outputs(label(x=10.2).html))
    assert "10.4" in difference(old, outputs(label(x=10.4).html))
    assert "stop" in difference(old, outputs(stored(label("stop").html)))


def test_a_stored_drawing_is_translated_and_stays_playable():
    cell = nbformat.v4.new_code_cell("draw(explore(nodes))", outputs=outputs(stored(label().html)))
    in_notebook({"cells": [cell]}, {}.get, {}.get, {"step": "步"}.get)
    (svg,) = images(cell.outputs[0].data["text/html"])
    assert ">步</text>" in svg
    assert drawn_places([cell]) == [0]


def test_a_drawing_is_playable_only_if_its_run_was_explored():
    makers = [nbformat.v4.new_code_cell(code) for code in ("found = explore(nodes)", "scripted = Play(nodes)")]
    shown = outputs(stored(label().html))
    drawings = [nbformat.v4.new_code_cell(f"draw({name})", outputs=shown) for name in ("found", "scripted")]
    assert drawn_places([*makers, *drawings]) == [2]


def test_every_drawing_in_the_notebooks_is_a_well_formed_image():
    for path in NOTEBOOKS:
        for output in (output for cell in code_cells(read(path)) for output in cell["outputs"]):
            html = "".join(output.get("data", {}).get("text/html", ""))
            has_inline_svg = "<svg" in html.partition("<script")[0]
            assert not has_inline_svg, f"store {short(path)} with `make chapter`"
            for svg in images(html):
                ElementTree.fromstring(svg)
