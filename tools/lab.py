"""Open the reader's own copy of the chapters in JupyterLab.

    python -m tools.lab workbook

The reader works in `workbook/`, which git ignores. We keep a pristine copy of each chapter in
`workbook/.jupyter/printed/`, so that we can tell whether the reader has edited it. An unedited chapter is replaced when
the book has a newer version, whereas an edited one is never overwritten. If the reader has run the replaced chapter,
its outputs may be their own measurements, so we keep a copy in `workbook/.jupyter/originals/`.
The variable `TOC` selects the edition. The notebooks of the chapters that it omits stay where they are.

We sign each notebook, because figures can follow the theme only in notebooks that are trusted on this machine. In every
other way it is an ordinary notebook, which needs none of our settings.

Settings and history are also stored in `workbook/.jupyter/`, so that the reader's other Jupyter settings don't affect
the book. So are the server's secrets, if that disk can keep a file private.
"""

from __future__ import annotations

import json
import os
import platform
import secrets
import sys
from collections.abc import Collection
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import Any

import nbformat
from nbformat.sign import NotebookNotary

from book.bets import ANSWER, HINT, SEQUEL, waiting
from book.checks import collapse, folded_cells
from book.contents import in_edition
from book.edition import Edition, EditionError, Page, Part, all_pages
from book.folded_answers import fold_answers
from book.folded_outputs import fold_output
from book.kernel import machine
from book.neighbours import add_neighbours
from book.stored_figures import stored
from distlib._console import tolerate_any_encoding
from distlib.figures._folding import SHOW
from tools import chapter
from tools._lab.links import link_to_cells, without_cell_links
from tools._lab.old_workbooks import migrate, with_plain_folds
from tools._lab.omitted_links import replace_links, without_omitted_links
from tools._lab.originals import keep_original
from tools._lab.pictures import attach_pictures
from tools._lab.sections import sections_of, split_after_headings, split_at_headings
from tools.chapter import KERNEL, LANGUAGE
from tools.outputs import WIDGET_VIEW
from tools.translate import SITE, table_of
from tools.translation.kernel import START
from tools.translation.segments import in_markdown

IS_CHINESE = os.environ.get("BOOK") == "zh"
BOOK = "zh" if IS_CHINESE else "en"
REPOSITORY = chapter.CHAPTERS.parent
ROOT = REPOSITORY / "build" / "zh" if IS_CHINESE else REPOSITORY
CHAPTERS = ROOT / "chapters"
SETTINGS = {
    # In the other modes, a link scrolls before its section has been laid out, or gives up waiting on a slow machine.
    "@jupyterlab/notebook-extension:tracker": {"windowingMode": "full"},
    "@jupyterlab/apputils-extension:themes": {"adaptive-theme": True},
    "@jupyterlab/docmanager-extension:plugin": {"defaultViewers": {"markdown": "Markdown Preview"}},
}
LEFT_OUT = [
    "@jupyterlab/apputils-extension:announcements",  # It offers Jupyter news.
    "@jupyterlab/cell-toolbar-extension:plugin",  # It covers the text, and fails on cells that aren't rendered yet.
]
# `make site` installs this extension, which fails outside JupyterLite. JupyterLab loads it even if it is disabled.
LITE_KERNEL = "@jupyterlite/pyodide-kernel-extension"
# Every kernel runs this at startup, so that a failed claim prints a message instead of stopping the notebook.
SESSION = {"InteractiveShellApp": {"extensions": ["distlib.claims"]}}
FOLDING = "from distlib.figures._folding import Folding as _Folding\n_Folding(get_ipython()).label = {label!r}\n"
ELSEWHERE = "{text} (run `make read` and open “{title}”)"
WELCOME = """\
# Distributed Systems by Experiment

Open a chapter. **Shift + Enter** runs a cell and moves to the next one, and *Run ▸ Run All Cells* runs them all.

The outputs that you see at first are stored, so their variables don't exist yet. Before you start in the middle of a
chapter, and after restarting the kernel, choose *Run ▸ Run All Above Selected Cell*.

This is your own copy, so change any number you like and see what happens. To restore a chapter, delete your copy and
run `make lab` again.

A protocol's listings are cells too. Delete a line, and run every cell from that listing down to the last check,
including the folded ones. If your edit breaks the protocol, a check shows the run that goes wrong.
"""
OUTDATED = """\
**These chapters have a newer version.** We kept your copies because you have changed them, if only by entering a bet.
To get the newer version, rename your copy and run `make lab` again.
"""


