"""Shared code for the later rounds of the two football score puzzles."""

from __future__ import annotations

from typing import Any

from distlib.node import Node

PAGE = "page 1"


def game(nodes: dict[str, Node[Any, Any]], *asking: str, **rules: Any) -> dict[str, Any]:
    """Return the arguments of a game in which the fans named in `asking` have just asked the cache for the score."""
    return {"nodes": nodes, "start": {name: nodes[name].on_timer("come") for name in asking}, **rules}
