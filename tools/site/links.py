"""Link the site's copy of the pages to the notebooks, lectures, slides, PDF and source, where these exist."""

from __future__ import annotations

import re
import tomllib
from math import ceil
from os.path import relpath
from pathlib import Path

from book.edition import Edition

WORDS = tomllib.loads(Path(__file__).with_name("words.toml").read_text("utf-8"))
EDITIONS = {"en": "", "zh": "zh"}
"""The folder of each edition within the site."""
MANUAL, PLAN = "book/how_to_read", "book/teaching"
BELOW_THE_TITLE = r'<article.*?</h1>(\s*<p class="builds-on">.*?</p>)?(\s*<p>.*?</p>)?'
COVER_NOTE = '<p class="cover-note">.*?</p>'
ARCHIVE = "distributed-systems-by-experiment.tar.gz"


def insert(page: Path, after: str, html: str) -> None:
    """Insert HTML into a page after each match of a pattern, leaving the rest of the page exactly as it is."""
    page.write_text(re.sub(after, lambda found: found[0] + html, page.read_text("utf-8"), flags=re.DOTALL), "utf-8")


def _replace_notes(page: Path, html: str) -> None:
    """Replace the words below each experiment that say how to run it."""
    note = re.compile('(<p class="how-to-run[^>]*><small>).*?(?=</small>)')
    page.write_text(note.sub(lambda found: found[1] + html, page.read_text("utf-8")), "utf-8")


def add_links(site: Path, language: str, lite_bytes: int) -> None:
    """Add the links to one edition. `lite_bytes` is the size of JupyterLite's download, or 0 if the site has none."""
    edition = site / EDITIONS[language]
    contents = Edition()
    cover, manual = edition / f"{contents.cover.name}.html", edition / f"{MANUAL}.html"

    def link(kind: str, page: Path, target: Path, ending: str = "", size_bytes: int = 0) -> str:
        address = Path(relpath(target, page.parent)).as_posix() + ending
        megabytes = ceil((size_bytes or target.stat().st_size) / 1e6)
        return str(WORDS[language][kind].format(address=address, megabytes=megabytes))

    def lecture_links(page: Path, name: str) -> list[str]:
        files = {"lecture": site / f"lectures/{name}.html", "handout": site / f"lectures/{name}.pdf"}
        return [link(kind, page, file) for kind, file in files.items() if file.exists()]

    plan = edition / f"{PLAN}.html"
    for lecture in site.glob("lectures/*.html") if PLAN in contents else ():
        file_name = re.escape(f">{lecture.stem}.ipynb</span></code>")
        insert(plan, file_name, "<br>" + " · ".join(lecture_links(plan, lecture.stem)))
    pdf = edition / "whole_book.pdf"
    notes = [link("pdf", cover, pdf)] if pdf.exists() else []
    if MANUAL in contents:
        insert(manual, '<section id="run-it-yourself">.*?</h2>', f"<p>{link('source', manual, site / ARCHIVE)}</p>")
    else:
        notes.append(link("source_alone", cover, site / ARCHIVE))
    if notes:
        place = COVER_NOTE if re.search(COVER_NOTE, cover.read_text("utf-8"), re.DOTALL) else BELOW_THE_TITLE
        insert(cover, place, "".join(f'<p class="cover-note">{note}</p>' for note in notes))
    for page in edition.glob("chapters/**/*.html"):
        links = []
        notebook = f"{language}/{page.relative_to(edition / 'chapters').with_suffix('.ipynb').as_posix()}"
        if page.name.startswith("lab_"):
            how_to_run = (manual, "#run-it-yourself") if MANUAL in contents else (site / ARCHIVE, "")
            links.append(link("lab", page, *how_to_run))
        elif lite_bytes and (site / "lite/files" / notebook).exists():
            to_notebook = (page, site / "lite/lab/index.html", f"?path={notebook}", lite_bytes)
            links.append(link("chapter", *to_notebook))
            _replace_notes(page, link("experiment", *to_notebook))
        links += lecture_links(page, page.stem)
        if (deck := page.with_suffix(".slides.html")).exists() and not page.name.startswith("lab_"):
            links.append(link("slides", page, deck))
        if links:
            line = f'<div class="d-print-none sd-mb-3"><small>{" · ".join(links)}</small></div>'
            insert(page, BELOW_THE_TITLE, line)
