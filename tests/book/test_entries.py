"""A page that lists chapters keeps only the entries that an edition needs."""

import json
import random
import re

import pytest

from book.contents import in_edition
from book.edition import Edition, EditionError, all_pages
from book.entries import is_listing, without_omitted
from tests.repository import ROOT
from tools.translate import table_of
from tools.translation.segments import in_notebook

LISTINGS = [page for page in all_pages() if is_listing(page.name)]


def edition_with(folder, names, root=ROOT):
    entries = "".join(f"- file: {name}\n" for name in names)
    (folder / "toc.yml").write_text(f"format: jb-book\nroot: book/index\nchapters:\n{entries}", "utf-8")
    return Edition(folder / "toc.yml", root)


@pytest.fixture
def shown(tmp_path):
    """Return a function that shortens a text for an edition with the chapters b and a, but without c."""
    for name in ("book/index", "chapters/a", "chapters/b", "chapters/c"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / f"{name}.md").write_text("# A page\n\nLeases expire after a TTL.", "utf-8")
    edition = edition_with(tmp_path, ["chapters/b", "chapters/a"], tmp_path)
    return lambda text: without_omitted(edition, "chapters/summary", text).strip()


@pytest.mark.parametrize(
    ("text", "left"),
    [
        ("[C](c.md#x)\n\n[C](c.md) and [A](a.md)\n\n[Typo](d.md)", "[C](c.md) and [A](a.md)\n\n[Typo](d.md)"),
        ("1. {chapter}`C <c>`\n2. Think.\n3. {doc}`/chapters/a`", "1. Think.\n2. {doc}`/chapters/a`"),
        ("# T\n\n## Gone\n\nSee:\n\n| x |\n|---|\n| [C](c.md) |\n\n## Kept\n\nYes.", "# T\n\n## Kept\n\nYes."),
        ('<a id="c"></a>\n## C?\n\n[C](c.md)\n\n<a id="a"></a>\n## A?', '<a id="a"></a>\n## A?'),
        ("X <!-- about chapters/c -->\n\nY <!-- continues -->\n\nZ <!-- about chapters/a chapters/c -->", "Z"),
        ("X <!-- needs chapters/a chapters/c -->\n\nY <!-- otherwise -->", "Y"),
        ("X <!-- needs chapters/a -->\n\nY <!-- otherwise -->", "X"),
        ("[A](a.md) [B](b.md) <!-- in this order -->\n\n[B](b.md) <!-- in this order -->", "[B](b.md)"),
        ("[C](c.md) <!-- always -->", "[C](c.md)"),
        ("# T\n\nHere:\n\nNone. <!-- if empty -->\n\n- [C](c.md)", "# T\n\nNone."),
        ("# T\n\nNone. <!-- if empty -->\n\n- [A](a.md)", "# T\n\n- [A](a.md)"),
    ],
)
def test_only_the_entries_that_the_edition_needs_are_left(shown, text, left):
    assert shown(text) == left


def test_a_term_from_an_omitted_chapter_stays_if_the_edition_uses_it(shown):
    entries = (f"{term}\n  See [C](c.md).\n" for term in ("lease", "quorum", "time to live (TTL)"))
    left = shown("```{glossary}\n" + "\n".join(entries) + "```\n")
    assert re.findall(r"(?m)^\w.*", left) == ["lease", "time to live (TTL)"]


def test_a_comment_that_names_no_page_stops_the_build(shown):
    with pytest.raises(EditionError, match="there is no page chapters/d"):
        shown("X <!-- needs chapters/d -->")


@pytest.mark.parametrize("seed", range(3))
def test_a_small_edition_leaves_no_comment_and_no_empty_heading_or_table(tmp_path, seed):
    chapters = random.Random(seed).sample([page.name for page in all_pages() if page.is_chapter], 3)
    edition = edition_with(tmp_path, chapters)
    for page in LISTINGS:
        text = in_edition(edition, page.file, page.path.read_text("utf-8"))
        if page.is_notebook:
            text = "\n\n".join("".join(cell["source"]) for cell in json.loads(text)["cells"])
        assert not re.search(r"<!--|(?m:^(#+) .*\s+(\1 |\Z))|\|---\|\n(?!\|)", text), page.name


def test_the_summary_drops_the_sentences_about_omitted_chapters_and_the_rest_can_be_translated(tmp_path):
    edition = edition_with(tmp_path, ["chapters/transactions/two_phase_commit", "chapters/caching/coherence"])
    text = in_edition(edition, "chapters/summary.ipynb", (ROOT / "chapters/summary.ipynb").read_text("utf-8"))
    linked = {"background", "tools", "transactions/two_phase_commit", "caching/coherence"}
    assert set(re.findall(r"\]\(([\w/]+)\.ipynb", text)) == linked
    assert "Caches act on old news." in text
    notebook = json.loads(text)
    in_notebook(notebook, *[table_of("chapters/summary.ipynb").get] * 3)
    assert "缓存依据的是旧消息。[缓存失效]" in "".join(notebook["cells"][0]["source"])
