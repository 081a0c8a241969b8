"""The puppets of “Money in flight”: three friends on a hillside, a banknote with wings, and a hopeful puppy."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from distlib.browser._board.display import Puppet
from distlib.node import World

_PLACES = {"a": (0, -120), "b": (-180, -146), "c": (175, -140)}
_WINGS = {"b": (-215, -66), "c": (215, -66)}
"""Where Bob and Cat stand while a cartoon covers the middle."""
_PUPPY = {1: (108, -132, 0.85), 2: (86, -126, 1.0), 3: (62, -120, 1.2)}
"""The puppy's place and size, by the number of friends who have counted. It creeps closer with each count."""
_SIZE = 0.85


def _money(world: World) -> list[Puppet]:
    """Return a banknote in the air for each payment in flight, or else one beside the richest friend."""
    routes = [(payer, payee) for payer, payee, message in world.in_flight if hasattr(message, "amount")]
    if routes:
        midpoints = [(_PLACES[payer][0] + _PLACES[payee][0]) // 2 for payer, payee in routes]
        return [Puppet(x, -212, picture="money-with-wings", tilt=-12) for x in midpoints]
    nodes: Mapping[str, Any] = world.nodes
    richest, second, _ = sorted(_PLACES, key=lambda name: -nodes[name].balance)
    if nodes[richest].balance == nodes[second].balance:
        return []
    x, y = _PLACES[richest]
    return [Puppet(x + 32, y - 12, picture="money-with-wings", size=0.6)]


def savers(world: World, names: Mapping[str, str], *, is_wrong: bool, is_settled: bool) -> list[Puppet]:
    """Return the friends, who raise a hand once they have counted, with their money and the puppy."""
    if is_wrong:
        return [Puppet(*place, names[name], mood="shocked", size=_SIZE) for name, place in _WINGS.items()]
    if is_settled:
        friends = [
            Puppet(*place, names[name], mood="happy", pose="cheer", size=_SIZE) for name, place in _WINGS.items()
        ]
        return [*friends, Puppet(-165, -64, picture="dog", tilt=-14)]
    nodes: Mapping[str, Any] = world.nodes
    counted = [name for name in _PLACES if nodes[name].recorded is not None]
    friends = [
        Puppet(*place, names[name], pose="wave" if name in counted else "stand", size=_SIZE)
        for name, place in _PLACES.items()
    ]
    x, y, size = _PUPPY[max(len(counted), 1)]
    return [*friends, Puppet(x, y, picture="dog", size=size), *_money(world)]
