"""Show the ticks of consecutive cells that are tagged `routine` as one line, such as "✓ 16 checks pass".

Every tick keeps its text and its record. It only gains HTML, which viewers prefer: the last tick's HTML is the line,
and that of the others is blank. A failure isn't a tick, so it can't end up in the fold.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from html import escape
from typing import Any

from IPython.display import display

TAG = "routine"
# JupyterLab also hides a folded cell that shows nothing else, unless it is selected or a line below it is open.
BLANK = (
    '<span class="ds-routine"></span><style>.jp-Cell:has(.jp-InputPlaceholder):has(span.ds-routine):not(.jp-mod-active,'
    ":has(.jp-OutputArea-output>:not(span.ds-routine,style),~* details.ds-routine[open]))"
    "{height:1px;padding:0;overflow:hidden}</style>"
)

_shown: list[tuple[int, Any, dict[str, Any]]] = []
"""The execution count, the display handle and the data of each tick in this kernel's latest group."""


def is_plain(tick: dict[str, Any]) -> bool:
    """Return whether a tick has no warning below it. One that does stays open."""
    return not re.search(r"\n\S", tick["text/plain"])


def fold(ticks: Sequence[dict[str, Any]]) -> None:
    """Add the HTML to the data of a group's ticks."""
    if len(ticks) > 1:
        lines = escape("\n".join(tick["text/plain"] for tick in ticks), quote=False)
        label = f'<summary style="cursor:pointer">✓ {len(ticks)} checks pass</summary>'
        for tick in ticks:
            tick["text/html"] = BLANK
        ticks[-1]["text/html"] = f'<details class="ds-routine">{label}<pre>{lines}</pre></details>'


def show(tick: dict[str, Any], shell: Any) -> bool:
    """Add a tick to the current group, and return True, if the front end says that its cell is tagged."""
    request: Any = getattr(shell, "get_parent", dict)()
    if TAG not in request.get("metadata", {}).get("tags", ()) or not is_plain(tick):
        return False
    is_rerun = any(data["text/plain"] == tick["text/plain"] for *_, data in _shown)
    if is_rerun or (_shown and _shown[-1][0] < shell.execution_count - 1):
        _shown.clear()
    fold([*(data for *_, data in _shown), tick])
    for _, handle, data in _shown[-1:]:
        handle.update(data, raw=True)
    _shown.append((shell.execution_count, display(tick, raw=True, display_id=True), tick))  # type: ignore[no-untyped-call]
    return True
