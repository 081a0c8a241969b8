"""Word the doubts about a list of outages, each with the settings that settle it."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from functools import partial

from distlib._reading.doubts import Doubt, Settings

_LISTS = ("down", "up", "same_host", "ignore", "period")
"""The settings that are shown in brackets even if they have one item."""


class Questions(ValueError):
    """The doubts that change the result, given some settings."""

    def __init__(self, doubts: Sequence[Doubt], given: Settings) -> None:
        self._doubts, self._given = doubts, given
        super().__init__(self.describe(partial(json.dumps, ensure_ascii=False, default=str), "Use"))

    def describe(self, write: Callable[[object], str], instruction: str) -> str:
        """Return the message, given a function that writes a value in Python or in TOML."""
        advice = f"{instruction} the setting that describes your file, in place of any setting of the same name:"
        paragraphs = []
        for doubt in self._doubts:
            offers = "\n# or\n".join(dict.fromkeys(self._lines(option, write) for option in doubt.options))
            paragraphs.append(f"{doubt.cause}\n{advice}\n{offers}" if offers else doubt.cause)
        if len(paragraphs) > 1:
            paragraphs.append("To answer several questions in one run, join their entries in one `columns`.")
        return "\n\n".join(paragraphs)

    def _lines(self, option: Settings, write: Callable[[object], str]) -> str:
        kept = {key: items for key, items in self._given.items() if key not in ("period", "date_format")}
        chosen = (kept | option).items()
        columns = {key: items if key in _LISTS or len(items) != 1 else items[0] for key, items in chosen}
        settings = {key: columns.pop(key) for key in ("period", "date_format") if key in columns}
        settings |= {"columns": columns} if columns else {}
        return "\n".join(f"{key} = {write(value)}" for key, value in settings.items())
