"""In JupyterLab, the answer to a bet stays hidden until the reader has run it."""

from __future__ import annotations

import re
from itertools import takewhile
from pathlib import Path

import nbformat
import pytest

from book.bets import ANSWER, SEQUEL, waiting
from tests.repository import NOTEBOOKS, code_cells, read, short, source_of
from tools.lab import as_in_lab

WITH_A_BET = [path for path in NOTEBOOKS if any("\nmy_bet = " in source_of(cell) for cell in code_cells(read(path)))]


@pytest.mark.parametrize("path", WITH_A_BET, ids=short)
@pytest.mark.style
def test_the_answer_to_a_bet_is_hidden(path: Path) -> None:
    cells = nbformat.reads(as_in_lab(path), as_version=4).cells
    assert "your bet:" not in str([cell.get("outputs") for cell in cells]), "Print `your bet:` only after `my_bet`."
    settled = next((number for number, cell in enumerate(cells) if "your bet:" in cell.source), len(cells))
    after = next((cell for cell in cells[settled:] if cell.cell_type == "markdown"), None)
    assert after, "Settle the bet in a cell that prints the result and `your bet:`, and explain it in the text below."
    assert after.source == ANSWER or after.source.startswith(("## ", "### ")), "Explain the bet's result in the text."
    # JupyterLab ends a fold before the first cell that has a heading of the same level or above, anywhere in its text.
    assert ANSWER.startswith("### ")
    assert not any(re.search("\n\n###? ", cell.source) for cell in cells if cell.cell_type == "markdown")
    if after.source == ANSWER:
        hidden = takewhile(lambda cell: not re.match("###? ", cell.source), cells[cells.index(after) + 1 :])
        tags = {tag for cell in hidden for tag in cell.metadata.get("tags", ())}
        assert not {"model", "experiment"} & tags, "Put a heading between the bet's answer and the model."


def test_a_model_after_the_answer_is_visible_with_its_introduction_but_without_its_result() -> None:
    code, text = nbformat.v4.new_code_cell, nbformat.v4.new_markdown_cell
    said = [nbformat.v4.new_output("stream", text="3, your bet: 2\n")]
    model = code("model", outputs=said, metadata={"tags": ["model"]})
    told = waiting([code("my_bet = 2", outputs=said), text("Three."), text("Here is why."), model])
    assert [cell.source for cell in told[1:]] == [ANSWER, "Three.", SEQUEL, "Here is why.", "model"]
    assert model.outputs == []


def test_cells_before_a_bet_and_after_its_answer_are_unchanged() -> None:
    code, text = nbformat.v4.new_code_cell, nbformat.v4.new_markdown_cell
    said = [nbformat.v4.new_output("stream", text="3, your bet: 2\n")]
    bet = [text("How many?"), code("my_bet = 2"), code("print()", outputs=said)]
    told = waiting([*bet, text("Three."), code("more", outputs=said)])
    assert [cell.source for cell in told] == [
        "How many?", "my_bet = 2  # write your number here", "print()", ANSWER, "Three.", "more",
    ]  # fmt: skip
    assert told[3].metadata == {"jp-MarkdownHeadingCollapsed": True}
    assert told[2].outputs == []
    assert told[5].outputs == said
