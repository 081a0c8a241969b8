"""The records of the releases, which `python -m tools.record_api` writes."""

from __future__ import annotations

import gzip
import json
from functools import cache
from importlib import import_module
from inspect import getattr_static
from pathlib import Path
from typing import Any

from tools.record_api import PROMISES

RELEASES = sorted(
    (path.name.removesuffix(".json.gz") for path in PROMISES.glob("*.json.gz")),
    key=lambda release: [*map(int, release.split("."))],
)
CHOSEN = PROMISES / "chosen"
"""For each release, the cells that the tests run, which `choose_cells.py` writes."""


def read(path: Path) -> dict[str, Any]:
    """Return the contents of a record."""
    return json.loads(gzip.decompress(path.read_bytes()))


@cache
def promise_of(release: str) -> dict[str, Any]:
    """Return the record of a release, merged with its supplement if it has one."""
    record = {"constants": {}, "unlisted": {}} | read(PROMISES / f"{release}.json.gz")
    supplement = PROMISES / "supplements" / f"{release}.json.gz"
    if supplement.exists():
        for part, modules in read(supplement).items():
            for module, more in modules.items():
                record[part][module] = record[part][module] | more if module in record[part] else more
    return record


@cache
def chosen_cells(release: str) -> dict[str, list[int]]:
    """Return the positions of a release's chosen cells, by chapter, or nothing if they haven't been chosen yet."""
    path = CHOSEN / f"{release}.json.gz"
    return read(path) if path.exists() else {}


def find(module: str, name: str) -> Any:
    """Return a name of a module, or a member of one of its classes as it is declared, without running a descriptor."""
    owner, _, member = name.partition(".")
    found = getattr(import_module(module), owner)
    return getattr_static(found, member) if member else found
