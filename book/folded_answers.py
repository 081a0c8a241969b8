"""Hide the answer to a bet in every viewer. VS Code and nbconvert ignore JupyterLab's collapsed headings."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import takewhile
from typing import Any

from book.bets import ASKED, BET
from book.checks import COLLAPSED
from book.folded_outputs import fold


def fold_answers(cells: Sequence[Any], output_label: str) -> None:
    """Put the text and the outputs below each heading that `book.bets.waiting` added in closed ``<details>``."""
    for place, heading in enumerate(cells):
        if not (re.fullmatch(r"bet-\d+", heading.id) and heading.metadata.get(COLLAPSED)):
            continue
        title = heading.source.splitlines()[0].lstrip("# ")
        hidden = [*takewhile(lambda cell: not cell.source.startswith(("## ", "### ")), cells[place + 1 :])]
        for cell in hidden:
            if cell.cell_type == "markdown":
                cell.source = _folded_text(cell.source, title)
            else:
                fold(cell, output_label)
        # Only the collapsed heading can hide code. Without any, it would just cost the reader a second click.
        if all(cell.cell_type == "markdown" for cell in hidden):
            del heading.metadata[COLLAPSED]


def fold_results(cells: Sequence[Any], title: str, output_label: str) -> None:
    """Fold each bet's results and the text that follows them, without adding a cell or changing any code."""
    waits = is_settled = False
    for cell in cells:
        if cell.cell_type == "code":
            waits |= bool(BET.search(cell.source))
            if waits:
                is_settled |= any(ASKED.search(output.get("text", "")) for output in cell.outputs)
                fold(cell, output_label)
        elif is_settled:
            answer, *rest = re.split(r"(?m)^(?=###? )", cell.source, maxsplit=1)
            if answer:
                cell.source = "\n\n".join([_folded_text(answer.rstrip(), title), *rest])
            waits = is_settled = False


def _folded_text(text: str, title: str) -> str:
    return f"<details>\n<summary>{title}</summary>\n\n{text}\n\n</details>"
