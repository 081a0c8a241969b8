"""The README is accurate: its example runs, its links resolve, and its commands exist."""

from __future__ import annotations

import doctest
import re
import tomllib
from itertools import pairwise
from pathlib import Path

import pytest
import yaml
from bs4 import BeautifulSoup

import distlib
import make
from tests.repository import ROOT
from tests.test_notebooks import LONGEST_PROTOCOL_LINES

PAGES = [ROOT / "README.md", ROOT / "README.zh.md", ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/*.md"))]


def snippets(page: Path) -> list[doctest.DocTest]:
    """Return the Python examples of a page that have a prompt."""
    blocks = re.findall(r"^```python\n(.*?)^```$", page.read_text(encoding="utf-8"), flags=re.DOTALL | re.MULTILINE)
    parser = doctest.DocTestParser()
    tests = [parser.get_doctest(block, {}, page.name, str(page), 0) for block in blocks]
    return [test for test in tests if test.examples]


@pytest.mark.parametrize("example", ["quorum_probability", "explore"])
def test_the_readme_example_gives_its_output(example: str) -> None:
    (snippet,) = [each for each in snippets(ROOT / "README.md") if example in each.docstring]
    told: list[str] = []
    assert doctest.DocTestRunner(verbose=False).run(snippet, out=told.append).failed == 0, "".join(told)


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_links_on_the_front_pages_resolve(page: Path) -> None:
    without_code = re.sub(r"`[^`\n]+`", "", page.read_text(encoding="utf-8"))
    links = re.findall(r"\]\(([^)#:]+)\)", without_code)
    assert links
    assert [link for link in links if not (page.parent / link).exists()] == []


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_commands_of_the_front_pages_exist(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    commands = set(re.findall(r"(?:^\$ make|`make|make\.py) ([a-z-]+)", text, flags=re.MULTILINE))
    assert commands or page.parent.name == "docs"  # A guide needn't name any.
    assert commands <= set(make.TASKS)


def test_the_citation_has_the_current_version_and_licences() -> None:
    citation = yaml.safe_load((ROOT / "CITATION.cff").read_text(encoding="utf-8"))
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    assert citation["version"] == distlib.__version__
    assert " AND ".join(citation["license"]) == project["license"]


def test_both_licence_texts_are_complete() -> None:
    assert (ROOT / "LICENSE").read_text(encoding="utf-8").startswith("MIT License\n")
    text = (ROOT / "LICENSE-TEXT").read_text(encoding="utf-8")
    assert text.startswith("Attribution 4.0 International\n")
    assert re.findall(r"^Section (\d) -- ", text, flags=re.MULTILINE) == list("12345678")
    assert text.rstrip().endswith("Creative Commons may be contacted at creativecommons.org.")


def test_the_readmes_images_are_small_and_have_alt_text() -> None:
    images = BeautifulSoup((ROOT / "README.md").read_bytes(), "html.parser")("img")
    assert images
    assert [image["src"] for image in images if (ROOT / image["src"]).stat().st_size >= 100_000] == []
    assert [image["src"] for image in images if not image.get("alt")] == []


def test_the_example_chapter_fits_in_a_protocol_cell_and_finds_its_own_bug(capsys: pytest.CaptureFixture[str]) -> None:
    guides = "".join(path.read_text(encoding="utf-8") for path in PAGES)
    blocks = re.findall(r"^```python\n(.*?)^```$", guides, flags=re.DOTALL | re.MULTILINE)
    protocol, trial = next(pair for pair in pairwise(blocks) if "def on_acquire" in pair[0])
    assert len(protocol.splitlines()) <= LONGEST_PROTOCOL_LINES
    save, send = "Save(client)", "Send(client, Granted())"
    for code, holds in [(protocol, True), (protocol.replace(f"{save}, {send}", f"{send}, {save}"), False)]:
        exec(code + trial, {"__name__": __name__})
        assert ('"one holder" fails' not in capsys.readouterr().out) == holds
