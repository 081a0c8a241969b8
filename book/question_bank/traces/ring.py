"""Ask which server holds each key on a hash ring, and which keys move when the servers change."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from random import Random

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme
from distlib.caching.distribution.chord import successor_of

Ring = Mapping[int, str]
"""The server of each virtual node, by its position."""

SIZE = 100
SCHEME = Scheme(
    10,
    {
        "(a) The server of every key, or one mark if only one is wrong": 2,
        "(b) All three shares": 1,
        "(c) Exactly the keys that move, and their old servers": 1,
        "(d) Exactly the keys that move, and their new servers": 1,
    },
)


def draw(chance: Random) -> tuple[str, str]:
    """Ask where keys go. One wraps round, two servers give keys to the new one, and two inherit the failed one's."""
    while True:
        positions = chance.sample(range(SIZE), 16)  # distinct, so that no key falls on a virtual node
        ring = dict(zip(positions[:6], "AABBCC", strict=True))
        added, keys = sorted(positions[6:8]), sorted(positions[8:])
        failed = chance.choice("ABC")
        joined = ring | dict.fromkeys(added, "D")
        survivors = {position: server for position, server in ring.items() if server != failed}
        donors = {_owner(key, ring) for key in _moved(keys, ring, joined)}
        heirs = {_owner(key, survivors) for key in _moved(keys, ring, survivors)}
        wraps = keys[-1] > max(ring) and ring[max(ring)] != ring[min(ring)]
        if wraps and len(donors) == len(heirs) == 2:
            break
    rows = [(server, ", ".join(map(str, _positions(server, ring)))) for server in "ABC"]
    question = (
        f"A cache uses consistent hashing on a ring whose positions run clockwise from 0 to {SIZE - 1}. Each server "
        f"has two virtual nodes, and eight keys hash to {', '.join(map(str, keys))}. A key belongs to the first "
        "virtual node at or after its position, going clockwise.\n\n"
        + table(["Server", "Virtual nodes"], rows)
        + "\n\n"
        + bullets(
            [
                "(a) Which server holds each key?",
                f"(b) How many of the {SIZE} positions belong to each server?",
                f"(c) D joins, with virtual nodes at {added[0]} and {added[1]}. Which keys move, and from where?",
                f"(d) Suppose that {failed} fails instead, and D never joins. Which keys get which new server?",
            ]
        )
    )
    lines = [
        "(a) " + ", ".join(_placed(key, ring) for key in keys) + ".",
        "(b) " + " ".join(_share(server, ring) for server in "ABC"),
        "(c) " + " ".join(_move(key, ring, joined) for key in _moved(keys, ring, joined)),
        "(d) " + " ".join(_move(key, ring, survivors) for key in _moved(keys, ring, survivors)),
    ]
    return question, (
        "A key belongs to the next virtual node clockwise, whose position is in brackets below. Each virtual node "
        f"therefore owns the arc that ends at it, and 0 follows {SIZE - 1}.\n\n{bullets(lines)}"
    )


def _next_position(key: int, ring: Ring) -> int:
    return successor_of(key, sorted(ring))


def _owner(key: int, ring: Ring) -> str:
    return ring[_next_position(key, ring)]


def _positions(server: str, ring: Ring) -> list[int]:
    return sorted(position for position in ring if ring[position] == server)


def _moved(keys: Sequence[int], before: Ring, after: Ring) -> list[int]:
    return [key for key in keys if _owner(key, before) != _owner(key, after)]


def _placed(key: int, ring: Ring) -> str:
    return f"**{key} → {_owner(key, ring)}** ({_next_position(key, ring)})"


def _move(key: int, before: Ring, after: Ring) -> str:
    position = _next_position(key, after)
    return f"Key **{key}** moves from **{_owner(key, before)}** to **{after[position]}** ({position})."


def _share(server: str, ring: Ring) -> str:
    ends = [_next_position(position, ring) for position in range(SIZE)]
    arcs = {end: ends.count(end) for end in _positions(server, ring)}
    spans = " and ".join(f"{(end - length + 1) % SIZE} to {end}" for end, length in arcs.items())
    return f"{server} has {spans}, which makes {' + '.join(map(str, arcs.values()))} = **{sum(arcs.values())}**."
