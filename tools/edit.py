"""Open one of the book's own notebooks in JupyterLab: ``python -m tools.edit consistency/voting``.

The Property Inspector gets a form for the chapter's teaser, bet and prerequisites. Further options go to JupyterLab.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path

from book.kernel import machine
from tools.chapter import CHAPTERS, ChapterError, find

SETTINGS = Path(__file__).resolve().parent / "_chapter" / "jupyterlab"


def main(name: str, options: Sequence[str]) -> None:
    """Run JupyterLab until it is interrupted."""
    try:
        path = find(name).resolve()
    except ChapterError as error:
        sys.exit(str(error))
    import_module("jupyterlab.labapp").main(
        [
            str(path),
            "--ip=127.0.0.1",
            f"--ServerApp.root_dir={CHAPTERS}",
            f"--ServerApp.use_redirect_file={machine.browser_sees_files()}",
            f"--LabApp.app_settings_dir={SETTINGS}",
            "--LanguageServerManager.autodetect=False",  # Autodetection would run npm.
            "--allow-root",
            *options,
        ]
    )


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
