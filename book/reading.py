"""Measure how much a student has to read on a page."""

from __future__ import annotations

import json
from collections.abc import Iterator

from book.edition import EditionError, Page

SKIPPABLE = ("Optional", "What was checked", "Further reading")


def main_line(page: Page) -> list[str]:
    """Return a page's paragraphs, open code and open outputs, without the sections that a reader may skip."""
    texts, is_skipped = [], False
    for text in _paragraphs(page):
        if text.startswith("## "):
            is_skipped = text.removeprefix("## ").startswith(SKIPPABLE)
        if not is_skipped:
            texts.append(text)
    return texts


def words_in(page: Page, start: str | None = None, stop: str | None = None) -> int:
    """Count the words of a page's main line, from one section up to another. Each is given by how its title begins."""
    texts = main_line(page)

    def place_of(title: str) -> int:
        for place, text in enumerate(texts):
            if text.startswith(f"## {title}"):
                return place
        raise EditionError(f'An assignment names the section "{title}", but {page.file} has no such heading.')

    chosen = texts[place_of(start) if start else None : place_of(stop) if stop else None]
    return sum(len(text.split()) for text in chosen)


def _paragraphs(page: Page) -> Iterator[str]:
    source = page.path.read_text(encoding="utf-8")
    if not page.is_notebook:
        yield from source.split("\n\n")
        return
    for cell in json.loads(source)["cells"]:
        tags = cell["metadata"].get("tags", [])
        if "hide-input" not in tags:
            yield from "".join(cell["source"]).split("\n\n")
        for output in [] if "hide-output" in tags else cell.get("outputs", []):
            yield "".join(output.get("text") or output.get("data", {}).get("text/plain", ""))
