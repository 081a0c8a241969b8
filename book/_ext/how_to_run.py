"""Say how to run each experiment and each exercise in modelling. Under ``make read``, a Run button replaces this."""

from __future__ import annotations

from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from book._ext.page_scripts import LIVE_CLASS, is_teaching_chapter

WORDS = {
    "en": (
        'To run this experiment, open the book with <a href="{manual}"><code>make read</code></a>, '
        'or <a href="{notebook}" download>download the notebook</a>{hosted}.',
        ', or use <a href="#colab-and-binder">Colab or Binder</a>',
    ),
    "zh_CN": (
        '要运行这个实验，请用 <a href="{manual}"><code>make read</code></a> 打开本书，'
        '或者<a href="{notebook}" download>下载 notebook</a>{hosted}。',
        '，也可以使用 <a href="#colab-and-binder">Colab 或 Binder</a>',
    ),
}


def note(page: str, language: str, *, is_hosted: bool) -> str:
    """Return the line's HTML. It links to the buttons for Colab and Binder, because their instructions are there."""
    sentence, hosted = WORDS.get(language, WORDS["en"])
    root = "../" * page.count("/")
    links = {"manual": f"{root}book/how_to_read.html#run-it-yourself", "notebook": f"{root}_sources/{page}.ipynb"}
    words = sentence.format(**links, hosted=hosted if is_hosted else "")
    return f'<p class="how-to-run d-print-none sd-mt-2"><small>{words}</small></p>'


def add_notes(app: Sphinx, doctree: nodes.document, page: str) -> None:
    """Add the line to those cells, if they can't run in the page's own Python."""
    html = note(page, app.config.language, is_hosted=bool(app.config.repository_address))
    for cell in doctree.findall(nodes.container) if is_teaching_chapter(page) else ():
        if {"tag_experiment", "tag_modelling"} & {*cell["classes"]} and LIVE_CLASS not in cell["classes"]:
            cell.append(nodes.raw("", html, format="html"))


def add_anchor(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Mark the end of a chapter, where `repository_links` is about to add its buttons."""
    if app.config.repository_address and is_teaching_chapter(page):
        context["body"] += '<span id="colab-and-binder"></span>'


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("doctree-resolved", add_notes)
    app.connect("html-page-context", add_anchor, priority=400)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
