"""Open one of the book's own notebooks in JupyterLab: ``python -m tools.edit consistency/voting``.

The Property Inspector gets a form for the chapter's teaser, bet and prerequisites. Further options go to JupyterLab.
"""

from __future__ import annotations

import shutil
import sys
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from urllib.parse import quote

from book.kernel import machine
from tools.chapter import CHAPTERS, ChapterError, find

FORM = Path(__file__).parent / "_chapter" / "form.json"
SETTINGS = CHAPTERS.parent / "build" / "jupyterlab"
"""JupyterLab takes a form only from the user's settings, so we give it a folder of those apart from the user's own."""


def main(name: str, options: Sequence[str]) -> None:
    """Run JupyterLab until it is interrupted."""
    try:
        path = find(name).resolve().relative_to(CHAPTERS)
    except (ChapterError, ValueError) as error:
        sys.exit(str(error))
    forms = SETTINGS / "@jupyterlab" / "metadataform-extension" / "metadataforms.jupyterlab-settings"
    forms.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(FORM, forms)
    import_module("jupyterlab.labapp").main(
        [
            f"--LabApp.default_url=/lab/tree/{quote(path.as_posix())}",
            "--ip=127.0.0.1",
            f"--ServerApp.root_dir={CHAPTERS}",
            f"--ServerApp.use_redirect_file={machine.browser_sees_files()}",
            f"--LabApp.user_settings_dir={SETTINGS}",
            "--KernelManager.transport_encryption=auto",
            "--LanguageServerManager.autodetect=False",  # Autodetection would run npm.
            "--allow-root",
            *options,
        ]
    )


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
