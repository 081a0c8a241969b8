"""Put the output of a cell tagged `hide-output`, such as a solution, in a closed ``<details>`` element.

Jupyter's own collapsed outputs won't do, because some viewers ignore them, and others expand them when the cell runs.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, redirect_stdout
from functools import cache
from html import escape
from io import StringIO
from typing import Any

TAG = "hide-output"
SHOW = "Show the output"
UNFOLDABLE = re.compile(r"image/|text/(?!plain)|application/vnd\.jupyter")


def can_fold(data: Mapping[str, Any]) -> bool:
    """Return whether an output can be shown as HTML or as plain text, unlike an image or a widget."""
    return "text/html" in data or ("text/plain" in data and not any(map(UNFOLDABLE.match, data)))


def folded(outputs: Sequence[Mapping[str, Any]], label: str) -> dict[str, str]:
    """Combine the MIME bundles of a cell's outputs into one, which shows only `label` until it is clicked."""
    parts = (data.get("text/html") or f"<pre>{escape(data['text/plain'])}</pre>" for data in outputs)
    html = f'<details><summary class="ds-fold">{escape(label)}</summary>{"".join(parts)}</details>'
    return {"text/html": html, "text/plain": "\n".join(data.get("text/plain", "") for data in outputs)}


def fold_in_this_kernel() -> None:
    """Start folding, if this process is a Jupyter kernel that lets us intercept its outputs."""
    shell = getattr(sys.modules.get("IPython"), "get_ipython", lambda: None)()
    if shell and hasattr(shell.displayhook, "register_hook"):
        Folding(shell)


@cache  # Each kernel needs only one.
class Folding:
    """Makes a kernel hold back a tagged cell's output, and display it folded at the end. Errors stay visible."""

    def __init__(self, shell: Any) -> None:
        self.label = SHOW
        self._shell = shell
        self._cell: object = None
        self._held: list[Mapping[str, Any]] = []
        self._printed = StringIO()
        self._holding = ExitStack()
        shell.events.register("pre_run_cell", self._begin)
        shell.events.register("post_run_cell", self._end)

    def _begin(self, cell: object) -> None:
        # The front end sends a cell's metadata with each request to run it.
        if self._cell is None and TAG in self._shell.get_parent().get("metadata", {}).get("tags", ()):
            self._cell = cell
            self._holding.enter_context(redirect_stdout(self._printed))
            for publisher in (self._shell.display_pub, self._shell.displayhook):
                publisher.register_hook(self._hold)
                self._holding.callback(publisher.unregister_hook, self._hold)

    def _hold(self, message: dict[str, Any]) -> dict[str, Any] | None:
        data = message["content"].get("data", {})
        if not can_fold(data):
            return message
        self._hold_printed_text()
        self._held.append(data)
        return None

    def _hold_printed_text(self) -> None:
        if text := self._printed.getvalue():
            self._held.append({"text/plain": text})
            self._printed.seek(0)
            self._printed.truncate()

    def _end(self, result: Any) -> None:
        if result and result.info is not self._cell:  # A magic such as `%%capture` runs a cell within the cell.
            return
        self._cell = None
        self._holding.close()
        self._hold_printed_text()
        held, self._held = self._held, []
        if held:
            self._shell.display_pub.publish(folded(held, self.label))
