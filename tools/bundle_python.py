"""Bundle the files that the pages need to run Python in the browser: ``python -m tools.bundle_python FOLDER``.

The bundle consists of Pyodide (CPython for browsers), the `distlib` package and the edition's cells. Their checksums
are listed in ``sums.json``, so that a page never mixes files from two builds.

Pyodide is published on npm, as are the editor and the games' pictures. With ``--download`` in place of the folder, the
command only downloads those packages. Without Pyodide the pages are still readable, and explain that their code can't
be run.
"""

from __future__ import annotations

import hashlib
import json
import re
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from types import MappingProxyType
from typing import Any
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from playwright._impl._driver import compute_driver_executable

from book._ext.page_scripts import drawn_places, live_places
from book.cells import MISSING
from book.edition import CHAPTERS, Edition
from book.kernel.needs import code_of, needs
from book.kernel.needs import used as used
from game import in_pages
from tools import bundle_editor, bundle_pictures
from tools._programs import npm, sphinx

ROOT = Path(__file__).parents[1]
PACKAGE = {"pyodide@0.29.5": "TkYrUv9m8QmfImADKRmpwZulL48E0uUaBSO+dvRQKyAJc0qh9gu7jn8btyHPh3NZm1r2IH2YrJhIr7Q2B9urAw=="}
PACKAGES = PACKAGE | bundle_editor.PACKAGES | bundle_pictures.PACKAGE
PYODIDE = ("pyodide.js", "pyodide.asm.js", "pyodide.asm.wasm", "python_stdlib.zip", "pyodide-lock.json")
LICENCE = """\
pyodide.js, pyodide.asm.js, pyodide.asm.wasm, pyodide-lock.json and python_stdlib.zip are Pyodide 0.29.5, by the Pyodide
contributors and Mozilla, under the Mozilla Public License 2.0: https://github.com/pyodide/pyodide
They contain CPython 3.13, under the Python Software Foundation License: https://docs.python.org/3/license.html
"""
IN_PAGES = (
    "cells.py", "cell_to_board.py", "figure_to_game.py", "translation.py", "protocol_check.py",
    "kernel/__init__.py", "kernel/edits.py", "kernel/needs.py",
)  # fmt: skip
"""The modules in `book/` that run in the pages."""
MEMORY = "memory.gz"
MEMORY_SUM = "memory.sum"
"""The file that holds the `memory_checksum` of the snapshot beside it."""
WRITTEN = re.compile(r"^```\{live\}\n(?:(?::[^\n]*\n)+\n)?(.*?)\n(?:===\n(.*?)\n)?```$", re.DOTALL | re.MULTILINE)
"""Matches a live cell in a Markdown page, capturing its code and its output."""


def main(folder: Path, book: Path = ROOT, words: Mapping[str, Any] = MappingProxyType({})) -> None:
    """Download Pyodide if necessary, and pack the package and a book's cells. `words` holds any translations."""
    folder.mkdir(parents=True, exist_ok=True)
    if book == ROOT:  # Translated editions share these files.
        archives = npm.downloaded(PACKAGES)
        fetch(folder, archives)
        bundle_editor.fetch_editor(folder / "codemirror", archives)
        bundle_pictures.fetch_pictures(folder / "pictures.css", archives)
    pack(folder / "distlib.zip", book, words)
    with ZipFile(folder / "distlib.zip") as archive:
        (folder / "cells.json").write_bytes(archive.read("distlib/cells.json"))
    names = [*PYODIDE, "distlib.zip", MEMORY]
    if all((folder / name).is_file() for name in PYODIDE):
        if book == ROOT and not has_current_memory(folder):  # Translated editions share this memory snapshot.
            remember(folder)
        there = [folder / name for name in names if (folder / name).is_file()]
        there.append(book / "book/_static/live/worker.js")  # Sphinx may not have copied it yet.
        sums = {path.name: hashlib.sha256(path.read_bytes()).hexdigest()[:16] for path in there}
        (folder / "sums.json").write_text(json.dumps(sums), encoding="utf-8")


def download() -> None:
    """Download the npm packages, and exit with a failure if any is still missing."""
    if len(npm.downloaded(PACKAGES)) < len(PACKAGES):
        sys.exit(1)


def fetch(folder: Path, archives: Mapping[str, Path]) -> None:
    """Extract the files that we need from Pyodide's archive."""
    if "pyodide" not in archives:
        print("Pyodide wasn't downloaded, so readers will be able to read the code but not run it.")
        return
    for name in PYODIDE:
        (folder / name).write_bytes(npm.read(archives["pyodide"], name))
    (folder / "LICENCE.txt").write_text(LICENCE, encoding="utf-8")


def remember(folder: Path) -> None:
    """Save a memory snapshot of a warmed-up Python interpreter, so that the pages start faster."""
    (folder / MEMORY).unlink(missing_ok=True)  # A translated edition may still be using the old file.
    node, _ = compute_driver_executable()  # Playwright includes Node.js.
    try:
        subprocess.run([node, ROOT / "tools" / "memory.cjs", folder], capture_output=True, check=True)
    except (OSError, subprocess.CalledProcessError):
        print("Pyodide cannot be started here to take a memory snapshot, so pages will take a few seconds longer.")
    else:
        (folder / MEMORY_SUM).write_text(memory_checksum(folder), encoding="utf-8")


