"""However the English is edited, a page stays in the Chinese edition, and says which of its text isn't current."""

import json
from html import escape, unescape

import pytest
from bs4 import BeautifulSoup
from markdown_it import MarkdownIt
from nbformat.v4 import new_code_cell, new_notebook, new_output

from book.edition import Edition
from tools import translate
from tools.translation import build, marks
from tools.translation.catalogue import Entry, write
from tools.translation.segments import EVIDENCE

WAITS = Entry("It waits 5 ms.", "它等 5 ms。")


@pytest.fixture
def built(tmp_path, monkeypatch):
    """A function that writes an English page and its catalogue, and returns the Chinese source."""
    monkeypatch.setattr(translate, "ROOT", tmp_path)
    monkeypatch.setattr(build, "ROOT", tmp_path)
    monkeypatch.setattr(translate, "CATALOGUES", tmp_path / "zh")
    monkeypatch.setattr(build, "SOURCES", tmp_path / "sources")

    def source(name, english, *entries):
        (tmp_path / name).write_text(english, "utf-8")
        write(translate.path_of(name), entries)
        build.write_page(name, Edition(), {}, {})
        assert json.loads(build.said_in(name).read_text("utf-8"))["is_offered"]
        return (tmp_path / "sources" / name).read_text("utf-8")

    return source


def rendered(markdown):
    html = MarkdownIt().enable("table").render(markdown)
    return BeautifulSoup(marks.in_page(f"<article>{html}</article>"), "html.parser")


def notebook(code, **data):
    return json.dumps(new_notebook(cells=[new_code_cell(code, outputs=[new_output("display_data", data)])]))


def test_a_page_that_is_mostly_new_stays_in_the_edition_with_every_english_block_marked(built):
    english = "# A heading\n\nIt waits 5 ms.\n\nA **new\nparagraph.**\n\n- An item\n\n| A column |\n|---|\n| A cell |"
    page = rendered(built("page.md", english, WAITS))
    assert [(block.name, block.get_text()) for block in page.select('[lang="en"]')] == [
        ("h1", "A heading 未翻译"),
        ("p", "A new paragraph. 未翻译"),
        ("li", "An item 未翻译"),
        ("th", "A column 未翻译"),
        ("td", "A cell 未翻译"),
    ]
    assert page.select_one("p:not([lang])").get_text() == "它等 5\u00a0ms。"


@pytest.mark.parametrize(
    ("english", "shown", "language"),
    [
        ("It waits for 5 ms.", "它等 5\u00a0ms。 译文可能已过时", None),
        ("It waits 7 ms.", "It waits 7 ms. 未翻译", "en"),
    ],
)
def test_an_edited_paragraph_is_marked_as_stale_or_else_as_english(built, english, shown, language):
    paragraph = rendered(built("page.md", english, WAITS)).p
    assert (paragraph.get_text(), paragraph.get("lang")) == (shown, language)


@pytest.mark.parametrize(
    ("label", "tags"),
    [("in doubt", None), ("still in doubt", ["stale-translation"])],
)
def test_a_cell_is_tagged_if_a_label_has_changed(built, label, tags):
    english = notebook("draw()", **{"text/html": f"<text>{label}</text>"})
    (cell,) = json.loads(built("page.ipynb", english, Entry("in doubt", "存疑", "program")))["cells"]
    assert cell["metadata"].get("tags") == tags


def test_an_english_caption_is_labelled_and_english_in_a_figure_tags_its_cell(built):
    english = notebook("draw()", **{"text/html": "<text>in doubt</text><figcaption>Both wait.</figcaption>"})
    (cell,) = json.loads(built("page.ipynb", english, WAITS))["cells"]
    assert cell["metadata"]["tags"] == ["untranslated"]
    assert rendered(f"<figure>{cell['outputs'][0]['data']['text/html']}</figure>").figcaption["lang"] == "en"


def test_a_translation_that_would_change_code_leaves_only_the_code_in_english(built):
    english = notebook('print(f"{one} of them")', **{"text/html": "<b>3 of them</b><b>in doubt</b>"})
    entries = Entry("{one} of them", "其中 {two} 个", "code"), Entry("in doubt", "存疑", "program")
    (cell,) = json.loads(built("page.ipynb", english, *entries))["cells"]
    assert (cell["source"], cell["metadata"]["tags"]) == ('print(f"{one} of them")', ["untranslated"])
    assert "存疑" in cell["outputs"][0]["data"]["text/html"]


def test_a_claim_keeps_its_english_name_while_its_line_does_so_that_links_to_it_work(built):
    data = {"text/plain": "✓ all agree: shown in a new way", EVIDENCE: {"claim": "all agree", "values": {}}}
    (cell,) = json.loads(built("page.ipynb", notebook("claim()", **data), Entry("all agree", "一致")))["cells"]
    assert cell["outputs"][0]["data"][EVIDENCE]["claim"] == "all agree"


def test_a_bet_whose_question_is_untranslated_keeps_the_english_question():
    form = f'<form class="bet" data-bet="{escape(json.dumps({"question": "How long?", "unit": ""}))}"></form>'
    for above in ("", "<p>为什么？</p>\n"):
        page = build.with_bets(f"{above}<p>How long? {marks.UNTRANSLATED}</p>{form}", form, {}.get)
        assert '"question": "How long?"' in unescape(page)
