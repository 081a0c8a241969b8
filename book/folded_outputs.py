"""Fold the stored output of a cell tagged `hide-output`, as a kernel does when a reader runs it."""

from __future__ import annotations

from typing import Any

import nbformat

from book.stored_figures import unfolded
from distlib.figures._folding import SHOW, TAG, can_fold, folded


def fold_output(cell: Any, label: str = SHOW) -> None:
    """Fold a cell's outputs if it is tagged."""
    if TAG in cell.metadata.get("tags", ()):
        fold(cell, label)


def fold(cell: Any, label: str) -> None:
    """Put a cell's outputs in one closed ``<details>``, which replaces Jupyter's own way of collapsing them."""
    if not cell.get("outputs"):
        return
    outputs = [{"text/plain": output.text} if "text" in output else output.get("data", {}) for output in cell.outputs]
    if not all(map(can_fold, outputs)):
        return
    for data in outputs:
        if "text/html" in data:
            data["text/html"] = unfolded(data["text/html"])
    cell.outputs = [nbformat.v4.new_output("display_data", folded(outputs, label))]
    collapsed = cell.metadata.get("jupyter", {})
    collapsed.pop("outputs_hidden", None)
    if not collapsed:
        cell.metadata.pop("jupyter", None)
