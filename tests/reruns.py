"""Run a variant of a chapter, without repeating what nbval runs in the chapter itself.

A cell that has the same code as one of the chapter's, and needs the same statements, does the same thing.
"""

import ast
import sys
from collections import defaultdict
from functools import cache

import pytest
from jupyter_client.provisioning import local_provisioner
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell, new_notebook

from book.kernel.needs import is_valid, needs
from distlib._cells.answer.teller import SENTENCES


@cache
def without_layout(code):
    return ast.dump(ast.parse(code))


def exact_meaning(cell, needed):
    """Return what determines a cell's behaviour: its code, and that of the statements which it needs."""
    return tuple(map(without_layout, [*needed, cell]))


def cells_to_run(variant, chapter, meaning=exact_meaning):
    """Return the positions of the variant's cells that mean something new, and of the cells that those need.

    A cell with a magic command always runs, because we can't tell what it does.
    """
    if variant == chapter:
        return []

    def in_context(cells, place):
        return meaning(cells[place], [each.text for each in needs(cells[:place], cells[place])])

    def is_new(place):
        if not is_valid(variant[place]):
            return True
        alike = places.get(meaning(variant[place], []), ())
        return all(in_context(chapter, other) != in_context(variant, place) for other in alike)

    places, chosen = defaultdict(list), set()
    for place, cell in enumerate(chapter):
        if is_valid(cell):
            places[meaning(cell, [])].append(place)
    for place, cell in reversed([*enumerate(variant)]):
        if place in chosen or is_new(place):
            # The library looks up the chapter's sentences when a claim fails.
            chosen |= {place, *(each.cell for each in needs(variant[:place], f"{SENTENCES}\n{cell}"))}
    return sorted(chosen)


@pytest.fixture(scope="module")
def forked_kernels():
    """Fork the kernels of a module's tests as nbval's are forked, which is safe only on Linux."""
    if sys.platform != "linux":
        yield
        return
    from tests.forked_kernels import ForkServer

    server = ForkServer()
    server.start()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(local_provisioner, "launch_kernel", server.launch_kernel)
        yield
    server.close()


def outputs_of(sources, folder):
    """Run some cells in a new kernel, carrying on after any error, and return the outputs of each."""
    notebook = new_notebook(cells=[*map(new_code_cell, sources)])
    if sources:
        resources = {"metadata": {"path": str(folder)}}
        NotebookClient(notebook, timeout=600, allow_errors=True, resources=resources).execute()
    return [cell.outputs for cell in notebook.cells]


def errors_in(outputs):
    """Return the type and the message of each error among the outputs of some cells."""
    return [f"{each.ename}: {each.evalue}" for cell in outputs for each in cell if each.output_type == "error"]
