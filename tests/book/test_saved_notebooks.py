"""A notebook that a reader saves after pressing "Break it" reports the failure, and runs to its end."""

import pytest

from book._ext.break_buttons import edited_source
from book._ext.downloads import for_download
from tests.controls.wording import BUTTONS
from tests.repository import ROOT, code_cells, read, source_of
from tests.reruns import cells_to_run, errors_in, forked_kernels, outputs_of  # noqa: F401


@pytest.mark.slow
@pytest.mark.usefixtures("forked_kernels")
@pytest.mark.parametrize(("chapter", "edit"), BUTTONS)
def test_a_notebook_that_is_saved_after_break_it_runs_to_its_end(chapter, edit, tmp_path):
    notebook = read(ROOT / "chapters" / f"{chapter}.ipynb")
    cells, printed = notebook["cells"], [source_of(cell) for cell in code_cells(notebook)]
    saved = [
        edited_source(edit, cells, cells) if cell.id == edit["cell"] else cell.source
        for cell in code_cells(for_download(notebook))
    ]
    outputs = outputs_of([saved[place] for place in cells_to_run(saved, printed)], tmp_path)
    assert errors_in(outputs) == []
    shown = (each.get("text", "") + each.get("data", {}).get("text/plain", "") for cell in outputs for each in cell)
    assert any("✗" in text for text in shown)
