"""The committed levels, which the pages ship. tests/tools/test_bundle_levels.py compares them with the code."""

from functools import lru_cache

from game.bundle_levels import packed_levels, unpack


@lru_cache(maxsize=32)
def _levels(name):
    return [unpack(table) for table in packed_levels([name])[name]]


def rounds(name):
    """Return the levels in which the player attacks a protocol: the first round, and then each change."""
    return [level for level in _levels(name) if "scenes" in level]


def last_round(name):
    """Return the level of a game's blueprint."""
    return _levels(name)[-1]


def designs(name):
    """Return the level of each design that the player can assemble, with the chosen `keys` as a tuple."""
    return [design | {"keys": tuple(design["keys"])} for design in last_round(name)["designs"]]