def current_edition() -> Edition:
    """Return the edition that `TOC` selects, in the workbook's language."""
    if not IS_CHINESE:
        return Edition()
    import_module("tools.translation.build").write_sources()
    return Edition(ROOT / "_toc.yml", ROOT)


def name_in_workbook(page: Page) -> str | None:
    """Return the path of a page's copy, or None unless the page is a notebook in `chapters/`."""
    return page.file.removeprefix("chapters/") if page.is_notebook and page.name.startswith("chapters/") else None


def notebooks(edition: Edition) -> dict[str, Path]:
    """Return an edition's notebooks, by their paths in the workbook."""
    return {name: page.path for page in edition.pages if (name := name_in_workbook(page))}


def bring_up_to_date(workbook: Path, pages: dict[str, str]) -> list[str]:
    """Copy the new pages into the workbook, and update those that the reader hasn't edited.

    Return the names of the outdated pages that were kept because they are edited or damaged.
    """
    older = []
    for name, new in pages.items():
        mine, printed = workbook / name, workbook / ".jupyter/printed" / name
        last = printed.read_text("utf-8", errors="replace") if printed.exists() else ""
        if mine.exists() and new == last:
            continue
        current = mine.read_text("utf-8", errors="replace") if mine.exists() else new
        if said(current) not in (said(last), said(new)):
            older.append(name)
            continue
        if _outputs(current) not in (_outputs(last), _outputs(new)):
            print(f"Updated {name}. The outputs of your own run are in {keep_original(workbook, mine)}")
        if name.endswith(".ipynb"):
            with NotebookNotary() as notary:
                notary.sign(nbformat.reads(new, as_version=4))
        for copy in (mine, printed):
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(new, "utf-8")
    return older


def said(page: str) -> list[str]:
    """Return a page's sources, so that neither running a notebook, nor an empty cell, nor a migration is an edit."""
    try:
        sources = [without_cell_links(cell) for cell in json.loads(page)["cells"]]
    except (ValueError, KeyError, TypeError, AttributeError):  # The page isn't a notebook, or it is damaged.
        return [page]
    return [with_plain_folds(source) for source in sources if source.strip()]


def _outputs(page: str) -> list[Any]:
    """Return the outputs of a notebook's cells, or nothing if the page isn't a notebook."""
    try:
        return [output for cell in json.loads(page)["cells"] for output in cell.get("outputs", ())]
    except (ValueError, KeyError, TypeError):
        return []


