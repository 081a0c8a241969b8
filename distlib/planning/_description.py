"""Describe a deployment by what each key of its tables matched."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import combinations, product
from typing import Any

from distlib.planning import _places
from distlib.planning._network import most_specific_pair

_MOST_LISTED = 9


def describe(system: Any) -> str:
    """Return a `Deployment`'s replicas, and a line for each key with the places or links to which it applies."""
    lines = [f"Deployment of {_listed(list(system.replicas))}"]
    for argument, keys in _matches(system):
        for key in getattr(system, argument) or ():
            matched = [name for name, chosen in keys.items() if chosen == key]
            lines.append(f"  {argument}[{key!r}] applies to {_listed(matched) or 'no replica'}")
    lines += [f"  down: {_listed(list(system.down))}"] if system.down else []
    return "\n".join(lines)


def _matches(system: Any) -> Iterator[tuple[str, Mapping[str, object]]]:
    """Yield the name of each table, with the key that each place or link takes from it."""
    for argument in ("outages", "losses", "partitions"):
        table = getattr(system, argument)
        domains = _places.all_domains([*system.replicas, *(system.clients if argument == "partitions" else ())])
        keys = {
            place or "all the replicas together": place if place in table else _places.pattern(place)
            for place in domains
        }
        yield argument, keys | {group: group for group in system.groups}
    for argument in ("disks", "service_times"):
        table = getattr(system, argument)
        yield (
            argument,
            {name: next((key for key in _places.domains(name) if key in table), None) for name in system.replicas},
        )
    for argument in ("delays", "write_delays", "packet_loss"):
        table = getattr(system, argument) or {}
        clients = [*system.clients, *(end for key in table for end in key if end == _places.ANYWHERE)]
        links = [*combinations(system.replicas, 2), *product(clients, system.replicas)] if table else []
        there = {f"{source} to {target}": most_specific_pair(table, source, target) for source, target in links}
        back = {f"{target} to {source}": most_specific_pair(table, target, source) for source, target in links}
        symmetric = set(there.values())
        yield argument, there | {link: key for link, key in back.items() if key not in symmetric}


def _listed(names: list[str]) -> str:
    return ", ".join(names[:_MOST_LISTED]) + f" and {len(names) - _MOST_LISTED:,} more" * (len(names) > _MOST_LISTED)
