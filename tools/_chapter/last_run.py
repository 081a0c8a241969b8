"""Remember the outputs of a notebook's latest run, so that a preview needn't repeat it after an edit of the prose."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

import nbformat

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "build" / "last_runs"


class LastRun:
    """The record of one notebook. It is valid until the code, the library or a file beside the notebook changes."""

    def __init__(self, path: Path, notebook: nbformat.NotebookNode) -> None:
        self._cells = [cell for cell in notebook.cells if cell.cell_type == "code"]
        self._file = FOLDER / f"{_checksum(str(path.resolve()))}.json"
        self._inputs = _checksum([[cell.source for cell in self._cells], _versions(ROOT / "distlib", path.parent)])

    def save(self) -> None:
        """Record the outputs that the cells have now."""
        results = [{"outputs": cell.outputs, "execution_count": cell.execution_count} for cell in self._cells]
        FOLDER.mkdir(parents=True, exist_ok=True)
        self._file.write_text(json.dumps({"inputs": self._inputs, "results": results}), encoding="utf-8")

    def restore(self) -> bool:
        """Give the cells their recorded outputs. Return False, and change nothing, if there is no valid record."""
        try:
            record = json.loads(self._file.read_bytes())
        except (FileNotFoundError, ValueError):  # An interrupted `save` leaves a part of the file.
            return False
        if record["inputs"] != self._inputs:
            return False
        for cell, result in zip(self._cells, record["results"], strict=True):
            cell.update(nbformat.from_dict(result))
        return True


def _checksum(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()


def _versions(*folders: Path) -> list[tuple[str, int]]:
    """Return the name and the time of each file in these folders that a cell might import or read."""
    files = (path for folder in folders for path in sorted(folder.resolve().rglob("[!.]*.*")))
    inputs = (path for path in files if path.suffix not in (".ipynb", ".pyc") and path.is_file())
    return [(str(path), path.stat().st_mtime_ns) for path in inputs]
