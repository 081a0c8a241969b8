"""Which server holds a key? Every client must find the same answer, and hardly another one when a server comes or goes.

Sources: Thaler and Ravishankar, *Using name-based mappings to increase hit rates* (1998), for rendezvous hashing;
Karger et al., *Consistent hashing and random trees* (1997), for the ring.
"""

from __future__ import annotations

from bisect import bisect
from hashlib import blake2b

from distlib.mathematics._bounds import feasible_count
from distlib.mathematics.domain import domain


def hash_of(*words) -> int:
    """Return a number below 2⁶⁴ that looks drawn by chance, but is the same for the same words on every machine."""
    return int.from_bytes(blake2b("-".join(map(str, words)).encode(), digest_size=8).digest(), "big")


def modulo(key, servers):
    """Number the servers, and take the rest of a division."""
    return servers[hash_of(key) % len(servers)]


def rendezvous(key, servers):
    """Let every server throw a die for the key: the highest number wins."""
    return max(servers, key=lambda server: hash_of(server, key))


def ring(servers, points=160):
    """Throw each server's dice once, for all keys: these are its points on a ring."""
    return sorted((hash_of(server, number), server)
                  for server in servers for number in range(points))


def on_ring(key, ring):
    """Return the server of the next point on the ring."""
    place = bisect(ring, (hash_of(key),))
    return ring[place % len(ring)][1]


# Not above each, where the chapter would show it.
modulo, rendezvous, on_ring = map(domain(servers=any, ring=any), (modulo, rendezvous, on_ring))
ring = domain(points=feasible_count(0))(ring)
