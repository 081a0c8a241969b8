"""Attach a chapter's picture files to its cells, because the workbook holds only the notebook."""

from __future__ import annotations

import re
from base64 import b64encode
from mimetypes import guess_type
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from tools._lab.omitted_links import CODE

CODE_OR_PICTURE = re.compile(
    rf"{CODE}|(?P<start>!\[[^\]]*\]\()(?P<address>[^\s():]+)(?=[ )])", re.MULTILINE | re.DOTALL
)


def attach_pictures(cell: dict[str, Any], folder: Path) -> None:
    """Replace the pictures that a text cell takes from files with attachments. `folder` holds its chapter."""

    def attached(found: re.Match[str]) -> str:
        file = folder / unquote(found["address"] or "")
        kind, _ = guess_type(file)
        if not (kind and kind.startswith("image/") and file.is_file()):
            return found[0]
        name = f"picture-{len(cell.get('attachments', {})) + 1}{file.suffix}"
        cell["attachments"] = {**cell.get("attachments", {}), name: {kind: b64encode(file.read_bytes()).decode()}}
        return f"{found['start']}attachment:{name}"

    cell["source"] = CODE_OR_PICTURE.sub(attached, cell["source"])
