"""Spare Sphinx some work that doesn't affect the pages, and let it write several pages at a time."""

from __future__ import annotations

import os
import sys
from functools import cache
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment

MOST_WRITERS = 4


def without_sections(contents: nodes.bullet_list) -> nodes.bullet_list:
    """Return a page's contents with only its title, unless other pages are listed below it."""
    if any(True for _ in contents.findall(addnodes.toctree)):
        return contents
    return nodes.bullet_list("", *(nodes.list_item("", item.children[0].deepcopy()) for item in contents.children))


def build_sidebars_from_titles(builder: Any, env: BuildEnvironment) -> None:
    """Hide the sections while a sidebar is built. Sphinx would copy those of every page, and then discard them."""
    sidebar = builder._get_local_toctree
    titles = cache(lambda: {page: without_sections(contents) for page, contents in env.tocs.items()})

    def sidebar_from_titles(*arguments: Any, **options: Any) -> Any:
        whole, env.tocs = env.tocs, titles()
        try:
            return sidebar(*arguments, **options)
        finally:
            env.tocs = whole

    builder._get_local_toctree = sidebar_from_titles


def remember_stems(builder: Any) -> None:
    """Keep each word's stem and whether to index it, which Sphinx would work out again for every page."""
    load_indexer = builder.load_indexer

    def load_with_cache(pages: Any) -> None:
        load_indexer(pages)
        builder.indexer.lang.stem = cache(builder.indexer.lang.stem)
        builder.indexer.lang.word_filter = cache(builder.indexer.lang.word_filter)

    builder.load_indexer = load_with_cache


def before_writing(app: Sphinx, env: BuildEnvironment) -> None:
    """Prepare the builder once all the pages have been read, because some extensions can't read in parallel."""
    if app.builder.name != "html":
        return
    build_sidebars_from_titles(app.builder, env)
    remember_stems(app.builder)
    if sys.platform == "linux":  # Sphinx forks its writers, which is unsafe or impossible elsewhere.
        app.parallel = min(os.cpu_count() or 1, MOST_WRITERS)


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("env-updated", before_writing)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
