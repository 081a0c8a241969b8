"""The sequential specification of the complete key-value store, which the checks and their hints share."""

from __future__ import annotations

from distlib.judge.objects import Model
from distlib.node import Map

TOGETHER = Model("store", Map(), {
    "read": lambda texts, key: (texts, texts.get(key, "")),
    "write": lambda texts, key, new: (texts | {key: new}, new),
    "append": lambda texts, key, more: (texts | {key: texts.get(key, "") + more}, texts.get(key, "") + more),
    "move": lambda texts, key: (texts, ""),
    "swap": lambda texts, key, other: (
        texts | {key: texts.get(other, ""), other: texts.get(key, "")}, texts.get(other, "")
    ),
})  # fmt: skip
"""The sequential specification of a key-value store that can swap two keys atomically."""
