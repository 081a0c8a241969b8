"""Build only the pages that the table of contents lists, and leave none from an earlier edition.

Jupyter Book's `only_build_toc_files` joins a pattern to the book's path, so it fails in a folder like "[CS101] course".
"""

from __future__ import annotations

import sys
from functools import cache
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx
from sphinx.config import Config
from sphinx.environment import BuildEnvironment
from sphinx.errors import ConfigError

from book.contents import in_edition, sources_of
from book.edition import Edition, EditionError, all_pages

AFTER_THE_TOC_IS_READ = 901


@cache
def edition_of(app: Sphinx) -> Edition:
    """Return the edition that is being built, in the build's language."""
    try:
        return Edition(Path(app.config.external_toc_path), Path(app.srcdir))
    except EditionError as error:
        raise ConfigError(str(error)) from None


def include_listed_pages(app: Sphinx, config: Config) -> None:
    """Restrict the sources to the listed pages, whose names may or may not have a suffix."""
    suffixes = ["", *config.source_suffix]
    config.include_patterns = [page + suffix for page in config.external_site_map for suffix in suffixes]


def list_chapters(app: Sphinx, page: str, source: list[str]) -> None:
    """Make a page's lists follow the edition. The Chinese sources already do."""
    if app.config.language == "en":
        file = Path(app.env.doc2path(page, base=False)).as_posix()
        source[0] = in_edition(edition_of(app), file, source[0])
        for path in sources_of(edition_of(app), file):
            app.env.note_dependency(str(path))


def report_gaps(app: Sphinx) -> None:
    """Tell the teacher which prerequisites are missing or late. They aren't warnings, which would fail the build."""
    edition = edition_of(app)
    if app.config.language == "en" and len(edition.chapters) > 1:
        for gap in edition.gaps():
            print(f"Note: {gap}", file=sys.stderr)


def pages_of_a_new_edition(app: Sphinx, environment: BuildEnvironment, *_: set[str]) -> list[str]:
    """Return every page if the table of contents has changed, because any of them may link to or list the others."""
    before, now = vars(environment).get("edition"), edition_of(app).toc.read_bytes()
    vars(environment)["edition"] = now
    return [] if before == now else sorted(environment.found_docs)


def remove_omitted_pages(app: Sphinx) -> None:
    """Delete what an earlier build wrote for the pages that this edition lacks, including those that are gone."""
    edition, site = edition_of(app), Path(app.outdir)
    for name in {*app.env.all_docs, *(page.name for page in all_pages(edition.root))}:
        if name not in edition:
            for path in (f"{name}.html", f"_sources/{name}.ipynb", f"_sources/{name}.md"):
                (site / path).unlink(missing_ok=True)
    redirect = site / "index.html"  # It is written only if it is missing.
    if (
        "index" not in edition
        and redirect.exists()
        and f"{edition.cover.name}.html" not in redirect.read_text(encoding="utf-8")
    ):
        redirect.unlink()


def setup(app: Sphinx) -> dict[str, Any]:
    app.connect("config-inited", include_listed_pages, priority=AFTER_THE_TOC_IS_READ)
    app.connect("source-read", list_chapters, priority=100)
    app.connect("builder-inited", report_gaps)
    app.connect("builder-inited", remove_omitted_pages)
    app.connect("env-get-outdated", pages_of_a_new_edition)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