def as_in_lab(chapter: Path, elsewhere: str = ELSEWHERE, edition: Edition | None = None) -> str:
    """Convert a notebook for JupyterLab, formatted as JupyterLab would save it so that opening it changes nothing.

    A link to a page that isn't a notebook is replaced by `elsewhere`, with the link's `text` and the page's `title`.
    """
    edition = edition or Edition()
    file = (chapter.relative_to(edition.root) if chapter.is_relative_to(edition.root) else chapter).as_posix()
    english = REPOSITORY / chapter.relative_to(ROOT) if chapter.is_relative_to(ROOT) else chapter
    text = chapter.read_text("utf-8")  # The Chinese sources already follow the edition.
    notebook = nbformat.reads(text if IS_CHINESE else in_edition(edition, file, text), as_version=4)
    if (name := file.removesuffix(".ipynb")) in edition:
        add_neighbours(notebook.cells, name, edition, BOOK)
    cells = [*split_at_headings(notebook.cells)]
    collapse(cells, folded_cells(sections_of(english)))
    notebook.cells = waiting(cells, told(ANSWER), told(HINT), told(SEQUEL))
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source = _with_links_in(edition, cell.source, file, elsewhere)
        for data in (output.get("data", {}) for output in cell.get("outputs", ())):
            if "text/html" in data:
                data["text/html"] = stored(data["text/html"])
        fold_output(cell, told(SHOW))
    fold_answers(notebook.cells, told(SHOW))
    notebook.cells = [*split_after_headings(notebook.cells)]
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            link_to_cells(cell, english)
            attach_pictures(cell, english.parent)
    kernel = KERNEL | {"display_name": "Python 3 (ipykernel)"}
    language = LANGUAGE | {"version": platform.python_version()}
    notebook.metadata = nbformat.from_dict({"kernelspec": kernel, "language_info": language})
    return str(nbformat.writes(notebook)) + "\n"


def _with_links_in(edition: Edition, text: str, file: str, elsewhere: str) -> str:
    """Replace the links of a text from `file` that lead to a page which isn't in an edition's workbook."""

    def directions(words: str, page: Page, _anchor: str) -> str | None:
        return None if name_in_workbook(page) else told(elsewhere).format(text=words, title=page.title)

    text = without_omitted_links(text, file, edition, BOOK)
    return replace_links(text, file, edition, directions)


def welcome(edition: Edition, instructions: str = WELCOME, outdated: Collection[str] = ()) -> str:
    """Return the welcome page: instructions, the `outdated` notebooks, and the chapters, numbered as in the book."""
    links = {page: f"[{page.title}]({name})" for page in edition.pages if (name := name_in_workbook(page))}
    contents = []
    for part in [Part(None, (edition.cover,)), *edition.parts]:
        pages = [page for page in part.pages if page in links]
        if pages and part.caption and not pages[0].is_index:
            contents.append(f"\n**{part.caption}**\n")
        for page in pages:
            if page.is_index:  # A topic's introduction has no number.
                contents.append(f"\n**{links[page]}**\n")
            else:
                contents.append(f"{edition.chapters.index(page) + 1}. {links[page]}")
    newer = [f"- {link}" for page, link in links.items() if name_in_workbook(page) in outdated]
    notice = [told(OUTDATED), *newer, ""] if newer else []
    return "\n".join([told(instructions), *notice, *contents, ""])


def update(workbook: Path, edition: Edition) -> list[str]:
    """Update the reader's chapters and welcome page. Return the names of the outdated pages that were kept."""
    pages = {name: as_in_lab(path, edition=edition) for name, path in notebooks(edition).items()}
    outdated = bring_up_to_date(workbook, pages)
    names = (name for page in all_pages(REPOSITORY) if (name := name_in_workbook(page)))
    omitted = [name for name in names if name not in pages and (workbook / name).is_file()]
    # Migrating an unedited copy could make it look edited by the time that its chapter returns.
    migrate(workbook, outdated + omitted, spared=[name for name in omitted if _is_unedited(workbook, name)])
    return outdated + bring_up_to_date(workbook, {"START.md": welcome(edition, outdated=outdated)})


def _is_unedited(workbook: Path, name: str) -> bool:
    copies = (workbook / name, workbook / ".jupyter/printed" / name)
    mine, printed = (copy.read_text("utf-8", errors="replace") if copy.exists() else "" for copy in copies)
    return said(mine) == said(printed)


def leave_out_live_views(model: dict[str, Any], **_: Any) -> None:
    """Save each live figure as its static fallback, because its widget view won't outlive the kernel."""
    if model["type"] == "notebook":
        for cell in model["content"]["cells"]:
            for output in cell.get("outputs", []):
                if "text/html" in output.get("data", {}):
                    output["data"].pop(WIDGET_VIEW, None)


