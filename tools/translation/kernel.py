"""Translate the output of a JupyterLab kernel into Chinese. `tools/lab.py` calls :func:`speak` at kernel startup.

The notebook's own text is already translated. Messages from the package are translated as they are displayed, using the
same table as the web pages.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path
from typing import Any

from book.stored_figures import rewritten
from book.translation import Say, Words, in_lines
from distlib._cells.hooks import BOARD_FILE, BOARD_SCENE, DIAL_FIGURE, DIAL_LABEL
from distlib.browser._board.scene import translated
from distlib.figures.interactive import Interactive
from tools.translation.segments import in_output

START = """\
import sys
sys.path.append({root!r})
from tools.translation.kernel import speak
speak(get_ipython(), {tables!r})
sys.path.remove({root!r})
"""
"""The kernel's startup code."""


def speak(shell: Any, tables: str) -> None:
    """Translate all further output of this kernel. `tables` is a directory with one table per notebook."""
    notebook = Path(os.environ.get("JPY_SESSION_NAME", "")).with_suffix(".json")
    known = sorted(Path(tables).rglob(notebook.name))
    table = next((path for path in known if path.parts[-2:] == notebook.parts[-2:]), None) or next(iter(known), None)
    if table is None:
        return
    words = json.loads(table.read_text(encoding="utf-8"))["words"]
    say = Words(words).say

    _translate_boards(Path(tables), words)
    _translate_displays(shell, say)
    _translate_printed_text(say)
    _translate_short_errors(shell, say)
    # A dial redraws itself by updating a widget, which bypasses the display hooks.
    DIAL_FIGURE.install(lambda *arguments: in_output(Interactive._figure(*arguments), say))
    DIAL_LABEL.install(lambda text: say(text) or text)


def _translate_boards(tables: Path, words: dict[str, str]) -> None:
    """Give the board's widget the edition's copies of its scripts, and translate the scenes that it is sent."""
    say = Words(words | json.loads((tables / "replays.json").read_text(encoding="utf-8"))).say
    scripts = tables.parent / "distlib/browser/static/board"
    BOARD_FILE.install(lambda name: (scripts / name).read_text(encoding="utf-8"))
    BOARD_SCENE.install(lambda found: translated(found, say))


def _translate_displays(shell: Any, say: Say) -> None:
    """Translate the results of cells and everything passed to `display`, using ipykernel's message hooks."""

    def translate(message: dict[str, Any]) -> dict[str, Any]:
        content = message["content"]
        if "data" not in content:  # as in `clear_output`
            return message
        data = content["data"] = dict(content["data"])  # The original belongs to the caller of `display`.
        if "text/html" in data:
            data["text/html"] = rewritten(data["text/html"], lambda html: in_output(html, say))
        if "text/plain" in data:
            data["text/plain"] = in_lines(data["text/plain"], say)
        return message

    def register_in_this_thread() -> None:
        for publisher in (shell.display_pub, shell.displayhook):
            publisher.unregister_hook(translate)
            publisher.register_hook(translate)

    # A hook applies only to the thread that registered it, and JupyterLab runs widget callbacks in other threads.
    # `pre_execute` fires in the right thread before each cell and each callback.
    shell.events.register("pre_execute", register_in_this_thread)
    register_in_this_thread()


def _translate_short_errors(shell: Any, say: Say) -> None:
    """Translate the errors that show a message in place of a traceback, such as the refusal of an edit."""
    show = shell._showtraceback

    def show_translated(kind: type, error: BaseException, lines: list[str]) -> None:
        show(kind, error, [in_lines(line, say) for line in lines] if hasattr(error, "_render_traceback_") else lines)

    shell._showtraceback = show_translated


def _translate_printed_text(say: Say) -> None:
    """Translate printed text by replacing the `write` method of standard output."""
    write = sys.stdout.write
    # The stream's own hook runs in ipykernel's I/O thread on whatever has accumulated since the last flush. It would
    # cut and join sentences depending on timing, so we translate each write instead.
    sys.stdout.write = lambda text: write(in_lines(text, say))  # type: ignore[method-assign]
