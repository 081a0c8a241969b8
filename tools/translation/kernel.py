"""A kernel of JupyterLab that speaks Chinese: `tools/lab.py` lets it begin with :func:`speak`.

The notebook brings its own words along. What the package says is translated on its way to the reader, by the table that
the pages have, too.
"""

from __future__ import annotations

import json
import os
import sys
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any

from distlib.browser.translation import Words, in_lines
from distlib.figures.interactive import Interactive
from tools.translation.segments import in_output

START = """\
import sys
sys.path.append({root!r})
from tools.translation.kernel import speak
speak(get_ipython(), {tables!r})
sys.path.remove({root!r})
"""
"""What the kernel runs first."""


def speak(shell: Any, tables: str) -> None:
    """Translate what this kernel shows from now on. The tables lie in a folder, one a notebook."""
    notebook = Path(os.environ.get("JPY_SESSION_NAME", "")).with_suffix(".json")
    known = sorted(Path(tables).rglob(notebook.name))
    table = next((path for path in known if path.parts[-2:] == notebook.parts[-2:]), None) or next(iter(known), None)
    if table is None:
        return
    say = Words(json.loads(table.read_text(encoding="utf-8"))["words"]).say

    def told(data: dict[str, Any]) -> dict[str, Any]:
        ways = {"text/html": in_output, "text/plain": in_lines}
        return {kind: ways[kind](value, say) if kind in ways else value for kind, value in data.items()}

    write, publish, formatted = sys.stdout.write, shell.display_pub.publish, shell.displayhook.compute_format_data
    figure: Callable[..., str] = Interactive._figure
    sys.stdout.write = lambda text: write(in_lines(text, say))  # type: ignore[method-assign]
    shell.display_pub.publish = lambda data, *more, **named: publish(told(data), *more, **named)

    def in_chinese(result: Any) -> tuple[dict[str, Any], dict[str, Any]]:
        data, more = formatted(result)
        return told(data), more

    shell.displayhook.compute_format_data = in_chinese
    Interactive._figure = lambda *frame: in_output(figure(*frame), say)  # type: ignore[method-assign]
    # The browser writes the labels of a plot, in its own font. Matplotlib need not have the characters.
    warnings.filterwarnings("ignore", "Glyph .* missing from font")
