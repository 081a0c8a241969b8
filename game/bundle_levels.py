"""Compute the games' levels, and store them in `game/levels`: ``python -m game.bundle_levels GAME...``.

Computing every scene takes longer than building the pages, so the levels are committed, as the notebooks' outputs are.
The build only reads them, and a test compares them with what the code computes. ``make levels`` refreshes them all.
"""

from __future__ import annotations

import gc
import gzip
import json
import os
import re
import signal
import sys
import zlib
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any

from distlib.browser._board.scene import pack

ROOT = Path(__file__).resolve().parents[1]
LEVELS = COMMITTED = ROOT / "game" / "levels"
MOST_PROCESSES = 4
"""More processes would need more memory, and would still have to wait for the largest game."""


def packed_levels(names: Sequence[str]) -> dict[str, list[str]]:
    """Return the packed levels of each of these games. A game is computed only if it has no stored levels."""
    return {name: _stored(name) or _computed(name) for name in names}


def store(names: Sequence[str]) -> None:
    """Compute these games, and store those whose levels have changed."""
    names = names[::-1]  # The later puzzles are the larger ones, and starting them last would leave cores idle.
    processes = min(os.cpu_count() or 1, MOST_PROCESSES)
    # Ctrl-C must kill the workers, because a KeyboardInterrupt in one of them can deadlock the pool.
    with ProcessPoolExecutor(processes, initializer=signal.signal, initargs=(signal.SIGINT, signal.SIG_DFL)) as pool:
        for name, levels in zip(names, pool.map(_computed, names), strict=True):
            # Another zlib may compress the same levels differently, which git would take for a change.
            is_changed = levels != _stored(name)
            if is_changed:
                _path(name).write_bytes(gzip.compress(json.dumps(levels).encode(), compresslevel=6, mtime=0))
            print(f"{name}: {'stored' if is_changed else 'unchanged'}", flush=True)


def unpack(table: str) -> Any:
    """Decode the result of `pack`. Parts that the table holds once are shared.

    >>> unpack(pack({"twice": ["a", "a"], "empty": [[], {}, None]}))
    {'twice': ['a', 'a'], 'empty': [[], {}, None]}
    """
    values: list[Any] = []
    for row in json.loads(table):
        if not isinstance(row, list):
            values.append(row)
        elif row and row[0] < 0:
            values.append({key: values[number] for key, number in zip(values[-row[0]], row[1:], strict=True)})
        else:
            values.append([values[number] for number in row])
    return values[-1]


def _computed(name: str) -> list[str]:
    from game import games  # imported here, because reading stored levels doesn't need this slow import

    gc.disable()  # The cycle collector would scan a large game's scenes again and again while they pile up.
    try:
        return [pack(level) for level in games.levels(name)]
    finally:
        gc.enable()


def _stored(name: str) -> list[str] | None:
    """Return a game's stored levels, or None if its file is missing or damaged."""
    try:
        return list(json.loads(gzip.decompress(_path(name).read_bytes())))
    except (OSError, EOFError, ValueError, zlib.error):
        return None


def _path(name: str) -> Path:
    return COMMITTED / (re.sub(r"\W+", "_", name) + ".json.gz")


if __name__ == "__main__":
    from game.puzzles import NAMES

    store(NAMES if sys.argv[1:] == ["--store"] else sys.argv[1:])
