"""Open the chapters in JupyterLab, in a copy that belongs to the reader.

    python -m tools.lab workbook

Theory of operation
-------------------
The copy is in `workbook/`, which git ignores. A second one, in `workbook/.jupyter/printed/`, shows what was last put
there. A chapter whose cells are still the same was not touched, so a newer one may take its place. Any other is the
reader's work, and stays as it is.

JupyterLab shows the figures of a notebook only if it was signed on this machine, so each copy is signed. And with the
extension for MyST it sets no formulas within HTML, so what is folded with HTML becomes a directive that it can fold.

Keys, settings and history are in `workbook/.jupyter/`, too. So nothing outside of this folder is touched, and no
settings from elsewhere change what a reader sees.
"""

from __future__ import annotations

import json
import os
import platform
import re
import secrets
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

import nbformat
import yaml
from nbformat.sign import NotebookNotary

from tools import chapter
from tools.bets import ANSWER, HINT, waiting
from tools.chapter import KERNEL, LANGUAGE
from tools.outputs import WIDGET_VIEW
from tools.translate import SITE, table_of
from tools.translation.kernel import START
from tools.translation.segments import in_markdown

IS_CHINESE = os.environ.get("BOOK") == "zh"
REPOSITORY = chapter.CHAPTERS.parent
ROOT = REPOSITORY / "build" / "zh" if IS_CHINESE else REPOSITORY
CHAPTERS = ROOT / "chapters"
SETTINGS = {
    "@jupyterlab/apputils-extension:themes": {"adaptive-theme": True},
    "@jupyterlab/docmanager-extension:plugin": {"defaultViewers": {"markdown": "Markdown Preview"}},
}
# The first asks whether the reader wants news. The second lies over the text, and fails where a cell is not drawn yet.
LEFT_OUT = ["@jupyterlab/apputils-extension:announcements", "@jupyterlab/cell-toolbar-extension:plugin"]
# Every kernel loads this first. Then a claim that fails says so, and lets the reader go on.
SESSION = {"InteractiveShellApp": {"extensions": ["distlib.claims"]}}
FOLD = re.compile(r"<details>\n<summary>(.*?)</summary>\n\n(.*?)\n\n</details>", re.DOTALL)
FOLD_IN_LAB = r"````{admonition} \1\n:class: dropdown\n\n\2\n````"
WELCOME = """\
# Distributed Systems by Experiment

Open a chapter. **Shift + Enter** runs a cell and goes on to the next; *Run ▸ Run All Cells* runs them all.

This is your own copy: change any number, and see what becomes of it. To have a chapter as it was, delete yours and run
`make lab` again.
"""


def parts() -> dict[str, list[Path]]:
    """Return the notebooks of each part of the book, in order."""
    table = yaml.safe_load((ROOT / "_toc.yml").read_text("utf-8"))
    pages = {part["caption"]: [ROOT / f"{page['file']}.ipynb" for page in part["chapters"]] for part in table["parts"]}
    return {part: kept for part, files in pages.items() if (kept := [file for file in files if file.exists()])}


def bring_up_to_date(workbook: Path, pages: dict[str, str]) -> list[str]:
    """Copy the pages that are new, and those that the reader has not touched.

    Return those that the reader has changed, or that are damaged, and that are newer in the book.
    """
    older = []
    for name, new in pages.items():
        mine, printed = workbook / name, workbook / ".jupyter/printed" / name
        last = printed.read_text("utf-8", errors="replace") if printed.exists() else ""
        if mine.exists() and new == last:
            continue
        if mine.exists() and said(mine.read_text("utf-8", errors="replace")) not in (said(last), said(new)):
            older.append(name)
            continue
        if name.endswith(".ipynb"):
            with NotebookNotary() as notary:
                notary.sign(nbformat.reads(new, as_version=4))
        for copy in (mine, printed):
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(new, "utf-8")
    return older


def said(page: str) -> list[str]:
    """Return what a page says. Outputs do not count: whoever only runs a notebook has changed nothing."""
    try:
        return ["".join(cell["source"]) for cell in json.loads(page)["cells"]]
    except (ValueError, KeyError, TypeError):  # it is no notebook, or damaged
        return [page]


