"""Find what a deployment file leaves in doubt, and say which of the report's figures depend on the answer."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from itertools import combinations
from typing import Literal, NamedTuple, TypeAlias

from distlib.planning import _places
from distlib.planning._command.toml import Entry, as_toml

Figures: TypeAlias = Literal["downtime", "latency", "replay"]
"""A part of the report. The outages that a service survives belong to its downtime."""


class Withheld(NamedTuple):
    """Figures that the report leaves out, and the text in their place, which is a question if they are in doubt."""

    figures: tuple[Figures, ...]
    reason: str
    is_doubt: bool = True


def misspelt_domains(
    replicas: dict[str, Entry], distinct: Collection[str], timed: Collection[str]
) -> Iterator[Withheld]:
    """Yield a doubt for each pair of failure domains that may be one, unless both are known to be `distinct`.

    The latency depends on the answer only if one of the two is `timed`, which means that it has its own round trips.
    """
    inside = {domain: entry for name, entry in replicas.items() for domain in _places.domains(name)[1:-1]}
    pairs = [pair for pair in combinations(inside, 2) if _places.is_typo(*pair) and not {*pair} <= {*distinct}]
    setting = as_toml(sorted({*distinct}.union(*pairs) - {""}))
    for first, second in pairs:
        question = inside[second].error(
            f"{first!r} and {second!r} may be one failure domain, and counting them as two would hide downtime. "
            "Correct the spelling or, if they are different places, put this line above the first [table]:",
            f"distinct_places = {setting}",
        )
        yield Withheld(("downtime", "latency") if first in timed or second in timed else ("downtime",), str(question))


def undeclared_witnesses(replicas: dict[str, Entry], leader: str) -> Iterator[Withheld]:
    """Yield a doubt if some replicas are named like witnesses, and could be."""
    names = [name for name in replicas if name != leader and re.search("(?i)arbiter|witness|tie[-_ ]?breaker", name)]
    if 0 < 2 * len(names) < len(replicas):
        question = replicas[names[0]].error(
            f"{names[0]!r} is named like a witness, which votes but stores no data. Above the first [table], "
            "put the first of these lines if it is one, or the second if every replica stores data:",
            f"witnesses = {as_toml(names)}",
            "witnesses = []",
        )
        yield Withheld(("downtime", "latency", "replay"), str(question))


def unnamed_system(settings: dict[str, Entry], replicas: int, has_instant_disk: bool) -> Iterator[Withheld]:
    """Yield a doubt if a file for Raft has the settings that describe PostgreSQL or Kafka."""
    write = settings["quorums"].table().get("write") if "quorums" in settings else None
    if "leader_saves_first" in settings and settings["leader_saves_first"].value:
        question = settings["leader_saves_first"].error(
            "This leader could be Consul's or PostgreSQL's, and Raft's downtime doesn't apply to PostgreSQL. Replace "
            "this line, and any `protocol`, with one of these. The first fits any Raft whose leader saves first:",
            'protocol = "consul"',
            'protocol = "postgresql"',
        )
        yield Withheld(("downtime", "replay"), str(question))
    elif write and str(write.value).strip().lower() == "all" and has_instant_disk:
        question = write.error(
            "A write that waits for every replica and for no disk could be Kafka's, to which Raft's downtime doesn't "
            "apply. For Kafka, set the first of these above the first [table]. For Raft, set the second in [quorums]:",
            'protocol = "kafka"',
            f"write = {replicas}",
        )
        yield Withheld(("downtime", "replay"), str(question))
