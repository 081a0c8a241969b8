"""Make the notebooks that readers kept from an earlier release work in any viewer, and beside today's chapters.

Their links may name cells that have since changed, and today's links may name cells that they lack. Up to release
0.10.0, they also fold their solutions with a MyST directive, which needs an extension, and hold their drawings as
inline SVG, which needs trust. We repair all of these, and keep each original in `.jupyter/originals/`. Any other MyST
is the reader's own, so we only name the notebooks that have some.
"""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

import nbformat
from nbformat.sign import NotebookNotary

from distlib.figures._portable import portable
from distlib.figures.figure import stylesheet
from tools._lab.links import KeptChapter, relinked
from tools._lab.originals import keep_original
from tools.chapter import CHAPTERS

# `site/old_folds.js` does the same for the notebooks that JupyterLite has stored.
FOLD = r"^````\{admonition\} (?P<title>[^\n]*)\n:class: dropdown *\n\n?(?P<body>.*?)^```` *$(?P<next>\n(?=[^\n]))?"
LISTING = r"^(?P<fence>`{3,}|~{3,})[^`\n]*\n.*?^(?P=fence)"
FOLD_OR_LISTING = re.compile(f"{FOLD}|{LISTING}", re.MULTILINE | re.DOTALL)
DIRECTIVE = r"^[ >]*(?:`{3,}|~{3,}|:{3,}) *(?P<directive>\{[\w:-]+\})"
ROLE = r"(?P<role>\{[\w:-]+\})`[^`\n]+`"
MYST_OR_CODE = re.compile(f"{DIRECTIVE}|{LISTING}|{ROLE}|(?P<ticks>`+)[^\n]+?(?P=ticks)", re.MULTILINE | re.DOTALL)
HAS_MYST = """\
JupyterLab shows the MyST in these notebooks as raw text, although nothing in them is lost:
{notebooks}
Write a fold as <details><summary>Title</summary>, a blank line, its text and </details>. Write a note as a quotation
that begins with >, and a formula between dollar signs."""


def with_plain_folds(text: str) -> str:
    """Replace the lines that open and close each of the book's folds with HTML, except inside a code listing."""

    def plain(found: re.Match[str]) -> str:
        if found["fence"]:
            return found[0]
        gap = "\n\n" if found["next"] else ""  # After HTML, Markdown resumes only at a blank line.
        title = f"\n\n{found['title']}\n\n" if re.search(r"[*_`$\[]", found["title"]) else found["title"]
        return f"<details>\n<summary>{title}</summary>\n\n{found['body']}\n</details>{gap}"

    return FOLD_OR_LISTING.sub(plain, text)


def myst_in(text: str) -> list[str]:
    """Return the MyST directives and roles that some Markdown uses, such as "{note}", except inside code."""
    return [name for found in MYST_OR_CODE.finditer(text) if (name := found["directive"] or found["role"])]


def migrate(workbook: Path, outdated: Collection[str] = (), spared: Collection[str] = ()) -> None:
    """Convert every notebook that needs it, including those that the reader has renamed, and report any MyST left.

    `outdated` names the chapters of which the reader has kept an earlier version, and `spared` the notebooks that
    must stay as they are.
    """
    kept = {CHAPTERS / name: _kept_chapter(workbook, name) for name in outdated}
    with_myst = []
    for path in _notebooks(workbook):
        name = path.relative_to(workbook)
        if name.as_posix() in spared:
            continue
        try:
            _migrate_file(workbook, path, kept)
            cells = json.loads(path.read_text("utf-8-sig"))["cells"]
            texts = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown"]
            if markup := sorted({each for text in texts for each in myst_in(text)}):
                with_myst.append(f"  {name}: {' '.join(markup)}")
        except (OSError, ValueError, KeyError, TypeError, AttributeError, nbformat.ValidationError) as error:
            print(f"Left {name} as it is, because it couldn't be read or converted ({type(error).__name__}: {error}).")
    if with_myst:
        print(HAS_MYST.format(notebooks="\n".join(with_myst)))


def _notebooks(workbook: Path) -> Iterator[Path]:
    """Yield a workbook's own notebooks. Another edition's workbook may be inside it, and has its own signatures."""
    for path in sorted(workbook.glob("[!.]*")):
        if path.is_symlink():
            continue
        if path.suffix == ".ipynb":
            yield path
        elif path.is_dir() and not (path / ".jupyter").exists():
            yield from _notebooks(path)


def _kept_chapter(workbook: Path, name: str) -> KeptChapter:
    """Index the reader's version of a chapter, which has no cells if it is damaged."""
    try:
        return KeptChapter.of(CHAPTERS / name, json.loads((workbook / name).read_text("utf-8-sig"))["cells"])
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return KeptChapter.of(CHAPTERS / name, [])


def _migrate_file(workbook: Path, path: Path, kept: Mapping[Path, KeptChapter]) -> None:
    old = path.read_text("utf-8-sig")
    notebook = json.loads(old)
    for cell in notebook["cells"]:
        _migrate_cell(cell)
        if cell["cell_type"] == "markdown":
            _replace(cell, "source", relinked(cell, CHAPTERS / path.parent.relative_to(workbook), kept))
    if notebook == json.loads(old):
        return
    new = json.dumps(notebook, ensure_ascii=False, indent=1) + "\n"
    with NotebookNotary() as notary:
        # A notebook that came from somebody else must stay untrusted.
        if notary.check_signature(nbformat.reads(old, as_version=4)):
            notary.sign(nbformat.reads(new, as_version=4))
    draft = keep_original(workbook, path).with_suffix(".part")  # An interruption mustn't leave half a notebook.
    draft.write_text(new, "utf-8")
    shutil.copymode(path, draft)
    draft.replace(path)


def _migrate_cell(cell: dict[str, Any]) -> None:
    if cell["cell_type"] == "markdown":
        _replace(cell, "source", with_plain_folds("".join(cell["source"])))
    for output in cell.get("outputs", ()):
        if html := output.get("data", {}).get("text/html"):
            _replace(output["data"], "text/html", portable("".join(html), stylesheet()))


def _replace(part: dict[str, Any], key: str, text: str) -> None:
    if text != "".join(part[key]):
        part[key] = text.splitlines(keepends=True)
