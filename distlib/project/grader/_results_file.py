"""Write the results for a course platform, so that the file is complete whenever the grader is stopped."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

BUDGET_SECONDS = 480.0
"""The default time for all checks together, which leaves a margin within Gradescope's ten minutes."""


def write_results(path: Path, record: dict[str, Any], *, is_final: bool = True) -> None:
    """Replace a JSON file atomically. A link, pipe or device mustn't be replaced, so it gets only the final record."""
    text = json.dumps(record, indent=1)
    if path.is_symlink() or (path.exists() and not path.is_file()):
        if is_final:
            path.write_text(text, encoding="utf-8")
        return
    temporary = path.with_name(f".{path.name}.tmp")
    temporary.write_text(text, encoding="utf-8")
    temporary.replace(path)
