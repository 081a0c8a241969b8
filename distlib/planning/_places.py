"""Places, written as paths such as ``"east/a/1"``, and the checks that catch a misspelt one."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from functools import lru_cache

from distlib.planning._wording import closest

ANYWHERE = "client"
"""The name of a client that is in no particular place. It is always accepted."""


@lru_cache(maxsize=1024)
def domains(path: str) -> tuple[str, ...]:
    """Return a place and all the places that contain it, from the inside out. The last is ``""``, the whole world."""
    return (path, *domains(parent(path))) if path else ("",)


def all_domains(paths: Iterable[str]) -> list[str]:
    """Return some places and all the places that contain them, each once."""
    return list(dict.fromkeys(domain for path in paths for domain in domains(path)))


def parent(path: str) -> str:
    """Return the smallest place that contains another."""
    return path.rpartition("/")[0]


def pattern(path: str) -> str:
    """Return the wildcard for all places of the same depth, such as ``"*/*"`` for ``"east/a"``."""
    return "/".join("*" for part in path.split("/") if part)


def unknown(place: str, known: Collection[str], argument: str, kind: str = "a known place") -> ValueError:
    """Return the error for an unknown place, which suggests a known one if it is similar."""
    similar = closest(str(place), known)
    suggestion = f" Did you mean {similar!r}?" if similar else ""
    return ValueError(f"`{argument}` names {place!r}, which is not {kind} in this deployment.{suggestion}")


def require_known(places: Iterable[str], known: Collection[str], argument: str, kind: str = "a known place") -> None:
    """Refuse the first of `places` that is not known."""
    for place in places:
        if place not in known:
            raise unknown(place, known, argument, kind)


def is_typo(written: str, intended: str) -> bool:
    """Return whether the last parts of two sibling places differ only in case or by one slip of the keyboard.

    Short names are never typos, nor are names that differ in a label, like ``us-east-1`` and ``us-east-2a``.
    """
    if written == intended or parent(written) != parent(intended):
        return False
    first, second = (path.rpartition("/")[2].lower() for path in (written, intended))
    if first == second:
        return True
    if max(len(first), len(second)) < 4 or _without_label(first) == _without_label(second):
        return False
    if _differ_in_one_label(first, second):
        return False
    while first and second and first[0] == second[0]:
        first, second = first[1:], second[1:]
    while first and second and first[-1] == second[-1]:
        first, second = first[:-1], second[:-1]
    return max(len(first), len(second)) == 1 or (len(first) == 2 and first == second[::-1])


def _differ_in_one_label(first: str, second: str) -> bool:
    """Return whether two names differ as eastus and eastus2 do, as zonea and zoneb do, or as use1 and usw1 do."""
    labels = r"\d+$", r"(?:(?<=zone)|(?<=rack)|(?<=site))[a-z]$", r"[nsewc](?=-?\d+[a-z]?$)"
    return any(re.sub(label, "", first) == re.sub(label, "", second) for label in labels)


def _without_label(name: str) -> str:
    """Return a name with a placeholder for its numbers, and for a final letter such as the one in ``zone-b``."""
    return re.sub(r"\d+(?:[a-z]$)?|(?<=[-_])[a-z]$", "#", name)
