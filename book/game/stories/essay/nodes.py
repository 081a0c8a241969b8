"""The nodes that the later rounds of both puzzles about Ann’s essay use."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module
from typing import Any

from book.game.stories.essay.display import (
    sharding,
)
from distlib.node import CancelTimer

runs: Any = import_module("distlib.file_systems.sharding.runs")
NO_RETRIES = {"client": 0, "directory": 1}


class TrustingClient(sharding.Client):  # type: ignore[misc]
    """A client that doesn't read its write back. The board hides that read, which would multiply the states."""

    def on_answer(self, server: str, text: Any) -> Any:
        return replace(self, written=True, found=text), (CancelTimer("again"),)
