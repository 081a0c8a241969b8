"""Edit a listing, and run a chapter only as far as its protocol check. `edit` would run every later claim too."""

from book.cells import MOST_STATES
from distlib import explore
from distlib._cells import hooks
from tests.experiments.editing import cells_of, run_edited
from tests.repository import ROOT, code_cells, read


def check_after_edit(chapter, old, new):
    """Replace some code that is in exactly one cell, and run the claims up to the last cell tagged `protocol-check`."""
    sources, _ = cells_of(chapter)
    cells = code_cells(read(ROOT / "chapters" / f"{chapter}.ipynb"))
    last = max(number for number, cell in enumerate(cells) if "protocol-check" in cell["metadata"].get("tags", ()))
    (edited,) = (number for number, source in enumerate(sources) if old in source)
    sources[edited] = sources[edited].replace(old, new)
    with hooks.EXPLORE.replaced_by(as_in_a_page):
        return run_edited(sources[: last + 1], edited)


def as_in_a_page(nodes, **options):
    """Limit a search, because the cells go on after a failure, and the edit may have made their states endless."""
    return explore(nodes, **{"max_states": MOST_STATES, **options})
