"""Typeset an exam's Markdown as a page that is ready to print."""

from __future__ import annotations

import re
from pathlib import Path

from markdown_it import MarkdownIt
from playwright.sync_api import sync_playwright

from tools import paper

PAGE = """\
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>{title}</title>
<style>
{style}@page {{ @bottom-left {{ content: "{title}"; font: 9pt sans-serif; }} }}
</style>
{body}"""


def as_page(markdown: str) -> str:
    """Return a self-contained HTML page, in which each question is a section that stays on one sheet."""
    html = _typeset_numbers(MarkdownIt().enable("table").render(markdown))
    body = "".join(f"<section>\n{_label_parts(part)}</section>\n" for part in re.split("(?=<h2>)", html))
    title, style = markdown.splitlines()[0].removeprefix("# "), Path(__file__).with_name("exam.css").read_text("utf-8")
    return PAGE.format(title=title, style=style, body=body)


def _typeset_numbers(html: str) -> str:
    """Use real minus signs, and keep each vector, and each number with its unit, on one line."""
    html = re.sub(r"(?<=[ >(])-(?=[ \d])", "\N{MINUS SIGN}", html)
    unbreakable = r"\(\d+(, \d+)+\)|\d ms\b|\(step \d|\d → [A-Z]\b"
    return re.sub(unbreakable, lambda found: found[0].replace(" ", "\N{NO-BREAK SPACE}"), html)


def _label_parts(html: str) -> str:
    """Replace the bullets of one question's parts with their letters, each of which is printed only once."""
    seen = set()

    def item(found: re.Match[str]) -> str:
        label = "" if found[1] in seen else f"<span>{found[1]}</span> "
        seen.add(found[1])
        return f'<li class="part">{label}'

    return re.sub(r"<li>(\([a-z]\)) ", item, html)


def print_pages(folder: Path) -> bool:
    """Print each page in a folder to a PDF beside it. Return False if there is no browser to do that."""
    with sync_playwright() as driver:
        browser = paper._launch(driver.chromium)
        if browser is None:
            return False
        with browser.new_page() as tab:
            for page in folder.glob("*.html"):
                tab.goto(page.resolve().as_uri())
                tab.pdf(path=page.with_suffix(".pdf"), prefer_css_page_size=True, tagged=True)
    return True
