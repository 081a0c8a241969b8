"""Write the edition's notebooks for JupyterLite: ``python -m tools.site.notebooks FOLDER [NAME ...]``.

As in `tools.lab`, which prepares them, the environment variable BOOK selects the language.
"""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path

import nbformat
from nbformat.v4 import new_markdown_cell

from book.edition import Edition
from distlib.figures._folding import SHOW
from tools import lab
from tools.site.links import WORDS

KERNEL = {"name": "python", "display_name": "Python (Pyodide)", "language": "python"}
LANGUAGE = {"codemirror_mode": {"name": "python", "version": 3}, "version": "3.8"}
"""Where this kernel's report of its language differs from ipykernel's. It gives that version whichever Python it runs.

If starting the kernel changed a notebook, the browser would save a copy, and the copy would hide later corrections.
"""
STARTS_PROCESSES = re.compile(r"\bdeploy\(|\bsubprocess\.")
NOTES = WORDS[lab.BOOK]


def as_in_lite(chapter: Path, edition: Edition | None = None) -> str:
    """Return a notebook as `make lab` prepares it, with notes on what a browser can and can't run."""
    # This joins the lines of each output. JupyterLite would join them with commas.
    notebook = nbformat.reads(lab.as_in_lab(chapter, NOTES["elsewhere"], edition), as_version=4)
    cells, name = notebook["cells"], chapter.relative_to(lab.CHAPTERS).as_posix()
    is_lab = chapter.name.startswith("lab_")
    for_kernel = {"notebook": name, "is_chinese": lab.IS_CHINESE, "label": lab.told(SHOW)}
    for index, cell in enumerate(cells):
        if cell["cell_type"] != "code":
            continue
        # JupyterLite has no signatures, and a figure follows the theme only if its cell is marked as trusted.
        cell["metadata"] |= {"trusted": True, "book": for_kernel}
        code = cell["source"]
        if STARTS_PROCESSES.search(code) and not is_lab:  # As text, the cell doesn't stop "Run All Cells".
            printed = "".join(output.get("text", "") for output in cell["outputs"]).rstrip()
            text = f"{NOTES['processes']}\n\n```python\n{code}\n```\n\n```text\n{printed}\n```"
            cells[index] = new_markdown_cell(text, id=cell["id"])
    note = NOTES["in_lab" if is_lab else "in_notebook"].format(start="../" * name.count("/") + "START.md")
    cells.insert(1, new_markdown_cell(f"> {note}", id="in-the-browser"))
    notebook["metadata"]["kernelspec"] = KERNEL
    notebook["metadata"]["language_info"] |= LANGUAGE
    return json.dumps(notebook, ensure_ascii=False)


def main(folder: Path, *names: str) -> None:
    """Write the welcome page and every notebook, or only the named ones, such as `consistency/voting.ipynb`."""
    edition = lab.current_edition()
    folder.mkdir(parents=True, exist_ok=True)
    chapters = lab.notebooks(edition)
    for name in names or chapters:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(as_in_lite(chapters[name], edition), "utf-8")
    (folder / "START.md").write_text(lab.welcome(edition, NOTES["welcome"]), "utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), *sys.argv[2:])
