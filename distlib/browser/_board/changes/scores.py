"""What the later rounds of the two football score puzzles share."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, ClassVar

from distlib.browser._board.displays.scores_nodes import site
from distlib.node import Message, Node, Send

PAGE = "page 1"


@dataclass(frozen=True)
class Ping(Message):
    """The cache's health check on the lock holder."""


@dataclass(frozen=True)
class Heartbeat(Message):
    """A reader's reply to a check."""


@dataclass(frozen=True)
class Reporter(Node[Any, Any]):
    """A database that answers immediately."""

    running: ClassVar = ()

    def on_start(self, saved: Any) -> Any:
        return self, ()

    def on_fetch(self, reader: str, page: str) -> Any:
        return self, (Send(reader, site.Row(page)),)