def without_lite_kernel(_handler: object, page: dict[str, Any]) -> dict[str, Any]:
    """Return the configuration of JupyterLab's page without JupyterLite's kernel."""
    extensions = [extension for extension in page["federated_extensions"] if extension["name"] != LITE_KERNEL]
    return page | {"federated_extensions": extensions}


def write_settings(folder: Path) -> None:
    """Write the configuration for JupyterLab and its kernels, and set the environment variables that point to it."""
    for name, settings in {
        "labconfig/default_setting_overrides.json": SETTINGS,
        "labconfig/page_config.json": {"disabledExtensions": dict.fromkeys(LEFT_OUT, True)},
        "ipython/profile_default/ipython_kernel_config.json": SESSION,
    }.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(json.dumps(settings), "utf-8")
    os.environ |= {
        "JUPYTER_CONFIG_DIR": str(folder),
        "JUPYTER_DATA_DIR": str(folder / "data"),
        "IPYTHONDIR": str(folder / "ipython"),
    }


@cache
def told(text: str) -> str:
    """Translate a message into the language of the edition."""
    return in_markdown(text, table_of(SITE).get) if IS_CHINESE else text


def main(workbook: Path, options: list[str]) -> None:
    """Update the reader's copy, and serve it on localhost until interrupted."""
    tolerate_any_encoding()
    edition = current_edition()
    write_settings(workbook / ".jupyter")
    startup = workbook / ".jupyter/ipython/profile_default/startup"
    startup.mkdir(parents=True, exist_ok=True)
    (startup / "40-folding.py").write_text(FOLDING.format(label=told(SHOW)), "utf-8")
    if IS_CHINESE:
        (startup / "50-chinese.py").write_text(START.format(root=str(REPOSITORY), tables=str(ROOT / "said")), "utf-8")
    for name in update(workbook, edition):
        print(f"Kept your edited or damaged copy of {name}. To get the newer version, rename yours and run this again.")

    machine.forget_other_kernels()
    with machine.private_folder(workbook / ".jupyter") as private:
        os.environ["JUPYTER_RUNTIME_DIR"] = private
        _serve(workbook, options)
    # Everything has shut down. A normal exit would wait for the server's idle threads, which may never finish.
    sys.stdout.flush()
    os._exit(0)


def _serve(workbook: Path, options: list[str]) -> None:
    """Run JupyterLab until it is interrupted."""
    # JupyterLab looks up its directories on import, so it must be imported last.
    lab = import_module("jupyterlab.labapp").LabApp
    login = import_module("book.kernel.login")
    token, path = secrets.token_urlsafe(16), f"/{secrets.token_hex(16)}/"
    defaults = {"base_url": path, "use_redirect_file": machine.browser_sees_files()}
    server = lab.initialize_server([
        "--ip=127.0.0.1",
        f"--IdentityProvider.token={token}",
        f"--ServerApp.root_dir={workbook}",
        "--LabApp.default_url=/lab/tree/START.md",
        "--LabApp.extension_manager=readonly",
        "--Application.log_level=ERROR",
        "--KernelManager.transport_encryption=auto",
        "--LanguageServerManager.autodetect=False",  # Autodetection would run npm.
        "--allow-root",
        "-y",
        *(f"--ServerApp.{name}={value}" for name, value in defaults.items() if f".{name}" not in " ".join(options)),
        *options,
    ])  # fmt: skip
    server.contents_manager.register_pre_save_hook(leave_out_live_views)
    server.web_app.settings["page_config_hook"] = without_lite_kernel
    if server.base_url == path:
        server.web_app.add_handlers(".*", [(login.OutsideSecretPath(path, token), login.Signpost)])
    address = server.connection_url.replace(path, "/")
    print(f"If no browser opens, go to {address}?token={token}  (press Ctrl-C to stop)", flush=True)
    server.start()


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]).resolve(), sys.argv[2:])
    except EditionError as error:
        sys.exit(str(error))
