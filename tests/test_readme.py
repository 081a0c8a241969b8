"""The README is accurate: its example runs, its links resolve, and its commands exist."""

from __future__ import annotations

import doctest
import re
import tomllib
from pathlib import Path

import pytest
import yaml

import make
from tests.repository import NOTEBOOKS, ROOT, short

PAGES = [ROOT / "README.md", ROOT / "README.zh.md", ROOT / "CONTRIBUTING.md"]


def snippets(page: Path) -> list[doctest.DocTest]:
    """Return the Python examples of a page that have a prompt."""
    blocks = re.findall(r"^```python\n(.*?)^```$", page.read_text(encoding="utf-8"), flags=re.DOTALL | re.MULTILINE)
    parser = doctest.DocTestParser()
    tests = [parser.get_doctest(block, {}, page.name, str(page), 0) for block in blocks]
    return [test for test in tests if test.examples]


def test_the_readme_example_gives_its_output_and_fits_in_twelve_lines() -> None:
    (snippet,) = snippets(ROOT / "README.md")
    told: list[str] = []
    assert doctest.DocTestRunner(verbose=False).run(snippet, out=told.append).failed == 0, "".join(told)
    assert sum(example.source.count("\n") for example in snippet.examples) <= 12


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_links_on_the_front_pages_resolve(page: Path) -> None:
    links = re.findall(r"\]\(([^)#:]+)\)", page.read_text(encoding="utf-8"))
    assert links
    assert [link for link in links if not (ROOT / link).exists()] == []


def test_the_readme_lists_every_chapter() -> None:
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    assert [
        short(path) for path in NOTEBOOKS if not path.name.startswith("lab_") and f"]({short(path)})" not in text
    ] == []


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_commands_of_the_front_pages_exist(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    commands = set(re.findall(r"(?:^\$ make|`make|make\.py) ([a-z-]+)", text, flags=re.MULTILINE))
    assert commands
    assert commands <= set(make.TASKS)


def test_the_citation_has_the_current_version_and_names_no_person() -> None:
    citation = yaml.safe_load((ROOT / "CITATION.cff").read_text(encoding="utf-8"))
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    assert citation["version"] == project["version"]
    assert citation["authors"] == [{"name": "The authors of Distributed Systems by Experiment"}]
    assert project["license"]["text"] == "MIT (code), CC BY 4.0 (text)"
    assert citation["license"] == ["MIT", "CC-BY-4.0"]


def test_both_licence_texts_are_complete() -> None:
    assert (ROOT / "LICENSE").read_text(encoding="utf-8").startswith("MIT License\n\nCopyright (c) 2026 The authors of")
    text = (ROOT / "LICENSE-TEXT").read_text(encoding="utf-8")
    assert text.startswith("Attribution 4.0 International\n")
    assert re.findall(r"^Section (\d) -- ", text, flags=re.MULTILINE) == list("12345678")
    assert text.rstrip().endswith("Creative Commons may be contacted at creativecommons.org.")


def test_the_readme_image_exists_and_has_alt_text() -> None:
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    ((path, words),) = re.findall(r'<img src="([^"]+)"[^>]* alt="([^"]+)"', readme)
    assert (ROOT / path).stat().st_size < 100_000
    assert "Pull the plug" in words
