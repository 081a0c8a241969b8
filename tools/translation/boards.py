"""Find the text that the game board shows in the replays, the puzzles and the games that readers start from cells."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path

from book.translation import FIELD, Pattern
from distlib.browser._board import displays
from distlib.browser._board.scene import translated
from game import puzzles, stories
from game.bundle_levels import packed_levels, unpack
from game.replays import REPLAYS
from tools.translation.segments import Finder, hints

_MOVE_KEY = re.compile(r"(deliver|lose) [\w{}]+>|timer \{[A-Z]+\}|\w+\(sender ")
"""Matches the key of a scripted move, or the message that such a key names."""


def missing(known: Iterable[str], names: Iterable[str]) -> list[str]:
    """Return the entries that the board needs in addition to the `known` ones, given the puzzles' `names`."""
    finder = Finder({text: text for text in known})
    needed: list[str] = []

    @cache
    def note(text: str) -> None:
        for part in finder.missing(text):
            finder.add(part)
            needed.append(part)

    translated([replay.script().film() for replay in REPLAYS.values()], note)
    for levels in packed_levels([*puzzles.COVER, *names]).values():
        for level in levels:
            translated(unpack(level), note)
    for text in _in_displays():  # An edited cell can reach states that no replay or puzzle does.
        pattern = Pattern(text, text)
        if any(text in other or pattern.parts(other) for other in finder.table):  # such as one sentence of a story
            continue
        if pattern.names:
            finder.add(text)
            needed.append(text)
        else:
            note(text)
    return [*dict.fromkeys(needed)]


def _in_displays() -> Iterator[str]:
    """Yield the sentences and the templates in the displays' source. Other strings there are mostly keys."""
    packages = (displays, stories, puzzles)
    for module in (path for package in packages for path in sorted(Path(*package.__path__).rglob("*.py"))):
        if module.name not in ("__init__.py", "tableau.py"):  # A sign's text is found in the scenes that show it.
            texts = (text for text in hints(module) if not _MOVE_KEY.match(text))
            yield from (text for text in texts if re.match("[A-Z]", text) or FIELD.search(text))
