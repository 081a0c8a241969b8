"""Present bets in JupyterLab, where the reader types a guess into a cell and the answer stays hidden until then."""

from __future__ import annotations

import re
from collections.abc import Iterable
from itertools import takewhile
from typing import Any

import nbformat

from book.checks import COLLAPSED

BET = re.compile(r"^my_bet = .*", re.MULTILINE)
ASKED = re.compile("your bet:|猜[^：]{0,5}：")
ANSWER = """\
### The answer

Enter your guess as `my_bet` and run all the cells above. Then click the arrow to expand this section."""
SEQUEL = """\
### A closer look

This section builds on the answer, so place your bet first. Then run its cells to see their results."""

HINT = "write your number here"


def waiting(cells: Iterable[Any], answer: str = ANSWER, hint: str = HINT, sequel: str = SEQUEL) -> list[Any]:
    """Return a notebook's cells with the answer to each bet hidden until the reader asks for it.

    The outputs are removed, because JupyterLab shows the first line even of a collapsed output. The explanation goes
    under a collapsed heading, which ends at the next section or subsection. If that would hide a model or an
    experiment, the heading `sequel` ends it earlier.
    """
    told: list[Any] = []
    bets = 0
    waits = is_settled = False
    for cell in cells:
        if cell.cell_type == "code" and BET.search(cell.source):
            cell.source = BET.sub(rf"\g<0>  # {hint}", cell.source)
            waits = True
        if waits and cell.cell_type == "code":
            is_settled |= any(ASKED.search(output.get("text", "")) for output in cell.outputs)
            cell.outputs, cell.execution_count = [], None
            cell.metadata.get("jupyter", {}).pop("outputs_hidden", None)
            if not cell.metadata.get("jupyter"):
                cell.metadata.pop("jupyter", None)
        elif is_settled:
            bets += 1
            if not cell.source.startswith(("## ", "### ")):
                told.append(nbformat.v4.new_markdown_cell(answer, id=f"bet-{bets}", metadata={COLLAPSED: True}))
            waits = is_settled = False
        told.append(cell)
    for heading in [cell for cell in told if cell.source == answer]:
        _end_early(told, heading, sequel)
    return told


def _end_early(cells: list[Any], heading: Any, sequel: str) -> None:
    """Insert `sequel` before the first model or experiment that an answer's heading would hide."""
    start = cells.index(heading) + 1
    hidden = [*takewhile(lambda cell: not cell.source.startswith(("## ", "### ")), cells[start:])]
    before = [*takewhile(lambda cell: not {"model", "experiment"} & {*cell.metadata.get("tags", ())}, hidden)]
    if before == hidden:
        return
    introduction = max(place for place, cell in enumerate(before) if cell.cell_type == "markdown")
    end = max(introduction, 1)  # The first cell states the answer, so it stays hidden.
    for cell in hidden[end:]:
        # Figures stay, but printed results usually repeat the answer.
        if any("text/html" not in output.get("data", {}) for output in cell.get("outputs", ())):
            cell.outputs, cell.execution_count = [], None
    cells.insert(start + end, nbformat.v4.new_markdown_cell(sequel, id=f"{heading.id}-sequel"))
