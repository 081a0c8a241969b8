"""How far something long has come: shown to somebody who waits, and to nobody else, so that no output is stored."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Callable
from typing import Any

PATIENCE_SECONDS = 3.0


class Progress:
    """Says nothing for a few seconds, then a line now and again in the place of the one before; none is left."""

    def __init__(self) -> None:
        self._due = time.monotonic() + PATIENCE_SECONDS
        self._show: Callable[[str], None] | None = None

    def tell(self, text: str) -> None:
        """Show how far it has come, unless that was just shown."""
        if time.monotonic() >= self._due:
            self._due = time.monotonic() + 0.5
            self._show = self._show or screen()
            self._show(text)

    def __enter__(self) -> Progress:
        return self

    def __exit__(self, *error: object) -> None:
        if self._show:
            self._show("")


def screen() -> Callable[[str], None]:
    """Return what shows a line to a person: in a terminal, or in a notebook that is open in JupyterLab.

    A page that runs Python itself may put its own function here.
    """
    if sys.stderr.isatty():
        return lambda text: print(f"\r{text}\x1b[K", end="", file=sys.stderr, flush=True)
    if "JPY_SESSION_NAME" in os.environ:  # The server of JupyterLab says so; what runs notebooks unattended does not.
        from IPython.display import display

        show: Any = display
        line = show({"text/plain": ""}, raw=True, display_id=True)
        return lambda text: line.update({"text/plain": text}, raw=True)
    return lambda text: None
