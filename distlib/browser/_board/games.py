"""The games that the book shows by name: the two on the cover, and the puzzles."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from distlib.browser._board import cover
from distlib.browser._board.board import Board
from distlib.browser._board.changes.change import search
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.displays.puzzles import for_puzzle
from distlib.browser._board.scene import Json
from distlib.puzzles import puzzle


def arguments(name: str) -> dict[str, Any]:
    """Return a game's protocol as keyword arguments for `explore`."""
    return cover.arguments(name) if name in cover.DISPLAYS else puzzle(name)


def board(name: str) -> Board:
    """Return the board of a game's first round."""
    return Board(display=cover.DISPLAYS.get(name) or for_puzzle(name), **arguments(name))


def levels(name: str, most_scenes: int) -> Iterator[Json]:
    """Yield the level of a game's first round, and then that of each change in its second round.

    The first round has no `scenes` if there are more than `most_scenes` of them.
    """
    first, changes = board(name), CHANGES.get(name, ())
    level = {**first.level(), "scenes": first.every_scene(most_scenes), "search": search(first)}
    yield {**level, "changes": [each.card() for each in changes]}
    yield from (each.level(arguments(name)) for each in changes)
