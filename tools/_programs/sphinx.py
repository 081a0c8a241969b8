"""Run Jupyter Book with its usual arguments, but with less overhead: ``python -m tools._programs.sphinx build .``."""

from __future__ import annotations

import atexit
import gc
import sys
from collections.abc import Sequence
from importlib import import_module


def collect_garbage_rarely() -> None:
    """Spare a build the scanning of its millions of small objects, most of which live until the process ends."""
    gc.set_threshold(500_000)
    atexit.register(gc.freeze)


def main(arguments: Sequence[str]) -> None:
    """Run one command of Jupyter Book in this process."""
    # jsonschema would import this optional validator of addresses, which builds its parsers for several seconds.
    sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]
    import_module("jupyter_book.cli.main").main(arguments, standalone_mode=False)


if __name__ == "__main__":
    collect_garbage_rarely()
    main(sys.argv[1:])