def as_in_lab(chapter: Path) -> str:
    """Return a notebook as JupyterLab needs it, and as it would store it, so that a look at it changes nothing."""
    notebook = nbformat.read(chapter, as_version=4)
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source = FOLD.sub(FOLD_IN_LAB, cell.source)
    notebook.cells = waiting(notebook.cells, told(ANSWER), told(HINT))
    kernel = KERNEL | {"display_name": "Python 3 (ipykernel)"}
    language = LANGUAGE | {"version": platform.python_version()}
    notebook.metadata = nbformat.from_dict({"kernelspec": kernel, "language_info": language})
    return str(nbformat.writes(notebook)) + "\n"


def welcome(chapters: dict[str, list[Path]]) -> str:
    """Return the page that JupyterLab opens with: what to do, and all chapters in order."""
    lines = [told(WELCOME)]
    for part, files in chapters.items():
        titles = (said(file.read_text("utf-8"))[0].splitlines()[0].removeprefix("# ") for file in files)
        links = dict(zip(titles, (file.relative_to(CHAPTERS).as_posix() for file in files), strict=True))
        topic = links.pop(part, None)  # the page that opens a part has its name
        lines += ["", f"**[{part}]({topic})**" if topic else f"**{part}**", ""]
        lines += [f"- [{title}]({link})" for title, link in links.items()]
    return "\n".join([*lines, ""])


def leave_out_live_views(model: dict[str, Any], **_: Any) -> None:
    """Keep the twin of a live figure, and not the view of a kernel that will be gone when the notebook is opened."""
    if model["type"] == "notebook":
        for cell in model["content"]["cells"]:
            for output in cell.get("outputs", []):
                if "text/html" in output.get("data", {}):
                    output["data"].pop(WIDGET_VIEW, None)


def write_settings(folder: Path) -> None:
    """Write what JupyterLab and the kernels read when they start, and tell them where it is."""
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
        "JUPYTER_RUNTIME_DIR": str(folder / "runtime"),
        "IPYTHONDIR": str(folder / "ipython"),
    }


def told(text: str) -> str:
    """Return a text that is not in the sources of the pages, in the language of the book."""
    return in_markdown(text, table_of(SITE).get) if IS_CHINESE else text


def main(workbook: Path, options: list[str]) -> None:
    """Bring the reader's copy up to date, and serve it to this machine until interrupted."""
    if IS_CHINESE:
        import_module("tools.translation.build").write_sources()
    chapters = parts()
    pages = {"START.md": welcome(chapters)}
    pages |= {str(file.relative_to(CHAPTERS)): as_in_lab(file) for files in chapters.values() for file in files}
    write_settings(workbook / ".jupyter")
    if IS_CHINESE:
        startup = workbook / ".jupyter/ipython/profile_default/startup/50-chinese.py"
        startup.parent.mkdir(parents=True, exist_ok=True)
        startup.write_text(START.format(root=str(REPOSITORY), tables=str(ROOT / "said")), "utf-8")
    for name in bring_up_to_date(workbook, pages):
        print(f"{name} is as you changed it, or damaged. There is a newer one: rename yours, and run this again.")

    # JupyterLab asks for its folders when it is loaded, so this comes last.
    lab = import_module("jupyterlab.labapp").LabApp
    token = secrets.token_urlsafe(16)
    server = lab.initialize_server([
        "--ip=127.0.0.1",
        f"--IdentityProvider.token={token}",
        f"--ServerApp.root_dir={workbook}",
        "--LabApp.default_url=/lab/tree/START.md",
        "--LabApp.extension_manager=readonly",
        "--Application.log_level=ERROR",
        "--KernelManager.transport_encryption=auto",
        "--LanguageServerManager.autodetect=False",  # to look for them, it would run npm
        "--allow-root",
        "-y",
        *options,
    ])  # fmt: skip
    server.contents_manager.register_pre_save_hook(leave_out_live_views)
    print(f"If no browser opens, go to {server.connection_url}?token={token}  (Ctrl-C ends it)", flush=True)
    server.start()
    # All has been shut down. An orderly exit would wait for idle threads of the server, and those may never end.
    sys.stdout.flush()
    os._exit(0)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), sys.argv[2:])
