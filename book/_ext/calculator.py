"""Give the section *The calculator* a form that needs no kernel, in place of the notebook's precomputed sliders.

`three_models.js` has the mathematics, `calculator.js` reads the fields, and `calculator.toml` has the words.
"""

from __future__ import annotations

import json
import tomllib
from html import escape
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

PAGE, SECTION = "chapters/commit_latency", "the-calculator"
FIELDS = {
    "replicas": "3",
    "quorum": "",
    "up": "99",
    "waits": "",
    "trips": "30, 60",
    "trips-p99": "",
    "disk": "2",
    "disk-p99": "8",
}
"""The fields and their initial values, which put one replica in each of the chapter's regions."""
ANSWERS = ("probability", "availability", "latency")
CHOICE = '<label class="calculator-choice"><input type="checkbox" name="{name}" checked> {label}</label>'
FIELD = """<div><label for="calculator-{name}">{label}</label>
<input id="calculator-{name}" name="{name}" value="{value}" aria-describedby="calculator-{name}-note"
 maxlength="300" spellcheck="false"><small id="calculator-{name}-note" aria-live="polite"></small></div>"""
ANSWER = """<div><label for="calculator-{name}">{label}</label>
<output id="calculator-{name}" name="{name}"><strong></strong><small></small></output></div>"""
FORM = """<form class="calculator" autocomplete="off" data-words="{messages}"><p>{introduction}</p>
<div class="calculator-fields">{fields}</div><div class="calculator-answers">{answers}</div>
<small>{assumptions}</small></form>"""


def form(language: str) -> str:
    """Return the form's HTML."""
    editions = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
    words = editions.get(language, editions["en"])
    fields = (
        (CHOICE if name == "waits" else FIELD).format(name=name, label=words[name], value=value)
        for name, value in FIELDS.items()
    )
    return FORM.format(
        messages=escape(json.dumps(words["messages"], ensure_ascii=False)),
        introduction=words["introduction"],
        fields="".join(fields),
        answers="".join(ANSWER.format(name=name, label=words[name]) for name in ANSWERS),
        assumptions=words["assumptions"],
    )


def insert_form(app: Sphinx, doctree: nodes.document, page: str) -> None:
    """Put the form below the section's heading, and wrap the rest of the section so that a style can hide it."""
    for section in doctree.findall(nodes.section) if page == PAGE else ():
        if SECTION in section["ids"]:
            below_title = section.first_child_matching_class(nodes.title) + 1
            html = f'{form(app.config.language)}<div class="calculator-in-notebook">'
            section.insert(below_title, nodes.raw("", html, format="html"))
            section += nodes.raw("", "</div>", format="html")


def add_scripts(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Add the form's scripts and styles to its page."""
    if page == PAGE:
        app.add_css_file("calculator.css", priority=900)
        for script in ("three_models.js", "calculator.js"):
            app.add_js_file(script, priority=900, loading_method="defer")


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("doctree-resolved", insert_form, priority=900)  # after the extensions that look at a cell's section
    app.connect("html-page-context", add_scripts)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
