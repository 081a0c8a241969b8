from __future__ import annotations

import re
from html.parser import HTMLParser
from pathlib import Path
from xml.etree import ElementTree

import pytest

from distlib.figures.figure import Figure, stylesheet
from distlib.figures.interactive import dial_stylesheet
from distlib.figures.svg import Drawing, circle, text
from distlib.figures.watch import watch_stylesheet

DOT = Drawing(200, 100, (circle((10, 10), 5, "ds-fill"), text(1, 2, "a < b")), text_pixels=12)


def figure(**changes: str) -> Figure:
    return Figure(DOT, **({"alt": "A dot.", "caption": "One `dot` < two."} | changes))


class Balance(HTMLParser):
    """Checks that HTML elements are properly nested and closed."""

    VOID = frozenset({"input", "meta", "br"})

    def __init__(self, markup: str) -> None:
        super().__init__()
        self.open: list[str] = []
        self.feed(markup)
        assert not self.open

    def handle_starttag(self, tag: str, attrs: object) -> None:
        if tag not in self.VOID:
            self.open.append(tag)

    def handle_startendtag(self, tag: str, attrs: object) -> None:
        pass

    def handle_endtag(self, tag: str) -> None:
        assert self.open.pop() == tag


@pytest.mark.parametrize("missing", ["alt", "caption"])
@pytest.mark.parametrize("value", ["", "  ", None])
def test_a_figure_without_alt_text_or_a_caption_is_rejected(missing: str, value: str) -> None:
    with pytest.raises(ValueError, match=f"`{missing}` must say in words what the figure shows"):
        figure(**{missing: value})


def test_the_svg_has_an_accessible_name_and_description() -> None:
    html = figure(identifier="dot").html
    assert 'role="img" aria-labelledby="dot-title dot-desc"' in html
    assert '<title id="dot-title">Figure</title><desc id="dot-desc">A dot.</desc>' in html


def test_the_container_is_focusable_and_keeps_the_text_legible() -> None:
    html = figure().html
    assert 'class="ds-scroll" role="group" tabindex="0" aria-label="' in html
    smallest = re.search(r"min-width:([\d.]+)px", html)
    assert smallest is not None
    assert float(smallest.group(1)) * DOT.text_pixels / DOT.width >= 11 - 0.01


def test_captions_are_escaped_and_backticks_become_code() -> None:
    assert "<figcaption>One <code>dot</code> &lt; two.</figcaption>" in figure().html


def test_the_markup_is_balanced() -> None:
    Balance(figure().html)


def test_the_identifier_depends_only_on_the_text() -> None:
    assert figure().identifier == figure().identifier
    assert figure().identifier != figure(caption="Two dots.").identifier
    assert figure(identifier="a-dot").identifier == "a-dot"


@pytest.mark.parametrize("bad", ["Dot", "1dot", "a dot", ""])
def test_an_invalid_identifier_is_rejected(bad: str) -> None:
    with pytest.raises(ValueError, match="`identifier` must be a lowercase letter"):
        figure(identifier=bad)


def test_a_notebook_gets_html_and_a_line_of_text() -> None:
    bundle = figure()._repr_mimebundle_()
    assert set(bundle) == {"text/html", "text/plain"}
    assert bundle["text/plain"] == "[Figure: A dot.]"


def test_an_svg_string_is_embedded_unchanged() -> None:
    shown = Figure('<svg viewBox="0 0 30 40"><g/></svg>', alt="A group.", caption="Nothing.")
    assert (shown.drawing.width, shown.drawing.height, shown.drawing.body) == (30, 40, "<g/>")


@pytest.mark.parametrize("bad", ["<p>no</p>", "<svg></svg>", '<svg viewBox="5 0 30 40"></svg>'])
def test_a_string_that_is_not_a_valid_svg_element_is_rejected(bad: str) -> None:
    with pytest.raises(ValueError, match="`svg` must be an <svg> element"):
        Figure(bad, alt="A.", caption="B.")


def test_a_saved_figure_is_a_complete_svg_document(tmp_path: Path) -> None:
    root = ElementTree.parse(figure().save(tmp_path / "dot.svg")).getroot()
    assert root.tag == "{http://www.w3.org/2000/svg}svg"
    assert root.findtext("{http://www.w3.org/2000/svg}desc") == "A dot."


def test_a_saved_page_contains_the_figure(tmp_path: Path) -> None:
    assert figure().html in figure().save(tmp_path / "dot.html").read_text(encoding="utf-8")


def test_an_unsupported_file_extension_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(ValueError, match=r"`path` must end in \.svg or \.html, got 'dot\.png'"):
        figure().save(tmp_path / "dot.png")


def test_the_style_sheet_affects_only_figures() -> None:
    """Every selector includes one of our classes, so that a figure cannot restyle the surrounding page."""
    flat = re.sub(r"@media print\{(.*)\}$", r"\1", stylesheet())
    for rule in re.findall(r"([^{}]+)\{[^{}]*\}", flat):
        for selector in rule.split(","):
            assert ".ds-" in selector, selector


def test_every_css_class_in_use_has_a_style() -> None:
    """A misspelt class would get the browser's default style, which is black on black in dark mode."""
    styled = set(re.findall(r"\.(ds-[a-z0-9-]+)", stylesheet() + dial_stylesheet() + watch_stylesheet()))
    sources = Path(__file__).parents[2].joinpath("distlib", "figures").glob("*.py")
    drawn = {
        found
        for source in sources
        for found in re.findall(r"(?<![\w-])ds-[a-z]+\b", source.read_text(encoding="utf-8"))
    }
    assert (
        drawn - styled - {"ds-frame", "ds-scene", "ds-source", "ds-interactive", "ds-drawing", "ds-unpack", "ds-fold"}
        == set()
    )