def has_current_memory(folder: Path) -> bool:
    """Return whether a folder's memory snapshot was taken with the Pyodide and the modules that are there now."""
    is_there = (folder / MEMORY).exists() and (folder / MEMORY_SUM).exists()
    return is_there and (folder / MEMORY_SUM).read_text(encoding="utf-8") == memory_checksum(folder)


def memory_checksum(folder: Path) -> str:
    """Return a checksum of a snapshot, of the code in it, and of the names of the pages whose cells warmed it up."""
    with ZipFile(folder / "distlib.zip") as archive:
        code = [(name, archive.read(name)) for name in archive.namelist() if name != "distlib/cells.json"]
        pages = sorted(json.loads(archive.read("distlib/cells.json")))
    checksum = hashlib.sha256(repr((code, pages)).encode())
    for path in (ROOT / "tools" / "memory.cjs", *(folder / name for name in (*PYODIDE, MEMORY))):
        checksum.update(path.read_bytes())
    return checksum.hexdigest()


def all_cells(book: Path = ROOT) -> dict[str, list[dict[str, str]]]:
    """Return each page's interactive cells: first the editable ones, then those that draw a playable run."""
    drawn, tried = live_cells(book, drawn_places), live_cells(book) | written_cells(book)
    return {page: tried.get(page, []) + drawn.get(page, []) for page in tried | drawn}


def pack(path: Path, book: Path = ROOT, words: Mapping[str, Any] = MappingProxyType({})) -> None:
    """Zip the modules of the package, the game and the book that pages need, and add the cells as ``cells.json``."""
    files = sorted(file for file in (ROOT / "distlib").rglob("*") if file.suffix in {".py", ".css"})
    files += [*in_pages.modules(), *(ROOT / "book" / name for name in IN_PAGES)]
    left_out = tuple(f"{name.replace('.', '/')}{end}" for name in MISSING for end in (".py", "/"))
    with ZipFile(path, "w") as archive:
        # One chapter uses the licence as input for a word count.
        for name in ["LICENSE-TEXT", *(file.relative_to(ROOT).as_posix() for file in files)]:
            if not name.startswith(left_out):
                archive.writestr(ZipInfo(name), (ROOT / name).read_bytes(), ZIP_DEFLATED)
        archive.writestr(ZipInfo("distlib/cells.json"), json.dumps(all_cells(book)), ZIP_DEFLATED)
        archive.writestr(ZipInfo("distlib/words.json"), json.dumps(dict(words)), ZIP_DEFLATED)


def live_cells(
    book: Path = ROOT, places_in: Callable[[list[dict[str, Any]]], list[int]] = live_places
) -> dict[str, list[dict[str, str]]]:
    """Return each chapter's editable cells, with the code that they depend on and the code that checks them."""
    found = {}
    for page, path in _sources(book, ".ipynb").items():
        cells = [cell for cell in json.loads(path.read_text(encoding="utf-8"))["cells"] if cell["cell_type"] == "code"]
        found[page] = [in_context(cells, number) for number in places_in(cells)]
    return {page: cells for page, cells in found.items() if cells}


def written_cells(book: Path = ROOT) -> dict[str, list[dict[str, str]]]:
    """Return the cells of the Markdown pages in the same form as `live_cells`. All of them are editable."""
    found = {}
    for page, path in _sources(book, ".md").items():
        sources = WRITTEN.findall(path.read_text(encoding="utf-8"))
        cells = [{"source": source, "metadata": {}} for source, _ in sources]
        found[page] = [in_context(cells, number) for number in range(len(cells))]
    return {page: cells for page, cells in found.items() if cells}


def _sources(book: Path, suffix: str) -> dict[str, Path]:
    """Return the edition's files of one kind in the folder `book`, under the names that the pages' scripts use."""
    pages = sorted((page for page in Edition().pages if page.path.suffix == suffix), key=lambda page: page.name)
    return {page.name.removeprefix(CHAPTERS): book / page.file for page in pages}


def in_context(cells: list[dict[str, Any]], number: int) -> dict[str, str]:
    """Return a cell's source, the code that must run before it, and the code that checks it afterwards."""
    source = "".join(cells[number]["source"])
    after = cells[number]["metadata"].get("after", "")
    before = needs(["".join(cell["source"]) for cell in cells[:number]], f"{source}\n{after}")
    return {"before": code_of(before), "source": source, "after": after}


def needed(above: str, code: str) -> str:
    """Return the statements in `above` that `code` depends on, directly or indirectly."""
    return code_of(needs([above], code))


if __name__ == "__main__":
    sphinx.collect_garbage_rarely()
    if sys.argv[1] == "--download":
        download()
    else:
        main(Path(sys.argv[1]))
