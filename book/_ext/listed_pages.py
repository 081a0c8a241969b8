"""Build only the pages that `_toc.yml` lists, and list its chapters on the cover and in the map.

Jupyter Book's `only_build_toc_files` joins a pattern to the book's path, so it fails in a folder like "[CS101] course".
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx
from sphinx.config import Config

from book.edition import Edition
from tools.contents import sources_of, with_chapters

AFTER_THE_TOC_IS_READ = 901


@cache
def edition_of(app: Sphinx) -> Edition:
    """Return the edition that is being built, in the build's language."""
    return Edition(Path(app.config.external_toc_path), Path(app.srcdir))


def include_listed_pages(app: Sphinx, config: Config) -> None:
    """Restrict the sources to the listed pages, whose names may or may not have a suffix."""
    suffixes = ["", *config.source_suffix]
    config.include_patterns = [page + suffix for page in config.external_site_map for suffix in suffixes]


def list_chapters(app: Sphinx, page: str, source: list[str]) -> None:
    """Fill in a page's list of chapters. The Chinese sources already have theirs."""
    if app.config.language == "en":
        source[0] = with_chapters(Path(app.srcdir), f"{page}.md", source[0])
        for path in sources_of(Path(app.srcdir), f"{page}.md"):
            app.env.note_dependency(str(path))


def setup(app: Sphinx) -> dict[str, Any]:
    app.connect("config-inited", include_listed_pages, priority=AFTER_THE_TOC_IS_READ)
    app.connect("source-read", list_chapters, priority=100)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
